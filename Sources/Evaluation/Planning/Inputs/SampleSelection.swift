import Analysis
import Benchmarks
import Foundation
import Metrics

/// The metrics and samples that were asked for.
struct SampleSelection {
    var metrics: [any Metric]
    var numberedSamples: [PlanResolver.NumberedSample]
    /// The notes on decisions about samples and input images.
    var notes: [Note] = []
    var stopping: StoppingPlanner?
    /// The fact that only some samples are used. It is nil unless `--limit` or `--skip` leaves samples out.
    var subset: ScoreFact.Kind?
    /// The metrics that the user has asked for by their own names, and not as members of a group.
    var namedMetrics: [NamedMetric] = []

    var samples: [Sample] { numberedSamples.map(\.sample) }

    /// The inputs that the metrics read from each video's own sample, such as its prompt or image.
    var sampleInputsRead: Set<MetricInput> {
        Set(metrics.flatMap(\.descriptor.info.readInputs)).subtracting([.referenceSet])
    }

    func reads(_ input: MetricInput) -> Bool { metrics.contains { $0.descriptor.inputs.contains(input) } }
}

extension PlanResolver {
    typealias NumberedSample = (position: Int, sample: Sample)

    /// Looks up the requested metrics, and selects the samples that `--categories`, `--skip` and `--limit` leave. It also
    /// decides whether images beside the videos are inputs, and prepares `--until-decided`.
    func selection(_ configuration: RunConfiguration, in testSet: any TestSet) throws -> SampleSelection {
        let defaults = configuration.usesDefaultMetrics ? testSet.definition.metrics : []
        let imageMetrics = configuration.usesDefaultMetrics ? testSet.definition.imageMetrics ?? [] : []
        // The main metrics join the defaults later, as far as the inputs support them.
        let further = configuration.chosenMetrics.filter {
            !configuration.addsMainMetrics || $0.lowercased() != "main"
        }
        let all = try metrics(defaults + imageMetrics + further, configuration)
        try all.compactMap { $0 as? RatedMetric }.require(configuration.lowerMetrics)
        var chosen = try select(configuration, from: testSet, for: all)
        let names = (configuration.metrics ?? []).filter { !MetricRegistry.isGroup($0) }
        chosen.namedMetrics = try names.map { name in
            let found = try metrics([name], configuration)
            return NamedMetric(name: name, ids: found.map(\.descriptor.id))
        }
        if let skip = configuration.skip, skip > 0 {
            chosen.notes.append(.routine("--skip leaves out the samples that --limit \(skip) selects"))
        }
        let isWhole =
            configuration.limit == nil && configuration.skip == nil && configuration.categories.isEmpty
        if isWhole, testSet.finished != nil, chosen.numberedSamples.count < testSet.samples.count {
            chosen.notes.append(
                .routine("the list of prompts assigns the other videos to dimensions that were not requested")
            )
        }
        let isGenerating = configuration.task.isGenerating
        let readsImages = all.contains(where: Self.readsInputImage)
        if readsImages {
            chosen.notes += try settlePictures(of: &chosen.numberedSamples, configuration.task, in: testSet)
                .map(
                    Note.routine)
        }
        // Without any input image, the default metrics that need one are dropped.
        if !isGenerating, !imageMetrics.isEmpty, chosen.numberedSamples.allSatisfy({ $0.sample.image == nil })
        {
            chosen.metrics = try metrics(defaults + further, configuration)
        }
        if isGenerating || readsImages {
            // A model sees the image too, so then it changes every metric.
            let readers = isGenerating ? nil : all.filter(Self.readsInputImage).map(\.descriptor.id)
            chosen.notes += Self.transparency(of: chosen.samples).map { .changing(readers, of: [], $0) }
        }
        guard !configuration.untilDecided.isEmpty else { return chosen }
        let stopping = try StoppingPlanner(configuration.untilDecided, among: chosen.metrics) {
            try metrics([$0], configuration)
        }
        chosen.metrics = stopping.metrics
        chosen.stopping = stopping
        return chosen
    }

