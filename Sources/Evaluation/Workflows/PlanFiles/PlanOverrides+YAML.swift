import Benchmarks
import Checkpoints
import Files
import Generators
import Harness
import Samples
import Yams

// Writes the values of the command line into a plan's YAML. Malformed parts of the plan stay as they are, for the reader to
// report.
//
// `choosingEntries` applies `--model`, `--rows`, `--table`, `--data` and `--annotations` before the plan is read. `writingKeys`
// adds the other options when the plan is printed or recorded. `--table 3` selects the test sets that fill table 3 of the
// ConsistI2V paper.
extension PlanOverrides {
    /// The plan with the chosen models and test sets, and with the places of their data.
    ///
    /// - Throws: `RunnerError.option` for a value that no test set of the plan has a use for.
    func choosingEntries(of plan: Node, testSetRegistry: TestSetRegistry) throws -> Node {
        guard var fields = plan.mapping else { return plan }
        if !generators.isEmpty {
            let models = generators.map {
                PathKind(at: $0) == .file || namesCheckpoints($0) ? Self.fullPath($0) : $0
            }
            fields.set("models", Node(models.map { Node($0) }))
        }
        if let ablations { fields.replaceEverywhere("ablations", with: Node(ablations)) }
        let changesTestSets = hasCustomGenerator || !tables.isEmpty || !data.isEmpty || !annotations.isEmpty
        guard changesTestSets else { return .mapping(fields) }

        var entries = try entriesOfTables(among: fields.testSetEntries)
        var planned = entries.map(testSetRegistry.definition(of:))
        if !planned.contains(where: { [.dataset, .user].contains($0?.source) }) {
            // Without a dataset, `--data` is the folder of the plan's tables.
            for (index, entry) in entries.enumerated() {
                guard let name = entry["test_set"]?.string,
                    FileKind(path: name) == .text || ManifestText.isTable(name)
                        || ManifestText.namesTables(name)
                else { continue }
                planned[index] = try testSetRegistry.definition("folder")
            }
        }
        let locations = try DatasetLocations(
            data: data, annotations: annotations, for: planned.compactMap(\.self),
            testSetRegistry: testSetRegistry)
        for case (let index, let definition?) in planned.enumerated() {
            if let path = locations.data(of: definition) {
                entries[index].mapping?.set("data", Node(Self.fullPath(path)))
            }
            if let path = locations.annotations(of: definition) {
                entries[index].mapping?.set("annotations", Node(Self.fullPath(path)))
            }
        }
        fields["test_sets"] = Node(entries)
        return .mapping(fields)
    }

    private func entriesOfTables(among entries: [Node]) throws -> [Node] {
        let known = entries.compactMap { $0["table"]?.int }.uniqued()
        if let unknownTable = tables.first(where: { !known.contains($0) }) {
            throw RunnerError.option(
                "--table",
                expected: known.isEmpty
                    ? "a plan whose test sets have a “table”"
                    : "one of \(known.map(String.init).joined(separator: ", "))",
                found: "\(unknownTable)",
                advice: "`i2vbench sweep paper --table 3` runs the paper's ablation.")
        }
        let chosen = entries.filter { tables.isEmpty || tables.contains($0["table"]?.int ?? 0) }
        guard hasCustomGenerator else { return chosen }

        let textToVideoTable = 5
        guard !tables.contains(textToVideoTable) else {
            throw RunnerError.option(
                "--table", expected: "image-to-video tables for a custom model", found: "\(textToVideoTable)",
                advice: "Only bundled models generate their first frames.")
        }
        return chosen.filter { $0["table"]?.int != textToVideoTable }
    }

    private var hasCustomGenerator: Bool {
        let builtIn = GeneratorRegistry.ids + [ChosenGenerator.smallModel]
        return generators.contains { builtIn.spelt(like: $0) == nil && !namesCheckpoints($0) }
    }

    private func namesCheckpoints(_ model: String) -> Bool {
        guard !GeneratorRegistry.ids.contains(model) else { return false }
        let path = Self.fullPath(model)
        return !TrainingCheckpoint.all(named: path).isEmpty
            || TrainingCheckpoint.survivor(of: path, among: generators.map(Self.fullPath)) != nil
    }

