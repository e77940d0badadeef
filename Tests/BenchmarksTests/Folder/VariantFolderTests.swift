import Benchmarks
import Foundation
import Testing

@Suite("Variants from patterns and folders")
struct VariantFolderTests {
    private let scratch: TemporaryFolder

    init() throws { scratch = try TemporaryFolder() }

    private func write(_ files: [String], _ text: String? = nil) throws {
        for file in files { try scratch.write(text ?? file, to: file) }
    }

    /// `@` stands for the scratch folder.
    private func read(_ words: String..., prompts: String? = nil, exclude: [String] = []) throws -> VideoSet {
        var options = InputOptions()
        options.exclude = exclude
        let root = scratch.path + "/"
        return try VideoSet(
            models: words.map { $0.replacing("@", with: root) },
            prompts: prompts?.replacing("@", with: root),
            options: options)
    }

    private func videos(_ set: VideoSet) -> [String] {
        set.importedModels.map {
            "\($0.name): " + $0.videos.map { "\($0.sample)#\($0.index)" }.joined(separator: " ")
        }
    }

    @Test func fieldsGiveFactorsSeedsCategoriesAndSamples() throws {
        for cfg in ["1.5", "12"] {
            try write(
                [3, 7].flatMap { seed in ["cats", "dogs"].map { "out/cfg\(cfg)/seed\(seed)/\($0)/a.mp4" } })
        }
        try write(["out/debug/a.mp4", "out/log.txt"])

        for pattern in ["{category}/{sample}.mp4", "{category}/{sample}", "{category}", "{category}/*.mp4"] {
            let set = try read("@out/cfg{cfg}/seed{seed}/" + pattern)
            let expected = "cats/a#3 dogs/a#3 cats/a#7 dogs/a#7"
            #expect(videos(set) == ["cfg 1.5: \(expected)", "cfg 12: \(expected)"], "\(pattern)")
            #expect(set.samples.map(\.category) == ["cats", "dogs"])
            #expect(
                set.table.rows.first { $0.model == "cfg 12" }?.label?.settings == [
                    VariantSetting("cfg", "12", origin: .path)
                ])
            #expect(set.counts.summary.contains("8 videos used"))
            #expect(
                set.counts.notes.contains {
                    $0.hasPrefix("1 video does not fit") && $0.hasSuffix("debug/a.mp4")
                })
        }
    }

    @Test func whatThePatternStatesIsNotGuessedAgain() throws {
        // In a folder, the depth videos would be left out.
        let samples = ["cat", "dog"]
        try write(
            samples.flatMap { sample in ["depth", "gt", "ours", "ours_depth"].map { "p/\(sample)/\($0).mp4" }
            })
        let set = try read("@p/{sample}/{model}.mp4", exclude: ["gt"])
        #expect(set.importedModels.map(\.name) == ["depth", "ours", "ours_depth"])
        #expect(set.samples.map(\.id) == samples)
    }

    @Test func anAmbiguousNameIsReadLikeTheOthers() throws {
        try write(
            ["full", "wo_a", "wo_b"].flatMap { model in ["red_boat", "cat"].map { "p/\(model)_\($0).mp4" } })
        let set = try read("@p/{model}_{sample}.mp4")
        #expect(videos(set) == ["full", "wo_a", "wo_b"].map { "\($0): cat#0 red_boat#0" })
        #expect(set.counts.notes.contains { $0.contains("fits the pattern in several ways") })
    }

    @Test func promptsComeFromTheFoldersOrFromPathsWithFields() throws {
        try write(["a", "b"].flatMap { model in ["x/1", "x/2", "y/1"].map { "p/\(model)/\($0).mp4" } })
        try write(["p/a/x/1.txt"], "beside")
        try write(["texts/x.txt"], "1: one\n2: two")
        try write(["texts/y.txt"], "1: three")
        try write(["texts/x-2.txt"], "note: a cat")

        let pattern = "@p/{model}/{category}/{sample}.mp4"
        #expect(try read(pattern).samples.map(\.prompt) == ["beside", nil, nil])
        #expect(
            try read(pattern, prompts: "@texts/{category}.txt").samples.map(\.prompt) == [
                "one", "two", "three",
            ])
        #expect(
            try read(pattern, prompts: "@texts/{category}-{sample}.txt").samples[1].prompt == "note: a cat")
        let partial = try read(pattern, prompts: "@texts/{category}.txt", exclude: ["y"])
        #expect(partial.samples.map(\.prompt) == ["one", "two"])

        try write(["texts/y.txt"], "1: three\n9: unused")
        let notes = try read(pattern, prompts: "@texts/{category}.txt").counts.notes
        #expect(notes.contains { $0.contains("texts/{category}.txt: 6 videos have a prompt") })
    }

    @Test(arguments: [
        ("@p/{model}.webm", "fits none of the 2 videos"),
        ("@p/{model}{sample}.mp4", "two fields or wildcards follow each other"),
        ("@p/*/{sample}.mp4", "are the same sample of one variant"),
        ("A=@p/{model}/{sample}.mp4", "remove the name"),
        ("@q/{model}", "no such folder"),
    ])
    func badPatternsAreRejected(pattern: String, message: String) throws {
        try write(["p/a/1.mp4", "p/b/1.mp4"])
        let error = #expect(throws: TestSetError.self) { try read(pattern) }
        #expect(error?.description.contains(message) == true, "\(String(describing: error))")
    }

    @Test func foldersThatDifferInASeedAreOneModel() throws {
        let folders = ["full_seed0", "full_seed1", "wo_seed0", "wo_seed1"]
        try write(folders.map { "\($0)/a.mp4" })
        let expected = ["full: a#0 a#1", "wo: a#0 a#1"]
        #expect(videos(try read("@full_seed0", "@full_seed1", "@wo_seed0", "@wo_seed1")) == expected)
        #expect(videos(try read("full=@full_*", "wo=@wo_*")) == expected)
        #expect(try read("A=@full_seed0", "B=@full_seed1").importedModels.map(\.name) == ["A", "B"])
    }

    @Test func namesAndPathsMayContainSlashesAndEqualsSigns() throws {
        try write(["cfg=1/a.mp4", "cfg=2/a.mp4"])
        #expect(try read("w/o X=@cfg=1", "a=b=@cfg=2").importedModels.map(\.name) == ["w/o X", "a=b"])
        #expect(try read("@cfg={cfg}/{sample}.mp4").importedModels.map(\.name) == ["cfg 1", "cfg 2"])
        #expect(try read("ours=@cfg={cfg}").importedModels.map(\.name) == ["ours (cfg 1)", "ours (cfg 2)"])
    }

    @Test func hydraJobsAreReadFromTheirOverrides() throws {
        for job in 0..<4 {
            try write(["m/\(job)/videos/a.mp4"])
            try write(
                ["m/\(job)/.hydra/overrides.yaml"],
                "- +model.cfg=\(job / 2)\n- seed=\(job % 2 + 5)\n- steps=25\n- output_dir=out/\(job)\n")
        }
        try write(["m/multirun.yaml"], "hydra:\n  mode: MULTIRUN\n")

        let set = try read("@m/0", "@m/1", "@m/2", "@m/3/videos", "@m/multirun.yaml")
        #expect(set.importedModels.map(\.name) == ["model.cfg 0", "model.cfg 1"])
        #expect(set.importedModels.map(\.indices) == [[5, 6], [5, 6]])
        #expect(
            set.table.rows.first { $0.model == "model.cfg 1" }?.label?.settings.map(\.value) == ["1", "25"])
        #expect(set.counts.summary.contains("multirun.yaml"))
    }
}
