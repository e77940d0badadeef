import Benchmarks
import Testing

struct ConsistI2VOutputTests {
    private let folder: TemporaryFolder
    private static let output = "samples/i2v-2026-03-01T10-00-00"
    private static let prompts = ["2 boats: one w/ a sail", "a b c d e f g h i j k l"]

    init() throws {
        folder = try TemporaryFolder()
        try folder.image("assets/boat.png")
        try folder.write(
            """
            prompt_kwargs:
              prompts: ['\(Self.prompts[0])', \(Self.prompts[1])]
              first_frame_paths: [assets/boat.png, assets/gone.png]
            """, to: "\(Self.output)/config.yaml")
        try folder.write("sheet", to: "\(Self.output)/sample.mp4")
    }

    private func testSet(videos: [String], at place: String = "") throws -> FolderTestSet {
        for name in videos { try folder.write(name, to: "\(Self.output)/sample/\(name).mp4") }
        return try TestSetRegistry().importedModels(["\(folder.path)/\(Self.output)\(place)"])
    }

    @Test(arguments: ["", "/sample"])
    func videosHaveTheirPromptsAndImages(place: String) throws {
        let testSet = try testSet(videos: ["0-2-boats-one-w-a-sail", "1-a-b-c-d-e-f-g-h-i-j"], at: place)
        #expect(testSet.samples.map(\.prompt) == Self.prompts)
        #expect(testSet.samples.map(\.image) == [folder.path + "/assets/boat.png", nil])
        #expect(testSet.samples.map(\.category) == ["all", "all"])
        #expect(testSet.files?.leftOut.map(\.reason) == (place.isEmpty ? [.preview] : []))
        #expect(testSet.files?.notes.contains { $0.contains("not found, such as assets/gone.png") } == true)
    }

    @Test func severalVideosOfAPromptAreSeedsOfOneSample() throws {
        let testSet = try testSet(videos: ["0-1-2-boats-one-w-a-sail", "0-2-2-boats-one-w-a-sail"])
        #expect(testSet.samples.map(\.prompt) == [Self.prompts[0]])
        #expect(testSet.importedModels.flatMap(\.videos).map(\.index) == [1, 2])
    }

    @Test func aFolderWithOtherVideosKeepsThemAll() throws {
        #expect(try testSet(videos: ["boat"]).samples.map(\.prompt) == [nil, nil])
    }
}
