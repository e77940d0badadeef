import CCurl
import Foundation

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
