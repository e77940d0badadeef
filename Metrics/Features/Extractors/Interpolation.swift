import Checkpoints
import Media
import Networks
import Tensor

extension ExtractorRegistration {
    /// Measures how much each odd frame differs from AMT-S's interpolation between its neighbours.
    static let amt = ExtractorRegistration(
        AMT.name, frames: [.amtMidpoints],
        operations: FeatureOperations(isWide: false, demo: nil) { clip, _ in
            let operationsEach = 0.5e9 + (7.7e9 + 0.4e9 * clip.area) * clip.area
            return interpolations(in: clip) * operationsEach
        }.batched { clip, _ in
            FeatureOperations.Batches(
                entries: interpolations(in: clip),
                batch: MidpointAccumulator.deviceBatch(pixels: clip.width * clip.height),
                launchesPerCall: 850)
        },
        published: AMTConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let network = try AMT.load(config, from: weights)
        let graph = weights.network(named: AMT.name).owningGraphs { DeviceGraph() }
        return NetworkFeatures(memory: { clip in
            let pixels = clip.width * clip.height
            let pairs = MidpointAccumulator.pairs(ofPixels: pixels)
            return pairs * pixels * MidpointAccumulator.bytesPerPixel
                + AMT.correlationBytes(pairs: pairs, pixels: pixels)
        }) { _, _ in
            MidpointAccumulator(network, graph, onForward)
        }
    }

    private static func interpolations(in clip: VideoMetadata) -> Double {
        max(1, ((clip.length - 1) / 2).rounded(.down))
    }
}

/// Interpolates frame 1 from frames 0 and 2, frame 3 from frames 2 and 4, and so on, and keeps the mean absolute error of
/// each. A *pair* is the two even frames of one interpolation. Pairs go through the network in batches.
private final class MidpointAccumulator: FeatureAccumulator {
    private typealias Triple = (first: RGBImage, middle: RGBImage, second: RGBImage)

    private let network: AMT
    /// The graph that maps the pixels of three frames to the error of the interpolation.
    private let graph: DeviceGraph
    private let onForward: (Int) -> Void
    private var size = FrameSize()
    private var seen = 0
    private var even: RGBImage?
    private var odd: RGBImage?
    private var waiting: [Triple] = []
    private var errors: [Float] = []

    /// - Parameter onForward: called with the number of pairs of every forward.
    init(_ network: AMT, _ graph: DeviceGraph, _ onForward: @escaping (Int) -> Void) {
        self.network = network
        self.onForward = onForward
        self.graph = graph
    }

    /// The memory in addition to the correlation maps, measured up to 3840×2160.
    static let bytesPerPixel = 800

    /// Pairs of one forward on the CPU: fewer where frames are large.
    static func pairs(ofPixels pixels: Int) -> Int { max(1, min(4, (1 << 19) / pixels)) }

    /// A device keeps the correlations in both directions. A video of 16 frames has 7 pairs, so larger batches would be padding.
    static func deviceBatch(pixels: Int) -> DeviceBatch {
        let correlations = 2 * CorrelationPyramid.bytesPerPair(cells: pixels / 64)
        return DeviceBatch(bytesPerEntry: pixels * bytesPerPixel + correlations, largest: 8)
    }

    func append(_ frames: [RGBImage]) throws {
        for frame in frames {
            try size.check(frame)
            defer { seen += 1 }
            guard seen % 2 == 0 else {
                odd = frame
                continue
            }
            if let even, let odd { waiting.append((even, odd, frame)) }
            even = frame
            let pixels = frame.width * frame.height
            let full =
                DeviceGraph.isActive
                ? graph.size(of: Self.deviceBatch(pixels: pixels)) : Self.pairs(ofPixels: pixels)
            if waiting.count >= full { try flush() }
        }
    }

    func finish() throws -> [FeatureKey: Tensor] {
        if !waiting.isEmpty { try flush() }
        return [.amtMidpoints: Tensor([errors.count, 1], errors)]
    }

    private func flush() throws {
        onForward(waiting.count)
        let (width, height) = (waiting[0].first.width, waiting[0].first.height)
        let padding = AMT.padding(height: height, width: width)
        let side = min(width + padding.left + padding.right, height + padding.top + padding.bottom)
        guard side >= network.config.smallestSide else {
            throw MetricError.tooSmall(
                expected: "padded sides of at least \(network.config.smallestSide) pixels for AMT-S",
                found: "\(width)×\(height)")
        }
        try graph.forEachCall(of: waiting.count, batch: Self.deviceBatch(pixels: width * height)) {
            entries, size in
            errors += try interpolationErrors(of: Array(waiting[entries]), paddedTo: size, padding)
        }
        waiting.removeAll()
    }

    /// Runs the graph once.
    private func interpolationErrors(of triples: [Triple], paddedTo size: Int, _ padding: Padding2D) throws
        -> [Float]
    {
        let width = triples[0].first.width
        let batch = triples.padded(toEntries: size)
        let inputs = [batch.map(\.first), batch.map(\.second), batch.map(\.middle)].map(\.graphInput)
        // This sets the tolerance for checking a GPU's results against the CPU's. The errors of a static video are almost
        // zero, so a relative difference is measured against at least one pixel level (1 of 255) for each value of a row.
        let comparison = CPUComparison(lastOf: triples.count) { outputs in
            [.init(device: outputs[0].device, cpu: outputs[0].cpu, leastScale: Double(3 * width))]
        }
        let rowErrors = try graph(inputs, comparison: comparison) { frames in
            let ends = frames[..<2].map { $0.divided(by: 255).replicatePadded(padding) }
            let interpolated = try network(between: ends[0], and: ends[1]).cropped(padding)
            return [interpolated.byteDifferences(to: frames[2])]
        }[0]
        // Stand-ins for a GPU return numbers of any sign, and should still get a valid score.
        return triples.indices.map { Float(abs(rowErrors.entry($0).mean) / Double(3 * width)) }
    }
}
