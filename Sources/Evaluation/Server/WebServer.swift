import FlyingFox
import FlyingSocks
import Foundation
import Records
import Synchronization
import Tensor

/// An HTTP request, reduced to what the pages need.
struct WebRequest: Sendable {
    var path: String
    var query: [String: String]
    /// At most `WebServer.longestBody` bytes; nil for requests that send nothing.
    var body: Data?
}

/// The answer that a page gives to a `WebRequest`.
enum WebResponse: Sendable {
    case html(String)
    case json(String)
    case text(String, type: String)
    /// A file, whole or in the part that was asked for.
    case file(URL, type: String)
    case refused(Int, String)

    static let notFound = WebResponse.refused(404, "There is nothing at this address.")
}

/// A small HTTP server for the live view and for studies. By default only this machine can reach it.
///
/// Only what `answer` returns is ever sent; no path of a request reaches the disk.
public struct WebServer: Sendable {
    /// IP address to listen on; `0.0.0.0` for all of this machine.
    public var address = "127.0.0.1"
    /// 0 for any free port.
    public var port: UInt16 = 8420
    /// Whether one of the next ports will do if `port` is taken, for example by another command of this program.
    package var triesNextPorts = false
    /// Seconds after which the server ends; nil to run until it is stopped.
    public var lifetime: Double?

    static let longestBody = 64 * 1024

    public init() {}

    /// Whether no other machine can reach it.
    public var isLocal: Bool { address.hasPrefix("127.") }

    /// Runs until the task is cancelled or the lifetime is over.
    ///
    /// - Parameter started: called with the server's address, such as `http://127.0.0.1:8420`.
    func run(
        started: @escaping @Sendable (String) -> Void,
        answer: @escaping @Sendable (WebRequest) throws -> WebResponse
    ) async throws {
        let isLocal = isLocal
        let handler = ClosureHTTPHandler { await Self.respond(to: $0, isLocal: isLocal, answer) }
        let name = address == "0.0.0.0" ? ProcessInfo.processInfo.hostName : address
        // Until the server has listened once, a busy port may be replaced by the next. After that, it keeps its port.
        let boundPort = Mutex<UInt16?>(nil)
        var candidatePort = port
        while true {
            let port = boundPort.withLock(\.self) ?? candidatePort
            guard let socket = try? sockaddr_in.inet(ip4: address, port: port) else {
                throw ServerError.address(address)
            }
            do {
                return try await serve(handler, at: socket) { port in
                    let isFirst = boundPort.withLock { boundPort in
                        defer { boundPort = port }
                        return boundPort == nil
                    }
                    if isFirst { started("http://\(name):\(port)") }
                }
            } catch let error as SocketError {
                guard boundPort.withLock({ $0 != nil }) else {
                    guard case .failed(_, let number, _) = error else {
                        throw ServerError.port(port, found: "\(error)")
                    }
                    if number == EADDRINUSE, triesNextPorts, candidatePort - self.port < 20,
                        candidatePort < .max
                    {
                        candidatePort += 1
                        continue
                    }
                    throw ServerError.port(port, found: String(cString: strerror(number)))
                }
                // Too many open connections end the server, which closes them. It then listens again.
                try await Task.sleep(for: .seconds(0.2))
            }
        }
    }

