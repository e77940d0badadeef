import Benchmarks
import Files
import Foundation
import Harness
import Store
import Yams

/// The argument of `sweep` or `ablate`, with the options of the command line that override it.
///
/// The argument is a plan file (`plan.yaml`), a bundled plan (`paper`), or a test set (`my-clips`), for which a small plan is
/// made up. All three become YAML text. `read` turns that into a `Plan`, and `text` prints it with the overrides written in.
package struct PlanSource: Sendable {
    /// The argument as the user gave it. A plan without a file of its own behaves like one in the working directory.
    package let name: String
    package let overrides: PlanOverrides
    package let kind: Kind
    private let copy: String?

    package static let bundled = ["paper"]

    /// - Parameter copy: a file to read instead. Names and relative paths are still those of the original.
    package init(_ name: String, overrides: PlanOverrides = PlanOverrides(), copy: String? = nil) {
        self.name = name
        self.overrides = overrides
        self.copy = copy
        kind = Kind(name)
    }

    /// Returns the plan that `ablate` runs: this one, with the standard ablation unless the plan or the command line chooses
    /// one.
    package func ablated() throws -> PlanSource {
        var changed = overrides
        if changed.ablations == nil, try !hasAblations { changed.ablations = AblationRows.standard }
        return PlanSource(name, overrides: changed, copy: copy)
    }

    /// The command that runs this plan.
    ///
    /// - Parameter options: those that do not change the plan.
    private func command(with options: [RecordedCommand.Option]) -> RecordedCommand {
        RecordedCommand("sweep", [name], options: options + overrides.commandOptions)
    }

    /// The path of the plan file, real or implied. It names the results folder, and relative paths start from its folder.
    private var file: String {
        guard kind == .testSet else { return name }
        let url = URL(fileURLWithPath: FieldPattern.root(ofTestSet: name)).standardizedFileURL
        return (PathKind(at: name) == .file ? url.deletingPathExtension() : url).lastPathComponent + ".yaml"
    }

    /// The user's file or folder that the results belong to; nil if there is none.
    var input: String? {
        switch kind {
        case .file: name
        case .bundled: nil
        case .testSet:
            FieldPattern(testSet: name)?.root ?? (PathKind(at: name) == nil ? overrides.data.first : name)
        }
    }

    /// Whether the plan, or one of its test sets, chooses ablations.
    private var hasAblations: Bool {
        get throws {
            guard let fields = try parsedYAML().mapping else { return false }
            return fields["ablations"] != nil || fields.testSetEntries.contains { $0["ablations"] != nil }
        }
    }

    private func readCopy() throws -> PlanCopy? { try copy.map { PlanCopy(text: try ManifestText.read($0)) } }

    /// The plan without the values that replace its own.
    package func originalText() throws -> String {
        if let copy = try readCopy() { return copy.plan }
        switch kind {
        case .file:
            guard PathKind(at: name) != nil else {
                throw TestSetError.unreadable(
                    file: name, reason: "no such file or folder" + NearestNames.hint(forPath: name))
            }
            return try ManifestText.read(name)
        case .bundled:
            let plans = Bundle.module.bundleURL.appendingPathComponent("Plans")
            return try ManifestText.read("\(plans.path)/\(name.lowercased()).yaml")
        case .testSet:
            let plan: Node = ["test_sets": [Node(name, .implicit, .doubleQuoted)], "models": ["consisti2v"]]
            return try Yams.serialize(node: plan, width: -1, allowUnicode: true)
        }
    }

    /// Reads the plan with the overrides applied.
    ///
    /// - Parameters:
    ///   - options: further options of the command that runs the plan.
    ///   - allowsMissingDatasets: whether a public dataset may be absent, as in a dry run.
    /// - Throws: `TestSetError.syntax` for a file that is no YAML, `RunnerError.plan` with every problem.
    package func read(
        testSetRegistry: TestSetRegistry, options: [RecordedCommand.Option] = [],
        allowsMissingDatasets: Bool = false
    )
        throws -> Plan
    {
        var plan = try reader(testSetRegistry, allowsMissingDatasets: allowsMissingDatasets).read(
            root(testSetRegistry))
        if overrides.ablations != nil { plan.name += "-ablation" }
        plan.run.planText = try originalText()
        plan.run.planValues = try Self.possiblePaths(in: parsedYAML()).uniqued()
        if let fixed = try readCopy()?.checkpoints, !fixed.isEmpty { plan.run.fixedCheckpoints = Set(fixed) }
        plan.run.request = command(with: options)
        plan.run.directory = FileManager.default.currentDirectoryPath
        plan.changingOptions = overrides.affectingResults.commandOptions

        // `--table` selects the test sets of some tables of the ConsistI2V paper. The recorded plan has all of them.
        let sourceOfAllTables = withAllTables(beside: plan)
        plan.command = sourceOfAllTables.command(with: options)
        // Where no plan can express the options, the recorded command still has them.
        plan.text = try (try? sourceOfAllTables.text(testSetRegistry: testSetRegistry)) ?? originalText()
        guard !overrides.tables.isEmpty else { return plan }

        // The test sets of the tables that `--table` skips stay in the plan, marked as not selected. Their data may be missing.
        let all =
            try sourceOfAllTables.reader(testSetRegistry, allowsMissingDatasets: true).draft(
                sourceOfAllTables.root(testSetRegistry))?
            .testSets ?? []
        let selected = plan.testSets
        plan.testSets = all.uniqued(by: \.name).map { testSet in
            var other = testSet
            other.isSelected = false
            return selected.first { $0.name == testSet.name } ?? other
        }
        return plan
    }

    /// Returns all values of a plan that may be paths of inputs. Prompts and the values under `paper` are skipped.
    private static func possiblePaths(in node: Node) -> [String] {
        if let items = node.sequence { return items.flatMap(possiblePaths) }
        guard let mapping = node.mapping else { return [node.string ?? ""].filter { !$0.isEmpty } }
        return mapping.flatMap { key, value -> [String] in
            let name = key.string ?? ""
            return name == "paper" || name.hasSuffix("prompt") ? [] : possiblePaths(in: value)
        }
    }

    /// The same source without `--table`, which only selects work.
    ///
    /// - Parameter selected: the plan with the selected tables.
    private func withAllTables(beside selected: Plan) -> PlanSource {
        guard !overrides.tables.isEmpty else { return self }
        var all = overrides
        all.tables = []
        // An annotation file without a test set belongs to the only dataset of the selected tables.
        if let dataset = selected.testSets.first(where: { $0.annotations != nil })?.id {
            all.annotations = all.annotations.map { PathKind(at: $0) == nil ? $0 : "\(dataset)=\($0)" }
        }
        return PlanSource(name, overrides: all, copy: copy)
    }

    /// The plan as YAML, to be saved and edited.
    ///
    /// - Parameter metrics: in place of those of the plan and its test sets.
    /// - Throws: `RunnerError` for settings that cannot be read, or that no plan can express.
    package func text(testSetRegistry: TestSetRegistry, metrics: [String]? = nil) throws -> String {
        let original = try originalText()
        guard !overrides.commandOptions.isEmpty || metrics != nil else { return original }
        // Only the opening comment survives the way through the parser.
        let comment = original.split(separator: "\n").prefix { $0.hasPrefix("#") }.map { $0 + "\n" }
        var reader = try reader(testSetRegistry, allowsMissingDatasets: true)
        reader.allowsMissingWeights = true
        let withSettings = try MergedSettings(reader: reader).written(into: root(testSetRegistry))
        var plan = overrides.writingKeys(into: withSettings, testSetRegistry: testSetRegistry)
        if let metrics { plan.mapping?.replaceMetrics(with: metrics) }
        return try comment.joined() + Yams.serialize(node: plan, width: -1, allowUnicode: true)
    }

    private func reader(_ testSetRegistry: TestSetRegistry, allowsMissingDatasets: Bool) throws
        -> PlanFileReader
    {
        PlanFileReader(
            file: file, isImplied: kind == .testSet, testSetRegistry: testSetRegistry,
            allowsMissingDatasets: allowsMissingDatasets,
            givenValues: overrides.fullValues,
            givenSettings: try overrides.settings())
    }

    private func root(_ testSetRegistry: TestSetRegistry) throws -> Node {
        try overrides.choosingEntries(of: parsedYAML(), testSetRegistry: testSetRegistry)
    }

    /// Returns the plan's YAML, with synonyms such as `suites` renamed to the keys that the reader knows.
    private func parsedYAML() throws -> Node {
        let root = try YAMLReader.compose(originalText(), file: name)
        var plan = try renaming(PlanFileReader.synonyms, in: root)
        for (list, names) in ["test_sets": ["suite": "test_set"], "models": ["system": "model"]] {
            guard var value = plan.mapping?[list] else { continue }
            // The value is a list of entries or a single one. `renaming` changes only mappings, so both cases can be tried.
            if var entries = value.sequence {
                for index in entries.indices { entries[index] = try renaming(names, in: entries[index]) }
                value = .sequence(entries)
            }
            plan.mapping = try plan.mapping?.replacing(list, with: renaming(names, in: value))
        }
        return plan
    }

    private func renaming(_ names: [String: String], in node: Node) throws -> Node {
        guard let fields = node.mapping, names.keys.contains(where: { fields[$0] != nil }) else {
            return node
        }
        let pairs = try fields.map { key, value in
            guard let written = key.string, let currentName = names[written] else { return (key, value) }
            guard fields[currentName] == nil else {
                let problem = PlanFileProblem(
                    line: key.mark?.line ?? 1, "“\(written)” is another name for “\(currentName)”; keep one")
                throw RunnerError.plan(file: name, problems: [problem])
            }
            return (Node.scalar(.init(currentName, .implicit, .any, key.mark)), value)
        }
        return .mapping(Node.Mapping(pairs, .implicit, fields.style, fields.mark))
    }
}

extension Node.Mapping {
    /// Replaces the value of a key. Unlike the subscript, this keeps the key's line number.
    fileprivate func replacing(_ name: String, with new: Node) -> Node.Mapping {
        Node.Mapping(map { key, value in (key, key.string == name ? new : value) }, .implicit, style, mark)
    }
}
