import Benchmarks
import Checkpoints
import Files
import Foundation
import Generators
import Harness
import Tensor
import Yams

/// Reads a plan file into a `Plan`. All problems are found before any work begins, and are reported together.
///
/// A plan file is the YAML that describes a sweep: its test sets, models, metrics and settings. This file reads the top level,
/// and the files `PlanFileReader+….swift` read one part each. Their methods do not throw. They add to `problems` with a line
/// number, and go on without the invalid value.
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
    /// Whether there is no plan file, because the user has named only a test set, as in `sweep my-clips`. The YAML was then made
    /// up, so problems have no line numbers.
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
    func folderName(_ fields: PlanFileFields) -> String? {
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
