/// What is left of the difference between two thumbnails when motion is taken out.
///
/// Each of 4×4 blocks of the later frame is compared with the place in the earlier frame whose pattern of brightness fits best.
/// Cost: 16 blocks × 121 places × 64 cells.
struct BlockMatch {
    /// The mean absolute difference of the matched cells, 0…255.
    private(set) var residual: Float = 0
    /// The same in the block where it is largest.
    private(set) var worstResidual: Float = 0
    /// The part of the blocks' patterns that no place explains: 0 for the same content, about 1 for unrelated content.
    /// Brightness and tint do not count.
    private(set) var novelty: Float = 0
    /// The change of chroma that most of the matched cells share.
    private(set) var tint = Thumbnail.Colour.zero
    /// The same for their distance from grey.
    private(set) var saturation: Float = 0
    /// The mean change of brightness of the matched cells.
    private(set) var brightening: Float = 0

    private static let block = 8
    /// The largest motion in cells: a sixth of the frame.
    private static let reach = 5
    private static let paddedSide = Thumbnail.side + 2 * reach

    init(from earlier: Thumbnail, to later: Thumbnail) {
        let side = Thumbnail.side
        let block = Self.block
        let searched = Self.paddedBrightness(of: earlier)
        let wanted = Self.paddedBrightness(of: later)
        var unexplained: Float = 0
        var contrast: Float = 0
        var shifts: [Thumbnail.Colour] = []
        shifts.reserveCapacity(side * side)
        for top in stride(from: 0, to: side, by: block) {
            for left in stride(from: 0, to: side, by: block) {
                let start = (top + Self.reach) * Self.paddedSide + left + Self.reach
                let fit = Self.bestFit(ofBlockAt: start, of: wanted, in: searched)
                unexplained += fit.deviation
                contrast += fit.contrast
                var sum: Float = 0
                for y in top..<top + block {
                    for x in left..<left + block {
                        let after = later.cells[y * side + x]
                        let before = earlier.cells[
                            Self.clamped(y + fit.down) * side + Self.clamped(x + fit.right)]
                        sum += (after - before).meanMagnitude
                        brightening += (after - before).brightness / Float(side * side)
                        var shift = (after - before).chroma
                        shift.w = after.chroma.length - before.chroma.length
                        shifts.append(shift)
                    }
                }
                residual += sum / Float(side * side)
                worstResidual = max(worstResidual, sum / Float(block * block))
            }
        }
        // The added contrast keeps noise on a plain picture from counting as a pattern.
        novelty = unexplained / (contrast + Float(side * side / (block * block)))
        tint = Self.commonValue(of: shifts)
        saturation = tint.w
        tint.w = 0
    }

    private static func clamped(_ position: Int) -> Int { min(max(position, 0), Thumbnail.side - 1) }

    /// The cells at the edges are repeated outwards.
    private static func paddedBrightness(of thumbnail: Thumbnail) -> [Float] {
        (0..<paddedSide * paddedSide).map { index in
            let row = clamped(index / paddedSide - reach)
            return thumbnail.cells[row * Thumbnail.side + clamped(index % paddedSide - reach)].brightness
        }
    }

    private struct Fit {
        var right = 0
        var down = 0
        /// The standard deviation of the differences in brightness.
        var deviation = Float.infinity
        /// The mean of the standard deviations within the block in both frames.
        var contrast: Float = 0
    }

    private static func bestFit(ofBlockAt start: Int, of wanted: [Float], in searched: [Float]) -> Fit {
        wanted.withUnsafeBytes { wanted in
            searched.withUnsafeBytes { searched in
                func row(_ line: Int, of image: UnsafeRawBufferPointer, at start: Int) -> SIMD8<Float> {
                    image.loadUnaligned(
                        fromByteOffset: 4 * (start + line * paddedSide), as: SIMD8<Float>.self)
                }
                var best = Fit()
                var lowestCost = Float.infinity
                for down in -reach...reach {
                    for right in -reach...reach {
                        let place = start + down * paddedSide + right
                        let deviation = deviation {
                            row($0, of: wanted, at: start) - row($0, of: searched, at: place)
                        }
                        // Plain areas fit everywhere, and should stay where they are.
                        let cost = deviation + 0.1 * Float(abs(down) + abs(right))
                        guard cost < lowestCost else { continue }
                        lowestCost = cost
                        best = Fit(right: right, down: down, deviation: deviation)
                    }
                }
                let own = deviation { row($0, of: wanted, at: start) }
                best.contrast = (own + deviation { row($0, of: searched, at: start) }) / 2
                return best
            }
        }
    }

    /// The standard deviation of the values in the rows of a block.
    @inline(__always)
    private static func deviation(ofRows row: (Int) -> SIMD8<Float>) -> Float {
        var sums = SIMD8<Float>.zero
        var squares = SIMD8<Float>.zero
        for line in 0..<block {
            let values = row(line)
            sums += values
            squares += values * values
        }
        let count = Float(block * block)
        let mean = sums.sum() / count
        return max(0, squares.sum() / count - mean * mean).squareRoot()
    }

    /// A mean in which values far from the others have little weight (Cauchy weights, three rounds). Unlike a median, it
    /// follows changes that are smaller than one pixel value.
    private static func commonValue(of values: [Thumbnail.Colour]) -> Thumbnail.Colour {
        var centre = values.reduce(.zero, +) / Float(values.count)
        for _ in 0..<3 {
            var sum = Thumbnail.Colour.zero
            var weights: Float = 0
            for value in values {
                let offset = value - centre
                let weight = 1 / (1 + (offset * offset).sum() / 36)
                sum += weight * value
                weights += weight
            }
            centre = sum / weights
        }
        return centre
    }
}
