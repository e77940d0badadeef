import Foundation
import TestSupport
import Testing

@Suite("The samples of --limit and --skip", .slow)
struct PartOfTestSetTests {
    private let project: Project

    init() throws {
        project = try Project()
        for (category, count) in [("people", 16), ("cars", 2), ("fire", 2)] {
            for number in 0..<count {
                try project.put("set/\(category)/\(category)\(number).png", 100 * category.count + number)
            }
        }
    }

    private func samples(_ options: String) throws -> Set<String> {
        let sweep = "sweep set --model still --frames 2 --width 16 --height 16 \(options)"
        let printed = try project.evaluate(sweep.split(separator: " ").map(String.init), "flicker")
        return Set((printed.content.scores ?? []).map(\.video.sample))
    }

    @Test func theCategoriesKeepTheirProportions() throws {
        let half = try samples("--limit 10")
        #expect(half.count { $0.contains("people") } == 8)
        #expect(half.count { $0.contains("cars") } == 1)
        #expect(half.count { $0.contains("fire") } == 1)
    }

    @Test func skipIsTheComplementWithAnySeeds() throws {
        let first = try samples("--limit 7 --seeds 3")
        let rest = try samples("--skip 7 --seeds 4")
        #expect(first.isDisjoint(with: rest))
        #expect(first.union(rest).count == 20)
        #expect(try samples("--limit 3").isSubset(of: first))
    }
}
