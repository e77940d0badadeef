import Analysis
import Benchmarks
import Foundation
import Generators
import Media
import Metrics
import Tensor
import Workers

/// The options of a run, as given by the user.
public struct RunConfiguration: Sendable {
    /// Where the videos come from.
    public enum Task: Sendable {
        case generate(testSet: String, files: String?)
        case score(videos: [String], prompts: String?, images: String?)

        /// Whether the videos belong to a test set's samples, generated or imported.
        public var isGenerating: Bool { if case .generate = self { true } else { false } }

        /// Id of the test set whose settings apply.
        package var testSet: String { if case .generate(let testSet, _) = self { testSet } else { "folder" } }
    }

    public var task: Task
    /// Ids of the generators. Empty for a plan that only scores imported models.
    public var generators = [ChosenGenerator(ConsistI2VGenerator.id)]
    /// Files of imported models.
    package var importedModels: [String] = []
    /// Folders and patterns of finished videos that are matched with the test set's samples, as `score` takes them.
    package var folders: [String] = []
    /// The variant that the others are compared with, by any of its names; nil for the usual one.
    package var baseline: String?
    /// The variants of each model that lack some of its components; nil for the model as it is.
    public var ablations: AblationRows?
    /// Names of the variants to run; empty for all. The test set's real clips are kept if set metrics need them.
    package var onlyVariants: [String] = []
    /// Real videos (files, folders, patterns) or `.npz` statistics for set metrics; empty for the test set's own real
    /// clips.
    public var reference: [String] = []
    /// Whether the reference clips of a test set of videos are scored too, as the variant "real clips".
    package var scoresRealClips = false
    /// The annotation file of a dataset; nil for those that its test set looks for.
    public var annotations: String?
    /// Which of the user's own files are used, and which columns of their tables.
    public var input = InputOptions()
    /// The rule of `--match` for matching files with samples, or nil for the default.
    public var match: SampleMatching.Choice?
    /// How real clips are fitted to the videos that they are compared with one by one.
    public var fitting = PairFitting()
    /// The protocol, which is one of `protocolNames`. It is nil if the user names none.
    package var comparison: String?
    /// The metrics of tables of scores in which lower values are better.
    package var lowerMetrics: [String] = []
    /// Which frames are scored: frame rates, crops, alignment and conditioning frames.
    public var frames = FrameOptions()
    /// Metric ids, or prefixes of several ids (`isim` for `isim_…`); nil for the test set's metrics.
    public var metrics: [String]?
    /// Some of these metrics. Each model stops once its comparisons in them are decided; empty to use all samples.
    public var untilDecided: [String] = []
    public var seeds: [UInt64] = [0]
    /// `official`, `demo`, `synthetic[:SALT]` or a path; nil for the test set's.
    public var weights: String?
    /// Weights of the generator, if different.
    public var generatorWeights: String?
    /// Maximum number of samples, drawn in the proportions of the categories.
    public var limit: Int?
    /// Leaves out the samples that a `limit` of this number selects.
    package var skip: Int?
    /// Restricts samples to these categories; empty for all.
    public var categories: [String] = []
    public var encoding = VideoEncoding.standard
    package var compute = Compute()
    public var negativePrompt: String?
    /// Options that override the test set's sampler settings. Each applies to every generator that has it.
    public var generatorOptions = GeneratorOptionValues()
    /// Further settings of all generators, which override the options above. Later entries win. Lists of values are factors.
    package var settings: [GivenSetting] = []
    /// Who has chosen `ablations` and `weights`.
    package var ablationsOrigin = VariantSetting.Origin.commandLine
    package var weightsOrigin = VariantSetting.Origin.commandLine
    /// How many videos are generated at once. Results do not depend on it.
    public var batch = BatchSize.automatic
    /// Options for programs of the user's, each for those that have it.
    public var workerOptions: [String: OptionValue] = [:]
    /// Number of processes of each such program.
    public var workers = 1
    /// Whether these processes are ended before scoring that may need their GPUs.
    package var freesGPU = false
    /// Seconds that such a program may take for one video.
    public var timeLimit = ExternalGenerator.defaultTimeLimit
    /// The command that repeats the run.
    package var request: RecordedCommand?
    /// The working directory of the command, to which its paths are relative.
    public var directory: String?
    /// The folder of the report below that of the store, in a sweep.
    package var reportFolder: String?
    /// The number of test sets in that sweep.
    package var testSetCount = 1
    /// The text of a sweep's plan file.
    package var planText: String?
    /// The values in that file that may be paths.
    package var planValues: [String]?
    /// The checkpoints that the shards of a sweep work on, as `Variant.checkpointKey`; nil for all that exist.
    package var fixedCheckpoints: Set<String>?
    /// Whether the plan has no metrics, because `--protocol common` has yet to see the videos of some model.
    package var onlyGenerates = false
    package var reportSettings = ReportSettings()

    public init(_ task: Task) { self.task = task }

    /// The command line that repeats the run, such as `i2vbench score videos`; empty if there is none.
    public var command: String { request?.text ?? "" }

