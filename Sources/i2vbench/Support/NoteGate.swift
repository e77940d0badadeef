import I2VBenchKit
import Synchronization

/// The way by which the notes of a command reach the terminal. It lets each pass once.
///
/// Planning foresees much of what the results remark on, and several test sets cause the same notes. None of these places
/// knows what the others say: each states everything that holds.
final class NoteGate: Sendable {
    private struct Passed {
        var texts: Set<String> = []
        var topics: Set<Note.Topic> = []
    }

    private let passed = Mutex(Passed())

    /// Returns whether a note from before or during the work is to be printed.
    ///
    /// - Parameter groupsFailures: whether only the first failure for each reason passes.
    func admits(_ note: Note, groupsFailures: Bool) -> Bool {
        passed.withLock { passed in
            let hasNewText = passed.texts.insert(note.text).inserted
            let hasNewTopic = passed.topics.insert(note.topic).inserted
            return switch (note.topic, note.level) {
            // Their estimates change from one test set or attempt to the next.
            case (.plan, _), (.memory, _), (.device, _): hasNewTopic
            case (.failure, .failure): hasNewTopic || !groupsFailures
            // These tell of events, which may happen again.
            case (_, .progress), (_, .failure): true
            case (.text(note.text), _): hasNewTopic
            // These add to their topic which metrics or test sets it concerns.
            default: hasNewText
            }
        }
    }

    /// Returns what is left to print of a remark on the results.
    func line(for remark: Remark) -> String? {
        passed.withLock { $0.topics.contains(remark.note.topic) } ? remark.reminder : remark.note.line
    }
}

/// A note that is printed with the results.
struct Remark {
    var note: Note
    /// The line that replaces the note if its topic has come up during the work. Without one, the note is left out then.
    var reminder: String?
}
