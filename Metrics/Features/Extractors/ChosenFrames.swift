import Media
import Tensor

extension ExtractorRegistration {
    /// Returns an extractor that describes frames spread over a video in words, such as captions.
    ///
    /// - Parameter counts: how many of the chosen frames each feature describes.
    static func texts(
        _ counts: [FeatureKey: Int], _ onForward: @escaping OnForward,
        describe: @escaping @Sendable ([RGBImage]) throws -> [String]
    ) -> any FeatureExtractor {
        NetworkFeatures { keys, clip in
            let counts = counts.filter { keys.contains($0.key) }
            return ChosenFramesAccumulator(FeatureText.frames, of: clip) { frames in
                let needed = frames.prefix(counts.values.max() ?? 0)
                // A short video repeats its last frame, which needs no second description.
                let distinct = needed.prefix(min(needed.count, clip.frames ?? .max))
                onForward(distinct.count)
                let texts = try describe(Array(distinct))
                let all = texts + Array(repeating: texts.last ?? "", count: needed.count - texts.count)
                return counts.mapValues { FeatureText.encode(Array(all.prefix($0))) }
            }
        }
    }
}

/// Keeps n frames spread over the video, and computes the feature from them at the end.
final class ChosenFramesAccumulator: FeatureAccumulator {
    /// The number of frames that the video's container states. The frames must be chosen before all are decoded.
    private let announced: Int?
    /// The chosen frames' places in order; a short video repeats its last one.
    private let chosenIndices: [Int]
    private let embed: ([RGBImage]) throws -> [FeatureKey: Tensor]
    private var chosenFrames: [Int: RGBImage] = [:]
    private var frameCount = 0

    init(
        _ count: Int, of clip: VideoMetadata,
        embed: @escaping ([RGBImage]) throws -> [FeatureKey: Tensor]
    ) {
        self.embed = embed
        announced = clip.frames.flatMap { $0 > 0 ? $0 : nil }
        chosenIndices = announced.map { MiddleFrames.indices(count, of: $0) } ?? []
    }

    func append(_ frames: [RGBImage]) {
        for frame in frames {
            if chosenIndices.contains(frameCount) { chosenFrames[frameCount] = frame }
            frameCount += 1
        }
    }

    func finish() throws -> [FeatureKey: Tensor] {
        guard frameCount == announced else {
            throw UnexpectedFrameCount(announced: announced, found: frameCount)
        }
        return try embed(chosenIndices.compactMap { chosenFrames[$0] })
    }
}

/// Selects n frames: the middle one of each of n equal parts of a video. Four of 16 frames are 1, 5, 9 and 13.
///
/// For a video of F frames, with m = min(n, F), the parts begin at e_k = ⌊k F / m⌋, and frame ⌊(e_k + e_{k+1} - 1) / 2⌋ is
/// taken from each. A shorter video repeats its last index until there are n.
///
/// Source: VBench, “middle” sampling of its video reader.
package enum MiddleFrames {
    package static func indices(_ count: Int, of frames: Int) -> [Int] {
        precondition(frames > 0 && count > 0, "\(count) of \(frames) frames")
        let stretches = min(count, frames)
        let boundaries = (0...stretches).map { (index: Int) -> Int in index * frames / stretches }
        let middle = zip(boundaries, boundaries.dropFirst()).map { (start: Int, end: Int) -> Int in
            (start + end - 1) / 2
        }
        return middle + [Int](repeating: middle[stretches - 1], count: count - stretches)
    }
}

/// Text stored as features: one row per frame, one UTF-8 byte per column, padded with zeros.
package enum FeatureText {
    /// The number of frames of a video that are described in words.
    package static let frames = 16

    package static func encode(_ lines: [String]) -> Tensor {
        let bytes = lines.map { Array($0.utf8) }
        let width = max(1, bytes.map(\.count).max() ?? 1)
        return Tensor(
            [lines.count, width],
            bytes.flatMap { $0.map { Float($0) } + [Float](repeating: 0, count: width - $0.count) })
    }

    package static func decode(_ rows: Tensor) -> [String] {
        let elements = rows.values
        return (0..<rows.rows).map { row in
            let bytes = elements[row * rows.width..<(row + 1) * rows.width].prefix { $0 != 0 }
            return String(decoding: bytes.map { UInt8(clamping: Int($0)) }, as: UTF8.self)
        }
    }
}
