import Statistics

/// One thing that a report asserts, with the test that supports it. `report.json` lists those of the first page.
package struct Claim: Sendable, Codable, Hashable {
    package enum Kind: String, Sendable, Codable {
        /// The variants are better than the baselines, or higher in a metric without a preferred direction.
        case better, higher
        /// The variant is better than each of the baselines.
        case best
        case interaction, category
        /// The variants and baselines that differ in one factor are all within the margin of each other.
        case equivalent
        /// Neither a difference nor equivalence was shown for the variants and baselines that differ in one factor.
        case undecided

        // Facts, which need no test.
        case identical, control, weights
        /// The variants lead in a metric that rewards stillness, and move significantly less than the baselines.
        case lessMotion = "less_motion"
    }

    package struct Test: Sendable, Codable, Hashable {
        package var method: String
        /// Unscaled, over the samples that were tested.
        package var mean: Double
        package var baselineMean: Double
        /// The p value of the hypothesis “no difference”, corrected over the whole page.
        package var pValue: Double
        package var margin: Double?

        package init(
            method: String, mean: Double, baselineMean: Double, pValue: Double, margin: Double? = nil
        ) {
            self.method = method
            self.mean = mean
            self.baselineMean = baselineMean
            self.pValue = pValue
            self.margin = margin
        }
    }

    package var kind: Kind
    package var metrics: [String] = []
    package var variants: [String]
    package var baselines: [String] = []
    package var category: String?
    package var samples: Int?
    /// The supporting test. If the claim needs several, this is the one that came closest to failing.
    package var test: Test?
    /// The largest unscaled difference that an undecided claim does not rule out. `samplesNeeded` estimates how many samples
    /// would decide the claim if the difference is real.
    package var bound: Double?
    package var samplesNeeded: Int?
    /// The wording of a claim that is a plain fact.
    package var text: String?
    /// The number of the finding that states it, from 1; nil if only a mark does.
    package var finding: Int?

    package init(
        kind: Kind, metrics: [String] = [], variants: [String], baselines: [String] = [],
        category: String? = nil, samples: Int? = nil, test: Test? = nil, bound: Double? = nil,
        samplesNeeded: Int? = nil, text: String? = nil, finding: Int? = nil
    ) {
        self.kind = kind
        self.metrics = metrics
        self.variants = variants
        self.baselines = baselines
        self.category = category
        self.samples = samples
        self.test = test
        self.bound = bound
        self.samplesNeeded = samplesNeeded
        self.text = text
        self.finding = finding
    }

    /// Whether it would be false if all variants were equally good in all categories.
    package var assertsDifference: Bool { test != nil && kind != .equivalent }
}

extension Claim {
    /// - Parameter tests: all that the claim rests on; at least one.
    package init(_ kind: Kind, _ contrast: VariantContrast, in metric: MetricInfo, tests: [Assessment]) {
        func closenessToFailing(_ test: Assessment) -> Double {
            kind == .equivalent ? abs(test.difference) : test.adjustedPValue ?? 1
        }
        let closest = tests.max { closenessToFailing($0) < closenessToFailing($1) } ?? tests[0]
        self.init(
            kind: kind, metrics: [metric.id], variants: contrast.variants.uniqued(),
            baselines: contrast.baselines.uniqued(),
            samples: closest.samples,
            test: Test(
                method: closest.method.rawValue, mean: closest.mean, baselineMean: closest.baselineMean,
                pValue: closest.adjustedPValue ?? 1, margin: closest.margin))
    }

    /// Creates the claim that one test supports. Returns nil if the test is undecided.
    package init?(_ contrast: VariantContrast, in metric: MetricInfo, test: Assessment) {
        if test.isIdentical == true {
            self.init(kind: .identical, variants: contrast.variants, baselines: contrast.baselines)
        } else if test.verdict == .equivalent {
            self.init(.equivalent, contrast, in: metric, tests: [test])
        } else if let lead = Lead(contrast, in: metric, test: test) {
            self = lead.claim
        } else {
            return nil
        }
    }
}

/// A significant difference, oriented so that the better side comes first. Every sentence about a difference is built from one.
package struct Lead {
    @Boxed package private(set) var metric: MetricInfo
    package let contrast: VariantContrast
    @Boxed package private(set) var test: Assessment
    /// The size of the difference, in multiples of the metric's automatic margin.
    package let size: Double

    package init?(_ contrast: VariantContrast, in metric: MetricInfo, test: Assessment?) {
        guard let test, test.verdict.isDifference else { return nil }
        self.contrast = test.lead > 0 ? contrast : contrast.reversed
        size = metric.size(of: test)
        self.metric = metric
        self.test = test.lead > 0 ? test : test.reversed
    }

    package var winner: String { contrast.variants[0] }
    package var loser: String { contrast.baselines[0] }
    package var claim: Claim {
        Claim(test.verdict == .better ? .better : .higher, contrast, in: metric, tests: [test])
    }
}

extension Aggregates {
    /// The means of the ranked variants, the best first; empty if neither direction is better.
    package func bestFirst(in metric: MetricInfo, category: String? = nil) -> [Aggregate] {
        guard metric.direction != .neither else { return [] }
        let sign = metric.sign
        let ranked = common[metric.id]?.variantIDs ?? []
        let groups = ranked.compactMap { group(variantID: $0, metric: metric.id, category: category) }
        return groups.sorted { sign * $0.summary.mean > sign * $1.summary.mean }
    }

    /// The ways in which the reference clips of some variants were cut.
    package func cuts(of variantIDs: [String], in metric: String) -> Set<ClipCut> {
        let allConditions = variantIDs.compactMap {
            self.set($0, metric)?.conditions ?? all($0, metric).first?.conditions
        }
        return Set(allConditions.compactMap(\.cut))
    }
}

extension ReportContent {
    /// The id of the baseline that the user has named, of a sweep's default, or of one that was guessed and announced.
    package var statedBaseline: String? {
        (variants.namedBaseline ?? variants.first { $0.isGuessedBaseline == true })?.id
    }

    /// The id of the variant that the others are measured against: the stated one, the one that was guessed, the one that a stopping
    /// rule names, the full model, or the first.
    ///
    /// - Parameter preferred: the id to return if no baseline was stated or guessed.
    package func baseline(preferring preferred: String? = nil) -> String? {
        let variants = variants.filter(\.competes)
        let full = variants.first?.hasComponents == true ? variants.first(where: \.isFullModel) : nil
        let fallback = stopping?.pairs.first?.baseline ?? (full ?? variants.first)?.id
        return statedBaseline ?? preferred ?? fallback
    }
}

extension MetricInfo {
    /// A difference in multiples of the automatic margin, which makes differences of all metrics comparable.
    package func size(of difference: Double, from baseline: Double) -> Double {
        abs(difference) * scale / max(automaticMargin.width(baseline: baseline * scale), 1e-12)
    }

    package func size(of assessment: Assessment) -> Double {
        size(of: assessment.difference, from: assessment.baselineMean)
    }
}
