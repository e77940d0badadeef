import Media
import Tensor

/// Parts of a video that an extractor sees as if each were a separate video. Any feature can be requested for such parts.
package enum FrameSubset: Sendable, Hashable {
    /// Each of VBench-Long's clips.
    case clips(seconds: Int)
    /// The first frames of those clips, as one video.
    case clipStarts(seconds: Int)

    /// Returns the frame rate as VBench-Long uses it, without its fraction: 29.97 becomes 29.
    static func clipRate(_ framesPerSecond: Double) -> Int { Int(min(max(framesPerSecond, 1), 1e6)) }

    /// The frames of VBench-Long's clips.
    package static func windows(of video: VideoMetadata, seconds: Int) -> [Range<Int>] {
        TimeWindows.covering(frames: video.frames ?? 0, length: clipRate(video.framesPerSecond) * seconds)
    }

    /// The numbers of the frames of each part, in rising order.
    func parts(of video: VideoMetadata) -> [[Int]] {
        switch self {
        case .clips(let seconds): Self.windows(of: video, seconds: seconds).map(Array.init)
        case .clipStarts(let seconds): [Self.windows(of: video, seconds: seconds).map(\.lowerBound)]
        }
    }

    fileprivate var name: String {
        switch self {
        case .clips(let seconds): "clips_\(seconds)s"
        case .clipStarts(let seconds): "starts_\(seconds)s"
        }
    }

    fileprivate init?(name: Substring) {
        guard let seconds = Int(name.filter(\.isNumber)) else { return nil }
        self = name.hasPrefix("clips") ? .clips(seconds: seconds) : .clipStarts(seconds: seconds)
    }
}

extension FeatureKey {
    /// Returns the key of this feature for parts of a video, packed into one tensor; see `PackedFeatures`.
    package func of(_ subset: FrameSubset) -> FeatureKey {
        // An example is `clips_2s/dino_float/by_fps`. The ending `fps` marks a feature that depends on the frame rate.
        FeatureKey(extractor: extractor, preprocessing: "\(subset.name)/\(preprocessing)/by_fps")
    }

    private var subsetFields: [Substring]? {
        preprocessing.hasSuffix("/by_fps") ? preprocessing.split(separator: "/") : nil
    }

    /// The parts of a video that the feature describes; nil for the whole.
    var subset: FrameSubset? { subsetFields?.first.flatMap(FrameSubset.init) }

    /// The feature as its extractor knows it.
    var withoutSubset: FeatureKey {
        guard let fields = subsetFields, fields.count == 3 else { return self }
        return FeatureKey(extractor: extractor, preprocessing: String(fields[1]))
    }
}

extension VideoMetadata {
    /// A part of the video as VBench-Long writes it.
    func clip(frames: Int) -> VideoMetadata {
        VideoMetadata(
            width: width, height: height, frames: frames,
            framesPerSecond: Double(FrameSubset.clipRate(framesPerSecond)))
    }
}

/// The features of several parts in one column: for each part its numbers of rows and columns, then its values.
package enum PackedFeatures {
    package static func pack(_ parts: [Tensor]) -> Tensor {
        let values = parts.flatMap { [Float($0.shape[0]), Float($0.shape[1])] + $0.values }
        return Tensor([values.count, 1], values)
    }

    package static func unpack(_ packed: Tensor) -> [Tensor] {
        var values = packed.values[...]
        var parts: [Tensor] = []
        while let rows = values.popFirst(), let columns = values.popFirst() {
            let count = Int(rows) * Int(columns)
            parts.append(Tensor([Int(rows), Int(columns)], Array(values.prefix(count))))
            values = values.dropFirst(count)
        }
        return parts
    }
}

/// One sequence of frames that a network sees as a video of its own, such as the third clip, and the features made from it.
struct FramePass {
    let frames: [Int]
    let metadata: VideoMetadata
    var keys: [FeatureKey] = []
    /// For each requested feature that this pass contributes to, the number of its part: 2 for the third clip.
    var positions: [FeatureKey: Int] = [:]

    /// The passes behind some features of one network. Features that see the same frames share one.
    static func all(for keys: [FeatureKey], of video: VideoMetadata) -> [FramePass] {
        var passes: [FramePass] = []
        for key in keys {
            let parts = key.subset?.parts(of: video) ?? [Array(0..<(video.frames ?? 0))]
            for (position, frames) in parts.enumerated() {
                // The rate of a clip matters only to features that thin its frames.
                let isRetimed = key.subset != nil && key.withoutSubset.isTimed
                var metadata = isRetimed ? video.clip(frames: frames.count) : video
                metadata.frames = frames.count
                let known = passes.firstIndex { $0.frames == frames && $0.metadata == metadata }
                if known == nil { passes.append(FramePass(frames: frames, metadata: metadata)) }
                let index = known ?? passes.count - 1
                passes[index].keys = (passes[index].keys + [key.withoutSubset]).uniqued().sorted()
                passes[index].positions[key] = position
            }
        }
        return passes
    }
}

/// An extractor that saves work if it knows which of its accumulators belong to the same video.
protocol VideoScopedExtractor: FeatureExtractor {
    func forOneVideo() -> any FeatureExtractor
}

/// Hands the frames of a video to one accumulator for each part, while they stream past. No part is written or decoded again.
final class SubsetAccumulator: FeatureAccumulator {
    private struct Progress {
        let pass: FramePass
        /// The accumulator, which exists only from the pass's first frame to its last.
        var accumulator: (any FeatureAccumulator)?
        var taken = 0
    }

    private let extractor: any FeatureExtractor
    private let announced: Int?
    private var passes: [Progress]
    private var seen = 0
    /// The features of the finished parts, by requested feature and position.
    private var found: [FeatureKey: [Int: Tensor]] = [:]

    init(_ keys: [FeatureKey], of video: VideoMetadata, by extractor: any FeatureExtractor) {
        self.extractor = (extractor as? any VideoScopedExtractor)?.forOneVideo() ?? extractor
        announced = video.frames
        passes = FramePass.all(for: keys, of: video).map { Progress(pass: $0) }
    }

    func append(_ frames: [RGBImage]) throws {
        let first = seen
        seen += frames.count
        for index in passes.indices {
            let pass = passes[index].pass
            let numbers = pass.frames.dropFirst(passes[index].taken).prefix { $0 < seen }
            guard !numbers.isEmpty else { continue }
            let accumulator = passes[index].accumulator ?? extractor.begin(pass.keys, of: pass.metadata)
            try accumulator.append(numbers.map { frames[$0 - first] })
            passes[index].taken += numbers.count
            let isComplete = passes[index].taken == pass.frames.count
            passes[index].accumulator = isComplete ? nil : accumulator
            guard isComplete else { continue }
            let features = try accumulator.finish()
            for (key, position) in pass.positions {
                found[key, default: [:]][position] = features[key.withoutSubset]
            }
        }
    }

    func finish() throws -> [FeatureKey: Tensor] {
        guard seen == announced else { throw UnexpectedFrameCount(announced: announced, found: seen) }
        return found.reduce(into: [:]) { features, entry in
            let parts = entry.value.sorted { $0.key < $1.key }.map(\.value)
            features[entry.key] = entry.key.subset == nil ? parts.first : PackedFeatures.pack(parts)
        }
    }
}
