import Checkpoints
import Foundation
import Media
import Networks
import TestSupport
import Tensor
import Testing

@Suite(.slow) struct CoTrackerTests {
    /// The complete feature network with a small transformer.
    private static let reduced: CoTrackerConfig = {
        var config = CoTrackerConfig()
        (config.width, config.heads, config.depth, config.virtualPoints) = (96, 2, 2, 8)
        return config
    }()

    private static func expect(
        _ name: String, _ actual: Tensor, _ golden: GoldenFile, _ tolerance: Float,
        location: SourceLocation = #_sourceLocation
    ) {
        let closeness = Closeness(name, actual, golden.tensor(name), tolerance: tolerance)
        print(closeness)
        #expect(closeness.holds, "\(closeness)", sourceLocation: location)
    }

    /// Entries of the first axis.
    private static func picked(_ tensor: Tensor, _ entries: [Int]) -> Tensor {
        .stacked(entries.map { tensor[$0..<$0 + 1] })
    }

    private static func inputs(_ golden: GoldenFile) throws -> NamedTensors {
        let frames = golden.tensor("frames")
        return try NamedTensors([
            "frames": .integer(shape: frames.shape, values: frames.values.map { Int64($0) }),
            "queries": .real(golden.tensor("queries")),
        ])
    }

