import Files

/// Infers samples and seeds from the names of one model's videos.
///
/// A name may state its seed, as `cat_seed7` does. Other numbers are judged by all names together. They are taken for seeds if
/// samples are hardly ever numbered that way. If they could be either, the videos stay samples, but form groups for the tests.
///
/// For example, `cat-0`, `cat-1`, `dog-0`, `dog-1` are two samples with two seeds each. But `cat_01`, `cat_02`, `dog_01`, … may
/// also be different clips of a class. Given three or more such classes, each forms a *group*, which statistical tests count as
/// one unit. The initialiser tries one naming scheme after another until one gives a `guess`. A *family* is a set of names that
/// differ only in the supposed seed.
struct SeedReading {
    struct Seeded {
        /// The path without the seed and the ending.
        var sample: String
        var seed: Int?
        /// Whether the seed was guessed. It is false if the name states the seed.
        var isGuessed: Bool
        /// Whether `sample` lacks a time stamp that the name has.
        var hadTimeStamp = false

        /// A copy without the time stamp in the sample's name.
        var untimed: Seeded {
            var plain = self
            plain.sample = TimeStamp.removed(from: sample)
            plain.hadTimeStamp = plain.sample != sample
            plain.isGuessed = isGuessed || plain.hadTimeStamp
            return plain
        }

        /// A name that states the seed, so that matching does not have to guess it again.
        var spelled: String? { seed.map { "\(sample)_seed\($0)" } }

        init(sample: String, number: some StringProtocol) {
            self.sample = sample
            seed = SeededName.number(String(number))
            isGuessed = true
        }

        init(_ name: SeededName, in folders: [String]) {
            sample = (folders + [name.stem]).joined(separator: "/")
            seed = name.seed.flatMap(SeededName.number)
            isGuessed = !name.isCertain
        }
    }

    /// The conclusion about numbers that the names do not call seeds.
    struct Guess {
        /// The position of such a name.
        var example: Int
        /// Whether the numbers are taken as seeds. If not, the videos only form groups.
        var areSeeds: Bool
    }

    /// The sample and seed of each name, or nil for a name without a seed.
    private(set) var seeded: [Seeded?]
    /// A group label for each name. It is equal for names that may be seeds of one sample.
    private(set) var groups: [String?]
    /// The sample and seed that each member of a group would have if the group were one sample, by the name's index.
    private var seedsIfGroupsAreSamples: [Int: Seeded] = [:]
    private(set) var guess: Guess?
    private let files: [FileName]
    private let names: [SeededName]

    /// Few people generate more seeds than this, unless they have even more samples.
    private static let usualSeeds = 10
    /// Two groups are more likely two classes of clips than two prompts.
    static let fewestGroups = 3

    /// - Parameter mayGuess: false to read only the seeds that names state.
    /// - Parameter hasCategories: whether a pattern says that the videos' folders are categories.
    init(_ paths: [String], mayGuess: Bool = true, hasCategories: Bool = false) {
        files = paths.map { FileName($0) }
        names = files.map { SeededName($0.stem) }
        seeded = zip(names, files).map { $0.isCertain ? Seeded($0, in: $1.folders) : nil }
        groups = paths.map { _ in nil }
        guard mayGuess else { return }
        removeTimeStamps()
        readFinalNumbers()
        if guess == nil { readGroups() }
        if guess == nil, !hasCategories { readFoldersOfPrompts() }
        if guess == nil { readRepetitionsOfSeeds() }
    }

    /// Reads `cat_0` as a seed if `cat` has seeds in another model, even if this model has too few videos to tell.
    mutating func adoptSeeds(of samples: Set<String>) {
        guard !samples.isEmpty else { return }
        seeded = seeded.map { $0.map { samples.contains($0.untimed.sample) ? $0.untimed : $0 } }
        for index in names.indices where seeded[index] == nil && names[index].seed != nil {
            let candidate = Seeded(names[index], in: files[index].folders)
            guard samples.contains(candidate.sample) else { continue }
            seeded[index] = candidate
            groups[index] = nil
        }
    }

    /// The names that belong together, if that rests on a guess.
    var guessedFamilies: [[Int]] {
        let keys = zip(seeded, groups).map { seeded, group in seeded?.sample ?? group }
        return keys.indices.filter { guess != nil && keys[$0] != nil }.twins { keys[$0] }
    }

    /// Each name with its seed spelled out, assuming that every group is one sample. It is nil for a name without a seed.
    var spelledNames: [String?] { names.indices.map { (seedsIfGroupsAreSamples[$0] ?? seeded[$0])?.spelled } }

    private func path(_ index: Int, named name: String) -> String {
        (files[index].folders + [name]).joined(separator: "/")
    }
}

// MARK: - Seeds

