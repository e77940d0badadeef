import Foundation
import Tensor

/// Beam search over next-token logits.
///
/// Scores are sums of log-probabilities, divided by the number of tokens (prompt included, end token not) when a
/// hypothesis is stored. Of the best 2 · beams continuations of a step, walked from the best, those that end and are
/// among the first `beams` are stored, those that end later are dropped, and the others fill the beams. A search is done
/// when it holds `beams` hypotheses of which none is worse than the best continuation can become.
/// Source: beam search of transformers 4.33 with length penalty 1, no early stopping, no repetition penalty.
package struct BeamSearch: Sendable {
    package var beams: Int
    /// The shortest and the longest caption, in tokens and including the prompt.
    package var minLength: Int
    package var maxLength: Int
    package var end: Int32

    package init(beams: Int, minLength: Int, maxLength: Int, end: Int32) {
        (self.beams, self.minLength, self.maxLength, self.end) = (beams, minLength, maxLength, end)
    }

    /// What a search found: prompt and caption, with the end token if the caption ended by itself or before the limit.
    package struct Result: Sendable, Hashable {
        package let tokens: [Int32]
        package let score: Float
    }

    /// A step of all searches that are not done.
    package struct Step: Sendable {
        /// The token sequences (*rows*), grouped by search.
        package let sequences: [[Int32]]
        /// Which row of the previous step each one continues.
        package let parents: [Int]
        /// The searches that go on, by their place in the previous step.
        package let searches: [Int]
    }

    /// Runs a search for each prompt; prompts are of one length.
    ///
    /// The first step has one row a search, later ones have `beams`.
    /// - Parameter model: logits `[rows, V]` of the token after each sequence of a step.
    package func run<Logits: NextTokens>(prompts: [[Int32]], _ model: (Step) throws -> Logits) throws
        -> [Result]
    {
        precondition(Set(prompts.map(\.count)).count <= 1, "prompts of one length")
        var searches = prompts.map { Search(settings: self, prompt: $0) }
        var step = Step(sequences: prompts, parents: Array(prompts.indices), searches: Array(prompts.indices))
        // The indices of the searches that are not done.
        var live = Array(prompts.indices)
        var length = prompts.first?.count ?? 0
        while !live.isEmpty, length < maxLength {
            let logits = try model(step)
            let rows = step.sequences.count / live.count
            var (parents, continuing): ([Int], [Int]) = ([], [])
            let candidates = Self.candidates(
                logits, scores: live.flatMap { searches[$0].scores }, end: length < minLength ? end : nil,
                count: 2 * beams)
            for (place, index) in live.enumerated() {
                let origins = searches[index].advance(Array(candidates[place * rows..<(place + 1) * rows]))
                if !searches[index].isDone {
                    continuing.append(place)
                    parents += origins.map { place * rows + $0 }
                }
            }
            live = continuing.map { live[$0] }
            step = Step(
                sequences: live.flatMap { searches[$0].beams }, parents: parents, searches: continuing)
            length += 1
        }
        return searches.map { $0.best() }
    }

    /// The best continuations of every row, best first; of equal ones the lower token first.
    /// - Parameter end: a token that must not come.
    private static func candidates(_ logits: some NextTokens, scores: [Float], end: Int32?, count: Int)
        -> [[TokenChoice]]
    {
        scores.enumerated().map { row, score in
            let (highest, logSum) = logits.logSum(ofRow: row, without: nil)
            return logits.bestTokens(
                count, ofRow: row, without: end.map(Int.init), highest: highest, normalizer: Float(logSum),
                start: score)
        }
    }

    struct Search: Sendable {
        private let settings: BeamSearch
        /// Open sequences, and their scores; one at first.
        private(set) var beams: [[Int32]]
        private(set) var scores: [Float]
        private(set) var isDone = false
        private var hypotheses: [Result] = []

        init(settings: BeamSearch, prompt: [Int32]) {
            self.settings = settings
            (beams, scores) = ([prompt], [0])
        }

        /// Takes the best continuations of every open sequence; returns which of these the new ones continue.
        mutating func advance(_ continuations: [[TokenChoice]]) -> [Int] {
            let all = continuations.enumerated().flatMap { row, choices in
                choices.map { (row: row, choice: $0) }
            }
            // The highest score first. Equal scores keep their order.
            let order = all.indices.sorted { first, second in
                (all[second].choice.score, first) < (all[first].choice.score, second)
            }
            let ranked = order.prefix(2 * settings.beams).map { all[$0] }
            var (origins, next, nextScores): ([Int], [[Int32]], [Float]) = ([], [], [])
            for (rank, (row, candidate)) in ranked.enumerated() {
                if candidate.token == settings.end {
                    if rank < settings.beams { store(beams[row], candidate.score) }
                    continue
                }
                origins.append(row)
                next.append(beams[row] + [candidate.token])
                nextScores.append(candidate.score)
                if next.count == settings.beams { break }
            }
            let highest = ranked.first?.choice.score ?? -.infinity
            (beams, scores) = (next, nextScores)
            let length = Float(beams.first?.count ?? 1)
            isDone =
                hypotheses.count == settings.beams
                && hypotheses.allSatisfy { $0.score >= highest / length }
            return origins
        }

        /// The best hypothesis; sequences that are still open count as they are.
        func best() -> Result {
            var all = self
            if !isDone {
                for (beam, score) in zip(beams, scores) { all.store(beam, score) }
            }
            let best = all.hypotheses.reduce(all.hypotheses[0]) { $1.score >= $0.score ? $1 : $0 }
            let isOpen = best.tokens.count >= settings.maxLength
            return Result(tokens: best.tokens + (isOpen ? [] : [settings.end]), score: best.score)
        }

        private mutating func store(_ tokens: [Int32], _ sum: Float) {
            hypotheses.append(Result(tokens: tokens, score: sum / Float(tokens.count)))
            guard hypotheses.count > settings.beams else { return }
            // The earliest of the worst goes.
            let worst = hypotheses.indices.min {
                (hypotheses[$0].score, $0) < (hypotheses[$1].score, $1)
            }!
            hypotheses.remove(at: worst)
        }
    }
}
