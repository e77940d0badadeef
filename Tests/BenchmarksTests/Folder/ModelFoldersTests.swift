import Benchmarks
import Foundation
import Testing

/// Several folders of videos are several models, whatever their files are called.
@Suite struct ModelFoldersTests {
    let folder: TemporaryFolder

    init() throws { folder = try TemporaryFolder() }

    /// Writes videos of different greys and returns the folders' paths.
    private func videos(_ names: KeyValuePairs<String, [String]>) throws -> [String] {
        var grey: UInt8 = 10
        for (variantID, files) in names {
            for file in files {
                try folder.video("\(variantID)/\(file).mkv", greys: [grey, grey + 1])
                grey += 3
            }
        }
        return names.map { "\(folder.path)/\($0.key)" }
    }

    private func match(_ names: KeyValuePairs<String, [String]>) throws -> VideoSet {
        try VideoSet(models: try videos(names))
    }

    @Test func filesOfOneNameAreOneSample() throws {
        let found = try match(["mine": ["a", "b"], "theirs": ["b", "a", "c"]])
        #expect(found.samples.map(\.id) == ["a", "b", "c"])
        #expect(found.importedModels.map(\.name) == ["mine", "theirs"])
        #expect(found.importedModels.map { $0.videos.map(\.sample) } == [["a", "b"], ["a", "b", "c"]])
        #expect(found.counts.notes.isEmpty)
    }

