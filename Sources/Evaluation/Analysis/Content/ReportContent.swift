import Files

@_exported import Records
import Statistics

/// Everything a report says, as plain values. Means, intervals and tables are computed from it, so each number can be
/// traced to its videos.
///
/// A variant is a model with its settings, and a sample is one test case of the test set. A per-video metric has a `Score` for
/// each video. A distribution metric, or set metric, such as FVD has one `SetValue` for all videos of a variant. A note is a
/// sentence for the reader, and its *fact* (`ScoreFact`) says which variants and metrics it affects.
public struct ReportContent: Sendable, Codable, Equatable {
    public var title: String
    package var testSet: TestSet
    /// The compared variants, in table order.
    package var variants: [Variant]
    /// The metrics, in table order.
    public var metrics: [MetricInfo]
    /// One value for each video and metric, in any order.
    public var scores: [Score]
    /// The values of distribution metrics, one per variant and metric.
    public var setValues: [SetValue]
    /// The reasons why values of distribution metrics are missing.
    public var setGaps: [SetGap]
    /// Numbers of files found, used and left out; nil for test sets with their own files.
    public var files: [Files]?
    /// Description of the reference set.
    public var reference: String?
    /// Hash of the reference set's contents.
    public var referenceHash: String?
    /// Per-frame values, such as the similarity of each frame to the input image.
    public var curves: [Curve]
    /// Events and per-frame values of the videos. `report.json` has only what follows from them.
    package var timelines: [Timeline] = []
    /// Generation costs, at most one per variant.
    public var costs: [Cost]
    /// Scoring time by stage, over all videos.
    public var scoringStages: [Timing]
    /// Published tables to show beside these numbers; nil for none.
    public var published: PublishedResults?
    /// Image files beside the report.
    public var pictures: [Picture]
    /// Videos that could not be generated or read.
    public var failures: [Failure]
    /// Notes about conditions that affect the numbers, such as HDR videos without tone mapping.
    public var notes: [String]
    /// The warnings of custom models and metrics in their own words. Only the terminal and the results folder's JSON have them.
    package var scriptWarnings: [String] = []
    public var provenance: Provenance
    /// The runs behind a report of several; nil for a single run.
    public var sources: [Source]?
    /// A blind study of the videos; nil for none.
    public var people: People?
    /// The largest differences that count as equivalent; nil for the automatic ones.
    package var margins: Margins?
    /// The differences other than quality, such as the frame rate, in spite of which the user wants verdicts; nil for none.
    package var allowed: Allowances?
    /// The defects that the videos are checked for.
    package var defects = ConditionDifference.Kind.knownDefects
    /// Ids of the metrics that the first page shows if there are many; empty for the usual ones.
    package var mainMetrics: [String] = []
    /// Ids of the default metrics that scripts for version 0.5.0 do not expect; empty if the metrics were chosen. They neither
    /// decide whether a regression check passes, nor keep experiments from being merged into one report.
    package var addedDefaults: [String] = []
    /// Ids of the default metrics that a note names as left out.
    package var leftOutDefaults: [String] = []
    /// Says which default metrics were left out, and why.
    package var omissions: [String] = []
    /// The categories to which the test set was limited; empty for all.
    package var chosenCategories: [String] = []
    /// Ids of the distribution metrics that have no value for `chosenCategories` alone.
    var metricsOutsideSubset: [String] = []
    /// Whether the costs were measured on more categories than `chosenCategories`.
    package var hasTimesOfWholeSet = false
    /// The lengths and sizes of the stored videos, such as `16 frames of 256×256`; empty if none was generated.
    package var videoForms: [String] = []
    /// The names of the networks that compute each metric, such as `DINO ViT-B/16`, by metric id.
    package var networks: [String: [String]] = [:]
    /// How the samples' own videos were cut to reference clips; empty for other references.
    package var referenceCuts: [String] = []
    /// The variants and metrics that are affected by notes, including the notes of `files`. `add(_:)` fills this and `notes`.
    package internal(set) var facts: [ScoreFact] = []
    /// Whether the references were given apart from the test set.
    package var hasOtherReferences = false
    /// The video files, by variant id.
    package var storedVideos: [String: [StoredVideo]] = [:]
    /// The videos from which `--crop auto` has removed bars; nil for none.
    package var crops: [Crop]?
    /// The group of each sample that shares its source with others. Intervals and tests keep a group together.
    package var sampleGroups: [String: String] = [:]
    /// The notes that say how samples were grouped, or why they were not.
    package var groupingNotes: [String] = []
    /// The stopping rule, or nil unless the run stops when its comparisons are decided.
    package var stopping: StoppingRule?
    /// The columns that come from runs that stopped early.
    package var sequences: [Column: SampleSequence] = [:]
    /// Whether the variants already carry their factors. If not, `FactorGuess` reads them from the names. That is needed for
    /// runs of earlier versions, for joined runs, and for content that a program has put together.
    package var hasRecordedFactors = false
    /// The table of the ConsistI2V paper that it fills, if it is the only test set of its experiment.
    package var paperTable: Int?
    /// The folders in which its commands were given, as far as they are known.
    package var projectFolders: [String] = []

