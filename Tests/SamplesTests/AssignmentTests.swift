import Files
import Foundation
import Media
import Samples
import Testing

/// Files in a temporary folder. Each holds its own name, because no video is decoded. `@` stands for the folder.
private final class Layout: Sendable {
    let root =
        FileManager.default.temporaryDirectory.appendingPathComponent("\(UUID().uuidString)/a/b").path + "/"

    deinit { try? FileManager.default.removeItem(atPath: root.parentFolder.parentFolder) }

    func write(_ files: [String], _ text: String? = nil) throws {
        for file in files {
            let bytes = Array((text ?? file).utf8)
            let picture = RGBImage(width: bytes.count, height: 1, pixels: bytes + bytes + bytes)
            try write(Data(file.hasSuffix(".png") ? PNGWriter.encode(picture) : bytes), to: file)
        }
    }

    func write(_ bytes: Data, to file: String) throws {
        try FileManager.default.createDirectory(
            atPath: (root + file).parentFolder, withIntermediateDirectories: true)
        try bytes.write(to: URL(fileURLWithPath: root + file))
    }

    /// The same videos for the models `A` and `B`.
    func writeModels(_ names: [String]) throws {
        try write(["A", "B"].flatMap { model in names.map { "out/\(model)/\($0).mp4" } })
    }

    func full(_ word: String) -> String { word.replacing("@", with: root) }

    func read(
        _ words: [String], prompts: String? = nil, images: String? = nil, references: [String] = [],
        by choice: SampleMatching.Choice? = nil
    ) throws -> VideoSet {
        var options = InputOptions()
        options.references = references.map(full)
        return try VideoSet(
            models: words.map(full), prompts: prompts.map(full), images: images.map(full), by: choice,
            options: options)
    }
}

extension VideoSet {
    /// The number of units that a test resamples.
    fileprivate var independentUnits: Int { Set(samples.map { $0.group ?? $0.id }).count }
    fileprivate var videoCounts: [Int] { importedModels.map(\.videos.count) }
}

extension VideoTable {
    fileprivate var offeredPatterns: [String] {
        let offers = rows.grouped(by: \.model).compactMap { own in
            VaryingNames(own, samples: own.map { $0.sample.group ?? $0.sample.id })
        }
        return offers.map(\.argument).uniqued()
    }
}

private let animals = ["bee", "cat", "dog", "eel", "elk", "fox", "hen", "owl"]

/// Eight prompts with five videos each. `W` is the prompt's word, `N` its number, and `#` one of the five numbers.
private func names(_ form: String, _ numbers: String = "0 1 2 3 4") -> [String] {
    animals.enumerated().flatMap { index, word in
        numbers.split(separator: " ").map {
            form.replacing("W", with: word).replacing("N", with: "0000\(index)").replacing("#", with: $0)
        }
    }
}

@Suite("Samples and seeds of finished videos")
struct SeedAssignmentTests {
    private let layout = Layout()
    private static let spellings = [
        ["@out/A", "@out/B"], ["@out/{model}/{sample}.mp4"], ["@out/A"], ["@out/{model}"],
        ["@out/{model}/*.mp4"], ["x=@out/A/{sample}.mp4", "y=@out/B"],
    ]

    @Test(arguments: [
        names("W_sample#"), names("N-0000#"), names("W__#", "1 42 77 123 999"), names("a W moves-#"),
        names("W_seed#"), names("W-#"), names("W_rep#", "1 2 3 4 5"),
        names("2025-03-01-12:0#:07_seed4#_a W runs"), names("W_#", "42 43 44 45 46"),
    ])
    func seedsAreNotSamples(_ names: [String]) throws {
        try layout.writeModels(names)
        // The form of the arguments does not depend on that of the seeds.
        for words in Self.spellings.prefix(names[0] == "bee_sample0" ? .max : 2) {
            let set = try layout.read(words)
            #expect(set.samples.count == 8, "\(words)")
            #expect(Set(set.videoCounts) == [40], "\(words)")
            #expect(Set(set.importedModels.map(\.indices.count)) == [5], "\(words)")
        }
    }

