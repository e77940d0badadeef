import Files
import Foundation
import Hashing

/// The files in a dataset's folder, indexed so that they can be found by the names in the annotations.
///
/// Copies of a public dataset differ from its official *release* in letter case, folders and formats. For example, an annotation
/// may say `HandStandPushups/a.avi` where the disk has `HandstandPushups/a.avi`; `match` then returns `.respelled`. The type also
/// locates the annotation files and the media folder, and resolves the names of categories.
struct DatasetFiles: Sendable {
    /// The result of looking for a name on disk.
    enum Match: Sendable, Hashable {
        case exact(String)
        /// One file whose name differs in upper and lower case only.
        case respelled(String)
        /// Several files whose names differ in upper and lower case only, none of them exact.
        case ambiguous([String])
        case missing

        /// The path below the root, where there is exactly one.
        var path: String? {
            switch self {
            case .exact(let path), .respelled(let path): path
            case .ambiguous, .missing: nil
            }
        }
    }

    let definition: TestSetDefinition
    let dataset: TestSetDefinition.Dataset
    let root: String
    /// Visible files below the root, in the order of their bytes.
    let files: [String]
    /// The user's annotations, which replace those that the definition names.
    let givenAnnotations: String?
    /// The roles that the user states for its columns.
    let columns: [ColumnRole: String]
    private let byFoldedName: [String: [String]]
    /// The paths of the files by their names in lower case, without folders.
    private let byFileName: [String: [String]]
    /// The id of each category by the plain form of its id and aliases.
    private let categoryIDs: [String: String]
    private let release: DatasetRelease

    /// The extensions that are tried for a video whose annotation has none, the usual one first.
    static let videoEndings = ["mp4", "webm", "mkv", "mov", "avi"]

    init(
        _ definition: TestSetDefinition, root: String, release: DatasetRelease, annotations: String?,
        columns: [ColumnRole: String] = [:]
    ) throws {
        self.columns = columns
        self.release = release
        givenAnnotations = annotations
        guard let dataset = definition.dataset else {
            throw TestSetError.notADataset(testSet: definition.id)
        }
        self.definition = definition
        self.dataset = dataset
        self.root = root.count > 1 && root.hasSuffix("/") ? String(root.dropLast()) : root
        files = try Self.files(in: self.root, depth: 0).sorted { $0.precedesByBytes($1) }
        byFoldedName = Dictionary(grouping: files) { $0.lowercased() }
        byFileName = Dictionary(grouping: files) { $0.fileName.lowercased() }
        let names = definition.categories.flatMap { category in
            ([category.id] + (category.aliases ?? [])).map { (Self.plain($0), category.id) }
        }
        categoryIDs = Dictionary(names) { first, _ in first }
    }

    /// Annotations write the name of a category in any case and with any separators.
    private static func plain(_ name: String) -> String {
        name.lowercased().filter { $0 != " " && $0 != "-" && $0 != "_" }
    }

    private static func files(in folder: String, depth: Int) throws -> [String] {
        let names: [String]
        do {
            names = try FileManager.default.contentsOfDirectory(atPath: folder)
        } catch {
            throw TestSetError.unreadable(
                file: folder, reason: depth == 0 ? "no such folder" : error.systemReason)
        }
        return try names.filter { !$0.hasPrefix(".") }.flatMap { name -> [String] in
            switch PathKind(at: "\(folder)/\(name)") {
            case .file: return [name]
            // Deeper folders are left out, so that a link to a parent does not go round in circles.
            case .folder where depth < 8 && !ResultsLocation.holdsResults("\(folder)/\(name)"):
                return try files(in: "\(folder)/\(name)", depth: depth + 1).map { "\(name)/\($0)" }
            default: return []
            }
        }
    }

    func absolute(_ path: String) -> String { "\(root)/\(path)" }

    func match(_ path: String) -> Match {
        let candidates = byFoldedName[path.lowercased()] ?? []
        if candidates.contains(path) { return .exact(path) }
        return candidates.count > 1
            ? .ambiguous(candidates) : candidates.first.map(Match.respelled) ?? .missing
    }

    /// The first of several names that is there as it is written, else the first that is there at all.
    func match(anyOf paths: [String]) -> Match {
        let matches = paths.map(match)
        return matches.first { if case .exact = $0 { true } else { false } }
            ?? matches.first { $0 != .missing } ?? .missing
    }

    /// Finds a file whose name is unique in the dataset: at one of its usual paths, or else in any folder.
    ///
    /// - Parameter paths: where the release has the file, with its alternative names. The preferred one comes first.
    /// - Throws: `TestSetError` if it is at none of these paths and several different files have its name.
    func find(anyOf paths: [String]) throws -> Match {
        let usual = match(anyOf: paths)
        guard usual == .missing else { return usual }
        for name in paths.map(\.fileName) {
            guard let namesakes = byFileName[name.lowercased()] else { continue }
            // Some copies have a folder for each split, with links to the same files or copies of them.
            let different =
                namesakes.count == 1 ? namesakes : namesakes.uniqued { FileStamp(path: absolute($0))?.size }
            guard different.count == 1 else {
                throw TestSetError.definition(
                    file: root,
                    reason:
                        "several different files are called \(name): \(TestSetError.list(different)); give "
                        + "the folder of one copy of the dataset, and name its annotations with --annotations"
                )
            }
            return different[0].fileName == name ? .exact(different[0]) : .respelled(different[0])
        }
        return .missing
    }

