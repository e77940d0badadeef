import Checkpoints
import Foundation
import Media
import Networks
import Tensor

/// The part of VBench-Long's two consistencies that compares the first frames of a video's clips.
///
/// With the consistency a of those frames and a mapping table T, a clip of consistency w has the value `w / 2 + T(a) / 2`. It
/// keeps w if T(a) is 0, or if it is the only clip.
package struct AcrossClips: Sendable {
    /// Features of the clips' first frames.
    private let starts: FeatureKey
    private let table: FeatureKey
    let extractors: [ExtractorRegistration]

    var features: [FeatureKey] { [starts, table] }

    /// The part with the consistency within each clip.
    static let withinPart = "within"

    static let byDimension = [
        "subject_consistency": AcrossClips(.dinov2Frame, table: .subjectTable, network: [.dinov2]),
        // `i2v_background` registers DreamSim.
        "background_consistency": AcrossClips(.dreamSimFrame, table: .backgroundTable, network: []),
    ]

    private init(_ frames: FeatureKey, table: FeatureKey, network: [ExtractorRegistration]) {
        starts = frames.of(.clipStarts(seconds: VBenchDimension.usualClipSeconds))
        self.table = table
        extractors = network + [.mappingTable(table)]
    }

    func score(of video: ClipFeatures, within: [Double]) throws -> VideoScore {
        let frames = PackedFeatures.unpack(try video.frames(starts))[0]
        return Self.fused(
            within: within, across: frames.rows > 1 ? FrameConsistency(frames).score.value : nil,
            table: MappingTable(try video.frames(table)))
    }

    /// Parts: `clips`, `within`, and for several clips `across` and `mapped_across`.
    ///
    /// - Parameter across: nil for a single clip.
    package static func fused(within: [Double], across: Double?, table: MappingTable) -> VideoScore {
        let mapped = across.map { table($0) } ?? 0
        let clips = mapped == 0 ? within : within.map { $0 / 2 + mapped / 2 }
        var score = VideoScore.mean(of: clips, part: LongVariant.clipsPart)
        score.parts[withinPart] = within
        if let across {
            score.parts["across"] = [across]
            score.parts["mapped_across"] = [mapped]
        }
        return score
    }
}

/// A function that interpolates linearly between points, and is constant outside them.
package struct MappingTable: Sendable {
    private struct Point {
        let input: Double
        let output: Double
    }

    private let points: [Point]

    /// What takes the place of VBench's tables with demo and random weights.
    static let identity = MappingTable(Tensor([2, 2], [0, 0, 1, 1]))

    /// Reads lines such as `0.01: 0.6558`.
    ///
    /// - Throws: `CheckpointError.malformed` for other lines, and unless the inputs rise.
    package init(_ file: DataFile) throws {
        var points: [Point] = []
        for line in (file.text ?? "").split(whereSeparator: \.isNewline) {
            let numbers = line.split(separator: ":").map { Double($0.trimmingCharacters(in: .whitespaces)) }
            guard numbers.count == 2, let input = numbers[0], let output = numbers[1],
                (0...1).contains(input), (0...1).contains(output),
                points.last.map({ input > $0.input }) ?? true
            else {
                throw file.malformed(expected: "lines such as “0.01: 0.6558” in rising order", found: line)
            }
            points.append(Point(input: input, output: output))
        }
        guard !points.isEmpty else { throw file.malformed(expected: "a mapping table", found: "") }
        self.points = points
    }

    /// - Parameter rows: `[N, 2]`.
    init(_ rows: Tensor) {
        let values = rows.doubles
        points = (0..<rows.rows).map { Point(input: values[2 * $0], output: values[2 * $0 + 1]) }
    }

    var rows: Tensor { Tensor([points.count, 2], points.flatMap { [Float($0.input), Float($0.output)] }) }

    package func callAsFunction(_ input: Double) -> Double {
        guard let next = points.firstIndex(where: { $0.input > input }) else {
            return points[points.count - 1].output
        }
        guard next > 0 else { return points[0].output }
        let low = points[next - 1]
        let high = points[next]
        return low.output + (high.output - low.output) * (input - low.input) / (high.input - low.input)
    }
}

extension FeatureKey {
    /// DINOv2 class tokens of frames as VBench-Long prepares them, `[F, D]`.
    package static let dinov2Frame = FeatureKey(extractor: DINOv2.name, preprocessing: "bicubic_centre")
    /// The points of VBench-Long's mapping tables, the same for every video, `[101, 2]`.
    static let subjectTable = FeatureKey(extractor: "vbench_subject_table", preprocessing: "points")
    static let backgroundTable = FeatureKey(extractor: "vbench_background_table", preprocessing: "points")
}

extension ExtractorRegistration {
    static let dinov2 = ExtractorRegistration(
        DINOv2.name, frames: [.dinov2Frame], operations: .frames(44e9), published: DINOConfig.version2,
        demo: .demo
    ) { config, weights, _, onForward in
        let network = try DINOv2.load(config, from: weights).transformer
        // The position table is that of 518 pixels, but VBench gives the network 224.
        let prepare = Preprocessing.i2vDinoFrame(side: min(config.imageSize, 224))
        return NetworkFeatures([.dinov2Frame: prepare], onForward) { try network($0) }
    }

    fileprivate static func mappingTable(_ key: FeatureKey) -> ExtractorRegistration {
        ExtractorRegistration(dataFile: key.extractor, frames: [key]) { file in
            let rows = (try file.map(MappingTable.init) ?? .identity).rows
            return NetworkFeatures { _, _ in ConstantFeatures([key: rows]) }
        }
    }
}

/// Features that do not depend on the frames.
final class ConstantFeatures: FeatureAccumulator {
    private let features: [FeatureKey: Tensor]

    init(_ features: [FeatureKey: Tensor]) { self.features = features }

    func append(_ frames: [RGBImage]) {}

    func finish() -> [FeatureKey: Tensor] { features }
}
