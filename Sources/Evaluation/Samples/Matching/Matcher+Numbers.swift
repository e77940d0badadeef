/// The matcher's entry point, and its rules for numbered names: lists that count from different numbers, and matching by
/// position.
///
/// `match` first tries the rules that compare words (`steps`). The rest of this file handles what they cannot:
/// - Shifted numbers: videos `0`…`3` and images `1`…`4` are probably the same four samples, although three numbers are equal.
/// - Different seeds: `cat_seed1` and `cat_seed2` of two models are the same sample, but no pair of videos.
/// - Position: equally long lists of numbered names without a common number are paired in order.
///
/// Names are indices into `items`. `Columns` holds a key and a seed for each name, and names with equal keys are one sample.
/// `Found` is the best match so far.
extension Matcher {
    mutating func match(_ choice: SampleMatching.Choice?) throws(SampleMatching.Failure) -> SampleMatching {
        guard !lists.contains(where: \.isEmpty) else {
            return result(nil, Columns(count: items.count), [])
        }
        var found = choice == .order ? equalNames() : steps()
        if choice == .order {
            if let columns = restInOrder(after: found) { adopt(columns, as: .order, &found) }
        } else {
            try addPromptsInNames(to: &found)
            if choice == nil, let columns = try keysForShiftedNumbers(found) {
                adopt(columns, as: .shift, &found)
            }
            try refuseAmbiguity(found)
        }
        // Two models may share their seeds while a third has others.
        let hasUnmatchedModel =
            use == .models && lists.contains { list in !list.contains { found.partners.has($0) } }
        if hasUnmatchedModel || found.rule == nil && use == .joined, let columns = sameSamples() {
            return result(.samples, columns, [])
        }
        if found.rule == nil,
            let columns = (choice == .order ? nil : countedInOrder())
                ?? linesForSeeds(isAsked: choice == .order)
        {
            adopt(columns, as: .order, &found)
        }
        let unmatchedLists = lists.filter { list in !list.contains { found.partners.has($0) } }
        guard unmatchedLists.isEmpty || use == .beside else { throw .nothing(unmatchedLists.map(example)) }
        if use == .models {
            if found.rule == .name || found.rule == .words {
                found.columns = withSeeds(found) ?? found.columns
            }
            found.columns = separatingUnsharedNumbers(found.columns)
        }
        return result(found.rule, found.columns, found.pairs)
    }

    /// Adopts a match that follows from numbers or positions, unless it is ambiguous or the prompts contradict it.
    private func adopt(_ columns: Columns, as rule: SampleMatching.Rule, _ found: inout Found) {
        guard let pairs = columns.pairs(items, shares: use.sharesFiles), promptsAgree(pairs) else { return }
        found.rule = rule
        found.columns = columns
        found.pairs = pairs
        found.partners = Partners(pairs, items, lists: lists.count)
    }

    private func result(_ rule: SampleMatching.Rule?, _ columns: Columns, _ pairs: [Pair]) -> SampleMatching {
        let partners = Partners(pairs, items, lists: lists.count)
        let first = Int(columns.firstUnusedKey)
        var matches = items.indices.map { name in
            let (key, seed) = (Int(columns.keys[name]), columns.seeds[name])
            return SampleMatching.MatchedSample(
                sample: key < 0 ? first + name : key,
                seed: seed < 0 ? nil : SeededName.number(vocabulary.text(seed)))
        }
        // Unmatched names may share a key, so they get sample numbers of their own.
        for list in lists {
            var taken = Set(list.filter { partners.has($0) }.map { matches[$0] })
            for name in list where !partners.has(name) && !taken.insert(matches[name]).inserted {
                matches[name].sample = first + name
            }
        }
        var matching = SampleMatching(
            rule: rule, matches: lists.map { Array(matches[$0]) },
            left: lists.map { list in
                list.filter { !partners.has($0) && !repeatedLines.contains($0) }.map { $0 - list.lowerBound }
            })
        if lists.count == 2 {
            matching.pairs = pairs.map { ($0.one, $0.other - lists[1].lowerBound) }.sorted(by: <)
        }
        return matching
    }

