import Benchmarks
import Testing

/// Input images that lie beside the videos of several models.
struct SharedImageTests {
    private let folder: TemporaryFolder

    init() throws {
        folder = try TemporaryFolder()
        for model in ["other", "ours", "third"] { try folder.write(model, to: "\(model)/boat.mp4") }
        try folder.image("ours/boat.png")
    }

    private func suite() throws -> FolderSuite {
        try SuiteRegistry().importedModels(["other", "ours", "third"].map { "\(folder.path)/\($0)" })
    }

    @Test func thoseOfOneModelAreUsedForAll() throws {
        let suite = try suite()
        #expect(suite.samples.map(\.image) == [folder.path + "/ours/boat.png"])
        #expect(suite.samples.map(\.imageGuess) == [.sameName])
        #expect(suite.files?.notes == [])
    }

    @Test func thoseThatDifferAreNotUsed() throws {
        try folder.image("third/boat.png", grey: 7)
        let suite = try suite()
        #expect(suite.samples.map(\.image) == [nil])
        #expect(suite.files?.notes.contains { $0.contains("of one sample differ") } == true)
    }
}
