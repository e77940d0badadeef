import Checkpoints
import Foundation
import Media
import Networks
import Synchronization
import Tensor

extension ExtractorRegistration {
    static let raft = ExtractorRegistration(
        RAFT.name, frames: [.raftFlow8, .raftMotion8, .raftStatic, .raftStillness],
        // These closures estimate the cost for time forecasts: the range of factors by which it may be off, then the operations
        // of the demo network and of the published one.
        operations: FeatureOperations(
            spread: { keys in
                // The cost of a feature that can stop early depends on the video's content.
                if keys.contains(where: { $0.whole == nil }) { return 1...1 }
                return keys == [.raftMotion8] ? 0.5...1.5 : 0.3...1.7
            },
            demo: { clip, keys in pairs(keys, of: clip) * 0.68e9 * min(1, 16 * clip.area) }
        ) { clip, keys in
            // Every position in one frame is compared with every position in the other.
            pairs(keys, of: clip) * 65e9 * pow(clip.area, 1.06)
        }.batched { clip, keys in
            FeatureOperations.Batches(
                entries: pairs(keys, of: clip),
                batch: RAFTConfig().deviceBatch(width: clip.width, height: clip.height),
                launchesPerCall: 2000)
        }, published: RAFTConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let network = try RAFT.load(config, from: weights)
        let graphs = weights.network(named: RAFT.name).owningGraphs { FlowGraphs() }
        return NetworkFeatures(memory: { clip in
            let (width, height) = config.size(width: clip.width, height: clip.height)
            let places = width * height / config.downsampling / config.downsampling
            return width * height * RAFTConfig.bytesPerPixel
                + CorrelationPyramid.mapBytes(pairs: 1, places: places)
        }) { keys, clip in
            FlowAccumulator(keys, of: clip, network, graphs, onForward)
        }
    }

    /// Estimates the number of frame pairs that are compared.
    private static func pairs(_ keys: [FeatureKey], of clip: VideoMetadata) -> Double {
        let thinned = clip.length / Double(DynamicDegree.interval(framesPerSecond: clip.framesPerSecond))
        // A quarter of the pairs can show that a video moves, but it takes three quarters to show that it does not. Of
        // published models' videos, 4 to 64 % move.
        var motionPairs = 0.0
        if keys.contains(.raftFlow8) {
            motionPairs = thinned - 1
        } else if keys.contains(.raftMotion8) {
            motionPairs = thinned / 2
        }
        // An eighth of all pairs can show that a video is not static.
        let staticFraction: Double =
            if keys.contains(.raftStatic) { 1 } else if keys.contains(.raftStillness) { 0.58 } else { 0 }
        let staticPairs = (clip.length + 1) * staticFraction
        // If no frames are skipped, both kinds of feature use the same pairs.
        let skipsFrames = thinned < clip.length
        return max(1, skipsFrames ? motionPairs + staticPairs : max(motionPairs, staticPairs))
    }
}

extension CorrelationPyramid {
    /// Every cell of one frame is correlated with every cell of the other, at 4 bytes each. The coarser levels add a third.
    static func bytesPerPair(cells: Int) -> Int { cells * cells * 16 / 3 }
}

extension RAFTConfig {
    /// The memory in addition to the correlation maps, measured at 1280×720.
    fileprivate static let bytesPerPixel = 800

    /// The bytes of all correlations of one pair of frames.
    fileprivate func correlationBytes(width: Int, height: Int) -> Int {
        let columns = (width + downsampling - 1) / downsampling
        let rows = (height + downsampling - 1) / downsampling
        return CorrelationPyramid.bytesPerPair(cells: columns * rows)
    }

    fileprivate func deviceBatch(width: Int, height: Int) -> DeviceBatch {
        DeviceBatch(
            bytesPerEntry: width * height * Self.bytesPerPixel
                + correlationBytes(width: width, height: height))
    }

    /// The size at which frames are compared. Their shorter side stays large enough for the network.
    fileprivate func size(width: Int, height: Int) -> (width: Int, height: Int) {
        let (long, short) = (Double(max(width, height)), Double(min(width, height)))
        guard let longestSide else { return (width, height) }
        let scale = min(1, max(Double(longestSide) / long, Double(smallestSide) / short))
        return (Int((Double(width) * scale).rounded()), Int((Double(height) * scale).rounded()))
    }
}

