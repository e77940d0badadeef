import Foundation
import GRDB
import I2VBenchKit
import Store
import TestSupport
import Testing

/// `Fixtures/stores.tar.gz` holds stores of demo clips with the tables that their own version wrote: of 0.1.0 (commit 6d212d4,
/// format `4-shards`), of commits 39c53d8 (`6-notes`), 9309c01 (`7-omissions`), ea57b39 (`8-reasons`) and 86022f7
/// (`9-answers`).
@Suite("Stores of earlier versions", .slow)
struct OldStoreTests {
    let workspace: Workspace

    init() throws {
        workspace = try Workspace()
        try unpack("stores.tar.gz")
    }

    private func unpack(_ fixture: String) throws {
        try Fixture.unpack(fixture, into: workspace.folder)
    }

    private func tool(_ arguments: [String]) throws -> ChildProcess {
        let result = try ChildProcess.run(["/usr/bin/env", "-C", workspace.folder, Tool.path] + arguments)
        #expect(result.status == 0, "\(arguments): \(result.errors)")
        return result
    }

    /// The rows of a table by column; none of these holds a comma.
    private func rows(_ table: String) throws -> [[String: String]] {
        let lines = try String(contentsOfFile: workspace.path(table), encoding: .utf8)
            .split(whereSeparator: \.isNewline)
            .map { $0.split(separator: ",", omittingEmptySubsequences: false).map(String.init) }
        return lines.dropFirst().map { Dictionary(zip(lines[0], $0)) { first, _ in first } }
    }

    /// The clips of the unfinished stores.
    private static let rendered = Result {
        let workspace = try Workspace()
        let result = try Tool.run(["demo", "render", "--count", "2", "--out", "clips"], in: workspace.folder)
        try #require(result.status == 0, "\(result.errors)")
        return workspace
    }

    private static let finished = [
        "6d212d4/ref", "6d212d4/run", "39c53d8/one", "39c53d8/several", "39c53d8/run", "39c53d8/import",
        "39c53d8/judges", "9309c01/systems", "ea57b39/pairs",
    ]

