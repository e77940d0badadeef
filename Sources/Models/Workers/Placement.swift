import Files
import Records

/// How the paths in a stored record relate to the present paths of the script and of its options' files. The cases go from
/// the closest match to the most distant one.
///
/// A *record* (`ProgramRecord`) lists the files, with their hashes, that a custom model or metric has used for its stored
/// results. Equal files do not prove that two models are the same: a copy of a script may read another checkpoint in its own
/// folder. The paths are therefore part of a model's identity. If the recorded path is gone, the model has moved. If it still
/// exists, there are two models.
enum Placement: Comparable {
    /// The same paths in the project, which may have moved as a whole.
    case same
    /// A file that an option names is no longer at its recorded path. Its contents are part of the key.
    case fileMoved
    /// The recorded path of the script, or of a folder that an option names, is gone.
    case moved
    /// The recorded path still exists beside the present one.
    case other
}

extension SourceTree {
    /// The full paths of the script and of the options' files. They are equal for variants that differ only in other options.
    var paths: [String] { [script.fullPath] + optionValues.map(\.fullPath) }

    func placement(of record: ProgramRecord) -> Placement {
        let ofOptions = options.paths.keys.map { placement(ofOption: record.values(ofOption: $0)) }
        return ofOptions.reduce(placement(ofScriptIn: record), max)
    }

    func placement(ofScriptIn record: ProgramRecord) -> Placement {
        guard let recorded = record.script else { return .same }
        // The script may be at its recorded path, or where that path leads now that the project has moved with its results.
        let places = record.movedScripts.union([OptionFiles.full(recorded)])
        if places.contains(where: isScript) { return .same }
        return places.contains { PathKind(at: $0) != nil } ? .other : .moved
    }

    private func isScript(_ path: String) -> Bool {
        guard path.fileName == script.fullPath.fileName else { return false }
        // A bundled adapter is the same in every installation.
        if script.fullPath.hasPrefix(WorkerProgram.adapters) {
            return path.parentFolder.fileName == WorkerProgram.adapters.fileName
        }
        return Self.resolved(path.parentFolder) == Self.resolved(script.fullPath.parentFolder)
    }

    /// - Parameter values: the record's entries for one option. A record of an earlier version has none.
    private func placement(ofOption values: [SourceFile]) -> Placement {
        guard let value = values.first, !values.contains(where: isAtSamePlace) else { return .same }
        let recordedPath = value.fullPath
        let pathInPresentProject = fullPath(of: value.path)
        let places = [recordedPath, pathInPresentProject]
        // A folder has no hash, so it is recorded like an absent file.
        let isFolder = value.isAbsent
        if isFolder { return places.contains { PathKind(at: $0) != nil } ? .other : .moved }
        // Training may have written the next checkpoint to the old path.
        let recordedHashes = values.map(\.sha256)
        return places.map(Self.hash).contains(where: recordedHashes.contains) ? .other : .fileMoved
    }
}
