import Analysis
import Benchmarks
import Checkpoints
import Foundation
import Generators
import Hashing
import Metrics
import Store
@_exported import Records

/// Everything that decides the numbers of a run, as plain values. The store keeps it as JSON.
public struct RunPlan: Sendable, Hashable, Codable {
    /// A test set and its version.
    public struct SuiteReference: Sendable, Hashable, Codable {
        public var id: String
        package var version: String
        package var title: String
        public var hash: String
        package var settings: SuiteProtocol
        package var reading: String?
        /// Why an ablation's results may differ from the paper's.
        package var ablationNote: String?
        /// Ids of metrics for which the samples of a category are not meant, by category.
        package var omits: [String: [String]]?
        /// The stride of the samples' reference clips; nil if the suite's protocol has none.
        package var clipStride: Int?
        /// The name of a custom test set's folder or manifest, for the titles of reports.
        package var dataName: String?
        /// Those of `--categories`, for captions; nil for all. Not part of the plan's hash.
        package var chosenCategories: [String]?

        /// Whether the samples come from a manifest or folder of the user.
        package var areUserFiles: Bool { ["folder", "videos"].contains(id) }
    }

    public var suite: SuiteReference
    /// The suite's own video format, if generated videos differ from it.
    public var prescribed: SuiteProtocol?
    /// Ids of the selected samples, in order.
    public var selection: [String]
    /// The compared systems.
    public var systems: [System]
    public var seeds: [UInt64]
    /// The computed metrics.
    public var metrics: [MetricInfo]
    /// `official`, `demo`, `synthetic` or a path.
    public var weights: String
    /// The encoding of generated videos, such as `h264-crf10`. Scores are computed from the encoded file.
    public var encoding: String
    /// The arithmetic of the networks, which affects the last digits: `fp32`, `bf16`, `fp32-exact` or, on a GPU,
    /// `fp16-cuda`.
    public var arithmetic: String
    /// The arithmetic of the metrics' networks. On a GPU it is fp32, whatever the generator does, except for networks that
    /// record TF32 as their own.
    public var scoringArithmetic: String { metricArithmetic ?? arithmetic }
    /// nil if it is the generator's.
    private var metricArithmetic: String?
    /// The manifest column that replaces missing prompts.
    public var promptSource: String?
    /// Why samples have no prompt although there is a file of prompts. Not part of the plan's hash.
    package var promptIssues: [String: String]?
    /// The manifest's column `group`, by sample; nil without one. Not part of the plan's hash.
    package var declaredGroups: [String: String]?
    /// Camera movements that only the path of one of a sample's videos asks for: the store keeps samples without paths.
    var movementsInPaths: [String: CameraMovement]?
    /// Hash of the inputs that single videos have instead of their sample's; nil if none does.
    package var ownInputsHash: String?
    /// The file that `--prompts` names. Not part of the plan's hash.
    package var promptsFile: WatchedFile?
    /// The command line that repeats this run.
    public var command: String
    /// The same as words, which `reproduce` starts from; nil in plans of earlier versions.
    package var words: [String]?
    /// The working directory of the command; nil if unknown.
    public var directory: String?
    /// The folder of its report below that of its store, where a sweep has one for each suite.
    package var reportFolder: String?
    /// The number of suites in that sweep, for advice before the run. It is not stored: the experiment has the suites.
    var suiteCount = 1
    /// The text of a sweep's plan file when `words` were given; nil in plans of earlier versions. Not part of the plan's hash.
    package var planText: String?
    /// How the report is made; nil for the defaults. Not part of the plan's hash.
    package var reportSettings: ReportSettings?
    /// nil unless the run stops when its comparisons are decided. It then uses only some of `selection`.
    package var stopping: StoppingRule?
    /// Ids of the distribution metrics that are left out because of that.
    var omittedSetMetrics: [String]?
    /// The reference set for set metrics, if any.
    public var reference: PlannedReference?
    /// nil unless the references are the samples' own videos, and in plans of earlier versions.
    package var cuts: CutRules?
    /// By the position of the system; nil if all metrics read whole input images.
    package var imageWindows: [ImageWindow?]?
    /// Numbers of files found, used and left out. Not part of the plan's hash.
    public var files: FileCounts?
    /// What identifies the real clip of each sample, for metrics of pairs. Not part of the plan's hash.
    public var realClips: [String: String]?
    /// Why videos have no real clip; see `VideoPairs.gaps`.
    var clipGaps: [String: [String: [String]]]?
    /// How the copy of a dataset differs from its release. Not part of the plan's hash.
    package var datasetWarnings: [String]?
    /// Positions of the systems with videos that do not start from their input images. Not part of the plan's hash.
    package var wrongStarts: [Int]?
    /// What planning has found about the scores; nil in plans of earlier versions. Not part of the plan's hash.
    package var facts: [ScoreFact]?
    /// Of finished videos, by the position of their system. Not part of the plan's hash.
    package var pixelStorage: [Int: PixelStorage]?
    /// Which frames are scored; nil for the defaults.
    package var frames: PlannedFrames?
    /// What the files' headers have shown about frame rates and sizes. Not part of the plan's hash.
    package var frameNotes: [String]?
    /// True if some videos of the reference set state no frame rate. Not part of the plan's hash.
    package var isReferenceRateUnknown: Bool?
    /// What was guessed about the models and their factors; nil in plans of earlier versions, which recorded no guesses. Not part of
    /// the plan's hash.
    package var designNotes: [String]?
    /// The custom models and metrics; nil without any, and in plans of earlier versions. Not part of the plan's hash.
    package var programs: [PlannedProgram]?
    /// nil if the user or a dataset has chosen the metrics, and in plans of earlier versions. Not part of the plan's hash.
    package var defaultMetrics: DefaultMetrics?
    /// What to tell the user before the run starts, but not the readers of its report. Not stored.
    package var notices: [String] = []

