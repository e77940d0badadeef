import Analysis
import Files
import Foundation
import Planning
import Reports
import Statistics
import Store
import StoredWork
import Tensor

/// Repeats a run: the same command with another output folder.
package struct Reproduction: Sendable {
    package let run: Int64
    package let plan: RunPlan
    package let planHash: String
    package let store: Store
    private let project: ProjectFolder?
    private let isOfOtherVersion: Bool
    /// Reasons why numbers may differ, such as another program version or machine.
    package private(set) var notices: [String]
    /// The only metrics and the only variant to repeat; nil for all.
    package var metrics: [String]?
    package var row: String?

    package var storePath: String { URL(fileURLWithPath: store.path).standardizedFileURL.path }

    package init(
        store: Store, run: Int64, codeVersion: String = I2VBenchVersion.text,
        machine: MachineDescription = .current()
    ) throws {
        let record = try store.run(run)
        plan = try record.decodedPlan()
        (self.run, planHash) = (run, record.planHash)
        self.store = store
        project = ProjectFolder(of: plan, in: store)
        var notices: [String] = []
        if let project, let recorded = plan.directory, project.path != recorded {
            notices.append("the experiment was made in \(recorded), and is repeated in \(project.path)")
        }
        if let missing = ResultsBundle(of: store)?.missingInputs, !missing.isEmpty {
            notices.append(
                "these inputs did not travel with the bundle: \(missing.joined(separator: ", ")). "
                    + "Ask its sender for them, and put them into the working directory")
        }
        if plan.invocation.reportFolder != nil, plan.invocation.planText == nil {
            notices.append("that version did not record the plan file, so today's is used")
        }
        isOfOtherVersion = record.codeVersion != codeVersion
        if isOfOtherVersion {
            notices.append(
                "the experiment was made with version \(record.codeVersion), this is \(codeVersion)")
            if [plan.command, plan.invocation.planText].contains(where: {
                $0?.contains(#/--limit|--skip|limit:|skip:/#) == true
            }) {
                notices.append("its limit may select other samples today; --execute takes the recorded ones")
            }
        }
        let before = try? CanonicalJSON.value(MachineDescription.self, record.machine)
        if let before, before.processor != machine.processor {
            notices.append("the experiment was made on \(before.description), this is \(machine.description)")
        }
        if let libraries = before?.libraries,
            let note = LibraryVersions.differences(among: ["the experiment": libraries])
        {
            notices.append(note)
        }
        if plan.testSet.isSuperseded {
            notices.append(
                "the experiment is repeated with its own protocol, that of \(plan.testSet.id) \(plan.testSet.version)"
            )
        }
        if record.state != .finished {
            notices.append("the experiment is \(record.state.rawValue): missing results are not compared")
        }
        let carried = plan.metrics.filter { $0.carriedFrom != nil }.map(\.id)
        if !carried.isEmpty {
            notices.append(
                "results of other experiments are not repeated: \(carried.joined(separator: ", "))")
        }
        self.notices = notices
    }

    /// Repeats only some metrics of one variant.
    ///
    /// - Throws: `RunnerError.option` if the run's command has computed none of them.
    package mutating func select(_ ids: [String], of variant: String) throws {
        let chosen = plan.metrics.filter { ids.contains($0.id) }
        if let source = chosen.first?.carriedFrom, chosen.allSatisfy({ $0.carriedFrom != nil }) {
            throw RunnerError.option(
                "cell", expected: "a number that the experiment computed", found: "one of \(source)",
                advice: "Reproduce it there.")
        }
        metrics = chosen.filter { $0.carriedFrom == nil }.map(\.id)
        row = variant
    }

    /// The folder in which the command has to be given. It is nil if that is unknown.
    package var directory: String? { project?.path }

    /// The recorded command, with another results folder.
    ///
    /// - Parameters:
    ///   - folder: where the new run writes. The old run's database is left alone.
    ///   - home: the old run's folder, which may have been moved with the imported models in it.
    ///
    /// Throws: `RunnerError.option` for a run whose command was not noted.
    package func command(out folder: String, home: String) throws -> RecordedCommand {
        guard var command = plan.invocation.request?.mapValues({ project?.following($0) ?? $0 }) else {
            throw RunnerError.option(
                "run", expected: "an experiment started from the command line", found: plan.command,
                advice: "Those started by other programs record no command.")
        }
        let name = command.name
        command.remove("--dry-run", "--json", "--per-video", "--store")
        if name == "sweep", let file = command.operands.first,
            let copy = try planCopy(insteadOf: file, in: [home, folder])
        {
            command.set("--plan-copy", to: copy)
        }
        // The user's paper shows the latest results, and this may be an earlier plan.
        if name == "sweep", plan.invocation.planText?.contains(#/paper["']?\s*:/#) == true {
            command.options.append(.init("--no-paper"))
        }
        command.set("--out", to: folder)
        if plan.testSet.isSuperseded {
            command.set("--suite-version", to: "\(plan.testSet.id)@\(plan.testSet.version)")
        }
        // The default precision of full-size models may have changed since.
        let hasBundledModel = plan.variants.contains {
            $0.kind == .generated && $0.generator?.id != GeneratorIdentity.customID
                && $0.weights != nil
        }
        if isOfOtherVersion, hasBundledModel, plan.arithmetic == "fp32" {
            command.set("--precision", to: "fp32")
        }
        // The default precision of metrics depends on the version, and on the kind of processor.
        var defaults = Compute()
        defaults.choosePrecision(command.value(of: "--precision").flatMap(Precision.init))
        if let precision = plan.metricPrecision(unlike: defaults) {
            command.set("--metric-precision", to: precision.rawValue)
        }
        // A table is imported whole.
        if name == "import-scores" { return command }
        // Where a run has stopped depends on all its models, and on the metrics that it waited for.
        if let metrics {
            // Naming a default metric that no sample can have would be an error.
            let leftOut = plan.findings.defaultMetrics?.leftOut ?? []
            let computed = metrics.filter { !leftOut.contains($0) }
            let ids = (computed + (plan.hashed.stopping?.metrics ?? [])).uniqued()
            let names = ids.map { id in plan.metrics.first { $0.id == id }?.program ?? id }
            command.set("--metrics", to: names.joined(separator: ","))
        }
        // Features of scored videos would be taken from the run itself.
        if name == "score" {
            command.remove("--recompute")
            command.options.append(.init("--recompute"))
            return command
        }
        // A sweep has other names for the points of a stored grid.
        let canSelectRow = plan.hashed.stopping == nil && !plan.variants.contains(where: \.isGridPoint)
        if let row, canSelectRow, plan.variants.count(where: { $0.kind != .reference }) > 1 {
            command.set("--row", to: row)
        }
        if let models = command.value(of: "--model"), case let found = following(models, to: home),
            found != models
        {
            command.set("--model", to: found)
        }
        return command
    }

    /// Returns the path of a file with the recorded plan, or nil if the user's file still has that plan.
    ///
    /// `folders` are results folders. If none of them has a copy, one is written to the last.
    private func planCopy(insteadOf name: String, in folders: [String]) throws -> String? {
        guard let recorded = plan.invocation.planText else { return nil }
        let text = project?.following(recorded) ?? recorded
        func hasPlan(_ file: URL) -> Bool { (try? String(contentsOf: file, encoding: .utf8)) == text }
        let base = directory.map { URL(fileURLWithPath: $0, isDirectory: true) }
        if hasPlan(URL(fileURLWithPath: name, relativeTo: base)) { return nil }

        let copies = folders.map { ResultFiles.copy(ofPlan: text, in: URL(fileURLWithPath: $0)) }
        if let copy = copies.first(where: hasPlan) { return copy.path }
        let copy = copies[copies.count - 1]
        try Report.write(text, to: copy)
        return copy.path
    }

    /// The list of models, with the files of imported ones that have moved with the results folder.
    private func following(_ models: String, to home: String) -> String {
        let base = directory.map { URL(fileURLWithPath: $0, isDirectory: true) }
        return models.components(separatedBy: ",").map { model in
            let moved = "\(home)/systems/\(model.fileName)"
            let isGone = PathKind(at: URL(fileURLWithPath: model, relativeTo: base).path) == nil
            return isGone && model.hasSuffix(".json") && PathKind(at: moved) == .file ? moved : model
        }.joined(separator: ",")
    }
}

/// Compares a repeated run with the original, number by number.
public struct ReproductionCheck: Sendable, Codable, Equatable {
    /// A number that was not reproduced.
    public struct Difference: Sendable, Codable, Equatable {
        package var variantID: String
        public var metric: String
        /// The video's sample. It is nil for the value of a distribution metric.
        public var sample: String?
        public var seed: UInt64?
        public var expected: Double
        /// The value of the new run. It is nil if that run has none.
        public var found: Double?

        private enum CodingKeys: String, CodingKey {
            case variantID = "variant", metric, sample, seed, expected, found
        }
    }

    /// How many numbers of the earlier run were compared.
    public var values: Int
    public var differences: [Difference]
    /// How many videos the earlier run has, and how many are identical.
    public var videos: Int
    public var identicalVideos: Int
    /// Whether both plans are the same; nil if only a part was repeated, or under other names.
    public var isSamePlan: Bool?

    private enum CodingKeys: String, CodingKey {
        case values, differences, videos, identicalVideos, isSamePlan
    }

    /// Whether every number is equal to the last bit.
    public var isIdentical: Bool { differences.isEmpty }

    /// Compares two runs. If `metrics` or `row` is given, only those metrics or that variant are compared.
    ///
    /// - Throws: `StoreError.noSuchRun`, `RunnerError.damagedPlan`.
    public init(
        of run: Int64, in store: Store, against newRun: Int64, in newStore: Store, metrics: [String]? = nil,
        row: String? = nil
    ) throws {
        let before = try StoredRun(store: store, run: run)
        let after = try StoredRun(store: newStore, run: newRun)
        let unrepeated = before.plan.metrics.filter { $0.carriedFrom != nil }.map(\.id)
        let (old, new) = (try before.ownContent(), try after.ownContent())
        func takesPart(_ metric: String, _ variantID: String) -> Bool {
            (metrics?.contains(metric) ?? !unrepeated.contains(metric)) && (row ?? variantID) == variantID
        }
        // A variant may have another name by now.
        var presentNames: [String: String] = [:]
        for variant in before.plan.variants
        where !after.plan.variants.contains(where: { $0.id == variant.id }) {
            presentNames[variant.id] = after.plan.variants.first { $0.generator == variant.generator }?.id
        }
        func repeated(_ video: ReportContent.VideoKey) -> ReportContent.VideoKey {
            var key = video
            key.variantID = presentNames[video.variantID] ?? video.variantID
            return key
        }
        let found = Dictionary(grouping: new.scores, by: \.video)
        let scores = old.scores.filter { takesPart($0.metric, $0.video.variantID) && $0.value != nil }
        let sets = old.setValues.filter { takesPart($0.metric, $0.variantID) }
        differences =
            scores.compactMap { score in
                let value = found[repeated(score.video)]?.first { $0.metric == score.metric }?.value
                guard let expected = score.value, value != expected else { return nil }
                return Difference(
                    variantID: score.video.variantID, metric: score.metric, sample: score.video.sample,
                    seed: score.video.seed, expected: expected, found: value)
            }
            + sets.compactMap { set in
                let variantID = presentNames[set.variantID] ?? set.variantID
                let value = new.setValues.first { $0.variantID == variantID && $0.metric == set.metric }?
                    .value
                guard value != set.value else { return nil }
                return Difference(
                    variantID: set.variantID, metric: set.metric, expected: set.value, found: value)
            }
        values = scores.count + sets.count
        let files = after.videoHashes
        let expected = before.videoHashes.filter { (row ?? $0.key.variantID) == $0.key.variantID }
        videos = expected.count
        identicalVideos = expected.count { files[repeated($0.key)] == $0.value }
        let hashes = try [before, after].map { try $0.record.decodedPlan().version.key }
        let isWhole = metrics == nil && row == nil && unrepeated.isEmpty
        isSamePlan = isWhole && presentNames.isEmpty ? hashes[0] == hashes[1] : nil
    }

    /// Returns this comparison combined with that of another test set.
    package func adding(_ other: Self) -> Self {
        var both = self
        both.values += other.values
        both.differences += other.differences
        both.videos += other.videos
        both.identicalVideos += other.identicalVideos
        if other.isSamePlan == false { both.isSamePlan = false }
        return both
    }
}