    /// The files with the name of this one, in any folder.
    func files(named path: String) -> [String] { byFileName[path.fileName.lowercased()] ?? [] }

    var caseDuplicates: [[String]] {
        byFoldedName.values.filter { $0.count > 1 }.sorted { $0[0] < $1[0] }
    }

    /// The files below a folder, whatever its case; `.` is the root.
    private func files(below folder: String) -> [String] {
        folder == "." ? files : files.filter { $0.lowercased().hasPrefix(folder.lowercased() + "/") }
    }

    /// The files in the folder where the release has its videos or images; all files if there is no such folder.
    var media: [String] { dataset.media.lazy.map(files(below:)).first { !$0.isEmpty } ?? files }

    /// The folder that holds the files. Throws: `TestSetError` naming the folders that may.
    func mediaFolder() throws -> String {
        guard let found = dataset.media.first(where: { $0 == "." || !files(below: $0).isEmpty }) else {
            throw lacks("a folder with the files: \(dataset.media.joined(separator: " or "))")
        }
        return found
    }

    /// Returns the usual prefix of a video's path, such as `UCF-101/`, for layouts that `find` their videos.
    ///
    /// - Throws: `TestSetError` if there is neither such a folder nor any video.
    func videoPrefix() throws -> String {
        let folder: String
        do {
            folder = try mediaFolder()
        } catch  where files.contains(where: { FileKind(path: $0) == .video }) {
            return ""
        }
        return folder == "." ? "" : "\(folder)/"
    }

    /// An annotation file by one of its names, below the user's folder of annotations or else below the root.
    ///
    /// - Throws: `TestSetError` if there is none.
    func annotation(anyOf names: [String]) throws -> String {
        let source =
            try givenAnnotations.map {
                try DatasetFiles(definition, root: $0, release: release, annotations: nil)
            }
            ?? self
        guard let path = try source.find(anyOf: names).path else {
            let fileNames = names.map(\.fileName).uniqued().joined(separator: " or ")
            throw source.lacks("the annotations \(fileNames) (or others named with --annotations)")
        }
        return source.absolute(path)
    }

    /// The user's annotations, unless they are a folder to search.
    var givenAnnotationFile: String? { givenAnnotations.flatMap { PathKind(at: $0) == .folder ? nil : $0 } }

    /// The file of a layout that has one annotation table: the user's, or the first that the definition names.
    ///
    /// - Parameter acceptsAnyName: whether the only table in the folder is used if none has a known name.
    func annotationTable(acceptsAnyName: Bool = false) throws -> String {
        if let givenAnnotationFile { return givenAnnotationFile }
        guard acceptsAnyName, givenAnnotations == nil else {
            return try annotation(anyOf: dataset.annotations)
        }
        if let path = match(anyOf: dataset.annotations).path { return absolute(path) }
        let tables = otherTables
        if tables.count == 1 { return absolute(tables[0]) }
        guard tables.isEmpty else {
            throw TestSetError.definition(
                file: root,
                reason: "expected one annotation table, found \(tables.count): "
                    + "\(TestSetError.list(Array(tables.prefix(12)))); name the right one with --annotations")
        }
        throw lacks(
            "captions in a table (CSV, JSON or YAML), beside the videos, or in a file named with --annotations"
        )
    }

    /// The tables that are neither label files nor sample lists. Those at the top level hide those in subfolders.
    var otherTables: [String] {
        let labels = Set(((dataset.objects ?? []) + (dataset.scenes ?? [])).map { $0.lowercased() })
        let tables = files.filter {
            ManifestText.extensions.contains($0.fileEnding) && !labels.contains($0.lowercased())
        }
        let topLevel = tables.filter { !$0.contains("/") && (try? FrozenSamples(file: absolute($0))) == nil }
        return topLevel.isEmpty ? tables.filter { $0.contains("/") } : topLevel
    }

    private func lacks(_ expected: String) -> TestSetError {
        var known: Set<String> = []
        let names = files.map { file in file.firstIndex(of: "/").map { String(file[...$0]) } ?? file }
            .filter { known.insert($0).inserted }
        return .definition(
            file: root,
            reason: "expected \(expected), found \(TestSetError.list(Array(names.prefix(12))))"
                + (names.count > 12 ? " and \(names.count - 12) more" : "")
                + "; give the folder of the unpacked release (\(dataset.homepage))"
                + (release.advice(for: definition).map { ". \($0)" } ?? ""))
    }

    /// The category that a part of a path is named after, the innermost first.
    func knownCategory(in path: String) -> String? {
        path.split(separator: "/").reversed().lazy.compactMap { categoryIDs[Self.plain(String($0))] }.first
    }

    /// A category by the name in an annotation. Throws: `TestSetError.unknownName` with the nearest names.
    func category(_ name: String, file: String, line: Int) throws -> String {
        guard let id = categoryIDs[Self.plain(name)] else {
            throw TestSetError.unknownName(
                file: file, line: line, kind: "category", name: name,
                nearest: NearestNames.nearest(to: name, in: definition.categories.map(\.id)))
        }
        return id
    }
}
