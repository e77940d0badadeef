import Foundation

/// The cache of the Hugging Face Hub, in the layout that Python's `huggingface_hub` reads and writes.
///
/// `models--OWNER--NAME/blobs/ETAG` holds the bytes, `snapshots/COMMIT/PATH` links to them, and `refs/REVISION` names
/// the commit.
///
/// Source: huggingface_hub, "Manage your cache"; `constants.py` and `file_download.py`.
package struct HubCache: Sendable, Hashable {
    /// The folder of the repositories.
    package let folder: URL
    /// The file in which `hf auth login` stores the access token.
    package let tokenFile: URL

    /// - Parameter environment: `HF_HUB_CACHE` (formerly `HUGGINGFACE_HUB_CACHE`) names the folder; without it,
    ///   `HF_HOME`, then `XDG_CACHE_HOME`, then `HOME` contain it.
    /// - Parameter home: the home folder where `HOME` is not set.
    package init(environment: [String: String], home: URL) {
        let home = Self.home(environment) ?? home
        func folder(_ name: String) -> URL? {
            environment[name].flatMap {
                $0.isEmpty ? nil : Self.expanded($0, environment: environment, home: home)
            }
        }
        let general = folder("XDG_CACHE_HOME") ?? home.appendingPathComponent(".cache", isDirectory: true)
        let huggingFace =
            folder("HF_HOME") ?? general.appendingPathComponent("huggingface", isDirectory: true)
        self.folder =
            folder("HF_HUB_CACHE") ?? folder("HUGGINGFACE_HUB_CACHE")
            ?? huggingFace.appendingPathComponent("hub", isDirectory: true)
        tokenFile = folder("HF_TOKEN_PATH") ?? huggingFace.appendingPathComponent("token")
    }

    /// The home folder that `HOME` names, as Python and shells see it; jobs and containers often set another one than the
    /// account's.
    static func home(_ environment: [String: String]) -> URL? {
        environment["HOME"].flatMap { $0.isEmpty ? nil : URL(fileURLWithPath: $0, isDirectory: true) }
    }

    /// Expands `~` and `$NAME` as a shell would. Names without a value stay as they are.
    private static func expanded(_ text: String, environment: [String: String], home: URL) -> URL {
        var path = text
        if path == "~" || path.hasPrefix("~/") { path = home.path + path.dropFirst() }
        path = path.replacing(#/\$(?:\{(\w+)\}|(\w+))/#) { match in
            environment[String(match.1 ?? match.2 ?? "")] ?? String(match.0)
        }
        return URL(fileURLWithPath: path, isDirectory: true)
    }

    package func repository(_ file: HubFile) -> URL {
        folder.appendingPathComponent(file.folderName, isDirectory: true)
    }

    package func blob(_ file: HubFile, etag: String) -> URL {
        repository(file).appendingPathComponent("blobs/\(etag)")
    }

    /// The ETag of a file in a snapshot: the name that its link leads to. nil for any other file.
    ///
    /// The blob may itself be a link into the store that all repositories share, where names are other hashes.
    package func etag(ofSnapshotFile path: String) -> String? {
        guard let target = try? FileManager.default.destinationOfSymbolicLink(atPath: path) else {
            return nil
        }
        let parts = target.split(separator: "/")
        return parts.dropLast().last == "blobs" ? parts.last.map(String.init) : nil
    }

    /// Path of the file that contains the commit of the file's revision.
    package func reference(_ file: HubFile) -> URL {
        repository(file).appendingPathComponent("refs/\(file.revision)")
    }

    /// Path of the file that is locked while a blob is written.
    package func lock(_ file: HubFile, etag: String) -> URL {
        folder.appendingPathComponent(".locks/\(file.folderName)/\(etag).lock")
    }

    /// Path of a file in the snapshot of a commit, which is a link to its blob.
    package func snapshot(_ file: HubFile, commit: String) -> URL {
        repository(file).appendingPathComponent("snapshots/\(commit)/\(file.path)")
    }

    /// The cached commit of the file's revision; nil if there is none.
    package func commit(_ file: HubFile) -> String? {
        if Self.isCommit(file.revision) { return file.revision }
        guard let text = try? String(contentsOf: reference(file), encoding: .utf8) else { return nil }
        let commit = text.trimmingCharacters(in: .whitespacesAndNewlines)
        return Self.isCommit(commit) ? commit : nil
    }

    package static func isCommit(_ text: String) -> Bool { text.wholeMatch(of: #/[0-9a-f]{40}/#) != nil }
}

/// A file in a repository on the Hugging Face Hub.
package struct HubFile: Sendable, Hashable, Codable {
    package enum Kind: String, Sendable, Hashable, Codable {
        case model, dataset, space
    }

    /// Id of the repository: `OWNER/NAME`.
    package let repository: String
    package let kind: Kind
    /// Path inside the repository.
    package let path: String
    /// Branch, tag or commit.
    package let revision: String

    package init(_ repository: String, kind: Kind = .model, _ path: String, revision: String = "main") {
        self.repository = repository
        self.kind = kind
        self.path = path
        self.revision = revision
    }

    /// The same file in the newest commit.
    package var onMainBranch: HubFile { HubFile(repository, kind: kind, path) }

    /// The download address of the file.
    ///
    /// - Parameter commit: replaces the revision.
    package func url(endpoint: String = "https://huggingface.co", commit: String? = nil) -> String {
        let prefix = kind == .model ? "" : "\(kind.rawValue)s/"
        return "\(endpoint)/\(prefix)\(repository)/resolve/\(commit ?? revision)/\(path)"
    }

    /// Name of the repository's folder in the cache: `models--OWNER--NAME`.
    package var folderName: String {
        (["\(kind.rawValue)s"] + repository.split(separator: "/").map(String.init)).joined(separator: "--")
    }
}
