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

    private func suite(videos: [String], at place: String = "") throws -> FolderSuite {
        for name in videos { try folder.write(name, to: "\(Self.output)/sample/\(name).mp4") }
        return try SuiteRegistry().importedModels(["\(folder.path)/\(Self.output)\(place)"])
    }

    @Test(arguments: ["", "/sample"])
    func videosHaveTheirPromptsAndImages(place: String) throws {
        let suite = try suite(videos: ["0-2-boats-one-w-a-sail", "1-a-b-c-d-e-f-g-h-i-j"], at: place)
        #expect(suite.samples.map(\.prompt) == Self.prompts)
        #expect(suite.samples.map(\.image) == [folder.path + "/assets/boat.png", nil])
        #expect(suite.samples.map(\.category) == ["all", "all"])
        #expect(suite.files?.leftOut.map(\.reason) == (place.isEmpty ? [.preview] : []))
        #expect(suite.files?.notes.contains { $0.contains("not found, such as assets/gone.png") } == true)
    }

    @Test func severalVideosOfAPromptAreSeedsOfOneSample() throws {
        let suite = try suite(videos: ["0-1-2-boats-one-w-a-sail", "0-2-2-boats-one-w-a-sail"])
        #expect(suite.samples.map(\.prompt) == [Self.prompts[0]])
        #expect(suite.importedModels.flatMap(\.videos).map(\.index) == [1, 2])
    }

    @Test func aFolderWithOtherVideosKeepsThemAll() throws {
        #expect(try suite(videos: ["boat"]).samples.map(\.prompt) == [nil, nil])
    }
}
