// Gives one line of a list of prompts to all seeds of a sample: `sample_0000_0` and `sample_0000_1` both get the first line.
//
// Two lists are matched: the videos and the lines. Both are ranges of indices into `items`. The result is a `Columns`, in which
// a video and its line have the same key.
extension Matcher {
    /// Returns keys that pair samples with lines, or nil unless every video has a seed and there are as many samples as lines.
    ///
    /// - Parameter isAsked: whether the user asked to match by order. Otherwise the samples have to be numbered.
    func linesForSeeds(isAsked: Bool) -> Columns? {
        guard use == .prompts, lists.count == 2 else { return nil }
        let videos = lists[0]
        let lines = lists[1]
        guard items[lines].allSatisfy({ $0.name.path == nil }), let seeded = seededNames(of: videos) else {
            return nil
        }
        /// The words of a video's folders and name, without the seed.
        func sample(_ video: Int) -> [Word] { items[video].folderWords.flatMap(\.self) + seeded[video].words }
        // The videos of each sample.
        let samples = videos.grouped(by: sample)
        let series = Set(samples.map { Series.reading(sample($0[0]))?.series })
        let differOnlyInNumber = series.count == 1 && !series.contains(nil)
        guard samples.count == lines.count, isAsked || differOnlyInNumber else { return nil }

        // A number without the word "seed" is one only if the samples share it: at least three quarters of all combinations of
        // sample and number must exist.
        let combinations = samples.count * Set(seeded.map(\.seed)).count
        let areNumbersShared = 4 * videos.count >= 3 * combinations
        guard items[videos].allSatisfy(\.hasCertainSeed) || areNumbersShared else { return nil }

        var vocabulary = vocabulary
        let names = samples.map { sample($0[0]).map(self.vocabulary.text).joined(separator: " ") }
        var columns = Columns(count: items.count)
        for (line, index) in vocabulary.naturalOrder(of: names).enumerated() {
            columns.keys[lines.lowerBound + line] = Int32(line)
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

    /// Splits the names of the videos into sample and seed, or returns nil unless all have a seed. The seed may stand before
    /// words that all names end with, as the 1 in `3-1_regular`.
    private func seededNames(of videos: Range<Int>) -> [SeededWords]? {
        let names = items[videos]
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
