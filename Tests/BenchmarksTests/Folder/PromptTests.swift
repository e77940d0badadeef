import Benchmarks
import Files
import Foundation
import TestSupport
import Testing

/// Captions as data sets have them. Prompts that cannot be read keep no video from being scored.
struct PromptTests {
    let folder: TemporaryFolder

    init() throws { folder = try TemporaryFolder() }

    private func prompts(_ paths: String..., prompts: String? = nil) throws -> (VideoSet, [String?]) {
        let set = try VideoSet(
            paths: paths.isEmpty ? [folder.path] : paths.map { "\(folder.path)/\($0)" },
            prompts: prompts.map { "\(folder.path)/\($0)" })
        return (set, set.samples.map(\.prompt))
    }

    private func videos(_ names: [String]) throws {
        for (index, name) in names.enumerated() { try folder.video(name, greys: [UInt8(index), 9]) }
    }

    private static let lines = ["A quiet street.", "Close-up: a fox, \"curious\"", "zoom in on a tower"]

    @Test func lineNBelongsToVideoN() throws {
        try videos(["videos/a.mkv", "videos/b.mkv", "videos/c.mkv"])
        try folder.write("videos/c.mkv\r\nvideos/a.mkv\r\nvideos/b.mkv\r\n", to: "videos.txt")
        try folder.write("\u{feff}" + Self.lines.joined(separator: "\r\n") + "\r\n", to: "prompts.txt")
        let (set, found) = try prompts()
        #expect(found == [Self.lines[1], Self.lines[2], Self.lines[0]])
        #expect(set.counts.leftOut.isEmpty && set.counts.notes.isEmpty)
        #expect(try prompts("videos", prompts: "prompts.txt").1 == found)
        try folder.write("videos/c.mkv\n", to: "videos.txt")
        let (uneven, none) = try prompts()
        #expect(none == [nil, nil, nil])
        #expect(uneven.samples[0].promptIssue?.contains("has 3 lines, but videos.txt has 1") == true)
    }

    @Test func promptsCountedFromAnotherNumberAreAssignedInOrder() throws {
        try videos(["0.mkv", "1.mkv", "2.mkv"])
        try folder.write("name,prompt\n1,one\n2,two\n3,three\n", to: "p.csv")
        let testSet = try TestSetRegistry().importedModels([folder.path], prompts: folder.path + "/p.csv")
        let one = try TestSetRegistry().importedModels([folder.path], prompts: folder.path + "/p.csv")
        #expect(one.samples.map(\.prompt) == testSet.samples.map(\.prompt))
        #expect(testSet.samples.map(\.prompt) == ["one", "two", "three"])
        #expect(testSet.files?.notes.first?.contains("counting from the first number") == true)
    }

    /// A prompt that somebody gave is not replaced by a file's name.
    @Test func namesAreNoPromptsWhereAFileOfPromptsIsGiven() throws {
        try videos(["a cat runs-0.mkv", "a dog sits-0.mkv"])
        #expect(try prompts().1 == ["a cat runs", "a dog sits"])
        try folder.write("name,prompt\nx,one\n", to: "p.csv")
        #expect(try rejection(of: "p.csv").contains("p.csv"))
    }

    private func rejection(of file: String) throws -> String {
        "\(try #require(throws: TestSetError.self) { try prompts(prompts: file) })"
    }

    @Test(arguments: [
        "a.mkv,%a\nb.mkv,%b", "\"a.mkv\";%a\nb.mkv;\"%b\"", "%a\ta.mkv\n%b\tb.mkv", "a.mkv|%a\nb: %b",
    ])
    func namesAndPromptsInOneLine(_ text: String) throws {
        try videos(["a.mkv", "b.mkv"])
        let (one, two) = ("a red fox, in snow", "close-up: a lake")
        try folder.write(text.replacing("%a", with: one).replacing("%b", with: two), to: "p.txt")
        #expect(try prompts(prompts: "p.txt").1 == [one, two])
    }

    @Test(arguments: [
        ("a.mkv\nb.mkv", "found “a.mkv”"), ("a.mkv\tone\tgood\nb.mkv\ttwo\tbad", "a third column"),
    ])
    func linesThatAreNoPromptsAreTold(_ text: String, reason: String) throws {
        try videos(["a.mkv", "b.mkv"])
        try folder.write(text, to: "p.txt")
        #expect(try rejection(of: "p.txt").contains(reason))
    }

