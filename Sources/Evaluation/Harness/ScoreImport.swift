import Benchmarks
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

/// Keeps numbers of other tools and people as a run, so that reports, intervals and tests treat them like the program's own.
package struct ScoreImport {
    let suite: any Suite
    /// Metrics of which lower values are better.
    let lower: Set<String>

    package init(suite: any Suite, lower: [String] = []) { (self.suite, self.lower) = (suite, Set(lower)) }

    /// Stores the values and writes the report.
    ///
    /// A video's value is the mean over its judges. Values of a video that cannot be read are kept.
    /// - Returns: the run's report, the rows without a sample, and why videos could not be read.
    /// - Throws: `SuiteError` for a table that cannot be read, `RunnerError.unknown` for a name in `lower` that is no metric.
    package func run(_ file: String, folder: ResultFolder, command: [String], writesReport: Bool = true)
        throws -> (
            report: EvaluationReport, strays: [VideoMatch.Stray], unreadable: [String]
        )
    {
        let table = try ScoreTable(file: file, samples: suite.samples)
        let metrics = table.entries.map(\.metric).uniqued()
        for (id, names) in Dictionary(grouping: metrics, by: ExternalJudge.id)
        where id == ExternalJudge.id("") || names.count > 1 {
            let list = names.map { "“\($0)”" }.joined(separator: " and ")
            throw SuiteError.definition(
                file: file,
                reason:
                    "expected metric names that differ in their letters or digits, found \(list)"
            )
        }
        if let odd = lower.first(where: { !metrics.contains($0) }) {
            throw RunnerError.unknownName(kind: "metric", odd, metrics)
        }
        let resolved = try plan(table, metrics, file: file, command: command)
        try ReportFolder(URL(fileURLWithPath: folder.path, isDirectory: true)).requireFree(
            ReportFolder.mainFiles)
        let home = URL(fileURLWithPath: try folder.make(), isDirectory: true)
        let store = try Store(path: home.appendingPathComponent("store.sqlite").path)
        defer { try? store.close() }
        let environment = RunEnvironment()
        let request = try resolved.request(environment)
        let isKnown = try store.hasFinished(request)
        let run = try store.register(request)
        let unreadable = isKnown ? [] : try keep(table, of: resolved.plan, as: run, in: store)
        let report = try StoredRun(store: store, run: run)
        let files = ResultFiles(of: store, in: home, writesReports: writesReport)
        try files.retire(pending: [nil])
        let written = try files.write(report, to: home)
        var outcome = RunOutcome(run: run, planHash: try resolved.plan.hash)
        outcome.finishedScores = table.entries.count
        return (
            EvaluationReport(report: written, outcome: outcome, folder: home, isWritten: writesReport),
            table.strays,
            unreadable
        )
    }

    private func plan(_ table: ScoreTable, _ metrics: [String], file: String, command: [String]) throws
        -> ResolvedPlan
    {
        let hash = try SHA256.hex(ofFile: file)
        let systems = table.entries.map(\.system).uniqued().map { name in
            let indices = Set(table.entries.filter { $0.system == name }.map(\.index)).sorted()
            return System.imported(
                name, settings: ["system": name, "scores": hash],
                seeds: indices == [0] ? [] : indices.map(UInt64.init))
        }
        let columns = metrics.map { metric in
            let judges = Set(table.entries.filter { $0.metric == metric }.compactMap(\.judge)).sorted()
            let judge =
                judges.count > 1 ? "\(judges.count) judges" : judges.first ?? "external"
            var column = MetricInfo(
                id: ExternalJudge.id(metric), version: 1, title: "\(metric) (\(judge))",
                direction: lower.contains(metric) ? .lower : .higher, scale: 1,
                source: "imported from \((file as NSString).lastPathComponent)")
            column.components = [
                NetworkWeights(
                    extractor: judge, version: 1,
                    weights: WeightIdentity(
                        provenance: .custom, name: (file as NSString).lastPathComponent, sha256: hash))
            ]
            return column
        }
        let scored = Set(table.entries.map(\.sample))
        let places = suite.samples.enumerated().filter { scored.contains($1.id) }
        let plan = RunPlan(
            suite: try RunPlan.SuiteReference(suite), selection: places.map(\.element.id), systems: systems,
            seeds: [0], metrics: columns, weights: "none", encoding: "as found", arithmetic: "none",
            command: ShellWords(command).text, directory: FileManager.default.currentDirectoryPath)
        return ResolvedPlan(
            plan: plan, suite: suite,
            members: try places.map {
                try SampleRecord($0.element, position: $0.offset, suite: suite, fromImage: true)
            }, sources: plan.systems.map { PlannedSystem($0, .files(SystemVideos($0.id, []))) }, metrics: [],
            features: FeatureExtractors { preconditionFailure("imported scores need no weights of \($0)") },
            encoding: .standard)
    }

    /// Stores everything at once, so that an import is there as a whole or not at all.
    ///
    /// - Returns: why videos could not be read.
    private func keep(_ table: ScoreTable, of plan: RunPlan, as run: Int64, in store: Store) throws
        -> [String]
    {
        let values = Dictionary(grouping: table.entries) { "\($0.system)\n\($0.sample)\n\($0.index)" }
        let units = try store.units(run: run)
        let own = units.map { values["\(plan.systems[$0.system].id)\n\($0.sample)\n\($0.seed)"] ?? [] }
        let decoder = try GuardedDecoder(store)
        let files = Parallel.map(units.count) { place in
            Result {
                try own[place].lazy.compactMap(\.file).first.map {
                    try Self.video($0, in: store, decoder, assumedRate: plan.suite.settings.framesPerSecond)
                }
            }
        }
        var unreadable: [String] = []
        try store.together {
            for (unit, (own, file)) in zip(units, zip(own, files)) {
                guard !own.isEmpty else {
                    let reason = Reason.noVideo(system: plan.systems[unit.system].id, number: unit.seed)
                    try store.fail(video: unit.video, cause: reason)
                    continue
                }
                if case .failure(let error) = file { unreadable.append(error.readableDescription) }
                let judged = Dictionary(grouping: own) { ExternalJudge.id($0.metric) }
                let scores = plan.metrics.map { metric in
                    guard let values = judged[metric.id]?.map(\.value) else {
                        return ScoreRecord(
                            metric, status: .skipped, reason: "the table has no value for this video")
                    }
                    return ScoreRecord(
                        metric, status: .finished, value: values.reduce(0, +) / Double(values.count),
                        parts: ["judges": values])
                }
                try store.finish(
                    scoring: unit.video, ScoredVideo(file: try? file.get(), scores: scores),
                    origin: Origin(run: run))
            }
            try store.finish(run: run, state: .finished)
        }
        return unreadable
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
        let form = reader.properties
        return VideoFile(
            sha256: hash, path: store.recorded(path), frames: reader.frameCount, width: form.width,
            height: form.height, framesPerSecond: form.frameRate?.value ?? assumedRate)
    }
}
