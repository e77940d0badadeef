import Checkpoints
import Foundation
import Media
import Networks
import Tensor

extension ExtractorRegistration {
    static let raft = ExtractorRegistration(
        RAFT.name, frames: [.raftFlow8, .raftMotion8, .raftStatic],
        operations: FeatureOperations(
            spread: { $0 == [.raftMotion8] ? 0.5...1.5 : 1...1 },
            demo: { pairs($1, of: $0) * 4.3e9 * min(1, 16 * $0.area) }
        ) {
            // Every place of one frame is compared with every place of the other.
            pairs($1, of: $0) * 65e9 * pow($0.area, 1.06)
        }, published: RAFTConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let network = try RAFT.load(config, from: weights)
        // Beside the maps of correlations; measured at 1280×720.
        let bytesPerPixel = 800
        return NetworkFeatures(memory: { clip in
            let (width, height) = config.size(width: clip.width, height: clip.height)
            let places = width * height / config.downsampling / config.downsampling
            return width * height * bytesPerPixel + CorrelationPyramid.mapBytes(pairs: 1, places: places)
        }) { keys, clip in
            FlowAccumulator(keys, of: clip, network, onForward)
        }
    }

    /// Pairs of frames that are compared.
    private static func pairs(_ keys: [FeatureKey], of clip: VideoMetadata) -> Double {
        let thinned = clip.length / Double(DynamicDegree.interval(framesPerSecond: clip.framesPerSecond))
        if keys.contains(.raftStatic) {
            return clip.length + 1 + (thinned < clip.length && keys.count > 1 ? thinned : 0)
        }
        // A quarter of them tells that a video moves, three quarters that it does not. Of published models' videos, 4 to 64 % move.
        return max(1, keys.contains(.raftFlow8) ? thinned - 1 : thinned / 2)
    }
}

extension RAFTConfig {
    /// The size at which frames are compared. Their shorter side stays large enough for the network.
    fileprivate func size(width: Int, height: Int) -> (width: Int, height: Int) {
        let (long, short) = (Double(max(width, height)), Double(min(width, height)))
        guard let longestSide else { return (width, height) }
        let scale = min(1, max(Double(longestSide) / long, Double(smallestSide) / short))
        return (Int((Double(width) * scale).rounded()), Int((Double(height) * scale).rounded()))
    }
}

/// Flow of neighbouring frames, of thinned neighbours, and between the ends of a video.
///
/// Each frame is encoded once for every sequence that it is part of; pairs go through the network a few at a time.
private final class FlowAccumulator: FeatureAccumulator {
    private let network: RAFT
    private let onForward: (Int) -> Void
    private let keys: [FeatureKey]
    /// Frames from one thinned frame to the next.
    private let interval: Int
    /// Frames of the video, where its container says so.
    private let announced: Int?
    /// By the distance of their frames.
    private var sequences: [Int: FlowSequence] = [:]
    /// The ends of the video, where they are compared.
    private var first: RGBImage?
    private var last: RGBImage?
    private var seen = 0
    private var size = FrameSize()
    /// Pixels of a frame for one of the frames that are compared.
    private var scale: Float = 1

    init(_ keys: [FeatureKey], of clip: VideoMetadata, _ network: RAFT, _ onForward: @escaping (Int) -> Void)
    {
        (self.keys, self.network, self.onForward) = (keys, network, onForward)
        interval = DynamicDegree.interval(framesPerSecond: clip.framesPerSecond)
        announced = clip.frames
        let isThinned = keys.contains(.raftFlow8) || keys.contains(.raftMotion8)
        for step in Set((isThinned ? [interval] : []) + (comparesEnds ? [1] : [])) {
            sequences[step] = FlowSequence(network, onForward)
        }
    }

    private var comparesEnds: Bool { keys.contains(.raftStatic) }

    /// Whether pairs are only computed until it is certain that the video moves, or that it does not.
    private var stopsEarly: Bool { !keys.contains(.raftFlow8) && !(interval == 1 && comparesEnds) }

    /// Pairs of thinned frames that the question still needs at least, in a video of so many frames.
    private func openPairs(ofFrames frames: Int) -> Int {
        guard let size = size.size, let sequence = sequences[interval] else { return 0 }
        return DynamicDegree.openPairs(
            after: sequence.statistics.map { Double($0.top5 * scale) },
            of: DynamicDegree.thinned(frames, interval: interval) - 1,
            threshold: DynamicDegree.threshold(width: size.width, height: size.height))
    }

    func append(_ frames: [RGBImage]) throws {
        for frame in frames {
            try size.check(frame)
            defer { seen += 1 }
            let due = sequences.filter { seen % $0.key == 0 }
            guard comparesEnds || !due.isEmpty else { continue }
            var wanted: Int?
            if stopsEarly, due[interval] != nil, let announced {
                wanted = openPairs(ofFrames: announced)
                if wanted == 0, !comparesEnds { continue }
            }
            let small = resized(frame)
            for (step, sequence) in due where step != interval || wanted != 0 {
                try sequence.append(small, wanted: step == interval ? wanted : nil)
            }
            if comparesEnds { (first, last) = (first ?? small, small) }
        }
    }

