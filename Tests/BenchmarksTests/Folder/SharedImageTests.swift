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

    private func testSet() throws -> FolderTestSet {
        try TestSetRegistry().importedModels(["other", "ours", "third"].map { "\(folder.path)/\($0)" })
    }

    @Test func thoseOfOneModelAreUsedForAll() throws {
        let testSet = try testSet()
        #expect(testSet.samples.map(\.image) == [folder.path + "/ours/boat.png"])
        #expect(testSet.samples.map(\.imageGuess) == [.sameName])
        #expect(testSet.files?.notes == [])
    }

    @Test func thoseThatDifferAreNotUsed() throws {
        try folder.image("third/boat.png", grey: 7)
        let testSet = try testSet()
        #expect(testSet.samples.map(\.image) == [nil])
        #expect(testSet.files?.notes.contains { $0.contains("of one sample differ") } == true)
    }
}