    @Test(arguments: [
        names("W_#", "1 2 3 4 5"), names("W_0000#_"), names("W_v#"), names("W (#)"), names("W_#_512x512"),
        names("#_W"), names("N-#_regular"), names("seed1/W_sample#"), names("run#/W"),
        names("#/W", "1 42 77 123 999"), names("N_a_W_runs/00000#"),
    ])
    func possibleSeedsAreGroups(_ names: [String]) throws {
        try layout.writeModels(names)
        for words in [["@out/A", "@out/B"], ["@out/A"]] {
            let set = try layout.read(words)
            #expect(set.samples.count == 40)
            #expect(set.independentUnits == 8)
        }
    }

    @Test(arguments: [
        names("W_sample#"), names("N-0000#"), names("W_v#"), names("#_W"), names("W_#_512x512"),
        names("N_a_W_runs/00000#"), names("W (#)"), names("W_0000#_"), names("run#/W"),
        names("W_sample#").map { $0.replacing("cat", with: "2 cats in 4k") },
    ])
    func thePrintedPatternStatesTheSeeds(_ names: [String]) throws {
        try layout.writeModels(names)
        for words in Self.spellings.prefix(names[0].contains("/") ? 1 : 2) {
            let stated = try layout.read(layout.read(words).table.offeredPatterns)
            #expect(stated.importedModels.map(\.name) == ["A", "B"] && stated.videoCounts == [40, 40])
            #expect(stated.samples.count == 8)
            #expect(stated.counts.notes.isEmpty)
        }
    }

    @Test(arguments: [
        (0..<40).map { "clip_\($0)" }, (0..<40).map { "\($0)" }, names("W/W-000#"), names("W/clip_#"),
        names("W/#"), names("N_W/#"), names("feeding a W/#"),
        ["cat", "dog", "fox"].flatMap { word in (1...14).map { "\(word)_\($0)" } },
        (0..<40).map { "out_2026030\($0 / 5)_1\(1000 + 37 * $0)" },
        ["left", "right", "up", "down"].flatMap { word in (1...10).map { "\($0)_\(word)" } },
    ])
    func numberedSamplesStayIndependent(_ names: [String]) throws {
        try layout.writeModels(names)
        let set = try layout.read(["@out/A", "@out/B"])
        #expect(set.independentUnits == names.count)
        #expect(set.counts.notes.isEmpty)
    }

