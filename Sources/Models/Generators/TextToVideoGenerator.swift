import Checkpoints
import Media
import Networks
import Tensor

/// The options that replace the input image by one that Stable Diffusion generates from the prompt.
///
/// Every bundled generator but the control has these options in addition to those of its settings.
package struct GeneratedFirstFrame: Sendable {
    package static let option = "first-frame"
    /// The value of `option` that asks for a generated first frame.
    package static let generate = "generate"

    private static let weightsOption = "first-frame-weights"
    private static let stepsOption = "first-frame-steps"
    private static let guidanceOption = "first-frame-guidance"

    /// The options that decide which networks are needed.
    package static let networkOptions = [option, weightsOption]

    static let options = [
        GeneratorOption(
            option, .choice(["image", generate]),
            help:
                "Source of the first frame: image, or generate (Stable Diffusion 2.1-base, from the prompt).",
            defaultValue: "image"),
        GeneratorOption(
            weightsOption, .text,
            help:
                "Weights for --first-frame generate (default: the model's; official if those are a folder)."
        ),
        GeneratorOption(
            stepsOption, .integer,
            help: "Sampling steps for --first-frame generate (default: \(TextToImageSettings().steps)).",
            defaultValue: "\(TextToImageSettings().steps)"),
        GeneratorOption(
            guidanceOption, .number,
            help: "Text guidance scale for --first-frame generate; 1 disables it "
                + "(default: \(TextToImageSettings().guidance)).",
            defaultValue: "\(TextToImageSettings().guidance)"),
    ]

    /// Ids of the networks that generate the image, as in `NetworkRegistry`.
    static let networks = [StableDiffusionUNet.name, "sd_vae_decoder", "sd_text_encoder"]

    let weights: WeightChoice
    private var settings = TextToImageSettings()

    /// Reads the options; nil if they leave the first frame to the input image.
    ///
    /// - Parameter videoWeights: the weights of the video generator.
    package init?(_ values: GeneratorOptionValues, videoWeights: WeightChoice) {
        guard Self.isRequested(by: values) else { return nil }
        if let given = values[Self.weightsOption] {
            weights = WeightChoice(given.text)
        } else if case .path = videoWeights {
            // The folder of a video model has no U-Net for images.
            weights = .official
        } else {
            weights = videoWeights
        }
        settings.steps = values[Self.stepsOption]?.integer ?? settings.steps
        settings.guidance = values[Self.guidanceOption]?.number ?? settings.guidance
    }

    package static func isRequested(by values: GeneratorOptionValues) -> Bool {
        values[option]?.text == generate
    }

    /// The values of all other options.
    package static func removed(from values: GeneratorOptionValues) -> GeneratorOptionValues {
        values.filter { name, _ in !options.contains { $0.name == name } }
    }

    /// Rejects options that would have no effect, and a second source of the first frame.
    static func validate(_ values: GeneratorOptionValues) throws {
        guard isRequested(by: values) else {
            for name in [weightsOption, stepsOption, guidanceOption] {
                try require(
                    values[name] == nil, "--\(name)", "--first-frame generate as well",
                    "a first frame from an image", "This option only affects generated first frames.")
            }
            return
        }
        if values["layout-first-frame"] != nil {
            throw GeneratorError.contradiction("--layout-first-frame", "--first-frame generate")
        }
    }

    /// Opens the image model. Its weights are read for the first image.
    package func imageGenerator(_ setup: GeneratorSetup) throws -> TextToImageGenerator {
        try TextToImageGenerator(
            model: .open(weights, size: setup.size ?? .full, locator: setup.locator), settings: settings)
    }
}

extension GeneratorIdentity {
    fileprivate static let firstFrameSetting = "first_frame"

    /// Whether videos start from an image that is generated from the prompt, not from the sample's input image.
    package var generatesFirstFrame: Bool {
        settings[Self.firstFrameSetting] == GeneratedFirstFrame.generate
    }
}

/// Generates videos from text alone: Stable Diffusion generates the first frame, and `Base` animates it.
///
/// The image of a request is ignored. Both models use the request's prompts and seed, each with its own random stream,
/// so the video equals the one that `Base` generates from the saved image.
/// Source: arXiv 2402.04324, appendix F and table 5.
struct TextToVideoGenerator<Base: BundledGenerator>: BundledGenerator {
    static var descriptor: GeneratorDescriptor { Base.descriptor }

    /// The name of the first frame's stage in timings and costs.
    private static var stage: String { "first_frame" }

    private let base: Base
    private let images: TextToImageGenerator

    init(_ setup: GeneratorSetup) throws {
        guard let firstFrame = GeneratedFirstFrame(setup.options, videoWeights: setup.weights) else {
            preconditionFailure("the options do not ask for a generated first frame")
        }
        try self.init(Base(setup), images: firstFrame.imageGenerator(setup))
    }

    /// - Throws: `GeneratorError.setting` if `base` cannot use images of the generated size.
    private init(_ base: Base, images: TextToImageGenerator) throws {
        try base.firstFrameCheck?(images.width, images.height)
        self.base = base
        self.images = images
    }

