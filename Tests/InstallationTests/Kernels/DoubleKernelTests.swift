import CKernels
import Foundation
import Tensor
import Testing

@Suite("Kernels in double precision", .serialized)
struct DoubleKernelTests {
    static let tiers = KernelTier.allCases.filter { $0 <= .best }

    @Test("Softmax and its entropy", arguments: tiers)
    func softmax(tier: KernelTier) {
        let logits = (0..<1003).map { 40 * sin(Double($0)) - ($0 % 7 == 0 ? 600 : 0) }
        var (scratch, marginal) = (logits, [Double](repeating: 1, count: logits.count))
        let certainty = ck_add_softmax(tier.rawValue, logits, logits.count, &scratch, &marginal)
        let highest = logits.max()!
        let total = logits.reduce(0) { $0 + exp($1 - highest) }
        let logarithms = logits.map { $0 - highest - log(total) }
        #expect(abs(certainty - logarithms.reduce(0) { $0 + exp($1) * $1 }) <= 1e-13)
        #expect(zip(marginal, logarithms).allSatisfy { abs($0 - 1 - exp($1)) <= 3e-16 })
    }

    @Test("Squared distances", arguments: tiers)
    func distances(tier: KernelTier) {
        for count in [0, 1, 15, 16, 37, 512] {
            let (one, other) = ((0..<count).map { sin(Double($0)) }, (0..<count).map { cos(Double($0)) })
            let expected = zip(one, other).reduce(0) { $0 + ($1.0 - $1.1) * ($1.0 - $1.1) }
            let found = ck_squared_distance(tier.rawValue, one, other, count)
            #expect(abs(found - expected) <= 1e-14 * expected)
            #expect(found == ck_squared_distance(tier.rawValue, other, one, count))
        }
    }
}
