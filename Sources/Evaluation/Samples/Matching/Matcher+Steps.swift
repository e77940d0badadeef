// The main loop of the matcher, which pairs file names of several lists, such as videos and input images.
//
// Each rule turns a name into a key, and names with equal keys are paired. The rule `.name` pairs `cat.mp4` with `cat.png`; the
// later rule `.wordsAndSeed` also pairs `Dog_seed3.mp4` with `dog.png`. A *step* is one rule at one *depth*, the number of
// enclosing folders that are part of the key. A step replaces the match so far only if it keeps all its pairs and adds more.
//
// `Columns` holds the key and the seed of every name. A *series* is a set of names that differ in their last number. `plain` says
// whether a final number without the word "seed", as in `cat_3`, is read as a seed.

extension SampleMatching.Rule {
    /// The rules that are tried one after another. One attempt with a rule is called a step.
    fileprivate static let steps: [Self] = [
        .content, .name, .words, .wordsAndSeed, .wordsAnySeed, .prompt, .series, .affix, .affixAnySeed,
        .number,
    ]

    fileprivate var comparesSeeds: Bool { [.wordsAndSeed, .prompt, .series, .affix].contains(self) }
    fileprivate var ignoresSeeds: Bool { self == .wordsAnySeed || self == .affixAnySeed }
    /// Whether the rule is so loose that it counts only if it matches most names.
    fileprivate var isWeak: Bool { [.series, .affix, .affixAnySeed, .number].contains(self) }
}

extension Matcher {
    /// The state of the matching after the last accepted step.
    struct Found {
        var rule: SampleMatching.Rule?
        var columns: Columns
        var pairs: [Pair] = []
        /// Whether bare numbers at the end of names are seeds, for each list.
        var plain: [Bool]
        /// Whether some pair is in folders of the same name. If so, no later pair may be in folders of different names.
        var matchesWithinFolders = false
        var partners: Partners
        /// The steps that were ambiguous, each with the truncated names that are the beginning of several prompts.
        var ambiguousSteps: [(columns: Columns, truncatedNames: [(name: Int, texts: [Int])])] = []
    }

    /// Records in which other lists each name has a partner.
    struct Partners {
        private let lists: Int
        private var found: [Bool]

        init(_ pairs: [Pair], _ items: [Item], lists: Int) {
            self.lists = lists
            found = [Bool](repeating: false, count: items.count * lists)
            for pair in pairs {
                found[pair.one * lists + items[pair.other].list] = true
                found[pair.other * lists + items[pair.one].list] = true
            }
        }

        func has(_ name: Int, in list: Int) -> Bool { found[name * lists + list] }
        func has(_ name: Int) -> Bool { found[(name * lists)..<((name + 1) * lists)].contains(true) }
    }

    var nothingFound: Found {
        Found(
            columns: Columns(count: items.count), plain: lists.map { _ in false },
            partners: Partners([], items, lists: lists.count))
    }

    /// Tries the rules from exact to loose, each with and without the names' folders.
    ///
    /// - Parameter areWeakAllowed: whether names may match by a number or a part alone.
    mutating func steps(areWeakAllowed: Bool = true) -> Found {
        var found = nothingFound
        let deepest = items.lazy.map(\.folders.count).max() ?? 0
        let depthsOfWords = (0...deepest).filter(mayShareWords)
        for rule in SampleMatching.Rule.steps {
            let isInapplicable = rule == .content && use != .joined || rule.ignoresSeeds && use.isStrict
            let isTooLoose = rule == .number && found.rule != nil || rule.isWeak && !areWeakAllowed
            if isInapplicable || isTooLoose { continue }
            let depths =
                switch rule {
                case .content, .prompt: [0]
                case .name: Array(0...deepest)
                default: depthsOfWords
                }
            for depth in depths.reversed() where !isComplete(found.partners) { attempt(rule, depth, &found) }
        }
        return found
    }

