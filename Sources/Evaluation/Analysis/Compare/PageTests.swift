import Files
import Records
import Statistics

/// Gives `compare` the same tests that a report makes of one pair of models. If no report tests the pair, it builds the
/// evidence for a report of just these two.
struct PageTests: Sendable {
    /// One of the two models.
    struct Side: Sendable {
        var report: Report
        var variant: Variant
    }

    private let ids: VariantContrast
    private let sharedReport: Report?
    /// The values of the two models alone, the baseline's first.
    let contentOfPair: Deferred<ReportContent>
    private let evidenceOfPair: Deferred<Evidence>

    /// The ids of the two models in that evidence. Their own ids cannot serve, because two runs often use the same id.
    private static let roles = VariantContrast("model", against: "baseline")

    /// - Parameters:
    ///   - shared: the report that has both models; nil if they are from two runs.
    ///   - families: the number of pairs and test sets that share the error rate.
    init(
        _ model: Side, against baseline: Side, in shared: Report?, metrics: [MetricInfo], margins: Margins,
        allowed: Allowances, families: Int
    ) {
        ids = VariantContrast(model.variant.id, against: baseline.variant.id)
        sharedReport = shared
        let contentOfPair = Deferred {
            let first = model.report.content
            var content = ReportContent(
                title: first.title, testSet: first.testSet, variants: [], metrics: metrics, scores: [],
                provenance: first.provenance)
            content.margins = margins
            content.allowed = allowed
            content.defects = first.defects
            content.provenance.testSetCount = families
            content.sampleGroups = RelatedSamples.groups([
                first.sampleGroups, baseline.report.content.sampleGroups,
            ])
            content.add(baseline, as: Self.roles.baselines[0])
            content.add(model, as: Self.roles.variants[0])
            return content
        }
        self.contentOfPair = contentOfPair
        evidenceOfPair = Deferred {
            let content = contentOfPair.value
            return Evidence(content, Design(content.variants), Aggregates(content, [:], .forMeansAlone))
        }
    }

    /// Returns the evidence that tests a metric, and the ids that the two models have in it.
    private func evidence(for metric: MetricInfo) -> (tests: Evidence, pair: VariantContrast) {
        // A report does not test its controls and real clips.
        if let shared = sharedReport?.ranking?.evidence, shared.test(ids, in: metric) != nil {
            return (shared, ids)
        }
        return (evidenceOfPair.value, Self.roles)
    }

    func test(in metric: MetricInfo) -> Assessment? {
        let evidence = evidence(for: metric)
        return evidence.tests.test(evidence.pair, in: metric)
    }

    func confounds(in metric: MetricInfo) -> [Confound] {
        let evidence = evidence(for: metric)
        return evidence.tests.confounds(of: evidence.pair, in: metric)
    }
}

extension ReportContent {
    /// Adds a model's values under another id. The caller has decided that it may be compared.
    fileprivate mutating func add(_ side: PageTests.Side, as id: String) {
        let source = side.report.content
        var variant = Variant(id: id, title: id)
        variant.seeds = side.variant.seeds
        variant.protocols = side.variant.protocols
        variants.append(variant)
        storedVideos[id] = source.storedVideos[side.variant.id]
        for var timeline in source.timelines where timeline.video.variantID == side.variant.id {
            timeline.video.variantID = id
            timelines.append(timeline)
        }

        for metric in metrics {
            sequences[Column(variantID: id, metric: metric.id)] = source.sequence(
                of: side.variant.id, metric.id)
            for var score in side.report.aggregates.all(side.variant.id, metric.id) {
                score.video.variantID = id
                scores.append(score)
            }
            if var set = source.set(side.variant.id, metric.id).map(source.withReference) {
                set.variantID = id
                setValues.append(set)
            }
        }
    }
}
