import Benchmarks
import Checkpoints
import Files
import Foundation
import Generators
import Hashing
import Media
import Metrics
import Reports
import Store
import Tensor

/// Turns a configuration into a plan: suite, samples, systems, metrics and weights.
public struct PlanResolver: Sendable {
    let suites: SuiteRegistry
    let locator: WeightLocator
    let programs: ExternalPrograms
    let store: String?
    var programSources: ExternalPrograms.Sources
    /// Networks of an earlier plan with the same weights, which may be loaded.
    var networks: FeatureExtractors?
    /// Takes the place of a missing dataset in a dry run.
    var outline: DatasetOutline?
    /// The results folder that `store` belongs to.
    var folder: ResultFolder?
    /// Whether random weights take the place of the generators' official ones, which are still to be downloaded.
    var hasStandInGenerators = false

    /// - Parameters:
    ///   - programs: those of the user's that have been asked already what they are.
    ///   - store: path of the store that remembers a video on which the program crashes while its first frame is cut out;
    ///     nil where nothing may be written.
    public init(
        suites: SuiteRegistry, locator: WeightLocator, programs: ExternalPrograms = ExternalPrograms(),
        store: String? = nil
    ) {
        (self.suites, self.locator, self.programs, self.store) = (suites, locator, programs, store)
        programSources = .init(stores: [store].compactMap(\.self))
    }

    /// - Throws: `RunnerError.unknown` with the nearest names, `SuiteError`, `GeneratorError` and
    ///   `CheckpointError` for files that are there and cannot be used. A metric without weights is no error: the
    ///   plan says why it is unavailable.
    public func resolve(_ configuration: RunConfiguration) throws -> ResolvedPlan {
        try Limits.check(configuration)
        let suite = try suite(configuration)
        try Limits.checkPrompts(of: suite)
        let chosen = try selection(configuration, in: suite)
        let (samples, metrics) = (chosen.samples, chosen.metrics)
        let weights = configuration.weights ?? suite.definition.weights.rawValue
        var answers =
            try suite.finished.map { try finishedAnswers($0, configuration, suite) }
            ?? madeAnswers(to: samples, configuration, suite, weights: weights)
        try Limits.checkVideos(
            samples: samples.count, answers.systems.map(\.system), seeds: configuration.seeds.count)
        let features = networks ?? FeatureExtractors(WeightChoice(weights), locator: locator)
        var columns = try metrics.map { try Self.column($0, features) }
        let members = try chosen.places.map { place in
            let input = answers.firstFrame.map { InputImage(of: place.sample, in: suite, read: $0) }
            if let input { for system in answers.systems { try system.check(input, of: place.sample) } }
            return try SampleRecord(place.sample, position: place.position, suite: suite, input: input)
        }
        var reference = try reference(configuration, answers.systems, suite, samples)
        let described = try RunPlan.SuiteReference(suite, answers.settings, metrics: columns.map(\.id))
        var frames = try FramePlanner(
            configuration, answers.systems, members, in: suite, settings: answers.settings,
            referenceClips: reference.clips, makeDecoder: guardedDecoder)
        var cutPlanner = CutPlanner(configuration, suite, frames)
        let matching = suite.finished.map { _ in ClipMatching(reference.clips, in: suite, configuration) }
        var ownVideos = try cutPlanner.plan(answers, samples, given: reference.clips, matching)
        if suite.definition.source != .procedural,
            let position = answers.systems.firstIndex(where: { $0.system.kind == .reference })
        {
            let column = try RealClipColumn(
                ownVideos, systems: answers.systems, suiteHash: described.hash, frames)
            answers.systems[position] = column.system
            answers.designNotes.append(column.note)
            ownVideos?.cuts.rules[position] = column.rule
            frames.select(column.selection, forSystem: position)
        }
        if let ownVideos {
            reference.take(ownVideos.files, of: samples)
        } else {
            try reference.requireOneStride(frames.frames, for: metrics)
        }
        try reference.require(for: metrics)
        let matchClips = { @Sendable [clips = reference.clips, ownVideos, frames] in
            try RealClips(
                clips, matching, own: ownVideos, for: samples, in: suite, hash: described.hash, configuration,
                frames)
        }
        let realClips = metrics.contains { $0.descriptor.inputs.contains(.realClip) } ? try matchClips() : nil
        realClips?.mark(&columns)
        var plan = RunPlan(
            configuration, described, samples, answers.systems.map(\.system), columns, weights: weights)
        plan.prescribed = answers.settings == suite.protocolSettings ? nil : suite.protocolSettings
        plan.suite.nameData(of: configuration.task)
        if !configuration.categories.isEmpty {
            plan.suite.chosenCategories = configuration.categories.uniqued()
        }
        plan.files = suite.files
        plan.files?.select(suite.finished?.videos(of: samples).count ?? samples.count)
        for note in chosen.notes + (realClips?.notes ?? []) { plan.files?.note(note) }
        if let found = suite.finished {
            let checked = try check(
                found, of: samples, metrics: columns, clips: realClips == nil ? nil : matching, configuration)
            if checked.refutesSeeds, configuration.input.guessesSeeds {
                var corrected = configuration
                corrected.input.guessesSeeds = false
                return try resolve(corrected)
            }
            plan.take(checked)
            answers.table = checked.table
            for index in answers.systems.indices {
                answers.systems[index].importWarning = checked.warnings[plan.folderName(of: index)]
            }
        }
        let warnings =
            try datasetWarnings(of: suite, about: samples) + answers.systems.compactMap(\.importWarning)
        plan.datasetWarnings = warnings.isEmpty ? nil : warnings
        let wrongStarts = answers.systems.indices.filter { answers.systems[$0].importWarning != nil }
        plan.wrongStarts = wrongStarts.isEmpty ? nil : wrongStarts
        plan.designNotes = answers.designNotes
        plan.notices = try versionNotices(for: suite) + answers.designNotes
        plan.cuts = ownVideos?.cuts
        frames.complete(&plan, reference: &reference.source, pairNotes: realClips?.alignment.notes ?? [])
        let referenceClips = try ReferenceClips(plan, planner: frames)
        if let referenceClips { reference.cut(to: referenceClips) }
        plan.reference = reference.planned
        (plan.realClips, plan.clipGaps) = (realClips?.contents, realClips?.gaps)
        var resolved = ResolvedPlan(
            plan: plan, suite: suite, members: members, sources: answers.systems,
            metrics: zip(metrics, columns).filter { $1.unavailable == nil }.map(\.0),
            features: features, encoding: configuration.encoding, reference: reference.source)
        resolved.settingWarnings = (answers.variants?.warnings ?? []) + resolved.programWarnings
        plan.programs = resolved.plannedPrograms
        for option in answers.variants?.unusedOptions ?? [] { plan.removeFromCommand(option) }
        resolved.clipWarnings = referenceClips?.warnings ?? []
        resolved.videoTable = answers.table
        resolved.realClips = realClips
        resolved.matchClips = matchClips
        resolved.areMetricsChosen = configuration.metrics != nil
        if case .score(_, let prompts, let images) = configuration.task {
            resolved.excludesImages = images == VideoSet.noImages
            plan.promptsFile = prompts.flatMap(WatchedFile.init(asItIs:))
        }
        PlannedInputs(resolved).describeOwnInputs(in: &plan)
        plan.waiveWeights(unusedBy: members, asked: configuration.metrics ?? [])
        resolved.plan = plan
        try chosen.stopping?.complete(&resolved)
        return resolved
    }

