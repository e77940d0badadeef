import ArgumentParser
import Foundation
import I2VBenchKit
import Store

struct ReportCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "report", abstract: "Regenerate or combine the reports of experiments.",
        discussion: """
            The folder of a sweep gets the report of each test set and one for all. Several experiments over the same samples are combined into one report. Those on different test sets, such \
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

    @Option(
        help: .value(
            "folder",
            "Output folder (default: the results folder; for an earlier experiment, one in its history/)."
        ))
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

    @Flag(help: "Copy videos, images and the plan into the report's folder, so that it can be sent.")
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
        for run in found { run.noteStatus() }
        if !paper, try isBySuite(results) {
            if single.isMain, results.count == 1 {
                return print(try mainTable(of: results[0]), terminator: "")
            }
            guard single.table == nil else { return print(try tables(of: found), terminator: "") }
            return try writeSuites(of: results, formats: formats)
        }

        let runs = try found.map(read)
        if single.table != nil { return print(try table(of: runs), terminator: "") }
        let folder = try folder(otherwise: runs.count == 1 && !paper ? found[0].destination : nil)
        if !paper, let joined = try JoinedReport(runs, withPublished: withPublished) {
            try writer(formats).write(joined, to: folder)
            try removeLeftovers(of: results[0])
            return printPlace(folder, formats)
        }
        try Report.write(
            try paperDocument(runs), to: folder, formats: formats.intersection(ReportFormat.text))
        print("tables: \(folder.relativePath)")
    }

    private func read(_ run: ExperimentResults.Run) throws -> (report: StoredRun, home: URL) {
        var report = try run.report()
        if let margins = margin.margins { try report.judge(with: margins) }
        if let out { try report.checkDestination(URL(fileURLWithPath: out)) }
        return (report, run.home)
    }

    /// Earlier versions kept the reports of other experiments in a results folder.
    private func removeLeftovers(of results: ExperimentResults) throws {
        guard out == nil, results.isLastExperiment else { return }
        try ResultFiles(of: results.store, in: results.folder).removeLeftovers(beside: results)
    }

    private func folder(otherwise own: URL?) throws -> URL {
        guard let folder = out.map({ URL(fileURLWithPath: $0, isDirectory: true) }) ?? own else {
            throw RunnerError.option(
                "--out", expected: "an output folder for these tables", found: "nothing",
                advice: "Add --out FOLDER.")
        }
        return folder
    }

    private func writer(_ formats: Set<ReportFormat>) -> ReportWriter {
        var writer = ReportWriter(formats: formats, bundles: bundle)
        writer.bold = bold
        writer.note = printToStandardError
        return writer
    }

    private func printPlace(_ folder: URL, _ formats: Set<ReportFormat>) {
        print(
            "report: \((formats.contains(.markdown) ? folder.appendingPathComponent("report.md") : folder).relativePath)"
        )
    }

    private func table(of runs: [(report: StoredRun, home: URL)]) throws -> String {
        guard !paper, let joined = try JoinedReport(runs, withPublished: withPublished) else {
            return try single.markdown(of: paperDocument(runs))
        }
        var report = try Report(joined.content)
        report.bold = bold
        return try single.markdown(of: report)
    }

    /// The runs in the layout of the papers' tables, which is also the only one for runs on different suites.
    private func paperDocument(_ runs: [(report: StoredRun, home: URL)]) throws -> Document {
        let reports = try reportsBySuite(runs)
        guard paper || Set(reports.map(\.content.suite.id)).count > 1 else {
            let samples = reports.map { Set($0.content.scores.map(\.video.sample)) }
            let common = samples.dropFirst().reduce(samples[0]) { $0.intersection($1) }
            let strangers = samples.reduce(Set()) { $0.union($1) }.subtracting(common).sorted()
            let names = strangers.prefix(3).joined(separator: ", ") + (strangers.count > 3 ? ", …" : "")
            throw RunnerError.option(
                "runs", expected: "experiments over the same samples",
                found: names.isEmpty
                    ? "others"
                    : common.isEmpty
                        ? "no sample that all experiments have"
                        : "samples that some experiments lack: \(names)",
                advice: "Score the folders together: `i2vbench score A B` matches their videos.")
        }
        let status = reports.compactMap(\.content.provenance.suiteStatus).first { $0 != .current }
        return PaperDocument(reports, withPublished: withPublished).document.marked(status)
    }

    /// One report for the runs on each suite, so that their models are ranked together; one for each run where they cannot be.
    private func reportsBySuite(_ runs: [(report: StoredRun, home: URL)]) throws -> [Report] {
        let reports = try runs.map(\.report.record.suite.name).uniqued().flatMap { suite -> [Report] in
            let own = runs.filter { $0.report.record.suite.name == suite }
            do {
                if own.count > 1, let joined = try JoinedReport(own, withPublished: true) {
                    return [try Report(joined.content)]
                }
            } catch let error as ReportError {
                printToStandardError("note: the experiments on \(suite) are not ranked together: \(error)")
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

// Sweeps.
extension ReportCommand {
    /// Whether each suite gets a report or a table of its own.
    private func isBySuite(_ results: [ExperimentResults]) throws -> Bool {
        if results.contains(where: { $0.suites.count > 1 }) { return true }
        if results.count == 1 { return results[0].isSweep && out == nil && single.table == nil }

        // The papers' tables have no columns for custom test sets.
        let runs = results.flatMap(\.runs)
        let suites = try runs.map { try $0.store.run($0.id).suite }
        let areCustom = runs.allSatisfy(\.isOfSweep) && suites.allSatisfy { $0.name == "folder" }
        return areCustom && Set(runs.map(\.name)).count > 1 && Set(suites.map(\.hash)).count > 1
    }

    private func writeSuites(of results: [ExperimentResults], formats: Set<ReportFormat>) throws {
        let only = results.count == 1 ? results[0] : nil
        let folder = try folder(otherwise: only?.destination)
        let byName = results.flatMap(\.suites).grouped(by: \.name)
        let suites = try byName.map { entries in
            let name = entries[0].name
            let place = ExperimentResults.folder(ofSuite: name, in: folder)
            var runs = try entries.compactMap(\.run).map(read)
            for index in runs.indices { runs[index].report.suiteCount = byName.count }
            guard !runs.isEmpty else { return SweepDocument.Suite(name, nil) }
            guard let joined = try JoinedReport(runs, withPublished: withPublished) else {
                throw RunnerError.option(
                    "runs", expected: "experiments over the same samples",
                    found: "others in the test set \(name)",
                    advice: "Report the sweeps one by one.")
            }
            try runs[0].report.checkDestination(place)
            return SweepDocument.Suite(name, try writer(formats).write(joined, to: place))
        }

        try removeLeftovers(of: results[0])
        let document = SweepDocument(
            title: only?.title ?? "Results by test set", command: results[0].experiment?.command, suites)
        let groups: Set<ReportFolder.Group> = formats.contains(.markdown) ? [.markdown, .charts] : []
        try ReportFolder.update(folder, replacing: groups, note: printToStandardError) { files in
            try document.write(to: files, formats: formats)
            if bundle, let plan = only?.experiment?.plan { try files.write(plan, as: "plan.yaml", in: .plan) }
        }

        guard suites.count > 1 else { return printPlace(results[0].runs[0].destination, formats) }
        let names = suites.map { suite in
            let status = suite.pages.map { $0.report.content.provenance.suiteStatus ?? .current } ?? .notRun
            return status == .current ? suite.name : "\(suite.name) (\(status.label))"
        }
        print("test sets: \(names.joined(separator: ", "))".withoutControlCharacters)
        printPlace(folder, formats)
    }

    private func mainTable(of sweep: ExperimentResults) throws -> String {
        let document = try sweep.document { run in
            var report = try read(run).report.report(withPublished: withPublished)
            report.bold = bold
            return ReportPages(try single.narrowed(report))
        }
        return document.page?.tableText ?? ""
    }

    /// The table of every suite that has it, under the suite's name.
    private func tables(of runs: [ExperimentResults.Run]) throws -> String {
        var texts: [String] = []
        var failures: [RunnerError] = []
        for suite in runs.grouped(by: \.name) {
            do {
                texts.append(
                    MarkdownRenderer().render(Document([.heading(2, suite[0].name)])) + "\n"
                        + (try table(of: suite.map(read))))
            } catch let error as RunnerError {
                failures.append(error)
                printToStandardError("note: \(suite[0].name): \(error)")
            }
        }
        if texts.isEmpty, let failure = failures.first { throw failure }
        return texts.joined(separator: "\n")
    }
}

extension Report.Bold: ExpressibleByArgument {}
