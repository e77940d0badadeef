import Records

/// An ambiguity in the user's files that only the user can resolve, with the command-line options that would resolve it.
///
/// A question is thrown as an error; nothing is asked interactively. It is printed like this:
/// `m1/first.png, m1/last.png may belong to one sample`
/// `if first.png is the input, add --include 'first' (20 samples, 20 prompts, such as “…”)`
///
/// The code that finds the problem proposes the answers. The outermost reader catches the error and calls `tried`, which reads
/// the files again with each answer. Only the answers that work are printed, with their outcome in brackets.
package struct InputQuestion: Sendable, Equatable {
    /// One change to the user's command.
    package enum Change: Sendable, Hashable {
        /// A pattern in place of the test set's folder.
        case testSet(String)
        case include(String)
        case exclude(String)
        case prompts(String)
        case reference(String)
        case column(ColumnRole, String)
        case match(SampleMatching.Choice)
    }

    package struct Answer: Sendable, Equatable {
        /// The condition under which this answer is right, worded to follow "if".
        var condition: String
        package var changes: [Change]
        /// A summary of the samples that the answer gives. It is nil until the answer has been tried.
        var outcome: String?

        package init(if condition: String, _ changes: [Change]) {
            self.condition = condition
            self.changes = changes
        }
    }

    /// Reads the files again with some changes.
    package typealias Reader = ([Change]) throws -> [Sample]

    var problem: String
    package var answers: [Answer]
    /// Advice for the case that no option is right, such as editing a file.
    var remedy: String?

    package init(_ problem: String, answers: [Answer], otherwise remedy: String? = nil) {
        self.problem = problem
        self.answers = answers
        self.remedy = remedy
    }

    var isTried: Bool { answers.allSatisfy { $0.outcome != nil } }

    /// The roles that its answers give to columns.
    private var roles: Set<ColumnRole> {
        var roles: Set<ColumnRole> = []
        for case .column(let role, _) in answers.flatMap(\.changes) { roles.insert(role) }
        return roles
    }

    var isAboutCategories: Bool { roles == [.category] }
    var isAboutMoments: Bool { !roles.isEmpty && roles.isSubset(of: ColumnRole.ofMoments) }

    private static let mostPrintedAnswers = 8

    /// Keeps the answers with which the files can be read, each with the samples and prompts that it gives.
    ///
    /// - Parameter noun: what the outcomes call a sample.
    package func tried(counting noun: String = "sample", with read: Reader) -> InputQuestion {
        var question = self
        let trials = Trials(of: answers, with: read, mayStopEarly: true)
        let readings = trials.readings.uniqued { $0.samples.map(\.inputs) }
        if readings.isEmpty, remedy == nil, let failure = trials.failure, !failure.hasPrefix(problem) {
            question.remedy = "before an option can settle that, this must be corrected: \(failure)"
        }
        if trials.hasStoppedEarly, remedy == nil {
            question.remedy = "name a smaller folder; this one is too large to try further options"
        }
        question.answers = readings.prefix(Self.mostPrintedAnswers).map { reading in
            var answer = reading.answer
            answer.outcome = Self.outcome(of: reading.samples, noun: noun)
            return answer
        }
        return question
    }

    static func outcome(of samples: [Sample], noun: String = "sample") -> String {
        let prompts = samples.filter(\.hasPrompt).compactMap(\.prompt)
        let counts = "\(CountText.text(samples.count, noun)), \(CountText.text(prompts.count, "prompt"))"
        guard let example = prompts.first?.trimmed else { return counts }
        let shown = example.prefix { !$0.isNewline }.prefix(40)
        return "\(counts), such as “\(shown)\(shown.count < example.count ? "…" : "")”"
    }
}

extension InputQuestion {
    /// The results of reading the files with each answer. An answer that raises a further question is combined with each answer
    /// to that one, so that one line of advice is enough.
    struct Trials {
        struct Reading {
            var answer: Answer
            var samples: [Sample]
        }

        private(set) var readings: [Reading] = []
        /// Why the first answer that cannot be completed has failed.
        private(set) var failure: String?
        private(set) var hasStoppedEarly = false
        /// Every trial reads the whole folder again.
        private var remainingTrials = 30

        private static let mostFurtherQuestions = 2

        /// - Parameter mayStopEarly: whether one working answer is enough for a very large folder. It is still combined with
        ///   every answer to a further question.
        init(of answers: [Answer], with read: Reader, mayStopEarly: Bool = false) {
            for answer in answers {
                hasStoppedEarly = mayStopEarly && !readings.isEmpty && ReadingCache.isExhausted
                if hasStoppedEarly { break }
                add(answer, furtherQuestions: 0, read)
            }
        }

