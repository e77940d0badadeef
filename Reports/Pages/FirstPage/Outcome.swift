import Analysis
import Statistics

/// What the effects of one component or variant amount to. It chooses the bold words of a finding.
///
/// A still, looped or blurred video wins every metric of steadiness, and often those that compare its pixels with a reference.
/// So only a gain in another metric helps, and only a loss in one harms.
package enum Outcome {
    case helps, harms, mixed
    case steadier, lessSteady
    /// To the reference video, and from it.
    case closer, further
    case moreMotion, lessMotion
    /// The only differences are in metrics that measure neither quality nor motion.
    case differs

    /// The outcomes that a title states, the one that counts first. There is at least one.
    static func all(of effects: [Effect]) -> [Outcome] {
        let differences = effects.flatMap(\.differences)
        var outcomes = Merit.allCases.compactMap { merit -> Outcome? in
            let verdicts = differences.filter { $0.metric.merit == merit }.map(\.verdict).uniqued()
            guard verdicts.count == 1 else { return verdicts.isEmpty ? nil : .mixed }
            return verdicts[0] == .better ? merit.gain : merit.loss
        }
        if outcomes.first == .mixed { return [.mixed] }
        outcomes.removeAll { $0 == .mixed }

        // A clear result needs only what speaks against it.
        if let first = outcomes.first, [.helps, .harms].contains(first) {
            return [first] + outcomes.filter { $0.isGain != first.isGain }
        }
        let motion = differences.filter(\.metric.measuresMotion).map(\.verdict).uniqued()
        if motion.count == 1 { outcomes.append(motion[0] == .higher ? .moreMotion : .lessMotion) }
        return outcomes.isEmpty ? [.differs] : outcomes
    }

    /// It is nil for an outcome that is neither a gain nor a loss.
    var isGain: Bool? {
        switch self {
        case .helps, .steadier, .closer: true
        case .harms, .lessSteady, .further: false
        case .mixed, .moreMotion, .lessMotion, .differs: nil
        }
    }

    /// What a component does, such as `makes videos steadier`.
    var wordsOfComponent: String {
        switch self {
        case .helps: "helps"
        case .harms: "does harm"
        case .mixed: "has mixed effects"
        case .steadier: "makes videos steadier"
        case .lessSteady: "makes videos less steady"
        case .closer: "brings videos closer to the reference"
        case .further: "takes videos further from the reference"
        case .moreMotion: "adds motion"
        case .lessMotion: "reduces motion"
        case .differs: "makes a difference"
        }
    }

    /// The word for a main effect in one metric.
    var wordsOfEffect: String {
        self == .lessSteady ? "less steady" : "\(self)"
    }

    /// How a variant compares, such as `is steadier than B`.
    ///
    /// - Parameter rivals: nil if the sentence has named them already.
    func words(against rivals: String?) -> String {
        let than = rivals.map { " than \($0)" } ?? ""
        return switch self {
        case .helps: "is better" + than
        case .harms: "is worse" + than
        case .mixed: "and \(rivals ?? "its rival") each lead in some metrics"
        case .steadier: "is steadier" + than
        case .lessSteady: "is less steady" + than
        case .closer: "is closer to the reference" + than
        case .further: "is further from the reference" + than
        case .moreMotion: "moves more" + than
        case .lessMotion: "moves less" + than
        case .differs: "differs" + (rivals.map { " from \($0)" } ?? "")
        }
    }
}

extension [Outcome] {
    /// Such as `is steadier than B and moves less, but is further from the reference`.
    func phrase(_ words: (Outcome) -> String) -> String {
        let contrary = filter { $0.isGain != nil && $0.isGain != self[0].isGain }
        let agreeing = Phrase.list(filter { !contrary.contains($0) }.map(words))
        return contrary.isEmpty ? agreeing : "\(agreeing), but \(Phrase.list(contrary.map(words)))"
    }
}

/// What a lead in a metric shows, the most telling first.
enum Merit: CaseIterable {
    /// Stillness cannot win the metric.
    case quality
    case steadiness
    /// Closeness to the pixels of the reference video.
    case closeness

    var gain: Outcome {
        switch self {
        case .quality: .helps
        case .steadiness: .steadier
        case .closeness: .closer
        }
    }

    var loss: Outcome {
        switch self {
        case .quality: .harms
        case .steadiness: .lessSteady
        case .closeness: .further
        }
    }

    var superlative: String {
        switch self {
        case .quality: "best"
        case .steadiness: "steadiest"
        case .closeness: "closest to the reference"
        }
    }
}

extension MetricInfo {
    /// It is nil for a metric in which neither direction is better.
    var merit: Merit? {
        guard measuresQuality else { return nil }
        guard rewardsStillness else { return .quality }
        return favoursStaticVideos ? .steadiness : .closeness
    }
}
