import Media
import Networks
import Records
import Tensor

/// What a generator can do, and what is known of its videos before they are made.
package struct GeneratorAbilities: Sendable {
    /// Display name with its settings; nil for the id.
    package var title: String?
    /// The estimated cost of one video; nil if unknown.
    package var cost: GenerationCost?
    /// The form of its videos, where they cost nothing that could be estimated; nil if unknown.
    package var format: VideoFormat?
    /// Hands on frames as soon as they are final; nil for a generator that cannot.
    package var stream: (any StreamingGenerator)?
    /// The parts that an ablation can switch off, and those of them that the checkpoint does not have.
    package var components: [ModelComponent] = []
    package var trainedWithout: [ModelComponent] = []
    /// Which components are on; nil for a custom model, and for a generator without any.
    package var ablation: Variants<Ablation>?
    /// Whether the user named the weights, so that facts about the published model's training do not apply.
    package var hasOwnCheckpoint = false
    /// The settings that such a checkpoint was trained with.
    package var trainedOptions = GeneratorOptionValues()
    /// Whether it is the included model that only moves the camera.
    package var isSmallModel = false
    /// Whether its networks are ours and have full size, so that a CPU runs them in int16 by default.
    package var isFullSize = false
    /// The same networks with the options of another setup, whose weights are not looked at; nil if there are none to share.
    package var withOptions: (@Sendable (GeneratorSetup) throws -> any VideoGenerator)?
    /// A video that guides the layout; nil if there is none.
    package var layout: LayoutSource?
    /// How input images are resized; nil if that is unknown, or if they are not used.
    package var firstFrame: FirstFramePreparation?
    /// The number of frames of a real video that one generated frame spans; nil if the model does not say.
    package var frameStride: Double?
    /// Whether prompts go through the tokenizer of Stable Diffusion, which cuts long ones.
    package var cutsPrompts = false
    /// The settings that are switched off, by name, each with the reason. Two generators that differ only in a setting that
    /// both list make the same videos.
    package var inactiveSettings: [String: String] = [:]
    /// What the user should know about the weights.
    package var warnings: [String] = []
    /// Loads the networks of the user's own checkpoints, to find errors without generating, and returns warnings.
    package var checkNetworks: (@Sendable () throws -> [String])?

    /// A setting that studies vary. All variants of a generator share its loaded weights.
    package struct Variants<Setting: Sendable>: Sendable {
        package var current: Setting
        /// The same generator with another setting.
        package var make: @Sendable (Setting) throws -> any VideoGenerator
    }

    package init(cost: GenerationCost? = nil) { self.cost = cost }
}

extension GeneratorAbilities {
    /// Adds what all latent diffusion models have in common.
    mutating func describe(_ model: DiffusionModel<some DiffusionUNet>) {
        cutsPrompts = true
        isFullSize = model.isLarge
        warnings = model.warnings
        checkNetworks = { try model.checkNetworks() }
    }

    /// Lists the settings that a mode of guidance does not read.
    mutating func describe(_ guidance: Guidance) {
        guard guidance.mode != .both else { return }
        inactiveSettings["image-guidance"] = "guidance of 1 or less is off"
        guard guidance.mode == .none else { return }
        inactiveSettings["text-guidance"] = "guidance of 1 or less is off"
        for name in ["guidance-rescale", "negative-prompt"] {
            inactiveSettings[name] = "it needs text guidance above 1"
        }
    }

    /// Those of the prompts whose ends the generator will not see.
    package func cutPrompts(among prompts: [String]) throws -> Set<String> {
        // A token has at least one byte.
        let long = Set(prompts.filter { $0.utf8.count > Self.promptTokens })
        guard cutsPrompts, !long.isEmpty else { return [] }
        return long.filter(try StableDiffusionTokenizer().cuts)
    }

    /// - Parameter subject: such as `the negative prompt`.
    package static func warning(ofCut subject: String) -> String {
        "\(subject) is too long: the tokenizer cuts off all after \(promptTokens) tokens, which are about 55 words"
    }

    /// The tokens of a prompt that count, without those for its start and end.
    private static let promptTokens = StableDiffusionTokenizer.length - 2
}

/// The estimated cost of one video.
package struct GenerationCost: Sendable, Hashable {
    /// Floating-point operations of one denoiser forward pass for one video, as the reference executes it. Counts all
    /// matrix products, with two operations per multiply-add.
    package var flopsPerForward: Double
    /// The same without repeated work, as this implementation computes it.
    package var necessaryFlopsPerForward: Double
    /// Number of denoiser forward passes per video: steps times guidance copies.
    package var forwards: Int
    package var frames: Int
    /// Frames that are denoised together, if a long video is generated in chunks.
    package var framesPerChunk: Int?
    package var width: Int
    package var height: Int
    /// One denoiser forward pass as counted by the profiler that the generator's paper used; nil if the paper has no
    /// such number.
    package var profiledFlopsPerForward: Double?
    /// Cost of each stage, under the names of `GeneratedVideo.seconds`. Stages without matrix products are omitted.
    package var stages: [String: Stage]
    /// The part of the rate of large matrix products that a model as small as the demo's reaches, which does not fill a processor;
    /// nil for a published size.
    package var smallUtilization: Double?

    package struct Stage: Sendable, Hashable, Codable {
        /// Floating-point operations in total, two per multiply-add, without repeated work.
        package var operations: Double
        /// Number of repetitions, such as denoising steps or decoded frames.
        package var repetitions: Int

        package init(operations: Double, repetitions: Int) {
            (self.operations, self.repetitions) = (operations, repetitions)
        }
    }

    package init(
        flopsPerForward: Double, necessaryFlopsPerForward: Double, forwards: Int, frames: Int,
        width: Int, height: Int, profiledFlopsPerForward: Double? = nil, stages: [String: Stage] = [:]
    ) {
        (self.flopsPerForward, self.necessaryFlopsPerForward) = (flopsPerForward, necessaryFlopsPerForward)
        (self.forwards, self.frames, self.width, self.height) = (forwards, frames, width, height)
        (self.profiledFlopsPerForward, self.stages) = (profiledFlopsPerForward, stages)
    }
}