    @Test func thePrintedPatternKeepsCategoriesAndFactors() throws {
        try layout.write(
            [3, 5].flatMap { cfg in ["x", "y"].flatMap { names("cfg\(cfg)/\($0)/W_sample#.mp4", "0 1") } })
        for words in [["@cfg3"], ["ours=@cfg{cfg}/{category}/{sample}.mp4"], ["@cfg{cfg}"]] {
            let guessed = try layout.read(words)
            let stated = try layout.read(guessed.table.offeredPatterns)
            #expect(stated.importedModels.map(\.name) == guessed.importedModels.map(\.name))
            #expect(
                stated.importedModels.map { Set($0.videos) } == guessed.importedModels.map { Set($0.videos) })
            #expect(stated.table.rows.map(\.label?.settings) == guessed.table.rows.map(\.label?.settings))
            #expect(stated.samples.map(\.category) == guessed.samples.map(\.category))
        }
    }

    @Test func aPatternMakesLongFolderNamesCategories() throws {
        try layout.writeModels(names("N_a_W_runs/#"))
        #expect(
            try layout.read(["@out/A"]).table.offeredPatterns == [layout.full("@out/A/{sample}/{seed}.mp4")])
        #expect(try layout.read(["@out/{model}/{category}/{sample}.mp4"]).independentUnits == 40)
    }

    @Test func aSeedMayFollowAFieldWithoutASeparator() throws {
        try layout.write(["ours", "base"].flatMap { names("flat/W_\($0)#.mp4", "0 1 12") })
        let set = try layout.read(["@flat/{sample}_{model}{seed}.mp4"])
        #expect(set.importedModels.map(\.name) == ["base", "ours"])
        #expect(set.samples.count == 8 && set.videoCounts == [24, 24])
    }

    @Test func aRepeatedPromptMakesAGroup() throws {
        try layout.writeModels((0..<24).map { "\($0)" })
        try layout.write(["list.txt"], (0..<24).map { "a \(animals[$0 / 3]) runs\n" }.joined())
        let set = try layout.read(["@out/A", "@out/B"], prompts: "@list.txt")
        #expect(set.samples.count == 24 && set.independentUnits == 8)
    }

    @Test(arguments: [("prompt.txt", ""), ("Prompt.TXT", "\r\n"), ("prompt.txt", "# from the paper\n")])
    func thePromptOfASamplesFolderHoldsForAllModels(file: String, above: String) throws {
        for word in animals {
            try layout.write(["page/\(word)/ours.mp4", "page/\(word)/other.mp4"])
            try layout.write(["page/\(word)/\(file)"], "\(above)a \(word) runs\n")
        }
        let set = try layout.read(["@page/{sample}/{model}.mp4"])
        #expect(set.samples.map(\.prompt) == animals.map { "a \($0) runs" })
        #expect(set.independentUnits == 8)
    }

    @Test func aLineThatNamesAVideoIsNotSharedByItsFolder() throws {
        try layout.write(["out/pets/cat.mp4", "out/pets/dog.mp4"])
        try layout.write(["out/pets/prompt.txt"], "cat: a cat runs\n")
        #expect(try layout.read(["@out"]).samples.map(\.prompt) == ["a cat runs", nil])
    }

    @Test func timesOfDayAreNoSeeds() throws {
        try layout.write(names("out/A/i2v_a_W_runs_far_20250301_10#512.mp4"))
        try layout.write(names("out/B/i2v_a_W_runs_far_20250302_13#512.mp4"))
        try layout.write(["list.txt"], animals.map { "a \($0) runs far\n" }.joined())
        let set = try layout.read(["@out/A", "@out/B"], prompts: "@list.txt")
        #expect(set.samples.count == 8 && set.videoCounts == [40, 40])
    }

    @Test func inputsOfTheirOwnOrAPatternMakeNumbersSamples() throws {
        let clips = names("W_#")
        try layout.writeModels(clips)
        try layout.write(clips.flatMap { ["real/\($0).mp4", "inputs/\($0).png"] })
        try layout.write(["list.txt"], clips.map { "\($0): about \($0)\n" }.joined())

        let models = ["@out/A", "@out/B"]
        #expect(try layout.read(models, prompts: "@list.txt").independentUnits == 40)
        #expect(try layout.read(models, images: "@inputs").independentUnits == 40)
        #expect(try layout.read(models, references: ["@real"]).independentUnits == 40)
        #expect(try layout.read(["@out/{model}/{category}_{sample}.mp4"]).independentUnits == 40)
    }

    @Test func randomSeedsArePairedWithinEachSample() throws {
        try layout.write(names("out/A/W_seed1N#.mp4", "0 1") + names("out/B/W_seed2N#.mp4", "0 1"))
        try layout.write(names("out/C/W_seed1N#.mp4", "1"))
        for words in [["@out/A", "@out/B", "@out/C"], ["@out/{model}/{sample}_seed{seed}.mp4"]] {
            let set = try layout.read(words)
            #expect(set.samples.map(\.id) == animals)
            #expect(set.importedModels.map(\.indices) == [[0, 1], [0, 1], [1]])
            #expect(set.counts.notes.contains { $0.contains("paired by that number") })
        }
    }

    @Test func differentFixedSeedsKeepTheirNumbers() throws {
        try layout.write(names("out/A/W_seed#.mp4", "1 2") + names("out/B/W_seed#.mp4", "3 4"))
        for words in [["@out/A", "@out/B"], ["@out/{model}/{sample}_seed{seed}.mp4"]] {
            let set = try layout.read(words)
            #expect(set.importedModels.map(\.indices) == [[1, 2], [3, 4]])
            #expect(set.counts.notes.contains { $0.contains("use the same seeds") })
        }
    }

    @Test func aModelWithOneSeedFollowsTheOthers() throws {
        try layout.write(names("out/A/W_sample#.mp4") + names("out/B/W_sample#.mp4", "3"))
        for words in [["@out/A", "@out/B"], ["@out/{model}/{sample}.mp4"]] {
            let set = try layout.read(words)
            #expect(set.samples.map(\.id) == animals)
            #expect(set.importedModels.map(\.indices) == [[0, 1, 2, 3, 4], [3]])
        }
    }

    @Test(arguments: [
        names("W_#", "1 2 3 4 5"), names("video_output_0_a-W-moves-slowly_17#_512x768x121_0"),
        names("2026-03-01-10:1#_seed4#_a W moves slowly"),
    ])
    func videosOfOneRowAreOneSample(_ names: [String]) throws {
        try layout.writeModels(names)
        let isNamed = names[0].hasPrefix("bee")
        try layout.write(
            ["list.txt"], animals.map { (isNamed ? "\($0): " : "") + "a \($0) moves slowly\n" }.joined())
        for words in Self.spellings.prefix(2) {
            let set = try layout.read(words, prompts: "@list.txt")
            #expect(set.samples.map(\.prompt) == animals.map { "a \($0) moves slowly" }, "\(words)")
            #expect(Set(set.importedModels.map(\.indices.count)) == [5], "\(words)")
        }
    }

    @Test func theRowsOfAListPairModelsWhoseNamesDoNot() throws {
        try layout.write(names("out/A/idN_seed#.mp4", "0 1") + names("out/B/a W moves slowly-#.mp4", "0 1"))
        try layout.write(["list.csv"], "id,prompt\n" + names("idN,a W moves slowly\n", "0").joined())
        let set = try layout.read(["@out/A", "@out/B"], prompts: "@list.csv")
        #expect(set.samples.map(\.prompt) == names("a W moves slowly", "0"))
        #expect(set.importedModels.map(\.indices) == [[0, 1], [0, 1]])
    }

    @Test(arguments: [nil, SampleMatching.Choice.name])
    func equalInputImagesOverruleACounter(choice: SampleMatching.Choice?) throws {
        try layout.writeModels(animals.indices.map { "\($0)" })
        for (index, word) in animals.enumerated() {
            try layout.write(["out/A/\(index).png", "out/B/\(7 - index).png"], word)
        }
        let ids = try layout.read(["@out/A", "@out/B"], by: choice).importedModels.map {
            $0.videos.map(\.sample)
        }
        #expect(ids[1] == (choice == nil ? ids[0].reversed() : ids[0]))
    }

    @Test(arguments: [("wan_a_W_moves_#", "wan_{sample}_{seed}"), ("N_a W moves", "{sample}_*")])
    func promptsInFileNamesLeaveOutOtherFields(form: String, pattern: String) throws {
        try layout.write(names("out/\(form).mp4", "42"))
        let set = try layout.read(["@out/\(pattern).mp4"], prompts: "filenames")
        #expect(set.samples.map(\.prompt) == names("a W moves", "0"))
    }

    @Test func aRowsOnlyVideoKeepsItsSeed() throws {
        try layout.writeModels(Array(names("W_#", "1 2").dropFirst()))
        try layout.write(["list.txt"], names("W: a W moves\n", "0").joined())
        let set = try layout.read(["@out/A"], prompts: "@list.txt")
        #expect(set.samples.map(\.id) == animals && set.importedModels[0].indices == [1, 2])
    }

    @Test(arguments: [0, 1, 3]) func aGapInACounterIsNamed(missing: Int) throws {
        try layout.writeModels((0...8).filter { $0 != missing }.map { "job_\($0)" })
        try layout.write(["list.txt"], names("a W moves\n", "0").joined())
        let notes = try layout.read(["@out/A"], prompts: "@list.txt").counts.notes.joined()
        #expect(notes.contains("number \(missing) is missing") == (missing > 0))
    }

    @Test func rowsWithTheSamePromptStaySamples() throws {
        try layout.writeModels(animals)
        try layout.write(["list.txt"], animals.map { "\($0): it moves\n" }.joined())
        #expect(try layout.read(["@out/A", "@out/B"], prompts: "@list.txt").independentUnits == 8)
    }

    @Test func hydrasSeedIsTheOneThatVaries() throws {
        for job in 0..<4 {
            try layout.write(["m/\(job)/a.mp4"])
            try layout.write(
                ["m/\(job)/.hydra/overrides.yaml"],
                "- model.seed=3\n- cfg=\(job / 2)\n- seed=\(job % 2 + 1)\n")
        }
        let set = try layout.read((0..<4).map { "@m/\($0)" })
        #expect(set.importedModels.map(\.name) == ["cfg 0", "cfg 1"])
        #expect(set.importedModels.map(\.indices) == [[1, 2], [1, 2]])
    }
}

