// Finds prompts inside file names, among the text that a generator adds: `i2v-14B_1280*720_a_red_ball_20260301_100512`.
//
// That name matches the prompt "A red ball". Names and prompts are compared without case, spaces and punctuation, and a name may
// hold only the beginning of a long prompt.
//
// Two lists are matched: the file names, and the *entries* of a list of prompts. Both are given as indices into `items`. The
// result is a `Columns`, in which a name and its entry have the same key. `Found` is the best match so far.
extension Matcher {
    /// A prompt without its spaces and punctuation, which generators replace or drop.
    private struct Text {
        var letters: [UInt8]
        /// The entries that have this prompt.
        var entries: [Int]
    }

    /// Shortest beginning of a prompt that counts, in bytes. Some scripts keep only 20 characters, spaces included.
    private static let shortestBeginning = 12
    /// Shortest whole prompt that counts, in bytes.
    private static let shortestPrompt = 3

    /// The prompts that were found in names.
    private struct Contained {
        var columns: Columns
        var pairs: [Pair] = []
        /// The first name that fits several prompts.
        var ambiguity: SampleMatching.Failure?
    }

    /// Replaces the match so far with that of prompts inside names, if this keeps all its pairs and adds more. A name that fits
    /// several prompts gets none.
    ///
    /// - Throws: `SampleMatching.Failure.ambiguous` if nothing has been matched, and every name with a prompt fits several.
    func addPromptsInNames(to found: inout Found) throws(SampleMatching.Failure) {
        let isMatchedByOtherRule = found.rule != nil && found.rule != .prompt
        guard use == .prompts || use == .import, !isMatchedByOtherRule, !isComplete(found.partners),
            let contained = promptsInNames()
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
        let listsWithPrompts = lists.filter { $0.contains(where: hasPrompt) }
        guard lists.count == 2, listsWithPrompts.count == 1, let promptList = listsWithPrompts.first,
            let names = lists.first(where: { $0 != promptList })
        else { return nil }
        let entries = promptList.filter { hasPrompt($0) && !repeatedLines.contains($0) }
        let texts = Dictionary(grouping: entries) { letters(items[$0].prompt) }
            .map { letters, entries in Text(letters: letters, entries: entries) }
            .sorted { $0.letters.lexicographicallyPrecedes($1.letters) }
        let common = commonWords(of: names)

        var contained = Contained(columns: Columns(count: items.count))
        var namesWithPrompt = 0
        for name in names {
            let fitting = longest(of: texts, in: items[name].words, common: common).flatMap(\.entries)
            guard let entry = fitting.first else { continue }
            namesWithPrompt += 1
            guard fitting.count == 1 else {
                contained.ambiguity =
                    contained.ambiguity
                    ?? .ambiguous(items[name].name.text, fitting.map { items[$0].name.text })
                continue
            }
            // The index of the entry serves as the key of both.
            contained.columns.keys[name] = Int32(entry)
            contained.columns.keys[entry] = Int32(entry)
            contained.columns.seeds[name] = items[name].read(finalNumberIsSeed: false).seed ?? Columns.absent
            contained.pairs.append(Pair(one: min(name, entry), other: max(name, entry)))
        }
        // A few names may contain a prompt by chance, so more than half of the possible pairs must be found.
        let possiblePairs = min(names.count, texts.count)
        return 2 * namesWithPrompt > possiblePairs ? contained : nil
    }

    private func letters(_ words: [Word]) -> [UInt8] { words.flatMap { vocabulary.text($0).utf8 } }

    /// The words that most names have, such as `seed` or the name of the model.
    private func commonWords(of names: Range<Int>) -> Set<Word> {
        var counts: [Word: Int] = [:]
        for name in names { for word in Set(items[name].words) { counts[word, default: 0] += 1 } }
        return Set(counts.filter { _, count in count > 1 && 2 * count > names.count }.keys)
    }

    /// Returns the prompts that begin with the longest possible run of a name's words.
    ///
    /// The run has to lie between *borders*: the ends of the name, or words that a generator has added. Otherwise, the name
    /// `a_ball_rolls_to_the_right` would fit the prompt "a ball rolls to the left" through its first five words.
    ///
    /// - Parameter texts: sorted by their letters.
    private func longest(of texts: [Text], in words: [Word], common: Set<Word>) -> ArraySlice<Text> {
        func isNumber(_ index: Int) -> Bool {
            words.indices.contains(index) && Vocabulary.isNumber(words[index])
        }
        /// Whether an index is outside the name, or that of a number, a common word, `seed`, or the letters in a hash.
        func isBorder(_ index: Int) -> Bool {
            guard words.indices.contains(index), !isNumber(index), !common.contains(words[index]) else {
                return true
            }
            let text = vocabulary.text(words[index])
            let isInHash = text.allSatisfy(\.isHexDigit) && (isNumber(index - 1) || isNumber(index + 1))
            return text == "seed" || isInHash
        }
        var best: ArraySlice<Text> = []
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
                // A whole prompt is sorted before the longer ones that begin with it, and wins over them.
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
