/// A time of day: the colours of the sky and the words for it.
struct Daylight: Sendable {
    let name: String
    let top: Color
    let horizon: Color
    let sun: Color
    let cloud: Color

    static let day = Daylight(name: "blue", top: 0x4d9be6, horizon: 0xc9e8fb, sun: 0xfff3b0, cloud: 0xffffff)
    static let sunset = Daylight(
        name: "sunset", top: 0x5a4a8c, horizon: 0xffb066, sun: 0xffe08a, cloud: 0xf7b8a0)
    static let dawn = Daylight(name: "pink", top: 0x7fa7de, horizon: 0xf9cdd8, sun: 0xfff0d0, cloud: 0xfdeaf0)

    static let all = [day, sunset, dawn]
    static let usual = [day, day, sunset, dawn]
}

// Draws the background elements that several categories share.
extension Scene {
    mutating func addSky(_ light: Daylight, horizon: Double) {
        add(.everything, .vertical(light.top, light.horizon, from: 0, to: horizon))
    }

    mutating func addSun(_ light: Daylight, x: Double, y: Double, radius: Double) {
        let paint = Paint.radial(light.sun.lighter(0.5), light.sun, x: x, y: y, radius: radius)
        naming("sun") { $0.add(.circle(x, y, radius), paint) }
    }

    /// A cloud about 16 wide whose foot is at the origin of its motion.
    mutating func addCloud(_ light: Daylight, size: Double, _ motion: Motion) {
        let outline = Shape.circle(-4, -2.4, 2.6).joined(.circle(0, -4, 3.9)).joined(.circle(4.2, -2.6, 2.9))
            .joined(.box(-6.4, -2.8, 7, 0, corner: 1.4))
        let paint = Paint.vertical(light.cloud, light.cloud.darker(0.12), from: -6, to: 0)
        naming("cloud") { $0.add(outline, paint, motion.scaled(size)) }
    }

    mutating func addHills(
        base: Double, height: Double, breadth: Double, seed: UInt64, _ near: Color, _ far: Color,
        _ motion: Motion = .still
    ) {
        let paint = Paint.vertical(far, near, from: base - height, to: base + height).mottled(
            0.22, grain: 2.5, seed: seed &+ 1)
        let skyline = Shape.below(highest: base - height) { x in
            base - height * Noise.ridge(x / breadth, seed: seed)
        }
        add(skyline, paint, motion)
    }

    /// A round tree with its foot at the origin of its motion.
    mutating func addTree(size: Double, seed: UInt64, _ motion: Motion) {
        let crown = Shape.circle(0, -8.4, 4).joined(.circle(-2.6, -6.4, 2.9)).joined(.circle(2.6, -6.4, 2.9))
        let leaves = Paint.vertical(0x6bbf52, 0x2f7d38, from: -12, to: -4).mottled(
            0.25, grain: 1.4, seed: seed)
        naming("tree") {
            $0.add(.box(-0.9, -5, 0.9, 0), 0x77502f, motion.scaled(size))
            $0.add(crown, leaves, motion.scaled(size))
        }
    }

    /// A fir with its foot at the origin of its motion.
    mutating func addFir(size: Double, seed: UInt64, _ motion: Motion) {
        let tiers = Shape.polygon([(-4, -2), (4, -2), (0, -8)]).joined(
            .polygon([(-3.2, -5.5), (3.2, -5.5), (0, -11)])
        ).joined(.polygon([(-2.3, -8.8), (2.3, -8.8), (0, -13.5)]))
        let needles = Paint.vertical(0x4a9c63, 0x1f5c3d, from: -13, to: -2).mottled(
            0.25, grain: 1.2, seed: seed)
        naming("tree") {
            $0.add(.box(-0.7, -3, 0.7, 0), 0x6b4a2e, motion.scaled(size))
            $0.add(tiers, needles, motion.scaled(size))
        }
    }
}

extension Paint {
    static func grass(seed: UInt64, top: Double) -> Paint {
        .vertical(0x86c75a, 0x3f8f3c, from: top, to: 64).mottled(0.28, grain: 1.6, seed: seed, stretch: 2)
    }

    static func sand(seed: UInt64, top: Double) -> Paint {
        .vertical(0xf3dfa4, 0xd9b36c, from: top, to: 64).mottled(0.2, grain: 1.5, seed: seed, stretch: 2.5)
    }
}
