import Checkpoints
import Foundation
import Tensor

/// Configuration of CoTracker2; defaults are the published model's.
package struct CoTrackerConfig: Codable, Hashable, Sendable, NetworkConfig {
    package var network: String { CoTracker.name }

    /// Width of the update transformer.
    @ConfigKey("hidden_size") package var width = 384
    /// Attention heads of the update transformer.
    @ConfigKey("num_heads") package var heads = 8
    /// Number of blocks along time, and of blocks between points.
    @ConfigKey("depth") package var depth = 6
    /// Number of learned points through which the tracked ones exchange information.
    @ConfigKey("num_virtual_tracks") package var virtualPoints = 64

    package init() {}

    func validate() throws {
        try requirePositive($heads)
        try require($width, "a multiple of \(heads) heads") { $0 > 0 && $0 % heads == 0 }
        try requirePositive($depth, $virtualPoints)
    }
}

/// Tracks of N points through T frames.
package struct PointTracks: Sendable {
    /// `[T, N, 2]`: x and y in pixels; the centre of the first pixel is (0, 0).
    package var positions: Tensor
    /// `[T, N]`: probability that the point is visible.
    package var visibility: Tensor
}

/// CoTracker2: follows points of the first frame through a video, all of them together.
///
/// Windows of 8 frames overlap by 4. In each, positions and point features are refined 6 times: a transformer reads how
/// well the frames match each point around its present position, and corrects both.
/// Shapes: frames `[T, H, W, 3]`, RGB 0…255, at least 5, sides multiples of 4; queries `[N, 2]`, x and y in pixels.
/// Source: Karaev et al. 2023 (arXiv 2307.07635), version 2 of the published code.
/// Differs: features are computed once for each frame and only where a window needs them; all queries are in frame 0.
package struct CoTracker: Network {
    package static let name = "cotracker2"
    /// Refinements of every window.
    package static let iterations = 6
    /// Minimum number of frames. The published code answers (0, 0) for the last frame of shorter videos.
    package static let fewestFrames = 5
    /// Frames of a window, and from one window to the next.
    static let (window, step) = (8, 4)
    /// Frame pixels per cell of a feature map, along each side.
    static let cell = 4
    /// Smallest side of a frame. It leaves one cell in the coarsest level of the pyramid.
    static let smallestSide = cell << (levels - 1)
    /// Channels of features, levels of the feature pyramid, and radius of the window that is compared in each.
    static let (featureWidth, levels, radius) = (128, 4, 3)
    /// The number of frequencies at which a displacement is encoded. Each gives four values: sine and cosine of x and of y.
    static let frequencies = 32
    /// Inputs of the transformer: displacement, correlations, features, update flag and visibility.
    static let tokenWidth =
        2 + 4 * frequencies + levels * (2 * radius + 1) * (2 * radius + 1) + featureWidth + 2

    package let config: CoTrackerConfig
    private let encoder: CoTrackerEncoder
    private let transformer: CoTrackerTransformer
    private let tables: CoTrackerTables
    private let featureNorm: LayerNorm
    private let featureUpdate: Linear
    private let visibility: Linear
    private let encoderGraph = DeviceGraph()
    private let transformerGraph = DeviceGraph()

    package init(_ config: CoTrackerConfig, weights: WeightScope) throws {
        try config.validate()
        self.config = config
        let width = Self.featureWidth
        tables = try CoTrackerTables(weights)
        encoder = try CoTrackerEncoder(weights("fnet"))
        transformer = try CoTrackerTransformer(weights("updateformer"), config)
        featureNorm = try LayerNorm(weights("norm"), width: width, epsilon: 1e-5)
        featureUpdate = try Linear(weights("track_feat_updater")(0), input: width, output: width)
        visibility = try Linear(weights("vis_predictor")(0), input: width, output: 1)
    }

    /// Follows `queries` through all frames.
    ///
    /// - Throws: `NetworkError.input` for unsupported shapes, or the error of a device that refuses the network.
    package func callAsFunction(_ frames: Tensor, queries: Tensor, trace: Trace? = nil) throws -> PointTracks
    {
        try callAsFunction(frames.shape[0], queries: queries, trace: trace) { frames[$0..<$0 + 1] }
    }

    /// Follows `queries` through `count` frames, which are asked for in order, each once.
    ///
    /// - Parameter frame: the frame of this index, `[1, H, W, 3]`.
    /// - Throws: as above, or the error of `frame`.
    package func callAsFunction(
        _ count: Int, queries: Tensor, trace: Trace? = nil, frame: (Int) throws -> Tensor
    ) throws -> PointTracks {
        try Self.require(
            count >= Self.fewestFrames, "at least \(Self.fewestFrames) frames",
            found: "\(count)")
        var maps: [Tensor] = []
        var state = TrackState(queries: queries)
        var queryFeatures: Tensor?
        var results: [TrackState] = []
        let windows = (count + Self.step - 1) / Self.step - 1
        for window in 0..<windows {
            let start = window * Self.step
            if window > 0 {
                maps.removeFirst(Self.step)
                state = state.next
                trace?.record("window\(window + 1).start", state.pixels)
                trace?.record("window\(window + 1).start_logits", state.logits)
            }
            for index in start + maps.count..<min(start + Self.window, count) {
                maps.append(try features(frame(index), trace: index == 0 ? trace : nil))
                trace?.recordImages("fmap\(index)", maps.last!)
            }
            // Past the end, the last frame is repeated.
            let padding = Array(repeating: maps.last!, count: Self.window - maps.count)
            let features = queryFeatures ?? maps[0].sampled(at: state.positions[0..<1])
            queryFeatures = features
            state = try refined(
                state, features: features, maps: .stacked(maps + padding), isFirst: window == 0,
                trace: window == 0 ? trace : nil)
            trace?.record("window\(window + 1).positions", state.pixels)
            trace?.record("window\(window + 1).logits", state.logits)
            results.append(state)
        }
        // A frame's result is that of the last window that covers it.
        func joined(_ part: (TrackState) -> Tensor) -> Tensor {
            Tensor.stacked(results.dropLast().map { part($0)[0..<Self.step] } + [part(results.last!)])[
                0..<count]
        }
        return PointTracks(positions: joined(\.pixels), visibility: joined(\.logits).activated(.sigmoid))
    }

    /// Features of a frame, `[1, H/4, W/4, 128]`.
    private func features(_ frame: Tensor, trace: Trace?) throws -> Tensor {
        try Self.check(
            frame, "B, H, W, C",
            frame.rank == 4 && frame.shape[0] == 1 && frame.shape[3] == 3
                && frame.shape[1...2].allSatisfy { $0 % Self.cell == 0 && $0 >= Self.smallestSide },
            "frames whose sides are multiples of \(Self.cell) and at least \(Self.smallestSide) pixels, "
                + "3 channels")
        return try encoderGraph(frame) { encoder($0.divided(by: 127.5, plus: -1), trace: trace) }
    }

    /// The state of a window after all iterations.
    ///
    /// Shapes: features `[1, N, 128]` of the points in frame 0, maps `[8, H/4, W/4, 128]`.
    private func refined(
        _ start: TrackState, features queryFeatures: Tensor, maps: Tensor, isFirst: Bool, trace: Trace?
    ) throws -> TrackState {
        var pyramid = [maps]
        for _ in 1..<Self.levels { pyramid.append(pyramid.last!.averagePooled()) }
        let constants = tables.terms(at: start.positions[0..<1])
        let known = start.known(isFirst: isFirst)
        var positions = start.positions
        var features = queryFeatures.tiled(Self.window)
        trace?.record("query_features", queryFeatures)
        for iteration in 1...Self.iterations {
            let correlations = features.correlations(
                with: pyramid, at: positions, radius: Self.radius,
                scale: 1 / Float(Self.featureWidth).squareRoot())
            let tokens =
                .joined([Self.motion(positions), correlations, features, known]) + constants
            let update = try transformerGraph(tokens) {
                transformer($0, trace: iteration == 1 ? trace : nil)
            }
            positions = positions + update.columns(0..<2)
            let change = featureNorm(update.columns(2..<2 + Self.featureWidth))
            features = featureUpdate(change, activation: .gelu, residual: features)
            guard let trace else { continue }
            trace.recordTokens("corr.iter\(iteration)", correlations)
            trace.recordTokens("input.iter\(iteration)", tokens)
            trace.recordTokens("update.iter\(iteration)", update)
            trace.record("positions.iter\(iteration)", positions * Float(Self.cell))
        }
        return TrackState(positions: positions, logits: visibility(features).reshaped(start.logits.shape))
    }

    /// Displacements from the window's first frame, with their sines and cosines: `[8, N, 2]` to `[8, N, 130]`.
    ///
    /// Arguments reach tens of thousands, so products are rounded to Float32 as in the published code.
    private static func motion(_ positions: Tensor) -> Tensor {
        let width = 2 + 4 * frequencies
        let result = Tensor(positions.shape.dropLast() + [width])
        let perFrame = positions.count / positions.shape[0]
        // Each row of the result is: x, y, the waves of x, the waves of y. `index % 2` is 0 for x and 1 for y.
        let frequencyStep: Float = 1000 / 32
        for index in 0..<positions.count {
            let displacement = positions.pointer[index] - positions.pointer[index % perFrame]
            let target = result.pointer + index / 2 * width
            target[index % 2] = displacement
            let waves = target + 2 + index % 2 * 2 * frequencies
            for wave in 0..<frequencies {
                let angle = displacement * (frequencyStep * Float(wave))
                (waves[2 * wave], waves[2 * wave + 1]) = (sin(angle), cos(angle))
            }
        }
        return withExtendedLifetime(positions) { result }
    }
}

