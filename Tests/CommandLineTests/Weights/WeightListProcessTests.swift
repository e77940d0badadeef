import Checkpoints
import Foundation
import Tensor
import TestSupport
import Testing

@Suite("Scoring with weights of several sources", .slow, .withReports)
struct WeightListProcessTests {
    /// Scores a clip against another one.
    private func score(_ metrics: String, weights: String, in workspace: Workspace) throws -> Scored {
        let out = workspace.path("out-" + UUID().uuidString)
        let result = try Tool.run(
            [
                "score", workspace.path("clip.mp4"), "--reference", workspace.path("real/clip.mp4"),
                "--metrics", metrics,
                "--weights", weights, "--out", out,
            ],
            environment: ["I2VBENCH_CACHE": workspace.path("cache")])
        #expect(result.status == 0, "\(result.errors)")
        let tables = try String(contentsOfFile: out + "/details.md", encoding: .utf8)
        return Scored(console: result.output, report: tables)
    }

    private struct Scored {
        let console: String
        let report: String

        /// The row of a metric in the report's provenance table.
        func row(of metric: String) -> Substring? {
            report.split(separator: "\n").last { $0.hasPrefix("|") && $0.contains("`\(metric)`") }
        }
    }

    /// Writes a full-size AlexNet with an unused tensor under the name of the official file.
    private func writeAlexNet(in workspace: Workspace) throws {
        let layers = [
            0: [64, 3, 11, 11], 3: [192, 64, 5, 5], 6: [384, 192, 3, 3], 8: [256, 384, 3, 3],
            10: [256, 256, 3, 3],
        ]
        var entries = [SafetensorsEntry("training.step", Tensor([1], [7]))]
        for (index, shape) in layers {
            for (name, shape) in [
                ("features.\(index).weight", shape), ("features.\(index).bias", [shape[0]]),
            ] {
                entries.append(SafetensorsEntry(name, SyntheticWeights().tensor(name, shape: shape)))
            }
        }
        try FileManager.default.createDirectory(
            atPath: workspace.path("cache"), withIntermediateDirectories: true)
        try SafetensorsWriter.write(entries, to: workspace.path("cache/alexnet-owt-7be5be79.pth"))
    }

    @Test func eachMetricIsLabelledByItsOwnNetwork() throws {
        let workspace = try Workspace()
        try FileManager.default.createDirectory(
            atPath: workspace.path("real"), withIntermediateDirectories: true)
        _ = try workspace.clip("clip.mp4")
        _ = try workspace.clip("real/clip.mp4", start: 40)
        try writeAlexNet(in: workspace)
        let mixed = try score("subject_consistency,lpips@alex", weights: "official,demo", in: workspace)
        #expect(mixed.row(of: "subject_consistency")?.contains("demo") == true)
        #expect(mixed.row(of: "lpips@alex")?.contains("custom") == true)
        for text in [mixed.console, mixed.report] {
            #expect(text.contains("alexnet-owt-7be5be79.pth differs from the official file"))
        }
    }
}
