/// Something that planning or scoring has found, for the readers of the results.
///
/// A note cannot be made without saying what it affects. One that changes numbers reaches the terminal, the first page and every
/// table that shows those numbers. A routine one is listed in the report's details.
package enum Note: Sendable, Hashable {
    /// No number means anything else because of it, as with "array read as T×H×W×C".
    case routine(String)
    /// The fact names the models and metrics whose numbers it changes.
    case fact(ScoreFact)

    /// A note that changes numbers, and needs no `ScoreFact.Kind` of its own.
    ///
    /// - Parameters:
    ///   - metrics: their ids, or nil for all.
    ///   - variants: their ids, or none for all.
    ///   - brief: the words for a table, if `text` has examples or advice.
    package static func changing(
        _ metrics: [String]?, of variants: [String], _ text: String, brief: String? = nil
    ) -> Note {
        .fact(ScoreFact(.condition(brief ?? text), variants: variants, metrics: metrics, note: text))
    }

    /// A note that changes the numbers of all models in all metrics.
    package static func changingAll(_ text: String, brief: String? = nil) -> Note {
        .changing(nil, of: [], text, brief: brief)
    }

    /// The note without a full stop. A fact has none if its caveat says everything.
    package var text: String? {
        switch self {
        case .routine(let text): text
        case .fact(let fact): fact.note
        }
    }

    package var fact: ScoreFact? {
        if case .fact(let fact) = self { fact } else { nil }
    }
}

extension [Note] {
    /// Joins notes that were stored as a list of texts and a list of facts.
    package init(texts: [String], facts: [ScoreFact]) {
        self = texts.map { text in
            facts.first { $0.note == text }.map(Note.fact) ?? .routine(text)
        }
    }

    /// The list of strings that JSON and the library's public types have.
    package var texts: [String] { compactMap(\.text).uniqued() }

    package var facts: [ScoreFact] { compactMap(\.fact) }
}
