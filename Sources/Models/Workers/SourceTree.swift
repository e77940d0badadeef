import Files
import Foundation
import Hashing
import Records

/// The files of a custom model or metric as they are on disk now: its script, its modules, and the files that its options
/// name.
///
/// A *record* (`ProgramRecord`) lists the files, with their hashes, that a custom model or metric has used for its stored
/// results. There, a file has a *name* that says how the program has found it, such as `option ckpt` or `import net.blocks`;
/// see `FileRole`. This type works in both directions: `file(at:in:)` names a file that a process has read, and `present(_:)`
/// finds the file that a recorded name stands for today.
///
/// The *description* is what the program prints about itself when it starts. A file's `fullPath` is absolute, and its `path` is
/// relative to the script's folder. A *numbered* path, such as `runs/step_200/model.pt`, may be the newest of a series, which
/// the program has picked by itself. Its name then has the pattern `runs/step_#/model.pt`, so that a later one counts as a
/// change.
struct SourceTree: Sendable {
    let script: SourceFile
    /// The real hash of the script's file. For a bundled adapter, `script` may have another one.
    let scriptContents: String
    /// The files that it had loaded when it described itself, and those that it lists. If its reads cannot be seen, also
    /// all files in the folders that its options name.
    private(set) var listed: [SourceFile] = []
    /// The modules that it may import later.
    private(set) var later: [SourceFile] = []
    let remote: RemoteFiles
    let variables: Variables
    let options: OptionFiles
    /// The files and folders that the options name.
    private(set) var optionValues: [SourceFile] = []
    /// The names of the files that it lists, which count even if it writes them.
    private(set) var declared: Set<String> = []
    /// Whether its processes report the files that they read.
    let seesReads: Bool
    /// The folder to which paths are relative. Python resolves links to the script before it looks for modules next to it.
    private let folder: String
    private let realScript: String
    /// The path of each top-level Python module, by its name, from the description.
    private let locations: [String: String]
    private var byName: [String: SourceFile] = [:]
    private var byPath: [String: SourceFile] = [:]

