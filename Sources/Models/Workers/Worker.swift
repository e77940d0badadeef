import Files
import Foundation
import Hashing
import Records
import Synchronization
import Tensor

/// Runs the program of a custom model or metric as a child process. Only one thread may use a worker at a time.
///
/// The program's first line of output is its *description*: its name, options and files, as JSON. Creating a worker starts
/// the program just to read that line. It is started again for the first request, and after a failure, and each time it must
/// still have the same files and description. `docs/reference/workers.md` describes the protocol.
package final class Worker: @unchecked Sendable {
    package let program: WorkerProgram
    /// The program's description of itself.
    package let description: WorkerDescription
    package let options: [String: OptionValue]
    package let optionFiles: OptionFiles
    /// The code that its results are stored under. The caller that knows the rest of the key sets it before the first request.
    package var code: ProgramCode?
    /// Seconds that it may be silent while it has a request.
    package var timeLimit: Double
    /// File that takes what the worker prints to standard error.
    package var log = "/dev/null"
    /// Further variables for the worker, such as the GPU that it is to use.
    package var environment: [String: String] = [:]

    /// A running process, with what is known of its state.
    final class Session {
        let process: WorkerProcess
        /// The options that it was started with.
        let options: [String: OptionValue]
        /// The files that they name, as they were before it started.
        let stamps: Set<FileStamp>
        var requests = 0
        /// Whether the model is known to be in memory, because the program has said so or has answered a request.
        var hasLoaded = false
        var usage = WorkerUsage()
        /// Whether its last answer was an error.
        var hasFailed = false
        /// The sample of that error, if it has failed in two processes, and so is bad itself.
        var badSample: String?

        init(_ process: WorkerProcess, options: [String: OptionValue], stamps: Set<FileStamp>) {
            self.stamps = stamps
            self.process = process
            self.options = options
        }
    }

    /// The options that its processes were seen to read only once. Variants with one description share them.
    final class StartOptions: Sendable { let names = Mutex<Set<String>>([]) }

    /// The cached file hashes. The threads that talk to workers do not inherit them, and would otherwise hash a checkpoint
    /// again.
    let digests = FileDigests.current
    var session: Session?
    let startOptions: StartOptions

    private static let patience = 5.0
    /// The least time, in seconds, that a process gets to import its libraries and describe itself.
    private static let startLimit = 600.0

    /// Starts the program and reads its description.
    ///
    /// - Parameter history: supplies the recorded modules and weights that the program is asked about.
    /// - Throws: `WorkerError`.
    package init(_ program: WorkerProgram, timeLimit: Double, history: ProgramHistory) throws {
        let questions = history.questions
        func describe(_ program: WorkerProgram) throws -> WorkerDescription {
            do {
                return try Self.describe(program, within: timeLimit, environment: questions)
            } catch let error as WorkerError {
                guard let earlier = history.description(beforeDeletion: program) else { throw error }
                return earlier
            }
        }
        let first = try describe(program)
        let typed = program.withSpellings(for: first)
        self.program = typed
        self.timeLimit = timeLimit
        // A description may depend on the options.
        description =
            typed == program ? first : try describe(typed)
        options = try description.values(for: typed)
        optionFiles = try OptionFiles(options, of: typed, description)
        startOptions = StartOptions()
        let declaredOptions = description.options ?? [:]
        if let unknown = description.restart?.first(where: { declaredOptions[$0] == nil }) {
            throw WorkerError.unusable(
                path: program.path, expected: "names of its options in “restart”", found: "“\(unknown)”",
                advice: "Declare this option in “options”, or remove it from “restart”.")
        }
    }

    /// Creates a worker for the same program with other options, without starting it to read its description again.
    ///
    /// - Returns: nil unless `program` differs from that of `other` only in options that need no restart.
    /// - Throws: `WorkerError.option`.
    package init?(_ program: WorkerProgram, describedBy other: Worker) throws {
        let typed = program.withSpellings(for: other.description)
        guard program.path == other.program.path, program.sha256 == other.program.sha256,
            let restart = other.description.restart,
            restart.allSatisfy({ typed.given[$0] == other.program.given[$0] })
        else { return nil }
        self.program = typed
        description = other.description
        timeLimit = other.timeLimit
        options = try description.values(for: typed)
        optionFiles = try OptionFiles(options, of: typed, description)
        startOptions = other.startOptions
    }

    private static func describe(
        _ program: WorkerProgram, within seconds: Double, environment: [String: String]
    )
        throws -> WorkerDescription
    {
        let errors = try StartupLog()
        let process = try start(program, environment: environment, log: errors.file)
        // It is started again for the first request: until then, others may need its memory.
        defer { process.stop(patience: 0) }
        do {
            return try description(of: process, program, within: seconds) {}
        } catch let failure as WorkerError {
            // The log is complete only when the process has ended.
            process.stop(patience: 0)
            if case .unusable = failure, let exception = errors.exception {
                throw WorkerError.rejected(path: program.path, reason: exception)
            }
            throw failure.adding(errors.lines.last)
        }
    }

    /// Another worker of the same program, not started yet.
    package init(like other: Worker) {
        program = other.program
        description = other.description
        options = other.options
        optionFiles = other.optionFiles
        startOptions = other.startOptions
        code = other.code
        timeLimit = other.timeLimit
        log = other.log
        environment = other.environment
    }

    /// Identifies the model that a process has in memory. Workers with equal values can use the same process.
    package struct Model: Sendable, Hashable {
        var path: String
        var sha256: String
        var options: [String: OptionValue]
    }

    /// The model that this worker needs: the script, and the options that a process reads only once, such as a checkpoint.
    /// Further options join these when a process reports that it has read them only once.
    package var model: Model { model(with: options) }

    func model(with options: [String: OptionValue]) -> Model {
        let read = startOptions.names.withLock { $0 }
        let startupOptions = options.filter { name, _ in
            guard let restart = description.restart else { return true }
            return restart.contains(name) || read.contains(name) || read.contains(WorkerUsage.allOptions)
        }
        return Model(path: program.path, sha256: program.sha256, options: startupOptions)
    }

    var isRunning: Bool { session != nil }

    /// Continues with the process of another worker if that has the right model, and ends it otherwise.
    ///
    /// - Returns: whether the process goes on.
    func takeProcess(of other: Worker) -> Bool {
        guard let running = other.session, other.model(with: running.options) == model else {
            other.rest()
            return false
        }
        other.session = nil
        session = running
        log = other.log
        return true
    }

    /// Ends the process. The next request starts it again.
    package func rest() { end(patience: Self.patience) }

    /// Returns how the process ended.
    @discardableResult
    func end(patience: Double) -> String {
        defer { session = nil }
        return session?.process.stop(patience: patience) ?? ""
    }

    /// The running process, or a new one that has been found to be the planned model.
    func running(_ check: () throws -> Void) throws -> Session {
        if let session { return session }
        let stamps = optionFiles.stamps
        try checkFiles(isStarting: true)
        let process = try Self.start(program, environment: environment, log: log)
        let found = try Self.description(of: process, program, within: timeLimit, check)
        try checkFiles(isStarting: true)
        guard found.agrees(with: description) else {
            throw changed("the description of \(program.path.fileName), such as its “weights”,")
        }
        let started = Session(process, options: options, stamps: stamps)
        session = started
        return started
    }

    /// - Parameter isStarting: Python reads its code once, so an edit matters only to a new process. The files of options may
    ///   be read for every request, or be mapped into memory.
    /// - Throws: `WorkerError.changed`.
    func checkFiles(isStarting: Bool) throws {
        if isStarting || !program.path.hasSuffix(".py") {
            if (try? SHA256.hex(ofFile: program.path)) != program.contents {
                throw changed(program.path.fileName)
            }
        }
        let listed = code?.changedListedFile(isStarting: isStarting)
        if let listed, listed.option == nil { throw changed(listed.path) }
        guard let name = listed?.option ?? optionFiles.changedOption() else { return }
        throw WorkerError.changed(
            worker: description.name, what: "\(listed?.path ?? optionFiles.paths[name] ?? "") (\(name))",
            advice:
                "Use a copy that nothing writes to. If the script itself writes there, declare the option "
                + "with \"output\": true.")
    }

    func changed(_ file: String) -> WorkerError {
        .changed(
            worker: description.name, what: file,
            advice: "Run the command again, with --keep-videos if the edit cannot change any result.")
    }

    private static func start(_ program: WorkerProgram, environment: [String: String], log: String) throws
        -> WorkerProcess
    {
        let options = String(decoding: try JSONEncoder().encode(program.given), as: UTF8.self)
        let modules = [WorkerProgram.adapters, ProcessInfo.processInfo.environment["PYTHONPATH"]]
        let variables = [
            "I2VBENCH_OPTIONS": options, "PYTHONUNBUFFERED": "1",
            "PYTHONPATH": modules.compactMap { $0?.isEmpty == false ? $0 : nil }.joined(separator: ":"),
        ]
        let secrets =
            program.given.values.flatMap { Secrets.linkQueries(inValue: $0.text) }
            + KnownSecrets.ofProcess.spellings
        do {
            return try WorkerProcess(
                program.command, environment: variables.merging(environment) { $1 }, log: log,
                masking: secrets)
        } catch let error as POSIXError {
            throw WorkerError.unusable(
                path: program.path, expected: "a program that starts", found: error.localizedDescription,
                advice: "")
        }
    }

    private static func description(
        of process: WorkerProcess, _ program: WorkerProgram, within seconds: Double,
        _ check: () throws -> Void
    ) throws -> WorkerDescription {
        func unusable(_ found: String) -> WorkerError {
            process.stop(patience: 0)
            return .unusable(
                path: program.path, expected: "a description as JSON", found: found,
                advice: "The first line describes the worker: {\"protocol\": 1, \"name\": \"My model\"}.")
        }
        let seconds = max(seconds, startLimit)
        let line: String
        do {
            line = try process.line(before: .now + .seconds(seconds), check: check)
        } catch WorkerProcess.Silence.ended {
            throw unusable("its end (\(process.stop(patience: 1)))")
        } catch WorkerProcess.Silence.timedOut {
            throw unusable("no output after \(Int(seconds)) s")
        }
        guard var found = try? decoder.decode(WorkerDescription.self, from: Data(line.utf8)) else {
            if let reason = (try? decoder.decode(Message.self, from: Data(line.utf8)))?.error {
                throw WorkerError.rejected(path: program.path, reason: WorkerError.excerpt(of: reason))
            }
            throw unusable("“\(WorkerError.excerpt(of: line, length: 80))”")
        }
        guard found.protocol == WorkerDescription.current else {
            throw unusable("protocol \(found.protocol), but i2vbench supports \(WorkerDescription.current)")
        }
        let names =
            [found.name, found.unit ?? ""] + (found.options ?? [:]).keys
            + (found.components ?? []).map(\.name)
        if let long = names.first(where: { $0.utf8.count > Limits.nameBytes }) {
            process.stop(patience: 0)
            throw WorkerError.unusable(
                path: program.path, expected: "names of at most \(Limits.nameBytes) bytes",
                found: "“\(long.prefix(30))…” with \(long.utf8.count)", advice: "Shorten it.")
        }
        found.warnings = found.warnings?.map(KnownSecrets.ofProcess.masking)
        return found
    }

    static let decoder: JSONDecoder = {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return decoder
    }()
}

