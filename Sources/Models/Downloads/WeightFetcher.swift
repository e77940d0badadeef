import Checkpoints
import Files
import Foundation
import Hashing

/// Downloads official weights. Files of the Hugging Face Hub go into the hub's cache, and all others into i2vbench's own
/// cache.
///
/// `fetch` tries the sources of a file one after the other. For each, it locks the destination against other processes,
/// downloads or resumes an incomplete file, unpacks it if it is an archive, and checks its hash. Only then does the file get
/// its final name. A different file that has this name is renamed and kept.
///
/// An *edition* is another file with the same weights, for example in another format. A *component* is one file of a model
/// that consists of a folder. The hub's cache keeps the bytes of a file as a *blob* under its ETag, and links to it from a
/// *snapshot*, which is a folder for one commit. The registry of official files *pins* the commit that a model is taken from.
package struct WeightFetcher {
    let locator: WeightLocator
    let settings: DownloadSettings
    let report: (DownloadEvent) -> Void
    let client: HTTPClient
    let servers: ServerWatch
    /// Is told how many of a file's bytes are hashed, after the event `checking`.
    package var reportHashing: (_ bytes: Int, _ total: Int) -> Void = { _, _ in }

    /// - Parameters:
    ///   - locator: provides the paths of the caches.
    ///   - servers: shared by the fetchers of a command, so that a silent server is waited for once.
    ///   - isCancelled: checked during the download. A cancelled download can be resumed.
    ///   - report: receives progress events, on the calling thread.
    package init(
        locator: WeightLocator, settings: DownloadSettings, servers: ServerWatch = ServerWatch(),
        isCancelled: @escaping () -> Bool = { false }, report: @escaping (DownloadEvent) -> Void = { _ in }
    ) {
        self.locator = locator
        self.settings = settings
        self.report = report
        self.servers = servers
        client = settings.client(servers: servers, isCancelled: isCancelled)
    }

    /// Downloads a file unless it is present.
    ///
    /// Mirrors from the settings are tried first, then the sources of `OfficialFile.downloads`. Servers that do not answer are
    /// asked once.
    /// - Parameter again: whether to download a file that is present, for example because it is damaged.
    package func fetch(_ file: OfficialFile, again: Bool = false) throws -> FetchedFile {
        var fetched = try fetchFromAnySource(file, again: again)
        if let expected = file.unconfirmedSHA256, let found = fetched.sha256, found != expected {
            fetched.warnings.append(
                "\(file.id): expected SHA-256 \(expected), found \(found). The weights are used, and labelled unverified."
            )
        }
        if again, let displaced = try setAsideFilesHiding(fetched, as: file) {
            fetched.displacedFile = displaced
        }
        try linkIntoModelFolder(file, with: fetched)
        rememberDigest(of: fetched, as: file)
        report(.finished(wasPresent: fetched.wasPresent))
        return fetched
    }

    private func fetchFromAnySource(_ file: OfficialFile, again: Bool) throws -> FetchedFile {
        if !again, let present = present(file) { return present }
        if let variable = settings.offlineVariable {
            throw DownloadError.offline(id: file.id, variable: variable)
        }
        var attempts: [DownloadError.Attempt] = []
        var firstContentError: DownloadError?
        for candidate in sources(file) {
            let source = address(candidate.origin)
            let server = try? WebAddress(source)
            if let silence = server.flatMap(servers.silence) {
                attempts.append(silence.attempt(at: source))
                continue
            }
            do {
                guard case .hub(let hubFile) = candidate.origin else {
                    return try fetchWeb(candidate.file, source, holding: candidate.contents, again: again)
                }
                return try fetchHub(candidate.file, hubFile, source, again: again)
            } catch let failure as TransferFailure {
                attempts.append(failure.attempt(at: source))
            } catch let error as DownloadError {
                switch error {
                case .wrongContent(_, _, let expected, let found):
                    attempts.append(.init(source: source, reason: "expected \(expected), found \(found)"))
                case .unreadable: attempts.append(.init(source: source, reason: error.description))
                default: throw error
                }
                firstContentError = firstContentError ?? error
            }
            if let last = attempts.last { report(.failed(last)) }
        }
        // If the only source has sent a wrong file, that error says more than a list of one attempt.
        if let firstContentError, attempts.count == 1 { throw firstContentError }
        throw DownloadError.unavailable(
            id: file.id, attempts: attempts, advice: advice(file, after: attempts))
    }

    func present(_ file: OfficialFile) -> FetchedFile? {
        guard let path = locator.officialFile(for: file)?.path, let size = FileSystem.size(path) else {
            return nil
        }
        return FetchedFile(id: file.id, path: path, wasPresent: true, size: size)
    }

    /// Renames the files in our cache that would hide a new download. That can happen if the download is another edition, or
    /// went into the hub's cache.
    ///
    /// - Returns: the new path of the one that was in use; nil if there was none.
    private func setAsideFilesHiding(_ fetched: FetchedFile, as file: OfficialFile) throws -> String? {
        var displaced: [String] = []
        while let used = locator.officialFile(for: file)?.path, used.hasPrefix(locator.cache.path + "/"),
            let newPath = try FileSystem.setAside(used, unlessEqualTo: fetched.path)
        {
            displaced.append(newPath)
        }
        return displaced.first
    }

    /// Links a downloaded component into a model folder that the user has begun in our cache. A model is opened from one
    /// folder, so all its components must be there.
    private func linkIntoModelFolder(_ file: OfficialFile, with fetched: FetchedFile) throws {
        guard file.isComponent, let modelFolder = file.location.split(separator: "/").first,
            PathKind(at: locator.cache.appendingPathComponent(String(modelFolder)).path) != nil
        else { return }
        let place = locator.cache.appendingPathComponent(file.location)
        guard PathKind(at: place.path) == nil, !fetched.path.hasPrefix(locator.cache.path + "/") else {
            return
        }
        // A link that leads nowhere may be the user's, to a disk that is not mounted.
        try FileSystem.setAside(place.path, unlessEqualTo: fetched.path)
        try FileSystem.link(place, to: URL(fileURLWithPath: fetched.path))
    }

    /// Records the digest under the path from which the weights will be opened, so that they are not hashed again.
    private func rememberDigest(of fetched: FetchedFile, as file: OfficialFile) {
        guard let sha256 = fetched.sha256, let path = locator.officialFile(for: file)?.path,
            let stamp = FileStamp(path: path)
        else { return }
        // That path may lead to the user's own copy instead of the download.
        guard stamp.text == FileStamp(path: fetched.path)?.text else { return }
        locator.digests.add(sha256, of: stamp)
    }

    private func advice(_ file: OfficialFile, after attempts: [DownloadError.Attempt]) -> String {
        if attempts.contains(where: \.isOutage) { return DownloadError.adviceAfterOutage }
        let start = attempts.contains(where: \.isUnreachable) ? "Check the internet connection, set" : "Set"
        return "\(start) I2VBENCH_MIRROR, use `i2vbench weights import`, or copy "
            + "the file to \(locator.cache.appendingPathComponent(file.location).path)."
    }
}

