import ArgumentParser
import Benchmarks
import Checkpoints
import Foundation
import Generators
import I2VBenchKit
import Store
import Tensor

/// The option `--retry-crashed`.
struct CrashOption: ParsableArguments {
    @Flag(help: "Retry files that crashed i2vbench in an earlier command.")
    var retryCrashed = false
}

struct KeepOption: ParsableArguments {
    @Flag(
        help:
            "Keep the videos and scores of custom models and metrics although their files were edited. Use it only if the edit cannot change them; the report says so."
    )
    var keepVideos = false
}

struct ReportOption: ParsableArguments {
    @Flag(
        help:
            "Store and print the results, but write no pages or pictures. `i2vbench report` writes them later."
    )
    var noReport = false
}

/// The options that add custom test sets and select earlier versions of test sets.
struct TestSetOptions: ParsableArguments {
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
    var versionOptions: [RecordedCommand.Option] { .init("--suite-version", each: versions) }

    /// Full paths of all such folders.
    var folders: [String] {
        Self.fullPaths(Self.always + suites).uniqued()
    }

    /// The options for a recorded command. They include the folders of `I2VBENCH_SUITES`, so that it can be repeated without
    /// that variable.
    var recorded: [RecordedCommand.Option] {
        .init("--suites", each: Self.fullPaths(Self.always) + suites) + versionOptions
    }

    private static var always: [String] {
        (ProcessInfo.processInfo.environment["I2VBENCH_SUITES"] ?? "").split(separator: ":").map(String.init)
    }

    private static func fullPaths(_ paths: [String]) -> [String] {
        paths.map { URL(fileURLWithPath: $0).standardizedFileURL.path }
    }

    /// Returns the built-in and custom test sets.
    ///
    /// - Throws: `TestSetError` saying which folder or definition is wrong.
    func registry() throws -> TestSetRegistry {
        var registry = try TestSetRegistry(own: folders)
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

/// The value of `--jobs`: the number of videos that are scored in parallel.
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

/// The options of `score`, `ablate` and `sweep` that say how the work is done.
struct WorkOptions: ParsableArguments {
    @Flag(help: "Print the planned work, downloads, estimated cost and warnings, then exit.")
    var dryRun = false

    @OptionGroup var reports: ReportOption
    @OptionGroup(title: "Computing") var parallel: JobsOption
    @OptionGroup(title: "Computing") var crashes: CrashOption
    @OptionGroup(title: "Computing") var edits: KeepOption
    @OptionGroup(title: "Messages") var values: PerVideoOption

    @Flag(help: "Do not download missing weights.")
    var offline = false

    @Flag(help: "Take no finished work from other results folders.")
    var recompute = false

    /// Makes the command compare its inputs with those of this run, and exit. `reproduce` uses it.
    @Option(help: .private)
    var checkInputs: RunReference?

    /// The database of the experiment that `reproduce` repeats. It identifies the code of custom models and metrics.
    @Option(help: .private)
    var originalStore: String?

    /// The run in that database whose samples a limit selects.
    @Option(help: .private)
    var originalRun: Int64?

    func apply(to context: inout EvaluationContext) {
        context.isOffline = offline
        context.recomputes = recompute
        context.jobs = parallel.jobs.number
        context.retriesCrashed = crashes.retryCrashed
        context.keepsVideos = edits.keepVideos
        context.writesReports = !reports.noReport
        context.originalStore = originalStore
        context.originalRun = originalRun
    }

    /// Runs `body` with a console and Ctrl-C. Returns nil if this process had something else to do: a dry run, a check of the
    /// inputs, or the work of one device for another process.
    func perform<Results>(
        _ driver: inout EvaluationDriver, on devices: DeviceList, _ messages: OutputOptions,
        endsWithResults: Bool, printsList: Bool = false,
        _ body: (EvaluationDriver, ConsoleObserver, Interruption) throws -> Results
    ) throws -> (results: Results, announced: Set<Note.Topic>)? {
        if let checkInputs {
            try checkInputs.checkInputs(of: driver, messages)
            return nil
        }
        if dryRun {
            let plan = try PlanningProgress.$current.withValue(PlanningProgress(messages)) {
                try DryRun(driver)
            }
            let text = plan.text(isVerbose: messages.verbose)
            try printsList ? messages.show(plan.records, text) : messages.show(plan.records[0], text)
            return nil
        }

        let configuration = driver.requests[0]
        let generators = configuration.task.isGenerating ? configuration.generators : []
        let process = try DeviceRole(devices, threads: configuration.compute.threads, generators: generators)
        try driver.take(process.role, on: process.device, threads: process.threads)
        if process.isWorker {
            try process.work(driver, messages)
            return nil
        }

        let interruption = Interruption()
        let console = ConsoleObserver(messages, endsWithResults: endsWithResults)
        driver.announce = console.announce
        let watch = console.watch(interruption)
        defer { withExtendedLifetime(watch) {} }
        return try PlanningProgress.$current.withValue(PlanningProgress(messages)) {
            (try body(driver, console, interruption), console.announced)
        }
    }
}

struct JobsOption: ParsableArguments {
    @Option(
        help: .value(
            "n",
            "Number of videos to read in parallel; they share the threads. auto chooses by CPU cores "
                + "and memory."))
    var jobs = JobCount.auto
}

/// The options that every evaluating command takes, with or without a plan.
struct CommonOptions: ParsableArguments {
    @OptionGroup var shared: PlanArguments<Groups.Common>
    @OptionGroup(title: "Reference videos") var references: PlanArguments<Groups.References>
    @OptionGroup(title: "Frames") var frames: PlanArguments<Groups.Frames>
    @OptionGroup(title: "Verdicts") var margin: PlanArguments<Groups.Margin>
    @OptionGroup(title: "Verdicts") var stopping: PlanArguments<Groups.Stopping>
    @OptionGroup(title: "Input files") var prompts: PlanArguments<Groups.Prompts>
    @OptionGroup(title: "Input files") var testSetOptions: TestSetOptions
    @OptionGroup(title: "Input files") var files: PlanArguments<Groups.Files>

    var given: PlanValues {
        shared.given.replaced(
            by: references.given, frames.given, margin.given, stopping.given, prompts.given, files.given)
    }

    func validate() throws {
        try require(
            !stopping.hasEmptyList,
            "--until-decided: expected metrics separated by commas, such as subject_consistency,clipsim.")
    }
}

/// The options of `score` that say what is computed, and where the results go.
struct ScoreOptions: ParsableArguments {
    @Option(
        help: .value(
            "a,b",
            "Metrics, separated by commas: ids from `i2vbench list metrics`, names such as FVD, "
                + "groups (vbench, vbench-t2v, vbench-long, vbench-i2v, paper, all), or custom metrics such as my_judge.py or "
                + "judge.yaml. By default, each test set has its own list; `i2vbench score --help` names "
                + "those for your own files."))
    var metrics: String?

    @OptionGroup var common: CommonOptions

    @Option(help: .value("file", "Path of the SQLite database (default: store.sqlite in the output folder)."))
    var store: String?

    @Option(
        help: .value(
            "folder",
            "Results folder (default: runs/NAME, named after the videos)."
        )
    )
    var out: String?

    @OptionGroup var work: WorkOptions

    var testSetOptions: TestSetOptions { common.testSetOptions }

    /// Returns the configuration that scores these videos.
    ///
    /// - Parameter further: the values of the options that the command declares itself.
    func configuration(scoring videos: [String], _ further: PlanValues, _ computing: SharedComputeOptions)
        -> RunConfiguration
    {
        let values = common.given.replaced(by: further)
        var configuration = RunConfiguration(.score(videos: videos, prompts: nil, images: nil))
        configuration.compute = computing.compute
        configuration.metrics = metrics.map(Self.list)
        configuration.apply(checked: values)
        configuration.directory = FileManager.default.currentDirectoryPath

        var command = RecordedCommand("score", videos, options: .init("--metrics", each: [metrics]))
        command.options += values.replaced(by: computing.arithmetic.given).options + testSetOptions.recorded
        command.options += .init("--device", each: [computing.chosenDevice?.name])
        command.options += .init("--store", each: [store]) + .init("--out", each: [out])
        if work.offline { command.options.append(.init("--offline")) }
        configuration.request = command
        return configuration
    }

    static func list(_ text: String) -> [String] {
        text.split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) }.filter { !$0.isEmpty }
    }
}

