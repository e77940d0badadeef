import Foundation
import Tensor
import Testing

/// How far a tensor is from its golden.
package struct Closeness: CustomStringConvertible, Sendable {
    package let name: String
    package let worst: Float
    package let tolerance: Float
    package let shapes: (actual: [Int], expected: [Int])

    package init(_ name: String, _ actual: Tensor, _ expected: Tensor, tolerance: Float) {
        self.name = name
        self.tolerance = tolerance
        shapes = (actual.shape, expected.shape)
        worst =
            actual.shape == expected.shape
            ? zip(actual.values, expected.values).reduce(0) {
                let difference = abs($1.0 - $1.1)
                return difference.isNaN ? .infinity : max($0, difference)
            } : .infinity
    }

    /// Whether shapes are equal and no element differs by more than the tolerance.
    package var holds: Bool { worst <= tolerance }

    package var description: String {
        shapes.actual == shapes.expected
            ? "\(name): largest difference \(worst), tolerance \(tolerance), ratio \(worst / tolerance)"
            : "\(name): shape \(shapes.actual), golden \(shapes.expected)"
    }
}

/// Expects a tensor within the tolerance of its golden, and prints how close it is.
package func expectClose(
    _ name: String, _ actual: Tensor, _ expected: Tensor, tolerance: Float,
    sourceLocation: SourceLocation = #_sourceLocation
) {
    let closeness = Closeness(name, actual, expected, tolerance: tolerance)
    print(closeness)
    #expect(closeness.holds, "\(closeness)", sourceLocation: sourceLocation)
}