extension GenerationCost {
    /// Latent diffusion: the first frame into latents, the steps, every frame out of its latent. Prompts are left out: they
    /// are embedded once and kept.
    init(
        of video: VideoFormat, by autoencoder: AutoencoderConfig, steps: Int, forwards: Int,
        flopsPerForward: Double, necessary: Double
    ) {
        let image = AutoencoderCost(autoencoder, height: video.height, width: video.width)
        self.init(
            flopsPerForward: flopsPerForward, necessaryFlopsPerForward: necessary, forwards: forwards,
            frames: video.frames, width: video.width, height: video.height,
            stages: [
                "encode": .init(operations: image.encode, repetitions: 1),
                "denoise": .init(operations: Double(forwards) * necessary, repetitions: steps),
                "decode": .init(operations: Double(video.frames) * image.decode, repetitions: video.frames),
            ])
    }
}

/// A generator that is faster when it generates several videos at once.
package protocol BatchGenerator: VideoGenerator {
    /// Generates the videos of all requests, with the same bytes as one by one. Seconds of a stage are divided among
    /// the videos.
    /// - Parameter progress: as in `generate(_:progress:)`, for all videos together.
    func generate(_ requests: [GenerationRequest], progress: (Int, Int) throws -> Void) throws
        -> [GeneratedVideo]
}

extension BatchGenerator {
    /// One request that fails would stop the others; then each video is made, and may fail, by itself.
    package func generate(
        _ requests: [GenerationRequest], in context: GenerationContext,
        finished: (Int, Result<GeneratedVideo, any Error>) throws -> Void
    ) throws {
        let begin = ContinuousClock.now
        let videos: [GeneratedVideo]
        do {
            guard requests.count > 1 else {
                return try generateEach(requests, in: context, finished: finished)
            }
            videos = try generate(requests, progress: context.progress)
        } catch  where !error.endsRun {
            context.batchFailed?(error)
            return try generateEach(requests, in: context, finished: finished)
        }
        let share = (.now - begin) / .seconds(requests.count)
        for (place, var video) in videos.enumerated() {
            video.duration = share
            try finished(place, .success(video))
        }
    }
}

/// How many guidance copies share a forward pass of the denoiser.
public enum BatchSize: Sendable, Hashable {
    /// As many as fit into free memory, but on a CPU only those of one video unless it is small.
    case automatic
    /// At most this many copies. A guided video needs two or three.
    case copies(Int)

    /// - Parameter text: `auto` or a number from 1. The result is nil for anything else.
    package init?(_ text: String) {
        if text == "auto" {
            self = .automatic
        } else if let count = Int(text), (1...1024).contains(count) {
            self = .copies(count)
        } else {
            return nil
        }
    }
}

/// A generator that outputs frames as soon as they are final. Long videos need little memory, and an interrupted
/// video can be resumed.
package protocol StreamingGenerator: VideoGenerator {
    /// Generates one video and passes on its frames.
    ///
    /// - Parameters:
    ///   - output: the file that will contain the video. An interrupted call leaves finished parts beside it, and the
    ///     next call for the same video resumes from them. The caller removes them with `discardParts` when the file is
    ///     finished. With nil nothing is kept.
    ///   - progress: as in `generate(_:progress:)`, over the whole video.
    ///   - frame: receives the frames in order.
    /// - Returns: the cost of the video, without frames.
    func generate(
        _ request: GenerationRequest, output: String?, progress: (Int, Int) throws -> Void,
        frame: (RGBImage) throws -> Void
    ) throws -> GeneratedVideo

    /// Whether videos are long enough to benefit. Shorter ones can be generated in one go.
    var streams: Bool { get }

    var framesPerSecond: Double { get }

    /// Number of parts of the video that an interrupted call has left beside `output`.
    func finishedParts(_ request: GenerationRequest, output: String) throws -> Int

    /// Removes the parts kept beside a finished file.
    func discardParts(of output: String) throws
}

extension StreamingGenerator {
    package func generate(_ request: GenerationRequest, progress: (Int, Int) throws -> Void) throws
        -> GeneratedVideo
    {
        var frames: [RGBImage] = []
        var video = try generate(request, output: nil, progress: progress) { frames.append($0) }
        video.frames = frames
        return video
    }
}

extension GeneratorAbilities {
    /// The settings of the current task, as this generator's networks use them.
    package var compute: Compute { Compute.current.generating(isFullSize: isFullSize) }

    /// Runs the generator's networks in their precision.
    package func generating<Value>(_ body: () throws -> Value) rethrows -> Value {
        try Compute.$current.withValue(compute, operation: body)
    }
}
