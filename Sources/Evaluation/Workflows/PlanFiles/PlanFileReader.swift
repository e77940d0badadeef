import Benchmarks
import Checkpoints
import Files
import Foundation
import Generators
import Harness
import Tensor
import Yams

/// Reads a plan file into a `Plan`. All problems are found before any work begins, and are reported together.
struct PlanFileReader {
    private static let fields =
        [
            "name", "test_sets", "models", "ablations", "metrics", "options", "with_published",
            "paper",
        ]
        + PlanOption.all.map(\.key)
    /// The alternative spellings of two fields.
    static let synonyms = ["suites": "test_sets", "systems": "models"]
    static let keys = fields + synonyms.keys.sorted()

    let file: String
    /// Whether the user has named only a test set.
    let isImplied: Bool
    let testSetRegistry: TestSetRegistry
    /// Whether a public dataset may be absent, as in a dry run.
    let allowsMissingDatasets: Bool
    /// The values from the command line that replace the plan's keys and `options`, with full paths.
    let givenValues: PlanValues
    let givenSettings: [GivenSetting]
    /// Whether weights may be absent, as in a plan that is printed for another machine.
    var allowsMissingWeights = false
    let problems = PlanFileProblems()

    /// Reads the plan.
    ///
    /// - Throws: `RunnerError.plan` with every problem.
    func read(_ root: Node) throws -> Plan {
        let plan = draft(root)
        guard problems.list.isEmpty, let plan else {
            var list = problems.list.uniqued().sorted { $0.line < $1.line }
            for index in list.indices where isImplied { list[index].line = PlanFileProblem.commandLine }
            throw RunnerError.plan(file: file, problems: list)
        }
        return plan
    }

    /// As much of the plan as can be read in spite of its problems.
    func draft(_ root: Node) -> Plan? {
        PlanFileFields(root, "the plan", known: Self.keys, problems: problems).map(plan)
    }

    /// The settings for all models, the weakest first. Other parts of the plan may have problems.
    ///
    /// - Throws: `RunnerError.plan` if a setting cannot be read.
    func readCommonSettings(_ root: Node) throws -> [GivenSetting] {
        guard let fields = PlanFileFields(root, "the plan", known: Self.keys, problems: problems) else {
            return []
        }
        let models = readModels(fields).generators.map(\.choice)
        let otherProblems = problems.list.count
        let settings = commonSettings(fields, for: models)
        guard problems.list.count == otherProblems else {
            throw RunnerError.plan(file: file, problems: problems.list.uniqued())
        }
        return settings
    }

    private func plan(_ fields: PlanFileFields) -> Plan {
        let models = readModels(fields)
        let generators = models.generators
        let values = commonValues(fields)
        var run = configuration(fields, values, generators, folders: models.folders)
        run.comparison = sharedProtocol(of: models, run.comparison)
        let devices = values[PlanOption.device.name].flatMap { try? DeviceList($0.text) } ?? .cpu
        var entries = testSetEntries(fields, models, common: run)
        nameTablesThatCanRun(entries)
        // The common protocol converts no file, so it takes videos as they were imported.
        assign(models.imported, to: &entries, comparison: run.usesCommonProtocol ? nil : run.comparison)
        // A misspelt generator has already been reported.
        if generators.isEmpty, models.folders.isEmpty, problems.list.isEmpty {
            for entry in entries where entry.importedModels.isEmpty {
                problems.add(
                    "the test set “\(entry.id)” has nothing to score; add a model "
                        + "under “models”", at: entry.line)
            }
        }
        var plan = Plan(
            isImplied ? .testSet : .file, file: file, name: name(fields), testSets: entries, run: run)
        plan.precision = values["precision"] == nil ? nil : run.compute.precision
        plan.withPublished = fields.flag("with_published") ?? false
        plan.comparisonLine = fields.line(of: fields.node("protocol") == nil ? "models" : "protocol")
        plan.devices = devices
        plan.paper = paper(fields)
        return plan
    }

