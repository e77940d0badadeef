import Analysis
import Benchmarks
import Media
import Metrics
import Tensor
@_exported import Records
@_exported import SampleMatching

/// Everything that the store keeps about a run before its first video, as plain values.
///
/// The place of a field says whether it can make two plans different runs. The plan's hash is computed from `hashed` alone,
/// so the other three parts can change without starting a new run. The stored JSON is one flat object of all four parts.
public struct RunPlan: Sendable, Hashable, Codable {
    package var hashed: Hashed
    package var inputs = Inputs()
    package var findings = Findings()
    package var invocation: Invocation

    /// The samples, models and metrics, and everything else that distinguishes one run from another.
    ///
    /// `digest()` says which details of each field count.
    package struct Hashed: Sendable, Hashable, Codable {
        package var testSet: TestSetReference
        package var selection: [String]
        package var variants: [Variant]
        package var seeds: [UInt64]
        /// The videos that deleted checkpoints lack. The run does not have them.
        package var omittedVideos: [VideoAddress]?
        package var metrics: [MetricInfo]
        package var weights: String
        package var encoding: String
        package var arithmetic: String
        /// The arithmetic of the metrics' networks, if it is not `arithmetic`.
        var metricArithmetic: String?
        package var reference: PlannedReference?
        /// How reference clips are cut from the samples' own videos. Plans with other references have none.
        package var cuts: CutRules?
        /// The part of the input images that metrics read, by the position of the variant. Without it, they read whole images.
        package var imageWindows: [ImageWindow?]?
        /// Which frames are scored, if that differs from the defaults.
        package var frames: PlannedFrames?
        /// Hash of the inputs that single videos have instead of their sample's, if any video does.
        package var ownInputsHash: String?
        /// Set if the run stops when its comparisons are decided. It then uses only some of `selection`.
        package var stopping: StoppingRule?
        /// How the report is made, if that differs from the defaults. Only its margins count, and only with `stopping`, because
        /// they decide when the run stops.
        package var reportSettings: ReportSettings?
        /// The numbers of files. The hash depends only on whether this is nil; see `isDatasetLikeFolder`.
        package var files: FileCounts?

        private enum CodingKeys: String, CodingKey {
            case testSet = "suite", selection, variants, seeds, omittedVideos, metrics, weights, encoding,
                arithmetic,
                metricArithmetic, reference, cuts, imageWindows, frames, ownInputsHash, stopping,
                reportSettings,
                files
        }
    }

    /// Where the samples and custom programs get their inputs. Videos and scores have these inputs in their own keys.
    package struct Inputs: Sendable, Hashable, Codable {
        package var promptSource: String?
        /// Why samples have no prompt although there is a file of prompts, by sample.
        package var promptIssues: [String: String]?
        /// The manifest's column `group`, by sample.
        package var declaredGroups: [String: String]?
        /// Camera movements that only the path of one of a sample's videos asks for: the store keeps samples without paths.
        var movementsInPaths: [String: CameraMovement]?
        package var realClips: [String: String]?
        /// Why videos have no real clip; see `VideoPairs.gaps`.
        var clipGaps: [String: [String: [String]]]?
        /// The custom models and metrics.
        package var programs: [PlannedProgram]?
        /// The metrics that were carried over from other commands, by id.
        package var earlierColumns: [String: EarlierColumn]?
    }

    /// The results of planning that are shown to the user and in the report.
    package struct Findings: Sendable, Hashable, Codable {
        package var prescribed: TestSetProtocol?
        package var notes: [Note] = []
        /// It is nil in older plans, which do not record the factors of all variants.
        package var hasRecordedFactors: Bool?
        /// Positions of the variants with videos that do not start from their input images.
        package var wrongStarts: [Int]?
        /// The samples of those videos, by the same positions.
        package var misnamedSamples: [Int: [String]]?
        /// Positions of the variants that squeeze their input images; see `SqueezeSurvey`.
        package var squeezingVariants: [Int]?
        /// How finished videos keep their pixels, by the position of their variant.
        package var pixelStorage: [Int: PixelStorage]?
        /// The formats of videos before a protocol converted them, by `PlannedFrames.Address.key`.
        var originals: [String: OriginalFormat]?
        /// True if some videos of the reference set state no frame rate.
        package var isReferenceRateUnknown: Bool?
        /// The adjustments to the default metrics. It is nil if the user or a dataset has chosen the metrics.
        package var defaultMetrics: DefaultMetrics?
        /// The note that names the metrics that were left out, with the reasons.
        package var omittedMetrics: String?
        /// The names of the metrics that `--protocol common` would make impossible, for the advice to use it.
        package var metricsLostToCommon: [String]?
        /// Ids of the distribution metrics that are left out because the run may stop early.
        package var omittedSetMetrics: [String]?

        /// The facts that change the meaning of scores.
        package var facts: [ScoreFact] { notes.facts }
    }

