import Checkpoints
import Foundation
import I2VBenchKit
import TestSupport
import Testing

/// `weights check`, and the checks before a run. No test downloads an input.
@Suite(.slow) struct WeightCheckTests {
    private struct Check: Decodable {
        var id: String
        var verdict: String
    }

    private let workspace: Workspace
    private static let published = PublishedWeights.environment?["I2VBENCH_CACHE"] ?? ""
    private static let hasInputs = FileManager.default.fileExists(
        atPath: published + "/known-answers/CLIP.png")

    init() throws {
        workspace = try Workspace()
        try FileManager.default.createDirectory(
            atPath: workspace.path("cache"), withIntermediateDirectories: true)
    }

    private func run(_ arguments: [String], _ more: [String: String] = [:]) throws -> ChildProcess {
        let environment = [
            "I2VBENCH_CACHE": workspace.path("cache"), "HF_HOME": workspace.path("hub"),
            "HF_HUB_OFFLINE": "1",
        ]
        return try Tool.run(arguments, environment: environment.merging(more) { $1 })
    }

    private func verdicts(_ result: ChildProcess) throws -> [String: String] {
        let checks = try JSONDecoder().decode([Check].self, from: Data(result.output.utf8))
        return Dictionary(uniqueKeysWithValues: checks.map { ($0.id, $0.verdict) })
    }

    /// Scores two clips with official weights, after the checks of a long run.
    private func score(metric: String, _ more: [String: String] = [:]) throws -> ChildProcess {
        let videos = workspace.path("videos")
        try FileManager.default.createDirectory(atPath: videos, withIntermediateDirectories: true)
        for (index, name) in ["a", "b"].enumerated() {
            _ = try workspace.clip("videos/\(name).mp4", frames: 16, start: 50 * index)
        }
        return try run(
            ["score", videos, "--reference", videos, "--metrics", metric, "--out", workspace.path("out")],
            ["I2VBENCH_CHECKS": "always"].merging(more) { $1 })
    }

    @Test func everyPublishedNetworkHasAQuickCheck() {
        let checked = Set(KnownAnswer.all.filter(\.isQuick).flatMap(\.networks))
        let files = OfficialFile.all.filter { $0.isCheckpoint && !$0.networks.isEmpty }
        #expect(files.filter { checked.isDisjoint(with: $0.networks) }.map(\.id) == [])
        #expect(Set(KnownAnswer.all.map(\.id)).count == KnownAnswer.all.count)
    }

    @Test func randomWeightsFailAndTheResultIsCached() throws {
        let command = ["weights", "check", "i3d_k400", "--weights", "demo"]
        let first = try run(command)
        #expect(first.status == 65)
        #expect(first.output.contains("152.92 ± 1"))
        #expect(first.errors.contains("checking i3d_k400/black-white"))
        let second = try run(command)
        #expect(second.output == first.output)
        #expect(!second.errors.contains("checking"))
        #expect(try run(command + ["--exact"]).errors.contains("checking"))
    }

    @Test func aCheckThatHasNeverPassedOnlyWarns() throws {
        let result = try run(["weights", "check", "consisti2v_text_encoder", "--weights", "demo", "--json"])
        #expect(result.status == 0)
        #expect(try verdicts(result) == ["sd_text_encoder/paraphrase": "warning"])
    }

    @Test func missingInputsAndWeightsAreNamed() throws {
        let result = try run(["weights", "check", "raft_things", "--weights", "demo"])
        #expect(result.status == 2)
        #expect(result.output.contains("000000497110.jpg is missing, and downloads are off"))
        #expect(try run(["weights", "check", "raft_things"]).status == 69)
        #expect(try run(["weights", "check", "vbench_prompts"]).status == 64)
    }

    @Test(.enabled(if: PublishedWeights.trainedI3D != nil, PublishedWeights.trainedI3DReason), .withReports)
    func aRunStartsWithTrainedWeightsButNotWithAlteredOnes() throws {
        var bytes = try Data(contentsOf: URL(fileURLWithPath: try #require(PublishedWeights.trainedI3D)))
        let file = URL(fileURLWithPath: workspace.path("cache/i3d_pretrained_400.pt"))
        try bytes.write(to: file)
        let good = try score(metric: "fvd")
        #expect(good.errors.contains("checks passed: i3d_k400"), "\(good.errors)")
        let page = try String(contentsOfFile: workspace.path("out/report.md"), encoding: .utf8)
        #expect(!page.contains("Weight checks"))
        #expect(
            try String(contentsOfFile: workspace.path("out/details.md"), encoding: .utf8).contains(
                "152.92 ± 1"))

        bytes.resetBytes(in: bytes.count / 2..<bytes.count / 2 + 1_000_000)
        try bytes.write(to: file)
        let bad = try score(metric: "fvd")
        #expect(bad.status == 65)
        #expect(bad.errors.contains("the check i3d_k400/black-white failed"), "\(bad.errors)")
        #expect(try score(metric: "fvd", ["I2VBENCH_CHECKS": "never"]).status == good.status)
    }

    @Test(.enabled(if: PublishedWeights.isAvailable, PublishedWeights.reason), .withReports)
    func offlineARunSaysWhatItCouldNotCheck() throws {
        try PublishedWeights.link(into: workspace.path("cache"))
        let result = try score(metric: "background_consistency")
        #expect(result.status == 0)
        #expect(result.errors.contains("could not check clip_vit_b32"), "\(result.errors)")
    }

    @Test(
        .enabled(if: PublishedWeights.trainedCopies != nil, PublishedWeights.trainedCopiesReason),
        .withReports)
    func theSkippedCheckOfAnotherFileInTheCacheIsNamed() throws {
        try FileManager.default.copyItem(
            atPath: try #require(PublishedWeights.trainedCopies) + "/raft-sintel.pth",
            toPath: workspace.path("cache/raft-things.pth"))
        let result = try score(metric: "dynamic_degree")
        #expect(result.errors.contains("could not check raft_things"), "\(result.errors)")
    }

    @Test(.enabled(if: hasInputs, "needs published weights, and the inputs of their checks"))
    func publishedWeightsPass() throws {
        try FileManager.default.copyItem(
            atPath: Self.published + "/known-answers", toPath: workspace.path("cache/known-answers"))
        try PublishedWeights.link(into: workspace.path("cache"))
        let result = try run(["weights", "check", "--quick", "--json"])
        let found = try verdicts(result)
        #expect(found["clip_vit_b32/readme"] == "passed")
        #expect(Set(found.values) == ["passed"], "\(result.output)")
    }
}