    /// Returns the full path for one that is relative to the plan file.
    func path(_ text: String) -> String { PlanPath.full(text, in: file.parentFolder) }

    private func name(_ fields: PlanFileFields) -> String {
        folderName(fields) ?? URL(fileURLWithPath: file).deletingPathExtension().lastPathComponent
    }

    /// Returns the field `name`, and records a problem unless it is a valid folder name.
    private func folderName(_ fields: PlanFileFields) -> String? {
        guard let name = fields.text("name") else { return nil }
        if name.value.isEmpty || name.value.hasPrefix(".") || name.value.contains("/") {
            problems.add("name: expected a folder name, found “\(name.value)”", at: name.line)
        }
        return name.value
    }

    /// Returns the name in a list entry, with the entry's fields if it is a mapping. The name is the entry itself, or its field
    /// `known[0]`.
    func named(_ entry: Placed<Node>, in list: String, _ form: String, known: [String]) -> (
        Placed<String>, PlanFileFields?
    )? {
        if case .scalar(let scalar) = entry.value {
            return (Placed(value: scalar.string, line: entry.line), nil)
        }
        guard let fields = PlanFileFields(entry.value, list, known: known, problems: problems) else {
            return nil
        }
        if let name = fields.text(known[0]) { return (name, fields) }
        if fields.node(known[0]) == nil {
            // The manual's word for the key is the singular of the list's name.
            problems.add("\(list): “\(list.dropLast()): \(form)” is missing", at: fields.line)
        }
        return nil
    }
}

extension PlanFileReader {
    private static let testSetFields =
        ["test_set", "data", "name", "annotations", "metrics", "ablations", "options", "table"]
        + PlanOption.all.filter(\.isOfTestSet).map(\.key)

    private func testSetEntries(
        _ fields: PlanFileFields, _ models: Models, common: RunConfiguration
    ) -> [Plan.PlannedTestSet] {
        let generators = models.generators
        let needsNoTestSet = !models.folders.isEmpty && generators.isEmpty && models.imported.isEmpty
        let implied = needsNoTestSet ? [Placed(value: Node.mapping([:]), line: fields.line)] : nil
        guard
            let nodes = fields.node("test_sets") == nil
                ? implied : fields.entries("test_sets", of: "test set")
        else {
            problems.add("test_sets: expected at least one test set, found none", at: fields.line)
            return []
        }
        let defaults = fields.values(of: \.isOfTestSet)
        var entries: [Plan.PlannedTestSet] = []
        for node in nodes {
            let lacksTestSet = needsNoTestSet && node.value.mapping != nil && node.value["test_set"] == nil
            guard let (read, ownFields) = lacksTestSet ? entry(ofFolders: node) : entry(ofTestSet: node)
            else {
                continue
            }
            var entry = read
            if let ownFields { addSettings(ownFields, to: &entry, generators, common: common) }
            let given = givenValues.of(
                testSet: node.value, among: nodes.map(\.value), testSetRegistry: testSetRegistry)
            entry.values = checked(defaults.replaced(by: ownFields?.values(of: \.isOfTestSet) ?? [:], given))
            if let images = entry.values["images"], !entry.scoresFolders {
                problems.add(
                    "images: the test set “\(entry.name)” has its own input images; remove it",
                    at: images.line)
            }
            if let other = entries.first(where: { $0.name == entry.name }) {
                problems.add(
                    "test_sets: “\(entry.name)” is also on line \(other.line); give one of them another “name”",
                    at: entry.line)
            }
            entries.append(entry)
        }
        return entries
    }

    private func entry(ofTestSet node: Placed<Node>) -> (Plan.PlannedTestSet, PlanFileFields?)? {
        guard let (id, fields) = named(node, in: "test_sets", "ID", known: Self.testSetFields) else {
            return nil
        }
        return testSetEntry(id, fields).map { ($0, fields) }
    }

