/// A message for the user. It travels from planning through the database to the terminal and the reports.
///
/// A note that changes numbers reaches the terminal, the first page and every table that shows those numbers. Any other is listed in
/// the report's details.
package struct Note: Sendable, Hashable, Codable {
    package enum Level: String, Sendable, Codable {
        /// The note says what a command is doing.
        case progress
        /// The note is for readers of the results. Nobody has to know it before the first video.
        case detail
        case note, warning, failure
    }

    /// The subject of a note. The results do not repeat a topic that has come up during the work.
    package enum Topic: Sendable, Hashable {
        case text(String)
        /// A video could not be generated, read or scored.
        case failure(Reason)
        /// A metric skips some videos.
        case skip(Reason)
        /// The work on a test set, by its name.
        case plan(String)
        /// The work does not fit into memory.
        case memory
        /// Another device would do the work faster.
        case device
    }

    /// The message. It is empty for a fact whose caveat says everything.
    package var text: String
    package var level: Level
    /// The models and metrics whose numbers it changes; nil if it changes none.
    package var fact: ScoreFact?
    /// The topic, or nil if only notes with the same text are about the same thing.
    private var sharedTopic: Topic?

    private enum CodingKeys: String, CodingKey { case text, level, fact }

    package init(_ text: String, _ level: Level = .progress, about topic: Topic? = nil) {
        self.text = text
        self.level = level
        sharedTopic = topic
    }

    package var topic: Topic { sharedTopic ?? .text(text) }

    /// The note as the terminal shows it.
    package var line: String {
        switch level {
        case .progress: text
        case .detail, .note: "note: \(text)"
        case .warning: "warning: \(text)"
        case .failure: "failed: \(text)"
        }
    }

    package func at(_ level: Level) -> Note {
        var note = self
        note.level = level
        return note
    }

    /// The same note with the names of the test sets that it concerns, if any are given.
    package func inTestSets(_ names: [String]) -> Note {
        guard !names.isEmpty else { return self }
        return Note("\(names.joined(separator: ", ")): \(text)", level, about: topic)
    }
}

extension Note {
    /// Creates a note that changes the meaning of no number, such as "array read as T×H×W×C".
    package static func routine(_ text: String) -> Note { Note(text, .note) }

    package static func warning(_ text: String) -> Note { Note(text, .warning) }

    package static func failure(of video: String, _ reason: Reason) -> Note {
        Note("\(video): \(reason)", .failure, about: .failure(reason))
    }

    package static func fact(_ fact: ScoreFact) -> Note {
        var note = routine(fact.note ?? "")
        note.fact = fact
        return note
    }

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
}

extension [Note] {
    /// Joins the texts that JSON and the library's public types have with the facts behind them.
    package init(texts: [String], facts: [ScoreFact]) {
        self = texts.map { text in
            facts.first { $0.note == text }.map(Note.fact) ?? .routine(text)
        }
    }

    /// The list of strings that JSON and the library's public types have.
    package var texts: [String] { map(\.text).filter { !$0.isEmpty }.uniqued() }

    package var facts: [ScoreFact] { compactMap(\.fact) }
}
