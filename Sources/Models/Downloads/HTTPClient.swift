import CCurl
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
        var (address, credential) = (address, credential)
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
                if receiver == nil, head["x-linked-etag"] != nil { return head }
                // The token is dropped for good, even if a later redirect leads back to its server.
                credential = nil
            }
            (previous, address) = (head, next)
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
        var fruitless = 0
        while true {
            let before = progress()
            do {
                return try attempt()
            } catch var failure as TransferFailure {
                fruitless = progress() > before ? 0 : fruitless + 1
                guard fruitless < attempts(after: failure, retry) else {
                    failure.isOutage = isOutage(failure)
                    if let server = failure.unansweredBy { servers.noteFailure(failure, of: server) }
                    throw failure
                }
                let seconds = retry.delay(fruitless: fruitless, asked: failure.retryAfter)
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
        // A first connection may be lost by chance, but some firewalls cut every one.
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

/// An http or https address, as far as redirects and tokens need it.
struct WebAddress: Sendable, Equatable {
    let url: URL

    /// - Throws: `TransferFailure` for anything that is not http or https with a host.
    init(_ text: String) throws {
        guard let url = URL(string: text) else { throw TransferFailure("\(text) is not a valid URL") }
        try self.init(url)
    }

    private init(_ url: URL) throws {
        guard ["http", "https"].contains(url.scheme?.lowercased()), url.host?.isEmpty == false else {
            throw TransferFailure("\(url.absoluteString) is not an http or https address")
        }
        self.url = url
    }

    var text: String { url.absoluteString }

    /// The address without its query, which may contain a signature.
    var shown: String { text.split(separator: "?").first.map(String.init) ?? text }

    private var isEncrypted: Bool { url.scheme?.lowercased() == "https" }

    var host: String { url.host?.lowercased() ?? "" }

    var port: Int { url.port ?? (isEncrypted ? 443 : 80) }

    var origin: String {
        let scheme = url.scheme?.lowercased() ?? ""
        return "\(scheme)://\(host):\(port)"
    }

    /// Where a `Location` field leads from here.
    ///
    /// - Throws: `TransferFailure` for other schemes, and for a step from https down to http.
    func redirected(to location: String) throws -> WebAddress {
        guard let target = URL(string: location, relativeTo: url)?.absoluteURL else {
            throw TransferFailure("redirected to \"\(location)\", which is not a valid URL")
        }
        let next = try WebAddress(target)
        guard next.isEncrypted || !isEncrypted else {
            throw TransferFailure("redirected from https to \(next.shown), which is not encrypted")
        }
        return next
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

/// Why one source did not give a file. Another attempt or another source may.
struct TransferFailure: Error {
    enum Kind: Sendable {
        /// The failure is temporary, like a lost connection or a busy server, and is worth another attempt.
        case passing
        /// No connection was made; worth another attempt only if the server has answered before.
        case unreachable
        /// The failure is permanent, like a missing file or permission.
        case final
        /// The proxy lets no request through to this server.
        case refusedByProxy
    }

    let reason: String
    var kind = Kind.final
    var retryAfter: Double?
    /// The server that was asked and did not even begin an answer. After a redirect, it is not the source's server.
    var unansweredBy: WebAddress?
    /// Whether the server had answered, and then failed through all retries.
    var isOutage = false

    init(_ reason: String, _ kind: Kind = .final) { (self.reason, self.kind) = (reason, kind) }

    /// Whether the request has not reached the server.
    var isSilence: Bool { kind == .unreachable || kind == .refusedByProxy }

    /// Creates the failure for an error status that a proxy has sent.
    init(proxyStatus status: Int, for address: WebAddress) {
        let refusal = "the proxy refuses \(address.host) (\(status))"
        switch status {
        case 407:
            self.init("\(refusal); put your user name and password into the proxy's address", .refusedByProxy)
        case 408, 429: self.init("the proxy is busy (\(status))", .passing)
        case 500...: self.init("the proxy cannot reach \(address.host) (\(status))", .unreachable)
        default: self.init("\(refusal); ask its administrator to allow this host", .refusedByProxy)
        }
        if isSilence { unansweredBy = address }
    }

    func attempt(at source: String) -> DownloadError.Attempt {
        var attempt = DownloadError.Attempt(source: source, reason: reason, isUnreachable: isSilence)
        attempt.isOutage = isOutage
        attempt.isRefusedByProxy = kind == .refusedByProxy
        return attempt
    }

    /// Creates the failure for an error code of libcurl.
    init(_ code: CURLcode) {
        let text = String(cString: curl_easy_strerror(code))
        switch code {
        case CURLE_COULDNT_RESOLVE_HOST, CURLE_COULDNT_RESOLVE_PROXY:
            self.init("unknown host (\(text)); check the internet connection", .unreachable)
        case CURLE_COULDNT_CONNECT:
            self.init("no connection (\(text))", .unreachable)
        case CURLE_OPERATION_TIMEDOUT:
            self.init("the connection timed out", .passing)
        case CURLE_PARTIAL_FILE, CURLE_RECV_ERROR, CURLE_SEND_ERROR, CURLE_GOT_NOTHING, CURLE_HTTP2,
            CURLE_HTTP2_STREAM, CURLE_SSL_CONNECT_ERROR, CURLE_WEIRD_SERVER_REPLY, CURLE_CHUNK_FAILED:
            self.init("the connection was lost (\(text))", .passing)
        case CURLE_PEER_FAILED_VERIFICATION, CURLE_SSL_CACERT_BADFILE:
            self.init(
                "the server's certificate is not trusted (\(text)); set SSL_CERT_FILE to a file of "
                    + "trusted certificates"
            )
        case CURLE_UNSUPPORTED_PROTOCOL, CURLE_URL_MALFORMAT:
            self.init("not an http or https address")
        default:
            self.init("\(text) (libcurl \(code.rawValue))")
        }
    }

    /// Creates the failure for an HTTP status other than success.
    init(status head: HTTPResponseHead, hasToken: Bool) {
        let code = head.status
        let isPassing = [408, 425, 429, 500, 502, 503, 504].contains(code)
        let ownMessage = head["x-error-message"].map { "\(code), the hub says “\($0.prefix(500))”" }
        self.init(
            ownMessage ?? Self.guess(at: head, isPassing: isPassing, hasToken: hasToken),
            isPassing ? .passing : .final)
        if isPassing { retryAfter = head.retryAfter }
    }

    /// Words the failure for a server that gives no message.
    private static func guess(at head: HTTPResponseHead, isPassing: Bool, hasToken: Bool) -> String {
        let code = head.status
        return switch code {
        case _ where head["x-error-code"] == "RepoNotFound":
            "\(code), no such repository on the hub; it was removed or renamed, or is private"
        case _ where head["x-error-code"] == "GatedRepo":
            "\(code), accept the model's terms on the hub, then set HF_TOKEN"
        case 401 where hasToken, 403 where hasToken:
            "\(code), access denied; the token has no access (some models require accepting their terms on the hub)"
        case 401, 403: "\(code), access denied; if it requires a login, set HF_TOKEN"
        case 404, 410: "\(code), no such file"
        default: isPassing ? "\(code), server error" : "unexpected status \(code)"
        }
    }
}