@Suite("Finished videos of a test set")
struct TestSetAssignmentTests {
    private let layout = Layout()

    private func read(_ words: [String], of ids: [String] = animals) throws -> VideoMatch {
        let samples = ids.map { Sample(id: $0, category: "all") }
        return try VideoMatch(words.map(layout.full), of: samples, by: nil)
    }

    /// By model: the file, sample and number of each video.
    private func pairs(_ found: VideoMatch) -> [Set<String>] {
        found.table.importedModels.map {
            Set(
                $0.videos.map {
                    "\($0.file.dropFirst(layout.root.count + "out/A/".count)) \($0.sample) \($0.index)"
                })
        }
    }

    @Test(arguments: ["run#/W", "#/W", "W_v#", "W (#)", "#_W", "W_#_512x512", "W_sample#", "seed_#/W"])
    func seedsAreReadAsWithoutATestSet(_ form: String) throws {
        try layout.writeModels(names(form, "3 4"))
        let expected = Set(names("\(form).mp4 W #", "3 4"))
        #expect(try pairs(read(["@out/A", "@out/B"])) == [expected, expected])
    }

    @Test func thePrintedPatternGivesTheSameSeeds() throws {
        try layout.writeModels(names("run#/W", "3 4"))
        let guessed = try read(["@out/A", "@out/B"])
        #expect(try pairs(read(guessed.table.offeredPatterns)) == pairs(guessed))
    }

