import ArgumentParser
import Foundation
import I2VBenchKit
import Statistics

struct CompareCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "compare", abstract: "Test whether two runs on the same suite differ.",
        discussion: """
            Videos of the same sample and seed are paired. For each metric, the result has the mean \
            difference with its confidence interval, the effect size (Cohen's d) and the p value of a \
            permutation test with Holm's correction, over all videos and by category. FVD and other set \
            metrics are compared with a paired jackknife if both runs have the same samples, seeds and \
            reference.

            Systems with the same name are compared. To compare others, name them with --system and \
            --baseline.
            """)

    static let examples = """
        i2vbench run demo --limit 4 --steps 2 --metrics clipsim --out fast
        i2vbench run demo --limit 4 --steps 8 --metrics clipsim --out slow
        i2vbench compare slow fast
        i2vbench compare slow fast --out comparison
        """

    @Argument(help: .value("run", RunReference.help))
    var first: RunReference

    @Argument(help: .value("baseline-run", "Baseline run."))
    var second: RunReference

    @Option(help: .value("file", "Store to use when runs are given by number."))
    var store: String?

    @Option(name: [.long, .customLong("variant")], help: .value("title", "System of the first run."))
    var system: String?

    @Option(help: .value("title", "System of the second run."))
    var baseline: String?

    @Option(
        help: .value("folder", "Also write the comparison to this folder, as Markdown, LaTeX, CSV and JSON."))
    var out: String?

    @Flag(help: "Print the result as JSON.")
    var json = false

    func validate() throws {
        if first == second, system == nil || system == baseline {
            throw ValidationError(
                "to compare two systems of one run, name them with --system and --baseline.")
        }
        if (system == nil) != (baseline == nil) {
            throw ValidationError("--system and --baseline must be given together.")
        }
    }

    func run() throws {
        let runs = try [first, second].map { reference in
            let found = try reference.open(store: store)
            return try found.report()
        }
        let (reports, matching) = try JoinedReport.united(runs)
        let pair = system.flatMap { system in
            baseline.map { RunComparison.Pair(system: system, baseline: $0) }
        }
        let comparison = try RunComparison(reports[0], with: reports[1], pairs: [pair].compactMap(\.self))
        let record = try comparison.json()
        if let out {
            let folder = URL(fileURLWithPath: out, isDirectory: true)
            try Report.write(comparison.document, to: folder, formats: ReportFormat.text)
            try Report.write(record, to: folder.appendingPathComponent("compare.json"))
        }
        if json { return print(record, terminator: "") }
        print(Self.text(comparison))
        if let matching { print("samples of the runs were matched \(matching)") }
        if let out { print("comparison: \(out)/report.md") }
    }

    /// One line for every metric over all videos, and what was not compared.
    static func text(_ comparison: RunComparison) -> String {
        var table = ConsoleTable(
            ["metric", "row"],
            numbers: ["first", "second", "difference", "interval", "d", "p", "pairs"])
        for finding in comparison.findings where finding.category == nil {
            guard let metric = comparison.run.content.metrics.first(where: { $0.id == finding.metric }) else {
                continue
            }
            func number(_ value: Double) -> String { NumberFormat.cell(value, of: metric) }
            table.rows.append([
                finding.metric,
                finding.system == finding.baseline
                    ? finding.system : "\(finding.system) − \(finding.baseline)",
                number(finding.mean), number(finding.baselineMean), number(finding.difference),
                NumberFormat.interval(finding.interval, of: metric),
                NumberFormat.fixed(finding.effect?.standardised, decimals: 2),
                NumberFormat.pValue(finding.adjustedPValue),
                finding.samples == nil ? "\(finding.pairs) blocks" : "\(finding.pairs)",
            ])
        }
        let nothing =
            comparison.findings.isEmpty && comparison.gaps.isEmpty
            ? ["the runs have no samples in common"] : []
        return
            ([table.text] + nothing + comparison.notices
            + comparison.apart.map { "not compared: \($0.system) and \($0.baseline): \($0.reason)" }
            + comparison.gaps.map { "not compared: \($0.metric): \($0.reason)" })
            .joined(separator: "\n")
    }
}
