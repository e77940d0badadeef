import Foundation

/// The algorithm behind `SampleMatching`. It holds the names of all lists in one array, split into the parts that the rules
/// compare.
///
/// A name is identified by its index in `items`, and each list is a range of indices. `match(_:)` is the entry point.
///
/// A list is, for example, the videos of one model or the images of a folder. Each name is parsed once into an `Item`:
/// `pets/Cat_seed07.mp4` has the folder `pets`, the words `cat seed 7`, the bare words `cat` and the seed 7. Words are stored as
/// integers. A rule then derives a key from each item, and names of different lists with equal keys form a `Pair`.
struct Matcher {
    typealias Word = Vocabulary.Word

    struct Item {
        var list: Int
        var name: SampleMatching.Name
        var folders: [Int32] = []
        var folderWords: [[Word]] = []
        /// The vocabulary's number for the name as it is written, or nil if there is no name.
        var leaf: Int32?
        var words: [Word] = []
        // The words without the seed, or without a final number that may be one.
        var bare: [Word] = []
        /// The text of `bare`.
        var stem = ""
        var seed: Int32?
        // Whether the name says that its number is a seed, as `cat_seed7` does and `cat_7` does not.
        var hasCertainSeed = false
        var prompt: [Word] = []
        var content: Int32?
        /// Whether its name says that it is an input image.
        var isInput = false

        var innerFolder: [Word] { folderWords.last ?? [] }

        /// Returns the name's words and seed. `cat_seed3` always has a seed, and `cat_3` only if `finalNumberIsSeed`.
        func read(finalNumberIsSeed: Bool) -> (words: [Word], seed: Int32?) {
            hasCertainSeed || finalNumberIsSeed ? (bare, seed) : (words, nil)
        }
    }

    var vocabulary = Vocabulary()
    private(set) var items: [Item] = []
    let lists: [Range<Int>]
    let use: SampleMatching.Use
    private let prompts: [Set<[Word]>]
    /// Whether all files of a list have one name: `001/video.mp4`, `002/video.mp4`.
    let areNamedByFolders: [Bool]
    /// Lines of a prompt list that repeat an earlier line. They count only where lines are matched by position.
    let repeatedLines: Set<Int>

    init(_ names: [[SampleMatching.Name]], _ use: SampleMatching.Use) {
        self.use = use
        var lists: [Range<Int>] = []
        var items: [Item] = []
        var vocabulary = Vocabulary()
        let paths = GeneratedName.withoutHashes(names.map { $0.map(\.path) })
        // A table may call a sample `seed_03`.
        let listed = use == .prompts ? (names.last ?? []).compactMap(\.path).filter(SeededName.isSeed) : []
        let sampleNames = Set(listed.map { FileName($0).leaf })
        for (list, names) in names.enumerated() {
            lists.append(items.count..<items.count + names.count)
            items += zip(names, paths[list]).map { name, path in
                let file = path.map {
                    FileName($0, isPicture: use == .images || use == .beside, sampleNames: sampleNames)
                }
                return Self.item(name, file, list, &vocabulary)
            }
        }
        Self.keepTellingCase(of: &items, &vocabulary)
        // List 1 has the pictures that lie among the videos. If some are named as inputs, the others are ignored.
        if use == .beside, items.contains(where: { $0.list == 1 && $0.isInput }) {
            for index in lists[1] where !items[index].isInput {
                items[index] = Item(list: 1, name: items[index].name)
            }
        }
        var seen: Set<String> = []
        let lines = use == .prompts ? lists[lists.count - 1].filter { items[$0].name.path == nil } : []
        let repeated = lines.filter { !seen.insert(items[$0].name.text).inserted }
        for index in repeated { items[index].prompt = [] }
        repeatedLines = Set(repeated)
        prompts = lists.map { list in Set(items[list].lazy.map(\.prompt).filter { !$0.isEmpty }) }
        areNamedByFolders = lists.map { list in
            list.count > 1 && items[list].allSatisfy { $0.leaf == items[list.lowerBound].leaf }
        }
        self.items = items
        self.lists = lists
        self.vocabulary = vocabulary
    }

    /// - Parameter file: the path to compare instead of `name.path`.
    private static func item(
        _ name: SampleMatching.Name, _ file: FileName?, _ list: Int, _ vocabulary: inout Vocabulary
    ) -> Item {
        var item = Item(list: list, name: name)
        item.prompt = name.prompt.map { vocabulary.words($0) } ?? []
        item.content = name.content.map { vocabulary.exact($0) }
        guard let file else { return item }
        item.isInput = file.isInput
        let seeded = SeededName(file.stem)
        item.folders = file.folders.map { vocabulary.exact($0) }
        item.folderWords = file.folders.map { vocabulary.words($0) }
        item.leaf = file.leaf.isEmpty ? nil : vocabulary.exact(file.leaf)
        item.words = vocabulary.words(file.stem)
        item.bare = seeded.seed == nil ? item.words : vocabulary.words(seeded.stem)
        item.stem = seeded.stem
        item.seed = seeded.seed.flatMap { vocabulary.words($0).first }
        item.hasCertainSeed = seeded.isCertain
        return item
    }

