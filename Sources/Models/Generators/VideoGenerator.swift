import Media
@_exported import Records
import Tensor
@_exported import Workers

/// A request for one video: first frame, prompt and seed.
package struct GenerationRequest: Sendable {
    package var firstFrame: RGBImage
    package var prompt: String
    package var negativePrompt: String
    package var seed: UInt64

    package init(firstFrame: RGBImage, prompt: String, negativePrompt: String = "", seed: UInt64) {
        (self.firstFrame, self.seed) = (firstFrame, seed)
        (self.prompt, self.negativePrompt) = (prompt, negativePrompt)
    }
}

/// A generated video and its cost.
package struct GeneratedVideo: Sendable {
    /// Empty if there is a file.
    package var frames: [RGBImage]
    /// The video as its model's own program has written it, to be kept as it is.
    package var file: FinishedFile?
    package var framesPerSecond: Double
    /// Seconds of each stage (`encode`, `text`, `load`, `denoise`, `decode`).
    package var seconds: [String: Double]
    /// Floating-point operations of one U-Net forward pass. Counts all matrix products, with two operations per
    /// multiply-add.
    package var flopsPerForward: Double
    /// Seconds in all; videos that were made together share them.
    package var duration = 0.0
    package var assumptions: [Assumption] = []

    /// What a custom model has not stated, although its video depends on it.
    package struct Assumption: Sendable {
        /// Stored with the video.
        package var trait: FileTrait
        /// Says how to state it.
        package var warning: String
    }

    package init(
        frames: [RGBImage], framesPerSecond: Double, seconds: [String: Double] = [:],
        flopsPerForward: Double = 0
    ) {
        (self.frames, self.framesPerSecond) = (frames, framesPerSecond)
        (self.seconds, self.flopsPerForward) = (seconds, flopsPerForward)
    }
}

/// A video file that needs no encoding.
package struct FinishedFile: Sendable {
    package var path: String
    /// Number of frames.
    package var frames: Int
    package var width: Int
    package var height: Int
}

/// Generates videos from a first frame and a prompt. The same request gives the same bytes, on any number of threads.
package protocol VideoGenerator: Sendable {
    /// Name, version, settings and weights of the generator.
    var identity: GeneratorIdentity { get }
    var abilities: GeneratorAbilities { get }
    /// Checks the size of a first frame before anything is loaded; nil if every image is accepted.
    var firstFrameCheck: FirstFrameCheck? { get }
    /// The best number of requests per call, given the machine's free memory; at least 1.
    var videosAtOnce: Int { get }
    /// Generates one video.
    ///
    /// - Parameter progress: called after every sampling step with the number of finished steps and their total. It may
    ///   throw (`CancellationError`) to stop the generation.
    func generate(_ request: GenerationRequest, progress: (Int, Int) throws -> Void) throws -> GeneratedVideo
    /// Generates several videos.
    ///
    /// - Parameter finished: receives the place of a request and its video, or why there is none, as soon as possible.
    /// - Throws: errors that would hit every video.
    func generate(
        _ requests: [GenerationRequest], in context: GenerationContext,
        finished: (Int, Result<GeneratedVideo, any Error>) throws -> Void
    ) throws
    /// Frees memory. The next video may take longer.
    func rest()
}

/// What a generator needs besides the requests.
package struct GenerationContext {
    /// Folder for files on their way.
    package var folder: String
    /// File that takes the messages of programs.
    package var log: String?
    /// Called several times a second by generators that wait for programs; what it throws ends these.
    package var check: () throws -> Void
    /// As in `generate(_:progress:)`, for all videos in hand.
    package var progress: (Int, Int) throws -> Void
    /// Called when videos have failed together, before each is tried by itself.
    package var batchFailed: ((any Error) -> Void)?

    package init(
        folder: String, log: String? = nil, check: @escaping () throws -> Void,
        progress: @escaping (Int, Int) throws -> Void
    ) {
        (self.folder, self.log, self.check, self.progress) = (folder, log, check, progress)
    }
}

