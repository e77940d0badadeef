import Files
import Foundation
import Records
import Samples
import Testing

@Suite("A guess about files never decides a result")
struct GuessTests {
    private let data = Dataset()
    private var set: String { data.root + "/set" }
    private static let animals = ["fox", "owl", "elk"]

    private func writeImages() throws {
        for name in Self.animals { try data.write(name, to: "set/\(name).png") }
    }

    private func writeArray(_ shape: String, type: String = "<f4", to file: String) throws {
        let header = "{'descr': '\(type)', 'fortran_order': False, 'shape': (\(shape)), }\n"
        try data.write(to: file)
        let start: [UInt8] = [0x93] + Array("NUMPY".utf8) + [1, 0, UInt8(header.utf8.count), 0]
        try Data(start + Array(header.utf8)).write(to: URL(fileURLWithPath: "\(data.root)/\(file)"))
    }

    private func read(prompts: String? = nil, match: SampleMatching.Choice? = nil) throws -> TestSetFiles {
        var options = InputOptions()
        options.prompts = prompts.map { "\(data.root)/\($0)" }
        options.match = match
        return try TestSetFiles(at: set, options: options)
    }

    // MARK: - Unused texts

    @Test(arguments: [
        ("story.md", "## NAME\nThe NAME runs far"), ("story.md", "| NAME.png | It runs far away |"),
        ("list.xml", "<img id=\"NAME\">It runs far away</img>"), ("set.toml", "NAME = \"It runs far away\""),
        ("text", "NAME It runs far away"), ("notes.lst", "1. NAME.png - It runs far away"),
        ("load.py", "texts['NAME'] = 'It runs far away'"), ("prompts.md", "It runs far away"),
        ("about/NAME.rst", "It runs far away"), ("NAME.prompt", "zoom in"),
        ("jobs.lst", "It runs far away@@in/NAME.png&&0"), ("jobs.dat", "It runs far away; in\\NAME.png+3"),
        ("set.ini", "NAME = It runs far away, photo by a drone"),
        ("NAME_en.srt", "1\n00:00:01,000 --> 00:00:02,000\nIt runs far away"),
    ])
    func aTextOfAnyFormatStopsASweepWithoutPrompts(file: String, entry: String) throws {
        try writeImages()
        for names in Self.animals.grouped(by: { file.replacing("NAME", with: $0) }) {
            let text = names.map { entry.replacing("NAME", with: $0) }.joined(separator: "\n")
            try data.write(text, to: "set/" + file.replacing("NAME", with: names[0]))
        }
        #expect(try PrintedAdvice.followed(at: set).map(\.count) == [3])

        // The table that the message shows.
        try data.write(
            "file,prompt\n" + Self.animals.map { "\($0).png,a \($0)\n" }.joined(), to: "prompts.csv")
        #expect(try read(prompts: "prompts.csv").samples.count(where: \.hasPrompt) == 3)
    }

    @Test(arguments: [
        ("README.md", "fox.png: a fox in the snow"), ("LICENSE", "fox.png is free for any use"),
        ("images.md", "fox.png: Photo by a friend of ours"),
        ("origin.lst", "file;author\nfox.png;Anna van Dam"),
        ("page.md", "| fox | It runs far away |\nMade by i2vbench 0.9.0."),
        ("fox.pt", "\u{2}It runs far away"),
        ("order.lst", "# the order in which they ran\nfox\nowl\nelk"),
        ("setup.sh", "echo all files are here"),
    ])
    func otherTextsStopNothing(file: String, text: String) throws {
        try writeImages()
        try data.write(text, to: "set/\(file)")
        #expect(try read().samples.count == 3)
    }

    @Test(arguments: ["0 0.5 0.5 0.2 0.3", "clip-7\n100 0.5 0.9 0.5 0.5 0 0 1"])
    func numbersBesideAnImageAreNoPrompt(text: String) throws {
        try writeImages()
        try data.write(text, to: "set/fox.txt")
        try data.write("3 owls count 1, 2, 3", to: "set/owl.txt")
        #expect(try read().samples.filter(\.hasPrompt).map(\.id) == ["owl"])
    }

