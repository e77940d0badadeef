import Analysis
import Checkpoints
import Foundation
import Generators
import Media
import Metrics
import Planning
import Statistics
import Store
import StoredWork
import Workers

/// Traces numbers of a run back to their videos, weights and code.
///
/// This is the work of `i2vbench explain`. It finds the videos behind the number, computes the number again from their stored
/// scores or features, and says whether the two agree. A “set” is all videos of one variant, for which a distribution metric such
/// as FVD gives a single value.
public struct CellExplainer {
    private let run: StoredRun
    private let report: Report
    /// The distribution metrics that can be computed again.
    private let sets: [any SetMetric]

    /// Reads a run from a database.
    ///
    /// - Throws: `StoreError.noSuchRun`, `RunnerError.damagedPlan`.
    public init(store: Store, run: Int64) throws {
        try self.init(store: store, run: run, sets: MetricRegistry.sets + MetricRegistry.standIns)
    }

    package init(store: Store, run: Int64, sets: [any SetMetric]) throws {
        self.run = try StoredRun(store: store, run: run)
        report = try Report(try self.run.content())
        self.sets = sets
    }

    /// The explanation of a number: a measured value, a total of several, or a value from a paper.
    public enum Answer: Sendable {
        case measured(CellExplanation)
        case total(TotalExplanation)
        case published(PublishedCell)
    }

    /// Explains a number, or one for each metric of a group such as `vbench`.
    ///
    /// It throws the same errors as `explain`.
    public func explainAll(_ address: CellAddress, checksFiles: Bool = false) throws -> [Answer] {
        try address.cells(in: report.content).map { try explain($0, checksFiles: checksFiles) }
    }

    /// Explains the number at an address. With `checksFiles`, the videos' files are read and their hashes compared with the
    /// database's.
    ///
    /// - Throws: `RunnerError.unknown` for a cell that the report does not have.
    public func explain(_ address: CellAddress, checksFiles: Bool = false) throws -> Answer {
        let meaning = try address.meaning(in: report.content)
        switch meaning {
        case .published(let table, let row, let column):
            return .published(try PublishedCell(table: table, row: row, column: column))
        case .total(let variantID, let part):
            return .total(TotalExplanation(part, of: variantID, report))
        case .mean(let variantID, let metric, let category):
            let common = report.aggregates.common[metric]
            let videos = try videos(variantID, metric, checksFiles) {
                (category == nil || $0.category == category)
                    && common?.includes($0, category: category) != false
            }
            let name =
                category.map { "categories:\(variantID)/\(metric)/\($0)" } ?? "summary:\(variantID)/\(metric)"
            return .measured(
                try explanation(
                    variantID, metric, address: name, category: category,
                    isLimitedToCommonSamples: common?.limits(variantID) == true,
                    videos))
        case .video(let variantID, let metric, let sample, let seed):
            let videos = try videos(variantID, metric, checksFiles) { $0.sample == sample && $0.seed == seed }
            let seedText = seed.map { "/\($0)" } ?? ""
            var result = try explanation(
                variantID, metric, address: "videos:\(variantID)/\(metric)/\(sample)\(seedText)",
                isSingleVideo: true,
                videos)
            let timeline = report.content.timelines.first {
                $0.video.variantID == variantID && $0.video.sample == sample && $0.video.seed == seed
            }
            if let timeline, let video = run.runVideos.first(where: { run.key($0) == timeline.video }) {
                result.perFrame = try run.frameSeries(of: metric, video)
                result.framesPerSecond = timeline.framesPerSecond
                result.events = timeline.events
            }
            return .measured(result)
        }
    }

