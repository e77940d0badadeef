import Files
import Foundation

/// Replaces the full paths of a machine with short ones that still tell the inputs apart.
///
/// A path in the project becomes relative to it. Any other keeps as much of its end as is unique: `/data/x/test` and
/// `/data/y/test` become `x/test` and `y/test`.
package struct ShortPaths: Sendable {
    /// A folder or file, with the short name that replaces its full path.
    private struct Root {
        var path: String
        var name: String
    }

    /// The known roots, sorted with the longest path first.
    private var roots: [Root] = []
    /// The first parts of the paths that are known to be paths, such as `scratch`. They need not exist on this machine.
    private let topFolders: Set<Substring>

    /// The words of names and prompts that look like paths, such as `/media/logo`.
    private let usersWords: Set<Substring>

    /// The relative path, such as `../../`, from the folder in which a text is read back to the project.
    private var wayToProject = ""

    /// The characters that may precede and follow a path in a message, a list or JSON.
    private static let openers = Set(" \t\n([{“‘\"'`=,:")
    private static let closers = Set(" \t\n()[]”’\"'`,;|\\")

    /// - Parameters:
    ///   - projects: the folders in which the commands were given.
    ///   - commands: a line for each. The files that they name are told apart.
    ///   - values: further texts that are paths, or lists of paths, if they start with a slash.
    ///   - usersTexts: names and prompts. Their words also stay as they are inside a plan or a message.
    package init(projects: [String], commands: [String], values: [String] = [], usersTexts: [String] = []) {
        usersWords = Set(
            usersTexts.flatMap { text in
                text.indices.filter { text[$0] == "/" }.map { Self.word(at: text[$0...]) }
            })

        let projects = projects.filter { $0 != "/" }.uniqued()
        let words = commands.flatMap { $0.split(separator: "\n") }.flatMap { line in
            Self.arguments(of: String(line))?.filter { !$0.isPrompt }.map(\.text) ?? []
        }
        let pieces = (words + values).flatMap(Self.pieces)
        topFolders = Set(projects.compactMap { $0.split(separator: "/").first })
        roots = projects.map { Root(path: $0, name: ".") }

        let paths = pieces.filter(Self.isPathValue).map(Self.fixedPart).uniqued().sorted()
        func isBelow(_ path: String, _ folders: [String]) -> Bool {
            folders.contains { path.hasPrefix($0 + "/") }
        }
        let pathsOutsideProject = paths.filter { !projects.contains($0) && !isBelow($0, projects + paths) }
        // The name of an existing relative path is taken too, so that no shortened path gets it.
        let relative = pieces.filter { piece in
            !piece.hasPrefix("/") && projects.contains { PathKind(at: "\($0)/\(piece)") != nil }
        }
        let operands = commands.flatMap(Self.operands)
        let namesInProject = paths.filter { isBelow($0, projects) }.map(message) + relative + operands
        // Count how often each ending, such as `test` or `x/test`, occurs. A path is named by its shortest unique ending.
        let uses = Dictionary(grouping: pathsOutsideProject.flatMap(\.ends) + namesInProject, by: \.self)
        for path in pathsOutsideProject {
            let name = path.ends.last { uses[$0]?.count == 1 } ?? path.ends[0]
            roots.append(Root(path: path, name: name))
        }
        roots.sort { $0.path.count > $1.path.count }
    }

    /// Keeps a name such as `../data/clips`, which works wherever the project has the same neighbours.
    package mutating func keep(relativeName name: String, of path: String) {
        guard root(at: path[...]) == nil else { return }
        add(Root(path: path, name: name))
    }

    /// Tells apart the files that no command has named, such as those below `$DATA`, by their paths in their common folder.
    package mutating func tellApart(_ files: [String]) {
        let unnamed = files.filter { $0.hasPrefix("/") && root(at: $0[...]) == nil }
        let folder = Self.commonFolder(of: unnamed)
        // A top-level folder such as `/home` is not used, because the paths below it would show user names.
        guard folder.split(separator: "/").count > 1 else { return }
        add(Root(path: folder, name: "."))
    }

    /// The deepest folder that contains all these full paths.
    package static func commonFolder(of paths: [String]) -> String {
        let folders = paths.map { $0.split(separator: "/").dropLast() }
        let common = folders.reduce(folders.first ?? []) { common, folder in
            common.prefix(zip(common, folder).prefix(while: ==).count)
        }
        return "/" + common.joined(separator: "/")
    }

    private mutating func add(_ root: Root) {
        roots.insert(root, at: roots.firstIndex { $0.path.count < root.path.count } ?? roots.endIndex)
    }

    /// Shortens a value that is one path.
    package func path(_ path: String) -> String {
        guard path.hasPrefix("/") else { return path }
        return root(at: path[...]).map { Self.rest(of: path[...], after: $0) } ?? path.fileName
    }

    /// Shortens the paths in command lines. Prompts stay as they are.
    package func commands(_ text: String) -> String {
        text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            guard let arguments = Self.arguments(of: String(line)) else { return message(String(line)) }
            let words = arguments.map { $0.isPrompt ? $0.text : message($0.text) }
            return words == arguments.map(\.text) ? String(line) : ShellWords(words).text
        }.joined(separator: "\n")
    }

    /// Shortens the paths in the text of a plan file, and makes them relative to the plan's folder.
    package func plan(_ text: String, at file: String) -> String {
        let folders = path(file).split(separator: "/").dropLast().filter { $0 != "." }
        var paths = self
        paths.wayToProject = folders.contains("..") ? "" : String(repeating: "../", count: folders.count)
        return paths.message(text)
    }

    /// Shortens the paths in a message of i2vbench, such as the reason of a failure.
    package func message(_ text: String) -> String {
        guard text.utf8.contains(UInt8(ascii: "/")) else { return text }
        var result = ""
        var rest = text[...]
        while let slash = rest.firstIndex(of: "/") {
            result += rest[..<slash]
            rest = rest[slash...]
            let startsWord =
                slash == text.startIndex || Self.openers.contains(text[text.index(before: slash)])
            let mayStart = startsWord && !usersWords.contains(Self.word(at: rest))
            let root = mayStart ? root(at: rest) : nil
            let end = rest.dropFirst(root?.path.count ?? 0).firstIndex(where: Self.closers.contains)
            let word = rest[..<(end ?? rest.endIndex)]
            if let root {
                result += wayToProject + Self.rest(of: word, after: root)
            } else if mayStart, isPath(String(word)) {
                result += wayToProject + String(word).fileName
            } else {
                result += "/"
                rest = rest.dropFirst()
                continue
            }
            rest = rest[word.endIndex...]
        }
        return result + rest
    }

    /// A brace can be part of a path, as in `{model}/*.mp4`, but also ends a mapping in YAML.
    private static func word(at text: Substring) -> Substring {
        text.prefix { $0 != "}" && !closers.contains($0) }
    }

    private func root(at text: Substring) -> Root? {
        roots.first { root in
            guard text.hasPrefix(root.path) else { return false }
            let after = text.dropFirst(root.path.count)
            guard let next = after.first else { return true }
            let endsSentence = next == "." && after.dropFirst().first?.isWhitespace != false
            return endsSentence || "/@:#}".contains(next) || Self.closers.contains(next)
        }
    }

    private static func rest(of path: Substring, after root: Root) -> String {
        let rest = path.dropFirst(root.path.count)
        let isInProject = root.name == "." && rest.hasPrefix("/") && rest.count > 1
        return isInProject ? String(rest.dropFirst()) : root.name + rest
    }

    /// Whether a whole argument or setting is a full path. A path of a single part, such as `/noise`, has to exist.
    private static func isPathValue(_ text: String) -> Bool {
        let parts = text.split(separator: "/")
        guard text.hasPrefix("/"), !text.hasPrefix("//"), !parts.isEmpty else { return false }
        return parts.count > 1 || PathKind(at: text) != nil
    }

    /// Whether a word in a message is a full path. It could also be part of a name, as in “B (8 /16)”.
    private func isPath(_ word: String) -> Bool {
        let parts = word.split(separator: "/")
        guard parts.count > 1, Self.isPathValue(word) else { return false }
        let isKnown = topFolders.contains(parts[0]) || PathKind(at: "/\(parts[0])") == .folder
        return isKnown || parts.count > 3 || parts[parts.count - 1].contains(".")
    }

    /// Returns the path without a trailing slash, and without the parts of a pattern such as `{model}/*.mp4`.
    private static func fixedPart(of path: String) -> String {
        let parts = path.split(separator: "/")
        let fixed = parts.prefix { !$0.contains(where: "*?{".contains) }
        return "/" + (fixed.isEmpty ? parts[...] : fixed).joined(separator: "/")
    }

    /// The items of `name=a,b` or `kind:a`.
    private static func pieces(of word: String) -> [String] {
        word.replacing("=/", with: ",/").replacing(":/", with: ",/").split(separator: ",").map(String.init)
    }

    /// The words before the first option.
    private static func operands(of command: String) -> [String] {
        Array((ShellWords(parsing: command)?.words ?? []).prefix { !$0.hasPrefix("-") })
    }

    private struct Argument {
        var text: String
        var isPrompt: Bool
    }

    private static func arguments(of line: String) -> [Argument]? {
        guard let words = ShellWords(parsing: line)?.words else { return nil }
        return zip([""] + words, words).map { before, word in
            let option = word.contains("=") ? word.prefix { $0 != "=" } : before[...]
            return Argument(text: word, isPrompt: option.hasSuffix("prompt"))
        }
    }
}
