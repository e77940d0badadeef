import ArgumentParser
import Foundation
import I2VBenchKit
import Statistics

/// `i2vbench compare`: tests one experiment or variant against a baseline. `TestSetPairing` pairs their runs, and
/// `RunComparison` does the tests.
///
/// With `--fail-if-worse` it acts as a “gate” for continuous integration: the exit code says whether the new model has become
/// worse. If both experiments have identical videos, as after adding a model, it prints the main table before and after instead.
///
/// An experiment has a run for each of its test sets. A pair of runs has a `caution` if its results are not current.
struct CompareCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "compare", abstract: "Test whether an experiment is better or worse than a baseline.",
        discussion: """
            Videos of the same sample and seed are paired. For each metric, the result has the mean \
            difference with its confidence interval, and the verdict that a report would give: better, worse, equivalent (within \
            --margin) or undecided. The five samples that differ most are listed. FVD and other distribution metrics are compared if both \
            experiments have the same samples, seeds and reference videos. --out and --json add the results by category.

            Models with the same name are compared. To compare others, name them with --system and \
            --baseline. Each test set of a sweep is compared separately, and all must be current to pass.

            If two experiments of one folder have identical videos wherever they overlap, as after adding a model or \
            samples, the main table before and after is printed instead, with the verdicts that changed.

            Exit codes with --fail-if-worse: 0 no worse than the margin in every metric, 3 significantly worse \
            in some metric and not shown to be within the margin, 4 undecided. Without it, the outcome does not \
            affect the exit code. A model does not pass with new blank or frozen videos or much less change between frames, or \
            if a difference such as bars or the frame size can explain a result; see --allow.
            """)

    static let examples = """
        i2vbench sweep demo --limit 4 --frames 4 --steps 2 --metrics clipsim --out fast
        i2vbench sweep demo --limit 4 --frames 4 --steps 4 --metrics clipsim --out slow
        i2vbench compare slow fast
        i2vbench compare slow fast --margin 2% --out comparison
        """

    @Argument(help: .value("run", RunReference.help))
    var first: RunReference

    @Argument(
        help: .value("baseline-run", "Baseline (default: the same experiment, with --system and --baseline).")
    )
    var second: RunReference?

    @Option(help: .value("file", "Database to use when runs are given by number."))
    var store: String?

    @Option(name: [.long, .customLong("variant")], help: .value("title", "Model or variant to test."))
    var system: String?

    @Option(help: .value("title", "Model or variant to compare it with."))
    var baseline: String?

    @OptionGroup var margin: PlanArguments<Groups.Margin>

    @Flag(help: "Exit with 3 or 4 unless the first model is shown to be no worse than the margin.")
    var failIfWorse = false

    @Option(help: .value("a,b", "The metrics that --fail-if-worse checks (default: all of the baseline's)."))
    var metrics: String?

    @Option(
        help: .value(
            "path",
            "Also write the comparison to a .md, .tex, .csv, .json or .html file, or in all formats to a folder."
        ))
    var out: String?

    @Flag(help: "Print the result as JSON.")
    var json = false

    @Flag(help: "Print the result as Markdown; with --fail-if-worse, a short table for a pull request.")
    var markdown = false

    func validate() throws {
        try require(!(json && markdown), "--json and --markdown cannot be combined.")
        try require(metrics == nil || failIfWorse, "--metrics needs --fail-if-worse.")
        let namesOneExperiment = second == nil || second == first
        if namesOneExperiment, system == nil || system == baseline {
            throw ValidationError(
                "name a second experiment, such as FOLDER@1 for the first one in a folder (`i2vbench runs` lists them). "
                    + "To compare two variants of one experiment, name them with --system and --baseline.")
        }
        if (system == nil) != (baseline == nil) {
            throw ValidationError("--system and --baseline must be given together.")
        }
    }

    func run() throws {
        let new = try first.openAll(store: store)
        let pairing = try TestSetPairing(
            new, baseline: (second ?? first).openAll(store: store))
        // A gate that compares a run with itself would always pass, so it is rejected. If the run is not current, the comparison
        // goes on, because the gate is then undecided and says why.
        let comparesItself =
            system == baseline && pairing.pairs.allSatisfy { $0.isOneRun && $0.caution == nil }
        try require(
            !(failIfWorse && comparesItself),
            "both names stand for the same results, which would always pass. `i2vbench runs` lists the experiments "
                + "of a folder; name an earlier one as FOLDER@N.")
        let isExport = out != nil || markdown
        let paths = try isExport ? ShortPaths(of: pairing.pairs.flatMap { [$0.run, $0.baseline] }) : nil
        // For each test set: the reports of both runs, with the same names for the same samples.
        let unitedReports = try pairing.pairs.map { pair in
            let runs = try zip([pair.run, pair.baseline], [system, baseline]).map { run, name in
                var report = try run.report()
                if let name { report.keepVideos(of: [name]) }
                return report
            }
            return try JoinedReport.united(runs, shortening: paths)
        }
        let result = try compare(unitedReports.map(\.reports), of: pairing)
        let mayShowBeforeAndAfter = system == nil && !failIfWorse && (out != nil || !json)
        // This is nil unless both experiments have identical videos wherever they overlap.
        let changes = try mayShowBeforeAndAfter ? pairing.lookingBack(from: new)?.markdown : nil
        let written = try out.map { try write(result, changes: changes, to: $0) }
        try printResult(
            result, changes: changes, written: written, matchings: unitedReports.compactMap(\.matching))
        switch result.outcome {
        case .failed: throw ExitStatus.worse.exit
        case .undecided: throw ExitStatus.undecided.exit
        case .passed, nil: break
        }
    }

    /// Prints the comparison as JSON, as the table before and after, as Markdown, or as plain text: the first that applies.
    ///
    /// - Parameters:
    ///   - changes: the main table before and after, in Markdown; nil unless that replaces the comparison.
    ///   - written: the file that `--out` has produced.
    ///   - matchings: phrases that say how samples with different names were matched.
    private func printResult(
        _ result: TestSetComparisons, changes: String?, written: String?, matchings: [String]
    ) throws {
        if json {
            print(try result.json(), terminator: "")
        } else if let changes {
            // The rows of a Markdown table must stay whole.
            let lines = changes.withoutControlCharacters.components(separatedBy: "\n")
            let fitted = lines.map { markdown || $0.hasPrefix("|") ? $0 : $0.withWrappedLines }
            print(fitted.joined(separator: "\n"), terminator: "")
            if let written, !markdown { print("\ncomparison: \(written)") }
        } else if markdown {
            print(MarkdownRenderer().render(result.summary), terminator: "")
        } else {
            print(Self.text(result))
            for matching in matchings.uniqued() {
                print("samples of the experiments were matched \(matching)")
            }
            if let written { print("comparison: \(written)") }
        }
    }

    /// Writes the comparison to a file or folder, and returns the path of the file to read first.
    private func write(_ result: TestSetComparisons, changes: String?, to out: String) throws -> String {
        if let file = OutputFile(out) {
            let text = try file.format == .json ? result.json() : file.contents(of: result.document)
            guard let text else { throw file.wrongEnding(for: "a comparison") }
            let contents = file.format == .markdown ? changes ?? text : text
            _ = try ReportFolder.write(
                Array(contents.utf8), to: file, by: "i2vbench compare", note: printToStandardError)
            return out
        }

        OutputFile.warning(aboutFolder: out).map(printToStandardError)
        let folder = URL(fileURLWithPath: out, isDirectory: true)
        try ReportFolder.update(
            folder, replacing: ReportFolder.Group.all(of: ReportFormat.text), note: printToStandardError
        ) {
            try $0.write(result.document, formats: ReportFormat.text)
            try $0.write(result.json(), as: "compare.json", in: .json)
            if let changes { try $0.write(changes, as: "changes.md", in: .markdown) }
        }
        return changes == nil ? "\(out)/report.md" : "\(out)/changes.md"
    }

    /// Compares each pair of runs. A test set that cannot be compared is listed as a gap. If none can, the first error is
    /// thrown.
    ///
    /// - Parameter reports: the new run's and the baseline's, for each pair of runs.
    private func compare(_ reports: [[Report]], of pairing: TestSetPairing) throws -> TestSetComparisons {
        let pair = system.flatMap { variantID in
            baseline.map { RunComparison.Pair(variantID: variantID, baseline: $0) }
        }
        try margin.settings.margins?.check(
            against: reports.flatMap { $0[0].content.metrics }.uniqued(by: \.id))
        let checkedMetricIDs = try checkedMetrics(in: reports.flatMap(\.self))
        var parts: [TestSetComparisons.Part] = []
        var gaps = pairing.gaps
        var firstError: ReportError?
        for (runs, reports) in zip(pairing.pairs, reports) {
            let hasMetric = checkedMetricIDs.map { ids in
                reports.flatMap(\.content.metrics).contains { ids.contains($0.id) }
            }
            // The gate skips a test set that has none of the metrics of `--metrics`, unless its results are not current.
            let isChecked = hasMetric != false || runs.caution != nil
            do {
                let comparison = try RunComparison(
                    reports[0], with: reports[1], pairs: [pair].compactMap(\.self),
                    margins: margin.settings.margins,
                    allowed: margin.settings.allowed,
                    shared: try runs.isOneRun ? rankedReport(of: runs.run) : nil)
                let gate =
                    failIfWorse && isChecked
                    ? RegressionGate(
                        comparison, metrics: checkedMetricIDs,
                        obstacle: try runs.caution ?? replacedVideos(in: runs.run)) : nil
                var part = TestSetComparisons.Part(testSet: runs.testSet, comparison: comparison, gate: gate)
                part.caution = runs.caution
                if second != nil { part.changes = try runs.run.changes(since: runs.baseline) }
                parts.append(part)
            } catch let error as ReportError {
                firstError = firstError ?? error
                gaps.append(
                    .init(testSet: runs.testSet ?? "", reason: error.description, isRequired: isChecked))
            }
        }
        let hasUsableResult = parts.contains { !failIfWorse || $0.gate != nil }
        if let firstError, !hasUsableResult { throw firstError }
        return TestSetComparisons(parts, gaps: gaps)
    }

    /// The whole report of a run. Two variants of one run are compared with its tests, so that the verdicts agree with it.
    private func rankedReport(of run: ExperimentResults.Run) throws -> Report {
        var results = try run.report()
        try results.judge(with: margin.settings)
        return try Report(results.content())
    }

    /// Returns a warning if videos of the new run were replaced after scoring. The baseline is not checked, because a new model
    /// often writes its videos to the same folder.
    private func replacedVideos(in run: ExperimentResults.Run) throws -> String? {
        var results = try run.report()
        if let system { results.keepVideos(of: [system]) }
        return results.replacedVideos
    }

    /// Returns the ids of the metrics that `--metrics` names, or nil without that option.
    ///
    /// - Throws: `RunnerError.unknown` for a name that is no metric of either run.
    private func checkedMetrics(in reports: [Report]) throws -> [String]? {
        let known = reports.flatMap(\.content.metrics).map(\.id).uniqued()
        return try metrics.map(ScoreOptions.list)?.flatMap { name -> [String] in
            let ids = (MetricRegistry.ids(named: name) + [name]).filter(known.contains)
            guard !ids.isEmpty else { throw RunnerError.unknownName(kind: "metric", name, known) }
            return ids
        }
    }

    private static func text(_ result: TestSetComparisons) -> String {
        let testSets = result.parts.map { part in
            let opening = ([part.testSet].compactMap(\.self) + part.introduction).map(
                \.withoutControlCharacters.withWrappedLines)
            return (opening + [part.gate.map(text) ?? text(part.comparison)]).joined(separator: "\n\n")
        }
        let overall = result.gaps.map { "not compared: \($0.text)" } + [result.conclusion].compactMap(\.self)
        return (testSets + overall.map(\.withoutControlCharacters.withWrappedLines)).joined(separator: "\n\n")
    }

    /// A table for every pair of models, then the conclusion.
    private static func text(_ gate: RegressionGate) -> String {
        let tables = gate.checks.grouped { [$0.pair.variantID, $0.pair.baseline] }.map { checks in
            var table = ConsoleTable(
                ["metric"], numbers: ["new", "baseline", "difference", "interval", "N"], ["verdict", "gate"])
            table.rows = checks.map { check in
                let metric = check.metric
                let assessment = check.assessment
                return [metric.id + metric.direction.arrow]
                    + [assessment?.mean, assessment?.baselineMean, assessment?.difference].map {
                        NumberFormat.cell($0, of: metric)
                    }
                    + [
                        NumberFormat.interval(assessment?.interval, of: metric),
                        check.samples.map(String.init) ?? NumberFormat.missing,
                        assessment?.words ?? "not compared",
                        check.outcome.rawValue,
                    ]
            }
            return heading(of: checks[0].pair, in: gate.comparison, "new", "baseline").withWrappedLines + "\n"
                + table.text
                + "\n"
        }
        let remarks =
            gate.comparison.notices + gate.comparison.caveats + gate.remarks + gate.categoryFindings + [
                gate.conclusion
            ]
        return (tables + remarks.map(\.withoutControlCharacters.withWrappedLines)).joined(separator: "\n")
    }

    private static func heading(
        of pair: RunComparison.Pair, in comparison: RunComparison, _ first: String, _ second: String
    ) -> String {
        func name(_ model: String, _ run: Report) -> String {
            let testSet = run.content.testSet.exportedName
            let here = FileManager.default.currentDirectoryPath + "/"
            let experiment = run.content.provenance.shownName?.trimmingPrefix(here)
            return run.shownName(model) + (experiment.map { " (\($0), \(testSet))" } ?? "")
        }
        return
            "\(first): \(name(pair.variantID, comparison.run)); \(second): \(name(pair.baseline, comparison.baselineRun))"
            .withoutControlCharacters
    }

    /// The findings of one pair of models over all videos, a line for each metric.
    private static func table(of pair: RunComparison.Pair, in comparison: RunComparison) -> String? {
        var table = ConsoleTable(
            ["metric"], numbers: ["first", "second", "difference", "interval", "p"], ["verdict"]
        )
        let findings = comparison.findings.filter {
            $0.category == nil && $0.variantID == pair.variantID && $0.baseline == pair.baseline
        }
        for finding in findings {
            guard let metric = comparison.run.content.metrics.first(where: { $0.id == finding.metric }) else {
                continue
            }
            let test = finding.assessment
            table.rows.append([
                metric.id + metric.direction.arrow, NumberFormat.cell(finding.mean, of: metric),
                NumberFormat.cell(finding.baselineMean, of: metric),
                NumberFormat.cell(finding.difference, of: metric),
                NumberFormat.interval(finding.interval, of: metric),
                test.pValueText, test.words,
            ])
        }
        guard !table.rows.isEmpty else { return nil }
        let extremes = comparison.extremes(of: pair).map {
            "  \($0.metric.id): \($0.text)".withoutControlCharacters.withWrappedLines + "\n"
        }
        let counts = findings.filter { $0.samples != nil }.map(\.pairs).uniqued().sorted()
        let range = [counts.first, counts.last].compactMap(\.self).uniqued().map(String.init).joined(
            separator: " to ")
        let size = counts.isEmpty ? "" : "; \(range) \(counts == [1] ? "pair" : "pairs") of videos"
        return (heading(of: pair, in: comparison, "first", "second") + size).withWrappedLines + "\n"
            + table.text + "\n"
            + (extremes.isEmpty ? "" : "\nlargest differences:\n" + extremes.joined())
    }

    /// A table for every pair of models, and what was not compared.
    static func text(_ comparison: RunComparison) -> String {
        let tables = comparison.pairs.compactMap { table(of: $0, in: comparison) }
        let nothing =
            comparison.findings.isEmpty && comparison.gaps.isEmpty
            ? [comparison.reasonForNoFindings] : []
        var remarks = comparison.legend + nothing + comparison.caveats + comparison.doubts
        remarks += comparison.unpairedModels + comparison.notices
        remarks += comparison.apart.map { "not compared: \($0.variantID) and \($0.baseline): \($0.reason)" }
        remarks += comparison.gaps.map { "not compared: \($0.metric): \($0.reason)" }
        return (tables + remarks.map(\.withoutControlCharacters.withWrappedLines)).joined(separator: "\n")
    }
}
