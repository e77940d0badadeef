import Accelerator
import ArgumentParser
import Foundation
import I2VBenchKit
import Tensor

/// The options for device, threads and precision of every command that runs a network.
typealias ComputeOptions = ComputeOptionsFor<Device>
/// The same for commands that can divide their videos among several devices.
typealias SharedComputeOptions = ComputeOptionsFor<DeviceList>

/// The value of `--device`.
protocol DeviceArgument: ExpressibleByArgument, Sendable {
    static var cpu: Self { get }
    static var help: String { get }
    var first: Device { get }
}

struct ComputeOptionsFor<Devices: DeviceArgument>: ParsableArguments {
    @OptionGroup var workers: ThreadOption

    @Option(name: .customLong("device"), help: .value("device", Devices.help + " The default is cpu."))
    var chosenDevice: Devices?

    var device: Devices { chosenDevice ?? .cpu }

    @OptionGroup var arithmetic: PlanArguments<Groups.Arithmetic>

    var hasPrecision: Bool { arithmetic.given["precision"] != nil }

    /// The setting for `Compute.$current.withValue`. The device is opened by `Compute.checked()`.
    var compute: Compute {
        var compute = arithmetic.given.configuration.compute
        compute.threads = workers.count
        compute.device = device.first
        compute.choosePrecision(hasPrecision ? compute.precision : nil)
        return compute
    }
}

struct ThreadOption: ParsableArguments {
    @Option(help: "Worker threads (default: all CPU cores). Results do not depend on it.")
    var threads: Int?

    var count: Int { threads ?? ProcessInfo.processInfo.activeProcessorCount }
}

/// Throws `ValidationError` with the message `problem` unless the condition holds.
func require(_ holds: Bool, _ problem: @autoclosure () -> String) throws {
    if !holds { throw ValidationError(problem()) }
}

extension ArgumentHelp {
    /// Returns help with a name for the option's value, as in `--out <folder>`.
    static func value(_ name: String, _ text: String) -> ArgumentHelp { ArgumentHelp(text, valueName: name) }
}

extension Device: ExpressibleByArgument {
    public init?(argument: String) { try? self.init(named: argument) }
    public static var allValueStrings: [String] { ["cpu", "cuda"] }
    public var defaultValueDescription: String { name }
}

extension Device: DeviceArgument {
    static let help = "Device for the networks; cuda:1 is the second GPU. GPUs are experimental."
    var first: Device { self }
}

extension DeviceList: DeviceArgument {
    static let help = PlanOption.device.help

    package init?(argument: String) { try? self.init(argument) }
    package static var allValueStrings: [String] { ["cpu", "cuda", "cuda:0,1", "cuda:all"] }
    package var defaultValueDescription: String { name }
}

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

/// The exit codes of `i2vbench`.
enum ExitStatus: Int32, Sendable {
    /// Everything asked for was done.
    case success = 0
    /// Something failed that no other code describes.
    case failure = 1
    /// Some samples or metrics could not be computed; the rest was.
    case partial = 2
    /// `compare --fail-if-worse`: significantly worse, and not shown to be within the margin.
    case worse = 3
    /// `compare --fail-if-worse`: neither shown to be worse nor within the margin.
    case undecided = 4
    /// The command line was not understood.
    case usage = 64
    /// An input is not what it should be.
    case badData = 65
    /// A checkpoint that is needed is not on this machine.
    case weightsUnavailable = 69
    /// Ctrl-C; the state was saved.
    case interrupted = 130

    /// Thrown by a command to end with this status without another message.
    var exit: ExitCode { ExitCode(rawValue) }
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

/// Checks that the process may open enough files.
enum OpenFiles {
    /// A run has about a dozen files open. With a lower limit than this, system libraries end the process without a message.
    private static let fewest = 32

    static func check() throws {
        var limit = rlimit()
        guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0, limit.rlim_cur < fewest
        else { return }
        throw RunnerError.option(
            "ulimit -n", expected: "at least \(fewest) open files", found: "\(limit.rlim_cur)",
            advice: "Raise the limit with `ulimit -n 1024`.")
    }
}
