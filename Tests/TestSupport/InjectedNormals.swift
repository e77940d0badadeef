import Tensor

/// Replays given random numbers, to compare a sampler with a reference.
package struct InjectedNormals: NormalSource, Sendable {
    /// Why a draw failed.
    package enum Failure: Error, Sendable, Equatable, CustomStringConvertible {
        /// More draws were requested than given.
        case exhausted(draws: Int)
        /// A draw has a different size than the given one.
        case count(draw: Int, expected: Int, found: Int)

        package var description: String {
            switch self {
            case .exhausted(let draws):
                return "all \(draws) injected draws are used up; add the missing draw to the list."
            case .count(let draw, let expected, let found):
                return "injected draw \(draw) holds \(found) numbers, the sampler asked for \(expected); "
                    + "check the order and the shapes of the draws."
            }
        }
    }

    private let draws: [[Float]]
    private var position = 0

    package init(_ draws: [[Float]]) { self.draws = draws }

    /// Number of draws left.
    package var remaining: Int { draws.count - position }

    package mutating func normals(_ count: Int) throws -> [Float] {
        guard position < draws.count else { throw Failure.exhausted(draws: draws.count) }
        let draw = draws[position]
        guard draw.count == count else {
            throw Failure.count(draw: position, expected: count, found: draw.count)
        }
        position += 1
        return draw
    }
}
