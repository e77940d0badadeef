import ArgumentParser
import Checkpoints
import Foundation
import Networks

/// `i2vbench inspect`: a hidden command that lists the tensors of a checkpoint.
struct InspectCommand: AsyncParsableCommand, ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "inspect",
        abstract: "List the tensors of a checkpoint, or explain why it cannot be loaded.",
        discussion: """
            Reads safetensors (also sharded, or a component folder), PyTorch files (.pt, .pth, .bin), \
            TorchScript, pickled arrays, .npz and .npy. Nothing in the file is executed. Checksums are \
            verified where the format has them.

            With --network, the table also shows which tensor of the file is loaded into each of the \
            network's tensors.
            """, shouldDisplay: false)

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench stats build my-videos --for fid --weights demo -o real.npz
        i2vbench inspect real.npz
        i2vbench inspect real.npz --json
        """

    @Argument(help: "Checkpoint file, index of a sharded checkpoint, or component folder.")
    var file: String

    @Option(help: .value("id", "Also show which tensors this network would use."))
    var network: String?

    @Flag(help: "Print the result as JSON.")
    var json = false

    func run() async throws {
        do {
            let checkpoint = try Checkpoint.open(file)
            try checkpoint.verify()
            let bindings = try bindings(in: checkpoint)
            print(json ? try jsonText(Self.json(checkpoint, bindings)) : Self.text(checkpoint, bindings))
        } catch let error as CheckpointError {
            if json { print(try jsonText(["file": file, "refused": error.description])) }
            throw error
        }
    }

    /// The names of a network's tensors, each with the tensor of the file that is loaded into it. The list is empty if the file
    /// has the network's own names, and nil without `--network`.
    private typealias Bindings = [(name: String, tensor: String)]?

    private func bindings(in checkpoint: Checkpoint) throws -> Bindings {
        guard let network else { return nil }
        let found = try NetworkRegistry.network(network).places(weights: CheckpointWeights(checkpoint)) ?? [:]
        return found.sorted { $0.key < $1.key }.map { name, binding in
            switch binding {
            case .tensor(let tensor): (name, tensor)
            case .ones(let shape): (name, "ones \(shape)")
            }
        }
    }

    private static func json(_ checkpoint: Checkpoint, _ bindings: Bindings) -> JSONObject {
        // A tensor's path tells where it is in the file, where that differs from its name.
        let tensors = checkpoint.tensors.map { tensor -> JSONObject in
            [
                "name": tensor.name, "path": tensor.path, "dtype": tensor.type.rawValue,
                "shape": tensor.shape, "bytes": tensor.byteCount,
            ]
        }
        let wrapper = checkpoint.wrapper.isEmpty ? nil : checkpoint.wrapper.joined(separator: ", ")
        return [
            "file": checkpoint.path, "container": checkpoint.container.rawValue,
            "wrapper": ExplicitNull(value: wrapper), "tensors": tensors, "tensor_count": tensors.count,
            "element_count": checkpoint.tensors.reduce(0) { $0 + $1.count },
            "tensor_bytes": checkpoint.tensors.reduce(0) { $0 + $1.byteCount },
            "file_bytes": checkpoint.fileByteCount, "other_value_count": checkpoint.values.count,
            "places": bindings?.map { ["name": $0.name, "tensor": $0.tensor] },
        ]
    }

    private static func text(_ checkpoint: Checkpoint, _ boundNames: Bindings) -> String {
        let tensors = checkpoint.tensors
        let list = ConsoleTable(
            ["name", "dtype", "shape", "bytes"],
            tensors.map { [$0.name, $0.type.rawValue, "\($0.shape)", "\($0.byteCount)"] }, numbers: [3])
        let bindings =
            boundNames.map { boundNames in
                boundNames.isEmpty
                    ? "\n\nThe file uses the network's own names."
                    : "\n\n"
                        + ConsoleTable(
                            ["network's tensor", "file's tensor"], boundNames.map { [$0.name, $0.tensor] }
                        ).text
            } ?? ""
        return """
            file       \(checkpoint.path)
            container  \(checkpoint.container.rawValue)
            wrapper    \(checkpoint.wrapper.isEmpty ? "none" : checkpoint.wrapper.joined(separator: ", "))

            \(list.text)

            \(CountText.text(tensors.count, "tensor")), \
            \(CountText.text(tensors.reduce(0) { $0 + $1.count }, "element")), \
            \(tensors.reduce(0) { $0 + $1.byteCount }) bytes of \(checkpoint.fileByteCount); \
            \(CountText.text(checkpoint.values.count, "other value"))\(bindings)
            """
    }
}

/// `i2vbench convert`: a hidden command that converts a checkpoint to safetensors.
struct ConvertCommand: AsyncParsableCommand, ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "convert",
        abstract: "Convert a checkpoint to safetensors.", shouldDisplay: false)

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench stats build my-videos --for fid --weights demo -o real.npz
        i2vbench convert real.npz real.safetensors
        i2vbench convert real.safetensors copy.safetensors
        """

    @Argument(help: "Checkpoint file, index of a sharded checkpoint, or component folder.")
    var input: String

    @Argument(
        help: "Safetensors file to write. An existing file is replaced only after the conversion succeeded.")
    var output: String

    func run() async throws {
        let checkpoint = try Checkpoint.open(input)
        guard !checkpoint.weights.isEmpty else {
            throw CheckpointError.malformed(
                file: input, expected: "tensors to convert", found: "none",
                advice: "List its contents with `i2vbench inspect FILE`.")
        }
        try checkpoint.convert(to: output)
        let skippedCount = checkpoint.tensors.count - checkpoint.weights.count
        printToStandardError(
            "\(CountText.text(checkpoint.weights.count, "tensor")) written to \(output)"
                + (skippedCount == 0
                    ? "" : "; skipped \(skippedCount) outside \(checkpoint.wrapper.joined(separator: ", "))"))
    }
}

extension ConvertCommand: WritingCommand {
    /// The checkpoint and, if it is an index, the files of its shards.
    var inputs: [NamedPath] {
        get throws {
            try ([input] + Checkpoint.open(input).filePaths).map {
                NamedPath(option: "the checkpoint", path: $0)
            }
        }
    }

    var outputs: [NamedPath] { NamedPath.all(["the output": output]) }
}
