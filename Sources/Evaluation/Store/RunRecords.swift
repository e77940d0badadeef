/// A resolved plan, ready to be stored.
package struct RunRequest: Sendable, Hashable {
    /// Hash that identifies the plan.
    package var planHash: String
    /// The plan as JSON.
    package var plan: String
    package var testSet: TestSetRecord
    /// The samples that the run covers, in the test set's order.
    package var samples: [SampleRecord]
    /// The variants, in the order of the plan.
    package var variants: [Variant]
    /// How video files are written, such as `h264-crf10`.
    package var encoding: String
    /// Settings that change the last digits of generated videos, such as `fp32`.
    package var arithmetic: String
    /// The metrics, in the order of the plan.
    package var metrics: [MetricInfo]
    /// Version of the program.
    package var codeVersion: String
    /// Processor, cores, memory and operating system as JSON.
    package var machine: String
    package var role = ExperimentRole.alone
    /// The combinations of variant, sample and seed for which the run has no video.
    package var omittedVideos: Set<VideoAddress> = []

    var availableColumns: [String] { metrics.filter { $0.unavailable == nil }.map(\.column) }

    package init(
        planHash: String, plan: String, testSet: TestSetRecord, samples: [SampleRecord],
        variants: [Variant], encoding: String, arithmetic: String, metrics: [MetricInfo], codeVersion: String,
        machine: String
    ) {
        self.planHash = planHash
        self.plan = plan
        self.testSet = testSet
        self.samples = samples
        self.variants = variants
        self.encoding = encoding
        self.arithmetic = arithmetic
        self.metrics = metrics
        self.codeVersion = codeVersion
        self.machine = machine
    }
}

/// One run of a plan, and its progress.
package struct RunRecord: Sendable, Hashable, Codable {
    /// State in which the last process left the run.
    package enum State: String, Sendable, Codable { case running, interrupted, partial, finished }

    package var id: Int64
    /// Hash that identifies the plan.
    package var planHash: String
    /// The plan as JSON.
    package var plan: String
    package var testSet: TestSetRecord
    /// Version of the program.
    package var codeVersion: String
    /// Processor, cores, memory and operating system as JSON.
    package var machine: String
    package var state: State
    /// Start time in ISO 8601 format.
    package var started: String
    /// End time in ISO 8601 format; nil until the run has ended.
    package var finished: String?

    private enum CodingKeys: String, CodingKey {
        case id, planHash, plan, testSet = "suite", codeVersion, machine, state, started, finished
    }
}

/// One version of a test set.
package struct TestSetRecord: Sendable, Hashable, Codable {
    package var name: String
    package var version: String
    /// SHA-256 over the samples and the protocol.
    package var hash: String
    package var title: String
    package var frames: Int
    package var width: Int
    package var height: Int
    package var framesPerSecond: Double

    package init(
        name: String, version: String, hash: String, title: String, frames: Int, width: Int, height: Int,
        framesPerSecond: Double
    ) {
        self.name = name
        self.version = version
        self.hash = hash
        self.title = title
        self.frames = frames
        self.width = width
        self.height = height
        self.framesPerSecond = framesPerSecond
    }
}

/// The program version and kernels that computed a result. Other kernels can change the last digits.
package struct EngineRecord: Sendable, Hashable, Codable {
    /// Program version and commit.
    package var code: String
    /// `portable`, `avx2` or `avx512`; combined, such as `avx2+avx512`, if a score uses features from both.
    package var kernels: String

    package init(code: String, kernels: String) { (self.code, self.kernels) = (code, kernels) }
}

/// The run that produced a result, with its code and device.
package struct Origin: Sendable, Hashable {
    /// Id of the run. If it replaces a video, other finished runs keep the previous results.
    package var run: Int64?
    package var engine: EngineRecord?

    package init(run: Int64? = nil, engine: EngineRecord? = nil) { (self.run, self.engine) = (run, engine) }
}