    private func example(of list: Range<Int>) -> String {
        var vocabulary = vocabulary
        let names = items[list].map(\.name.text)
        return names[vocabulary.naturalOrder(of: names)[0]]
    }

    /// A name that fits several names of another list equally well.
    private struct Ambiguity {
        var name: Int
        var rivals: [Int]
    }

    /// Throws if a step was given up as ambiguous, and no other step has matched the names in question.
    private func refuseAmbiguity(_ found: Found) throws(SampleMatching.Failure) {
        for (columns, truncatedNames) in found.ambiguousSteps {
            let ambiguity =
                firstAmbiguity(ofEqualKeys: columns, found)
                ?? firstAmbiguity(ofTruncated: truncatedNames, found)
            guard let ambiguity else { continue }
            throw .ambiguous(
                items[ambiguity.name].name.text, ambiguity.rivals.sorted().map { items[$0].name.text })
        }
    }

    /// Returns an unmatched name whose key and seed fit several unmatched names of another list, as `cat.mp4` fits `cat.png` and
    /// `cat.jpg`. Of several such names, it returns the first, ordered by the pair of lists and then by position.
    private func firstAmbiguity(ofEqualKeys columns: Columns, _ found: Found) -> Ambiguity? {
        /// The folder that confines a name's partners; empty if they may be anywhere.
        func folder(of name: Int) -> [Word] { found.matchesWithinFolders ? items[name].innerFolder : [] }

        var first: (order: [Int], ambiguity: Ambiguity)?
        for (earlier, later) in columns.groups(items) {
            // Both have one key, and the ambiguous name may be in either.
            for (names, others) in [(earlier, later), (later, earlier)] {
                let ownList = items[names[names.startIndex]].list
                let otherList = items[others[others.startIndex]].list
                let unmatched = others.filter { !found.partners.has($0, in: ownList) }
                guard unmatched.count > 1 else { continue }
                let unmatchedByFolder = Dictionary(grouping: unmatched, by: folder)
                for name in columns.ambiguousNames(names, among: others, items, shares: use.sharesFiles)
                where !found.partners.has(name, in: otherList) {
                    // A name of the later list is ordered directly after the first name of the earlier list that it fits.
                    let firstFitting = others.first { columns.fit(name, $0) } ?? name
                    let order =
                        ownList < otherList
                        ? [ownList, otherList, name] : [otherList, ownList, firstFitting, 1, name]
                    if let first, first.order.lexicographicallyPrecedes(order) { continue }

                    let ownFolder = folder(of: name)
                    let candidates =
                        ownFolder.isEmpty
                        ? unmatched : (unmatchedByFolder[ownFolder] ?? []) + (unmatchedByFolder[[]] ?? [])
                    let rivals = candidates.filter { columns.fit(name, $0) }
                    if rivals.count > 1 { first = (order, Ambiguity(name: name, rivals: rivals)) }
                }
            }
        }
        return first?.ambiguity
    }

    /// Returns the first unmatched name that is the beginning of several unmatched prompts.
    private func firstAmbiguity(ofTruncated names: [(name: Int, texts: [Int])], _ found: Found) -> Ambiguity?
    {
        for (name, texts) in names {
            let rivals = texts.filter { text in
                !found.partners.has(text, in: items[name].list)
                    && !(found.matchesWithinFolders && shareFolder(name, text) == false)
            }
            if rivals.count > 1, !found.partners.has(name, in: items[rivals[0]].list) {
                return Ambiguity(name: name, rivals: rivals)
            }
        }
        return nil
    }
}

/// The names of one list that differ only in their last number, such as `clip_1` and `clip_2`. If names are matched within
/// folders, each folder has a series of its own.
private struct NumberedNames {
    var list: Int
    var series: Series
    /// The first name of each number.
    var names: [Int: Int] = [:]
    var first = Int.max
}

