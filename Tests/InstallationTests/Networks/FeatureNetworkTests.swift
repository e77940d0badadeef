import Checkpoints
import Foundation
import Media
import Networks
import SharedCases
import Tensor
import TestSupport
import Testing

/// Networks that compute features of images and videos, against their reference implementations.
@Suite(.slow) struct FeatureNetworkTests {
    @Test func clipMatchesItsGolden() throws {
        let golden = try GoldenFile(parity: "clip_vit_b32/full.safetensors")
        let tokens = NamedTensors.Value.integer(
            shape: golden.shape("tokens"), values: golden.integers("tokens").map(Int64.init))
        let outputs = try NetworkRegistry.network("clip_vit_b32").extract(
            weights: SyntheticWeights(),
            inputs: NamedTensors([
                "image": .real(syntheticInput("clip_vit_b32/image", [2, 3, 224, 224])),
                "tokens": tokens,
            ]), trace: true)
        let tolerances: KeyValuePairs<String, Float> = [
            "image.conv1": 1e-4, "image.ln_pre": 6e-5, "image.block0": 7e-5, "image.block11": 2e-4,
            "image.ln_post": 3e-5, "image.features": 5e-5, "text.block0": 2e-5, "text.ln_final": 3e-5,
            "text.features": 3e-5, "cosine.image_text": 7e-7,
        ]
        for (name, tolerance) in tolerances {
            let expected = golden.tensor(name)
            var actual = try #require(outputs[name])
            if name == "image.conv1" { actual = actual.reshaped([2 * 768, 7, 7]) }
            let closeness = Closeness(name, actual.corner(expected.shape), expected, tolerance: tolerance)
            print(closeness)
            #expect(closeness.holds, "\(closeness)")
        }
    }

    @Test(arguments: [("clip_vit_l14", 2, 224, 5e-5 as Float), ("clip_vit_l14_336", 1, 336, 4e-5)])
    func clipLargeMatchesItsGolden(_ id: String, _ count: Int, _ side: Int, _ tolerance: Float) throws {
        let golden = try GoldenFile(parity: "\(id)/full.safetensors")
        let outputs = try NetworkRegistry.network(id).extract(
            weights: SyntheticWeights(),
            inputs: NamedTensors(["image": .real(syntheticInput("\(id)/image", [count, 3, side, side]))]))
        let found = try #require(outputs["features"])
        let closeness = Closeness(id, found, golden.tensor("features"), tolerance: tolerance)
        print(closeness)
        #expect(closeness.holds, "\(closeness)")
    }

    @Test func dinoMatchesItsGolden() throws {
        let golden = try GoldenFile(parity: "dino_vitb16/full.safetensors")
        let outputs = try NetworkRegistry.network("dino_vitb16").extract(
            weights: SyntheticWeights(),
            inputs: NamedTensors([
                "image": .real(syntheticInput("dino_vitb16/image", [2, 3, 224, 224])),
                "wide": .real(syntheticInput("dino_vitb16/wide", [1, 3, 224, 398])),
            ]), trace: true)
        let tolerances: KeyValuePairs<String, Float> = [
            "patch_embed": 3e-5, "block0": 4e-5, "block11": 9e-5, "cls": 3e-5, "wide.pos_embed": 2e-7,
            "wide.tokens": 4e-5, "wide.cls": 3e-5,
        ]
        for (name, tolerance) in tolerances {
            let expected = golden.tensor(name)
            let actual = try #require(outputs[name]).corner(expected.shape)
            let closeness = Closeness(name, actual, expected, tolerance: tolerance)
            print(closeness)
            #expect(closeness.holds, "\(closeness)")
        }
    }

