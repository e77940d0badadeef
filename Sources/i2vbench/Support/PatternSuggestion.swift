/// A pattern with fields for folders whose paths differ in numbers, such as `cfg{cfg}_steps{steps}` for `cfg7.5_steps25`.
struct PatternSuggestion {
    private(set) var text = ""
    private(set) var factors: [String] = []

    /// Two folders, such as `v1` and `v2`, need no pattern: their names serve as well.
    private static let fewestFolders = 3

    /// Returns nil unless all paths have the same sequence of words, numbers and separators, and at most one word varies.
    init?(_ folders: [String]) {
        let rows = folders.map(Self.tokens)
        guard rows.count >= Self.fewestFolders, rows.allSatisfy({ $0.count == rows[0].count }) else {
            return nil
        }

        let first = rows[0]
        var hasModel = false
        var previousVaries = false
        for position in first.indices {
            let column = rows.map { $0[position] }
            let varies = Set(column).count > 1
            guard !(varies && previousVaries) else { return nil }
            previousVaries = varies

            if !varies {
                text += first[position]
            } else if column.allSatisfy({ $0.first?.isNumber == true }) {
                let name = name(ofNumberAt: position, in: rows)
                if name != "seed" { factors.append(name) }
                text += "{\(name)}"
            } else if !hasModel, column.allSatisfy({ $0.first?.isLetter == true }) {
                hasModel = true
                text += "{model}"
            } else {
                return nil
            }
        }
        guard factors.contains(where: { !$0.hasPrefix(Self.fallbackName) }) else { return nil }
    }

    private static let fallbackName = "factor"

    private static func tokens(of path: String) -> [String] {
        let trimmed = path.count > 1 && path.hasSuffix("/") ? path.dropLast() : path[...]
        return trimmed.matches(of: #/[0-9]+(?:\.[0-9]+)?(?:e-?[0-9]+)?|\p{L}+|./#).map { String($0.output) }
    }

    /// Names a varying number after the word before it (`cfg7`), after it (`25steps`), or before a separator (`cfg_7`). If there
    /// is no such word, it is called `factor1`, `factor2` and so on.
    private func name(ofNumberAt position: Int, in rows: [[String]]) -> String {
        let first = rows[0]
        let isSeparated = position > 0 && first[position - 1] != "/"
        let nearbyPositions = [position - 1, position + 1] + (isSeparated ? [position - 2] : [])
        let words = nearbyPositions.filter { index in
            first.indices.contains(index) && first[index].first?.isLetter == true
                && rows.allSatisfy { $0[index] == first[index] }
        }
        let usedNames = factors + ["model", "sample", "category"]
        return words.map { first[$0] }.first { !usedNames.contains($0) }
            ?? "\(Self.fallbackName)\(factors.count + 1)"
    }
}
