import Generators
import Media

/// An option of the commands that evaluate, and the key of the same name in a plan: `--free-gpu` and `free_gpu`.
///
/// An entry of `all` is its only declaration. Parsing, help, range checks, plans and recorded commands follow from it.
package struct PlanOption: Sendable {
    package enum Kind: Sendable {
        case integer(ClosedRange<Int>)
        case number(ClosedRange<Double>)
        case flag
        /// The reader of plans has its own checks for these, because they may name files or be lists.
        case text
    }

    package enum Scope: Sendable {
        /// A key of each test set in a plan.
        case suite
        case plan
        /// A key of the plan that only matters if videos are generated.
        case generating
    }

    package typealias Effect = @Sendable (OptionValue, inout RunConfiguration) throws -> Void

    package let name: String
    package let kind: Kind
    package let scope: Scope
    package let valueName: String?
    package let help: String
    package let apply: Effect

    package var key: String { name.replacing("-", with: "_") }

    private init(
        _ name: String, _ kind: Kind, _ scope: Scope, value: String? = nil, help: String,
        apply: @escaping Effect
    ) {
        self.name = name
        self.kind = kind
        self.scope = scope
        self.help = help
        self.apply = apply
        valueName = value
    }

    private static let weightsHelp =
        "official, demo (small built-in networks), synthetic[:SALT] (random, for testing), or a "
        + "checkpoint file or folder. In a list separated by commas, each network comes from the first "
        + "source that has it"

    /// In the order in which they are applied.
    package static let all = [
        PlanOption(
            "limit", .integer(1...Int.max), .suite, value: "n",
            help: "Maximum number of samples of each test set, spread evenly over categories."
        ) { value, run in run.limit = Int(value.text) },
        PlanOption(
            "skip", .integer(0...Int.max), .suite, value: "n",
            help: "Skip the samples that --limit n selects, to confirm a result on others."
        ) { value, run in run.skip = Int(value.text) },
        PlanOption("seeds", .text, .generating, help: "Seeds such as 0, 0..2 or 1,5,9 (default: 0).") {
            value, run in run.seeds = try SeedList.parse(value.text)
        },
        PlanOption(
            "weights", .text, .plan,
            help: weightsHelp + " (default: official, unless the test set sets others, as demo does)."
        ) { value, run in run.weights = value.text },
        PlanOption(
            "generator-weights", .text, .generating, value: "weights",
            help: "Weights of the models that generate videos (default: as --weights)."
        ) { value, run in run.generatorWeights = value.text },
        PlanOption("negative-prompt", .text, .generating, help: "Negative prompt.") { value, run in
            run.negativePrompt = value.text
        },
        PlanOption(
            "crf", .number(0...51), .generating,
            help: "H.264 constant rate factor, 0 (best) to 51 (default: 10)."
        ) { value, run in run.encoding = Double(value.text).map { .h264(quality: $0) } ?? .standard },
        PlanOption("lossless", .flag, .generating, help: "Store videos losslessly (FFV1).") { _, run in
            run.encoding = .ffv1
        },
        PlanOption(
            "real-clips", .flag, .generating,
            help: "Score the reference clips of a test set of videos too, as an unranked column."
        ) { _, run in run.scoresRealClips = true },
        PlanOption(
            "workers", .integer(1...Limits.workers), .generating, value: "n",
            help: "Processes per custom model, each with its own GPU (default: 1)."
        ) { value, run in run.workers = Int(value.text) ?? run.workers },
        PlanOption(
            "free-gpu", .flag, .generating, help: "Stop custom models while scoring, if they fill the GPU."
        ) { _, run in run.freesGPU = true },
        PlanOption(
            "time-limit", .number(0.001...1e9), .plan, value: "seconds",
            help: "Seconds that a custom model or metric may be silent while it works on a video "
                + "(default: \(Int(ExternalGenerator.defaultTimeLimit)))."
        ) { value, run in run.timeLimit = Double(value.text) ?? run.timeLimit },
    ]
}

extension RunConfiguration {
    /// - Parameter values: by the names of `PlanOption`s. A flag is absent unless it is set.
    package mutating func apply(_ values: [String: OptionValue]) throws {
        for option in PlanOption.all {
            if let value = values[option.name] { try option.apply(value, &self) }
        }
    }

    /// The same for values that cannot be wrong once they are in their range.
    package mutating func apply(numbersAndFlags values: [String: OptionValue]) {
        do {
            try apply(values)
        } catch {
            preconditionFailure("only texts are parsed when they are applied: \(error)")
        }
    }
}

extension [String: OptionValue] {
    /// The settings of models that these values of `PlanOption`s fix, so that `--vary` cannot have them too.
    package var fixedSettings: [String] {
        let settings = [
            "generator-weights": VariantSetting.weights, "negative-prompt": VariantSetting.negativePrompt,
        ]
        return settings.filter { self[$0.key] != nil }.map(\.value)
    }
}

extension GivenSetting {
    /// - Parameter text: `name=value`, as `--generator-option` takes it.
    package init(customOption text: String) {
        let name = text.prefix { $0 != "=" }
        self.init(String(name), .init(parsing: String(text.dropFirst(name.count + 1))), origin: .commandLine)
        isForCustomModels = true
    }
}
