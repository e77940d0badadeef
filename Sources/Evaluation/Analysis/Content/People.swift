import Statistics

extension ReportContent {
    /// The results of a human evaluation, in which raters judged the videos without knowing their models.
    public struct People: Sendable, Codable, Equatable {
        /// How people answer.
        public enum Form: String, Sendable, Codable, CaseIterable {
            /// Pick all videos that are best.
            case best
            /// Pick the better of two, or none.
            case pairs
            /// Rate every video from 1 to 5.
            case scale
        }

        /// The result of one variant in one question.
        public struct Result: Sendable, Codable, Equatable {
            /// Id of the variant.
            package var variantID: String
            /// `best`: share of samples where it was among the best; `pairs`: Bradley-Terry strength; `scale`: mean rating.
            public var value: Double
            public var interval: Interval?
            public var answers: Int
            /// Whether no other variant is clearly better.
            public var isBest: Bool

            private enum CodingKeys: String, CodingKey {
                case variantID = "variant", value, interval, answers, isBest
            }

            package init(variantID: String, value: Double, interval: Interval?, answers: Int, isBest: Bool) {
                self.variantID = variantID
                self.value = value
                self.interval = interval
                self.answers = answers
                self.isBest = isBest
            }
        }

        /// How many more answers would show the difference between neighbours of the ranking.
        public struct Need: Sendable, Codable, Equatable {
            /// Ids of the better and the other variant.
            package var variantID: String
            public var other: String
            /// For 80 % power at the 5 % level; 0 where the difference is clear, nil where there is none.
            public var answers: Int?

            private enum CodingKeys: String, CodingKey { case variantID = "variant", other, answers }

            package init(variantID: String, other: String, answers: Int?) {
                self.variantID = variantID
                self.other = other
                self.answers = answers
            }
        }

        /// How well a metric agrees with people.
        public struct Correlation: Sendable, Codable, Equatable {
            /// Id of the metric.
            public var metric: String
            /// The category, or nil for all videos.
            public var category: String?
            /// Spearman's ρ between videos of the same samples; positive where people like what the metric prefers.
            public var value: Double
            public var interval: Interval?
            public var videos: Int

            package init(metric: String, category: String?, value: Double, interval: Interval?, videos: Int) {
                self.metric = metric
                self.category = category
                self.value = value
                self.interval = interval
                self.videos = videos
            }
        }

        /// One question of the study.
        public struct Question: Sendable, Codable, Equatable {
            public var id: String
            public var text: String
            public var results: [Result]
            /// Krippendorff's alpha; nil where no two people judged the same.
            public var agreement: Double?
            public var agreementInterval: Interval?
            public var needs: [Need]
            public var correlations: [Correlation]

            package init(
                id: String, text: String, results: [Result], agreement: Double?,
                agreementInterval: Interval?,
                needs: [Need], correlations: [Correlation]
            ) {
                self.id = id
                self.text = text
                self.results = results
                self.agreement = agreement
                self.agreementInterval = agreementInterval
                self.needs = needs
                self.correlations = correlations
            }
        }

        /// A rater whose answers do not count.
        public struct Exclusion: Sendable, Codable, Equatable {
            public var rater: String
            public var reason: String

            package init(rater: String, reason: String) {
                self.rater = rater
                self.reason = reason
            }
        }

        public var form: Form
        /// People whose answers count.
        public var raters: Int
        /// Answered pages that count, without checks.
        public var answers: Int
        public var samples: Int
        public var questions: [Question]
        public var excluded: [Exclusion]
        /// The rule by which raters are excluded, in words.
        public var rule: String

        package init(
            form: Form, raters: Int, answers: Int, samples: Int, questions: [Question], excluded: [Exclusion],
            rule: String
        ) {
            self.form = form
            self.raters = raters
            self.answers = answers
            self.samples = samples
            self.questions = questions
            self.excluded = excluded
            self.rule = rule
        }
    }
}
