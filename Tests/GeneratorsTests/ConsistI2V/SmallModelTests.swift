import Checkpoints
import Foundation
import Generators
import Media
import Records
import Tensor
import TestSupport
import Testing

/// What `--weights small` was made to do, on a picture that is unlike those of its training.
@Suite(.slow) struct SmallModelTests {
    private static let side = 64

    /// Where the last frame finds its content in the first: a shift in pixels, and a scale around the centre.
    struct View: Hashable {
        var right = 0.0
        var down = 0.0
        var scale = 1.0

        // An edge moves by 8 pixels in a zoom, which is a quarter of the way to the centre at this size.
        static let all = [
            View(), View(right: -16), View(right: 16), View(down: -16), View(down: 16), View(scale: 0.75),
            View(scale: 1.25),
        ]

        /// Waves of several lengths and directions. The colour is nil for a point outside the first frame.
        func colour(x: Int, y: Int) -> [UInt8]? {
            let centre = Double(side - 1) / 2
            let u = (Double(x) - centre) * scale + right
            let v = (Double(y) - centre) * scale + down
            guard max(abs(u), abs(v)) <= centre else { return nil }
            return [0.0, 1, 2].map { channel in
                let broad = sin(0.09 * u + channel) * cos(0.07 * v - 2 * channel)
                let fine = sin(0.45 * u + 0.3 * v) * cos(0.11 * u - 0.37 * v)
                return UInt8(128 + 70 * broad + 45 * fine)
            }
        }

        func psnr(of frame: RGBImage) -> Double {
            var squares: [Double] = []
            for place in 0..<side * side {
                guard let expected = colour(x: place % side, y: place / side) else { continue }
                for (channel, value) in expected.enumerated() {
                    squares.append(pow(Double(value) - Double(frame.pixels[3 * place + channel]), 2))
                }
            }
            return 10 * log10(255 * 255 * Double(squares.count) / squares.reduce(0, +))
        }
    }

    private func generator(_ weights: String = "small", options: GeneratorOptionValues = [:]) throws
        -> ConsistI2VGenerator
    {
        let locator = WeightLocator(environment: [:], home: URL(fileURLWithPath: "/nowhere"))
        return try ConsistI2VGenerator(
            GeneratorSetup(
                weights: WeightChoice(weights), locator: locator,
                format: VideoFormat(frames: 16, width: 256, height: 256, framesPerSecond: 8),
                prescribed: ["steps": .integer(50), "text-guidance": .number(7.5)], options: options))
    }

    private func frames(_ prompt: String, seed: UInt64 = 0) throws -> [RGBImage] {
        let side = Self.side
        let pixels = (0..<side * side).flatMap { View().colour(x: $0 % side, y: $0 / side) ?? [] }
        let request = GenerationRequest(
            firstFrame: RGBImage(width: side, height: side, pixels: pixels), prompt: prompt, seed: seed)
        return try generator(options: ["width": .integer(side), "height": .integer(side)])
            .generate(request) { _, _ in }.frames
    }

    @Test(arguments: [
        ("a man turns left; the camera stands still", View()),
        ("The camera pans left over a zebra that looks up.", View(right: -16)),
        ("a frying pan on the left, slowly panning to the right", View(right: 16)),
        ("a tower in the rain, camera tilts up", View(down: -16)),
        ("camera moves down", View(down: 16)),
        ("Zoom in on a bird that flies out of its nest", View(scale: 0.75)),
        ("a fish swims right and the camera zooms out", View(scale: 1.25)),
    ])
    func itKeepsThePictureAndMovesAsThePromptSays(prompt: String, view: View) throws {
        let video = try frames(prompt)
        #expect(View().psnr(of: video[0]) > 30)
        #expect(view.psnr(of: video[15]) > 27)
    }

    @Test func withoutSuchWordsTheSeedChoosesOneMotion() throws {
        var chosen: Set<View> = []
        for seed in UInt64(0)..<5 {
            let last = try frames("a dog runs left", seed: seed)[15]
            chosen.insert(try #require(View.all.first { $0.psnr(of: last) > 27 }))
        }
        #expect(chosen.count >= 3)
        #expect(!chosen.contains(View()))
    }

    @Test(arguments: ["small", "official,small", "small,demo"])
    func itBringsItsOwnSettingsAndIsLabelledAsDemo(weights: String) throws {
        let small = try generator(weights)
        #expect(small.settings.width == 128)
        #expect(small.settings.steps == 2)
        #expect(small.settings.textGuidance == 1)
        #expect(small.identity.weights.map(\.provenance) == [.demo, .demo, .demo])
        #expect(small.abilities.warnings == [])
    }

    @Test func theDemoModelStaysWhereItIsListedFirst() throws {
        #expect(try generator("demo,small").identity == generator("demo").identity)
    }

    @Test(
        arguments: [["width": .integer(256)], ["text-guidance": .number(3)], ["camera": .text("zoom_in")]]
            as [GeneratorOptionValues])
    func aSettingThatItCannotFollowIsNamed(options: GeneratorOptionValues) throws {
        #expect(try generator(options: options).abilities.warnings.count == 1)
    }

    @Test func aLongerVideoNeedsChunks() throws {
        #expect(throws: GeneratorError.self) { try generator(options: ["frames": .integer(17)]) }
        #expect(try generator(options: ["chunks": .integer(2)]).settings.totalFrames == 31)
    }

    @Test func halfPrecisionIsRejected() throws {
        #expect(throws: GeneratorError.self) { try generator().abilities.check(.float16) }
        try generator().abilities.check(.float32)
        try generator("demo").abilities.check(.float16)
    }
}