    private enum CodingKeys: String, CodingKey {
        case suite, prescribed, selection, systems = "variants", seeds, metrics, weights, encoding,
            arithmetic, metricArithmetic, promptSource, promptIssues, command, words, directory,
            reportFolder, reference, files, realClips, clipGaps, movementsInPaths, datasetWarnings,
            ownInputsHash, promptsFile, reportSettings, frames, frameNotes, isReferenceRateUnknown, stopping,
            omittedSetMetrics, planText, declaredGroups, designNotes, programs, cuts, wrongStarts,
            imageWindows, facts, pixelStorage, defaultMetrics
    }

    public init(
        suite: SuiteReference, selection: [String], systems: [System], seeds: [UInt64],
        metrics: [MetricInfo], weights: String, encoding: String, arithmetic: String,
        scoringArithmetic: String? = nil, promptSource: String? = nil, command: String,
        directory: String? = nil,
        reference: PlannedReference? = nil, prescribed: SuiteProtocol? = nil, files: FileCounts? = nil
    ) {
        metricArithmetic = scoringArithmetic == arithmetic ? nil : scoringArithmetic
        (self.files, self.prescribed, self.directory) = (files, prescribed, directory)
        (self.reference, self.suite, self.selection) = (reference, suite, selection)
        (self.systems, self.seeds, self.metrics) = (systems, seeds, metrics)
        (self.weights, self.encoding, self.arithmetic) = (weights, encoding, arithmetic)
        (self.promptSource, self.command) = (promptSource, command)
        complete()
    }

    init(
        _ configuration: RunConfiguration, _ suite: SuiteReference, _ samples: [Sample], _ systems: [System],
        _ metrics: [MetricInfo], weights: String
    ) {
        let areMade = systems.contains { $0.kind != .imported }
        let scoring = configuration.compute.scoring.arithmeticLabel
        let metrics = metrics.map { metric in
            var metric = metric
            metric.components = metric.components.map { TensorCores.labelled($0, for: configuration.compute) }
            return metric
        }
        self.init(
            suite: suite, selection: samples.map(\.id), systems: systems,
            seeds: areMade ? configuration.seeds : [0],
            metrics: metrics, weights: weights, encoding: areMade ? configuration.encoding.label : "as found",
            arithmetic: areMade ? configuration.compute.arithmeticLabel : scoring, scoringArithmetic: scoring,
            promptSource: samples.lazy.compactMap(\.promptSource).first, command: configuration.command,
            directory: configuration.directory)
        (words, reportFolder) = (configuration.words, configuration.reportFolder)
        suiteCount = configuration.suiteCount
        planText = configuration.planText
        reportSettings = configuration.reportSettings == ReportSettings() ? nil : configuration.reportSettings
        let issues = samples.compactMap { sample in sample.promptIssue.map { (sample.id, $0) } }
        promptIssues = issues.isEmpty ? nil : Dictionary(issues) { first, _ in first }
    }

