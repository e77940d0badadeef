import Foundation
import Store
import TestSupport
import Testing

@Suite("Built-in models and toy networks never pass for published ones", .withReports)
struct StandInTests {
    private let project: Project
    private static let quick = ["--steps", "1", "--frames", "4"]

    init() throws {
        project = try Project()
        for index in 0..<2 {
            try project.put("clips/\(index).png", index)
            try project.write("a picture", to: "clips/\(index).txt")
        }
    }

    private func rows(_ folder: String, _ query: String) throws -> [String] {
        try Store(path: project.path("\(folder)/store.sqlite"), access: .readOnly).rows(query)
    }

    @Test(.slow) func theModelSmallHasTheVideosOfItsWeights() throws {
        try project.write("test_sets: [clips]\nmodels: [small]\n", to: "plan.yaml")
        let common = ["--metrics", "flicker"] + Self.quick
        try project.run(["sweep", "clips", "--generator-weights", "small", "--out", "weights"] + common)
        let result = try project.run(["sweep", "clips", "--model", "small", "--out", "model"] + common)
        try project.run(["sweep", "plan.yaml", "--out", "plan"] + common)

        let query = "SELECT variant, sample, value FROM current_scores ORDER BY sample"
        let expected = try rows("weights", query)
        #expect(expected.count == 2)
        #expect(expected.allSatisfy { $0.contains("ConsistI2V") })
        #expect(try rows("model", query) == expected)
        #expect(try rows("plan", query) == expected)

        let page = try project.text("model/report.md")
        #expect(page.hasPrefix("# clips: small model"))
        #expect(!page.contains("demo weights"))
        for text in [page, result.output] { #expect(text.ranges(of: "only moves the camera").count == 1) }

        try project.run(["report", "model", "--paper", "--out", "paper"])
        let table = try project.text("paper/tables/paper-table-2.md")
        #expect(table.contains("\n| small model "))
        let csv = try project.run(["report", "model", "--table", "main", "--formats", "csv"]).output
        #expect(csv.hasPrefix("Metric,small model"))
    }

    @Test(.slow) func aToyValueFillsNoGap() throws {
        let sweep = ["sweep", "clips", "--offline"] + Self.quick
        let toy = try project.run(
            sweep + ["--weights", "small,demo", "--metrics", "flicker,clipsim,isim_first"])
        let table = try project.run(["report", "runs/clips", "--table", "main", "--style", "plain"])
        for text in [toy.output, table.output, try project.text("runs/clips/report.md")] {
            #expect(text.replacing("\n", with: " ").contains("know only toy scenes"))
        }

        let real = try project.run(sweep + ["--model", "small", "--metrics", "flicker,clipsim"], status: 2)
        let metrics = try rows(
            "runs/clips", "SELECT DISTINCT metric FROM current_scores WHERE value IS NOT NULL")
        #expect(metrics == [#""temporal_flickering""#])
        #expect((real.output + real.errors).ranges(of: "i2vbench weights fetch").count == 1)
    }

    @Test(.slow) func anAblationOfTheSmallModelSaysFirstThatItIsEmpty() throws {
        let result = try project.run(
            [
                "ablate", "clips", "--model", "small", "--rows", "full,scond", "--metrics", "flicker",
                "--out", "out",
            ] + Self.quick)
        let words = "built not to depend on its components"
        #expect(result.errors.prefix { $0 != "\n" }.contains(words))
        #expect((result.errors + result.output).ranges(of: words).count == 1)
        #expect(try project.run(["show", "out"]).output.ranges(of: words).count == 1)
        #expect(try project.text("out/report.md").split(separator: "\n")[1].contains(words))
        #expect(try !project.text("out/report.md").contains(#/(helps|hurts) most/#))

        let refusal = try project.run(["ablate", "clips", "--offline", "--metrics", "flicker"], status: 69)
        #expect(!refusal.errors.contains("small"))
    }
}
