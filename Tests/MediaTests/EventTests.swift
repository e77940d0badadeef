import Foundation
import Media
import Testing

@Suite("Events in the pixels of a video")
struct EventTests {
    /// A camera that pans over smooth random hills, drawn as floats in 0…255.
    private struct Scene {
        var seed = 1.0
        /// In widths of the frame per frame.
        var speed = 0.01
        var width = 64
        var height = 48

        func frames(_ count: Int) -> [[Float]] { (0..<count).map(frame) }

        private func frame(_ number: Int) -> [Float] {
            (0..<width * height).flatMap { index -> [Float] in
                let x = Double(index % width) / Double(width) + speed * Double(number)
                let y = Double(index / width) / Double(height)
                let waves =
                    sin(19 * x + 7 * seed + 3 * sin(11 * y * seed))
                    + sin(23 * y + seed + 2 * sin(9 * x * seed))
                let grey = 120 + 35 * waves
                return [grey + 15 * sin(13 * x + seed), grey, grey + 15 * cos(8 * y + seed)].map { Float($0) }
            }
        }
    }

    private func timeline(_ frames: [[Float]], of scene: Scene = Scene(), rate: Double = 8) -> VideoTimeline {
        var inspector = PictureInspector(framesPerSecond: rate)
        for frame in frames {
            let pixels = frame.map { UInt8(max(0, min(255, $0.rounded()))) }
            inspector.add(RGBImage(width: scene.width, height: scene.height, pixels: pixels))
        }
        return inspector.timeline
    }

    private func events(_ frames: [[Float]], of scene: Scene = Scene(), rate: Double = 8) -> [String] {
        timeline(frames, of: scene, rate: rate).events.map(\.text)
    }

    /// Adds even noise between −`size` and `size`.
    private func noisy(_ frame: [Float], size: Float, seed: Int) -> [Float] {
        var state = UInt64(seed + 1)
        return frame.map { value in
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return value + size * (Float(state >> 40) / Float(1 << 23) - 1)
        }
    }

    @Test(arguments: [0.002, 0.01, 0.12])
    func steadyMotionIsNoEvent(speed: Double) {
        #expect(events(Scene(speed: speed).frames(24)) == [])
    }

    @Test(arguments: [[24, 20], [64, 48], [300, 170]])
    func eachKindIsFoundAtItsFrame(size: [Int]) {
        let scene = Scene(width: size[0], height: size[1])
        var other = scene
        other.seed = 2.3
        let clean = scene.frames(16)
        #expect(
            events(clean[..<9] + Array(repeating: clean[8], count: 7), of: scene) == ["freeze in frames 9–15"]
        )
        #expect(events(clean[..<11] + other.frames(5), of: scene) == ["cut at frame 11"])
        var damaged = clean
        damaged[10] = noisy(clean[10], size: 80, seed: 0)
        #expect(events(damaged, of: scene) == ["glitch at frame 10"])
        damaged[10] = clean[10].map { _ in 0 }
        #expect(events(damaged, of: scene) == ["blank at frame 10"])
    }

    @Test func aColourDriftIsFoundWhereItBegins() throws {
        let frames = Scene().frames(48).enumerated().map { number, frame in
            frame.enumerated().map { $1 + ($0 % 3 == 0 ? 2 * Float(max(0, number - 20)) : 0) }
        }
        let found = timeline(frames).events
        #expect(found.map(\.kind) == [.colourDrift])
        let drift = try #require(found.first)
        #expect(abs(drift.frame - 21) <= 3)
        #expect(drift.lastFrame == 47)
        // Adding 54 to one channel moves the chroma by 54·√(2/3) = 44. The part that a fade explains does not count.
        #expect((33...45).contains(drift.strength))
    }

    @Test func theJumpAfterAFreezeIsNoCut() {
        var frames = Scene(speed: 0.04).frames(30)
        for number in 8...19 { frames[number] = frames[7] }
        #expect(events(frames) == ["freeze in frames 8–19"])
    }

    @Test func aFreezeWithCompressionNoiseIsFound() {
        let clean = Scene().frames(16)
        let frames = clean[..<9] + (9..<16).map { noisy(clean[8], size: 1, seed: $0) }
        #expect(events(Array(frames)) == ["freeze in frames 9–15"])
    }

    @Test func aStillImageIsFrozenButAQuietSceneIsNot() {
        let still = Scene(speed: 0).frames(16)
        #expect(events(still) == ["freeze in frames 1–15"])
        #expect(events(still.enumerated().map { noisy($1, size: 4, seed: $0) }) == [])
    }

    @Test(arguments: [2, 4, 8])
    func repeatedFramesHideNoEventAndAreNone(factor: Int) {
        func converted(_ frames: [[Float]]) -> [String] {
            events(frames.flatMap { repeatElement($0, count: factor) }, rate: 30)
        }
        let clean = Scene().frames(16)
        #expect(converted(clean) == [])
        #expect(converted(clean[..<11] + Scene(seed: 2.3).frames(5)) == ["cut at frame \(11 * factor)"])
    }

    @Test func aFadeToBlackEndsInBlankFramesAndNothingElse() {
        let tinted = Scene().frames(32).map { $0.enumerated().map { $1 + ($0 % 3 == 0 ? 40 : -20) } }
        let frames = tinted.enumerated().map { number, frame in
            frame.map { $0 * max(0, 1 - Float(number) / 28) }
        }
        #expect(timeline(frames).events.map(\.kind) == [.blank])
    }

    @Test func eventsFarIntoALongVideoKeepTheirFrames() {
        let scene = Scene(width: 32, height: 32)
        var frames = scene.frames(900)
        frames[700] = noisy(frames[700], size: 80, seed: 0)
        frames[701] = noisy(frames[701], size: 80, seed: 1)
        frames += Scene(seed: 2.3, width: 32, height: 32).frames(100)
        #expect(events(frames, of: scene, rate: 30) == ["glitch in frames 700–701", "cut at frame 900"])
    }

    @Test(arguments: 1...5)
    func tinyVideosHaveAMotionValueForEachPair(frames: Int) {
        let scene = Scene(width: 1, height: 1)
        #expect(timeline(scene.frames(frames), of: scene).motion.count == frames - 1)
    }
}