    /// - Throws: also `UnexpectedFrameCount` where the question was settled for a video of another length.
    func finish() throws -> [FeatureKey: Tensor] {
        for sequence in sequences.values { try sequence.flush() }
        var features: [FeatureKey: Tensor] = [:]
        if let pairs = sequences[interval]?.statistics {
            let isWhole = pairs.count == DynamicDegree.thinned(seen, interval: interval) - 1
            guard isWhole || openPairs(ofFrames: seen) == 0 else {
                throw UnexpectedFrameCount(announced: announced, found: seen)
            }
            let rows = Tensor([pairs.count, 2], pairs.flatMap { [$0.top5 * scale, $0.mean * scale] })
            for key in [FeatureKey.raftFlow8, .raftMotion8] where keys.contains(key) { features[key] = rows }
        }
        if comparesEnds, let pairs = sequences[1]?.statistics {
            let all = try pairs + endToEnd()
            features[.raftStatic] = Tensor([all.count, 1], all.map { $0.top2 * scale })
        }
        return features
    }

    private func resized(_ frame: RGBImage) -> RGBImage {
        let (width, height) = network.config.size(width: frame.width, height: frame.height)
        guard (width, height) != (frame.width, frame.height) else { return frame }
        scale = Float(max(frame.width, frame.height)) / Float(max(width, height))
        return Resize.torchBilinearAntialias(frame, width: width, height: height)
    }

    private func endToEnd() throws -> [FlowStatistics] {
        guard let first, let last, seen > 1 else { return [] }
        let ends = FlowSequence(network, onForward)
        for frame in [first, last, first] { try ends.append(frame) }
        try ends.flush()
        return ends.statistics
    }
}

private final class FlowSequence {
    /// Bytes of correlations that are held at once.
    private static let correlationBytes = 64 << 20

    private let network: RAFT
    private let onForward: (Int) -> Void
    private var waiting: [RGBImage] = []
    /// The frame that the next pair starts from.
    private var previous: (features: Tensor, context: RAFTContext)?
    private(set) var statistics: [FlowStatistics] = []

    /// - Parameter onForward: called with the number of pairs of every forward.
    init(_ network: RAFT, _ onForward: @escaping (Int) -> Void) {
        (self.network, self.onForward) = (network, onForward)
    }

    /// - Parameter wanted: pairs after which the caller asks anew whether it needs more.
    func append(_ frame: RGBImage, wanted: Int? = nil) throws {
        let (least, unit) = (network.config.smallestSide, network.config.downsampling)
        // Padding to multiples of n brings a side of least - (n - 1) there.
        guard min(frame.width, frame.height) > least - unit else {
            throw MetricError.tooSmall(
                expected: "padded sides of at least \(least) pixels for RAFT",
                found: "\(frame.width)×\(frame.height)")
        }
        waiting.append(frame)
        let pairs = waiting.count - (previous == nil ? 1 : 0)
        // Frames that are encoded together; a pyramid of correlations takes 4/3 of its finest level.
        let cells = ((frame.width + unit - 1) / unit) * ((frame.height + unit - 1) / unit)
        let batch = max(1, min(8, Self.correlationBytes / (cells * cells * 16 / 3)))
        if waiting.count == batch || pairs == wanted { try flush() }
    }

    func flush() throws {
        guard !waiting.isEmpty else { return }
        let frames = network.padded(
            .stacked(waiting.map { $0.tensor.reshaped([1, $0.height, $0.width, 3]) }))
        let count = waiting.count
        waiting.removeAll()
        let features = try network.features(frames)
        let context = try network.context(frames)
        if let previous { try measure(previous.features, previous.context, features[0..<1]) }
        if count > 1 {
            try measure(features[0..<count - 1], context[0..<count - 1], features[1..<count])
        }
        previous = (features[count - 1..<count].copy(), context[count - 1..<count])
    }

    private func measure(_ first: Tensor, _ context: RAFTContext, _ second: Tensor) throws {
        onForward(first.shape[0])
        let flow = try network.flow(from: first, context, to: second).fine
        for pair in 0..<flow.shape[0] { statistics.append(FlowStatistics(flow[pair..<pair + 1])) }
    }
}

/// What metrics read of the magnitudes of one flow field.
private struct FlowStatistics {
    /// Mean of the largest 5 % and of the largest 2 % of the magnitudes, mean of all; in pixels.
    let top5, top2, mean: Float

    /// - Parameter flow: `[1, H, W, 2]`, padding included. Values that are no numbers make all statistics so.
    init(_ flow: Tensor) {
        guard flow.isFinite else {
            (top5, top2, mean) = (.nan, .nan, .nan)
            return
        }
        let lengths = VectorLengths(flow)
        top5 = lengths.mean(ofLongest: lengths.count * 5 / 100)
        top2 = lengths.mean(ofLongest: lengths.count * 2 / 100)
        mean = lengths.mean(ofLongest: lengths.count)
    }
}