    /// Names of columns as people write them, or none at all.
    @Test(arguments: [
        ("Filename,Text prompt,Notes\na.mkv,%a,x\nb.mkv,%b,\n", "p.csv"),
        ("Video ID;Prompt (EN);Negative prompt\na;%a;ugly\nb;%b;\n", "p.csv"),
        (",caption\na,%a\nb,%b\n", "p.csv"), ("a.mkv,%a\nb.mkv,%b\n", "p.csv"),
        ("%a,a.mkv\n%b,b.mkv\n", "p.csv"),
        ("name,prompt\na,%a\na,%a\nb,%b\n", "p.csv"),
        ("{\"a\": {\"prompt\": \"%a\", \"seed\": 7}, \"b\": {\"prompt\": \"%b\"}}", "p.json"),
    ])
    func tablesAsColleaguesSendThem(_ text: String, file: String) throws {
        try videos(["a.mkv", "b.mkv"])
        try folder.write(text.replacing("%a", with: "a red fox").replacing("%b", with: "a lake"), to: file)
        #expect(try prompts(prompts: file).1 == ["a red fox", "a lake"])
    }

    @Test func spreadsheetsHaveToBeSavedAsText() throws {
        try videos(["a.mkv"])
        try folder.write("PK", to: "prompts.xlsx")
        #expect(try prompts().0.samples[0].promptIssue?.contains("save the table as CSV") == true)
    }

    /// Many programs write the number of the prompt before or behind its words.
    @Test(arguments: [
        ["0_a_cat_in.mkv", "1_a_dog_with.mkv", "2_4_foxes.mkv"],
        ["zebras_1.mkv", "a cat in_2.mkv", "3 dogs_3.mkv"],
    ])
    func numbersBesideWordsCountLines(_ names: [String]) throws {
        try videos(names)
        try folder.write("one\ntwo\nthree", to: "p.txt")
        try folder.write("[\"one\", \"two\", \"three\"]", to: "p.json")
        try folder.write("prompts: [one, two, three]", to: "p.yaml")
        try folder.write("id,prompt\n0,one\n1,two\n2,three\n", to: "p.csv")
        try folder.write("prompt\none\ntwo\nthree\n", to: "lone.csv")
        let list = ["one", "two", "three"].map { "{\"prompt_en\": \"\($0)\", \"dimension\": [\"scene\"]}" }
        try folder.write(list.joined(separator: "\n"), to: "vbench.jsonl")
        for file in ["p.txt", "p.json", "p.yaml", "p.csv", "lone.csv", "vbench.jsonl"] {
            let samples = try prompts(prompts: file).0.samples
            let found = names.map { name in samples.first { $0.video?.hasSuffix(name) == true }?.prompt }
            #expect(found == ["one", "two", "three"], "\(file)")
        }
    }

    @Test func filesNamedOneByOneHaveThePromptsOfTheirFolder() throws {
        try videos(["v/1.mkv", "v/2.mkv", "v/3.mkv"])
        try folder.write("one\ntwo\nthree\n", to: "v/prompts.txt")
        #expect(try prompts("v/3.mkv", "v/1.mkv").1 == ["three", "one"])
        #expect(try prompts("v/*.mkv").1 == ["one", "two", "three"])
        try folder.write("one\ntwo\n", to: "v/prompts.txt")
        let (set, found) = try prompts("v/3.mkv", "v/1.mkv")
        #expect(found == [nil, nil] && set.samples[0].promptIssue?.contains("2 lines for 3 videos") == true)
    }

    /// Many programs write what a video was made from into a file beside it.
    @Test func recordsAndTextsBesideVideosHoldTheirPrompts() throws {
        try videos(["a.mkv", "b.mkv", "c.mkv", "d.mkv"])
        try folder.write("{\"prompt\": \"a red fox\", \"seed\": 7}", to: "a.JSON")
        try folder.write("steps: 50\ncaption: a lake\n", to: "b.yaml")
        try folder.write("a cow\n", to: "c.caption")
        try folder.write("{\"prompt\": {\"3\": {\"class_type\": \"KSampler\"}}}", to: "d.json")
        for paths in [[folder.path], [folder.path + "/*"], [folder.path + "/*.mkv"]] {
            let set = try VideoSet(paths: paths)
            #expect(set.samples.map(\.prompt) == ["a red fox", "a lake", "a cow", nil])
            #expect(set.counts.notes.isEmpty)
        }
        #expect(try VideoSet(paths: [folder.path]).counts.leftOut.map(\.paths) == [["d.json"]])
    }

