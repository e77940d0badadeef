import Analysis
import Benchmarks
import Checkpoints
import Foundation
import Media
import Metrics
import Planning
import Store
import StoredWork
import Tensor

/// Reads the time and memory that generating and scoring took, for the report's tables of costs.
///
/// The database has the seconds of each stage for each video. A stage is named like `generate`, and a part of it like
/// `generate.denoise`.
extension StoredRun {
    private static let generation = "generate"
    private static let scoring = ["score", "decode", "extract"]
    /// Stages of a generation in the order in which they follow each other; others come after them.
    private static let order = [
        "first_frame", "encode", "text", "load", "denoise", "decode", "write", "wait",
    ]

    /// The time and memory that each generated variant needed for a video.
    var costs: [ReportContent.Cost] {
        get throws {
            var times = WarmTimes(store)
            return try plan.variants.enumerated().compactMap { index, variant in
                guard variant.kind == .generated else { return nil }
                let videoIDs = runVideos.filter { $0.variantIndex == index }.map(\.id)
                let stages = try store.stages(run: record.id, variantIndex: index).map {
                    try times.withoutWarmUp($0, of: videoIDs)
                }
                // The time of the whole generation is missing if no video could be timed apart from loading the model.
                let whole = stages.first { $0.stage == Self.generation }
                let prefix = Self.generation + "."
                let parts = stages.filter { $0.stage.hasPrefix(prefix) }.map { stage in
                    var part = stage
                    part.stage.removeFirst(prefix.count)
                    return part
                }
                guard let videos = whole?.videos ?? parts.first?.videos else { return nil }
                return ReportContent.Cost(
                    variantID: variant.id, videos: videos, secondsPerVideo: whole?.seconds,
                    peakMemory: whole?.peakMemory.map(Int64.init), flopsPerForward: whole?.flops,
                    profiledFlopsPerForward: whole?.profiledFlops,
                    stages: Self.sorted(parts, by: Self.order.firstIndex(of:)))
            }
        }
    }

    /// The time of scoring over the videos of all variants: in total, then by network. Metrics share features and take almost
    /// no time themselves.
    var scoringStages: [Timing] {
        get throws {
            func rank(_ stage: String) -> Int? {
                Self.scoring.firstIndex { stage == $0 || stage.hasPrefix($0 + ".") }
            }
            return Self.sorted(
                try store.stages(run: record.id).filter { rank($0.stage) != nil }, by: rank)
        }
    }

    private static func sorted(_ stages: [Timing], by rank: (String) -> Int?) -> [Timing] {
        stages.sorted { (rank($0.stage) ?? .max, $0.stage) < (rank($1.stage) ?? .max, $1.stage) }
    }
}

/// Finds the time that a model takes for a video once it is warm, that is, loaded and compiled.
private struct WarmTimes {
    private let store: Store
    /// The seconds that have been read so far, by stage and by the id of the video.
    private var known: [String: [Int64: Double]] = [:]

    /// The stages that are not the model's own time. They are reported as means, not as medians.
    private static let overhead = ["generate.load", "generate.wait", "generate.write"]

    init(_ store: Store) { self.store = store }

    private mutating func seconds(of stage: String) throws -> [Int64: Double] {
        let seconds = try known[stage] ?? store.seconds(ofStage: stage)
        known[stage] = seconds
        return seconds
    }

    /// Leaves out the videos for which a model was loaded, and takes the median, because it may compile again for new settings.
    mutating func withoutWarmUp(_ mean: Timing, of videos: [Int64]) throws -> Timing {
        guard mean.stage.hasPrefix("generate"), !Self.overhead.contains(mean.stage) else { return mean }
        let seconds = try seconds(of: mean.stage)
        let loading = try self.seconds(of: "generate.load")
        // Versions that recorded no waiting included the overhead, which the store has subtracted from the mean.
        let waiting = try self.seconds(of: "generate.wait")
        let timed = videos.filter { seconds[$0] != nil && waiting[$0] != nil }
        let videosAfterLoading = timed.filter { loading[$0] == 0 }
        let sorted = (videosAfterLoading.isEmpty ? timed : videosAfterLoading).compactMap { seconds[$0] }
            .sorted()
        guard !sorted.isEmpty else { return mean }

        var warm = mean
        warm.seconds = sorted[(sorted.count - 1) / 2]
        return warm
    }
}
