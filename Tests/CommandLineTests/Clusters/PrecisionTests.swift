import Checkpoints
import Foundation
import GRDB
import I2VBenchKit
import Media
import SharedCases
import Store
import Tensor
import TestSupport
import Testing

/// The model here is the demo's with a text encoder that is wide enough to count as full size.
@Suite("Full-size models generate in int16 on a CPU", .slow)
struct PrecisionTests {
    private static let textWidth = 768
    private static let sweep =
        "sweep set --steps 1 --frames 2 --width 32 --height 32 --lossless --weights demo --out out "
    private let project: Project

    init() throws {
        project = try Project()
        try project.put("set/box.png", 1)
        try project.write("box", to: "set/box.txt")
    }

    /// - Parameter change: edits the values of a tensor of the U-Net.
    private func writeModel(change: (_ name: String, _ tensor: Tensor) -> Void = { _, _ in }) throws {
        try FileManager.default.copyItem(
            atPath: try Tool.resources(of: "Generators") + "/Resources/demo", toPath: project.path("wide"))
        try rewrite("text_encoder", setting: "hidden_size") { name, tensor in
            let shape = tensor.shape.map { $0 == 64 ? Self.textWidth : $0 }
            return name.hasSuffix("token_ids") ? tensor : SyntheticWeights().tensor(name, shape: shape)
        }
        try rewrite("unet", setting: "cross_attention_dim") { name, tensor in
            let readsText = name.hasSuffix("attn2.to_k.weight") || name.hasSuffix("attn2.to_v.weight")
            let result =
                readsText
                ? SyntheticWeights().tensor(name, shape: [tensor.shape[0], Self.textWidth])
                : tensor.copy()
            change(name, result)
            return result
        }
    }

