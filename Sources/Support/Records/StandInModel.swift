/// A generator whose videos say nothing about a published model.
package enum StandInModel: String, Sendable, Hashable, Codable {
    /// The built-in model that only moves the camera.
    case small
    /// A model with the built-in weights that were trained on toy clips.
    case demo
    /// A model with synthetic weights.
    case random

    /// The caveat for every reader of its numbers, without a capital or a full stop.
    package var caveat: String {
        switch self {
        case .small: "the small model only moves the camera; it is not the published ConsistI2V"
        case .demo: "a demo model draws only toy scenes; it is not a published model"
        case .random: "a synthetic model has random weights, so its videos are meaningless"
        }
    }
}

extension Variant {
    package var standIn: StandInModel? {
        if isSmallModel == true { return .small }
        switch weights {
        case .demo: return .demo
        case .synthetic: return .random
        default: return nil
        }
    }

    /// The kind of weights that pages and charts name. The small model is stored as `demo`, but has a name of its own instead.
    package var namedWeights: Provenance? { standIn == .small ? nil : weights }

    /// A report keeps no generator for its variants, so the bundled models are known by their titles.
    package static let bundledTitles = ["ConsistI2V", "Look-back"]

    /// A title or a model's name as it is shown: `small model` or `demo ConsistI2V` instead of `ConsistI2V`, so that a built-in
    /// model never passes for the published one. A name that the user has chosen stays.
    package func shown(_ name: String) -> String {
        let published = String(name.prefix { $0 != " " })
        guard Self.bundledTitles.contains(published) else { return name }
        switch standIn {
        case .small:
            let suffix = name.dropFirst(published.count)
            return "small model" + (suffix == " (weights small)" ? "" : suffix)
        case .demo: return "demo \(name)"
        case .random, nil: return name
        }
    }

    package var withShownTitle: Variant {
        var variant = self
        variant.title = shown(title)
        return variant
    }
}

extension [Variant] {
    /// The facts that warn of stand-in models among these variants.
    package var standInFacts: [ScoreFact] {
        var facts: [ScoreFact] = []
        for sameStandIn in grouped(by: \.standIn) {
            guard let model = sameStandIn[0].standIn else { continue }
            let variants = sameStandIn.map(\.id)
            if model == .small, Set(sameStandIn.compactMap(\.toggles)).count > 1 {
                facts.append(ScoreFact(.emptyAblation, variants: variants))
            }
            facts.append(ScoreFact(.standIn(model), variants: variants))
        }
        return facts
    }
}
