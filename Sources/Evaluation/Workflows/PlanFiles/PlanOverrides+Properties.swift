import Benchmarks
import Generators
import Harness

// Typed access to `values` for users of the library. A new option needs none.
extension PlanOverrides {
    /// Maximum number of samples of each test set.
    public var limit: Int? {
        get { values["limit"]?.integer }
        set { values["limit"] = newValue.map { PlanValue(.integer($0)) } }
    }

    public var categories: [String] {
        get { values["categories"]?.texts ?? [] }
        set { values["categories"] = PlanValue(texts: newValue) }
    }

    /// Reference videos or statistics for every test set.
    public var reference: [String] {
        get { values["reference"]?.texts ?? [] }
        set { values["reference"] = PlanValue(texts: newValue) }
    }

    /// As in a plan: `0..2`.
    public var seeds: String? {
        get { values["seeds"]?.text }
        set { values["seeds"] = newValue.map { PlanValue(.text($0)) } }
    }

    public var weights: String? {
        get { values["weights"]?.text }
        set { values["weights"] = newValue.map { PlanValue(.text($0)) } }
    }

    public var generatorWeights: String? {
        get { values["generator-weights"]?.text }
        set { values["generator-weights"] = newValue.map { PlanValue(.text($0)) } }
    }

    public var device: String? {
        get { values["device"]?.text }
        set { values["device"] = newValue.map { PlanValue(.text($0)) } }
    }

    public var match: SampleMatching.Choice? {
        get { values["match"].flatMap { SampleMatching.Choice(rawValue: $0.text) } }
        set { values["match"] = newValue.map { PlanValue(.text($0.rawValue)) } }
    }

    public var matchesSize: Bool {
        get { values["match-size"] != nil }
        set { values["match-size"] = newValue ? PlanValue(.flag(true)) : nil }
    }

    public var matchesLength: Bool {
        get { values["match-length"] != nil }
        set { values["match-length"] = newValue ? PlanValue(.flag(true)) : nil }
    }

    /// Seconds that a custom generator or metric may take for one video.
    public var timeLimit: Double? {
        get { values["time-limit"]?.number }
        set { values["time-limit"] = newValue.map { PlanValue(.number($0)) } }
    }

    /// The equivalence margin, as in a plan: `2%` or `1%,psnr=0.5`.
    public var margin: String? {
        get { values["margin"]?.text }
        set { values["margin"] = newValue.map { PlanValue(.text($0)) } }
    }

    /// Metrics; each model stops once its comparisons in them are decided.
    public var untilDecided: [String] {
        get { values["until-decided"]?.texts ?? [] }
        set { values["until-decided"] = PlanValue(texts: newValue) }
    }

    /// The options for reading test sets that are the user's own folders or manifests.
    public var input: InputOptions {
        get { values.of { $0.group == .files }.configuration.input }
        set {
            values["include"] = PlanValue(texts: newValue.include)
            values["exclude"] = PlanValue(texts: newValue.exclude)
            values["key-column"] = newValue.keyColumn.map { PlanValue(.text($0)) }
            values["prompt-column"] = newValue.promptColumn.map { PlanValue(.text($0)) }
        }
    }

    /// Each option replaces the plan's key of the same name.
    public var frames: FrameOptions {
        get { values.of { [.frames, .rate].contains($0.group) }.configuration.frames }
        set {
            for option in FrameOptions.Option.allCases {
                values[option.name] = newValue.text(of: option).map { PlanValue(.text($0)) }
            }
        }
    }
}
