import Checkpoints
import Foundation
import Networks
import Tensor
import TestSupport
import Testing

/// The small look-back U-Net and the inputs of its goldens.
package enum LookBackCase {
    /// Goldens with a tolerance beside each.
    package struct Goldens {
        package let file: GoldenFile

        package init() throws {
            file = try GoldenFile(path: Fixture.path("lookback_unet.safetensors", of: "NetworksTests"))
        }

        package func compare(_ name: String, _ actual: Tensor, with other: String? = nil) -> Closeness {
            let golden = other ?? name
            let tolerance = file.tensor(golden + "/tolerance").values[0]
            return Closeness(name, actual, file.tensor(golden), tolerance: tolerance)
        }
    }

    package static let tiny: LookBackConfig = {
        var config = LookBackConfig()
        (config.blockOutChannels, config.attentionHeadDim) = ([16, 24, 32], [2, 3, 4])
        (config.layersPerBlock, config.normNumGroups, config.crossAttentionDim) = (1, 8, 20)
        config.downBlockTypes = ["CrossAttnDownBlock2D", "CrossAttnDownBlock2D", "DownBlock2D"]
        config.upBlockTypes = ["UpBlock2D", "CrossAttnUpBlock2D", "CrossAttnUpBlock2D"]
        return config
    }()

    package static func network(_ weights: any WeightSource = SyntheticWeights()) throws -> LookBackUNet {
        try LookBackUNet.load(tiny, from: weights)
    }

    package static let sample = ConsistI2VGoldens.draw("lookback/sample", [2, 4, 7, 8, 12])

    package static let text = ConsistI2VGoldens.draw("lookback/text", [2, 5, 20])

    package static func forward(
        _ network: LookBackUNet, _ sample: Tensor = sample, _ text: Tensor = text, timestep: Int = 681,
        holdsFirstFrame: Bool = false, trace: Trace? = nil
    ) throws -> Tensor {
        try network(
            sample: sample.channelsLast, text: network.prepare(text: text), timestep: timestep,
            holdsFirstFrame: holdsFirstFrame, trace: trace
        ).channelsFirst
    }

    package static func expect(_ closeness: Closeness) {
        print(closeness)
        #expect(closeness.holds, "\(closeness)")
    }
}
