import Foundation
import Synchronization
import Tensor

/// A worker that is started when it is first needed, and again after it has failed.
///
/// `docs/custom-models-and-metrics.md` describes the protocol. For one thread at a time.
package final class Worker: @unchecked Sendable {
    package let program: WorkerProgram
    /// What the program told of itself.
    package private(set) var description: WorkerDescription
    package let options: [String: OptionValue]
    /// Seconds that an answer may take.
    package var timeLimit: Double
    /// File that takes what the worker prints to standard error.
    package var log = "/dev/null"
    /// Further variables for the worker, such as the GPU that it is to use.
    package var environment: [String: String] = [:]

    private var process: WorkerProcess?
    /// Failures without an answer in between.
    private var failures = 0
    private var requests = 0

    /// Most restarts without an answer in between.
    private static let mostRestarts = 3
    private static let patience = 5.0
    /// Seconds to import libraries, whatever a video may take.
    private static let startLimit = 600.0

    /// Starts the program and reads its description.
    ///
    /// - Parameter check: called several times a second; what it throws ends the waiting.
    /// - Throws: `WorkerError`.
    package init(_ program: WorkerProgram, timeLimit: Double, check: () throws -> Void = {}) throws {
        let first = try Self.describe(program, within: timeLimit, check)
        let typed = program.withSpellings(for: first)
        self.program = typed
        self.timeLimit = timeLimit
        // A description may depend on the options.
        description = typed == program ? first : try Self.describe(typed, within: timeLimit, check)
        options = try description.values(for: typed)
    }

    private static func describe(_ program: WorkerProgram, within seconds: Double, _ check: () throws -> Void)
        throws -> WorkerDescription
    {
        let errors = try Scratch()
        let process = try start(program, environment: [:], log: errors.file)
        // It is started again for the first request: until then, others may need its memory.
        defer { process.stop(patience: 0) }
        do {
            return try description(of: process, program, within: seconds, check)
        } catch let failure as WorkerError {
            throw failure.adding(errors.lastLine)
        }
    }

    /// Another worker of the same program, not started yet.
    package init(like other: Worker) {
        (program, description, options) = (other.program, other.description, other.options)
        (timeLimit, log, environment) = (other.timeLimit, other.log, other.environment)
    }

    deinit { process?.stop(patience: 0) }

    /// Ends the process. The next request starts it again.
    package func rest() {
        process?.stop(patience: Self.patience)
        process = nil
    }

    private static func start(_ program: WorkerProgram, environment: [String: String], log: String) throws
        -> WorkerProcess
    {
        let given = program.shared.merging(program.options) { $1 }
        let options = String(decoding: try JSONEncoder().encode(given), as: UTF8.self)
        let modules = [WorkerProgram.adapters, ProcessInfo.processInfo.environment["PYTHONPATH"]]
        let variables = [
            "I2VBENCH_OPTIONS": options, "PYTHONUNBUFFERED": "1",
            "PYTHONPATH": modules.compactMap { $0?.isEmpty == false ? $0 : nil }.joined(separator: ":"),
        ]
        do {
            return try WorkerProcess(
                program.command, environment: variables.merging(environment) { $1 }, log: log)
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
        guard let found = try? decoder.decode(WorkerDescription.self, from: Data(line.utf8)) else {
            throw unusable("“\(line.prefix(80))”")
        }
        guard found.protocol == WorkerDescription.current else {
            throw unusable("protocol \(found.protocol), but i2vbench supports \(WorkerDescription.current)")
        }
        return found
    }

    static let decoder: JSONDecoder = {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return decoder
    }()
}

extension Worker {
    /// A line of the worker after its description.
    struct Message: Decodable {
        var id: Int?
        /// Share of the work that is done, 0 to 1.
        var progress: Double?
        var log: String?
        var error: String?
        /// Where the video is; what lies at the requested place if there is none.
        var video: String?
        var fps: Double?
        var value: Double?
        var parts: [String: [Double]]?
    }

    /// What came back for one request.
    package struct Answer: Sendable {
        package var video: String?
        package var fps: Double?
        package var value: Double?
        package var parts: [String: [Double]]
    }

    /// Sends requests and waits for all answers.
    ///
    /// - Parameters:
    ///   - check: called several times a second; what it throws ends the worker.
    ///   - progress: takes the share of the work that is done.
    ///   - log: takes messages for people.
    /// - Returns: an answer, or the worker's own reason for none, for each request.
    /// - Throws: `WorkerError` where the worker failed; it is started again for the next call, at most three times in a row.
    package func answer(
        _ requests: [some Encodable], check: () throws -> Void = {}, progress: (Double) -> Void = { _ in },
        log: (String) -> Void = { _ in }
    ) throws -> [Result<Answer, WorkerError>] {
        let process = try running(check)
        let first = self.requests + 1
        self.requests += requests.count
        let encoder = JSONEncoder()
        encoder.keyEncodingStrategy = .convertToSnakeCase
        encoder.outputFormatting = [.withoutEscapingSlashes, .sortedKeys]
        let lines = try requests.enumerated().map { place, request in
            try encoder.encode(Numbered(id: first + place, request: request))
        }
        process.send(
            lines.count == 1
                ? lines[0] : Data("[".utf8) + lines.joined(separator: Data(",".utf8)) + Data("]".utf8))
        var answers: [Int: Result<Answer, WorkerError>] = [:]
        let deadline = ContinuousClock.now + .seconds(timeLimit * Double(requests.count))
        while answers.count < requests.count {
            let message = try message(from: process, before: deadline, check)
            if let share = message.progress { progress(min(max(share, 0), 1)) }
            if let text = message.log { log(text) }
            guard message.error != nil || message.progress == nil && message.log == nil else { continue }
            let place = message.id.map { $0 - first } ?? (requests.count == 1 ? 0 : -1)
            guard requests.indices.contains(place) else {
                throw failed(
                    .garbled(worker: description.name, found: "an answer to request \(message.id ?? 0)"))
            }
            answers[place] =
                if let reason = message.error {
                    .failure(.refused(worker: description.name, reason: reason))
                } else {
                    .success(
                        Answer(
                            video: message.video, fps: message.fps, value: message.value,
                            parts: message.parts ?? [:]))
                }
        }
        failures = 0
        return requests.indices.compactMap { answers[$0] }
    }

    /// A request with its number.
    private struct Numbered<Request: Encodable>: Encodable {
        var id: Int
        var request: Request

        private enum Key: CodingKey { case id }

        func encode(to encoder: any Encoder) throws {
            try request.encode(to: encoder)
            var fields = encoder.container(keyedBy: Key.self)
            try fields.encode(id, forKey: .id)
        }
    }

    private func running(_ check: () throws -> Void) throws -> WorkerProcess {
        if let process { return process }
        guard failures <= Self.mostRestarts else {
            throw WorkerError.givenUp(worker: description.name, failures: failures)
        }
        let started = try Self.start(program, environment: environment, log: log)
        process = started
        let found: WorkerDescription
        do {
            found = try Self.description(of: started, program, within: timeLimit, check)
        } catch let error as WorkerError {
            throw failed(error)
        } catch {
            rest()
            throw error
        }
        guard found == description else {
            throw failed(
                .garbled(worker: description.name, found: "a description that differs from its first one"))
        }
        return started
    }

    private func message(
        from process: WorkerProcess, before deadline: ContinuousClock.Instant, _ check: () throws -> Void
    ) throws -> Message {
        let line: String
        do {
            line = try process.line(before: deadline, check: check)
        } catch WorkerProcess.Silence.ended {
            self.process = nil
            throw failed(.ended(worker: description.name, how: process.stop(patience: 1), log: log))
        } catch WorkerProcess.Silence.timedOut {
            throw failed(.tooSlow(worker: description.name, seconds: timeLimit))
        } catch {
            rest()
            throw error
        }
        guard let message = try? Self.decoder.decode(Message.self, from: Data(line.utf8)) else {
            throw failed(.garbled(worker: description.name, found: "“\(line.prefix(80))”"))
        }
        return message
    }

    /// Counts a failure and ends the process, whose state nobody knows.
    private func failed(_ error: WorkerError) -> WorkerError {
        failures += 1
        process?.stop(patience: 0)
        process = nil
        return error
    }
}

/// Takes what a program prints before it has a log.
private struct Scratch: ~Copyable {
    let file = FileManager.default.temporaryDirectory.appendingPathComponent("i2vbench-\(UUID().uuidString)")
        .path

    init() throws { _ = FileManager.default.createFile(atPath: file, contents: nil) }

    deinit { unlink(file) }

    /// What a program that fails says last, such as a Python exception.
    var lastLine: String? {
        let text = (try? String(contentsOfFile: file, encoding: .utf8)) ?? ""
        return text.split(separator: "\n").last.map(String.init)
    }
}
