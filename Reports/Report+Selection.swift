/// What tables and figures show of a report. It changes no number and no verdict.
package struct Selection: Sendable, Equatable {
    /// The names to print in place of the usual ones.
    package struct Names: Sendable, Equatable {
        /// By the ids of the systems.
        package var variants: [String: String] = [:]
        /// By the ids of the metrics.
        package var metrics: [String: String] = [:]
        /// By the names that the report has for them.
        package var models: [String: String] = [:]
        package var factors: [String: String] = [:]
        package var categories: [String: String] = [:]
        /// Of the report's test set.
        package var suite: String?

        package init() {}
    }

    /// Ids of the systems, in the order of the rows; nil for all. A report may lack some of them.
    package var variants: [String]?
    /// Ids of the metrics, in their order; nil for all.
    package var metrics: [String]?
    /// The samples of the table of single videos; nil for all.
    package var samples: [String]?
    package var names = Names()

    package init(variants: [String]? = nil, metrics: [String]? = nil) {
        self.variants = variants
        self.metrics = metrics
    }

    /// The entries of the selected variants, in their order.
    func chosen<Entry>(_ entries: [Entry], by variant: (Entry) -> String) -> [Entry] {
        guard let variants else { return entries }
        let byVariant = Dictionary(grouping: entries, by: variant)
        return variants.flatMap { byVariant[$0] ?? [] }
    }

    func title(ofCategory name: String) -> String { names.categories[name] ?? name }

    package func shows(_ variant: String) -> Bool { variants?.contains(variant) ?? true }

    var withAllVariants: Selection {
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

    var hasIntervals: Bool { if case .plain(let hasIntervals, _) = self { hasIntervals } else { true } }
    package var hasMarks: Bool { if case .plain(_, let hasMarks) = self { hasMarks } else { true } }
}

extension ReportContent {
    /// The selected part, under the names that tables show.
    func showing(_ selection: Selection) -> ReportContent {
        var content = self
        content.systems = selection.chosen(systems.withShortTitles, by: \.id).map {
            $0.renamed(by: selection.names)
        }
        content.suite.title = selection.names.suite ?? suite.title
        if let ids = selection.metrics {
            content.metrics = ids.compactMap { id in metrics.first { $0.id == id } }
        }
        for (index, metric) in content.metrics.enumerated() {
            content.metrics[index].title = selection.names.metrics[metric.id] ?? metric.title
        }
        guard let variants = selection.variants.map(Set.init) else { return content }

        content.scores.removeAll { !variants.contains($0.video.system) }
        content.curves.removeAll { !variants.contains($0.video.system) }
        content.timelines.removeAll { !variants.contains($0.video.system) }
        content.failures.removeAll { !variants.contains($0.video.system) }
        content.setValues.removeAll { !variants.contains($0.system) }
        content.setGaps.removeAll { !variants.contains($0.system) }
        content.costs = selection.chosen(costs, by: \.system)
        for index in people?.questions.indices ?? 0..<0 {
            content.people?.questions[index].results.removeAll { !variants.contains($0.system) }
        }
        return content
    }
}

extension System {
    /// A new name of its model or of one of its factors also changes the name of a variant.
    fileprivate func renamed(by names: Selection.Names) -> System {
        var system = self
        if let name = names.models[modelName], title.hasPrefix(modelName) {
            system.title = name + title.dropFirst(modelName.count)
        }
        for factor in (factorSettings + components).map(\.name).uniqued() {
            guard let name = names.factors[factor], let range = system.title.ranges(of: factor).last else {
                continue
            }
            system.title.replaceSubrange(range, with: name)
        }
        system.title = names.variants[id] ?? system.title
        return system
    }
}