extension WeightFetcher {
    /// One source from which a weight file can be downloaded.
    struct Source {
        enum Contents {
            case file
            /// An archive of which the file is a member.
            case archive
            /// Any file with the same weights. A mirror made by `weights export` has whichever edition was downloaded, under
            /// the official name.
            case anyEdition
        }

        let file: OfficialFile
        let origin: FileOrigin
        var contents = Contents.file
    }

    /// The sources in the order in which they are tried: the user's mirrors, then each published file followed by its own
    /// mirrors.
    func sources(_ file: OfficialFile) -> [Source] {
        // If the weights can come in several files, it is unknown which of them a mirror has, so its size cannot be expected.
        let hasOneForm = file.editions.isEmpty && file.otherNames.isEmpty && file.values == nil
        let mirrors = settings.mirrors.map {
            Source(
                file: file, origin: .web("\($0)/\(file.location)"), contents: hasOneForm ? .file : .anyEdition
            )
        }
        return mirrors
            + file.downloads.flatMap { variant in
                [
                    Source(
                        file: variant, origin: variant.origin,
                        contents: variant.member == nil ? .file : .archive)
                ]
                    + variant.mirrors.map { Source(file: variant, origin: $0) }
            }
    }

    /// The address of a file, on the chosen hub if it comes from there.
    func address(_ origin: FileOrigin) -> String {
        if case .hub(let file) = origin { file.url(endpoint: settings.endpoint) } else { origin.url }
    }
}

/// The result of downloading one file.
package struct FetchedFile: Sendable, Equatable {
    package let id: String
    package let path: String
    /// Whether the file was present before.
    package let wasPresent: Bool
    package let size: Int
    /// Address or bundle that the file came from; nil if nothing was downloaded.
    package var source: String?
    /// Hexadecimal SHA-256; nil if the file was present and was not read.
    package var sha256: String?
    /// New path of a different file that was in this one's place before.
    package var displacedFile: String?
    /// Messages about differences from the registry that are no reason to reject the download.
    package var warnings: [String] = []
}

