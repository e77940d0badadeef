import Synchronization

/// Finds the confounds between the variants of one report.
///
/// A confound is a difference other than quality that may explain a result. It comes from the conditions of scoring, such as
/// another frame size, or from a defect, such as frozen frames. A difference that the user has swept on purpose is no confound.
final class ConfoundSearch: Sendable {
    private let content: ReportContent
    private let aggregates: Aggregates
    private let intentions: Intentions

    /// Maps a metric id and a variant id to the first variant that was scored in the same way. In most reports all variants are
    /// scored alike, and then no videos have to be paired.
    private let representatives = Mutex<[String: [String: String]]>([:])
    private let scoringCache = Mutex<[[String]: [Confound]]>([:])
    private let defectCache = Mutex<[[String]: [Confound]]>([:])

    /// With more variants than this, each is checked only against the best one and one variant of each of the largest groups.
    private static let mostPairedVariants = 45
    private static let partnersAmongMany = 8

    init(_ content: ReportContent, _ design: Design, _ aggregates: Aggregates) {
        self.content = content
        self.aggregates = aggregates
        intentions = Intentions(content.variants, design)
    }

    /// Returns the confounds that can change the metric, without the differences that the user has asked for.
    func confounds(of contrast: VariantContrast, in metric: MetricInfo) -> [Confound] {
        zip(contrast.variants, contrast.baselines).flatMap { confounds(between: $0, $1, in: metric) }
    }

    private func confounds(between variant: String, _ baseline: String, in metric: MetricInfo) -> [Confound] {
        let defects = defectCache.remembered([variant, baseline]) {
            aggregates.defects.confounds(between: variant, baseline, of: aggregates.defects)
        }
        let all = scoringConfounds(between: variant, baseline, in: metric) + defects
        guard !all.isEmpty, let modelSide = intentions.variant(variant),
            let other = intentions.variant(baseline)
        else { return [] }

        // Bars and panels make a frame larger, but not its picture.
        let padded = Set(all.filter { $0.kind == .bars || $0.kind == .panels }.flatMap(\.samples))
        let isOneRun = content.source(of: modelSide, metric)?.run == content.source(of: other, metric)?.run
        return all.compactMap { confound in
            let isPadding = confound.kind == .size && !padded.isEmpty && confound.samples.isSubset(of: padded)
            guard confound.difference.effect(on: metric) != .none, !isPadding,
                !intentions.intend(confound.difference, between: modelSide, other, inOneRun: isOneRun)
            else { return nil }
            return confound
        }
    }

    private func scoringConfounds(between variant: String, _ baseline: String, in metric: MetricInfo)
        -> [Confound]
    {
        let representativeOf = representatives(in: metric)
        guard let modelSide = representativeOf[variant], let other = representativeOf[baseline],
            modelSide != other
        else { return [] }
        return scoringCache.remembered([metric.id, modelSide, other]) {
            ColumnPair(column(modelSide, metric), column(other, metric)).confounds
        }
    }

    private func column(_ id: String, _ metric: MetricInfo) -> ScoreColumn {
        ScoreColumn(
            id, metric, in: content, scores: aggregates.all(id, metric.id), set: aggregates.set(id, metric.id)
        )
    }

    private func representatives(in metric: MetricInfo) -> [String: String] {
        representatives.remembered(metric.id) {
            let compressions = Set(
                content.storedVideos.values.joined().map { $0.format.values[.compression] })
            let groups = content.variants.filter(\.competes).map(\.id).grouped {
                column($0, metric).allConditions(countsBits: compressions.count > 1)
            }
            return Dictionary(uniqueKeysWithValues: groups.flatMap { group in group.map { ($0, group[0]) } })
        }
    }

    /// The pairs that may have a confound, each with the later variant first.
    ///
    /// - Parameter best: is paired with all others, because its value may be printed in bold.
    func candidates(among variants: [String], best: String?, in metric: MetricInfo) -> [VariantContrast] {
        let representativeOf = representatives(in: metric)
        let groups = variants.grouped {
            [representativeOf[$0], aggregates.defects.signature(of: $0)] as [AnyHashable]
        }
        guard groups.count > 1 else { return [] }

        let groupOf = Dictionary(
            uniqueKeysWithValues: groups.flatMap { group in group.map { ($0, group[0]) } })
        let largest = groups.sorted { $0.count > $1.count }.prefix(Self.partnersAmongMany).map { $0[0] }
        let partners = Set(
            variants.count > Self.mostPairedVariants ? largest + [best].compactMap(\.self) : variants)
        return variants.allPairs.compactMap { pair in
            guard groupOf[pair[0]] != groupOf[pair[1]], pair.contains(where: partners.contains) else {
                return nil
            }
            return VariantContrast(pair[1], against: pair[0])
        }
    }
}

extension Mutex {
    /// Returns the cached entry, or computes and stores it. The lock is not held meanwhile, so `compute` may ask for other
    /// entries.
    fileprivate func remembered<Key: Hashable & Sendable, Entry: Sendable>(_ key: Key, compute: () -> Entry)
        -> Entry
    where Value == [Key: Entry] {
        if let known = withLock({ $0[key] }) { return known }
        let entry = compute()
        withLock { $0[key] = entry }
        return entry
    }
}

/// Tells the differences in format that the user has asked for from those that merely happen.
struct Intentions: Sendable {
    private let variantsByID: [String: Variant]
    private let design: Design

    init(_ variants: [Variant], _ design: Design) {
        self.variantsByID = Dictionary(variants.map { ($0.id, $0) }) { first, _ in first }
        self.design = design
    }

    func variant(_ id: String) -> Variant? { variantsByID[id] }

    /// Returns whether the user has asked for a difference, for example by sweeping the number of frames.
    ///
    /// - Parameter inOneRun: whether one command has made both variants. Only then can a setting have been swept.
    func intend(
        _ difference: ConditionDifference, between variant: Variant, _ baseline: Variant, inOneRun: Bool
    )
        -> Bool
    {
        let swept = inOneRun ? sweptSettings(variant, baseline) : []
        switch difference.kind {
        case .bars: return swept.contains { Spelling($0.model.name) == Spelling("image_fit") }
        case .size, .length, .rate, .compression: break
        default: return false
        }

        // If a setting of one model is swept, any change of format counts as its intended effect. Between two models, and for
        // finished videos, the setting must state the format: `frames` 16 and 24 account for lengths of 16 and 24 frames.
        let isOneModel = design.variant(variant.id)?.model == design.variant(baseline.id)?.model
        return swept.contains { setting in
            let isGiven = setting.model.origin?.isDescriptive != true
            if isOneModel && isGiven { return true }
            return Self.states(setting.model, difference)
                && Self.states(setting.baseline, difference.reversed)
        }
    }

    private static func states(_ setting: VariantSetting, _ difference: ConditionDifference) -> Bool {
        ConditionDifference.numbers(in: setting.value).contains(where: difference.numbers.contains)
    }

    /// Returns the settings that were swept between two variants. Weights do not count, because another checkpoint is another
    /// model. Settings that were guessed from names do not count either.
    private func sweptSettings(_ variant: Variant, _ baseline: Variant) -> [Match<VariantSetting>] {
        let factors = design.factors.filter { $0.kind == .setting || $0.kind == .component }
        return factors.compactMap { factor in
            guard factor.name != VariantSetting.weights,
                let setting = variant.settings?.first(where: { $0.name == factor.name }),
                let other = baseline.settings?.first(where: { $0.name == factor.name }),
                setting.value != other.value, setting.origin != .name
            else { return nil }
            return Match(model: setting, baseline: other)
        }
    }
}
