import Foundation
import HarnessTestSupport
import I2VBenchKit
import Store
import TestSupport
import Testing

@Suite("Generating and scoring in rounds")
struct RoundTests {
    /// Two variants; the first half of the samples is of one category.
    private func rounds(samples: Int, batch: Int = 1, referenceVariantIndex: Int? = nil) -> GenerationRounds {
        let videos = (0..<2).flatMap { variantIndex in
            (0..<samples).map { RunVideo(expected: "\($0)", variantIndex: variantIndex, seed: 0, id: -1) }
        }
        return GenerationRounds(
            videos, category: { (Int($0) ?? 0) < samples / 2 ? "first" : "second" },
            referenceVariantIndex: referenceVariantIndex,
            batch: batch)
    }

    /// The sizes of all rounds, where a variant takes `loading` seconds in each round and `video` seconds for each video.
    private func sizes(samples: Int, batch: Int = 1, loading: Double, video: Double) -> [Int] {
        var rounds = rounds(samples: samples, batch: batch)
        var sizes: [Int] = []
        while let round = rounds.next() {
            sizes.append(round[0].count)
            rounds.finish(round, seconds: 2 * (loading + video * Double(round[0].count)))
        }
        return sizes
    }

    @Test func aRoundHasEveryVariantAndCategoriesTakeTurns() throws {
        var rounds = rounds(samples: 6, batch: 4, referenceVariantIndex: 1)
        let next = rounds.next()
        let first = try #require(next)
        #expect(first.map { $0[0].variantIndex } == [1, 0])
        #expect(first.map { $0.map(\.sample) } == [["0", "3", "1", "4"], ["0", "3", "1", "4"]])
    }

    @Test func quickRoundsDoubleInWholeBatches() {
        #expect(sizes(samples: 30, batch: 4, loading: 1, video: 1) == [4, 8, 16, 2])
    }

    @Test func slowVideosAreScoredOneByOne() {
        #expect(sizes(samples: 4, loading: 10, video: 2300) == [1, 1, 1, 1])
    }

    @Test func roundsGrowUntilLoadingNoLongerMatters() {
        #expect(sizes(samples: 2000, loading: 5, video: 20).max() == 16)
        #expect(sizes(samples: 2000, loading: 180, video: 20).max() == 128)
    }

    @Test(
        "An interrupted run has scores and distribution metrics of all systems, which the final ones replace",
        .slow)
    func interrupted() throws {
        func bench() throws -> Bench {
            let bench = try Bench(samples: 8)
            bench.sets = [MeanOfSet(needsReference: false)]
            return bench
        }
        let stopped = try bench()
        let interruption = Interruption()
        // A minute passes with every video. The third round begins with the fourth video of the first variant.
        let clock = Counter()
        for index in stopped.generators.indices {
            stopped.generators[index].before = { call in
                clock.add(60)
                if call == 4 { interruption.request() }
            }
        }
        let store = try stopped.open()
        let outcome = try Runner(
            stopped.plan(), store: store, videoRoot: stopped.folder + "/videos", interruption: interruption,
            environment: RunEnvironment(uptime: { Double(clock.value) })
        ).run()
        #expect(outcome.isInterrupted)
        #expect(outcome.finishedVideos == 7)
        #expect(outcome.scoredVideos == 6)
        #expect(try store.setScores(run: outcome.run).map(\.count) == [3, 3])
        let content = try StoredRun(store: store, run: outcome.run).content()
        #expect(!content.scores.contains { $0.status == .failed })

        #expect(try stopped.run().isComplete)
        let undisturbed = try bench()
        try undisturbed.run()
        #expect(try stopped.contents() == undisturbed.contents())
    }
}
