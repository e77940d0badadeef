import Benchmarks
import Foundation
import Media
import Metrics
import HarnessTestSupport
import I2VBenchKit
import Statistics
import Store
import Tensor
import Testing

@Suite("Metrics of sets")
struct SetTests {
    @Test("Sets are evaluated from cached features, and again only when something changed")
    func evaluation() throws {
        let bench = try Bench()
        let metric = MeanOfSet(needsReference: false)
        bench.sets = [metric]
        let outcome = try bench.run()
        #expect(outcome.isComplete && outcome.scores == 48)
        #expect(metric.evaluations.value == 2)
        let forwards = bench.features.forwards.value
        let store = try bench.open()
        let rows = try store.rows(
            "SELECT variant, count, round(value - (SELECT avg(value) FROM scores_long WHERE metric = 'brightness' "
                + "AND variant = set_values.variant), 6) FROM set_values ORDER BY variant")
        #expect(rows == [#""bare" | 8 | 0.0"#, #""full" | 8 | 0.0"#])
        // A single video has no value of such a metric.
        #expect(
            try store.rows("SELECT DISTINCT value FROM scores_long WHERE metric = 'set_mean'") == ["NULL"])
        #expect(try store.rows("SELECT * FROM overall_means WHERE metric = 'set_mean'").isEmpty)
        #expect(try bench.run().work.scored == 0)
        #expect(metric.evaluations.value == 2 && bench.features.forwards.value == forwards)
        // Another plan over the same sets.
        bench.metrics = [.brightness]
        let next = try bench.run().run
        #expect(next != outcome.run && metric.evaluations.value == 2)
        #expect(try store.setScores(run: next) == store.setScores(run: outcome.run))
        bench.samples.removeLast()
        try bench.run()
        #expect(metric.evaluations.value == 4 && bench.features.forwards.value == forwards)
    }

    @Test("Without a reference set the value is left out, with the reason")
    func noReference() throws {
        let bench = try Bench()
        bench.sets = [MeanOfSet()]
        let outcome = try bench.run()
        #expect(outcome.isComplete && outcome.failedSets == 0)
        let failures = try bench.open().setFailures(run: outcome.run)
        #expect(failures.count == 2 && failures.allSatisfy { $0.isOmission })
        #expect(failures[0].cause == .lacks(.referenceSet))
    }

    @Test("Reference videos are read once, also several at a time; bad ones are counted", arguments: [1, 3])
    func referenceVideos(jobs: Int) throws {
        let bench = try Bench()
        bench.jobs = jobs
        bench.sets = [MeanOfSet()]
        let paths = try realVideos(in: bench.folder)
        bench.reference = .videos(paths)
        let outcome = try bench.run()
        #expect(outcome.exitCode == 2 && outcome.failedReferences == 1)
        let store = try bench.open()
        let values = try store.setScores(run: outcome.run).filter { $0.metric == "set_mean" }
        #expect(values.count == 2 && values.allSatisfy { $0.referenceCount == 3 })
        // In the order in which they were given, whichever was read first.
        let places = try paths.dropFirst().map {
            try #require(values[0].details.firstRange(of: FileHash.of($0))).lowerBound
        }
        #expect(places == places.sorted())
        let forwards = bench.features.forwards.value
        try bench.run()
        #expect(bench.features.forwards.value == forwards)
    }

    @Test("Real clips of a data set are opened once, and not at all when their features are known")
    func referencesUnderAProtocol() throws {
        let bench = try Bench(samples: 1)
        bench.sets = [MeanOfSet()]
        let form = TestSetProtocol(frames: 2, width: 8, height: 8, framesPerSecond: 8)
        bench.reference = .videos(try realVideos(in: bench.folder), form)
        // The missing one leaves the run open, so that the second looks at all of them again.
        for _ in 0..<2 {
            let outcome = try bench.run()
            #expect(outcome.failedReferences == 1 && bench.decodes.value == outcome.videos + 3)
            #expect(try bench.open().setScores(run: outcome.run).map(\.referenceCount) == [3, 3])
        }
    }

    /// One that is missing, then three of two frames.
    private func realVideos(in folder: String) throws -> [String] {
        try [folder + "/missing.mkv"]
            + (0..<3).map { index in
                let path = "\(folder)/real \(index).mkv"
                let frame = RGBImage(
                    width: 16, height: 16, pixels: [UInt8](repeating: UInt8(10 * index), count: 768))
                try VideoWriter.write([frame, frame], to: path, frameRate: FrameRate(8), encoding: .ffv1)
                return path
            }
    }
}