    /// Scores the plan's folders as `score` does.
    private func entry(ofFolders node: Placed<Node>) -> (Plan.PlannedTestSet, PlanFileFields?)? {
        let known = Self.testSetFields.filter {
            !["data", "annotations", "ablations", "options", "table"].contains($0)
        }
        guard let fields = PlanFileFields(node.value, "test_sets", known: known, problems: problems) else {
            return nil
        }
        var entry = entry(named: "scores", id: "folder", fields, line: node.line)
        entry.scoresFolders = true
        return (entry, fields)
    }

    private func entry(named name: String, id: String, _ fields: PlanFileFields?, line: Int)
        -> Plan.PlannedTestSet
    {
        Plan.PlannedTestSet(
            name: fields.flatMap(folderName) ?? name, id: id,
            line: line)
    }

    private func testSetEntry(_ given: Placed<String>, _ fields: PlanFileFields?) -> Plan.PlannedTestSet? {
        var id = given.value
        var name = id
        var data = fields?.text("data")
        var annotations = fields?.text("annotations")
        let root = FieldPattern.root(ofTestSet: path(id))
        if !testSetRegistry.ids.contains(id), !id.isEmpty, data == nil || ManifestText.namesTables(path(id)),
            PathKind(at: root) != nil || root != path(id),
            testSetRegistry.ids.spelt(like: id).map(isDataset) != true
        {
            // A folder or manifest of the user's is a test set by itself.
            let url = URL(fileURLWithPath: root).standardizedFileURL
            name = (PathKind(at: url.path) == .folder ? url : url.deletingPathExtension()).lastPathComponent
            if data == nil { data = given } else { annotations = annotations ?? given }
            id = "folder"
        } else if let known = testSetRegistry.ids.spelt(like: id) {
            id = known
            name = known
        }
        let definition: TestSetDefinition
        do {
            definition = try testSetRegistry.definition(id)
        } catch TestSetError.unknownTestSet {
            let nearPath = NearestNames.nearestPath(to: path(id)).map {
                id.dropLast(id.fileName.count) + $0.fileName
            }
            problems.addUnknown(
                "test set", id, testSetRegistry.ids + (nearPath.map { [String($0)] } ?? []), at: given.line)
            return nil
        } catch {
            problems.add("\(error)", at: given.line)
            return nil
        }
        let table = fields?.word("table", of: PaperTables.numbers.map(String.init)).flatMap { Int($0) }
        check(data, of: definition, at: given.line, isOfPaper: table != nil)
        var entry = entry(named: name, id: id, fields, line: given.line)
        entry.data = data.map { path($0.value) }
        entry.annotations = annotations.map { path($0.value) }
        entry.table = table
        return entry
    }

    private func isDataset(_ id: String) -> Bool { (try? testSetRegistry.definition(id))?.source == .dataset }

    /// - Parameter isOfPaper: whether the entry fills a table of the paper. Its path is then where the dataset is expected, so a
    ///   dry run goes on without it; in other plans a path that leads nowhere is a mistake.
    private func check(
        _ data: Placed<String>?, of definition: TestSetDefinition, at line: Int, isOfPaper: Bool
    ) {
        let needsData = definition.source == .user || definition.source == .dataset
        let mayBeMissing = allowsMissingDatasets && definition.source == .dataset
        guard let data else {
            if needsData, !mayBeMissing {
                let remedy = isImplied ? "--data FOLDER" : "“data: PATH”"
                problems.add("the test set “\(definition.id)” needs its files: add \(remedy)", at: line)
            }
            return
        }
        if !needsData {
            problems.add("the test set “\(definition.id)” has its own samples; remove “data”", at: data.line)
        }
        let root =
            definition.source == .user ? FieldPattern.root(ofTestSet: path(data.value)) : path(data.value)
        guard PathKind(at: root) == nil, !(mayBeMissing && isOfPaper)
        else { return }
        guard isOfPaper, definition.source == .dataset else {
            return problems.add(
                "data: \(root) does not exist"
                    + (isImplied ? "" : " (paths are relative to the plan)"), at: data.line)
        }
        let advice = (try? DatasetRelease(testSetFolder: testSetRegistry.folder(of: definition)))?.advice(
            for: definition)
        problems.add(
            "the dataset \(definition.title) is not at \(path(data.value)); name its place with --data."
                + (advice.map { " \($0)" } ?? ""), at: PlanFileProblem.commandLine)
    }

