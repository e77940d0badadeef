import Files
import Foundation
import Hashing
import Records

// Recognises the results that earlier versions of i2vbench stored for a custom model or metric, which saves days of
// generating.
//
// A *record* (`ProgramRecord`) lists the files, with their hashes, that a custom model or metric has used for its stored
// results. Earlier versions recorded less, for example no script path and no files read at run time, and computed the keys of
// results differently. The functions here compute those earlier keys, and fill the gaps of such records with the files that
// were most likely used. A database migration cannot do that, because it needs the user's files.

// MARK: - Scripts

extension WorkerProgram {
    /// Maps the hash of an edited bundled adapter, or of a user's copy of it, to the hash under which its videos are stored.
    /// These edits changed no video. Any further edit makes the adapter a different model.
    private static let earlierHashes = [
        "3f5fe0f67df57e5efb9c12d906894a12d07711e6e6db5573502d7c062e0d8eed": diffusersHash,
        "b9f67dd5e75a7c51eca1aac3c14692804ee476463b91aadbcdf8e8e18a8d9600": templateHash,
        "07b0cd074b88a9892c22dfa1a27d976c947abf5946c065790fc2c50e0808e817": templateHash,
        "ac5d9490bbd72b44b5ddf1764d42548abdb03662b94d1c978e6d66c3461d6726": templateHash,
        "43acbb4af30461274c71ca80d17f6bd418d006d1b23cbef9e6316946fd47b736": pyTorchHash,
        "bd0ca7af3fc67a26db153be5c4abb083a664c09fb391dbd5514dc915a0eabbd9": customMetricHash,
    ]
    private static let customMetricHash = "65312c48c9260bbe9eaec564df4483c1a7d851d22292b5ac85f1ac79ba36ffac"
    private static let pyTorchHash = "8ff7cbcaa14e9f46e45a0f254b31e7778a81c395c76f4fbd7a2cb8b28f88f837"
    private static let templateHash = "10baa6a9533f2e715e72b58391f96df1abd50cfa6317f90e3ba2760fc56518ce"
    /// The bundled `diffusers_i2v` always has this hash, because its videos take days. An edit that changes them must raise the
    /// `version` in its description.
    private static let diffusersHash = "363dd9f473d200320d7b7a67564b3b727ba8990f44a2c065e3c3a7e15293a489"
    private static var diffusersPath: String { "\(adapters)/diffusers_i2v.py" }

    /// The hash under which the results of a file with these contents are stored.
    static func storedHash(of path: String, contents: String) -> String {
        path == diffusersPath ? diffusersHash : earlierHashes[contents] ?? contents
    }

    /// Whether the videos that earlier versions stored for these options are wrong: `diffusers_i2v` took 0 for "not given".
    package func droppedZeros(among options: [String: OptionValue]) -> Bool {
        path == Self.diffusersPath && options.values.contains { $0 == .integer(0) || $0 == .number(0) }
    }
}

// MARK: - Files that options name

extension OptionFiles {
    /// Earlier versions identified a folder by its files with these extensions.
    private static let weightEndings: Set = ["safetensors", "ckpt", "pt", "pth", "bin", "gguf", "onnx"]
    /// File systems round the times of files to this many seconds.
    private static let clockTolerance = 2.0

    private static func files(in folder: String, endings: Set<String>) -> [String] {
        files(in: folder, depth: 2).filter { endings.contains(ending($0)) }
    }

    var earlierSettings: [String: String] {
        var earlier = settings
        for (name, folder) in folders {
            let lines = Self.files(in: folder, endings: Self.weightEndings).map {
                "\($0.dropFirst(folder.count + 1)) \(SourceTree.hash(of: $0))"
            }
            if !lines.isEmpty {
                earlier[name] = "sha256:" + SHA256.hex(of: lines.joined(separator: "\n").utf8)
            }
        }
        return earlier
    }

    /// The weights and configuration files that results of earlier versions are assumed to have read.
    fileprivate var presumedReads: [String] {
        let withWeights = folders.values.filter { !Self.files(in: $0, endings: Self.weightEndings).isEmpty }
        return withWeights.flatMap {
            Self.files(in: $0, endings: Self.weightEndings.union(Self.settingEndings))
        }
    }

