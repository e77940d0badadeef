/// A position or direction; x to the right, y down, in units of 1/64 of the picture's width.
package struct Point: Sendable, Hashable {
    package var x: Double
    package var y: Double

    package init(_ x: Double, _ y: Double) {
        self.x = x
        self.y = y
    }

    static func + (left: Point, right: Point) -> Point { Point(left.x + right.x, left.y + right.y) }
    static func - (left: Point, right: Point) -> Point { Point(left.x - right.x, left.y - right.y) }
}

/// An affine map of the plane: `(x, y) → (xx·x + xy·y + x0, yx·x + yy·y + y0)`.
struct Affine: Sendable, Hashable {
    var xx = 1.0
    var xy = 0.0
    var yx = 0.0
    var yy = 1.0
    var x0 = 0.0
    var y0 = 0.0

    static let identity = Affine()

    static func shift(_ x: Double, _ y: Double) -> Affine { Affine(x0: x, y0: y) }

    static func scale(_ x: Double, _ y: Double) -> Affine { Affine(xx: x, yy: y) }

    static func scale(_ factor: Double) -> Affine { scale(factor, factor) }

    /// A rotation by a number of full turns, so 0.25 is 90°. It is clockwise on the screen, since y points down.
    static func rotation(turns: Double) -> Affine {
        let sine = Trigonometry.sine(turns: turns)
        let cosine = Trigonometry.cosine(turns: turns)
        return Affine(xx: cosine, xy: -sine, yx: sine, yy: cosine)
    }

    /// Returns this map applied about the fixed point (x, y) instead of the origin.
    func about(_ x: Double, _ y: Double) -> Affine { .shift(x, y) * self * .shift(-x, -y) }

    static func * (left: Affine, right: Affine) -> Affine {
        Affine(
            xx: left.xx * right.xx + left.xy * right.yx, xy: left.xx * right.xy + left.xy * right.yy,
            yx: left.yx * right.xx + left.yy * right.yx, yy: left.yx * right.xy + left.yy * right.yy,
            x0: left.xx * right.x0 + left.xy * right.y0 + left.x0,
            y0: left.yx * right.x0 + left.yy * right.y0 + left.y0)
    }

    @inline(__always)
    func callAsFunction(_ point: Point) -> Point {
        Point(xx * point.x + xy * point.y + x0, yx * point.x + yy * point.y + y0)
    }

    var inverse: Affine {
        let determinant = xx * yy - xy * yx
        precondition(determinant != 0, "a layer is squeezed to nothing")
        return Affine(
            xx: yy / determinant, xy: -xy / determinant, yx: -yx / determinant, yy: xx / determinant,
            x0: (xy * y0 - yy * x0) / determinant, y0: (yx * x0 - xx * y0) / determinant)
    }
}

/// The placement of a layer as a function of the frame index.
struct Motion: Sendable {
    private let placement: @Sendable (Double) -> Affine

    /// - Parameter placement: maps the layer's coordinates to its parent's at a frame index.
    init(_ placement: @escaping @Sendable (Double) -> Affine) { self.placement = placement }

    func callAsFunction(_ frame: Double) -> Affine { placement(frame) }

    static let still = Motion { _ in .identity }

    static func at(_ x: Double, _ y: Double) -> Motion { Motion { _ in .shift(x, y) } }

    /// Starts at (x, y) and moves by (dx, dy) in each frame.
    static func glide(_ x: Double, _ y: Double, _ dx: Double, _ dy: Double) -> Motion {
        Motion { frame in .shift(x + dx * frame, y + dy * frame) }
    }

    static func spin(_ perFrame: Double, from start: Double = 0) -> Motion {
        Motion { frame in .rotation(turns: start + perFrame * frame) }
    }

    /// Rotates back and forth about the origin, by `amount` turns each way.
    static func rock(_ amount: Double, period: Double, phase: Double = 0) -> Motion {
        Motion { frame in
            .rotation(turns: amount * Trigonometry.sine(turns: phase + frame / period))
        }
    }

    func scaled(_ factor: Double) -> Motion { carrying(Motion { _ in .scale(factor) }) }

    /// Combines this motion with one that is relative to it: `path.carrying(.spin(…))` is a wheel that spins as it travels.
    func carrying(_ carried: Motion) -> Motion {
        Motion { frame in placement(frame) * carried(frame) }
    }
}

/// Sine and cosine from additions and multiplications alone: libm's differ in the last bit between machines, and
/// the demo's pixels must not.
enum Trigonometry {
    /// sin(2π·turns), to 1e-11.
    static func sine(turns: Double) -> Double {
        // One period, folded onto the quarter around zero where the series converges fast.
        var phase = turns - turns.rounded(.down)
        if phase > 0.75 {
            phase -= 1
        } else if phase > 0.25 {
            phase = 0.5 - phase
        }
        let angle = phase * 6.283185307179586
        let square = angle * angle
        var sum = -1.0 / 1_307_674_368_000
        sum = sum * square + 1.0 / 6_227_020_800
        sum = sum * square - 1.0 / 39_916_800
        sum = sum * square + 1.0 / 362_880
        sum = sum * square - 1.0 / 5040
        sum = sum * square + 1.0 / 120
        sum = sum * square - 1.0 / 6
        return angle + angle * square * sum
    }

    static func cosine(turns: Double) -> Double { sine(turns: turns + 0.25) }
}
