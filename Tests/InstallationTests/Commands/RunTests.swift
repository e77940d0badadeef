import Foundation
import Hashing
import SharedCases
import Store
import TestSupport
import Testing

/// `sweep`, its resumption after a signal, `runs` and `show`.
@Suite(.serialized, .slow, .withReports) struct RunTests {
    @Test("It ends with a report, and the same command again changes nothing")
    func twice() throws {
        let (workspace, before, files) = try DemoRun.undisturbed.get()
        let out = workspace.path("out")
        for name in ["report.md", "report.json", "scores.csv"] {
            #expect(FileManager.default.fileExists(atPath: "\(out)/\(name)"))
        }
        let markdown = try String(contentsOfFile: out + "/details.md", encoding: .utf8)
        #expect(markdown.contains("demo weights") && markdown.contains("N = "))
        let stamps = try DemoRun.videoStamps(out)
        let again = try Tool.run(DemoRun.arguments(out))
        #expect(again.status == 0)
        #expect(again.output.contains("Temporal flickering") && again.output.hasSuffix("/out/report.md\n"))
        #expect(again.output.contains("draws only toy scenes"))
        #expect(!again.errors.contains("generating") && !again.errors.contains("scoring"))
        #expect(try DemoRun.videoStamps(out) == stamps)
        #expect(try DemoRun.contents(out) == before)
        #expect(try DemoRun.files(out) == files)
        #expect(files.count { $0.hasSuffix(".mp4") } == 8)
    }

    @Test(
        "Ctrl-C finishes the video in hand, ends with 130, and the next run goes on",
        arguments: [SIGINT, SIGTERM])
    func interrupted(signal: Int32) throws {
        let (_, expected, _) = try DemoRun.undisturbed.get()
        let workspace = try Workspace()
        let out = workspace.path("out")
        let status = try Tool.stop(
            DemoRun.arguments(out), with: signal, once: { DemoRun.done(out + "/store.sqlite") >= 1 },
            reset: { try FileManager.default.removeItem(atPath: out) })
        #expect(status == 130)
        let store = try Store(path: out + "/store.sqlite", access: .readOnly)
        #expect(try store.rows("SELECT state FROM run") == [#""interrupted""#])
        #expect(!FileManager.default.fileExists(atPath: out + "/store.sqlite-claims"))
        #expect(try store.problems().isEmpty)
        let shown = try Tool.run(["show", out]).output
        #expect(shown.contains("not scored yet"), "\(shown)")
        #expect(!shown.contains("failed"), "\(shown)")
        #expect(!shown.contains("skipped"), "\(shown)")
        #expect(try Tool.run(DemoRun.arguments(out)).status == 0)
        #expect(try DemoRun.contents(out) == expected)
    }

    @Test("runs, show and --json tell the same numbers")
    func showing() throws {
        let (workspace, _, _) = try DemoRun.undisturbed.get()
        let store = workspace.path("out") + "/store.sqlite"
        let runs = try Tool.run(["runs", "--store", store])
        #expect(runs.status == 0 && runs.errors.isEmpty)
        #expect(
            runs.output.contains("demo 1.1") && runs.output.contains("8/8")
                && runs.output.contains("finished"))
        let shown = try Tool.run(["show", "1", "--store", store, "--per-video"])
        #expect(shown.status == 0 && shown.output.contains("temporal_flickering"))
        let json = try Tool.run(["show", "1", "--store", store, "--json"])
        let record = try #require(
            try JSONSerialization.jsonObject(with: Data(json.output.utf8)) as? [String: Any])
        let content = try #require(record["content"] as? [String: Any])
        #expect((content["scores"] as? [Any])?.count == 8)
        let missing = try Tool.run(["show", "7", "--store", store])
        #expect(missing.status == 65)
        #expect(missing.errors == "error: \(store): no run 7; the database holds 1.\n")
    }
}