    /// Whether names of different lists may begin with the same word when so many of their folders are put in front of them.
    /// Most depths of a long path cannot match anything, and this finds them in a fraction of the time that the steps take.
    private func mayShareWords(atDepth depth: Int) -> Bool {
        guard depth > 0 else { return true }
        var earlierBeginnings: Set<Word> = []
        var listsWithPlainNames = 0
        for list in lists {
            var beginnings: Set<Word> = []
            var hasPlainNames = false
            for index in list {
                if let word = items[index].folderWords.suffix(depth).first(where: { !$0.isEmpty })?.first {
                    beginnings.insert(word)
                } else {
                    // A step may drop the first words of a name.
                    beginnings.formUnion(items[index].words + items[index].bare)
                    hasPlainNames = true
                }
            }
            if hasPlainNames { listsWithPlainNames += 1 }
            if listsWithPlainNames > 1 || !beginnings.isDisjoint(with: earlierBeginnings) { return true }
            earlierBeginnings.formUnion(beginnings)
        }
        return false
    }

    /// Whether no pair can be added.
    func isComplete(_ partners: Partners) -> Bool {
        lists.indices.allSatisfy { one in
            lists.indices.dropFirst(one + 1).allSatisfy { other in
                lists[one].allSatisfy { partners.has($0, in: other) }
                    || lists[other].allSatisfy { partners.has($0, in: one) }
            }
        }
    }

    /// Tries one rule with `depth` folders in front of the names, and updates `found` if the result is acceptable.
    private mutating func attempt(_ rule: SampleMatching.Rule, _ depth: Int, _ found: inout Found) {
        var (columns, plain, keys) = columns(rule, depth: depth)
        let truncatedNames = rule == .prompt ? matchTruncatedPrompts(&columns, keys) : []
        let pairs = truncatedNames.isEmpty ? columns.pairs(items, shares: use.sharesFiles) : nil
        if pairs == nil, !rule.isWeak, !rule.ignoresSeeds {
            found.ambiguousSteps.append((columns, truncatedNames))
        }
        // The step must keep all earlier pairs, and may add only pairs of names that had no partner in each other's list.
        guard let pairs, pairs.count > found.pairs.count,
            found.pairs.allSatisfy({ columns.fit($0.one, $0.other) }),
            !pairs.contains(where: { pair in
                !found.columns.fit(pair.one, pair.other)
                    && (found.partners.has(pair.one, in: items[pair.other].list)
                        || found.partners.has(pair.other, in: items[pair.one].list))
            })
        else { return }
        let isPrompt = rule == .prompt
        let crossesFolders = pairs.contains { pair in
            shareFolder(pair.one, pair.other) == false
                && !(isPrompt && (hasPrompt(pair.one) || hasPrompt(pair.other)))
        }
        let partners = Partners(pairs, items, lists: lists.count)
        let fewestMatchedInList = lists.map { list in list.count { partners.has($0) } }.min() ?? 0
        let matchesMostOfShortestList = 2 * fewestMatchedInList > lists.map(\.count).min() ?? 0
        // The pairs must stay within their folders and must not contradict prompts. A weak rule must also match most names of the
        // shortest list, and pass its own check.
        guard !found.matchesWithinFolders || !crossesFolders,
            rule == .content || promptsAgree(pairs, mayDiffer: rule == .name || rule == .words),
            !rule.isWeak || matchesMostOfShortestList,
            rule != .series || !mainSeriesConflict(plain),
            rule != .number || lists.contains(where: areSingleWords) || areShortened(pairs)
        else { return }
        found.rule = rule
        found.columns = columns
        found.pairs = pairs
        found.plain = plain
        found.partners = partners
        found.matchesWithinFolders =
            found.matchesWithinFolders || pairs.contains { shareFolder($0.one, $0.other) == true }
    }

    func hasPrompt(_ name: Int) -> Bool { items[name].name.prompt?.isEmpty == false }

    private func areSingleWords(_ list: Range<Int>) -> Bool {
        Series.cores(of: items[list].map { $0.read(finalNumberIsSeed: false).words }).allSatisfy {
            $0.count == 1
        }
    }

    /// Whether one name of each pair is the other without some of its words: `07_left_fox` for `07_test_16fps_left_fox`. Words
    /// that all names of a list have say nothing about a sample, so `07_still_left_fox` fits too.
    private func areShortened(_ pairs: [Pair]) -> Bool {
        let common = lists.map { list -> Set<Word> in
            let names = Set(items[list].map(\.words))
            guard names.count > 1, let first = names.first else { return [] }
            return names.reduce(Set(first)) { $0.intersection($1) }
        }
        func isShortened(_ name: Item, from other: Item) -> Bool {
            Set(name.words).subtracting(common[name.list]).isSubset(of: other.words)
        }
        return pairs.allSatisfy { pair in
            isShortened(items[pair.one], from: items[pair.other])
                || isShortened(items[pair.other], from: items[pair.one])
        }
    }

