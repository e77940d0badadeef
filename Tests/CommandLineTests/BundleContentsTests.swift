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