    @Test(.needsThirdPartyFiles) func theCompleteNetworkMatchesItsGolden() throws {
        let golden = try GoldenFile(shared: "parity/cotracker2/full.safetensors")
        let outputs = try NetworkRegistry.network("cotracker2").extract(
            weights: CoTrackerWeights(visibility: -0.5), inputs: Self.inputs(golden), trace: true)
        func output(_ name: String) throws -> Tensor { try #require(outputs[name], "\(name)") }
        for (name, channels, tolerance) in [("fnet.layer1", 4, 7e-5), ("fnet.layer4", 8, 2e-4)] {
            let maps = try output(name)
            Self.expect(name, maps.reshaped(Array(maps.shape[1...]))[0..<channels], golden, Float(tolerance))
        }
        let maps = try [0, 5].map { try output("fmap\($0)").corner([1, 8, 24, 32]) }
        Self.expect("fmap", .stacked(maps), golden, 2e-4)
        Self.expect("query_features", try output("query_features").reshaped([16, 128]), golden, 2e-4)
        let points = [0, 5, 15]
        for (iteration, waves, update) in [(1, 2e-4, 9e-6), (2, 2e-2, 3e-5)] {
            let name = "input.iter\(iteration)"
            let (actual, expected) = (Self.picked(try output(name), points), golden.tensor(name))
            for (columns, tolerance) in [(0..<2, 2e-4), (2..<130, waves), (130..<456, 2e-4)] {
                let closeness = Closeness(
                    "\(name) \(columns)", actual.columns(columns), expected.columns(columns),
                    tolerance: Float(tolerance))
                #expect(closeness.holds, "\(closeness)")
            }
            for (name, tolerance) in [("corr.iter\(iteration)", 2e-4), ("update.iter\(iteration)", update)] {
                Self.expect(name, Self.picked(try output(name), points), golden, Float(tolerance))
            }
        }
        let tokens = try output("tokens").columns(0..<64)
        Self.expect("tokens", Self.picked(tokens, [0, 5]), golden, 9e-5)
        let time = Self.picked(try output("time0").columns(0..<64), [0, 5])
        let virtual = try output("virtual_time0").columns(0..<64)[0..<1]
        Self.expect("time0", .stacked([time, virtual]), golden, 8e-5)
        for (name, points, tolerance) in [
            ("virtual2point0", [0, 1], 2e-5), ("virtual0", [0, 1], 3e-5), ("point2virtual0", [0, 5], 8e-5),
            ("point2virtual5", [0, 5], 2e-4),
        ] {
            let frames = Self.picked(try output(name).columns(0..<64), [0, 7]).transposed([1, 0, 2])
            Self.expect(name, Self.picked(frames, points).transposed([1, 0, 2]), golden, Float(tolerance))
        }
        let positions = try (1...6).map { try output("positions.iter\($0)") }
        Self.expect(
            "positions.iterations", Tensor.stacked(positions).reshaped([6, 8, 16, 2]), golden, 6e-4)
        Self.expect("window1.logits", try output("window1.logits"), golden, 9e-5)
        Self.expect("tracks", try output("tracks"), golden, 6e-4)
        Self.expect("visibility", try output("visibility"), golden, 6e-6)
    }

    @Test(.needsThirdPartyFiles) func windowsHandOverWhatTheyFound() throws {
        let golden = try GoldenFile(shared: "parity/cotracker2/sliding.safetensors")
        let outputs = try NetworkRegistry.network("cotracker2").extract(
            configJSON: JSONEncoder().encode(Self.reduced), weights: CoTrackerWeights(visibility: 0.5),
            inputs: Self.inputs(golden), trace: true)
        let tolerances: KeyValuePairs<String, Float> = [
            "window1.positions": 3e-4, "window1.logits": 5e-5, "window2.start": 2e-4,
            "window2.start_logits": 5e-5, "window2.positions": 7e-4, "window2.logits": 1e-4,
            "window3.start": 7e-4, "window3.start_logits": 1e-4, "window3.positions": 4e-3,
            "window3.logits": 5e-4, "tracks": 1e-3, "visibility": 3e-5,
        ]
        for (name, tolerance) in tolerances {
            Self.expect(name, try #require(outputs[name]), golden, tolerance)
        }
        Self.expect("queries", CoTracker.grid(side: 3, height: 128, width: 96), golden, 2e-4)
    }

    @Test(.needsThirdPartyFiles) func aClipIsTrackedAndLabelledAsByVBench() throws {
        let golden = try GoldenFile(shared: "parity/cotracker2/clip.safetensors")
        let video = try VideoReader(path: SharedParity.path("data/consisti2v_samples/05.mp4"))
        let rows = Padding2D(top: 38, left: 0, bottom: 38, right: 0)
        let frames = try (0..<5).map { _ in
            let image = try #require(try video.nextFrame()?.image)
            return image.tensor.reshaped([1, image.height, image.width, 3]).cropped(rows)
        }
        let resized = frames[0].resizedAligningCorners(height: 384, width: 512)
        let green = resized.columns(1..<2).reshaped([384, 512])[0..<32]
        Self.expect("resized.green_rows32", green, golden, 5e-3)
        Self.expect("queries", CoTracker.grid(side: 10, height: 384, width: 512), golden, 6e-4)
        let network = try CoTracker.load(Self.reduced, from: CoTrackerWeights(visibility: 0.5))
        let tracks = try network.gridTracks(5) { frames[$0] }
        Self.expect("tracks", tracks.positions, golden, 8e-4)
        let visibility = Closeness(
            "visibility", tracks.visibility[1..<5], golden.tensor("visibility")[1..<5], tolerance: 6e-5)
        #expect(visibility.holds, "\(visibility)")
        let visible = golden.tensor("visible").values.map { $0 == 1 }
        #expect(tracks.visibility.values.map { $0 > 0.9 } == visible)
        let motion = CameraMotion(
            from: tracks.positions[0..<1].reshaped([100, 2]), to: tracks.positions[4..<5].reshaped([100, 2]),
            height: 180, width: 256)
        #expect(motion.displacements == [SIMD2(0, -2), SIMD2(-1, -4), SIMD2(0, -3), SIMD2(1, -3)])
        #expect(motion.movements == [.tiltDown])
    }

    @Test func videosThatAreTooShortOrOddlySizedAreRefused() throws {
        let network = try CoTracker.load(Self.reduced, from: SyntheticWeights())
        let queries = CoTracker.grid(side: 2, height: 32, width: 32)
        #expect {
            try network(Tensor([4, 32, 32, 3], filledWith: 0), queries: queries)
        } throws: {
            "\($0)".contains("at least 5 frames")
        }
        #expect {
            try network(Tensor([5, 32, 34, 3], filledWith: 0), queries: queries)
        } throws: {
            "\($0)".contains("multiples of 4")
        }
    }

    @Test func stateDictHasThePublishedNamesShapesAndCount() throws {
        let table = try KeyTable(Parity.path("keys/cotracker2.json"))
        #expect(try NetworkRegistry.network("cotracker2").parameters == table.parameterCount)
        _ = try CoTracker.load(CoTrackerConfig(), from: table)
    }
}

@Suite(.slow) struct CameraMotionTests {
    @Test func pointsThatMoveApartAreAZoom() {
        let first = CoTracker.grid(side: 10, height: 256, width: 256)
        let last = first.mapped { 1.04 * ($0 - 128) + 128 }
        #expect(CameraMotion(from: first, to: last, height: 256, width: 256).movements == [.zoomIn])
        #expect(CameraMotion(from: last, to: first, height: 256, width: 256).movements == [.zoomOut])
        #expect(CameraMotion(from: first, to: first, height: 256, width: 256).movements == [.still])
    }
}
