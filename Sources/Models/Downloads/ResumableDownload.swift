import Files
import Foundation

/// Brings one file into a `PartialFile`, going on where a lost connection or an earlier process left off.
final class ResumableDownload {
    struct Source {
        let address: WebAddress
        var credential: Credential?
        var size: Int?
        /// Whether the bytes that are there belong to the same content whatever the server says, because a hash
        /// will be compared in the end.
        var isIdentified: Bool
    }

    /// What the bytes that are there are the beginning of, or the whole, as the server told it. Noted beside them, so that a
    /// later process can go on; without the note, there is nothing to go on with.
    private struct Version: Codable {
        let url: String
        /// What `If-Range` has to say so that the server goes on with this version.
        let validator: String?
        /// Size of the whole file.
        var size: Int?

        private enum CodingKeys: String, CodingKey { case url, validator, size }
    }

    private let source: Source
    private let partial: PartialFile
    private let fetcher: WeightFetcher
    /// The whole size of the file that was begun, whichever source it came from.
    private let begunSize: Int?
    private var version: Version? {
        didSet { try? JSONEncoder().encode(version).write(to: URL(fileURLWithPath: partial.note)) }
    }

    init(_ source: Source, into partial: PartialFile, by fetcher: WeightFetcher) {
        (self.source, self.partial, self.fetcher) = (source, partial, fetcher)
        let note = FileManager.default.contents(atPath: partial.note)
        let noted = note.flatMap { try? JSONDecoder().decode(Version.self, from: $0) }
        begunSize = noted?.size
        version = noted?.url == source.address.text ? noted : nil
    }

    /// Ends when every byte has arrived.
    ///
    /// - Throws: `TransferFailure` when the source does not give the file, `DownloadError` for the disk.
    func run() throws {
        try FileSystem.writing((version?.size ?? 1) - partial.count) {
            let isKnown =
                source.isIdentified || version?.validator != nil || version?.size == partial.count
            let isOtherEdition = begunSize != nil && source.size != nil && begunSize != source.size
            if !isKnown || isOtherEdition || partial.count > source.size ?? .max { try partial.restart() }
            try fetcher.client.persist(
                fetcher.settings.retry, report: fetcher.report, progress: { partial.count }, attempt)
        }
        // Whoever finds it knows that it is whole, also where the server gave no size.
        version?.size = partial.count
    }

    private func attempt() throws {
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
            // What is there is not a beginning of what the server has.
            try partial.restart()
            throw TransferFailure("the file has changed on the server", .passing)
        default: throw TransferFailure(status: head, hasToken: source.credential != nil)
        }
    }

    /// Takes the head of an answer and tells whether the body is wanted. Redirects are not asked about.
    func begin(_ head: HTTPResponseHead) throws -> Bool {
        var total: Int?
        switch head.status {
        case 200:
            // The server has no ranges, or the file has changed: from the beginning.
            try partial.restart()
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

    /// Writes a piece of the body behind what is there.
    func receive(_ bytes: UnsafeRawBufferPointer) throws {
        let total = version?.size
        if let total, partial.count + bytes.count > total {
            try partial.restart()
            throw TransferFailure("received more than the expected \(total) bytes")
        }
        try partial.write(bytes)
        fetcher.report(.received(bytes: partial.count, total: total))
    }

    static func note(beside partial: String) -> String { partial + ".source" }
}

extension PartialFile {
    /// Where a download notes what the bytes are.
    fileprivate var note: String { ResumableDownload.note(beside: path) }

    /// Removes what a download has left: the note, and the bytes unless they have their final name by now.
    func clear() {
        unlink(path)
        unlink(note)
    }
}