    @Test(arguments: ["run#/W", "W_v#", "W-#"])
    func theTestSetMayMakeThemSamples(_ form: String) throws {
        try layout.writeModels(names(form, "0 1"))
        #expect(
            try pairs(read(["@out/A"], of: names(form, "0 1"))) == [
                Set(names("\(form).mp4 \(form) 0", "0 1"))
            ])
    }

    @Test func randomSeedsArePaired() throws {
        try layout.write(names("out/A/W_seed1N#.mp4", "0 1") + names("out/B/W_seed2N#.mp4", "0 1"))
        #expect(try read(["@out/A", "@out/B"]).table.importedModels.map(\.indices) == [[0, 1], [0, 1]])
    }
}

@Suite("The model of each file")
struct ModelAssignmentTests {
    private let layout = Layout()

    @Test(arguments: ["ours+{sample}", "{sample}_tuned"])
    func theMoreSpecificPatternGetsTheFile(_ form: String) throws {
        try layout.write(
            animals.flatMap { ["flat/\($0).mp4", "flat/\(form.replacing("{sample}", with: $0)).mp4"] })
        let words = ["base=@flat/{sample}.mp4", "ours=@flat/\(form).mp4"]
        for order in [words, words.reversed()] {
            let set = try layout.read(order)
            #expect(set.samples.map(\.id) == animals)
            #expect(set.videoCounts == [8, 8])
            #expect(set.counts.seen == 16)
            #expect(set.counts.leftOut.isEmpty)
        }
    }

    @Test(arguments: [
        ["x=@p/a{sample}.mp4", "y=@p/{sample}b.mp4"], ["x=@p/*.mp4", "y=@p/ab*.mp4"], ["@p", "@p/tuned"],
        ["x=@p", "y=@p/tuned/{sample}.mp4"],
    ])
    func otherOverlapsAreRejected(_ words: [String]) throws {
        try layout.write(["p/abb.mp4", "p/acc.mp4", "p/ccb.mp4", "p/tuned/abb.mp4"])
        let error = try #require(#expect(throws: TestSetError.self) { try layout.read(words) })
        for part in words.map({ layout.full(String($0.drop { $0 != "@" })) }) + ["abb.mp4"] {
            #expect(error.description.contains(part))
        }
    }

