/// Finds which names in several lists belong to the same sample, such as `cat_seed0.mp4` among videos and `cat.png` among
/// images.
///
/// Rules are tried from exact to loose, and each applies to all names or to none. An ambiguous match is an error. Apart from
/// sorting, the time is proportional to the number of names.
///
/// For the lists `[cat_seed0.mp4, dog_seed0.mp4]` and `[dog.png, cat.png, fox.png]`, `pairs` is `[(0, 1), (1, 0)]`, and `left`
/// has the index of `fox.png`. This file has the interface; `Matcher` has the algorithm.
public struct SampleMatching: Sendable {
    /// One entry of a list: a path, with the prompt and the content hash if they are known.
    package struct Name: Sendable, Hashable {
        /// A path; nil for a line in a file of prompts.
        package var path: String?
        package var prompt: String?
        /// Hash of the sample's video, for runs that are joined.
        package var content: String?

        package init(_ path: String?, prompt: String? = nil, content: String? = nil) {
            self.path = path
            self.prompt = prompt
            self.content = content
        }

        var text: String { path ?? prompt ?? "" }
    }

    /// The kind of lists that are matched. With two kinds, the videos come first, except for `import`.
    package enum Use: String, Sendable {
        case prompts, images
        /// Pictures that lie among the videos.
        case beside
        case clips, models = "systems"
        /// Samples of a test set, and videos.
        case `import`
        /// Samples of several runs.
        case joined

        /// Whether an item of the second list may belong to several videos.
        var sharesFiles: Bool { [.prompts, .images, .beside].contains(self) }
        /// Whether seeds and numberings have to agree.
        var isStrict: Bool { self == .clips || self == .import }
    }

    public enum Choice: String, Sendable, CaseIterable {
        /// Equal numbers in names mean the same sample.
        case name
        /// Items are matched by position, whatever they are called.
        case order
    }

    /// How names were matched, from exact to similar.
    package enum Rule: String, Sendable, CaseIterable {
        case content, name, words
        case wordsAndSeed = "words+seed"
        /// Equal words, ignoring seeds, as when every video has a seed of its own.
        case wordsAnySeed = "words+any"
        case prompt
        /// The numbers of names that differ in nothing else.
        case series
        /// Equal names after removing the prefix and suffix that all names of a list share.
        case affix
        case affixAnySeed = "affix+any"
        case number
        /// Lists that count the same samples from another number.
        case shift
        /// The same samples with other seeds: no two videos belong together.
        case samples
        case order
    }

    /// The sample of a name.
    package struct MatchedSample: Sendable, Hashable {
        /// Equal for names of the same sample.
        package var sample: Int
        /// The seed, or nil if the name has none.
        package var seed: Int?

        package init(sample: Int, seed: Int? = nil) { (self.sample, self.seed) = (sample, seed) }
    }

    /// The rule that matched the names, or nil if there was nothing to match.
    package internal(set) var rule: Rule?
    /// The sample and seed of each name in each list.
    package internal(set) var matches: [[MatchedSample]]
    /// The indices of the unmatched names in each list.
    package internal(set) var left: [[Int]]
    /// The indices of the matched names in two lists. It is empty if there are more lists.
    package internal(set) var pairs: [(Int, Int)] = []

    var unmatchedInFirstList: [Int] { left[0] }
    var unmatchedInSecondList: [Int] { left[1] }

    /// The indices of the matching names in the second list, for each name in the first.
    package var partners: [[Int]] {
        var partners = [[Int]](repeating: [], count: matches[0].count)
        for (one, other) in pairs { partners[one].append(other) }
        return partners
    }

    /// Why names cannot be matched.
    package enum Failure: Error, Sendable, Hashable {
        /// A name that fits several others equally well.
        case ambiguous(String, [String])
        /// Lists that seem to count from different numbers: a name, the one of the same number and the one at the same place.
        case numbering(String, same: String, neighbour: String)
        /// An example of each list that fits none of the others.
        case nothing([String])
    }
}

extension SampleMatching {
    private struct Request: Hashable {
        var lists: [[Name]]
        var use: Use
        var choice: Choice?
    }

    /// - Parameter choice: the value of `--match`, if given.
    /// - Throws: `Failure`.
    package init(_ lists: [[Name]], for use: Use, by choice: Choice? = nil) throws(Failure) {
        self = try ReadingCache.value(for: Request(lists: lists, use: use, choice: choice)) {
            () throws(Failure) in
            var matcher = Matcher(lists, use)
            return try matcher.match(choice)
        }
    }

    /// The positions of names in the order in which `Choice.order` pairs them.
    package static func order(of names: [String]) -> [Int] {
        var vocabulary = Vocabulary()
        return vocabulary.naturalOrder(of: names)
    }

    /// Whether names differ only in a number that goes up in equal steps, once they are sorted.
    static func countRows(_ names: [String]) -> Bool {
        let numbers = names.compactMap { Int(FileName($0).leaf.filter(\.isNumber)) }.sorted()
        return Set(names.map(\.letters)).count == 1 && numbers.count == names.count
            && Set(zip(numbers.dropFirst(), numbers).map(-)).count <= 1
    }

    /// The evidence for the partner of each name in one list.
    package func origins(of names: [String], in list: Int = 0, by choice: Choice?) -> [VideoRow.Origin] {
        guard rule?.isExact != false || rule == .samples || choice == .name else {
            return names.map { _ in .guessed }
        }
        return Self.origins(ofEqual: names, matches[list], by: choice)
    }

    /// Returns the evidence for equal names. They are still a guess if only a number tells two samples apart, because a counter
    /// shifts after a failed job.
    static func origins(ofEqual names: [String], _ matches: [MatchedSample], by choice: Choice?) -> [VideoRow
        .Origin]
    {
        var origins = names.map { _ in VideoRow.Origin.name }
        guard choice != .name else { return origins }
        for sameLetters in names.indices.twins(by: { names[$0].letters })
        where sameLetters.contains(where: { matches[$0].sample != matches[sameLetters[0]].sample }) {
            for index in sameLetters { origins[index] = .guessed }
        }
        return origins
    }
}

extension String {
    /// The bytes of a name without its digits.
    var letters: [UInt8] { utf8.filter { $0 &- UInt8(ascii: "0") > 9 } }
}

extension SampleMatching {
    /// Tries alternative names for the first list in turn, until one set matches. A longer path may also resolve an ambiguity:
    /// `cat/1.mp4` belongs to `real/cat/1.mp4` if the folder `cat` alone is scored. For an import, an ambiguity is final.
    ///
    /// - Parameter names: the alternative lists, such as the samples' ids and the paths of their files.
    /// - Throws: the `Failure` of the first alternative.
    package init(
        trying names: [[Name]], with others: [Name], for use: Use, by choice: Choice? = nil
    ) throws(Failure) {
        var first: Failure?
        for ownNames in names {
            do throws(Failure) {
                self = try SampleMatching([ownNames, others], for: use, by: choice)
                return
            } catch {
                first = first ?? error
                if case .nothing = error { continue }
                if use == .import { break }
            }
        }
        throw first ?? .nothing([])
    }

    /// Matches samples with files by the names of the samples, else by those of their own files.
    package init(
        _ samples: [Sample], with files: [Name], for use: Use, by choice: Choice? = nil
    ) throws(Failure) {
        let names = samples.map(\.matchingNames)
        try self.init(trying: [names.map { $0[0] }, names.map { $0[1] }], with: files, for: use, by: choice)
    }
}
