import Foundation
import TestSupport
import Testing

/// Generated first frames in `run` and in plans.
@Suite(.slow, .withReports) struct TextToVideoProcessTests {
    private let workspace: Workspace

    init() throws { workspace = try Workspace() }

    /// The lines of the `scores.csv` below a result folder that belong to a variant and a metric.
    private func scores(of variantID: String, _ metric: String) throws -> [Substring] {
        let out = workspace.path("out")
        let files = try FileManager.default.subpathsOfDirectory(atPath: out)
        let file = try #require(files.first { $0.split(separator: "/").last == "scores.csv" })
        let lines = try String(contentsOfFile: "\(out)/\(file)", encoding: .utf8).split(
            whereSeparator: \.isNewline)
        return lines.filter { $0.contains(",\(variantID),") && $0.contains(",\(metric),") }
    }

    @Test func runGeneratesTheFirstFrameAndLabelsTheUntrainedImageModel() throws {
        let run = try Tool.run([
            "sweep", "demo", "--limit", "1", "--steps", "1", "--first-frame", "generate",
            "--first-frame-steps",
            "1",
            "--metrics", "temporal_flickering", "--out", workspace.path("out"),
        ])
        #expect(run.status == 0, "\(run.errors)")
        let score = try #require(try scores(of: "ConsistI2V (text-to-video)", "temporal_flickering").first)
        #expect(score.contains(",scored,"))
        #expect(score.contains(",synthetic,"))
    }

    @Test func metricsOfTheInputImageAndTheReferenceVideoAreSkippedForThatVariantOnly() throws {
        try workspace.write(
            """
            test_sets: [{test_set: demo, limit: 1}]
            metrics: [temporal_flickering, psnr, isim_first]
            options: {steps: 1}
            models:
              - {model: consisti2v, name: image}
              - {model: consisti2v, name: text, options: {first-frame: generate, first-frame-steps: 1}}
            """, to: "plan.yaml")
        let run = try Tool.run(["sweep", workspace.path("plan.yaml"), "--out", workspace.path("out")])
        #expect(run.status == 0, "\(run.errors)")
        for metric in ["psnr", "isim_first"] {
            #expect(try scores(of: "image", metric).first?.contains(",scored,") == true)
            let skipped = try #require(try scores(of: "text", metric).first)
            #expect(skipped.contains(",skipped,"))
            #expect(skipped.contains("generated first frame"))
        }
    }
}
