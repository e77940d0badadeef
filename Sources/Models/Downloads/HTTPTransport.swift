import CCurl
import Foundation

/// Sends single requests over libcurl. Redirects are reported and not followed; proxies are those of libcurl's
/// environment (`https_proxy`, `no_proxy`).
///
/// The body is handed over while it arrives, and nothing more is read until that returns, so memory stays flat
/// however slow the disk is. Foundation's URLSession on Linux queues without bound instead.
struct HTTPTransport: Sendable {
    /// The seconds allowed for connecting, and the seconds without data after which a connection counts as lost.
    var connectSeconds = 20
    var stallSeconds = 30
    /// Seconds until an answer has to be complete; 0 for no other limit than the two above.
    var answerSeconds = 0
    /// File of the certificates to trust in place of the system's.
    var certificates: String?

    /// The version of libcurl. `curl_version()` would also ask its LDAP library, which the packed program lacks.
    static var version: String {
        curl_version_info(CURLVERSION_FIRST).map { String(cString: $0.pointee.version) } ?? "unknown"
    }

    private static let isReady: Bool = curl_global_init(Int(CURL_GLOBAL_DEFAULT)) == CURLE_OK

    /// Sends a request and waits for the end of the answer.
    ///
    /// - Parameter receiver: takes the answer; a HEAD request is sent without one.
    /// - Throws: `TransferFailure` when no complete answer came, `CancellationError`, and what `receiver` throws.
    func send(
        to url: String, headers: [String], receiver: ResumableDownload?,
        isCancelled: @escaping () -> Bool
    ) throws -> HTTPResponseHead {
        guard Self.isReady, let handle = curl_easy_init() else {
            throw TransferFailure("libcurl could not be started")
        }
        defer { curl_easy_cleanup(handle) }
        var list: UnsafeMutablePointer<curl_slist>?
        for header in headers { list = curl_slist_append(list, header) }
        defer { curl_slist_free_all(list) }
        curl_shim_set_text(handle, CURLOPT_URL, url)
        curl_shim_allow_web_only(handle)
        curl_shim_set_headers(handle, list)
        curl_shim_set_number(handle, CURLOPT_NOBODY, receiver == nil ? 1 : 0)
        curl_shim_set_number(handle, CURLOPT_FOLLOWLOCATION, 0)
        // The command handles signals itself, so libcurl must not.
        curl_shim_set_number(handle, CURLOPT_NOSIGNAL, 1)
        // An aborted request should not wait for a silent name server.
        curl_shim_set_quick_exit(handle)
        curl_shim_set_number(handle, CURLOPT_CONNECTTIMEOUT, connectSeconds)
        curl_shim_set_number(handle, CURLOPT_TIMEOUT, answerSeconds)
        curl_shim_set_number(handle, CURLOPT_LOW_SPEED_LIMIT, 1)
        curl_shim_set_number(handle, CURLOPT_LOW_SPEED_TIME, stallSeconds)
        if let certificates { curl_shim_set_text(handle, CURLOPT_CAINFO, certificates) }
        curl_shim_set_number(handle, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1)
        let exchange = HTTPExchange(receiver: receiver, isCancelled: isCancelled)
        let context = Unmanaged.passUnretained(exchange).toOpaque()
        curl_shim_set_bytes(handle, CURLOPT_HEADERFUNCTION) { bytes, size, count, context in
            HTTPExchange.from(context).header(UnsafeRawBufferPointer(start: bytes, count: size * count))
        }
        curl_shim_set_pointer(handle, CURLOPT_HEADERDATA, context)
        curl_shim_set_bytes(handle, CURLOPT_WRITEFUNCTION) { bytes, size, count, context in
            HTTPExchange.from(context).body(UnsafeRawBufferPointer(start: bytes, count: size * count))
        }
        curl_shim_set_pointer(handle, CURLOPT_WRITEDATA, context)
        curl_shim_set_progress(handle) { context, _, _, _, _ in
            HTTPExchange.from(context).isCancelled() ? 1 : 0
        }
        curl_shim_set_pointer(handle, CURLOPT_XFERINFODATA, context)
        curl_shim_set_number(handle, CURLOPT_NOPROGRESS, 0)
        let code = withExtendedLifetime(exchange) { curl_easy_perform(handle) }
        let address = try WebAddress(url)
        // libcurl reports a tunnel that the proxy has refused as a lost connection.
        let tunnelStatus = curl_shim_get_number(handle, CURLINFO_HTTP_CONNECTCODE)
        if tunnelStatus >= 300 { throw TransferFailure(proxyStatus: tunnelStatus, for: address) }
        let head = try exchange.finish(code, from: address)
        if head.status == 407 { throw TransferFailure(proxyStatus: head.status, for: address) }
        // With plain http, a proxy opens no tunnel, and its refusal looks like an answer of the server. The only sign of a
        // proxy is that libcurl has connected to another port than the address has.
        let connectedPort = curl_shim_get_number(handle, CURLINFO_PRIMARY_PORT)
        let isRelayed = tunnelStatus == 0 && connectedPort > 0 && connectedPort != address.port
        if isRelayed, head.status == 403, head["x-error-code"] == nil {
            throw TransferFailure(
                "403, the proxy or the server refuses access; to bypass the proxy, add \(address.host) to no_proxy"
            )
        }
        return head
    }
}