    /// Returns the hash from before the format `11-keys`, which identified a custom model by the arithmetic and the paths in
    /// its options.
    package func earlierHash(of generator: GeneratorIdentity, arithmetic: String) throws -> String {
        var earlier = generator
        earlier.settings.merge(paths) { $1 }
        return SHA256.hex(of: try Variant.identity(of: earlier, arithmetic: arithmetic).utf8)
    }

    /// The time, in seconds since 1970, after which videos under `earlierHash` were made with the present files. It is nil if
    /// the options name no files.
    package var earliestValidVideo: Double? {
        let weights = folders.values.flatMap { Self.files(in: $0, endings: Self.weightEndings) }
        return (weights + hashes.keys).compactMap { path -> Double? in
            var status = stat()
            return stat(path, &status) == 0 ? Double(status.st_mtim.tv_sec) - Self.clockTolerance : nil
        }.max()
    }
}

// MARK: - Records

extension ProgramVariant {
    /// Finds a record from before the paths of scripts were stored, and returns it with its settings in the current form.
    func recordWithoutScript(among records: [ProgramRecord]) -> ProgramRecord? {
        let candidates = records.filter { record in
            record.script == nil && record.files.allSatisfy { $0.sha256 == tree.script.sha256 }
        }
        guard !candidates.isEmpty else { return nil }
        let earlierForms = settingsAsModel + settingsAsMetric
        let match = candidates.first { record in
            earlierForms.contains { settings in withWeights(of: record, settings) == record.settings }
        }
        guard var found = match else { return nil }
        found.settings = withWeights(of: found, earlier.values)
        found.revision = tree.script.sha256
        return found
    }

    /// The forms in which earlier versions stored a model's settings: with files as hashes or as paths, and without the
    /// negative prompt.
    private var settingsAsModel: [[String: String]] {
        [earlier.values, earlier.values.merging(tree.options.paths) { $1 }].map { values in
            values.filter { $0.key != GeneratorIdentity.negativePromptKey }
        }
    }

    /// The forms in which earlier versions stored a metric's settings: as one hash of its script and options.
    private var settingsAsMetric: [[String: String]] {
        let options = earlier.metricOptions
        return [options, options.merging(tree.options.paths) { $1 }].map { options in
            ["metric": description.hash(revision: tree.script.sha256, options: options)]
        }
    }
}

extension [ProgramRecord] {
    /// Whether a record may identify a folder by its weights, as earlier versions did. Only then is it worth hashing those
    /// files.
    func haveEarlierFolders(_ tree: SourceTree, _ settings: ProgramHistory.Settings) -> Bool {
        !tree.options.folders.isEmpty
            && contains { record in
                [nil, settings.values["name"]].contains(record.settings["name"]) && record.predatesReads
            }
    }

    /// Completes a record without a script path with the modules that were first seen with that script, for any variant.
    func withKnownImports(_ record: ProgramRecord) -> ProgramRecord {
        guard record.script == nil else { return record }
        let recordsWithSameScript = filter { other in
            other.script != nil
                && other.files.contains { $0.name == SourceFile.scriptName && $0.sha256 == record.revision }
        }
        guard
            let first = recordsWithSameScript.last(where: { $0.revision == record.revision })
                ?? recordsWithSameScript.last
        else {
            return record
        }
        var completed = record
        completed.files.formUnion(first.inputs.filter(\.isShared))
        return completed
    }
}

extension ProgramRecord {
    /// Whether the record is from a version that did not record which files the program reads.
    fileprivate var predatesReads: Bool { !has(.readsSeen) && !files.contains(where: \.isValueOfOption) }

    /// Returns the files that the program is assumed to have read where that was not recorded. The model is not loaded to find
    /// out.
    func presumedFiles(in tree: SourceTree) -> Set<SourceFile> {
        var presumed: Set<SourceFile> = []
        if script == nil { presumed.formUnion(tree.later) }
        if predatesReads { presumed.formUnion(tree.options.presumedReads.compactMap { tree.file(at: $0) }) }
        return presumed
    }
}

extension RemoteFiles {
    /// An earlier record may name its remote weights, such as a commit, without listing their files. This adds the files that
    /// the program has stated for that name.
    func completing(_ record: ProgramRecord) -> ProgramRecord {
        guard !record.hasRemoteFiles, !areAccepted(by: record) else { return record }
        var completed = record
        completed.files.formUnion(Self.files(stored[record.settings["weights"] ?? ""] ?? [:]))
        return completed
    }
}
