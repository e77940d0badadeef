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
    private var byName: [String: SourceFile] = [:]
    private var byPath: [String: SourceFile] = [:]

    init(_ program: WorkerProgram, _ description: WorkerDescription) {
        script = SourceFile(
            name: SourceFile.scriptName, path: program.path.fileName, fullPath: program.path,
            sha256: program.sha256)
        scriptContents = program.contents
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

    /// What has become of a recorded file. A module is what its name leads to today, which may be another checkout.
    func present(_ recorded: SourceFile) -> SourceFile {
        if let known = byName[recorded.name] { return known }
        var file = recorded
        if !recorded.path.hasPrefix("/") {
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
