import Benchmarks
import Foundation
import Media
import Testing

struct I2VBenchTests {
    private func tree() throws -> TemporaryFolder {
        let folder = try TemporaryFolder()
        for file in ["Pet/cat one.mp4", "Scenery-Nature/lake.mp4", "Animation-Hard/robot.mp4"] {
            try folder.video("videos/\(file)", greys: Array(repeating: 50, count: 16))
        }
        return folder
    }

    private func open(_ folder: TemporaryFolder) throws -> any Benchmarks.TestSet {
        try TestSetRegistry().testSet("i2v-bench", files: folder.path)
    }

    private func check(_ folder: TemporaryFolder) throws -> DatasetCheck.Report {
        let registry = try TestSetRegistry()
        let definition = try registry.definition("i2v-bench")
        return try DatasetCheck(definition: definition, testSetFolder: registry.folder(of: definition))
            .report(on: folder.path)
    }

    @Test(arguments: ["", ",topic"]) func unusedColumnsAreNamed(further: String) throws {
        let folder = try tree()
        let rows = [
            "video,category,caption", "cat one.mp4,Pet,a cat", "lake.mp4,S-N,a lake", "robot.mp4,A-H,a robot",
        ]
        try rows.map { $0 + further + "\n" }.joined().write(
            toFile: folder.path + "/annotation.csv", atomically: true, encoding: .utf8)
        let notes = try #require(try open(folder) as? DatasetTestSet).notes
        #expect(notes.map { $0.contains("unused: topic") } == (further.isEmpty ? [] : [true]))
    }

    private static let expected = ["Scenery-Nature/lake", "Pet/cat one", "Animation-Hard/robot"]

    @Test(arguments: [
        (
            "annotation.csv",
            "video,category,caption\ncat one.mp4,Pet,a cat\nlake.mp4,S-N,a lake\nrobot.mp4,A-H,a robot\n"
        ),
        (
            "annotations.csv",
            "File Name,Class,Prompt\ncat one,pet,a cat\nlake,scenery nature,a lake\nrobot,Animation_Hard,a robot\n"
        ),
        (
            "captions.csv",
            "path,text\nPet/cat one.mp4,a cat\nScenery-Nature/lake.mp4,a lake\nAnimation-Hard/robot.mp4,a robot\n"
        ),
        (
            "annotation.json",
            """
            [{"video_name": "cat one.mp4", "type": "Pet", "description": "a cat"},
             {"video_name": "lake.mp4", "type": "Scenery-Nature", "description": "a lake"},
             {"video_name": "robot.mp4", "type": "Animation-Hard", "description": "a robot"}]
            """
        ),
        (
            "annotation.json",
            """
            {"Pet/cat one.mp4": "a cat", "Scenery-Nature/lake.mp4": "a lake", "Animation-Hard/robot.mp4": "a robot"}
            """
        ),
        (
            "annotations.json",
            """
            {"Pet": [{"file": "cat one.mp4", "caption": "a cat"}], "Scenery-Nature": [{"file": "lake.mp4", "caption": "a lake"}],
             "Animation-Hard": [{"file": "robot.mp4", "caption": "a robot"}]}
            """
        ),
        (
            "metadata.json",
            """
            {"annotations": [{"video": "cat one.mp4", "category": "Pet", "caption": "a cat"},
             {"video": "lake.mp4", "category": "Scenery-Nature", "caption": "a lake"},
             {"video": "robot.mp4", "category": "Animation-Hard", "caption": "a robot"}]}
            """
        ),
        (
            "annotation.jsonl",
            """
            {"id": "cat one", "category": "Pet", "caption": "a cat"}
            {"id": "lake", "category": "Scenery-Nature", "caption": "a lake"}
            {"id": "robot", "category": "Animation-Hard", "caption": "a robot"}
            """
        ),
    ])
    func annotationsAreReadUnderManyNames(file: String, text: String) throws {
        let folder = try tree()
        try folder.write(text, to: file)
        let testSet = try open(folder)
        #expect(testSet.samples.map(\.id) == Self.expected)
        #expect(testSet.samples.map(\.prompt) == ["a lake", "a cat", "a robot"])
        #expect(testSet.samples.map(\.category) == ["Scenery-Nature", "Pet", "Animation-Hard"])
        #expect(try testSet.firstFrame(of: testSet.samples[0]).pixels[0] == 50)
    }

