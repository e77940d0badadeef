import Foundation
import I2VBenchKit
import Reports

/// The results as a command prints them: the remarks on its runs, each once, then the main table and the findings.
///
/// A remark says how the inputs were read, or what has failed. A finding is a line of the report's first page that sums up the
/// comparisons of a model or setting.
struct ResultScreen {
    /// One test set, with its name if there are several.
    struct Run {
        var name: String?
        var report: Report
    }

    var runs: [Run]
    var page: FirstPage
    /// The detailed table that replaces the page's. If it is set, all other details are printed too.
    var table: MainTable?
    var listsFailures = false
    var perVideo = false

    /// The kinds of findings that are not printed, because the remarks and the legend cover them.
    private static let kindsCoveredByRemarks: Set<Finding.Kind> = [.unfinished, .failures, .inputs]

    func text(through gate: NoteGate) -> String {
        let tables = runs.map { RunTables(report: $0.report, listsFailures: listsFailures) }
        let scores =
            perVideo ? zip(runs, tables).map { ($0.name.map { $0 + "\n\n" } ?? "") + $1.perVideo } : []
        let isDetailed = table != nil
        let lines = page.findings.filter { !Self.kindsCoveredByRemarks.contains($0.kind) }.map(\.plain)
        let findings = lines.flatMap { line in
            line.wrapped(to: ConsoleTable.lineWidth - 2).enumerated().map {
                ($0 == 0 ? "- " : "  ") + $1
            }
        }
        let main = (table ?? page.table).beside(page.findings)
        let results =
            [SummaryTable(main, isDetailed: isDetailed).text] + mergedAcrossTestSets(tables.map(\.totals))
        let remarksByTestSet = tables.map { $0.remarks(isDetailed: isDetailed).compactMap(gate.line) }
        let remarks = mergedAcrossTestSets(remarksByTestSet).map { $0.fitted(to: STDOUT_FILENO) }
        let paragraphs = [remarks, results, page.mainEffects.map(Self.text(of:)), findings]
        let parts = scores + paragraphs.map { $0.joined(separator: "\n") }
        return parts.filter { !$0.isEmpty }.joined(separator: "\n\n").withoutControlCharacters
    }

    private static func text(of effects: MainEffects) -> String {
        var table = ConsoleTable(["metric"], numbers: effects.components)
        table.rows = effects.rows.map { [$0.metric.title + $0.metric.direction.arrow] + $0.cells }
        let lines =
            "\(effects.title): \(MainEffects.definition).".wrapped() + [table.text] + effects.legend.wrapped()
        return lines.joined(separator: "\n").replacing("\u{A0}", with: " ")
    }

    /// Merges the lines of several test sets. A line that all have is printed once. Any other gets the names of its test sets in
    /// front.
    private func mergedAcrossTestSets(_ lines: [[String]]) -> [String] {
        lines.flatMap(\.self).uniqued().map { line in
            let names = zip(runs, lines).filter { $1.contains(line) }.compactMap(\.0.name)
            return names.isEmpty || names.count == runs.count
                ? line : "\(names.joined(separator: ", ")): \(line)"
        }
    }
}

extension ResultScreen {
    /// - Parameter isWhole: whether the table has every metric and variant.
    init(_ report: Report, isWhole: Bool) {
        self.init(
            runs: [Run(report: report)], page: FirstPage(report),
            table: isWhole ? MainTable(whole: report) : nil)
    }
}

extension ConsoleObserver {
    /// The results of a run, and where its database and its report are.
    ///
    /// - Parameter store: nil for the database in its folder.
    func text(of run: EvaluationReport, store: String? = nil, perVideo: Bool = false) -> String {
        screen(of: run, perVideo: perVideo) + "\n\n"
            + Self.paths(of: run.folder, store: store, hasReport: run.isWritten)
    }

    private func screen(of run: EvaluationReport, perVideo: Bool) -> String {
        var screen = ResultScreen(run.report, isWhole: messages.verbose)
        screen.listsFailures = messages.verbose
        screen.perVideo = perVideo
        return text(of: screen)
    }

    private static func paths(of folder: URL, store: String? = nil, hasReport: Bool) -> String {
        let here = FileManager.default.currentDirectoryPath + "/"
        let path = folder.relativePath.trimmingPrefix(here)
        let database = store?.trimmingPrefix(here) ?? path + "/store.sqlite"
        return "database: \(database)\n" + (hasReport ? "report: \(path)/report.md" : "results: \(path)")
    }

    /// Prints the first page of a sweep, and where its report and the paper's tables are.
    ///
    /// - Parameters:
    ///   - asList: false to print the JSON record of the only test set alone.
    func show(_ sweep: SweepReport, perVideo: Bool, asList: Bool = true) throws {
        let records = zip(sweep.names, sweep.runs).map { name, run in
            var record = JSONResult(run, perVideo: perVideo)
            record.summary["suite_name"] = name
            record.summary["suite_statuses"] = sweep.experiment?.statusRecords
            return record
        }
        var status = ""
        if let experiment = sweep.experiment, experiment.testSets.contains(where: { $0.status != .current }) {
            status = "test sets: \(experiment.statusText)\n".withoutControlCharacters
        }
        let paths = Self.paths(
            of: sweep.folder, hasReport: sweep.runs.contains(where: \.isWritten))
        let tables = sweep.paperTables == nil ? "" : "\ntables: \(sweep.folder.path)/table-*.md"
        let screen = status + text(of: sweep, perVideo: perVideo) + "\n\n" + paths + tables
        if asList { try messages.show(records, screen) } else { try messages.show(records[0], screen) }
    }

    private func text(of sweep: SweepReport, perVideo: Bool) -> String {
        guard sweep.runs.count > 1, !messages.verbose, let page = sweep.page else {
            return zip(sweep.names, sweep.runs).map { name, run in
                (sweep.runs.count > 1 ? name + "\n\n" : "")
                    + screen(of: run, perVideo: perVideo)
            }.joined(separator: "\n\n")
        }
        let runs = zip(sweep.names, sweep.runs).map { ResultScreen.Run(name: $0, report: $1.report) }
        return text(of: ResultScreen(runs: runs, page: page, perVideo: perVideo))
    }
}
