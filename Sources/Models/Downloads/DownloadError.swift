import Foundation
import Tensor

/// A failure to download, import, export or verify weights or a dataset.
public enum DownloadError: UserFacingError, Sendable, Equatable {
    case unavailable(id: String, attempts: [Attempt], advice: String)
    /// The downloaded file differs from the published one. It was deleted.
    case wrongContent(file: String, source: String, expected: String, found: String)
    case offline(id: String, variable: String)
    case noSpace(path: String, needed: Int, available: Int?)
    case unwritable(path: String, reason: String)
    case unreadable(path: String, reason: String)
    case absent(ids: [String])
    case setting(name: String, value: String, expected: String)
    case bundle(path: String, expected: String, found: String, advice: String)

    /// One source that was tried, and the reason why it failed.
    public struct Attempt: Sendable, Hashable {
        public let source: String
        public let reason: String
        /// Whether no connection could be made, for example without a network.
        public let isUnreachable: Bool
        package var isRefusedByProxy = false
        /// Whether the server had answered and then failed, so that a later command can probably resume.
        package var isOutage = false

        package init(source: String, reason: String, isUnreachable: Bool = false) {
            self.source = source
            self.reason = reason
            self.isUnreachable = isUnreachable
        }
    }
}

extension DownloadError {
    package static let adviceAfterOutage =
        "Run the same command again to resume the download; what has arrived is kept."

    public var exitCode: Int32 {
        switch self {
        case .unavailable, .offline, .absent: 69
        case .wrongContent, .bundle, .unreadable: 65
        case .noSpace, .unwritable: 1
        case .setting: 64
        }
    }

    public var description: String {
        switch self {
        case .unavailable(let id, let attempts, let advice):
            let list = attempts.map { "\($0.source): \($0.reason)" }.joined(separator: "; ")
            return "\(id) could not be downloaded. \(list). \(advice)"
        case .wrongContent(let file, let source, let expected, let found):
            return
                "\(file): \(source) returned a file that differs from the official one: expected "
                + "\(expected), found \(found). It was deleted. Try again, or name another source in "
                + "I2VBENCH_MIRROR."
        case .offline(let id, let variable):
            return
                "\(id) is not on this machine, and \(variable) disables downloads. Unset it, or copy the "
                + "file with `i2vbench weights import`."
        case .noSpace(let path, let needed, let available):
            let room = available.map { "; \(ByteText.text($0)) are free" } ?? ""
            return
                "\(path): not enough disk space for another \(ByteText.text(needed))\(room). Free some "
                + "space, or choose another folder (for weights, set I2VBENCH_CACHE and HF_HUB_CACHE). "
                + "Then run the same command again to resume."
        case .unwritable(let path, let reason):
            return "\(path): cannot be written: \(reason)"
        case .unreadable(let path, let reason):
            return "\(path): cannot be read: \(reason)"
        case .absent(let ids):
            return "\(ids.joined(separator: ", ")): not on this machine. Run `i2vbench weights fetch "
                + "\(ids.joined(separator: " "))`."
        case .setting(let name, let value, let expected):
            return "\(name): expected \(expected), found \"\(value)\"."
        case .bundle(let path, let expected, let found, let advice):
            return "\(path): expected \(expected), found \(found). \(advice)"
        }
    }
}