    @Test(arguments: [
        [
            "videos/Pet/cat one.txt": "a cat", "videos/Scenery-Nature/lake.txt": "a lake",
            "videos/Animation-Hard/robot.txt": "a robot", "info.json": #"{"licence": "MIT"}"#,
        ],
        [
            "videos/Pet/cat one.json": #"{"caption": "a cat"}"#,
            "videos/Scenery-Nature/lake.json": #"{"caption": "a lake"}"#,
            "videos/Animation-Hard/robot.json": #"{"caption": "a robot"}"#,
        ],
        [
            "videos/Pet/annotation.csv": "video,caption\ncat one.mp4,a cat\n",
            "videos/Scenery-Nature/annotation.csv": "video,caption\nlake.mp4,a lake\n",
            "videos/Animation-Hard/annotation.csv": "video,caption\nrobot.mp4,a robot\n",
        ],
        [
            "text/pet.json": #"{"cat one": "a cat"}"#, "text/S-N.json": #"{"lake": "a lake"}"#,
            "text/animation_hard.json": #"{"robot": "a robot"}"#,
        ],
        [
            "videos/Pet/prompts.txt": "a cat\n", "videos/Scenery-Nature/prompts.txt": "a lake\n",
            "videos/Animation-Hard/prompts.txt": "a robot\n",
        ],
        ["annotation.csv": "video,caption\ncat one.mp4,a cat\nlake.mp4,a lake\nrobot,a robot\n"],
    ])
    func otherLayoutsGiveTheSameSamples(files: [String: String]) throws {
        let folder = try tree()
        for (file, text) in files { try folder.write(text, to: file) }
        let samples = try open(folder).samples
        #expect(samples.map(\.id) == Self.expected)
        #expect(samples.map(\.prompt) == ["a lake", "a cat", "a robot"])
        #expect(samples.map { $0.reference?.hasSuffix("videos/\($0.id).mp4") } == [true, true, true])
    }

    @Test(arguments: [
        ["videos/a.txt": "a cat", "videos/b.txt": "a lake"],
        ["annotation.csv": "video,caption\na.mp4,a cat\nb.mp4,a lake\n"],
    ])
    func aFlatFolderHasOneCategory(files: [String: String]) throws {
        let folder = try TemporaryFolder()
        for name in ["a", "b", "uncaptioned"] { try folder.video("videos/\(name).mp4", greys: [50]) }
        for (file, text) in files { try folder.write(text, to: file) }
        #expect(try open(folder).samples.map(\.id) == ["all/a", "all/b"])
        let report = try check(folder)
        #expect(report.findings(.miscount).map(\.path) == ["all", "categories"])
        #expect(report.findings(.extra).map(\.path) == ["videos/uncaptioned.mp4"])
    }

    @Test func aFolderThatThePaperLacksIsCounted() throws {
        let folder = try TemporaryFolder()
        for name in ["Pets/a", "food/a"] {
            try folder.video("\(name).mp4", greys: [50])
            try folder.write("a caption", to: "\(name).txt")
        }
        #expect(try open(folder).samples.map(\.id) == ["Food/a", "Pets/a"])
        #expect(try check(folder).findings(.miscount).last?.path == "Pets")
    }

    @Test func aVideoIsNotTakenFromAnotherCategory() throws {
        let folder = try tree()
        try folder.write("video,category,caption\nlake.mp4,Pet,a cat\n", to: "annotation.csv")
        #expect(try check(folder).findings(.missing).map(\.path) == ["videos/Pet/lake.mp4"])
    }

