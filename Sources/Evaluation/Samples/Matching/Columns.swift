/// The key and the seed that one matching rule derives from each name. Names with equal keys belong to the same sample.
///
/// Both arrays are indexed like `Matcher.items`. A name without a key or a seed has `absent`, the only negative value.
///
/// For example, the rule that splits off seeds gives `cat_seed1.mp4` and `cat.png` the same key, which stands for "cat". The
/// video also gets the seed 1. The two names come from different lists (videos and images), so they form a pair.
struct Columns {
    static let absent: Int32 = -1

    var keys: [Int32]
    var seeds: [Int32]

    init(count: Int) {
        keys = [Int32](repeating: Self.absent, count: count)
        seeds = keys
    }

    /// The number after the largest key, from which new keys can be counted.
    var firstUnusedKey: Int32 { (keys.max() ?? Self.absent) + 1 }

    /// Whether two names have equal keys and no different seeds.
    func fit(_ one: Int, _ other: Int) -> Bool {
        keys[one] >= 0 && keys[one] == keys[other]
            && (seeds[one] == seeds[other] || seeds[one] < 0 || seeds[other] < 0)
    }

    /// Returns, for each key and each pair of lists that have it, the names from the earlier list and those from the later one.
    func groups(_ items: [Matcher.Item]) -> [(ArraySlice<Int>, ArraySlice<Int>)] {
        let order = keys.indices.filter { keys[$0] >= 0 }.sorted { (keys[$0], $0) < (keys[$1], $1) }
        return order[...].runs { keys[$0] == keys[$1] }.flatMap {
            names -> [(ArraySlice<Int>, ArraySlice<Int>)] in
            guard names.count > 1 else { return [] }
            let lists = names.runs { items[$0].list == items[$1].list }
            return lists.indices.flatMap { one in lists[(one + 1)...].map { (lists[one], $0) } }
        }
    }

    /// Returns the pairs of names that fit, or nil if a name has two partners with the same seed in one list.
    ///
    /// - Parameter shares: whether names of the first list that differ in folders and endings alone may have the same partner.
    func pairs(_ items: [Matcher.Item], shares: Bool) -> [Pair]? {
        var pairs: [Pair] = []
        for (one, other) in groups(items) {
            guard ambiguousNames(one, among: other, items, shares: false).isEmpty,
                ambiguousNames(other, among: one, items, shares: shares).isEmpty
            else { return nil }
            let bySeed = other.count > 1 ? Dictionary(grouping: other) { seeds[$0] } : [:]
            for name in one {
                let fitsEverySeed = seeds[name] < 0 || other.count == 1
                let partners =
                    fitsEverySeed ? Array(other) : (bySeed[seeds[name]] ?? []) + (bySeed[Self.absent] ?? [])
                pairs += partners.lazy.filter { fit(name, $0) }.map { Pair(one: name, other: $0) }
            }
        }
        return pairs
    }

    /// Returns the members of `names` that are ambiguous, because several of `others` fit them and have the same seed.
    func ambiguousNames(
        _ names: ArraySlice<Int>, among others: ArraySlice<Int>, _ items: [Matcher.Item], shares: Bool
    ) -> [Int] {
        guard others.count > 1 else { return [] }
        let canShare = shares && items[others[others.startIndex]].list == 0
        var firstNameBySeed: [Int32: Int] = [:]
        var repeatedSeeds: Set<Int32> = []
        for name in others {
            let known = firstNameBySeed[seeds[name]] ?? name
            firstNameBySeed[seeds[name]] = known
            if known != name, !canShare || items[known].leaf != items[name].leaf {
                repeatedSeeds.insert(seeds[name])
            }
        }
        guard !repeatedSeeds.isEmpty else { return [] }
        return names.filter {
            seeds[$0] < 0 || repeatedSeeds.contains(seeds[$0]) || repeatedSeeds.contains(Self.absent)
        }
    }
}

extension ArraySlice<Int> {
    /// Splits the slice into runs of neighbours that belong together.
    fileprivate func runs(_ belong: (Int, Int) -> Bool) -> [ArraySlice<Int>] {
        var runs: [ArraySlice<Int>] = []
        var start = startIndex
        for index in indices where index + 1 == endIndex || !belong(self[index], self[index + 1]) {
            runs.append(self[start...index])
            start = index + 1
        }
        return runs
    }
}
