import Foundation
import GRDB
import Media
import SharedCases
import TestSupport
import Testing

private let withheld = "not_enough_data"

@Suite("The common protocol compares the same moments and picture", .slow)
struct CommonProtocolTests {
    private let score = "score a b --metrics flicker"
    private let common = "--protocol common"

    @Test(arguments: [[8.0, 24], [16, 24], [16, 25], [24, 25], [24, 30], [16, 30]])
    func theSameFootageAtTwoRatesIsEquivalent(rates: [Double]) throws {
        let footage = try Footage()
        try footage.write("a", .init(rate: rates[0]))
        try footage.write("b", .init(rate: rates[1], seconds: 2, side: 48, bars: 8))
        #expect(try footage.results(score).outcome() == withheld)
        #expect(try footage.results("\(score) \(common)").outcome() == "equivalent")
    }

    @Test func barsThatAModelPaintsOverAreRemoved() throws {
        let model = try PerfectModel(scenes: [])
        let scene = PanningScene("cat", width: 96, height: 64, length: 16, rate: 8)
        let row = 3 * scene.width
        func frame(_ number: Int, margin: Int, bars: Int) -> RGBImage {
            let black = [UInt8](repeating: 0, count: bars * row)
            let picture = scene.frame(number).pixels.dropFirst(margin * row).dropLast(margin * row)
            return RGBImage(width: 96, height: 64 + 2 * (bars - margin), pixels: black + picture + black)
        }
        try model.write((0..<16).map { frame($0, margin: 6, bars: 0) }, to: "a/cat.mkv")
        try model.write(
            (0..<16).map { $0 == 0 ? frame(0, margin: 6, bars: 22) : frame($0, margin: 0, bars: 16) },
            to: "b/cat.mkv")
        let results = try model.results("\(score) \(common)")
        #expect(
            try results.summary("temporal_flickering", of: "a").mean
                == results.summary("temporal_flickering", of: "b").mean)
    }

    @Test func twoFormatsAreListedInTheOrderOfTheirModels() throws {
        let footage = try Footage()
        try footage.write("a", .init(rate: 24, side: 32))
        try footage.write("b", .init(rate: 8, seconds: 3, side: 48))
        let output = try footage.project.run(line: score).output.split(whereSeparator: \.isWhitespace)
        #expect(output.joined(separator: " ").contains(#/“a” and “b” .*32×32 and 48×48.*24 and 8 fps/#))
    }

    @Test func untestedPairsAreCountedInEachMetric() throws {
        let footage = try Footage()
        try footage.write("a", .init())
        try footage.write("b", .init(rate: 16, bars: 8))
        try footage.write("c", .init(rate: 24, flicker: 12))
        let command = "score a b c --metrics flicker,subject_consistency --weights demo"
        let untested = try #require(footage.results(command).comparisons).filter { $0.verdict == withheld }
        #expect(untested.count { $0.metric == "temporal_flickering" } == 2)
        #expect(untested.count { $0.metric == "subject_consistency" } == 3)
        let output = try footage.project.run(line: command).output.split(whereSeparator: \.isWhitespace)
        #expect(
            output.joined(separator: " ").contains(#/ 2 [a-z ]*in temporal flickering.* 3 [a-z ]*in subject/#)
        )
    }

    @Test func theGateNeedsTheSameRivalsInBothExperiments() throws {
        let footage = try Footage()
        try footage.write("a", .init(rate: 24))
        try footage.write("b", .init(rate: 12))
        try footage.write("c", .init(rate: 8))
        let gate = "compare new old --fail-if-worse --system a --baseline a".components(separatedBy: " ")
        try footage.results("score a b c --metrics flicker \(common) --out old")
        try footage.results("\(score) \(common) --out new")
        let advice = try footage.project.run(gate, status: 4).output.split(whereSeparator: \.isWhitespace)
        #expect(advice.joined(separator: " ").contains("the same models"))
        try footage.results("score a b c --metrics flicker \(common) --out new")
        try footage.project.run(gate, status: 0)
    }

    @Test(arguments: ["", " --dry-run"]) func rivalsWithBarsAreNotToldToCropEachVideo(option: String) throws {
        let footage = try Footage()
        try footage.write("a", .init(bars: 4))
        try footage.write("b", .init(bars: 12))
        let result = try footage.project.run(line: score + option)
        let messages = (result.output + result.errors).split(whereSeparator: \.isWhitespace).joined(
            separator: " ")
        #expect(messages.contains(common))
        #expect(!messages.contains("--crop"))
    }

    @Test(arguments: ["a", "b"]) func theBetterModelWinsInEitherFormat(better: String) throws {
        let footage = try Footage()
        try footage.write("a", .init(rate: 16, flicker: better == "a" ? 0 : 12))
        try footage.write("b", .init(rate: 25, side: 48, bars: 8, flicker: better == "b" ? 0 : 12))
        #expect(try footage.results("\(score) \(common)").outcome() == better)
    }

    /// This flicker costs less than the automatic margin, and more than the given one.
    @Test func resamplingExplainsADifferenceWithinTheMargin() throws {
        let footage = try Footage()
        try footage.write("a", .init(rate: 16, flicker: 1.5))
        try footage.write("b", .init(rate: 24))
        let command = "\(score) \(common) --margin 0.01"
        #expect(try footage.results(command).outcome() == withheld)
        #expect(try footage.results("\(command) --allow resampling").outcome() == "b")
    }

    @Test(arguments: [(24.0, "equivalent"), (25.0, withheld)])
    func unevenStepsCostTheVerdictOnSmoothness(rate: Double, outcome: String) throws {
        let footage = try Footage()
        try footage.write("a", .init(side: 64))
        try footage.write("b", .init(rate: rate, side: 64))
        let results = try footage.results(
            "score a b --metrics flicker,motion_smoothness --weights demo \(common)")
        #expect(results.outcome("motion_smoothness") == outcome)
        #expect(results.outcome() == "equivalent")
    }

    @Test func referencesAreCutAlike() throws {
        let footage = try Footage()
        try footage.write("real", .init(rate: 24, seconds: 3))
        try footage.write("a", .init(seconds: 3))
        try footage.write("b", .init(rate: 24, seconds: 2, bars: 8))
        let results = try footage.results(
            "score a b --reference real --metrics psnr,fvd@i3d-tats --weights demo \(common)")
        for model in ["a", "b"] {
            #expect(results.mean("psnr", of: model) == 100)
            #expect(try abs(#require(results.mean("fvd", of: model))) < 0.01)
        }
        #expect(results.outcome("psnr") == "equivalent")
    }

    @Test func scoresOfOtherFormatsAreNotReused() throws {
        let footage = try Footage()
        try footage.write("a", .init(rate: 24))
        try footage.write("b", .init(rate: 12))
        try footage.write("c", .init(rate: 8, side: 24))
        let commands = ["a b", "a b \(common)", "a b c \(common)", "a b"].map {
            "score \($0) --metrics flicker"
        }
        var means: [Double?] = []
        for (index, command) in commands.enumerated() {
            let results = try footage.results("\(command) --out out")
            #expect(
                try results.aggregates == footage.results("\(command) --out fresh\(index)/out").aggregates)
            means.append(results.mean("temporal_flickering", of: "a"))
        }
        #expect(Set(means).count == 3)
    }

    @Test(.withReports) func thePageAndTheViewsHaveTheScoredFrames() throws {
        let footage = try Footage()
        try footage.write("a", .init())
        try footage.write("b", .init(rate: 24))
        try footage.results("\(score) \(common) --out out")
        #expect(try footage.project.text("out/report.md").contains("67 %"))
        let lastFrames = try DatabaseQueue(path: footage.project.path("out/store.sqlite")).read {
            try Int.fetchAll($0, sql: "SELECT max(frame) FROM current_frames GROUP BY variant, metric")
        }
        #expect(lastFrames == [7, 7, 7, 7])
    }

    @Test func anUnknownRateIsAskedFor() throws {
        let footage = try Footage()
        for sample in 0..<2 {
            try footage.project.put("a/\(sample).npy", sample, frames: 4)
            try footage.project.put("b/\(sample).npy", sample, frames: 8)
        }
        let question = try footage.errors("\(score) \(common)", status: 64)
        let option = try #require(question.firstMatch(of: #/--fps [a-zA-Z=,]+/#)).0
        try footage.results("\(score) \(common) \(option.replacing("RATE", with: "8"))")
    }

    @Test(arguments: ["fps=24", "fps=24, frames=24, width=48, height=48, image_fit='crop'"])
    func aScriptIsComparedWithFinishedVideos(fields: String) throws {
        let footage = try Footage()
        try footage.write("made", .init(rate: 24, side: 48, flicker: 12))
        try footage.write("rival", .init())
        try footage.writeScript(declaring: fields)
        try footage.project.write(
            "{test_sets: [set], models: [model.py, rival/], metrics: [flicker], lossless: true, protocol: common}",
            to: "plan.yaml")
        let first = try footage.results("sweep plan.yaml")
        #expect(first.outcome() == "rival")
        #expect(try footage.results("sweep plan.yaml").aggregates == first.aggregates)
        #expect(footage.project.takeCalls() == 8)
    }

    @Test func shardsNeedADeclaredFormat() throws {
        let footage = try Footage()
        try footage.write("made", .init(rate: 24, flicker: 12))
        try footage.write("rival", .init())
        try footage.writeScript(declaring: "fps=24")
        try footage.project.write(
            "{test_sets: [set], models: [model.py, rival/], metrics: [flicker], lossless: true, protocol: common}",
            to: "plan.yaml")
        #expect(try footage.errors("sweep plan.yaml --shard 1/2", status: 64).contains("image_fit"))

        try footage.writeScript(declaring: "fps=24, frames=24, width=32, height=32, image_fit='crop'")
        for shard in ["1/2", "2/2"] { try footage.project.run(["sweep", "plan.yaml", "--shard", shard]) }
        let merged = try footage.errors("merge plan.yaml", status: 0)
        #expect(try footage.results("sweep plan.yaml").outcome() == "rival", "\(merged)")
    }
}

