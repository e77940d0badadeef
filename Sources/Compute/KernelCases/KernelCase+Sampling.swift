import Foundation
import Tensor

/// Test and benchmark cases for resizing and sampling.
///
/// Each case makes seeded inputs and returns a `KernelWork` with two closures. The first runs the operation on a range of the
/// batch; `given` marks its inputs, so that it can also be recorded as a graph for a GPU. The second, `reference`, computes the
/// expected output element at a flat index in double precision. `place` splits such an index into the coordinates of all axes.
extension KernelCase {
    /// Bilinear resize of `[B, H, W, C]`.
    ///
    /// - Parameter alignsCorners: whether corner pixels stay corner pixels; then there is no factor.
    static func bilinearResize(
        _ shape: [Int], height: Int, width: Int, factor: Float = 1, alignsCorners: Bool = false
    ) -> KernelCase {
        let outputs = shape[0] * height * width * shape[3]
        return KernelCase(
            name: alignsCorners ? "bilinear resize, corners aligned" : "bilinear resize",
            shape: name(shape) + " → \(height)×\(width)",
            bytes: 4 * Double(shape.reduce(1, *) + outputs), tolerance: 1e-6
        ) {
            let x = Values.tensor(shape, seed: 40)
            return KernelWork(batch: shape[0]) {
                alignsCorners
                    ? given(x[$0]).resizedAligningCorners(height: height, width: width)
                    : given(x[$0]).resizedBilinear(height: height, width: width, factor: factor)
            } reference: { index in
                let at = place(index, [height, width, shape[3]])
                func source(_ place: Int, _ size: Int, _ wanted: Int) -> Double {
                    // Coordinates are Float, as torch's are.
                    alignsCorners
                        ? Double(Float(place) * (Float(size - 1) / Float(max(wanted - 1, 1))))
                        : Double(max((Float(place) + 0.5) * (Float(size) / Float(wanted)) - 0.5, 0))
                }
                return Double(factor)
                    * x.bilinear(
                        at[0], at[3], x: source(at[2], shape[2], width), y: source(at[1], shape[1], height))
            }
        }
    }

    /// Bilinear samples of `[B, H, W, C]` along a flow that also leaves the image.
    static func warp(_ shape: [Int]) -> KernelCase {
        KernelCase(
            name: "warp", shape: name(shape),
            bytes: Double(shape[0] * shape[1] * shape[2]) * Double(8 * shape[3] + 8), tolerance: 1e-6,
            // A graph wants places from -1 to 1, which costs digits of large images.
            graphTolerance: 1e-7 * Double(max(shape[1], shape[2], 100))
        ) {
            let x = Values.tensor(shape, seed: 41)
            let flow = Values.tensor([shape[0], shape[1], shape[2], 2], seed: 42, scale: 5)
            return KernelWork(batch: shape[0]) {
                given(x[$0]).warped(by: given(flow[$0]))
            } reference: { index in
                let (at, pixel) = (place(index, Array(shape[1...])), index / shape[3])
                return x.bilinear(
                    at[0], at[3], x: Double(Float(at[2]) + Float(flow.at(2 * pixel))),
                    y: Double(Float(at[1]) + Float(flow.at(2 * pixel + 1))))
            }
        }
    }

    /// Windows of the correlation of two feature maps `[B, H, W, C]`, along a flow that also leaves the map.
    static func correlationLookup(_ shape: [Int], levels: Int, radius: Int, factor: Float = 1) -> KernelCase {
        let (height, width, side) = (shape[1], shape[2], 2 * radius + 1)
        let columns = levels * side * side
        return KernelCase(
            name: "correlation lookup", shape: name(shape) + ", \(levels) levels, radius \(radius)",
            bytes: 8 * Double(shape[0] * height * width * columns), tolerance: 3e-6
        ) {
            let (queries, targets) = (Values.tensor(shape, seed: 43), Values.tensor(shape, seed: 44))
            let flow = Values.tensor([shape[0], height, width, 2], seed: 45, scale: Float(width) / 2)
            return KernelWork(batch: shape[0]) { range in
                CorrelationPyramid(
                    queries: given(queries[range]), targets: given(targets[range]), levels: levels,
                    scale: 0.125
                ).lookup(given(flow[range]), radius: radius, factor: factor)
            } reference: { index in
                let (query, at) = (index / columns, place(index, [height, width, levels, side, side]))
                let scale = Double(1 << at[3])
                return targets.correlation(
                    queries, query, image: at[0], level: at[3], isClamped: false,
                    x: (Double(at[2]) + Double(factor) * flow.at(2 * query)) / scale + Double(at[4] - radius),
                    y: (Double(at[1]) + Double(factor) * flow.at(2 * query + 1)) / scale
                        + Double(at[5] - radius))
            }
        }
    }