/// Computes the statistics of optical flow for pairs of frames, while a video is decoded.
///
/// - The features of dynamic degree use *thinned* frames, about 8 a second: frames 0, 3, 6, … of a video at 24 fps.
/// - The features that detect static videos use all consecutive frames, and then the first and the last frame.
///
/// A feature that is only the beginning of a larger one (`FeatureKey.whole`) stops as soon as its pairs decide whether the
/// video moves. A device stops only between batches, but its features end with the same pair. Each frame is encoded once for
/// every sequence that it is part of.
private final class FlowAccumulator: FeatureAccumulator {
    private let network: RAFT
    private let graphs: FlowGraphs
    private let onForward: (Int) -> Void
    private let keys: [FeatureKey]
    /// Frames from one thinned frame to the next.
    private let interval: Int
    /// The number of frames that the video's container declares; nil if it declares none.
    private let declaredFrames: Int?
    /// The sequences of frame pairs, keyed by the distance between their frames.
    private var sequences: [Int: FlowSequence] = [:]
    /// The ends of the video.
    private var first: RGBImage?
    private var last: RGBImage?
    private var framesRead = 0
    private var size = FrameSize()
    /// The factor from the resized frames' pixels to the original ones.
    private var scale: Float = 1

    init(
        _ keys: [FeatureKey], of clip: VideoMetadata, _ network: RAFT, _ graphs: FlowGraphs,
        _ onForward: @escaping (Int) -> Void
    ) {
        self.graphs = graphs
        self.keys = keys
        self.network = network
        self.onForward = onForward
        interval = DynamicDegree.interval(framesPerSecond: clip.framesPerSecond)
        declaredFrames = clip.frames
        for step in Set(keys.map(step)) { sequences[step] = FlowSequence(network, graphs, onForward) }
    }

    private func isThinned(_ key: FeatureKey) -> Bool { (key.whole ?? key) == .raftFlow8 }

    /// The distance of the frames that a feature compares.
    private func step(of key: FeatureKey) -> Int { isThinned(key) ? interval : 1 }

    /// Returns the least number of pairs that a feature still needs in a video of `frames` frames, or `.max` if it needs all.
    private func pairsStillNeeded(of key: FeatureKey, after pairs: [FlowStatistics], frames: Int?) -> Int {
        guard key.whole != nil, let frames else { return .max }
        guard let (width, height) = size.size else { return 0 }
        guard isThinned(key) else {
            return StaticTemporalFlickering.Limits(frames: frames, width: width, height: height)
                .openPairs(after: pairs.map { Double($0.top2 * scale) })
        }
        return DynamicDegree.openPairs(
            after: pairs.map { Double($0.top5 * scale) },
            of: DynamicDegree.thinned(frames, interval: interval) - 1,
            threshold: DynamicDegree.threshold(width: width, height: height))
    }

    /// The same for all features that compare frames at a distance of `step`, in a video of the declared length.
    private func pairsStillNeeded(atStep step: Int, after pairs: [FlowStatistics]) -> Int {
        let sharingKeys = keys.filter { self.step(of: $0) == step }
        return sharingKeys.map { pairsStillNeeded(of: $0, after: pairs, frames: declaredFrames) }.max() ?? 0
    }

    /// The pairs of a sequence, without those that a batch has computed after all features were decided.
    private func neededPairs(atStep step: Int) -> [FlowStatistics] {
        var pairs = sequences[step]?.statistics ?? []
        while !pairs.isEmpty, pairsStillNeeded(atStep: step, after: pairs.dropLast()) == 0 {
            pairs.removeLast()
        }
        return pairs
    }

    func append(_ frames: [RGBImage]) throws {
        for frame in frames {
            try size.check(frame)
            first = first ?? frame
            last = frame
            lazy var resizedFrame = resized(frame)
            for (step, sequence) in sequences where framesRead % step == 0 {
                let wanted = pairsStillNeeded(atStep: step, after: sequence.statistics)
                if wanted > 0 { try sequence.append(resizedFrame, wanted: wanted) }
            }
            framesRead += 1
        }
    }

