import Foundation
import GRDB
import TestSupport
import Testing

private let withheld = "not_enough_data"

@Suite("Paired metrics compare models on the same reference frames", .slow)
struct ReferenceTimesTests {
    private let footage: Footage
    private let score = "score a b --reference real --metrics psnr"
    private let common = "--protocol common"

    init() throws { footage = try Footage() }

    private func means(_ results: Footage.Results) -> [Double?] {
        ["a", "b"].map { results.mean("psnr", of: $0) }
    }

    private func output(of line: String) throws -> String {
        let result = try footage.project.run(line: line)
        return (result.output + result.errors).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }

    /// The references are slower or faster than the videos, and end with them or later.
    @Test(arguments: [(4.0, 2.0), (10, 2), (10, 5), (30, 5)])
    func oneModelAtTwoRatesGetsOneScore(referenceRate: Double, seconds: Double) throws {
        try footage.write("real", .init(rate: referenceRate, seconds: seconds))
        try footage.write("a", .init(seconds: 2, drift: 12))
        try footage.write("b", .init(rate: 24, seconds: 2, drift: 12))
        let results = try footage.results("\(score) \(common) --out out")
        #expect(results.outcome("psnr") == "equivalent")
        #expect(Set(means(results)).count == 1)
        let times = try DatabaseQueue(path: footage.project.path("out/store.sqlite")).read {
            try Int.fetchAll($0, sql: "SELECT max(frame) FROM current_frames GROUP BY variant")
        }
        #expect(times == [15, 15])
    }

    @Test func aFrameBesideItsTimeLosesNoVerdict() throws {
        try footage.write("real", .init(rate: 56, seconds: 3))
        try footage.write("a", .init(rate: 7, seconds: 2))
        try footage.write("b", .init(seconds: 2))
        let results = try footage.results("\(score) \(common)")
        #expect(means(results)[0] == 100 && means(results)[1] != 100)
        #expect(results.outcome("psnr") == withheld)
        #expect(try !output(of: "\(score) \(common)").contains("--allow"))
    }

    @Test func realClipsAreNotComparedWithThemselves() throws {
        try footage.write("real", .init(rate: 24, seconds: 2))
        try footage.write("a", .init(seconds: 2, drift: 12))
        let results = try footage.results(
            "sweep real --model a --align time --real-clips --metrics psnr,flicker")
        #expect(results.mean("psnr", of: "a") != nil)
        #expect(results.mean("psnr", of: "real clips") == nil)
        #expect(results.mean("temporal_flickering", of: "real clips") != nil)
    }

    @Test(.withReports) func aTableForAPaperNeedsNoEditing() throws {
        try footage.write("real", .init(rate: 24, seconds: 5))
        for name in ["a", "b"] { try footage.write(name, .init(seconds: 2, drift: 12)) }
        try footage.project.run(line: "\(score) --align time --out out")
        func export(to file: String, _ options: String) throws -> String {
            try footage.project.run(line: "report out --table summary --out \(file) \(options)")
            return try footage.project.text(file)
        }
        for style in ["plain", "full"] {
            let latex = try export(to: "\(style).tex", "--style \(style)")
            #expect(latex.contains("\\label{tab:\(style)}"))
            #expect(latex.split(separator: "\n").filter { $0.contains("align time") }.map(\.first) == ["%"])
        }
        _ = try export(to: "old.tex", "--name main")
        #expect(try export(to: "old.tex", "--style plain").contains("\\label{tab:main}"))
    }

    @Test func aStrideGivesTheTimesWhateverTheLabel() throws {
        try footage.write("real", .init(rate: 24, seconds: 5))
        try footage.write("a", .init(rate: 12, seconds: 2, drift: 12, label: 8))
        try footage.write("b", .init(rate: 24, seconds: 2, drift: 12))
        for folders in ["a b", "b a"] {
            let results = try footage.results(
                "score \(folders) --reference real --metrics psnr,flicker --reference-stride a=2 \(common)")
            #expect(results.outcome("psnr") == "equivalent" && results.outcome() == "equivalent")
            #expect(Set(means(results)).count == 1)
        }
    }

