/// A resolved plan, ready to be stored.
public struct RunRequest: Sendable, Hashable {
    /// Hash that identifies the plan.
    public var planHash: String
    /// The plan as JSON.
    public var plan: String
    public var suite: SuiteRecord
    /// The samples that the run covers, in the suite's order.
    public var samples: [SampleRecord]
    /// The systems, in the order of the plan.
    public var systems: [System]
    /// How video files are written, such as `h264-crf10`.
    public var encoding: String
    /// Settings that change the last digits of generated videos, such as `fp32`.
    public var arithmetic: String
    /// The metrics, in the order of the plan.
    public var metrics: [MetricInfo]
    /// Version of the program.
    public var codeVersion: String
    /// Processor, cores, memory and operating system as JSON.
    public var machine: String
    package var role = ExperimentRole.alone

    var availableColumns: [String] { metrics.filter { $0.unavailable == nil }.map(\.column) }

    public init(
        planHash: String, plan: String, suite: SuiteRecord, samples: [SampleRecord],
        systems: [System], encoding: String, arithmetic: String, metrics: [MetricInfo], codeVersion: String,
        machine: String
    ) {
        (self.planHash, self.plan, self.suite) = (planHash, plan, suite)
        (self.samples, self.systems, self.encoding) = (samples, systems, encoding)
        (self.arithmetic, self.metrics, self.codeVersion) = (arithmetic, metrics, codeVersion)
        self.machine = machine
    }
}

/// One run of a plan, and its progress.
public struct RunRecord: Sendable, Hashable, Codable {
    /// State in which the last process left the run.
    public enum State: String, Sendable, Codable { case running, interrupted, partial, finished }

    public var id: Int64
    /// Hash that identifies the plan.
    public var planHash: String
    /// The plan as JSON.
    public var plan: String
    public var suite: SuiteRecord
    /// Version of the program.
    public var codeVersion: String
    /// Processor, cores, memory and operating system as JSON.
    public var machine: String
    public var state: State
    /// Start time in ISO 8601 format.
    public var started: String
    /// End time in ISO 8601 format; nil until the run has ended.
    public var finished: String?
}

/// One version of a test set.
public struct SuiteRecord: Sendable, Hashable, Codable {
    public var name: String
    public var version: String
    /// SHA-256 over the samples and the protocol.
    public var hash: String
    public var title: String
    public var frames: Int
    public var width: Int
    public var height: Int
    public var framesPerSecond: Double

    public init(
        name: String, version: String, hash: String, title: String, frames: Int, width: Int, height: Int,
        framesPerSecond: Double
    ) {
        (self.name, self.version, self.hash) = (name, version, hash)
        (self.title, self.frames, self.width) = (title, frames, width)
        (self.height, self.framesPerSecond) = (height, framesPerSecond)
    }
}

/// One video of a run: a sample, a system and a seed.
public struct RunUnit: Sendable, Hashable {
    /// Progress of the video.
    public enum Status: String, Sendable, Codable { case planned, finished, failed }

    /// Row id of the video.
    public var video: Int64
    /// Position of the system in the run.
    public var system: Int
    /// Id of the sample.
    public var sample: String
    public var seed: Int
    public var status: Status
    /// Why the video failed; nil otherwise.
    public var cause: Reason?
    /// The cause in words.
    public var reason: String? {
        get { cause?.description }
        set { cause = newValue.map(Reason.other) }
    }
    /// The video file; nil if there is none yet.
    public var file: VideoFile?
    /// Whether the system never had this video, which is no failure of a file.
    public var isAbsent = false
    /// What metrics read beside it; nil in runs of earlier formats, whose videos have the inputs of their samples.
    /// Boxed, because it would be two thirds of a unit, and a run has several lists of all its units.
    @Boxed package var inputs: RecordedInputs? = nil
}

/// The inputs of one video in one run, and the files that they were read from.
package struct RecordedInputs: Sendable, Hashable {
    package var values: VideoInputs
    /// Full paths; nil where the input is no file.
    package var imagePath: String?
    package var clipPath: String?
    /// The test set's clip that the video was made from or is compared with, or else its input image.
    package var sourcePath: String?

    package init(_ values: VideoInputs, imagePath: String? = nil, clipPath: String? = nil) {
        self.values = values
        self.imagePath = imagePath
        self.clipPath = clipPath
    }
}

extension RunUnit {
    /// A video that is not stored yet, but that an earlier plan of the same command generates.
    ///
    /// - Parameter video: a negative number, which no row has.
    package init(expected sample: String, system: Int, seed: Int, video: Int64) {
        self.init(video: video, system: system, sample: sample, seed: seed, status: .finished)
    }

    /// A video that no run was asked for.
    public init(absent sample: String, system: Int, seed: Int, cause: Reason) {
        self.init(
            video: 0, system: system, sample: sample, seed: seed, status: .failed, cause: cause,
            isAbsent: true)
    }
}

/// A finished video file on disk.
public struct VideoFile: Sendable, Hashable, Codable {
    /// SHA-256 of the file's bytes.
    public var sha256: String
    /// Path, absolute or relative to the store's folder.
    public var path: String
    public var frames: Int
    public var width: Int
    public var height: Int
    public var framesPerSecond: Double
    /// Properties that affect the file's scores, such as a variable frame rate.
    public var traits: [FileTrait]

