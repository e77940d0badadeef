import Foundation
import Hashing
import Synchronization
import Tensor

// A worker is the process that runs a custom model or metric. It is sent requests as lines of JSON, and writes messages back. A
// session is one life of that process. Its usage is what it has read so far, which `ProgramCode` checks before a result counts.
extension Worker {
    /// A line that the worker writes after its description: progress, a log message, or an answer.
    struct Message: Decodable {
        var id: Int?
        /// Share of the work that is done, 0 to 1.
        var progress: Double?
        var log: String?
        var error: String?
        /// The type of the exception behind the error.
        var exception: String?
        /// Where in the script the error was raised, such as `model.py, line 12`. Its traceback is in the log.
        var location: String?
        /// The path of the video. If it is nil, the video is at the requested path.
        var video: String?
        var copiedFrom: String?
        var fps: Double?
        var value: Double?
        var parts: [String: [Double]]?
        /// True when the model is loaded. It accepts any value, and counts only as `announcesLoaded` says.
        var loaded: OptionValue?
        /// The files, variables and options that the process has read.
        var used: WorkerUsage?

        var announcesLoaded: Bool { loaded == .flag(true) && id == nil && video == nil && value == nil }

        /// Whether it ends a request. An answer may have no field of its own, so it is recognised by not being anything else.
        var isAnswer: Bool {
            let isStatus = progress != nil || log != nil || used != nil || announcesLoaded
            return error != nil || !isStatus
        }
    }

    /// One job for a worker, such as generating or scoring a video.
    package struct Request {
        /// A key that is equal for the requests that one bad input would spoil, such as all seeds of a sample.
        var sample: String
        /// Prepares the files of the request and returns its fields. It is called for every attempt.
        var fields: () throws -> any Encodable
        /// Whether an error right after another one is tried again in a new process.
        package var isWorthRestart = true

        package init(sample: String, fields: @escaping () throws -> any Encodable) {
            self.sample = sample
            self.fields = fields
        }
    }

    /// The worker's answer to one request.
    package struct Answer: Sendable {
        package var video: String?
        /// The file that the script has written, if `serve` has copied it before the next request of the batch.
        package var copiedFrom: String?
        package var fps: Double?
        package var value: Double?
        package var parts: [String: [Double]]
        package var usage: WorkerUsage
    }

    /// The answers and timings of requests that were sent together.
    package struct Reply {
        /// An answer, or the reason for none, by the position of the request.
        package var answers: [Int: Result<Answer, WorkerError>] = [:]
        /// The error that kept the other requests from being tried, such as an interruption.
        package var failure: (any Error)?
        /// Seconds for starting the process, and until it said that it has loaded its model.
        package var loading = 0.0
        /// Seconds from then until the last answer.
        package var working = 0.0
        /// Whether `working` may include loading: these were the first requests of a process that did not announce it.
        package var includesLoading = false
    }

    /// Sends one request and waits for its answer.
    ///
    /// - Parameter check: called several times a second; what it throws ends the worker.
    /// - Throws: `WorkerError`.
    package func answer(_ request: Request, check: () throws -> Void) throws -> Answer {
        let reply = send([request], check: check)
        if let answer = reply.answers[0] { return try answer.get() }
        guard let failure = reply.failure else { preconditionFailure("a request is answered or has failed") }
        throw failure
    }

    /// Sends requests and waits for all answers. A request fails only by its own fault: one that shared a process with a crash
    /// or with an earlier error is sent again.
    ///
    /// - Parameter check: called several times a second; what it throws ends the worker.
    func send(_ requests: [Request], check: () throws -> Void) -> Reply {
        var exchange = Exchange(worker: self, requests: requests)
        var sendsSingly = false
        while case let unanswered = exchange.unanswered, !unanswered.isEmpty {
            let sent = sendsSingly ? [unanswered[0]] : unanswered
            do {
                try FileDigests.$current.withValue(digests) { try exchange.send(sent, check) }
            } catch let error as WorkerError where !error.endsWorker {
                end(patience: 0)
                // The process has failed. If it had several requests left, they are repeated one by one to find the cause.
                let suspects = sent.filter(exchange.unanswered.contains)
                if suspects.count == 1 { exchange.reply.answers[suspects[0]] = .failure(error) }
                sendsSingly = true
            } catch {
                rest()
                exchange.reply.failure = error
                break
            }
        }
        return exchange.reply
    }
}

