import Foundation

/// A frame reduced to 32×32 cells, whatever its size and shape. Averaging removes most of the compression noise.
///
/// Cost: reads at most 128×128 pixels twice, and 2,048 neighbours.
struct Thumbnail: Sendable {
    /// Red, green and blue in 0…255. The fourth lane is 0.
    typealias Colour = SIMD4<Float>

    static let side = 32
    /// Row by row.
    let cells: [Colour]
    /// The mean absolute difference of adjacent pixels. Noise raises it, and blur lowers it.
    let detail: Float
    let straightEdges: StraightEdges

    /// - Parameter window: lies inside the frame; nil for all of it.
    init(_ frame: RGBImage, in window: FrameCrop.Window? = nil) {
        let window = window ?? FrameCrop.Window(x: 0, y: 0, width: frame.width, height: frame.height)
        let side = Self.side
        let columns = Self.positions(along: window.width).map { window.x + $0 }
        let rows = Self.positions(along: window.height).map { window.y + $0 }
        let across = columns.count / side
        let down = rows.count / side
        var cells = [Colour](repeating: .zero, count: side * side)
        var differences = 0
        frame.pixels.withUnsafeBufferPointer { pixels in
            for cell in cells.indices {
                let left = cell % side * across
                let top = cell / side * down
                var sum = SIMD4<Int32>.zero
                for row in top..<top + down {
                    let line = 3 * rows[row] * frame.width
                    for column in left..<left + across {
                        let start = line + 3 * columns[column]
                        sum &+= SIMD4(
                            Int32(pixels[start]), Int32(pixels[start + 1]), Int32(pixels[start + 2]), 0)
                    }
                }
                cells[cell] = Colour(Float(sum.x), Float(sum.y), Float(sum.z), 0) / Float(across * down)
                let green = 3 * (rows[top] * frame.width + columns[left]) + 1
                let right = columns[left] + 1 < frame.width ? green + 3 : green
                let below = rows[top] + 1 < frame.height ? green + 3 * frame.width : green
                differences += abs(Int(pixels[green]) - Int(pixels[right]))
                differences += abs(Int(pixels[green]) - Int(pixels[below]))
            }
        }
        self.cells = cells
        detail = Float(differences) / Float(2 * cells.count)
        straightEdges = StraightEdges(of: frame, rows: rows, columns: columns)
    }

    /// Evenly spaced pixels, one to four for each cell.
    private static func positions(along length: Int) -> [Int] {
        let count = side * min(4, (length + side - 1) / side)
        return (0..<count).map { (2 * $0 + 1) * length / (2 * count) }
    }

    var meanColour: Colour { cells.reduce(.zero, +) / Float(cells.count) }

    /// The largest difference between two cells in any channel.
    var range: Float {
        var lowest = cells[0]
        var highest = cells[0]
        for cell in cells {
            lowest = lowest.lower(cell)
            highest = highest.higher(cell)
        }
        return (highest - lowest).max()
    }

    /// The standard deviation of the cells' brightness.
    var contrast: Float {
        let mean = meanColour.brightness
        let squares = cells.reduce(0) { $0 + ($1.brightness - mean) * ($1.brightness - mean) }
        return (squares / Float(cells.count)).squareRoot()
    }

    /// Pearson's correlation of the cells' brightness; 0 for a plain picture.
    func correlation(with other: Thumbnail) -> Float {
        let mean = meanColour.brightness
        let otherMean = other.meanColour.brightness
        let products = zip(cells, other.cells).reduce(0) {
            $0 + ($1.0.brightness - mean) * ($1.1.brightness - otherMean)
        }
        return products / Float(cells.count) / max(1, contrast * other.contrast)
    }

    /// The mean distance of the cells from grey.
    var saturation: Float { cells.reduce(0) { $0 + $1.chroma.length } / Float(cells.count) }

    /// The absolute logarithm of the ratio of `detail`.
    func detailChange(from other: Thumbnail) -> Float { abs(log((detail + 2) / (other.detail + 2))) }

    /// How much the cells at the same places differ, 0…255.
    struct Difference {
        var mean: Float
        /// Of the third most changed cell. It notices a small moving object, which the mean does not.
        var peak: Float
    }

    func difference(to other: Thumbnail) -> Difference {
        var sum: Float = 0
        var largest = SIMD3<Float>.zero
        for (cell, otherCell) in zip(cells, other.cells) {
            let change = (cell - otherCell).meanMagnitude
            sum += change
            guard change > largest.z else { continue }
            largest = SIMD3(
                max(change, largest.x), max(min(change, largest.x), largest.y), min(change, largest.y))
        }
        return Difference(mean: sum / Float(cells.count), peak: largest.z)
    }
}

extension SIMD4<Float> {
    var brightness: Float { (x + y + z) / 3 }
    /// The colour without its brightness: zero for every grey.
    var chroma: Self { self - Self(1, 1, 1, 0) * brightness }
    var length: Float { (self * self).sum().squareRoot() }
    var meanMagnitude: Float { (abs(x) + abs(y) + abs(z)) / 3 }

    // Unlike `pointwiseMin` and `pointwiseMax`, these need not handle NaN, and compile to one instruction.
    func lower(_ other: Self) -> Self {
        Self(Swift.min(x, other.x), Swift.min(y, other.y), Swift.min(z, other.z), Swift.min(w, other.w))
    }

    func higher(_ other: Self) -> Self {
        Self(Swift.max(x, other.x), Swift.max(y, other.y), Swift.max(z, other.z), Swift.max(w, other.w))
    }
}
