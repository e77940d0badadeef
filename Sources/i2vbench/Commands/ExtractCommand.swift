import ArgumentParser
import Checkpoints
import Foundation
import I2VBenchKit
import Networks
import Tensor

/// `i2vbench extract`: a hidden command that runs one network on tensors from a file, to compare it with other implementations.
struct ExtractCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "extract", abstract: "Run a network on tensors from a file.",
        discussion: """
            `i2vbench list networks --verbose` shows the inputs and outputs of every network. Input tensors \
            are found by the last part of their name: `input:clip_vit_b32/image` is `image`. Outputs have \
            the layout of the reference implementation.
            """, shouldDisplay: false)

    static let examples = """
        printf 'E\\0\\0\\0\\0\\0\\0\\0{"image":{"dtype":"U8","shape":[1,3,64,64],"data_offsets":[0,12288]}}' > in.safetensors
        head -c 12288 /dev/urandom >> in.safetensors
        i2vbench extract --network inception_v3_fid --weights synthetic --input in.safetensors --output out.safetensors
        i2vbench extract --network inception_v3_fid --weights synthetic --input in.safetensors --output stages.safetensors --trace
        """

    @Option(help: "Id of the network; see `i2vbench list networks`.")
    var network: String

    @Option(help: "Configuration as JSON text or a JSON file. Missing keys default to the official model's.")
    var config: String?

    @Option(
        help: "Checkpoint, diffusers folder, official, synthetic[:SALT] (random weights), or a list of these."
    )
    var weights: String

    @Option(help: "Input tensors: safetensors, .npz or any other checkpoint format.")
    var input: String

    @Option(help: "Safetensors file to write.")
    var output: String

    @Flag(help: "Also write the outputs of intermediate stages.")
    var trace = false

    @OptionGroup(title: "Computing") var computing: ComputeOptions

    func validate() throws {
        try require(
            !trace || computing.device == .cpu,
            "--trace needs --device cpu: a GPU returns the final outputs only.")
    }

    func run() throws {
        let network = try NetworkRegistry.network(network)
        let locator = WeightLocator(
            environment: ProcessInfo.processInfo.environment,
            home: FileManager.default.homeDirectoryForCurrentUser)
        let configuration = try configurationFile(network, locator).map { file in
            let given = file.hasPrefix("{") ? Data(file.utf8) : nil
            guard let text = FileManager.default.contents(atPath: file) ?? given else {
                throw CheckpointError.unreadable(
                    file: file, reason: "expected a JSON configuration, found no readable file.")
            }
            return text
        }
        let inputs = try Self.inputs(Checkpoint.open(input))
        let source = try locator.weights(for: network.id, WeightChoice(weights))
        var compute = computing.compute
        // The default is fp32 here, because the outputs are compared with those of other programs.
        if !computing.hasPrecision { compute.precision = .float32 }
        let outputs = try Compute.$current.withValue(compute.checked()) {
            try DeviceChecker.checking(observer: ConsoleObserver(OutputOptions.parse([]))) {
                try network.extract(configJSON: configuration, weights: source, inputs: inputs, trace: trace)
            }
        }
        let identity = source.identity
        try SafetensorsWriter.write(
            outputs.sorted { $0.key < $1.key }.map { SafetensorsEntry($0.key, $0.value) }, to: output,
            metadata: [
                "network": network.id, "weights": identity.name, "weights_sha256": identity.sha256,
                "arithmetic": compute.arithmeticLabel,
                CheckpointWeights.provenanceKey: identity.provenance.rawValue,
            ])
        for (name, tensor) in outputs.sorted(by: { $0.key < $1.key }) {
            print("\(name)\t\(tensor.shape.map(String.init).joined(separator: "×"))")
        }
    }

    /// Returns the value of `--config`. Without it, returns the `config.json` next to the weights if these were found inside a
    /// diffusers folder, and otherwise nil.
    private func configurationFile(_ network: NetworkDescriptor, _ locator: WeightLocator) throws -> String? {
        if let config { return config }
        let source = try locator.sources(of: [network.id], in: WeightChoice(weights).forMetrics())[0]
        guard case .path(let path) = source, network.file?.isComponent == true else {
            return nil
        }
        let file = try locator.resolve(path, for: network.id)
        let folder = file == path ? nil : URL(fileURLWithPath: file).deletingLastPathComponent()
        let beside = folder?.appendingPathComponent("config.json").path
        return beside.flatMap { FileManager.default.fileExists(atPath: $0) ? $0 : nil }
    }

    private static func inputs(_ checkpoint: Checkpoint) throws -> NamedTensors {
        try NamedTensors(
            Dictionary(
                uniqueKeysWithValues: checkpoint.weights.map { tensor in
                    let value: NamedTensors.Value =
                        tensor.type.isInteger
                        ? .integer(shape: tensor.shape, values: try checkpoint.integers(tensor.name))
                        : .real(try checkpoint.tensor(tensor.name))
                    return (tensor.name, value)
                }))
    }
}

extension ExtractCommand: WritingCommand {
    var inputs: [NamedPath] {
        let sources = WeightChoice(weights).entries.compactMap { source -> NamedPath? in
            guard case .path(let path) = source else { return nil }
            return NamedPath(option: "--weights", path: path)
        }
        return NamedPath.all(["--input": input, "--config": config]) + sources
    }

    var outputs: [NamedPath] { NamedPath.all(["--output": output]) }
}
