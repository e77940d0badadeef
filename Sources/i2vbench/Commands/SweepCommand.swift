import ArgumentParser
import Foundation
import I2VBenchKit
import Tensor

struct SweepCommand: ShortHelpCommand {
    static let configuration = CommandConfiguration(
        commandName: "sweep",
        abstract: "Generate and score videos for a test set or a plan.",
        discussion: """
            A test set is a folder of clips, with a subfolder for each category and a prompt beside each clip: boats/001.mp4 and \
            boats/001.txt. Repeating a command computes only what is missing.

            A plan is a YAML file with several test sets, models or settings. Options replace its values.

              test_sets:
                - my-test-set           # a folder or manifest of your own
                - { suite: ucf-101, data: ../ucf101, limit: 64 }
              models: [consisti2v, my_model.py]
              seeds: 0..2
              ablations: paper          # or factorial, or [full, FrameInit, T.Cond+S.Cond]
              metrics: [FVD, CLIPSIM]   # default: the test set's
              options:                  # the models' options, as on the command line
                steps: 25
                text-guidance: [1, 4]   # a list gives a variant for each value

            Further keys: name, paper (tables and figures that each finished sweep refreshes), weights, with_published, margin, until_decided, generator_weights, protocol, negative_prompt, crf, \
            lossless, real_clips, device, precision, exact, match, match_size, match_length, workers, free_gpu, time_limit. A test set can have its own name, \
            categories, prompts, reference, annotations, metrics, ablations and options. A model is a bundled one, a script, a control \
            such as still, a folder of videos, or imported videos such as systems/SEINE.json. It can override options, \
            weights and negative_prompt: { system: consisti2v, name: quick, options: { steps: 10 } }. Paths are \
            relative to the plan. Options that select frames and files are keys too, such as crop and exclude.

            `i2vbench sweep paper --data FOLDER` fills Tables 1, 2, 3 and 5 of the ConsistI2V paper; --table \
            chooses some of them, and --print-plan prints the plan for editing.

            Several processes on one machine share the work. To use several machines, run one --shard on each and join \
            them with `i2vbench merge`.

            Exit codes: 0 success, 1 failure, 2 some samples or metrics are missing, 64 usage, 65 bad data, \
            69 weights unavailable, 130 interrupted.
            """)

    static let commonOptions = [
        "--dry-run", "--out", "--model", "--limit", "--metrics", "--weights", "--seeds", "--steps",
        "--device", "--vary", "--data", "--table",
    ]
    static let firstDetail: String? = "Further keys"

    static let examples = """
        i2vbench sweep demo --limit 2 --steps 2 --metrics clipsim
        i2vbench sweep demo --vary tau=700,850 --print-plan > plan.yaml
        i2vbench sweep plan.yaml --dry-run
        i2vbench sweep paper --table 3 --dry-run
        """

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

    func run() throws {
        options.ablation.warnOfSingleRow(messages)
        if printPlan { return try printPlanText() }
        let part = try shard.map { RunPart.shard(try Shard($0)) } ?? .whole
        var sweep = try options.evaluation(allowsMissingDatasets: work.dryRun)
        sweep.part = part
        if noPaper { sweep.plan.paper = nil }
        sweep.filter.suites = narrowing.suites
        sweep.filter.systems = narrowing.systems.names
        sweep.plan.run.batch = sharing.batch
        work.apply(to: &sweep.context)
        sweep.withPublished = published.withPublished
        sweep.backup = saveTo.map { .init(folder: SweepFolder($0), interval: saveEvery * 60) }

        var driver = try sweep.driver()
        let results = try work.perform(
            &driver, on: sweep.plan.devices, messages, endsWithResults: !messages.json && shard == nil,
            sweep.results)
        if let results { try show(results, of: sweep) }
    }

    private func printPlanText() throws {
        try require(
            narrowing.isWhole, "--print-plan cannot be combined with --suite or --row.")
        let text = try options.source.text(suites: options.own.registry(), metrics: options.chosenMetrics)
        print(text, terminator: "")
    }

    private func show(_ results: SweepReport, of sweep: SweepEvaluation) throws {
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
        } else if interrupted == nil {
            try messages.show(results, perVideo: work.values.perVideo)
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
                + "\(isInterrupted ? ", interrupted" : "")\nstore: \(store)")
    }
}

struct MergeCommand: ShortHelpCommand {
    static let configuration = CommandConfiguration(
        commandName: "merge", abstract: "Merge the shards of a plan and write its reports.",
        discussion: """
            All shards must be present and have the same plan, weights, protocols and version of i2vbench. \
            The results are identical to those of an unsplit sweep. If options of `i2vbench sweep` changed the plan, \
            such as --limit or --steps, repeat them here.

            Exit codes: 0 success, 2 some samples or metrics are missing, 64 usage, 65 shards that do not \
            match.
            """)

    static let commonOptions = ["--out", "--with-published", "--per-video", "--json"]

    static let examples = """
        echo '{ suites: [{ suite: demo, limit: 2 }], systems: [consisti2v], options: { steps: 2 }, metrics: [clipsim] }' > plan.yaml
        i2vbench sweep plan.yaml --shard 1/2 && i2vbench sweep plan.yaml --shard 2/2
        i2vbench merge plan.yaml
        i2vbench merge plan.yaml --with-published
        """

    @OptionGroup var options: SweepOptions

    @Argument(
        help: .value(
            "shards", "Folders of the shards (default: those in the results folder that match the plan)."))
    var shards: [String] = []

    @OptionGroup var edits: KeepOption
    @OptionGroup var published: PublishedOption
    @OptionGroup var reports: ReportOption
    @OptionGroup(title: "Messages") var values: PerVideoOption
    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        var sweep = try options.evaluation()
        sweep.withPublished = published.withPublished
        sweep.context.writesReports = !reports.noReport
        let interruption = Interruption()
        let console = ConsoleObserver(messages)
        let watch = console.watch(interruption)
        defer { withExtendedLifetime(watch) {} }
        sweep.context.keepsVideos = edits.keepVideos
        let results = try sweep.merge(shards, observer: console, interruption: interruption)
        if !results.outcomes.contains(where: \.isInterrupted) {
            try messages.show(results, perVideo: values.perVideo)
        }
        if results.exitCode != 0 { throw ExitCode(results.exitCode) }
    }
}

struct PlanPartOptions: ParsableArguments {
    @Option(
        name: .customLong("suite"),
        help: .value("name", "Run only this test set of the plan; can be repeated."))
    var suites: [String] = []

    @OptionGroup var systems: SystemOption

    var isWhole: Bool { suites.isEmpty && systems.names.isEmpty }
}

struct SystemOption: ParsableArguments {
    @Option(
        name: .customLong("row"),
        help: .value(
            "name",
            "Run only this model or variant, such as \"ConsistI2V w/o FrameInit\", and the test set's reference videos; can "
                + "be repeated."))
    var names: [String] = []
}

struct PerVideoOption: ParsableArguments {
    @Flag(help: "Also print the scores of every video.")
    var perVideo = false
}

struct PublishedOption: ParsableArguments {
    @Flag(help: "Add published results from papers to the reports.")
    var withPublished = false
}