extension Matcher {
    /// Returns keys that count each list from its own first number, so that 0…3 matches 1…4. Returns nil if equal numbers
    /// already mean the same sample.
    ///
    /// - Throws: `SampleMatching.Failure.numbering` where that cannot be told.
    private func keysForShiftedNumbers(_ found: Found) throws(SampleMatching.Failure) -> Columns? {
        struct SeriesKey: Hashable {
            var list: Int
            var series: Series
            var folder: [Word]
        }
        let words = lists.indices.flatMap { list in
            found.rule == .number
                ? texts(list, .number, plain: false)
                : items[lists[list]].map { $0.read(finalNumberIsSeed: found.plain[list]).words }
        }
        // Step 1: sort the names into series, such as `clip_N` of list 0. A series is then known by its index in `allSeries`.
        var seriesIndices: [SeriesKey: Int] = [:]
        var allSeries: [NumberedNames] = []
        let positions = items.indices.map { name -> (series: Int, number: Int)? in
            guard let (series, word) = Series.reading(words[name]), let number = vocabulary.value(word) else {
                return nil
            }
            let list = items[name].list
            let seriesKey = SeriesKey(
                list: list, series: series, folder: found.matchesWithinFolders ? items[name].innerFolder : [])
            let index = seriesIndices[seriesKey] ?? allSeries.count
            if index == allSeries.count {
                seriesIndices[seriesKey] = index
                allSeries.append(NumberedNames(list: list, series: series))
            }
            if allSeries[index].names[number] == nil { allSeries[index].names[number] = name }
            allSeries[index].first = min(allSeries[index].first, number)
            return (index, number)
        }
        let main = lists.enumerated().map { list, names in
            Series.main(of: words[names]).flatMap {
                seriesIndices[SeriesKey(list: list, series: $0, folder: [])]
            }
        }
        // Step 2: find the series that correspond to each other, and among them those that a shift would match better.
        var linkedSeries: Set<Pair> = []
        for pair in found.pairs {
            if let one = positions[pair.one]?.series, let other = positions[pair.other]?.series {
                linkedSeries.insert(Pair(one: one, other: other))
            }
        }
        if found.pairs.isEmpty {
            for (index, one) in main.enumerated() {
                for other in main[(index + 1)...] {
                    if let one, let other { linkedSeries.insert(Pair(one: one, other: other)) }
                }
            }
        }
        let shifts = linkedSeries.sorted { ($0.one, $0.other) < ($1.one, $1.other) }.compactMap { link in
            PossibleShift(allSeries[link.one], allSeries[link.other], hasPairs: !found.pairs.isEmpty).map {
                (link: link, shift: $0)
            }
        }
        guard !shifts.isEmpty else { return nil }
        // Step 3: shift if only the main series are affected and they count the same samples. Otherwise the user must decide.
        let mains = main.compactMap(\.self)
        if !use.isStrict, mains.count == lists.count,
            shifts.allSatisfy({ mains.contains($0.link.one) && mains.contains($0.link.other) }),
            Self.areSame(mains.map { allSeries[$0] })
        {
            var columns = found.columns
            var keys: [Int: Int32] = [:]
            let next = columns.firstUnusedKey
            for (name, position) in positions.enumerated() {
                guard let position, position.series == main[items[name].list] else { continue }
                let index = position.number - allSeries[position.series].first
                if keys[index] == nil { keys[index] = next + Int32(keys.count) }
                columns.keys[name] = keys[index] ?? Columns.absent
                columns.seeds[name] =
                    items[name].read(finalNumberIsSeed: found.plain[items[name].list]).seed ?? Columns.absent
            }
            if columns.pairs(items, shares: use.sharesFiles) != nil { return columns }
        }
        if let example = shifts.lazy.compactMap(\.shift.example).first {
            throw .numbering(
                items[example.name].name.text, same: items[example.sameNumber].name.text,
                neighbour: items[example.samePosition].name.text)
        }
        return nil
    }