    @Test func viclipMatchesItsGolden() throws {
        let golden = try GoldenFile(path: Fixture.path("viclip_reduced.safetensors", of: "NetworksTests"))
        let outputs = try NetworkRegistry.network("viclip_l14").extract(
            configJSON: Data(ViCLIPCase.reduced.utf8), weights: SyntheticWeights(),
            inputs: NamedTensors([
                "input:viclip_l14/reduced_video": .real(
                    syntheticInput("viclip_l14/reduced_video", [2, 8, 3, 56, 56])),
                "tokens": ViCLIPCase.input(ViCLIPCase.tokens()),
            ]))
        for name in ["video.features", "text.features"] {
            let closeness = Closeness(name, try #require(outputs[name]), golden.tensor(name), tolerance: 2e-5)
            print(closeness)
            #expect(closeness.holds, "\(closeness)")
        }
        #expect(outputs.count == 2)
    }

    @Test func i3dMatchesItsGolden() throws {
        let golden = try GoldenFile(parity: "i3d/i3d_a.safetensors")
        let outputs = try I3DCase.extract("i3d_a", [1, 3, 16, 224, 224], trace: true)
        I3DCase.check("logits", try #require(outputs["logits"]), golden.tensor("logits"))
        I3DCase.check(
            "avg_pool", try #require(outputs["avg_pool"]).reshaped([1024, 1]), golden.tensor("avg_pool"))
        try I3DCase.checkStages(outputs, golden)
    }

    @Test func c3dMatchesItsGolden() throws {
        let golden = try GoldenFile(parity: "c3d_ucf101/c3d_a.safetensors")
        let outputs = try NetworkRegistry.network("c3d_ucf101").extract(
            weights: SyntheticWeights(),
            inputs: NamedTensors([
                "x": .real(SyntheticWeights.unit("input:c3d_a/x", shape: [2, 3, 16, 96, 128])),
                "mean": .real(C3DCase.mean),
            ]), trace: true)
        let stages: [(String, channels: Int, frames: Int, side: Int, Float)] = [
            ("pre", 1, 5, 9, 1e-2), ("conv1a", 16, 5, 14, 3e-2), ("pool1", 16, 5, 7, 3e-2),
            ("pool2", 16, 3, 7, 3e-2), ("pool3", 32, 1, 4, 3e-2), ("pool4", 32, 1, 3, 3e-2),
            ("pool5", 16, 1, 1, 3e-2),
        ]
        for (name, channels, frames, side, tolerance) in stages {
            let stage = try #require(outputs[name], "\(name)")
            expectClose(
                name, stage.every([1, channels, frames, side, side]), golden.tensor(name),
                tolerance: tolerance)
        }
        for (name, tolerance) in [("fc6", Float(2e-2)), ("fc7", 1e-2), ("fc8", 6e-3)] {
            expectClose(name, try #require(outputs[name]), golden.tensor(name), tolerance: tolerance)
        }
        let scaled = C3D.probabilities(try #require(outputs["fc8"]) * Float(1.0 / 64))
        expectClose("prob_scaled", scaled, golden.tensor("prob_scaled"), tolerance: 5e-6)
    }

    @Test(
        arguments: [
            ("inc_a", [1, 3, 299, 299], Float(5e-5)), ("inc_b", [2, 3, 180, 240], 5e-5),
            ("inc_c", [1, 3, 512, 331], 1e-4),
        ])
    func inceptionMatchesItsGolden(_ name: String, _ shape: [Int], _ tolerance: Float) throws {
        let golden = try GoldenFile(parity: "inception_v3_fid/\(name).safetensors")
        let images = InceptionCase.bytes(name, shape).transposed([0, 2, 3, 1])
        let frames = (0..<shape[0]).map { index in
            RGBImage(
                width: shape[3], height: shape[2], pixels: images[index..<index + 1].values.map { UInt8($0) })
        }
        let network = try InceptionV3.load(InceptionV3Config(), from: SyntheticWeights())
        for (variant, preprocessing, resizeTolerance) in InceptionCase.variants {
            let input = preprocessing(frames)
            expectClose(
                "\(name) \(variant) resized", input.transposed([0, 3, 1, 2]).every([1, 1, 13, 13]),
                golden.tensor("\(variant).resized"), tolerance: resizeTolerance)
            let trace = Trace()
            let output = try network(input, trace: trace)
            for (part, tensor) in [
                ("pool3", output.pool3), ("logits", output.logits),
                ("logits_unbiased", output.unbiasedLogits),
            ] where golden.names.contains("\(variant).\(part)") {
                expectClose(
                    "\(name) \(variant) \(part)", tensor, golden.tensor("\(variant).\(part)"),
                    tolerance: tolerance)
            }
            for (block, steps) in [
                ("block0", [1, 8, 6, 6]), ("block1", [1, 8, 6, 6]), ("block2", [1, 32, 3, 3]),
            ]
            where golden.names.contains("\(variant).\(block)") {
                let stage = try #require(trace.tensors.first { $0.name == block }).tensor
                expectClose(
                    "\(name) \(variant) \(block)", stage.every(steps), golden.tensor("\(variant).\(block)"),
                    tolerance: tolerance)
            }
        }
    }

    /// `Tests/Parity/make_umt.py` writes the file, with every 97th token of a stage.
    @Test func umtMatchesItsGolden() throws {
        let golden = try GoldenFile(parity: "umt/narrow.safetensors")
        var config = UMTConfig()
        config.width = 64
        config.depth = 3
        config.heads = 2
        let video = SyntheticWeights.unit("input:umt/video", shape: [1, 16, 3, 224, 224])
        let trace = Trace()
        let logits = try UMT.load(config, from: SyntheticWeights())(
            video.transposed([0, 1, 3, 4, 2]), trace: trace)
        let stages = trace.tensors + [("logits", logits)]
        #expect(stages.map(\.name).sorted() == golden.names)
        for (name, tensor) in stages {
            let kept = tensor.gathered(rows: Array(stride(from: 0, to: tensor.rows, by: 97)))
            let closeness = Closeness(name, kept, golden.tensor(name), tolerance: 3e-5)
            print(closeness)
            #expect(closeness.holds, "\(closeness)")
        }
    }
}
