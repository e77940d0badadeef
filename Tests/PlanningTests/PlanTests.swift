import Benchmarks
import Foundation
import GRDB
import Generators
import HarnessTestSupport
import I2VBenchKit
import Store
import TestSupport
import Testing

@Suite("Plans")
struct PlanTests {
    @Test(
        "Seeds are read as ranges and lists",
        arguments: [
            ("0", [0]), ("0..2", [0, 1, 2]), ("3,1", [3, 1]), ("0..1, 7", [0, 1, 7]), ("2,2..3", [2, 3]),
        ] as [(String, [UInt64])])
    func seeds(text: String, seeds: [UInt64]) throws {
        #expect(try SeedList.parse(text) == seeds)
    }

    @Test(
        "Anything else is refused",
        arguments: ["", "a", "2..1", "-1", "1..", "..2", "1,,2", "1...3"])
    func badSeeds(text: String) {
        #expect(throws: RunnerError.noSeeds(found: text)) { _ = try SeedList.parse(text) }
    }

    @Test("Seeds are described as briefly as they are written")
    func describing() {
        #expect(SeedList.describe([0, 1, 2, 7]) == "0..2,7")
        #expect(SeedList.describe([5]) == "5")
    }

    @Test("Unknown names answer with the nearest ones")
    func nearest() {
        let known = [
            "subject_consistency", "background_consistency", "temporal_flickering", "clipsim", "isim",
        ]
        #expect(NearestNames.nearest(to: "subjct_consistency", in: known) == ["subject_consistency"])
        #expect(NearestNames.nearest(to: "flicker", in: known) == ["temporal_flickering"])
        #expect(NearestNames.nearest(to: "CLIPSIM", in: known).first == "clipsim")
        #expect(NearestNames.nearest(to: "fvd", in: known).isEmpty)
        for typo in ["lcipsim", "clipsin", "lipsin"] {
            #expect(NearestNames.nearest(to: typo, in: known).first == "clipsim")
        }
        #expect(NearestNames.nearest(to: "temporal_flikering", in: ["temporal_style@long"]).isEmpty)
    }

    @Test("The hash tells plans apart by what decides their numbers, and by nothing else")
    func hashing() throws {
        let bench = try Bench()
        let plan = try bench.plan().plan
        var same = plan
        same.command = "another spelling"
        same.metrics[0].unavailable = .init(reason: "a", remedy: "b")
        #expect(try same.hash == plan.hash)
        for change in [
            { $0.seeds = [5] }, { $0.arithmetic = "bf16" }, { $0.encoding = "h264-crf10" },
            { $0.selection.removeLast() },
            { $0.metrics.removeLast() }, { $0.variants.removeLast() }, { $0.weights = "official" },
            { $0.metrics[0].version = 2 }, { $0.testSet.hash = "other" },
            { $0.variants[0].generator?.settings["steps"] = "3" },
        ] as [(inout RunPlan) -> Void] {
            var other = plan
            change(&other)
            #expect(try other.hash != plan.hash)
        }
    }

    @Test("The four parts are stored as one flat object, and only one of them is hashed")
    func parts() throws {
        let plan = try Bench().plan().plan
        var other = plan
        other.inputs.promptIssues = ["a": "no row"]
        other.findings.notes = [.routine("a note")]
        other.invocation.request = RecordedCommand("sweep", ["demo"])
        #expect(try other.hash == plan.hash)

        let text = try CanonicalJSON.text(other)
        let object = try #require(JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])
        #expect(Set(object.keys).isSuperset(of: ["variants", "promptIssues", "notes", "request"]))
        #expect(try CanonicalJSON.text(RunPlan(stored: text)) == text)
    }

    /// The plan after a store of the format `19-origins` that holds it was opened.
    private func migrated(plan text: String) throws -> RunPlan {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        let path = folder.appendingPathComponent("store.sqlite").path
        try Store(path: path).close()
        try DatabaseQueue(path: path).write { database in
            try database.execute(
                sql: """
                    INSERT INTO suite (id, name, version, hash, title, frames, width, height, frames_per_second)
                    VALUES (1, 'demo', '1', '', 'Demo', 16, 64, 64, 8);
                    INSERT INTO run (plan_hash, plan, suite, code_version, machine, state, started)
                    VALUES ('', ?, 1, '0.2.0', '{}', 'interrupted', '2026-01-01');
                    \(FormerFormat.origins)
                    """, arguments: [text])
        }
        try Store(path: path).close()
        let stored = try DatabaseQueue(path: path).read {
            try String.fetchOne($0, sql: "SELECT plan FROM run")
        }
        return try RunPlan(stored: try #require(stored))
    }

    /// The files are what `ablate` and `score` of version 0.2.0 stored.
    @Test(
        "Plans of earlier versions are read as those of today",
        arguments: [
            ("ablation", "16da950ff6f2b1d7f33254de232e40955de63ecad9b53d6253e68761c366469d"),
            ("systems", "dc23db04dda287b04791fe614819f84986bf96a02f379c7a880d5ddde0c1c8e2"),
        ])
    func earlierPlans(name: String, hash: String) throws {
        let file = try #require(
            Bundle.module.url(forResource: "Fixtures/plan-0.2.0-\(name)", withExtension: "json"))
        let plan = try migrated(plan: String(contentsOf: file, encoding: .utf8))
        #expect(try plan.hash == hash)
        #expect(try RunPlan(stored: CanonicalJSON.text(plan)) == plan)
        let (variants, metric) = (plan.variants, plan.metrics[1])
        if name == "ablation" {
            #expect(variants.map(\.title) == ["ConsistI2V", "ConsistI2V w/o FrameInit", "real clips"])
            #expect(variants.map(\.kind) == [.generated, .generated, .reference])
            #expect(
                variants.map(\.seeds) == [[0], [0], []] && variants.map(\.weights) == [.demo, .demo, nil])
            #expect(variants[1].toggles == Ablation(frameInit: false))
            #expect(metric.scale == 100 && metric.weights == .demo && metric.identity?.count == 64)
        } else {
            #expect(variants.map(\.id) == ["A", "B"] && variants.allSatisfy { $0.kind == .imported })
            #expect(metric.describesSets == true && metric.range == ValueRange(lower: 0, upper: nil))
        }
    }
}
