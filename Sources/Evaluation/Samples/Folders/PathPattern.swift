import Files
import Foundation
import Glibc
import Hashing
import Media

/// Expands shell wildcards, for shells and callers that do not.
enum PathPattern {
    /// The path itself, or those that match the pattern. Throws: `TestSetError` for none.
    static func paths(_ word: String) throws -> [String] {
        guard PathKind(at: word) == nil else { return [word] }
        let matches = matches(word)
        guard !matches.isEmpty else {
            throw TestSetError.unreadable(
                file: word,
                reason: hasWildcards(word) ? "no file matches this pattern" : "no such file or folder")
        }
        return matches.sorted(by: NaturalOrder.precedes)
    }

    static func hasWildcards(_ word: String) -> Bool { word.contains { "*?[".contains($0) } }

    /// A pattern that matches only this text.
    static func escaped(_ text: String) -> String {
        text.map { "*?[\\".contains($0) ? "\\\($0)" : "\($0)" }.joined()
    }

    private static func matches(_ pattern: String) -> [String] {
        guard let first = pattern.firstIndex(where: { "*?[".contains($0) }) else { return [] }
        // These folders are recorded as inputs, because a new file in any of them may match too.
        let start = pattern[..<first].lastIndex(of: "/") ?? pattern.startIndex
        for end in pattern.indices[start...] where pattern[end] == "/" || end == pattern.startIndex {
            for folder in glob(String(pattern[..<end])) { FileDigests.current.see(folder) }
        }
        return glob(pattern)
    }

    private static func glob(_ pattern: String) -> [String] {
        guard !pattern.isEmpty else { return [""] }
        var result = glob_t()
        defer { globfree(&result) }
        guard Glibc.glob(pattern, 0, nil, &result) == 0 else { return [] }
        return (0..<Int(result.gl_pathc)).compactMap { index in
            result.gl_pathv[index].map { String(cString: $0) }
        }
    }
}
