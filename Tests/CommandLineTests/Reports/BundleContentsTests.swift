import Foundation
import TestSupport
import Testing

@Suite("A bundle has only its experiment", .slow, .withReports)
struct BundleContentsTests {
    private let sender: ClipsProject
    private let options = "--metrics flicker --no-report"
    private let published = "--model model.py --generator-option ckpt=public.pt"
    private let unpublished = "--model unpublished.py --generator-option ckpt=private.pt"

    init() throws {
        sender = try ClipsProject()
        for name in ["model.py", "unpublished.py"] {
            try sender.project.write(Project.generator + "\n# \(name)\n", to: name)
        }
        for name in ["public.pt", "private.pt"] { try sender.project.write(name, to: name) }
    }

    /// Those of the report's files that are pictures or videos.
    private func media(in folder: String) throws -> Set<String> {
        let files = try FileManager.default.subpathsOfDirectory(atPath: sender.project.path(folder))
        return Set(files.filter { $0.contains(#/assets/(inputs|videos|previews)/./#) })
    }

    @Test func theScriptsOfEarlierExperimentsStayBehind() throws {
        try sender.run("sweep clips \(unpublished) \(options)")
        try sender.run("sweep clips \(published) --seeds 1 \(options)")
        try sender.run("report runs/clips --bundle --out sent")

        #expect(try sender.column("SELECT script FROM program", in: "sent") == ["model.py"])
        let database = try Data(contentsOf: URL(fileURLWithPath: sender.project.path("sent/store.sqlite")))
        #expect(database.range(of: Data("unpublished".utf8)) == nil)
        #expect(database.range(of: Data("private".utf8)) == nil)
    }

    @Test(arguments: ["runs/private", "runs/private runs/clips"])
    func anEarlierBundleLeavesNothing(earlier: String) throws {
        for number in 0..<2 { try sender.project.put("private/\(number).png", 50 + number) }
        try sender.run("sweep private \(unpublished) --metrics flicker")
        try sender.run("sweep clips \(published) --metrics flicker")
        try sender.run("report runs/clips --bundle --out fresh")
        try sender.run("report \(earlier) --bundle --out again")
        try sender.run("report runs/clips --bundle --out again")

        #expect(try !media(in: "fresh").isEmpty)
        #expect(try media(in: "again") == media(in: "fresh"))
        let files = try FileManager.default.subpathsOfDirectory(atPath: sender.project.path("again"))
        #expect(files.filter { $0.contains("private") }.isEmpty)
        #expect(files.filter { $0.hasSuffix(".sqlite") } == ["store.sqlite"])
    }

    @Test(arguments: [true, false])
    func theUsersFilesStayAndTheCopiesAreNoSamples(isListed: Bool) throws {
        let project = sender.project
        try project.put("assets/videos/mine/0.npy", 9)
        try project.write("scene", to: "assets/videos/mine/0.txt")
        let theirs = [
            "assets/inputs/teaser.txt", "assets/previews/0123456789abcdef.mp4",
            "assets/logo-0123456789ab.png",
        ]
        for path in theirs { try project.write(path, to: path) }
        try sender.run("sweep assets/videos \(published) --metrics flicker")
        try sender.run("sweep clips \(published) --metrics flicker")
        try sender.run("report runs/clips --bundle --out other")

        try sender.run("report runs/videos --bundle --out .")
        try sender.run("sweep assets/videos \(published) --metrics flicker")
        #expect(try sender.column("SELECT sample FROM current_scores", in: "runs/videos") == ["mine/0"])
        let copies = try media(in: "").filter { $0.contains(#/^assets/videos/[0-9a-f]{16}/#) }
        #expect(copies.count == 1)
        if !isListed {
            // This is the record of version 0.8.0.
            let lines = try project.text(".i2vbench-files").split(separator: "\n").filter {
                !$0.contains("\"copies\"")
            }
            try project.write(lines.joined(separator: "\n"), to: ".i2vbench-files")
        }
        try sender.run("report runs/clips --bundle --out .")

        #expect(try theirs.map(project.text) == theirs)
        #expect(try project.text("assets/videos/mine/0.txt") == "scene")
        #expect(try media(in: "").isSuperset(of: copies) == !isListed)
        #expect(FileManager.default.fileExists(atPath: project.path("other/report.md")))
    }

    @Test func aDatabaseWithLaterResultsIsNotReplaced() throws {
        try sender.run("sweep clips \(published) --metrics flicker")
        try sender.run("report runs/clips --bundle --out sent")
        try sender.run("score clips --metrics flicker --out sent")
        let scores = try sender.scores(in: "sent")
        let page = try sender.project.text("sent/report.md")

        try sender.run("report runs/clips --bundle --out sent", status: 1)
        #expect(try sender.scores(in: "sent") == scores)
        #expect(try sender.project.text("sent/report.md") == page)
    }

    @Test func aReportWithoutARecordIsNeverLost() throws {
        try sender.run("sweep clips \(published) --metrics flicker")
        try sender.run("report runs/clips --out exported")
        for folder in ["runs/clips", "exported"] {
            try FileManager.default.removeItem(atPath: sender.project.path("\(folder)/.i2vbench-files"))
            try sender.project.write("# My notes", to: "\(folder)/report.md")
        }
        try sender.run("report runs/clips")
        try sender.run("report runs/clips --out exported", status: 1)

        #expect(try sender.project.text("runs/clips/replaced/report.md") == "# My notes")
        #expect(try sender.project.text("exported/report.md") == "# My notes")
    }

    @Test(arguments: ["runs/plan", "runs/plan/first"])
    func aRefusedExportWritesNothing(results: String) throws {
        let plan = "test_sets: [{name: first, test_set: clips}, {name: second, test_set: split.csv}]"
        try sender.project.write(plan, to: "plan.yaml")
        try sender.run("sweep plan.yaml --model still --frames 2 \(options)")
        try sender.project.write("# My notes", to: "paper/report.md")

        try sender.run("report \(results) --bundle --out paper", status: 1)
        #expect(
            try FileManager.default.subpathsOfDirectory(atPath: sender.project.path("paper")) == ["report.md"]
        )
        try sender.run("report \(results) --bundle --out other")
    }

    @Test func inputsBesideTheProjectKeepTheirFolders() throws {
        try sender.project.write("", to: "inner/empty.txt")
        for arguments in [
            "sweep ../clips --model still --frames 2 \(options)", "report runs/clips --bundle --out ../sent",
        ] {
            let words = ["/usr/bin/env", "-C", sender.project.path("inner"), Tool.path]
            let result = try ChildProcess.run(words + arguments.components(separatedBy: " "))
            try #require(result.status == 0, "\(result.errors)")
        }
        #expect(
            try sender.column("SELECT source FROM run_video", in: "sent").contains("../clips/boats/0.npy"))
    }

    @Test func aVideoThatWasReplacedIsNotSentAsTheScoredOne() throws {
        try sender.run("score clips \(options)")
        try sender.project.put("clips/boats/0.npy", 77, frames: 4)
        let result = try sender.run("report runs/clips --bundle --out sent")

        #expect(result.errors.contains("boats/0.npy"))
        #expect(try media(in: "sent").count { $0.contains("assets/videos/") } == 1)
    }
}