    var settings: Base.Settings { base.settings }
    var title: String { "\(base.title) (text-to-video)" }
    var progressSteps: Int { images.steps + base.progressSteps }
    var videosAtOnce: Int { base.videosAtOnce }

    var identity: GeneratorIdentity {
        let imageIdentity = images.identity
        let prefix = GeneratorIdentity.firstFrameSetting
        var identity = base.identity
        identity.settings[prefix] = GeneratedFirstFrame.generate
        identity.settings["\(prefix)_version"] = "\(imageIdentity.version)"
        for (name, value) in imageIdentity.settings { identity.settings["\(prefix)_\(name)"] = value }
        identity.weights += imageIdentity.weights
        return identity
    }

    var cost: GenerationCost {
        var cost = base.cost
        cost.stages[Self.stage] = GenerationCost.Stage(
            operations: images.operations, repetitions: images.steps)
        return cost
    }

    var abilities: GeneratorAbilities {
        var abilities = base.abilities
        abilities.title = title
        abilities.cost = cost
        abilities.firstFrame = nil
        // The first frame has its own guidance.
        abilities.inactiveSettings["negative-prompt"] = nil
        abilities.stream = abilities.stream.map { Streaming(generator: self, base: $0) }
        if let make = abilities.ablation?.make { abilities.ablation?.make = { try fromText(make($0)) } }
        if let make = abilities.withOptions { abilities.withOptions = { try fromText(make($0)) } }
        return abilities
    }

    func rest() {
        base.rest()
        images.model.release()
    }

    func generate(_ request: GenerationRequest, progress: (Int, Int) throws -> Void) throws -> GeneratedVideo
    {
        let start = try start(request, progress: progress)
        let video = try base.generate(start.request) { done, _ in
            try progress(images.steps + done, progressSteps)
        }
        return start.adding(to: video)
    }

    /// Generates the first frames one by one, then the videos together. A failure affects only its own request.
    func generate(
        _ requests: [GenerationRequest], in context: GenerationContext,
        finished: (Int, Result<GeneratedVideo, any Error>) throws -> Void
    ) throws {
        var starts: [Start] = []
        var indices: [Int] = []
        for (index, request) in requests.enumerated() {
            do {
                starts.append(try start(request, progress: context.progress))
                indices.append(index)
            } catch  where !error.endsRun {
                try finished(index, .failure(error))
            }
        }
        var videoContext = context
        videoContext.progress = { done, _ in try context.progress(images.steps + done, progressSteps) }
        try base.generate(starts.map(\.request), in: videoContext) { position, result in
            try finished(indices[position], result.map(starts[position].adding))
        }
    }

    /// A variant of the base generator, with the same generated first frames.
    private func fromText(_ variant: any VideoGenerator) throws -> TextToVideoGenerator {
        guard let variant = variant as? Base else {
            preconditionFailure("a variant of \(Base.id) has another type")
        }
        return try TextToVideoGenerator(variant, images: images)
    }

    private func start(_ request: GenerationRequest, progress: (Int, Int) throws -> Void) throws -> Start {
        try require(
            !request.prompt.isEmpty, "--first-frame generate", "a prompt", "none",
            "Give this sample a prompt, or start from its image.")
        let begin = ContinuousClock.now
        var completed = request
        // A video has one precision, which its own model decides.
        completed.firstFrame = try base.abilities.generating {
            try images(prompt: request.prompt, negativePrompt: request.negativePrompt, seed: request.seed) {
                done, _ in
                try progress(done, progressSteps)
            }
        }
        return Start(request: completed, seconds: (.now - begin) / .seconds(1))
    }

    /// A request with its generated first frame, and the time that the image took.
    private struct Start {
        let request: GenerationRequest
        let seconds: Double

        func adding(to video: GeneratedVideo) -> GeneratedVideo {
            var video = video
            video.seconds[TextToVideoGenerator.stage] = seconds
            video.duration += seconds
            return video
        }
    }

    /// Long videos, frame by frame. Finished chunks belong to a first frame, so resuming generates that image again.
    private struct Streaming: StreamingGenerator {
        let generator: TextToVideoGenerator
        let base: any StreamingGenerator

        var identity: GeneratorIdentity { generator.identity }
        var streams: Bool { base.streams }
        var framesPerSecond: Double { base.framesPerSecond }

        func generate(
            _ request: GenerationRequest, output: String?, progress: (Int, Int) throws -> Void,
            frame: (RGBImage) throws -> Void
        ) throws -> GeneratedVideo {
            let start = try generator.start(request, progress: progress)
            let video = try base.generate(
                start.request, output: output,
                progress: { done, _ in try progress(generator.images.steps + done, generator.progressSteps) },
                frame: frame)
            return start.adding(to: video)
        }

        func finishedParts(_ request: GenerationRequest, output: String) throws -> Int {
            try base.finishedParts(generator.start(request) { _, _ in }.request, output: output)
        }

        func discardParts(of output: String) throws { try base.discardParts(of: output) }
    }
}
