import Analysis

/// A part of the details. Its blocks are empty if the report has nothing to show there.
protocol ReportSection {
    var context: ReportContext { get }
    var blocks: [Block] { get }

    init(context: ReportContext)
}

extension ReportSection {
    var report: Report { context.report }
    var content: ReportContent { context.content }
    var design: Design { context.design }
    var comparisons: Comparisons { context.comparisons }
    var charts: ChartSet { context.charts }
    var scoredMetrics: [MetricInfo] { context.scoredMetrics }
    var videoMetrics: [MetricInfo] { context.videoMetrics }
    var noun: String { context.noun }

    func figure(_ chart: Chart?) -> [Block] {
        guard let chart else { return [] }
        let caption: [Span] = chart.caption.isEmpty ? [] : [.text(chart.caption)]
        return [.figure(path: chart.path, alternative: chart.description, caption: caption)]
    }
}

/// Everything about the run: all findings, the main tables, then folded sections.
struct DetailsPage {
    let context: ReportContext

    var document: Document {
        let content = context.content
        let settings = SettingsSummary(content.variants, context.design)
        let summary = SummarySection(context: context)
        let people = content.people.map { PeopleSection($0, in: content).blocks } ?? []
        let drift = DriftSection(context: context)
        let isDriftMain = drift.hasLongVideos

        let opening =
            [.heading(1, context.title)] + summary.weightsNotice + Self.folded(allFindings)
            + blocks(StoppingSection.self)
        let factors = blocks(FactorSection.self)
        let overview =
            blocks(SummarySection.self, TotalsSection.self, SubjectSection.self) + settings.paragraph
            + blocks(WorstCaseSection.self) + people + blocks(SampleSection.self)
        let results = (isDriftMain ? drift.blocks : []) + blocks(PublishedSection.self)
        let problems =
            blocks(MissingSection.self, FailureSection.self)
            + folded(ComparisonSection.self, UndecidedSection.self)
        var details = Self.folded(means)
        details += folded(DistributionSection.self, CategorySection.self)
        if !isDriftMain { details += Self.folded(drift.blocks) }
        details += folded(
            CurveSection.self, VarianceSection.self, CorrelationSection.self, VideoSection.self,
            RuntimeSection.self, MetricSection.self)
        details += Self.folded(settings.section) + folded(ProvenanceSection.self)

        let main = context.comparesVariants ? factors + overview : overview + factors
        return context.completed(Document(opening + main + results + problems + details))
    }

    private func blocks(_ sections: any ReportSection.Type...) -> [Block] {
        sections.flatMap { $0.init(context: context).blocks }
    }

    private func folded(_ sections: any ReportSection.Type...) -> [Block] {
        sections.flatMap { Self.folded(blocks($0)) }
    }

    private static func folded(_ blocks: [Block]) -> [Block] {
        guard case .heading(_, let title)? = blocks.first else { return blocks }
        return [.details(title, Array(blocks.dropFirst()))]
    }

    /// In all metrics and variants.
    private var allFindings: [Block] {
        let findings = PageTestSet(whole: context).outline.map(\.spans)
        return findings.isEmpty ? [] : [.heading(2, "All findings"), .list(findings)]
    }

    private var means: [Block] {
        let section = IntervalSection(context: context)
        return section.blocks + section.termWeightedMeans
    }
}