    /// If datasets of the paper are missing, says which of its tables can do without them.
    private func nameTablesThatCanRun(_ entries: [Plan.PlannedTestSet]) {
        let lacking = entries.filter { entry in entry.data.map { PathKind(at: $0) == nil } ?? false }
        let blocked = Set(lacking.compactMap(\.table))
        let ready = entries.compactMap(\.table).uniqued().filter { !blocked.contains($0) }
        guard !allowsMissingDatasets, !blocked.isEmpty, !ready.isEmpty else { return }
        let list = ready.map(String.init).joined(separator: ",")
        problems.add(
            "To fill only the tables whose datasets are there, add --table \(list)",
            at: PlanFileProblem.commandLine)
    }
}

extension PlanFileReader {
    fileprivate typealias Imported = (file: String, model: ImportedModel, line: Int)

    struct NamedGenerator {
        var choice: ChosenGenerator
        var line: Int
        /// The line of its own `options`, or nil if it has none.
        var optionsLine: Int?

        var isProgram: Bool { !GeneratorRegistry.ids.contains(choice.id) }

        /// Its name in tables, as far as the plan determines it.
        var title: String {
            choice.name ?? (try? GeneratorRegistry.generator(choice.id))?.descriptor.title
                ?? URL(fileURLWithPath: choice.id).deletingPathExtension().lastPathComponent
        }
    }

    private static let modelFields = ["model", "name", "options", "weights", "negative_prompt", "protocol"]

    /// The entries under `models`, sorted by kind.
    fileprivate struct Models {
        var generators: [NamedGenerator] = []
        var imported: [Imported] = []
        /// The folders of finished videos, in the form that `score` takes.
        var folders: [String] = []
        /// The `protocol` of each entry with finished videos, or nil for an entry that names none.
        var protocols: [Placed<String?>] = []
    }

