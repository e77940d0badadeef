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

/// Finds the videos of a run that have identical frames. The rest of this file gives a report the run's deviations from
/// published protocols, the published tables, and the costs.
extension StoredRun {
    /// Notes that name finished videos with the same frames, as when two seeds or models give one result, or a file was copied.
    /// Each of them still counts as a video.
    var equalVideos: [Note] {
        get throws {
            let groups = try groupsOfEqualVideos()
            let lines = groups.map { $0.map(named) }.sorted { $0[0] < $1[0] }.map {
                names in
                let shown = names.prefix(5).joined(separator: ", ") + (names.count > 5 ? ", …" : "")
                return "\(names.count) videos have the same frames but are all counted: \(shown)"
            }
            let rest = lines.count - Self.toldGroups
            let texts =
                lines.prefix(Self.toldGroups)
                + (rest > 0 ? ["…, and \(CountText.text(rest, "more such group"))"] : [])
            let variants = variants(of: groups.flatMap(\.self))
            return texts.map {
                .changing(
                    nil, of: variants, $0, brief: "some videos have the same frames but are all counted")
            }
        }
    }

    /// Returns the groups of videos that have the same frames.
    ///
    /// Such videos have the same scores, to the last bit. Among thousands, other videos do so by chance, but the parts of their
    /// scores differ. So only files that are nearly certain to be equal are opened.
    private func groupsOfEqualVideos() throws -> [[RunVideo]] {
        let metrics = plan.metrics.filter {
            (try? MetricRegistry.metric($0.id).descriptor.inputs.isEmpty) == true
        }
        let ids = Set(metrics.map(\.id))
        func values(_ video: RunVideo) -> [Double] {
            (scores[video.id] ?? []).filter { $0.status == .finished && ids.contains($0.metric) }
                .sorted { $0.metric < $1.metric }.compactMap(\.value)
        }
        let candidates = runVideos.filter { $0.file != nil }.grouped { video -> AnyHashable in
            // Whole numbers, such as those of clips that stand still, tell nothing.
            let values = values(video)
            return values.contains { $0 != $0.rounded() }
                ? AnyHashable(values) : AnyHashable(video.file?.sha256)
        }
        var groups: [[RunVideo]] = []
        for alike in candidates where alike.count > 1 {
            // One copy of a file stands for all, because other runs may have scored the rest.
            var parts: [String?: String] = [:]
            for video in alike.uniqued(by: \.file?.sha256) {
                parts[video.file?.sha256] = try store.parts(of: metrics, video: video.id, run: record.id)
            }
            for likely in alike.grouped(by: { parts[$0.file?.sha256] }) {
                groups.append([likely[0]] + likely.dropFirst().filter { haveSameFrames(likely[0], $0) })
            }
        }
        return groups.filter { $0.count > 1 }
    }

    private static let toldGroups = 3

    /// Returns a video's name for messages: its sample, or `VARIANT/SAMPLE` if there are several variants.
    private func named(_ video: RunVideo) -> String {
        plan.variants.count > 1 ? "\(plan.variants[video.variantIndex].id)/\(video.sample)" : video.sample
    }

    private func haveSameFrames(_ one: RunVideo, _ other: RunVideo) -> Bool {
        guard let one = one.file, let other = other.file else { return false }
        // Files that are gone by now are told apart by their bytes alone.
        return one.sha256 == other.sha256
            || (try? VideoReader.haveSameFrames(store.absolute(one.path), store.absolute(other.path))) == true
    }
}