    @Test func twoStarsMatchAnyNumberOfFoldersButNoReport() throws {
        try layout.write(["out/A/cat.mp4", "out/B/one/cat.mp4", "out/C/one/two/cat.mp4"])
        try layout.write(
            ["report.html", "assets/previews/0a.mp4", "assets/videos/0b.mp4"].map { "out/runs/x/\($0)" })
        let set = try layout.read(["@out/{model}/**/{sample}.*"])
        #expect(set.importedModels.map(\.name) == ["A", "B", "C"])
        #expect(set.samples.map(\.id) == ["cat"])
        #expect(set.counts.used == 3)
    }

    @Test func aPatternWithoutTwoStarsIsTheMoreSpecific() throws {
        try layout.write(["out/cat.mp4", "out/tuned/cat.mp4"])
        let set = try layout.read(["tuned=@out/**/{sample}.mp4", "base=@out/{sample}.mp4"])
        #expect(
            set.importedModels.map { $0.videos.map(\.file) } == [
                [layout.full("@out/tuned/cat.mp4")], [layout.full("@out/cat.mp4")],
            ])
    }

    @Test func groundTruthIsNoModel() throws {
        try layout.write(
            animals.flatMap { word in ["GT", "original", "ours"].map { "page/\(word)/\($0).mp4" } })
        func models(_ words: [String], references: [String] = []) throws -> [String] {
            try layout.read(words, references: references).importedModels.map(\.name).sorted()
        }
        let page = "@page/{sample}/{model}.mp4"
        #expect(try models([page]) == ["original", "ours"])
        #expect(try layout.read([page]).counts.leftOut.map(\.count) == [8])
        #expect(try models([page], references: ["@page/{sample}/original.mp4"]) == ["ours"])
        #expect(try models([page, "GT=@page/{sample}/GT.mp4"]) == ["GT", "original", "ours"])

        try layout.write(["out/ground_truth/a.mp4", "out/ours/a.mp4"])
        #expect(try models(["@out/ground_truth", "@out/ours"]) == ["ours"])
        try layout.write(["out/target/a.mp4"])
        #expect(try models(["@out/ours", "@out/target"], references: ["@out/target"]) == ["ours"])

        try layout.write(["flat/a.mp4", "flat/a_ours.mp4", "flat/a_gt.mp4"])
        let flat = try layout.read(
            ["base=@flat/{sample}.mp4", "ours=@flat/{sample}_ours.mp4"], references: ["@flat/{sample}_gt.mp4"]
        )
        #expect(flat.videoCounts == [1, 1])
    }

    @Test(arguments: [("out/sample.npy", 16), ("out/sample/overview.npy", 64)])
    func aContactSheetIsNamed(file: String, width: Int) throws {
        func array(width: Int, grey: Int) -> Data {
            let header = "{'descr': '|u1', 'fortran_order': False, 'shape': (2, 16, \(width), 3), }\n"
            return Data([0x93]) + Data("NUMPY".utf8) + Data([1, 0, UInt8(header.utf8.count), 0])
                + Data(header.utf8)
                + Data(repeating: UInt8(grey), count: 2 * 16 * width * 3)
        }
        for (index, word) in animals.enumerated() {
            try layout.write(array(width: 16, grey: index), to: "out/sample/\(word).npy")
        }
        #expect(try layout.read(["@out"]).counts.notes.isEmpty)
        try layout.write(array(width: width, grey: 99), to: file)
        #expect(try layout.read(["@out"]).counts.notes.map { $0.contains(file) } == [true])
    }
}

@Suite("Patterns and lists for prompts, images and reference videos")
struct InputPatternTests {
    private let layout = Layout()

    @Test(arguments: ["@page/{sample}/input", "@page/{sample}/input/*.png", "@page/{sample}/*/frame_*"])
    func theOnlyImageOfASampleIsItsInput(_ images: String) throws {
        let inputs = animals.enumerated().map { "page/\($1)/input/frame_\(7 * $0).png" }
        try layout.write(inputs + animals.flatMap { ["page/\($0)/a.mp4", "page/\($0)/b.mp4"] })
        let set = try layout.read(["@page/{sample}/{model}.mp4"], images: images)
        #expect(set.samples.map(\.image) == inputs.map { layout.root + $0 })
    }

