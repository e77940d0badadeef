import Accelerator
import ArgumentParser
import Foundation
import Tensor

/// The subcommand that measures how much TF32's rounding changes scores. The list in `NetworkPrecision` is based on it.
struct TF32Simulation: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tf32",
        abstract: "Score videos in fp32 and with TF32's rounding, on the CPU. Needs ONNX Runtime.")

    @OptionGroup var effects: RoundingEffects

    func run() throws {
        let runner = try Device(named: "onnx-cpu").runner.map(RoundingRunner.init)
        try effects.printTable { compute in
            // Under this name, the networks that use TF32 on a GPU get its limits in the device checks.
            compute.device = Device(name: "cuda-simulated", runner: runner)
            compute.precision = compute.device.generatorPrecision
        }
    }
}

/// Rounds both factors of every matrix product and convolution to TF32. Sums stay in Float32, as on tensor cores.
private struct RoundingRunner: GraphRunner {
    let base: any GraphRunner

    var isFused: Bool { false }
    var details: String? { "simulated TF32" }
    var freeMemory: Int? { nil }
    func open() throws { try base.open() }

    func prepare(_ graph: Graph, precision: Precision) throws -> any PreparedGraph {
        let nodes = graph.nodes
        graph.nodes = []
        for node in nodes {
            switch node.operation {
            case "Gemm", "MatMul", "Conv":
                let inputs = node.inputs.prefix(2).map(graph.rounded) + node.inputs.dropFirst(2)
                graph.append(node.operation, inputs, node.attributes, as: node.output)
            case "MultiHeadAttention": try graph.appendRoundedAttention(node)
            default: graph.nodes.append(node)
            }
        }
        return try base.prepare(graph, precision: precision)
    }
}

extension Graph {
    @discardableResult
    fileprivate func append(
        _ operation: String, _ inputs: [String], _ attributes: [(name: String, value: Attribute)] = [],
        as name: String? = nil
    ) -> String {
        let output = name ?? "tf32.node\(nodes.count)"
        nodes.append(Node(operation: operation, inputs: inputs, output: output, attributes: attributes))
        return output
    }

    private func constant(_ value: Constant) -> String {
        let name = "tf32.constant\(constants.count)"
        constants.append((name, value))
        return name
    }

    /// Veltkamp's splitting: with c = (2¹³ + 1) x, the difference c - (c - x) is x rounded to 11 significant bits.
    fileprivate func rounded(_ x: String) -> String {
        let scaled = append("Mul", [x, constant(.reals(Tensor([1], filledWith: 8193)))])
        return append("Sub", [scaled, append("Sub", [scaled, x])])
    }

    /// Spells attention out, so that its probabilities are rounded too.
    fileprivate func appendRoundedAttention(_ node: Node) throws {
        let attributes = Dictionary(uniqueKeysWithValues: node.attributes.map { ($0.name, $0.value) })
        guard case .integer(let heads) = attributes["num_heads"], case .real(let scale) = attributes["scale"],
            attributes["unidirectional"] == .integer(0)
        else { throw ValidationError("causal attention is not simulated") }
        func byHead(_ input: Int, order: [Int]) -> String {
            let split = append(
                "Reshape", [rounded(node.inputs[input]), constant(.integers([0, 0, heads, -1]))])
            return append("Transpose", [split], [("perm", .integers(order))])
        }
        let products = append("MatMul", [byHead(0, order: [0, 2, 1, 3]), byHead(1, order: [0, 2, 3, 1])])
        var scores = append("Mul", [products, constant(.reals(Tensor([1], filledWith: scale)))])
        if let bias = node.inputs.dropFirst(5).first { scores = append("Add", [scores, bias]) }
        let attended = append(
            "MatMul", [rounded(append("Softmax", [scores])), byHead(2, order: [0, 2, 1, 3])])
        let byToken = append("Transpose", [attended], [("perm", .integers([0, 2, 1, 3]))])
        append("Reshape", [byToken, constant(.integers([0, 0, -1]))], as: node.output)
    }
}