extension StoredRun {
    /// The differences that a reader has to know when comparing with published numbers.
    var deviations: [String] {
        var found: [String] = []
        if isGenerating, !plan.encodesLosslessly {
            found.append(
                "Scores are computed from the stored files (\(plan.encoding)), not from the sampler's "
                    + "pixels.")
        }
        let scoring = plan.scoringArithmeticText
        if isGenerating, plan.arithmetic != scoring {
            let others = plan.variants.compactMap { variant in
                variant.arithmetic.map { "\(variant.title) in \($0)" }
            }
            let exceptions = others.isEmpty ? "" : " (\(others.joined(separator: ", ")))"
            found.append(
                "Videos were generated in \(plan.arithmetic)\(exceptions), metrics computed in \(scoring).")
        } else if scoring != "fp32" {
            found.append("Networks ran in \(scoring) instead of fp32.")
        }
        if let asked = plan.prescribed {
            found.append(
                "The test set asks for videos of \(asked.text); the generated ones are "
                    + "\(plan.testSet.settings.text), so their numbers are not comparable with published ones."
            )
        }
        if let mixture = engines.mixture { found.append(mixture) }
        if let source = plan.promptSource {
            found.append("The manifest has no prompts; its “\(source)” column is used instead.")
        }
        return found
    }
}

/// Describes the size, length and frame rate of a video file.
extension TestSetProtocol {
    init(_ file: VideoFile) {
        self.init(
            frames: file.frames, width: file.width, height: file.height, framesPerSecond: file.framesPerSecond
        )
    }

    fileprivate var text: String {
        "\(width)×\(height), \(frames) frames, \(String(format: "%g", framesPerSecond)) fps"
    }
}

extension [EngineRecord] {
    /// Lists the program versions of these records. Returns `version` if there are no records.
    package func codes(orElse version: String) -> String {
        isEmpty ? version : Set(map(\.code)).sorted().joined(separator: ", ")
    }

    /// A warning that the values were computed with different program versions or CPU kernels. It is nil if they were not.
    package var mixture: String? {
        // Version 0.1.0 did not record its kernels.
        let kernels = Set(flatMap { $0.kernels.split(separator: "+").map(String.init) }).sorted()
        let codes = Set(map(\.code)).sorted()
        var parts: [String] = []
        if codes.count > 1 { parts.append("versions of i2vbench (\(codes.joined(separator: "; ")))") }
        if kernels.count > 1 { parts.append("CPU kernels (\(kernels.joined(separator: ", ")))") }
        guard !parts.isEmpty else { return nil }
        return
            "Values were computed with different \(parts.joined(separator: " and ")), which can change "
            + "the last digits."
            + (kernels.count > 1 ? " \(KernelTier.variable) chooses the kernels." : "")
    }
}

extension StoredRun {
    /// Tables of papers that belong beside this run.
    ///
    /// - Parameter all: every table with a metric of the run, instead of only the ablation and the leaderboard of the run's own test set.
    func published(all: Bool) -> PublishedResults? {
        guard plan.hashed.stopping == nil, !plan.variants.contains(where: \.hasFastSampler) else {
            return nil
        }
        guard all || plan.hashed.reportSettings?.omitsPublished != true else { return nil }
        var tables: [String] = []
        let ablation = PublishedResults.TableID.ablation
        // The tables are read only if they may be needed.
        var isOnPapersTestSet: Bool {
            PublishedResults.bundled.table(ablation)?.testSets.contains(plan.testSet.id) == true
        }
        if plan.variants.count(where: { $0.paperRow != nil }) > 1, all || isOnPapersTestSet {
            tables.append(ablation)
        }
        if plan.testSet.id == PublishedResults.TableID.vbenchTestSet {
            tables.append(PublishedResults.TableID.vbenchI2V)
        }
        if all {
            let measured = Set(plan.metrics.filter { $0.unavailable == nil }.map(\.id))
            tables += PublishedResults.bundled.relevant(toTestSet: plan.testSet.id, metrics: measured)
        }
        // That table is of image-to-video generation, on the same dataset and with the same metrics.
        if plan.variants.allSatisfy(\.isTextToVideo) {
            tables.removeAll { $0 == PublishedResults.TableID.study }
        }
        return tables.isEmpty ? nil : PublishedResults.bundled.selecting(tables)
    }
}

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

/// The time that a model takes for a video once it is warm.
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
        let later = timed.filter { loading[$0] == 0 }
        let sorted = (later.isEmpty ? timed : later).compactMap { seconds[$0] }.sorted()
        guard !sorted.isEmpty else { return mean }

        var warm = mean
        warm.seconds = sorted[(sorted.count - 1) / 2]
        return warm
    }
}
