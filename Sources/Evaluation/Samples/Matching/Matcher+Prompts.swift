// Finds prompts inside file names, among the text that a generator adds: `i2v-14B_1280*720_a_red_ball_20260301_100512`.
//
// That name matches the prompt "A red ball". Names and prompts are compared without case, spaces and punctuation, and a name may
// hold only the beginning of a long prompt. Names are indices into `items`; the *holders* of a text are the entries of the prompt
// list that have it.
extension Matcher {
    /// A prompt without its spaces and punctuation, which generators replace or drop.
    private struct Text {
        var letters: [UInt8]
        /// The names with this prompt.
        var holders: [Int]
    }

    /// Shortest beginning of a prompt that counts, in bytes. Some scripts keep only 20 characters, spaces included.
    private static let shortestBeginning = 12
    private static let shortestPrompt = 3

    /// The prompts that were found in names.
    private struct Contained {
        var columns: Columns
        var pairs: [Pair] = []
        /// The first name that fits several prompts.
        var ambiguity: SampleMatching.Failure?
    }

    /// Looks for prompts inside names, unless the names themselves have been matched. A name that fits several prompts gets none.
    ///
    /// - Throws: `SampleMatching.Failure.ambiguous` if that is so for all names.
    func addPromptsInNames(to found: inout Found) throws(SampleMatching.Failure) {
        guard use == .prompts || use == .import, found.rule == nil || found.rule == .prompt,
            !isComplete(found.partners), let contained = promptsInNames()
        else { return }
        if found.rule == nil, contained.pairs.isEmpty, let ambiguity = contained.ambiguity { throw ambiguity }
        guard Set(contained.pairs).isStrictSuperset(of: found.pairs) else { return }
        found.rule = .prompt
        found.columns = contained.columns
        found.pairs = contained.pairs
        found.partners = Partners(contained.pairs, items, lists: lists.count)
    }

    /// Gives each name the longest prompt that it contains, whole or cut off. Applies to two lists of which one has prompts.
    ///
    /// - Returns: nil if too few names contain a prompt.
    private func promptsInNames() -> Contained? {
        let withPrompts = lists.filter { $0.contains(where: hasPrompt) }
        guard lists.count == 2, withPrompts.count == 1,
            let names = lists.first(where: { $0 != withPrompts[0] })
        else { return nil }
        let texts = Dictionary(
            grouping: withPrompts[0].filter { hasPrompt($0) && !repeatedLines.contains($0) }
        ) {
            letters(items[$0].prompt)
        }.map { Text(letters: $0, holders: $1) }.sorted { $0.letters.lexicographicallyPrecedes($1.letters) }
        let common = commonWords(of: names)
        var found = Contained(columns: Columns(count: items.count))
        var fitting = 0
        for name in names {
            let holders = longest(of: texts, in: items[name].words, common: common).flatMap(\.holders)
            guard let holder = holders.first else { continue }
            fitting += 1
            guard holders.count == 1 else {
                found.ambiguity =
                    found.ambiguity ?? .ambiguous(items[name].name.text, holders.map { items[$0].name.text })
                continue
            }
            found.columns.keys[name] = Int32(holder)
            found.columns.keys[holder] = Int32(holder)
            found.columns.seeds[name] = items[name].read(plain: false).seed ?? -1
            found.pairs.append(Pair(one: min(name, holder), other: max(name, holder)))
        }
        return 2 * fitting > min(names.count, texts.count) ? found : nil
    }

    private func letters(_ words: [Word]) -> [UInt8] { words.flatMap { vocabulary.text($0).utf8 } }

    /// The words that most names have, such as `seed` or the name of the model.
    private func commonWords(of names: Range<Int>) -> Set<Word> {
        var counts: [Word: Int] = [:]
        for name in names { for word in Set(items[name].words) { counts[word, default: 0] += 1 } }
        return Set(counts.filter { $1 > 1 && 2 * $1 > names.count }.keys)
    }