    private func metrics(_ names: [String], _ configuration: RunConfiguration) throws -> [any Metric] {
        var chosen: [any Metric] = []
        for name in names {
            // `fvd` stands for `fvd@i3d-tats` and `fvd@i3d-styleganv`, for example.
            var found = try MetricRegistry.ids(named: name).map(MetricRegistry.metric)
            if found.isEmpty, RatedMetric.isTable(name) {
                var words = configuration.folders
                if case .score(let videos, _, _) = configuration.task { words += videos }
                let table = try Ratings(
                    file: name, options: configuration.input, settings: FieldPattern.factors(in: words))
                found = try RatedMetric.all(in: table, lower: configuration.lowerMetrics)
            } else if found.isEmpty,
                let customMetric = try programs.customMetric(name, timeLimit: configuration.timeLimit, host)
            {
                found = [customMetric]
            }
            guard !found.isEmpty else {
                if let advice = MetricRegistry.advice(onSignIn: name) {
                    throw RunnerError.option(
                        "--metrics", expected: "names without a sign", found: name, advice: advice)
                }
                throw RunnerError.unknownName(kind: "metric", name, MetricRegistry.suggestedNames)
            }
            for metric in found {
                if let same = chosen.first(where: { $0.descriptor.id == metric.descriptor.id }) {
                    try (metric as? CustomMetric)?.tell(from: same)
                    if let rated = metric as? RatedMetric, rated.descriptor != same.descriptor {
                        throw TestSetError.definition(
                            file: name, reason: "another metric is called “\(rated.name)” too; rename one")
                    }
                } else {
                    chosen.append(metric)
                }
            }
        }
        return chosen
    }

    /// The selected samples that at least one metric uses.
    private func select(
        _ configuration: RunConfiguration, from testSet: any TestSet, for metrics: [any Metric]
    ) throws -> SampleSelection {
        let names = testSet.categoryCounts.map(\.name)
        if let unknownCategory = configuration.categories.first(where: { !names.contains($0) }) {
            if let pattern = testSet.samples.lazy.compactMap({ $0.pattern(withCategory: unknownCategory) })
                .first
            {
                throw RunnerError.option(
                    "--categories", expected: "an innermost folder, such as \(names[0])",
                    found: unknownCategory,
                    advice:
                        "To make the folders of that level the categories, give '\(pattern)' instead of the folder."
                )
            }
            throw RunnerError.unknownName(kind: RunnerError.category, unknownCategory, names)
        }
        let usedCategories = Set(
            names.filter { name in
                (configuration.categories.isEmpty || configuration.categories.contains(name))
                    && metrics.contains { testSet.definition.computes($0.descriptor.id, on: name) }
            })
        if usedCategories.isEmpty, configuration.categories.isEmpty,
            let listed = testSet.finished?.vbenchDimensions,
            !listed.isEmpty
        {
            throw TestSetError.unmatched(
                "the list of prompts assigns these videos only to the dimensions "
                    + "\(Set(listed.values.joined()).sorted().joined(separator: ", ")); choose one of them with --metrics, "
                    + "or remove the dimensions from the list")
        }
        var numberedSamples: [NumberedSample] = testSet.samples.enumerated().map { ($0, $1) }
        numberedSamples.removeAll { !usedCategories.contains($0.sample.category) }
        let total = numberedSamples.count
        let skip = configuration.skip ?? 0
        guard numberedSamples.isEmpty || skip < numberedSamples.count else {
            throw RunnerError.option(
                "--skip",
                expected: "fewer than the \(CountText.text(numberedSamples.count, "sample")) of the test set",
                found: "\(skip)", advice: "No sample is left; add new ones to confirm a result.")
        }
        if configuration.limit != nil || skip > 0 {
            if let recorded = try host.reproducedSamples().map(Set.init) {
                numberedSamples.removeAll { !recorded.contains($0.sample.id) }
            } else {
                numberedSamples = Self.part(
                    of: numberedSamples, skip: skip, limit: configuration.limit ?? numberedSamples.count)
            }
        }
        guard !numberedSamples.isEmpty else {
            throw RunnerError.noSamples(
                testSet: testSet.id,
                found: "\(CountText.text(testSet.samples.count, "sample")) before --limit and --categories",
                categories: names)
        }
        let subset = ScoreFact.Kind.subset(samples: numberedSamples.count, total: total)
        return SampleSelection(
            metrics: metrics, numberedSamples: numberedSamples,
            subset: numberedSamples.count < total ? subset : nil)
    }

    /// A random part with the categories in the proportions of the whole, listed in the test set's order.
    private static func part(of numberedSamples: [NumberedSample], skip: Int, limit: Int) -> [NumberedSample]
    {
        // The order is independent of `--seeds`. Otherwise `--skip 10` could select samples that `--limit 10` has already used
        // in a run with other seeds.
        let order = SampleOrder.of(numberedSamples.map(\.sample), seed: 0)
        let chosen = Set(order.dropFirst(skip).prefix(limit))
        return numberedSamples.filter { chosen.contains($0.sample.id) }
    }
}