    /// Who answers the samples.
    struct Answers {
        var systems: [PlannedSystem]
        /// With those that the command has not selected.
        var allSystems: [PlannedSystem]
        /// The form of videos that are made; else the suite's.
        var settings: SuiteProtocol
        /// Reads the image that a sample's videos are made from; nil where they are only scored.
        var firstFrame: ((Sample) throws -> RGBImage)?
        /// nil where the videos are only scored.
        var variants: VariantPlanner?
        var designNotes: [String]
        var table = VideoTable([])
    }

    private func finishedAnswers(_ found: VideoSet, _ configuration: RunConfiguration, _ suite: any Suite)
        throws -> Answers
    {
        let systems = zip(found.systems, found.table.models).map { system, rows in
            PlannedSystem(system, isPlain: found.isPlain, label: found.table.rows[rows[0]].label)
        }
        let design = try PlannedDesign(systems, configuration)
        return Answers(
            systems: try Self.narrowed(design.systems, to: configuration.onlySystems),
            allSystems: design.systems, settings: suite.protocolSettings, designNotes: design.notes)
    }

    private func suite(_ configuration: RunConfiguration) throws -> any Suite {
        if let outline { return outline }
        var suites = suites
        suites.inputOptions = configuration.input
        suites.inputOptions.checksFrames = true
        suites.inputOptions.match = configuration.match
        suites.inputOptions.references = configuration.reference
        suites.inputOptions.needsPrompts =
            configuration.task.isGenerating
            && configuration.generators.contains { $0.bundled?.descriptor.isControl != true }
        switch configuration.task {
        case .score(let videos, let prompts, let images):
            return try suites.systems(
                videos, prompts: locator.path(ofPrompts: prompts), images: images,
                categories: configuration.categories, by: configuration.match)
        case .generate(let id, let files):
            guard suites.ids.contains(id) else {
                throw RunnerError.unknownName(kind: "test set", id, suites.ids)
            }
            return try suites.suite(id, files: files, annotations: configuration.annotations)
        }
    }