    /// Reads `models`. An entry is a generator's id, a checkpoint, a script, a file from `i2vbench import`, a manifest, a
    /// folder or a pattern. It is written as a single word or as a mapping.
    private func readModels(_ fields: PlanFileFields) -> Models {
        guard let nodes = fields.entries("models", of: "model") else {
            return Models(generators: [generator(ConsistI2VGenerator.id, at: fields.line, nil)])
        }
        var generators: [NamedGenerator] = []
        var importedModels: [Imported] = []
        var folders: [String] = []
        var protocols: [Placed<String?>] = []
        var checkpointEntries: [CheckpointEntry] = []
        for node in nodes {
            guard node.value.isNamed else {
                problems.add(
                    "models: expected a name, a mapping, or a list of these, found \(node.value.kind)",
                    at: node.line)
                continue
            }
            guard let (id, ownFields) = named(node, in: "models", "NAME", known: Self.modelFields) else {
                continue
            }
            let folderCount = folders.count
            defer {
                let named = ownFields?.word("protocol", of: RunConfiguration.protocolNames)
                if folders.count > folderCount {
                    protocols.append(Placed(value: named, line: id.line))
                } else if named != nil {
                    problems.add(
                        "models: “\(id.value)” is no folder of videos, so it takes no “protocol”; remove it",
                        at: id.line)
                }
            }
            if VideoArgument.isManifest(path(id.value)) {
                folders += words(of: [path(id.value)], id, ownFields)
            } else if id.value.hasSuffix(".json") {
                imported(id, ownFields, &importedModels)
            } else if GeneratorRegistry.ids.contains(id.value) {
                generators.append(generator(id.value, at: id.line, ownFields))
            } else if case let checkpoints = TrainingCheckpoint.all(named: path(id.value)),
                !checkpoints.isEmpty
            {
                if let weights = ownFields?.node("weights") {
                    problems.add(
                        "models: “\(id.value)” is a checkpoint, which takes no “weights”; remove it",
                        at: weights.line)
                }
                checkpointEntries.append(
                    CheckpointEntry(
                        checkpoints: checkpoints,
                        generator: generator(ConsistI2VGenerator.id, at: id.line, ownFields),
                        position: generators.count))
            } else if let program = program(id.value) {
                generators.append(generator(program, at: id.line, ownFields))
            } else if let known = GeneratorRegistry.ids.spelt(like: id.value) {
                generators.append(generator(known, at: id.line, ownFields))
            } else if case let paths = VideoArgument.expanding(path(id.value)), !paths.isEmpty {
                folders += words(of: paths, id, ownFields)
            } else if Spelling(id.value) == Spelling(ChosenGenerator.smallModel) {
                generators.append(smallModel(at: id.line, ownFields))
            } else {
                let known = GeneratorRegistry.ids + [ChosenGenerator.smallModel] + WorkerProgram.adapterNames
                problems.addUnknown("model", id.value, known, at: id.line)
            }
        }
        addTrainings(of: checkpointEntries, to: &generators)
        nameByDifferences(&generators)
        let choices = generators.map(\.choice)
        for index in generators.indices { generators[index].choice = choices[index].named(beside: choices) }
        checkNames(generators, importedModels)
        return Models(
            generators: generators, imported: importedModels, folders: folders, protocols: protocols)
    }

    /// Returns the arguments that `score` would take for an entry with finished videos.
    ///
    /// - Parameter paths: the paths that the entry expands to.
    private func words(of paths: [String], _ entry: Placed<String>, _ fields: PlanFileFields?) -> [String] {
        for field in ["options", "weights", "negative_prompt"] {
            guard let odd = fields?.node(field) else { continue }
            problems.add(
                "models: “\(entry.value)” has finished videos, which take no “\(field)”; remove it",
                at: odd.line)
        }
        return fields?.text("name").map { ["\($0.value)=\(path(entry.value))"] } ?? paths
    }

    /// The full path of a program beside the plan, or the name of an adapter; nil for neither.
    func program(_ name: String) -> String? {
        let isPath = name.contains("/")
        guard let path = WorkerProgram.path(named: isPath ? path(name) : name, in: file.parentFolder) else {
            return nil
        }
        return WorkerProgram.adapterNames.contains(name) && path.hasPrefix(WorkerProgram.adapters)
            ? name : path
    }

    private func generator(_ id: String, at line: Int, _ fields: PlanFileFields?) -> NamedGenerator {
        var generator = NamedGenerator(
            choice: ChosenGenerator(
                id, place: .init(file: file, line: isImplied ? PlanFileProblem.commandLine : line)),
            line: line)
        guard let fields else { return generator }
        generator.optionsLine = fields.node("options")?.line
        generator.choice.settings = settings(
            in: fields, weightsField: "weights", origin: .model, for: [generator.choice])
        if let name = fields.text("name") {
            if name.value.allSatisfy(\.isWhitespace) {
                problems.add("name: expected a display name, found “\(name.value)”", at: name.line)
            }
            generator.choice.name = name.value
        }
        return generator
    }

    private func smallModel(at line: Int, _ fields: PlanFileFields?) -> NamedGenerator {
        if let weights = fields?.node("weights") {
            problems.add(
                "models: “small” has its own weights; remove “weights”, or write “consisti2v”",
                at: weights.line)
        }
        var small = generator(ConsistI2VGenerator.id, at: line, fields)
        small.choice.weights = ChosenGenerator.smallModel
        return small
    }

