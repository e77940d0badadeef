import ArgumentParser
import Foundation
import I2VBenchKit
import Store

struct ReportCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "report", abstract: "Regenerate or combine the reports of finished runs.",
        discussion: """
            Several runs over the same samples are combined into one report. Runs on different suites, such \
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
        let runs = try runs.map { run in
            let found = try run.open(store: store)
            var report = try found.report()
            if let margins = margin.margins { try report.judge(with: margins) }
            return (report: report, home: found.home)
        }
        if single.table != nil { return print(try table(of: runs), terminator: "") }
        let own = runs.count == 1 && !paper ? runs[0].home : nil
        guard let folder = out.map({ URL(fileURLWithPath: $0, isDirectory: true) }) ?? own else {
            throw RunnerError.option(
                "--out", expected: "an output folder for these tables", found: "nothing",
                advice: "Add --out FOLDER.")
        }
        if !paper,
            let page = try JoinedReport(runs, withPublished: withPublished)?
                .write(
                    to: folder, formats: formats, bundles: bundle, bold: bold, note: printToStandardError)
        {
            return print("report: \(formats.contains(.markdown) ? page.relativePath : folder.relativePath)")
        }
        try Report.write(
            try paperDocument(runs), to: folder, formats: formats.intersection(ReportFormat.text))
        print("tables: \(folder.relativePath)")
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

extension Report.Bold: ExpressibleByArgument {}
