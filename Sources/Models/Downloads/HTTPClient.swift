import Foundation

/// A token and the server that may see it.
struct Credential: Sendable {
    let address: WebAddress
    let token: String
}

/// Sends GET and HEAD requests, follows their redirects, and retries them. The token is sent only to the server that it belongs
/// to.
struct HTTPClient {
    var transport = HTTPTransport()
    let servers: ServerWatch
    var isCancelled: () -> Bool = { false }
    private static let maximumRedirects = 10
    static let commonFields = ["User-Agent: i2vbench", "Accept-Encoding: identity"]

    /// Fetches an address and hands the body of the final answer to `receiver`.
    ///
    /// - Parameter receiver: nil to send a HEAD request. That stops at the hub's redirect to the server with the file's bytes,
    ///   because this redirect carries the file's metadata.
    func get(
        _ address: WebAddress, credential: Credential?, headers: [String] = [],
        receiver: ResumableDownload?
    ) throws -> HTTPResponseHead {
        let head = try follow(address, credential: credential, headers: headers, receiver: receiver)
        guard head.status == 401, credential != nil else { return head }
        // The hub refuses an expired token even for public files.
        let anonymous = try follow(address, credential: nil, headers: headers, receiver: receiver)
        // If the file needs a login, the first answer says what is wrong with the token.
        return anonymous.status == 401 ? head : anonymous
    }

    private func follow(
        _ address: WebAddress, credential: Credential?, headers: [String], receiver: ResumableDownload?
    ) throws -> HTTPResponseHead {
        var address = address
        var credential = credential
        var previous: HTTPResponseHead?
        for _ in 0...Self.maximumRedirects {
            var fields = Self.commonFields + headers
            if let credential, credential.address.origin == address.origin {
                fields.append("Authorization: Bearer \(credential.token)")
            }
            var head = try send(to: address, headers: fields, receiver: receiver)
            // The hub's metadata of the file comes with its redirect, so it is carried over.
            for name in ["x-repo-commit", "x-linked-etag", "x-linked-size"] where head.fields[name] == nil {
                head.fields[name] = previous?.fields[name]
            }
            guard let location = head.redirect else { return head }
            let next = try address.redirected(to: location)
            if next.origin != address.origin {
                let isHeadRequest = receiver == nil
                let hasFileMetadata = head["x-linked-etag"] != nil
                if isHeadRequest, hasFileMetadata { return head }
                // The token is dropped for good, even if a later redirect leads back to its server.
                credential = nil
            }
            previous = head
            address = next
        }
        throw TransferFailure("more than \(Self.maximumRedirects) redirects")
    }

    private func send(to address: WebAddress, headers: [String], receiver: ResumableDownload?) throws
        -> HTTPResponseHead
    {
        do {
            let head = try transport.send(
                to: address.text, headers: headers, receiver: receiver, isCancelled: isCancelled)
            servers.noteAnswer(from: address)
            return head
        } catch let failure as TransferFailure where failure.kind == .passing && failure.unansweredBy == nil {
            // The answer broke off in its body.
            servers.noteAnswer(from: address)
            throw failure
        }
    }

    /// Repeats an attempt where the server is busy or the connection breaks.
    ///
    /// - Parameter progress: returns a number that grows as data arrives. Only attempts without progress count towards the
    ///   limit.
    func persist<Result>(
        _ retry: RetryPolicy, report: (DownloadEvent) -> Void, progress: () -> Int = { 0 },
        _ attempt: () throws -> Result
    ) throws -> Result {
        var attemptsWithoutData = 0
        while true {
            let before = progress()
            do {
                return try attempt()
            } catch var failure as TransferFailure {
                attemptsWithoutData = progress() > before ? 0 : attemptsWithoutData + 1
                guard attemptsWithoutData < attempts(after: failure, retry) else {
                    failure.isOutage = isOutage(failure)
                    if let server = failure.unansweredBy { servers.noteFailure(failure, of: server) }
                    throw failure
                }
                let seconds = retry.delay(attemptsWithoutData: attemptsWithoutData, asked: failure.retryAfter)
                report(.retrying(reason: failure.reason, seconds: seconds))
                try pause(seconds)
            }
        }
    }

    /// Whether a failure is likely to pass, because the server has answered during this command.
    private func isOutage(_ failure: TransferFailure) -> Bool {
        guard failure.kind == .passing || failure.kind == .unreachable else { return false }
        return failure.unansweredBy.map(servers.isAnswering) ?? true
    }

    /// How many attempts in a row may fail in this way.
    private func attempts(after failure: TransferFailure, _ retry: RetryPolicy) -> Int {
        if isOutage(failure) { return retry.limit }
        // This server has not answered yet. A lost connection gets one more attempt, since it may be chance. It gets no more,
        // since some firewalls cut every connection.
        return failure.kind == .passing ? min(2, retry.limit) : 0
    }

    /// Waits, unless somebody cancels.
    func pause(_ seconds: Double) throws {
        let end = ContinuousClock.now + .seconds(seconds)
        while ContinuousClock.now < end {
            if isCancelled() { throw CancellationError() }
            usleep(UInt32(min(0.1, max(seconds, 0)) * 1_000_000))
        }
    }
}

/// Status and header fields of an answer.
struct HTTPResponseHead: Sendable, Equatable {
    let status: Int
    /// The header fields by lower-case name. If a field is repeated, the last one counts.
    fileprivate(set) var fields: [String: String] = [:]

    /// - Parameter line: `HTTP/1.1 200 OK`.
    init(statusLine line: String) {
        let words = line.split(separator: " ", omittingEmptySubsequences: true)
        status = words.count > 1 ? Int(words[1]) ?? 0 : 0
    }

    mutating func add(_ line: String) {
        guard let colon = line.firstIndex(of: ":") else { return }
        let name = line[..<colon].trimmingCharacters(in: .whitespaces).lowercased()
        fields[name] = line[line.index(after: colon)...].trimmingCharacters(in: .whitespaces)
    }

    subscript(_ name: String) -> String? { fields[name] }

    /// The target of a redirect, or nil for any other answer.
    var redirect: String? { [301, 302, 303, 307, 308].contains(status) ? self["location"] : nil }

    var contentLength: Int? { self["content-length"].flatMap { Int($0) } }

    /// First byte and size of the whole file, from `Content-Range: bytes 10-99/100` or `bytes */100`.
    var contentRange: (start: Int?, total: Int?) {
        guard let match = self["content-range"]?.wholeMatch(of: #/bytes (?:(\d+)-\d+|\*)/(\d+|\*)/#) else {
            return (nil, nil)
        }
        return (match.1.flatMap { Int($0) }, Int(match.2))
    }

    /// The value for an `If-Range` header: a strong ETag, or else the date of the last change.
    var validator: String? {
        if let etag = self["etag"], !etag.hasPrefix("W/") { return etag }
        return self["last-modified"]
    }

    /// Whether the answer is an HTML page instead of a file, as captive portals and expired links give.
    var isWebPage: Bool { self["content-type"]?.lowercased().hasPrefix("text/html") == true }

    /// The seconds that the server asks to wait. Dates are not read. The hub states them in `RateLimit:
    /// "resolvers";r=0;t=SECONDS`.
    var retryAfter: Double? {
        if let seconds = self["retry-after"].flatMap({ Double($0) }) { return seconds }
        guard status == 429, let match = self["ratelimit"]?.firstMatch(of: #/;\s*t=(\d+)/#) else {
            return nil
        }
        return Double(match.1).map { $0 + 1 }
    }
}
