/// The colour of a surface at every point of its own coordinates, so that it moves with the surface.
struct Paint: Sendable {
    private let evaluate: @Sendable (Point) -> Color
    /// The colour at each of many points.
    private(set) var colors: @Sendable ([Point]) -> [Color]

    /// Inlined, so that each kind of paint gets a loop without calls.
    @inline(__always)
    init(_ evaluate: @escaping @Sendable (Point) -> Color) {
        self.evaluate = evaluate
        colors = { $0.mapInline(evaluate) }
    }

    @inline(__always)
    func callAsFunction(_ point: Point) -> Color { evaluate(point) }

    static func solid(_ color: Color) -> Paint { Paint { _ in color } }

    /// A gradient from `top` at y = `from` to `bottom` at y = `to`. It is constant beyond them.
    static func vertical(_ top: Color, _ bottom: Color, from: Double, to: Double) -> Paint {
        Paint { point in top.mixed(with: bottom, clamp((point.y - from) / (to - from))) }
    }

    static func horizontal(_ left: Color, _ right: Color, from: Double, to: Double) -> Paint {
        Paint { point in left.mixed(with: right, clamp((point.x - from) / (to - from))) }
    }

    /// A quadratic gradient from `inner` at the centre to `outer` at `radius`, which looks like a round body.
    static func radial(_ inner: Color, _ outer: Color, x: Double = 0, y: Double = 0, radius: Double) -> Paint
    {
        Paint { point in
            let offset = point - Point(x, y)
            return inner.mixed(
                with: outer, clamp((offset.x * offset.x + offset.y * offset.y) / (radius * radius)))
        }
    }

    /// Bands of equal width along the direction that makes `turns` with the x axis.
    static func stripes(_ first: Paint, _ second: Paint, width: Double, turns: Double = 0) -> Paint {
        let cosine = Trigonometry.cosine(turns: turns)
        let sine = Trigonometry.sine(turns: turns)
        return Paint { point in
            let band = ((point.x * cosine + point.y * sine) / width).rounded(.down)
            return band.truncatingRemainder(dividingBy: 2) == 0 ? first(point) : second(point)
        }
    }

    /// Courses of bricks with half-brick bond, in units of the coordinates.
    static func bricks(_ brick: Color, _ mortar: Color, width: Double, height: Double) -> Paint {
        Paint { point in
            let course = (point.y / height).rounded(.down)
            let shift = course.truncatingRemainder(dividingBy: 2) == 0 ? 0 : 0.5
            let across = point.x / width + shift
            let column = across.rounded(.down)
            let joint = point.y / height - course < 0.22 || across - column < 0.12
            let tone = Noise.lattice(Int(column), Int(course), seed: 7)
            return joint ? mortar : brick.darker(0.18 * tone)
        }
    }

    /// The paint with value noise of feature size `grain` on top, darkening by up to `strength`.
    func mottled(_ strength: Double, grain: Double, seed: UInt64, stretch: Double = 1) -> Paint {
        var paint = Paint { point in
            evaluate(point).darker(
                strength * Noise.smooth(point.x / (grain * stretch), point.y / grain, seed: seed))
        }
        // Neighbouring points mostly lie in the same cell of the lattice.
        paint.colors = { points in
            let plain = colors(points)
            var cell = Noise.Cell(around: Point(0, 0), seed: seed)
            return points.indices.mapInline { index in
                let point = Point(points[index].x / (grain * stretch), points[index].y / grain)
                if !cell.contains(point) { cell = Noise.Cell(around: point, seed: seed) }
                return plain[index].darker(strength * cell.value(at: point))
            }
        }
        return paint
    }
}

extension Paint: ExpressibleByIntegerLiteral {
    /// One colour, as `0xRRGGBB`.
    init(integerLiteral hex: UInt32) { self = .solid(Color(hex)) }
}

@inline(__always)
func clamp(_ value: Double) -> Double { min(1, max(0, value)) }

/// Red, green, blue on 0…1, as they are stored in the picture (not linear light).
struct Color: Sendable, Hashable {
    var components: SIMD3<Double>

    init(_ red: Double, _ green: Double, _ blue: Double) { components = SIMD3(red, green, blue) }

    init(components: SIMD3<Double>) { self.components = components }

    init(_ hex: UInt32) {
        self.init(
            Double(hex >> 16 & 255) / 255, Double(hex >> 8 & 255) / 255, Double(hex & 255) / 255)
    }

    @inline(__always)
    func mixed(with other: Color, _ share: Double) -> Color {
        Color(components: components + (other.components - components) * share)
    }

    func lighter(_ share: Double) -> Color { mixed(with: Color(1, 1, 1), share) }

    func darker(_ share: Double) -> Color { mixed(with: Color(0, 0, 0), share) }
}

extension Color: ExpressibleByIntegerLiteral {
    init(integerLiteral hex: UInt32) { self.init(hex) }
}

/// A colour with the word that captions use for it.
struct NamedColor: Sendable {
    let name: String
    let color: Color

