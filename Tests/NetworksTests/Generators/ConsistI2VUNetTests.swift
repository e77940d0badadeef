import Checkpoints
import Foundation
import Networks
import SharedCases
import Tensor
import TestSupport
import Testing

@Suite(.slow)
struct ConsistI2VUNetTests {
    @Test func conditioningFieldsOfTheConfigurationAreObeyed() throws {
        let network = try ConsistI2VCase.tiny {
            $0.firstFrameConditionMode = "input_only"
            $0.augmentTemporalAttention = false
        }
        let closeness = try ConsistI2VGoldens("unet.safetensors").compare(
            "out_both_off", ConsistI2VCase.forward(network))
        #expect(closeness.holds, "\(closeness)")
    }

    @Test func oddSizes() throws {
        let output = try ConsistI2VCase.forward(
            ConsistI2VCase.tiny(), case: "unet_odd", batch: 1, height: 12, width: 20, timestep: 21,
            frameStride: 1)
        let closeness = try ConsistI2VGoldens("unet.safetensors").compare("out_odd_size", output)
        print(closeness)
        #expect(closeness.holds, "\(closeness)")
    }

    @Test func stages() throws {
        let (goldens, trace) = (try ConsistI2VGoldens("unet_trace.safetensors"), Trace())
        _ = try ConsistI2VCase.forward(ConsistI2VCase.tiny(), trace: trace)
        for (name, stage) in trace.tensors {
            let picked = Tensor.stacked([0, 1, 8].map { stage[$0..<$0 + 1] })
            let closeness = goldens.compare(name, picked)
            print(closeness)
            #expect(closeness.holds, "\(closeness)")
        }
        #expect(trace.tensors.count == 10)
    }

    @Test func guidanceCopiesThatShareTheirInputGiveTheSameBytes() throws {
        let (network, draw) = (try ConsistI2VCase.tiny(), ConsistI2VGoldens.draw)
        let sample = draw("unet_odd/sample", [1, 4, 5, 12, 20]).channelsLast
        let firstFrame = draw("unet_odd/first_frame", [1, 4, 1, 12, 20]).channelsLast
        let text = draw("unet/text", [2, 7, 48])
        let shared = try network(
            sample: sample, firstFrame: firstFrame, text: network.prepare(text: text), timestep: 401,
            frameStride: 3)
        let separate = try network(
            sample: sample.tiled(2), firstFrame: firstFrame.tiled(2), text: network.prepare(text: text),
            timestep: 401, frameStride: 3)
        #expect(shared.values == separate.values)
        let alone = try network(
            sample: sample, firstFrame: firstFrame, text: network.prepare(text: text[1..<2]), timestep: 401,
            frameStride: 3)
        #expect(alone.values == separate[1..<2].values)
    }

    @Test func publishedConfigurationAsksForExactlyThePublishedTensors() throws {
        let keys = try KeyTable(Parity.path("keys/consisti2v_unet.json"))
        _ = try loadWeights("consisti2v_unet", from: keys) {
            try ConsistI2VUNet(ConsistI2VConfig(), weights: $0)
        }
        #expect(keys.parameterCount == 1_249_975_241)
    }

    @Test func unsupportedVariantsAreRefused() {
        #expect(throws: NetworkError.self) {
            try ConsistI2VCase.tiny { $0.firstFrameConditionMode = "conv2d" }
        }
        #expect(throws: NetworkError.self) { try ConsistI2VCase.tiny { $0.useLinearProjection = false } }
    }
}