    private mutating func complete() {
        for place in systems.indices {
            if systems[place].kind == .generated { systems[place].seeds = seeds }
            systems[place].weights = .worst(systems[place].generator?.weights ?? [])
        }
        for place in metrics.indices {
            let components = metrics[place].components ?? []
            // Stored plans may name the same weights by another file of theirs.
            metrics[place].weights = .worst(components.map(\.weights.current))
            metrics[place].identity = identity(of: metrics[place]) { $0.current.sha256 }
        }
    }

    private func identity(of metric: MetricInfo, _ hash: (WeightIdentity) -> String) -> String? {
        let parts =
            (metric.components ?? []).map { "\($0.extractor) \($0.version) \(hash($0.weights))" }.sorted()
            + [metric.counterpart].compactMap(\.self) + Self.ownArithmetic(of: metric.components ?? [])
        return parts.isEmpty
            ? nil : SHA256.hex(of: (parts + [scoringArithmetic]).joined(separator: "\n").utf8)
    }

    /// Identities that a metric's scores may have been stored under when the same weights counted as others.
    package func formerIdentities(of metric: MetricInfo) -> [String] {
        if let former = metric.formerComponent {
            var earlier = metric
            earlier.components = [former.component]
            return [identity(of: earlier) { $0.sha256 }].compactMap(\.self)
        }
        let longest = (metric.components ?? []).map(\.weights.formerHashes.count).max() ?? 0
        return (0..<longest).compactMap { place in
            identity(of: metric) { weights in
                let former = weights.formerHashes
                return former.isEmpty ? weights.sha256 : former[min(place, former.count - 1)]
            }
        }
    }
}

extension RunPlan.SuiteReference {
    package init(_ suite: any Suite) throws {
        self.init(
            id: suite.id, version: suite.version, title: suite.title, hash: try suite.hash,
            settings: suite.protocolSettings, reading: suite.definition.reading,
            ablationNote: suite.definition.ablationNote, clipStride: suite.definition.clipStride)
    }

    private var isDatasetOfPaper: Bool { SuiteDefinition.datasetsOfPaper.contains(id) }

    /// Whether this is UCF-101 or MSR-VTT before they had reference clips. Stored runs and sample lists keep that protocol.
    package var isSuperseded: Bool { isDatasetOfPaper && clipStride == nil }

    /// Which frames of the samples' videos are the reference, for suites whose versions differ in that.
    package var referenceClips: String? {
        guard let clipStride else {
            return isSuperseded ? "from frame 0 at stride 1 (superseded protocol)" : nil
        }
        return "from the input frame at stride \(clipStride)"
            + (isDatasetOfPaper ? " (inferred protocol)" : "")
    }

    /// - Parameter metrics: ids of those that are computed.
    init(_ suite: any Suite, _ settings: SuiteProtocol, metrics: [String]) throws {
        try self.init(suite)
        self.settings = settings
        let omitted = suite.categoryCounts.map { category in
            (category.name, metrics.filter { !suite.definition.computes($0, on: category.name) })
        }.filter { !$1.isEmpty }
        omits = omitted.isEmpty ? nil : Dictionary(uniqueKeysWithValues: omitted)
    }
}

extension RunPlan {
    /// Why scores on a dataset may not be comparable with published ones. Shown before the first video and in the report.
    package var warnings: [String] {
        let superseded =
            "This run keeps the protocol of \(suite.title) version \(suite.version): FVD and FID compare with the "
            + "first \(suite.settings.frames) consecutive frames of each video, not with a clip at stride 3 from the "
            + "input frame. Its scores are not comparable with those of later versions or with published ones."
        return (suite.isSuperseded ? [superseded] : []) + (datasetWarnings ?? [])
    }

    /// The same as notes of the report, which adds the full stop itself.
    package var warningNotes: [String] { warnings.map(\.withoutFullStop) }

    /// The command of a report must not suggest a setting that no video has.
    mutating func removeFromCommand(_ option: GivenSetting) {
        guard var line = words.map({ ShellWords($0) }), !option.isForCustomModels else { return }
        if case .flag = option.values[0].parsed {
            line.words.removeAll { $0 == "--\(option.name)" }
        } else {
            line.remove("--\(option.name)")
        }
        words = line.words
        command = line.text
    }

