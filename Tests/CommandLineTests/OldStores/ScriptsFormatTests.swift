import Foundation
import GRDB
import TestSupport
import Testing

/// `Fixtures/stores-e4af8aa4.tar.gz` holds a project in the format before `24-scripts`, made by commit e4af8aa4 with
/// `sweep clips --model service.py --metrics flicker,judge.py --out out`.
///
/// Both scripts read a key from `.env`, and fail with it on one sample. The model's warnings contain it too, and end like the
/// notes that i2vbench itself makes about a script.
@Suite("Stores from before the format 24-scripts", .slow, .withReports)
struct ScriptsFormatTests {
    private static let key = Data("not-a-real-key-123".utf8)

    private func filesWithKey(in folder: String) throws -> [String] {
        try FileManager.default.subpathsOfDirectory(atPath: folder).filter {
            FileManager.default.contents(atPath: "\(folder)/\($0)")?.range(of: Self.key) != nil
        }.sorted()
    }

    @Test func theWordsOfScriptsStayInTheResultsFolder() throws {
        let workspace = try Workspace()
        try Fixture.unpack("stores-e4af8aa4.tar.gz", into: workspace.folder)
        let project = workspace.path("e4af8aa4")
        func scores(in folder: String) throws -> [Row] {
            try DatabaseQueue(path: "\(project)/\(folder)/store.sqlite").read {
                try Row.fetchAll(
                    $0, sql: "SELECT sample, metric, status, value FROM current_scores ORDER BY 1, 2")
            }
        }
        let before = try scores(in: "out")

        for command in [
            "report out --out sent/page.md", "report out --bundle --out sent/bundle", "report out",
        ] {
            let result = try Tool.run(command.components(separatedBy: " "), in: project)
            try #require(result.status == 0, "\(command): \(result.errors)")
        }
        #expect(try filesWithKey(in: project + "/sent") == [])
        #expect(try filesWithKey(in: project + "/out") == ["report.json", "scores.csv", "store.sqlite"])
        #expect(try scores(in: "sent/bundle") == before)
        let details = try String(contentsOfFile: project + "/sent/bundle/details.md", encoding: .utf8)
        #expect(details.contains("Ours: it does not read prompts"))
    }
}
