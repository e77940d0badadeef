import Benchmarks
import Foundation
import Media
import Testing

struct TestSetRegistryTests {
    @Test func embeddedTestSets() throws {
        let registry = try TestSetRegistry()
        let ids = ["demo", "demo-56", "folder", "i2v-bench", "msr-vtt", "ucf-101", "vbench-i2v"]
        #expect(registry.definitions.map(\.id) == ids)
        #expect(registry.definitions.allSatisfy { !$0.summary.isEmpty && !$0.metrics.isEmpty })
    }

    @Test func wrongRequests() throws {
        let registry = try TestSetRegistry()
        #expect(throws: TestSetError.unknownTestSet(id: "demmo", known: registry.definitions.map(\.id))) {
            _ = try registry.testSet("demmo")
        }
        #expect(
            "\(TestSetError.unknownTestSet(id: "ucf", known: ["demo", "ucf-101"]))".contains(
                "did you mean ucf-101?"))
        #expect(throws: TestSetError.needsData(testSet: "folder")) { _ = try registry.testSet("folder") }
        #expect(throws: TestSetError.takesNoData(testSet: "demo", path: "x")) {
            _ = try registry.testSet("demo", files: "x")
        }
        #expect(TestSetError.needsData(testSet: "folder").exitCode == 64)
    }

    private static let definition = """
        id: mine
        version: "2"
        title: Mine
        summary: mine
        source: manifest
        manifest: rows.csv
        protocol: { frames: 8, size: [32, 24], fps: 4, conditioning_frame: middle }
        metrics: [isim]
        sampler: { steps: 5, text_guidance: 7.5 }
        """

    /// A new test set is a folder of files and no code.
    @Test func aTestSetIsAFolder() throws {
        let root = try TemporaryFolder()
        try root.write(Self.definition, to: "mine/suite.yaml")
        try root.image("mine/x.png", grey: 33)
        try root.write("id,category,image,prompt\nx,grey,x.png,a grey picture\n", to: "mine/rows.csv")
        try root.write("not a suite", to: "README.md")
        let testSet = try TestSetRegistry(root: root.path).testSet("mine")
        #expect((testSet.id, testSet.version, testSet.title) == ("mine", "2", "Mine"))
        #expect(testSet.protocolSettings.width == 32 && testSet.protocolSettings.height == 24)
        #expect(testSet.definition.conditioningFrame == .middle)
        #expect(testSet.definition.sampler.steps == 5 && testSet.definition.sampler.textGuidance == 7.5)
        #expect(testSet.definition.weights == .official)
        #expect(try testSet.firstFrame(of: testSet.samples[0]).pixels[0] == 33)
    }

    @Test func testSetsOfTheUsersOwnJoinThoseOfTheProgram() throws {
        let own = try TemporaryFolder()
        try own.write(Self.definition, to: "mine/suite.yaml")
        let registry = try TestSetRegistry(own: [own.path])
        #expect(Set(registry.definitions.map(\.id)).isSuperset(of: ["demo", "mine"]))
        #expect(try registry.folder(of: registry.definition("mine")) == own.path + "/mine")

        let twin = try TemporaryFolder()
        try twin.write(Self.definition.replacing("id: mine", with: "id: demo"), to: "demo/suite.yaml")
        #expect {
            try TestSetRegistry(own: [twin.path])
        } throws: {
            "\($0)".contains("duplicate test set “demo”")
        }
        let empty = try TemporaryFolder()
        #expect {
            try TestSetRegistry(own: [empty.path])
        } throws: {
            "\($0)".contains("expected folders with a suite.yaml, found none")
        }
    }

    @Test(arguments: [
        ("id: mine\n", "version"), (definition.replacing("frames: 8", with: "frames: many"), "frames"),
        (definition.replacing("[32, 24]", with: "[32]"), "[width, height]"),
        (definition.replacing("frames: 8", with: "frames: 0"), "positive"),
        (definition.replacing("source: manifest", with: "source: magic"), "source"),
        (definition.replacing("manifest: rows.csv", with: "weights: demo"), "manifest: FILE"),
        (definition.replacing("id: mine", with: "id: yours"), "expected the folder's name “mine”"),
        (definition + "\n: :", ""),
    ])
    func brokenDefinitions(text: String, says: String) throws {
        let root = try TemporaryFolder()
        let file = try root.write(text, to: "mine/suite.yaml")
        do {
            _ = try TestSetRegistry(root: root.path)
            Issue.record("no error")
        } catch let error as TestSetError {
            #expect("\(error)".contains(file))
            #expect(says.isEmpty || "\(error)".contains(says), "\(error)")
        }
    }

    /// Runs of version 0.1 resume by it.
    @Test func furtherMetricsDoNotChangeTheHashOfYourOwnFiles() throws {
        let folder = try TemporaryFolder()
        try folder.write("no picture", to: "x.png")
        try folder.write("a grey picture", to: "x.txt")
        var definition = try TestSetRegistry().definition("folder")
        #expect(definition.imageMetrics == ["i2v_subject"])
        let hash = "de37a5f9386b99703affab62daa49aa602f93f8a6126210a3c091dbdc6a95972"
        #expect(try FolderTestSet(definition: definition, path: folder.path).hash == hash)
        definition.metrics.removeLast()
        #expect(try FolderTestSet(definition: definition, path: folder.path).hash == hash)
        definition.version = "2"
        #expect(try FolderTestSet(definition: definition, path: folder.path).hash != hash)
    }

    @Test func definitionsSurviveCoding() throws {
        for definition in try TestSetRegistry().definitions {
            let coded = try JSONEncoder().encode(definition)
            #expect(try JSONDecoder().decode(TestSetDefinition.self, from: coded) == definition)
        }
    }
}
