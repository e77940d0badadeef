/// Notices a video that is one image with a digital zoom: every frame is the first one, enlarged or reduced and moved.
///
/// Each compared frame is reduced to a `Plate` of 64×64 cells. The detector fits the zoom and shift (`Warp`) that map it onto the
/// first frame, and gives up as soon as the best fit leaves more than noise unexplained.
///
/// A pan alone does not count, because a camera that turns over a quiet scene gives the same pictures.
/// Cost: reads every third frame in full, until one shows any motion of its own. In most videos that is frame 3.
struct ZoomedStillDetector {
    private var first: Plate?
    private var frames = 0
    /// From the latest frame that was compared to the first frame.
    private var warp = Warp.zero
    /// The change of `warp` between the last two comparisons.
    private var velocity = Warp.zero
    private var fit: Fit?
    private var isRuledOut = false

    /// x is the change of scale. y and z are the shifts to the right and downwards, in cells.
    private typealias Warp = SIMD3<Float>

    private static let interval = 3
    private static let side = 64
    /// The smallest change of scale that counts. It moves the edges of 256 pixels by one pixel.
    private static let leastZoom: Float = 0.008

    /// Whether the frames so far are a zoom into or out of the first one.
    var isZoomedStill: Bool {
        guard !isRuledOut, let fit, frames > 2 * Self.interval else { return false }
        let explainsMostChange = fit.residual < 0.3 * fit.change
        return abs(warp.x) >= Self.leastZoom && explainsMostChange
    }

    mutating func add(_ frame: RGBImage) {
        defer { frames += 1 }
        guard !isRuledOut, frames % Self.interval == 0 else { return }
        guard min(frame.width, frame.height) >= Self.side else {
            isRuledOut = true
            return
        }
        let plate = Plate(frame)
        guard let first else {
            first = plate
            return
        }
        let previous = warp
        // Start from where a steady zoom would be now, and refine that in five steps.
        warp += velocity
        for _ in 0..<5 { warp += Self.correction(of: warp, from: plate, to: first) }
        velocity = warp - previous
        fit = Fit(of: warp, from: plate, to: first)
        isRuledOut = fit?.leavesOnlyNoise != true
    }

    /// The brightness of a frame in 64×64 cells. It is a mean over all pixels and then blurred, so that it can be interpolated.
    private struct Plate {
        private var values: [Float]

        init(_ frame: RGBImage) {
            // The green channel stands for the brightness.
            let row = { (y: Int) in
                Self.reduced(length: frame.width) { x in Float(frame.pixels[3 * (y * frame.width + x) + 1]) }
            }
            let rows = (0..<frame.height).map(row)
            values = (0..<side).flatMap { x in Self.reduced(length: frame.height) { rows[$0][x] } }
        }

        /// Means over equal parts of a line, smoothed with their neighbours.
        @inline(__always)
        private static func reduced(length: Int, _ value: (Int) -> Float) -> [Float] {
            let means = (0..<side).map { cell in
                // Positions are in 64ths of a pixel, so that a pixel on a border is shared exactly.
                let start = cell * length
                let end = start + length
                var sum: Float = 0
                for pixel in start / side...(end - 1) / side {
                    sum += value(pixel) * Float(min(end, (pixel + 1) * side) - max(start, pixel * side))
                }
                return sum / Float(length)
            }
            return smoothed(smoothed(means))
        }

        private static func smoothed(_ line: [Float]) -> [Float] {
            line.indices.map { (line[max($0 - 1, 0)] + line[$0] + line[min($0 + 1, side - 1)]) / 3 }
        }

        subscript(x: Int, y: Int) -> Float { values[x * side + y] }

        func slope(_ x: Int, _ y: Int) -> SIMD2<Float> {
            SIMD2(self[x + 1, y] - self[x - 1, y], self[x, y + 1] - self[x, y - 1]) / 2
        }

        /// Bicubic (Catmull-Rom), because linear interpolation errs as much as a slow zoom changes. nil near and beyond the borders.
        func interpolated(at place: SIMD2<Float>) -> Float? {
            guard place.min() >= 2, place.max() < Float(side - 3) else { return nil }
            let x = Int(place.x)
            let y = Int(place.y)
            let across = Self.weights(at: place.x - Float(x))
            var columns = SIMD4<Float>.zero
            for tap in 0..<4 {
                let column = x - 1 + tap
                columns +=
                    across[tap]
                    * SIMD4(self[column, y - 1], self[column, y], self[column, y + 1], self[column, y + 2])
            }
            return (columns * Self.weights(at: place.y - Float(y))).sum()
        }

