import Benchmarks
import DemoClips
import Files
import Foundation
import Harness
import Media
import Statistics
import Store
import Studies

/// Writes the clips of a user study so that raters cannot tell which model made them. The clips of one sample get the same
/// resolution, duration, format and file size, and each has a random name.
struct ClipWriter {
    let folder: URL
    private(set) var clips: [BlindStudy.Clip] = []
    private(set) var notes: [String] = []

    /// Longer side of the videos on the page.
    private static let longestSide = 640

    init(folder: URL) { self.folder = folder }

    /// The videos of one sample, brought to the smallest size and the shortest time among them.
    mutating func write(_ videos: [JoinedReport.Video]) throws -> [Int] {
        let files = videos.map(\.file)
        let seconds = files.map { Double($0.frames) / $0.framesPerSecond }.min() ?? 0
        let size = Self.size(
            width: files.map(\.width).min() ?? 0, height: files.map(\.height).min() ?? 0)
        if Set(files.map { $0.width * 100 / $0.height }).count > 1 {
            note(
                "Videos of one sample differ in aspect ratio. They are padded to one size; raters may "
                    + "recognise models by the grey borders.")
        }
        if Set(files.map(\.framesPerSecond)).count > 1 {
            note("Videos of one sample differ in frame rate; raters may recognise models by this.")
        }
        return try videos.map { video in
            let reader = try MediaDecoder().video(at: video.path)
            var remainingCount = max(1, Int((seconds * video.file.framesPerSecond).rounded()))
            let clip = BlindStudy.Clip(
                file: "", sample: video.video.sample, category: video.video.category,
                variantID: video.video.variantID, seed: video.video.seed)
            return try add(clip, size, video.file.framesPerSecond) {
                remainingCount -= 1
                return remainingCount < 0 ? nil : try reader.next()
            }
        }
    }

    private mutating func note(_ text: String) { if !notes.contains(text) { notes.append(text) } }

    /// Returns the size on the page, with even sides as H.264 needs them.
    private static func size(width: Int, height: Int) -> (width: Int, height: Int) {
        let size = Framing.longerSide(atMost: longestSide, width: width, height: height)
        return (max(2, size.width / 2 * 2), max(2, size.height / 2 * 2))
    }

    /// Writes the clips of an attention check: a good clip, and copies of it with shuffled and noisy frames.
    mutating func writeCheck(_ path: String, others: Int, number: Int) throws -> [Int] {
        let reader = try VideoReader(path: path)
        let rate = reader.properties.frameRate?.value ?? 8
        var frames: [RGBImage] = []
        var size = (width: 0, height: 0)
        let longestSeconds = 4.0
        while Double(frames.count) < longestSeconds * rate, let frame = try reader.next() {
            if frames.isEmpty { size = Self.size(width: frame.width, height: frame.height) }
            frames.append(Self.fitted(frame, size))
        }
        let clip = BlindStudy.Clip(file: "", sample: "check \(number + 1)", category: "")
        return try (0...others).map { copy in
            let seed = UInt64(copy)
            let shown =
                copy == 0
                ? frames
                : ClipCorruption.noise.applied(
                    to: ClipCorruption.shuffle.applied(to: frames, degree: 1, other: [], seed: seed),
                    degree: 0.8, other: [], seed: seed)
            var remainingFrames = shown[...]
            return try add(clip, size, rate) { remainingFrames.popFirst() }
        }
    }

    /// The whole picture in a frame, on grey where the shapes differ.
    private static func fitted(_ image: RGBImage, _ size: (width: Int, height: Int)) -> RGBImage {
        let (width, height) = size
        let scale = min(Double(width) / Double(image.width), Double(height) / Double(image.height))
        func scaled(_ length: Int, atMost most: Int) -> Int {
            min(most, max(1, Int((Double(length) * scale).rounded())))
        }
        let innerWidth = scaled(image.width, atMost: width)
        let innerHeight = scaled(image.height, atMost: height)
        let isUnscaled = innerWidth == image.width && innerHeight == image.height
        let picture =
            isUnscaled
            ? image : Resize.pilBicubic(image, width: innerWidth, height: innerHeight)
        var canvas = ImageCanvas(
            width: width, height: height, background: RGBColour(128, 128, 128))
        canvas.draw(picture, x: (width - innerWidth) / 2, y: (height - innerHeight) / 2)
        return canvas.image
    }

    private mutating func add(
        _ clip: BlindStudy.Clip, _ size: (width: Int, height: Int), _ rate: Double,
        next: () throws -> RGBImage?
    ) throws -> Int {
        var clip = clip
        clip.file = StudyMaker.secret() + ".mp4"
        let writer = try VideoWriter(
            path: folder.appendingPathComponent(clip.file).path, width: size.width, height: size.height,
            frameRate: FrameRate(rate), encoding: .h264(quality: 14))
        while let frame = try next() { try writer.append(Self.fitted(frame, size)) }
        try writer.finish()
        clips.append(clip)
        return clips.count - 1
    }

    /// Pads the files that are shown together to the size of the largest, with an MP4 box that players skip.
    func padToEqualSizes() throws {
        for clipsOfSample in Dictionary(grouping: clips, by: \.sample).values {
            try padToEqualSizes(clipsOfSample)
        }
    }

    private func padToEqualSizes(_ clips: [BlindStudy.Clip]) throws {
        let files = clips.map { folder.appendingPathComponent($0.file) }
        let sizes = try files.map { try $0.resourceValues(forKeys: [.fileSizeKey]).fileSize ?? 0 }
        let paddedSize = (sizes.max() ?? 0) + 8
        for (file, size) in zip(files, sizes) {
            let length = UInt32(paddedSize - size)
            var box = withUnsafeBytes(of: length.bigEndian) { Data($0) } + Data("free".utf8)
            box += Data(count: Int(length) - 8)
            do {
                let handle = try FileHandle(forWritingTo: file)
                try handle.seekToEnd()
                try handle.write(contentsOf: box)
                try handle.close()
                // The modification date must not reveal the order of the models either.
                try FileManager.default.setAttributes(
                    [.modificationDate: Date(timeIntervalSince1970: 0)], ofItemAtPath: file.path)
            } catch {
                throw RunnerError.unwritable(path: file.path, found: error.systemReason)
            }
        }
    }
}
