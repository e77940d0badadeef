import Checkpoints
import Foundation
import Networks
import SharedCases
import TestSupport
import Tensor
import Testing

@Suite(.slow) struct ViCLIPTests {
    @Test func fullNetworkMatchesItsGolden() throws {
        let golden = try GoldenFile(parity: "viclip_l14/full.safetensors")
        let tokens = try ViCLIPCase.tokens()
        #expect(tokens.flatMap { $0.map { Int($0) } } == golden.integers("tokens"))
        let outputs = try NetworkRegistry.network("viclip_l14").extract(
            weights: SyntheticWeights(),
            inputs: NamedTensors([
                "video": .real(syntheticInput("viclip_l14/video", [1, 8, 3, 224, 224])),
                "tokens": ViCLIPCase.input(ViCLIPCase.tokens()),
            ]), trace: true)
        let tolerances: KeyValuePairs<String, Float> = [
            "video.conv1": 7e-5, "video.ln_pre": 3e-5, "video.block0": 3e-5, "video.block23": 2e-4,
            "video.ln_post": 2e-5, "video.features": 5e-5, "text.block0": 2e-5, "text.ln_final": 3e-5,
            "text.features": 5e-5, "cosine.video_text": 4e-7,
        ]
        for (name, tolerance) in tolerances {
            let expected = golden.tensor(name)
            var actual = try #require(outputs[name])
            switch name {
            case "video.conv1": actual = actual.reshaped([1024, 8, 16, 16])
            case "video.ln_pre", "video.block0", "video.block23": actual = Self.places(actual)
            default: break
            }
            let closeness = Closeness(name, actual.corner(expected.shape), expected, tolerance: tolerance)
            print(closeness)
            #expect(closeness.holds, "\(closeness)")
        }
    }

    /// The sequence positions that goldens hold: the class token, and patches 0, 1 and 255 at the ends of the clip.
    private static func places(_ tokens: Tensor) -> Tensor {
        let sequence = tokens.reshaped([tokens.shape[1], tokens.width])
        let rows = Tensor.stacked([0, 1, 2, 8, 9, 2048].map { sequence[$0..<$0 + 1] })
        return rows.reshaped([1, 6, tokens.width])
    }

    @Test func theShortLastLayerAndTheBatchDoNotChangeTheResult() throws {
        let network = try NetworkRegistry.network("viclip_l14")
        let clips = syntheticInput("viclip_l14/reduced_video", [2, 8, 3, 56, 56])
        func features(_ clips: Tensor, trace: Bool = false) throws -> Tensor {
            try network.extract(
                configJSON: Data(ViCLIPCase.reduced.utf8), weights: SyntheticWeights(),
                inputs: NamedTensors(["video": .real(clips)]), trace: trace)["video.features"]!
        }
        let both = try features(clips)
        let second = try features(clips[1..<2])
        #expect(second.values == both[1..<2].values)
        let traced = Closeness("traced", try features(clips, trace: true), both, tolerance: 2e-5)
        #expect(traced.holds, "\(traced)")
    }

    @Test func oneFrameTakesTheMeanPosition() throws {
        let network = try NetworkRegistry.network("viclip_l14")
        let clip = syntheticInput("viclip_l14/reduced_video", [2, 8, 3, 56, 56])[0..<1]
        let frame = clip.reshaped([8, 1, 3, 56, 56])[0..<1]
        let outputs = try network.extract(
            configJSON: Data(ViCLIPCase.reduced.utf8), weights: SyntheticWeights(),
            inputs: NamedTensors(["video": .real(frame)]), trace: true)
        #expect(outputs["video.ln_pre"]?.shape == [1, 17, 128])
        #expect(outputs["video.features"]!.values.allSatisfy { $0.isFinite })
    }

    @Test func clipsOfOtherSizesAreRefused() throws {
        let network = try NetworkRegistry.network("viclip_l14")
        for shape in [[1, 7, 3, 56, 56], [1, 8, 3, 56, 64], [1, 8, 1, 56, 56]] {
            #expect {
                try network.extract(
                    configJSON: Data(ViCLIPCase.reduced.utf8), weights: SyntheticWeights(),
                    inputs: NamedTensors(["video": .real(Tensor(shape, filledWith: 0))]))
            } throws: {
                "\($0)".contains("8 frames (or one) of 56×56")
            }
        }
        #expect {
            try network.extract(
                configJSON: Data(#"{"vision_width": 100}"#.utf8), weights: SyntheticWeights(),
                inputs: NamedTensors(["video": .real(Tensor([1, 8, 3, 224, 224], filledWith: 0))]))
        } throws: {
            "\($0)".contains("vision_width is 100")
        }
    }

    @Test func stateDictHasThePublishedNamesShapesAndCount() throws {
        let table = try KeyTable(Parity.path("keys/viclip_l14.json"))
        let network = try NetworkRegistry.network("viclip_l14")
        #expect(network.parameters == table.parameterCount)
        #expect {
            _ = try network.extract(
                weights: table,
                inputs: NamedTensors(["video": .real(Tensor([1, 2, 3, 4, 4], filledWith: 0))]))
        } throws: {
            // Weights are bound before the input is looked at.
            "\($0)".contains("8 frames")
        }
    }
}
