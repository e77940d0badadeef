internal import Hashing

/// The settings by which an experiment judges the scores of a run: baseline, margins, allowances, groups and factors. Changing
/// them makes a new experiment from the same videos and scores, and computes nothing.
package struct AnalysisSettings: Sendable, Hashable, Codable {
    struct VariantFactors: Sendable, Hashable, Codable {
        var title: String
        var model: String?
        /// The variant's level in each factor, by factor name.
        var levels: [String: String]
    }

    /// The id of the variant that the user has named as the baseline.
    package private(set) var baseline: String?
    /// The text of `--margin`, or nil for the defaults.
    package private(set) var margins: String?
    /// The text of `--allow`, or nil for none.
    package private(set) var allowed: String?
    /// The manifest's column `group`, by sample.
    private var sampleGroups: [String: String]?
    /// The factors of each variant, or nil if an earlier version has not recorded them for all.
    var variants: [VariantFactors]?

    /// The parts of a stored plan that matter here. Plans of all versions have this shape.
    private struct StoredPlan: Decodable {
        struct StoredVariant: Decodable {
            var id: String?
            var title: String?
            var model: String?
            var settings: [VariantSetting]?
            var isBaseline: Bool?
        }

        struct ReportSettings: Decodable {
            var margins: String?
            var allowed: String?
        }

        var variants: [StoredVariant]?
        var reportSettings: ReportSettings?
        var declaredGroups: [String: String]?
        var hasRecordedFactors: Bool?
    }

    /// - Parameter text: the JSON of a plan.
    package init(plan text: String) throws {
        let plan = try CanonicalJSON.value(StoredPlan.self, text)
        baseline = plan.variants?.first { $0.isBaseline == true }?.id
        margins = plan.reportSettings?.margins
        allowed = plan.reportSettings?.allowed
        sampleGroups = plan.declaredGroups

        guard plan.hasRecordedFactors == true else { return }
        variants = plan.variants?.map { variant in
            var levels: [String: String] = [:]
            for setting in variant.settings ?? [] { levels[setting.name] = setting.level }
            return VariantFactors(title: variant.title ?? "", model: variant.model, levels: levels)
        }
    }

    /// Whether two sets of settings are equal. Factors are ignored if either has not recorded them.
    func agrees(with other: AnalysisSettings) -> Bool {
        let haveSameFactors = variants == nil || other.variants == nil || variants == other.variants
        return haveSameFactors && baseline == other.baseline && margins == other.margins
            && allowed == other.allowed && sampleGroups == other.sampleGroups
    }

    package func hasOtherGroups(than other: AnalysisSettings) -> Bool {
        sampleGroups ?? [:] != other.sampleGroups ?? [:]
    }

    /// Whether a variant that both have has other factors or levels.
    package func hasOtherFactors(than other: AnalysisSettings) -> Bool {
        guard let variants, let others = other.variants else { return false }
        return variants.map(\.title) == others.map(\.title) && variants != others
    }

    package var digest: String {
        get throws { String(SHA256.hex(of: try CanonicalJSON.text(self).utf8).prefix(12)) }
    }
}
