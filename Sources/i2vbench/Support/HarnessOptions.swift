import ArgumentParser
import Benchmarks
import Checkpoints
import Foundation
import Generators
import I2VBenchKit
import Store
import Tensor

/// What to do with files that the program has crashed on.
struct CrashOption: ParsableArguments {
    @Flag(help: "Retry files that crashed i2vbench in an earlier command.")
    var retryCrashed = false
}

struct KeepOption: ParsableArguments {
    @Flag(
        help:
            "Keep the videos and scores of custom models and metrics although their code was edited. Use it only if the edit cannot change them; the report says so."
    )
    var keepVideos = false
}

/// Suites of the user's own.
struct SuiteOptions: ParsableArguments {
    @Option(
        help: .value(
            "folder",
            "Folder with custom test sets, each in ID/suite.yaml; can be repeated. You can also set "
                + "I2VBENCH_SUITES (folders separated by colons)."))
    var suites: [String] = []

    @Option(
        name: .customLong("suite-version"),
        help: .value(
            "id@version", "Use an earlier version of a test set, such as ucf-101@1.0; can be repeated.")
    )
    var versions: [String] = []

    /// The options that select the same versions in another command.
    var versionWords: [String] { versions.flatMap { ["--suite-version", $0] } }

    /// Full paths of all such folders.
    var folders: [String] {
        Self.fullPaths(Self.always + suites).uniqued()
    }

    /// The options that were given, for a command that is recorded.
    var words: [String] { suites.flatMap { ["--suites", $0] } + versionWords }

    /// A command with options that name the folders of the environment, so that it can be repeated without it.
    static func completing(_ command: [String]) -> [String] {
        let end = command.firstIndex(of: "--") ?? command.count
        return Array(command[..<end]) + fullPaths(always).flatMap { ["--suites", $0] } + command[end...]
    }

    private static var always: [String] {
        (ProcessInfo.processInfo.environment["I2VBENCH_SUITES"] ?? "").split(separator: ":").map(String.init)
    }

    private static func fullPaths(_ paths: [String]) -> [String] {
        paths.map { URL(fileURLWithPath: $0).standardizedFileURL.path }
    }

    /// Throws: `SuiteError` saying which folder or definition is wrong.
    func registry() throws -> SuiteRegistry {
        var registry = try SuiteRegistry(own: folders)
        for name in versions {
            let parts = name.split(separator: "@").map(String.init)
            try require(
                parts.count == 2,
                "--suite-version: expected ID@VERSION, such as ucf-101@1.0, found “\(name)”.")
            try registry.select(version: parts[1], of: parts[0])
        }
        return registry
    }
}

extension SampleMatching.Choice: ExpressibleByArgument {}

/// How many videos are scored at once.
enum JobCount: ExpressibleByArgument {
    case auto
    case fixed(Int)

    init?(argument: String) {
        if argument == "auto" { self = .auto; return }
        guard let number = Int(argument), number > 0 else { return nil }
        self = .fixed(number)
    }

    var defaultValueDescription: String { number.map(String.init) ?? "auto" }

    var number: Int? { if case .fixed(let number) = self { number } else { nil } }
}

/// What videos are compared with, and how they are matched.
struct ReferenceOptions: ParsableArguments {
    @Option(
        parsing: .upToNextOption,
        help: .value(
            "paths",
            "Reference videos for FVD, FID, PSNR and similar metrics. For FVD and FID, an .npz file "
                + "from `i2vbench stats build` works too (default: the test set's reference videos, if it "
                + "has any)."))
    var reference: [String] = []

    @Option(
        help: .value(
            "rule",
            "How to match files with samples. name: by file name only. order: by position. By "
                + "default, files are matched by name, and numbering that looks offset (0–9 against 1–10) "
                + "is an error."))
    var match: SampleMatching.Choice?

    @Flag(help: "For psnr, ssim and lpips: resize and crop reference videos of a different size.")
    var matchSize = false

    @Flag(help: "For psnr, ssim and lpips: compare only the common frames if the reference is shorter.")
    var matchLength = false
}

/// How the work is done; the same for `score`, `run`, `ablate`, `grid` and `sweep`.
struct WorkOptions: ParsableArguments {
    @Flag(help: "Print the planned work, downloads, estimated cost and warnings, then exit.")
    var dryRun = false