    /// Where two names of one folder differ only in letter case, the spelling becomes a word of that name in all lists.
    private static func keepTellingCase(of items: inout [Item], _ vocabulary: inout Vocabulary) {
        func spelling(_ text: String) -> String {
            text.precomposedStringWithCanonicalMapping.filter(\.isLetter)
        }
        let twins = items.twins { [[Word($0.list)], $0.folders, $0.leaf == nil ? $0.prompt : $0.words] }
            .filter {
                Set($0.map { spelling($0.leaf == nil ? $0.name.text : $0.stem) }).count > 1
            }
        let telling = Set(twins.map { $0[0].leaf == nil ? $0[0].prompt : $0[0].bare }).subtracting([[]])
        for (index, item) in items.enumerated() where !telling.isEmpty {
            if telling.contains(item.prompt) {
                items[index].prompt.insert(vocabulary.word(spelled: spelling(item.name.prompt ?? "")), at: 0)
            }
            guard telling.contains(item.bare) else { continue }
            let word = vocabulary.word(spelled: spelling(item.stem))
            items[index].bare.insert(word, at: 0)
            items[index].words.insert(word, at: 0)
        }
    }

    /// Whether the two names of every pair have the same prompt, as far as they have one.
    ///
    /// - Parameter mayDiffer: whether a pair's prompts may differ, provided that neither belongs to another sample.
    func promptsAgree(_ pairs: [Pair], mayDiffer: Bool = false) -> Bool {
        pairs.allSatisfy { pair in
            let (one, other) = (items[pair.one], items[pair.other])
            guard one.prompt != other.prompt, !one.prompt.isEmpty, !other.prompt.isEmpty else { return true }
            return mayDiffer && !prompts[other.list].contains(one.prompt)
                && !prompts[one.list].contains(other.prompt)
        }
    }

    /// Whether two names lie in folders of one name; nil if one of them lies in none.
    func shareFolder(_ one: Int, _ other: Int) -> Bool? {
        let (one, other) = (items[one].innerFolder, items[other].innerFolder)
        return one.isEmpty || other.isEmpty ? nil : one == other
    }
}

/// Two matched names, by their indices in `Matcher.items`. `one` is from the earlier list.
struct Pair: Hashable {
    var one: Int
    var other: Int
}

/// Names that differ in their last number alone: `clip_1`, `clip_2`.
struct Series: Hashable {
    var before: [Vocabulary.Word]
    var after: [Vocabulary.Word]

    /// The series of a name, and its number; nil for a name without one.
    static func reading(_ words: [Vocabulary.Word]) -> (series: Series, number: Vocabulary.Word)? {
        guard let index = words.lastIndex(where: Vocabulary.isNumber) else { return nil }
        return (Series(before: Array(words[..<index]), after: Array(words[(index + 1)...])), words[index])
    }

    /// Returns the series of more than half of the different names, such as `clip_N`. Returns nil if there is none, or if another
    /// series differs from it only in a number, as `cam1_N` and `cam2_N` do.
    static func main(of names: some Collection<[Vocabulary.Word]>) -> Series? {
        let names = Set(names)
        var counts: [Series: Int] = [:]
        for name in names { if let found = reading(name)?.series { counts[found, default: 0] += 1 } }
        guard let (main, count) = counts.first(where: { 2 * $0.value > names.count }), count > 1 else {
            return nil
        }
        /// The words of a series with the same placeholder for every number.
        func letters(_ series: Series) -> [Vocabulary.Word] {
            let anyNumber: Vocabulary.Word = 1
            return (series.before + [anyNumber] + series.after).map {
                Vocabulary.isNumber($0) ? anyNumber : $0
            }
        }
        let mainLetters = letters(main)
        return counts.keys.contains { $0 != main && letters($0) == mainLetters } ? nil : main
    }

    /// Removes the words that all names begin or end with: `out_cat_hd` and `out_dog_hd` become `cat` and `dog`. At least one
    /// word of each name stays.
    static func cores(of names: [[Vocabulary.Word]]) -> [[Vocabulary.Word]] {
        let different = Set(names.filter { !$0.isEmpty })
        guard different.count > 1, let first = different.first else { return names }
        let removableWords = (different.lazy.map(\.count).min() ?? 1) - 1
        let start =
            (0..<removableWords).first { index in different.contains { $0[index] != first[index] } }
            ?? removableWords
        func differsFromEnd(at index: Int) -> Bool {
            let expected = first.dropLast(index).last
            return different.contains { $0.dropLast(index).last != expected }
        }
        let end: Int = (0..<removableWords - start).first(where: differsFromEnd) ?? removableWords - start
        return names.map { $0.isEmpty ? $0 : Array($0[start..<$0.count - end]) }
    }

    /// Returns the number that identifies each name, or no word if there is none. Normally it is the only number left by `cores`.
    /// Otherwise it is the first or the last word, if that is a different number in every name.
    static func counters(of names: [[Vocabulary.Word]]) -> [[Vocabulary.Word]] {
        let numbers = cores(of: names).map { $0.filter(Vocabulary.isNumber) }
        guard !numbers.allSatisfy({ $0.count == 1 }) else { return numbers }
        let ends = [names.map { Array($0.prefix(1)) }, names.map { Array($0.suffix(1)) }].first { ends in
            Set(ends).count == names.count && ends.allSatisfy { $0.contains(where: Vocabulary.isNumber) }
        }
        return ends ?? numbers.map { $0.count == 1 ? $0 : [] }
    }
}
