import Files
import Hashing

/// The name of a video that i2vbench has generated: `<sample>-<hash of its inputs>-seed<N>.mp4`.
///
/// If the sample's id is not a plain file name, `<sample>` is a simplified id followed by a hash of the real one.
struct GeneratedName {
    /// The folder, with its final slash.
    private let folder: Substring
    private let sample: Substring
    private let hash: Substring
    /// The end of the name, such as `-seed0.mp4`.
    private let rest: Substring

    private static let hashLength = 8

    private init?(_ path: String) {
        guard let dash = path.utf8.lastIndex(of: UInt8(ascii: "-")), path[dash...].hasPrefix("-seed") else {
            return nil
        }
        rest = path[dash...]
        let nameStart = path.lastIndex(of: "/").map(path.index(after:)) ?? path.startIndex
        guard nameStart < dash, rest.dropFirst("-seed".count).first?.isNumber == true,
            let hash = Self.finalHash(of: path[nameStart..<dash])
        else { return nil }
        folder = path[..<nameStart]
        sample = path[nameStart..<dash].dropLast(Self.hashLength + 1)
        self.hash = hash
    }

    private static func finalHash(of name: Substring) -> Substring? {
        let hash = name.suffix(hashLength)
        let isHash =
            name.count > hashLength + 1 && name.dropLast(hashLength).last == "-"
            && hash.allSatisfy { $0.isHexDigit && !$0.isUppercase }
        return isHash ? hash : nil
    }

    /// The original id `pets/cat` of `pets_cat-HASH`, if the hash confirms it. Other files may be named without that folder.
    private var idWithFolder: String? {
        guard let hash = Self.finalHash(of: sample) else { return nil }
        let simplified = sample.dropLast(Self.hashLength + 1)
        for index in simplified.indices where simplified[index] == "_" {
            let id = "\(simplified[..<index])/\(simplified[index...].dropFirst())"
            if SHA256.hex(of: id.utf8).hasPrefix(hash) { return id }
        }
        return nil
    }

    /// Removes the hashes from the paths of generated videos, so that `fox-1a2b3c4d-seed0.mp4` can be matched with `fox.png`.
    ///
    /// Other programs also write numbers and hashes into names, where they may identify the sample. So a hash is kept if two
    /// videos of a list differ only in it, or if another file, such as `fox-1a2b3c4d.png`, has it too.
    static func withoutHashes(_ lists: [[String?]]) -> [[String?]] {
        let parsed = lists.map { paths in paths.map { $0.flatMap(GeneratedName.init) } }
        let generated = parsed.map { $0.compactMap(\.self) }
        guard generated.contains(where: { !$0.isEmpty }) else { return lists }

        let others = zip(lists.joined(), parsed.joined()).compactMap { path, name in name == nil ? path : nil
        }
        let otherIDs = Set(others.flatMap(possibleIDs))
        var idsByHash: [Substring: String] = [:]
        if generated.joined().contains(where: { finalHash(of: $0.sample) != nil }) {
            for id in otherIDs.sorted() { idsByHash[SHA256.hex(of: id.utf8).prefix(hashLength)] = id }
        }
        var ambiguous: Set<Substring> = []
        for names in generated {
            for group in names.grouped(by: { [$0.folder, $0.sample] }) where Set(group.map(\.hash)).count > 1
            {
                ambiguous.insert(group[0].sample)
            }
        }
        return lists.indices.map { list in
            let areHashes = generated[list].contains { $0.hash.contains(where: \.isLetter) }
            return zip(lists[list], parsed[list]).map { path, name in
                guard let name, !ambiguous.contains(name.sample),
                    !otherIDs.contains("\(name.sample)-\(name.hash)")
                else {
                    return path
                }
                let id =
                    finalHash(of: name.sample).flatMap { idsByHash[$0] } ?? name.idWithFolder
                    ?? String(name.sample)
                return areHashes || otherIDs.contains(id) ? "\(name.folder)\(id)\(name.rest)" : path
            }
        }
    }

    /// The ids of samples that a file may be named after: the ends of its path, with and without a seed.
    private static func possibleIDs(of path: String) -> [String] {
        let id = FileKind(path: path) == .other ? path : path.withoutEnding
        return [id, FileName.withoutSeed(id)].uniqued().flatMap { id in
            let parts = id.split(separator: "/")
            return parts.indices.map { parts[$0...].joined(separator: "/") }
        }
    }
}