/// One metric's value for one video.
package struct ScoreRecord: Sendable, Hashable, Codable {
    /// Result of a metric for one video.
    package enum Status: String, Sendable, Codable { case finished, failed, skipped }

    /// Id of the metric.
    package var metric: String
    /// Version of the metric.
    package var version: Int
    /// Hash of the weights that the value depends on.
    package var weights: String
    /// Origin of the weights.
    package var provenance: String
    package var status: Status
    /// Why there is no value; nil if there is one.
    package var cause: Reason?
    /// The cause in words.
    package var reason: String? {
        get { cause?.description }
        set { cause = newValue.map(Reason.other) }
    }
    package var value: Double?
    /// Components of the value by name, such as the values of single frames.
    package var parts: [String: [Double]]
    /// Number of values in the part that was counted when the score was read.
    package var terms: Int?
    /// The program version and kernels that computed it; nil if unknown.
    package var engine: EngineRecord?
    /// `ScoreKey.digest`; nil for a score that belongs to its video row alone, such as a failure or an imported value.
    package var key: String?

    private enum CodingKeys: String, CodingKey {
        case metric, version, weights, provenance, status, cause = "reason", value, parts, terms, engine
    }

    package init(
        metric: String, version: Int, weights: String, provenance: String, status: Status,
        reason: String? = nil, value: Double? = nil, parts: [String: [Double]] = [:],
        engine: EngineRecord? = nil
    ) {
        self.metric = metric
        self.version = version
        self.weights = weights
        (self.provenance, self.status, cause) = (provenance, status, reason.map(Reason.other))
        self.value = value
        self.parts = parts
        self.engine = engine
    }

    /// Creates a score for a metric of the run's plan.
    package init(
        _ metric: MetricInfo, status: Status, reason: String? = nil, value: Double? = nil,
        parts: [String: [Double]] = [:], engine: EngineRecord? = nil
    ) {
        self.init(
            metric: metric.id, version: metric.version, weights: metric.key,
            provenance: metric.weights?.rawValue ?? "", status: status, reason: reason, value: value,
            parts: parts, engine: engine)
    }

    /// Creates a score without a value, with the reason why it has none.
    package init(_ metric: MetricInfo, status: Status, cause: Reason, engine: EngineRecord?) {
        self.init(metric, status: status, engine: engine)
        self.cause = cause
    }
}

/// One metric's value for a set of videos.
package struct SetScore: Sendable, Hashable, Codable {
    /// Position of the variant in the run.
    package var variantIndex: Int
    /// Id of the metric.
    package var metric: String
    /// Number of videos with a value.
    package var count: Int
    /// Number of reference videos, for metrics that compare two sets.
    package var referenceCount: Int?
    package var value: Double
    package var standardError: Double?
    /// The value minus its estimated bias.
    package var biasCorrected: Double?
    /// Further details of the value, as JSON.
    package var details: String
    /// The program version and kernels that computed it; nil if unknown.
    package var engine: EngineRecord?

    private enum CodingKeys: String, CodingKey {
        case variantIndex = "system", metric, count, referenceCount, value, standardError, biasCorrected,
            details, engine
    }

    package init(
        variantIndex: Int, metric: String, count: Int, referenceCount: Int? = nil, value: Double,
        standardError: Double? = nil, biasCorrected: Double? = nil, details: String,
        engine: EngineRecord? = nil
    ) {
        self.variantIndex = variantIndex
        self.metric = metric
        self.value = value
        self.details = details
        self.count = count
        self.referenceCount = referenceCount
        self.engine = engine
        self.standardError = standardError
        self.biasCorrected = biasCorrected
    }
}

/// Why a metric has no value for a set of videos.
package struct SetFailure: Sendable, Hashable {
    /// Position of the variant in the run.
    package var variantIndex: Int
    /// Id of the metric.
    package var metric: String
    /// Whether there is nothing to compare with, so that the missing value is not an error.
    package var isOmission: Bool
    package var cause: Reason
    /// The cause in words.
    package var reason: String {
        get { cause.description }
        set { cause = .other(newValue) }
    }

    package init(variantIndex: Int, metric: String, isOmission: Bool, cause: Reason) {
        self.variantIndex = variantIndex
        self.metric = metric
        self.isOmission = isOmission
        self.cause = cause
    }
}
