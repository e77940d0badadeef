import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Metrics
import Planning
import Reports
import Results
import Running
import Store
import StoredWork
import Tensor

/// Imports a table of scores as a run whose metrics and models are those of the table. The videos need not be on this machine.
package struct ScoreImport {
    private let testSet: any TestSet
    private let table: ScoreTable
    private let metrics: [RatedMetric]
    private let file: String
    /// The label of each variant, by its name. There are labels only if a file pattern has named the variants.
    private var labels: [String: VariantLabel] = [:]

    /// Reads a table whose rows name the samples of a test set.
    ///
    /// - Parameters:
    ///   - model: the name of the folder whose videos are the test set; nil for other test sets.
    ///   - lower: the metrics in which lower values are better.
    /// - Throws: `TestSetError` for a table that cannot be read, `RunnerError.unknown` for a name in `lower` that is no metric.
    package init(_ file: String, options: InputOptions, testSet: any TestSet, model: String?, lower: [String])
        throws
    {
        self.testSet = testSet
        self.file = file
        let ratings = try Ratings(file: file, options: options)
        let videos = testSet.samples.compactMap { sample -> ScoreTable.Video? in
            guard let model, let video = sample.video ?? sample.reference else { return nil }
            return ScoreTable.Video(model: model, sample: sample.id, index: 0, file: video)
        }
        table = try ScoreTable(
            ratings, samples: testSet.samples, videos: videos, onlyModel: videos.isEmpty ? nil : model)
        metrics = try RatedMetric.all(in: ratings, lower: lower)
        try metrics.require(lower)
    }

    /// Reads a table whose rows name the videos that a file pattern divides into variants, as `score` would.
    ///
    /// - Returns: nil unless the pattern matches several videos of a sample and the rows name these. The caller then treats the
    ///   pattern as a test set.
    package init?(
        _ file: String, options: InputOptions, pattern: String, in registry: TestSetRegistry, lower: [String]
    )
        throws
    {
        guard FieldPattern(pattern)?.namesVariants == true,
            let scored = try? registry.importedModels([pattern], prompts: registry.inputOptions.prompts),
            let rows = scored.finished?.table.rows, scored.samples.count < rows.count
        else { return nil }
        let ratings = try Ratings(file: file, options: options, settings: FieldPattern.factors(in: [pattern]))
        let videos = rows.map(ScoreTable.Video.init)
        guard ScoreTable.rows(of: ratings, name: videos) else { return nil }

        testSet = scored
        self.file = file
        table = try ScoreTable(ratings, samples: scored.samples, videos: videos)
        metrics = try RatedMetric.all(in: ratings, lower: lower)
        try metrics.require(lower)
        for row in rows { labels[row.model] = row.label }
    }

    /// The rows without a sample or a value.
    package var strays: [VideoMatch.Stray] { table.strays }

    /// Stores the values and writes the report. Values of a video that cannot be read are kept.
    package func run(
        in folder: ResultFolder, command: RecordedCommand, writesReport: Bool, note: (Note) -> Void
    )
        throws
        -> EvaluationReport
    {
        let resolved = try plan(command: command)
        try ReportFolder(URL(fileURLWithPath: folder.path, isDirectory: true)).requireFree(
            ReportFolder.mainFiles)
        let home = URL(fileURLWithPath: try folder.make(), isDirectory: true)
        let store = try Store(path: home.appendingPathComponent("store.sqlite").path)
        defer { try? store.close() }
        if let hidden = try Self.noteOnHiddenMetrics(in: store, of: folder, by: resolved.plan) {
            note(hidden)
        }

        let request = try resolved.request(RunEnvironment())
        let isKnown = try store.hasFinished(request)
        let run = try store.register(request)
        if !isKnown { try storeScores(resolved, as: run, in: store, note) }
        let files = ResultFiles(of: store, in: home, writesReports: writesReport)
        try files.retire(pending: [nil])
        let written = try files.write(StoredRun(store: store, run: run), to: home)
        var outcome = RunOutcome(run: run, planHash: try resolved.plan.hash)
        outcome.finishedScores = table.entries.count
        return EvaluationReport(report: written, outcome: outcome, folder: home, isWritten: writesReport)
    }

    /// Returns a note on the metrics of the previous experiment that the new report lacks, because a report shows only one
    /// experiment.
    private static func noteOnHiddenMetrics(in store: Store, of folder: ResultFolder, by plan: RunPlan) throws
        -> Note?
    {
        guard let run = try store.lastExperiment()?.testSets.first?.run else { return nil }
        let hidden = try store.run(run).decodedPlan().metrics.map(\.id).filter {
            !plan.metrics.map(\.id).contains($0)
        }
        guard !hidden.isEmpty else { return nil }
        let earlier = ShellText.quoted(try ExperimentName.of(run: run, in: store))
        return .routine(
            "\(earlier) keeps \(hidden.joined(separator: ", ")). For one report of all, run "
                + "`i2vbench report \(earlier) \(ShellText.quoted(folder.path)) --out FOLDER`, or name the tables among the --metrics "
                + "of `i2vbench score`")
    }

    /// Makes up the plan of a run with these scores. Each model of the table becomes an imported variant without files, and the
    /// numbers of a sample's videos become its seeds.
    private func plan(command: RecordedCommand) throws -> ResolvedPlan {
        let hash = try SHA256.hex(ofFile: file)
        let variants = table.entries.grouped(by: \.variantID).map { entries in
            let name = entries[0].variantID
            let indices = Set(entries.map(\.index)).sorted()
            var variant = Variant.imported(
                name, settings: ["system": name, "scores": hash],
                seeds: indices == [0] ? [] : indices.map(UInt64.init))
            if let label = labels[name], !label.settings.isEmpty {
                variant.model = label.model
                variant.settings = label.settings
            }
            return variant
        }
        let scored = Set(table.entries.map(\.sample))
        let numberedSamples = testSet.samples.enumerated().filter { scored.contains($1.id) }
        let plan = RunPlan(
            testSet: try RunPlan.TestSetReference(testSet), selection: numberedSamples.map(\.element.id),
            variants: variants,
            seeds: [0], metrics: metrics.map(\.descriptor.info), weights: "none", encoding: "as found",
            arithmetic: "none",
            command: command, directory: FileManager.default.currentDirectoryPath)
        var resolved = ResolvedPlan(
            plan: plan, testSet: testSet,
            samples: try numberedSamples.map {
                try SampleRecord($0.element, position: $0.offset, testSet: testSet, fromImage: true)
            },
            sources: variants.map { PlannedVariant($0, .files(VariantVideos($0.id, []))) }, metrics: [],
            features: FeatureExtractors { preconditionFailure("imported scores need no weights of \($0)") },
            encoding: .standard)
        try resolved.ratings.add(metrics, from: table, in: plan)
        return resolved
    }

    /// Stores all scores in one transaction, so that an import is never partial.
    private func storeScores(_ resolved: ResolvedPlan, as run: Int64, in store: Store, _ note: (Note) -> Void)
        throws
    {
        let videos = try store.videos(run: run)
        let entries = videos.map(resolved.ratings.entries)
        let decoder = try GuardedDecoder(store)
        let rate = resolved.plan.testSet.settings.framesPerSecond
        // The file of each video is decoded to learn its format. The result is nil where the table names no file.
        let files = Parallel.map(videos.count) { index in
            Result {
                try entries[index].lazy.compactMap(\.file).first.map {
                    try Self.video($0, in: store, decoder, assumedRate: rate)
                }
            }
        }
        try store.together {
            for (index, video) in videos.enumerated() {
                guard !entries[index].isEmpty else {
                    let reason = Reason.noVideo(
                        variantID: resolved.plan.variants[video.variantIndex].id, number: video.seed)
                    try store.fail(video: video.id, cause: reason)
                    continue
                }
                if case .failure(let error) = files[index] {
                    note(
                        Note("scores imported, but their video cannot be read: \(error.readableDescription)"))
                }
                let scored = ScoredVideo(
                    file: try? files[index].get(), scores: resolved.ratings.scores(of: video))
                try store.finish(scoring: video.id, scored, origin: Origin(run: run))
            }
            try store.finish(run: run, state: .finished)
        }
    }

    private static func video(_ path: String, in store: Store, _ decoder: GuardedDecoder, assumedRate: Double)
        throws
        -> VideoFile
    {
        let hash = try FileHash.of(path)
        let reader = try decoder.decode(path, content: hash) {
            let reader = try VideoReader(path: path)
            while try reader.next() != nil {}
            return reader
        }
        let properties = reader.properties
        return VideoFile(
            sha256: hash, path: store.recorded(path), frames: reader.frameCount, width: properties.width,
            height: properties.height, framesPerSecond: properties.frameRate?.value ?? assumedRate)
    }
}
