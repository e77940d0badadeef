import Foundation
import Store
import TestSupport
import Testing

@Suite("--until-decided", .slow)
struct UntilDecidedTests {
    private struct Printed: Decodable {
        struct Stopping: Decodable, Equatable {
            struct Variant: Decodable, Equatable { var samples: Int }

            struct Decision: Decodable, Equatable {
                var verdict: String
                var samples: Int
                var difference: Double
            }

            var totalVideos: Int
            var usedVideos: Int
            var undecided: Int
            var variants: [Variant]
            var decisions: [Decision]
        }

        var earlyStopping: Stopping?
    }

    private static let samples = 100
    private static let score = ["score", "still", "slight", "heavy", "--metrics", "flicker"]
    private static let flag = ["--until-decided", "flicker"]

    private let project: Project

    /// Frames alternate between two shades, so flickering is about 1, 0.9 and 0.4.
    init() throws {
        project = try Project()
        for (model, step) in ["still": 0, "slight": 25, "heavy": 150] {
            for sample in 0..<Self.samples {
                let shades = [sample, sample + step + sample % 3].map {
                    [UInt8](repeating: UInt8($0), count: 8 * 8 * 3)
                }
                try project.write(
                    Project.arrayHeader(shape: "2, 8, 8, 3") + shades.joined(), to: "\(model)/v\(sample).npy")
            }
        }
    }

    private func stopping(_ words: [String], status: Int32 = 0) throws -> Printed.Stopping? {
        (try project.json(words, status: status) as Printed).earlyStopping
    }

