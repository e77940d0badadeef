import Benchmarks
import Checkpoints
import DemoClips
import Foundation
import Generators
import Harness
import Hashing
import Media
import Networks
import Statistics
import Tensor

/// Checks the videos of a generator on the demo clips, with the demo weights of the metrics.
///
/// The demo clips are drawn by a renderer, which knows the true motion of every pixel. The generator animates their first frames.
/// Its videos get FVD and FID, and their motion is compared with the true one. For scale, the same is done for the real clips and
/// for three sets that are wrong on purpose.
package struct GeneratorValidation {
    private enum Comparison: String, CaseIterable {
        case real = "real clips"
        case generated
        case copies = "first frame repeated"
        case shuffled = "generated, frames shuffled"
        case noise = "noise after the first frame"
    }

    package static let generatorMetrics = ["fvd@i3d-tats", "fid@inception-2015"]

    private let locator: WeightLocator
    private let clips: [DemoClip]
    private let scoring: MetricValidation

    package init(locator: WeightLocator, testSetRegistry: TestSetRegistry, clipsPerCategory: Int = 4) throws {
        let demo = try DemoValidationClips(
            testSetRegistry: testSetRegistry, clipsPerCategory: clipsPerCategory)
        self.locator = locator
        clips = demo.clips
        scoring = MetricValidation(demo, weights: .demo, locator: locator)
    }

    /// Number of videos that `table` generates or scores.
    package var generatedCount: Int { clips.count }

    /// Generates videos from the clips' first frames and captions, and compares them with sets that are wrong in
    /// known ways.
    ///
    /// Metrics compare every set with other clips of the test split. Seeds are those of a run with seed 0.
    ///
    /// - Parameter progress: called with the number of generated videos.
    package func table(
        _ generator: any VideoGenerator, progress: (Int) -> Void = { _ in }
    ) throws -> GeneratorTable {
        let generated = try clips.enumerated().map { index, clip in
            let video = try generator.generate(
                GenerationRequest(
                    firstFrame: clip.frame(0), prompt: clip.caption,
                    seed: SampleSeed.derive(planSeed: 0, sampleID: clip.id))
            ) { _, _ in }
            progress(index + 1)
            return video.frames
        }
        let metrics = try Self.generatorMetrics.map { try MetricRegistry.metric($0) }
        let features = try ValidationFeatures(of: scoring.clips, for: metrics, extractors: scoring.extractors)
        let reference = try scoring.referenceSet(for: metrics, originals: features.originals)
        let raft = try RAFT.load(.demo, from: locator.weights(for: RAFT.name, .demo))
        let directions = try clips.indices.map { index in
            var flows = PairFlows(network: raft)
            return try Comparison.allCases.map {
                try FlowDirection(frames($0, index, generated[index]), clip: clips[index], flows: &flows)
            }
        }
        let rows = try Comparison.allCases.enumerated().map { position, comparison in
            let videos = clips.indices.map { frames(comparison, $0, generated[$0]) }
            let scored = try clips.indices.map {
                try features.features(ofClip: $0, frames: videos[$0], textIndex: $0, for: metrics)
            }
            let checks = zip(videos, clips).map { MotionCheck($0, clip: $1) }
            let flows = directions.map { $0[position] }
            return GeneratorTable.Row(
                name: comparison.rawValue, values: try scoring.values(of: metrics, scored, reference),
                goingRight: checks.filter(\.goesTheRightWay).count,
                moving: checks.filter(\.movesAsItShould).count,
                rightByFlow: flows.filter(\.isRight).count,
                surelyByFlow: flows.filter(\.isSure).count)
        }
        let weights = try metrics.map { ($0.descriptor.id, Provenance.worst(try scoring.weights(of: $0))) }
        return GeneratorTable(
            metrics: Self.generatorMetrics,
            weights: Dictionary(uniqueKeysWithValues: weights).compactMapValues(\.self),
            videos: clips.count, referenceClips: reference.count, rows: rows)
    }

    private func frames(_ comparison: Comparison, _ index: Int, _ generated: [RGBImage]) -> [RGBImage] {
        let first = generated[0]
        switch comparison {
        case .real: return scoring.clips[index].frames
        case .generated: return generated
        case .copies: return Array(repeating: first, count: generated.count)
        case .shuffled:
            return ClipCorruption.shuffle.applied(to: generated, degree: 1, other: [], seed: UInt64(index))
        case .noise:
            return [first]
                + generated.indices.dropFirst().map { frame in
                    .uniformNoise(
                        width: first.width, height: first.height,
                        seed: UInt64(index * generated.count + frame))
                }
        }
    }
}

