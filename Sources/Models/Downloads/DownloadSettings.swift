import Checkpoints
import Foundation

/// Download servers, limits and retries.
package struct DownloadSettings: Sendable {
    /// Address of the Hugging Face Hub, without a trailing slash.
    package var endpoint: String
    /// Access token for the hub. It is sent to no other server.
    package var token: String?
    /// Name of the environment variable that disables downloads, if one does.
    package var offlineVariable: String?
    /// Addresses of folders with the layout of the cache, as `i2vbench weights export` creates them. They are tried
    /// first.
    package var mirrors: [String]
    package var retry = RetryPolicy()
    /// Seconds without data after which a connection counts as lost.
    package var stallSeconds: Int
    /// File of trusted certificates that replaces the system's.
    package var certificates: String?
    /// Returns the free disk space at a path, in bytes.
    package var availableBytes: @Sendable (String) -> Int? = { FileSystem.availableBytes($0) }

    /// The variable that forbids downloads, if one is on.
    package static func offlineVariable(in environment: [String: String]) -> String? {
        // As in Python, the first one that is set decides.
        let decisive = ["HF_HUB_OFFLINE", "TRANSFORMERS_OFFLINE"].first { environment[$0]?.isEmpty == false }
        return decisive.flatMap { isOn(environment[$0]) ? $0 : nil }
    }

    private static func isOn(_ value: String?) -> Bool {
        ["1", "ON", "YES", "TRUE"].contains(value?.uppercased())
    }

    /// - Parameter environment: these variables are read as in Python: `HF_ENDPOINT`, `HF_TOKEN` (formerly
    ///   `HUGGING_FACE_HUB_TOKEN`; or the file that `hf auth login` wrote; none of them with
    ///   `HF_HUB_DISABLE_IMPLICIT_TOKEN`), `HF_HUB_OFFLINE` (or
    ///   `TRANSFORMERS_OFFLINE`), `HF_HUB_DOWNLOAD_TIMEOUT` and `SSL_CERT_FILE` (or `CURL_CA_BUNDLE`,
    ///   `REQUESTS_CA_BUNDLE`). `I2VBENCH_MIRROR` lists mirrors, separated by spaces. libcurl reads the proxy variables
    ///   `https_proxy` and `no_proxy`.
    /// - Throws: `DownloadError.setting` naming the invalid variable.
    package init(environment: [String: String], hub: HubCache) throws {
        func value(_ name: String) -> String? {
            environment[name].flatMap { $0.isEmpty ? nil : $0 }
        }
        endpoint = try Self.folderAddress(
            value("HF_ENDPOINT") ?? "https://huggingface.co", name: "HF_ENDPOINT")
        if !Self.isOn(environment["HF_HUB_DISABLE_IMPLICIT_TOKEN"]) {
            for name in ["HF_TOKEN", "HUGGING_FACE_HUB_TOKEN"] where token == nil {
                token = try value(name).flatMap { try Self.cleanToken($0, name: name) }
            }
            if token == nil, let text = try? String(contentsOf: hub.tokenFile, encoding: .utf8) {
                token = try Self.cleanToken(text, name: hub.tokenFile.path)
            }
        }
        offlineVariable = Self.offlineVariable(in: environment)
        mirrors = try (value("I2VBENCH_MIRROR") ?? "").split(whereSeparator: \.isWhitespace).map {
            try Self.folderAddress(String($0), name: "I2VBENCH_MIRROR")
        }
        certificates =
            ["SSL_CERT_FILE", "CURL_CA_BUNDLE", "REQUESTS_CA_BUNDLE"].lazy.compactMap(value).first
            ?? Self.machineCertificates
        stallSeconds = 30
        if let text = value("HF_HUB_DOWNLOAD_TIMEOUT") {
            guard let seconds = Int(text), seconds > 0 else {
                throw DownloadError.setting(
                    name: "HF_HUB_DOWNLOAD_TIMEOUT", value: text, expected: "seconds, at least 1")
            }
            stallSeconds = seconds
        }
    }

    /// The system's certificate file, if it is not at Debian's path. The bundled libcurl knows only that path.
    private static var machineCertificates: String? {
        let places = [
            "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/ssl/ca-bundle.pem",
            "/etc/ssl/cert.pem", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
        ]
        let found = places.first { FileManager.default.fileExists(atPath: $0) }
        return found == places[0] ? nil : found
    }

    package static var libraryVersion: String { HTTPTransport.version }

    /// Checks an http or https address and removes trailing slashes.
    ///
    /// - Parameter name: name of the setting for the error message.
    package static func folderAddress(_ text: String, name: String) throws -> String {
        let trimmed = String(text.reversed().drop { $0 == "/" }.reversed())
        guard (try? WebAddress(trimmed)) != nil else {
            throw DownloadError.setting(name: name, value: text, expected: "an http or https address")
        }
        return trimmed
    }

    /// Trims and checks a token. It goes into an HTTP header, where a line break would begin another header.
    private static func cleanToken(_ text: String, name: String) throws -> String? {
        let token = text.trimmingCharacters(in: .whitespacesAndNewlines)
        guard token.unicodeScalars.allSatisfy({ $0.isASCII && $0.value > 32 && $0.value < 127 }) else {
            throw DownloadError.setting(
                name: name, value: "(hidden)", expected: "a token of printable characters without spaces")
        }
        return token.isEmpty ? nil : token
    }

    func client(servers: ServerWatch, isCancelled: @escaping () -> Bool) -> HTTPClient {
        HTTPClient(
            transport: HTTPTransport(stallSeconds: stallSeconds, certificates: certificates),
            servers: servers, isCancelled: isCancelled)
    }

    var credential: Credential? {
        guard let token, let address = try? WebAddress(endpoint) else { return nil }
        return Credential(address: address, token: token)
    }
}

/// How often and after what delay a failed download is retried.
package struct RetryPolicy: Sendable {
    /// Maximum number of consecutive attempts that receive no data.
    package var limit = 5
    /// Delay in seconds after a lost connection. It doubles with every attempt that receives no data.
    package var firstDelay = 1.0
    package var longestDelay = 60.0
    /// Upper limit of a delay that a server asks for; the hub counts requests over five minutes.
    package var longestAskedDelay = 330.0

    package init() {}

    /// Returns the seconds to wait before the next attempt: those that the server has asked for, or else an exponential backoff.
    func delay(attemptsWithoutData: Int, asked: Double?) -> Double {
        if let asked { return min(longestAskedDelay, asked) }
        let doublings = min(attemptsWithoutData, 10)
        return min(longestDelay, firstDelay * Double(1 << doublings))
    }
}
