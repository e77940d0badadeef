import Files
import Samples
import Testing

@Suite("An option is advised only by a reader that has tried it")
struct UntriedAdviceTests {
    private let data = Dataset()
    private var set: String { data.root + "/set" }

    private static let samples = ["a", "b"].map { Sample(id: $0, category: "all", prompt: "scene \($0)") }

    init() throws {
        for name in ["a", "b"] { try data.write(name, to: "set/\(name).mp4") }
    }

    @Test func theNoteOnUnusableMetadataProposesNoOption() throws {
        try data.write("left,right\nx.mp4,y.mp4", to: "set/metadata.csv")
        let notes = try VideoSet(models: [set]).counts.notes
        let note = try #require(notes.first { $0.contains("each hold videos") })
        #expect(!note.contains("--column"))
    }

    @Test func referenceVideosGetAdviceThatAppliesToThem() throws {
        try data.write("left,right\na.mp4,b.mp4", to: "set/manifest.csv")
        let error = try #require(throws: TestSetError.self) { try VideoSet(references: [set]) }
        #expect(!error.description.contains("--column"))
        #expect(error.description.contains("give the videos themselves"))
        #expect(try VideoSet(references: [set + "/a.mp4", set + "/b.mp4"]).samples.count == 2)
    }

    @Test func importedVideosGetAdviceThatAppliesToThem() throws {
        func imported() throws -> VideoMatch {
            try VideoMatch(importing: set, as: "ours", of: Self.samples, by: .automatic)
        }
        try data.write("id,left,right\na,a.mp4,b.mp4", to: "set/manifest.csv")
        let error = try #require(throws: TestSetError.self) { try imported() }
        #expect(!error.description.contains("--column"))
        #expect(error.description.contains("delete the columns"))

        try data.write("id,left\na,a.mp4", to: "set/manifest.csv")
        #expect(try imported().matched.map(\.sample.id) == ["a"])
    }

    @Test func theAdviceOnAModelsFolderIsTried() throws {
        try data.write(#"{"runs": [{"run": "a", "steps": 5}]}"#, to: "set/manifest.json")
        let advice = try #require(
            try PrintedAdvice.all { try VideoMatch([set], of: Self.samples, by: nil) }.first)
        let patterns = try advice.applied(to: InputOptions())
        #expect(advice.samples == 2)
        #expect(try VideoMatch([set], of: Self.samples, by: nil, patterns: patterns).matched.count == 2)
    }
}
