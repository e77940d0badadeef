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
        /// The growth of the picture per frame.
        var zoom = 0.0
        var width = 64
        var height = 48

        func frames(_ count: Int) -> [[Float]] { (0..<count).map(frame) }

        private func frame(_ number: Int) -> [Float] {
            (0..<width * height).flatMap { index -> [Float] in
                let scale = 1 + zoom * Double(number)
                let x = Double(index % width) / Double(width) / scale + speed * Double(number)
                let y = Double(index / width) / Double(height) / scale
                let waves =
                    sin(19 * x + 7 * seed + 3 * sin(11 * y * seed))
                    + sin(23 * y + seed + 2 * sin(9 * x * seed))
                let grey = 120 + 35 * waves
                return [grey + 15 * sin(13 * x + seed), grey, grey + 15 * cos(8 * y + seed)].map { Float($0) }
            }
        }
    }

    private func image(_ frame: [Float], of scene: Scene = Scene()) -> RGBImage {
        let pixels = frame.map { UInt8(max(0, min(255, $0.rounded()))) }
        return RGBImage(width: scene.width, height: scene.height, pixels: pixels)
    }

    private func timeline(
        _ frames: [[Float]], of scene: Scene = Scene(), rate: Double = 8, from input: RGBImage? = nil
    ) -> VideoTimeline {
        var inspector = PictureInspector(framesPerSecond: rate)
        for frame in frames { inspector.add(image(frame, of: scene)) }
        return inspector.timeline(from: input)
    }

    /// Scales and shifts each channel.
    private func graded(_ frame: [Float], gain: [Float] = [1, 1, 1], offset: [Float] = [0, 0, 0]) -> [Float] {
        frame.enumerated().map { $1 * gain[$0 % 3] + offset[$0 % 3] }
    }

    /// Lays a soft ellipse over a frame. Its centre and radii are fractions of the frame.
    private func covered(
        _ frame: [Float], of scene: Scene = Scene(), at centre: SIMD2<Float>, radii: SIMD2<Float>,
        colour: [Float], opacity: Float = 1
    ) -> [Float] {
        let size = SIMD2(Float(scene.width), Float(scene.height))
        return frame.enumerated().map { index, value in
            let pixel = SIMD2(Float(index / 3 % scene.width), Float(index / 3 / scene.width))
            let offset = (pixel / size - centre) / radii
            let squared = (offset * offset).sum()
            let weight = opacity * exp(-squared * squared)
            return value + weight * (colour[index % 3] - value)
        }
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

    @Test func aFlameThatLeansOverIsNoCut() {
        let frames = Scene().frames(16).enumerated().map { number, frame in
            covered(
                graded(frame, gain: [0.4, 0.2, 0.1]), at: number < 10 ? [0.28, 0.55] : [0.68, 0.35],
                radii: number < 10 ? [0.25, 0.22] : [0.1, 0.35], colour: [255, 240, 210])
        }
        #expect(events(frames) == [])
    }

    @Test func aLocalFlashIsNoGlitchButAFrameInWrongColoursIs() {
        let clean = Scene().frames(16).map { graded($0, gain: [0.3, 0.3, 0.3]) }
        var frames = clean
        frames[5] = covered(
            clean[5], at: [0.6, 0.4], radii: [0.2, 0.35], colour: [255, 255, 255], opacity: 0.7)
        #expect(events(frames) == [])
        frames[5] = graded(clean[5], offset: [0, 70, 0])
        #expect(events(frames) == ["glitch at frame 5"])
    }

    @Test func aFastObjectIsNoGlitchButBrokenBlocksAre() {
        let scene = Scene(width: 128, height: 128)
        let clean = scene.frames(16)
        var crossed = clean
        crossed[5] = covered(
            clean[5], of: scene, at: [0.25, 0.2], radii: [0.2, 0.18], colour: [150, 20, 20])
        crossed[6] = covered(
            clean[6], of: scene, at: [0.75, 0.2], radii: [0.2, 0.18], colour: [150, 20, 20])
        #expect(events(crossed, of: scene) == [])

        var broken = clean
        for index in broken[5].indices {
            let block = index / 3 / scene.width / 22 * 6 + index / 3 % scene.width / 22
            if [7, 10, 20, 27].contains(block) { broken[5][index] = [150, 20, 20][index % 3] }
        }
        #expect(events(broken, of: scene) == ["glitch at frame 5"])
    }

    @Test func noiseInADarkVideoIsNoFlash() {
        var frames = Scene().frames(16).map { graded($0, gain: [0.5, 0.5, 0.5], offset: [-50, -50, -50]) }
        frames[5] = noisy(frames[5], size: 70, seed: 0)
        #expect(events(frames) == ["glitch at frame 5"])
    }

    @Test func aTearNearTheBorderIsAGlitch() {
        let scene = Scene(width: 128, height: 128)
        var frames = scene.frames(16)
        let start = 3 * scene.width * 96
        frames[5].replaceSubrange(
            start..., with: Scene(seed: 2.3, width: 128, height: 128).frames(1)[0][start...])
        #expect(events(frames, of: scene) == ["glitch at frame 5"])
    }

    @Test func aCutBetweenBlackBarsIsFound() {
        let scene = Scene(speed: 0.002)
        let frames = (scene.frames(9) + Scene(seed: 2.3, speed: 0.002).frames(7)).map { frame in
            frame.enumerated().map { (6..<42).contains($0 / 3 / scene.width) ? $1 : 0 }
        }
        #expect(events(frames) == ["cut at frame 9"])
    }

    @Test func aChangeOfPixelValuesIsADriftOnlyWhereItIsVisible() {
        func kinds(onto colour: [Float]) -> [VideoEvent.Kind] {
            let frames = Scene().frames(16).enumerated().map { number, frame in
                graded(
                    frame, gain: [0, 0.3, 0.1], offset: [colour[0] - 2 * Float(number), colour[1], colour[2]])
            }
            return timeline(frames).events.map(\.kind)
        }
        #expect(kinds(onto: [30, 185, 238]) == [])
        #expect(kinds(onto: [140, 90, 115]) == [.colourDrift])
    }

    @Test(arguments: [0.45, 2] as [Float])
    func smokeThatClearsIsNoDrift(depth: Float) {
        let frames = Scene().frames(16).enumerated().map { number, frame in
            covered(
                graded(frame, gain: [1.3, 0.9, 0.5]), at: [0.5, 0.25], radii: [1, depth],
                colour: [175, 185, 185], opacity: 1 - Float(number + 1) / 16)
        }
        #expect(events(frames) == [])
    }

    @Test func overexposureIsADriftButAFadeInIsNot() {
        func brightened(from start: Float, by step: Float) -> [String] {
            events(
                Scene().frames(16).enumerated().map { number, frame in
                    frame.map { $0 * (start + step * Float(number)) }
                })
        }
        #expect(brightened(from: 1, by: 0.05) == ["colour drift in frames 1–15"])
        #expect(brightened(from: 0.15, by: 0.055) == [])
    }

    @Test func aTintIsMeasuredFromTheInputImage() {
        let clean = Scene().frames(16)
        let tinted = clean.map { graded($0, offset: [-35, 0, 30]) }
        #expect(timeline(tinted, from: image(clean[0])).events.map(\.text) == ["colour drift in frames 0–15"])
        #expect(timeline(tinted).events == [])
        #expect(timeline(clean, from: image(clean[0])).events == [])
        #expect(timeline(tinted, from: image(Scene(seed: 2.3).frames(1)[0])).events == [])
    }

    @Test func anInputImageIsRecognisedInItsCentreCrop() {
        let wide = Scene()
        let square = Scene(width: 48, height: 48)
        let clean = wide.frames(16)
        let frames = clean.map { frame in
            let centre = frame.indices.filter { (8..<56).contains($0 / 3 % wide.width) }.map { frame[$0] }
            return graded(centre, offset: [0, 30, 0])
        }
        #expect(timeline(frames, of: square, from: image(clean[0])).events.map(\.kind) == [.colourDrift])
    }

    @Test func unrelatedFramesAreOneGlitch() {
        let frames = (0..<16).map { Scene(seed: 1 + 0.37 * Double($0 * 7 % 16)).frames(1)[0] }
        #expect(events(frames) == ["glitch in frames 1–15"])
    }

    @Test(arguments: [0.003, -0.003])
    func aZoomedStillImageIsFrozenUnlessSomethingMovesInIt(zoom: Double) {
        let scene = Scene(speed: 0, zoom: zoom, width: 128, height: 96)
        let still = scene.frames(16)
        #expect(events(still, of: scene) == ["freeze in frames 1–15"])
        let alive = still.enumerated().map { number, frame in
            covered(
                frame, of: scene, at: [0.3 + 0.01 * Float(number), 0.5], radii: [0.06, 0.06],
                colour: [250, 250, 250])
        }
        #expect(events(alive, of: scene) == [])
    }

    @Test(arguments: 1...5)
    func tinyVideosHaveAMotionValueForEachPair(frames: Int) {
        let scene = Scene(width: 1, height: 1)
        #expect(timeline(scene.frames(frames), of: scene).motion.count == frames - 1)
    }
}