    init(_ program: WorkerProgram, _ description: WorkerDescription, _ options: OptionFiles) {
        self.options = options
        remote = RemoteFiles(description)
        seesReads = description.seesReads == true
        script = SourceFile(
            name: SourceFile.scriptName, path: program.path.fileName, fullPath: program.path,
            sha256: program.sha256)
        scriptContents = program.contents
        locations = description.locations ?? [:]
        realScript = Self.resolved(program.path)
        folder = program.path.hasPrefix(WorkerProgram.adapters) ? program.folder : realScript.parentFolder
        variables = Variables(description, folder: folder)
        byName[script.name] = script
        for file in remote.files ?? [] { byName[file.name] = file }

        listed = add(modules: description.modules)
        for given in (description.files ?? []).map(OptionFiles.full) {
            for path in PathKind(at: given) == .folder ? OptionFiles.files(in: given) : [given] {
                guard let file = add(path, named: nil) else { continue }
                listed.append(file)
                declared.insert(file.name)
            }
        }
        later = add(modules: description.laterModules)

        for (option, text) in options.paths.sorted(by: { $0.key < $1.key }) {
            var value = entry(at: OptionFiles.full(text))
            value.name = FileRole.option.name(option)
            optionValues.append(value)
            byName[value.name] = value
        }
        guard !seesReads else { return }
        let contents = options.folders.values.sorted().flatMap { OptionFiles.files(in: $0) }
        for path in contents where !isOutput(path) {
            if let file = add(path, named: nil) { listed.append(file) }
        }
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

    private func entry(at fullPath: String) -> SourceFile {
        SourceFile(
            name: name(of: fullPath), path: path(of: fullPath), fullPath: fullPath,
            sha256: Self.hash(of: fullPath))
    }

    func path(of fullPath: String) -> String { RelativePath.text(to: fullPath, from: folder) }

    /// The reverse of `path(of:)`. Foundation would resolve the links in a path with `..`, and so lose track of them.
    func fullPath(of path: String) -> String {
        let parts = path.split(separator: "/")
        let levelsUp = parts.prefix { $0 == ".." }.count
        let base = folder.split(separator: "/").dropLast(levelsUp)
        return "/" + (base + parts.dropFirst(levelsUp)).joined(separator: "/")
    }

    /// The name of a file: the one it has already, its place within the innermost folder that an option names, or else its path.
    func name(of fullPath: String) -> String {
        if let known = byPath[fullPath] { return known.name }
        for value in optionValues.sorted(by: { $0.fullPath.count > $1.fullPath.count }) {
            for place in [value.fullPath, Self.resolved(value.fullPath)]
            where Self.is(fullPath, within: place) {
                return value.name + fullPath.dropFirst(place.count)
            }
        }
        return path(of: fullPath)
    }

    static func `is`(_ path: String, within place: String) -> Bool { (path + "/").hasPrefix(place + "/") }

    /// Whether a file is in an output folder. One that holds the whole project, such as `.`, does not count.
    func isOutput(_ fullPath: String) -> Bool {
        let folders = options.outputs.filter { !Self.is(folder, within: $0) }
        return folders.contains { Self.is(fullPath, within: $0) }
    }

    /// Returns a file's entry, with the hash that it had when the program described itself if it was named then. Returns nil
    /// for the script, and for a file that does not exist here, such as one inside a container.
    func file(at fullPath: String) -> SourceFile? {
        if let known = byPath[fullPath] { return known }
        guard OptionFiles.isRegular(fullPath), Self.resolved(fullPath) != realScript else { return nil }
        return entry(at: fullPath)
    }

    /// Returns the entry of a file that a process has read or looked for, named by how the process found it.
    func file(at fullPath: String, in usage: WorkerUsage) -> SourceFile? {
        if usage.files[fullPath] == SourceFile.absent { return entry(at: fullPath) }
        guard var file = file(at: fullPath) else { return nil }
        guard byPath[fullPath] == nil, !file.isValueOfOption else { return file }
        if let module = usage.modules[fullPath] {
            // A Python module is either found by its name on the search path, or loaded from an explicit path.
            let isOnSearchPath = Self.path(of: module, like: fullPath, in: usage.locations) == fullPath
            if isOnSearchPath {
                file.name = FileRole.importedModule.name(module)
            } else if file.option == nil {
                file.name = FileRole.loadedModule.name(module)
            }
        } else if file.option == nil, let snapshot = MovingPaths.Snapshot(fullPath),
            snapshot.newest == fullPath, !snapshot.isPinned(in: usage)
        {
            // It is in the newest snapshot of the Hugging Face cache, and the program has not asked for that very commit.
            file.name = FileRole.hub.name(snapshot.name)
        } else if let choice = MovingPaths.choice(of: fullPath, in: usage), !isChosenByOption(choice.path) {
            // The program has picked it from a numbered series by itself.
            let split = choice.path
            file.name = choice.role.name(path(of: "\(split.folder)/\(split.pattern)\(split.rest)"))
        }
        return file
    }

    /// Whether an option selects the numbered entry, as with `ckpt: runs/step_200` or `step: 200`.
    private func isChosenByOption(_ choice: MovingPaths.Numbered) -> Bool {
        let numbers = choice.entry.split { !$0.isNumber }.compactMap { Int($0) }
        return (Array(options.settings.values) + options.paths.values).contains { text in
            text.contains(choice.entry.withoutEnding) || Int(text).map(numbers.contains) == true
        }
    }

    /// Whether an option still has the path that a record has for it, whatever is there now.
    func isAtSamePlace(_ value: SourceFile) -> Bool {
        guard let option = value.option, let text = options.paths[option] ?? options.otherTexts[option] else {
            return false
        }
        let fullPath = OptionFiles.full(text)
        if fullPath == value.fullPath || path(of: fullPath) == value.path { return true }
        return options.paths[option] == nil && value.wasNamed(by: text)
    }

    /// Whether a record of this script says that the program writes the file of this name. A name such as `option
    /// data/cache.pt` means another file if the record's option `data` named another folder.
    func isWritten(_ name: String, by record: ProgramRecord) -> Bool {
        guard record.has(.written, about: name), record.files.contains(script) else { return false }
        guard let value = optionValues.first(where: { Self.is(name, within: $0.name) }) else { return true }
        return record.files.contains { $0.name == value.name && isAtSamePlace($0) }
    }

    /// The top-level module to ask a program about, in order to find a recorded file.
    static func topLevelModule(of file: SourceFile) -> String? {
        FileRole.importedModule.subject(of: file).map { String($0.prefix { $0 != "." }) }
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
        // Below the folder of `net/__init__.py`, the module is `blocks/conv.py`, or `blocks/conv/__init__.py` if it is a package.
        let depth = former.fileName.hasPrefix("__init__.") ? parts.count : parts.count - 1
        return location.parentFolder + "/" + former.split(separator: "/").suffix(depth).joined(separator: "/")
    }

    /// Returns the present state of a recorded file. A module is looked up by its name, which may now lead to another checkout.
    func present(_ recorded: SourceFile) -> SourceFile {
        if let known = byName[recorded.name] { return known }
        if recorded.isRemote { return recorded.with(sha256: SourceFile.absent) }
        if let name = FileRole.variable.subject(of: recorded) { return variables.entry(name) }
        let fullPath = presentPath(of: recorded)
        return SourceFile(
            name: recorded.name, path: path(of: fullPath), fullPath: fullPath, sha256: Self.hash(of: fullPath)
        )
    }

    private func presentPath(of recorded: SourceFile) -> String {
        if let option = recorded.option, let value = byName[FileRole.option.name(option)] {
            return value.fullPath + recorded.name.dropFirst(value.name.count)
        }
        if let module = FileRole.importedModule.subject(of: recorded),
            let found = Self.path(of: module, like: recorded.fullPath, in: locations)
        {
            return found
        }
        // A file in the script's folder moves with the script. One outside has moved too only if it exists at the new path.
        var place = recorded.fullPath
        if !recorded.path.hasPrefix("/") {
            let moved = fullPath(of: recorded.path)
            if !recorded.path.hasPrefix("../") || PathKind(at: moved) != nil { place = moved }
        }
        for role in [FileRole.newest, .lastModified] {
            guard let pattern = role.subject(of: recorded) else { continue }
            // The number of path components after the numbered one: 1 for `runs/step_#/model.pt`.
            let depth = pattern.reversed().prefix { $0 != "#" }.count { $0 == "/" }
            return MovingPaths.Numbered(place, depth: depth).current(role) ?? place
        }
        guard FileRole.hub.subject(of: recorded) != nil else { return place }
        return MovingPaths.Snapshot(place)?.newest ?? place
    }

    /// The revision for this code if no stored results have one yet. It does not depend on where the files are.
    var revision: String {
        let imported = listed + later
        return imported.isEmpty ? script.sha256 : Self.digest(of: [script] + imported)
    }

    static func digest(of files: [SourceFile], salt: String = "") -> String {
        let lines = Set(files.map { "\($0.name) \($0.sha256)" }).sorted()
        return SHA256.hex(of: ([salt] + lines).joined(separator: "\n").utf8)
    }

    static func hash(of path: String) -> String {
        if PathKind(at: path) == nil { FileDigests.current.see(path) }
        guard OptionFiles.isRegular(path) else { return SourceFile.absent }
        return (try? SHA256.hex(ofFile: path)) ?? SourceFile.absent
    }

    static func resolved(_ path: String) -> String {
        URL(fileURLWithPath: path).resolvingSymlinksInPath().path
    }
}
