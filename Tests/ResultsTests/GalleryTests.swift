import Files
import Foundation
import Reports
import HarnessTestSupport
import I2VBenchKit
import Testing

@Suite("Videos side by side")
struct GalleryTests {
    @Test("Lossless videos get copies that browsers play, and every path on the page leads to a file")
    func copies() throws {
        let bench = try Bench(samples: 2)
        try bench.run()
        let folder = URL(fileURLWithPath: bench.folder + "/again")
        let report = try StoredRun(store: try bench.open(), run: 1)
        try ReportWriter(formats: [.html, .vbench]).write(
            JoinedReport(report, home: URL(fileURLWithPath: bench.folder)), to: folder)
        let page = try String(contentsOf: folder.appendingPathComponent("report.html"), encoding: .utf8)
        let paths = page.components(separatedBy: "\"path\":\"").dropFirst().map { $0.prefix { $0 != "\"" } }
        #expect(
            paths.count == 8 && paths.allSatisfy { $0.hasPrefix("assets/previews/") && $0.hasSuffix(".mp4") })
        for path in paths {
            #expect(FileManager.default.fileExists(atPath: folder.appendingPathComponent(String(path)).path))
        }
        // Nothing of VBench's dimensions was measured.
        #expect(!FileManager.default.fileExists(atPath: folder.path + "/vbench"))
        #expect(!FileManager.default.fileExists(atPath: folder.path + "/report.md"))
    }

    @Test("A bundle holds every video and input image, so that its folder can be sent")
    func bundle() throws {
        let bench = try Bench(samples: 2)
        let outcome = try bench.run()
        let home = URL(fileURLWithPath: bench.folder + "/home")
        let report = try StoredRun(store: try bench.open(), run: outcome.run)
        try ReportWriter().write(JoinedReport(report, home: home), to: home, inputs: .init(bench.plan()))
        let bundle = URL(fileURLWithPath: bench.folder + "/bundle")
        try ReportWriter(formats: [.html, .json], bundles: true).write(
            JoinedReport(report, home: home), to: bundle)
        let sent = URL(fileURLWithPath: bench.folder + "/elsewhere/bundle")
        try FileManager.default.createDirectory(
            at: sent.deletingLastPathComponent(), withIntermediateDirectories: true)
        try FileManager.default.moveItem(at: bundle, to: sent)
        let page = try String(contentsOf: sent.appendingPathComponent("report.html"), encoding: .utf8)
        let json = try String(contentsOf: sent.appendingPathComponent("report.json"), encoding: .utf8)
        #expect(!json.contains(bench.folder))
        for (key, count) in [("path", 8), ("input", 2)] {
            let paths = page.components(separatedBy: "\"\(key)\":\"").dropFirst().map {
                $0.prefix { $0 != "\"" }
            }
            #expect(paths.count == count)
            for path in paths {
                #expect(path.hasPrefix("assets/"))
                #expect(
                    FileManager.default.fileExists(atPath: sent.appendingPathComponent(String(path)).path))
            }
        }
    }

    @Test("Input images are written with the run's own report and found again from another folder")
    func inputs() throws {
        let bench = try Bench(samples: 2)
        let outcome = try bench.run()
        let home = URL(fileURLWithPath: bench.folder + "/home")
        let report = try StoredRun(store: try bench.open(), run: outcome.run)
        try ReportWriter().write(JoinedReport(report, home: home), to: home, inputs: .init(bench.plan()))
        let other = URL(fileURLWithPath: bench.folder + "/other")
        try ReportWriter(formats: [.html]).write(JoinedReport(report, home: home), to: other)
        for (folder, start) in [(home, "assets/inputs/"), (other, "../home/assets/inputs/")] {
            let page = try String(contentsOf: folder.appendingPathComponent("report.html"), encoding: .utf8)
            let paths = page.components(separatedBy: "\"input\":\"").dropFirst().map {
                $0.prefix { $0 != "\"" }
            }
            #expect(paths.count == 2 && paths.allSatisfy { $0.hasPrefix(start) })
            for path in paths {
                #expect(
                    FileManager.default.fileExists(atPath: folder.appendingPathComponent(String(path)).path))
            }
        }
        // Written again where it is, as with the answers of a study, it keeps its contact sheets.
        let sheets = WrittenReport.read(in: home)?.pictures
        try ReportWriter(formats: [.json]).write(JoinedReport(report, home: home), to: home)
        #expect(sheets?.isEmpty == false && WrittenReport.read(in: home)?.pictures == sheets)
    }

    @Test(
        "Paths are told as seen from the page",
        arguments: [
            ("/a/b/c.mp4", "/a/b", "c.mp4"), ("/a/b/c.mp4", "/a/d/e", "../../b/c.mp4"),
            ("/x/c.mp4", "/a/b", "/x/c.mp4"), ("/a/c d.mp4", "/a", "c d.mp4"),
        ])
    func relative(_ path: String, _ folder: String, _ expected: String) {
        #expect(RelativePath.text(to: path, from: folder) == expected)
    }
}
