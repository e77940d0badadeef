/// How much of one picture goes on in another, whatever happens to its light.
///
/// The pictures are aligned by the shift that fits best, and their edges are compared in 8×8 windows. A flame or a flash leaves
/// the edges elsewhere as they are, whereas a cut leaves none.
/// Cost: 289 shifts × 1,024 cells, so it is measured for large changes only.
struct Continuity {
    /// The fraction of the picture that stays, 0…1.
    let kept: Float

    private static let window = 4
    /// The largest shift in cells: a quarter of the frame.
    private static let reach = 8
    /// Weaker slopes of brightness are no edges. In 8-bit pixel values over two cells.
    private static let faintestSlope: Float = 3
    /// The cosine between the slopes of two windows that show the same thing.
    private static let leastSimilarity: Float = 0.65

    init(from earlier: Thumbnail, to later: Thumbnail) {
        let before = Picture(earlier)
        let after = Picture(later)
        let shift = Self.bestShift(from: before, to: after)
        let bars = pointwiseMin(Self.bars(of: earlier), Self.bars(of: later))
        // The camera may stand still while a large object moves.
        kept = max(
            Self.kept(from: before, to: after, shift, inside: bars),
            Self.kept(from: before, to: after, .zero, inside: bars))
    }

    /// How many columns and rows at each border are black bars or their edges, which stay the same across a cut.
    private static func bars(of thumbnail: Thumbnail) -> SIMD2<Int> {
        let side = Thumbnail.side
        func width(lineStep: Int, step: Int) -> Int {
            /// In a line and its mirror image.
            func litCells(_ line: Int) -> Int {
                [line, side - 1 - line].reduce(0) { count, line in
                    count
                        + (0..<side).count {
                            thumbnail.cells[line * lineStep + $0 * step].max() > Float(FrameSummary.black)
                        }
                }
            }
            // The picture begins abruptly behind a bar, unlike an object on a black background.
            guard let lines = (0...7).first(where: { litCells($0) > 0 }), lines > 0,
                litCells(lines + 1) > side
            else { return 0 }
            return lines + 2
        }
        return SIMD2(width(lineStep: 1, step: side), width(lineStep: side, step: 1))
    }

    private struct Picture {
        let cells: [Thumbnail.Colour]
        /// Of brightness, to the right and downwards. Strong slopes are shortened, so that one bright edge does not decide.
        let slopes: [SIMD2<Float>]

        init(_ thumbnail: Thumbnail) {
            let side = Thumbnail.side
            func brightness(_ x: Int, _ y: Int) -> Float {
                thumbnail.cells[min(max(y, 0), side - 1) * side + min(max(x, 0), side - 1)].brightness
            }
            cells = thumbnail.cells
            slopes = cells.indices.map { index in
                let x = index % side
                let y = index / side
                let slope = SIMD2(
                    brightness(x + 1, y) - brightness(x - 1, y), brightness(x, y + 1) - brightness(x, y - 1))
                return slope / ((slope * slope).sum().squareRoot() + faintestSlope)
            }
        }
    }

    /// The positions along one side that are inside both pictures.
    private static func overlap(shiftedBy shift: Int, inside bar: Int = 0) -> Range<Int> {
        bar + max(0, -shift)..<Thumbnail.side - bar - max(0, shift)
    }

    private static func bestShift(from before: Picture, to after: Picture) -> SIMD2<Int> {
        let side = Thumbnail.side
        var best = SIMD2<Int>.zero
        var highest = -Float.infinity
        for down in -reach...reach {
            for right in -reach...reach {
                var sum = SIMD2<Float>.zero
                for y in overlap(shiftedBy: down) {
                    for x in overlap(shiftedBy: right) {
                        let index: Int = y * side + x
                        let shifted: Int = index + down * side + right
                        sum += after.slopes[index] * before.slopes[shifted]
                    }
                }
                guard sum.sum() > highest else { continue }
                highest = sum.sum()
                best = SIMD2(right, down)
            }
        }
        return best
    }

    private static func kept(
        from before: Picture, to after: Picture, _ shift: SIMD2<Int>, inside bars: SIMD2<Int>
    ) -> Float {
        let side = Thumbnail.side
        let rows = overlap(shiftedBy: shift.y, inside: bars.y)
        let columns = overlap(shiftedBy: shift.x, inside: bars.x)
        var kept: Float = 0
        var total: Float = 0
        for top in stride(from: rows.lowerBound, through: rows.upperBound - window, by: window) {
            for left in stride(from: columns.lowerBound, through: columns.upperBound - window, by: window) {
                var comparison = WindowComparison()
                for cell in 0..<window * window {
                    let index = (top + cell / window) * side + left + cell % window
                    comparison.add(before, at: index + shift.y * side + shift.x, after, at: index)
                }
                total += comparison.weight
                if comparison.isKept { kept += comparison.weight }
            }
        }
        return kept / total
    }

    private struct WindowComparison {
        private var product: Float = 0
        private var energyBefore: Float = 0
        private var energyAfter: Float = 0
        private var difference: Float = 0

        mutating func add(_ before: Picture, at source: Int, _ after: Picture, at index: Int) {
            let share = 1 / Float(window * window)
            product += share * (before.slopes[source] * after.slopes[index]).sum()
            energyBefore += share * (before.slopes[source] * before.slopes[source]).sum()
            energyAfter += share * (after.slopes[index] * after.slopes[index]).sum()
            difference += share * (before.cells[source] - after.cells[index]).meanMagnitude
        }

        private var isPlain: Bool { max(energyBefore, energyAfter) < 0.2 }

        /// A plain area says little: two unrelated pictures may both have black bars or a dark sky.
        var weight: Float { isPlain ? 0.4 : 1 }

        var isKept: Bool {
            isPlain ? difference < 8 : product > leastSimilarity * (energyBefore * energyAfter).squareRoot()
        }
    }
}
