import Files
import Records

/// Describes for the user how prompts, images or reference videos were matched with videos, and what was left over.
///
/// An example is `prompts.txt: 9 of 10 videos have a prompt, by file name; 1 has none, such as fox`. The extensions below word
/// the matching rules and the errors of a failed match.
package struct MatchReport: Sendable, Hashable {
    private var source: String
    /// The option's value that leads to `source`; nil for a file that was found.
    var argument: String?
    let use: SampleMatching.Use
    private(set) var rule: SampleMatching.Rule?
    private var videos: Int
    private var videosWithoutFile: [String] = []
    /// The files that match no video.
    private var unused: [String]
    private var example: String?
    /// Further assumptions that were made about the files.
    var remarks: [String] = []
    /// The noun for the items that the files belong to, such as `video`.
    var owner: String

    package init(
        _ matching: SampleMatching, source: String, use: SampleMatching.Use, videos: [String], files: [String]
    ) {
        self.source = source
        self.use = use
        rule = matching.rule
        self.videos = videos.count
        owner = use.owner
        videosWithoutFile = matching.unmatchedInFirstList.map { videos[$0] }
        unused = matching.unmatchedInSecondList.map { files[$0] }
        // The example comes from the middle, because the first pair is right under almost any wrong order.
        example = matching.pairs.dropFirst(matching.pairs.count / 2).first.map {
            "\(videos[$0]) has \(files[$1])"
        }
    }

    var leavesRowsAfterGuess: Bool { rule?.isExact == false && !unused.isEmpty }

    /// Returns one line for the matches of several models, or with several files. It has no example, because the summary of a
    /// run chooses its own by the first frames.
    package static func text(of reports: [MatchReport]) -> String? {
        let notable = reports.filter { $0.text != nil }
        guard var joined = notable.last(where: { $0.rule != .name }) ?? notable.first else { return nil }
        let files = reports.grouped(by: \.source)
        joined.source =
            joined.argument ?? joined.source + (files.count > 1 ? " and \(files.count - 1) more" : "")
        joined.example = nil
        joined.videos = reports.map(\.videos).reduce(0, +)
        joined.videosWithoutFile = reports.flatMap(\.videosWithoutFile)
        joined.unused = files.flatMap { models in
            let unusedByEach = models.map { Set($0.unused) }
            return models[0].unused.filter { name in unusedByEach.allSatisfy { $0.contains(name) } }
        }
        return joined.text
    }

    /// The message. It is nil if every video has the file of its name, and no file is left over.
    package var text: String? {
        // A single prompt next to a single video needs no explanation.
        let isPlain = rule == .name || rule == .order && use == .prompts && videos == 1
        guard !isPlain || !videosWithoutFile.isEmpty || !unused.isEmpty || !remarks.isEmpty else {
            return nil
        }
        func examples(_ names: [String]) -> String {
            ", such as " + names.uniqued().prefix(2).map { String($0.prefix(60)) }.joined(separator: " and ")
        }
        let count =
            videosWithoutFile.isEmpty
            ? CountText.text(videos, "\(owner) has", "\(owner)s have")
            : "\(videos - videosWithoutFile.count) of \(videos) \(owner)s have"
        var parts = ["\(source): \(count) \(use.noun == "image" ? "an" : "a") \(use.noun)"]
        if let rule { parts[0] += ", \(rule.text)" }
        if let example, rule?.isExact == false { parts[0] += " (\(example))" }
        if !videosWithoutFile.isEmpty {
            parts.append(
                CountText.text(videosWithoutFile.count, "has none", "have none") + examples(videosWithoutFile)
            )
        }
        if !unused.isEmpty {
            parts.append(
                CountText.text(unused.count, "\(use.noun) matches", "\(use.noun)s match") + " no \(owner)"
                    + examples(unused))
        }
        return (parts + remarks).joined(separator: "; ")
    }
}

extension SampleMatching.Use {
    /// The noun for the items that the files belong to.
    fileprivate var owner: String { self == .import ? "sample" : "video" }

    fileprivate var noun: String {
        switch self {
        case .prompts: "prompt"
        case .images, .beside: "image"
        case .clips: "reference video"
        case .models, .import, .joined: "video"
        }
    }
}

