import Checkpoints
import Foundation
import Media
import Networks
import SharedCases
import TestSupport
import Tensor
import Testing

@Suite(.slow) struct C3DTests {
    @Test func preparedClipsAndRawVideosGiveTheSame() throws {
        var config = C3DConfig()
        (config.stageWidths, config.hiddenWidth, config.classes) = ([8, 8, 16, 16, 32], 24, 6)
        config.imageSize = 32
        let json = try JSONEncoder().encode(config)
        let video = SyntheticWeights.unit("input:c3d_small/x", shape: [2, 3, 16, 20, 28])
        let mean = Tensor([3, 16, 40, 45], C3DCase.mean.values.prefix(3 * 16 * 40 * 45))
        let network = try NetworkRegistry.network("c3d_ucf101")
        let raw = try network.extract(
            configJSON: json, weights: SyntheticWeights(),
            inputs: NamedTensors(["x": .real(video), "mean": .real(mean)]), trace: true)
        #expect(raw["fc8"]?.shape == [2, 6] && raw["pool5"]?.shape == [2, 32, 1, 1, 1])
        let again = try network.extract(
            configJSON: json, weights: SyntheticWeights(),
            inputs: NamedTensors(["pre": .real(try #require(raw["pre"])[1..<2])]))
        #expect(try #require(raw["prob"])[1..<2].values == #require(again["prob"]).values)
        #expect(abs(try #require(again["prob"]).values.reduce(0, +) - 1) < 1e-5)
    }

    @Test func bytesArePreparedLikeFloats() throws {
        let image = RGBImage(width: 12, height: 9, pixels: (0..<324).map { UInt8($0 % 251) })
        let fromBytes = Preprocessing.c3dTGANv2(image)
        let fromFloats = Preprocessing.c3dFrames(image.tensor.mapped { $0 / 127.5 - 1 })
        #expect(Closeness("c3d", fromBytes, fromFloats, tolerance: 1e-3).holds)
        // Corners stay in place; blue comes first; 255 maps to 256.
        #expect(abs(fromBytes.pointer[0] - Float(image.pixels[2]) * 256 / 255) < 1e-3)
        #expect(abs(fromBytes.pointer[2] - Float(image.pixels[0]) * 256 / 255) < 1e-3)
    }

    @Test func clipsAndMeansOfOtherExtentsAreRefused() throws {
        let network = try NetworkRegistry.network("c3d_ucf101")
        let video = Tensor([1, 3, 15, 32, 32], filledWith: 0)
        #expect {
            try network.extract(
                weights: SyntheticWeights(),
                inputs: NamedTensors(["x": .real(video), "mean": .real(C3DCase.mean)]))
        } throws: {
            "\($0)".contains("16 frames") && "\($0)".contains("15")
        }
        #expect { try C3DMean(Tensor([3, 16, 100, 171], filledWith: 0)) } throws: {
            "\($0)".contains("3×16×112×112") && "\($0)".contains("3×16×100×171")
        }
    }

    @Test func namesAreThePublishedOnes() throws {
        let table = try KeyTable(Parity.path("keys/c3d_ucf101.json"))
        _ = try C3D.load(C3DConfig(), from: table)
        #expect(try NetworkRegistry.network("c3d_ucf101").parameters == table.parameterCount)
    }
}
