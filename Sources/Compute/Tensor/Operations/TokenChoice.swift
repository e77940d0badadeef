import CKernels
import Foundation

/// A token that could come next, with its score.
public struct TokenChoice: Sendable, Hashable {
    public let token: Int32
    public let score: Float
}

extension Tensor {
    /// The highest logit of a row and log Σ exp(logit − highest) over its tokens, summed in Double.
    ///
    /// - Parameter without: a token that is left out.
    public func logSum(ofRow row: Int, without: Int? = nil) -> (highest: Float, logSum: Double) {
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
    public func bestTokens(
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
