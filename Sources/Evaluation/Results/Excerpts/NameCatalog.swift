import Analysis
import Files
import Metrics
import Planning
import Reports
import Store
import StoredWork

/// The names of the test sets, variants, metrics and categories that a request for a table or a figure can use.
///
/// A catalog is built from reports, or from plans before they have run. The names are the same in both cases, so that mistakes
/// are found early.
///
/// `resolve` turns the user's words into ids. For example, the metric `flicker` becomes `temporal_flickering`, and the name of a
/// model becomes the ids of all its variants. `check` also makes sure that the requested table or figure can exist.
package struct NameCatalog {
    /// The names that belong to one test set.
    package struct TestSet {
        /// The name by which the plan and `--suite` refer to it.
        package var name: String
        /// The id of the dataset, such as `ucf-101`.
        var id: String
        var variants: [Variant]
        var metrics: [MetricInfo]
        var categories: [String]
        /// The names of the samples. It is nil if they are not known yet.
        var samples: [String]?
        /// Ids of the distribution metrics. The columns of a report do not tell them.
        private let setMetrics: Set<String>
        private var planned = ResultOutline.Plan()

        package init(_ name: String, _ report: Report) {
            self.name = name
            id = report.content.testSet.id
            variants = report.content.variants
            categories = report.content.testSet.categories.map(\.name)
            setMetrics = Set(report.content.setValues.map(\.metric))
            let failed = report.grid.caveats().filter { $0.kind == .failed }.map(\.metric)
            metrics = report.content.metrics.filter { metric in
                // A table notes a metric that has failed, so it can be selected.
                report.aggregates.all.contains { $0.metric == metric.id } || failed.contains(metric.id)
            }
            samples = report.content.scores.map(\.video.sample).uniqued()
        }

        /// Takes the names from a plan that has not run yet. `knowsSamples` is false for a dry run, in which a dataset may be
        /// missing.
        package init(_ plan: RunPlan, _ records: [SampleRecord], knowsSamples: Bool) {
            categories = records.map(\.category).uniqued()
            name = plan.testSetName
            id = plan.testSet.id
            variants = plan.variants.inOrderOfTables
            setMetrics = Set(plan.metrics.filter { $0.describesSets == true }.map(\.id))
            metrics = plan.metrics
            for index in metrics.indices { metrics[index].frameCurve = metrics[index].declaredCurve }
            samples = knowsSamples ? plan.selection : nil

            let generated = plan.variants.filter { $0.kind == .generated }
            planned.hasVideos = true
            planned.mayStopEarly = plan.hashed.stopping != nil
            planned.mayShowPublishedTables = plan.hashed.stopping == nil
            if plan.hashed.stopping == nil {
                let videosPerSample = generated.map(\.seeds.count).reduce(0, +)
                planned.fewestVideos = plan.selection.count * max(1, videosPerSample)
            }
        }

        /// Summarises the selected results, so that `ExcerptRegistry` can tell which tables and figures they allow.
        fileprivate func outline(for request: ExcerptRequest, _ choice: Choice, withPublished: Bool)
            -> ResultOutline
        {
            let selection = choice.selection
            var shown = metrics.filter { selection.metrics?.contains($0.id) ?? true }
            for index in shown.indices { shown[index].describesSets = setMetrics.contains(shown[index].id) }
            var outline = ResultOutline(
                variants: variants, metrics: shown,
                categories: categories.count { choice.categories?.contains($0) ?? true })
            outline.allMetrics = metrics
            outline.isPlain = request.style.isPlain
            outline.showsAllVariants = selection.variants == nil
            outline.plan = planned
            if selection.variants != nil || selection.samples != nil || choice.categories != nil {
                outline.plan.fewestVideos = 0
            }
            if !withPublished, !hasOwnPublishedTable { outline.plan.mayShowPublishedTables = false }
            return outline
        }

        /// Whether its reports can show a published table without being asked to.
        private var hasOwnPublishedTable: Bool {
            let ablation = PublishedResults.bundled.table(PublishedResults.TableID.ablation)
            return id == PublishedResults.TableID.vbenchTestSet || ablation?.testSets.contains(id) == true
        }
    }

    /// A request whose names have been resolved to test sets, variants, metrics and categories.
    package struct Choice {
        /// The names of the test sets, in their order.
        package var testSets: [String]
        package var newTestSetNames: [String: String] = [:]
        package var selection = Selection()
        /// The selected categories. It is nil if all are shown.
        var categories: [String]?
        /// The rows quoted from other papers, by the name of the test set.
        var quoted: [String: [QuotedRow]] = [:]
        var latex: LaTeXForms
        var warnings: [String] = []
    }

    let testSets: [TestSet]
    let variants: [Variant]
    let metrics: [MetricInfo]
    let design: Design

    package init(_ testSets: [TestSet]) {
        self.testSets = testSets
        variants = testSets.flatMap(\.variants).uniqued(by: \.id)
        metrics = testSets.flatMap(\.metrics).uniqued(by: \.id)
        design = Design(variants)
    }

    /// Resolves the names of a request. Variants, metrics and test sets can be selected by their usual names or by their new
    /// ones.
    ///
    /// - Throws: `RunnerError.unknown` with the nearest names.
    package func resolve(_ request: ExcerptRequest) throws -> Choice {
        var choice = Choice(testSets: testSets.map(\.name), latex: request.options.latex)
        choice.selection.showsSeedDeviation = request.showsSeedDeviation
        choice.selection.showsSeconds = request.showsSeconds
        for renaming in request.renamings { try rename(renaming, in: &choice) }
        for quotation in request.quoted { try add(quotation, to: &choice) }
        try addLaTeX(of: request, to: &choice)
        let names = choice.selection.names
        let titles = variants.withShortTitles.map { names.variants[$0.id] ?? $0.title }

        if !request.testSets.isEmpty {
            choice.testSets = try ids(
                request.testSets, kind: "test set", known: testSets.map(\.name),
                newNames: choice.newTestSetNames
            ) {
                testSet(named: $0).map { [$0] } ?? []
            }
        }
        // Quoted rows are shown whether or not they are listed.
        let quoted = request.quoted.map(\.name) + request.namesQuotedElsewhere
        let measured = request.variants.filter { !quoted.contains($0) || !variants(named: $0).isEmpty }
        if !measured.isEmpty {
            choice.selection.variants = try ids(
                measured, kind: "variant", known: variants.withShortTitles.map(\.title),
                newNames: names.variants, variants(named:))
        }
        for name in request.hidden { try hide(name, in: &choice) }
        if !request.metrics.isEmpty {
            let shortNames = metrics.map { $0.shortTitle.lowercased() }.filter { !metrics(named: $0).isEmpty }
            choice.selection.metrics = try ids(
                request.metrics, kind: "metric of these results",
                known: (metrics.map(\.id) + shortNames).uniqued(),
                newNames: names.metrics, metrics(named:))
        }
        if !request.categories.isEmpty { try chooseCategories(request.categories, in: &choice) }
        if !request.samples.isEmpty, !request.showsFrames {
            let known = testSets.filter { choice.testSets.contains($0.name) }.flatMap {
                $0.samples ?? request.samples
            }.uniqued()
            choice.selection.samples = try ids(request.samples, kind: "sample", known: known, newNames: [:]) {
                name in
                known.filter { $0 == name }
            }
        }

        let shownTitles = zip(variants, titles).filter { variant, _ in choice.selection.shows(variant.id) }
            .map { _, title in title }
        if let repeated = shownTitles.grouped(by: \.self).first(where: { $0.count > 1 }),
            names.variants.values.contains(repeated[0])
        {
            throw RunnerError.option(
                "rename", expected: "a different name for each variant",
                found: "“\(repeated[0])” for \(repeated.count) of them",
                advice: "Choose another name, or hide one of them.")
        }
        return choice
    }

    /// Limits a choice to some categories. Test sets that have none of them are not shown.
    private func chooseCategories(_ names: [String], in choice: inout Choice) throws {
        let chosen = testSets.filter { choice.testSets.contains($0.name) }
        let known = chosen.flatMap(\.categories).uniqued()
        let categories = try ids(
            names, kind: "category", known: known, newNames: choice.selection.names.categories
        ) { name in
            known.filter { $0 == name }
        }
        choice.categories = categories
        for testSet in chosen
        where !testSet.categories.contains(where: categories.contains) {
            choice.testSets.removeAll { $0 == testSet.name }
            choice.warnings.append("\(testSet.name) is not shown, because it has none of these categories")
        }

        let shown = metrics.filter { choice.selection.metrics?.contains($0.id) ?? true }
        guard shown.allSatisfy({ $0.describesSets == true }) else { return }
        throw RunnerError.option(
            "categories", expected: "a metric with values for single videos",
            found: shown.map(\.id).joined(separator: ", "),
            advice:
                "For these, add the test set to the plan's `test_sets` again, with a `name` and `categories`. Its videos are reused."
        )
    }

    /// Finds the mistakes that show before there are results: unknown names, and figures that need a choice among test sets.
    ///
    /// `withPublished` is false if nobody has asked for the published tables.
    package func check(_ request: ExcerptRequest, withPublished: Bool = true) throws {
        let choice = try resolve(request)
        try checkSubject(of: request, in: choice, withPublished: withPublished)

        let withVariants = testSets.filter { testSet in
            choice.testSets.contains(testSet.name)
                && testSet.variants.contains { choice.selection.shows($0.id) }
        }
        if request.kind == .figure, withVariants.count > 1 {
            throw Self.needsOneTestSet(among: withVariants.map(\.name))
        }
        guard request.showsFrames, let known = withVariants.first?.samples else { return }
        let words = SampleChoice.Role.allCases.map(\.rawValue)
        for name in request.samples.flatMap({ Self.items(of: $0, where: known.contains) }) {
            let sample = name.replacing(#/ \(seed \d+\)$/#, with: "")
            if !words.contains(name), !known.contains(name), !known.contains(sample) {
                throw RunnerError.unknownName(kind: "sample", name, words + known)
            }
        }
    }

    /// Checks that the requested table or figure exists, and that some chosen test set can have it.
    private func checkSubject(of request: ExcerptRequest, in choice: Choice, withPublished: Bool) throws {
        let subject = self.subject(of: request)
        // The beginning of a chart's name is enough.
        func isMeant(_ name: String) -> Bool {
            name == subject || request.kind == .figure && name.hasPrefix(subject + "-")
        }
        var possible: [String] = []
        var charts: [String] = []
        var need: ExcerptRegistry.Need?
        for testSet in testSets where choice.testSets.contains(testSet.name) {
            let registry = ExcerptRegistry(
                testSet.outline(for: request, choice, withPublished: withPublished))
            if request.kind == .figure, testSet.variants.contains(where: { choice.selection.shows($0.id) }) {
                charts = registry.certainCharts(of: subject)
            }
            let entries = request.kind == .table ? registry.tables : registry.figures
            possible += entries.filter(registry.isPossible).flatMap(\.names)
            need = need ?? entries.first { $0.names.contains(where: isMeant) }?.need
        }
        if possible.contains(where: isMeant) {
            guard charts.count <= 1 else { throw Self.needsOneChart(among: charts) }
            return
        }
        let kind = request.kind.rawValue
        guard let need else { throw RunnerError.unknownName(kind: kind, subject, possible.uniqued()) }
        throw RunnerError.option(
            kind, expected: "a \(kind) that this experiment can have", found: subject,
            advice: "It needs \(need.rawValue).")
    }

    /// The name of a table or a chart with the metric's id in place of another name: `categories-flicker` becomes
    /// `categories-temporal-flickering`.
    func subject(of request: ExcerptRequest) -> String {
        for hyphen in request.subject.indices where request.subject[hyphen] == "-" {
            let ids = metrics(named: String(request.subject[hyphen...].dropFirst()).replacing("-", with: "_"))
            if ids.count == 1, request.subject.hasPrefix("categories-") || request.kind == .figure {
                return FileSlug.text(request.subject[...hyphen] + ids[0])
            }
        }
        return request.subject
    }

    static func needsOneChart(among names: [String]) -> RunnerError {
        .option(
            "figure", expected: "one chart", found: names.joined(separator: ", "),
            advice: "Use one of these names, or select one metric.")
    }

    static func needsOneTestSet(among names: [String]) -> RunnerError {
        .option(
            "figure", expected: "one test set", found: names.joined(separator: ", "),
            advice: "Choose it with --suite, or with `test_sets:` in a plan.")
    }

    /// Splits a list of names at its commas. A name may contain commas itself, so the text is split only if a piece is a known
    /// name, or if all pieces are words such as `typical` that stand for a sample.
    static func items(of text: String, where isName: (String) -> Bool) -> [String] {
        guard !isName(text) else { return [text] }
        // `cfg=7.5,steps=99` describes one variant, even if there is none.
        let settings = text.split(separator: ",").filter { $0.contains("=") }.map { part in
            part.prefix { $0 != "=" }
        }
        if Set(settings).count > 1 { return [text] }
        let pieces = text.split(separator: ",").map { String($0.drop { $0 == " " }) }
        if pieces.contains(where: isName) { return pieces }
        let areAllRoles = !pieces.isEmpty && pieces.allSatisfy { SampleChoice.Role(rawValue: $0) != nil }
        return areAllRoles ? pieces : [text]
    }

    /// Turns lists of names into ids. A name that `lookUp` does not know is searched among `newNames`, whose keys are ids.
    private func ids(
        _ texts: [String], kind: String, known: [String], newNames: [String: String],
        _ lookUp: (String) -> [String]
    ) throws -> [String] {
        func found(_ name: String) -> [String] {
            let usual = lookUp(name)
            return usual.isEmpty ? newNames.filter { $0.value == name }.keys.sorted() : usual
        }
        return try texts.flatMap { Self.items(of: $0) { !found($0).isEmpty } }.flatMap { name in
            let ids = found(name)
            guard !ids.isEmpty else { throw RunnerError.unknownName(kind: kind, name, known) }
            return ids
        }.uniqued()
    }

    func testSet(named name: String) -> String? { testSets.map(\.name).spelt(like: name) }

    func variant(named name: String) -> String? {
        if let variant = variants.called(name) { return variant.id }
        // The loose comparison below ignores punctuation, so it would confuse the levels 1.5 and 15.
        guard !name.contains(where: \.isNumber) else { return nil }
        return variants.withShortTitles.map(\.title).spelt(like: name).flatMap { variants.called($0)?.id }
    }

    /// Returns the ids of the variants that a name selects. A model stands for all its variants, and levels for all variants
    /// that have them.
    private func variants(named name: String) -> [String] {
        if let id = variant(named: name) { return [id] }
        let ofModel = design.variants.filter { $0.model == name }.map(\.id)
        return ofModel.isEmpty ? variants(describedBy: name).map(\.id) : ofModel
    }

    /// Returns the ids of the metrics that a name selects. It is read as `score --metrics` reads it, or else as a title.
    func metrics(named name: String) -> [String] {
        let spelling = name.lowercased()
        let ids = metrics.map(\.id)
        if spelling == "all" { return ids }
        let registered = MetricRegistry.ids(named: name).filter(ids.contains)
        guard registered.isEmpty else { return registered }
        // Custom and imported metrics are not in the registry.
        return metrics.filter { metric in
            [
                metric.id, metric.title, String(metric.id.prefix { $0 != "@" }),
                metric.program?.fileName ?? metric.id,
            ].contains {
                Spelling($0) == Spelling(name)
            }
        }.map(\.id)
    }
}
