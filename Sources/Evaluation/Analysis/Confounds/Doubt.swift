/// A warning about a result, with advice. `Doubt+Words.swift` turns it into sentences.
///
/// It is either about a defect of one variant's videos, such as blank frames, or about a confound: a difference between two
/// variants, such as their frame rate, that may explain their difference in a metric. The suspect is the variant that has the
/// defect or the questionable format.
package struct Doubt: Sendable, Hashable {
    package enum Outcome: Sendable {
        /// A defect of few videos, which costs no verdict.
        case minor
        /// A defect of most videos, or one that costs a verdict. This entry is about the variant alone.
        case major
        /// A confound has cost a pair of variants its verdict.
        case withheld
        /// The user has asked for the verdict with `--allow`.
        case allowed
    }

    package var kind: ConditionDifference.Kind
    package var outcome: Outcome
    /// The values of the two variants; empty for a defect.
    var values: [String] = []
    /// The videos that have the defect.
    var found: FoundDefect?
    /// What would make the comparison fair; nil if nothing does.
    var remedy: String?
    /// The lack of samples, if they are too few for a verdict, so that no remedy could lead to one.
    var shortage: Shortfall?

    package var isOfPair: Bool { outcome == .withheld || outcome == .allowed }

    init(_ found: FoundDefect, costsVerdict: Bool) {
        kind = found.kind
        outcome = found.isSevere || costsVerdict ? .major : .minor
        self.found = found
        remedy = found.remedy
    }

    /// - Parameters:
    ///   - suspect: the variant that `difference.value` is of.
    ///   - found: its videos that have the defect, if the difference is one.
    init(
        _ difference: ConditionDifference, _ outcome: Outcome, of suspect: Variant, other: Variant,
        found: FoundDefect? = nil
    ) {
        kind = difference.kind
        self.outcome = outcome
        self.found = found
        values = [difference.value, difference.baselineValue]
        remedy =
            switch kind {
            case _ where kind.isFormat: Self.remedy(forFormat: difference, of: suspect, other: other)
            // A verdict would favour the model whose frames lie on the common times.
            case .frames where difference.hasUnevenSteps: nil
            case .frames where values.contains(where: { $0.contains(FrameReduction.option) }):
                "score the same models with the same options in both experiments, because the common format depends on all of them"
            case .defect: found?.remedy
            case .compression: Self.remedy(forCompression: difference, of: suspect, other: other)
            case .resampling: "accept the difference with --allow resampling"
            case .parts:
                "name a model or checkpoint that has those of the training with --generator-weights"
            case .cut where difference.hasOnlyOtherStride:
                "pair all models with \(ScoreConditions.byTime) if their frame rates are true"
            case .cut: Self.commonProtocolRemedy(for: difference)
            default:
                "score both with the same inputs and options, or accept the difference with --allow \(kind.rawValue)"
            }
    }

    static let commonProtocolRemedy = "score the models together with --protocol common"

    private static func remedy(forFormat difference: ConditionDifference, of suspect: Variant, other: Variant)
        -> String
    {
        if difference.concernsUnknownRate { return "import the original videos again" }
        guard difference.hasEqualLengths else { return commonProtocolRemedy(for: difference) }
        let option = ShellWords(["--fps", "\(suspect.model ?? suspect.id)=\(difference.baselineValue)"]).text
        return "add \(option) if the videos move at one speed and only their labels differ, or "
            + "\(commonProtocolRemedy(for: difference)) if both rates are true"
    }

    private static func commonProtocolRemedy(for difference: ConditionDifference) -> String {
        commonProtocolRemedy
            + (difference.metricsLostToCommon.map { " (which rules out \(Phrase.list($0)))" } ?? "")
    }

    private static func remedy(
        forCompression difference: ConditionDifference, of suspect: Variant, other: Variant
    )
        -> String
    {
        // Generated videos can be stored like finished ones.
        let finished = suspect.isGenerated ? difference.reversed : difference
        if suspect.isGenerated != other.isGenerated {
            if let factor = PixelEncoding.rateFactor(in: finished.value) {
                return "store the generated videos alike with --crf \(NumberFormat.short(factor))"
            }
            if finished.value == PixelStorage.lossless.rawValue {
                return "store the generated videos alike with --lossless"
            }
        }
        return
            "export all videos again from their original frames in the same way, or accept the difference with --allow compression"
    }
}

extension Doubt {
    /// One of two variants.
    struct Side {
        var variant: Variant
        var defects: DefectSurvey
    }

    /// Returns nil unless the confound has cost the verdict, or the verdict was given because `--allow` names it.
    ///
    /// - Parameters:
    ///   - sides: the model and the baseline.
    ///   - withholding: the kinds that have cost the verdict.
    init?(
        _ confound: Confound, between sides: [Side], withholding: Set<ConditionDifference.Kind>,
        shortage: Shortfall?, allowed: Allowances
    ) {
        let isWithheld = withholding.contains(confound.kind)
        let isTestedOnRequest = withholding.isEmpty && allowed.contains(confound.kind)
        guard isWithheld || isTestedOnRequest else { return nil }
        let isReversed = confound.suspect == .baseline
        let suspect = sides[isReversed ? 1 : 0]
        self.init(
            isReversed ? confound.difference.reversed : confound.difference,
            isWithheld ? .withheld : .allowed,
            of: suspect.variant, other: sides[isReversed ? 0 : 1].variant,
            found: suspect.defects.found(confound.kind, in: suspect.variant.id))
        self.shortage = shortage
    }
}

// MARK: - Before the first video

extension Doubt {
    /// Returns warnings about the verdicts that different video formats may cost, before any video is generated.
    ///
    /// - Parameter formats: the known format of each variant's videos, by variant id.
    package static func foreseen(
        among variants: [Variant], formats: [String: ScoreConditions], metrics: [MetricInfo],
        allowed: Allowances
    ) -> [Note] {
        let intentions = Intentions(variants, Design(variants))
        let known = variants.filter { $0.competes && formats[$0.id] != nil }
        var entries: [Entry] = []
        for groups in known.grouped(by: { formats[$0.id] }).allPairs {
            let differences = formats[groups[0][0].id, default: ScoreConditions()].notableDifferences(
                from: formats[groups[1][0].id, default: ScoreConditions()])
            for confound in differences.filter({ !allowed.contains($0.kind) }).map(Confound.init) {
                let isReversed = confound.suspect == .baseline
                let difference = isReversed ? confound.difference.reversed : confound.difference
                let sides = isReversed ? groups.reversed() : groups
                let affected = metrics.filter {
                    ![.none, .withinMargin, .slight].contains(difference.effect(on: $0))
                }
                for suspect in sides[0] {
                    let other = sides[1].first {
                        suspect.sharesProtocol(with: $0)
                            && !intentions.intend(difference, between: suspect, $0, inOneRun: true)
                    }
                    guard let other else { continue }
                    let doubt = Doubt(difference, .withheld, of: suspect, other: other)
                    let titles = [suspect, other].map(\.withShownTitle.title)
                    entries += affected.map { Entry(doubt: doubt, metric: $0, variants: titles) }
                }
            }
        }
        return entries.notes(for: .forecast)
    }
}