    /// What lists of runs call the test set: its name in a sweep, the name of a custom one, or the suite's id.
    package var suiteName: String { reportFolder ?? suite.dataName ?? suite.id }

    /// Total number of videos.
    public var videoCount: Int { systems.reduce(0) { $0 + selection.count * max(1, $1.seeds.count) } }

    /// Whether the networks of another plan's metrics have the same weights and arithmetic.
    package func scoresAlike(_ other: RunPlan) -> Bool {
        let differsInArithmetic = networks.contains { own in
            other.networks.contains { $0.extractor == own.extractor && $0.arithmetic != own.arithmetic }
        }
        return weights == other.weights && scoringArithmetic == other.scoringArithmetic
            && !differsInArithmetic
    }

    private var networks: [NetworkWeights] { metrics.flatMap { $0.components ?? [] } }

    /// The exceptions from `scoringArithmetic`, such as `dino_vitb16 in tf32-cuda`; nil without any.
    package var networkArithmetic: String? {
        let exceptions = Self.ownArithmetic(of: networks)
        return exceptions.isEmpty ? nil : exceptions.joined(separator: ", ")
    }

    /// `arithmetic` with those exceptions.
    package var arithmeticText: String { networkArithmetic.map { "\(arithmetic) (\($0))" } ?? arithmetic }

    private static func ownArithmetic(of networks: [NetworkWeights]) -> [String] {
        let labels = networks.compactMap { network in
            network.arithmetic.map { "\(network.extractor) in \($0)" }
        }
        return Set(labels).sorted()
    }

    /// The camera movement that a sample asks for.
    package func movement(of sample: Sample) -> CameraMovement? {
        movementsInPaths?[sample.id] ?? sample.requestedMovement
    }

    func place(of unit: RunUnit) -> VideoPlace {
        VideoPlace(sample: unit.sample, system: folderName(of: unit.system), seed: unit.seed)
    }

    /// The name under which a system's videos were found. A report of several runs may have given it another id.
    func folderName(of system: Int) -> String {
        systems[system].generator?.settings[System.nameSetting] ?? System.unnamed
    }

    /// What a sample lacks for a metric; nil where it has everything, as far as that can be told without its files.
    ///
    /// - Parameter unit: one of its videos, which may have inputs of its own.
    package func lack(of metric: MetricInfo, on sample: SampleRecord, unit: RunUnit? = nil) -> Reason? {
        if suite.omits?[sample.category]?.contains(metric.id) == true {
            return .otherSamples(suite: suite.title)
        }
        if let reason = lackOfCounterpart(for: metric, unit: unit) { return reason }
        let inputs = unit?.inputs?.values ?? VideoInputs(sample)
        let missing = metric.neededInputs.first { input in
            switch input {
            case .realClip, .referenceSet: false
            case .cameraMovement where unit?.inputs == nil: movement(of: sample.sample) == nil
            default: !inputs.has(input)
            }
        }
        if missing == .prompt, let issue = promptIssues?[sample.id] { return .other(issue) }
        if let missing { return .lacks(missing) }
        guard let gaps = clipGaps?[sample.id], metric.neededInputs.contains(.realClip) else { return nil }
        return (gaps[""] ?? unit.flatMap { gaps[place(of: $0).video] }).flatMap { Reason(parts: $0) }
    }

    /// A video with a generated first frame has nothing to do with its sample's input image or reference video.
    ///
    /// - Parameter unit: nil asks about the videos of all systems.
    private func lackOfCounterpart(for metric: MetricInfo, unit: RunUnit?) -> Reason? {
        let concerned = unit.map { [systems[$0.system]] } ?? systems
        guard !concerned.isEmpty, concerned.allSatisfy({ $0.generator?.generatesFirstFrame == true }) else {
            return nil
        }
        let inputs = metric.neededInputs
        guard inputs.contains(.firstFrame) || inputs.contains(.realClip) else { return nil }
        return .other("the video starts from a generated first frame, not from the sample's image or video")
    }