    /// The plan with the keys of the command line. `MergedSettings` writes the settings of models.
    func writingKeys(into plan: Node, testSetRegistry: TestSetRegistry) -> Node {
        guard var fields = plan.mapping else { return plan }
        for option in PlanOption.all where option.isCommon && values.replacedNames.contains(option.name) {
            fields[option.key] = nil
        }
        let given = fullValues
        fields.set(given.of(\.isCommon))

        guard !values.of(\.isOfTestSet).isEmpty else { return .mapping(fields) }
        let entries = fields.testSetEntries
        let completed = entries.map { listed -> Node in
            var entry = listed
            entry.mapping?.set(given.of(testSet: listed, among: entries, testSetRegistry: testSetRegistry))
            return entry
        }
        fields["test_sets"] = Node(completed)
        return .mapping(fields)
    }
}

extension PlanOption {
    /// Whether it holds for all test sets and is no setting of models.
    var isCommon: Bool { !isOfTestSet && !Self.settingNames.contains(name) }
}

// Decides which values of the command line apply to which part of a plan.
extension PlanValues {
    /// The names of the options whose values in the plan no longer count.
    var replacedNames: Set<String> {
        let encodings = ["crf", "lossless"]
        let choosesEncoding = encodings.contains { self[$0] != nil }
        return Set(keys).union(choosesEncoding ? encodings : [])
    }

    /// Returns the values that apply to one entry of `test_sets`. Options about the user's own files skip the built-in test
    /// sets. If the plan has only those, each gets the options and rejects them.
    func of(testSet entry: Node, among entries: [Node], testSetRegistry: TestSetRegistry) -> PlanValues {
        func isUserTestSet(_ entry: Node) -> Bool {
            ![.dataset, .procedural].contains(testSetRegistry.definition(of: entry)?.source)
        }
        let takesAll = isUserTestSet(entry) || !entries.contains(where: isUserTestSet)
        return of { option in
            option.isOfTestSet && (takesAll || ![.files, .prompts, .images].contains(option.group))
        }
    }
}

extension TestSetRegistry {
    /// Returns the definition of a built-in test set, or nil for an entry that names a folder, a manifest or nothing.
    fileprivate func definition(of entry: Node) -> TestSetDefinition? {
        let name = entry.scalar?.string ?? entry["test_set"]?.string
        return name.flatMap(ids.spelt).flatMap { try? definition($0) }
    }
}

extension Node.Mapping {
    /// The entries of `test_sets`, with a bare name expanded to `test_set: NAME`. A plan without that key gets one empty entry.
    var testSetEntries: [Node] {
        let listed = self["test_sets"] ?? .mapping([:])
        let entries = listed.sequence.map(Array.init) ?? [listed]
        return entries.map { $0.scalar == nil ? $0 : .mapping(Node.Mapping([(Node("test_set"), $0)])) }
    }

    /// Replaces the metrics of the plan and of its test sets.
    ///
    /// - Parameter metrics: as the command line names them, with paths relative to the working directory.
    mutating func replaceMetrics(with metrics: [String]) {
        let names = metrics.map { name in
            let isProgram = MetricRegistry.ids(named: name).isEmpty && PathKind(at: name) == .file
            return isProgram ? PlanOverrides.fullPath(name) : name
        }
        replaceEverywhere("metrics", with: Node(names.uniqued().map { Node($0) }))
    }

    /// Sets a key of the plan, and removes that of each test set.
    fileprivate mutating func replaceEverywhere(_ key: String, with value: Node) {
        self[key] = value

        var entries = testSetEntries
        guard entries.contains(where: { $0[key] != nil }) else { return }
        for index in entries.indices { entries[index].mapping?[key] = nil }
        self["test_sets"] = Node(entries)
    }

    /// Replaces a key together with its value, so that errors do not name the line of the old value.
    fileprivate mutating func set(_ name: String, _ value: Node) {
        self[name] = nil
        self[name] = value
    }

    fileprivate mutating func set(_ values: PlanValues) {
        for option in PlanOption.all {
            guard let value = values[option.name] else { continue }
            let nodes = value.texts.map { text in
                Node(text, .implicit, Node.Scalar(text).isNull ? .singleQuoted : .any)
            }
            set(option.key, nodes.count == 1 ? nodes[0] : Node(nodes))
        }
    }
}
