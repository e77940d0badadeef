import Samples
import TestSupport
import Testing

/// Which file belongs to which sample, for names as people give them.
struct SampleMatchingTests {
    private func check(_ row: Case) throws {
        guard let names = row.error else {
            let found = try row.found()
            #expect(found.pairs == Set(row.pairs))
            #expect(found.matching.rule?.rawValue == row.rule)
            return
        }
        #expect {
            _ = try row.found()
        } throws: { error in
            Set(names).isSubset(of: (error as? SampleMatching.Failure)?.names ?? [])
        }
    }

    @Test(arguments: Case.own) func names(_ row: Case) throws { try check(row) }

    @Test(arguments: Case.table) func table(_ row: Case) throws { try check(row) }

    @Test func theTableIsComplete() { #expect(Case.rows.count >= 144) }

    /// The pairs by their names; nil for an error.
    private func pairs(_ row: Case) -> Set<[String?]>? {
        (try? row.found().pairs).map { pairs in
            Set(
                pairs.map {
                    zip($0, row.lists).map { place, list in
                        place.map { list[$0].path ?? list[$0].prompt ?? "" }
                    }
                })
        }
    }

    /// The order of files means nothing, but for lines that have no names.
    @Test(arguments: (Case.own + Case.table).filter { $0.lists.joined().allSatisfy { $0.path != nil } })
    func orderMeansNothing(_ row: Case) {
        var (random, shuffled) = (SplitMix(state: 7), row)
        shuffled.lists = row.lists.map { $0.shuffled(using: &random) }
        #expect(pairs(shuffled) == pairs(row))
    }

    /// A file that belongs to nothing changes no pair. It may make the rest unclear, which is an error.
    @Test(arguments: (Case.own + Case.table).filter { $0.choice != .order })
    func strangersChangeNoPair(_ row: Case) {
        let known = pairs(row)
        for list in row.lists.indices {
            for stranger in [
                "overview.mp4", "final cut.mp4", "test_17.mp4", "zz/qq_77_x.mp4", "my grid-3.mp4",
            ] {
                var wider = row
                wider.lists[list].append(.init(stranger))
                let found = pairs(wider)
                #expect(found == nil || found == known, "\(stranger) in list \(list)")
            }
        }
    }

    /// Lists of equal rights mirror each other's pairs.
    @Test(arguments: (Case.own + Case.table).filter { [.clips, .models, .joined].contains($0.use) })
    func swappedListsGiveTheSamePairs(_ row: Case) {
        var swapped = row
        swapped.lists.reverse()
        #expect(pairs(swapped) == pairs(row).map { Set($0.map { $0.reversed() }) })
    }

    /// Comparing each name with all others would take hours.
    @Test(.slow) func manyVideosInFoldersOfTheirOwn() throws {
        let names = (0..<30_000).map { "\($0)/video.mp4" }
        let others = (15_000..<45_000).map { "out/\($0)/video.mp4" }
        let found = try SampleMatching([names, others].map { $0.map { .init($0) } }, for: .clips)
        #expect(found.pairs.count == 15_000 && found.left.map(\.count) == [15_000, 15_000])
    }
}

/// Several videos of a sample in one folder.
struct SeedTests {
    /// A variant may lack some seeds of a sample.
    @Test func missingSeedsSplitNoSample() throws {
        let names = ["cat", "cow", "dog"].flatMap { name in (0..<3).map { "\(name)_seed\($0)" } }
        let lists = [names.filter { !["cat_seed1", "cat_seed2"].contains($0) }, names]
        let matching = try SampleMatching(lists.map { $0.map { .init($0) } }, for: .models)
        #expect(Set(matching.matches.joined().map(\.sample)).count == 3)
    }

    @Test func seedsAreNumbers() {
        let found = SampleMatching.matches(inOneFolder: ["cat_seed42", "cat_seed07", "dog_seed42"])
        #expect(found.map(\.sample) == [0, 0, 1])
        #expect(found.map(\.seed) == [42, 7, 42])
        let formats = SampleMatching.matches(inOneFolder: ["0.mp4", "0.gif", "1.mp4", "1.gif"])
        #expect(Set(formats.map(\.sample)).count == 4)
        let folders = SampleMatching.matches(inOneFolder: ["seed_1/cat", "seed_2/cat", "dog/seed=1"])
        #expect(folders == [.init(sample: 0, seed: 1), .init(sample: 0, seed: 2), .init(sample: 1, seed: 1)])
    }

    @Test func table() {
        for row in Case.rows where row["use"] as? String == "seeds" {
            let found = SampleMatching.matches(inOneFolder: row["samples"] as? [String] ?? [])
            let groups = Dictionary(grouping: found.indices) { found[$0].sample }.values
            #expect(Set(groups) == Set(row["pairs"] as? [[Int]] ?? []), "\(row["id"] ?? "")")
        }
    }
}

/// SplitMix64.
private struct SplitMix: RandomNumberGenerator {
    var state: UInt64

    mutating func next() -> UInt64 {
        state &+= 0x9e37_79b9_7f4a_7c15
        var mixed = state
        mixed = (mixed ^ (mixed >> 30)) &* 0xbf58_476d_1ce4_e5b9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94d0_49bb_1331_11eb
        return mixed ^ (mixed >> 31)
    }
}

extension SampleMatching.Failure {
    /// The names that it is about.
    fileprivate var names: [String] {
        switch self {
        case .ambiguous(let name, let others): [name] + others
        case .numbering(let name, let same, let neighbour): [name, same, neighbour]
        case .nothing(let names): names
        }
    }
}