extension SampleMatching.Rule {
    package var text: String {
        switch self {
        case .content: "by the contents of their videos"
        case .name: "by file name"
        case .words: "by file name, ignoring letter case, punctuation and leading zeros"
        case .wordsAndSeed: "by file name without the seeds"
        case .wordsAnySeed: "by file name, ignoring different seeds"
        case .prompt: "by prompt"
        case .series, .number: "by the number in the file name"
        case .affix: "by file name, ignoring a common prefix and suffix"
        case .affixAnySeed: "by file name, ignoring seeds and a common prefix and suffix"
        case .shift: "by number, counting from the first number of each folder"
        case .samples: "by file name, with different seeds"
        case .order: "by position, sorted by name"
        }
    }

    /// Whether the rule matches only names or contents that are evidently the same, so that it is not a guess.
    package var isExact: Bool {
        [.content, .name, .words, .wordsAndSeed, .wordsAnySeed, .prompt].contains(self)
    }
}

extension SampleMatching.Failure {
    /// Returns an error message with a remedy.
    ///
    /// - Parameter source: the file or folder that the second list comes from.
    /// - Parameter owner: what the first list holds, if not videos.
    /// - Parameter match: matches the same lists as `--match` would. Only the choices that work are proposed.
    package func text(
        _ source: String, _ use: SampleMatching.Use, owner: String? = nil,
        trying match: (SampleMatching.Choice) -> SampleMatching? = { _ in nil }
    ) -> String {
        let owner = owner ?? use.owner
        func advice(on choices: [SampleMatching.Choice]) -> String {
            let options = choices.compactMap { choice -> String? in
                guard let matching = match(choice) else { return nil }
                let total = matching.matches[0].count
                let matched = total - matching.unmatchedInFirstList.count
                return "--match \(choice.rawValue) (matches \(matched) of \(CountText.text(total, owner)))"
            }
            return options.isEmpty
                ? "rename them" : "rename them, or add \(options.joined(separator: " or "))"
        }
        func short(_ name: String) -> String { String(name.prefix(80)) }
        switch self {
        case .ambiguous(let name, let others):
            let shown = others.prefix(3).map(short)
            let list =
                others.count > 3
                ? shown.joined(separator: ", ") + ", …"
                : (shown.dropLast(2) + [shown.suffix(2).joined(separator: " and ")]).joined(separator: ", ")
            let remedy =
                switch use {
                case .models, .joined: "give the videos of one sample the same name in every folder"
                case .prompts: "use the names of the \(owner)s in the file"
                case .import: "name the videos after the ids of their samples, or list them in a manifest"
                case .clips where Set(others.map { FileName($0).leaf }).count == 1:
                    "to compare several models, give each model's folder separately; otherwise put "
                        + "the reference videos into subfolders with the same names, or list them in a "
                        + "manifest"
                default: "put them into subfolders with the same names, or list them in a manifest"
                }
            return "\(source): \(list) \(others.count == 2 ? "both" : "all") match \(short(name)); \(remedy)"
        case .numbering: return "\(problem(source, use, owner: owner)); \(advice(on: [.name, .order]))"
        case .nothing(let names):
            let problem = problem(source, use, owner: owner)
            guard use != .models, use != .joined, names.count == 2 else { return problem }
            return "\(problem); \(advice(on: [.order]))"
        }
    }

    /// Returns the failure as a question about prompts, with the options that may answer it.
    func question(_ source: String, owner: String) -> InputQuestion {
        let byOrder = InputQuestion.Answer(
            if: "prompts and \(owner)s are in the same order", [.match(.order)])
        switch self {
        case .ambiguous: return InputQuestion(text(source, .prompts, owner: owner), answers: [])
        case .numbering:
            return InputQuestion(
                problem(source, .prompts, owner: owner),
                answers: [.init(if: "equal numbers belong together", [.match(.name)]), byOrder])
        case .nothing:
            return InputQuestion(
                problem(source, .prompts, owner: owner), answers: [byOrder],
                otherwise: "write a name and a prompt in each line")
        }
    }

    /// Describes the problem without a remedy, for failures that `--match` may solve.
    private func problem(_ source: String, _ use: SampleMatching.Use, owner: String) -> String {
        switch self {
        case .ambiguous: return text(source, use, owner: owner)
        case .numbering(let name, let same, let neighbour):
            return "\(source): \(name) may belong to \(same) (same number) or \(neighbour) (same position)"
        case .nothing(let names):
            let called = names.map { "\($0.prefix(80)), …" }
            guard use != .models, use != .joined, names.count == 2 else {
                return "\(source): no names in common, such as \(called.joined(separator: " and "))"
            }
            return "\(source): no \(use.noun) has the name of \(owner == "image" ? "an" : "a") \(owner); "
                + "\(owner)s are called \(called[0]), \(use.noun)s \(called[1])"
        }
    }
}