/// Sends a group of requests to a worker's process, and collects the answers over as many attempts as it takes.
///
/// Each attempt numbers the unanswered requests, sends them as one line of JSON, and reads messages until all have answers.
/// If the process cannot be trusted any longer, it is ended, and `Worker.send` makes another attempt with a new one.
private struct Exchange {
    let worker: Worker
    let requests: [Worker.Request]
    var reply = Worker.Reply()
    /// The requests that have failed in a process that may have been broken.
    private var retriedPositions: Set<Int> = []
    /// Whether the process was already replaced because an option's file was touched. That happens only once, since a script
    /// may touch its files itself.
    private var hasDistrustedFiles = false
    /// The positions of the requests that the process has now, by their ids.
    private var awaitedPositions: [Int: Int] = [:]
    /// The start of the time that has not been counted yet.
    private var lapStart = ContinuousClock.now

    init(worker: Worker, requests: [Worker.Request]) {
        self.worker = worker
        self.requests = requests
    }

    var unanswered: [Int] { requests.indices.filter { reply.answers[$0] == nil } }

    private var name: String { worker.description.name }

    /// Returns the seconds since `lapStart`, and restarts that clock.
    private mutating func lap() -> Double {
        defer { lapStart = .now }
        return (.now - lapStart) / .seconds(1)
    }

    /// Returns when the requests are answered, or when the process had to be replaced.
    mutating func send(_ positions: [Int], _ check: () throws -> Void) throws {
        let fields = try positions.map { try requests[$0].fields() }
        let wasRunning = worker.isRunning
        lapStart = .now
        let session = try worker.running(check)
        if !wasRunning { reply.loading += lap() }
        reply.includesLoading = !session.hasLoaded

        let ids = positions.indices.map { session.requests + 1 + $0 }
        session.requests += positions.count
        awaitedPositions = Dictionary(uniqueKeysWithValues: zip(ids, positions))
        session.process.send(try Self.line(of: zip(ids, fields).map { Numbered(id: $0, fields: $1) }))

        do {
            while !awaitedPositions.isEmpty {
                guard try take(message(from: session, check), from: session) else {
                    worker.end(patience: 0)
                    return
                }
            }
        } catch let interruption as CancellationError {
            // The program may have finished a video while it was being stopped. An error may be due to the stop itself.
            worker.rest()
            while let line = session.process.takeLine() {
                guard let message = Self.decode(line), message.error == nil else { continue }
                guard (try? take(message, from: session)) == true else { break }
            }
            throw interruption
        }
    }

    private func message(from session: Worker.Session, _ check: () throws -> Void) throws -> Worker.Message {
        // A program may compute a whole batch before it answers any of it.
        let deadline = ContinuousClock.now + .seconds(worker.timeLimit * Double(awaitedPositions.count))
        let line: String
        do {
            line = try session.process.line(before: deadline, check: check)
        } catch WorkerProcess.Silence.ended {
            throw WorkerError.ended(worker: name, how: worker.end(patience: 1), log: worker.log)
        } catch WorkerProcess.Silence.timedOut {
            throw WorkerError.tooSlow(worker: name, seconds: worker.timeLimit)
        }
        guard let message = Self.decode(line) else {
            throw WorkerError.garbled(worker: name, found: "“\(WorkerError.excerpt(of: line, length: 80))”")
        }
        return message
    }

