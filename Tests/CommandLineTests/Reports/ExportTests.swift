import Foundation
import SharedCases
import Statistics
import TestSupport
import Testing

@Suite("What leaves a results folder", .slow, .withReports)
struct ExportTests {
    private let clips: ClipsProject
    private var project: Project { clips.project }

    private static let sweep = "sweep clips \(ClipsProject.quick) --metrics flicker"

    init() throws { clips = try ClipsProject(samples: 6) }

    @Test func exportsInATestSetAreNoSamplesAndHideNone() throws {
        try clips.run(Self.sweep)
        for export in [
            "--out clips/results.md", "--figure frames --out clips/figures", "--out clips/boats",
            "--out clips",
            "--bundle --out clips/cars", "--out clips/scores-copy.csv",
        ] {
            try clips.run("report runs/clips \(export)")
        }

        try clips.run(Self.sweep + " --out again --no-report")
        #expect(try clips.scores(in: "again") == clips.scores(in: "runs/clips"))
        try clips.run("score clips --metrics flicker --out scored --no-report")
        #expect(try clips.scores(in: "scored").count == 6)

        // A clone may have the page and its pictures without the record.
        try FileManager.default.removeItem(atPath: project.path("clips/.i2vbench-paper"))
        try FileManager.default.removeItem(atPath: project.path("clips/scores-copy.csv"))
        try clips.run(Self.sweep + " --out cloned --no-report")
        #expect(try clips.scores(in: "cloned") == clips.scores(in: "runs/clips"))
    }

    @Test func thePicturesOfAnUnfinishedExportAreNoSamples() throws {
        try clips.run(Self.sweep)
        // This stops the export after its pictures, as a kill might.
        try project.write("mine", to: "clips/export/tables")
        #expect(
            try Tool.run(["report", "runs/clips", "--out", "clips/export"], in: project.path("")).status != 0)
        try #require(FileManager.default.fileExists(atPath: project.path("clips/export/assets")))

        try clips.run(Self.sweep + " --out again --no-report")
        #expect(try clips.scores(in: "again") == clips.scores(in: "runs/clips"))
    }

    @Test func theEndingChoosesTheFormat() throws {
        try clips.run(Self.sweep)
        for (ending, format) in ["tex": "latex", "csv": "csv", "json": "json", "html": "html"] {
            try clips.run("report runs/clips --table main --out paper/table.\(ending)")
            let printed = try clips.run("report runs/clips --table main --formats \(format)").output
            #expect(
                try project.text("paper/table.\(ending)") == printed.replacing("tab:main", with: "tab:table"))
        }
        try clips.run("report runs/clips --out all.csv")
        #expect(try project.text("all.csv") == project.text("runs/clips/scores.csv"))

        try clips.run("report runs/clips --table main --formats csv --out other.tex", status: 64)
        try project.write("mine", to: "mine.tex")
        try clips.run("report runs/clips --table main --out mine.tex", status: 65)
        #expect(try project.text("mine.tex") == "mine")

        try project.write("", to: "folder.tex/notes.txt")
        try clips.run("report runs/clips --table main --out folder.tex")
        #expect(try project.text("folder.tex/main.md").contains("| "))
    }

    @Test func quotationMarksOpenAndCloseInLaTeX() throws {
        try clips.run(Self.sweep + " --no-report")
        let table = try clips.run(#"report runs/clips --table main --formats latex --caption "Wet""#).output
        #expect(table.contains("``Wet''"))
    }

    @Test func noExportHasAPathOfTheMachine() throws {
        let data = try Project()
        for (seed, folder) in ["x", "y"].enumerated() {
            for number in 0..<2 { try data.put("\(folder)/test/\(number).npy", 10 * seed + number) }
        }
        try data.write("damaged", to: "y/test/2.npy")
        try project.run(
            [
                "score", data.path("x/test"), data.path("y/test"), "--metrics", "flicker", "--out",
                data.path("out"),
            ],
            status: 2)
        for export in ["--out sent/page.md", "--out sent/page.tex", "--bundle --out sent/bundle"] {
            try project.run(["report", data.path("out")] + export.components(separatedBy: " "))
        }

        #expect(try project.text("sent/page.md").contains("i2vbench score x/test y/test --metrics flicker"))
        let secret = Data("\(FileManager.default.temporaryDirectory.path)/".utf8)
        for path in try FileManager.default.subpathsOfDirectory(atPath: project.path("sent")) {
            let contents = FileManager.default.contents(atPath: project.path("sent/" + path))
            #expect(contents?.range(of: secret) == nil, "\(path)")
        }
    }

    @Test func theWorstCasesAreTheLargestLossesOfAnyVariant() throws {
        // One variant has far more noise than the others, so it has all the largest losses.
        var random = SplitMix64(seed: 1)
        for (name, noise) in ["baseline": 20, "one": 30, "two": 30, "noisy": 90] as KeyValuePairs {
            for number in 0..<6 {
                let levels = 100...UInt8(100 + noise + (name == "noisy" ? 10 * number : 0))
                let pixels = (0..<4 * 16 * 16 * 3).map { _ in UInt8.random(in: levels, using: &random) }
                try project.write(
                    Project.arrayHeader(shape: "4, 16, 16, 3") + pixels, to: "\(name)/\(number).npy")
            }
        }
        try clips.run("score baseline one two noisy --metrics flicker --out out --no-report")
        let lowest = try clips.column("SELECT path FROM current_scores ORDER BY value LIMIT 5", in: "out")

        let table = try clips.run("report out --table worst-cases --formats csv").output
        let files = table.matches(of: #/[a-z]+/[0-9]\.npy/#).map { project.path(String($0.0)) }
        #expect(files == lowest)
    }

    @Test func aScoreLeadsToItsSource() throws {
        try clips.run(Self.sweep)
        let sources = try clips.column("SELECT source FROM current_scores ORDER BY sample", in: "runs/clips")
        let samples = try clips.column("SELECT sample FROM current_scores ORDER BY sample", in: "runs/clips")
        #expect(sources == samples.map { project.path("clips/\($0).npy") })

        let table = try clips.run("report runs/clips --table worst-cases --formats csv").output
        let listed = table.split(whereSeparator: \.isNewline).dropFirst().map { row in
            row.split(separator: ",").suffix(3).joined(separator: ",")
        }
        let lowest = try clips.column(
            "SELECT path || ',' || prompt || ',clips/' || sample || '.npy' FROM current_scores ORDER BY value LIMIT 5",
            in: "runs/clips")
        #expect(listed == lowest)
    }
}