    @Test func anOffsetDelaysTheTimesOfAll() throws {
        try footage.write("real", .init(rate: 24, seconds: 5))
        try footage.write("a", .init(seconds: 2, drift: 12))
        try footage.write("b", .init(seconds: 2, start: 0.25, drift: 12))
        let results = try footage.results("\(score) --reference-stride 3 --reference-offset b=6 \(common)")
        #expect(results.outcome("psnr") == "equivalent")
        #expect(Set(means(results)).count == 1)
    }

    @Test func theTimesBeginWhereAllVideosHaveAFrame() throws {
        try footage.write("real", .init(rate: 24, seconds: 5))
        try footage.write("a", .init(rate: 12, seconds: 2, drift: 12))
        try footage.write("b", .init(rate: 24, seconds: 2, start: 1.0 / 24, drift: 12))
        let results = try footage.results("\(score) --reference-offset b=1 \(common)")
        #expect(results.outcome("psnr") == "equivalent")
        #expect(Set(means(results)).count == 1)
    }

    @Test func aWorseModelStillLoses() throws {
        try footage.write("real", .init(rate: 10, seconds: 5))
        try footage.write("a", .init(seconds: 2, drift: 6))
        try footage.write("b", .init(rate: 24, seconds: 2, drift: 18))
        #expect(try footage.results("\(score) \(common)").outcome("psnr") == "a")
    }

    @Test func otherStridesAreToldToAlignByTime() throws {
        try footage.write("real", .init(rate: 32, seconds: 5))
        for name in ["a", "b"] { try footage.write(name, .init(seconds: 2, drift: 12)) }
        let command = "\(score) --reference-stride a=3,b=4"
        #expect(try footage.results(command).outcome("psnr") == nil)
        let advice = try #require(output(of: command).firstMatch(of: #/--align \w+/#)).0
        #expect(try footage.results("\(score) \(advice)").outcome("psnr") == "equivalent")
    }

    @Test(arguments: [2.0, 5]) func skippingOtherFramesWinsNothing(seconds: Double) throws {
        try footage.write("real", .init(seconds: seconds))
        for name in ["a", "b"] { try footage.write(name, .init(seconds: 2, drift: 12)) }
        #expect(try footage.results("\(score) --conditioning-frames a=8").outcome("psnr") == withheld)
        #expect(try footage.results("\(score) --conditioning-frames 8").outcome("psnr") == "equivalent")
    }

    @Test func metricsAreCheckedAgainstTheCommonFormatFirst() throws {
        try footage.write("real", .init(rate: 24, seconds: 5))
        try footage.write("a", .init(seconds: 2))
        try footage.write("b", .init(rate: 24))
        let command = "score a b --reference real --align time --weights demo --metrics flicker,fvd@i3d-tats"
        #expect(try output(of: command).contains(#/--protocol common \([^)]*FVD/#))
        _ = try footage.errors("\(command) \(common) --dry-run", status: 64)
    }

    @Test(.withReports) func thePageSaysThatAManifestsReferencesWereReplaced() throws {
        try footage.write("set", .init())
        try footage.write("other", .init(drift: 30))
        try footage.write("made", .init(flicker: 6))
        let rows = Footage.names.map { "made/\($0).mkv,\($0),other/\($0).mkv\n" }
        try footage.project.write("video,sample,reference\n" + rows.joined(), to: "theirs.csv")
        try footage.project.run(line: "sweep set --model theirs.csv --metrics psnr --out out")
        #expect(try footage.project.text("out/report.md").contains("another reference"))
    }

    @Test func generatingFirstMakesNoExperiment() throws {
        try footage.write("made", .init(rate: 24))
        try footage.write("rival", .init())
        try footage.writeScript(declaring: "fps=24")
        let sweep = "sweep set --model model.py,rival --metrics flicker --lossless \(common) --out out"
        try footage.results(sweep)
        try footage.write("made", .init(rate: 24, flicker: 12))
        try footage.writeScript(declaring: "fps=24, version='2'")
        try footage.results(sweep)
        let experiments = try DatabaseQueue(path: footage.project.path("out/store.sqlite")).read {
            try Int.fetchAll(
                $0, sql: "SELECT count(*) FROM recorded_experiment UNION ALL SELECT count(*) FROM run")
        }
        #expect(experiments == [2, 2])
        _ = try footage.errors("compare out out@1 --system ours --baseline ours --fail-if-worse", status: 3)
    }
}