    /// Correlations of `points` features per frame with a pyramid of feature maps `[F, H, W, C]`, around places that also
    /// lie outside.
    static func pointCorrelations(_ shape: [Int], points: Int, levels: Int, radius: Int) -> KernelCase {
        let side = 2 * radius + 1
        return KernelCase(
            name: "point correlations",
            shape: name(shape) + ", \(points) points, \(levels) levels, radius \(radius)",
            bytes: 4 * Double(shape[0] * points * levels * side * side), tolerance: 3e-6
        ) {
            let maps = Values.tensor(shape, seed: 48)
            let features = Values.tensor([shape[0], points, shape[3]], seed: 49)
            let places = Values.tensor([shape[0], points, 2], seed: 50, scale: Float(shape[2]) * 1.5)
            return KernelWork(batch: shape[0]) { range in
                var pyramid = [maps[range]]
                for _ in 1..<levels { pyramid.append(pyramid.last!.averagePooled()) }
                return features[range].correlations(
                    with: pyramid, at: places[range], radius: radius, scale: 0.125)
            } reference: { index in
                let at = place(index, [points, levels, side, side])
                let (point, size) = (at[0] * points + at[1], Double(1 << at[2]))
                return maps.correlation(
                    features, point, image: at[0], level: at[2],
                    x: places.at(2 * point) / size + Double(at[3] - radius),
                    y: places.at(2 * point + 1) / size + Double(at[4] - radius))
            }
        }
    }

    /// Convex upsampling by `factor` of a flow `[B, H, W, 2]`.
    static func convexUpsampling(_ shape: [Int], by factor: Int = 8) -> KernelCase {
        let (height, width, fine) = (shape[1], shape[2], factor * factor)
        return KernelCase(
            name: "convex upsampling by \(factor)", shape: name(shape),
            bytes: Double(shape[0] * height * width) * 4 * Double(11 * fine + 2), tolerance: 5e-7
        ) {
            let flow = Values.tensor([shape[0], height, width, 2], seed: 46, scale: 3)
            let mask = Values.tensor([shape[0], height, width, 9 * fine], seed: 47, scale: 4)
            return KernelWork(batch: shape[0]) {
                given(flow[$0]).upsampledConvexly(by: factor, mask: given(mask[$0]))
            } reference: { index in
                let at = place(index, [height, factor, width, factor, 2])
                let coarse = (at[0] * height + at[1]) * width + at[3]
                var (total, sum) = (0.0, 0.0)
                for k in 0..<9 {
                    let weight = exp(mask.at((coarse * 9 + k) * fine + at[2] * factor + at[4]))
                    total += weight
                    let (y, x) = (at[1] + k / 3 - 1, at[3] + k % 3 - 1)
                    guard 0..<height ~= y, 0..<width ~= x else { continue }
                    sum += weight * Double(factor) * flow.at(((at[0] * height + y) * width + x) * 2 + at[5])
                }
                return sum / total
            }
        }
    }