    /// Whether the main series of one list also occurs in a list that has another main series. With mostly `clip_N` here, and
    /// mostly `take_N` but some `clip_N` there, `clip_3` must not be paired with `take_3`.
    private func mainSeriesConflict(_ plain: [Bool]) -> Bool {
        let names = zip(lists, plain).map { list, plain in
            items[list].map { $0.read(finalNumberIsSeed: plain).words }
        }
        let main = names.map { Series.main(of: $0) }
        let all = names.map { Set($0.compactMap { Series.reading($0)?.series }) }
        return main.contains { one in
            guard let one else { return false }
            return zip(main, all).contains { $0 != one && $1.contains(one) }
        }
    }
}

extension Matcher {
    /// Computes the keys of a step. A list's bare numbers count as seeds if more of its names are then found in other lists.
    ///
    /// - Returns: the keys, whether each list's bare numbers are seeds, and the words of each key.
    func columns(_ rule: SampleMatching.Rule, depth: Int) -> (Columns, plain: [Bool], keys: [[Word]]) {
        var numbers: [[Word]: Int32] = [:]
        var keys: [[Word]] = []
        let severalLists = -1
        /// For each key, the only list that has it, or else `severalLists`.
        var owners: [Int] = []
        func column(_ list: Int, plain: Bool) -> [Int32] {
            zip(lists[list], texts(list, rule, plain: plain)).map { name, text in
                guard !text.isEmpty else { return Columns.absent }
                let key = folders(items[name], rule, depth) + text
                if let known = numbers[key] {
                    if owners[Int(known)] != list { owners[Int(known)] = severalLists }
                    return known
                }
                numbers[key] = Int32(keys.count)
                keys.append(key)
                owners.append(list)
                return Int32(keys.count - 1)
            }
        }
        let base = lists.indices.map { column($0, plain: false) }
        let bare = lists.indices.map { list -> [Int32]? in
            let hasPlain = items[lists[list]].contains { $0.seed != nil && !$0.hasCertainSeed }
            return rule.comparesSeeds && hasPlain ? column(list, plain: true) : nil
        }
        var columns = Columns(count: items.count)
        var plain = lists.map { _ in false }
        for list in lists.indices {
            func countInOtherLists(_ column: [Int32]) -> Int {
                column.count { $0 >= 0 && owners[Int($0)] != list }
            }
            var listKeys = base[list]
            if let bare = bare[list], countInOtherLists(bare) > countInOtherLists(listKeys) {
                (listKeys, plain[list]) = (bare, true)
            }
            for (name, key) in zip(lists[list], listKeys) where key >= 0 {
                columns.keys[name] = key
                columns.seeds[name] = seed(items[name], rule, plain: plain[list])
            }
        }
        return (columns, plain, keys)
    }

    /// Returns the seed that a rule compares. There is none if the rule ignores seeds, or compares the name's prompt or folder.
    private func seed(_ item: Item, _ rule: SampleMatching.Rule, plain: Bool) -> Int32 {
        guard rule.comparesSeeds || rule == .number, rule != .prompt || item.name.prompt?.isEmpty != false,
            !rule.isWeak || !areNamedByFolders[item.list]
        else { return Columns.absent }
        return item.read(finalNumberIsSeed: plain).seed ?? Columns.absent
    }

    private func folders(_ item: Item, _ rule: SampleMatching.Rule, _ depth: Int) -> [Word] {
        guard depth > 0 else { return [] }
        return rule == .name
            ? Array(item.folders.suffix(depth)) : item.folderWords.suffix(depth).flatMap(\.self)
    }