/// What a window hands on to the next.
private struct TrackState {
    /// `[8, N, 2]`, x and y in cells.
    let positions: Tensor
    /// `[8, N]`: logits of the visibility.
    let logits: Tensor

    init(positions: Tensor, logits: Tensor) { (self.positions, self.logits) = (positions, logits) }

    /// The initial guess: all points stay at their query positions (`[N, 2]`, in pixels), and a logit of 10 makes them visible.
    init(queries: Tensor) {
        positions = (queries * (1 / Float(CoTracker.cell))).reshaped([1] + queries.shape).tiled(
            CoTracker.window)
        logits = Tensor([CoTracker.window, queries.shape[0]], filledWith: 10)
    }

    /// Start of the next window: what is known of the shared frames, then its last frame repeated.
    var next: TrackState {
        func moved(_ x: Tensor) -> Tensor {
            .stacked([
                x[CoTracker.step..<CoTracker.window],
                x[CoTracker.window - 1..<CoTracker.window].tiled(CoTracker.step),
            ])
        }
        return TrackState(positions: moved(positions), logits: moved(logits))
    }

    /// `[8, N, 2]`: whether a frame is new in this window, and the logit at its start.
    func known(isFirst: Bool) -> Tensor {
        let points = logits.shape[1]
        let flags = Tensor(logits.shape + [1], filledWith: 1)
        if !isFirst { flags.pointer.update(repeating: 0, count: CoTracker.step * points) }
        return .joined(flags, logits.reshaped(flags.shape))
    }

