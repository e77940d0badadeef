import Foundation
import SharedCases
import TestSupport
import Testing

/// `Fixtures/stores-253a9bb3.tar.gz` holds a project in the store format `16-factors`, made by commit 253a9bb3. Its model imports
/// `net` at the top and `decoder` in `load`, and its metric imports `scale`. Pictures and HTML pages are left out.
///
/// - `two`: two levels with `baseline: 4` and `margin: 5%`, then the three of `plan.yaml` with `baseline: 32` and `margin: 0.1%`.
/// - `rewritten`: the same, and then the first two levels with `baseline: 8`, which overwrote the plan of the first run.
/// - `shared`, `beside`: two levels, each run into its own folder, with the database of `shared`.
/// - `named`, `ablated`: the folders `ours` and `my_baseline`; and `full`, `wo_cfg` and `wo_baseline_loss`.
/// - `sharded`: the first of two shards of `plan.yaml`.
@Suite("Stores in the format 16-factors", .slow, .withReports) struct FactorsFormatTests {
    private let script: ScriptProject
    private var project: Project { script.project }

    init() throws {
        script = try ScriptProject(samples: 0)
        try Fixture.unpack("stores-253a9bb3.tar.gz", into: project.path(""))
    }

    @Test func resultsStayCurrent() throws {
        let scores = try project.scoresWithoutTestSet(in: "two/A")
        #expect(try script.sweep(out: "two").calls == 0)
        #expect(try project.scoresWithoutTestSet(in: "two") == scores)
        #expect(try script.column("SELECT count(*) FROM experiments", in: "two") == [2])
        let seeds: [String] = try script.column(
            "SELECT DISTINCT model_seed FROM video_scores WHERE run = 1 AND sample = 'c0/s000'", in: "two")
        #expect(seeds == ["11314372819682939567"])
    }

    /// Only the metric's module is edited in the last case, so its 24 scores are all that is computed.
    @Test(arguments: [("net.py", 48), ("decoder.py", 48), ("scale.py", 24)])
    func laterEditsAreNoticed(module: String, calls: Int) throws {
        try script.sweep(out: "two")
        try script.append("GAIN = OFFSET = SCALE = 3", to: module)
        #expect(try script.sweep(out: "two").calls == calls)
    }

    @Test func aScriptThatWasEditedBeforeTheUpgradeCanKeepItsVideos() throws {
        try script.append("# a comment", to: "model.py")
        #expect(try script.sweep("--keep-videos", out: "two").calls == 0)
    }

    @Test func anExperimentKeepsItsSettingsOnceItIsMigrated() throws {
        let claims = ["show", "two@2", "--json"]
        let before = try project.run(claims).output
        #expect(try script.sweep("--margin 7% --baseline noise=8", out: "two").calls == 0)
        #expect(
            try script.column("SELECT margins FROM experiment_suites ORDER BY experiment", in: "two") == [
                "5%", "0.1%", "7%",
            ])
        #expect(
            try script.column("SELECT run FROM experiment_suites ORDER BY experiment", in: "two") == [
                1, 2, 3,
            ])
        let verdicts = try [before, project.run(claims).output].map { text in
            let record = try JSONSerialization.jsonObject(with: Data(text.utf8))
            let report = (record as? [[String: Any]])?.first ?? record as? [String: Any]
            return try JSONSerialization.data(
                withJSONObject: #require(report?["comparisons"]), options: .sortedKeys)
        }
        #expect(verdicts[0] == verdicts[1])
    }

    @Test func foldersThatSharedADatabaseAreToldApart() throws {
        try script.run("prune shared --delete")
        #expect(try script.run("sweep A --generator model.py --metrics flicker --out shared").calls == 0)
        #expect(try script.column("SELECT folder FROM experiments", in: "shared") == [".", "../beside", "."])
    }

    /// The videos of `full` are blank, so its legend has no verdicts.
    @Test(arguments: [
        ("named", "Against my_baseline"), ("ablated", "8 of 8 videos of “full” have blank frames"),
    ])
    func theBaselineOfEarlierReportsIsRecorded(results: String, legend: String) throws {
        let table = try project.run(["report", results, "--table", "main"]).output.replacing("\\", with: "")
        #expect(table.contains(legend))
    }

    @Test func aShardOfThisVersionKeepsItsKeys() throws {
        #expect(try script.sweep(out: "sharded").calls == 24)
    }
}

extension Project {
    func scoresWithoutTestSet(in folder: String) throws -> [[String]] {
        let rows = try text("\(folder)/scores.csv").split(separator: "\r\n").map {
            $0.components(separatedBy: ",")
        }
        let columns = rows[0].indices.filter { !["suite", "test_set"].contains(rows[0][$0]) }
        return rows.map { cells in columns.map { cells[$0] } }
    }
}