    /// A metric that every sample skips does not miss its weights, unless it was asked for by its own name.
    ///
    /// - Parameter asked: names of metrics and groups.
    mutating func waiveWeights(unusedBy samples: [SampleRecord], asked: [String]) {
        let named = asked.filter { !MetricRegistry.isGroup($0) }.flatMap(MetricRegistry.ids)
        for (place, metric) in metrics.enumerated()
        where metric.unavailable != nil && !named.contains(metric.id) {
            if samples.allSatisfy({ lack(of: metric, on: $0) != nil }) { metrics[place].unavailable = nil }
        }
    }
}

extension MetricInfo {
    /// What the metric reads beside the video. Plans of earlier versions do not say.
    package var neededInputs: [MetricInput] {
        inputs ?? (try? MetricRegistry.metric(id).descriptor.inputs) ?? []
    }

    /// What its scores depend on beside the video. A custom metric gets prompt and image whether it asks for them or not.
    package var readInputs: [MetricInput] { program == nil ? neededInputs : [.prompt, .firstFrame] }
}

extension Sample {
    /// The camera movement that its prompt, its name or its video's path asks for.
    var requestedMovement: CameraMovement? {
        CameraMovement(requestedBy: [prompt, id, video].compactMap(\.self).joined(separator: "\n"))
    }
}

extension RunPlan {
    /// The parts of a plan that make it another one. Whether weights are on this machine today and how the
    /// command was spelt are none of them, so a run can be completed once its weights have arrived.
    private struct Essence: Codable {
        var suite: String
        var selection: [String]
        var systems: [[String]]
        var seeds: [UInt64]
        var metrics: [String]
        var weights: String
        var encoding: String
        var arithmetic: String
        /// These are left out of the text when they are nil, so that plans without them keep their hash.
        var reference: String?
        var inputs: String?
        var frames: PlannedFrames?
        var stopping: [String]?
        var networkArithmetic: String?
        /// Ids of the variants whose checkpoints lack a component. Earlier versions recorded it as switched on.
        var retrained: [String]?
        var cuts: String?
        var imageWindows: [ImageWindow?]?
        var sortsSets: Bool?

        private enum CodingKeys: String, CodingKey {
            case suite, selection, systems = "variants", seeds, metrics, weights, encoding, arithmetic,
                reference, inputs, frames, stopping, networkArithmetic, cuts, imageWindows, sortsSets
        }
    }

    /// The factors that decide which comparisons a stopping rule waits for, apart from components. Earlier versions waited for all
    /// pairs of their levels, which is another run.
    private var plannedFactors: [String] {
        let awaited = Set(stopping?.pairs.map { [$0.variant, $0.baseline] } ?? [])
        let steps = Design(systems).steps
        guard awaited.count <= steps.count else { return [] }
        return steps.filter { $0.component == nil }.map(\.factor).uniqued()
    }

    private var statedBaseline: [String] {
        systems.filter { $0.isBaseline == true }.map { "baseline \($0.id)" }
    }

    /// nil for the videos of a test set that nobody has named as references, and that no metric reads.
    package var requestedReference: PlannedReference? {
        cuts?.isImplied == true && usedCuts == nil ? nil : reference
    }

    /// A dataset without a published cut gets the numbers that its folder would get.
    package var isDatasetLikeFolder: Bool { !suite.areUserFiles && cuts != nil && files == nil }

    /// SHA-256 that identifies the plan.
    public var hash: String {
        get throws {
            let essence = Essence(
                suite: suite.hash, selection: selection,
                systems: try systems.map { [$0.id, try $0.generatorHash(arithmetic: arithmetic)] },
                seeds: seeds, metrics: metrics.map { "\($0.id) \($0.version)" }, weights: weights,
                encoding: encoding, arithmetic: arithmetic,
                reference: requestedReference.flatMap { $0.hash.isEmpty ? nil : $0.hash },
                inputs: ownInputsHash,
                frames: frames,
                stopping: stopping.map {
                    $0.metrics + [(reportSettings?.margins ?? Margins()).text] + plannedFactors
                        + ($0.clearsMargin == true ? ["clears the margin"] : []) + statedBaseline
                }, networkArithmetic: networkArithmetic,
                retrained: systems.filter { !$0.trainedWithout.isEmpty }.map(\.id).unlessEmpty,
                cuts: usedCuts?.id, imageWindows: imageWindows,
                sortsSets: isDatasetLikeFolder && metrics.contains { $0.describesSets == true } ? true : nil)
            return SHA256.hex(of: try CanonicalJSON.text(essence).utf8)
        }
    }
}