    @Test(.withReports) func eachModelStopsWhenItsComparisonsAreDecided() throws {
        let found = try #require(try stopping(Self.score + Self.flag + ["--out", "out"]))
        #expect(found.variants.map(\.samples) == [56, 56, 16])
        #expect(found.decisions.map(\.samples) == [56, 16, 16])
        #expect(found.decisions.map(\.verdict) == ["worse", "worse", "worse"])
        #expect(found.usedVideos == 128)
        let report = try project.text("out/report.md")
        #expect(
            report.contains(
                "**Stopped early.** Every comparison is decided in temporal flickering after 128 of 300 videos."
            ))
        #expect(!report.contains("Not ranked"))
        let store = try Store(path: project.path("out/store.sqlite"), access: .readOnly)
        #expect(try store.runs().map(\.state) == [.finished])
        #expect(try store.rows("SELECT 1 FROM current_scores").count == 128)
    }

    @Test(.withReports) func theFullRunReusesEverythingAndChangesNoStoppingPoint() throws {
        let first = try stopping(Self.score + Self.flag + ["--out", "a/out", "--threads", "1"])
        let full = try project.run(Self.score + ["--out", "a/out", "--verbose"])
        #expect(full.errors.contains("172 decoded"))
        #expect(try !project.text("a/out/details.md").contains("Early stopping"))
        #expect(try stopping(Self.score + Self.flag + ["--out", "a/out"]) == first)
        try project.run(Self.score + ["--out", "b/out"])
        #expect(try stopping(Self.score + Self.flag + ["--out", "b/out"]) == first)
        #expect(try stopping(Self.score + Self.flag + ["--out", "c/out", "--device", "cpu,cpu"]) == first)
    }

    @Test func aWideMarginAndADamagedVideo() throws {
        let pair = ["score", "still", "slight", "--metrics", "flicker", "--out", "out"] + Self.flag
        let wide = try stopping(pair + ["--margin", "50%"])
        #expect(wide?.decisions.map(\.verdict) == ["equivalent"])
        for sample in stride(from: 0, to: Self.samples, by: 10) {
            try project.write("damaged", to: "slight/v\(sample).npy")
        }
        let damaged = try #require(try stopping(pair, status: 2))
        #expect(damaged.undecided == 0)
        #expect(damaged.decisions[0].samples < damaged.variants[0].samples)
        // The damaged videos could be its worst.
        try project.run(
            [
                "compare", "out", "--system", "slight", "--baseline", "still", "--fail-if-worse", "--margin",
                "50%",
            ], status: 4)
    }

    @Test func laterTestsDoNotRequestAFailedVideoAgain() throws {
        let failing = Project.generator.replacing(
            "    draw =",
            with: """
                    print(request['seed'], request['options']['ckpt'], file=open('requests.txt', 'a'))
                    if request['seed'] % 3 == 0: raise ValueError('no video')
                    draw =
                """)
        try project.write(failing, to: "model.py")
        for name in ["a", "b"] { try project.write(name, to: name) }
        let words = [
            "sweep", try TinyInputs.samples, "--generator", "model.py", "--vary", "ckpt=a,b", "--metrics",
            "flicker",
        ]
        let found = try #require(
            try stopping(words + Self.flag + ["--margin", "0", "--out", "out"], status: 2))
        // All 32 samples take several tests, and each test could have asked again.
        #expect(found.usedVideos == 64)
        // An error that follows another one is tried once more, at once, in a new process.
        let requests = try project.text("requests.txt").split(separator: "\n")
        let repeats = zip(requests, requests.dropFirst()).count(where: ==)
        #expect(Set(requests).count == 64)
        #expect(requests.count - repeats == 64)
    }

    @Test func anyNumberOfAStoppedRunCanBeReproduced() throws {
        try project.run(
            [
                "ablate", "demo", "--limit", "1", "--steps", "1", "--frames", "4", "--rows", "full,S.Cond",
                "--metrics",
                "flicker,psnr", "--out", "out",
            ]
                + Self.flag)
        try project.run(["reproduce", "out:1:summary:ConsistI2V/psnr", "--execute"])
    }

    @Test func theGateUsesTheSequentialTest() throws {
        try project.run(Self.score + Self.flag + ["--out", "out"])
        let gate = ["compare", "out", "--fail-if-worse", "--json"]
        let failed = try project.run(gate + ["--system", "heavy", "--baseline", "still"], status: 3)
        #expect(failed.output.contains("confidence_sequence"))
        try project.run(gate + ["--system", "still", "--baseline", "heavy", "--allow", "all"])
        try project.run(gate + ["--system", "heavy", "--baseline", "still", "--margin", "200%"])
    }

    @Test(.withReports) func aSweepLeavesOutDistributionMetricsAndPublishedResults() throws {
        try project.write(
            """
            { test_sets: [{ test_set: demo, limit: 2, table: 3 }], models: consisti2v, ablations: [full, S.Cond],
              metrics: [flicker, fvd], options: { steps: 1 }, with_published: true }
            """, to: "plan.yaml")
        let result = try project.run(["sweep", "plan.yaml", "--out", "out"] + Self.flag)
        #expect(result.output.contains("not computed with --until-decided"))
        let report = try project.text("out/report.md")
        #expect(report.contains("**Not decided.** Some comparisons are undecided"))
        #expect(try !project.text("out/details.md").contains("(published)"))
        #expect(!FileManager.default.fileExists(atPath: project.path("out/table-3.md")))
        try project.run(["report", "out", "--paper", "--with-published", "--out", "paper"])
        #expect(try !project.text("paper/report.md").contains("(published)"))
        for command in [
            ["sweep", "plan.yaml", "--shard", "1/2"], ["slurm", "submit", "plan.yaml", "--array", "2"],
        ] {
            #expect(
                try project.run(command + Self.flag, status: 64).errors.contains(
                    "Shards do not see each other"))
        }
    }

    @Test(arguments: [
        ["still", "heavy", "--metrics", "IS", "--until-decided", "IS", "no sequential test"],
        ["still", "heavy", "--metrics", "flicker", "--until-decided", "isim", "Add it to --metrics"],
        ["still", "heavy", "--metrics", "flicker", "--until-decided", "flickr", "flicker"],
        ["still", "heavy", "--metrics", "clipsim", "--until-decided", "clipsim", "It would be skipped"],
        ["still", "--metrics", "flicker", "--until-decided", "flicker", "at least two models"],
    ])
    func whatCannotBeDecidedIsRejected(words: [String]) throws {
        let result = try project.run(
            ["score"] + words.dropLast() + ["--weights", "demo", "--reference", "still"], status: 64)
        #expect(result.errors.contains(words[words.count - 1]))
    }

    @Test(.withReports) func marginsReachScoreAndReport() throws {
        try project.run([
            "score", "still", "slight", "--metrics", "flicker", "--margin", "20%", "--out", "out",
        ])
        #expect(try project.text("out/report.md").contains("equivalent within ±20 %"))
        try project.run(["report", "out", "--margin", "flicker=15"])
        #expect(try project.text("out/report.md").contains("equivalent within ±15."))
    }
}
