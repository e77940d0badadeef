import Analysis
import Benchmarks
import Files
import Foundation
import Media
import Metrics
import Planning
import Statistics
import Store
import StoredWork

/// A run as it is read from the database, with its samples, videos and scores. Reports are made from it.
///
/// A run is the part of an experiment for one test set. The initialiser loads its rows, and `content()` assembles them into a
/// `ReportContent`, with help from the extensions in the files `StoredRun+….swift`. A “set” is all videos of one variant, for
/// which a distribution metric such as FVD has one value. A score is “carried over” if an earlier run computed it.
package struct StoredRun {
    package let store: Store
    package let record: RunRecord
    package var plan: RunPlan
    /// The run's status in its folder's last experiment. It is nil if the run is not part of that experiment.
    package private(set) var status: TestSetStatus?
    /// The number of test sets in its experiment. Statistical tests are corrected for that many test sets.
    package var testSetCount: Int
    /// The last experiment that has the run.
    let experiment: ExperimentRecord?
    /// The ids that the plan itself gives its variants. A report of several runs may rename them.
    let plannedIDs: [String]
    /// The `Variant.modelParts` of each variant, which every score names and which are slow to derive.
    let modelParts: [ModelParts?]
    let machine: MachineDescription
    /// A cached copy of `reference`, which every score names and which is slow to derive from the paths.
    private(set) var referenceOfScores = ""
    /// The samples, including the prompts, images and labels that were used for scores carried over from other runs.
    var samples: [SampleRecord]
    package private(set) var runVideos: [RunVideo]
    package var scores: [Int64: [ScoreRecord]]
    /// The program versions and CPU kernels that computed the results.
    var engines: [EngineRecord]
    var sets: [(score: SetScore, details: SetDetails)]
    var setFailures: [SetFailure]
    /// The samples as the run itself was given them, without carried-over inputs. This tells which inputs they lack.
    var samplesByID: [String: SampleRecord]
    /// Maps a sample's name in a report of several runs to its name in this run. Only renamed samples have an entry.
    private(set) var ownNames: [String: String] = [:]
    /// The imported arrays and folders of frames whose frame rate nobody has stated.
    private(set) var videosWithAssumedRate: Set<Int64> = []
    /// The rates that the files state, where an option or a manifest has replaced them.
    private(set) var replacedRates: [Int64: Double] = [:]
    /// What inspection has found in videos and input images, such as black bars or blank frames, by their content hash.
    /// Files without any finding have no entry.
    let pictureFindings: [String: PictureFindings]
    /// The SHA-256 of each file that was inspected, whether or not anything was found.
    let inspectedFiles: Set<String>
    /// By the position of the variant.
    private(set) var compressions: [Int: VariantCompression] = [:]

    /// The reference clips. It is nil unless a metric of the run has read clips of the samples' own videos.
    private(set) var referenceClips: ClipTable?
    /// How the reference videos were cut, by the position of the variant. Variants with uncut references have no entry.
    private(set) var cutsOfVariants: [Int: ClipCut] = [:]

    /// A score may have parts, which are named lists of further values. This is the only one that is loaded with the scores.
    /// The others, such as per-frame values, are read when they are needed.
    static let loadedPart = CameraMotionMetric.displacementsPart

    /// Reads a run, with the status that it has in the database's last experiment.
    package init(store: Store, run: Int64) throws {
        try self.init(store: store, run: run, status: store.lastExperiment()?.status(of: run))
    }

    /// Reads a run. `status` is nil for a run that is not shown as part of its folder's last experiment.
    ///
    /// - Throws: `StoreError.noSuchRun`, `RunnerError.damagedPlan`.
    package init(store: Store, run: Int64, status: TestSetStatus?) throws {
        self.status = status
        self.store = store
        record = try store.run(run)
        experiment = try store.experiment(with: run)
        testSetCount = experiment?.testSets.count ?? 1
        do {
            plan = try RunPlan(stored: record.plan)
            machine = try CanonicalJSON.value(MachineDescription.self, record.machine)
        } catch {
            throw RunnerError.damagedPlan(run: run, found: error.readableDescription)
        }
        plannedIDs = plan.variants.map(\.id)
        modelParts = plan.variants.map(\.modelParts)
        samples = try store.samples(run: run)
        samplesByID = Dictionary(samples.map { ($0.id, $0) }) { first, _ in first }
        runVideos = try store.videos(run: run)
        scores = try store.scores(
            run: run, terms: plan.metrics.reduce(into: [:]) { $0[$1.id] = $1.terms }, part: Self.loadedPart)
        engines = try store.engines(run: run)
        sets = try store.setScores(run: run).map {
            ($0, try CanonicalJSON.value(SetDetails.self, $0.details))
        }
        setFailures = try store.setFailures(run: run)
        pictureFindings = try StoredFindings(store: store).pictures()
        inspectedFiles = try store.inspectedFiles()
        referenceOfScores = reference
        applyScoredFrameRates()
        videosWithAssumedRate = Set(runVideos.filter(hasAssumedRate).map(\.id))
        compressions = readCompressions()
        try findReferenceClips()
        showInputsOfEarlierColumns()
    }

    /// Gives each video the frame rate that it was scored with, so that previews and studies play it at that rate.
    private mutating func applyScoredFrameRates() {
        for index in runVideos.indices {
            let selection = plan.frameSelection(of: runVideos[index])
            runVideos[index].file = runVideos[index].file?.corrected(by: selection.timing)
            if let rate = selection.rate {
                replacedRates[runVideos[index].id] = runVideos[index].file?.framesPerSecond
                runVideos[index].file?.framesPerSecond = rate
            } else if runVideos[index].file?.framesPerSecond == 0 {
                // Earlier versions of `import-scores` stored no rate for arrays and folders of frames.
                runVideos[index].file?.framesPerSecond = plan.testSet.settings.framesPerSecond
            }
        }
    }

    /// Copies into `samples` the prompts, images and labels with which carried-over scores were computed. An earlier column is a
    /// metric with such scores; only migrated databases have any.
    private mutating func showInputsOfEarlierColumns() {
        for column in plan.metrics.compactMap({ plan.inputs.earlierColumns?[$0.id] }) {
            for index in samples.indices {
                guard let inputs = column.inputs[samples[index].id] else { continue }
                samples[index].sample.prompt = inputs.prompt ?? samples[index].prompt
                samples[index].imageHash = inputs.image ?? samples[index].imageHash
                samples[index].sample.scene = inputs.scene ?? samples[index].scene
                if !inputs.objects.isEmpty { samples[index].sample.objects = inputs.objects }
            }
        }
    }

    private mutating func findReferenceClips() throws {
        guard let clips = try ClipTable(plan, videos: runVideos, store: store) else { return }
        referenceClips = clips
        plan.reference?.title = clips.title
        for (variantIndex, model) in clips.models.enumerated() where !model.isUncut {
            cutsOfVariants[variantIndex] = model.cut
        }
    }

    private func hasAssumedRate(_ video: RunVideo) -> Bool {
        guard let file = video.file, plan.variants[video.variantIndex].kind == .imported,
            plan.frameSelection(of: video).rate == nil
        else { return false }
        return !MediaPath(store.absolute(file.path)).canStateFrameRate
    }

    /// Replaces the run's samples with those of a report of several runs, and renames the samples of its videos.
    ///
    /// - Parameters:
    ///   - all: the samples of that report.
    ///   - names: the name in that report of each of the run's own samples.
    mutating func take(_ all: [SampleRecord], names: [String]) {
        let ownSamplesByNewName = Dictionary(zip(names, samples)) { first, _ in first }
        let newNamesByID = Dictionary(zip(samples.map(\.id), names)) { first, _ in first }
        ownNames = ownSamplesByNewName.filter { $0 != $1.id }.mapValues(\.id)
        for index in runVideos.indices {
            runVideos[index].sample = newNamesByID[runVideos[index].sample] ?? runVideos[index].sample
        }
        // Samples that only other runs have get absent videos, like the samples that one of several folders lacks.
        let absent = all.filter { ownSamplesByNewName[$0.id] == nil }.flatMap(absentVideos)
        runVideos += absent
        samples = all
        // The run keeps its own inputs of a sample, but takes the category from the report.
        let known = all.map { shared in
            var sample = ownSamplesByNewName[shared.id].flatMap { samplesByID[$0.id] } ?? shared
            sample.sample.category = shared.category
            return (shared.id, sample)
        }
        samplesByID = Dictionary(known) { first, _ in first }
    }

    /// Returns an absent video of a sample for each variant and seed. A variant without seeds has one video, numbered 0.
    private func absentVideos(of sample: SampleRecord) -> [RunVideo] {
        plan.variants.enumerated().flatMap { index, variant in
            (variant.seeds.isEmpty ? [0] : variant.seeds).map { seed in
                RunVideo(
                    absent: sample.id, variantIndex: index, seed: seed.stored,
                    cause: .noVideo(variantID: variant.id, number: seed.stored))
            }
        }
    }

    /// Drops the videos of all other variants, so that a comparison of two does not take longer among many.
    ///
    /// - Parameter names: what users call the variants. If one is unknown, nothing is dropped.
    package mutating func keepVideos(of names: [String]) {
        let shownVariants = FactorGuess(rows).variants.inOrderOfTables
        let ids = names.compactMap { shownVariants.called($0)?.id }
        guard ids.count == names.count else { return }
        runVideos.removeAll { !ids.contains(plan.variants[$0.variantIndex].id) }
        let videos = Set(runVideos.map(\.id))
        scores = scores.filter { videos.contains($0.key) }
    }

    /// Forgets the files that were overwritten with other videos after scoring, so that no page or export shows the wrong video.
    ///
    /// - Returns: what to tell the user; nil if there are none.
    mutating func forgetOverwrittenFiles() throws -> String? {
        let overwritten = try OverwrittenVideos(among: runVideos, of: plan, in: store)
        let videos = Set(overwritten.videos.map(\.id))
        for index in runVideos.indices where videos.contains(runVideos[index].id) {
            runVideos[index].file = nil
        }
        if !videos.isEmpty, try store.isSuperseded(run: record.id) {
            return
                "\(CountText.text(videos.count, "video")) of \(experimentName) cannot be shown: they were deleted, and a later "
                + "run generated them again with other bytes"
        }
        return overwritten.warning(consequence: "cannot be shown until the experiment's command is repeated")
    }

    /// The report, without new pictures of videos.
    ///
    /// - Parameters:
    ///   - withPublished: whether every published table with a metric of the run stands beside its numbers.
    ///   - pictures: those that lie beside the report already.
    package func report(withPublished: Bool = false, pictures: [ReportContent.Picture] = []) throws -> Report
    {
        try Report(try content(pictures: pictures, withPublished: withPublished, withPeople: true))
    }

    /// The report of some of its variants, given by their positions.
    package func report(of variantIndices: Set<Int>, withPublished: Bool) throws -> Report {
        let ids = Set(variantIndices.map { plan.variants[$0].id })
        var part = self
        part.runVideos.removeAll { !variantIndices.contains($0.variantIndex) }
        part.sets.removeAll { !variantIndices.contains($0.score.variantIndex) }
        part.setFailures.removeAll { !variantIndices.contains($0.variantIndex) }

        var content = try part.content(withPublished: withPublished)
        content.variants.removeAll { !ids.contains($0.id) }
        content.costs.removeAll { !ids.contains($0.variantID) }
        return try Report(content)
    }

    /// The sets of videos that its distribution metrics were computed on.
    var videoSets: VideoSets { VideoSets(store, plan, samples, runVideos, scores) }

    /// Returns the content of the run's report, with distribution metrics that are comparable between its models.
    ///
    /// - Parameters:
    ///   - pictures: image files that lie beside the report.
    ///   - withPublished: whether every published table with a metric of the run stands beside its numbers.
    ///   - withPeople: whether the answers of a study of the run are evaluated, which only reports need.
    package func content(
        pictures: [ReportContent.Picture] = [], withPublished: Bool = false, withPeople: Bool = false
    ) throws -> ReportContent {
        var content = try ownContent(pictures: pictures, withPublished: withPublished).sharingSets(of: [self])
        if withPeople { content.people = try Self.people([self], in: content) }
        return content
    }

    /// Returns the content with each model's distribution metrics over all its own videos, as they are stored.
    package func ownContent(pictures: [ReportContent.Picture] = [], withPublished: Bool = false) throws
        -> ReportContent
    {
        let areAllImported = plan.variants.allSatisfy { $0.kind == .imported }
        let equalVideoNotes = areAllImported && plan.files != nil ? try equalVideos : []
        var content = ReportContent(
            title: testSet.title, testSet: testSet, variants: rows,
            metrics: plan.metrics.map(info),
            scores: runVideos.expected.flatMap { scores(of: $0, withConditions: true) },
            setValues: setValues, setGaps: setGaps, reference: plan.hashed.requestedReference?.title,
            costs: try costs, scoringStages: try scoringStages,
            published: published(all: withPublished), pictures: pictures, failures: failures,
            provenance: provenance, files: files(furtherNotes: equalVideoNotes.texts)
        )
        content.provenance.machine += try packageText
        let grouping = SampleGrouping(self)
        content.sampleGroups = grouping.groups
        content.groupingNotes = grouping.notes.texts
        content.add(try notes() + factsOfFiles() + equalVideoNotes)
        content.scriptWarnings = (plan.inputs.programs ?? []).flatMap { $0.scriptWarnings ?? [] }.uniqued()
        content.hasRecordedFactors = plan.findings.hasRecordedFactors == true
        content.stopping = plan.hashed.stopping
        content.sequences = sequences
        content.timelines = try timelines()
        content.curves = content.curvesOfTimelines
        try addClipValues(to: &content)
        content.referenceHash = hashOfReferenceClips
        content.referenceCuts = [referenceClips?.summary].compactMap(\.self)
        content.hasOtherReferences = plan.reference?.paths != nil && plan.hashed.cuts == nil
        content.videoForms = videoForms
        content.networks = networkTitles
        content.storedVideos = storedVideos
        content.projectFolders = plan.projectFolders(in: store)
        content.crops = automaticCrops
        content.chosenCategories = plan.testSet.chosenCategories ?? []
        content.mainMetrics = mainMetrics
        content.addedDefaults = plan.findings.defaultMetrics?.added ?? []
        content.leftOutDefaults = plan.findings.defaultMetrics?.leftOut ?? []
        content.omissions = [plan.findings.omittedMetrics, plan.stoppingNote].compactMap(\.self)
        if let only = experiment?.testSets, only.count == 1 { content.paperTable = only[0].paperTable }
        content.margins = plan.hashed.reportSettings?.margins
        content.allowed = plan.hashed.reportSettings?.allowed
        return content
    }
}