extension SeedReading {
    /// Removes time stamps if that joins the seeds of a sample. In `2025-03-01-12:00:07_seed42_a cat`, each seed has another
    /// time.
    private mutating func removeTimeStamps() {
        let stated = seeded.compactMap(\.self)
        let untimed = stated.map(\.untimed)
        let joinsVideos = Set(untimed.map(\.sample)).count < Set(stated.map(\.sample)).count
        let keepsThemApart = Set(untimed.map { "\($0.sample) \($0.seed ?? 0)" }).count == untimed.count
        let leavesNames = untimed.allSatisfy { $0.sample.fileName.contains(where: \.isLetter) }
        if joinsVideos, keepsThemApart, leavesNames { seeded = seeded.map { $0?.untimed } }
    }

    /// Takes the numbers at the end of names for seeds if several samples have the same few, and their form is one of seeds.
    private mutating func readFinalNumbers() {
        let counted = names.indices.filter {
            !names[$0].isCertain && names[$0].seed != nil && !TimeStamp.ends(files[$0].stem)
        }
        let videos = Set(counted.map { names[$0] })
        let stems = Set(videos.map(\.stem))
        let numbers = Set(videos.compactMap(\.seed))
        // Seeds are the same for all samples, so at least three quarters of all combinations of stem and number must exist.
        let isGrid = 4 * videos.count >= 3 * stems.count * numbers.count
        let areMostNumbered = 2 * counted.count > names.count
        let areNumbersFew = numbers.count <= max(Self.usualSeeds, stems.count)
        guard let example = counted.first, stems.count > 1, numbers.count > 1, isGrid, areMostNumbered,
            areNumbersFew,
            Self.haveFormOfSeeds(videos, stems: stems, numbers: numbers)
        else { return }

        for index in counted { seeded[index] = Seeded(names[index], in: files[index].folders) }
        guess = Guess(example: example, areSeeds: true)
    }

    /// Whether final numbers look like seeds. Those of `cat_01` and `cat_1` do not: the clips of a class are numbered like
    /// that.
    private static func haveFormOfSeeds(_ videos: Set<SeededName>, stems: Set<String>, numbers: Set<String>)
        -> Bool
    {
        let values = numbers.compactMap(SeededName.number)
        let largest = values.max() ?? 0
        // `cat_sample1`
        let areMarked = videos.allSatisfy(\.isMarked)
        // `cat-0`
        let areIndices = numbers == Set((0..<numbers.count).map(String.init))
        // `cat__42`
        let areTooLargeToCount = largest > max(usualSeeds, 2 * numbers.count)
        // `00003-00001`. A shorter first number, as in `3-00001`, is more likely that of a process.
        let width = numbers.map(\.count).max() ?? 0
        let followSampleNumbers = stems.allSatisfy { $0.count >= width && $0.allSatisfy(\.isNumber) }
        return areMarked || areIndices || areTooLargeToCount || followSampleNumbers
    }
}

// MARK: - Groups

extension SeedReading {
    /// A name, divided at one of its numbers.
    private struct Division {
        var index: Int
        var before: String
        var number: String
        var after: String

        var template: String { "\(before){seed}\(after)" }
        /// The name without the number and the letters before it: `cat_` for `cat_v2`.
        var withoutWord: String {
            String(before.dropLast(before.reversed().prefix(while: \.isLetter).count)) + after
        }
    }

    /// How many numbers of a name are tried, from its end.
    private static let triedNumbers = 4

    /// Groups names that differ in one number only, as `cat_v1_hd` and `cat_v2_hd` do. The last number is tried first.
    private mutating func readGroups() {
        let divisions = names.indices.filter { seeded[$0] == nil }.map(divisions)
        for position in 0..<Self.triedNumbers {
            let divided = divisions.compactMap { $0.dropFirst(position).first }
            let families = divided.twins { path($0.index, named: $0.template) }
            guard mayBeSeeds(families, isLastNumber: position == 0) else { continue }

            for division in families.joined() {
                groups[division.index] = path(division.index, named: division.template)
                seedsIfGroupsAreSamples[division.index] = Seeded(
                    sample: path(division.index, named: division.withoutWord), number: division.number)
            }
            guess = Guess(example: families[0][0].index, areSeeds: false)
            return
        }
    }

    /// Divides a name at each word that is a number or ends in one, the last first. `cat_v2` has one division; `cat2` and
    /// `0a3f` have none.
    private func divisions(ofName index: Int) -> [Division] {
        let name = files[index].stem
        let words = name.split { "-_ .()".contains($0) }
        return words.reversed().compactMap { word in
            let number = word.drop(while: \.isLetter)
            let isFirstWord = word.startIndex == name.startIndex
            guard !number.isEmpty, number.allSatisfy(\.isNumber), !isFirstWord || number == word else {
                return nil
            }
            return Division(
                index: index, before: String(name[..<number.startIndex]), number: String(number),
                after: String(name[number.endIndex...]))
        }
    }

