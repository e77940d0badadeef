import ArgumentParser
import Checkpoints
import Foundation
import Generators
import I2VBenchKit
import Media
import Tensor

/// `i2vbench generate`: makes one video with `VideoGeneration`, without a database or scores.
struct GenerateCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "generate", abstract: "Generate a video from an image and a prompt.",
        discussion: """
            On the CPU, the same image, prompt, seed and settings always give the same file.

            First frame: the image is resized (bilinear, no antialiasing) and centre-cropped, as \
            --image-fit says. With --first-frame generate, Stable Diffusion generates it from the prompt.

            Long videos: --chunks 3 generates three chunks, each starting from the last frame of the \
            previous one. An interrupted command resumes after the last finished chunk.

            Camera motion: --camera pan_right, zoom_in and others; --camera perspective takes --points.
            """)

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench generate --image my-videos/balls/balls-0000.mp4 --prompt "a rolling ball" --weights demo --steps 4 -o ball.mp4
        i2vbench generate --image my-videos/houses/houses-0000.mp4 --prompt "a house" --camera zoom_in --weights demo --steps 4 -o house.mp4
        """

    @Option(help: "Input image, or a video whose first frame is used.")
    var image: String?

    @Option(help: "Text prompt; optional for some models.")
    var prompt: String?

    @Option(name: .model, help: "small, or the id of a model; see `i2vbench list models`.")
    var model = ConsistI2VGenerator.id

    private var isSmall: Bool { model == ChosenGenerator.smallModel }
    private var generator: String { isSmall ? ConsistI2VGenerator.id : model }

    @Option(help: "Negative prompt.")
    var negativePrompt = ""

    @Option(help: "Random seed.")
    var seed: UInt64 = 0

    @Option(name: .shortAndLong, help: "Output video: .mp4 (H.264), .mkv (lossless) or a folder (PNG).")
    var output: String

    @Option(
        help:
            "official, small (moves the camera), demo (for toy images), synthetic[:SALT] (random), a diffusers folder, or CHECKPOINT,official."
    )
    var weights = "official"

    @Option(help: "Model size for synthetic weights: full or demo.")
    var size: GeneratorSize?

    @Flag(help: "Do not download missing weights.")
    var offline = false

    @Option(help: "H.264 constant rate factor, 0 (best) to 51.")
    var crf = 10.0

    @Flag(help: "Require a lossless output: .mkv or a folder.")
    var lossless = false

    @Option(help: .value("file", "Also save the image that --first-frame generate makes (PNG)."))
    var saveFirstFrame: String?

    @Option(help: .value("file", "Also write the layout video of --camera or --layout-video."))
    var saveLayout: String?

    @Option(help: .value("file", "Also write a contact sheet, a grid of the video's frames (PNG)."))
    var contactSheet: String?

    @OptionGroup(title: "Sampling") var sampling: SamplingOptions
    @OptionGroup(title: "Computing") var computing: ComputeOptions
    @OptionGroup(title: "Computing") var sharing: BatchOptions
    @OptionGroup(title: "Messages") var messages: OutputOptions

    private var generatesFirstFrame: Bool { GeneratedFirstFrame.isRequested(by: sampling.values) }

    func validate() throws {
        let hasLayoutVideo = sampling.values["layout-video"] != nil
        try require(
            image != nil || generatesFirstFrame || hasLayoutVideo,
            "--image is missing. Give an image, a --layout-video, or --first-frame generate.")
        try require(
            !isSmall || weights == "official", "--model small has its own weights; leave out --weights.")
        try require(!generatesFirstFrame || prompt != nil, "--first-frame generate needs a --prompt.")
        try require(
            !generatesFirstFrame || image == nil, "--image cannot be combined with --first-frame generate.")
        try require(
            generatesFirstFrame || saveFirstFrame == nil, "--save-first-frame needs --first-frame generate.")
        try require(
            saveLayout == nil || hasLayoutVideo || sampling.values["camera"] != nil,
            "--save-layout needs --camera or --layout-video.")
    }

    func run() throws {
        try Compute.$current.withValue(computing.compute.checked()) { try generate() }
    }

    private func generate() throws {
        try checkEncoding(output)
        try saveLayout.map(checkEncoding)
        let interruption = Interruption()
        let console = ConsoleObserver(messages, generating: "denoising step")
        let watch = SignalWatch(interruption) { [messages] in
            // Ctrl-C ends a download at once, so it needs no message. Resuming is suggested only for the video, whose finished
            // chunks are kept; a first frame starts again.
            guard let stage = console.stage, stage != .download else { return }
            let advice = stage == .firstFrame ? "" : "; run the same command again to resume"
            messages.note("stopping after this step" + advice)
        }
        defer { withExtendedLifetime(watch) {} }
        let generation = try prepare(console, interruption)
        let format = generation.generator.settings.format
        let cost = generation.generator.cost
        messages.note("\(cost.frames) frames of \(format.width)×\(format.height), \(generation.weightsLabel)")
        for warning in try generation.warnings { messages.note(.warning(warning)) }
        let seconds = try generation.generator.abilities.generating { try PlanEstimate.seconds(of: cost) }
        if let seconds, seconds > DryRunText.longWork {
            messages.note("generating takes about \(ProgressReporter.duration(seconds)) on this machine")
        }
        let smallModel = generator == ConsistI2VGenerator.id ? "--model small" : nil
        if computing.device == .cpu, let seconds,
            let advice = DryRunText.gpuAdvice(secondsOnCPU: seconds, smallModel: smallModel)
        {
            messages.note(advice)
        }
        try require(
            generation.hasFirstFrame, "--image is missing: the model \(generator) needs a first frame.")
        try report(generation.run(to: output, observer: console, interruption: interruption), of: generation)
    }

    private func prepare(_ console: ConsoleObserver, _ interruption: Interruption) throws -> VideoGeneration {
        let type = try GeneratorRegistry.generator(generator)
        try require(
            prompt != nil || !type.descriptor.needsPrompt,
            "--prompt is missing: the model \(type.id) needs one (\"\" is allowed).")
        var options = try sampling.values.withBothStopFrequencies()
        if image == nil, !generatesFirstFrame { options["layout-first-frame"] = .flag(true) }
        let setup = GeneratorSetup(
            weights: WeightChoice(isSmall ? ChosenGenerator.smallModel : weights), locator: .standard,
            size: size, options: options,
            batch: sharing.batch)
        // An image that cannot be read is reported before gigabytes are downloaded.
        let firstFrame = try image.map { path in
            for note in try MediaDecoder.notes(ofImage: path) { messages.note("\(path): \(note)") }
            return try MediaDecoder().image(at: path)
        }
        var generation = try VideoGeneration(
            generator, setup: setup, isOffline: offline, observer: console, interruption: interruption)
        generation.image = firstFrame
        try generation.checkFirstFrame()
        generation.prompt = prompt ?? ""
        generation.negativePrompt = negativePrompt
        generation.seed = seed
        generation.quality = crf
        generation.firstFrameFile = saveFirstFrame
        generation.layoutFile = saveLayout
        generation.contactSheet = contactSheet
        return generation
    }

    private func checkEncoding(_ path: String) throws {
        guard let encoding = VideoEncoding(path: path, quality: crf) else {
            throw ValidationError(
                "\(path): expected .mp4 (H.264), .mkv (lossless) or a folder name (PNG, lossless).")
        }
        if lossless, case .h264 = encoding {
            throw ValidationError(
                "\(path) is a lossy format; with --lossless, use .mkv or a folder name.")
        }
        if case .h264 = encoding { try FFmpegLibrary.requireH264(for: path) }
    }

    private func report(_ seconds: [String: Double], of generation: VideoGeneration) throws {
        guard messages.json else {
            print(output)
            let stages = ["encode", "text", "load", "denoise", "decode"].compactMap { stage in
                seconds[stage].map { "\(stage) \(ProgressReporter.duration($0))" }
            }
            return messages.note("\(output): \(generation.weightsLabel); \(stages.joined(separator: ", "))")
        }
        let record: JSONObject = [
            "output": output, "generator": generator, "seed": seed, "prompt": prompt ?? "",
            "negative_prompt": negativePrompt, "settings": generation.generator.settings,
            "weights": generation.weights,
            "arithmetic": generation.generator.abilities.compute.arithmeticLabel, "seconds": seconds,
            "peak_memory": ProcessMemory.peak,
        ]
        print(try CanonicalJSON.text(record, .readable))
    }
}

extension GeneratorSize: ExpressibleByArgument {}

extension GenerateCommand: WritingCommand {
    var inputs: [NamedPath] {
        NamedPath.all(["--image": image, "--layout-video": sampling.values["layout-video"]?.text])
    }

    var outputs: [NamedPath] {
        NamedPath.all([
            "--output": output, "--save-layout": saveLayout, "--save-first-frame": saveFirstFrame,
            "--contact-sheet": contactSheet,
        ])
    }
}