        /// The Catmull-Rom weights of four consecutive cells, for a point at the fraction `share` between the second and the
        /// third.
        private static func weights(at share: Float) -> SIMD4<Float> {
            let cubic = SIMD4<Float>(-0.5, 1.5, -1.5, 0.5) * share
            let square = (cubic + SIMD4<Float>(1, -2.5, 2, -0.5)) * share
            return (square + SIMD4<Float>(-0.5, 0, 0.5, 0)) * share + SIMD4<Float>(0, 1, 0, 0)
        }
    }

    /// One cell of a frame, compared with the place in the first frame that a warp takes it to.
    private struct Comparison {
        var offsetFromCentre: SIMD2<Float>
        var slope: SIMD2<Float>
        var error: Float
        /// The error without the warp.
        var change: Float
    }

    private static func compare(_ plate: Plate, with first: Plate, under warp: Warp) -> [Comparison] {
        var comparisons: [Comparison] = []
        comparisons.reserveCapacity(side * side)
        let centre = Float(side - 1) / 2
        for x in 2..<side - 2 {
            for y in 2..<side - 2 {
                let offset = SIMD2(Float(x), Float(y)) - centre
                let place = centre + offset * (1 + warp.x) + SIMD2(warp.y, warp.z)
                guard let source = first.interpolated(at: place) else { continue }
                comparisons.append(
                    Comparison(
                        offsetFromCentre: offset, slope: plate.slope(x, y), error: plate[x, y] - source,
                        change: plate[x, y] - first[x, y]))
            }
        }
        return comparisons
    }

    /// One Gauss-Newton step (Lucas and Kanade, 1981). The normal equations are solved by Cramer's rule.
    private static func correction(of warp: Warp, from plate: Plate, to first: Plate) -> Warp {
        // The ones on the diagonal keep a plain picture where it is.
        var scale = Warp(1, 0, 0)
        var right = Warp(0, 1, 0)
        var down = Warp(0, 0, 1)
        var target = Warp.zero
        for cell in compare(plate, with: first, under: warp) {
            let effect = Warp((cell.slope * cell.offsetFromCentre).sum(), cell.slope.x, cell.slope.y)
            scale += effect * effect.x
            right += effect * effect.y
            down += effect * effect.z
            target += effect * cell.error
        }
        func determinant(_ a: Warp, _ b: Warp, _ c: Warp) -> Float {
            (a * Warp(b.y * c.z - b.z * c.y, b.z * c.x - b.x * c.z, b.x * c.y - b.y * c.x)).sum()
        }
        let step = Warp(
            determinant(target, right, down), determinant(scale, target, down),
            determinant(scale, right, target))
        let divisor = determinant(scale, right, down)
        return divisor > 0 ? step * (1 + warp.x) / divisor : .zero
    }

    /// What a warp leaves unexplained, in 8-bit pixel values.
    private struct Fit {
        /// The mean error.
        let residual: Float
        /// The error that one cell in 200 exceeds. It notices a small object that moves.
        let peak: Float
        /// The mean error without the warp.
        let change: Float
        /// The mean steepness of the picture. Interpolation errs more where it is steep.
        let slope: Float
        /// The size of the warp's change of scale.
        let zoom: Float

        /// nil if less than a quarter of the frame is part of the first one.
        init?(of warp: Warp, from plate: Plate, to first: Plate) {
            let cells = compare(plate, with: first, under: warp)
            guard 4 * cells.count >= side * side else { return nil }
            let count = Float(cells.count)
            zoom = abs(warp.x)
            // Compression shifts the brightness of a whole frame a little.
            let bias = cells.reduce(0) { $0 + $1.error } / count
            let errors = cells.map { abs($0.error - bias) }
            residual = errors.reduce(0, +) / count
            peak = errors.quantile(0.995)
            change = cells.reduce(0) { $0 + abs($1.change) } / count
            slope = cells.reduce(0) { $0 + ($1.slope * $1.slope).sum().squareRoot() } / count
        }

        var leavesOnlyNoise: Bool {
            // An enlarged picture is also less blurred by the plate, in proportion to its content.
            let allowed = 0.5 + (0.08 + 0.4 * zoom) * slope
            return residual < allowed && peak < 5.5 * allowed
        }
    }
}