    var pixels: Tensor { positions * Float(CoTracker.cell) }
}

extension Trace {
    /// Records tokens `[F, N, C]` in the reference's layout `[N, F, C]`.
    func recordTokens(_ name: String, _ tokens: Tensor) { record(name, tokens.transposed([1, 0, 2])) }
}

extension NetworkDescriptor {
    static let coTracker2 = NetworkDescriptor(
        CoTracker.self, title: "CoTracker2 point tracks, 6 iterations", parameters: 51_065_763,
        inputs: [
            NetworkInput("frames", "T×3×H×W, T ≥ 5, RGB 0…255 (or bytes T×H×W×3)"),
            NetworkInput(
                "queries",
                "N×2, x and y in pixels; H and W are then multiples of 4. Default: VBench's 10×10 grid"),
        ],
        outputs: ["tracks", "visibility"], published: CoTrackerConfig()
    ) { config, weights, inputs, trace in
        let frames = try inputs.requiredFrames("frames")
        let queries = try inputs.real("queries", "N×2")
        guard queries?.width ?? 2 == 2 else {
            throw inputs.refusal("queries as N×2", found: "\(queries!.shape)")
        }
        let network = try CoTracker.load(config, from: weights)
        let tracks =
            try queries.map { try network(frames, queries: $0, trace: trace) }
            ?? network.gridTracks(frames.shape[0], trace: trace) { frames[$0..<$0 + 1] }
        return ["tracks": tracks.positions, "visibility": tracks.visibility]
    }
}
