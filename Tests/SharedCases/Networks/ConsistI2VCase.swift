import Checkpoints
import Foundation
import Networks
import Tensor
import TestSupport

/// The narrow U-Net and the inputs of ConsistI2V's goldens.
package enum ConsistI2VCase {
    package static func tiny(_ change: (inout ConsistI2VConfig) -> Void = { _ in }) throws -> ConsistI2VUNet {
        var config = try JSONDecoder().decode(
            ConsistI2VConfig.self, from: ConsistI2VGoldens.json("unet_tiny_config.json"))
        change(&config)
        return try loadWeights("consisti2v_unet", from: SyntheticWeights()) {
            try ConsistI2VUNet(config, weights: $0)
        }
    }

    package static func forward(
        _ network: ConsistI2VUNet, case name: String = "unet", batch: Int = 2, height: Int = 16,
        width: Int = 24,
        timestep: Int = 681, frameStride: Int = 3, conditioning: FirstFrameConditioning? = nil,
        trace: Trace? = nil
    ) throws -> Tensor {
        let draw = ConsistI2VGoldens.draw
        return try network(
            sample: draw("\(name)/sample", [batch, 4, 5, height, width]).channelsLast,
            firstFrame: draw("\(name)/first_frame", [batch, 4, 1, height, width]).channelsLast,
            text: network.prepare(text: draw("\(name)/text", [batch, 7, 48])), timestep: timestep,
            frameStride: frameStride, conditioning: conditioning, trace: trace
        ).channelsFirst
    }
}
