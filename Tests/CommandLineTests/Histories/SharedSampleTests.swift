import Foundation
import GRDB
import TestSupport
import Testing

/// Models are compared on the samples that they share.
@Suite(.slow) struct SharedSampleTests {
    private let project: Project

    init() throws { project = try Project() }

    /// Two grey frames; the second is brighter by `step`.
    private func put(_ file: String, grey: Int, step: Int = 1) throws {
        let pixels = [grey, grey + step].flatMap { [UInt8](repeating: UInt8($0), count: 16 * 16 * 3) }
        try project.write(Project.arrayHeader(shape: "2, 16, 16, 3") + pixels, to: file)
    }

    private func comparisons(in folder: String) throws -> [[String: Any]] {
        let report = try JSONSerialization.jsonObject(with: Data(project.text("\(folder)/report.json").utf8))
        return try #require((report as? [String: Any])?["comparisons"] as? [[String: Any]])
    }

    private func expectReportedMeansInSQL() throws {
        let report = try JSONSerialization.jsonObject(with: Data(project.text("out/report.json").utf8))
        let aggregates = try #require((report as? [String: Any])?["aggregates"] as? [[String: Any]])
        let rows = try DatabaseQueue(path: project.path("out/store.sqlite")).read {
            try Row.fetchAll($0, sql: "SELECT variant, value, count FROM current_summary")
        }
        let means = aggregates.filter { $0["category"] == nil }
        #expect(rows.count == means.count)
        for row in rows {
            let mean = means.first { $0["variant"] as? String == row["variant"] }
            let summary = try #require(mean?["summary"] as? [String: Double])
            #expect(abs(row["value"] - summary["mean", default: .nan]) < 1e-12)
            #expect(row["count"] == summary["count"])
        }
    }

    /// - Parameter failures: for each model, the samples whose videos are damaged. One of twelve leaves a model ranked.
    @Test(
        .withReports,
        arguments: [
            [[], [3]], [[0], [1], [2, 3, 4]], [[0, 1], [0, 1], [5]], [[7], [], [0, 1, 2, 3], [2, 3, 4, 5]],
        ])
    func sqlHasTheMeansOfTheReport(failures: [[Int]]) throws {
        let models = failures.indices.map { "model-\(["a", "b", "c", "d"][$0])" }
        for (index, model) in models.enumerated() {
            for sample in 0..<12 {
                try put("\(model)/v\(sample).npy", grey: 50 + sample, step: 1 + index + sample)
            }
            for sample in failures[index] { try project.write("broken", to: "\(model)/v\(sample).npy") }
        }
        try project.run(["score"] + models + ["--metrics", "flicker", "--out", "out"], status: 2)
        try expectReportedMeansInSQL()
    }

    @Test(.withReports) func aFailedVideoLeavesTheVerdictOfADistributionMetric() throws {
        for sample in 0..<52 {
            try project.put("real/v\(sample).npy", sample, frames: 2)
            try project.put("good/v\(sample).npy", 100 + sample, frames: 2)
            try put("poor/v\(sample).npy", grey: 150 + sample)
        }
        try project.write("broken", to: "poor/v7.npy")
        let options = "--reference real --metrics kid@inception-2015 --weights demo --out out"
        try project.run(["score", "good", "poor"] + options.components(separatedBy: " "), status: 2)

        let comparison = try #require(comparisons(in: "out").first)
        #expect(comparison["page_verdict"] as? String == "worse")
        #expect((comparison["kernel"] as? [String: Any])?["samples"] as? Int == 51)
        try expectReportedMeansInSQL()
    }

    @Test(.withReports) func modelsWithMoreSeedsAreComparedAtEqualN() throws {
        for sample in 0..<4 {
            try project.put("real/v\(sample).npy", sample, frames: 2)
            try project.put("one/v\(sample).npy", 100 + sample, frames: 2)
            for seed in 1...2 {
                try project.put("two/v\(sample)_seed\(seed).npy", 100 * seed + sample, frames: 2)
            }
        }
        // The first seed has the other model's videos.
        let printed = try project.evaluate(
            ["score", "one", "two", "--reference", "real"], "fid@inception-2015")
        let values = try #require(printed.content.setValues).compactMap(\.value)
        try #require(values.count == 2)
        #expect(values[0] == values[1])
        #expect(try comparisons(in: "out").count == 1)
        try expectReportedMeansInSQL()
    }

    /// Each backbone has its own prompts, so no model lacks those of the other.
    @Test(.withReports) func blocksWithTheirOwnSamplesAreComplete() throws {
        for backbone in ["ltx", "wan"] {
            for sample in 0..<2 {
                try put("two/\(backbone)\(sample)_base_\(backbone).npy", grey: 50 + sample, step: 9)
                try put("two/\(backbone)\(sample)_ours_\(backbone).npy", grey: 50 + sample)
            }
        }
        let command = [
            "score", "two/{sample}_{model}_{backbone}.npy", "--metrics", "flicker", "--out", "out",
        ]
        try project.run(command, status: 0)

        try FileManager.default.removeItem(atPath: project.path("two/wan0_ours_wan.npy"))
        try project.run(command, status: 2)
    }
}