/// A temporary file for a program's standard error before it has a log.
private struct StartupLog: ~Copyable {
    let file = FileManager.default.temporaryDirectory.appendingPathComponent("i2vbench-\(UUID().uuidString)")
        .path

    init() throws { _ = FileManager.default.createFile(atPath: file, contents: nil) }

    deinit { unlink(file) }

    var lines: [String] {
        let text = (try? String(contentsOfFile: file, encoding: .utf8)) ?? ""
        return text.split(separator: "\n").map(String.init)
    }

    /// The Python exception that has ended the program, with the last line outside of installed packages; nil if there is none.
    var exception: String? {
        let lines = lines
        guard let lastFrame = lines.lastIndex(where: { $0.hasPrefix("  File \"") }),
            let message = lines[lastFrame...].first(where: { !$0.hasPrefix(" ") })
        else { return nil }
        let frames = lines[...lastFrame].compactMap {
            $0.prefixMatch(of: #/  File "(?<path>/.+)", line (?<line>\d+)/#)
        }
        let lastUserFrame = frames.last {
            !$0.path.contains("/lib/python") && !$0.path.contains("-packages/")
        }
        return WorkerError.excerpt(of: message)
            + (lastUserFrame.map { " (\(String($0.path).fileName), line \($0.line))" } ?? "")
    }
}