    /// The same run with other variants, also in its command line.
    ///
    /// - Parameter names: empty for all.
    package func selecting(variants names: [String]) -> RunConfiguration {
        var other = self
        other.onlyVariants = names
        other.request?.remove("--row")
        other.request?.options += .init("--row", each: names)
        return other
    }
}

/// A generator chosen for a run, with its own options.
public struct ChosenGenerator: Sendable, Hashable {
    /// Its position in a plan file.
    public struct Place: Sendable, Hashable {
        package var file: String
        /// Line number, starting at 1.
        package var line: Int

        package init(file: String, line: Int) {
            self.file = file
            self.line = line
        }
    }

    /// Id in the registry, or the path or name of a program that makes videos.
    public var id: String
    /// Name in the tables; nil for a title made from its settings.
    public var name: String?
    /// Its options; nil for those of the run.
    public var options: GeneratorOptionValues?
    /// Options of a program, over those of the run.
    public var workerOptions: [String: OptionValue] = [:]
    /// `official`, `demo`, `synthetic[:SALT]` or a path; nil for the run's.
    public var weights: String?
    /// Negative prompt; nil for the run's.
    public var negativePrompt: String?
    /// Further settings, over all others. Lists of values are factors.
    package var settings: [GivenSetting] = []
    /// A sentence for each checkpoint that a folder or wildcard has found, but that cannot be run.
    package var skippedCheckpoints: [String] = []
    /// The folders and wildcards that have found its checkpoints, and the paths of named ones that are gone, all in full.
    package var checkpointSearches: [String] = []
    /// The folders of its training, of which the earlier ones may have lost all their checkpoints.
    package var trainingFolders: [String] = []
    /// The position in the plan file, or nil for a generator that is given on the command line.
    public var place: Place?

    public init(
        _ id: String, name: String? = nil, options: GeneratorOptionValues? = nil, weights: String? = nil,
        negativePrompt: String? = nil, place: Place? = nil
    ) {
        self.id = id
        self.name = name
        self.options = options
        self.weights = weights
        self.negativePrompt = negativePrompt
        self.place = place
    }
}

extension ChosenGenerator {
    /// The name of the built-in model that only moves the camera.
    package static let smallModel = "small"

    /// Renames the small model if the plan also has the full one. Alone, it is stored as `ConsistI2V`, like the videos of
    /// `--generator-weights small`.
    package func named(beside all: [ChosenGenerator]) -> ChosenGenerator {
        let hasNamesake = all.contains { $0.id == id && $0.name == nil && $0.weights == nil }
        guard weights == Self.smallModel, name == nil, hasNamesake else { return self }
        var named = self
        named.name = "small model"
        return named
    }
}

extension ChosenGenerator: ExpressibleByStringLiteral {
    public init(stringLiteral id: String) { self.init(id) }
}

extension ChosenGenerator {
    /// Runs `body`, and adds the file and line of this generator to any `GeneratorError`.
    func placing<Value>(_ body: () throws -> Value) throws -> Value {
        do {
            return try body()
        } catch let error as GeneratorError {
            guard let place else { throw error }
            throw RunnerError.plan(
                file: place.file,
                problems: [PlanFileProblem(line: place.line, "models: “\(name ?? id)”: \(error)")])
        }
    }
}

/// The seeds of a run, as written on the command line.
package enum SeedList {
    /// Reads `3`, `0..2` (both ends included) and lists of these such as `0..2,7`.
    /// - Throws: `RunnerError.noSeeds` for anything else, `RunnerError.option` for more than `Limits.seeds`.
    package static func parse(_ text: String) throws -> [UInt64] {
        var seeds: [UInt64] = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let ends = part.trimmingPrefix(while: \.isWhitespace).split(
                separator: "..", omittingEmptySubsequences: false)
            let numbers = ends.compactMap { UInt64($0.filter { !$0.isWhitespace }) }
            guard numbers.count == ends.count, let first = numbers.first, let last = numbers.last,
                numbers.count <= 2, first <= last
            else { throw RunnerError.noSeeds(found: text) }
            let total = seeds.count + Int(min(last - first, UInt64(Int32.max))) + 1
            try Limits.require(total, atMost: Limits.seeds, "seeds", of: "--seeds", advice: "Use fewer.")
            seeds += first...last
        }
        return seeds.uniqued()
    }

    /// Writes seeds in their short form, such as `0..2,7` for `[0, 1, 2, 7]`.
    package static func describe(_ seeds: [UInt64]) -> String {
        var parts: [String] = []
        var index = 0
        while index < seeds.count {
            var end = index
            while end + 1 < seeds.count, seeds[end + 1] == seeds[end] &+ 1 { end += 1 }
            parts.append(end == index ? "\(seeds[index])" : "\(seeds[index])..\(seeds[end])")
            index = end + 1
        }
        return parts.joined(separator: ",")
    }
}

extension UInt64 {
    /// A seed as the store keeps it. SQLite's integers are signed, so seeds from 2⁶³ on become negative.
    package var stored: Int { Int(truncatingIfNeeded: self) }
}

extension RunVideo {
    /// The seed as the user wrote it.
    package var planSeed: UInt64 { UInt64(truncatingIfNeeded: seed) }
}
