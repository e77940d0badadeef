import Files
import Foundation

/// Suggests the nearest valid names for a misspelt one.
package enum NearestNames {
    /// At most three similar names, best first. Similar means few edits (a third of the length), the same beginning,
    /// or containing `name`.
    package static func nearest(to name: String, in known: [String]) -> [String] {
        // The comparison takes time with the square of the length; nobody misspells a whole text.
        guard name.utf8.count <= 500 else { return [] }
        if let own = ForeignNames.translation(of: name, among: known) { return [own] }
        let wanted = name.lowercased()
        let limit = max(2, wanted.count / 3)
        return known.filter { $0.utf8.count <= 500 }.map { candidate -> (distance: Int, name: String) in
            let lower = candidate.lowercased()
            if wanted.count >= 3, lower.contains(wanted) || wanted.contains(lower) { return (1, candidate) }
            return (distance(Array(wanted), Array(lower)), candidate)
        }.filter { $0.distance <= limit }.sorted(by: <).prefix(3).map(\.name)
    }

    /// Nobody reads a longer list of valid names in an error.
    package static let longestList = 10

    /// A file or folder beside a missing one, whose name is one or two typing errors away.
    package static func nearestPath(to path: String) -> String? {
        let name = path.fileName
        let folder = String(path.dropLast(name.count))
        let others =
            (try? FileManager.default.contentsOfDirectory(atPath: folder.isEmpty ? "." : folder)) ?? []
        let alike = others.filter { $0 != name && abs($0.count - name.count) <= 2 }
        return nearest(to: name, in: alike).first.map { folder + $0 }
    }

    /// `; did you mean runs/sweep?`, or nothing.
    package static func hint(forPath path: String) -> String {
        nearestPath(to: path).map { "; did you mean \($0)?" } ?? ""
    }

    /// Insertions, deletions, substitutions and swaps of neighbours between two words.
    private static func distance(_ left: [Character], _ right: [Character]) -> Int {
        var previous = Array(0...right.count)
        var beforePrevious = previous
        for (row, character) in left.enumerated() {
            var current = [row + 1]
            for (column, other) in right.enumerated() {
                let substitution = previous[column] + (character == other ? 0 : 1)
                let isSwap = row > 0 && column > 0 && character == right[column - 1] && other == left[row - 1]
                let swap = isSwap ? beforePrevious[column - 1] + 1 : .max
                current.append(min(substitution, swap, previous[column + 1] + 1, current[column] + 1))
            }
            beforePrevious = previous
            previous = current
        }
        return previous[right.count]
    }
}