    /// Handles one message of the process. Returns false if the process has to be replaced before the remaining requests.
    private mutating func take(_ message: Worker.Message, from session: Worker.Session) throws -> Bool {
        if let usage = message.used {
            session.usage = worker.code?.withVariables(usage) ?? usage
            worker.startOptions.names.withLock { $0.formUnion(usage.options) }
            // The process may just have revealed that it reads an option at its start. If it was started with another value of
            // that option than the present one, it runs the wrong model.
            guard worker.model(with: session.options) == worker.model else { return false }
        }
        if message.announcesLoaded {
            // The files are checked now, and not only with the first answer, because a training may overwrite the checkpoint by
            // then.
            if let file = worker.code?.add(session.usage, hasResult: false) { throw worker.changed(file) }
            reply.loading += lap()
            reply.includesLoading = false
            session.hasLoaded = true
        }
        guard message.isAnswer else { return true }

        // An answer may omit its id if only one request is waiting.
        let onlyID = awaitedPositions.count == 1 ? awaitedPositions.keys.first : nil
        guard let id = message.id ?? onlyID, let position = awaitedPositions.removeValue(forKey: id) else {
            throw WorkerError.garbled(worker: name, found: "an answer to request \(message.id ?? 0)")
        }
        try worker.checkFiles(isStarting: false)
        // A checkpoint may have been overwritten and restored while it was read.
        if worker.optionFiles.stamps != session.stamps, !hasDistrustedFiles {
            hasDistrustedFiles = true
            return false
        }
        if let file = worker.code?.add(session.usage, hasResult: message.error == nil) {
            throw worker.changed(file)
        }
        if let error = message.error {
            let failure = ScriptFailure(
                message: WorkerError.excerpt(of: error), exception: message.exception,
                location: message.location, log: shownLog)
            return takeError(failure, of: position, from: session)
        }

        reply.working += lap()
        session.hasLoaded = true
        session.hasFailed = false
        session.badSample = nil
        reply.answers[position] = .success(
            Worker.Answer(
                video: message.video, copiedFrom: message.copiedFrom, fps: message.fps, value: message.value,
                parts: message.parts ?? [:], usage: session.usage))
        return true
    }

    /// The path of the worker's log from the working directory, or nil if it has none.
    private var shownLog: String? {
        let here = FileManager.default.currentDirectoryPath + "/"
        return worker.log == "/dev/null" ? nil : String(worker.log.trimmingPrefix(here))
    }

    /// Records an error as the answer to a request, or returns false to have the request repeated in a new process.
    ///
    /// After a CUDA error, a process fails on every request, however good. A second error in a row therefore counts only if a
    /// new process gives it too. Further requests for that same sample then fail without another restart.
    private mutating func takeError(_ failure: ScriptFailure, of position: Int, from session: Worker.Session)
        -> Bool
    {
        let request = requests[position]
        if session.hasFailed, session.badSample != request.sample, request.isWorthRestart {
            retriedPositions.insert(position)
            return false
        }
        reply.working += lap()
        session.hasFailed = true
        if retriedPositions.contains(position) { session.badSample = request.sample }
        reply.answers[position] = .failure(.refused(worker: name, failure))
        return true
    }

    private static func decode(_ line: String) -> Worker.Message? {
        try? Worker.decoder.decode(Worker.Message.self, from: Data(line.utf8))
    }

    private static func line(of requests: [Numbered]) throws -> Data {
        let encoder = JSONEncoder()
        encoder.keyEncodingStrategy = .convertToSnakeCase
        encoder.outputFormatting = [.withoutEscapingSlashes, .sortedKeys]
        return try requests.count == 1 ? encoder.encode(requests[0]) : encoder.encode(requests)
    }

    /// A request with its number.
    private struct Numbered: Encodable {
        var id: Int
        var fields: any Encodable

        private enum Key: CodingKey { case id }

        func encode(to encoder: any Encoder) throws {
            try fields.encode(to: encoder)
            var container = encoder.container(keyedBy: Key.self)
            try container.encode(id, forKey: .id)
        }
    }
}
