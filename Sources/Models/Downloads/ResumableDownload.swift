import Files
import Foundation

/// Downloads one file into a `PartialFile`, and resumes where a lost connection or an earlier process left off.
///
/// It asks for the missing bytes with an HTTP `Range` header. It starts again from zero unless it can tell that the bytes on
/// disk belong to the same version of the file, by a final hash check or by the server's ETag or date.
final class ResumableDownload {
    /// The address of the file, and what is known about it in advance.
    struct Source {
        let address: WebAddress
        var credential: Credential?
        var size: Int?
        /// Whether a hash will be checked at the end. If so, the bytes on disk can be resumed without asking whether the file
        /// has changed on the server.
        var isIdentified: Bool
    }

    /// The version of the remote file that the bytes on disk belong to, as the server described it. It is saved in a `.source`
    /// file beside them, so that a later process can resume.
    private struct Version: Codable {
        let url: String
        /// The ETag or date to send as `If-Range`, so that the server resumes only if the file is unchanged.
        let validator: String?
        /// Size of the whole file.
        var size: Int?
    }

    private let source: Source
    private let partial: PartialFile
    private let fetcher: WeightFetcher
    /// The total size that was saved when the download began, possibly from another source.
    private let begunSize: Int?
    /// Whether the bytes on disk come from more than one response, or from another process.
    private var hasResumed = false
    private var version: Version? {
        didSet { try? JSONEncoder().encode(version).write(to: URL(fileURLWithPath: partial.note)) }
    }

    init(_ source: Source, into partial: PartialFile, by fetcher: WeightFetcher) {
        self.source = source
        self.partial = partial
        self.fetcher = fetcher
        let note = FileManager.default.contents(atPath: partial.note)
        let noted = note.flatMap { try? JSONDecoder().decode(Version.self, from: $0) }
        begunSize = noted?.size
        version = noted?.url == source.address.text ? noted : nil
    }

    /// Completes the file, and returns the result of checking it.
    ///
    /// Resumed bytes may be wrong through no fault of the server: a program that writes in parallel leaves gaps. If they fail
    /// the check, the download starts again from zero, once.
    ///
    /// - Parameter check: throws `Damage` if the file is wrong.
    /// - Throws: that `Damage`, `TransferFailure` when the source does not give the file, `DownloadError` for the disk.
    func run<Checked>(checking check: () throws -> Checked) throws -> Checked {
        try complete()
        do {
            return try check()
        } catch is Damage where hasResumed {
            fetcher.report(.retrying(reason: "the resumed file is damaged, so it starts again", seconds: 0))
            try FileSystem.writing { try partial.restart() }
            version = nil
            try complete()
            return try check()
        }
    }

    /// Downloads the missing bytes, with retries.
    private func complete() throws {
        try FileSystem.writing((version?.size ?? 1) - partial.count) {
            if !canKeepBytesOnDisk { try partial.restart() }
            try fetcher.client.persist(
                fetcher.settings.retry, report: fetcher.report, progress: { partial.count }, attempt)
        }
        // Save the final size, so that a later process knows that the file is complete even if the server gave no size.
        version?.size = partial.count
    }

    /// Whether the bytes on disk can be taken as the beginning of the wanted file.
    private var canKeepBytesOnDisk: Bool {
        let canDetectChange = source.isIdentified || version?.validator != nil
        let isComplete = version?.size == partial.count
        let hasOtherSizeNow = begunSize != nil && source.size != nil && begunSize != source.size
        let isTooLong = partial.count > source.size ?? .max
        return (canDetectChange || isComplete) && !hasOtherSizeNow && !isTooLong
    }

    /// Makes one request for the missing bytes.
    private func attempt() throws {
        hasResumed = partial.count > 0
        if partial.count == source.size ?? version?.size { return }
        var headers: [String] = []
        if partial.count > 0 {
            headers.append("Range: bytes=\(partial.count)-")
            if !source.isIdentified, let validator = version?.validator {
                headers.append("If-Range: \(validator)")
            }
        }
        let head = try fetcher.client.get(
            source.address, credential: source.credential, headers: headers, receiver: self)
        switch head.status {
        case 200, 206:
            if let total = version?.size, partial.count < total {
                throw TransferFailure(
                    "the connection was lost after \(partial.count) of \(total) bytes", .passing)
            }
        case 416 where partial.count > 0:
            if partial.count == head.contentRange.total { return }
            // The bytes on disk are not the beginning of the server's file.
            try partial.restart()
            throw TransferFailure("the file has changed on the server", .passing)
        default: throw TransferFailure(status: head, hasToken: source.credential != nil)
        }
    }

    /// Handles the headers of a response, and returns whether its body is wanted. It is not called for redirects.
    func begin(_ head: HTTPResponseHead) throws -> Bool {
        var total: Int?
        switch head.status {
        case 200:
            // The server does not support ranges, or the file has changed, so the download starts from zero.
            try partial.restart()
            hasResumed = false
            total = head.contentLength
        case 206:
            let range = head.contentRange
            guard range.start == partial.count else {
                try partial.restart()
                throw TransferFailure("the server returned the wrong part of the file", .passing)
            }
            total = range.total
        default: return false
        }
        if head.isWebPage {
            throw TransferFailure(
                "the server returned a web page instead of the file; the link may have expired")
        }
        if let size = source.size, let total, total != size {
            throw TransferFailure("expected \(size) bytes, the server has \(total)")
        }
        total = total ?? source.size
        if let total, case let needed = total - partial.count,
            let available = fetcher.settings.availableBytes(partial.path), available < needed
        {
            throw DownloadError.noSpace(path: partial.path, needed: needed, available: available)
        }
        version = Version(url: source.address.text, validator: head.validator, size: total)
        fetcher.report(.started(source: source.address.shown, alreadyThere: partial.count, total: total))
        return true
    }

    /// Appends a piece of the body to the file.
    func receive(_ bytes: UnsafeRawBufferPointer) throws {
        let total = version?.size
        if let total, partial.count + bytes.count > total {
            try partial.restart()
            throw TransferFailure("received more than the expected \(total) bytes")
        }
        try partial.write(bytes)
        fetcher.report(.received(bytes: partial.count, total: total))
    }

    /// Returns the path of the file in which the `Version` of an incomplete download is saved.
    static func note(beside partial: String) -> String { partial + ".source" }
}

extension PartialFile {
    /// The path of the file that says which remote file these bytes belong to.
    fileprivate var note: String { ResumableDownload.note(beside: path) }

    /// Removes the `.source` file, and the incomplete file unless it has been committed under its final name.
    func clear() {
        unlink(path)
        unlink(note)
    }
}