extension StoredRun {
    /// The scores of all videos, without the conditions that tests need. That is much quicker than a report.
    package var plainScores: [ReportContent.Score] {
        runVideos.expected.flatMap { scores(of: $0, withConditions: false) }
    }

    /// Returns the scores of a video, with a reason for each missing one. A distribution metric has no scores of single videos.
    private func scores(of video: RunVideo, withConditions: Bool) -> [ReportContent.Score] {
        let key = key(video)
        return plan.metrics.compactMap { metric in
            let found = scores[video.id]?.first { $0.metric == metric.id }
            guard metric.unavailable == nil, let score = found, score.status == .finished else {
                return gap(in: metric, of: video, found)
            }
            guard metric.describesSets != true else { return nil }
            // A rate is a fraction of trials, and `terms` counts them. If the metric does not record that, each video is one
            // trial.
            let defaultTerms: Int? = metric.isRate == true ? 1 : nil
            let terms = metric.terms == nil ? defaultTerms : score.terms
            var result = ReportContent.Score(
                video: key, metric: metric.id, value: score.value, terms: terms)
            if withConditions { result.conditions = conditions(of: metric, video) }
            // A custom metric may have a part of the same name with another meaning.
            if metric.program == nil, let file = video.file {
                let reduced = frameSelection(of: video).reduction?.result
                result.movements = CameraMotionMetric.movements(
                    score.parts, height: reduced?.height ?? file.height, width: reduced?.width ?? file.width)
            }
            return result
        }
    }

