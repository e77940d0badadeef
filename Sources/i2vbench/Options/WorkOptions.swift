import ArgumentParser
import Benchmarks
import Checkpoints
import Foundation
import Generators
import I2VBenchKit
import Store
import Tensor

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
        _ driver: inout EvaluationDriver, on devices: DeviceList, _ console: ConsoleObserver,
        printsList: Bool = false,
        _ body: (EvaluationDriver, ConsoleObserver, Interruption) throws -> Results
    ) throws -> Results? {
        let messages = console.messages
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
        driver.announce = console.announce
        let watch = console.watch(interruption)
        defer { withExtendedLifetime(watch) {} }
        return try PlanningProgress.$current.withValue(PlanningProgress(messages)) {
            try body(driver, console, interruption)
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