    @Test func labelsComeFromColumnsOrFilesOfTheirOwn() throws {
        let folder = try tree()
        let rows =
            "cat one.mp4,Pet,a cat,\"cat, sofa\",\nlake.mp4,S-N,a lake,,lake\nrobot.mp4,A-H,a robot,,\n"
        try folder.write("video,category,caption,object,scene\n" + rows, to: "annotation.csv")
        var samples = try open(folder).samples
        #expect(
            samples.map(\.objects) == [[], ["cat", "sofa"], []] && samples.map(\.scene) == ["lake", nil, nil])
        try folder.write("{\"Pet/cat one.mp4\": \"dog\"}", to: "object_labels.json")
        try folder.write("name,scene\nrobot,factory\n", to: "scene_labels.csv")
        samples = try open(folder).samples
        #expect(samples[1].objects == ["dog"] && samples[2].scene == "factory")
        try folder.write("name,scene\nrobott,factory\n", to: "scene_labels.csv")
        let text = errorText { _ = try open(folder) }
        #expect(text.contains("scene_labels.csv:2: unknown video “robott”; did you mean “robot”?"))
    }

    @Test(arguments: [
        ("video,category\ncat one.mp4,Pet\n", "annotation.csv:1: expected a column caption, prompt"),
        ("video,category,captoin\ncat one.mp4,Pet,a cat\n", "(did you mean “captoin”?)"),
        ("video,category,caption\ncat one.mp4,Pets,a cat\n", "unknown category “Pets”; did you mean “Pet”?"),
        ("video,category,caption\ncat one.mp4,Pet\n", "annotation.csv:2: expected 3 fields"),
        (
            "video,category,caption\ncat one.mp4,Pet,a\ncat one.mp4,Pet,b\n",
            "“Pet/cat one” occurs 2 times (lines 2, 3)"
        ),
        ("video,category,caption\ndog.mp4,Pet,a dog\n", "missing: videos/Pet/dog.mp4"),
        ("video,category,caption\n", "expected at least one video, found none"),
    ])
    func brokenAnnotations(text: String, says: String) throws {
        let folder = try tree()
        try folder.write(text, to: "annotation.csv")
        let error = errorText { _ = try open(folder) }
        #expect(error.contains(says), "\(error)")
    }

    @Test func anEmptyCaptionInJSONIsRejected() throws {
        let folder = try TemporaryFolder()
        try folder.write("", to: "videos/Pet/cat.mp4")
        try folder.write(#"{"cat": ""}"#, to: "annotation.json")
        #expect(errorText { _ = try open(folder) }.contains("expected a caption for “cat”"))
    }

    @Test func aListThatFitsNoVideoIsNamed() throws {
        let folder = try TemporaryFolder()
        for name in ["cat", "dog"] { try folder.write(name, to: "videos/Pet/\(name).mp4") }
        try folder.write("it sleeps\nit barks\n", to: "videos/Pet/prompts.txt")
        #expect(errorText { _ = try open(folder) }.contains("Pet/prompts.txt"))
    }

    @Test func theAdviceOnAListIsOneThatADatasetTakes() throws {
        let folder = try TemporaryFolder()
        for name in ["cat", "dog"] { try folder.write(name, to: "videos/Pet/\(name).mp4") }
        try folder.write("it sleeps\nit barks\n", to: "videos/Pet/prompts.txt")
        let error = errorText { _ = try open(folder) }
        #expect(!error.contains("--match"))
        #expect(error.contains("--annotations"))

        try folder.write("video,caption\ncat.mp4,it sleeps\ndog.mp4,it barks\n", to: "list.csv")
        let testSet = try TestSetRegistry().testSet(
            "i2v-bench", files: folder.path, annotations: folder.path + "/list.csv")
        #expect(testSet.samples.map(\.prompt) == ["it sleeps", "it barks"])
    }

    @Test func theCheckSpeaksOfLabelsAndStrangers() throws {
        let folder = try tree()
        try folder.write("video,category,caption\nlake.mp4,S-N,a lake\n", to: "annotation.csv")
        let report = try check(folder)
        #expect(
            report.findings(.extra).map(\.path) == [
                "videos/Animation-Hard/robot.mp4", "videos/Pet/cat one.mp4",
            ])
        #expect(report.findings(.unlabelled).map(\.path) == ["object_consistency", "scene_consistency"])
        #expect(report.findings(.miscount).count == 18 && !report.isComplete)
    }

    /// The test set's own numbers are the paper's table 4.
    @Test func categoriesAreThePapers() throws {
        let definition = try TestSetRegistry().definition("i2v-bench")
        #expect(definition.categories.count == 17)
        #expect(definition.categories.compactMap(\.clips).reduce(0, +) == 2951)
    }
}
