import Benchmarks
import Foundation
import Media
import Metrics
import HarnessTestSupport
import I2VBenchKit
import Store
import Testing

@Suite("When something fails")
struct FailureTests {
    @Test("A failed sample is recorded, counted, left behind, and tried again next time")
    func retry() throws {
        let undisturbed = try Bench()
        try undisturbed.run()
        let bench = try Bench()
        for index in bench.generators.indices { bench.generators[index].failing = ["prompt 2"] }
        let outcome = try bench.run()
        #expect(outcome.exitCode == 2 && outcome.failedVideos == 4 && outcome.finishedVideos == 12)
        #expect(outcome.finishedScores == 24)
        let store = try bench.open()
        #expect(
            try store.rows("SELECT DISTINCT sample, metric, reason FROM failures") == [
                #""sample 2" | NULL | "“prompt 2” cannot be drawn""#
            ])
        #expect(try store.run(outcome.run).state == .partial)
        for index in bench.generators.indices { bench.generators[index].failing = [] }
        let second = try bench.run()
        #expect(second.isComplete && second.work == RunOutcome.Work(generated: 4, decoded: 4, scored: 8))
        #expect(try bench.contents() == undisturbed.contents())
    }

    @Test("An input image that cannot be read fails its sample only")
    func unreadableImage() throws {
        let bench = try Bench()
        bench.unreadable = ["sample 1"]
        let outcome = try bench.run()
        #expect(outcome.failedVideos == 4 && outcome.finishedVideos == 12)
        let reasons = try bench.open().rows("SELECT DISTINCT reason FROM failures")
        #expect(reasons.count == 1 && reasons[0].contains("sample 1.png: no such file"))
    }

    @Test("Features that are no numbers fail their videos and are not kept")
    func notFinite() throws {
        let bench = try Bench()
        bench.sets = [MeanOfSet(needsReference: false)]
        bench.features.isDamaged = true
        let outcome = try bench.run()
        #expect(outcome.exitCode == 2 && outcome.failedScores == 48 && outcome.finishedVideos == 16)
        let store = try bench.open()
        #expect(try store.rows("SELECT count(*) FROM feature") == ["0"])
        let reasons = try store.rows("SELECT DISTINCT reason FROM failures")
        #expect(reasons.allSatisfy { $0.contains("values that are not finite") }, "\(reasons.prefix(1))")
        bench.features.isDamaged = false
        #expect(try bench.run().isComplete)
    }

    @Test("A metric without weights is named; the others are computed")
    func unavailable() throws {
        let bench = try Bench()
        bench.unavailable = [.wordiness]
        let outcome = try bench.run()
        #expect(outcome.exitCode == 2 && outcome.unavailableMetrics == ["wordiness"])
        #expect(outcome.finishedScores == 32)
        #expect(
            try bench.open().rows(
                "SELECT DISTINCT status, reason FROM scores_long WHERE metric = 'wordiness'")
                == [#""unavailable" | "no weights. Download them.""#])
    }

    @Test("Weights that arrive later add only their own scores")
    func arriving() throws {
        let bench = try Bench()
        bench.metrics = [.brightness]
        bench.unavailable = [.spread]
        let first = try bench.run()
        bench.metrics = [.brightness, .spread]
        bench.unavailable = []
        let second = try bench.run()
        #expect(second.isComplete)
        #expect(second.work.scored == 16)
        #expect(second.work.generated == 0)
        #expect(try bench.open().run(first.run).state == .partial)
    }

    @Test("Weights that are gone take no values from a run, finished or not", arguments: [true, false])
    func vanishing(isFinished: Bool) throws {
        let bench = try Bench()
        bench.unavailable = isFinished ? [] : [.wordiness]
        func values(_ run: Int64) throws -> [Double] {
            try StoredRun(store: bench.open(), run: run).content().scores
                .filter { $0.metric == "spread" }.compactMap(\.value)
        }
        let first = try bench.run()
        let before = try values(first.run)
        #expect(before.count == 16 && first.isComplete == isFinished)
        bench.metrics = [.brightness]
        bench.unavailable.insert(.spread, at: 0)
        let second = try bench.run()
        #expect(second.planHash == first.planHash && second.exitCode == 2 && second.work.scored == 0)
        #expect(try values(first.run) == before && values(second.run).isEmpty)
        #expect(try bench.run().run == second.run)
    }

    @Test("Without any metric's weights the exit code says so")
    func nothingAvailable() throws {
        let bench = try Bench()
        bench.metrics = []
        bench.unavailable = [.brightness, .spread]
        #expect(try bench.run().exitCode == 69)
    }

    @Test("A sample without what a metric needs is skipped with the reason, not failed")
    func skipped() throws {
        let bench = try Bench()
        bench.metrics = [.brightness, .wordiness]
        bench.samples[0].prompt = nil
        bench.samples[1].prompt = ""
        let outcome = try bench.run()
        #expect(outcome.exitCode == 0 && outcome.skippedScores == 8 && outcome.finishedScores == 24)
        let report = try StoredRun(store: bench.open(), run: outcome.run).content()
        let skipped = report.scores.filter { $0.status == .skipped }
        #expect(skipped.count == 8 && skipped.allSatisfy { $0.cause == .lacks(.prompt) })
        #expect(try bench.run().work == RunOutcome.Work())
    }

    @Test("A prompt of any characters goes in and comes out unchanged")
    func strangePrompts() throws {
        let bench = try Bench(samples: 1)
        let prompt =
            "it's \"quoted\"\n🦊 'x'); DROP TABLE video;--\u{0007} " + String(repeating: "word ", count: 1000)
        bench.samples[0].prompt = prompt
        bench.samples[0].id = "../🦊/\"a\"\nb"
        bench.metrics = [.wordiness]
        let outcome = try bench.run()
        #expect(outcome.isComplete)
        #expect(try bench.open().samples(run: outcome.run)[0].prompt == prompt)
        let paths = try bench.open().videos(run: outcome.run).compactMap(\.file?.path)
        #expect(paths.allSatisfy { $0.hasPrefix("videos/") && !$0.contains("..") && !$0.contains("\n") })
    }

    @Test("A full store ends the run and keeps what was committed")
    func fullStore() throws {
        let bench = try Bench()
        let pages = try bench.open().rows("PRAGMA page_count")[0]
        let small = try Store(path: bench.storePath, maximumPages: (Int(pages) ?? 0) + 6)
        #expect(throws: StoreError.full(path: bench.storePath)) {
            for seed in 0..<400 {
                bench.seeds = [UInt64(seed)]
                try bench.run(store: small)
            }
        }
        let store = try bench.open()
        #expect(try store.problems().isEmpty)
    }

    @Test("A folder for videos that cannot be written ends the run with its name")
    func unwritableFolder() throws {
        let bench = try Bench()
        try "a file".write(toFile: bench.folder + "/videos", atomically: true, encoding: .utf8)
        #expect {
            _ = try bench.run()
        } throws: { error in
            guard case RunnerError.unwritable(let path, _) = error else { return false }
            return path.hasPrefix(bench.folder + "/videos")
        }
    }

    @Test("A video that was changed is neither scored nor overwritten, and earlier runs stay as they were")
    func changedVideo() throws {
        let bench = try Bench(samples: 2)
        bench.metrics = [.brightness]
        let first = try bench.run()
        let store = try bench.open()
        func results(_ run: Int64) throws -> [String] {
            try store.rows(
                "SELECT * FROM scores_long WHERE run = \(run) ORDER BY variant, sample, seed, metric")
                + store.rows("SELECT * FROM set_score WHERE run = \(run)")
        }
        let before = try results(first.run)
        let file = try #require(try store.videos(run: first.run)[0].file)
        let path = store.absolute(file.path)
        let original = try Data(contentsOf: URL(fileURLWithPath: path))
        let other = Data("other bytes".utf8)
        try other.write(to: URL(fileURLWithPath: path))
        bench.metrics = [.brightness, .spread]
        let second = try bench.run()
        #expect(second.failedVideos == 1 && second.failedScores == 0 && second.exitCode == 2)
        #expect(second.finishedScores == 14)
        #expect(try Data(contentsOf: URL(fileURLWithPath: path)) == other)
        // The value of the old file counts no longer.
        #expect(
            try store.rows("SELECT sum(count) FROM overall_means WHERE run = \(second.run)") == ["14"])
        #expect(try results(first.run) == before)
        // The next run makes the video again, and leaves that file alone.
        let whole = try bench.run()
        let finished = try results(whole.run)
        #expect(whole.isComplete && whole.work.generated == 1)
        #expect(try Data(contentsOf: URL(fileURLWithPath: path)) == other)
        // A finished run keeps what it has when its command is repeated.
        let made = store.absolute(try #require(try store.videos(run: whole.run)[0].file).path)
        try other.write(to: URL(fileURLWithPath: made))
        #expect(try bench.run().isComplete)
        #expect(try results(whole.run) == finished)
        try FileManager.default.removeItem(atPath: made)
        #expect(try bench.run().isComplete)
        #expect(try Data(contentsOf: URL(fileURLWithPath: made)) == original)
        #expect(try results(first.run) == before)
    }

    @Test("Frames in a folder have the frame rate of every suite that scores them")
    func framesWithoutARate() throws {
        let bench = try Bench(samples: 1)
        let clip = bench.folder + "/clip"
        try FileManager.default.createDirectory(atPath: clip, withIntermediateDirectories: true)
        for place in 0..<8 {
            let frame = RGBImage(
                width: 16, height: 16, pixels: [UInt8](repeating: UInt8(place * 9), count: 768))
            try PNGWriter.write(frame, to: "\(clip)/\(place).png")
        }
        bench.samples[0].video = clip
        bench.imports = true
        for rate in [8.0, 16, 8] {
            bench.framesPerSecond = rate
            let outcome = try bench.run()
            #expect(outcome.isComplete)
            let found = try bench.open().videos(run: outcome.run).compactMap(\.file?.framesPerSecond)
            #expect(found == [rate])
        }
    }

    @Test("A file that the store does not know stays, and the video goes beside it")
    func occupied() throws {
        let bench = try Bench(samples: 1)
        func files() throws -> [String] {
            try bench.open().videos(run: 1).compactMap(\.file?.path)
        }
        #expect(try bench.run().isComplete)
        let paths = try files()
        // Killed before the videos were recorded: the same bytes are the same videos.
        try FileManager.default.removeItem(atPath: bench.storePath)
        #expect(try bench.run().isComplete && files() == paths)
        // The same where other bytes come out the second time, or where the file is somebody else's.
        try FileManager.default.removeItem(atPath: bench.storePath)
        let other = Data("other bytes".utf8)
        try other.write(to: URL(fileURLWithPath: bench.folder + "/" + paths[0]))
        let outcome = try bench.run()
        #expect(outcome.isComplete && outcome.failedVideos == 0)
        #expect(try files() == [paths[0].replacing(".mkv", with: "-2.mkv")] + paths.dropFirst())
        #expect(try Data(contentsOf: URL(fileURLWithPath: bench.folder + "/" + paths[0])) == other)
        #expect(try bench.run().work == RunOutcome.Work())
    }
}
