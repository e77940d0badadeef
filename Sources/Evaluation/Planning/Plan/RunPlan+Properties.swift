import Analysis
import Benchmarks

// The public names of the fields. Each is stored in one of the four parts of `RunPlan`.
extension RunPlan {
    /// The test set.
    package var testSet: TestSetReference {
        get { hashed.testSet }
        set { hashed.testSet = newValue }
    }

    /// Ids of the selected samples, in order.
    package var selection: [String] {
        get { hashed.selection }
        set { hashed.selection = newValue }
    }

    /// The compared variants.
    package var variants: [Variant] {
        get { hashed.variants }
        set { hashed.variants = newValue }
    }

    public var seeds: [UInt64] {
        get { hashed.seeds }
        set { hashed.seeds = newValue }
    }

    /// The computed metrics.
    public var metrics: [MetricInfo] {
        get { hashed.metrics }
        set { hashed.metrics = newValue }
    }

    /// `official`, `demo`, `synthetic` or a path.
    package var weights: String {
        get { hashed.weights }
        set { hashed.weights = newValue }
    }

    /// The encoding of generated videos, such as `h264-crf10`. Scores are computed from the encoded file.
    package var encoding: String {
        get { hashed.encoding }
        set { hashed.encoding = newValue }
    }

    /// The arithmetic of the networks, which affects the last digits: `fp32`, `int16`, `fp32-exact` or, on a GPU,
    /// `fp16-cuda`.
    package var arithmetic: String {
        get { hashed.arithmetic }
        set { hashed.arithmetic = newValue }
    }

    /// The reference set for set metrics, if any.
    package var reference: PlannedReference? {
        get { hashed.reference }
        set { hashed.reference = newValue }
    }

    /// Numbers of files found, used and left out.
    package var files: FileCounts? {
        get { hashed.files }
        set { hashed.files = newValue }
    }

    /// The test set's own video format, if generated videos differ from it.
    package var prescribed: TestSetProtocol? {
        get { findings.prescribed }
        set { findings.prescribed = newValue }
    }

    /// The manifest column that replaces missing prompts.
    package var promptSource: String? {
        get { inputs.promptSource }
        set { inputs.promptSource = newValue }
    }

    /// The identity of each sample's reference clip, for paired metrics.
    package var realClips: [String: String]? {
        get { inputs.realClips }
        set { inputs.realClips = newValue }
    }

    /// The command line that repeats this run.
    package var command: String {
        get { invocation.command }
        set { invocation.command = newValue }
    }

    /// The working directory of the command; nil if unknown.
    package var directory: String? {
        get { invocation.directory }
        set { invocation.directory = newValue }
    }

    /// The arithmetic of the metrics' networks. On a GPU it is fp32, whatever the generator does, except for networks that
    /// record TF32 as their own.
    package var scoringArithmetic: String { hashed.scoringArithmetic }

    /// SHA-256 that identifies the plan.
    package var hash: String {
        get throws { try hashed.digest() }
    }
}
