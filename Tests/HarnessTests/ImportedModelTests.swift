import Benchmarks
import Checkpoints
import Foundation
import Hashing
import Media
import Reports
import HarnessTestSupport
import I2VBenchKit
import Store
import Testing
import TestSupport
import Workers

@Suite("Systems that were imported", .slow)
struct ImportedModelTests {
    /// A test set of three pictures in a folder of its own, and two variants with videos for it.
    private struct Lab {
        let folder: String
        let registry: TestSetRegistry

        /// - Parameter categories: of the test set, each with one sample of its name.
        init(categories: String = "") throws {
            folder =
                FileManager.default.temporaryDirectory.appendingPathComponent(
                    "i2vbench systems " + UUID().uuidString
                ).path
            let testSet = folder + "/suites/mine"
            try FileManager.default.createDirectory(atPath: testSet, withIntermediateDirectories: true)
            let text = """
                {id: mine, version: "1", title: Mine, summary: for tests, source: manifest, manifest: rows.csv,
                 metrics: [temporal_flickering], weights: synthetic, protocol: {frames: 8, size: [16, 16], fps: 8}
                 \(categories)}
                """
            try text.write(toFile: testSet + "/suite.yaml", atomically: true, encoding: .utf8)
            var rows = "id,category,image,prompt\n"
            for name in ["one", "two", "three"] {
                try Data(PNGWriter.encode(Self.frame(7))).write(
                    to: URL(fileURLWithPath: "\(testSet)/\(name).png"))
                rows += "\(name),\(categories.isEmpty ? "all" : name),\(name).png,picture \(name)\n"
            }
            try rows.write(toFile: testSet + "/rows.csv", atomically: true, encoding: .utf8)
            registry = try TestSetRegistry(root: folder + "/suites")
        }

        static func frame(_ level: Int) -> RGBImage {
            RGBImage(width: 16, height: 16, pixels: [UInt8](repeating: UInt8(level), count: 768))
        }

        /// Videos whose neighbouring frames differ by `step`, and so by that much flicker.
        func variant(
            _ name: String, _ videos: [String: Int], frames: Int = 8, comparison: ComparisonProtocol? = nil
        ) throws -> String {
            let place = "\(folder)/\(name)"
            try FileManager.default.createDirectory(atPath: place, withIntermediateDirectories: true)
            for (video, step) in videos {
                try VideoWriter.write(
                    (0..<(comparison?.frames ?? frames)).map { Self.frame($0 % 2 * step) },
                    to: "\(place)/\(video).mkv", frameRate: FrameRate(8),
                    encoding: .ffv1)
            }
            let testSet = try registry.testSet("mine")
            return try ModelImport(testSet: testSet, comparison: comparison).run(
                name: name, videos: place, folder: "\(folder)/systems"
            ).file
        }

        func resolve(_ variantIDs: [String], generators: [String] = [], metrics: [String]? = nil) throws
            -> ResolvedPlan
        {
            var configuration = RunConfiguration(.generate(testSet: "mine", files: nil))
            configuration.metrics = metrics
            configuration.importedModels = variantIDs
            configuration.generators = generators.map { ChosenGenerator($0) }
            let locator = WeightLocator(environment: [:], home: URL(fileURLWithPath: folder))
            return try PlanResolver(suites: registry, locator: locator).resolve(configuration)
        }

        func run(_ resolved: ResolvedPlan) throws -> (RunOutcome, [String]) {
            let store = try Store(path: folder + "/store.sqlite")
            let outcome = try Runner(resolved, store: store, videoRoot: folder + "/videos").run()
            return (
                outcome,
                try store.rows("SELECT variant, count, round(mean * 255) FROM overall_means ORDER BY variant")
            )
        }
    }

