import Benchmarks
import Checkpoints
import Downloads
import Files
import Foundation
import Generators
import Metrics
import Planning
import StoredWork

/// The published weights that runs need and that are not on this machine.
///
/// `--weights` may list several sources, such as `official,small`. A later source is a fallback: it supplies a network as long
/// as the official file is missing. A generator's file without a fallback is required, and the command fails without it. A
/// metric's missing file only costs that metric.
package struct NeededWeights: Sendable {
    /// A missing file, and what it is needed for.
    private struct Need: Sendable {
        var file: OfficialFile
        /// The ids of the metrics that need it. It is empty if only a generator does, and for a list of prompts.
        var metrics: [String]
        /// Whether a generator cannot work without it.
        var isRequired = false
        /// Whether it has a generator's network, which a later source in a list of weights supplies until it is downloaded.
        var hasFallback = false
        /// False if the file is used only together with all other weights of its model.
        var isUsefulAlone = false
    }

    private var needs: [Need] = []
    private let locator: WeightLocator
    /// Whether `--weights` alone would leave the generator's weights as they are.
    private var namesGeneratorWeights = false
    /// Whether the run is an ablation. The small model does not depend on components, so it is not suggested then.
    private var isAblation = false

    /// Collects the missing weights of the metrics and generators of some runs.
    ///
    /// - Throws: `RunnerError.unknown` for metrics that do not exist.
    package init(
        of configurations: [RunConfiguration], testSetRegistry: TestSetRegistry,
        locator: WeightLocator = .standard
    ) throws {
        self.locator = locator
        namesGeneratorWeights = configurations.contains { configuration in
            configuration.generatorWeights != nil
                || configuration.settings.contains { $0.name == VariantSetting.weights }
        }
        isAblation = configurations.contains { $0.ablations != nil }
        for configuration in configurations {
            guard testSetRegistry.ids.contains(configuration.task.testSet) else { continue }
            let definition = try testSetRegistry.definition(configuration.task.testSet)
            let weights = configuration.weights ?? definition.weights.rawValue
            if configuration.task.isGenerating { addGenerators(of: configuration, weights: weights) }
            try addMetrics(of: configuration, on: definition)
        }
    }

    /// Collects the missing weights of one generator.
    ///
    /// - Parameter weights: as in `WeightChoice`; only `official` ones are downloaded.
    package init(
        generator id: String, weights: String, options: GeneratorOptionValues = [:],
        locator: WeightLocator = .standard
    ) {
        self.locator = locator
        add(
            id, weights: weights,
            beside: OtherWeights(named: [], common: .official, trainings: ResumedTrainings([])),
            options: options)
    }

    /// The published lists of prompts that runs name. No plan can be made without them.
    package init(promptsOf configurations: [RunConfiguration], locator: WeightLocator) {
        self.locator = locator
        for configuration in configurations {
            guard case .score(_, let prompts?, _) = configuration.task,
                let file = OfficialFile.prompts(prompts)
            else { continue }
            add(file, for: nil, weights: .official)
        }
    }

    /// Joins the missing weights of several runs, with each file once.
    package init(joining parts: [NeededWeights], locator: WeightLocator = .standard) {
        self.locator = locator
        namesGeneratorWeights = parts.contains(where: \.namesGeneratorWeights)
        isAblation = parts.contains(where: \.isAblation)
        needs = parts.flatMap(\.needs).grouped(by: \.file.id).map { group in
            Need(
                file: group[0].file, metrics: group.flatMap(\.metrics).uniqued(),
                isRequired: group.contains(where: \.isRequired),
                hasFallback: group.contains(where: \.hasFallback),
                isUsefulAlone: group.contains(where: \.isUsefulAlone))
        }
    }

    /// The files of generators.
    package var ofGenerators: Self {
        var part = self
        part.needs.removeAll { !$0.metrics.isEmpty }
        return part
    }

    /// The same files for a plan whose generators have been opened without them.
    package var asOptional: Self {
        var part = self
        for index in needs.indices { part.needs[index].isRequired = false }
        return part
    }

    /// The files of generators, and those of the metrics that a plan would compute with them.
    package func used(by resolved: ResolvedPlan) -> Self {
        let plan = resolved.plan
        // In a list of weights a later source stands in for a missing file, so the metric is not unavailable.
        let hasFallback = WeightChoice(plan.weights).sources.count > 1
        let lacking = plan.metrics.filter { metric in
            if metric.unavailable != nil { return true }
            return hasFallback && resolved.samples.contains { plan.lack(of: metric, on: $0) == nil }
        }.map(\.id)
        var part = self
        part.needs = needs.compactMap { need in
            var used = need
            used.metrics = need.metrics.filter(lacking.contains)
            return need.metrics.isEmpty || !used.metrics.isEmpty ? used : nil
        }
        return part
    }

    package var files: [OfficialFile] { needs.map(\.file) }

    package var bytes: Int { files.reduce(0) { $0 + ($1.downloadSize ?? 0) } }

    package var isEmpty: Bool { needs.isEmpty }

    /// Whether the download changes the model, as from the small to the official one with `official,small`.
    package var replacesFallbackModel: Bool { needs.contains(where: \.hasFallback) }

    /// Whether any of the files is there by now.
    package var hasArrivals: Bool { needs.contains { locator.officialFile(for: $0.file) != nil } }

    /// Adds the files of each generator, for every choice of weights and first frames that its variants have.
    ///
    /// - Parameter weights: those of the variants that name none.
    private mutating func addGenerators(of configuration: RunConfiguration, weights: String) {
        let settings = SettingResolver(configuration)
        for generator in configuration.generators {
            for options in settings.firstFrameOptions(of: generator) {
                for choice in settings.weights(of: generator, otherwise: weights) {
                    add(
                        generator.original?.id ?? generator.id, weights: choice,
                        beside: settings.otherWeights(of: generator, before: weights), options: options)
                }
            }
        }
    }

    /// Adds the files of every metric that the run may compute. `used(by:)` narrows them down once there is a plan.
    private mutating func addMetrics(of configuration: RunConfiguration, on definition: TestSetDefinition)
        throws
    {
        let weights = WeightChoice(configuration.metricWeights(on: definition))
        guard weights.includesOfficial else { return }
        let main = configuration.addsMainMetrics ? MetricInfo.usualIDs : []
        let defaults = main + definition.metrics + (definition.imageMetrics ?? [])
        let names = (configuration.usesDefaultMetrics ? defaults : []) + configuration.chosenMetrics
        for id in names.flatMap(MetricRegistry.ids) {
            for file in try OfficialFile.files(forMetrics: id) { add(file, for: id, weights: weights) }
        }
    }

    /// Adds the missing official files of a generator. Networks without published weights add none.
    private mutating func add(
        _ generator: String, weights: String, beside others: OtherWeights, options: GeneratorOptionValues
    ) {
        // Weights that cannot be used need nothing. Planning reports them.
        let models = try? GeneratorRegistry.models(
            of: generator,
            weights: GeneratorRegistry.completing(
                WeightChoice(weights), of: generator, with: others, locator: locator
            ).sources,
            options: options)
        for model in models ?? [] where model.weights.includesOfficial { add(model) }
    }

    /// Adds the missing official files of one model, and marks which of them are required and which have a fallback.
    private mutating func add(_ needed: NeededModel) {
        let sourcesToday = (try? locator.sources(of: needed.networks, in: needed.weights)) ?? []
        // Downloading is useless if the model has a network without a published file, and no source supplies that network
        // except the demo's, which does not fit the official ones.
        let cannotRun = zip(needed.networks, sourcesToday).contains { network, source in
            (try? OfficialFile.file(for: network)) == nil && (source == .official || source == .demo)
        }
        guard !cannotRun else { return }
        // The built-in models replace a whole model, whichever of its networks is missing.
        let isUsefulAlone = !sourcesToday.contains(.demo)

        for network in needed.networks {
            guard let file = try? OfficialFile.file(for: network) else { continue }
            // A file may be published in a collection, such as the networks and configuration files of one model.
            let collection = OfficialFile.all.filter {
                $0 == file || ($0.collection != nil && $0.collection == file.collection)
            }
            for part in collection {
                guard let index = add(part, for: nil, weights: needed.weights) else { continue }
                if isUsefulAlone { needs[index].isUsefulAlone = true }
                if part == file, locator.hasAlternative(for: network, in: needed.weights) {
                    needs[index].hasFallback = true
                }
            }

            var required = locator.hasAlternative(for: network, in: needed.weights) ? [] : [file]
            // Only a whole official model is opened by its configuration files. A tokenizer is built in.
            if needed.weights == .official,
                collection.flatMap(\.networks).allSatisfy(needed.networks.contains)
            {
                required = collection.filter { !$0.location.contains("/tokenizer/") }
            }
            for index in needs.indices where required.contains(needs[index].file) {
                needs[index].isRequired = true
            }
        }
    }

    /// Returns the file's index in `needs`; nil if it is present or would not be used.
    @discardableResult
    private mutating func add(_ file: OfficialFile, for metric: String?, weights: WeightChoice) -> Int? {
        guard locator.officialFile(for: file) == nil, locator.wouldUse(file, for: weights) else { return nil }
        let position = needs.firstIndex { $0.file == file }
        if position == nil { needs.append(Need(file: file, metrics: [])) }
        let index = position ?? needs.count - 1
        if let metric, !needs[index].metrics.contains(metric) {
            needs[index].metrics.append(metric)
            needs[index].isUsefulAlone = true
        }
        return index
    }

    /// Ids of the metrics that need any of the files.
    package var metrics: [String] { needs.flatMap(\.metrics).uniqued() }

    package var command: String {
        let models = needs.filter(\.metrics.isEmpty).map(\.file.fetchName).uniqued()
        let words = models + (metrics.isEmpty ? [] : ["--metrics", metrics.joined(separator: ",")])
        return "i2vbench weights fetch " + words.joined(separator: " ")
    }

    /// A text such as `5 files, 1.2 GB`.
    package var summary: String {
        let size = (files.allSatisfy { $0.firstDownload.size != nil } ? "" : "about ") + ByteText.text(bytes)
        return "\(CountText.text(needs.count, "file")), \(size)"
    }

    /// A line for each licence, with the weights that it covers: `clip_vit_b32, viclip: MIT`.
    package var licences: [String] {
        files.grouped(by: \.licence).sorted { $0[0].licence < $1[0].licence }.map { group in
            "\(group.map(\.fetchName).uniqued().joined(separator: ", ")): \(group[0].licence)"
        }
    }

    /// Downloads the missing files. If a metric's file is unavailable or arrives with wrong contents, only that metric is lost.
    /// For a generator's file that ends the run, so those are downloaded first.
    ///
    /// - Parameters:
    ///   - settings: servers and limits; nil for those of the environment, which may disable downloads.
    ///   - observer: is told of the stage `download`, whose units are files, and of every file's progress.
    ///   - interruption: ends the download, which resumes next time.
    /// - Throws: `DownloadError` for settings, full disks and the files of generators, `CancellationError`.
    package func download(
        settings: DownloadSettings? = nil, observer: any RunObserver = SilentObserver(),
        interruption: Interruption = Interruption()
    ) throws {
        guard !isEmpty else { return }
        let settings =
            try settings
            ?? DownloadSettings(environment: ProcessInfo.processInfo.environment, hub: locator.hub)
        guard settings.offlineVariable == nil else {
            if needs.contains(where: \.isRequired) {
                observer.report(.routine("the model's weights are missing. \(demoAdvice)"))
            }
            return
        }
        observer.begin(.download, total: needs.count, done: 0)
        defer { observer.end(.download) }
        let servers = ServerWatch()
        func fetcher(_ report: @escaping (DownloadEvent) -> Void) -> WeightFetcher {
            WeightFetcher(
                locator: locator, settings: settings, servers: servers,
                isCancelled: { interruption.isRequested || Task.isCancelled }, report: report)
        }
        try fetcher { _ in }.survey(needs.map(\.file)) { hosts in
            observer.note("waiting for a response from \(hosts.joined(separator: ", "))")
        }
        var failedAttempts: [DownloadError.Attempt] = []
        var isAnnounced = false
        // The models that use their fallback after a failed download. Their other files are skipped unless useful alone.
        var incompleteModels: Set<String> = []
        let ordered = needs.filter(\.isRequired) + needs.filter { !$0.isRequired }
        for (index, need) in ordered.enumerated() {
            guard need.isUsefulAlone || !incompleteModels.contains(need.file.fetchName) else { continue }
            // A source that fails is worth a line only if another one works. Otherwise one line names all that is missing.
            var failures: [DownloadEvent] = []
            var fetcher = fetcher { event in
                if case .failed = event { return failures.append(event) }
                if case .started = event, !isAnnounced {
                    isAnnounced = true
                    announce(to: observer)
                }
                observer.download(need.file, event)
            }
            fetcher.reportHashing = { observer.step(.download, unit: need.file.id, step: $0, of: $1) }
            do {
                let fetched = try fetcher.fetch(need.file)
                for failure in failures { observer.download(need.file, failure) }
                for warning in fetched.warnings { observer.report(.warning(warning)) }
                observer.advance(.download, done: index + 1)
            } catch let error as DownloadError {
                failedAttempts += try doWithout(need, after: error, telling: observer)
                if need.hasFallback { incompleteModels.insert(need.file.fetchName) }
            }
        }
        for refusal in failedAttempts.filter(\.isRefusedByProxy).map(\.reason).uniqued() {
            observer.note(refusal)
        }
    }

    /// Returns the attempts that brought no file.
    ///
    /// - Throws: `DownloadError` if the command cannot continue without the file, or if the next download would fail too.
    private func doWithout(_ need: Need, after error: DownloadError, telling observer: any RunObserver) throws
        -> [DownloadError.Attempt]
    {
        switch error {
        case .unavailable(_, let attempts, _):
            if need.isRequired {
                guard !attempts.contains(where: \.isOutage) else { throw error }
                throw DownloadError.unavailable(
                    id: need.file.id, attempts: attempts, advice: adviceWithoutGenerator)
            }
            explainMissing(need, after: attempts, to: observer)
            return attempts
        case .wrongContent, .unreadable:
            guard !need.isRequired else { throw error }
            observer.report(.warning("this command continues without \(need.file.id). \(error)"))
            return []
        default: throw error
        }
    }

    /// Says what the command does without a file. The metrics that it skips are named later, in one line.
    private func explainMissing(
        _ need: Need, after attempts: [DownloadError.Attempt], to observer: any RunObserver
    ) {
        for attempt in attempts { observer.detail("\(need.file.id): \(attempt.source): \(attempt.reason)") }
        if let outage = attempts.first(where: \.isOutage) {
            observer.report(
                .warning(
                    "the download of \(need.file.id) broke off (\(outage.reason)), so this command continues "
                        + "without it. \(DownloadError.adviceAfterOutage)"))
        }
        if need.hasFallback {
            observer.report(
                .routine(
                    "\(need.file.id) could not be downloaded, so the next source in the list of weights is used"
                ))
        }
    }

    /// Says what is downloaded, and under which licences, before the first byte arrives.
    private func announce(to observer: any RunObserver) {
        let metricNames = metrics.count > 3 ? "\(metrics.count) metrics" : metrics.joined(separator: ", ")
        let purpose = metrics.isEmpty ? "the model" : metricNames
        let subject = files == [.vbenchPrompts] ? "VBench's list of prompts" : "weights for \(purpose)"
        observer.note("downloading \(subject): \(summary) (--offline skips this)")
        for line in licences { observer.note("  licence of \(line)") }
    }

    private var demoAdvice: String {
        if isAblation { return "To try an ablation without a download, run `i2vbench ablate demo-56`." }
        return
            "To try the built-in model instead, use --model small\(namesGeneratorWeights ? " and name no weights for it" : "")."
    }

    private var adviceWithoutGenerator: String {
        """
        The model needs this file. \(demoAdvice)
        On a machine with internet access, run `\(command)` and `i2vbench weights export FOLDER`. Then copy that folder \
        here and run `i2vbench weights import FOLDER`, or serve it as a mirror and set I2VBENCH_MIRROR to its address.
        """
    }
}

extension OfficialFile {
    /// The published files that metrics need, each once.
    ///
    /// - Parameter list: ids with commas; one may stand for all its variants, `all` for every metric.
    /// - Throws: `RunnerError.unknown` with the nearest names.
    package static func files(forMetrics list: String) throws -> [OfficialFile] {
        var networks: [String] = []
        let known = MetricRegistry.all.map(\.descriptor)
        for name in list.split(separator: ",").map(String.init) {
            let named = MetricRegistry.ids(named: name)
            let chosen = known.filter { named.contains($0.id) }
            guard !chosen.isEmpty else {
                throw RunnerError.unknownName(kind: "metric", name, MetricRegistry.suggestedNames)
            }
            networks += ExtractorRegistry.networks(of: chosen.flatMap(\.allFeatures))
        }
        return try networks.map { try file(for: $0) }.uniqued()
    }
}
