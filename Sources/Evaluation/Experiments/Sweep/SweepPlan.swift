import Benchmarks
import Generators
import Harness
import Tensor

/// The content of a plan file: systems × settings × ablations × suites × seeds × metrics.
package struct SweepPlan: Sendable {
    /// A suite of the plan, with its own run and report.
    package struct SuiteEntry: Sendable {
        /// Folder of its report; unique in the plan.
        package var name: String
        package var id: String
        /// The data set, sample list or files.
        package var data: String?
        /// Of the options that each test set may have, such as `limit`.
        var values = PlanValues()
        /// Files of imported systems for this suite.
        package var systems: [String] = []
        var line: Int
        /// The dataset's annotation file; nil for those that the suite looks for.
        package var annotations: String?
        /// Number of the ConsistI2V paper's table that its results fill.
        package var table: Int?
        /// Its own metrics and ablations; nil for the plan's.
        var metrics: [String]?
        var ablations: AblationRows?
        /// Over the plan's.
        var settings: [GivenSetting] = []
        /// Whether it has no test set, so that its samples are those of the plan's folders.
        var scoresFolders = false
    }

    /// Path of the file, as given.
    package var file: String
    /// Name of the results folder.
    package var name: String
    package var suites: [SuiteEntry]
    /// What holds for all suites.
    package var run: RunConfiguration
    /// nil for the device's default.
    package var precision: Precision?
    /// Whether reports include published tables.
    package var withPublished: Bool
    /// Id of the `ComparisonProtocol` of all imported systems, or `native`; nil if not specified.
    package var comparison: String?
    /// Where `protocol`, or else `models`, stands.
    var comparisonLine: Int
    /// The number of suites in the file, before any are selected.
    var suiteCount: Int
    /// The devices that share the work. `run.compute` has the one that this process uses.
    package var devices = DeviceList.cpu
    /// The tables and figures that a finished sweep writes; nil for none.
    package var paper: PlannedPaper?
    /// Whether the user named only a test set, so that there is no file whose lines a message could name.
    var isImplied = false

    /// The protocol for videos in their original format.
    package static let nativeProtocol = "native"
    /// Stands for the name of each suite in paths.
    static let suiteField = "{suite}"
}

extension SweepPlan {
    package init(file: String, suites: SuiteRegistry) throws {
        self = try PlanSource(file).read(suites: suites)
    }

    package func compute(threads: Int) -> Compute {
        var compute = run.compute
        compute.threads = threads
        compute.choosePrecision(precision)
        return compute
    }

    package func configurations(_ part: PlanFilter = PlanFilter()) -> [RunConfiguration] {
        suites.map { suite in
            var run = run
            func ofSuite(_ path: String) -> String { path.replacing(Self.suiteField, with: suite.name) }
            run.folders = Self.named(run.folders).map(ofSuite)
            run.task =
                suite.scoresFolders
                ? .score(videos: run.folders, prompts: nil, images: nil)
                : .generate(suite: suite.id, files: suite.data)
            let paths = suite.values.of { $0.paths != nil }.mapValues { $0.mapTexts(ofSuite) }
            run.apply(checked: suite.values.replaced(by: paths))
            run.systems = suite.systems
            run.annotations = suite.annotations
            run.metrics = part.metrics ?? suite.metrics ?? run.metrics
            run.onlySystems = part.systems
            run.ablations = suite.ablations ?? run.ablations
            if suite.ablations != nil { run.ablationsOrigin = .suite }
            run.settings += suite.settings
            run.reportFolder = suite.name
            run.suiteCount = suiteCount
            // A run is one suite's, and its command makes that one.
            let isPlain = isImplied || suiteCount == 1 && suite.name == suite.id
            run.record(part.words(suite: isPlain ? nil : suite.name))
            return run
        }
    }

    /// Names the models whose paths have `{suite}`, so that `seine/{suite}` is `seine` in every test set.
    private static func named(_ folders: [String]) -> [String] {
        // The parts of each path that are the same for all its videos and test sets.
        let parts = folders.map { folder -> [String] in
            let fixed = folder.split(separator: "/").prefix { part in
                !part.replacing(suiteField, with: "").contains(where: "{*?[".contains)
            }
            guard folder.hasPrefix("/"), !folder.contains("{model}"),
                fixed.contains(where: { $0.contains(suiteField) })
            else { return [] }
            let isWholePath = fixed.count == folder.split(separator: "/").count
            guard isWholePath || folders.count > 1 else { return [] }
            return fixed.map { String($0.replacing(#/[-_.]\{suite\}|\{suite\}[-_.]?/#, with: "")) }.filter {
                !$0.isEmpty
            }
        }

        return folders.indices.map { index in
            // In `a/{suite}/videos` and `b/{suite}/videos`, the last part names no model.
            let others = parts.indices.filter { $0 != index }.map { parts[$0] }
            let own = parts[index].last { part in !others.contains { $0.contains(part) } }
            return own.map { "\($0)=\(folders[index])" } ?? folders[index]
        }
    }

    func problem(_ text: String, at line: Int) -> RunnerError {
        .plan(file: file, problems: [PlanProblem(line: isImplied ? PlanProblem.commandLine : line, text)])
    }
}