    @Test("An input image is cut out of its video once, and again when the video has changed")
    func inputsAreRemembered() throws {
        let lab = try Lab()
        let (clips, decodes) = (lab.folder + "/clips", Counter())
        try FileManager.default.createDirectory(atPath: clips, withIntermediateDirectories: true)
        let testSetRegistry = try TestSetRegistry(decoder: MediaDecoder { _ in decodes.add() })
        var configuration = RunConfiguration(.generate(testSet: "folder", files: clips))
        (configuration.metrics, configuration.weights) = (["temporal_flickering"], "demo")
        let locator = WeightLocator(environment: [:], home: URL(fileURLWithPath: lab.folder))
        try FileDigests.$current.withValue(FileDigests()) {
            for (level, count) in [(10, 1), (10, 1), (20, 2)] {
                if decodes.value < count {
                    try VideoWriter.write(
                        [Lab.frame(level), Lab.frame(0)], to: clips + "/a.mkv", frameRate: FrameRate(8))
                }
                let resolved = try PlanResolver(suites: testSetRegistry, locator: locator).resolve(
                    configuration)
                #expect(resolved.samples.map(\.imageHash) == [Lab.frame(level).contentHash])
                #expect(decodes.value == count)
            }
        }
    }

    @Test("Whether an input image has room to pan is known without decoding it again", arguments: [32, 16])
    func sizesAreRemembered(width: Int) throws {
        let lab = try Lab()
        let (clips, decodes) = (lab.folder + "/clips", Counter())
        try FileManager.default.createDirectory(atPath: clips, withIntermediateDirectories: true)
        let frame = RGBImage(width: width, height: 16, pixels: [UInt8](repeating: 9, count: width * 48))
        try VideoWriter.write([frame, frame], to: clips + "/a.mkv", frameRate: FrameRate(8))
        var configuration = RunConfiguration(.generate(testSet: "folder", files: clips))
        (configuration.metrics, configuration.weights) = (["temporal_flickering"], "demo")
        configuration.generatorOptions = ["camera": .text("pan_left")]
        let resolver = PlanResolver(
            suites: try TestSetRegistry(decoder: MediaDecoder { _ in decodes.add() }),
            locator: WeightLocator(environment: [:], home: URL(fileURLWithPath: lab.folder)))
        let counts = try FileDigests.$current.withValue(FileDigests()) {
            try (0..<2).map { _ in
                do {
                    _ = try resolver.resolve(configuration)
                    #expect(width == 32)
                } catch RunnerError.firstFrame(_, let reason) {
                    #expect(width == 16 && reason.contains("16×16"))
                }
                return decodes.value
            }
        }
        #expect(counts == [1, 1])
    }

    @Test("Metrics are computed on the samples that the suite has for them")
    func lists() throws {
        let lab = try Lab(
            categories:
                ", categories: [{id: one, except: [temporal_flickering]}, {id: three, only: [isim_first]}]")
        let videos = try lab.variant("First", ["one": 5, "two": 15, "three": 25])
        #expect(try lab.resolve([videos]).plan.selection == ["two"])
        let resolved = try lab.resolve([videos], metrics: ["temporal_flickering", "clipsim"])
        #expect(resolved.plan.selection == ["one", "two"])
        let (outcome, means) = try lab.run(resolved)
        #expect(outcome.exitCode == 0 && outcome.finishedScores == 3 && outcome.skippedScores == 1)
        #expect(means.count == 2, "\(means)")
    }

    @Test("Every system is a row; videos with numbers count one by one; what lacks is a failure")
    func rows() throws {
        let lab = try Lab()
        let first = try lab.variant("First", ["one": 5, "two": 15, "three": 25])
        let second = try lab.variant("Second", ["one-0": 0, "one-1": 10, "two-0": 20])
        let resolved = try lab.resolve([first, second])
        #expect(resolved.plan.variants.map(\.id) == ["First", "Second"])
        #expect(resolved.plan.videoCount == 3 + 6)
        let (outcome, means) = try lab.run(resolved)
        // Second lacks two-1, three-0 and three-1.
        #expect(outcome.failedVideos == 3 && outcome.exitCode == 2)
        #expect(means == [#""First" | 3 | 240.0"#, #""Second" | 3 | 245.0"#])
        #expect(try lab.run(resolved).0.work.scored == 0)
    }

