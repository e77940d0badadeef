import Checkpoints
import DemoClips
import Files
import Foundation
import Media
import Tensor

/// Writes demo clips with a manifest, for training or viewing.
package struct DemoExport: Sendable {
    package enum Format: String, Sendable, CaseIterable {
        /// H.264, visually lossless.
        case mp4
        /// One folder of PNG images per clip.
        case png
        /// One uint8 array `frames` `[F, H, W, 3]` per clip.
        case npz
    }

    private let split: DemoSplit
    private let categories: [String]
    private let firstNumber: Int
    private let clipsPerCategory: Int
    private let format: Format
    private let includesFlow: Bool
    private let includesBoxes: Bool
    private let settings: TestSetProtocol

    /// - Parameters:
    ///   - firstNumber: number of the first clip in each category.
    ///   - includesFlow: whether to add `flow` `[F-1, H, W, 2]` float32 and `visible` `[F-1, H, W]` uint8 for each clip.
    ///   - includesBoxes: whether to add `boxes` `[F, K, 4]` float32 for each clip: left, top, right and bottom of its K objects,
    ///     or zeros for an object that is not visible.
    package init(
        split: DemoSplit, categories: [String] = DemoClip.categories, firstNumber: Int = 0,
        clipsPerCategory: Int, format: Format, includesFlow: Bool, includesBoxes: Bool = false,
        settings: TestSetProtocol
    ) {
        self.split = split
        self.categories = categories
        self.firstNumber = firstNumber
        self.clipsPerCategory = clipsPerCategory
        self.format = format
        self.settings = settings
        self.includesFlow = includesFlow
        self.includesBoxes = includesBoxes
    }

    package var clipCount: Int { categories.count * clipsPerCategory }

    /// Writes all clips to `folder`, several at a time, and then the manifest.
    ///
    /// - Parameter progress: called with the number of finished clips.
    ///
    /// Throws: `MediaError` or `CheckpointError` when a file cannot be written, `CancellationError`. `MediaError.occupied` for
    ///   a different file that no earlier export wrote.
    package func write(
        to folder: String, workers: Int, progress: @escaping @Sendable (Int) -> Void = { _ in }
    ) async throws {
        let path = "\(folder)/manifest.jsonl"
        let replaceable = try Self.exportedFiles(manifest: path, in: folder)
        let kinds = [""] + (includesFlow ? ["flow/"] : []) + (includesBoxes ? ["boxes/"] : [])
        for path in kinds.flatMap({ kind in categories.map { "\(folder)/\(kind)\($0)" } }) {
            do {
                try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
            } catch {
                throw MediaError.unwritable(path: path, reason: error.systemReason)
            }
        }
        var lines = [String](repeating: "", count: clipCount)
        try await withThrowingTaskGroup(of: (Int, String).self) { group in
            func start(_ index: Int) {
                group.addTask {
                    try Task.checkCancellation()
                    return (index, try writeClip(index, folder: folder, replaceable: replaceable))
                }
            }
            // Start one clip for each worker, and another whenever one finishes.
            let first = min(max(1, workers), clipCount)
            for index in 0..<first { start(index) }
            for done in 1...max(1, clipCount) {
                guard let (index, line) = try await group.next() else { break }
                lines[index] = line
                progress(done)
                if first + done <= clipCount { start(first + done - 1) }
            }
        }
        do {
            try Data(lines.joined().utf8).write(to: URL(fileURLWithPath: path), options: .atomic)
        } catch {
            throw MediaError.unwritable(path: path, reason: error.systemReason)
        }
    }

    /// The fields of a manifest's line that tell an export's manifest from a user's.
    private struct ExportedClip: Decodable {
        var video: String
        var flow: String?
        var boxes: String?
        var split: DemoSplit
        var motion: [String]
    }

    /// The paths of the files that an earlier export wrote, which may be replaced.
    ///
    /// Throws: `MediaError.occupied` if the manifest is not an export's.
    private static func exportedFiles(manifest: String, in folder: String) throws -> Set<String> {
        guard PathKind(at: manifest) == .file else { return [] }
        let lines = FileManager.default.contents(atPath: manifest)?.split(separator: UInt8(ascii: "\n"))
        guard let clips = try? lines?.map({ try JSONDecoder().decode(ExportedClip.self, from: $0) }) else {
            throw MediaError.occupied(path: manifest)
        }
        return Set(
            clips.flatMap { [$0.video, $0.flow, $0.boxes] }.compactMap(\.self).map { "\(folder)/\($0)" })
    }

    /// - Returns: the clip's line of the manifest. Paths are relative to it, so the folder is a `folder` test set as it stands.
    private func writeClip(_ index: Int, folder: String, replaceable: Set<String>) throws -> String {
        let category = categories[index / clipsPerCategory]
        guard
            let clip = DemoClip(
                category: category, split: split, number: firstNumber + index % clipsPerCategory,
                width: settings.width, height: settings.height)
        else { preconditionFailure("\(category) cannot be drawn") }
        let name = "\(category)/\(clip.id)"
        let frames = clip.frames(settings.frames)
        let video = format == .png ? name : "\(name).\(format.rawValue)"
        try writeVideo(frames, to: "\(folder)/\(video)", replaceable: replaceable)
        let flow = includesFlow ? "flow/\(name).npz" : nil
        if let flow {
            try Self.write(flowArrays(of: clip), to: "\(folder)/\(flow)", replaceable: replaceable)
        }
        let boxes = includesBoxes ? "boxes/\(name).npz" : nil
        if let boxes {
            try Self.write(boxArrays(of: clip), to: "\(folder)/\(boxes)", replaceable: replaceable)
        }
        let row: JSONObject = [
            "id": clip.id, "category": category, "video": video, "prompt": clip.caption, "scene": clip.scene,
            "objects": clip.objects, "motion": clip.motion, "flow": flow, "boxes": boxes, "split": split,
            "frames": settings.frames, "width": settings.width, "height": settings.height,
            "fps": settings.framesPerSecond,
        ]
        return try CanonicalJSON.text(row) + "\n"
    }

    private func writeVideo(_ frames: [RGBImage], to path: String, replaceable: Set<String>) throws {
        // Another encoder may give the same frames other bytes, and experiments would take the clip for a changed one.
        if format != .mp4, PathKind(at: path) != nil, (try? MediaDecoder().frames(at: path)) == frames {
            return
        }
        if format == .npz {
            let shape = [frames.count, settings.height, settings.width, 3]
            try Self.write(
                [.init("frames", RawTensor(type: .uint8, shape: shape, bytes: frames.flatMap(\.pixels)))],
                to: path, replaceable: replaceable)
        } else {
            try VideoWriter.write(
                frames, to: path, frameRate: FrameRate(settings.framesPerSecond),
                encoding: format == .png ? .pngFolder : nil, keepsOther: !replaceable.contains(path))
        }
    }

    private func flowArrays(of clip: DemoClip) -> [NumpyArchiveEntry] {
        let flows = (0..<(settings.frames - 1)).map(clip.flow(from:))
        let shape = [flows.count, settings.height, settings.width]
        return [
            .init("flow", RawTensor(Tensor(shape + [2], flows.flatMap(\.vectors)))),
            .init("visible", RawTensor(type: .uint8, shape: shape, bytes: flows.flatMap(\.visible))),
        ]
    }

    private func boxArrays(of clip: DemoClip) -> [NumpyArchiveEntry] {
        let values = (0..<settings.frames).flatMap { frame in
            let seen = clip.boxes(at: frame)
            return clip.objects.flatMap { name -> [Float] in
                let edges = seen.first { $0.name == name }?.edges ?? .zero
                return [edges.x, edges.y, edges.z, edges.w]
            }
        }
        let shape = [settings.frames, clip.objects.count, 4]
        return [.init("boxes", RawTensor(Tensor(shape, values)))]
    }

    /// Writes arrays uncompressed, so that readers can map them into memory.
    private static func write(_ arrays: [NumpyArchiveEntry], to path: String, replaceable: Set<String>) throws
    {
        guard PathKind(at: path) != nil, !replaceable.contains(path) else {
            return try NumpyArchiveWriter.write(arrays, to: path, compressed: false)
        }
        // An interrupted export leaves files without a manifest. They are recognised by their contents.
        let copy = try PartialFile(for: path)
        try NumpyArchiveWriter.write(arrays, to: copy.path, compressed: false)
        guard FileManager.default.contentsEqual(atPath: copy.path, andPath: path) else {
            throw MediaError.occupied(path: path)
        }
        withExtendedLifetime(copy) {}
    }
}