    // The keys are part of `report.json`, so they keep their names when a property is renamed.
    private enum CodingKeys: String, CodingKey {
        case stopping
        case title, testSet = "suite", variants, metrics, scores, setValues, setGaps, files, reference,
            referenceHash,
            curves, costs, scoringStages, published, pictures, failures, notes, provenance,
            sources, people, margins, allowed, crops
    }

    package init(
        title: String, testSet: TestSet, variants: [Variant], metrics: [MetricInfo], scores: [Score],
        setValues: [SetValue] = [], setGaps: [SetGap] = [], reference: String? = nil,
        curves: [Curve] = [], costs: [Cost] = [], scoringStages: [Timing] = [],
        published: PublishedResults? = nil, pictures: [Picture] = [], failures: [Failure] = [],
        notes: [String] = [], provenance: Provenance, files: [Files]? = nil
    ) {
        self.files = files
        self.title = title
        self.testSet = testSet
        self.variants = variants
        self.metrics = metrics
        self.scores = scores
        self.setValues = setValues
        self.setGaps = setGaps
        self.reference = reference
        self.curves = curves
        self.costs = costs
        self.scoringStages = scoringStages
        self.published = published
        self.pictures = pictures
        self.failures = failures
        self.notes = notes
        self.provenance = provenance
    }
}

extension ReportContent {
    /// The notes with what they affect. Those that a program has put into `notes` count as routine.
    package var typedNotes: [Note] { [Note](texts: notes, facts: facts) }

    /// The only way in which this package adds notes, so that each says what it affects.
    package mutating func add(_ added: [Note]) {
        let ofFiles = Set((files ?? []).flatMap(\.notes))
        notes = (notes + added.texts.filter { !ofFiles.contains($0) }).uniqued()
        facts = (facts + added.facts).uniqued()
    }

    /// Replaces the notes with those of several runs. A fact about all variants of one run is limited to those variants.
    mutating func takeNotes(of contents: [ReportContent]) {
        notes = contents.flatMap(\.notes).uniqued()
        scriptWarnings = contents.flatMap(\.scriptWarnings).uniqued()
        facts = contents.flatMap { content in
            content.facts.map { fact in
                var fact = fact
                if fact.variants.isEmpty { fact.variants = content.variants.map(\.id) }
                return fact
            }
        }.uniqued()
    }

    /// The facts about stand-in models and demo networks. They are derived from the weights, so older results without notes
    /// have them.
    package var standInFacts: [ScoreFact] {
        let toyMetrics = metrics.filter { $0.weights == .demo && $0.unavailable == nil }.map(\.id)
        guard !toyMetrics.isEmpty, !DemoTestSets.ids.contains(testSet.id) else {
            return variants.standInFacts
        }
        return variants.standInFacts + [ScoreFact(.toyNetworks, metrics: toyMetrics)]
    }

    /// The number of samples in the whole test set, if `--limit` or `--skip` has chosen some of them.
    package var samplesBeforeLimit: Int? {
        for fact in facts {
            if case .subset(let samples, let total) = fact.kind, samples == testSet.samples { return total }
        }
        return nil
    }
}

extension ReportContent {
    /// The state of one metric for one video.
    public enum Status: String, Sendable, Codable, CaseIterable { case scored, skipped, failed, unavailable }

    /// Identifies one video by sample, variant and seed.
    public struct VideoKey: Sendable, Codable, Hashable, Comparable {
        public var sample: String
        public var category: String
        /// Id of the variant.
        package var variantID: String
        /// The seed, or nil for a finished video that has none.
        public var seed: UInt64?

        private enum CodingKeys: String, CodingKey {
            case sample, category, variantID = "variant", seed
        }

        package init(sample: String, category: String, variantID: String, seed: UInt64? = nil) {
            self.sample = sample
            self.category = category
            self.variantID = variantID
            self.seed = seed
        }

        /// `cat (seed 3)`
        package var name: String { sample + (seed.map { " (seed \($0))" } ?? "") }

