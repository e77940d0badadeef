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

    /// `min(100, 10 · log10(255² · 3HW / Σ (a - b)²))` of every pair, over the bytes of all channels.
    package static func psnr(of pairs: [FrameDifferences]) -> [Double] {
        zip(pairs, sums(ck_byte_squares, pairs.map { ($0.first, $0.second) })).map { pair, sum in
            sum == 0 ? 100 : min(100, 10 * log10(65025 * Double(pair.first.count) / Double(sum)))
        }
    }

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

/// What a kernel adds up over the bytes of each pair of frames.
///
/// One core gets them from memory more slowly than it computes, but waking another takes as long as a pair. So a thread takes one
/// stripe of all pairs, where a frame that stands in two pairs is still in its cache the second time.
private func sums(
    _ kernel: @Sendable (Int32, UnsafePointer<UInt8>?, UnsafePointer<UInt8>?, Int) -> Int,
    _ pairs: [(first: ArraySlice<UInt8>, second: ArraySlice<UInt8>)]
) -> [Int] {
    let sums = Mutex([Int](repeating: 0, count: pairs.count))
    let tier = Compute.current.tier.rawValue
    let (stripe, longest) = (1 << 16, pairs.map(\.first.count).max() ?? 0)
    Parallel.forEach((longest + stripe - 1) / stripe) { index in
        let parts = pairs.map { first, second in
            first.dropFirst(index * stripe).prefix(stripe).withUnsafeBufferPointer { a in
                second.dropFirst(index * stripe).withUnsafeBufferPointer {
                    kernel(tier, a.baseAddress, $0.baseAddress, a.count)
                }
            }
        }
        sums.withLock { for place in parts.indices { $0[place] += parts[place] } }
    }
    return sums.withLock { $0 }
}

extension [RGBImage] {
    /// The mean absolute byte difference of every frame to the next.
    package var neighbourDifferences: [Double] {
        let pairs = zip(self, dropFirst()).map { one, next in
            precondition((one.width, one.height) == (next.width, next.height), "images of different size")
            return (one.pixels[...], next.pixels[...])
        }
        return zip(self, sums(ck_byte_differences, pairs)).map {
            Double($1) / Double(Swift.max($0.pixels.count, 1))
        }
    }
}

extension RGBImage {
    /// Sum of the absolute byte differences to an image of the same size.
    package func absoluteDifference(to other: RGBImage) -> Int {
        precondition((width, height) == (other.width, other.height), "images of different size")
        return sums(ck_byte_differences, [(pixels[...], other.pixels[...])])[0]
    }
}