/// Progress events of a download.
public enum DownloadEvent: Sendable, Equatable {
    /// A source has answered. `alreadyThere` is the number of bytes from an earlier attempt.
    case started(source: String, alreadyThere: Int, total: Int?)
    /// `bytes` counts everything received so far, including earlier attempts.
    case received(bytes: Int, total: Int?)
    /// The connection was lost or the server is busy. The download continues after a pause.
    case retrying(reason: String, seconds: Double)
    /// Another process is downloading the same file.
    case waiting
    /// All bytes have arrived and their hash is being checked.
    case checking
    /// A source failed; the next one is tried.
    case failed(DownloadError.Attempt)
    /// The file is in its place.
    case finished(wasPresent: Bool)
}

extension WeightFetcher {
    /// Fetches into the hub's cache: the bytes under their ETag, a link in the snapshot, the commit of the revision.
    ///
    /// Mirrors of the hub often lack a pinned commit, so the main branch is tried next. Known hashes are still checked.
    func fetchHub(_ file: OfficialFile, _ hubFile: HubFile, _ url: String, again: Bool) throws -> FetchedFile
    {
        let newest = hubFile.onMainBranch
        guard hubFile != newest else { return try fetchRevision(file, hubFile, url, again: again) }
        do {
            try confirmPinnedCommit(of: file)
            return try fetchRevision(file, hubFile, url, again: again)
        } catch let failure as TransferFailure where failure.kind == .final {
            var fetched = try fetchRevision(file, newest, address(.hub(newest)), again: again)
            if file.unconfirmedSHA256 != nil {
                fetched.warnings.append(
                    "\(file.id) comes from the main branch, because commit \(hubFile.revision) cannot be used: "
                        + failure.attempt(at: url).reason)
            }
            return fetched
        }
    }

    /// Checks the pinned commit of a model whose hashes are unconfirmed. A model is opened from one snapshot of the cache, so its
    /// first download decides for all its files.
    ///
    /// - Throws: `TransferFailure` if the model has to come from the main branch.
    private func confirmPinnedCommit(of file: OfficialFile) throws {
        let parts = OfficialFile.all.filter { $0.fetchName == file.fetchName }
        guard parts.contains(where: { $0.unconfirmedSHA256 != nil }) else { return }
        let pinned = parts.compactMap(\.hubFiles.first)
        if pinned.contains(where: isCached) { return }
        if pinned.map(\.onMainBranch).contains(where: isCached) {
            throw TransferFailure("other files of the model were downloaded from the main branch")
        }
        for part in parts {
            do {
                let found = try metadata(at: address(part.origin)).etag
                if let expected = part.unconfirmedSHA256, found != expected {
                    throw TransferFailure("its \(part.location) has another SHA-256 than expected")
                }
            } catch let server as PlainServer {
                throw TransferFailure("\(server.status), the server does not know it")
            }
        }
    }

    private func isCached(_ file: HubFile) -> Bool {
        guard let commit = locator.hub.commit(file) else { return false }
        return PathKind(at: locator.hub.snapshot(file, commit: commit).path) == .file
    }

    private func metadata(at url: String) throws -> HubMetadata {
        try client.persist(settings.retry, report: report) {
            try HubMetadata(at: url, credential: settings.credential, client: client)
        }
    }

    private func fetchRevision(_ file: OfficialFile, _ hubFile: HubFile, _ url: String, again: Bool) throws
        -> FetchedFile
    {
        let metadata: HubMetadata
        do {
            metadata = try self.metadata(at: url)
        } catch is PlainServer where file.sha256 != nil {
            // The server only serves plain files, without commits or ETags. That is enough if the hash is known to check the
            // file.
            return try fetchWeb(file, url, holding: .file, again: again)
        } catch let server as PlainServer {
            throw TransferFailure(
                "\(server.status), the server is not a model hub, or has no such file; check HF_ENDPOINT")
        }
        let address = try WebAddress(hubFile.url(endpoint: settings.endpoint, commit: metadata.commit))
        let hub = WeightManifest.Hub(file: hubFile, commit: metadata.commit, etag: metadata.etag)
        return try fetch(
            to: WeightPlace(file: file, hub: hub, locator: locator),
            from: .init(
                address: address, credential: settings.credential, size: metadata.size, isIdentified: true),
            named: url, again: again)
    }

    /// Fetches from a plain address into our own cache.
    func fetchWeb(_ file: OfficialFile, _ url: String, holding contents: Source.Contents, again: Bool) throws
        -> FetchedFile
    {
        let address = try WebAddress(url)
        return try fetch(
            to: WeightPlace(file: file, locator: locator),
            from: .init(
                address: address, size: contents == .file ? file.size : nil,
                isIdentified: contents == .file && file.isVerifiable),
            named: address.shown, isPacked: contents == .archive, again: again)
    }