        public static func < (one: VideoKey, other: VideoKey) -> Bool {
            if one.variantID != other.variantID { return one.variantID < other.variantID }
            if one.sample != other.sample { return one.sample < other.sample }
            if one.category != other.category { return one.category < other.category }
            return (one.seed ?? 0) < (other.seed ?? 0)
        }
    }

    package struct ScoreAddress: Hashable {
        package var video: VideoKey
        package var metric: String

        package init(video: VideoKey, metric: String) {
            self.video = video
            self.metric = metric
        }
    }

    /// The value of one metric for one video, or why it is missing.
    public struct Score: Sendable, Codable, Equatable {
        public var video: VideoKey
        /// Id of the metric.
        public var metric: String
        public var status: Status
        /// Unscaled; present exactly when the status is `scored`.
        public var value: Double?
        /// Why there is no value.
        public var cause: Reason?
        /// Terms that the value is the mean of, where their number matters: trials of a rate, pairs of frames.
        public var terms: Int?
        /// The camera's movements in the video, where that is what the metric looks for.
        package var movements: [CameraMovement]?
        /// The values of the clips that the value is the mean of, for VBench-Long's metrics.
        package var clips: [Double]?
        /// The conditions under which the score was computed. They are not written to result files.
        package var conditions = ScoreConditions()

        package var address: ScoreAddress { ScoreAddress(video: video, metric: metric) }

        private enum CodingKeys: String, CodingKey {
            case video, metric, status, value, cause = "reason", terms, movements, clips
        }

        package init(
            video: VideoKey, metric: String, status: Status = .scored, value: Double? = nil,
            reason: String? = nil, terms: Int? = nil
        ) {
            self.terms = terms
            self.video = video
            self.metric = metric
            (self.status, self.value, cause) = (status, value, reason.map(Reason.other))
        }

        package init(video: VideoKey, metric: String, status: Status, cause: Reason?) {
            self.video = video
            self.metric = metric
            self.status = status
            self.cause = cause
        }
    }

    /// The value of a set metric for one variant, such as an FVD.
    @dynamicMemberLookup
    public struct SetValue: Sendable, Equatable {
        package typealias Point = Statistics.SetValue.Point

        /// Id of the variant.
        package var variantID: String
        /// Id of the metric.
        public var metric: String
        /// The unscaled value with its uncertainty.
        public var result: Statistics.SetValue
        /// A key for pairing. Values with the same key come from the same samples, seeds and reference, block by block.
        public var pairing: String?
        /// The conditions under which the value was computed. They are not written to result files.
        package var conditions = ScoreConditions()
        /// The per-sample scores on which the value is tested. They are nil for small sets and for metrics that have none, and
        /// are not written to result files.
        package var sampleScores: SampleScores?
        /// Whether some of its samples are related, which `blocks` ignore.
        var hasRelatedSamples = false

        package init(
            variantID: String, metric: String, _ result: Statistics.SetValue, pairing: String? = nil
        ) {
            self.variantID = variantID
            self.metric = metric
            self.result = result
            self.pairing = pairing
        }

        /// The value without each block of videos; empty where it was not computed so.
        package var blocks: [BlockValues] {
            get { result.blocks ?? [] }
            set { result.blocks = newValue }
        }

        public subscript<Value>(dynamicMember field: WritableKeyPath<Statistics.SetValue, Value>) -> Value {
            get { result[keyPath: field] }
            set { result[keyPath: field] = newValue }
        }
    }

    /// Why a variant has no value in a set metric.
    public struct SetGap: Sendable, Codable, Hashable {
        package var variantID: String
        public var metric: String
        /// Whether something went wrong; otherwise there is nothing to compare with.
        public var isFailure: Bool
        public var cause: Reason

        private enum CodingKeys: String, CodingKey {
            case variantID = "variant", metric, isFailure, cause = "reason"
        }

        package init(variantID: String, metric: String, isFailure: Bool, cause: Reason) {
            self.variantID = variantID
            self.metric = metric
            self.isFailure = isFailure
            self.cause = cause
        }
    }
}

/// In files, the fields of `result` are listed at the same level as the other fields.
extension ReportContent.SetValue: Codable {
    private enum CodingKeys: String, CodingKey { case variantID = "variant", metric, pairing }

    public init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: CodingKeys.self)
        self.init(
            variantID: try fields.decode(String.self, forKey: .variantID),
            metric: try fields.decode(String.self, forKey: .metric), try Statistics.SetValue(from: decoder),
            pairing: try fields.decodeIfPresent(String.self, forKey: .pairing))
    }

    public func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(variantID, forKey: .variantID)
        try fields.encode(metric, forKey: .metric)
        try fields.encodeIfPresent(pairing, forKey: .pairing)
        try result.encode(to: encoder)
    }
}