    private func metrics(_ names: [String], timeLimit: Double) throws -> [any Metric] {
        var chosen: [any Metric] = []
        for name in names {
            // `fvd` stands for `fvd@i3d-tats` and `fvd@i3d-styleganv`, for example.
            var found = try MetricRegistry.ids(named: name).map(MetricRegistry.metric)
            if found.isEmpty, let judge = try programs.judge(name, timeLimit: timeLimit, programSources) {
                found = [judge]
            }
            guard !found.isEmpty else {
                throw RunnerError.unknownName(kind: "metric", name, MetricRegistry.names)
            }
            for metric in found {
                if let same = chosen.first(where: { $0.descriptor.id == metric.descriptor.id }) {
                    try (metric as? ExternalJudge)?.tell(from: same)
                } else {
                    chosen.append(metric)
                }
            }
        }
        return chosen
    }

    /// The metric as a column; without its weights, the reason and the remedy.
    private static func column(_ metric: any Metric, _ features: FeatureExtractors) throws -> MetricInfo {
        var column = metric.descriptor.info
        column.describesSets = metric is any SetMetric
        column.inputs = metric.descriptor.inputs.isEmpty ? nil : metric.descriptor.inputs
        do {
            column.components =
                try (metric as? ExternalJudge).map { [$0.component] }
                ?? features.weights(of: metric.descriptor)
        } catch let error as CheckpointError {
            guard var absence = error.absence else { throw error }
            absence.remedy = absence.remedy.replacing("\n", with: " ")
            column.unavailable = absence
        }
        return column
    }

    /// How the copy of a dataset differs from its release; empty for other suites.
    private func datasetWarnings(of suite: any Suite, about samples: [Sample]) throws -> [String] {
        guard let dataset = suite as? DatasetSuite else { return [] }
        let decoder = try guardedDecoder()
        return dataset.warnings(about: samples) { path in
            func read() throws -> MediaProperties { try suite.decoder.head(of: path).properties }
            return try decoder?.decode(path, content: FileHash.of(path), read) ?? read()
        }
    }

    /// After a suite's version was raised, the same command starts a new run. This says how to continue the old one.
    private func versionNotices(for suite: any Suite) throws -> [String] {
        guard suite.definition.clipStride != nil, let store, PathKind(at: store) != nil else { return [] }
        let versions = try Store(path: store).runs().map(\.suite).filter { $0.name == suite.id }.map(
            \.version)
        guard let earlier = versions.last, !versions.contains(suite.version) else { return [] }
        return [
            "the results folder has a run of \(suite.id) \(earlier), which keeps its protocol. This is a new run of "
                + "version \(suite.version); to continue the old one, add --suite-version \(suite.id)@\(earlier)"
        ]
    }

    /// nil where nothing may be written.
    func guardedDecoder() throws -> GuardedDecoder? {
        guard let store else { return nil }
        // A folder with a store but without its list of inputs would count as somebody else's.
        _ = try folder?.make()
        if !store.parentFolder.isEmpty { try RunnerError.makeFolder(store.parentFolder) }
        return try GuardedDecoder(storePath: store)
    }
}

extension PlanResolver {
    typealias Place = (position: Int, sample: Sample)

    /// The metrics and samples that were asked for.
    private struct Selection {
        var metrics: [any Metric]
        var places: [Place]
        /// What was decided about samples and input images.
        var notes: [String] = []
        var stopping: StoppingPlanner?

        var samples: [Sample] { places.map(\.sample) }
    }