    // MARK: - What defines the samples

    @Test func aListOfNamesDefinesTheSamples() throws {
        try writeImages()
        try data.write("fox.png,a fox runs\nowl.png,an owl flies", to: "list.txt")
        let found = try read(prompts: "list.txt")
        #expect(found.samples.map(\.id) == ["fox", "owl"])
        #expect(
            found.counts.typedNotes.facts.map(\.kind) == [.filesWithoutRow(count: 1, examples: ["elk.png"])])
    }

    @Test func arraysWithoutPicturesAreSkippedAndADamagedOneIsNot() throws {
        try writeImages()
        try writeArray("1, 81, 5, 2", to: "set/fox_tracks.npy")
        try writeArray("81, 5, 2", to: "set/owl_tracks.npy")
        try writeArray("4, 8, 8, 3", type: "|u1", to: "set/clip.npy")
        try data.write("damaged", to: "set/cut.npy")
        let found = try read()
        #expect(found.samples.map(\.id) == ["clip", "cut", "elk", "fox", "owl"])
        let skipped = ScoreFact.Kind.otherArrays(count: 2, examples: ["fox_tracks.npy", "owl_tracks.npy"])
        #expect(found.counts.typedNotes.facts.map(\.kind).contains(skipped))
        #expect(found.counts.leftOut.map(\.reason) == [.other])
    }

    // MARK: - Advice

    @Test func aGuessThatLeavesRowsOverIsNeitherAdvisedNorTaken() throws {
        for number in 0..<4 { try data.write("\(number)", to: "set/videos/episode_00\(number).mp4") }
        let rows = (0..<5).map { #"{"task_index": \#($0), "task": "lift the cube number \#($0)"}"# }
        try data.write(rows.joined(separator: "\n"), to: "set/meta/tasks.jsonl")
        #expect(try PrintedAdvice.all { try read() }.map(\.prompts) == [0])
        #expect(throws: TestSetError.self) { try read(prompts: "set/meta/tasks.jsonl") }
        #expect(
            try read(prompts: "set/meta/tasks.jsonl", match: .name).samples.count(where: \.hasPrompt) == 4)
    }

    @Test func aPromptInANestedRecordIsAdvisedByItsKey() throws {
        try writeImages()
        for name in Self.animals {
            let texts = #"{"brief": "The \#(name) runs", "whole": "The \#(name) runs far away"}"#
            try data.write(#"{"meta": {"story": \#(texts)}}"#, to: "set/\(name).json")
        }
        let prompts = try PrintedAdvice.followed(at: set).map { $0.filter(\.hasPrompt).compactMap(\.prompt) }
        #expect(prompts.contains(Self.animals.sorted().map { "The \($0) runs far away" }))
    }

    @Test func eachOfTwoListsIsAdvisedOnItsOwn() throws {
        let names = ["fox_0", "fox_1", "owl_0", "owl_1"]
        for name in names { try data.write(name, to: "set/video/\(name).mp4") }
        for (kind, listed) in ["single": names, "multi": Array(names.prefix(3))] {
            try writeArray("1, 81, 5, 2", to: "set/track/\(kind)/fox_0_tracks.npy")
            let lines = listed.map { "\($0).mp4,One \(kind) thing moves in \($0)" }
            try data.write(lines.joined(separator: "\n"), to: "set/\(kind)_track.txt")
        }
        let followed = try PrintedAdvice.followed(at: set).map { $0.filter(\.hasPrompt) }
        #expect(followed.map(\.count).sorted() == [0, 3, 4])
        #expect(followed.joined().allSatisfy { $0.prompt?.hasSuffix($0.id.fileName) == true })
    }

    @Test(arguments: ["start_time,end_time", "start,end"])
    func anUnreadableMomentIsQuoted(header: String) throws {
        try data.writeVideo("set/film.mkv", frames: 60)
        let table = "video,caption,\(header)\nfilm.mkv,a,n/a,1.5\nfilm.mkv,b,2.0,3.5\nfilm.mkv,c,4.0,5.5"
        let error = try #require(throws: TestSetError.self) { try data.read(table, .data) }
        #expect(error.description.contains("“n/a”") && !error.description.contains("none"))
    }

    // MARK: - Names

    private func groupSizes(of files: [String], prompts: String? = nil) throws -> [Int] {
        for file in files { try data.write(file, to: "set/\(file).mp4") }
        return try data.scored(prompts: prompts).grouped { $0.group ?? $0.id }.map(\.count).sorted()
    }

    @Test(
        arguments: [["fire_03", "fire_21"], ["fox", "owl"], ["1", "2"], ["a/clip", "b/take"]], ["", "run"])
    func equalNamesInNumberedFoldersAreRelated(names: [String], word: String) throws {
        #expect(try groupSizes(of: (0..<8).flatMap { run in names.map { "\(word)\(run)/\($0)" } }) == [8, 8])
        let labels = try data.scored().compactMap(\.group)
        #expect(PresumedGroup.areLikelySeeds(labels))
    }

    @Test func differentPromptsKeepThemApart() throws {
        let files = ["0/clip_1", "0/clip_2", "1/clip_1", "1/clip_2"]
        let table = "file,prompt\n" + files.map { "\($0).mp4,a film of \($0)\n" }.joined()
        #expect(try groupSizes(of: files, prompts: table) == [1, 1, 1, 1])
    }

    @Test func aFolderThatNamesItsSampleIsNoRepeat() throws {
        #expect(try groupSizes(of: (1...4).map { "00\($0)/video" }) == [1, 1, 1, 1])
    }

    @Test func twoSchemesGetTheirPatterns() throws {
        let files = (0..<2).flatMap { run in Self.animals.flatMap { ["\(run)/\($0)_1", "\(run)/\($0)_2"] } }
        #expect(try groupSizes(of: files) == [4, 4, 4])
        let patterns = try VideoSet(models: [set]).counts.explanations.joined().matches(of: #/'(.*?)'/#)
        let samples = try patterns.map { try VideoSet(models: [String($0.1)]).samples.map(\.id) }
        #expect(samples.map(\.count) == [6, 6])
        #expect(samples.map(\.[0]) == ["elk_1", "0/elk"])
    }

    @Test func aNameInTheTableIsNoSeed() throws {
        let names = ["rain_05", "wind_12", "seed_03", "seed_21"]
        let table = "id,prompt\n" + names.map { "\($0),a film of \($0)\n" }.joined()
        #expect(
            try groupSizes(of: names.flatMap { ["0/\($0)", "1/\($0)"] }, prompts: table) == [2, 2, 2, 2])
        let videos = try VideoSet(models: [set], prompts: data.root + "/lists/scored.csv").samples
        #expect(videos.count == 8 && videos.allSatisfy { $0.prompt == "a film of \($0.id.fileName)" })
    }

    @Test func letterCaseTellsTwoPromptsApart() throws {
        let prompts = ["A red boat sails", "a red boat sails", "a dog runs far"]
        for (model, own) in ["both": prompts, "lower": Array(prompts.dropFirst())] {
            for prompt in own {
                for seed in 0..<2 {
                    try data.write("\(model) \(prompt) \(seed)", to: "\(model)/\(prompt)-\(seed).mp4")
                }
            }
        }
        let found = try VideoSet(models: ["both", "lower"].map { "\(data.root)/\($0)" })
        #expect(Set(found.samples.map(\.id)) == Set(prompts))
    }

    @Test func scoreReadsTheCellsThatSweepReads() throws {
        for name in ["sea_1", "air_2"] { try data.write(name, to: "set/\(name).mp4") }
        let rows = #"[{"image": "1.bmp", "prompt": ["a boat"]}, {"image": "2.bmp", "prompt": ["a kite"]}]"#
        #expect(try data.scored(prompts: rows, ending: "json").map(\.prompt) == ["a kite", "a boat"])
    }
}