extension ReportContent {
    package func title(of variantID: String) -> String {
        variants.first { $0.id == variantID }?.title ?? variantID
    }

    package func set(_ variantID: String, _ metric: String) -> SetValue? {
        setValues.first { $0.variantID == variantID && $0.metric == metric }
    }

    /// The samples that have at least one value, by variant id.
    var scoredSamples: [String: Set<String>] {
        scores.reduce(into: [:]) { samples, score in
            if score.value != nil { samples[score.video.variantID, default: []].insert(score.video.sample) }
        }
    }

    /// The run that has a variant's values of a metric; nil where no single run has them.
    package func source(of variant: Variant, _ metric: MetricInfo) -> Source? {
        guard let sources else {
            return provenance.reference.map {
                Source(
                    run: $0, title: variant.title, variantID: variant.id, metrics: [metric.id],
                    experiment: provenance.experiment)
            }
        }
        return sources.first { $0.variantID == variant.id && $0.metrics.contains(metric.id) }
    }

    /// The runs behind the report, as commands name them.
    package var runs: [String] {
        (sources?.map(\.shownName) ?? [provenance.shownName].compactMap(\.self)).uniqued()
    }

    /// All failures, each listed once.
    public var allFailures: [Failure] {
        // The stage of a failure is either the id of a metric, or a step such as generating, which fails the video in all
        // metrics.
        let metricIDs = Set(metrics.map(\.id))
        let whollyFailedVideos = Set(failures.filter { !metricIDs.contains($0.stage) }.map(\.video))
        let listed = Set(failures.map { ScoreAddress(video: $0.video, metric: $0.stage) })
        return failures
            + scores.filter { score in
                score.status == .failed && !whollyFailedVideos.contains(score.video)
                    && !listed.contains(score.address)
            }.map {
                Failure(video: $0.video, stage: $0.metric, cause: $0.cause ?? "no reason given")
            }
    }
}

extension ReportContent {
    /// False for a run that saves work by stopping early or with a faster sampler. It is never shown beside published numbers.
    package var followsPublishedProtocols: Bool {
        stopping == nil && !variants.contains(where: \.hasFastSampler)
    }

    package var variantNames: [(name: String, id: String)] { variants.names }

    package func variant(called name: String) -> Variant? { variants.called(name) }
}

extension Variant {
    /// Whether ConsistI2V ran with another sampler than its paper's.
    package var hasFastSampler: Bool { paperRow != nil && generator?.settings["sampler"] != nil }
}

extension [Variant] {
    /// The names by which a user can refer to the variants, with their ids. In order of precedence, they are full and short
    /// titles, ids, numbers from 1, and folder names. Each name occurs once.
    fileprivate var names: [(name: String, id: String)] {
        let variants = self
        let indices = variants.indices
        let short = variants.withShortTitles
        let names: [(String?, Int)] =
            indices.flatMap { [(variants[$0].title, $0), (short[$0].title, $0)] }
            + indices.map { (variants[$0].id, $0) } + indices.map { ("\($0 + 1)", $0) }
            + indices.map { (variants[$0].folderName, $0) }
        return names.compactMap { name, index in name.map { (name: $0, id: variants[index].id) } }
            .uniqued(by: \.name)
    }

    /// Variants are ordered by their levels. A stated baseline without levels comes first.
    package var inOrderOfTables: [Variant] {
        var ordered = inOrderOfLevels(\.self)
        if let index = ordered.firstIndex(where: {
            $0.isBaseline == true && $0.model == nil && $0.paperRow == nil
        }) {
            ordered.insert(ordered.remove(at: index), at: 0)
        }
        return ordered
    }

    package func called(_ name: String) -> Variant? {
        names.first { $0.name == name }.flatMap { found in first { $0.id == found.id } }
    }

    /// The names that tables show. Variants of an ablation are called by what they lack, `w/o FrameInit` beside `ConsistI2V`,
    /// a control is labelled, and a built-in model has its own name.
    package var withShortTitles: [Variant] { withLabels.map(\.withShownTitle) }

    /// The variants with the short titles of ablations and controls. Built-in models keep their stored names.
    var withLabels: [Variant] {
        let variants = withoutConstantLevels
        let full = variants.filter { $0.ablation == Ablation() }
        return variants.map { variant in
            var short = variant
            if variant.isControl == true, !variant.title.hasSuffix(" (control)") {
                short.title += " (control)"
            }
            // Only if there is one full model is it clear what `w/o FrameInit` refers to. Only the standard title is shortened.
            if full.count == 1, let row = variant.ablation, let label = row.label,
                variant.title == row.title(of: full[0].title)
            {
                short.title = label
            }
            return short
        }
    }
}
