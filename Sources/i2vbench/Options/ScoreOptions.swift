import ArgumentParser
import Benchmarks
import Checkpoints
import Foundation
import Generators
import I2VBenchKit
import Store
import Tensor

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
        let console = ConsoleObserver(messages, endsWithResults: !messages.json)
        let performed = try work.perform(&driver, on: devices, console) {
            try $0.run(observer: $1, interruption: $2)
        }
        guard let done = performed else { return }
        if let interrupted = done.interrupted {
            messages.note(interrupted, in: store ?? evaluation.folder.path)
            throw ExitStatus.interrupted.exit
        }

        let found = done.reports[0]
        messages.noteWork(of: [found.outcome])
        try messages.show(
            JSONResult(found, perVideo: work.values.perVideo),
            console.text(of: found, store: evaluation.context.storePath, perVideo: work.values.perVideo))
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