    /// Features of `count` boxes of an image `[side, side, C]`, some reaching beyond it, in `bins` × `bins` cells.
    static func regions(_ count: Int, side: Int, channels: Int, bins: Int) -> KernelCase {
        KernelCase(
            name: "regions", shape: "\(count) boxes of \(side)×\(side)×\(channels) in \(bins)×\(bins)",
            bytes: 4 * Double(count * bins * bins * channels), tolerance: 2e-6
        ) {
            let map = Values.tensor([2, side, side, channels], seed: 40)
            let corners = Values.tensor([count, 4], seed: 41, scale: Float(side)).values
            let regions = (0..<count).map { index in
                let (x, y) = (corners[4 * index], corners[4 * index + 1])
                let (width, height) = (abs(corners[4 * index + 2]), abs(corners[4 * index + 3]))
                return Region(box: SIMD4(x, y, x + width, y + height) * 4, image: index % 2)
            }
            return KernelWork(batch: count) { range in
                regionAlign(Array(regions[range]), in: [PyramidLevel(features: map, scale: 0.25)], bins: bins)
            } reference: { index in
                let at = place(index, [bins, bins, channels])
                let box = regions[at[0]].box * 0.25 - 0.5
                /// Sample places of a bin along one axis.
                func places(from start: Float, to end: Float, bin: Int) -> [Double] {
                    let extent = (end - start) / Float(bins)
                    let count = Double(extent.rounded(.up))
                    return (0..<Int(count)).map { (point: Int) -> Double in
                        let within: Double = (Double(point) + 0.5) / count
                        return Double(start) + Double(extent) * (Double(bin) + within)
                    }
                }
                let down = places(from: box.y, to: box.w, bin: at[1])
                let across = places(from: box.x, to: box.z, bin: at[2])
                var sum = 0.0
                // Samples more than a cell outside count as zero.
                for y in down where -1...Double(side) ~= y {
                    for x in across where -1...Double(side) ~= x {
                        sum += map.bilinear(regions[at[0]].image, at[3], x: x, y: y)
                    }
                }
                return sum / Double(max(1, down.count * across.count))
            }
        }
    }
}

/// The bilinear interpolation between the cells of a map, by the definition.
/// - Parameter isClamped: whether places outside read the border, not zero.
private func bilinear(
    _ height: Int, _ width: Int, x: Double, y: Double, isClamped: Bool, cell: (Int, Int) -> Double
) -> Double {
    let x = isClamped ? min(max(x, 0), Double(width - 1)) : x
    let y = isClamped ? min(max(y, 0), Double(height - 1)) : y
    let (left, top) = (x.rounded(.down), y.rounded(.down))
    var sum = 0.0
    for (row, vertical) in [(Int(top), 1 - (y - top)), (Int(top) + 1, y - top)] {
        for (column, horizontal) in [(Int(left), 1 - (x - left)), (Int(left) + 1, x - left)]
        where 0..<height ~= row && 0..<width ~= column {
            sum += vertical * horizontal * cell(row, column)
        }
    }
    return sum
}

extension Tensor {
    /// A value between the pixels of an image of `[B, H, W, C]`, or of its border.
    fileprivate func bilinear(_ image: Int, _ channel: Int, x: Double, y: Double) -> Double {
        KernelCases.bilinear(shape[1], shape[2], x: x, y: y, isClamped: true) { row, column in
            at(((image * shape[1] + row) * shape[2] + column) * shape[3] + channel)
        }
    }

    /// An eighth of the product of row `query` with the features at a place in a level of this map's pyramid, whose cells
    /// are means of 2^l × 2^l.
    fileprivate func correlation(
        _ features: Tensor, _ query: Int, image: Int, level: Int, isClamped: Bool = true, x: Double, y: Double
    ) -> Double {
        let (size, channels) = (1 << level, shape[3])
        return KernelCases.bilinear(
            shape[1] >> level, shape[2] >> level, x: x, y: y, isClamped: isClamped
        ) { row, column in
            (0..<size * size).reduce(0.0) { sum, cell in
                let (y, x) = (row * size + cell / size, column * size + cell % size)
                let start = ((image * shape[1] + y) * shape[2] + x) * channels
                return sum + dot(start, features, query * channels, channels)
            } * 0.125 / Double(size * size)
        }
    }
}