    @Test("Every value is told as it was", arguments: finished)
    func values(folder: String) throws {
        #expect(try tool(["runs", folder]).output.contains("finished"))
        _ = try tool(["show", "1", "--store", folder + "/store.sqlite"])
        _ = try tool(["report", folder, "--out", "again"])
        for (table, columns) in [
            (
                "scores.csv",
                ["variant", "sample", "seed", "metric", "status", "value", "metric_weights", "reason"]
            ),
            ("aggregates.csv", ["variant", "metric", "category", "videos", "mean"]),
        ] {
            let (before, after) = (try rows("\(folder)/\(table)"), try rows("again/\(table)"))
            #expect(!before.isEmpty && before.count == after.count)
            for (old, new) in zip(before, after) {
                for column in columns { #expect(old[column] == new[column], "\(column) of \(old)") }
            }
        }
        for row in try rows("\(folder)/aggregates.csv") where row["category"] == "" && row["mean"] != "" {
            let cell = "\(folder):1:summary:\(row["variant"] ?? "")/\(row["metric"] ?? "")"
            let answer = try tool(["explain", cell]).output
            #expect(answer.contains("(stored: \(row["mean"] ?? ""))"), "\(answer)")
            #expect(!answer.contains("DIFFERS from the stored"), "\(answer)")
        }
    }

    @Test("Failures, warnings and traits that were stored as words are grouped as they were")
    func words() throws {
        _ = try tool(["report", "86022f7/faults", "--out", "again"])
        func lines(_ file: String) throws -> [Substring] {
            let text = try String(contentsOfFile: workspace.path(file), encoding: .utf8)
            return text.withoutPadding.replacing("\\_", with: "_").split(separator: "\n").filter {
                $0.contains(#/\| videos \| \d+ \| `/#) || $0.hasPrefix("**Note.**")
                    || $0.contains(#/^- \d of 9 videos/#)
            }
        }
        let before = try lines("86022f7/faults/report.md")
        #expect(before.count > 5)
        // That version merged the decoder's messages about two files into one with ranges of numbers.
        let after = try lines("again/details.md")
        let others = [before, after].map { $0.filter { !$0.hasPrefix("| decode") }.sorted() }
        #expect(others[0] == others[1])
        #expect(after.count { $0.hasPrefix("| decode") } == 2)
        let store = try Store(path: workspace.path("86022f7/faults/store.sqlite"), access: .readOnly)
        let traits = try store.videos(run: 1).flatMap { $0.file?.traits ?? [] }
        #expect(
            Set(traits).isSuperset(of: [.variableFrameRate, .whiteTransparency, .unitRange, .signedRange]))
        #expect(
            try store.scores(run: 1).values.joined().contains {
                $0.cause == .about("one-a", .tooShort(for: "temporal_flickering", needed: 2, found: 1))
            })
    }

    @Test(
        "An upgraded store has the tables of a new one",
        arguments: finished + ["39c53d8/half", "86022f7/faults"])
    func schema(folder: String) throws {
        func tables(_ store: Store) throws -> [String] {
            try store.rows(
                """
                SELECT replace(replace(replace(sql, char(10), ''), ' ', ''), '"', '') FROM sqlite_schema
                WHERE sql IS NOT NULL AND name NOT LIKE 'grdb_%' ORDER BY name
                """)
        }
        let new = try tables(Store(path: workspace.path("new.sqlite")))
        let path = workspace.path(folder + "/store.sqlite")
        // People add views of their own.
        try DatabaseQueue(path: path).write {
            try $0.execute(sql: "CREATE VIEW zz AS SELECT path FROM video, run")
        }
        let upgraded = try tables(Store(path: path, access: .readOnly))
        #expect(new.count > 20 && upgraded == new + ["\"CREATEVIEWzzASSELECTpathFROMvideo,run\""])
    }

    @Test("What is stored as JSON keeps its keys", arguments: finished + ["39c53d8/half", "39c53d8/s1"])
    func keys(folder: String) throws {
        let store = try Store(path: workspace.path(folder + "/store.sqlite"), access: .readOnly)
        for run in try store.runs() {
            let plans = try [CanonicalJSON.text(RunPlan(stored: run.plan)), run.plan].map {
                try JSONSerialization.data(
                    withJSONObject: JSONSerialization.jsonObject(with: Data($0.utf8)), options: .sortedKeys)
            }
            // Version 0.1.0 had other keys, which are translated.
            if !folder.hasPrefix("6d212d4") { #expect(plans[0] == plans[1]) }
            let machine = try CanonicalJSON.value(MachineDescription.self, run.machine)
            #expect(try CanonicalJSON.text(machine) == run.machine)
        }
    }

    @Test(
        "Unfinished work is resumed, and every number names the version that made it",
        arguments: [
            ("6d212d4/halfscore", "0.1.0", 3), ("39c53d8/half", "0.2.0 (39c53d866e)", 1),
        ])
    func resuming(folder: String, version: String, scored: Int) throws {
        try FileManager.default.copyItem(
            atPath: Self.rendered.get().path("clips"), toPath: workspace.path("clips"))
        // Scores belong to a file's bytes, and another FFmpeg writes other bytes for the same frames.
        try unpack("scored-clips.tar.gz")
        let path = workspace.path(folder + "/store.sqlite")
        func values(_ store: Store) throws -> [String] {
            try store.rows(
                """
                SELECT DISTINCT code, sha256, metric, value, parts FROM score JOIN video ON video.id = video
                JOIN engine ON engine.id = score.engine WHERE code = '\(version)' ORDER BY sha256, metric
                """)
        }
        let before = try values(Store(path: path, access: .readOnly))
        #expect(before.count == 3 * scored)
        let result = try tool([
            "score", "clips", "--metrics", "temporal_flickering,clipsim,subject_consistency", "--weights",
            "demo",
            "--out", folder, "--verbose",
        ])
        #expect(result.errors.contains("\(16 - scored) decoded"), "\(result.errors)")
        #expect(result.errors.contains("was upgraded from an earlier version"))
        let store = try Store(path: path, access: .readOnly)
        #expect(try values(store) == before)
        let shown = "SELECT count(value) FROM scores_long WHERE run = (SELECT max(id) FROM run)"
        #expect(try store.rows(shown) == ["48"])
        #expect(store.copyBeforeUpgrade == nil)
    }

    @Test(
        "Finished shards of one earlier version are merged without computing",
        arguments: [
            ("6d212d4", "0.1.0"), ("39c53d8", "0.2.0 (39c53d866e)"),
        ])
    func merging(folder: String, version: String) throws {
        // The limit in `plan.yaml` selects other samples than these shards have, so their recorded plan is used.
        let shards = ["s1", "s2"].map { workspace.path("\(folder)/\($0)") }
        let plans = try Store(path: shards[0] + "/store.sqlite", access: .readOnly).runs()
            .map { try $0.decodedPlan() }
        try ShardMerge(plans, planFile: "plan.yaml", folders: shards)
            .join(into: SweepFolder(workspace.path("merged"))).close()
        let store = try Store(path: workspace.path("merged/store.sqlite"), access: .readOnly)
        let codes = "SELECT DISTINCT code FROM score LEFT JOIN engine ON engine.id = score.engine"
        #expect(try store.rows(codes) == ["\"\(version)\""])
        func values(_ path: String) throws -> [String] {
            try Store(path: workspace.path(path + "/store.sqlite"), access: .readOnly).rows(
                """
                SELECT DISTINCT sha256, metric, value, parts FROM score JOIN video ON video.id = video
                WHERE score.status = 'finished'
                """)
        }
        let parts = try values("\(folder)/s1") + values("\(folder)/s2")
        #expect(try values("merged").sorted() == Set(parts).sorted())
        guard folder == "39c53d8" else { return }
        _ = try tool(["report", "merged", "--out", "again"])
        let (before, after) = (try rows("\(folder)/merged/scores.csv"), try rows("again/scores.csv"))
        #expect(before.map { $0["value"] } == after.map { $0["value"] })
    }

    @Test("Answers of a study are evaluated as before")
    func study() throws {
        let result = try tool(["study", "report", "39c53d8/several"])
        #expect(result.output.contains("2 of 2 raters started, 2 finished"))
        #expect(result.output.contains("100.0* [34.2, 100.0]"), "\(result.output)")
    }

    @Test("The ending of --out chooses the format of a study's report")
    func studyAsFile() throws {
        let result = try tool(["study", "report", "39c53d8/several", "--out", "study.json", "--json"])
        let printed = try JSONSerialization.jsonObject(with: Data(result.output.utf8)) as? [String: Any]
        #expect(printed?["answers"] as? Int == 2)

        let file = try Data(contentsOf: URL(fileURLWithPath: workspace.path("study.json")))
        let report = try JSONSerialization.jsonObject(with: file) as? [String: Any]
        let people = (report?["content"] as? [String: Any])?["people"] as? [String: Any]
        #expect(people?["answers"] as? Int == 2)
    }
}