    /// Windows and old systems write names in capitals; many `.jsonl` files are one list.
    @Test func namesOfListsMayBeInCapitals() throws {
        try videos(["a.mkv", "b.mkv"])
        let list = "[{\"file\": \"a.mkv\", \"text\": \"a fox\"},\n{\"file\": \"b.mkv\", \"text\": \"a cow\"}]"
        for (text, file) in [
            ("a: a fox\nb: a cow\n", "Prompts.TXT"), (list, "Metadata.JSONL"),
            (String(list.dropFirst().dropLast()).replacing("},", with: "}"), "metadata.json"),
        ] {
            let path = try folder.write(text, to: file)
            defer { try? FileManager.default.removeItem(atPath: path) }
            #expect(try prompts().1 == ["a fox", "a cow"], "\(file)")
        }
    }

    @Test func aFolderOfTextsHoldsThePrompts() throws {
        try videos(["videos/001.mkv", "videos/002.mkv"])
        try folder.write("a fox", to: "prompts/1.txt")
        try folder.write("a lake", to: "prompts/2.txt")
        #expect(try prompts().1 == ["a fox", "a lake"])
        #expect(try prompts("videos", prompts: "prompts").1 == ["a fox", "a lake"])
        #expect(try prompts("videos").1 == [nil, nil])
    }

    /// One folder for each sample, as many programs write them.
    @Test func aPromptBesideASingleVideoIsIts() throws {
        try videos(["1/out.mkv", "2/out.mkv"])
        try folder.write("A close-up: a fox\nin the snow.\n", to: "1/prompt.txt")
        try folder.write("A lake\n", to: "2/prompt.txt")
        let (set, found) = try prompts()
        #expect(found == ["A close-up: a fox\nin the snow.", "A lake"] && set.counts.notes.isEmpty)
    }

    @Test func videosOfOneNameInSeveralFoldersShareAPrompt() throws {
        try videos(["cat/1.mkv", "dog/1.mkv"])
        try folder.write("name,prompt\n1,one\n", to: "p.csv")
        #expect(try prompts(prompts: "p.csv").1 == ["one", "one"])
    }

    @Test func aMissingLineIsTold() throws {
        try videos(["1.mkv", "2.mkv", "4.mkv"])
        try folder.write("a fox\na cat\na dog\na cow\n", to: "prompts.txt")
        #expect(try prompts().0.samples[0].promptIssue?.contains("has 4 lines for 3 videos") == true)
    }