    private func rewrite(_ part: String, setting: String, _ replace: (String, Tensor) throws -> Tensor) throws
    {
        let checkpoint = try Checkpoint.open(project.path("wide/\(part)"))
        let entries = try checkpoint.tensors.map {
            SafetensorsEntry($0.name, try replace($0.name, checkpoint.tensor($0.name)))
        }
        try FileManager.default.removeItem(atPath: checkpoint.filePaths[0])
        try SafetensorsWriter.write(entries, to: checkpoint.filePaths[0])

        let file = "wide/\(part)/config.json"
        var config = try #require(
            JSONSerialization.jsonObject(with: Data(project.text(file).utf8)) as? [String: Any])
        config[setting] = Self.textWidth
        try project.write(JSONSerialization.data(withJSONObject: config), to: file)
    }

    @discardableResult
    private func run(_ options: String..., metric: String = "flicker", status: Int32 = 0) throws
        -> ChildProcess
    {
        try project.run(
            line: Self.sweep
                + (["--generator-weights wide --metrics", metric] + options).joined(separator: " "),
            status: status)
    }

    private func rows(_ query: String) throws -> [String] {
        try Store(path: project.path("out/store.sqlite"), access: .readOnly).rows(query).map {
            $0.replacing("\"", with: "")
        }
    }

    private func latestRun() throws -> RunRecord {
        let store = try Store(path: project.path("out/store.sqlite"), access: .readOnly)
        return try store.run(try #require(try store.runsByRequest().first))
    }

    private func videoHashes() throws -> Set<String> {
        Set(try rows("SELECT sha256 FROM video WHERE sha256 IS NOT NULL"))
    }

    @Test func shardsAndThreadsChangeNoVideo() throws {
        try writeModel()
        #expect(try run("--dry-run").output.contains("videos in int16, metrics in fp32"))
        try run("--seeds 0,1,2 --threads 2")
        let whole = try videoHashes()
        #expect(whole.count == 3)

        try project.move("out", to: "whole")
        for shard in 1...2 {
            try run("--seeds 0,1,2 --threads 1 --shard \(shard)/2")
            try project.move("out", to: "part\(shard)")
        }
        // The videos of the other shard have not failed.
        try project.run(line: "report part1 --out part1.csv")
        #expect(try !project.text("part1.csv").contains("failed"))

        let merge = Self.sweep.replacing("sweep set", with: "merge set part1 part2")
        try project.run(line: merge + "--generator-weights wide --metrics flicker --seeds 0,1,2")
        #expect(try latestRun().decodedPlan().arithmetic == "int16")
        #expect(try videoHashes() == whole)
    }

    @Test func generatingAndScoringHaveTheirOwnPrecision() throws {
        try writeModel()
        try run(metric: "subject_consistency")
        let byDefault = try latestRun()
        #expect(try byDefault.decodedPlan().arithmetic == "int16")
        #expect(try byDefault.decodedPlan().scoringArithmetic == "fp32")
        #expect(Set(byDefault.deviceChecks.map(\.network)).count == 3)
        for check in byDefault.deviceChecks {
            #expect(check.arithmetic == "int16")
            #expect(try (1e-6...1e-2).contains(#require(check.difference)), "\(check.network)")
        }

        try run("--precision int16", metric: "subject_consistency")
        let asked = try latestRun()
        #expect(asked.id != byDefault.id)
        #expect(try asked.decodedPlan().scoringArithmetic == "int16")
        #expect(try videoHashes().count == 1)

        // The default's features are those of fp32, and not only called so.
        let video = try #require(try rows("SELECT path FROM video").first)
        func score(_ precision: String) throws -> [Double] {
            let words = ["score", "out/" + video, "--precision", precision]
            return Array(
                try project.afresh(words, "subject_consistency").values("subject_consistency").values)
        }
        let stored = try rows("SELECT DISTINCT printf('%.12f', value) FROM score")
        let expected = try (score("fp32") + score("int16")).map { String(format: "%.12f", $0) }
        #expect(Set(expected).count == 2)
        #expect(Set(stored) == Set(expected))
    }

    @Test func theUserIsToldBeforeVideosInFloat32AreGeneratedAgain() throws {
        try writeModel()
        let advice = "add --precision fp32"
        try run("--precision fp32")
        #expect(try latestRun().deviceChecks.isEmpty)
        #expect(try run("--dry-run").output.contains("--precision"))
        #expect(try run().errors.contains(advice))
        #expect(try videoHashes().count == 2)

        #expect(try !run().errors.contains(advice))
        try run("--precision fp32")
        #expect(try videoHashes().count == 2)
    }

    @Test func anExperimentFromWhenFloat32WasTheDefaultIsReproducedInIt() throws {
        try writeModel()
        try run("--precision fp32")
        try DatabaseQueue(path: project.path("out/store.sqlite")).write { database in
            try database.execute(
                sql: """
                    UPDATE run SET code_version = '0.7.0 (703767c131)', plan = replace(plan, '{"flag":"--precision","values":["fp32"]},', '')
                    """)
        }
        try #require(latestRun().decodedPlan().invocation.request?.has("--precision") == false)
        try project.run(line: "reproduce out --execute")
    }

    @Test func aPassedCheckIsRememberedAndChangesNoPixel() throws {
        // Tests share a cache, so these weights must be unlike those of the others.
        try writeModel { name, tensor in if name == "conv_out.bias" { tensor.pointer[0] = 0.25 } }
        let generate =
            "generate --image set/box.png --prompt box --steps 1 --frames 2 --width 32 --height 32 --weights wide "
            + "--verbose "
        let first = try project.run(line: generate + "--threads 1 -o first")
        let second = try project.run(line: generate + "--threads 3 -o second")
        #expect(first.errors.contains("U-Net (int16) with fp32"))
        #expect(!second.errors.contains("U-Net (int16) with fp32"))
        let frames = try ["first", "second"].map { try MediaDecoder().frames(at: project.path($0)) }
        #expect(frames[0] == frames[1])
    }

    /// One channel is huge, and the next layer ignores it. That is harmless in fp32, but leaves int16 no digits for the others.
    @Test func weightsThatInt16CannotHoldStopTheRun() throws {
        try writeModel { name, tensor in
            if name.hasSuffix("norm3.bias") { tensor.pointer[0] = 1e6 }
            guard name.hasSuffix("ff.net.0.proj.weight") else { return }
            for row in 0..<tensor.shape[0] { tensor.pointer[row * tensor.width] = 0 }
        }
        #expect(try run(status: 1).errors.contains("--precision fp32"))
        #expect(try videoHashes().isEmpty)
        try run("--precision fp32")
        #expect(try videoHashes().count == 1)
    }

    @Test(arguments: ["demo", "small", "wide --exact"]) func othersStayInFloat32(_ weights: String) throws {
        if weights.hasPrefix("wide") { try writeModel() }
        try project.run(line: Self.sweep + "--metrics flicker --generator-weights " + weights)
        #expect(try latestRun().decodedPlan().arithmetic.hasPrefix("fp32"))
        #expect(try latestRun().deviceChecks.isEmpty)
    }

    @Test func aSmallModelKeepsItsVideosBesideAFullSizeOne() throws {
        try writeModel()
        let common = """
            test_sets: [set]
            metrics: [flicker]
            options: {steps: 1, frames: 2, width: 32, height: 32}
            models:
              - {name: little, model: consisti2v, weights: demo}

            """
        try project.write(common, to: "one.yaml")
        try project.write(common + "  - {name: big, model: consisti2v, weights: wide}\n", to: "both.yaml")
        for plan in ["one", "both"] { try project.run(line: "sweep \(plan).yaml --out out") }
        #expect(try latestRun().decodedPlan().variants.map(\.arithmetic) == ["fp32", nil])
        #expect(try rows("SELECT count(*) FROM generator") == ["2"])
    }

    @Test(.withReports) func resultsOfTheFormerPrecisionStillOpen() throws {
        try project.run(line: Self.sweep + "--metrics flicker")
        try DatabaseQueue(path: project.path("out/store.sqlite")).write { database in
            try database.execute(sql: "UPDATE run SET plan = json_set(plan, '$.arithmetic', 'bf16')")
        }
        #expect(try latestRun().decodedPlan().scoringArithmetic == "bf16")
        #expect(try project.printed(["show", "out"]).values("temporal_flickering").count == 1)
        try project.run(line: "report out")
        #expect(try project.text("out/details.md").contains("bf16"))
        try project.run(line: Self.sweep + "--precision bf16", status: 64)
    }
}
