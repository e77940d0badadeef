/// The variants, metrics and names that tables and figures show of a report. A selection changes no number and no verdict. A
/// subset of categories does, and so needs a new report.
package struct Selection: Sendable, Equatable {
    /// The names to print in place of the usual ones.
    package struct Names: Sendable, Equatable {
        /// New names by variant id.
        package var variants: [String: String] = [:]
        /// New names by metric id.
        package var metrics: [String: String] = [:]
        /// New names of models, factors and categories, by their names in the report.
        package var models: [String: String] = [:]
        package var factors: [String: String] = [:]
        package var categories: [String: String] = [:]
        /// The new title of the report's test set.
        package var testSet: String?
        /// New names of levels, by factor and level.
        package var levels: [String: [String: String]] = [:]

        package init() {}

        package subscript(level level: String, of factor: String) -> String? {
            get { levels[factor]?[level] }
            set { levels[factor, default: [:]][level] = newValue }
        }

        package func title(ofLevel level: String, of factor: String) -> String {
            self[level: level, of: factor] ?? level
        }
    }

    /// Ids of the variants, in the order of the rows; nil for all. A report may lack some of them.
    package var variants: [String]?
    /// Ids of the metrics, in their order; nil for all.
    package var metrics: [String]?
    /// The samples of the table of single videos; nil for all.
    package var samples: [String]?
    package var names = Names()
    /// The names of the factors that get no column.
    package var hiddenFactors: Set<String> = []
    /// Whether a plain table adds the standard deviation over seeds, and a column of seconds per video.
    package var showsSeedDeviation = false
    package var showsSeconds = false

    package init(variants: [String]? = nil, metrics: [String]? = nil) {
        self.variants = variants
        self.metrics = metrics
    }

    /// The entries of the selected variants, in their order.
    package func chosen<Entry>(_ entries: [Entry], by variant: (Entry) -> String) -> [Entry] {
        guard let variants else { return entries }
        let byVariant = Dictionary(grouping: entries, by: variant)
        return variants.flatMap { byVariant[$0] ?? [] }
    }

    package func title(ofCategory name: String) -> String { names.categories[name] ?? name }

    package func shows(_ variant: String) -> Bool { variants?.contains(variant) ?? true }

    package var withAllVariants: Selection {
        var selection = self
        selection.variants = nil
        return selection
    }
}

/// How tables are printed.
package enum TableStyle: Sendable, Equatable {
    /// As in a report.
    case full
    /// As in a paper: one tabular, with the best value in bold and the second best underlined.
    case plain(hasIntervals: Bool, hasMarks: Bool)

    package var isPlain: Bool { self != .full }

    package var hasIntervals: Bool {
        if case .plain(let hasIntervals, _) = self { hasIntervals } else { true }
    }
    package var hasMarks: Bool { if case .plain(_, let hasMarks) = self { hasMarks } else { true } }
}

extension ReportContent {
    /// The selected part, under the names that tables show.
    func showing(_ selection: Selection) -> ReportContent {
        var content = self
        content.variants = selection.chosen(variants.withLabels, by: \.id).map {
            $0.renamed(by: selection.names).withShownTitle
        }
        content.testSet.title = selection.names.testSet ?? testSet.title
        content.chosenCategories = chosenCategories.map(selection.title)
        if let ids = selection.metrics {
            content.metrics = ids.compactMap { id in metrics.first { $0.id == id } }
        }
        for (index, metric) in content.metrics.enumerated() {
            content.metrics[index].title = selection.names.metrics[metric.id] ?? metric.title
        }
        guard let variants = selection.variants.map(Set.init) else { return content }

        content.scores.removeAll { !variants.contains($0.video.variantID) }
        content.curves.removeAll { !variants.contains($0.video.variantID) }
        content.timelines.removeAll { !variants.contains($0.video.variantID) }
        content.failures.removeAll { !variants.contains($0.video.variantID) }
        content.setValues.removeAll { !variants.contains($0.variantID) }
        content.setGaps.removeAll { !variants.contains($0.variantID) }
        content.costs = selection.chosen(costs, by: \.variantID)
        for index in people?.questions.indices ?? 0..<0 {
            content.people?.questions[index].results.removeAll { !variants.contains($0.variantID) }
        }
        return content
    }
}

extension Report {
    /// The report of some categories, with their own means and tests. It needs only the stored scores of single videos.
    package func limited(toCategories names: [String]) throws -> Report {
        var part = content
        part.testSet.categories = names.flatMap { name in
            content.testSet.categories.filter { $0.name == name }
        }
        guard part.testSet.categories.count < content.testSet.categories.count else { return self }
        part.chosenCategories = part.testSet.categories.map(\.name)
        // The factors of the whole report are kept, instead of being guessed again from the subset.
        part.hasRecordedFactors = true

        part.scores.removeAll { !names.contains($0.video.category) }
        part.curves.removeAll { !names.contains($0.video.category) }
        part.timelines.removeAll { !names.contains($0.video.category) }
        part.failures.removeAll { !names.contains($0.video.category) }
        part.crops?.removeAll { !names.contains($0.video.category) }
        let samples = Set(part.scores.map(\.video.sample))
        part.storedVideos = part.storedVideos.mapValues { videos in
            videos.filter { samples.contains($0.sample) }
        }

        // The following values were computed on the whole test set, so they do not apply to the subset.
        part.metricsOutsideSubset = content.setValues.map(\.metric).uniqued()
        part.hasTimesOfWholeSet = true
        part.setValues = []
        part.published = nil
        part.people = nil
        return try Report(part, bootstrap: bootstrap)
    }
}

extension Variant {
    /// Returns the variant with new names in its title: its own, or those of its model, factors and levels.
    package func renamed(by names: Selection.Names) -> Variant {
        var variant = self
        if let name = names.models[modelName], title.hasPrefix(modelName) {
            variant.title = name + title.dropFirst(modelName.count)
        }
        for setting in factorSettings {
            guard let level = setting.level, let name = names[level: level, of: setting.name] else {
                continue
            }
            // Another factor may have the same level.
            let afterFactor =
                variant.title.ranges(of: setting.name).last?.upperBound ?? variant.title.startIndex
            guard let range = variant.title[afterFactor...].firstRange(of: level) else { continue }
            variant.title.replaceSubrange(range, with: name)
        }
        for factor in (factorSettings + components).map(\.name).uniqued() {
            guard let name = names.factors[factor], let range = variant.title.ranges(of: factor).last else {
                continue
            }
            variant.title.replaceSubrange(range, with: name)
        }
        variant.title = names.variants[id] ?? variant.title
        return variant
    }
}
