import Analysis
import Foundation
import Statistics
import Store

/// Analyses the answers of a human evaluation: it excludes inattentive raters, scores each model, and correlates the ratings
/// with the metrics.
///
/// A study has one of three forms, which decides a model's score:
///
/// - `best`: raters pick the best videos of a page. The score is the fraction of pages on which the model was picked.
/// - `scale`: raters give each video 1 to 5. The score is the mean rating.
/// - `pairs`: raters pick the better of two. The score is the model's Bradley–Terry strength.
///
/// Confidence intervals come from resampling both the raters and the samples (a pigeonhole bootstrap).
package struct StudyResults {
    package typealias People = ReportContent.People

    private let study: BlindStudy
    /// The answers by rater and page, or nil where there is none yet.
    private let answers: [[StudyAnswer?]]
    private let excluded: [Int: String]
    private let bootstrap = PigeonholeBootstrap()
    /// The index of each sample, by name.
    private let samples: [String: Int]

    /// One rater's opinion of one video, or of a pair of them.
    private struct Judgement {
        var rater: Int
        var sample: Int
        var variantIndex: Int
        /// `best`: whether it was chosen; `scale`: the rating; `pairs`: 1 for the first, 0 for the other, ½ for neither.
        var value: Double
        /// The index of the other model of a pair, or -1 in the other forms.
        var other = -1
    }

    /// - Throws: `StoreError`.
    package init(_ store: StudyStore) throws {
        study = try CanonicalJSON.value(BlindStudy.self, store.plan())
        var answers: [[StudyAnswer?]] = []
        for (rater, tasks) in study.raters.enumerated() {
            var ownAnswers = [StudyAnswer?](repeating: nil, count: tasks.count)
            for answer in try store.answers(of: rater) where study.accepts(answer, of: rater) {
                ownAnswers[answer.task] = answer
            }
            answers.append(ownAnswers)
        }
        self.answers = answers
        var excluded: [Int: String] = [:]
        for rater in answers.indices {
            let (failed, answered) = Self.checks(study, study.raters[rater], answers[rater])
            if failed > 0, 2 * failed >= answered {
                excluded[rater] = "failed \(failed) of \(answered) checks"
            }
        }
        self.excluded = excluded
        let names = study.clips.filter { $0.variantID != nil }.map(\.sample)
        var samples: [String: Int] = [:]
        for name in names where samples[name] == nil { samples[name] = samples.count }
        self.samples = samples
    }

    /// The judged runs.
    package var sources: [BlindStudy.Source] { study.sources }

    static let rule =
        "at least half of the checks failed: a good clip next to corrupted copies was not preferred, or "
        + "a repeated page was answered differently"

    /// Progress of every rater: answered pages and all pages.
    package var progress: [(answered: Int, pages: Int)] {
        answers.map { ($0.count { $0 != nil }, $0.count) }
    }

    /// Counts the attention checks and repeated pages that a rater has answered, and those that the rater has failed.
    private static func checks(_ study: BlindStudy, _ tasks: [BlindStudy.Task], _ answers: [StudyAnswer?])
        -> (
            failed: Int, answered: Int
        )
    {
        var failed = 0
        var answered = 0
        for (task, answer) in zip(tasks, answers) {
            guard let answer else { continue }
            if let good = task.check, let index = task.clips.firstIndex(of: good) {
                answered += 1
                let isPassed = answer.choices.values.allSatisfy { choice in
                    study.form == .scale
                        ? choice.indices.allSatisfy { $0 == index || choice[$0] < choice[index] }
                        : choice == [index]
                }
                if !isPassed { failed += 1 }
            } else if let earlier = task.repeats, let first = answers[earlier] {
                answered += 1
                if contradict(study.form, (tasks[earlier], first), (task, answer)) { failed += 1 }
            }
        }
        return (failed, answered)
    }

    /// Whether two answers about the same videos contradict each other in every question.
    private static func contradict(
        _ form: BlindStudy.Form, _ earlier: (task: BlindStudy.Task, answer: StudyAnswer),
        _ later: (task: BlindStudy.Task, answer: StudyAnswer)
    ) -> Bool {
        earlier.answer.choices.allSatisfy { question, earlierChoice in
            let laterChoice = later.answer.choices[question] ?? []
            if form == .scale {
                // Ratings contradict each other if they differ by more than 1.5 points on average.
                let laterRatings = Dictionary(uniqueKeysWithValues: zip(later.task.clips, laterChoice))
                let differences = zip(earlier.task.clips, earlierChoice).map { clip, rating in
                    abs(rating - (laterRatings[clip] ?? 0))
                }
                return Double(differences.reduce(0, +)) > 1.5 * Double(earlierChoice.count)
            }
            let earlierClips = Set(earlierChoice.map { earlier.task.clips[$0] })
            let laterClips = Set(laterChoice.map { later.task.clips[$0] })
            return !earlierClips.isEmpty && !laterClips.isEmpty && earlierClips.isDisjoint(with: laterClips)
        }
    }

    /// - Parameter content: the report of the judged runs, for the correlation with their metrics.
    package func people(in content: ReportContent) -> People {
        let counted = answers.indices.filter { excluded[$0] == nil }
        var pages = 0
        for rater in counted {
            for (task, answer) in zip(study.raters[rater], answers[rater])
            where task.check == nil && task.repeats == nil && answer != nil { pages += 1 }
        }
        let judged = Set(study.words.questions.first.map { judgements($0.id).map(\.sample) } ?? [])
        return People(
            form: study.form, raters: counted.count { answers[$0].contains { $0 != nil } }, answers: pages,
            samples: judged.count,
            questions: pages == 0 ? [] : study.words.questions.map { question($0, content) },
            excluded: excluded.sorted { $0.key < $1.key }.map {
                People.Exclusion(rater: "rater \($0.key + 1)", reason: $0.value)
            }, rule: Self.rule)
    }

    private func judgements(_ question: String) -> [Judgement] {
        answers.indices.filter { excluded[$0] == nil }.flatMap { rater -> [Judgement] in
            zip(study.raters[rater], answers[rater]).flatMap { task, answer -> [Judgement] in
                guard task.check == nil, task.repeats == nil, let choice = answer?.choices[question] else {
                    return []
                }
                return judgements(of: rater, task, choice)
            }
        }
    }

    private func judgements(of rater: Int, _ task: BlindStudy.Task, _ choice: [Int]) -> [Judgement] {
        let shown = task.clips.enumerated().compactMap { index, number -> Judgement? in
            let clip = study.clips[number]
            guard let variantIndex = study.variantIDs.firstIndex(where: { $0 == clip.variantID }),
                let sample = samples[clip.sample]
            else { return nil }
            let pickedValue: Double = choice.contains(index) ? 1 : 0
            let value = study.form == .scale ? Double(choice[index]) : pickedValue
            return Judgement(rater: rater, sample: sample, variantIndex: variantIndex, value: value)
        }
        guard study.form == .pairs else { return shown }
        let pair = shown.sorted { $0.variantIndex < $1.variantIndex }
        var judgement = pair[0]
        if choice.isEmpty { judgement.value = 0.5 }
        judgement.other = pair[1].variantIndex
        return [judgement]
    }

    /// Evaluates one question: each model's score with its interval, which models may be the best, how many more answers would
    /// separate neighbours in the ranking, and how well the raters agree.
    private func question(_ question: StudyWords.Question, _ content: ReportContent) -> People.Question {
        let judgements = judgements(question.id)
        let values = values(judgements, nil)
        // Raters and samples without an answer add no degrees of freedom.
        let raters = Set(judgements.map(\.rater)).sorted()
        let judged = Set(judgements.map(\.sample)).sorted()
        func spread(_ weights: [Double], over indices: [Int], of count: Int) -> [Double] {
            var all = [Double](repeating: 0, count: count)
            for (index, weight) in zip(indices, weights) { all[index] = weight }
            return all
        }
        let resampled = bootstrap.resampled(raters: raters.count, samples: judged.count) {
            self.values(
                judgements,
                (spread($0, over: raters, of: answers.count), spread($1, over: judged, of: samples.count)))
        }
        let clusters = min(raters.count, judged.count)
        // With at most three raters or samples, all may agree by chance.
        let hasEnoughForTests = clusters > 3
        let order = study.variantIDs.indices.filter { values[$0].isFinite }.sorted { values[$0] > values[$1] }
        // Bradley–Terry strengths matter only as ratios, so they are compared on a logarithmic scale.
        let scale = { study.form == .pairs ? log(max($0, 1e-3)) : $0 }
        func difference(_ one: Int, _ other: Int) -> PigeonholeBootstrap.Resampled {
            resampled[one].combined(with: resampled[other]) { scale($0) - scale($1) }
        }
        let results = order.map { variantIndex in
            let isBest =
                !hasEnoughForTests || variantIndex == order[0]
                || (bootstrap.interval(difference(order[0], variantIndex)).map { $0.lower <= 0 } ?? true)
            return People.Result(
                variantID: study.variantIDs[variantIndex], value: values[variantIndex],
                interval: study.form == .scale
                    ? bootstrap.interval(resampled[variantIndex])?.clamped(lower: 1, upper: 5)
                    : bootstrap.interval(ofShare: resampled[variantIndex], clusters: clusters),
                answers: judgements.count { $0.variantIndex == variantIndex || $0.other == variantIndex },
                isBest: isBest)
        }
        let needs = zip(order, hasEnoughForTests ? order.dropFirst() : []).map { better, other in
            People.Need(
                variantID: study.variantIDs[better], other: study.variantIDs[other],
                answers: furtherAnswersNeeded(
                    difference: scale(values[better]) - scale(values[other]), difference(better, other),
                    answers: Set(
                        judgements.map {
                            [$0.rater, $0.sample, $0.other < 0 ? -1 : $0.variantIndex, $0.other]
                        }
                    )
                    .count))
        }
        let alpha = KrippendorffAlpha(
            groups(judgements), scale: study.form == .scale ? .interval : .nominal)
        return People.Question(
            id: question.id, text: question.text, results: results, agreement: alpha.value,
            agreementInterval: alpha.interval(), needs: needs,
            correlations: correlations(judgements, content))
    }

    /// Share of answers, mean rating, or strength of every model; NaN without an answer.
    private func values(_ judgements: [Judgement], _ weights: (raters: [Double], samples: [Double])?)
        -> [Double]
    {
        func weight(_ judgement: Judgement) -> Double {
            weights.map { $0.raters[judgement.rater] * $0.samples[judgement.sample] } ?? 1
        }
        guard study.form == .pairs else {
            var sums = study.variantIDs.map { _ in 0.0 }
            var counts = sums
            for judgement in judgements {
                let weight = weight(judgement)
                sums[judgement.variantIndex] += weight * judgement.value
                counts[judgement.variantIndex] += weight
            }
            return zip(sums, counts).map { $1 > 0 ? $0 / $1 : .nan }
        }
        var counts = BradleyTerry.Counts(variantCount: study.variantIDs.count)
        for judgement in judgements {
            let one = judgement.variantIndex
            let other = judgement.other
            let weight = weight(judgement)
            switch judgement.value {
            case 1: counts.wins[one][other] += weight
            case 0: counts.wins[other][one] += weight
            default:
                counts.ties[one][other] += weight
                counts.ties[other][one] += weight
            }
        }
        let strengths = BradleyTerry(counts, tolerance: 1e-6).strengths
        return strengths.indices.map { one in
            let isJudged = strengths.indices.contains { (other: Int) in
                let decided = counts.wins[one][other] + counts.wins[other][one]
                return decided + counts.ties[one][other] > 0
            }
            return isJudged ? strengths[one] : .nan
        }
    }

    /// Returns how many more answers would show a difference with 80 % power at the 5 % level: N·((z₀.₉₇₅ + z₀.₈)·SE/d)² − N.
    ///
    /// - Returns: 0 where there are enough, nil without a difference.
    private func furtherAnswersNeeded(
        difference: Double, _ resampled: PigeonholeBootstrap.Resampled, answers: Int
    ) -> Int? {
        // The standard error comes from the central 68 % of the resamples, because a few without any win are far off.
        var oneSigmaBootstrap = bootstrap
        oneSigmaBootstrap.level = 0.683
        guard difference > 0, let within = oneSigmaBootstrap.interval(resampled) else { return nil }
        if let known = bootstrap.interval(resampled), known.lower > 0 { return 0 }
        let spread = (within.upper - within.lower) / 2
        let power = StandardNormal.quantile(0.975) + StandardNormal.quantile(0.8)
        let factor = (power * spread / difference) * (power * spread / difference)
        let more = Double(answers) * (factor - 1)
        if more <= 0 { return 0 }
        return more < 1e6 ? max(1, Int(more.rounded(.up))) : nil
    }

    /// Returns the ratings that each video or pair got, grouped by sample.
    private func groups(_ judgements: [Judgement]) -> [[[Double]]] {
        Dictionary(grouping: judgements, by: \.sample).sorted { $0.key < $1.key }.map { _, ownJudgements in
            let pairs = Dictionary(grouping: ownJudgements) { [$0.variantIndex, $0.other] }
                .sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { $0.value.map(\.value) }
            // A pair counts in both directions, so that it does not matter which model is named first.
            return study.form == .pairs ? pairs + pairs.map { $0.map { 1 - $0 } } : pairs
        }
    }
}

