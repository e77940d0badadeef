import Foundation
import Store
import TestSupport
import Testing

/// `Fixtures/stores-bc124dff.tar.gz` holds a project in the store format `14-settings`, made by commit bc124dff. `plan.yaml` has the
/// test sets `A` and `B`, and a custom model with the option `noise` and two levels of `tag`.
///
/// - `edited`: swept with `noise: 1`, then with today's `noise: 8`.
/// - `stale`: the same, but the second time only `--suite A`.
/// - `rows`: finished with one `--row` after the other.
/// - `interrupted`: stopped by a signal in its first test set.
/// - `shards`: two shards, not merged.
/// - `stopped`: `score calm noisy --until-decided flicker`, which stopped early.
/// - `scored`: `score calm noisy --limit 2`, then with `--limit 3`.
@Suite("Stores in the format 14-settings", .slow, .withReports)
struct SettingsFormatTests {
    private let project: Project

    init() throws {
        project = try Project()
        try Fixture.unpack("stores-bc124dff.tar.gz", into: project.path(""))
    }

    @discardableResult
    private func run(_ command: String, status: Int32 = 0) throws -> ChildProcess {
        try project.run(command.components(separatedBy: " "), status: status)
    }

    private func experiments(in folder: String) throws -> String {
        try Store(path: project.path("\(folder)/store.sqlite"), access: .readOnly).experiments().map {
            experiment in
            experiment.testSets.map { "\($0.name ?? "")\($0.run ?? 0) \($0.status.rawValue)" }.joined(
                separator: ", ")
        }.joined(separator: "; ")
    }

    @Test func experimentsAreInferredOnce() throws {
        #expect(try experiments(in: "edited") == "A3 current, B4 current")
        #expect(try experiments(in: "stale") == "A3 current, B2 outdated")
        #expect(try experiments(in: "rows") == "A4 current, B6 current")
        #expect(try experiments(in: "interrupted") == "A1 unfinished, B0 not run")
        #expect(try experiments(in: "stopped") == "1 current")
        #expect(try experiments(in: "scored") == "1 current; 2 current")
    }

    @Test func aMigratedStoreShowsTheFactorsOfFolders() throws {
        for cfg in [1, 2] { try project.put("new/cfg\(cfg)/a.npy", cfg) }
        try run("score new/cfg{cfg} --baseline 2 --metrics flicker --out scored")
        let rows = try Store(path: project.path("scored/store.sqlite"), access: .readOnly).rows(
            "SELECT run, level, is_baseline FROM variant_settings JOIN variants USING (run, variant) ORDER BY 2"
        )
        #expect(rows == ["3 | \"1\" | 0", "3 | \"2\" | 1"])
        #expect(try experiments(in: "scored") == "1 current; 2 current; 3 current")
    }

    @Test(arguments: ["edited/B", "rows/A", "stopped", "scored"])
    func reportsKeepTheirScores(folder: String) throws {
        let before = try project.scoresWithoutTestSet(in: folder)
        // The first report says where it has kept the earlier one, which has no record.
        try run("report \(folder)")
        #expect(try run("report \(folder)").errors.isEmpty)
        #expect(try project.scoresWithoutTestSet(in: folder) == before)
    }

    @Test(arguments: [("edited", 0), ("rows", 0), ("stale", 4), ("shards", 0)])
    func sweepsContinue(folder: String, videos: Int) throws {
        try run("sweep plan.yaml --out \(folder)")
        #expect(project.takeCalls() == videos)
        #expect(try experiments(in: folder).contains(#/A\d current, B\d current$/#))
    }

    @Test func aSelectionContinuesTheMigratedExperiment() throws {
        try run("sweep plan.yaml --out edited --suite A")
        #expect(try experiments(in: "edited") == "A3 current, B4 current")
    }

    @Test func shardsAreShownAndMerged() throws {
        #expect(try run("show shards").errors.contains("2 shards before the merge"))
        try run("merge plan.yaml --out shards")
        #expect(
            try project.scoresWithoutTestSet(in: "shards/B") == project.scoresWithoutTestSet(in: "edited/B"))
        #expect(try experiments(in: "shards") == "A1 current, B2 current")
    }

    @Test func aPlanThatWasNotRecordedIsChecked() throws {
        #expect(try run("reproduce edited:1 --execute", status: 65).errors.contains("noise 1 → 8"))
        #expect(project.takeCalls() == 0)
    }
}
