import Analysis
import Store

/// The plan of a human evaluation: its questions, its clips, and the pages that each rater sees. It is stored with the answers
/// and never shown to raters.
package struct BlindStudy: Sendable, Codable, Equatable {
    package typealias Form = ReportContent.People.Form

    /// The name of the study's database in its folder.
    package static let fileName = "study.sqlite"

    /// A run whose videos are judged.
    package struct Source: Sendable, Codable, Equatable {
        /// The path of the run's database. It is relative to the study's folder if both can move together.
        package var store: String
        package var run: Int64
        /// The folder that the run wrote its report to, in the same form as `store`.
        package var home: String

        package init(store: String, run: Int64, home: String) {
            self.store = store
            self.run = run
            self.home = home
        }
    }

    /// A video as raters get it.
    package struct Clip: Sendable, Codable, Equatable {
        /// The file's name in the folder `media`. It reveals nothing about the video.
        package var file: String
        package var sample: String
        package var category: String
        /// Id of the model in the report; nil for clips of checks.
        package var variantID: String?
        package var seed: UInt64?

        private enum CodingKeys: String, CodingKey { case file, sample, category, variantID = "system", seed }

        package init(
            file: String, sample: String, category: String, variantID: String? = nil, seed: UInt64? = nil
        ) {
            self.file = file
            self.sample = sample
            self.category = category
            self.variantID = variantID
            self.seed = seed
        }
    }

    /// One page of one rater.
    package struct Task: Sendable, Codable, Equatable {
        /// Indices into the study's `clips`, in the order shown.
        package var clips: [Int]
        /// The clip that an attentive rater prefers, if this page is an attention check. The others are corrupted copies of it.
        package var check: Int?
        /// The index of the earlier page that this one repeats, if any.
        package var repeats: Int?

        package init(clips: [Int], check: Int? = nil, repeats: Int? = nil) {
            self.clips = clips
            self.check = check
            self.repeats = repeats
        }
    }

    package var form: Form
    package var words: StudyWords
    package var sources: [Source]
    /// Ids of the models, in the report's order.
    package var variantIDs: [String]
    package var clips: [Clip]
    /// The pages of every rater.
    package var raters: [[Task]]

    private enum CodingKeys: String, CodingKey {
        case form, words, sources, variantIDs = "systems", clips, raters
    }

    package init(
        form: Form, words: StudyWords, sources: [Source], variantIDs: [String], clips: [Clip],
        raters: [[Task]]
    ) {
        self.form = form
        self.words = words
        self.sources = sources
        self.variantIDs = variantIDs
        self.clips = clips
        self.raters = raters
    }

    /// Whether an answer fits its page, so that nothing else is ever stored.
    package func accepts(_ answer: StudyAnswer, of rater: Int) -> Bool {
        guard raters.indices.contains(rater), raters[rater].indices.contains(answer.task),
            Set(answer.choices.keys) == Set(words.questions.map(\.id)), (0...1e6).contains(answer.seconds)
        else { return false }
        let shown = raters[rater][answer.task].clips.count
        return answer.choices.values.allSatisfy { choice in
            switch form {
            case .best, .pairs:
                // The choice lists positions on the page: at least one best video, or the better of two, or none for a tie.
                let allowedCounts = form == .best ? 1...shown : 0...1
                let hasNoRepeats = Set(choice).count == choice.count
                return allowedCounts.contains(choice.count) && hasNoRepeats
                    && choice.allSatisfy { (0..<shown).contains($0) }
            case .scale:
                // The choice has a rating for each video.
                return choice.count == shown && choice.allSatisfy { (1...5).contains($0) }
            }
        }
    }
}

/// The questions of a study and the words of its pages, in any language.
package struct StudyWords: Sendable, Codable, Equatable {
    /// One question, asked on every page.
    package struct Question: Sendable, Codable, Equatable {
        package var id: String
        package var text: String
        /// A sentence that explains the question.
        package var explanation: String?

        package init(id: String, text: String, explanation: String?) {
            self.id = id
            self.text = text
            self.explanation = explanation
        }
    }

    package var questions: [Question]
    /// The other texts of the pages, by their keys in the file.
    package var texts: [String: String]

    package init(questions: [Question], texts: [String: String]) {
        self.questions = questions
        self.texts = texts
    }
}