extension ScoreOptions {
    /// - Parameter folder: where results go when `--out` names none.
    func evaluation(_ configuration: RunConfiguration, folder: ResultFolder) throws -> Evaluation {
        var evaluation = try Evaluation(
            configuration, folder: out.map { ResultFolder($0) } ?? folder, suites: testSetOptions.registry())
        evaluation.store = store
        work.apply(to: &evaluation.context)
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
        let evaluation = try self.evaluation(configuration, folder: folder)
        var driver = try evaluation.driver
        let performed = try work.perform(&driver, on: devices, messages, endsWithResults: !messages.json) {
            try $0.run(observer: $1, interruption: $2)
        }
        guard let (done, announced) = performed else { return }
        if let interrupted = done.interrupted {
            messages.note(interrupted, in: store ?? evaluation.folder.path)
            throw ExitStatus.interrupted.exit
        }

        let found = done.reports[0]
        messages.noteWork(of: [found.outcome])
        try messages.show(
            JSONResult(found, perVideo: work.values.perVideo),
            messages.text(
                of: found, store: evaluation.context.storePath, perVideo: work.values.perVideo,
                after: announced))
        if case .score(let videos, _, _) = configuration.task,
            let hint = FolderHints.hint(for: found.report, words: videos)
        {
            messages.note(.routine(hint))
        }
        if found.outcome.exitCode != 0 { throw ExitCode(found.outcome.exitCode) }
    }
}

extension OutputOptions {
    func noteWork(of outcomes: [RunOutcome]) {
        if verbose { for outcome in outcomes { note(outcome.work.text) } }
        let videos = outcomes.compactMap(\.videosOfGenerators).reduce(0, +)
        guard videos > 0 else { return }
        let new = min(videos, outcomes.compactMap(\.newVideos).reduce(0, +))
        let time = ProgressReporter.duration((ContinuousClock.now - I2VBench.start) / .seconds(1))
        note("Generated \(CountText.text(new, "video")) and reused \(videos - new) in \(time)")
    }

    /// Says how far an interrupted run has come, and where its numbers are.
    ///
    /// - Parameter results: its folder or store.
    func note(_ interrupted: RunOutcome, in results: String) {
        if interrupted.finishedScores > 0 {
            note(
                "`i2vbench show \(ShellText.quoted(results))` prints the results so far")
        }
        note(Evaluation.Interrupted(outcome: interrupted).description)
    }
}

extension RunOutcome.Work {
    /// A line that counts what the process has generated, decoded and scored.
    var text: String {
        let forwards = forwards.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)" }
        return
            "\(generated) videos generated, \(decoded) decoded, \(scored) scores; network inputs "
            + "processed: \(forwards.isEmpty ? "none" : forwards.joined(separator: ", "))"
    }
}