    /// Returns the words that a rule compares for each name of a list. They are empty if the rule does not apply to the name.
    func texts(_ list: Int, _ rule: SampleMatching.Rule, plain: Bool) -> [[Word]] {
        let names = items[lists[list]]
        switch rule {
        case .content: return names.map { $0.content.map { [$0] } ?? [] }
        case .name: return names.map { $0.leaf.map { [$0] } ?? [] }
        case .words: return names.map(\.words)
        case .wordsAndSeed, .wordsAnySeed: return names.map { $0.read(finalNumberIsSeed: plain).words }
        case .prompt:
            return names.map {
                $0.name.prompt?.isEmpty == false ? $0.prompt : $0.read(finalNumberIsSeed: plain).words
            }
        default: break
        }
        let words =
            areNamedByFolders[list]
            ? names.map(\.innerFolder) : names.map { $0.read(finalNumberIsSeed: plain).words }
        guard rule == .series else {
            return rule == .number ? Series.counters(of: words) : Series.cores(of: words)
        }
        guard let main = Series.main(of: words) else { return words.map { _ in [] } }
        return words.map { words in
            guard let (series, number) = Series.reading(words), series == main else { return words }
            // The complement is negative, so this key cannot equal the words of a name outside the series.
            return [~number]
        }
    }

    /// Compares prompts by their letters alone. A long text without an equal gets the key of the one text in another list that
    /// begins with it, because many programs truncate file names.
    ///
    /// - Returns: the names that are the beginning of several texts, with one name for each of those texts.
    private func matchTruncatedPrompts(_ columns: inout Columns, _ keys: [[Word]]) -> [(
        name: Int, texts: [Int]
    )] {
        // A text with fewer characters does not count as truncated.
        let shortest = 30
        let hasPrompts = items.indices.contains(where: hasPrompt)
        var numbers: [[UInt8]: Int32] = [:]
        var texts: [(letters: [UInt8], isLong: Bool)] = []
        // Keys that are equal without their spaces become one text. This is the index in `texts` for each key.
        let merged = keys.map { key -> Int32 in
            let words = key.map { vocabulary.text($0) }
            let length = words.reduce(words.count - 1) { $0 + $1.unicodeScalars.count }
            let isJoined = hasPrompts || length >= shortest
            let letters = Array(words.joined(separator: isJoined ? "" : " ").utf8)
            if let known = numbers[letters] { return known }
            numbers[letters] = Int32(texts.count)
            texts.append((letters, (isJoined ? length - words.count + 1 : length) >= shortest))
            return Int32(texts.count - 1)
        }
        /// For each text, the last name that has it, and the last one in another list than that name; -1 if there is none.
        var holders = [(last: Int, other: Int)](repeating: (-1, -1), count: texts.count)
        for name in items.indices where columns.keys[name] >= 0 {
            columns.keys[name] = merged[Int(columns.keys[name])]
            let text = Int(columns.keys[name])
            if holders[text].last >= 0, items[holders[text].last].list != items[name].list {
                holders[text].other = holders[text].last
            }
            holders[text].last = name
        }
        func holder(_ text: Int, outside list: Int) -> Int? {
            [holders[text].last, holders[text].other].first { $0 >= 0 && items[$0].list != list }
        }
        // In sorted order, the texts that begin with a text directly follow it.
        let sorted = texts.indices.sorted { texts[$0].letters.lexicographicallyPrecedes(texts[$1].letters) }
        let indicesByText = Dictionary(uniqueKeysWithValues: sorted.enumerated().map { ($1, $0) })
        var ambiguousNames: [(name: Int, texts: [Int])] = []
        let oldKeys = columns.keys
        for name in items.indices where oldKeys[name] >= 0 {
            let (text, list) = (Int(oldKeys[name]), items[name].list)
            guard texts[text].isLong, holder(text, outside: list) == nil, let index = indicesByText[text]
            else {
                continue
            }
            let longerTexts = sorted[(index + 1)...].prefix {
                texts[$0].letters.starts(with: texts[text].letters)
            }
            .prefix(Self.mostTexts).filter { holder($0, outside: list) != nil }
            if longerTexts.count == 1 { columns.keys[name] = Int32(longerTexts[0]) }
            if longerTexts.count > 1 {
                ambiguousNames.append((name, longerTexts.compactMap { holder($0, outside: list) }))
            }
        }
        return ambiguousNames
    }

    /// The largest number of texts with the same beginning that are examined.
    static let mostTexts = 1000
}
