import Analysis

/// A part of the details. Its blocks are empty if the report has nothing to show there.
protocol ReportSection {
    var context: ReportContext { get }
    var blocks: [Block] { get }
    /// The section's tables for `--table` and `tables/`. Unlike those in `blocks`, they may repeat each other's numbers.
    var namedTables: [Block] { get }

    init(context: ReportContext)
}

extension ReportSection {
    var namedTables: [Block] { blocks }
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

/// Everything about the run that the first page leaves out: the main tables, then folded sections. Each number stands once.
struct DetailsPage {
    let context: ReportContext

    var document: Document {
        let content = context.content
        let settings = SettingsSummary(content.variants, context.design)
        let summary = SummarySection(context: context)
        let drift = DriftSection(context: context)
        let isDriftMain = drift.hasLongVideos

        let opening = [.heading(1, context.title)] + summary.weightsNotice + blocks(StoppingSection.self)
        let factors = blocks(FactorSection.self, EqualMotionSection.self)
        let overview =
            blocks(SummarySection.self, TotalsSection.self, SubjectSection.self)
            + blocks(WorstCaseSection.self) + people + blocks(SampleSection.self)
        let results = (isDriftMain ? drift.blocks : []) + blocks(PublishedSection.self)
        let problems = blocks(MissingSection.self, FailureSection.self) + folded(ComparisonSection.self)
        var details = Self.folded(IntervalSection(context: context).meansOverFrames)
        details += folded(DistributionSection.self, CategorySection.self)
        if !isDriftMain { details += Self.folded(drift.blocks) }
        details += folded(CurveSection.self, VarianceSection.self, VideoSection.self, RuntimeSection.self)
        details += Self.folded(settings.section) + folded(ProvenanceSection.self)
        return context.completed(Document(opening + overview + factors + results + problems + details))
    }

    /// Every table that applies to the run, for `tables/`.
    var namedTables: Document {
        let sections: [any ReportSection.Type] = [
            StoppingSection.self, FactorSection.self, CostSection.self, SummarySection.self,
            TotalsSection.self,
            WorstCaseSection.self, PublishedSection.self, MissingSection.self, FailureSection.self,
            ComparisonSection.self, UndecidedSection.self, IntervalSection.self, DistributionSection.self,
            CategorySection.self, DriftSection.self, EqualMotionSection.self, VarianceSection.self,
            CorrelationSection.self,
            VideoSection.self, RuntimeSection.self, ProvenanceSection.self,
        ]
        let settings = SettingsSummary(context.content.variants, context.design).section
        let tables = sections.flatMap { $0.init(context: context).namedTables }
        let further = people + IntervalSection(context: context).meansOverFrames + settings
        return context.completed(Document(tables + further))
    }

    private var people: [Block] {
        context.content.people.map { PeopleSection($0, in: context.content).blocks } ?? []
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
}