    private func selection(_ configuration: RunConfiguration, in suite: any Suite) throws -> Selection {
        let usual = configuration.metrics ?? suite.definition.metrics
        let ofImages = configuration.metrics == nil ? suite.definition.imageMetrics ?? [] : []
        let all = try metrics(usual + ofImages, timeLimit: configuration.timeLimit)
        var chosen = Selection(metrics: all, places: try select(configuration, from: suite, for: all))
        if let skip = configuration.skip, skip > 0 {
            chosen.notes.append("--skip leaves out the samples that --limit \(skip) selects")
        }
        let isWhole =
            configuration.limit == nil && configuration.skip == nil && configuration.categories.isEmpty
        if isWhole, suite.finished != nil, chosen.places.count < suite.samples.count {
            chosen.notes.append(
                "the list of prompts assigns the other videos to dimensions that were not requested")
        }
        let (isGenerating, readsImages) = (
            configuration.task.isGenerating, all.contains(where: Self.readsInputImage)
        )
        if readsImages {
            chosen.notes += try settlePictures(of: &chosen.places, configuration.task, in: suite)
        }
        if !isGenerating, !ofImages.isEmpty, chosen.places.allSatisfy({ $0.sample.image == nil }) {
            chosen.metrics = try metrics(usual, timeLimit: configuration.timeLimit)
        }
        if isGenerating || readsImages { chosen.notes += Self.transparency(of: chosen.samples) }
        guard !configuration.untilDecided.isEmpty else { return chosen }
        let stopping = try StoppingPlanner(configuration.untilDecided, among: chosen.metrics) {
            try metrics([$0], timeLimit: configuration.timeLimit)
        }
        chosen.metrics = stopping.metrics
        chosen.stopping = stopping
        return chosen
    }

    /// The selected samples that at least one metric uses.
    private func select(
        _ configuration: RunConfiguration, from suite: any Suite, for metrics: [any Metric]
    ) throws -> [Place] {
        let names = suite.categoryCounts.map(\.name)
        if let odd = configuration.categories.first(where: { !names.contains($0) }) {
            throw RunnerError.unknownName(kind: RunnerError.category, odd, names)
        }
        let used = Set(
            names.filter { name in
                (configuration.categories.isEmpty || configuration.categories.contains(name))
                    && metrics.contains { suite.definition.computes($0.descriptor.id, on: name) }
            })
        if used.isEmpty, configuration.categories.isEmpty, let listed = suite.finished?.vbenchDimensions,
            !listed.isEmpty
        {
            throw SuiteError.unmatched(
                "the list of prompts assigns these videos only to the dimensions "
                    + "\(Set(listed.values.joined()).sorted().joined(separator: ", ")); choose one of them with --metrics, "
                    + "or remove the dimensions from the list")
        }
        var places: [Place] = suite.samples.enumerated().map { ($0, $1) }
        places.removeAll { !used.contains($0.sample.category) }
        let skip = configuration.skip ?? 0
        guard places.isEmpty || skip < places.count else {
            throw RunnerError.option(
                "--skip",
                expected: "fewer than the \(CountText.text(places.count, "sample")) of the test set",
                found: "\(skip)", advice: "No sample is left; add new ones to confirm a result.")
        }
        if configuration.limit != nil || skip > 0 {
            places = Self.spread(places, skip: skip, limit: configuration.limit ?? places.count)
        }
        guard !places.isEmpty else {
            throw RunnerError.noSamples(
                suite: suite.id,
                found: "\(CountText.text(suite.samples.count, "sample")) before --limit and --categories",
                categories: names)
        }
        return places
    }

    /// Takes one sample of every category, then a second of every category and so on, in the suite's order.
    private static func spread(_ places: [Place], skip: Int, limit: Int) -> [Place] {
        var taken: [String: Int] = [:]
        let ranked = places.map { place -> (round: Int, place: Place) in
            taken[place.sample.category, default: 0] += 1
            return (taken[place.sample.category] ?? 0, place)
        }
        return ranked.sorted { ($0.round, $0.place.position) < ($1.round, $1.place.position) }
            .dropFirst(skip).prefix(limit).map(\.place).sorted { $0.position < $1.position }
    }
}

extension Compute {
    /// Precision and device, which change the last digits of results, such as `fp32` or `fp16-cuda`; threads and kernel
    /// tiers do so only within rounding of sums.
    public var arithmeticLabel: String {
        precision.rawValue + (allowsWinograd ? "" : "-exact") + (device == .cpu ? "" : "-\(device.kind)")
    }

    /// The settings of the metrics' networks, which compute in Float32 on a device unless `TensorCores` lists them.
    var scoring: Compute {
        var compute = self
        if device != .cpu { compute.precision = .float32 }
        return compute
    }

    /// What the kernels of new results are recorded as.
    var kernels: String { device == .cpu ? "\(tier)" : device.kind }
}

extension Device {
    /// The name without the number: all GPUs of a machine compute alike.
    var kind: String { String(name.prefix { $0 != ":" }) }
}