    @Test func foldersOfSeedsAreCategoriesOnlyWhenAskedFor() throws {
        let paths = try videos(["mine": ["seed_1/a", "seed_1/b", "seed_2/a", "seed_2/b"]])
        let seeds = try VideoSet(models: paths).samples
        #expect(seeds.map { "\($0.id) \($0.category)" } == ["a all", "b all"])
        let asked = try VideoSet(models: paths, categories: ["seed_2"]).samples
        #expect(asked.map(\.category) == ["seed_1", "seed_1", "seed_2", "seed_2"])
        let deep = try videos(["deep": ["seed_1/videos/a", "seed_2/videos/a"]])
        #expect(
            try VideoSet(models: deep, categories: ["seed_2"]).samples.map(\.category) == [
                "seed_1", "seed_2",
            ])
    }

    @Test func promptsThatFitAnyVariantFitAVideo() throws {
        let paths = try videos(["mine": ["a", "b"], "theirs": ["a", "b", "c"]])
        let prompts = try folder.write("a\tA cat\nb\tA dog\nc\tA fox\nd\tA cow\n", to: "prompts.txt")
        let found = try VideoSet(models: paths, prompts: prompts)
        #expect(
            found.counts.notes.filter { $0.contains("no video") }.map { $0.hasSuffix("such as d") } == [true]
        )
        #expect(found.samples.map(\.prompt) == ["A cat", "A dog", "A fox"])
    }

    /// `cat-0` and `cat-1` are seeds of one sample, unless something belongs to each of them alone.
    @Test func whatNamesAVideoExactlyGoesBeforeSeeds() throws {
        let names = ["cat-0", "cat-1", "dog-0", "dog-1"]
        let paths = try videos(["made": names])
        let registry = try TestSetRegistry()
        #expect(try registry.importedModels(paths).samples.map(\.id) == ["cat", "dog"])
        let prompts = try folder.write("cat-0: A cat\ncat-1: A bus\n", to: "prompts.txt")
        #expect(
            try registry.importedModels(paths, prompts: prompts).samples.map(\.prompt)
                == ["A cat", "A bus", nil, nil])
        let one = try folder.write("cat-1: A bus\n", to: "one.txt")
        #expect(
            try registry.importedModels(paths, prompts: one).samples.map(\.prompt) == [
                nil, "A bus", nil, nil,
            ])
    }

    /// Pictures beside the videos of several models are an input image if all of them are the same.
    @Test func picturesBesideVideosOfSeveralVariants() throws {
        let paths = try videos(["mine": ["a", "b"], "theirs": ["a", "b"]])
        for (variantID, grey) in [("mine", 50), ("theirs", 60)] {
            try folder.image("\(variantID)/a.png", grey: 40)
            try folder.image("\(variantID)/b.png", grey: UInt8(grey))
        }
        let found = try TestSetRegistry().importedModels(paths).samples
        #expect(found.map { $0.image == nil } == [false, true])
    }

    /// Words have no order that means something, and one number in common is a coincidence.
    @Test(arguments: [
        [["cat", "dog"], ["sun", "moon", "sea"]], [["cat", "dog"], ["katze", "und"]],
        [["1", "2", "3", "4"], ["x3", "x10", "x17", "x24"]],
    ])
    func foldersWithoutACommonSampleStandSideBySide(_ names: [[String]]) throws {
        let found = try match(["mine": names[0], "theirs": names[1]])
        #expect(found.samples.count == names.joined().count)
        #expect(found.importedModels.map(\.videos.count) == names.map(\.count))
        #expect(found.counts.notes.contains { $0.contains("listed without paired tests") })
    }

    @Test func whatAllNamesOfAFolderShareIsNoPartOfASample() throws {
        let found = try match(["mine": ["mine_001_out", "mine_002_out"], "seine": ["seine-1", "seine-2"]])
        #expect(found.samples.map(\.id) == ["mine_001_out", "mine_002_out"])
        #expect(
            found.counts.notes == [
                "mine, seine: matched by the number in the file name (mine_001_out = seine-1)"
            ])
    }

    /// The seeds of one folder say nothing of another's.
    @Test func seedsKeepTheirNumbers() throws {
        let found = try match([
            "mine": ["cat_seed0", "cat_seed1", "dog_seed0", "dog_seed1"],
            "theirs": ["cat_seed1", "cat_seed2", "dog_seed1", "dog_seed2"],
        ])
        #expect(found.samples.map(\.id) == ["cat", "dog"])
        #expect(found.importedModels.map { $0.videos.map(\.index) } == [[0, 1, 0, 1], [1, 2, 1, 2]])
    }

    @Test func aFolderThatIsGivenTwiceIsRefusedUnlessBothHaveNames() throws {
        let path = try videos(["mine": ["a", "b"]])[0]
        #expect {
            try VideoSet(models: [path, path + "/"])
        } throws: {
            "\($0)".contains("is given twice")
        }
        let named = try VideoSet(models: ["one=\(path)", "two=\(path)"])
        #expect(named.importedModels.map(\.name) == ["one", "two"])
    }

    @Test func numbersBehindAPromptAreVideosOfOneSample() throws {
        let found = try match(["mine": ["a cat runs-0", "a cat runs-1"], "theirs": ["a cat runs-0"]])
        #expect(found.samples.map(\.id) == ["a cat runs"] && found.samples[0].prompt == "a cat runs")
        #expect(found.importedModels[0].videos.map(\.index) == [0, 1])
    }

    @Test func seedsAreVideosOfOneSample() throws {
        for (variantID, names) in [
            "plain": ["01-0", "01-1", "02-0", "02-1"],
            "named": ["01_seed7", "01_seed9", "02_seed7", "02_seed9"],
        ] {
            let found = try match([variantID: names, "theirs": ["01", "02"]])
            #expect(found.samples.map(\.id) == ["01", "02"])
            let seeds = variantID == "plain" ? [0, 1] : [7, 9]
            #expect(found.importedModels.map { $0.videos.map(\.index) } == [seeds + seeds, [0, 0]])
            #expect(found.counts.notes.contains { $0.contains("by file name without the seeds") })
        }
        // Two classes of many clips.
        let clips = ["cat", "dog"].flatMap { name in (1...4).map { "\(name)-\($0)" } }
        #expect(try match(["ours": clips, "others": clips]).samples.count == 8)
    }

    /// One table with the videos of all models.
    @Test func aManifestMayListSeveralModels() throws {
        _ = try videos(["ours": ["x1", "x2"], "svd": ["1", "2"]])
        let rows = "s1,ours,ours/x1.mkv\ns2,ours,ours/x2.mkv\ns1,SVD,svd/1.mkv\ns2,SVD,svd/2.mkv\n"
        let table = try folder.write("id,model,video\n" + rows, to: "all.csv")
        let found = try VideoSet(models: [table])
        #expect(found.samples.map(\.id) == ["s1", "s2"] && found.counts.notes.isEmpty)
        #expect(found.importedModels.map(\.name) == ["ours", "SVD"])
        #expect(found.importedModels.map { $0.videos.map(\.sample) } == [["s1", "s2"], ["s1", "s2"]])
        #expect(found.counts.samples == 4)
        // Two tables are one model's unless both have names.
        try folder.write("id,video\ns1,ours/x1.mkv\n", to: "one.csv")
        try folder.write("id,video\ns1,svd/1.mkv\n", to: "two.csv")
        let tables = ["one.csv", "two.csv"].map { "\(folder.path)/\($0)" }
        let joined = try VideoSet(models: tables)
        #expect(joined.isPlain && joined.counts.notes[0].contains("scored as one model"))
        #expect(try VideoSet(models: ["A=\(tables[0])", "B=\(tables[1])"]).samples.map(\.id) == ["s1"])
    }

    @Test func aSingleFolderMayHoldSeveralSeeds() throws {
        let path = try videos(["mine": ["a cat-0", "a cat-1", "a dog-0", "a dog-1"]])[0]
        let testSet = try TestSetRegistry().importedModels([path])
        #expect(testSet.samples.map(\.id) == ["a cat", "a dog"])
        #expect(
            testSet.importedModels.map(\.name) == ["videos"] && testSet.importedModels[0].videos.count == 4)
    }

    @Test func numbersInNamesAreNoPrompts() throws {
        let names = ["video-01", "video-02", "video-03"]
        let found = try match(["mine": names, "theirs": names])
        #expect(found.samples.map(\.id) == names)
        #expect(found.importedModels.allSatisfy { $0.videos.allSatisfy { $0.index == 0 } })
    }

    @Test func countingFromZeroOrOneIsTheSame() throws {
        let found = try match(["mine": ["1", "2", "3"], "theirs": ["video_0", "video_1", "video_2"]])
        #expect(
            found.samples.count == 3 && found.counts.notes.contains { $0.contains("from the first number") })
        // All but one name are in both folders, and mean another sample.
        let names = try match(["early": ["0", "1", "2"], "late": ["1", "2", "3"]])
        #expect(
            names.samples.count == 3 && names.counts.notes.contains { $0.contains("from the first number") })
    }

    @Test func namesOfPromptsAreMatchedByPromptsOfOtherNames() throws {
        let paths = try videos(["mine": ["01", "02"], "theirs": ["a dog runs-0", "a cat sits-0"]])
        try folder.write("video,prompt\n01.mkv,a cat sits\n02.mkv,a dog runs\n", to: "prompts.csv")
        let found = try VideoSet(models: paths, prompts: folder.path + "/prompts.csv")
        #expect(found.counts.notes.contains { $0.contains("matched by prompt") })
        let files = found.importedModels.map { importedModel in
            importedModel.videos.first { $0.sample == "01" }.map { ($0.file as NSString).lastPathComponent }
        }
        #expect(files == ["01.mkv", "a cat sits-0.mkv"])
    }

    @Test func namesAreGivenOrTakenFromThePaths() throws {
        let paths = try videos(["x/out": ["a", "b"], "y/out": ["a", "b"]])
        #expect(
            try VideoSet(models: paths).importedModels.map(\.name) == ["x-out", "y-out"])
        let named = try VideoSet(models: ["Ours=\(paths[0])", paths[1]])
        #expect(named.importedModels.map(\.name) == ["Ours", "out"])
    }

    @Test func filesAndSingleFoldersAreOneVariant() throws {
        let paths = try videos(["mine": ["a", "b"]])
        #expect(try VideoSet(models: paths).isPlain)
        #expect(
            try VideoSet(models: ["\(paths[0])/a.mkv", "\(paths[0])/b.mkv"]).isPlain)
        for name in ["clip1/001.png", "clip1/002.png", "clip2/001.png", "clip2/002.png"] {
            try folder.image(name)
        }
        let clips = ["clip1", "clip2"].map { "\(folder.path)/\($0)" }
        #expect(try VideoSet(models: clips).isPlain)
    }
}