    /// Returns the entry for a missing score, with its status and the reason.
    private func gap(in metric: MetricInfo, of video: RunVideo, _ score: ScoreRecord?) -> ReportContent.Score
    {
        let (status, reason): (ReportContent.Status, Reason?) =
            if let unavailable = metric.unavailable {
                (.unavailable, .other(unavailable.reason))
            } else if let score {
                (score.status == .failed ? .failed : .skipped, score.cause)
            } else if video.isAbsent {
                (.skipped, .noVideo(variantID: plan.variants[video.variantIndex].id, number: video.seed))
            } else if let lack = lack(of: metric, on: video) {
                (.skipped, lack)
            } else if metric.carriedFrom != nil {
                (.skipped, .unscored(metric: metric.id))
            } else if [.running, .interrupted].contains(record.state), video.status != .failed {
                (.skipped, .plain(.pending))
            } else if record.state == .partial, video.status == .planned {
                // Another shard makes this video.
                (.skipped, .plain(.pending))
            } else {
                (.failed, video.cause ?? .plain(.unfinished))
            }
        return .init(video: key(video), metric: metric.id, status: status, cause: reason)
    }

    private var setValues: [ReportContent.SetValue] {
        sets.map { score, details in
            let seeds = plan.variants[score.variantIndex].seeds.count
            var value = details.result.withoutOutdatedEstimates(seeds: seeds)
            if value.parts?.isEmpty == true { value.parts = nil }
            value.blocks = value.blocks ?? []
            var result = ReportContent.SetValue(
                variantID: plan.variants[score.variantIndex].id, metric: score.metric, value,
                pairing: details.pairing)
            if let metric = plan.metrics.first(where: { $0.id == score.metric }) {
                result.conditions = conditions(ofSet: metric, variantIndex: score.variantIndex)
            }
            return result
        }
    }

