import Checkpoints
import Foundation
import Generators
import Media
import Networks
import Tensor
import TestSupport
import Testing

/// Generators with the option `first-frame: generate`.
@Suite(.slow) struct TextToVideoTests {
    private static let short: GeneratorOptionValues = ["steps": .integer(1), "frames": .integer(2)]
    private static let fromText: GeneratorOptionValues = [
        "first-frame": .text("generate"), "first-frame-steps": .integer(2),
    ]

    private func make(
        _ options: GeneratorOptionValues, id: String = "consisti2v", weights: WeightChoice = .demo
    ) throws -> any BundledGenerator {
        let locator = WeightLocator(environment: [:], home: URL(fileURLWithPath: "/nowhere"))
        let setup = GeneratorSetup(
            weights: weights, locator: locator, options: Self.short.merging(options) { $1 })
        return try GeneratorRegistry.make(id, setup)
    }

    private func makeFromText(_ options: GeneratorOptionValues = [:], id: String = "consisti2v") throws
        -> any BundledGenerator
    {
        try make(Self.fromText.merging(options) { $1 }, id: id)
    }

    private func request(_ prompt: String = "a ball", seed: UInt64 = 3) -> GenerationRequest {
        GenerationRequest(firstFrame: GeneratorTests.firstFrame, prompt: prompt, seed: seed)
    }

    @Test(arguments: ["consisti2v", "lookback"])
    func theVideoIsThatOfTheGeneratedImage(id: String) throws {
        var settings = TextToImageSettings()
        settings.steps = 2
        var fromImage = request()
        fromImage.firstFrame = try TextToImageGenerator(model: .demo(), settings: settings)(
            prompt: fromImage.prompt, seed: fromImage.seed)
        let expected = try make([:], id: id).generate(fromImage) { _, _ in }

        let generator = try makeFromText(id: id)
        var steps: [Int] = []
        let video = try generator.generate(request()) { done, total in
            steps.append(done)
            #expect(total == generator.progressSteps)
        }
        #expect(video.frames == expected.frames)
        #expect(video.seconds["first_frame"] != nil)
        #expect(steps == Array(1...generator.progressSteps))
    }

    @Test func aBatchHasTheSameVideosAndASampleWithoutPromptFailsAlone() throws {
        let generator = try makeFromText()
        let requests = [request(seed: 1), request(""), request("a house", seed: 2)]
        var results: [Int: Result<GeneratedVideo, any Error>] = [:]
        let context = GenerationContext(folder: "/nowhere", check: {}, progress: { _, _ in })
        try generator.generate(requests, in: context) { results[$0] = $1 }
        for index in [0, 2] {
            let alone = try generator.generate(requests[index]) { _, _ in }
            #expect(try results[index]?.get().frames == alone.frames)
        }
        let error = #expect(throws: GeneratorError.self) { try results[1]?.get() }
        #expect(error?.description.contains("expected a prompt") == true)
    }

    @Test func longVideosStartFromTheGeneratedImage() throws {
        let generator = try makeFromText(["chunks": .integer(2)])
        let stream = try #require(generator.abilities.stream)
        var frames: [RGBImage] = []
        _ = try stream.generate(request(), output: nil, progress: { _, _ in }, frame: { frames.append($0) })
        #expect(try frames == generator.generate(request()) { _, _ in }.frames)
    }

    @Test func theIdentityChangesOnlyForGeneratedFirstFrames() throws {
        let plain = try make([:]).identity
        #expect(try make(["first-frame": .text("image")]).identity == plain)
        #expect(!plain.settings.keys.contains { $0.hasPrefix("first_frame") })
        let changes: [GeneratorOptionValues] = [
            [:], ["first-frame-steps": .integer(3)], ["first-frame-guidance": .number(2)],
            ["first-frame-weights": .text("synthetic:other")],
        ]
        let identities = try changes.map { try makeFromText($0).identity }
        #expect(Set(identities + [plain]).count == changes.count + 1)
    }

    @Test func theUntrainedImageModelOfTheDemoIsLabelledAsSynthetic() throws {
        #expect(Provenance.worst(try make([:]).identity.weights) == .demo)
        #expect(Provenance.worst(try makeFromText().identity.weights) == .synthetic)
    }

    @Test func variantsKeepTheGeneratedFirstFrame() throws {
        let abilities = try makeFromText().abilities
        let expected = try makeFromText(["no-frameinit": .flag(true)]).identity
        let ablated = try #require(abilities.ablation).make(Ablation(frameInit: false))
        #expect(ablated.identity == expected)
        #expect(ablated.abilities.title == "ConsistI2V w/o FrameInit (text-to-video)")
        let options = Self.short.merging(Self.fromText) { $1 }.merging(["no-frameinit": .flag(true)]) { $1 }
        let locator = WeightLocator(environment: [:], home: URL(fileURLWithPath: "/nowhere"))
        let other = try abilities.withOptions?(
            GeneratorSetup(weights: .demo, locator: locator, options: options))
        #expect(other?.identity == expected)
    }

    /// Stable Diffusion 2.1-base takes about 0.80 TFLOP per forward pass at 512×512, and 2.5 TFLOP to decode.
    @Test func theCostIncludesTheFirstFrameWithoutAnyWeightFile() throws {
        let generator = try make(["first-frame": .text("generate")], weights: .synthetic(salt: ""))
        let stage = try #require(generator.abilities.cost?.stages["first_frame"])
        #expect(stage.repetitions == 51)
        #expect(abs(stage.operations / (102 * 0.80e12 + 2.5e12) - 1) < 0.02)
    }

    @Test func stableDiffusionIsNeededOnlyForGeneratedFirstFrames() throws {
        func imageWeights(_ weights: WeightChoice, _ options: GeneratorOptionValues) throws -> WeightChoice? {
            let models = try GeneratorRegistry.models(of: "consisti2v", weights: weights, options: options)
            return models.first { $0.networks.contains("sd_unet") }?.weights
        }
        #expect(try imageWeights(.official, [:]) == nil)
        #expect(try imageWeights(.official, Self.fromText) == .official)
        #expect(try imageWeights(.path("my-model"), Self.fromText) == .official)
        #expect(try imageWeights(.demo, Self.fromText) == .demo)
    }

    @Test func optionsThatCannotWorkAreRejected() throws {
        let alone = #expect(throws: GeneratorError.self) { try make(["first-frame-steps": .integer(2)]) }
        #expect(alone?.description.contains("--first-frame generate as well") == true)
        #expect(throws: GeneratorError.contradiction("--layout-first-frame", "--first-frame generate")) {
            try makeFromText(["layout-video": .text("layout.mp4"), "layout-first-frame": .flag(true)])
        }
        let pan = #expect(throws: GeneratorError.self) { try makeFromText(["camera": .text("pan_left")]) }
        #expect(pan?.description.contains("no room to pan") == true)
    }
}
