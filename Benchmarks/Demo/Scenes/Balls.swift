/// Draws the demo category `balls`: a ball that rolls or bounces on grass, on a beach or in a room.
///
/// `kind`, from 0 to 3, selects the direction and whether the ball bounces. Coordinates run from 0 to 64, with y pointing down,
/// and later layers cover earlier ones. The result is the clip's prompt and labels.
extension Scene {
    mutating func balls(_ kind: Int) -> Caption {
        let toRight = kind % 2 == 0
        let bounces = kind >= 2
        let seed = random.next()
        let ground = random.within(43, 48)
        let place = addPlace(random.below(3), ground: ground, seed: seed)

        let radius = random.within(8.5, 11)
        let (color, other) = random.pair(NamedColor.lively)
        let speed = random.within(1.9, 2.4) * (toRight ? 1 : -1)
        let startX = toRight ? random.within(12, 17) : random.within(47, 52)
        let restingY = ground + random.within(5, 8) - radius
        let spin = speed / (radius * 6.283185307179586)
        let period = random.within(7, 8.5)
        let bounceHeight = random.within(18, 24)
        let phase = random.within(0.1, 0.5)
        let height: @Sendable (Double) -> Double = { frame in
            guard bounces else { return 0 }
            let cycle = phase + frame / period
            let share = cycle - cycle.rounded(.down)
            return 4 * bounceHeight * share * (1 - share)
        }

        add(
            .ellipse(0, radius - 0.6, radius * 0.95, 2), .solid(Color(0, 0, 0)), opacity: 0.28,
            .glide(startX, restingY, speed, 0))
        let path = Motion { frame in .shift(startX + speed * frame, restingY - height(frame)) }
        naming("ball") { $0.addBall(radius: radius, color.color, other.color, path.carrying(.spin(spin))) }

        let verb = bounces ? "bounces" : "rolls"
        let direction = MotionWord.horizontal(toRight: toRight)
        return Caption(
            text: "a \(color.name) ball \(verb) to the \(direction.rawValue) on \(place.phrase)",
            objects: ["ball"], scene: place.word,
            motion: bounces ? [direction, .up, .down] : [direction, .rotate])
    }

    private mutating func addPlace(_ place: Int, ground: Double, seed: UInt64) -> (
        phrase: String, word: String
    ) {
        let light = random.pick(Daylight.usual)
        switch place {
        case 0:
            addSky(light, horizon: ground)
            addCloud(light, size: 1.1, .at(random.within(12, 24), 16))
            addCloud(light, size: 0.8, .at(random.within(42, 54), 24))
            addHills(base: ground, height: 12, breadth: 17, seed: seed, 0x4f9a58, 0x8fc79a)
            add(.below(ground), .grass(seed: seed, top: ground))
            return ("green grass", "meadow")
        case 1:
            addSky(light, horizon: ground - 10)
            addSun(light, x: random.within(12, 52), y: 12, radius: 5)
            let sea = Paint.vertical(0x2c7fb8, 0x6cc5d3, from: ground - 12, to: ground).mottled(
                0.2, grain: 1.2, seed: seed, stretch: 5)
            add(.below(ground - 12), sea)
            add(.below(ground), .sand(seed: seed, top: ground))
            return ("a sandy beach", "beach")
        default:
            let wall = random.pick([Color(0xe8d3b0), Color(0xb9d6cf), Color(0xd6c3dd)])
            let paper = Paint.stripes(.solid(wall), .solid(wall.darker(0.07)), width: 5)
            add(.everything, paper)
            add(.box(38, 8, 58, 30), 0xf7f2e6)
            add(
                .box(39.5, 9.5, 47.2, 28.5),
                .vertical(Daylight.day.top, Daylight.day.horizon, from: 8, to: 30))
            add(
                .box(48.8, 9.5, 56.5, 28.5),
                .vertical(Daylight.day.top, Daylight.day.horizon, from: 8, to: 30))
            let planks = Paint.stripes(0xb5793f, 0xa56a34, width: 4.5, turns: 0.25)
            add(.below(ground), planks.mottled(0.25, grain: 1.2, seed: seed, stretch: 7))
            add(.box(-10, ground - 2, 80, ground), 0xf2ead8)
            return ("a wooden floor", "room")
        }
    }

    /// A beach ball: six panels and a darker rim, so that its rotation shows.
    private mutating func addBall(radius: Double, _ color: Color, _ other: Color, _ motion: Motion) {
        let rim = Paint { point in
            let distance = (point.x * point.x + point.y * point.y) / (radius * radius)
            // The sign of three lines through the centre alternates from panel to panel.
            let rising = point.y > 1.7320508 * point.x
            let falling = point.y > -1.7320508 * point.x
            let panel = (point.y > 0) != (rising != falling)
            let base = distance < 0.05 ? Color(0xf5f3ec) : panel ? color : other.lighter(0.55)
            return base.lighter(0.12).darker(0.38 * distance * distance)
        }
        add(.circle(0, 0, radius), rim, motion)
    }
}
