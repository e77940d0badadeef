import Foundation
import Samples
import TestSupport
import Testing

/// A row of a truth table: lists of names, and which of them belong together.
struct Case: Sendable, CustomTestStringConvertible {
    var id: String
    var use: SampleMatching.Use
    var lists: [[SampleMatching.Name]]
    var choice: SampleMatching.Choice?
    /// Places of names that belong together, by list.
    var pairs: [[Int?]] = []
    var rule: String?
    /// Names that the error has to hold; nil where there is none.
    var error: [String]?

    var testDescription: String { id }

    init(
        _ id: String, _ use: SampleMatching.Use, _ one: [String], _ other: [String], _ rule: String? = nil,
        _ pairs: [[Int?]] = [], error: [String]? = nil
    ) {
        (self.id, self.use, self.rule, self.pairs, self.error) = (id, use, rule, pairs, error)
        lists = [one, other].map { $0.map { .init($0) } }
    }

    /// A row of `matching.json`; nil for a single folder.
    init?(_ row: [String: Any]) {
        guard let use = (row["use"] as? String).flatMap(SampleMatching.Use.init) else { return nil }
        func names(_ list: Any?) -> [SampleMatching.Name] {
            (list as? [Any] ?? []).map { entry in
                let fields = entry as? [String: Any] ?? ["name": entry]
                return .init(
                    fields["name"] as? String, prompt: fields["prompt"] as? String,
                    content: fields["content"] as? String)
            }
        }
        id = row["id"] as? String ?? ""
        self.use = use
        lists = [names(row["samples"]), names(row["files"])] + (row["more"] as? [Any] ?? []).map(names)
        choice = (row["match"] as? String).flatMap(SampleMatching.Choice.init)
        pairs = (row["pairs"] as? [[Any]] ?? []).map { $0.map { $0 as? Int } }
        (rule, error) = (row["rule"] as? String, row["error"] as? [String])
    }

    /// The rows of `Tests/Parity/matching/matching.json`. `theTableIsComplete` fails if it cannot be read.
    static var rows: [[String: Any]] {
        let rows = try? JSONSerialization.jsonObject(with: Parity.data("matching/matching.json"))
        return rows as? [[String: Any]] ?? []
    }

    static let table = rows.compactMap { Case($0) }

    /// Further rows.
    static let own = [
        Case("equal", .clips, ["a.mp4", "b.mp4"], ["b.mov", "a.mov"], "name", [[0, 1], [1, 0]]),
        Case(
            "zeros", .images, ["clip_1.mp4", "clip_10.mp4"], ["Clip-010.png", "Clip-001.png"], "words",
            [[0, 1], [1, 0]]),
        Case(
            "seeds", .images, ["1_7.mp4", "1_8.mp4", "2_7.mp4"], ["1.png", "2.png"], "words+seed",
            [[0, 0], [1, 0], [2, 1]]),
        Case(
            "prefixes", .models, ["ours_3", "ours_4"], ["x-3-hd", "x-4-hd"], "series", [[0, 0], [1, 1]]),
        Case(
            "first numbers", .images, ["0", "1", "2"], ["1", "2", "3"], "shift", [[0, 0], [1, 1], [2, 2]]),
        Case("neighbours", .clips, ["0", "1", "2"], ["1", "2", "3"], error: ["1", "2"]),
        Case("parts of one numbering", .models, ["0", "2", "4"], ["1", "3", "5"], error: ["0", "1"]),
        Case(
            "numbers and titles", .images, ["1-fox in 4k", "2-cat", "3-cow"], ["0", "1", "2"], "shift",
            [[0, 0], [1, 1], [2, 2]]),
        Case(
            "titles from another number", .clips, ["1-fox in 4k", "2-cat", "3-cow"], ["0", "1", "2"],
            error: ["1", "0"]),
        Case(
            "folders of seeds", .clips, ["seed_1/cat", "seed_1/dog", "seed_2/cat"], ["cat", "dog"],
            "words+seed",
            [[0, 0], [1, 1], [2, 0]]),
        Case(
            "names of seeds", .images, ["cat/seed_1", "cat/seed_2", "dog/seed_1"], ["dog", "cat"],
            "words+seed",
            [[0, 1], [1, 1], [2, 0]]),
        Case(
            "other seeds", .models, ["seed_1/cat", "seed_2/cat"], ["seed_3/cat", "seed_4/cat"], "samples"),
        Case("two classes", .clips, ["a/1", "b/1"], ["1"], error: ["1", "a/1", "b/1"]),
        Case("other names", .models, ["cat", "dog"], ["sun", "sea"], error: ["cat", "sea"]),
    ]

    /// Places of names that belong together; throws `SampleMatching.Failure`.
    func found() throws -> (pairs: Set<[Int?]>, matching: SampleMatching) {
        let matching = try SampleMatching(lists, for: use, by: choice)
        guard lists.count > 2 else { return (Set(matching.pairs.map { [$0, $1] }), matching) }
        var pairs: Set<[Int?]> = []
        for sample in Set(matching.matches.joined().map(\.sample)) {
            let videos = matching.matches.map { list in
                list.enumerated().filter { $0.element.sample == sample }
            }
            let seeds = Set(videos.joined().compactMap(\.element.seed))
            for seed in seeds.isEmpty ? [nil] : seeds.map(Optional.some) {
                let line = videos.map { $0.first { [nil, seed].contains($0.element.seed) }?.offset }
                if line.compactMap(\.self).count > 1 { pairs.insert(line) }
            }
        }
        return (pairs, matching)
    }
}
