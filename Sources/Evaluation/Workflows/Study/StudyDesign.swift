import Harness
import Statistics
import Studies

/// Assigns the pages of a user study to raters, and orders them.
///
/// Every item goes to the same number of raters, every rater gets about as many items, and any two raters share about as
/// many (balanced incomplete blocks, drawn greedily). Pages and videos are shuffled for each rater.
struct StudyDesign {
    /// Groups of clips to judge, each on one page.
    var items: [[Int]]
    /// The clips of each attention check: a good one first, then corrupted copies of it.
    var checks: [[Int]]
    var raters: Int
    var perItem: Int
    /// Checks for each rater; every fourth is a page that is asked again.
    var checksPerRater: Int
    var seed: UInt64

    func tasks() -> [[BlindStudy.Task]] {
        var random = SplitMix64(seed: seed)
        var itemsByRater = Array(repeating: [Int](), count: raters)
        var sharedItemCounts = Array(repeating: Array(repeating: 0, count: raters), count: raters)
        for item in random.permutation(items.count) {
            var chosenRaters: [Int] = []
            let order = random.permutation(raters)
            for _ in 0..<min(perItem, raters) {
                // Take the rater with the fewest items, and among those the one who shares the fewest with this item's raters.
                let next = order.filter { !chosenRaters.contains($0) }.min { one, other in
                    func load(_ rater: Int) -> (Int, Int) {
                        (
                            itemsByRater[rater].count,
                            chosenRaters.reduce(0) { $0 + sharedItemCounts[rater][$1] }
                        )
                    }
                    return load(one) < load(other)
                }
                guard let next else { break }
                for other in chosenRaters {
                    sharedItemCounts[next][other] += 1
                    sharedItemCounts[other][next] += 1
                }
                itemsByRater[next].append(item)
                chosenRaters.append(next)
            }
        }
        return itemsByRater.enumerated().map { pages(of: $0, $1, &random) }
    }

    private func pages(of rater: Int, _ raterTasks: [Int], _ random: inout SplitMix64) -> [BlindStudy.Task] {
        var pages = random.permutation(raterTasks.count).map { index in
            BlindStudy.Task(clips: Self.shuffled(items[raterTasks[index]], &random))
        }
        guard !pages.isEmpty else { return [] }
        let repeats = checksPerRater / 4
        for number in 0..<checksPerRater - repeats where !checks.isEmpty {
            let check = checks[(rater + number) % checks.count]
            // Never the first page, on which people still find their way.
            let index = 1 + random.index(below: pages.count)
            pages.insert(
                BlindStudy.Task(clips: Self.shuffled(check, &random), check: check[0]), at: index)
        }
        for _ in 0..<repeats {
            // An early page comes again at the end, with its videos in another order.
            let candidates = pages.indices.filter { $0 <= pages.count / 2 && pages[$0].check == nil }
            guard !candidates.isEmpty else { break }
            let earlier = candidates[random.index(below: candidates.count)]
            pages.append(
                BlindStudy.Task(clips: Self.shuffled(pages[earlier].clips, &random), repeats: earlier))
        }
        return pages
    }

    private static func shuffled(_ clips: [Int], _ random: inout SplitMix64) -> [Int] {
        random.permutation(clips.count).map { clips[$0] }
    }
}