    /// Downloads, checks, and gives the file its name. A file with the wrong hash is removed; after any other failure,
    /// such as a full disk or a format that cannot be parsed, all that has arrived is kept.
    private func fetch(
        to place: WeightPlace, from source: ResumableDownload.Source, named name: String,
        isPacked: Bool = false, again: Bool
    ) throws -> FetchedFile {
        let file = place.file
        let lock = try place.lock(isCancelled: client.isCancelled, onWait: { report(.waiting) })
        defer { withExtendedLifetime(lock) {} }
        // Another process may have downloaded it while this one waited. A blob of the hub must also have the stated size.
        if !again, let size = FileSystem.size(place.path) {
            let hasStatedSize = source.size == nil || source.size == size
            if place.hub == nil || hasStatedSize {
                return FetchedFile(id: file.id, path: try place.finish(), wasPresent: true, size: size)
            }
        }
        // `download` receives the bytes, and `partial` becomes the weight file. They are the same unless an archive is unpacked.
        let download = try lock.partial(of: place.path + (isPacked ? ".zip" : ""))
        let partial = isPacked ? try FileSystem.writing { try PartialFile(for: place.path) } : download
        var isUnpacking = false
        var sha256 = ""
        let check = ContentCheck(file: file, etag: place.hub?.etag)
        let isPublished: Bool
        do {
            isPublished = try ResumableDownload(source, into: download, by: self).run {
                if isPacked {
                    try FileSystem.writing { try partial.restart() }
                    isUnpacking = true
                    try unpack(file, from: download, into: partial)
                    isUnpacking = false
                }
                report(.checking)
                sha256 = try digest(of: partial)
                return try check.compareHashes(partial.path, sha256: sha256)
            }
        } catch let damage as Damage {
            if isUnpacking { try keepAsUnreadable(download, from: name) { throw damage } }
            download.clear()
            throw DownloadError.wrongContent(
                file: place.path, source: name, expected: damage.expected, found: damage.found)
        }
        // Where neither the registry nor the hub gives a hash, only the format shows whether this is the file.
        if !isPublished, place.hub == nil {
            try keepAsUnreadable(download, from: name) { try check.checkFormat(partial.path) }
        }
        let displaced = try place.commit(partial)
        download.clear()
        let receipt = DownloadReceipt(sha256: sha256, size: partial.count, source: name)
        return FetchedFile(
            id: file.id, path: try place.finish(receipt), wasPresent: false, size: partial.count,
            source: name, sha256: sha256, displacedFile: displaced)
    }

    private func digest(of partial: PartialFile) throws -> String {
        var hashed = 0
        return try SHA256.read(partial.path) { piece in
            if client.isCancelled() { throw CancellationError() }
            hashed += piece.count
            reportHashing(hashed, partial.count)
        }
    }

    /// Keeps a complete download as `NAME.unreadable` if `parse` fails. The fault may be this program's, but under its
    /// final name a useless file would prevent another download.
    private func keepAsUnreadable(
        _ download: PartialFile, from source: String, ifFailing parse: () throws -> Void
    )
        throws
    {
        do {
            try parse()
        } catch let damage as Damage {
            let kept = download.destination + ".unreadable"
            try FileSystem.setAside(kept, unlessEqualTo: download.path)
            guard rename(download.path, kept) == 0 else { throw FileSystem.failure(kept) }
            download.clear()
            let found = damage.found.replacing(download.path + ": ", with: "")
            throw DownloadError.unreadable(
                path: kept,
                reason:
                    "expected \(damage.expected) from \(source), found \(found)\nThe download is complete "
                    + "and was kept under this name. If it is the right file, convert it to a supported format and move it to "
                    + "\(download.destination); otherwise delete it.")
        }
    }

    /// Takes the member out of an archive that has arrived.
    private func unpack(_ file: OfficialFile, from archive: PartialFile, into partial: PartialFile) throws {
        guard let member = file.member else { preconditionFailure("\(file.id) is not in an archive") }
        do {
            let packed = try FileHandle(forReadingFrom: URL(fileURLWithPath: archive.path))
            let zip = try ArchiveReader(.zip, file: packed)
            guard let entry = zip.entries.first(where: { $0.name == member }) else {
                throw Damage(member, zip.entries.prefix(10).map(\.name).joined(separator: ", "))
            }
            try FileSystem.writing(entry.size - partial.count) {
                try zip.open(entry).read {
                    if client.isCancelled() { throw CancellationError() }
                    try partial.write($0)
                }
            }
        } catch let damage as Damage {
            throw Damage("a zip archive with \(damage.expected)", damage.found)
        }
    }
}