extension StudyResults {
    /// Fewest videos that a correlation is computed from.
    private static let fewestVideos = 8

    /// A judged video, with its mean rating and its score in a metric.
    private struct Point {
        var sample: Int
        var people: Double
        var metric: Double
    }

    /// Returns the correlation of the ratings with every per-video metric, over all videos and by category.
    private func correlations(_ judgements: [Judgement], _ content: ReportContent) -> [People.Correlation] {
        // The judgements of each video. The second video of a pair gets the opposite of the first one's.
        var opinions: [[Int]: [Double]] = [:]
        for judgement in judgements {
            opinions[[judgement.sample, judgement.variantIndex], default: []].append(judgement.value)
            if judgement.other >= 0 {
                opinions[[judgement.sample, judgement.other], default: []].append(1 - judgement.value)
            }
        }
        let scores = Dictionary(grouping: content.scores.filter { $0.value != nil }, by: \.metric)
        let variantIndices = Dictionary(uniqueKeysWithValues: zip(study.variantIDs, study.variantIDs.indices))
        let judged = Dictionary(
            study.clips.filter { $0.variantID != nil }.map { ([$0.sample, $0.variantID ?? ""], $0) },
            uniquingKeysWith: { first, _ in first })
        return content.metrics.flatMap { metric -> [People.Correlation] in
            let sign = metric.direction == .lower ? -1.0 : 1
            let points = (scores[metric.id] ?? []).compactMap { score -> (category: String, Point)? in
                guard let clip = judged[[score.video.sample, score.video.variantID]],
                    clip.seed == score.video.seed, let sample = samples[clip.sample],
                    let variantIndex = variantIndices[score.video.variantID],
                    let ratings = opinions[[sample, variantIndex]],
                    let value = score.value
                else { return nil }
                let mean = ratings.reduce(0, +) / Double(ratings.count)
                return (clip.category, Point(sample: sample, people: mean, metric: sign * value))
            }
            let categories =
                content.testSet.categories.count > 1 ? content.testSet.categories.map(\.name) : []
            return ([nil] + categories.map(Optional.some)).compactMap { category in
                correlation(
                    metric.id, category,
                    points.filter { category == nil || $0.category == category }.map(\.1))
            }
        }
    }

