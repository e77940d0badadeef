import Files
import Foundation

/// Suggests the nearest valid names for a misspelt one.
package enum NearestNames {
    /// At most three similar names, best first. Similar means few edits (half of the length), the same beginning,
    /// or containing `name`.
    package static func nearest(to name: String, in known: [String]) -> [String] {
        // The comparison takes time with the square of the length; nobody misspells a whole text.
        guard name.utf8.count <= 500 else { return [] }
        if let translation = ForeignNames.translation(of: name, among: known) { return [translation] }
        let wanted = name.lowercased()
        // Edits are insertions and removals, so a wrong letter or a swap counts twice.
        let limit = max(3, wanted.count / 2)
        return known.filter { $0.utf8.count <= 500 }.map { candidate -> (distance: Int, name: String) in
            let lower = candidate.lowercased()
            if wanted.count >= 3, lower.contains(wanted) || wanted.contains(lower) { return (1, candidate) }
            return (Array(wanted).difference(from: Array(lower)).count, candidate)
        }.filter { $0.distance <= limit }.sorted(by: <).prefix(3).map(\.name)
    }

    /// The largest number of valid names that an error lists.
    package static let longestList = 10

    /// A file or folder beside a missing one, whose name is one or two typing errors away.
    package static func nearestPath(to path: String) -> String? {
        let name = path.fileName
        let folder = String(path.dropLast(name.count))
        let others =
            (try? FileManager.default.contentsOfDirectory(atPath: folder.isEmpty ? "." : folder)) ?? []
        let ofSimilarLength = others.filter { $0 != name && abs($0.count - name.count) <= 2 }
        return nearest(to: name, in: ofSimilarLength).first.map { folder + $0 }
    }

    /// Returns a hint such as `; did you mean runs/sweep?`, or an empty string.
    package static func hint(forPath path: String) -> String {
        nearestPath(to: path).map { "; did you mean \($0)?" } ?? ""
    }
}