    /// How the run was asked for, so that it can be repeated.
    package struct Invocation: Sendable, Hashable, Codable {
        /// The command line as reports and views show it.
        package var command: String
        /// The parsed command. It is nil for a run that a program has started without naming a command.
        package var request: RecordedCommand?
        package var directory: String?
        /// The text of a sweep's plan file when the command was given.
        package var planText: String?
        /// The values in that file that may be paths.
        package var planValues: [String]?
        /// The folder of the report below that of the store, if a sweep has one for each test set.
        package var reportFolder: String?
        /// The number of test sets in that sweep, for advice before the run. It is not stored, because the experiment lists them.
        var testSetCount = 1

        private enum CodingKeys: String, CodingKey {
            case command, request, directory, planText, planValues, reportFolder
        }
    }

    package init(
        testSet: TestSetReference, selection: [String], variants: [Variant], seeds: [UInt64],
        metrics: [MetricInfo], weights: String, encoding: String, arithmetic: String,
        scoringArithmetic: String? = nil, promptSource: String? = nil, command: RecordedCommand?,
        directory: String? = nil,
        reference: PlannedReference? = nil, prescribed: TestSetProtocol? = nil, files: FileCounts? = nil
    ) {
        hashed = Hashed(
            testSet: testSet, selection: selection, variants: variants, seeds: seeds, metrics: metrics,
            weights: weights, encoding: encoding, arithmetic: arithmetic,
            metricArithmetic: scoringArithmetic == arithmetic ? nil : scoringArithmetic, reference: reference,
            files: files)
        hashed.complete()
        invocation = Invocation(
            command: command?.text ?? "", request: command, directory: directory)
        inputs.promptSource = promptSource
        findings.prescribed = prescribed
    }

    init(
        _ configuration: RunConfiguration, _ testSet: TestSetReference, _ samples: [Sample],
        _ planned: [PlannedVariant],
        _ metrics: [MetricInfo], weights: String
    ) {
        let hasFullSizeModel = planned.contains(where: \.isFullSize)
        let generating = configuration.compute.generating(isFullSize: hasFullSizeModel).arithmeticLabel
        let variants = planned.map { source in
            var variant = source.variant
            let variantArithmetic = configuration.compute.generating(isFullSize: source.isFullSize)
                .arithmeticLabel
            if variant.kind == .generated, variantArithmetic != generating {
                variant.arithmetic = variantArithmetic
            }
            return variant
        }
        let makesVideos = variants.contains { $0.kind != .imported }
        let scoring = configuration.compute.scoring.arithmeticLabel
        self.init(
            testSet: testSet, selection: samples.map(\.id), variants: variants,
            seeds: makesVideos ? configuration.seeds : [0],
            metrics: metrics, weights: weights,
            encoding: makesVideos ? configuration.encoding.label : "as found",
            arithmetic: makesVideos ? generating : scoring, scoringArithmetic: scoring,
            promptSource: samples.lazy.compactMap(\.promptSource).first, command: configuration.request,
            directory: configuration.directory)

        hashed.omittedVideos =
            planned.enumerated().flatMap { index, source in
                source.omittedVideos.map {
                    VideoAddress(variantIndex: index, sample: $0.sample, seed: $0.seed)
                }
            }.unlessEmpty
        invocation.planText = configuration.planText
        invocation.planValues = configuration.planValues
        invocation.reportFolder = configuration.reportFolder
        invocation.testSetCount = configuration.testSetCount
        if configuration.reportSettings != ReportSettings() {
            hashed.reportSettings = configuration.reportSettings
        }
        let issues = samples.compactMap { sample in sample.promptIssue.map { (sample.id, $0) } }
        inputs.promptIssues = Dictionary(issues) { first, _ in first }.unlessEmpty
    }
}
