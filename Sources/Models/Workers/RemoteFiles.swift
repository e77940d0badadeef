import Records

/// The files of a custom model that need not be on this machine, such as those of a commit on the Hugging Face Hub.
///
/// A program describes its weights by a name, `weights`, and may state the hashes of their files. A *record*
/// (`ProgramRecord`) lists the files, with their hashes, that a custom model or metric has used for its stored results. It
/// includes these remote files, so results stay valid if a new commit has another name but the same files.
struct RemoteFiles: Sendable {
    /// The files, or nil if the program has none or cannot list them now.
    let files: Set<SourceFile>?
    private let weights: String
    /// The value of `WorkerDescription.storedRemoteFiles`.
    let stored: [String: [String: String]]

    init(_ description: WorkerDescription) {
        files = description.remoteFiles.map(Self.files)
        weights = description.weights ?? ""
        stored = description.storedRemoteFiles ?? [:]
    }

    static func files(_ stated: [String: String]) -> Set<SourceFile> {
        let files = stated.map { path, contents in
            let name = FileRole.remote.name(path)
            let hash = contents.hasPrefix("/") ? SourceTree.hash(of: contents) : contents
            return SourceFile(name: name, path: path, fullPath: name, sha256: hash)
        }
        return Set(files)
    }

    /// Says that a record with other `weights` in its key applies to the present ones.
    var remark: SourceFile { Remark.weights.about(weights) }

    /// Whether the record is known to apply to the present `weights`. A file that only one side lists is no change then: without
    /// internet access, a program sees only what was downloaded.
    func areAccepted(by record: ProgramRecord) -> Bool {
        record.settings["weights", default: ""] == weights || record.files.contains(remark)
    }

    /// Whether files decide if the record applies, whatever `weights` its key has.
    func decide(on record: ProgramRecord) -> Bool {
        if areAccepted(by: record) { return true }
        return files != nil && (record.hasRemoteFiles || stored[record.settings["weights"] ?? ""] != nil)
    }
}
