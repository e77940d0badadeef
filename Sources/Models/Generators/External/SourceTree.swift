import Files
import Foundation
import Hashing
import Records

/// A program's source files as they are on the disk now, as far as its description shows them.
struct SourceTree: Sendable {
    let script: SourceFile
    /// The hash of the script's file, which that of a bundled adapter in `script` is not.
    let scriptContents: String
    /// The files that it had loaded when it described itself, and those that it lists.
    private(set) var listed: [SourceFile] = []
    /// The modules that it may import later.
    private(set) var later: [SourceFile] = []
    /// Python resolves links to the script before it looks for modules beside it.
    private let folder: String
    private let realScript: String
    /// `WorkerDescription.locations`
    private let locations: [String: String]
    private var byName: [String: SourceFile] = [:]
    private var byPath: [String: SourceFile] = [:]

    init(_ program: WorkerProgram, _ description: WorkerDescription) {
        script = SourceFile(
            name: SourceFile.scriptName, path: program.path.fileName, fullPath: program.path,
            sha256: program.sha256)
        scriptContents = program.contents
        locations = description.locations ?? [:]
        realScript = Self.resolved(program.path)
        folder = program.path.hasPrefix(WorkerProgram.adapters) ? program.folder : realScript.parentFolder
        byName[script.name] = script

        listed = add(modules: description.modules)
        for path in description.files ?? [] {
            listed += [add(URL(fileURLWithPath: path).standardizedFileURL.path, named: nil)].compactMap(
                \.self)
        }
        later = add(modules: description.laterModules)
    }

    private mutating func add(modules: [String: String]?) -> [SourceFile] {
        (modules ?? [:]).sorted { $0.key < $1.key }.compactMap { add($0.value, named: $0.key) }
    }

    private mutating func add(_ path: String, named name: String?) -> SourceFile? {
        guard byPath[path] == nil, var file = file(at: path) else { return nil }
        file.name = name ?? file.name
        byName[file.name] = file
        byPath[path] = file
        return file
    }

    /// As it was when the program described itself, if that has named it. nil for the script, and for a file that does not
    /// exist here, such as one inside a container.
    func file(at fullPath: String) -> SourceFile? {
        if let known = byPath[fullPath] { return known }
        let hash = Self.hash(of: fullPath)
        guard hash != SourceFile.absent, Self.resolved(fullPath) != realScript else { return nil }
        let path = RelativePath.text(to: fullPath, from: folder)
        return SourceFile(name: path, path: path, fullPath: fullPath, sha256: hash)
    }

    /// The same for a file that a process has loaded. A module is named so that another copy of it can be recognised.
    func file(at fullPath: String, in usage: WorkerUsage) -> SourceFile? {
        guard var file = file(at: fullPath) else { return nil }
        guard byPath[fullPath] == nil, let module = usage.modules[fullPath] else { return file }
        let isOnSearchPath = Self.path(of: module, like: fullPath, in: usage.locations) == fullPath
        file.name = (isOnSearchPath ? Self.onSearchPath : Self.offSearchPath) + module
        return file
    }

    /// These begin the names of modules that only a working process has shown. The second kind lies in a folder that the script
    /// adds to the search path while it works, so only a working process can tell where it is.
    private static let onSearchPath = "import "
    private static let offSearchPath = "load "

    /// The top-level module to ask a program about, in order to find a recorded file.
    static func topLevelModule(of file: SourceFile) -> String? {
        guard file.name.hasPrefix(onSearchPath) else { return nil }
        return String(file.name.dropFirst(onSearchPath.count).prefix { $0 != "." })
    }

    /// Where a module such as `net.blocks.conv` is, given where `net` is.
    ///
    /// - Parameter former: a path that it had, which tells a package from a file.
    private static func path(of module: String, like former: String, in locations: [String: String])
        -> String?
    {
        let parts = module.split(separator: ".")
        guard let top = parts.first, let location = locations[String(top)], !location.isEmpty else {
            return nil
        }
        guard parts.count > 1 else { return location }
        let depth = former.fileName.hasPrefix("__init__.") ? parts.count : parts.count - 1
        return location.parentFolder + "/" + former.split(separator: "/").suffix(depth).joined(separator: "/")
    }

    /// What has become of a recorded file. A module is what its name leads to today, which may be another checkout.
    func present(_ recorded: SourceFile) -> SourceFile {
        if let known = byName[recorded.name] { return known }
        var file = recorded
        let module = String(recorded.name.dropFirst(Self.onSearchPath.count))
        if recorded.name.hasPrefix(Self.onSearchPath),
            let found = Self.path(of: module, like: recorded.fullPath, in: locations)
        {
            file.fullPath = found
            file.path = RelativePath.text(to: found, from: folder)
        } else if !recorded.path.hasPrefix("/") {
            let moved = URL(fileURLWithPath: "\(folder)/\(recorded.path)").standardizedFileURL.path
            if !recorded.path.hasPrefix("../") || PathKind(at: moved) != nil { file.fullPath = moved }
        }
        file.sha256 = Self.hash(of: file.fullPath)
        return file
    }

    /// The name for this code if no results have one yet. It does not depend on where the files are.
    var revision: String {
        let imported = listed + later
        return imported.isEmpty ? script.sha256 : Self.digest(of: [script] + imported)
    }

    static func digest(of files: [SourceFile], salt: String = "") -> String {
        let lines = Set(files.map { "\($0.name) \($0.sha256)" }).sorted()
        return SHA256.hex(of: ([salt] + lines).joined(separator: "\n").utf8)
    }

    static func hash(of path: String) -> String {
        PathKind(at: path) == .file ? (try? SHA256.hex(ofFile: path)) ?? SourceFile.absent : SourceFile.absent
    }

    private static func resolved(_ path: String) -> String {
        URL(fileURLWithPath: path).resolvingSymlinksInPath().path
    }
}