    @Test(arguments: ["@in/{sample}.png", "@in/*.png", "@i*"])
    func imagesAreFoundForAllSeeds(_ images: String) throws {
        try layout.writeModels(names("W_sample#"))
        try layout.write(animals.map { "in/\($0).png" })
        for words in [["@out/A", "@out/B"], ["@out/{model}/{sample}.mp4"]] {
            let set = try layout.read(words, images: images)
            #expect(set.samples.map(\.image) == animals.map { layout.full("@in/\($0).png") })
        }
    }

    @Test func singleFilesHaveTheRowsOfTheirFoldersManifest() throws {
        try layout.write(["m/bee.mp4", "m/cat.mp4", "m/dog.mp4"])
        try layout.write(
            ["m/manifest.csv"], "video,prompt,fps,category\nbee.mp4,a bee,24,x\ncat.mp4,a cat,12,y\n")
        let samples = try layout.read(["@m/cat.mp4", "@m/dog.mp4"]).samples
        #expect(samples.map(\.id) == ["cat", "dog"])
        #expect(samples.map(\.prompt) == ["a cat", nil])
        #expect(samples.map(\.framesPerSecond) == [12, nil])
        #expect(samples.map(\.category) == ["y", "all"])
    }

    @Test func referencesTakeFields() throws {
        for word in animals { try layout.write(["A", "B"].map { "out/\($0)/\(word)/gt.mp4" }, word) }
        for pattern in ["@out/A/{sample}/gt.mp4", "@out/{model}/{sample}/g*.mp4"] {
            #expect(try VideoSet(references: [layout.full(pattern)]).samples.map(\.id) == animals)
        }
        try layout.write(["out/B/cat/gt.mp4"], "another")
        #expect(throws: TestSetError.self) {
            try VideoSet(references: [layout.full("@out/{model}/{sample}/gt.mp4")])
        }
    }

    @Test func namesAreUsedBeforeTheOrder() throws {
        try layout.write(
            names("seeds/ours_seed#/W.mp4", "123 456") + (animals + ["ant"]).map { "in/\($0).png" })
        try layout.write(["lines.txt"], animals.indices.map { "prompt \($0)\n" }.joined())
        let set = try layout.read(
            ["@seeds/ours_seed{seed}/{sample}.mp4"], prompts: "@lines.txt", images: "@in", by: .order)
        #expect(set.samples.map(\.prompt) == animals.indices.map { "prompt \($0)" })
        #expect(set.samples.map(\.image?.fileName) == animals.map { "\($0).png" })
    }

    @Test func theOrderDecidesTheRestAndCountsSamples() throws {
        let lists = [["bee_seed1", "bee_seed2", "cat_seed1", "cat_seed2", "dog_seed1"], ["dog", "x", "y"]]
        let matching = try SampleMatching(lists.map { $0.map { .init($0) } }, for: .images, by: .order)
        #expect(matching.partners == [[1], [1], [2], [2], [0]])
    }

    @Test func aReadingMayNotGiveTwoFilesOneSample() throws {
        for (index, word) in animals.enumerated() {
            try layout.write(
                [3, 5].map { "dated/cfg\($0)/A_\(word)_moves_2026030\($0)_1\(index)073\($0).mp4" })
        }
        let set = try layout.read(["@dated/cfg{cfg}/{sample}_*_*.mp4"])
        #expect(set.samples.map(\.id) == animals.map { "A_\($0)_moves" })
    }

    @Test func promptsAboveTheModelsAreFound() throws {
        try layout.writeModels(animals)
        try layout.write(["out/prompts.txt"], animals.map { "\($0): a \($0)\n" }.joined())
        for words in [["@out/A", "@out/B"], ["@out/A"], ["x=@out/A/{sample}.mp4"], ["@out/A/*.mp4"]] {
            #expect(try layout.read(words).samples.map(\.prompt) == animals.map { "a \($0)" }, "\(words)")
        }
        try layout.write(["out/prompts.txt"], "sun: the sun\nsea: the sea\n")
        #expect(try layout.read(["@out/A"]).samples.allSatisfy { $0.prompt == nil })
    }
}
