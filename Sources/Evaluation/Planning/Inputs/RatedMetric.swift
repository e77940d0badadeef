import Analysis
import Benchmarks
import Files
import Hashing
import Metrics

/// A metric that is not computed here. Its values come from a table of scores that the user names in `--metrics`, such as a CSV
/// file of human ratings.
package struct RatedMetric: Metric {
    package let descriptor: MetricDescriptor
    /// The name as the table spells it.
    package let name: String
    let table: Ratings

    /// Whether an entry of `metrics` names a table. A YAML file describes a custom metric instead.
    package static func isTable(_ name: String) -> Bool {
        PathKind(at: name) == .file && ManifestText.isTable(name)
            && !["yaml", "yml"].contains(name.fileEnding)
    }

    /// Returns a metric for each one that the table has.
    ///
    /// - Parameter lower: the names of metrics in which lower values are better.
    /// - Throws: `TestSetError` for names that would give one id.
    package static func all(in table: Ratings, lower: [String]) throws -> [RatedMetric] {
        for (id, names) in Dictionary(grouping: table.metrics, by: CustomMetric.id)
        where id == CustomMetric.id("") || names.count > 1 {
            let list = names.map { "“\($0)”" }.joined(separator: " and ")
            throw TestSetError.definition(
                file: table.file,
                reason: "expected metric names that differ in their letters or digits, found \(list)")
        }
        let weights = WeightIdentity(
            provenance: .custom, name: table.file.fileName, sha256: try SHA256.hex(ofFile: table.file))
        return table.metrics.map {
            RatedMetric($0, in: table, weights, isLowerBetter: lower.spelt(like: $0) != nil)
        }
    }

    private init(_ name: String, in table: Ratings, _ weights: WeightIdentity, isLowerBetter: Bool) {
        self.name = name
        self.table = table
        let judges = table.judges(of: name)
        let judge = judges.count > 1 ? "\(judges.count) judges" : judges.first ?? "external"
        var metric = MetricInfo(
            id: CustomMetric.id(name), version: 1, title: "\(name) (\(judge))",
            direction: isLowerBetter ? .lower : .higher,
            scale: 1, source: "imported from \(table.file.fileName)")
        metric.components = [NetworkWeights(extractor: judge, version: 1, weights: weights)]

        var descriptor = MetricDescriptor(
            id: metric.id, version: 1, family: .realism, title: metric.title,
            range: -.infinity...Double.infinity,
            direction: metric.direction, features: [], source: "")
        descriptor.info = metric
        self.descriptor = descriptor
    }
}

extension [RatedMetric] {
    /// - Throws: `RunnerError.unknown` for a name in `--lower` that no table has.
    package func require(_ names: [String]) throws {
        if let unknown = names.first(where: { map(\.name).spelt(like: $0) == nil }) {
            throw RunnerError.unknownName(kind: "metric", unknown, map(\.name))
        }
    }
}

/// The values from tables of scores, matched with the videos of a plan.
package struct PlannedRatings: Sendable {
    private struct Key: Hashable {
        var variantIndex: Int
        var sample: String
        var seed: Int
    }

    package private(set) var infos: [MetricInfo] = []
    private var entries: [Key: [ScoreTable.Entry]] = [:]

    package init() {}

    /// - Throws: `TestSetError` if the table rates a model that the plan lacks.
    package mutating func add(_ metrics: [RatedMetric], from table: ScoreTable, in plan: RunPlan) throws {
        let variants = plan.variants
        let ids = metrics.map(\.descriptor.id)
        infos += plan.metrics.filter { ids.contains($0.id) }
        let names = Set(metrics.map(\.name))
        for ownEntries in table.entries.filter({ names.contains($0.metric) }).grouped(by: \.variantID) {
            let name = ownEntries[0].variantID
            let id = variants.called(name)?.id ?? variants.map(\.id).spelt(like: name)
            let exactMatch = variants.firstIndex { $0.id == name }
            guard let position = exactMatch ?? variants.firstIndex(where: { $0.id == id }) else {
                throw TestSetError.definition(
                    file: metrics[0].table.file,
                    reason:
                        "it rates “\(name)”, but the models are \(variants.map(\.id).joined(separator: ", ")); "
                        + "name them in a column “model”")
            }
            for entry in ownEntries {
                entries[Key(variantIndex: position, sample: entry.sample, seed: entry.index), default: []]
                    .append(
                        entry)
            }
        }
    }

    /// Returns a video's entries, one for each rater and metric.
    package func entries(of video: RunVideo) -> [ScoreTable.Entry] {
        entries[Key(variantIndex: video.variantIndex, sample: video.sample, seed: video.seed)] ?? []
    }
}

extension RunSources {
    /// Matches the tables among the metrics with the videos. The notes name the rows without a sample.
    func ratings(in plan: RunPlan) throws -> (ratings: PlannedRatings, notes: [Note]) {
        var ratings = PlannedRatings()
        var notes: [Note] = []
        let videos = finished.all.filter(\.hasSample).map(ScoreTable.Video.init)
        let models = plan.variants.filter { $0.kind != .reference }
        for metrics in selection.metrics.compactMap({ $0 as? RatedMetric }).grouped(by: \.table.file) {
            let table = try ScoreTable(
                metrics[0].table, samples: testSet.samples, videos: videos,
                onlyModel: models.count == 1 ? models[0].id : nil)
            try ratings.add(metrics, from: table, in: plan)
            guard let stray = table.strays.first else { continue }
            let rows = CountText.text(table.strays.count, "row")
            notes.append(
                .warning("\(metrics[0].table.file): \(rows) skipped, such as \(stray.file): \(stray.reason)"))
        }
        return (ratings, notes)
    }
}