    /// - Parameter families: the names that differ in this number alone.
    private func mayBeSeeds(_ families: [[Division]], isLastNumber: Bool) -> Bool {
        let templates = Set(families.map { $0[0].template })
        let videos = families.reduce(0) { $0 + $1.count }
        let coverMostNames = 2 * videos > names.count
        guard templates.count >= Self.fewestGroups, coverMostNames else { return false }

        // In `boats/boats-0003`, the number counts the samples of a category.
        let areCategories = families.allSatisfy { family in
            files[family[0].index].folders.last.map { $0 == family[0].before.dropLast() } ?? false
        }
        // `1_left` and `2_left` are two samples. So a number before other words has to have few values.
        let endsNames = isLastNumber && Set(families.map { $0[0].after }).count == 1
        let mostVideos = endsNames ? max(Self.usualSeeds, families.count) : families.count - 1
        // Times of day differ in `out_0304_1107` and `out_0305_0912`, but neither names nor seeds repeat.
        let numbersRepeat = 2 * Set(families.joined().map(\.number)).count <= videos
        let wordsDiffer = Set(templates.map { $0.filter(\.isLetter) }).count > 1
        return !areCategories && videos <= mostVideos * families.count && (numbersRepeat || wordsDiffer)
    }

    /// Shorter names, such as `playing ice hockey`, are more likely those of classes.
    private static let fewestWordsOfPrompt = 4

    /// Groups the few numbered videos in a folder that is named after a prompt, as in `0_a_cat_runs/000001`.
    private mutating func readFoldersOfPrompts() {
        let numbered = names.indices.filter {
            seeded[$0] == nil && !files[$0].folders.isEmpty && SeededName.number(files[$0].stem) != nil
        }
        let families = numbered.twins { files[$0].folders }
        let videos = families.joined()
        let prompts = families.count { family in
            let words = files[family[0]].folders.last?.split { "-_ ".contains($0) } ?? []
            return words.count >= Self.fewestWordsOfPrompt
        }
        // The clips of classes are often numbered consecutively across folders.
        let numbersRepeat = 2 * Set(videos.map { files[$0].stem }).count <= videos.count
        let areMostFoldersPrompts = 2 * prompts > families.count
        let coverMostNames = 2 * videos.count > names.count
        let haveFewVideos = videos.count <= Self.usualSeeds * families.count
        guard families.count >= Self.fewestGroups, areMostFoldersPrompts, coverMostNames, haveFewVideos,
            numbersRepeat
        else { return }

        for index in videos {
            groups[index] = path(index, named: "{seed}")
            seedsIfGroupsAreSamples[index] = Seeded(
                sample: files[index].folders.joined(separator: "/"), number: files[index].stem)
        }
        guess = Guess(example: families[0][0], areSeeds: false)
    }

    /// Groups names such as `seed1/cat_sample0`, in which a second number counts the videos of one prompt.
    private mutating func readRepetitionsOfSeeds() {
        let stems = names.map { $0.isCertain ? SeededName($0.stem) : nil }
        guard Set(stems.compactMap { $0?.isMarked == true ? $0?.stem : nil }).count > 1 else { return }
        for case (let index, let name?) in stems.enumerated() where name.isMarked {
            groups[index] = path(index, named: name.stem + "{seed}")
        }
    }
}

extension SeedReading {
    init(_ model: ModelVideoFolder) {
        self.init(model.names, mayGuess: model.mayGuessSeeds, hasCategories: model.statesCategories)
    }

    func note(on model: ModelVideoFolder) -> String? {
        guess.map { Self.note(on: model.videos[$0.example], areSeeds: $0.areSeeds) }
    }

    static func note(on example: Sample, areSeeds: Bool) -> String {
        let names = "names such as \(example.id)"
        return areSeeds
            ? "guessed that \(names) contain a seed"
            : "\(names) may contain a seed, so they count as related samples"
    }
}

extension ModelVideoFolder {
    var names: [String] { videos.map { $0.matchingNames[0].text } }

    var mayGuessSeeds: Bool {
        given.options.guessesSeeds && !areSeedsCategories && videos.contains { $0.statedSample == nil }
    }

    var statesCategories: Bool { videos.contains { fields(of: $0)[FieldPattern.category] != nil } }
}

extension SampleMatching {
    /// The samples of the videos in one folder, as far as their names tell.
    package static func matches(inOneFolder names: [String]) -> [MatchedSample] {
        var numbers = Numbering<String>()
        return zip(names, SeedReading(names).seeded).map { name, seeded in
            MatchedSample(sample: numbers.number(of: seeded?.sample ?? name), seed: seeded?.seed)
        }
    }
}

/// Numbers keys from 0, in the order in which they are first seen.
struct Numbering<Key: Hashable> {
    private var numbers: [Key: Int] = [:]

    mutating func number(of key: Key) -> Int {
        if let known = numbers[key] { return known }
        let next = numbers.count
        numbers[key] = next
        return next
    }
}
