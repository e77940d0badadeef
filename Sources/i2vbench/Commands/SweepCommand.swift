import ArgumentParser
import I2VBenchKit

/// `i2vbench sweep`: generates and scores videos. `SweepArguments` has its options and runs it.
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
                - { test_set: ucf-101, data: ../ucf101, limit: 64 }
              models: [consisti2v, my_model.py]  # default: consisti2v
              seeds: 0..2
              ablations: paper          # or factorial, or [full, FrameInit, T.Cond+S.Cond]
              metrics: [FVD, CLIPSIM]   # default: the test set's
              options:                  # the models' options, as on the command line
                steps: 25
                text-guidance: [1, 4]   # a list gives a variant for each value

            Further keys: name, paper (tables and figures that each finished sweep refreshes), weights, with_published, margin, allow, until_decided, generator_weights, protocol, negative_prompt, crf, \
            lossless, real_clips, device, precision, exact, match, match_size, match_length, workers, free_gpu, time_limit. A test set can have its own name, \
            categories, prompts, reference, annotations, metrics, ablations and options. A model is a bundled one, a script, a control \
            such as still, a folder of videos, or imported videos such as systems/SEINE.json. It can override options, \
            weights and negative_prompt: { model: consisti2v, name: quick, options: { steps: 10 } }. Paths are \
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

    @OptionGroup var sweep: SweepArguments

    func run() throws { try sweep.run(sweep.options.source) }
}

/// `i2vbench merge`: joins the shards of a sweep and writes its reports.
struct MergeCommand: ShortHelpCommand {
    static let configuration = CommandConfiguration(
        commandName: "merge", abstract: "Merge the shards of a plan and write its reports.",
        discussion: """
            All shards must be present and have the same plan, weights, protocols and version of i2vbench. \
            The results are identical to those of an unsplit sweep. If options of `i2vbench sweep` changed the plan, \
            such as --limit or --steps, repeat them here. Checkpoints that a training has saved since a shard began are \
            called unfinished, and are not in the report.

            Exit codes: 0 success, 2 some samples or metrics are missing, 64 usage, 65 shards that do not \
            match.
            """)

    static let commonOptions = ["--out", "--with-published", "--per-video", "--json"]

    static let examples = """
        echo '{ test_sets: [{ test_set: demo, limit: 2 }], options: { steps: 2 }, metrics: [clipsim] }' > plan.yaml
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
            try console.show(results, perVideo: values.perVideo)
        }
        if results.exitCode != 0 { throw ExitCode(results.exitCode) }
    }
}

struct ModelOption: ParsableArguments {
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