        private mutating func add(_ answer: Answer, furtherQuestions: Int, _ read: Reader) {
            guard remainingTrials > 0 else { return }
            remainingTrials -= 1
            do {
                readings.append(Reading(answer: answer, samples: try read(answer.changes)))
            } catch TestSetError.question(var next) {
                let earlierFailure = failure
                let earlierCount = readings.count
                for further in next.answers where furtherQuestions < Self.mostFurtherQuestions {
                    guard let both = answer.followed(by: further) else { continue }
                    add(both, furtherQuestions: furtherQuestions + 1, read)
                }
                next.answers = []
                failure = earlierFailure ?? (readings.count == earlierCount ? next.description : nil)
            } catch {
                failure = failure ?? "\(error)"
            }
        }
    }
}

extension InputQuestion.Answer {
    /// Combines two answers. Returns nil if both set the same option.
    fileprivate func followed(by other: Self) -> Self? {
        let options = Set(changes.map(\.option))
        guard options.isDisjoint(with: other.changes.map(\.option)) else { return nil }
        return Self(if: "\(condition), and \(other.condition)", changes + other.changes)
    }

    fileprivate var text: String {
        let options = changes.compactMap(\.words).joined(separator: " ")
        let steps = [
            changes.testSet.map { "give \($0.inSingleQuotes) as the test set" },
            options.isEmpty ? nil : "add \(options)",
        ]
        let advice = "if \(condition), \(steps.compactMap(\.self).joined(separator: " and "))"
        return outcome.map { "\(advice) (\($0))" } ?? advice
    }
}

extension InputQuestion: CustomStringConvertible {
    /// The problem and its answers. Answers that have been tried get a line each.
    package var description: String {
        let lastResort = remedy.map { answers.isEmpty ? $0 : "otherwise \($0)" }
        let ways = answers.map(\.text) + [lastResort].compactMap(\.self)
        guard isTried, !answers.isEmpty else {
            return ([problem] + ways).joined(separator: "; ")
        }
        return ([problem] + ways).joined(separator: "\n  ")
    }
}

extension InputQuestion.Change {
    /// A key that is equal for changes of which a command can have only one.
    fileprivate var option: String {
        switch self {
        case .testSet: "test set"
        case .prompts: "--prompts"
        case .reference: "--reference"
        case .match: "--match"
        case .column(let role, _): "--column \(role.rawValue)"
        case .include, .exclude: words ?? ""
        }
    }

    /// The option as it is typed in a shell. It is nil for the test set, which is not an option.
    fileprivate var words: String? {
        switch self {
        case .testSet: nil
        case .include(let pattern): "--include \(pattern.inSingleQuotes)"
        case .exclude(let pattern): "--exclude \(pattern.inSingleQuotes)"
        case .prompts(let path): "--prompts \(ShellText.quoted(path))"
        case .reference(let path): "--reference \(ShellText.quoted(path))"
        case .column(.prompt, let header): "--prompt-column \(ShellText.quoted(header))"
        case .column(.key, let header): "--key-column \(ShellText.quoted(header))"
        case .column(let role, let header): "--column \(ShellText.quoted("\(role.rawValue)=\(header)"))"
        case .match(let choice): "--match \(choice.rawValue)"
        }
    }
}

extension [InputQuestion.Change] {
    /// The pattern that takes the place of the test set, if any.
    package var testSet: String? {
        for case .testSet(let pattern) in self { return pattern }
        return nil
    }
}

extension TestSetError {
    /// Returns the error without the options that it proposes. It is for readers that do not take these options or do not try
    /// them, because untried advice may be wrong.
    ///
    /// - Parameter remedy: the advice that a question gives instead.
    func replacingAnswers(with remedy: String?) -> TestSetError {
        guard case .question(let question) = self else { return self }
        return .question(InputQuestion(question.problem, answers: [], otherwise: remedy))
    }
}

extension InputOptions {
    package func applying(_ changes: [InputQuestion.Change]) -> InputOptions {
        var options = self
        for change in changes {
            switch change {
            case .testSet: break
            case .include(let pattern): options.include.append(pattern)
            case .exclude(let pattern): options.exclude.append(pattern)
            case .prompts(let path): options.prompts = path
            case .reference(let path): options.references = [path]
            case .column(let role, let header): options.columns[role] = header
            case .match(let choice): options.match = choice
            }
        }
        return options
    }
}

extension Sample {
    package var hasPrompt: Bool { prompt?.contains { !$0.isWhitespace } == true }

    /// The inputs and the category, for comparing two readings of a sample.
    var inputs: [String?] { [image, video, reference, prompt, category] }
}

extension String {
    /// A pattern as one word of a shell. It has quotes even where it needs none, so that the user can add a wildcard.
    var inSingleQuotes: String { "'" + replacing("'", with: "'\\''") + "'" }
}