/// A network's flow between frames. A pair that recurs, as in a static video, is computed once.
struct PairFlows {
    private let network: RAFT
    private var known: [[RGBImage]: [Float]] = [:]

    init(network: RAFT) { self.network = network }

    /// Shapes: `[H, W, 2]`.
    mutating func flow(from now: RGBImage, to next: RGBImage) throws -> [Float] {
        if let flow = known[[now, next]] { return flow }
        func tensor(_ image: RGBImage) -> Tensor { image.tensor.reshaped([1, image.height, image.width, 3]) }
        let flow = try network(from: tensor(now), to: tensor(next)).fine.values
        known[[now, next]] = flow
        return flow
    }
}

/// Whether a network's flow of a video goes, on the whole, where the renderer moves things.
///
/// Let u be the network's flow from one frame to the next, and v the true flow. The sums run over the pixels that really move by
/// at least half a pixel and stay visible.
///
/// - `along = Σ u·v / Σ v·v` is the fraction of the true motion that the video shows: 1 if they agree, negative if it is
///   reversed.
/// - `across = Σ u×v / Σ v·v` is the motion at a right angle to it.
///
/// Both are averaged over the frames, so that mere flicker cancels out.
struct FlowDirection {
    /// The statistics over the steps from each frame to the next in which anything moves. They are nil if nothing ever does.
    let along: Summary?
    let across: Summary?

    /// Whether the mean flow is within 45° of the right direction, however small it is.
    var isRight: Bool {
        guard let along, let across else { return false }
        return along.mean > 0 && abs(across.mean) <= along.mean
    }

    /// Whether the mean is also at least two standard errors above 0, which noise seldom is, and a twentieth of the right
    /// speed. In static videos, whose frames all have the same error, the demo's RAFT sees up to 3 %.
    var isSure: Bool {
        guard isRight, let along else { return false }
        let standardError = (along.standardDeviation ?? 0) / Double(along.count).squareRoot()
        return along.mean >= 0.05 && along.mean >= 2 * standardError
    }

    init(_ frames: [RGBImage], clip: DemoClip, flows: inout PairFlows) throws {
        let steps = try zip(frames, frames.dropFirst()).enumerated().compactMap { index, neighbours in
            let (frame, next) = neighbours
            return Self.step(seen: try flows.flow(from: frame, to: next), truth: clip.flow(from: index))
        }
        along = Summary(steps.map(\.along))
        across = Summary(steps.map(\.across))
    }

    private static func step(seen: [Float], truth: OpticalFlow) -> (along: Double, across: Double)? {
        var along = 0.0
        var across = 0.0
        var squaredTrueMotion = 0.0
        truth.forEachMovingPixel { pixel, dx, dy in
            let x = Double(seen[pixel * 2])
            let y = Double(seen[pixel * 2 + 1])
            along += dx * x + dy * y
            across += dx * y - dy * x
            squaredTrueMotion += dx * dx + dy * dy
        }
        return squaredTrueMotion > 0 ? (along / squaredTrueMotion, across / squaredTrueMotion) : nil
    }

}

/// Values of set metrics for a generator's videos, beside sets that are wrong in known ways.
package struct GeneratorTable: Sendable, Codable {
    /// One set of videos, all from the same first frames.
    package struct Row: Sendable, Codable {
        package let name: String
        package let values: [String: Double]
        /// Number of videos that move in the correct direction, according to the renderer's flow.
        package let goingRight: Int
        /// Number of these that fit the renderer's flow better than a static video would.
        package let moving: Int
        /// Number of videos whose direction RAFT confirms.
        package let rightByFlow: Int
        /// Number of these that RAFT confirms with high confidence.
        package let surelyByFlow: Int
    }

    package let metrics: [String]
    package let weights: [String: Provenance]
    package let videos: Int
    package let referenceClips: Int
    package let rows: [Row]

    package var markdown: String {
        let head =
            ["videos"] + metrics.map { "`\($0)`\(weights[$0] == .synthetic ? " †" : " ‡")" }
            + ["correct direction", "appearance kept", "confirmed by RAFT ‡", "with high confidence"]
        let body = rows.map { row in
            [row.name] + metrics.map { String(format: "%.4g", row.values[$0] ?? .nan) }
                + [row.goingRight, row.moving, row.rightByFlow, row.surelyByFlow].map { "\($0) of \(videos)" }
        }
        let rule = ["---"] + head.dropFirst().map { _ in "---:" }
        return ValidationTable.markdown([head, rule] + body)
    }
}