    /// Whether all count the same samples, or one of them holds those of all others.
    private static func areSame(_ counts: [NumberedNames]) -> Bool {
        let numbers = counts.map { count in Set(count.names.keys.map { $0 - count.first }) }
        guard !numbers.allSatisfy({ $0 == numbers[0] }) else { return true }
        let all = numbers.reduce(into: Set()) { $0.formUnion($1) }
        return counts.allSatisfy { $0.first == 0 || $0.first == 1 } && numbers.contains(all)
    }

    /// Two series in which more names match after shifting the numbers than without, such as 0…3 and 1…4.
    private struct PossibleShift {
        /// A name, the other list's name with the same number, and the one at the same position. It is nil if no numbers are
        /// equal.
        var example: (name: Int, sameNumber: Int, samePosition: Int)?

        /// Returns nil if nothing suggests a shift.
        init?(_ one: NumberedNames, _ other: NumberedNames, hasPairs: Bool) {
            let distance = other.first - one.first
            let (few, many, offset) =
                one.names.count <= other.names.count ? (one, other, distance) : (other, one, -distance)
            let equal = few.names.keys.filter { many.names[$0] != nil }
            if one.series == other.series, areParts(one.names.keys, other.names.keys) { return nil }
            let matchesAfterShift = few.names.keys.count { many.names[$0 + offset] != nil }
            guard matchesAfterShift > max(1, equal.count),
                Set([one.first, other.first]) == [0, 1] || !hasPairs && equal.isEmpty
            else { return nil }
            guard let number = equal.min(), let name = one.names[number], let same = other.names[number]
            else { return }
            example = (name, same, other.names[number + distance] ?? one.names[number - distance] ?? same)
        }
    }
}

/// Whether the numbers of two lists are parts of one numbering, as the processes of a cluster write them: they interleave, and
/// none is in both. Time stamps may interleave too, but are far apart.
private func areParts(_ one: some Collection<Int>, _ other: some Collection<Int>) -> Bool {
    guard let first = one.min(), let last = one.max(), let start = other.min(), let end = other.max() else {
        return false
    }
    let largestMeanGap = 16
    return first < end && start < last && Set(one).isDisjoint(with: other)
        && max(last, end) - min(first, start) < largestMeanGap * (one.count + other.count)
}

extension Matcher {
    /// Returns keys for lists that have the same samples with different seeds, or nil unless some sample has a certain seed in
    /// every list.
    private func sameSamples() -> Columns? {
        var columns = Columns(count: items.count)
        var keys: [[Word]: Int32] = [:]
        for (name, item) in items.enumerated() {
            let words = item.read(finalNumberIsSeed: false).words
            if keys[words] == nil { keys[words] = Int32(keys.count) }
            columns.keys[name] = keys[words] ?? Columns.absent
            columns.seeds[name] = item.read(finalNumberIsSeed: false).seed ?? Columns.absent
        }
        let samples = lists.map { list in
            Set(list.filter { items[$0].hasCertainSeed }.map { columns.keys[$0] })
        }
        return samples.dropFirst().reduce(samples[0]) { $0.intersection($1) }.isEmpty ? nil : columns
    }

    /// Splits names that were matched as a whole into sample and certain seed. Returns nil if that would change a pair.
    private mutating func withSeeds(_ found: Found) -> Columns? {
        guard items.contains(where: \.hasCertainSeed) else { return nil }
        for depth in (0...(items.lazy.map(\.folders.count).max() ?? 0)).reversed() {
            let (columns, plain, _) = columns(.wordsAndSeed, depth: depth)
            guard let pairs = columns.pairs(items, shares: false), !plain.contains(true),
                pairs.count == found.pairs.count,
                pairs.allSatisfy({ found.columns.fit($0.one, $0.other) })
            else { continue }
            return columns
        }
        return nil
    }

