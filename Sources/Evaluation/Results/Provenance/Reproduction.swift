import Analysis
import Files
import Foundation
import Planning
import Reports
import Statistics
import Store
import StoredWork
import Tensor

/// Builds the command with which `i2vbench reproduce` repeats a run: the recorded command, with another results folder.
///
/// Options are added where today's defaults would give other numbers, such as the precision or the version of the test set.
/// Differences that no option can undo, such as another machine, are listed in `notices`.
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
        self.run = run
        planHash = record.planHash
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
        // If the project's folder has moved, `following` updates the paths in it.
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
        keepPrecisions(in: &command)
        // A table is imported whole.
        if name == "import-scores" { return command }
        selectMetrics(in: &command)
        // Without `--recompute`, the command would reuse the features of the original run, and so check nothing.
        if name == "score" {
            command.remove("--recompute")
            command.options.append(.init("--recompute"))
            return command
        }
        selectVariant(in: &command)
        if let models = command.value(of: "--model"), case let found = modelsAfterMove(models, to: home),
            found != models
        {
            command.set("--model", to: found)
        }
        return command
    }

    /// States the run's precisions where today's defaults may differ from them.
    private func keepPrecisions(in command: inout RecordedCommand) {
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
    }

    /// Limits the command to `metrics`. A run that stopped early also needs the metrics of its stopping rule, or it would stop at
    /// another sample.
    private func selectMetrics(in command: inout RecordedCommand) {
        guard let metrics else { return }
        // Naming a default metric that no sample can have would be an error.
        let leftOut = plan.findings.defaultMetrics?.leftOut ?? []
        let computed = metrics.filter { !leftOut.contains($0) }
        let ids = (computed + (plan.hashed.stopping?.metrics ?? [])).uniqued()
        // A custom metric is named by its script.
        let names = ids.map { id in plan.metrics.first { $0.id == id }?.program ?? id }
        command.set("--metrics", to: names.joined(separator: ","))
    }

    /// Limits the command to the variant `row`, where that is possible.
    ///
    /// A run that stopped early needs all its models, or it would stop at another sample. And `--row` cannot select a point of a
    /// stored grid of settings, because a sweep gives those points other names.
    private func selectVariant(in command: inout RecordedCommand) {
        let canSelectRow = plan.hashed.stopping == nil && !plan.variants.contains(where: \.isGridPoint)
        if let row, canSelectRow, plan.variants.count(where: { $0.kind != .reference }) > 1 {
            command.set("--row", to: row)
        }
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
    private func modelsAfterMove(_ models: String, to home: String) -> String {
        let base = directory.map { URL(fileURLWithPath: $0, isDirectory: true) }
        return models.components(separatedBy: ",").map { model in
            let moved = "\(home)/systems/\(model.fileName)"
            let isGone = PathKind(at: URL(fileURLWithPath: model, relativeTo: base).path) == nil
            return isGone && model.hasSuffix(".json") && PathKind(at: moved) == .file ? moved : model
        }.joined(separator: ",")
    }
}