    /// The same in words.
    public var notes: [String] {
        get { traits.map(\.description) }
        set { traits = newValue.map(FileTrait.init(words:)) }
    }

    private enum CodingKeys: String, CodingKey {
        case sha256, path, frames, width, height, framesPerSecond, traits = "notes"
    }

    public init(
        sha256: String, path: String, frames: Int, width: Int, height: Int, framesPerSecond: Double,
        traits: [FileTrait] = []
    ) {
        (self.sha256, self.path, self.frames, self.width) = (sha256, path, frames, width)
        (self.height, self.framesPerSecond, self.traits) = (height, framesPerSecond, traits)
    }
}

/// The program version and kernels that computed a result. Other kernels can change the last digits.
public struct EngineRecord: Sendable, Hashable, Codable {
    /// Program version and commit.
    public var code: String
    /// `portable`, `avx2` or `avx512`; combined, such as `avx2+avx512`, if a score uses features from both.
    public var kernels: String

    public init(code: String, kernels: String) { (self.code, self.kernels) = (code, kernels) }
}

/// The run that produced a result, with its code and device.
public struct Origin: Sendable, Hashable {
    /// Id of the run. If it replaces a video, other finished runs keep the previous results.
    public var run: Int64?
    public var engine: EngineRecord?

    public init(run: Int64? = nil, engine: EngineRecord? = nil) { (self.run, self.engine) = (run, engine) }
}

/// One metric's value for one video.
public struct ScoreRecord: Sendable, Hashable, Codable {
    /// Result of a metric for one video.
    public enum Status: String, Sendable, Codable { case finished, failed, skipped }

    /// Id of the metric.
    public var metric: String
    /// Version of the metric.
    public var version: Int
    /// Hash of the weights that the value depends on.
    public var weights: String
    /// Origin of the weights.
    public var provenance: String
    public var status: Status
    /// Why there is no value; nil if there is one.
    public var cause: Reason?
    /// The cause in words.
    public var reason: String? {
        get { cause?.description }
        set { cause = newValue.map(Reason.other) }
    }
    public var value: Double?
    /// Components of the value by name, such as the values of single frames.
    public var parts: [String: [Double]]
    /// Number of values in the part that was counted when the score was read.
    package var terms: Int?
    /// The program version and kernels that computed it; nil if unknown.
    public var engine: EngineRecord?
    /// `ScoreKey.digest`; nil for a score that belongs to its video row alone, such as a failure or an imported value.
    package var key: String?

    private enum CodingKeys: String, CodingKey {
        case metric, version, weights, provenance, status, cause = "reason", value, parts, terms, engine
    }

    public init(
        metric: String, version: Int, weights: String, provenance: String, status: Status,
        reason: String? = nil, value: Double? = nil, parts: [String: [Double]] = [:],
        engine: EngineRecord? = nil
    ) {
        (self.metric, self.version, self.weights) = (metric, version, weights)
        (self.provenance, self.status, cause) = (provenance, status, reason.map(Reason.other))
        (self.value, self.parts, self.engine) = (value, parts, engine)
    }

    /// Creates a score for a metric of the run's plan.
    public init(
        _ metric: MetricInfo, status: Status, reason: String? = nil, value: Double? = nil,
        parts: [String: [Double]] = [:], engine: EngineRecord? = nil
    ) {
        self.init(
            metric: metric.id, version: metric.version, weights: metric.key,
            provenance: metric.weights?.rawValue ?? "", status: status, reason: reason, value: value,
            parts: parts, engine: engine)
    }

    /// The same without a value.
    package init(_ metric: MetricInfo, status: Status, cause: Reason, engine: EngineRecord?) {
        self.init(metric, status: status, engine: engine)
        self.cause = cause
    }
}

/// One metric's value for a set of videos.
public struct SetScore: Sendable, Hashable, Codable {
    /// Position of the system in the run.
    public var system: Int
    /// Id of the metric.
    public var metric: String
    /// Number of videos with a value.
    public var count: Int
    /// Number of reference videos, for metrics that compare two sets.
    public var referenceCount: Int?
    public var value: Double
    public var standardError: Double?
    /// The value minus its estimated bias.
    public var biasCorrected: Double?
    /// Further details of the value, as JSON.
    public var details: String
    /// The program version and kernels that computed it; nil if unknown.
    public var engine: EngineRecord?

    public init(
        system: Int, metric: String, count: Int, referenceCount: Int? = nil, value: Double,
        standardError: Double? = nil, biasCorrected: Double? = nil, details: String,
        engine: EngineRecord? = nil
    ) {
        (self.system, self.metric, self.value, self.details) = (system, metric, value, details)
        (self.count, self.referenceCount, self.engine) = (count, referenceCount, engine)
        (self.standardError, self.biasCorrected) = (standardError, biasCorrected)
    }
}

/// Why a metric has no value for a set of videos.
public struct SetFailure: Sendable, Hashable {
    /// Position of the system in the run.
    public var system: Int
    /// Id of the metric.
    public var metric: String
    /// Whether there is nothing to compare with, so that the missing value is not an error.
    public var isOmission: Bool
    public var cause: Reason
    /// The cause in words.
    public var reason: String {
        get { cause.description }
        set { cause = .other(newValue) }
    }

    public init(system: Int, metric: String, isOmission: Bool, cause: Reason) {
        (self.system, self.metric, self.isOmission, self.cause) = (system, metric, isOmission, cause)
    }
}
