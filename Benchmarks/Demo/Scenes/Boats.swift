/// Draws the demo category `boats`: a sailboat or a steamboat that crosses the sea.
///
/// `kind`, from 0 to 3, selects the direction and the boat. Coordinates run from 0 to 64, with y pointing down, and later layers
/// cover earlier ones. The result is the clip's prompt and labels.
extension Scene {
    mutating func boats(_ kind: Int) -> Caption {
        let toRight = kind % 2 == 0
        let steams = kind >= 2
        let seed = random.next()
        let light = random.pick(Daylight.all)
        let horizon = random.within(30, 34)
        addSky(light, horizon: horizon)
        addSun(light, x: random.within(8, 56), y: random.within(10, 16), radius: 5)
        addCloud(light, size: 1, .glide(random.within(14, 50), random.within(10, 18), -0.25, 0))
        addHills(base: horizon + 2, height: 9, breadth: 15, seed: seed, 0x4b7f78, 0x86aeb0)
        addSea(horizon: horizon, drift: 0.35, seed: seed)

        let color = random.pick(NamedColor.lively)
        let speed = random.within(1.2, 1.7) * (toRight ? 1 : -1)
        let startX = toRight ? random.within(17, 21) : random.within(43, 47)
        let line = random.within(46, 49)
        let period = random.within(9, 12)
        let side = toRight ? 1.0 : -1.0
        let path = Motion { frame in
            let heave = 0.9 * Trigonometry.sine(turns: frame / period)
            let roll = Affine.rotation(turns: 0.018 * Trigonometry.sine(turns: frame / period + 0.25))
            return .shift(startX + speed * frame, line + heave) * roll * .scale(side, 1)
        }
        if steams {
            naming("steamboat") { $0.addSteamer(color.color, path) }
        } else {
            naming("sailboat") { $0.addSailboat(color.color, path) }
        }
        addWave(top: line + 1.2, drift: 0.8, color: Color(0x2f86b5), seed: seed)
        addWave(top: line + 7, drift: -1.1, color: Color(0x246f9f), seed: seed &+ 9)

        let word = MotionWord.horizontal(toRight: toRight)
        let kindOfBoat = steams ? "steamboat" : "sailboat"
        let subject =
            steams ? "\(color.name.withArticle) steamboat" : "a sailboat with \(color.name.withArticle) sail"
        return Caption(
            text: "\(subject) moves to the \(word.rawValue) on the sea under \(light.name.withArticle) sky",
            objects: ["boat", kindOfBoat], scene: "sea", motion: [word])
    }

    private mutating func addSea(horizon: Double, drift: Double, seed: UInt64) {
        let paint = Paint.vertical(0x9ad3e0, 0x3791bd, from: horizon, to: horizon + 20).mottled(
            0.3, grain: 1.3, seed: seed, stretch: 5)
        add(.below(horizon), paint, .glide(0, 0, drift, 0))
    }

    private mutating func addWave(top: Double, drift: Double, color: Color, seed: UInt64) {
        let crest: @Sendable (Double) -> Double = { x in
            top + 1.1 * Trigonometry.sine(turns: x / 11) + 0.5 * Trigonometry.sine(turns: x / 6.3)
        }
        let paint = Paint { point in
            // A bright line along the crest, then the body of the wave.
            let depth = point.y - crest(point.x)
            return color.lighter(depth < 0.9 ? 0.55 : 0.22 * clamp(1 - depth / 9))
        }
        add(
            .below(highest: top - 1.7, crest), paint.mottled(0.22, grain: 1.4, seed: seed, stretch: 4),
            .glide(0, 0, drift, 0))
    }

    private mutating func addSailboat(_ color: Color, _ path: Motion) {
        add(.box(-0.5, -27, 0.5, -2), 0x6b4a2e, path)
        let sail = Paint.stripes(
            .horizontal(color.lighter(0.15), color.darker(0.15), from: 0, to: 14), 0xf7f3e8, width: 6.5,
            turns: 0.25)
        add(.polygon([(1, -26), (1, -5), (14, -5)]), sail, path)
        add(.polygon([(-1, -23), (-1, -5), (-9.5, -5)]), 0xf3ecdc, path)
        naming("boat") {
            $0.add(
                .polygon([(-12, -4), (14, -4), (9.5, 3), (-8.5, 3)]),
                .vertical(0xa9703f, 0x6b4226, from: -4, to: 3), path)
        }
    }

    private mutating func addSteamer(_ color: Color, _ path: Motion) {
        for (index, size) in [2.2, 2.9, 3.7].enumerated() {
            let puff = Motion.at(-3.4 - 4.2 * Double(index), -19 - 3.4 * Double(index))
            add(.circle(0, 0, size), .radial(0xf5f3f0, 0xbab8b5, radius: size), path.carrying(puff))
        }
        add(.box(-3, -17, 1.4, -8), 0x3b3b42, path)
        add(.box(-3, -15, 1.4, -12.6), .solid(color), path)
        add(.box(-9.5, -10, 8.5, -4, corner: 0.8), 0xf5f1e6, path)
        for x in stride(from: -7.6, through: 6, by: 4.2) { add(.circle(x, -7, 1.15), 0x4a6b86, path) }
        naming("boat") { scene in
            scene.add(
                .polygon([(-14.5, -4.5), (16.5, -4.5), (11, 4), (-11.5, 4)]),
                .vertical(color.lighter(0.1), color.darker(0.35), from: -4.5, to: 4), path)
            scene.add(.polygon([(-14.5, -4.5), (16.5, -4.5), (15.6, -3.2), (-13.9, -3.2)]), 0xf5f1e6, path)
        }
    }
}
