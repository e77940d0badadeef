/// Finds the files of a folder that a table's cell names, with or without folders and extension. Letter case and the kind of
/// punctuation only rank the matches. For example, the cell `Red Boat` finds `boats/red_boat.mp4`.
package struct FileIndex {
    package struct Match {
        package let path: String
        /// The quality of the match. It rises with more equal folders, then with the same spelling, the same extension, and the
        /// whole path.
        package let rank: Int
    }

    private struct File {
        var path: String
        /// The parts of its absolute path, the last first.
        var parts: [Substring]
        /// The parts in the normalised form in which they are compared.
        var keys: [String]
        /// How many of them are below the root.
        var depth: Int
    }

    private let endings: Set<String>
    private var files: [File] = []
    /// The indices of the files for each suffix of their paths below the root, so that equal names in other folders cost no
    /// time.
    private var byPathSuffix: [ArraySlice<String>: [Int]] = [:]
    /// The indices of the files for their whole paths below the root.
    private var byWholePath: [ArraySlice<String>: [Int]] = [:]
    private var names: Set<String> = []
    private var longestName = 0

    /// - Parameter endings: the extensions that a cell may omit or replace, in lower case.
    package init(endings: Set<String>) { self.endings = endings }

    /// - Parameter root: an absolute path, like `absolute`.
    package mutating func add(_ path: String, absolute: String, root: String) {
        let parts = Self.parts(of: absolute)
        guard let name = parts.first else { return }
        let depth = absolute.hasPrefix(root) ? parts.count - Self.parts(of: root).count : 1
        let keys = parts.map(key)
        for length in 1...max(1, depth) { byPathSuffix[keys.prefix(length), default: []].append(files.count) }
        byWholePath[keys.prefix(max(1, depth)), default: []].append(files.count)
        files.append(File(path: path, parts: parts, keys: keys, depth: depth))
        names.insert(keys[0])
        longestName = max(longestName, name.utf8.count)
    }

    /// Whether any file has the last part of a cell as its name. This is fast enough for every cell of a large table.
    package func hasName(in cell: String) -> Bool {
        // A cell may be a long text, so only its end is searched. The margin allows for a longer extension, and for accents
        // that are encoded with more bytes.
        let end = cell.utf8.suffix(2 * longestName + 8)
        if let slash = end.dropLast().lastIndex(where: Self.isSlash) {
            return names.contains(key(cell[cell.utf8.index(after: slash)...]))
        }
        return end.startIndex == cell.startIndex && names.contains(key(cell[...]))
    }

    /// Returns the files that a cell may mean. The cell may be shorter than a file's path below the root, or longer: both
    /// `a.mp4` and `/old/disk/cats/a.mp4` match `cats/a.mp4`.
    package func matches(of cell: String) -> [Match] {
        let parts = Self.parts(of: cell)
        guard let name = parts.first else { return [] }
        let keys = parts.map(key)
        let filesWithShorterPaths = (1..<keys.count).flatMap { byWholePath[keys.prefix($0)] ?? [] }
        return (byPathSuffix[keys[...], default: []] + filesWithShorterPaths).sorted().map { position in
            let file = files[position]
            let equalPartCount = zip(keys, file.keys).prefix { $0 == $1 }.count
            let hasSameSpelling = stem(name) == stem(file.parts[0])
            let hasSameFullName = name == file.parts[0]
            let coversWholePath = equalPartCount >= file.depth
            // Each criterion adds one lower bit, so it only breaks the ties that those before it have left.
            var rank = equalPartCount
            for isMet in [hasSameSpelling, hasSameFullName, coversWholePath] {
                rank = 2 * rank + (isMet ? 1 : 0)
            }
            return Match(path: file.path, rank: rank)
        }
    }

    /// The folders between the root and each file, from the outside in.
    package var foldersByPath: [String: [String]] {
        var folders: [String: [String]] = [:]
        for file in files {
            folders[file.path] = file.parts.prefix(max(1, file.depth)).dropFirst().reversed().map(String.init)
        }
        return folders
    }

    private static func isSlash(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: "/") || byte == UInt8(ascii: "\\")
    }

    private static func parts(of path: String) -> [Substring] {
        path.utf8.split(whereSeparator: isSlash).map(Substring.init).filter { $0 != "." && $0 != ".." }
            .reversed()
    }

    private func stem(_ name: Substring) -> Substring {
        guard let dot = name.utf8.suffix(6).lastIndex(of: UInt8(ascii: ".")),
            endings.contains(name[dot...].dropFirst().lowercased())
        else { return name }
        return name[..<dot]
    }

    /// Normalises a name: without extensions, in lower case, and with one space for each run of punctuation. `Red_Boat.mp4`
    /// gives `red boat`.
    private func key(_ name: Substring) -> String {
        let space = UInt8(ascii: " ")
        var bytes: [UInt8] = []
        bytes.reserveCapacity(name.utf8.count)
        // Scripts that convert `a.avi` often write `a.avi.mp4`.
        for byte in stem(stem(name)).utf8 {
            switch Unicode.Scalar(byte) {
            case "A"..."Z": bytes.append(byte | 0x20)
            case "a"..."z", "0"..."9", "\u{80}"...: bytes.append(byte)
            default: if bytes.last != space { bytes.append(space) }
            }
        }
        if bytes.last == space { bytes.removeLast() }
        return String(decoding: bytes, as: UTF8.self)
    }
}
