import Benchmarks
import Files
import Foundation
import Planning
import Store

/// The folder that a command's results go to: the one that the user names, or a default folder below `runs/`.
///
/// A default folder is named after the input, so scoring `clips/` gives `runs/clips`. It is claimed for these inputs by listing
/// their paths in its file `inputs.txt`. Other inputs of the same name then get `runs/clips-2`, and so on.
public struct ResultFolder: Sendable {
    /// The name below `runs/`, or nil if the user has given a path, which is then in `givenPath`.
    private let name: String?
    private let givenPath: String
    /// Full paths of the user's files; none for test sets that need none, whose folders their names keep apart.
    private let inputs: [String]
    /// Whether the inputs are finished videos, and not a test set or a plan.
    private let isScoring: Bool

    /// The name of the file in a results folder that lists the inputs it belongs to.
    private static let inputsFileName = "inputs.txt"

    /// Whether the user left the choice to the program. Only then is finished work taken from the other folders in `runs/`.
    package private(set) var isDefault = true

    public init(_ path: String) {
        name = nil
        givenPath = path
        inputs = []
        isScoring = false
        isDefault = false
    }

    /// A folder at this path, which counts as a default one if this does.
    package func fixed(at path: String) -> ResultFolder {
        var folder = ResultFolder(path)
        folder.isDefault = isDefault
        return folder
    }

    /// Makes the default folder of a sweep.
    ///
    /// - Parameters:
    ///   - name: of a test set or plan.
    ///   - file: the plan, or the user's files that the test set is made of.
    package init(name: String, for file: String? = nil) {
        self.name = name
        givenPath = ""
        isScoring = false
        inputs = file.map { [URL(fileURLWithPath: $0).resolvingSymlinksInPath().path] } ?? []
    }

    /// Makes the default folder for scoring finished videos.
    ///
    /// - Parameter videos: files, folders, patterns or manifests, as they were given.
    package init(scoring videos: [String]) {
        givenPath = ""
        isScoring = true
        let paths = Set(videos.map { URL(fileURLWithPath: $0).resolvingSymlinksInPath().path }).sorted()
        inputs = paths
        name = Self.nameOfModels(videos) ?? Self.name(ofPaths: paths)
    }

    /// Joins the names of several models, as in `a-b`. Returns nil unless each argument names a model and the result is short.
    private static func nameOfModels(_ videos: [String]) -> String? {
        let modelNames = videos.map(modelName)
        let joinedNames = Set(modelNames.compactMap(\.self)).sorted().joined(separator: "-")
        let areSeveralModels = videos.count >= 2 && !modelNames.contains(nil)
        return areSeveralModels && joinedNames.count <= longestName ? joinedNames : nil
    }

    /// Returns the name of a single input, or else that of the folder which all inputs share.
    ///
    /// For example, `/a/clips.csv` and the pattern `/a/clips/*.mp4` both give `clips`.
    private static func name(ofPaths inputs: [String]) -> String {
        // The parts of each path before its first wildcard or field.
        let parts = inputs.map { path in
            path.split(separator: "/").prefix { part in !part.contains { "*?[{".contains($0) } }
        }
        let common = parts.dropFirst().reduce(parts.first ?? []) { common, path in
            zip(common, path).prefix { $0 == $1 }.map(\.0)[...]
        }
        let last = common.last.map(String.init) ?? "videos"
        let isSinglePath = inputs.count == 1 && parts[0].count == inputs[0].split(separator: "/").count
        guard isSinglePath else { return last }

        let kind = PathKind(at: inputs[0])
        // A path that does not exist may be NAME=FOLDER, which is called by its name.
        let title = kind == nil ? String(last.prefix { $0 != "=" }) : last
        return kind == .folder ? title : (title as NSString).deletingPathExtension
    }

    /// The largest number of characters in a name that joins several models.
    private static let longestName = 60

    /// The name of a folder, or of `NAME=FOLDER`; nil for other videos.
    private static func modelName(_ path: String) -> String? {
        switch PathKind(at: path) {
        case .folder: URL(fileURLWithPath: path).standardizedFileURL.lastPathComponent
        case .file: nil
        case nil: VideoArgument(path).name?.replacing("/", with: "")
        }
    }

    /// Whether the user named the folder.
    package var isNamed: Bool { name == nil }