/// Throws `GeneratorError.setting` for a first frame that a generator's settings cannot use.
package typealias FirstFrameCheck = @Sendable (_ width: Int, _ height: Int) throws -> Void

extension VideoGenerator {
    package var abilities: GeneratorAbilities { GeneratorAbilities() }
    package var firstFrameCheck: FirstFrameCheck? { nil }
    package var videosAtOnce: Int { 1 }
    package func rest() {}

    package func generate(
        _ requests: [GenerationRequest], in context: GenerationContext,
        finished: (Int, Result<GeneratedVideo, any Error>) throws -> Void
    ) throws {
        try generateEach(requests, in: context, finished: finished)
    }

    /// One after the other.
    func generateEach(
        _ requests: [GenerationRequest], in context: GenerationContext,
        finished: (Int, Result<GeneratedVideo, any Error>) throws -> Void
    ) throws {
        for (place, request) in requests.enumerated() {
            let begin = ContinuousClock.now
            var result: Result<GeneratedVideo, any Error>
            do {
                var video = try generate(request, progress: context.progress)
                video.duration = (.now - begin) / .seconds(1)
                result = .success(video)
            } catch  where !error.endsRun {
                result = .failure(error)
            }
            try finished(place, result)
        }
    }
}

/// Wall seconds by stage.
struct StageClock {
    private(set) var seconds: [String: Double] = [:]
    private var started = ContinuousClock.now

    /// Ends the stage `name`; the next one begins.
    mutating func finish(_ name: String) {
        let now = ContinuousClock.now
        seconds[name, default: 0] += (now - started) / .seconds(1)
        started = now
    }
}

/// Why a video cannot be generated. Every text names the setting, file or id, what was expected and what was found.
package enum GeneratorError: Error, Sendable, Equatable {
    case setting(_ name: String, expected: String, found: String, advice: String)
    /// The noise schedule is not supported.
    case schedulerConfig(key: String, expected: String, found: String)
    /// A model folder lacks a required file, or the file cannot be read.
    case modelFile(path: String, expected: String, found: String, advice: String)
    case unknownGenerator(id: String, known: [String])
    case unknownOption(_ name: String, generator: String, known: [String])
    case notFinite(step: String)
    case contradiction(_ option: String, _ other: String)
}

extension GeneratorError: UserFacingError {
    package var exitCode: Int32 {
        switch self {
        case .setting, .unknownGenerator, .unknownOption, .contradiction: 64
        case .schedulerConfig, .modelFile: 65
        case .notFinite: 1
        }
    }

    package var description: String {
        switch self {
        case .setting(let name, let expected, let found, let advice):
            "\(name): expected \(expected), found \(found). \(advice)"
        case .schedulerConfig(let key, let expected, let found):
            "the model's noise schedule (scheduler_config.json or config.yaml) is not supported: \(key) is "
                + "\(found), expected \(expected). If the weights were trained with it, run them as a custom model."
        case .modelFile(let path, let expected, let found, let advice):
            "\(path): expected \(expected), found \(found). \(advice)"
        case .unknownGenerator(let id, let known):
            "model \(id): expected one of \(known.joined(separator: ", ")). Check the spelling."
        case .unknownOption(let name, let generator, let known):
            "--\(name) is not an option of the model \(generator). Its options: "
                + known.map { "--\($0)" }.joined(separator: ", ")
                + ". `i2vbench list models --verbose` describes them."
        case .notFinite(let step):
            "the result of \(step) is not finite. If fp16 has overflowed, use --precision fp32 (in a plan: "
                + "“precision: fp32”). Otherwise the weights are probably damaged; check them with `i2vbench weights verify`."
        case .contradiction(let option, let other):
            "\(option) cannot be combined with \(other)."
        }
    }
}
