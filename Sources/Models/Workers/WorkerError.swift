import Files
import Records
import Tensor

/// An error of the program of a custom model or metric, or in the communication with it.
package enum WorkerError: Error, Sendable, Equatable {
    /// The program does not start or does not describe itself.
    case unusable(path: String, expected: String, found: String, advice: String)
    case option(_ name: String, worker: String, expected: String, found: String)
    /// The value of this option is a credential, or has one.
    case secret(option: String)
    /// The program says that it cannot run with its options, or on this machine.
    case rejected(path: String, reason: String)
    /// The program has answered with an error.
    case refused(worker: String, ScriptFailure)
    case ended(worker: String, how: String, log: String)
    case tooSlow(worker: String, seconds: Double)
    case garbled(worker: String, found: String)
    /// The answer names a video that does not exist.
    case missingVideo(worker: String, path: String)
    /// The answer leads to no video, or to another one than described.
    case wrongVideo(worker: String, expected: String, found: String)
    case unreadableVideo(worker: String, reason: String)
    /// Requests that were open at the same time were answered with this file.
    case sharedOutput(worker: String, path: String)
    /// A file or description has changed since the keys of the results were made from it.
    case changed(worker: String, what: String, advice: String)
    /// The answer holds no number, or one out of range.
    case wrongValue(worker: String, expected: String, found: String)
    case givenUp(worker: String, failures: Int)

    /// Whether the worker takes no further requests in this command. That is no fault of a sample.
    package var endsWorker: Bool {
        switch self {
        case .changed, .givenUp: true
        default: false
        }
    }

    /// Shortens a script's message and masks its secrets before it is stored or shown. It may hold a key or a whole tensor.
    package static func excerpt(of text: String, length: Int = Limits.reasonLength) -> String {
        // Searching a megabyte would take long. The margin lets a secret that begins within the excerpt end.
        let searched = text.prefix(length + Limits.reasonLength)
        let masked = KnownSecrets.ofProcess.masking(
            searched.endIndex == text.endIndex ? text : searched + "…")
        return masked.count > length ? masked.prefix(length) + "…" : masked
    }

    /// - Throws: `WorkerError.secret`, which does not repeat the value.
    package static func rejectSecret(inOption name: String, value: String) throws {
        guard Secrets.found(inOption: name, value: value).isEmpty, !KnownSecrets.ofProcess.appear(in: value)
        else {
            throw WorkerError.secret(option: name)
        }
    }

    /// Returns the error with the last line that the program printed.
    func adding(_ line: String?) -> WorkerError {
        guard case .unusable(let path, let expected, let found, let advice) = self, let line else {
            return self
        }
        return .unusable(
            path: path, expected: expected, found: "\(found), after “\(Self.excerpt(of: line, length: 200))”",
            advice: advice)
    }
}

/// An error with which a program has answered a request.
package struct ScriptFailure: Sendable, Equatable {
    /// The program's own words.
    var message: String
    /// The type of the exception, such as `KeyError`.
    var exception: String?
    /// Where it was raised, such as `model.py, line 12`.
    var location: String?
    /// The file that has the traceback.
    var log: String?

    var text: String {
        guard let location else { return message }
        return "\(message) (\(location)\(log.map { "; traceback in \($0)" } ?? ""))"
    }

    /// The type and the place. Any program can send these fields, so they count only in the form that `serve` gives them.
    fileprivate var summary: String {
        let type = exception?.wholeMatch(of: #/[A-Za-z_]\w{0,80}/#).map { " with \($0.0)" }
        let place = location?.wholeMatch(of: #/[^\/\n]{1,250}, line \d{1,9}/#).map { " (\($0.0))" }
        return "failed\(type ?? "")\(place ?? "")"
    }
}

extension WorkerError: ReasonedError {
    package var reason: Reason {
        summary.map { .script(summary: $0, message: description) } ?? .other(description)
    }

    /// What happened, without anything that the program has written. It is nil if the description has nothing of that kind.
    private var summary: String? {
        switch self {
        case .refused(let worker, let failure): "\(worker) \(failure.summary)"
        case .unusable(let path, _, _, _), .rejected(let path, _): "\(path.fileName) could not run"
        case .option(let name, let worker, _, _): "the option \(name) of \(worker) has a wrong value"
        case .garbled(let worker, _): "\(worker) wrote something other than an answer"
        case .missingVideo(let worker, _): "\(worker) answered with a file that does not exist"
        case .unreadableVideo(let worker, _): "\(worker) did not return a complete video"
        case .sharedOutput(let worker, _): "\(worker) answered several requests with the same file"
        case .secret, .ended, .tooSlow, .wrongVideo, .changed, .wrongValue, .givenUp: nil
        }
    }
}

extension WorkerError: UserFacingError {
    package var exitCode: Int32 {
        switch self {
        case .unusable, .option, .secret, .rejected: 64
        default: 1
        }
    }

    package var description: String {
        switch self {
        case .unusable(let path, let expected, let found, let advice):
            "\(path): expected \(expected), found \(found)." + (advice.isEmpty ? "" : " \(advice)")
        case .option(let name, let worker, let expected, let found):
            "option \(name) of \(worker): expected \(expected), found \(found)."
        case .secret(let option):
            "the option “\(option)” holds a key or password, and options are stored and published with the results. "
                + "Remove it, and pass it in an environment variable: `export MY_API_KEY=…`, then "
                + "os.environ[\"MY_API_KEY\"] in a script, or `key_variable: MY_API_KEY` for vlm_judge."
        case .rejected(let path, let reason): "\(path.fileName): \(reason)"
        case .refused(let worker, let failure): "\(worker): \(failure.text)"
        case .missingVideo(let worker, let path):
            "\(worker): expected a video, found no file \(Self.excerpt(of: path))."
        case .ended(let worker, let how, let log):
            "\(worker) crashed (\(how))." + (log == "/dev/null" ? "" : " Its messages are in \(log).")
        case .tooSlow(let worker, let seconds):
            "\(worker) gave no answer for \(Int(seconds)) s. Raise the limit with --time-limit, or report progress."
        case .garbled(let worker, let found):
            "\(worker): expected an answer as one line of JSON, found \(found)."
        case .wrongVideo(let worker, let expected, let found),
            .wrongValue(let worker, let expected, let found):
            "\(worker): expected \(expected), found \(Self.excerpt(of: found))."
        case .unreadableVideo(let worker, let reason):
            "\(worker) did not return a complete video: \(Self.excerpt(of: reason)). Return a video file, a folder of frames, "
                + "or an array such as T×H×W×3."
        case .sharedOutput(let worker, let path):
            "\(worker) answered several requests at the same time with \(path), so their videos cannot be told "
                + "apart. Write each video to the path in the request's “output”."
        case .changed(let worker, let what, let advice):
            "\(what) has changed since this command began, so \(worker) is no longer what was planned. \(advice)"
        case .givenUp(let worker, let failures):
            "\(worker) failed \(failures) times in a row, so it gets no further videos. Fix the cause, then run the "
                + "same command again."
        }
    }
}
