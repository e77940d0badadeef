import Foundation
import GRDB
import TestSupport
import Testing

@Suite("The views of the results database", .slow)
struct DatabaseTests {
    private static let flicker = "temporal_flickering"
    private let project: Project
    private let manual: String

    init() throws {
        project = try Project()
        for (index, name) in ["a", "b", "c"].enumerated() {
            try project.put("A/\(name).npy", index)
            try project.put("B/\(name).npy", 10 + index)
            try project.put("real/\(name).npy", 20 + index)
        }
        let page = URL(fileURLWithPath: "../../docs/database.md", relativeTo: URL(fileURLWithPath: #filePath))
        manual = try String(contentsOf: page, encoding: .utf8)
    }

    private func rows(_ sql: String, in folder: String = "out") throws -> [Row] {
        try DatabaseQueue(path: project.path("\(folder)/store.sqlite")).read {
            try Row.fetchAll($0, sql: sql)
        }
    }

    private func texts(_ sql: String) throws -> [String] { try rows(sql).map { $0[0] } }

    /// Expects `current_summary` to hold exactly the overall values of the report in a folder.
    private func expectSummary(toEqualReportIn folder: String = "out", testSet: String? = nil) throws {
        let lines = try project.text("\(folder)/aggregates.csv").split(whereSeparator: \.isNewline)
            .map { $0.components(separatedBy: ",") }
        let columns = try ["variant", "metric", "category", "mean"].map {
            try #require(lines[0].firstIndex(of: $0))
        }
        var reported: [String: Double] = [:]
        for line in lines.dropFirst() where line[columns[2]].isEmpty {
            reported["\(line[columns[0]]) \(line[columns[1]])"] = Double(line[columns[3]])
        }
        let filter = testSet.map { "WHERE suite = '\($0)'" } ?? ""
        let found = try rows("SELECT variant || ' ' || metric, value FROM current_summary \(filter)")
        #expect(!reported.isEmpty)
        #expect(found.map { $0[0] as String }.sorted() == reported.keys.sorted())
        for row in found {
            let expected = try #require(reported[row[0]])
            #expect(abs(row[1] - expected) <= 1e-9 * max(1, abs(expected)), "\(row)")
        }
    }

    @Test(.withReports) func aRenamedFolderFindsItsDatabaseUnderAnyName() throws {
        let project = try Project()
        try project.put("videos/a.npy", 1)
        try project.run(line: "score videos --metrics flicker --out first --store first/mine.sqlite")
        let table = try project.run(line: "report first --table main --formats json").output
        try FileManager.default.moveItem(atPath: project.path("first"), toPath: project.path("second"))
        #expect(try project.run(line: "report second --table main --formats json").output == table)
    }

    @Test(.withReports) func theManualsQueriesAndColumnsAreThoseOfTheDatabase() throws {
        let command = try #require(manual.firstMatch(of: #/\ni2vbench (ablate .*) --out runs/ablation/#))
        try project.run(command.1.components(separatedBy: " ") + ["--out", "out"])
        let queries = manual.matches(of: #/store\.sqlite "([^"]+)"/#).map { String($0.1) }
        #expect(queries.count >= 7)
        for query in queries { #expect(try !rows(query).isEmpty, "\(query)") }

        var documented: [String: [String]] = [:]
        for line in manual.split(separator: "\n") where line.hasPrefix("| `") {
            let cells = line.split(separator: "|").map { $0.matches(of: #/`(\w+)`/#).map { String($0.1) } }
            guard cells.count == 3 else { continue }
            for view in cells[0] { documented[view] = cells[2] }
        }
        let views = try texts("SELECT name FROM sqlite_schema WHERE type = 'view'")
        #expect(views.sorted() == documented.keys.sorted())
        for view in views {
            #expect(try texts("SELECT name FROM pragma_table_info('\(view)')") == documented[view], "\(view)")
        }
        try expectSummary()
        let variants = try texts(
            "SELECT short_name || ' ' || frameinit || tcond || scond FROM variants WHERE frameinit NOTNULL ORDER BY position"
        )
        #expect(variants == ["ConsistI2V 111", "w/o FrameInit 011"])
        #expect(try rows("SELECT 1 FROM scores_long WHERE metric LIKE 'fid%' AND value NOTNULL").isEmpty)
    }

    @Test(.withReports) func theCurrentRunIsTheLastRequestedOne() throws {
        try project.evaluate(["score", "A", "B", "--reference", "real"], "psnr,fid")
        try project.evaluate(["score", "A", "B"], Self.flicker)
        try expectSummary()
        #expect(try texts("SELECT DISTINCT metric FROM current_summary") == [Self.flicker])

        try project.evaluate(["score", "A", "B", "--reference", "B"], "psnr")
        try expectSummary()
        try project.evaluate(["score", "A", "B", "--reference", "real"], "psnr,fid")
        #expect(try texts("SELECT 'run ' || run FROM runs WHERE is_current") == ["run 4"])
        try expectSummary()
    }

    @Test(.withReports) func eachTestSetOfASweepHasOneCurrentRun() throws {
        for limit in [1, 2] {
            try project.write(
                """
                test_sets:
                  - \(TinyInputs.testSet(limit: limit, name: "one"))
                  - \(TinyInputs.testSet(limit: 3, name: "two"))
                weights: demo
                models: [still]
                options: {frames: 4}
                metrics: [\(Self.flicker)]
                """, to: "plan.yaml")
            try project.run(["sweep", "plan.yaml", "--out", "out"])
        }
        #expect(try rows("SELECT run FROM runs").count == 4)
        #expect(try texts("SELECT suite FROM runs WHERE is_current ORDER BY 1") == ["one", "two"])
        for testSet in ["one", "two"] {
            try expectSummary(toEqualReportIn: "out/\(testSet)", testSet: testSet)
        }
    }

    @Test func referenceVideosAreListedWithWhatBecameOfThem() throws {
        try project.write("not a video", to: "real/d.mp4")
        try project.run(
            ["score", "A", "--reference", "real", "--metrics", "fid", "--weights", "demo", "--out", "out"],
            status: 2)
        #expect(
            try texts("SELECT status FROM reference_videos ORDER BY path") == [
                "used", "used", "used", "failed",
            ])
        #expect(
            try texts("SELECT path FROM reference_videos WHERE reason NOTNULL") == [
                project.path("real/d.mp4")
            ])
    }

    @Test func anUpgradeAddsTheViewsAndKeepsThoseOfTheUser() throws {
        try Fixture.unpack("stores-5eafb50e.tar.gz", into: project.path(""))
        let folder = "5eafb50e/dataset"
        try DatabaseQueue(path: project.path("\(folder)/store.sqlite")).write {
            try $0.execute(sql: "CREATE VIEW current_scores AS SELECT 'mine'")
        }
        try project.run(["cache", "prune", "--store", "\(folder)/store.sqlite", "--max-size", "1G"])
        #expect(try rows("SELECT * FROM current_scores", in: folder).map { $0[0] as String } == ["mine"])
        try project.move(folder, to: "out")
        try expectSummary()
        #expect(try rows("SELECT 1 FROM scores_long WHERE metric LIKE 'fvd%' AND value NOTNULL").isEmpty)
    }
}