@Suite("An option excuses only what it has made equal", .slow)
struct ExcusedFormatTests {
    private let score = "score a b --metrics flicker"

    @Test(arguments: ["--protocol consisti2v-256", "--fps 8", "--fps 8 --protocol common"])
    func aHigherRateDoesNotWin(option: String) throws {
        let footage = try Footage()
        try footage.write("a", .init(seconds: 2))
        try footage.write("b", .init(rate: 24, seconds: 2, flicker: 1))
        let results = try footage.results("\(score) \(option)")
        let means = try ["a", "b"].map { try #require(results.mean("temporal_flickering", of: $0)) }
        #expect(means[1] > means[0])
        #expect(results.outcome() == withheld)
    }

    @Test func aStatedRateCorrectsAFalseLabel() throws {
        let footage = try Footage()
        try footage.write("a", .init(flicker: 12))
        try footage.write("b", .init(label: 24))
        #expect(try footage.results(score).outcome() == withheld)
        #expect(try footage.results("\(score) --fps 8").outcome() == "b")
    }

    @Test func theAdviceForAFalseLabelGivesTheTrueAnswer() throws {
        let footage = try Footage()
        try footage.write("a", .init())
        try footage.write("b", .init(label: 16))
        let advice = try footage.project.run(score.components(separatedBy: " ")).output.firstMatch(
            of: #/--fps\s+(\S+)/#)
        #expect(try footage.results("\(score) --fps \(#require(advice).1)").outcome() == "equivalent")
    }

    @Test func flickerThatIsDroppedWinsNothing() throws {
        let footage = try Footage()
        try footage.write("a", .init(rate: 24, flicker: 6))
        try footage.write("b", .init(rate: 16, pulse: 25))
        #expect(try footage.results("\(score) --protocol common").outcome() == withheld)
        #expect(try footage.results("\(score) --protocol common --allow thinning").outcome() == "b")
    }

    @Test func anImportKeepsTheRateOfOriginalsThatAreGone() throws {
        let footage = try Footage()
        try footage.writeScript(declaring: "")
        try footage.write("slow", .init(seconds: 2))
        try footage.write("fast", .init(rate: 24, seconds: 2, flicker: 1))
        for name in ["slow", "fast"] {
            try footage.project.run(
                ["import", name, name, "--suite", "set", "--protocol", "consisti2v-256", "--out", "models"])
            try FileManager.default.removeItem(atPath: footage.project.path(name))
        }
        let sweep = "sweep set --model models/systems/slow.json,models/systems/fast.json --metrics flicker"
        #expect(try footage.results(sweep).outcome() == withheld)

        // As an earlier version has written them.
        for name in ["slow", "fast"] {
            let path = footage.project.path("models/systems/\(name).json")
            let text = try String(contentsOfFile: path, encoding: .utf8)
            try text.replacing("original_format", with: "unread").write(
                toFile: path, atomically: true, encoding: .utf8)
        }
        #expect(try footage.results("\(sweep) --out older").outcome() == withheld)
    }

    @Test func aVideoAtAnotherRateThanTheDeclaredOneFails() throws {
        let footage = try Footage()
        try footage.write("made", .init(rate: 24))
        try footage.writeScript(declaring: "fps=8")
        let sweep = ["sweep", "set", "--model", "model.py", "--metrics", "flicker", "--limit", "1"]
        #expect(try Tool.run(sweep, in: footage.project.path("")).status != 0)
        try footage.writeScript(declaring: "fps=24")
        try footage.project.run(sweep)
        try footage.writeScript(declaring: "fps=8, options={'fps': 8}")
        try footage.project.run(sweep + ["--generator-option", "fps=24"])
    }

    @Test(arguments: [(10.0, "b"), (30.0, withheld)])
    func aConversionKeepsTheCompression(rateFactor: Double, outcome: String) throws {
        let footage = try Footage()
        try footage.write("a", .init(seconds: 2, flicker: 12, encoding: .h264(quality: 10)))
        try footage.write("b", .init(seconds: 2, side: 48, encoding: .h264(quality: rateFactor)))
        #expect(try footage.results("\(score) --protocol consisti2v-256").outcome() == outcome)
    }
}