    /// Explains a measured number. It is one of three things: the score of a single video, the value of a set, or a mean.
    ///
    /// - Parameter isLimitedToCommonSamples: whether the mean skips the samples that another ranked model lacks.
    private func explanation(
        _ variantID: String, _ metric: String, address: String, category: String? = nil,
        isLimitedToCommonSamples: Bool = false, isSingleVideo: Bool = false, _ videos: [CellExplanation.Video]
    ) throws -> CellExplanation {
        guard let info = report.content.metrics.first(where: { $0.id == metric }) else {
            preconditionFailure("an address names metrics of its report")
        }
        let group = report.aggregates.group(variantID: variantID, metric: metric, category: category)
        let isSet = report.content.set(variantID, metric) != nil
        // The values are sorted into the report's order, so that the sum is the same to the last bit.
        let values = videos.sorted {
            ($0.sample, $0.category, $0.seed ?? 0) < ($1.sample, $1.category, $1.seed ?? 0)
        }.compactMap(\.value)
        let value = isSingleVideo ? values.first : group?.summary.mean
        let recomputed =
            isSingleVideo
            ? nil
            : try recomputeOnSharedVideos(variantID, metric)
                ?? recompute(variantID, metric, isSet: isSet && category == nil, values)
        func printed(_ value: Double?) -> String {
            NumberFormat.fixed(value, decimals: info.decimals, scale: info.scale)
        }
        let rule: String
        if isSingleVideo {
            rule = "the metric of one video"
        } else if isSet {
            rule = "one value for the set of \(CountText.text(group?.summary.count ?? 0, "video"))"
        } else {
            let interval = group?.interval.map {
                ", interval [\(printed($0.lower)), \(printed($0.upper))] at level \($0.level)"
            }
            rule =
                "mean over \(values.count) of \(CountText.text(videos.count, "video"))"
                + (isLimitedToCommonSamples ? " of samples that all ranked models have" : "")
                + (interval ?? "")
        }
        let source = info.carriedFrom.map { ", computed by \($0)" } ?? ""
        let agreement = Self.agreement(of: value, with: recomputed?.value, whenPrintedBy: printed)
        return CellExplanation(
            address: address, value: value, printed: printed(value), rule: rule + source,
            recomputed: recomputed?.value,
            recomputation: recomputed?.text, agreement: agreement, metric: try self.metric(metric),
            generator: try generator(variantID, of: videos), testSet: testSet,
            code: code(variantID, metric),
            videos: videos)
    }

    /// Says how closely the reported value matches the recomputed one. Returns nil if either is missing.
    private static func agreement(
        of value: Double?, with recomputed: Double?, whenPrintedBy printed: (Double?) -> String
    ) -> CellExplanation.Agreement? {
        guard let value, let recomputed else { return nil }
        if value == recomputed { return .identical }
        return printed(value) == printed(recomputed) ? .printed : .differs
    }

    /// Recomputes a distribution metric on the videos that all ranked models have. Returns nil unless the report shows it for
    /// fewer videos than the model has.
    private func recomputeOnSharedVideos(_ variantID: String, _ metric: String) throws -> (
        value: Double?, text: String
    )? {
        guard let shown = report.content.set(variantID, metric) else { return nil }
        let content = try run.ownContent()
        guard content.set(variantID, metric)?.videos != shown.videos else { return nil }

        let shared = try content.sharingSets(of: [run], usesCache: false)
        guard let value = shared.set(variantID, metric), value.videos == shown.videos else {
            return (nil, "not possible: the cached features were pruned")
        }
        return (
            value.value, "from the cached features of the \(value.videos) videos that all ranked models have"
        )
    }

    /// Recomputes a mean or the value of a set. The text says what it was computed from, or why that is not possible.
    private func recompute(
        _ variantID: String, _ metric: String, isSet: Bool, _ values: [Double]
    ) throws -> (value: Double?, text: String)? {
        guard isSet, let variantIndex = run.plan.variants.firstIndex(where: { $0.id == variantID }) else {
            return Summary(values).map { ($0.mean, "from the values of the videos") }
        }
        do {
            let (value, source) = try SetRecomputation(run, metrics: sets).value(
                of: metric, variantIndex: variantIndex)
            return (value, source)
        } catch let obstacle as SetRecomputation.Obstacle {
            return (nil, "not possible: " + obstacle.text)
        }
    }
}

extension CellExplainer {
    private func videos(
        _ variantID: String, _ metric: String, _ checksFiles: Bool,
        where takesPart: (ReportContent.VideoKey) -> Bool
    ) throws -> [CellExplanation.Video] {
        let scores = Dictionary(
            report.content.scores.filter { $0.metric == metric && $0.video.variantID == variantID }
                .map { ($0.video, $0) }, uniquingKeysWith: { first, _ in first })
        return run.runVideos.compactMap { video in
            let key = run.key(video)
            guard key.variantID == variantID, takesPart(key) else { return nil }
            let score = scores[key]
            return CellExplanation.Video(
                sample: key.sample, category: key.category, seed: key.seed, value: score?.value,
                reason: score?.value == nil ? score?.cause?.description ?? video.reason : nil,
                path: video.file.map { run.store.absolute($0.path) }, sha256: video.file?.sha256,
                file: checksFiles ? Self.state(video, run.store) : .unchecked)
        }
    }