    /// - Throws: also `UnexpectedFrameCount` if pairs were skipped on the assumption of another length.
    func finish() throws -> [FeatureKey: Tensor] {
        for sequence in sequences.values { try sequence.flush() }
        return try keys.reduce(into: [:]) { features, key in
            let pairs = neededPairs(atStep: step(of: key))
            let isDecided = pairsStillNeeded(of: key, after: pairs, frames: framesRead) == 0
            guard isDecided || pairs.count >= DynamicDegree.thinned(framesRead, interval: step(of: key)) - 1
            else {
                throw UnexpectedFrameCount(announced: declaredFrames, found: framesRead)
            }
            if isThinned(key) {
                features[key] = Tensor(
                    [pairs.count, 2], pairs.flatMap { [$0.top5 * scale, $0.mean * scale] })
            } else {
                let all = try pairs + (isDecided ? [] : endToEnd())
                features[key] = Tensor([all.count, 1], all.map { $0.top2 * scale })
            }
        }
    }

    private func resized(_ frame: RGBImage) -> RGBImage {
        let (width, height) = network.config.size(width: frame.width, height: frame.height)
        guard (width, height) != (frame.width, frame.height) else { return frame }
        scale = Float(max(frame.width, frame.height)) / Float(max(width, height))
        return Resize.torchBilinearAntialias(frame, width: width, height: height)
    }

    /// The statistics of the flow from the first frame to the last, and of the flow back.
    private func endToEnd() throws -> [FlowStatistics] {
        guard let first, let last, framesRead > 1 else { return [] }
        let ends = FlowSequence(network, graphs, onForward)
        for frame in [first, last, first] { try ends.append(resized(frame)) }
        try ends.flush()
        return ends.statistics
    }
}

/// The graphs that compute flow on a device, from the pixels of frames to statistics. Features stay on the device between
/// batches.
private final class FlowGraphs: Sendable {
    let firstFrame = DeviceGraph()
    let nextFrames = DeviceGraph()
    private let lastChecker = Mutex(WeakChecker())

    private struct WeakChecker {
        weak var checker: (any AnyObject & Sendable)?
    }

    /// Runs one artificial batch, a moving texture of the video's size, once for each checker. A *checker* verifies a GPU's
    /// first results against the CPU's.
    ///
    /// The video's own first pairs would be a poor test, because they may have no true flow. For black frames, noise or a scene
    /// cut, TF32's rounding alone changed the results by up to 36 %.
    func checkDevice(_ network: RAFT, like frame: RGBImage) throws {
        guard DeviceGraph.isActive,
            let checker = Compute.current.device.checker as? any AnyObject & DeviceChecking
        else { return }
        try lastChecker.withLock { last in
            guard last.checker !== checker else { return }
            // Neighbouring pairs move differently, so that a mix-up of entries shows.
            let textures = [0, 3, 1, 5].map { Self.texture(like: frame, shift: $0) }
            let pairs = nextFrames.size(
                of: network.config.deviceBatch(width: frame.width, height: frame.height))
            let sequence = FlowSequence(network, self) { _ in }
            try sequence.begin(with: textures[0])
            for index in 1...pairs { try sequence.append(textures[index % textures.count]) }
            try sequence.flush()
            last.checker = checker
        }
    }

    /// Returns squares of random colours, moved to the left by `shift` pixels.
    private static func texture(like frame: RGBImage, shift: Int) -> RGBImage {
        let side = 6
        var pixels: [UInt8] = []
        for top in stride(from: 0, to: frame.height, by: side) {
            let colours = Tensor.noise([frame.width / side + 2, 3], key: UInt64(top), scale: 100, bias: 128)
            let bytes = colours.values.map { UInt8($0) }
            var row: [UInt8] = []
            for column in 0..<frame.width {
                let start = (column + shift) / side * 3
                row += bytes[start..<start + 3]
            }
            for _ in top..<min(top + side, frame.height) { pixels += row }
        }
        return RGBImage(width: frame.width, height: frame.height, pixels: pixels)
    }
}

/// Computes the flow statistics of each consecutive pair in a sequence of frames, encoding each frame once.
private final class FlowSequence {
    /// Bytes of correlations that the CPU holds at once.
    private static let correlationBytes = 64 << 20

    private let network: RAFT
    private let onForward: (Int) -> Void
    private let graphs: FlowGraphs
    private var waiting: [RGBImage] = []
    /// The frame that the next pair starts from.
    private var previous: (frame: RGBImage, features: Tensor)?
    private(set) var statistics: [FlowStatistics] = []