    /// Takes final numbers back as part of the sample's name where reading them as seeds would give wrong pairs.
    ///
    /// If one model has `cat_1` and another `cat_1` and `cat_2`, the single video would be paired with both. So `cat_1` and
    /// `cat_2` become two samples. This is not done for a model that has only one video for at least half of its samples.
    private func separatingUnsharedNumbers(_ columns: Columns) -> Columns {
        // For each key and list, the number of videos whose final number was read as a seed.
        var counts: [Int32: [Int: Int]] = [:]
        for (name, key) in columns.keys.enumerated()
        where columns.seeds[name] >= 0 && !items[name].hasCertainSeed {
            counts[key, default: [:]][items[name].list, default: 0] += 1
        }
        var keysWithOneVideo: [Int: [Int32]] = [:]
        for (key, countsOfKey) in counts where countsOfKey.values.contains(where: { $0 > 1 }) {
            for (list, count) in countsOfKey where count == 1 {
                keysWithOneVideo[list, default: []].append(key)
            }
        }
        let exceptions = keysWithOneVideo.filter { list, keys in
            let samplesOfList = counts.values.count { $0[list] != nil }
            return 2 * keys.count < samplesOfList
        }
        let split = Set(exceptions.values.joined())
        guard !split.isEmpty else { return columns }
        var columns = columns
        var keys: [Int64: Int32] = [:]
        let next = columns.firstUnusedKey
        for (name, key) in columns.keys.enumerated() where split.contains(key) && columns.seeds[name] >= 0 {
            // The old key and the seed, packed into one number, identify the new sample.
            let video = Int64(key) << 32 | Int64(columns.seeds[name])
            let number = keys[video] ?? next + Int32(keys.count)
            keys[video] = number
            columns.keys[name] = number
            columns.seeds[name] = Columns.absent
        }
        return columns
    }

    /// Returns keys that match numbered names by position, or nil unless all lists are equally long.
    private func countedInOrder() -> Columns? {
        guard Set(lists.map(\.count)).count == 1 else { return nil }
        let hasLines = items.contains { $0.name.path == nil }
        let counted = hasLines ? lists.lazy.compactMap(counted).first : nil
        guard counted != nil || (use == .models || use == .prompts && hasLines) && areSeparateSeries()
        else { return nil }
        var (columns, vocabulary) = (Columns(count: items.count), vocabulary)
        for list in lists {
            let names = items[list].map(\.name.text)
            let isOrdered = items[list.lowerBound].name.path == nil
            let order =
                isOrdered ? Array(names.indices) : counted ?? vocabulary.naturalOrder(of: names)
            for (index, name) in order.enumerated() { columns.keys[list.lowerBound + name] = Int32(index) }
        }
        return columns
    }

    /// Returns the indices, in counting order, of titles that are numbered from 0 or 1 without a gap, such as `0_a fox` and
    /// `1_a cat`. Returns nil for other names.
    private func counted(_ list: Range<Int>) -> [Int]? {
        guard items[list].allSatisfy({ $0.words.count > 1 }) else { return nil }
        let numbers = Series.counters(of: items[list].map(\.words)).map { $0.first.flatMap(vocabulary.value) }
        // A name without a number is sorted to the front, where it fails the test of the start.
        let indices = numbers.indices.sorted { numbers[$0] ?? -1 < numbers[$1] ?? -1 }
        guard let start = indices.first.flatMap({ numbers[$0] }), start == 0 || start == 1 else { return nil }
        let hasNoGap = indices.enumerated().allSatisfy { rank, index in numbers[index] == start + rank }
        return hasNoGap ? indices : nil
    }

    /// Whether every list is one series, and no number is in two of them or between those of another.
    private func areSeparateSeries() -> Bool {
        var known: Set<Word> = []
        var counts: [(series: Series, numbers: [Int])] = []
        for list in lists where list.count > 1 && items[list.lowerBound].name.path != nil {
            let names = items[list].map { Series.reading($0.words) }
            guard let first = names[0], names.allSatisfy({ $0?.series == first.series }) else { return false }
            let numbers = Set(names.compactMap { $0?.number })
            let values = numbers.compactMap(vocabulary.value)
            guard known.isDisjoint(with: numbers),
                !counts.contains(where: { $0.series == first.series && areParts($0.numbers, values) })
            else { return false }
            known.formUnion(numbers)
            counts.append((first.series, values))
        }
        return true
    }
}
