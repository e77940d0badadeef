import CKernels
import Foundation

/// A token that could come next, with its score.
package struct TokenChoice: Sendable, Hashable {
    package let token: Int32
    package let score: Float
}

extension Tensor {
    /// The highest logit of a row and log Σ exp(logit − highest) over its tokens, summed in Double.
    ///
    /// - Parameter without: a token that is left out.
    package func logSum(ofRow row: Int, without: Int? = nil) -> (highest: Float, logSum: Double) {
        var highest: Float = 0
        let sum = withExtendedLifetime(self) {
            ck_exponential_sum(pointer + row * width, width, without ?? width, &highest)
        }
        return (highest, log(sum))
    }

    /// The columns of a row whose logits stand for a probability above `threshold`, ascending.
    package func columns(ofRow row: Int, withSigmoidAbove threshold: Double) -> [Int] {
        withExtendedLifetime(self) {
            let logits = UnsafeBufferPointer(start: pointer + row * width, count: width)
            return logits.indices.filter { 1 / (1 + exp(-Double(logits[$0]))) > threshold }
        }
    }

    /// The `count` tokens of a row with the highest score, best first; of equal ones the lower token comes first.
    ///
    /// score = logit − highest − normalizer + start, rounded to Float after each step, since that decides between
    /// tokens that are nearly equal.
    package func bestTokens(
        _ count: Int, ofRow row: Int, without: Int? = nil, highest: Float = 0, normalizer: Float = 0,
        start: Float = 0
    ) -> [TokenChoice] {
        var tokens = [Int32](repeating: 0, count: count)
        var scores = [Float](repeating: 0, count: count)
        let found = withExtendedLifetime(self) {
            ck_best_tokens(
                pointer + row * width, width, without ?? width, highest, normalizer, start, count, &tokens,
                &scores)
        }
        return (0..<found).map { TokenChoice(token: tokens[$0], score: scores[$0]) }
    }
}

/// What a search reads of a decoder's step: the logits of all tokens, or a shortlist that a device has made of them.
package protocol NextTokens {
    func logSum(ofRow row: Int, without: Int?) -> (highest: Float, logSum: Double)
    func bestTokens(
        _ count: Int, ofRow row: Int, without: Int?, highest: Float, normalizer: Float, start: Float
    ) -> [TokenChoice]
}

extension Tensor: NextTokens {}

/// The most probable tokens of every row, with their log-probabilities.
package struct TokenShortlist: NextTokens {
    /// `[R, 2 K]`: K log-probabilities, then their tokens.
    private let table: Tensor
    private let excluded: [Int?]
    private let vocabulary: Int

    /// Records the selection of `count` tokens from logits `[R, V]`.
    ///
    /// - Parameter excluded: `[R, 1]`, for each row a token that gets no probability, or -1.
    package static func table(of logits: Tensor, count: Int, excluded: Tensor) -> Tensor {
        guard let graph = logits.graph else { preconditionFailure("on the CPU, searches read the logits") }
        let tokens = Tensor([1, logits.width], (0..<logits.width).map(Float.init))
        let distances = graph.applied("Abs", graph.combined("Sub", tokens, excluded))
        let allowed = graph.replaced(
            logits, by: Tensor([1], filledWith: -1e30), where: distances,
            isBelow: Tensor([1], filledWith: 0.5))
        let best = graph.largest(graph.applied("LogSoftmax", allowed), count: min(count, logits.width))
        return .joined(best, graph.columns(ofLargest: best))
    }

    /// What compares a device's table with the CPU's logits: its probabilities, and those that the CPU gives to its tokens. The
    /// tokens themselves may differ where scores are nearly equal.
    ///
    /// Log-probabilities would not do: that of a confident token is so close to 0 that rounding changes it by percents.
    package static func pairs(table: Tensor, logits: Tensor, excluded: Tensor) -> [CPUComparison.Pair] {
        let listed = table.width / 2
        var best: [Float] = []
        var chosen: [Float] = []
        for (row, number) in excluded.values.enumerated() {
            let without = number < 0 ? nil : Int(number)
            let (highest, logSum) = logits.logSum(ofRow: row, without: without)
            var scores = logits.entry(row).values.map { $0 - highest - Float(logSum) }
            if let without { scores[without] = -1e30 }
            let top = logits.bestTokens(listed, ofRow: row, without: without).map { scores[Int($0.token)] }
            best += top + Array(repeating: .nan, count: listed - top.count)
            chosen += table.entry(row).values[listed...].map { token in
                guard let index = Int(exactly: token), scores.indices.contains(index) else { return .nan }
                return scores[index]
            }
        }
        let expected = Tensor([table.rows, listed], best)
        return [table.columns(0..<listed), Tensor(expected.shape, chosen)].map {
            .init(device: $0.mapped { exp($0) }, cpu: expected.mapped { exp($0) })
        }
    }

    /// - Parameters:
    ///   - table: rows of the result of `table(of:count:excluded:)`.
    ///   - excluded: the tokens that these rows were selected without.
    package init(_ table: Tensor, excluded: [Int?], vocabulary: Int) {
        self.table = table
        self.excluded = excluded
        self.vocabulary = vocabulary
    }

    /// The scores are normalised already.
    package func logSum(ofRow row: Int, without: Int?) -> (highest: Float, logSum: Double) {
        precondition(without == excluded[row], "the device has normalised over other tokens")
        return (0, 0)
    }

    package func bestTokens(
        _ count: Int, ofRow row: Int, without: Int?, highest: Float, normalizer: Float, start: Float
    ) -> [TokenChoice] {
        let entries = table.entry(row).values
        let listed = entries.count / 2
        var choices = (0..<listed).map { place in
            // The indices of TopK are undefined if the logits are NaN. The score then reports the failure.
            let token = min(max(0, entries[listed + place]), Float(vocabulary - 1))
            return TokenChoice(token: Int32(token), score: entries[place] - highest - normalizer + start)
        }
        if without != excluded[row] { choices.removeAll { Int($0.token) == without } }
        return Array(choices.prefix(count))
    }
}
