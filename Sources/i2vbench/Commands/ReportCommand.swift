import ArgumentParser
import Foundation
import I2VBenchKit
import Store

struct ReportCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "report", abstract: "Regenerate or combine the reports of finished runs.",
        discussion: """
            The folder of a sweep gets the report of each suite and one for all. Several runs over the same samples are combined into one report. Runs on different suites, such \
            as ucf-101 and msr-vtt, fill the columns of the papers' tables.

            Every table is also a Markdown file in the report's tables folder. --table prints one of them, and \
            --metrics chooses its metrics.

            --with-published adds the results of published papers. They are marked, keep the paper's \
            rounding, and are never ranked with yours.
            """)

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench score my-videos --weights demo --metrics clipsim
        i2vbench report runs/my-videos --table summary --metrics clipsim
        i2vbench report runs/my-videos --formats latex --out tables
        i2vbench report runs/my-videos --bundle --out to-send
        """

    @Argument(help: .value("run", RunReference.help))
    var runs: [RunReference]

    @Option(help: .value("file", "SQLite database to use when runs are given by number."))
    var store: String?

    @Option(help: .value("folder", "Output folder (default: the run's results folder)."))
    var out: String?

    @Flag(help: "Add published results from papers.")
    var withPublished = false

    @Flag(help: "Write only tables in the layout of published papers, with your results.")
    var paper = false

    @Option(
        help: .value(
            "best|ties",
            "Which values are bold. best: only the best one; those that are not significantly worse are in italics. "
                + "ties: these, too."
        ))
    var bold = Report.Bold.best

    @Flag(help: "Copy videos and images into the report's folder, so that it can be sent.")
    var bundle = false

    @Option(
        help: .value(
            "a,b",
            "Formats, separated by commas: \(ReportFormat.allCases.map(\.rawValue).joined(separator: ", ")),"
                + " or all."))
    var formats = "all"

    @OptionGroup var margin: MarginOption
    @OptionGroup var single: TableOptions

    func validate() throws {
        if bundle, paper { throw ValidationError("--bundle copies videos, which --paper does not show.") }
        if single.table != nil, out != nil || bundle || formats != "all" {
            throw ValidationError(
                "--table prints Markdown and writes no files, so it takes no --out, --bundle or --formats. To save the "
                    + "table, add `> FILE`.")
        }
    }

    func run() throws {
        let formats = try chosenFormats()
        let results = try runs.map { try $0.openAll(store: store) }
        let found = results.flatMap(\.runs)
        let runs = try found.map { found in
            var report = try found.report()
            if let margins = margin.margins { try report.judge(with: margins) }
            return (report: report, home: found.home)
        }
        if !paper, try areOfSeveralSuites(results) {
            let names = results.flatMap { $0.sweep?.suites.map(\.name) ?? $0.runs.map(\.name) }.uniqued()
            let suites = names.map { name in
                SuiteRuns(name: name, runs: zip(found, runs).filter { $0.0.name == name }.map(\.1))
            }
            guard single.table == nil else { return print(try table(of: suites), terminator: "") }
            return try write(suites, of: results, formats: formats)
        }
        if single.table != nil { return print(try table(of: runs), terminator: "") }
        let folder = try folder(otherwise: runs.count == 1 && !paper ? runs[0].home : nil)
        if !paper, let joined = try JoinedReport(runs, withPublished: withPublished) {
            let report = try write(joined, to: folder, formats: formats)
            if out == nil, results[0].sweep != nil {
                try SweepDocument(title: title(of: results), [.init(found[0].name, report)])
                    .write(to: found[0].folder, formats: formats)
            }
            return printPlace(folder, formats)
        }
        try Report.write(
            try paperDocument(runs), to: folder, formats: formats.intersection(ReportFormat.text))
        print("tables: \(folder.relativePath)")
    }

    private func folder(otherwise own: URL?) throws -> URL {
        guard let folder = out.map({ URL(fileURLWithPath: $0, isDirectory: true) }) ?? own else {
            throw RunnerError.option(
                "--out", expected: "an output folder for these tables", found: "nothing",
                advice: "Add --out FOLDER.")
        }
        return folder
    }

    private func write(_ joined: JoinedReport, to folder: URL, formats: Set<ReportFormat>) throws -> Report {
        var writer = ReportWriter(formats: formats, bundles: bundle)
        writer.bold = bold
        writer.note = printToStandardError
        return try writer.write(joined, to: folder).report
    }

    private func printPlace(_ folder: URL, _ formats: Set<ReportFormat>) {
        print(
            "report: \((formats.contains(.markdown) ? folder.appendingPathComponent("report.md") : folder).relativePath)"
        )
    }

    private func table(of runs: [(report: RunReport, home: URL)]) throws -> String {
        guard !paper, let joined = try JoinedReport(runs, withPublished: withPublished) else {
            return try single.markdown(of: paperDocument(runs))
        }
        var report = try Report(joined.content)
        report.bold = bold
        return try single.markdown(of: report)
    }

    /// The runs in the layout of the papers' tables, which is also the only one for runs on different suites.
    private func paperDocument(_ runs: [(report: RunReport, home: URL)]) throws -> Document {
        let reports = try reportsBySuite(runs)
        guard paper || Set(reports.map(\.content.suite.id)).count > 1 else {
            let samples = reports.map { Set($0.content.scores.map(\.video.sample)) }
            let common = samples.dropFirst().reduce(samples[0]) { $0.intersection($1) }
            let strangers = samples.reduce(Set()) { $0.union($1) }.subtracting(common).sorted()
            let names = strangers.prefix(3).joined(separator: ", ") + (strangers.count > 3 ? ", …" : "")
            throw RunnerError.option(
                "runs", expected: "runs over the same samples",
                found: names.isEmpty
                    ? "others"
                    : common.isEmpty
                        ? "no sample that all runs have" : "samples that some runs lack: \(names)",
                advice: "Score the folders together: `i2vbench score A B` matches their videos.")
        }
        return PaperDocument(reports, withPublished: withPublished).document
    }

    /// One report for the runs on each suite, so that their models are ranked together; one for each run where they cannot be.
    private func reportsBySuite(_ runs: [(report: RunReport, home: URL)]) throws -> [Report] {
        let reports = try runs.map(\.report.record.suite.name).uniqued().flatMap { suite -> [Report] in
            let own = runs.filter { $0.report.record.suite.name == suite }
            do {
                if own.count > 1, let joined = try JoinedReport(own, withPublished: true) {
                    return [try Report(joined.content)]
                }
            } catch let error as ReportError {
                printToStandardError("note: the runs on \(suite) are not ranked together: \(error)")
            }
            return try own.map { try $0.report.report(withPublished: true) }
        }
        return reports.map { report in
            var report = report
            report.bold = bold
            return report
        }
    }

    private func chosenFormats() throws -> Set<ReportFormat> {
        let names = HarnessOptions.list(formats)
        if names == ["all"] { return Set(ReportFormat.allCases) }
        return Set(
            try names.map { name in
                guard let format = ReportFormat(rawValue: name) else {
                    throw RunnerError.unknownName(
                        kind: "format", name, ReportFormat.allCases.map(\.rawValue) + ["all"])
                }
                return format
            })
    }
}

// Sweeps with several suites.
extension ReportCommand {
    /// The runs on one suite; none if it has not been run yet.
    private struct SuiteRuns {
        var name: String
        var runs: [(report: RunReport, home: URL)]
    }

    /// Whether a whole sweep with several suites was named, or different test sets of the user's from sweeps.
    private func areOfSeveralSuites(_ results: [RunReference.Results]) throws -> Bool {
        if results.contains(where: \.hasSeveralSuites) { return true }
        let found = results.flatMap(\.runs)
        let records = try found.map { try $0.store.run($0.run) }
        return Set(found.map(\.name)).count > 1 && Set(records.map(\.suite.hash)).count > 1
            && records.allSatisfy { $0.suite.name == "folder" && SweepFolder.reportName(of: $0) != nil }
    }

    private func title(of results: [RunReference.Results]) -> String {
        guard results.count == 1, let sweep = results[0].sweep else { return "Results by suite" }
        return SweepResults.title(of: sweep, in: results[0].runs[0].store)
    }

    /// nil for a suite that has not been run yet.
    private func joined(_ suite: SuiteRuns) throws -> JoinedReport? {
        guard !suite.runs.isEmpty else { return nil }
        guard let joined = try JoinedReport(suite.runs, withPublished: withPublished) else {
            throw RunnerError.option(
                "runs", expected: "runs over the same samples", found: "others in the suite \(suite.name)",
                advice: "Report the sweeps one by one.")
        }
        return joined
    }

    private func write(_ suites: [SuiteRuns], of results: [RunReference.Results], formats: Set<ReportFormat>)
        throws
    {
        let folder = try folder(otherwise: results.count == 1 ? results[0].runs[0].folder : nil)
        let written = try suites.map { suite in
            let place = folder.appendingPathComponent(suite.name, isDirectory: true)
            return SweepDocument.Suite(
                suite.name, try joined(suite).map { try write($0, to: place, formats: formats) })
        }
        try SweepDocument(title: title(of: results), written).write(to: folder, formats: formats)
        print(
            "suites: \(suites.map { $0.name + ($0.runs.isEmpty ? " (not run yet)" : "") }.joined(separator: ", "))"
                .withoutControlCharacters)
        printPlace(folder, formats)
    }

    /// The table of every suite that has it, under the suite's name.
    private func table(of suites: [SuiteRuns]) throws -> String {
        var texts: [String] = []
        var failures: [RunnerError] = []
        for suite in suites where !suite.runs.isEmpty {
            do {
                texts.append(
                    MarkdownRenderer().render(Document([.heading(2, suite.name)])) + "\n"
                        + (try table(of: suite.runs)))
            } catch let error as RunnerError {
                failures.append(error)
                printToStandardError("note: \(suite.name): \(error)")
            }
        }
        if texts.isEmpty, let failure = failures.first { throw failure }
        return texts.joined(separator: "\n")
    }
}

extension Report.Bold: ExpressibleByArgument {}
