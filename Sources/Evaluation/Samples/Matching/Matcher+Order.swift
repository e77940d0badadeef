// Implements `--match order`, which pairs the first video with the first prompt, image or reference video, and so on.
//
// The one option applies to all three kinds of files, although perhaps only one needs it. So equal names are paired first
// (`equalNames`), and only the remaining names by position (`restInOrder`). `fox, a, b` and `x, y, fox` give fox–fox, a–x, b–y.
// The result is a key for each name (`Columns`); names with equal keys belong together.
extension Matcher {
    /// Matches equal names. It finds nothing if only some numbers of a series are equal, because 0…3 against 1…4 is the case
    /// that the option is for.
    mutating func equalNames() -> Found {
        var found = steps(areWeakAllowed: false)
        // Ambiguous names are left to be matched by order.
        try? addPromptsInNames(to: &found)
        let areNumbered =
            lists.contains { Series.main(of: items[$0].map(\.bare)) != nil }
            || lists.contains { Series.main(of: items[$0].map(\.words)) != nil }
        return isComplete(found.partners) || !areNumbered ? found : nothingFound
    }

    /// Adds the pairs of the names that are left, if every list has equally many videos or samples left.
    func restInOrder(after found: Found) -> Columns? {
        let unmatched = lists.map { $0.filter { !found.partners.has($0) } }
        guard !unmatched.contains(where: \.isEmpty) else { return nil }
        var columns = found.columns
        // A group takes one position. It is a single name, or all seeds of one sample if the lists differ in length.
        var groups = unmatched.map { names in sorted(names.map { [$0] }) }
        var seeds: [Int: Word] = [:]
        if Set(groups.map(\.count)).count > 1, lists.count == 2, use != .models, use != .joined {
            // The videos come first, except for an import.
            let videoList = use == .import ? 1 : 0
            let matches = SampleMatching.matches(
                inOneFolder: unmatched[videoList].map { items[$0].name.text })
            let samples = matches.indices.grouped { matches[$0].sample }
            groups[videoList] = sorted(
                samples.map { indices in indices.map { index in unmatched[videoList][index] } })
            for name in unmatched[videoList] { seeds[name] = items[name].seed }
        }
        guard Set(groups.map(\.count)).count == 1 else { return nil }

        let firstKey = columns.firstUnusedKey
        for (position, names) in groups.flatMap({ $0.enumerated() }) {
            for name in names {
                columns.keys[name] = firstKey + Int32(position)
                columns.seeds[name] = seeds[name] ?? Columns.absent
            }
        }
        return columns
    }

    /// Sorts groups in natural order of their first names. The rows of a file keep their order, unless their names number them.
    private func sorted(_ groups: [[Int]]) -> [[Int]] {
        let first = items[groups[0][0]]
        let names = groups.map { items[$0[0]].name.text }
        let areRows = use == .prompts && first.list == 1
        guard first.name.path != nil, !areRows || SampleMatching.countRows(names) else { return groups }
        return SampleMatching.order(of: names).map { groups[$0] }
    }
}
