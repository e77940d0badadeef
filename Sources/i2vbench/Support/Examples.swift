import ArgumentParser
import Foundation

/// A command whose help ends with examples. They work as they stand, in an empty folder.
protocol ExampleCommand: ParsableCommand {
    /// Shell commands, one a line.
    static var examples: String { get }
}

/// Prints the examples at the end of a command's help.
enum Examples {
    /// Prints the help that was asked for with the examples of its command, and ends the process. Does nothing for other
    /// errors.
    static func print(for arguments: [String], after error: any Error) {
        let asksForHelp = arguments.contains { ["-h", "--help", "help"].contains($0) }
        guard I2VBench.exitCode(for: error) == .success,
            asksForHelp || arguments.allSatisfy({ !$0.hasPrefix("-") }),
            let command = command(named: arguments) as? any ExampleCommand.Type
        else { return }
        let lines = command.examples.split(separator: "\n").map { "  \($0)" }
        let help = I2VBench.fullMessage(for: error)
        let short = (command as? any ShortHelpCommand.Type).flatMap { ShortHelp(of: $0, from: help) }
        Swift.print(short?.text ?? help)
        Swift.print("\nEXAMPLES:\n" + lines.joined(separator: "\n"))
        Foundation.exit(ExitStatus.success.rawValue)
    }

    /// The innermost command that words such as `demo render --help` name.
    static func command(named arguments: [String]) -> any ParsableCommand.Type {
        var command: any ParsableCommand.Type = I2VBench.self
        for word in arguments where word != "help" {
            let next = command.configuration.subcommands.first {
                ($0.configuration.commandName ?? String(describing: $0).lowercased()) == word
            }
            guard let next else { break }
            command = next
        }
        return command
    }
}