    /// - Parameter onForward: called with the number of pairs of every forward.
    init(_ network: RAFT, _ graphs: FlowGraphs, _ onForward: @escaping (Int) -> Void) {
        self.graphs = graphs
        self.network = network
        self.onForward = onForward
    }

    /// - Parameter wanted: the number of pairs after which the caller may need no more. A device fills its batch anyway.
    func append(_ frame: RGBImage, wanted: Int = .max) throws {
        let least = network.config.smallestSide
        let unit = network.config.downsampling
        // Padding to a multiple of n raises a side of least - (n - 1) pixels to the minimum.
        guard min(frame.width, frame.height) > least - unit else {
            throw MetricError.tooSmall(
                expected: "padded sides of at least \(least) pixels for RAFT",
                found: "\(frame.width)×\(frame.height)")
        }
        guard previous != nil else {
            try graphs.checkDevice(network, like: frame)
            return try begin(with: frame)
        }
        waiting.append(frame)
        if waiting.count >= pairsToGather(like: frame, wanted: wanted) { try flush() }
    }

    private func pairsToGather(like frame: RGBImage, wanted: Int) -> Int {
        let config = network.config
        if DeviceGraph.isActive {
            return graphs.nextFrames.size(of: config.deviceBatch(width: frame.width, height: frame.height))
        }
        let pairsThatFit =
            Self.correlationBytes / config.correlationBytes(width: frame.width, height: frame.height)
        return max(1, min(8, pairsThatFit, wanted))
    }

    func begin(with frame: RGBImage) throws {
        let features = try graphs.firstFrame([frame].graphInput) { frames in
            try network.features(network.padded(frames)).keptOnDevice()
        }
        previous = (frame, features)
    }

    func flush() throws {
        guard let frame = waiting.first else { return }
        onForward(waiting.count)
        let batch = network.config.deviceBatch(width: frame.width, height: frame.height)
        try graphs.nextFrames.forEachCall(of: waiting.count, batch: batch) { entries, size in
            try advance(through: Array(waiting[entries]), pairs: size)
        }
        waiting.removeAll()
    }

    /// Runs the graph once, for the pairs that end at `targets`.
    ///
    /// - Parameter pairs: the size of the call. Its padding repeats the last frame, so it ends with that frame's features.
    private func advance(through targets: [RGBImage], pairs: Int) throws {
        guard let start = previous, let last = targets.last else { return }
        let frames = [start.frame] + targets.padded(toEntries: pairs)
        // The graph receives the frames and the features of the first of them. It returns the features of the last frame, for the
        // next call, followed by the mean flow magnitudes of each pair.
        let outputs = try graphs.nextFrames([frames.graphInput, start.features]) { inputs in
            let frames = network.padded(inputs[0])
            let startFeatures = inputs[1]
            let targetFeatures = try network.features(frames[1..<pairs + 1])
            let sourceFeatures =
                pairs == 1 ? startFeatures : .stacked([startFeatures, targetFeatures[0..<pairs - 1]])
            let flow = try network.flow(
                from: sourceFeatures, network.context(frames[0..<pairs]), to: targetFeatures,
                iterations: network.config.iterations)
            return [targetFeatures[pairs - 1..<pairs].keptOnDevice(), FlowStatistics.means(of: flow.fine)]
        }
        previous = (last, outputs[0])
        statistics += targets.indices.map { FlowStatistics(means: outputs[1].entry($0)) }
    }
}

/// The statistics of one flow field's magnitudes that metrics read.
private struct FlowStatistics {
    /// Mean of the largest 5 % and of the largest 2 % of the magnitudes, mean of all; in pixels.
    let top5, top2, mean: Float

    /// - Parameter flow: `[B, H, W, 2]`, padding included.
    static func means(of flow: Tensor) -> Tensor {
        let pixels = flow.shape[1] * flow.shape[2]
        return flow.meanLengths(ofLongest: [pixels * 5 / 100, pixels * 2 / 100])
    }

    /// If any vector of the flow is not finite, all statistics are NaN.
    init(means: Tensor) {
        let values = means.isFinite ? means.values : [.nan, .nan, .nan]
        top5 = values[0]
        top2 = values[1]
        mean = values[2]
    }
}
