import Foundation
import Tensor

/// A kernel, summed over pairs of two sets.
package enum Kernel: Sendable, Hashable {
    /// That of KID, k(a, b) = (a·b/D + 1)³.
    case cubic
    /// That of CMMD, k(a, b) = scale·(exp(−|a − b|²/(2·width²)) − 1). The constant cancels in the distance; without it,
    /// sums of numbers near 1 would lose digits.
    case gaussian(width: Double, scale: Double)

    static let tileRows = 512

    /// Whether pairs of a vector with itself add nothing, so that they need not be left out.
    var isZeroForEqual: Bool { self != .cubic }

    /// Σ k over all pairs of those rows of two sets, which are read a tile at a time; with `skipsEqualPlaces`, without
    /// pairs at the same place of both, which is how a block meets itself.
    func sum(
        _ first: any FeatureSource, _ firstRows: [Int], _ second: any FeatureSource, _ secondRows: [Int],
        skipsEqualPlaces: Bool
    ) throws -> Double {
        var total = 0.0
        for top in stride(from: 0, to: firstRows.count, by: Self.tileRows) {
            let upper = try first.doubles(Array(firstRows.dropFirst(top).prefix(Self.tileRows)))
            for left in stride(from: 0, to: secondRows.count, by: Self.tileRows) {
                let lower = try second.doubles(Array(secondRows.dropFirst(left).prefix(Self.tileRows)))
                let kernels = values(upper[...], lower[...], columns: first.columns)
                let width = lower.count / first.columns
                for row in 0..<upper.count / first.columns {
                    var rowTotal = 0.0
                    for column in 0..<width where !skipsEqualPlaces || top + row != left + column {
                        rowTotal += kernels[row * width + column]
                    }
                    total += rowTotal
                }
            }
        }
        return total
    }

    /// Σ k over all pairs of rows of two sets in memory, altogether and by the groups that the rows belong to: entry
    /// [g, h] of the groups is over pairs of a row of group g and a row of group h.
    func sums(
        _ first: KernelRows, _ second: KernelRows, columns: Int, skipsEqualPlaces: Bool
    ) -> (total: Double, byGroup: [[Double]]) {
        var total = 0.0
        var byGroup = [[Double]](
            repeating: [Double](repeating: 0, count: second.groupCount), count: first.groupCount)
        for top in stride(from: 0, to: first.groups.count, by: Self.tileRows) {
            let upper = first.values[
                top * columns..<min(top + Self.tileRows, first.groups.count) * columns]
            for left in stride(from: 0, to: second.groups.count, by: Self.tileRows) {
                let lower = second.values[
                    left * columns..<min(left + Self.tileRows, second.groups.count) * columns]
                let kernels = values(upper, lower, columns: columns)
                let width = lower.count / columns
                for row in 0..<upper.count / columns {
                    var rowTotal = 0.0
                    var ofGroups = [Double](repeating: 0, count: second.groupCount)
                    for column in 0..<width where !skipsEqualPlaces || top + row != left + column {
                        let kernel = kernels[row * width + column]
                        rowTotal += kernel
                        ofGroups[second.groups[left + column]] += kernel
                    }
                    total += rowTotal
                    for group in ofGroups.indices {
                        byGroup[first.groups[top + row]][group] += ofGroups[group]
                    }
                }
            }
        }
        return (total, byGroup)
    }

    /// k of all pairs of rows of two tiles, [M, N].
    func values(
        _ first: ArraySlice<Double>, _ second: ArraySlice<Double>, columns: Int
    ) -> [Double] {
        switch self {
        case .cubic:
            return Self.products(first, second, columns: columns).map { product in
                let base = product / Double(columns) + 1
                return base * base * base
            }
        case .gaussian(let deviation, let scale):
            return Self.squaredDistances(first, second, columns: columns).map {
                scale * expm1(-$0 / (2 * deviation * deviation))
            }
        }
    }

    /// |a − b|² of all pairs of rows of two tiles, [M, N].
    static func squaredDistances(_ first: ArraySlice<Double>, _ second: ArraySlice<Double>, columns: Int)
        -> [Double]
    {
        var values = products(first, second, columns: columns)
        let ours = squares(first, columns: columns)
        let theirs = squares(second, columns: columns)
        for row in ours.indices {
            for column in theirs.indices {
                let index = row * theirs.count + column
                values[index] = max(0, ours[row] + theirs[column] - 2 * values[index])
            }
        }
        return values
    }

    /// a·b of all pairs of rows of two tiles, [M, N].
    private static func products(_ first: ArraySlice<Double>, _ second: ArraySlice<Double>, columns: Int)
        -> [Double]
    {
        let (height, width) = (first.count / columns, second.count / columns)
        var values = [Double](repeating: 0, count: height * width)
        values.withUnsafeMutableBufferPointer { values in
            first.withUnsafeBufferPointer { first in
                second.withUnsafeBufferPointer { second in
                    guard let first = first.baseAddress, let second = second.baseAddress,
                        let products = values.baseAddress
                    else { return }
                    Dense.product(first, rows: height, second, rows: width, columns: columns, into: products)
                }
            }
        }
        return values
    }

    /// |a|² of every row.
    private static func squares(_ rows: ArraySlice<Double>, columns: Int) -> [Double] {
        stride(from: rows.startIndex, to: rows.endIndex, by: columns).map { start in
            rows[start..<start + columns].reduce(0) { $0 + $1 * $1 }
        }
    }
}

/// Rows of a set in memory, each of which belongs to a group.
struct KernelRows: Sendable {
    /// [N, D].
    let values: [Double]
    /// Of every row.
    let groups: [Int]
    let groupCount: Int
}
