import Foundation
import GRDB
import Store
import TestSupport
import Testing

@Suite("Each experiment has runs of its own")
struct OwnRunTests {
    let scratch: Scratch
    let store: Store

    init() throws {
        scratch = try Scratch()
        store = try Store(path: scratch.store)
    }

    private static func plan(margin: String) -> String { #"{"reportSettings":{"margins":"\#(margin)"}}"# }

    private func register(margin: String, in store: Store? = nil) throws -> Int64 {
        var request = exampleRequest()
        request.plan = Self.plan(margin: margin)
        return try (store ?? self.store).register(request)
    }

    /// Gives every video of a run a file and a score, except that the last one may fail.
    private func work(on run: Int64, failing: Bool) throws {
        let videos = try store.videos(run: run)
        for video in videos where video.status != .finished {
            if failing, video == videos.last {
                try store.fail(video: video.id, cause: .other("out of memory"), origin: Origin(run: run))
            } else {
                try store.finish(video: video.id, file: exampleFile, timings: [], origin: Origin(run: run))
            }
        }
        for video in try store.videos(run: run) where video.status == .finished {
            var score = ScoreRecord(exampleRequest().metrics[0], status: .finished, value: 0.5)
            score.key = "key of \(video.variantIndex) \(video.sample)"
            try store.show(score, video: video.id, run: run)
        }
        try store.finish(run: run, state: failing ? .partial : .finished)
    }

    @Test func otherSettingsGetAFinishedCopy() throws {
        let first = try register(margin: "1%")
        try work(on: first, failing: false)
        let second = try register(margin: "2%")

        #expect(try store.experiments().map(\.testSets[0].run) == [first, second])
        #expect(second != first)
        #expect(try store.run(second).state == .finished)
        #expect(try store.videos(run: second) == store.videos(run: first))
        #expect(try store.rows("SELECT count(*) FROM run_score GROUP BY run") == ["4", "4"])
        #expect(try store.runs().map(\.plan) == ["1%", "2%"].map(Self.plan))
        #expect(try register(margin: "2%") == second)
    }

    @Test func aLaterExperimentLeavesTheFailuresOfAnEarlierOne() throws {
        let first = try register(margin: "1%")
        try work(on: first, failing: true)
        let videos = try store.videos(run: first)
        let record = try store.run(first)

        let second = try register(margin: "2%")
        try work(on: second, failing: false)
        #expect(try store.videos(run: second).allSatisfy { $0.status == .finished })
        #expect(try store.videos(run: first) == videos)
        #expect(try store.run(first) == record)
        #expect(try store.rows("SELECT count(*) FROM run_score GROUP BY run") == ["3", "4"])
    }

    @Test func aBackupGivesTheValuesOfItsLastRun() throws {
        for (margin, count) in [("1%", 1), ("2%", 2)] {
            let run = try register(margin: margin)
            let value = SetScore(variantIndex: 1, metric: "flicker", count: count, value: 7, details: "{}")
            try store.save([value], run: run)
            try work(on: run, failing: count == 1)
        }
        let restored = try Store(path: scratch.folder + "/restored.sqlite")
        try restored.copy(.backup, from: scratch.store)

        let run = try #require(try restored.lastExperiment()?.testSets[0].run)
        #expect(try restored.run(run).plan == Self.plan(margin: "2%"))
        #expect(try restored.rows("SELECT count FROM set_score WHERE run = \(run)") == ["2"])
    }

    @Test func aSharedRunKeepsItsNumberInItsLastExperiment() throws {
        let shared = try register(margin: "1%")
        try work(on: shared, failing: false)
        try store.close()
        try DatabaseQueue(path: scratch.store).write { database in
            try database.execute(sql: FormerFormat.plans)
            try database.execute(
                sql: """
                    INSERT INTO recorded_experiment (command, last_suite, started, requested) VALUES ('', 0, '', 0);
                    INSERT INTO recorded_suite (experiment, position, plan_key, run, coverage, analysis, run_plan)
                    SELECT 2, 0, plan_key, run, 'all', '{"margins":"2%"}', ? FROM recorded_suite
                    """, arguments: [Self.plan(margin: "2%")])
        }

        let upgraded = try Store(path: scratch.store)
        let runs = try upgraded.experiments().compactMap(\.testSets[0].run)
        #expect(runs == [shared + 1, shared])
        #expect(try runs.map { try upgraded.run($0).plan } == ["1%", "2%"].map(Self.plan))
        #expect(try upgraded.rows("SELECT count(*) FROM run_score GROUP BY run") == ["4", "4"])
        #expect(try register(margin: "2%", in: upgraded) == shared)
        #expect(try upgraded.experiments().count == 2)
    }
}