    @OptionGroup(title: "Computing") var parallel: JobsOption
    @OptionGroup(title: "Computing") var crashes: CrashOption
    @OptionGroup(title: "Computing") var edits: KeepOption
    @OptionGroup(title: "Messages") var values: PerVideoOption

    @Flag(help: "Do not download missing weights.")
    var offline = false

    /// For `reproduce`: compares the inputs with those of this run, then exits.
    @Option(help: .private)
    var checkInputs: RunReference?

    /// For `reproduce`: the original's database, whose names for the code of custom models and metrics apply.
    @Option(help: .private)
    var originalStore: String?

    var otherStores: [String] { [originalStore].compactMap(\.self) }

    /// A command without the options that hold for one call only. A recorded `--keep-videos` would accept later edits too.
    static func repeatable(_ command: [String]) -> [String] {
        var options = ShellWords(Array(command.prefix { $0 != "--" }))
        let operands = command.dropFirst(options.words.count)
        options.remove("--original-store")
        return options.words.filter { $0 != "--keep-videos" } + operands
    }

    var jobs: JobCount { parallel.jobs }
}

struct JobsOption: ParsableArguments {
    @Option(
        help: .value(
            "n",
            "Number of videos to read in parallel; they share the threads. auto chooses by CPU cores "
                + "and memory."))
    var jobs = JobCount.auto
}

/// What `run` and `score` have in common.
struct HarnessOptions: ParsableArguments {
    @Option(
        help: .value(
            "a,b",
            "Metrics, separated by commas: ids from `i2vbench list metrics`, names such as FVD, "
                + "groups (vbench, vbench-t2v, vbench-long, vbench-i2v, paper, all), or custom metrics such as my_judge.py or "
                + "judge.yaml. By default, each test set has its own list; `i2vbench score --help` names "
                + "those for your own files."))
    var metrics: String?

    static let weightsHelp =
        "official, demo (small built-in networks), synthetic[:SALT] (random, for testing), or a "
        + "checkpoint file or folder. In a list separated by commas, each network comes from the first "
        + "source that has it"

    @Option(
        help: .value(
            "weights", weightsHelp + " (default: official, unless the test set sets others, as demo does)."))
    var weights: String?

    @OptionGroup(title: "Reference videos") var references: ReferenceOptions
    @OptionGroup(title: "Frames") var frames: FrameArguments

    @Option(help: .value("file", "Path of the SQLite database (default: store.sqlite in the output folder)."))
    var store: String?

    @Option(
        help: .value("folder", "Results folder (default: runs/NAME, named after the test set or the videos).")
    )
    var out: String?

    @Option(help: .value("n", "Maximum number of samples, spread evenly over categories."))
    var limit: Int?

    @Option(help: .value("n", "Skip the samples that --limit n selects, to confirm a result on others."))
    var skip: Int?

    @Option(help: .value("a,b", "Use only these categories."))
    var categories: String?

    @Option(
        help: .value(
            "seconds", "Seconds that a custom model or metric may be silent while it works on a video."))
    var timeLimit = ExternalGenerator.defaultTimeLimit

    @OptionGroup(title: "Verdicts") var verdicts: VerdictOptions
    @OptionGroup var work: WorkOptions

    /// For `reproduce`, whose comparison would say nothing of features that were copied.
    @Flag(help: ArgumentHelp("Do not reuse results from other folders.", visibility: .hidden))
    var recompute = false

    @OptionGroup(title: "Input files") var own: SuiteOptions
    @OptionGroup(title: "Input files") var input: InputArguments

    func configuration(_ task: RunConfiguration.Task, _ computing: SharedComputeOptions) -> RunConfiguration {
        var configuration = RunConfiguration(task)
        configuration.compute = computing.compute
        configuration.metrics = metrics.map(Self.list)
        configuration.reference = references.reference
        configuration.match = references.match
        configuration.input = input.options
        configuration.weights = weights
        configuration.limit = limit
        configuration.skip = skip
        configuration.reportSettings.margins = verdicts.margin.margins
        configuration.untilDecided = verdicts.decidingMetrics
        configuration.fitting.matchesSize = references.matchSize
        configuration.fitting.matchesLength = references.matchLength
        configuration.frames = frames.options
        configuration.timeLimit = timeLimit
        configuration.categories = categories.map(Self.list) ?? []
        let name = CommandLine.arguments.first.map { URL(fileURLWithPath: $0).lastPathComponent }
        configuration.record(
            SuiteOptions.completing(
                WorkOptions.repeatable([name ?? "i2vbench"] + CommandLine.arguments.dropFirst())))
        configuration.directory = FileManager.default.currentDirectoryPath
        return configuration
    }