    private static func state(_ video: RunVideo, _ store: Store) -> CellExplanation.Video.File {
        guard let file = video.file else { return .missing }
        let path = store.absolute(file.path)
        guard let hash = try? FileHash.of(path) else { return .missing }
        return hash == file.sha256 ? .unchanged : .changed
    }

    private func metric(_ id: String) throws -> CellExplanation.Metric {
        guard let metric = run.plan.metrics.first(where: { $0.id == id }) else {
            preconditionFailure("an address names metrics of its plan")
        }
        let readsClips = metric.readsReferences && run.plan.hashed.cuts != nil
        let reference = metric.describesSets == true || readsClips ? run.plan.reference : nil
        return CellExplanation.Metric(
            id: metric.id, version: metric.version, title: metric.title, source: metric.source,
            card: metric.card,
            weights: (metric.components ?? []).map {
                Self.weights($0.extractor, $0.weights, version: $0.version)
            }, reference: reference?.title,
            referenceHash: reference.flatMap { $0.hash.isEmpty ? nil : $0.hash })
    }

    private func generator(_ variantID: String, of videos: [CellExplanation.Video]) throws
        -> CellExplanation.Generator
    {
        guard let variant = run.plan.variants.first(where: { $0.id == variantID }),
            let generator = variant.generator
        else {
            preconditionFailure("an address names rows of its plan")
        }
        return CellExplanation.Generator(
            variantID: variantID, kind: variant.kind.rawValue, id: generator.id, version: generator.version,
            hash: try variant.generatorHash(arithmetic: run.plan.arithmetic),
            settings: generator.settings,
            weights: generator.weights.map { Self.weights(generator.id, $0) },
            code: variant.kind == .generated ? try generatingVersions(of: videos) : nil,
            files: try files(of: variantID))
    }

    /// Returns the source files of a custom model. A file is listed with each version that was declared harmless.
    private func files(of variant: String) throws -> [WatchedFile]? {
        let key = run.plan.inputs.programs?.first { $0.user == variant }?.key
        guard let record = try key.flatMap(run.store.program) else { return nil }
        let read = record.inputs.filter { $0.sha256 != SourceFile.absent }
        return read.map { WatchedFile(path: $0.path, sha256: $0.sha256) }.uniqued().sorted {
            ($0.path, $0.sha256) < ($1.path, $1.sha256)
        }
    }

    /// Returns the versions of the program that generated the videos.
    private func generatingVersions(of videos: [CellExplanation.Video]) throws -> String {
        let enginesByVideo = try run.store.makers(run: run.record.id)
        let files = Set(videos.map(\.sha256))
        return run.runVideos.filter { $0.file.map { files.contains($0.sha256) } == true }
            .compactMap { enginesByVideo[$0.id] }.codes(orElse: run.record.codeVersion)
    }

    private static func weights(_ network: String, _ weights: WeightIdentity, version: Int? = nil)
        -> CellExplanation.Weights
    {
        CellExplanation.Weights(
            network: network, version: version, provenance: weights.provenance.rawValue, name: weights.name,
            sha256: weights.sha256)
    }

    private var testSet: CellExplanation.TestSetFacts {
        let testSet = run.plan.testSet
        return CellExplanation.TestSetFacts(
            testSet: testSet.id, testSetVersion: testSet.version, testSetHash: testSet.hash,
            settings: report.content.testSet.protocolSettings.map { "\($0.name) \($0.value)" })
    }

    /// Returns the run, the machine and the program versions behind a number. An engine is a version of the program with its
    /// kernels. That of the set's value counts if there is one, then those of the videos' scores, then those of the whole run.
    private func code(_ variantID: String, _ metric: String) -> CellExplanation.Code {
        let record = run.record
        let index = run.plan.variants.firstIndex { $0.id == variantID }
        let setEngines = run.sets.map(\.score).filter { $0.variantIndex == index && $0.metric == metric }.map(
            \.engine)
        let videoEngines = run.runVideos.filter { $0.variantIndex == index }.flatMap { video in
            (run.scores[video.id] ?? []).filter { $0.metric == metric }.map(\.engine)
        }
        let engines = (setEngines.isEmpty ? videoEngines : setEngines).compactMap(\.self)
        return CellExplanation.Code(
            run: record.id, planHash: record.planHash,
            version: (engines.isEmpty ? run.engines : engines).codes(orElse: record.codeVersion),
            machine: run.machine.description, started: record.started, finished: record.finished,
            command: run.plan.command, directory: run.plan.directory)
    }
}
