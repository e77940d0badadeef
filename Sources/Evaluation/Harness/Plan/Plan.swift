import Benchmarks
import Generators
import Planning
import Tensor

/// The description of an experiment: test sets × models × settings × ablations × seeds × metrics.
///
/// A plan file and the options of `sweep`, `ablate` and `score` only fill it, and `EvaluationDriver` runs it.
package struct Plan: Sendable {
    /// The kind of input from which the plan was made.
    package enum Origin: Sendable {
        case file
        /// The user has named only a test set, so there is no file whose lines a message could name.
        case testSet
        /// The plan comes from the options of `score`, or from a program's configuration. `run` has all its settings.
        case configuration
    }

    /// A test set with its own run and report.
    package struct PlannedTestSet: Sendable {
        /// The name of this entry, which is unique in the plan.
        package var name: String
        package var id: String
        package var line: Int
        /// The data set, sample list or files.
        package var data: String?
        /// The values of the options that can be set for each test set, such as `limit`.
        package var values = PlanValues()
        /// Files of imported models.
        package var importedModels: [String] = []
        /// The dataset's annotation file; nil for those that the test set looks for.
        package var annotations: String?
        /// Number of the ConsistI2V paper's table that its results fill.
        package var table: Int?
        /// Its own metrics and ablations; nil for the plan's.
        package var metrics: [String]?
        package var ablations: AblationRows?
        /// The settings of this test set, which override the plan's.
        package var settings: [GivenSetting] = []
        /// Whether its samples are those of the plan's folders of videos.
        package var scoresFolders = false
        /// False if `--table` leaves it out. It is still part of the experiment.
        package var isSelected = true

        package init(name: String, id: String, line: Int) {
            self.name = name
            self.id = id
            self.line = line
        }
    }

    package let origin: Origin
    /// Path of the file, as given.
    package let file: String
    /// Name of the results folder.
    package var name: String
    package var testSets: [PlannedTestSet]
    /// The options that apply to all test sets.
    package var run: RunConfiguration
    /// The precision, or nil for the device's default.
    package var precision: Precision?
    /// Whether reports include published tables.
    package var withPublished = false
    /// The line of `protocol` in the plan file, or else that of `models`, for error messages.
    package var comparisonLine = PlanFileProblem.commandLine
    /// The devices that share the work. `run.compute` has the one that this process uses.
    package var devices = DeviceList.cpu
    /// The tables and figures that a finished sweep writes; nil for none.
    package var paper: PaperExport?
    /// The command that runs all test sets.
    package var command: RecordedCommand?
    /// The plan as YAML, with the changes from the command line.
    package var text: String?
    /// The options that can make the results differ from those of the plan as it is written.
    package var changingOptions: [RecordedCommand.Option] = []

    /// The placeholder in paths that is replaced by the name of each test set.
    package static let testSetField = "{suite}"

    package init(
        _ origin: Origin, file: String, name: String, testSets: [PlannedTestSet], run: RunConfiguration
    ) {
        self.origin = origin
        self.file = file
        self.name = name
        self.testSets = testSets
        self.run = run
    }

    package init(_ configuration: RunConfiguration) {
        let id = configuration.task.testSet
        let testSet = PlannedTestSet(name: id, id: id, line: PlanFileProblem.commandLine)
        self.init(.configuration, file: "", name: id, testSets: [testSet], run: configuration)
    }
}

extension Plan {
    package func compute(threads: Int) -> Compute {
        var compute = run.compute
        compute.threads = threads
        compute.choosePrecision(precision)
        return compute
    }

    /// Returns the test sets that the filter selects.
    ///
    /// - Throws: `RunnerError.unknown` with the nearest names.
    package func testSets(in part: PlanFilter) throws -> [PlannedTestSet] {
        let selected = testSets.filter(\.isSelected)
        let known = selected.map(\.name)
        let wanted = try part.testSets.flatMap { name -> [String] in
            if let spelling = known.spelt(like: name) { return [spelling] }
            // The id of a test set stands for all entries that run it.
            let entries = selected.filter { Spelling($0.id) == Spelling(name) }.map(\.name)
            guard !entries.isEmpty else {
                throw RunnerError.unknownName(kind: "test set in \(file)", name, known)
            }
            return entries
        }
        return part.testSets.isEmpty ? selected : selected.filter { wanted.contains($0.name) }
    }

