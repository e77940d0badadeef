import Benchmarks
import Checkpoints
import DemoClips
import Foundation
import Media
import SampleMatching
import Testing

/// Sample lists, imports and demo clips never replace a file that they did not write.
struct ExistingFileTests {
    private func text(_ file: String) throws -> String { try String(contentsOfFile: file, encoding: .utf8) }

    @Test func aSampleListDoesNotReplaceAnotherFile() throws {
        let tree = try UCF101Tree()
        let file = try tree.folder.write("{\"mine\": 1}", to: "notes.json")
        let error = errorText {
            try FrozenSamples(
                freezing: tree.path, of: UCF101Tree.definition(), testSetFolder: UCF101Tree.testSetFolder(),
                for: file
            ).write(to: file)
        }
        #expect(error.contains("is not a sample list"))
        #expect(try text(file) == "{\"mine\": 1}")
    }

    @Test func anImportDoesNotReplaceAnotherFile() throws {
        let tree = try UCF101Tree()
        let file = try tree.folder.write("mine", to: "systems/S.json")
        let testSet = try tree.testSet()
        let video = try tree.folder.video("made/\(testSet.samples[0].id).mkv", greys: [1])
        let error = errorText {
            _ = try ModelImport(testSet: testSet).run(
                name: "S", videos: video, folder: tree.folder.path + "/systems")
        }
        #expect(error.contains("not replaced"))
        #expect(try text(file) == "mine")
    }

    @Test func aSecondImportKeepsTheConvertedVideosOfTheFirst() throws {
        let tree = try UCF101Tree()
        let testSet = try tree.testSet()
        func convertedFile(grey: UInt8) throws -> String {
            try tree.folder.video(
                "made/\(testSet.samples[0].id).mkv", greys: Array(repeating: grey, count: 16))
            return try ModelImport(testSet: testSet, comparison: .consistI2V).run(
                name: "S", videos: tree.folder.path + "/made", folder: tree.folder.path + "/systems"
            ).importedModel.videos[0].file
        }
        let first = try convertedFile(grey: 10)
        #expect(try convertedFile(grey: 10) == first)
        let second = try convertedFile(grey: 20)
        #expect(try MediaDecoder().image(at: first).pixels[0] == 10)
        #expect(try MediaDecoder().image(at: second).pixels[0] == 20)
    }

    private func render(_ format: DemoExport.Format, frames: Int = 2, to folder: TemporaryFolder) async throws
    {
        try await DemoExport(
            split: .test, categories: ["balls"], clipsPerCategory: 1, format: format, includesFlow: false,
            settings: TestSetProtocol(frames: frames, width: 64, height: 64, framesPerSecond: 8)
        ).write(to: folder.path, workers: 1)
    }

    @Test(arguments: ["manifest.jsonl", "balls/balls-0000.mp4", "balls/balls-0000.npz"])
    func demoClipsDoNotReplaceAnotherFile(name: String) async throws {
        let folder = try TemporaryFolder()
        let file = try folder.write("{\"video\": \"mine.mp4\"}\n", to: name)
        await #expect(throws: MediaError.self) {
            try await render(name.hasSuffix("npz") ? .npz : .mp4, to: folder)
        }
        #expect(try text(file) == "{\"video\": \"mine.mp4\"}\n")
    }

    /// Experiments know these files by their hashes, and would generate and score again.
    @Test func demoClipsFromAnotherEncoderKeepTheirBytes() async throws {
        let folder = try TemporaryFolder()
        try await render(.png, to: folder)
        let frame = folder.path + "/balls/balls-0000/frame_00001.png"
        let otherFrame = try folder.changeBytes(ofPNG: frame)
        try await render(.png, to: folder)
        #expect(FileManager.default.contents(atPath: frame) == otherFrame)

        try await render(.npz, to: folder)
        let array = folder.path + "/balls/balls-0000.npz"
        let frames = try Checkpoint.open(array).raw("frames")
        try NumpyArchiveWriter.write([NumpyArchiveEntry("frames", frames)], to: array, compressed: true)
        let otherArray = FileManager.default.contents(atPath: array)
        try await render(.npz, to: folder)
        #expect(FileManager.default.contents(atPath: array) == otherArray)
    }

    @Test(arguments: [DemoExport.Format.mp4, .npz])
    func demoClipsCanBeRenderedAgain(format: DemoExport.Format) async throws {
        let folder = try TemporaryFolder()
        try await render(format, to: folder)
        // As after an interruption.
        try FileManager.default.removeItem(atPath: folder.path + "/manifest.jsonl")
        try await render(format, to: folder)
        try await render(format, frames: 3, to: folder)
        #expect(try text(folder.path + "/manifest.jsonl").contains("\"frames\":3"))
    }
}