    static func list(_ text: String) -> [String] {
        text.split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) }.filter { !$0.isEmpty }
    }
}

extension HarnessOptions {
    /// - Parameter folder: where results go when `--out` names none.
    func evaluation(_ configuration: RunConfiguration, folder: ResultFolder) throws -> Evaluation {
        var evaluation = try Evaluation(
            configuration, folder: out.map { ResultFolder($0) } ?? folder, suites: own.registry())
        evaluation.store = store
        evaluation.retriesCrashed = work.crashes.retryCrashed
        evaluation.context.recomputes = recompute
        evaluation.context.keepsVideos = work.edits.keepVideos
        evaluation.context.otherStores = work.otherStores
        evaluation.isOffline = work.offline
        evaluation.jobs = work.jobs.number
        return evaluation
    }

    /// Carries out an evaluation and prints its tables.
    ///
    /// - Parameter folder: where results go when `--out` names none.
    /// - Throws: `ExitCode` for runs that are partial, besides the errors of the modules.
    func evaluate(
        _ configuration: RunConfiguration, on devices: DeviceList, folder: ResultFolder,
        _ messages: OutputOptions
    ) throws {
        var evaluation = try self.evaluation(configuration, folder: folder)
        if let recorded = work.checkInputs {
            return try recorded.checkInputs(of: evaluation.driver, messages)
        }
        if work.dryRun {
            let dryRun = try DryRun(evaluation.driver)
            return try messages.show(dryRun.records[0], dryRun.text)
        }
        let generators = configuration.task.isGenerating ? configuration.generators : []
        let process = try DeviceRole(devices, threads: configuration.compute.threads, generators: generators)
        evaluation.context.role = process.role
        evaluation.configuration.compute.device = process.device
        evaluation.configuration.compute.threads = process.threads
        if process.isWorker { return try process.work(evaluation.driver, messages) }
        let interruption = Interruption()
        let console = ConsoleObserver(messages, endsWithResults: !messages.json)
        let watch = console.watch(interruption)
        defer { withExtendedLifetime(watch) {} }
        let found: EvaluationReport
        do {
            found = try evaluation.run(observer: console, interruption: interruption)
        } catch let interrupted as Evaluation.Interrupted {
            messages.note(interrupted.outcome, in: store ?? evaluation.folder.path)
            throw ExitStatus.interrupted.exit
        }
        if messages.verbose { messages.note(found.outcome.work.text) }
        let (report, folder) = (found.report, found.folder)
        try messages.show(
            JSONResult(report, folder: folder, perVideo: work.values.perVideo),
            messages.text(of: report, in: folder, perVideo: work.values.perVideo))
        if case .score(let videos, _, _) = configuration.task,
            let hint = FolderHints.hint(for: report, words: videos)
        {
            messages.note(hint)
        }
        if found.outcome.exitCode != 0 { throw ExitCode(found.outcome.exitCode) }
    }
}

extension OutputOptions {
    /// Says how far an interrupted run has come, and where its numbers are.
    ///
    /// - Parameter results: its folder or store.
    func note(_ interrupted: RunOutcome, in results: String) {
        if interrupted.finishedScores > 0 {
            note(
                "`i2vbench show \(ShellText.quoted("\(results):\(interrupted.run)"))` prints the "
                    + "results so far")
        }
        note(Evaluation.Interrupted(outcome: interrupted).description)
    }
}

extension RunOutcome.Work {
    /// What a process read and computed; nothing where everything was there already.
    var text: String {
        let forwards = forwards.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)" }
        return
            "\(generated) videos generated, \(decoded) decoded, \(scored) scores; network inputs "
            + "processed: \(forwards.isEmpty ? "none" : forwards.joined(separator: ", "))"
    }
}