    private func serve(
        _ handler: ClosureHTTPHandler, at socket: sockaddr_in,
        listening: @escaping @Sendable (UInt16) -> Void
    ) async throws {
        let server = HTTPServer(address: socket, timeout: 60, logger: .disabled, handler: handler)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await server.run() }
            group.addTask { [lifetime, port] in
                try await server.waitUntilListening(timeout: 10)
                let found = if case .ip4(_, let port)? = await server.listeningAddress { port } else { port }
                listening(found)
                try await Task.sleep(for: .seconds(lifetime ?? 1e9))
            }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    private static func respond(
        to request: HTTPRequest, isLocal: Bool, _ answer: @Sendable (WebRequest) throws -> WebResponse
    ) async -> HTTPResponse {
        // This prevents DNS rebinding, by which a page of another site could reach this machine under that site's name.
        if isLocal, !isLocalName(host: request.headers[.host]) {
            return plain(403, "This server answers on localhost only.")
        }
        var body: Data?
        if request.method == .POST {
            do {
                guard let received = try await received(request) else {
                    return plain(413, "The request is too long.")
                }
                body = received
            } catch {
                return plain(400, "The request is incomplete.")
            }
        } else if request.method != .GET && request.method != .HEAD {
            return plain(405, "This address is read-only.")
        }
        let query = Dictionary(request.query.map { ($0.name, $0.value) }, uniquingKeysWith: { $1 })
        do {
            switch try answer(WebRequest(path: request.path, query: query, body: body)) {
            case .html(let page): return sent(page, type: "text/html; charset=utf-8")
            case .json(let text): return sent(text, type: "application/json")
            case .text(let text, let type): return sent(text, type: type)
            case .file(let file, let type):
                let handler = FileHTTPHandler(path: file, contentType: type)
                var request = request
                // An invalid `Range` header is ignored, so the whole file is sent.
                if !isValidRange(request.headers[.range]) { request.headers[.range] = nil }
                return protected(try await handler.handleRequest(request))
            case .refused(let code, let reason): return plain(code, reason)
            }
        } catch {
            return plain(500, error.readableDescription)
        }
    }

    /// Whether a header asks for a part of a file, as in `bytes=100-` or `bytes=0-99`.
    private static func isValidRange(_ range: String?) -> Bool {
        guard let text = range, text.hasPrefix("bytes=") else { return false }
        let ends = text.dropFirst(6).split(separator: "-", omittingEmptySubsequences: false)
        guard ends.count == 2, ends.allSatisfy({ $0.utf8.count <= 15 }), let start = Int(ends[0]), start >= 0
        else { return false }
        return ends[1].isEmpty || Int(ends[1]).map { $0 >= start } == true
    }

    private static func received(_ request: HTTPRequest) async throws -> Data? {
        if let length = request.headers[.contentLength].flatMap(Int.init), length > longestBody { return nil }
        var body = Data()
        for try await part in request.bodySequence {
            body += part
            if body.count > longestBody { return nil }
        }
        return body
    }

    /// Whether the `Host` header is `localhost` or an IP address. Cutting an IPv6 address such as `[::1]` at its first colon
    /// leaves `[`.
    private static func isLocalName(host: String?) -> Bool {
        guard let name = host?.split(separator: ":").first.map(String.init) else { return false }
        return name == "localhost" || name == "[" || name.allSatisfy { $0.isNumber || $0 == "." }
    }

    private static func sent(_ text: String, type: String) -> HTTPResponse {
        protected(HTTPResponse(statusCode: .ok, headers: [.contentType: type], body: Data(text.utf8)))
    }

    private static func plain(_ code: Int, _ text: String) -> HTTPResponse {
        protected(
            HTTPResponse(
                statusCode: HTTPStatusCode(code, phrase: "Refused"),
                headers: [.contentType: "text/plain; charset=utf-8"], body: Data(text.utf8)))
    }

    /// Adds the headers that forbid loading from other sites, passing on secret links as referrers, framing and caching.
    private static func protected(_ response: HTTPResponse) -> HTTPResponse {
        var response = response
        response.headers[HTTPHeader("Content-Security-Policy")] =
            "default-src 'self' 'unsafe-inline' data: blob:; frame-ancestors 'none'; base-uri 'none'; form-action 'self'"
        response.headers[HTTPHeader("Referrer-Policy")] = "no-referrer"
        response.headers[HTTPHeader("X-Content-Type-Options")] = "nosniff"
        response.headers[.cacheControl] = "no-store"
        return response
    }
}

/// Why pages cannot be shown.
package enum ServerError: UserFacingError, Equatable {
    case address(String)
    case port(UInt16, found: String)

    package var exitCode: Int32 { 1 }

    package var description: String {
        switch self {
        case .address(let address):
            "--listen: expected an IP address such as 127.0.0.1 or 0.0.0.0, found “\(address)”."
        case .port(let port, let found):
            "port \(port) cannot be used (\(found)). Choose another one with --port; --port 0 picks "
                + "a free one."
        }
    }
}
