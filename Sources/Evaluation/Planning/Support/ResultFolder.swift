import Benchmarks
import Files
import Foundation

/// Where results go: a named folder, or a folder below `runs/` named after the input. Different inputs never share a
/// folder.
public struct ResultFolder: Sendable {
    /// nil for a folder that somebody named.
    private let name: String?
    private let named: String
    /// Full paths of the user's files; none for suites that need none, whose folders their names keep apart.
    private let inputs: [String]
    /// Whether a folder without a note may be theirs.
    private let takesUnnoted: Bool

    /// Tells whose a folder is.
    private static let note = "inputs.txt"

    public init(_ path: String) { (name, named, inputs, takesUnnoted) = (nil, path, [], true) }

    /// - Parameters:
    ///   - name: of a suite or plan.
    ///   - file: the plan, or the user's files that the suite is made of.
    public init(name: String, for file: String? = nil) {
        (self.name, named, takesUnnoted) = (name, "", true)
        inputs = file.map { [URL(fileURLWithPath: $0).resolvingSymlinksInPath().path] } ?? []
    }

    /// - Parameter videos: files, folders, patterns or manifests, as they were given.
    public init(scoring videos: [String]) {
        (named, takesUnnoted) = ("", false)
        inputs = Set(videos.map { URL(fileURLWithPath: $0).resolvingSymlinksInPath().path }).sorted()
        // Several inputs, and files of a pattern, are called after the folder that they share.
        let parts = inputs.map { path in
            path.split(separator: "/").prefix { part in !part.contains { "*?[{".contains($0) } }
        }
        let common = parts.dropFirst().reduce(parts.first ?? []) { common, path in
            zip(common, path).prefix { $0 == $1 }.map(\.0)[...]
        }
        // Several models are called after themselves.
        let systems = videos.map(Self.system)
        let names = Set(systems.compactMap(\.self)).sorted().joined(separator: "-")
        guard videos.count < 2 || systems.contains(nil) || names.count > Self.longestName else {
            name = names
            return
        }
        let last = common.last.map(String.init) ?? "videos"
        let isSole = inputs.count == 1 && parts[0].count == inputs[0].split(separator: "/").count
        let kind = PathKind(at: inputs.first ?? "")
        // A single NAME=FOLDER is called by its name.
        let title = isSole && kind == nil ? String(last.prefix { $0 != "=" }) : last
        name = isSole && kind != .folder ? (title as NSString).deletingPathExtension : title
    }

    /// Most letters of a name that is made of several.
    private static let longestName = 60

    /// The name of a folder, or of `NAME=FOLDER`; nil for other videos.
    private static func system(_ path: String) -> String? {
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
        guard let name else { return named }
        var (path, number) = ("runs/\(name)", 1)
        while !isOurs(path) {
            number += 1
            path = "runs/\(name)-\(number)"
        }
        return path
    }

    /// The stores of the other default folders that have scored some of the same inputs: adding a system changes the folder's name.
    package var relatedStores: [String] {
        guard !takesUnnoted else { return [] }
        let own = path
        let scored = Set(inputs.map(Self.portable))
        let names = (try? FileManager.default.contentsOfDirectory(atPath: "runs")) ?? []
        return names.sorted().map { "runs/\($0)" }
            .filter { $0 != own && owner(of: $0)?.contains(where: scored.contains) == true }
            .map { $0 + "/store.sqlite" }.filter(FileManager.default.fileExists)
    }

    /// Creates the folder and records its inputs. Throws: `RunnerError.unwritable`.
    public func make() throws -> String {
        while true {
            let path = path
            try RunnerError.makeFolder(path)
            guard !inputs.isEmpty, owner(of: path) == nil else { return path }
            do {
                let file = try PartialFile(for: "\(path)/\(Self.note)")
                let text = inputs.map { Self.portable($0) + "\n" }.joined()
                try Array(text.utf8).withUnsafeBytes(file.write)
                // Somebody else may have been faster.
                try file.commit(replacing: false)
            } catch let failure as PartialFile.Failure where failure.number != EEXIST {
                throw RunnerError.unwritable(path: path, found: failure.reason)
            } catch is PartialFile.Failure {
                continue
            }
        }
    }

    /// Planning needs the folder to note which file it is decoding. If `body` throws, a new folder that has stayed empty is removed.
    package func discardedOnError<Result>(_ body: () throws -> Result) rethrows -> Result {
        let path = path.standardizedPath
        let newFolders = Array(
            sequence(first: path, next: \.parentFolder).prefix { !$0.isEmpty && PathKind(at: $0) == nil })
        do {
            return try body()
        } catch {
            let files = try? FileManager.default.contentsOfDirectory(atPath: path)
            if !newFolders.isEmpty, files == [Self.note] { unlink("\(path)/\(Self.note)") }
            // This fails for a folder with any content, such as a corrected table.
            for folder in newFolders { rmdir(folder) }
            throw error
        }
    }

    /// Inputs beside `runs/` are noted by their paths from there, so that a project can be moved as a whole.
    private static func portable(_ input: String) -> String {
        input.hasPrefix(home) ? String(input.dropFirst(home.count)) : input
    }

    private static var home: String {
        let folder = FileManager.default.currentDirectoryPath
        return URL(fileURLWithPath: folder).resolvingSymlinksInPath().path + "/"
    }

    private func owner(of path: String) -> [String]? {
        let text = try? String(contentsOfFile: "\(path)/\(Self.note)", encoding: .utf8)
        return text?.split(separator: "\n").map { Self.portable(String($0)) }
    }

    private func isOurs(_ path: String) -> Bool {
        if let owner = owner(of: path) { return owner == inputs.map(Self.portable) }
        // What has no note belongs to a suite or plan of that name.
        let names = (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []
        return takesUnnoted || names.allSatisfy { $0.hasPrefix(".") }
    }
}
