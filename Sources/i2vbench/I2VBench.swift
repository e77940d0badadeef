import ArgumentParser
import CProcess
import Foundation
import I2VBenchKit
import Tensor

/// The entry point of the `i2vbench` executable, with the list of its commands.
@main
struct I2VBench: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "i2vbench", abstract: "Evaluate image-to-video models.",
        discussion: """
            Sweep a test set:    i2vbench sweep my-clips
            Run an ablation:     i2vbench ablate my-clips
            Save the report:     i2vbench report runs/my-clips --out results.md

            `score` does the same for finished videos. For a first try without downloads: i2vbench ablate demo-56

            Shell completions: i2vbench --generate-completion-script bash (or zsh, fish).
            """,
        version: I2VBenchVersion.text,
        groupedSubcommands: [
            CommandGroup(
                name: "Main",
                subcommands: [
                    SweepCommand.self, AblateCommand.self, ScoreCommand.self, ReportCommand.self,
                    CompareCommand.self,
                ]),
            CommandGroup(
                name: "Results",
                subcommands: [
                    RunsCommand.self, ShowCommand.self, ViewCommand.self, ExplainCommand.self,
                    ReproduceCommand.self, PruneCommand.self,
                ]),
            CommandGroup(
                name: "Set-up and data",
                subcommands: [
                    DoctorCommand.self, WeightsCommand.self, TestSetCommand.self, ListCommand.self,
                    ImportCommand.self, ImportScoresCommand.self, StatsCommand.self,
                ]),
            CommandGroup(name: "Cluster", subcommands: [SlurmCommand.self, MergeCommand.self]),
            CommandGroup(
                name: "Other",
                subcommands: [
                    GenerateCommand.self, StudyCommand.self,
                    CacheCommand.self, LicencesCommand.self,
                    DemoCommand.self, InspectCommand.self, ConvertCommand.self, ExtractCommand.self,
                ]),
        ])

    static let start = ContinuousClock.now

    /// Parses, runs, and turns whatever was thrown into a message on standard error and an exit code.
    static func main() async {
        // Read `start` now, so that it records the start of the process. Swift computes a static value when it is first read.
        _ = start
        do {
            // The parser's help traps in a terminal that has no room for its two columns.
            if let columns = ProcessInfo.processInfo.environment["COLUMNS"].flatMap({ Int($0) }), columns < 40
            {
                setenv("COLUMNS", "40", 1)
            }
            _ = try KernelTier.chosen(ProcessInfo.processInfo.environment)
            try requireKnownCommand()
            var command = try parseArguments()
            try OpenFiles.check()
            try (command as? any WritingCommand)?.checkOutputs()
            if var asynchronous = command as? any AsyncParsableCommand {
                try await asynchronous.run()
            } else {
                try command.run()
            }
            requireOutput()
        } catch let error as any UserFacingError {
            printError("\(error)")
            Foundation.exit(error.exitCode)
        } catch is CancellationError {
            Foundation.exit(ExitStatus.interrupted.rawValue)
        } catch  where error.foundationDescription != nil {
            printError(error.readableDescription)
            Foundation.exit(ExitStatus.failure.rawValue)
        } catch {
            Examples.print(for: Array(CommandLine.arguments.dropFirst()), after: error)
            requireOutput()
            let status = exitCode(for: error)
            let text = message(for: error)
            guard MessageRecord.isWanted, status != .success, !text.isEmpty else { exit(withError: error) }
            printError(text)
            Foundation.exit(status.rawValue)
        }
    }

    private static func parseArguments() throws -> any ParsableCommand {
        let arguments = Array(CommandLine.arguments.dropFirst())
        let check = OptionCheck(arguments)
        try check.requireRanges()
        do {
            return try parseAsRoot(OptionCheck.joiningRepeatedLists(arguments))
        } catch  where exitCode(for: error) == .validationFailure {
            try check.requireOwnNames()
            try check.requireCommas()
            throw error
        }
    }

    /// Throws for an unknown command, with the nearest names. The parser would only call it an unexpected argument.
    private static func requireKnownCommand() throws {
        guard let word = CommandLine.arguments.dropFirst().first, !word.hasPrefix("-") else { return }
        let known = configuration.groupedSubcommands.flatMap(\.subcommands).compactMap { command in
            command.configuration.commandName
        }
        guard word != "help", !known.contains(word) else { return }
        throw RunnerError.unknownName(kind: "command", word, known)
    }

    /// Ends the process where results that were printed did not reach their file, for example on a full disk.
    private static func requireOutput() {
        let code = cprocess_flush_output()
        guard code != 0 else { return }
        printError("the output could not be written: \(String(cString: strerror(code)))")
        Foundation.exit(ExitStatus.failure.rawValue)
    }
}
