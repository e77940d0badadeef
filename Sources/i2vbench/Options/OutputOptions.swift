import Accelerator
import ArgumentParser
import Foundation
import I2VBenchKit
import Tensor

/// The options that choose what a command prints. Results go to standard output, and everything else to standard error.
struct OutputOptions: ParsableArguments {
    @Flag(name: .shortAndLong, help: "Print no progress. The result, its notes and errors are still printed.")
    var quiet = false

    @Flag(name: .shortAndLong, help: "Print more details.")
    var verbose = false

    @Flag(help: "Print the result as JSON.")
    var json = false

    func validate() throws {
        if quiet && verbose { throw ValidationError("--quiet cannot be combined with --verbose.") }
    }

    /// A progress display that fits these options and the terminal.
    ///
    /// - Parameter total: 0 where that is known only once the work has begun.
    func progress(_ title: String, total: Int = 0, doneAtStart: Int = 0) -> ProgressReporter {
        ProgressReporter(title, total: total, doneAtStart: doneAtStart, isQuiet: quiet)
    }

    func note(_ text: String) { note(Note(text)) }

    func note(_ note: Note) { if !quiet { printToStandardError(note) } }

    /// Prints the result, as JSON or as text.
    func show(_ result: @autoclosure () throws -> some Encodable, _ text: @autoclosure () throws -> String)
        throws
    {
        print(json ? try jsonText(result()) : try text())
    }
}

/// One entry of a printed list, as JSON and as a row of a table.
struct Listed {
    let json: JSONObject
    let cells: [String]
    /// Lines that only a verbose list shows.
    var details: [String] = []
}

extension OutputOptions {
    /// Prints a list as JSON or as a table.
    func show(_ header: [String], _ rows: [Listed]) throws {
        let details = rows.filter { verbose && !$0.details.isEmpty }.map { row in
            "\n\n\(row.cells[0])\n" + row.details.map { "  \($0)" }.joined(separator: "\n")
        }
        try show(rows.map(\.json), ConsoleTable(header, rows.map(\.cells)).text + details.joined())
    }
}

/// The JSON that commands print: keys in snake case and in order, so that two runs compare line by line.
func jsonText(_ value: some Encodable) throws -> String {
    try CanonicalJSON.text(value, .readableSnakeCase)
}

/// An optional value whose key is always there, as `null` when there is none.
struct ExplicitNull<Value: Encodable>: Encodable {
    let value: Value?

    func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        if let value { try container.encode(value) } else { try container.encodeNil() }
    }
}

/// Writes a line to standard error, where progress, logs and messages go.
func printToStandardError(_ line: String) {
    let shown = Secrets.maskingLinks(in: line).withoutControlCharacters.fitted(to: STDERR_FILENO)
    FileHandle.standardError.write(Data((shown + "\n").utf8))
}

func printToStandardError(_ note: Note) { printToStandardError(note.line) }

extension String {
    /// The text with control characters replaced, because a terminal would act on an escape sequence in a user's file name or
    /// prompt. Line breaks and tabs stay.
    var withoutControlCharacters: String {
        func isControl(_ scalar: Unicode.Scalar) -> Bool {
            scalar.value < 0x20 && scalar != "\n" && scalar != "\t" || (0x7F...0x9F).contains(scalar.value)
        }
        guard unicodeScalars.contains(where: isControl) else { return self }
        return String(String.UnicodeScalarView(unicodeScalars.map { isControl($0) ? "\u{FFFD}" : $0 }))
    }
}

func printError(_ text: String) {
    guard let record = MessageRecord.line(["kind": "error", "text": Secrets.maskingLinks(in: text)]) else {
        return printToStandardError("error: \(text)")
    }
    // Its separator is a control character, and JSON has escaped all others.
    FileHandle.standardError.write(Data((record + "\n").utf8))
}

/// Progress and errors for programs that show them in their own way, such as the Python package.
enum MessageRecord {
    static let isWanted = ProcessInfo.processInfo.environment["I2VBENCH_MESSAGES"] == "json"

    /// Returns the fields as JSON after a record separator, which distinguishes the line from other output. Returns nil if text
    /// is wanted.
    static func line(_ fields: JSONObject) -> String? {
        isWanted ? try? "\u{1E}" + CanonicalJSON.text(fields) : nil
    }
}