extension RunPlan {
    /// Reads a plan as a store keeps it, of this version or an earlier one.
    ///
    /// - Throws: `DecodingError`, or Foundation's error for what is no JSON.
    public init(stored text: String) throws {
        self = try JSONDecoder().decode(RunPlan.self, from: Self.renewed(Data(text.utf8)))
        metricArithmetic = metricArithmetic ?? Self.implied[arithmetic]
        metrics = metrics.map(\.withRegisteredTraits)
        complete()
    }

    /// Version 0.2.0 left out what metrics computed in where the generator used half precision.
    private static let implied = ["fp16-cuda": "fp32-cuda", "fp16-exact-cuda": "fp32-exact-cuda"]

    /// Up to version 0.2.0, plans called the parts of systems and metrics otherwise.
    private static func renewed(_ data: Data) throws -> Data {
        guard var plan = try JSONSerialization.jsonObject(with: data) as? [String: Any],
            let systems = plan["variants"] as? [[String: Any]], systems.contains(where: { $0["id"] == nil })
        else { return data }
        plan["variants"] = systems.map { system in
            var system = system
            (system["id"], system["title"]) = (system["label"], system["label"])
            system["seeds"] = system["indices"] ?? [Int]()
            if system["kind"] as? String == System.Kind.reference.rawValue { system["isReal"] = true }
            return system
        }
        plan["metrics"] = (plan["metrics"] as? [[String: Any]])?.map { metric in
            var info = metric
            info["scale"] = metric["displayScale"]
            let ends = metric["range"] as? [Double] ?? []
            let range = ends.count == 2 && ends[0] <= ends[1] ? ValueRange(ends[0]...ends[1]) : nil
            info["range"] = range.map { ["lower": $0.lower, "upper": $0.upper].compactMapValues(\.self) }
            return info
        }
        return try JSONSerialization.data(withJSONObject: plan)
    }
}

/// The reference set of a plan. Values of set metrics depend on it.
public struct PlannedReference: Sendable, Hashable, Codable {
    /// Where the real videos come from: the suite, files, or statistics of them.
    package enum Kind: String, Sendable, Codable { case realClips = "real_clips", videos, statistics }

    package var kind: Kind
    /// A description, such as `32 real clips of the suite`, `videos in clips/` or a file name.
    package var title: String
    /// Hash of the videos or the file. Empty for the suite's own clips, which the suite's hash covers.
    package var hash: String
    /// Paths of statistics files; nil for videos. Not part of the plan's hash.
    package var files: [String]?
    /// Full paths of the reference. Not part of the plan's hash.
    package var paths: [String]?
    /// Numbers of files found, used and left out. Not part of the plan's hash.
    package var counts: FileCounts?

    package init(
        kind: Kind, title: String, hash: String, files: [String]? = nil, paths: [String]? = nil,
        counts: FileCounts? = nil
    ) {
        (self.kind, self.title, self.hash) = (kind, title, hash)
        (self.files, self.paths, self.counts) = (files, paths, counts)
    }
}

extension MetricInfo {
    /// Traits are not stored, so that earlier runs are judged like new ones.
    package var withRegisteredTraits: MetricInfo {
        var metric = self
        metric.declaredTraits = (try? MetricRegistry.metric(id))?.descriptor.traits
        return metric
    }
}

extension RunRecord {
    /// - Throws: `RunnerError.damagedPlan`.
    package func decodedPlan() throws -> RunPlan {
        do {
            return try RunPlan(stored: plan)
        } catch {
            throw RunnerError.damagedPlan(run: id, found: error.readableDescription)
        }
    }
}

extension RunPlan {
    package var version: ExperimentRequest.Version {
        get throws {
            // The weights count by their contents, in the generators and columns. Their path changes when the project moves.
            var portable = self
            portable.weights = ""
            let columns = metrics.filter { $0.unavailable == nil }.map(\.column)
            return try ExperimentRequest.Version(
                key: SHA256.hex(of: ([portable.hash] + columns).joined(separator: "\n").utf8), planHash: hash,
                columns: columns, generators: systems.map { try $0.generatorHash(arithmetic: arithmetic) },
                plan: CanonicalJSON.text(self))
        }
    }
}