    private func imported(
        _ name: Placed<String>, _ fields: PlanFileFields?, _ importedModels: inout [Imported]
    ) {
        for field in Self.modelFields.dropFirst().dropLast() {
            guard let odd = fields?.node(field) else { continue }
            problems.add(
                "models: “\(name.value)” is an imported model, which takes no “\(field)”; remove it",
                at: odd.line)
        }
        let file = path(name.value)
        if let other = importedModels.first(where: { $0.file == file }) {
            return problems.add(
                "models: “\(name.value)” is also on line \(other.line); remove one", at: name.line)
        }
        do {
            importedModels.append((file, try ImportedModel(file: file), name.line))
        } catch {
            problems.add("models: \(error)", at: name.line)
        }
    }

    private func checkNames(_ generators: [NamedGenerator], _ importedModels: [Imported]) {
        func refuse(_ name: String, _ line: Int, like other: Int) {
            problems.add(
                "models: the name “\(name)” is also on line \(other); give one of them another “name”",
                at: line)
        }
        // A program tells its name when the plan is resolved, and the levels of factors are part of names.
        let known = generators.filter {
            (!$0.isProgram || $0.choice.name != nil) && !$0.choice.settings.contains(where: \.isFactor)
        }
        for (index, one) in known.enumerated() {
            guard let other = known[..<index].first(where: { $0.title == one.title }) else { continue }
            if one.choice.name == nil, other.choice.name == nil {
                problems.add(
                    "models: “\(one.choice.id)” is also on line \(other.line); remove one", at: one.line)
            } else {
                refuse(one.title, one.line, like: other.line)
            }
        }
        for importedModel in importedModels {
            guard let other = known.first(where: { $0.title == importedModel.model.name }) else { continue }
            refuse(other.title, other.line, like: importedModel.line)
        }
    }

    /// Returns the protocol of all finished videos. Different protocols are a problem, because such videos cannot be compared.
    ///
    /// - Parameter common: what the plan or the command line says.
    private func sharedProtocol(of models: Models, _ common: String?) -> String? {
        guard let shared = common ?? models.protocols.compactMap(\.value).first else { return nil }
        for given in models.protocols where given.value ?? common ?? Variant.nativeProtocol != shared {
            problems.add(
                "contradictory protocols: other videos have \(shared), and these \(given.value ?? Variant.nativeProtocol); "
                    + "give all folders the same “protocol”", at: given.line)
        }
        return shared
    }

    /// Gives every variant to the test set that it was imported for, and holds all of them to one protocol.
    private func assign(
        _ importedModels: [Imported], to entries: inout [Plan.PlannedTestSet], comparison: String?
    ) {
        for (file, importedModel, line) in importedModels {
            let indices = entries.indices.filter { entries[$0].id == importedModel.testSet }
            if indices.isEmpty {
                problems.add(
                    "models: “\(importedModel.name)” was imported for the test set “\(importedModel.testSet)”, which is not "
                        + "in the plan", at: line)
            }
            for index in indices { entries[index].importedModels.append(file) }
        }
        let rules = importedModels.map { $0.model.comparison ?? Variant.nativeProtocol }
        for (named, rule) in zip(importedModels, rules) where rule != comparison ?? rules[0] {
            let name = named.model.name
            guard let comparison else {
                return problems.add(
                    "contradictory protocols: “\(importedModels[0].model.name)” was imported with \(rules[0]), "
                        + "“\(name)” with \(rule); import one of them again", at: named.line)
            }
            problems.add(
                "contradictory protocols: the plan asks for \(comparison), “\(name)” was imported with "
                    + "\(rule); import it again with `i2vbench import --protocol \(comparison)`",
                at: named.line)
        }
    }
}

extension Node {
    fileprivate var isNamed: Bool {
        switch self {
        case .scalar(let scalar): !scalar.isNull
        case .mapping: true
        default: false
        }
    }
}