    /// Returns Spearman's ρ after subtracting each sample's mean, because raters compare only videos of one sample.
    private func correlation(_ metric: String, _ category: String?, _ points: [Point]) -> People.Correlation?
    {
        let groups = Dictionary(grouping: points, by: \.sample).sorted { $0.key < $1.key }.map(\.value)
            .filter { $0.count > 1 }
            .map { group in
                let count = Double(group.count)
                let people = group.reduce(0) { $0 + $1.people } / count
                let metric = group.reduce(0) { $0 + $1.metric } / count
                // Round to 12 decimals, so that values that differ only by floating-point error get the same rank.
                return group.map { point in
                    [point.people - people, point.metric - metric].map { ($0 * 1e12).rounded() }
                }
            }
        func value(_ groups: [[[Double]]]) -> Double {
            let all = groups.joined()
            return Correlation.spearman(all.map { $0[0] }, all.map { $0[1] }) ?? .nan
        }
        let videos = groups.reduce(0) { $0 + $1.count }
        let rho = value(groups)
        guard videos >= Self.fewestVideos, rho.isFinite else { return nil }
        var quickBootstrap = bootstrap
        quickBootstrap.resamples = 500
        let resampled = quickBootstrap.resampled(raters: 0, samples: groups.count) { _, weights in
            [value(zip(groups, weights).flatMap { Array(repeating: $0, count: Int($1)) })]
        }
        return People.Correlation(
            metric: metric, category: category, value: rho,
            interval: quickBootstrap.interval(resampled[0])?.clamped(lower: -1, upper: 1),
            videos: videos)
    }
}
