import Benchmarks
import Foundation
import Media
import SampleMatching
import Testing

struct InputImageCheckTests {
    private let folder: TemporaryFolder
    private let testSet: any Benchmarks.TestSet

    /// A frame of a camera that pans over hills.
    private static func frame(_ number: Int, ofScene scene: Int) -> RGBImage {
        let seed = Double(scene + 1)
        let pixels = (0..<64 * 48).flatMap { index -> [UInt8] in
            let x = Double(index % 64 + 2 * number) / 64
            let y = Double(index / 64) / 48
            let waves =
                sin(19 * x + 7 * seed + 3 * sin(5 * y * seed)) + sin(13 * y + seed + 2 * sin(4 * x * seed))
            return [UInt8](repeating: UInt8(120 + 35 * waves), count: 3)
        }
        return RGBImage(width: 64, height: 48, pixels: pixels)
    }

    /// A test set of two videos, whose first frames are the input images.
    init() throws {
        folder = try TemporaryFolder()
        try FileManager.default.createDirectory(
            atPath: folder.path + "/set", withIntermediateDirectories: true)
        for (scene, name) in ["boat", "fox"].enumerated() {
            let frames = (0..<5).map { Self.frame($0, ofScene: scene) }
            try VideoWriter.write(
                frames, to: "\(folder.path)/set/\(name).mkv", frameRate: FrameRate(8), encoding: .ffv1)
        }
        testSet = try TestSetRegistry().testSet("folder", files: folder.path + "/set")
    }

    /// Imports a video of `boat` that starts with a frame.
    private func imported(startingWith frame: RGBImage) throws -> ModelImport.Outcome {
        let video = folder.path + "/boat.mp4"
        try VideoWriter.write(
            [frame, frame], to: video, frameRate: FrameRate(8), encoding: .h264(quality: 26))
        return try ModelImport(testSet: testSet).run(
            name: "Mine", videos: video, folder: folder.path + "/systems")
    }

    enum Change: CaseIterable {
        case none, stretched, centreCrop, wideCrop, leftCrop, zoomed, detail, padded, framed, blurred, tinted

        func applied(to image: RGBImage) -> RGBImage {
            switch self {
            case .none: return image
            case .stretched: return image.scaledByFFmpeg(width: 96, height: 96)
            case .centreCrop: return image.window(x: 8, y: 0, width: 48, height: 48)
            case .wideCrop: return image.window(x: 0, y: 6, width: 64, height: 36)
            case .leftCrop: return image.window(x: 0, y: 0, width: 48, height: 48)
            case .zoomed: return image.window(x: 8, y: 6, width: 48, height: 36)
            case .detail: return image.window(x: 3, y: 10, width: 44, height: 34)
            case .framed: return image.window(x: -12, y: -10, width: 88, height: 68)
            case .padded: return image.window(x: 0, y: -8, width: 64, height: 64)
            case .blurred:
                return image.scaledByFFmpeg(width: 20, height: 16).scaledByFFmpeg(width: 64, height: 48)
            case .tinted:
                var tinted = image
                tinted.pixels = image.pixels.enumerated().map { index, value in
                    value + UInt8(index % 3 * 15 + index * 7919 % 23)
                }
                return tinted
            }
        }
    }

    @Test(arguments: Change.allCases) func aModelMayChangeItsInput(change: Change) throws {
        let outcome = try imported(startingWith: change.applied(to: Self.frame(0, ofScene: 0)))
        #expect(outcome.wrongStarts.map(\.start) == [])
        #expect(outcome.importedModel.warning == nil)
    }

    @Test(arguments: [Change.none, .stretched, .centreCrop, .tinted])
    func anotherSampleOrFrameIsNamed(change: Change) throws {
        let swapped = try imported(startingWith: change.applied(to: Self.frame(0, ofScene: 1)))
        #expect(swapped.wrongStarts.map(\.start) == [.otherSample("fox")])
        let late = try imported(startingWith: change.applied(to: Self.frame(3, ofScene: 0)))
        #expect(late.wrongStarts.map(\.start) == [.otherFrame(3, expected: 0)])
    }

    @Test func anOffsetExplainsALaterFrameButNoOtherSample() throws {
        func starts(_ frame: RGBImage, hasOffset: Bool) throws -> [InputImageCheck.Finding.Start]? {
            var row = VideoTable.Row(
                unmatched: try imported(startingWith: frame).importedModel.videos[0].file, model: "Mine")
            row.sample.id = "boat"
            var reader = TableCheck.Reader()
            reader.offset = { _ in hasOffset ? 3 : 0 }
            return try InputImageCheck([row], of: testSet, reader: reader).findings["Mine"]?.map(\.start)
        }
        #expect(try starts(Self.frame(3, ofScene: 0), hasOffset: false) == [.otherFrame(3, expected: 0)])
        #expect(try starts(Self.frame(3, ofScene: 0), hasOffset: true) == [])
        #expect(try starts(Self.frame(0, ofScene: 1), hasOffset: true) == [.otherSample("fox")])
    }

    @Test func anUnrelatedImageIsNamedButOnlyAMixUpIsStored() throws {
        let outcome = try imported(startingWith: Self.frame(0, ofScene: 6))
        #expect(outcome.wrongStarts.map(\.start) == [.unknownImage])
        #expect(try ImportedModel(file: outcome.file).warning == nil)

        let mixUp = try imported(startingWith: Self.frame(0, ofScene: 1))
        #expect(
            try ImportedModel(file: mixUp.file).warning?.hasPrefix("1 of 1 video of Mine does not start")
                == true)
    }
}