    private var setGaps: [ReportContent.SetGap] {
        setFailures.map {
            ReportContent.SetGap(
                variantID: plan.variants[$0.variantIndex].id, metric: $0.metric, isFailure: !$0.isOmission,
                cause: $0.cause)
        }
    }

    private var failures: [ReportContent.Failure] {
        runVideos.flatMap { video -> [ReportContent.Failure] in
            let key = key(video)
            if video.isAbsent { return [] }
            if video.status == .failed {
                let stage = plan.variants[video.variantIndex].kind == .imported ? "decode" : "generate"
                return [.init(video: key, stage: stage, cause: video.cause ?? "")]
            }
            return (scores[video.id] ?? []).filter { $0.status == .failed }
                .map { .init(video: key, stage: $0.metric, cause: $0.cause ?? "") }
        }
    }

    /// The SHA-256 of each finished video.
    package var videoHashes: [ReportContent.VideoKey: String] {
        Dictionary(runVideos.compactMap { video in video.file.map { (key(video), $0.sha256) } }) { first, _ in
            first
        }
    }

    /// The first seed of a variant's videos.
    func seed(of variantIndex: Int) -> Int { plan.variants[variantIndex].seeds.first?.stored ?? 0 }

    package func key(_ video: RunVideo) -> ReportContent.VideoKey {
        plan.key(of: video, category: samplesByID[video.sample]?.category ?? "")
    }

    /// Returns the seed or number of a video, or nil if its variant has no seeds, as with one supplied video for each sample.
    func seed(_ video: RunVideo) -> UInt64? {
        plan.variants[video.variantIndex].seeds.isEmpty ? nil : video.planSeed
    }

    /// Returns why a video has no value of a metric, if its sample lacks an input that the metric needs.
    package func lack(of metric: MetricInfo, on video: RunVideo) -> Reason? {
        samplesByID[video.sample].flatMap { plan.lack(of: metric, on: $0, video: video) }
    }
}