    init(_ name: String, _ hex: UInt32) {
        self.name = name
        color = Color(hex)
    }

    static let red = NamedColor("red", 0xdc3b35)
    static let orange = NamedColor("orange", 0xf2862c)
    static let yellow = NamedColor("yellow", 0xf7c931)
    static let green = NamedColor("green", 0x3fa34d)
    static let blue = NamedColor("blue", 0x2f6fdb)
    static let purple = NamedColor("purple", 0x8a4fc4)
    static let pink = NamedColor("pink", 0xee7fb0)
    static let white = NamedColor("white", 0xf5f3ec)
    static let brown = NamedColor("brown", 0x8a5a34)

    /// Colours that stand out on grass, sand, water and sky alike.
    static let lively: [NamedColor] = [.red, .orange, .yellow, .purple, .pink, .blue]
}

/// Value noise on an integer lattice.
enum Noise {
    /// Uniform on [0, 1), a pure function of its arguments.
    @inline(__always)
    static func lattice(_ x: Int, _ y: Int, seed: UInt64) -> Double {
        let key =
            UInt64(bitPattern: Int64(x)) &* 0x9e37_79b9_7f4a_7c15
            ^ UInt64(bitPattern: Int64(y)) &* 0xc2b2_ae3d_27d4_eb4f ^ seed
        return Double(DemoRandom.scramble(key) >> 11) * 0x1p-53
    }

    /// Lattice values joined by smoothstep in both directions.
    static func smooth(_ x: Double, _ y: Double, seed: UInt64) -> Double {
        Cell(around: Point(x, y), seed: seed).value(at: Point(x, y))
    }

    /// A square of the lattice with the values at its corners.
    struct Cell {
        private let origin: Point
        private let upper: (left: Double, right: Double)
        private let lower: (left: Double, right: Double)

        init(around point: Point, seed: UInt64) {
            origin = Point(point.x.rounded(.down), point.y.rounded(.down))
            let left = Int(origin.x)
            let top = Int(origin.y)
            upper = (lattice(left, top, seed: seed), lattice(left + 1, top, seed: seed))
            lower = (lattice(left, top + 1, seed: seed), lattice(left + 1, top + 1, seed: seed))
        }

        func contains(_ point: Point) -> Bool {
            point.x >= origin.x && point.x < origin.x + 1 && point.y >= origin.y && point.y < origin.y + 1
        }

        func value(at point: Point) -> Double {
            let across = ease(point.x - origin.x)
            let down = ease(point.y - origin.y)
            return mix(mix(upper.left, upper.right, across), mix(lower.left, lower.right, across), down)
        }
    }

    /// Three octaves along a line, for outlines of hills; about 0…1.
    static func ridge(_ x: Double, seed: UInt64) -> Double {
        0.57 * smooth(x, 0.5, seed: seed) + 0.29 * smooth(2 * x, 1.5, seed: seed)
            + 0.14 * smooth(4 * x, 2.5, seed: seed)
    }

    @inline(__always)
    private static func ease(_ share: Double) -> Double { share * share * (3 - 2 * share) }

    @inline(__always)
    private static func mix(_ first: Double, _ second: Double, _ share: Double) -> Double {
        first + (second - first) * share
    }
}

/// The demo's random numbers, from SplitMix64 (Steele, Lea, Flood 2014). Integer arithmetic gives every machine the same
/// stream.
struct DemoRandom: Sendable {
    private var state: UInt64

    init(seed: UInt64) { state = seed }

    /// A stream of its own for every pair of text and seed.
    init(_ name: String, seed: UInt64) {
        // FNV-1a over the name, then one scrambling step, so that near seeds give far streams.
        var hash: UInt64 = 0xcbf2_9ce4_8422_2325
        for byte in name.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01b3 }
        var mixer = DemoRandom(seed: hash ^ (seed &* 0x9e37_79b9_7f4a_7c15))
        state = mixer.next()
    }

    mutating func next() -> UInt64 {
        state &+= 0x9e37_79b9_7f4a_7c15
        return Self.scramble(state)
    }

    static func scramble(_ value: UInt64) -> UInt64 {
        var bits = value
        bits = (bits ^ (bits >> 30)) &* 0xbf58_476d_1ce4_e5b9
        bits = (bits ^ (bits >> 27)) &* 0x94d0_49bb_1331_11eb
        return bits ^ (bits >> 31)
    }

    /// Uniform on [0, 1), 53 bits.
    mutating func unit() -> Double { Double(next() >> 11) * 0x1p-53 }

    mutating func within(_ low: Double, _ high: Double) -> Double { low + (high - low) * unit() }

    mutating func below(_ count: Int) -> Int { Int(next() >> 33) % count }

    mutating func coin() -> Bool { next() >> 63 == 1 }

    mutating func pick<Element>(_ choices: [Element]) -> Element { choices[below(choices.count)] }

    mutating func pair<Element>(_ choices: [Element]) -> (Element, Element) {
        let first = below(choices.count)
        let second = (first + 1 + below(choices.count - 1)) % choices.count
        return (choices[first], choices[second])
    }
}