    @Test func foldersOfPaths() {
        let folders = [
            "a": "", "a/": "", "/a": "/", "a/b": "a", "a//b/": "a", "/a/b/c": "/a/b", "/": "/", "": "",
        ]
        for (path, folder) in folders { #expect(path.parentFolder == folder, "\(path)") }
        let files = ["prompts.txt": "videos.txt", "a/prompts.txt": "a/videos.txt"]
        for (path, file) in files { #expect(path.resolving("videos.txt") == file) }
    }

    @Test func leadingZerosDoNotKeepNamesApart() throws {
        try videos(["clip_1.mkv", "clip_10.mkv", "clip_100.mkv"])
        try folder.write("name,prompt\nclip_001,one\nclip_010.mp4,ten\nclip_100,hundred\n", to: "p.csv")
        #expect(try prompts(prompts: "p.csv").1 == ["one", "ten", "hundred"])
        // Where several names fit, the file is unclear.
        try folder.write("name,prompt\nclip_01,one\nclip_001,other\nclip_10,ten\n", to: "p.csv")
        #expect(try rejection(of: "p.csv").contains("clip_01 and clip_001 both match clip_1"))
    }

    @Test func linesWithNamesAreNeverReadByTheirOrder() throws {
        try videos(["a.mkv", "b.mkv"])
        try folder.write("b.mkv\na.mkv\n", to: "videos.txt")
        for lines in [
            "a.mkv\tA cat\nb.mkv\tA dog\n", "a|A cat\nb|A dog\n", "\"a\"\t\"A cat\"\n\"b\"\t\"A dog\"\n",
        ] {
            try folder.write(lines, to: "prompts.txt")
            #expect(try prompts().1 == ["A cat", "A dog"], "\(lines)")
        }
    }

    /// Lists of images and prompts also name the videos that were made from them.
    @Test func listsOfPublishedTestSets() throws {
        try videos(["img_01.mkv", "img_02.mkv"])
        for (text, file) in [
            ("# image|||prompt\nimages/img_02.jpg|||A dog: it runs\nimages/img_01.jpg|||A cat\n", "p.txt"),
            ("[[\"img_02.png\", \"A dog: it runs\"], [\"img_01.png\", \"A cat\"]]", "p.json"),
            (
                "prompts: [A cat, 'A dog: it runs']\npath_to_first_frames: [a/img_01.png, a/img_02.png]",
                "p.yaml"
            ),
        ] {
            try folder.write(text, to: file)
            #expect(
                try prompts("img_01.mkv", "img_02.mkv", prompts: file).1 == ["A cat", "A dog: it runs"],
                "\(file)")
        }
    }

    @Test func linesWithoutNamesNeedNumberedVideos() throws {
        try videos(["v1.mkv", "v2.mkv", "v10.mkv"])
        try folder.write(Self.lines.joined(separator: "\n"), to: "prompts.txt")
        let (set, found) = try prompts()
        #expect(
            found == Self.lines
                && set.counts.notes.first?.contains("by position, sorted by name") == true)
        let other = try TemporaryFolder()
        for name in ["cat", "dog", "fox"] { try other.video("\(name).mkv", greys: [1, 2]) }
        try other.write(Self.lines.joined(separator: "\n"), to: "prompts.txt")
        let unclear = try VideoSet(paths: [other.path])
        #expect(
            unclear.samples.allSatisfy {
                $0.prompt == nil && $0.promptIssue?.contains("add --match order") == true
            })
    }

    @Test func brokenFilesKeepNoVideoFromBeingScored() throws {
        try videos(["a.mkv", "b.mkv"])
        for (text, file) in [
            ("{\"a\": ", "prompts.json"), ("x: y\n", "prompts.txt"),
            ("name,prompt\na,\"open\n", "metadata.csv"),
            ("PAR1", "metadata.parquet"),
        ] {
            let path = try folder.write(text, to: file)
            defer { try? FileManager.default.removeItem(atPath: path) }
            let (set, found) = try prompts()
            #expect(found == [nil, nil])
            #expect(set.samples.allSatisfy { $0.promptIssue?.contains(file) == true }, "\(file)")
            #expect(set.counts.notes.contains { $0.contains(file) })
            #expect(try rejection(of: file).contains(file))
        }
    }

    @Test func someVideosMayLackAPrompt() throws {
        try videos(["v1.mkv", "v2.mkv"])
        for (text, file) in [
            ("v1:\u{a0}one \r\n", "prompts.txt"), ("{\"v1\": \"one\", \"v2\": null}", "prompts.json"),
            ("{\"file\": \"v1.mkv\", \"text\": \"one\"}\r{\"file\": \"v2.mkv\"}\r", "prompts.jsonl"),
            ("Exported today\nname,prompt\nv1, one\nv2,\n", "prompts.csv"),
        ] {
            let path = try folder.write(text, to: file)
            defer { try? FileManager.default.removeItem(atPath: path) }
            #expect(try prompts().1 == ["one", nil], "\(file)")
        }
        // A mapping with something wrong in it is no list of prompts.
        try folder.write("v1:one\nv2:two\n", to: "prompts.txt")
        #expect(try prompts().1 == [nil, nil])
    }

    @Test func promptsThatFitNoVideoAreNamed() throws {
        try videos(["a.mkv", "b.mkv"])
        try folder.write("a: one\nzzz: two\nb: three\n", to: "prompts.txt")
        let (set, found) = try prompts()
        #expect(found == ["one", "three"])
        #expect(set.counts.notes.first?.contains("1 prompt matches no video, such as zzz") == true)
    }

    @Test func spreadsheetsSaveSemicolonsAndUTF16() throws {
        try videos(["a.mkv", "b.mkv"])
        let table = "name;prompt\r\na;\"eins; zwei\"\r\nb;drei, vier\r\n"
        try folder.write(Array(try #require(table.data(using: .utf16))), to: "prompts.csv")
        #expect(try prompts().1 == ["eins; zwei", "drei, vier"])
        try folder.write("sep=;\r\n" + table, to: "prompts.csv")
        #expect(try prompts().1 == ["eins; zwei", "drei, vier"])
    }

    /// Names are looked up; comparing each with all others would take hours.
    @Test(.slow) func twoHundredThousandNames() throws {
        try videos(["v7.mkv"])
        let names = (0..<200_000).map { "\"v\($0)\": \"prompt \($0)\"" }.joined(separator: ",\n")
        try folder.write("{\(names)}", to: "prompts.json")
        #expect(try prompts().1 == ["prompt 7"])
    }
}