/// The state of one request in progress. It collects the headers, passes the body to the receiver, and keeps the receiver's
/// error.
final class HTTPExchange {
    let receiver: ResumableDownload?
    let isCancelled: () -> Bool
    private var head: HTTPResponseHead?
    private var isHeadComplete = false
    private var isDeclined = false
    private var error: (any Error)?

    init(receiver: ResumableDownload?, isCancelled: @escaping () -> Bool) {
        self.receiver = receiver
        self.isCancelled = isCancelled
    }

    static func from(_ context: UnsafeMutableRawPointer?) -> HTTPExchange {
        guard let context else { preconditionFailure("libcurl called back without its context") }
        return Unmanaged<HTTPExchange>.fromOpaque(context).takeUnretainedValue()
    }

    /// Takes one line of a head. Returns how many bytes were taken; fewer end the exchange.
    func header(_ bytes: UnsafeRawBufferPointer) -> Int {
        let line = String(decoding: bytes, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
        if line.hasPrefix("HTTP/") {
            // An interim answer (100 Continue) comes before the real one.
            head = HTTPResponseHead(statusLine: line)
            isHeadComplete = false
        } else if !isHeadComplete {
            if line.isEmpty { return endHead() ? bytes.count : 0 }
            head?.add(line)
        }
        return bytes.count
    }

    /// Passes the complete headers to the receiver. Returns whether the exchange goes on.
    private func endHead() -> Bool {
        guard let head, head.status >= 200 else { return true }
        isHeadComplete = true
        guard let receiver else { return true }
        do {
            isDeclined = try head.redirect != nil || !receiver.begin(head)
        } catch {
            self.error = error
        }
        return !isDeclined && error == nil
    }

    /// Takes a piece of the body. Returns how many bytes were taken; fewer end the exchange.
    func body(_ bytes: UnsafeRawBufferPointer) -> Int {
        guard let receiver else { return bytes.count }
        do {
            try receiver.receive(bytes)
            return bytes.count
        } catch {
            self.error = error
            return 0
        }
    }

    /// Returns the response's head once libcurl is done, or throws the failure.
    func finish(_ code: CURLcode, from address: WebAddress) throws -> HTTPResponseHead {
        if let error { throw error }
        if let head, isHeadComplete, code == CURLE_OK || isDeclined { return head }
        if code == CURLE_ABORTED_BY_CALLBACK { throw CancellationError() }
        guard head == nil else { throw TransferFailure(code) }

        var failure = TransferFailure(code)
        if code == CURLE_OPERATION_TIMEDOUT { failure = TransferFailure("no answer in time", .unreachable) }
        failure.unansweredBy = address
        throw failure
    }
}