    @Test("Systems that were brought to a protocol are not ranked with others; the report says why")
    func protocols() throws {
        let lab = try Lab()
        let native = try lab.variant("Native", ["one": 5, "two": 15, "three": 25])
        let (first, second) = (
            try lab.variant("First", ["one": 8, "two": 16, "three": 24], comparison: .consistI2V),
            try lab.variant("Second", ["one": 4, "two": 12, "three": 20], comparison: .consistI2V)
        )
        func text(_ variantIDs: [String]) throws -> (ReportContent, String) {
            let (outcome, _) = try lab.run(try lab.resolve(variantIDs))
            let report = try StoredRun(store: try Store(path: lab.folder + "/store.sqlite"), run: outcome.run)
                .report()
            return (report.content, MarkdownRenderer().render(report.document))
        }
        let (pair, apart) = try text([native, first])
        #expect(pair.variants.map(\.protocols) == [nil, ["consisti2v-256"]])
        #expect(
            pair.rankedVariants.ranked.isEmpty && !apart.contains("**9") && apart.contains("Not ranked: "))
        let (all, ranked) = try text([native, first, second])
        #expect(all.rankedVariants.ranked == ["First", "Second"])
        #expect(all.rankedVariants.apart.map(\.variantID) == ["Native"])
        // Of the three, the variant without a protocol would be between the others.
        #expect(ranked.contains("First") && ranked.contains("Second"))
        #expect(ranked.contains("“Native” (original size and length)"))
    }

    @Test("A system with other videos is another row, even under the same name")
    func identity() throws {
        let lab = try Lab()
        let before = try lab.resolve([lab.variant("First", ["one": 5])]).plan
        let after = try lab.resolve([lab.variant("First", ["one": 6])]).plan
        #expect(before.variants[0].generator != after.variants[0].generator)
        #expect(try before.hash != after.hash)
    }

    @Test("Rows without a name of their own, and none at all, are refused")
    func refusals() throws {
        let lab = try Lab()
        let file = try lab.variant("First", ["one": 5])
        #expect(throws: RunnerError.sameLabel("First")) { _ = try lab.resolve([file, file]) }
        #expect(throws: RunnerError.noModels(testSet: "mine")) { _ = try lab.resolve([]) }
        try FileManager.default.removeItem(atPath: lab.folder + "/First/one.mkv")
        #expect(
            throws: RunnerError.changedModel(
                name: "First", videos: [DatasetFinding(.missing, lab.folder + "/First/one.mkv")])
        ) { _ = try lab.resolve([file]) }
    }

    @Test("Real clips of a data set are seen at the size and length of the protocol")
    func referenceProtocol() throws {
        let bench = try Bench(samples: 2)
        bench.sets = [MeanOfSet()]
        // A bright stripe at the sides, and frames after the eighth: both must not count.
        let path = bench.folder + "/real.mkv"
        let frames = (0..<12).map { frame in
            RGBImage(
                width: 64, height: 16,
                pixels: (0..<16 * 64).flatMap { place -> [UInt8] in
                    let isInside = (24..<40).contains(place % 64) && frame < 8
                    return [UInt8](repeating: isInside ? 40 : 250, count: 3)
                })
        }
        try VideoWriter.write(frames, to: path, frameRate: FrameRate(25), encoding: .ffv1)
        let rule = TestSetProtocol(frames: 8, width: 16, height: 16, framesPerSecond: 8)
        func compare(with reference: ReferenceSource, _ hash: String) {
            bench.reference = reference
            bench.plannedReference = PlannedReference(kind: .videos, title: hash, hash: hash)
        }
        compare(with: .videos([path], rule), "framed")
        func value() throws -> Double {
            let outcome = try bench.run()
            let scores = try bench.open().setScores(run: outcome.run)
            return try #require(scores.first { $0.metric == "set_mean" }?.value)
        }
        let framed = try value()
        #expect(bench.decodes.value > 0)
        compare(with: .videos([path]), "whole")
        // All of it has the mean (8 · (40 + 3 · 250) / 4 + 4 · 250) / 12, the window 40.
        #expect(abs(framed - (try value()) - (215 - 40)) < 1e-3)
        compare(with: .videos([path], rule), "framed")
        let forwards = bench.features.forwards.value
        #expect(abs(try value() - framed) < 1e-9 && bench.features.forwards.value == forwards)
    }
}
