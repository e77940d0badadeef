import CKernels
import Foundation
import Synchronization
import Tensor

/// Two frames of one size, compared value by value.
package struct FrameDifferences: Sendable {
    package let width: Int
    package let height: Int
    /// RGB, row by row.
    private let first: ArraySlice<UInt8>
    private let second: ArraySlice<UInt8>

    /// The upper and the lower half of an image.
    package init(halvesOf joined: RGBImage) {
        (width, height) = (joined.width, joined.height / 2)
        let pixels = joined.pixels
        (first, second) = (pixels.prefix(pixels.count / 2), pixels.suffix(pixels.count / 2))
    }

    /// Both frames as numbers 0…255, `[H, W, 3]`.
    package var tensors: (first: Tensor, second: Tensor) {
        func tensor(_ pixels: ArraySlice<UInt8>) -> Tensor {
            RGBImage(width: width, height: height, pixels: Array(pixels)).tensor
        }
        return (tensor(first), tensor(second))
    }

    /// `Σ (a - b)²` over the bytes of all channels.
    package var squares: Int { sum(ck_byte_squares, first, second) }

    /// Side of the smallest frame that has a structural similarity.
    package static let similarityWindow = 11

    /// The mean over channels and windows of
    /// `(2 μx μy + C1)(2 σxy + C2) / ((μx² + μy² + C1)(σx² + σy² + C2))`, on values 0…1.
    ///
    /// Windows are 11×11 Gaussians with σ = 1.5 that lie wholly inside; variances are those of the population.
    /// Source: Wang et al. 2004, per colour channel.
    package var structuralSimilarity: Double {
        precondition(min(width, height) >= Self.similarityWindow, "a similarity of \(width)×\(height) pixels")
        let (rows, columns) = (height - Self.similarityWindow + 1, width - Self.similarityWindow + 1)
        let terms = [Double](unsafeUninitializedCapacity: rows * columns * 3) { buffer, count in
            let target = Samples(buffer.baseAddress!)
            first.withUnsafeBufferPointer { x in
                second.withUnsafeBufferPointer { y in
                    let (x, y) = (
                        Samples(UnsafeMutablePointer(mutating: x.baseAddress!)),
                        Samples(UnsafeMutablePointer(mutating: y.baseAddress!))
                    )
                    Parallel.ranges(rows, grain: 32) { range in
                        withUnsafeTemporaryAllocation(of: Double.self, capacity: ck_similarity_scratch(width))
                        { scratch in
                            ck_similarity(
                                Compute.current.tier.rawValue, x.base, y.base, width, range.lowerBound,
                                range.count, Self.weights, scratch.baseAddress!,
                                target.base + range.lowerBound * columns * 3)
                        }
                    }
                }
            }
            count = rows * columns * 3
        }
        // Each channel is added up from the first window to the last, whatever the threads.
        var sums = (0.0, 0.0, 0.0)
        terms.withUnsafeBufferPointer { terms in
            for place in stride(from: 0, to: terms.count, by: 3) {
                sums = (sums.0 + terms[place], sums.1 + terms[place + 1], sums.2 + terms[place + 2])
            }
        }
        let count = Double(rows * columns)
        return (sums.0 / count + sums.1 / count + sums.2 / count) / 3
    }

    /// The window along one side.
    private static let weights: [Double] = {
        let values = (-5...5).map { exp(-Double($0 * $0) / 4.5) }
        let sum = values.reduce(0, +)
        return values.map { $0 / sum }
    }()
}

/// What a kernel adds up over the bytes of two frames. One core gets them from memory more slowly than it computes.
private func sum(
    _ kernel: @Sendable (Int32, UnsafePointer<UInt8>?, UnsafePointer<UInt8>?, Int) -> Int,
    _ first: ArraySlice<UInt8>, _ second: ArraySlice<UInt8>
) -> Int {
    let total = Atomic(0)
    let tier = Compute.current.tier.rawValue
    Parallel.ranges(first.count, grain: 1 << 17) { range in
        first.withUnsafeBufferPointer { first in
            second.withUnsafeBufferPointer { second in
                let (a, b) = (first.baseAddress! + range.lowerBound, second.baseAddress! + range.lowerBound)
                _ = total.add(kernel(tier, a, b, range.count), ordering: .relaxed)
            }
        }
    }
    return total.load(ordering: .relaxed)
}

extension RGBImage {
    /// Sum of the absolute byte differences to an image of the same size.
    public func absoluteDifference(to other: RGBImage) -> Int {
        precondition((width, height) == (other.width, other.height), "images of different size")
        return sum(ck_byte_differences, pixels[...], other.pixels[...])
    }

    /// Sum of the absolute byte differences to values 0…1 of the same shape, which are truncated to bytes; nil where one
    /// of them is no number.
    public func absoluteDifference(toFractions values: Tensor) -> Int? {
        precondition(values.count == pixels.count, "values of shape \(values.shape)")
        guard values.isFinite else { return nil }
        return values.withElements { elements in
            pixels.withUnsafeBufferPointer { bytes in
                var sum = 0
                for index in bytes.indices {
                    sum += abs(Int(min(max(elements[index] * 255, 0), 255)) - Int(bytes[index]))
                }
                return sum
            }
        }
    }
}
