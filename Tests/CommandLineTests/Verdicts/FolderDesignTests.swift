import Foundation
import Store
import TestSupport
import Testing

@Suite("Sweeps and ablations from folders")
struct FolderDesignTests {
    private let project: Project

    init() throws { project = try Project() }

    @discardableResult
    private func run(_ line: String, status: Int32 = 0) throws -> ChildProcess {
        try project.run(line.components(separatedBy: " "), status: status)
    }

    /// A grey video whose brightness alternates, so that its flickering score is 1 − flicker / 255.
    private func put(_ file: String, flicker: Int) throws {
        let pixels = (0..<4).flatMap { [UInt8](repeating: UInt8(100 + $0 % 2 * flicker), count: 16 * 16 * 3) }
        try project.write(Project.arrayHeader(shape: "4, 16, 16, 3") + pixels, to: file)
    }

    private func rows(_ sql: String, in folder: String = "out") throws -> [String] {
        try Store(path: project.path("\(folder)/store.sqlite"), access: .readOnly).rows(sql)
            .map { $0.replacing("\"", with: "").replacing(" | ", with: "|") }
    }

    /// Runs the command at the end of a hint.
    private func follow(_ result: ChildProcess) throws -> ChildProcess {
        let advice = try #require(result.errors.firstMatch(of: #/i2vbench score '(.*)'/#))
        return try run("score \(advice.1) --metrics flicker --out out")
    }

    @Test(.withReports) func theSuggestedPatternGivesTheSweep() throws {
        let folders = [("12", 10), ("12", 25), ("12", 50), ("7.5", 10), ("7.5", 25), ("7.5", 50)].map {
            "p/cfg\($0)_steps\($1)"
        }
        for (index, folder) in folders.enumerated() { try put("\(folder)/a.npy", flicker: index) }
        let plain = try run("score \(folders.joined(separator: " ")) --metrics flicker --out out")
        #expect(plain.output.contains("cfg7.5_steps25"))
        #expect(try rows("SELECT * FROM variant_settings").isEmpty)

        _ = try follow(plain)
        let levels = try rows(
            "SELECT DISTINCT setting, number FROM variant_settings WHERE is_factor ORDER BY 1, 2")
        #expect(levels == ["cfg|7.5", "cfg|12.0", "steps|10.0", "steps|25.0", "steps|50.0"])
        #expect(
            try rows("SELECT variant FROM variants WHERE run = 2 AND position = 0") == ["cfg 7.5, steps 10"])
        #expect(try project.text("out/details.md").contains("assets/heat-map-temporal_flickering.svg"))

        let rejected = try run(
            "score p/cfg{cfg}_steps{steps} --baseline cfg=12 --metrics flicker", status: 64)
        #expect(rejected.errors.contains("It fits “cfg 12, steps 10”"))
        try project.relocate()
        #expect(try run("reproduce out --execute").output.contains("6 of 6 numbers"))
    }

    @Test func theAdviceForAProjectPageWorks() throws {
        for sample in 1...3 {
            for (index, model) in ["ours", "seine"].enumerated() {
                try put("p/\(sample)/\(model).npy", flicker: index)
            }
        }
        _ = try follow(run("score p --metrics flicker --out pooled"))
        #expect(try rows("SELECT variant, count(*) FROM current_scores GROUP BY 1") == ["ours|3", "seine|3"])
    }

    /// Five of eight prompts favour A, which is no evidence. Forty independent samples would make it significant.
    @Test(.withReports) func possibleSeedsAreTestedTogetherAndTheDryRunShowsIt() throws {
        for (word, gap) in zip(
            ["bee", "cat", "dog", "eel", "elk", "fox", "hen", "owl"], [7, 6, 5, 4, 3, -2, -3, -4])
        {
            for seed in 1...5 {
                try put("p/A/\(word)_\(seed).npy", flicker: 12 + seed)
                try put("p/B/\(word)_\(seed).npy", flicker: 12 + seed + gap)
            }
        }
        func json(_ line: String) throws -> [String: Any]? {
            try JSONSerialization.jsonObject(with: Data(run(line).output.utf8)) as? [String: Any]
        }
        let plan = try json("score p/A p/B --metrics flicker --out out --dry-run --json")
        #expect(plan?["samples"] as? Int == 40)
        #expect((plan?["inputs"] as? [String: Any])?["independent_groups"] as? Int == 8)

        try run("score p/A p/B --metrics flicker --out out")
        let report = try JSONSerialization.jsonObject(with: Data(project.text("out/report.json").utf8))
        let comparisons = (report as? [String: Any])?["comparisons"] as? [[String: Any]]
        #expect(try #require(comparisons?.first?["p_value"] as? Double) > 0.05)
    }

    @Test func foldersOfOneLetterGetNoAdvice() throws {
        for (index, name) in ["A", "B", "C"].enumerated() { try put("\(name)/a.npy", flicker: index) }
        #expect(try !run("score A B C --metrics flicker").errors.contains("i2vbench score"))
    }

    @Test(.withReports) func anAblationHasItsContrasts() throws {
        for (name, flicker) in [("full", 10), ("no_attention", 61), ("no_cfg", 27)] {
            for sample in 0..<10 { try put("\(name)/s\(sample).npy", flicker: flicker + sample) }
        }
        let result = try project.run(
            ["score", "w/o attention=no_attention", "no_cfg", "full", "--metrics", "flicker", "--out", "out"])
        #expect(result.errors.contains("an ablation of attention and cfg"))
        #expect(result.output.contains("attention makes videos steadier"))
        let contrasts = try project.text("out/tables/contrasts.md")
        #expect(contrasts.contains(#/attention +\| full +\| +-20\.0/#))
        #expect(contrasts.contains(#/cfg +\| full +\| +-6\.67/#))
        #expect(try run("report out --table ablation").output.contains("✗"))
    }

    @Test func aPlanTakesFoldersWithAndWithoutTestSets() throws {
        for testSet in ["A", "B"] {
            try project.put("\(testSet)/a.png", 1)
            try put("other/\(testSet)/a.npy", flicker: 1)
            for cfg in [1, 2] { try put("ours/cfg\(cfg)/\(testSet)/a.npy", flicker: 1 + cfg) }
        }
        try project.write(
            """
            test_sets: [A, B]
            models: [{model: "other/{suite}", name: Other}, "ours/cfg{cfg}/{suite}/{sample}.npy"]
            metrics: [flicker]
            baseline: Other
            """, to: "plan.yaml")
        try run("sweep plan.yaml --out out")
        let paths = try rows("SELECT suite, variant, path FROM current_scores ORDER BY 1, 2")
        #expect(paths.count == 6)
        #expect(paths[3].hasPrefix("B|Other|") && paths[3].hasSuffix("other/B/a.npy"))
        #expect(try rows("SELECT DISTINCT variant FROM variants WHERE is_baseline") == ["Other"])
        #expect(try rows("SELECT DISTINCT level FROM variant_settings ORDER BY 1") == ["1", "2"])

        try project.write("models: ['ours/cfg{cfg}']\nmetrics: [flicker]", to: "bare.yaml")
        try run("sweep bare.yaml --categories B --out bare")
        #expect(
            try rows("SELECT variant, sample FROM current_scores ORDER BY 1", in: "bare") == [
                "cfg 1|B/a", "cfg 2|B/a",
            ])
    }
}
