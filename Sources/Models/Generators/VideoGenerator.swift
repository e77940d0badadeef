import Media
@_exported import Records
import Tensor
@_exported import Workers

/// A request for one video: first frame, prompt and seed.
public struct GenerationRequest: Sendable {
    public var firstFrame: RGBImage
    public var prompt: String
    public var negativePrompt: String
    public var seed: UInt64

    public init(firstFrame: RGBImage, prompt: String, negativePrompt: String = "", seed: UInt64) {
        (self.firstFrame, self.seed) = (firstFrame, seed)
        (self.prompt, self.negativePrompt) = (prompt, negativePrompt)
    }
}

/// A generated video and its cost.
public struct GeneratedVideo: Sendable {
    /// Empty if there is a file.
    public var frames: [RGBImage]
    /// The video as its model's own program has written it, to be kept as it is.
    public var file: FinishedFile?
    public var framesPerSecond: Double
    /// Seconds of each stage (`encode`, `text`, `load`, `denoise`, `decode`).
    public var seconds: [String: Double]
    /// Floating-point operations of one U-Net forward pass. Counts all matrix products, with two operations per
    /// multiply-add.
    public var flopsPerForward: Double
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

    public init(
        frames: [RGBImage], framesPerSecond: Double, seconds: [String: Double] = [:],
        flopsPerForward: Double = 0
    ) {
        (self.frames, self.framesPerSecond) = (frames, framesPerSecond)
        (self.seconds, self.flopsPerForward) = (seconds, flopsPerForward)
    }
}

/// A video file that needs no encoding.
public struct FinishedFile: Sendable {
    public var path: String
    /// Number of frames.
    public var frames: Int
    public var width: Int
    public var height: Int
}

/// Generates videos from a first frame and a prompt. The same request gives the same bytes, on any number of threads.
public protocol VideoGenerator: Sendable {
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
public struct GenerationContext {
    /// Folder for files on their way.
    public var folder: String
    /// File that takes the messages of programs.
    public var log: String?
    /// Called several times a second by generators that wait for programs; what it throws ends these.
    public var check: () throws -> Void
    /// As in `generate(_:progress:)`, for all videos in hand.
    public var progress: (Int, Int) throws -> Void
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
public typealias FirstFrameCheck = @Sendable (_ width: Int, _ height: Int) throws -> Void

extension VideoGenerator {
    public var abilities: GeneratorAbilities { GeneratorAbilities() }
    public var firstFrameCheck: FirstFrameCheck? { nil }
    public var videosAtOnce: Int { 1 }
    public func rest() {}

    public func generate(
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
public enum GeneratorError: Error, Sendable, Equatable {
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
    public var exitCode: Int32 {
        switch self {
        case .setting, .unknownGenerator, .unknownOption, .contradiction: 64
        case .schedulerConfig, .modelFile: 65
        case .notFinite: 1
        }
    }

    public var description: String {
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
                + ". `i2vbench list generators --verbose` describes them."
        case .notFinite(let step):
            "the result of \(step) is not finite. If fp16 has overflowed, use --precision fp32 (in a plan: "
                + "“precision: fp32”). Otherwise the weights are probably damaged; check them with `i2vbench weights verify`."
        case .contradiction(let option, let other):
            "\(option) cannot be combined with \(other)."
        }
    }
}
