import Foundation
import GRDB
import Store
import TestSupport
import Testing

/// `Fixtures/carried-703767c1.tar.gz` holds a project in the store format `19-origins`, made by commit 703767c1 with
/// `score calm noisy --weights demo`. `FOLDER-N.csv` is the `aggregates.csv` that this commit gave for experiment N.
///
/// - `three`: for flickering; for CLIPSIM, PSNR and FID with prompts and reference videos; for flickering again.
/// - `stopped`: for flickering with `--until-decided`; for background consistency.
@Suite("Stored experiments keep the metrics of earlier commands", .slow, .withReports)
struct CarriedColumnTests {
    private let project: Project

    init() throws {
        project = try Project()
        try Fixture.unpack("carried-703767c1.tar.gz", into: project.path(""))
    }

    private func means(in file: String) throws -> [[String]] {
        let rows = try project.text(file).split(whereSeparator: \.isNewline).map {
            $0.components(separatedBy: ",")
        }
        let columns = try ["variant", "metric", "category", "videos", "mean"].map {
            try #require(rows[0].firstIndex(of: $0))
        }
        return rows.map { row in columns.map { row[$0] } }
    }

    private func expectStoredMeans(of folder: String, experiment: Int) throws {
        try project.run(line: "report \(folder)@\(experiment) --formats csv --out exported")
        #expect(try means(in: "exported/aggregates.csv") == means(in: "\(folder)-\(experiment).csv"))
    }

    @Test(arguments: [("three", 1), ("three", 2), ("three", 3), ("stopped", 2)])
    func eachExperimentHasItsMeans(folder: String, experiment: Int) throws {
        try expectStoredMeans(of: folder, experiment: experiment)
    }

    @Test func theViewsNameTheRunThatComputedAMetric() throws {
        let store = try Store(path: project.path("three/store.sqlite"), access: .readOnly)
        #expect(try store.rows("SELECT count(*) FROM current_summary WHERE carried_from = 'run 2'") == ["6"])
        #expect(try store.rows("SELECT count(value) FROM current_scores") == ["72"])
    }

    @Test func theUsersOwnViewsSurvive() throws {
        let path = project.path("three/store.sqlite")
        try DatabaseQueue(path: path).write {
            try $0.execute(
                sql:
                    "CREATE VIEW mine AS SELECT value FROM current_scores; CREATE VIEW stale AS SELECT * FROM gone"
            )
        }
        #expect(try Store(path: path, access: .readOnly).rows("SELECT count(value) FROM mine") == ["72"])
    }

    @Test func repeatingTheCommandStartsAnExperimentWithItsOwnMetric() throws {
        let repeated = try project.evaluate(["score", "calm", "noisy"], "flicker", out: "three")
        #expect(repeated.metrics == ["temporal_flickering"])
        try expectStoredMeans(of: "three", experiment: 3)

        let other = try project.evaluate(
            ["score", "calm", "noisy"], "background_consistency", out: "stopped")
        #expect(other.metrics == ["background_consistency"])
        try expectStoredMeans(of: "stopped", experiment: 2)
    }

    @Test func aColumnThatStoppedEarlyKeepsItsSequentialTest() throws {
        let compared = try project.run(line: "compare stopped --system noisy --baseline calm --json")
        #expect(compared.output.contains("confidence_sequence"))
    }

    @Test func onlyTheCommandsOwnMetricIsReproduced() throws {
        struct Check: Decodable { var values: Int }
        let check: Check = try project.json(["reproduce", "three", "--execute"])
        #expect(check.values == 24)
        try project.run(line: "reproduce three:summary:calm/psnr", status: 64)
    }
}