    /// The prompts that fit the longest run of words. The run has to lie between numbers or common words. Otherwise, `a ball
    /// rolls to the right` would count as the beginning of `a ball rolls to the left`.
    ///
    /// - Parameter texts: sorted by their letters.
    private func longest(of texts: [Text], in words: [Word], common: Set<Word>) -> ArraySlice<Text> {
        func isNumber(_ index: Int) -> Bool {
            words.indices.contains(index) && Vocabulary.isNumber(words[index])
        }
        func isBorder(_ index: Int) -> Bool {
            guard words.indices.contains(index), !isNumber(index), !common.contains(words[index]) else {
                return true
            }
            let text = vocabulary.text(words[index])
            let isInHash = text.allSatisfy(\.isHexDigit) && (isNumber(index - 1) || isNumber(index + 1))
            return text == "seed" || isInHash
        }
        var best = texts[..<0]
        var bestLength = 0
        for start in words.indices {
            var run: [UInt8] = []
            var candidates = texts[...]
            for end in words.indices[start...] {
                run += vocabulary.text(words[end]).utf8
                candidates = Self.beginning(with: run, among: candidates)
                guard let first = candidates.first else { break }
                guard run.count > bestLength, isBorder(end + 1) else { continue }
                let isWhole = first.letters.count == run.count
                let isLong = run.count >= Self.shortestBeginning
                // A whole, long prompt may follow anything, such as the name of the input image.
                let mayFollowAnything = isWhole && isLong
                let isLongEnough = isLong || isWhole && run.count >= Self.shortestPrompt
                guard mayFollowAnything || isBorder(start - 1) && isLongEnough else { continue }
                best = isWhole ? candidates.prefix(1) : candidates.prefix(Self.mostTexts)
                bestLength = run.count
            }
        }
        return best
    }

    /// Binary search for the texts that begin with some letters.
    private static func beginning(with run: [UInt8], among texts: ArraySlice<Text>) -> ArraySlice<Text> {
        func first(where isLate: (Text) -> Bool) -> Int {
            var low = texts.startIndex
            var high = texts.endIndex
            while low < high {
                let middle = (low + high) / 2
                if isLate(texts[middle]) { high = middle } else { low = middle + 1 }
            }
            return low
        }
        let start = first { !$0.letters.lexicographicallyPrecedes(run) }
        let end = first { run.lexicographicallyPrecedes($0.letters.prefix(run.count)) }
        return texts[start..<end]
    }
}

// Gives one line of prompts to all seeds of a sample: `sample_0000_0` and `sample_0000_1` both get the first line.
extension Matcher {
    /// Returns keys that pair samples with lines, or nil unless every video has a seed and there are as many samples as lines.
    ///
    /// - Parameter isAsked: whether the user asked for the order. Otherwise the samples have to be numbered.
    func linesForSeeds(isAsked: Bool) -> Columns? {
        guard use == .prompts, lists.count == 2, items[lists[1]].allSatisfy({ $0.name.path == nil }),
            let seeded = seededNames()
        else { return nil }
        func sample(_ name: Int) -> [Word] { items[name].folderWords.flatMap(\.self) + seeded[name].words }
        let samples = lists[0].grouped(by: sample)
        let series = Set(samples.map { Series.reading(sample($0[0]))?.series })
        guard samples.count == lists[1].count, isAsked || series.count == 1 && !series.contains(nil) else {
            return nil
        }
        // A plain number is a seed only if the samples share it.
        let seeds = Set(seeded.map(\.seed))
        guard
            items[lists[0]].allSatisfy(\.hasCertainSeed)
                || 4 * lists[0].count >= 3 * samples.count * seeds.count
        else { return nil }
        var vocabulary = vocabulary
        let names = samples.map { sample($0[0]).map(self.vocabulary.text).joined(separator: " ") }
        var columns = Columns(count: items.count)
        for (line, index) in vocabulary.naturalOrder(of: names).enumerated() {
            columns.keys[lists[1].lowerBound + line] = Int32(line)
            for name in samples[index] {
                columns.keys[name] = Int32(line)
                columns.seeds[name] = seeded[name].seed
            }
        }
        return columns
    }

    private struct SeededWords {
        var words: [Word]
        var seed: Word
    }

    /// The names of the first list, split into sample and seed; nil unless all have a seed. It may stand before words that all
    /// names end with, as in `3-1_regular`.
    private func seededNames() -> [SeededWords]? {
        let names = items[lists[0]]
        let seeded = names.compactMap { name in name.seed.map { SeededWords(words: name.bare, seed: $0) } }
        if seeded.count == names.count { return seeded }
        let suffix = Array(names[0].words.reversed().prefix { !Vocabulary.isNumber($0) }.reversed())
        let suffixed = names.compactMap { name -> SeededWords? in
            let stem = name.words.dropLast(suffix.count)
            guard name.words.suffix(suffix.count).elementsEqual(suffix), stem.count > 1, let seed = stem.last,
                Vocabulary.isNumber(seed)
            else { return nil }
            return SeededWords(words: Array(stem.dropLast()), seed: seed)
        }
        return !suffix.isEmpty && suffixed.count == names.count ? suffixed : nil
    }
}