    package func configurations(_ part: PlanFilter = PlanFilter()) throws -> [RunConfiguration] {
        try testSets(in: part).map { configuration(of: $0, part) }
    }

    /// Returns the options of one test set's run: those of the plan, overridden by the test set's own and then by the filter's.
    package func configuration(of testSet: PlannedTestSet, _ part: PlanFilter) -> RunConfiguration {
        guard origin != .configuration else { return run }
        func filled(_ path: String) -> String { path.replacing(Self.testSetField, with: testSet.name) }

        var run = run
        run.folders = Self.named(run.folders).map(filled)
        run.task =
            testSet.scoresFolders
            ? .score(videos: run.folders, prompts: nil, images: nil)
            : .generate(testSet: testSet.id, files: testSet.data)
        // Options that name files may contain `{suite}` too.
        let paths = testSet.values.of { $0.paths != nil }.mapValues { $0.mapTexts(filled) }
        run.apply(checked: testSet.values.replaced(by: paths))
        run.importedModels = testSet.importedModels
        run.annotations = testSet.annotations
        run.metrics = part.metrics ?? testSet.metrics ?? run.metrics
        run.onlyVariants = part.variants
        run.ablations = testSet.ablations ?? run.ablations
        if testSet.ablations != nil { run.ablationsOrigin = .testSet }
        run.settings += testSet.settings
        run.reportFolder = testSet.name
        run.testSetCount = testSets.count(where: \.isSelected)
        // The command that a run records selects only that run's test set.
        let needsNoSelection = origin == .testSet || (run.testSetCount == 1 && testSet.name == testSet.id)
        run.request?.options += part.options(testSet: needsNoSelection ? nil : testSet.name)
        return run
    }

    /// Puts a model's name before each path that contains the placeholder `{suite}`, so that the model has the same name in
    /// every test set. The name is the last part of the path that no other path has.
    ///
    /// For example, `/v/seine/{suite}` and `/v/svd/{suite}` become `seine=/v/seine/{suite}` and `svd=/v/svd/{suite}`.
    private static func named(_ folders: [String]) -> [String] {
        let candidates = folders.map { nameCandidates(in: $0, isOnlyEntry: folders.count == 1) }
        return folders.indices.map { index in
            // In `a/{suite}/videos` and `b/{suite}/videos`, the last part names no model.
            let others = candidates.indices.filter { $0 != index }.map { candidates[$0] }
            let distinctPart = candidates[index].last { part in !others.contains { $0.contains(part) } }
            return distinctPart.map { "\($0)=\(folders[index])" } ?? folders[index]
        }
    }

    /// Returns the parts of a path that could name its model, such as `v` and `seine` for `/v/seine_{suite}/*.mp4`. The result is
    /// empty for an entry that is to stay as it is.
    private static func nameCandidates(in folder: String, isOnlyEntry: Bool) -> [String] {
        // The reader of plan files makes all paths absolute, so any other entry has the form `NAME=PATH`.
        let hasName = !folder.hasPrefix("/")
        // A pattern with `{model}` takes the names from the files, and is rejected if it is given a name as well.
        guard !hasName, !folder.contains("{model}") else { return [] }

        // Only the parts before the first wildcard, or field other than `{suite}`, are the same for all videos.
        let parts = folder.split(separator: "/")
        let fixedParts = parts.prefix { part in
            !part.replacing(testSetField, with: "").contains(where: "{*?[".contains)
        }
        guard fixedParts.contains(where: { $0.contains(testSetField) }) else { return [] }
        let isPattern = fixedParts.count < parts.count
        if isPattern, isOnlyEntry { return [] }

        let fieldWithSeparator = #/[-_.]\{suite\}|\{suite\}[-_.]?/#
        return fixedParts.map { String($0.replacing(fieldWithSeparator, with: "")) }.filter { !$0.isEmpty }
    }

    /// Returns the error for a problem of the plan. It names the line only if the plan comes from a file.
    func problem(_ text: String, at line: Int) -> RunnerError {
        .plan(
            file: file,
            problems: [PlanFileProblem(line: origin == .file ? line : PlanFileProblem.commandLine, text)])
    }
}

/// A value of a plan file, with its line.
package struct Placed<Value> {
    package var value: Value
    package var line: Int

    package init(value: Value, line: Int) {
        self.value = value
        self.line = line
    }
}

extension Placed: Sendable where Value: Sendable {}