    /// The folder that these inputs have or would get.
    public var path: String {
        guard let name else { return givenPath }
        let first = "\(Self.root)/\(name)"
        if isClaimed(first) { return first }
        // These inputs may have `runs/test-2` although `runs/test` has been deleted since.
        if let claimed = numberedFolders(of: name).first(where: isClaimed) { return claimed }

        var path = first
        var number = 1
        while !isAvailable(path) {
            number += 1
            path = "\(first)-\(number)"
        }
        return path
    }

    /// The folder of all default results folders.
    package static let root = "runs"

    private func numberedFolders(of name: String) -> [String] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: Self.root)) ?? []
        let prefix = name + "-"
        let numbered = names.filter { $0.hasPrefix(prefix) && Int($0.dropFirst(prefix.count)) != nil }
        return numbered.sorted().map { "\(Self.root)/\($0)" }
    }

    /// The stores of the other default folders that have scored some of the same inputs: adding a variant changes the folder's name.
    package var relatedStores: [String] {
        guard isScoring else { return [] }
        let thisFolder = path
        let scored = Set(inputs.map(Self.portable))
        return Store.paths(in: Self.root).filter { store in
            let folder = store.parentFolder
            return folder != thisFolder
                && recordedInputs(of: folder)?.contains(where: scored.contains) == true
        }
    }

    /// Creates the folder and records its inputs. Throws: `RunnerError.unwritable`.
    package func make() throws -> String {
        while true {
            let path = path
            try RunnerError.makeFolder(path)
            if inputs.isEmpty || isClaimed(path) { return path }
            do {
                let file = try PartialFile(for: "\(path)/\(Self.inputsFileName)")
                let text = inputs.map { Self.portable($0) + "\n" }.joined()
                try Array(text.utf8).withUnsafeBytes(file.write)
                // Another command may have taken the folder since `path` found it free.
                try file.commit(replacing: false)
                return path
            } catch let failure as PartialFile.Failure where failure.number != EEXIST {
                throw RunnerError.unwritable(path: path, found: failure.reason)
            } catch is PartialFile.Failure {
                continue
            }
        }
    }

    /// Reserves a default folder before `body` runs, so that `path` stays the same even if another command wants that name.
    /// If `body` throws, a new folder that has stayed empty is removed.
    package func claimed<Result>(during body: () throws -> Result) throws -> Result {
        // The folder and its parents, innermost first, as far as they do not exist yet.
        let parents = sequence(first: path.standardizedPath, next: \.parentFolder)
        var newFolders = Array(parents.prefix { !$0.isEmpty && PathKind(at: $0) == nil })
        let claimed = try isNamed ? path : make()
        // `make` may have chosen another number than `path` did, if another command was faster.
        if !newFolders.isEmpty { newFolders[0] = claimed }
        do {
            return try body()
        } catch {
            let files = try? FileManager.default.contentsOfDirectory(atPath: claimed)
            if !newFolders.isEmpty, files == [Self.inputsFileName] {
                unlink("\(claimed)/\(Self.inputsFileName)")
            }
            // This fails for a folder with any content, such as a corrected table.
            for folder in newFolders { rmdir(folder) }
            throw error
        }
    }

    /// Returns the path of an input relative to the working directory if it is inside it, so that a project can be moved as a
    /// whole.
    private static func portable(_ input: String) -> String {
        input.hasPrefix(workingDirectory) ? String(input.dropFirst(workingDirectory.count)) : input
    }

    private static var workingDirectory: String {
        let folder = FileManager.default.currentDirectoryPath
        return URL(fileURLWithPath: folder).resolvingSymlinksInPath().path + "/"
    }

    private func recordedInputs(of path: String) -> [String]? {
        let text = try? String(contentsOfFile: "\(path)/\(Self.inputsFileName)", encoding: .utf8)
        return text?.split(separator: "\n").map { Self.portable(String($0)) }
    }

    private func isClaimed(_ path: String) -> Bool {
        recordedInputs(of: path) == inputs.map(Self.portable) && !belongsToSweep(path)
    }

    /// Whether the folder has a sweep's videos. Scoring a test set's own clips must not replace those results, because `prune`
    /// would then delete the videos.
    private func belongsToSweep(_ path: String) -> Bool {
        isScoring && PathKind(at: path + "/videos") == .folder
    }

    private func isAvailable(_ path: String) -> Bool {
        if recordedInputs(of: path) != nil { return isClaimed(path) }
        // A folder without `inputs.txt` belongs to a test set or plan of that name.
        let names = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
        return !isScoring || names.allSatisfy { $0.hasPrefix(".") }
    }
}
