import Checkpoints
import Networks
import TestSupport
import Tensor
import Testing

/// Networks that take whole images, against their reference implementations on images that we draw ourselves.
///
/// `Tests/Parity/make_drawn.py` writes the files. Each holds inputs as `input.NAME`, and outputs with a `tolerance.NAME`.
@Suite(.slow) struct DrawnImageParityTests {
    @Test(arguments: [
        "amt_s", "cotracker2", "dreamsim", "lpips_alex", "lpips_vgg", "musiq_spaq", "raft_things",
    ])
    func outputsMatchTheReference(_ network: String) throws {
        let golden = try GoldenFile(parity: "drawn/\(network).safetensors")
        var inputs: [String: NamedTensors.Value] = [:]
        for name in Self.names(in: golden, after: "input.") {
            let tensor = golden.tensor("input." + name)
            // Everything but CoTracker's query points is an image of bytes.
            inputs[name] =
                name == "queries"
                ? .real(tensor) : .integer(shape: tensor.shape, values: tensor.values.map { Int64($0) })
        }
        let outputs = try NetworkRegistry.network(network).extract(
            weights: Self.weights(for: network), inputs: NamedTensors(inputs), trace: true)

        let names = Self.names(in: golden, after: "tolerance.")
        #expect(!names.isEmpty)
        for name in names {
            let expected = golden.tensor(name)
            let found = try #require(outputs[name], "\(name)")
            try #require(found.count == expected.count, "\(name) has the shape \(found.shape)")
            let closeness = Closeness(
                "\(network) \(name)", found.reshaped(expected.shape), expected,
                tolerance: golden.tensor("tolerance." + name).values[0])
            print(closeness)
            #expect(closeness.holds, "\(closeness)")
        }
    }

    private static func names(in golden: GoldenFile, after prefix: String) -> [String] {
        golden.names.filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
    }

    private static func weights(for network: String) -> any WeightSource {
        switch network {
        case "amt_s": ScaledWeights.amt
        case "cotracker2": CoTrackerWeights(visibility: -0.5)
        case "raft_things": ScaledWeights.raft
        default: SyntheticWeights()
        }
    }
}
