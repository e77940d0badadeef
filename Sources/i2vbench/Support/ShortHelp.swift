import ArgumentParser
import Foundation

/// A command with so many options that `--help` shows only the common ones. `--help-hidden` shows all.
protocol ShortHelpCommand: ExampleCommand {
    /// Long names such as `--out`, in the order in which `--help` lists them.
    static var commonOptions: [String] { get }
    /// The first words of the first paragraph of the discussion that `--help` leaves out; nil to show all of it.
    static var firstDetail: String? { get }
}

extension ShortHelpCommand {
    static var firstDetail: String? { nil }
}

/// The parser's help for a command, reduced to its common options.
///
/// The parser can hide options itself, but it then also drops them from shell completions, from the manual page and from its
/// suggestions for misspelt options. Commands that share an option could not differ in whether they show it, either.
struct ShortHelp {
    /// A heading such as `OPTIONS:` with its entries, each of one or more lines.
    private struct Section {
        var title: String
        var entries: [String] = []
    }

    let text: String

    private static let usagePrefix = "USAGE: "
    private static let argumentsTitle = "ARGUMENTS"

    /// Returns nil if the message is not the command's help, as when `--version` was given too.
    ///
    /// - Parameter message: all that the parser prints for `--help`.
    init?(of command: any ShortHelpCommand.Type, from message: String) {
        let lines = message.components(separatedBy: "\n")
        guard let usage = lines.firstIndex(where: { $0.hasPrefix(Self.usagePrefix) }) else { return nil }
        let sections = Self.sections(in: lines[(usage + 1)...])
        let entries = sections.flatMap(\.entries)
        let common = command.commonOptions.compactMap { name in
            entries.first { $0.split(maxSplits: 1) { $0.isWhitespace || $0 == "," }.first == name[...] }
        }
        guard common.count == command.commonOptions.count else { return nil }

        let details = command.firstDetail.flatMap { words in lines.firstIndex { $0.hasPrefix(words) } }
        let arguments = sections.filter { $0.title == Self.argumentsTitle }.flatMap(\.entries)
        let name = lines[usage].dropFirst(Self.usagePrefix.count).split(separator: " ")
            .prefix { $0.first?.isLetter == true }.joined(separator: " ")
        let hiddenTopics = details == nil ? "all options" : "all options, further details and exit codes"
        let blocks: [[String]] = [
            lines[..<(details ?? usage)] + [lines[usage]],
            [Self.argumentsTitle + ":"] + arguments,
            ["COMMON OPTIONS:"] + common,
            ["For \(hiddenTopics): \(name) --help-hidden"],
        ]
        text = blocks.map { $0.joined(separator: "\n") }.joined(separator: "\n\n")
    }

    /// Splits help into sections. Headings are not indented, entries are indented by two spaces, and their further lines by
    /// more.
    private static func sections(in lines: ArraySlice<String>) -> [Section] {
        var sections: [Section] = []
        for line in lines where !line.isEmpty {
            guard line.hasPrefix(" "), let last = sections.indices.last else {
                sections.append(Section(title: String(line.dropLast())))
                continue
            }
            if line.hasPrefix("   "), let entry = sections[last].entries.popLast() {
                sections[last].entries.append(entry + "\n" + line)
            } else {
                sections[last].entries.append(line)
            }
        }
        return sections
    }
}
