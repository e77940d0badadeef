import Analysis

/// The names of variants, and the levels in which they differ. A variant has the same name in every table.
///
/// A factor is something that the experiment varies, such as `steps`, and a level is a variant's value of it, such as `10`.
package struct VariantLabels {
    /// A row or column of the main table that shows the level of each variant in a factor.
    package struct Key {
        package var title: String
        /// The level of each variant, by variant id. It is missing where the factor does not apply.
        package var texts: [String: String]
    }

    /// One key for each factor with several levels. The components share the last one.
    package private(set) var keys: [Key] = []
    /// Whether the variants of one model differ only in their components.
    package let isAblation: Bool
    private var labels: [String: String] = [:]
    private let names: FactorNames
    /// The ids of the variants that have the default settings.
    private let defaults: Set<String>

    private static let defaultMark = " (default)"

    /// - Parameters:
    ///   - variants: with the names that tables show.
    ///   - comparesModels: false for a sweep in which each test set has one model.
    init(_ variants: [Variant], _ design: Design, comparesModels: Bool = true) {
        names = FactorNames(variants, design)
        defaults = Set(variants.filter { $0.isDefault == true }.map(\.id))
        let varied = design.factors.filter { $0.levels.count > 1 && (comparesModels || $0.kind != .model) }
        let otherFactors = varied.filter { $0.kind != .component }
        let components = varied.filter { $0.kind == .component && !design.hiddenFactors.contains($0.name) }
        isAblation = otherFactors.isEmpty && !components.isEmpty
        for factor in otherFactors where !design.hiddenFactors.contains(factor.name) {
            let texts = design.variants.reduce(into: [String: String]()) {
                $0[$1.id] = design.printedLevel(of: $1.id, in: factor)
            }
            keys.append(Key(title: name(of: factor), texts: texts))
        }
        for index in keys.indices where keys[index].title != Factor.modelName {
            for id in defaults { keys[index].texts[id]?.append(Self.defaultMark) }
        }
        if !components.isEmpty {
            var texts: [String: String] = [:]
            for variant in design.variants
            where components.contains(where: { variant.levels[$0.name] != nil }) {
                texts[variant.id] = components.map { variant.lacks($0.name) ? "✗" : "✓" }
                    .joined(separator: "\u{A0}")
            }
            keys.append(Key(title: components.map(names.title).joined(separator: ", "), texts: texts))
        }
        for variant in variants { labels[variant.id] = variant.title + mark(of: variant.id) }
    }

    package subscript(id: String) -> String { labels[id] ?? id }

    /// ` (default)` for a variant with the default settings, or else nothing.
    func mark(of id: String) -> String { defaults.contains(id) ? Self.defaultMark : "" }

    /// Whether the keys alone tell these variants apart. Real videos and controls have no levels, and keep their names.
    package func keysIdentify(_ variants: [Variant]) -> Bool {
        let levels = variants.filter(\.competes).map { variant in keys.compactMap { $0.texts[variant.id] } }
        return !keys.isEmpty && !levels.contains([]) && Set(levels).count == levels.count
    }

    func name(of factor: Factor) -> String { names.title(of: factor) }

    /// A variant as a person would call it in a sentence: `tau 700, d0 0.5` or `checkpoint-2000`, with its model only beside others.
    func shortName(of id: String, in report: Report) -> String {
        let design = report.design
        let levels = design.variedSettings.compactMap { factor in
            design.level(of: id, in: factor).map { level($0, of: factor) }
        }
        guard let variant = design.variant(id), !levels.isEmpty, design.factors.components.isEmpty,
            design.hiddenFactors.isEmpty, report.selection.names.variants[id] == nil,
            self[id] != variant.model
        else { return self[id] }
        let settings = levels.joined(separator: ", ")
        let hasOneModel = design.variants.allSatisfy { $0.model == variant.model }
        return (hasOneModel ? settings : "\(variant.model) (\(settings))") + mark(of: id)
    }

    /// `steps 10` or `S.Cond off`. The name of a model or a checkpoint stands alone, unless it is only a number.
    func level(_ level: String, of factor: Factor) -> String {
        let isName = factor.kind == .checkpoint || factor.name == VariantSetting.weights
        if factor.kind == .model || isName && Double(level) == nil { return level }
        return "\(name(of: factor)) \(level)"
    }
}
