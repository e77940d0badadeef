import Foundation
import Harness
import Store
import TestSupport
import Testing

@Suite("--no-report", .slow, .withReports) struct NoReportTests {
    private static let score = "score mine theirs --metrics flicker --out out"
    private static let sweepLine = "sweep plan.yaml --out out"

    private let sweep: TwoTestSets
    private var project: Project { sweep.project }

    init() throws {
        sweep = try TwoTestSets()
        for number in 0..<2 {
            try project.put("mine/\(number).npy", number)
            try project.put("theirs/\(number).npy", 10 + number)
        }
    }

    /// The files of the reports in `out`, without the copies of input images.
    private func reportFiles() throws -> [String: Data] {
        let endings = ["md", "html", "json", "tex", "csv", "xlsx", "svg", "png", "gif", "mp4"]
        var files: [String: Data] = [:]
        for path in try FileManager.default.subpathsOfDirectory(atPath: project.path("out")) {
            guard endings.contains((path as NSString).pathExtension) else { continue }
            if path.hasPrefix("videos/") || path.contains("assets/inputs/") { continue }
            // The table of videos describes the inputs, so it is written without a report, too.
            if path.hasSuffix("videos.csv") { continue }
            files[path] = FileManager.default.contents(atPath: project.path("out/\(path)"))
        }
        return files
    }

    private func hasContactSheet(in folder: String) throws -> Bool {
        try project.text("\(folder)/details.md").contains("assets/samples-")
    }

    /// Both reports are of one database, so even their times are equal. The input images of `demo` are not files.
    @Test(arguments: [
        score + " --images A", score + " --store kept.sqlite", sweepLine,
        "sweep demo --limit 1 --steps 1 --frames 2 --vary tau=999,850 --vary d0=0.25,0.5 --metrics flicker --out out",
    ])
    func reportWritesTheSameFilesLater(command: String) throws {
        try sweep.run(command + " --no-report")
        #expect(try reportFiles().isEmpty)
        try FileManager.default.copyItem(atPath: project.path("out"), toPath: project.path("copy"))

        try sweep.run(command)
        let expected = try reportFiles()
        #expect(expected.keys.contains { $0.contains("assets/samples-") })

        try sweep.remove("out")
        try project.move("copy", to: "out")
        try sweep.remove("A")
        try sweep.run("report out")
        let written = try reportFiles()
        #expect(expected.keys.filter { written[$0] != expected[$0] } == [])
    }

    @Test(arguments: [score, sweepLine])
    func resultsAndExitCodesAreTheSame(command: String) throws {
        try project.write("broken", to: "mine/1.npy")
        try project.write("broken", to: "A/1.png")
        func records() throws -> [String] {
            let store = try Store(path: project.path("out/store.sqlite"), access: .readOnly)
            return try store.contents(timings: false) + store.rows("SELECT plan, state FROM run")
                + store.rows("SELECT command, plan FROM experiments")
        }

        let whole = try sweep.run(command, status: 2).output.split(separator: "\n")
        let expected = try records()
        try sweep.remove("out")
        let short = try sweep.run(command + " --no-report", status: 2).output.split(separator: "\n")
        #expect(try records() == expected)
        #expect(short.dropLast() == whole.dropLast())
        #expect(short.last?.hasPrefix("results: ") == true)
    }

    @Test func anEarlierReportGoesAndItsEditsStay() throws {
        try sweep.run(Self.score)
        let current = try reportFiles()
        try sweep.run(Self.score + " --no-report")
        #expect(try reportFiles() == current)

        try project.write("my notes", to: "out/details.md")
        try project.put("mine/0.npy", 99)
        let printed = try sweep.object(Self.score + " --no-report --json")
        #expect(printed["report"] == nil)
        #expect(printed["folder"] as? String == project.path("out"))
        #expect(
            try reportFiles().keys.filter { !$0.hasPrefix("assets/") }.sorted() == [
                "report.html", "report.md",
            ])
        #expect(try project.text("out/report.md").contains("--no-report"))
        #expect(try project.text("out/details.md.edited") == "my notes")
    }

    @Test func aRunThatGainsScoresLosesItsReport() throws {
        let script = try ScriptProject(samples: 2)
        try script.writeModel("assert number(request) == 0 or os.path.exists('mended')")
        try script.sweep(status: 2)
        try script.project.write("", to: "mended")
        try script.sweep("--no-report")

        #expect(try script.column("SELECT count(*) FROM run") == [1])
        for page in ["report.md", "report.html"] {
            #expect(try script.project.text("out/\(page)").contains("No report yet"), "\(page)")
        }
        #expect(!FileManager.default.fileExists(atPath: script.project.path("out/scores.csv")))
    }

    @Test func testSetsThatAreNotSelectedFollow() throws {
        try sweep.run(Self.sweepLine)
        try sweep.retrain()
        try sweep.run(Self.sweepLine + " --suite A --no-report")
        #expect(!sweep.exists("out/B/report.json"))

        try sweep.run(Self.sweepLine + " --suite B")
        #expect(try hasContactSheet(in: "out/A"))
    }

    @Test func videosMayBeGoneBeforeTheReport() throws {
        try sweep.run(Self.score + " --no-report")
        try sweep.remove("mine")
        try sweep.run("report out")
        #expect(try !hasContactSheet(in: "out"))
        #expect(try project.text("out/details.md").contains("assets/systems-"))
    }

    @Test(arguments: [
        ["sweep plan.yaml --shard 1/1 --out shard", "merge plan.yaml shard"],
        ["import-scores scores.csv --suite folder --data mine"],
        ["score mine --metrics flicker --no-report", "reproduce runs/mine --execute"],
    ])
    func otherCommandsTakeItToo(commands: [String]) throws {
        try project.write("video,metric,value\nmine/0.npy,Looks,4\n", to: "scores.csv")
        for command in commands.dropLast() { try sweep.run(command) }
        try sweep.run(#require(commands.last) + " --no-report --out out")
        #expect(sweep.exists("out/store.sqlite"))
        #expect(try reportFiles().isEmpty)
    }

}
