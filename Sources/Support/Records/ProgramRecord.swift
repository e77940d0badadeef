import Hashing

/// One of the user's source files that a custom model or metric has loaded.
package struct SourceFile: Sendable, Hashable {
    /// The name of the script itself, which may be renamed without becoming another one.
    package static let scriptName = "(script)"
    /// The hash of a file that does not exist, or was not imported.
    package static let absent = ""

    /// The name that tells it from the program's other files: that of its Python module, or else `path`.
    package var name: String
    /// The path relative to the script's folder, so that a project can move.
    package var path: String
    /// The absolute path. It finds a file outside the project, which stays behind when the project moves.
    package var fullPath: String
    package var sha256: String

    package init(name: String, path: String, fullPath: String, sha256: String) {
        self.name = name
        self.path = path
        self.fullPath = fullPath
        self.sha256 = sha256
    }
}

/// The floating-point values that mean black and white in a model's frames.
package enum FloatRange: String, Sendable, Hashable, CaseIterable {
    case unit, signed, bytes

    package var ends: [Double] {
        switch self {
        case .unit: [0, 1]
        case .signed: [-1, 1]
        case .bytes: [0, 255]
        }
    }

    /// The trait that is recorded for a video that was read in this range.
    package var trait: FileTrait {
        switch self {
        case .unit: .unitRange
        case .signed: .signedRange
        case .bytes: "values read as 0…255"
        }
    }
}

/// The code behind the stored results of one variant of a custom model, or of one custom metric.
///
/// A stored result is reused only if its key is unchanged, so the key should cover the user's code. But the key is needed
/// before the script runs, and the files that the script imports are known only afterwards. The key therefore has just a name
/// for the state of the code, `revision`, and this record lists the files and hashes that the name stands for.
package struct ProgramRecord: Sendable, Hashable {
    /// The other parts of the key: name, version, weights and options.
    package var settings: [String: String]
    /// The name of this state of the code. It is the hash of the script if that imports none of the user's files.
    package var revision: String
    /// Full path; nil for results of earlier versions, which recorded no imported files either.
    package var script: String?
    /// Where that path leads if the project has been moved or copied together with its results. It is not stored.
    package var movedScripts: Set<String> = []
    /// The source files. After a harmless edit, a name occurs with several hashes.
    package var files: Set<SourceFile> = []
    /// The range of the model's frames, or nil until it has returned floats.
    package var floatRange: FloatRange?
    /// Whether a run with it has come to its end.
    package var hasEnded = false
    /// When it last took the place of other code, in seconds since 1970.
    package var used = 0.0

    package init(settings: [String: String], revision: String, script: String?) {
        self.settings = settings
        self.revision = revision
        self.script = script
    }

    /// Identifies the settings and the revision, in every database.
    package var key: String {
        let fields = settings.sorted { $0.key < $1.key }.flatMap { [$0.key, $0.value] } + [revision]
        return SHA256.hex(of: fields.map { "\($0.utf8.count):\($0)" }.joined().utf8)
    }

    /// Adds what another database knows of the same settings and revision.
    package mutating func add(_ other: ProgramRecord) {
        script = script ?? other.script
        // Shards may have run the same script from different folders.
        movedScripts.formUnion(other.movedScripts.union([other.script].compactMap(\.self)))
        files.formUnion(other.files)
        // Negative values prove the range, whereas 0…1 is only assumed.
        floatRange = other.floatRange == .signed ? .signed : floatRange ?? other.floatRange
        hasEnded = hasEnded || other.hasEnded
        used = max(used, other.used)
    }
}

/// Two versions of a source file that the user has declared to give the same results.
package struct HarmlessEdit: Sendable, Hashable {
    /// The file's `SourceFile.name`.
    package var name: String
    package var before: String
    package var after: String

    package init(name: String, before: String, after: String) {
        self.name = name
        self.before = before
        self.after = after
    }
}
