import Benchmarks
import Checkpoints
import Files
import Foundation
import Generators
import Harness
import Tensor
import Yams

// Reads the key `test_sets` of a plan file.
//
// An entry is the id of a built-in test set (`ucf-101`), the path of the user's folder or manifest, or a mapping such as `{
// test_set: ucf-101, data: videos/, limit: 100 }`. A plan whose models are all folders of finished videos needs no test set.
extension PlanFileReader {
    private static let testSetFields =
        ["test_set", "data", "name", "annotations", "metrics", "ablations", "options", "table"]
        + PlanOption.all.filter(\.isOfTestSet).map(\.key)

    func testSetEntries(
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

    /// Finds the test set that a name stands for, and checks that its data exists. Returns nil if it is unknown.
    private func testSetEntry(_ given: Placed<String>, _ fields: PlanFileFields?) -> Plan.PlannedTestSet? {
        var id = given.value
        var name = id
        var data = fields?.text("data")
        var annotations = fields?.text("annotations")
        let root = FieldPattern.root(ofTestSet: path(id))
        if namesUserFiles(id, root: root, hasData: data != nil) {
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

    /// Whether the name of a test set is the path of the user's files rather than the id of a built-in test set.
    ///
    /// - Parameter root: the full path, or the folder in which it starts if it is a pattern.
    private func namesUserFiles(_ name: String, root: String, hasData: Bool) -> Bool {
        guard !testSetRegistry.ids.contains(name), !name.isEmpty else { return false }
        // Together with `data`, only tables of samples make sense.
        guard !hasData || ManifestText.namesTables(path(name)) else { return false }
        let isPattern = root != path(name)
        guard PathKind(at: root) != nil || isPattern else { return false }
        // `UCF101` means the dataset `ucf-101`, even if a folder has that name.
        return testSetRegistry.ids.spelt(like: name).map(isDataset) != true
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
    func nameTablesThatCanRun(_ entries: [Plan.PlannedTestSet]) {
        let entriesWithoutData = entries.filter { entry in entry.data.map { PathKind(at: $0) == nil } ?? false
        }
        let blockedTables = Set(entriesWithoutData.compactMap(\.table))
        let runnableTables = entries.compactMap(\.table).uniqued().filter { !blockedTables.contains($0) }
        guard !allowsMissingDatasets, !blockedTables.isEmpty, !runnableTables.isEmpty else { return }
        let list = runnableTables.map(String.init).joined(separator: ",")
        problems.add(
            "To fill only the tables whose datasets are there, add --table \(list)",
            at: PlanFileProblem.commandLine)
    }
}
