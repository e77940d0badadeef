import ArgumentParser
import Foundation
import I2VBenchKit

/// All options of `sweep` and `ablate`, and what the two commands do with them.
struct SweepArguments: ParsableArguments {
    @OptionGroup var options: SweepOptions
    @OptionGroup(title: "Parts of the plan") var narrowing: PlanPartOptions
    @OptionGroup var published: PublishedOption
    @OptionGroup var work: WorkOptions
    @OptionGroup(title: "Computing") var sharing: BatchOptions

    @Option(
        help: .value("i/n", "Process only this shard, such as 2/4 (results go to shards/2-of-4 by default)."))
    var shard: String?

    @Option(
        help: .value(
            "folder",
            "Back up the results to this folder. What it already holds of this plan and shard is merged first."
        )
    )
    var saveTo: String?

    @Option(help: .value("minutes", "Minutes between two backups."))
    var saveEvery = 10.0

    @Flag(help: "Print the plan as YAML, with the options that change it, then exit.")
    var printPlan = false

    @Flag(help: "Do not refresh the tables and figures that the plan lists under `paper`.")
    var noPaper = false

    @OptionGroup(title: "Messages") var messages: OutputOptions

    func validate() throws {
        try require(
            shard == nil || narrowing.isWhole,
            "--shard cannot be combined with --suite or --row; write a smaller plan instead.")
    }

    /// Runs the sweep and prints its results.
    ///
    /// - Parameters:
    ///   - source: the plan that `options` name, as the command has completed it.
    ///   - printsList: whether JSON is a list of test sets, instead of the object of the only one.
    func run(_ source: PlanSource, printsList: Bool = true) throws {
        options.ablation.warnOfSingleRow(messages)
        if printPlan { return try printText(of: source) }
        let part = try shard.map { RunPart.shard(try Shard($0)) } ?? .whole
        var sweep = try options.evaluation(of: source, allowsMissingDatasets: work.dryRun)
        sweep.part = part
        if noPaper { sweep.plan.paper = nil }
        sweep.filter.testSets = narrowing.suites
        sweep.filter.variants = narrowing.models.names
        sweep.plan.run.batch = sharing.batch
        work.apply(to: &sweep.context)
        sweep.withPublished = published.withPublished
        sweep.backup = saveTo.map { .init(folder: SweepFolder($0), interval: saveEvery * 60) }

        let console = ConsoleObserver(messages, endsWithResults: !messages.json && shard == nil)
        func perform() throws -> SweepReport? {
            var driver = try sweep.driver()
            return try work.perform(
                &driver, on: sweep.plan.devices, console, printsList: printsList, sweep.results)
        }
        let performed = try work.dryRun ? perform() : sweep.withClaimedFolder(perform)
        guard let results = performed else { return }
        try show(results, of: sweep, on: console, asList: printsList)
    }

    private func printText(of source: PlanSource) throws {
        try require(
            narrowing.isWhole, "--print-plan cannot be combined with --suite or --row.")
        let text = try source.text(
            testSetRegistry: options.testSetOptions.registry(), metrics: options.chosenMetrics)
        print(text, terminator: "")
    }

    private func show(
        _ results: SweepReport, of sweep: SweepEvaluation, on console: ConsoleObserver, asList: Bool
    ) throws {
        messages.noteWork(of: results.outcomes)
        let interrupted = results.outcomes.first(where: \.isInterrupted)
        if let interrupted {
            for run in results.runs {
                let page = run.isWritten ? "/report.md" : ""
                messages.note("finished: \(run.folder.path)\(page)")
            }
            messages.note(interrupted, in: sweep.folder.path)
        }
        if let shard = sweep.part.shard {
            try show(shard, results.outcomes, store: sweep.folder.store)
            if interrupted == nil, options.out == nil {
                messages.note("When all shards have finished, run `\(sweep.mergeCommand)`")
            }
        } else if interrupted == nil {
            try console.show(results, perVideo: work.values.perVideo, asList: asList)
        }
        if results.exitCode != 0 { throw ExitCode(results.exitCode) }
    }

    private func show(_ shard: Shard, _ outcomes: [RunOutcome], store: String) throws {
        func sum(_ count: (RunOutcome) -> Int) -> Int { outcomes.map(count).reduce(0, +) }
        let isInterrupted = outcomes.contains(where: \.isInterrupted)
        let record: JSONObject = [
            "shard": "\(shard)", "videos": sum(\.videos), "finished_videos": sum(\.finishedVideos),
            "scores": sum(\.scores), "finished_scores": sum(\.finishedScores), "interrupted": isInterrupted,
            "store": store,
        ]
        try messages.show(
            record,
            "shard \(shard): \(sum(\.finishedVideos)) of \(CountText.text(sum(\.videos), "video")), "
                + "\(sum(\.finishedScores)) of \(CountText.text(sum(\.scores), "score"))"
                + "\(isInterrupted ? ", interrupted" : "")\ndatabase: \(store)")
    }
}

/// The options `--suite` and `--row`, which select the part of a plan to work on.
struct PlanPartOptions: ParsableArguments {
    @Option(
        name: .customLong("suite"),
        help: .value("name", "Run only this test set of the plan; can be repeated."))
    var suites: [String] = []

    @OptionGroup var models: ModelOption

    var isWhole: Bool { suites.isEmpty && models.names.isEmpty }
}
