import Tensor

/// A recorded graph in the form that a GPU gets. Its weights are on the GPU already, where all graphs of a network share them.
///
/// ONNX Runtime would make its own copy of a convolution's weight, to put the channels last. So convolutions become its operator
/// `NhwcConv`, which runs the same kernel with a weight that is in that order.
struct RewrittenGraph {
    struct SharedConstant {
        let name: String
        let shape: [Int]
        let copy: DeviceCopy
    }

    private(set) var nodes: [Graph.Node] = []
    private(set) var sharedConstants: [SharedConstant] = []
    /// Those in main memory that the recorded graph does not have.
    private(set) var constants: [(name: String, value: Graph.Constant)] = []

    /// ONNX Runtime wants to hold the smallest constants itself.
    private static let leastSharedElements = 64

    /// - Parameter given: the nodes of the graph, or those of its `FusedGraph`.
    init(_ given: [Graph.Node], of graph: Graph, gpu: Int, isHalf: Bool) throws {
        var tensors: [String: Tensor] = [:]
        for case (let name, .reals(let tensor)) in graph.constants { tensors[name] = tensor }

        var weights: [DeviceWeights.Request] = []
        for node in Self.withChannelsLastConvolutions(given, outputs: graph.outputs) {
            let isConvolution = node.operation == Self.convolution
            guard isConvolution || node.operation == "Gemm", tensors[node.inputs[1]] != nil else {
                nodes.append(node)
                continue
            }
            let weight = DeviceWeights.Request(node.inputs[1], isChannelsLast: isConvolution)
            if !weights.contains(weight) { weights.append(weight) }
            var sharing = node
            sharing.inputs[1] = Self.name(of: weight)
            nodes.append(sharing)
        }

        let large = tensors.filter { $0.value.count >= Self.leastSharedElements }
        let copies = try DeviceWeights(gpu: gpu, isHalf: isHalf).copies(of: weights, among: large)
        for weight in weights {
            if let tensor = tensors[weight.name] { add(weight, tensor, copy: copies[weight]) }
        }
    }

    private static let convolution = "NhwcConv"

    private static func name(of weight: DeviceWeights.Request) -> String {
        weight.name + (weight.isChannelsLast ? ".channelsLast" : ".weight")
    }

    /// Replaces each recorded convolution together with the transpositions before and after it.
    private static func withChannelsLastConvolutions(_ given: [Graph.Node], outputs: [Graph.End]) -> [Graph
        .Node]
    {
        let makers = Dictionary(uniqueKeysWithValues: given.map { ($0.output, $0) })
        let nodes = given.map { node in
            guard let recorded = makers[node.inputs[0]], recorded.operation == "Conv",
                let planes = makers[recorded.inputs[0]]
            else { return node }
            return Graph.Node(
                operation: convolution, domain: "com.microsoft",
                inputs: planes.inputs + recorded.inputs.dropFirst(),
                output: node.output, attributes: recorded.attributes)
        }
        var needed = Set(outputs.map(\.name))
        return nodes.reversed().filter { node in
            guard node.outputs.contains(where: needed.contains) else { return false }
            needed.formUnion(node.inputs)
            return true
        }.reversed()
    }

    private mutating func add(_ weight: DeviceWeights.Request, _ tensor: Tensor, copy: DeviceCopy?) {
        let axes = Array(tensor.shape.indices)
        let order = weight.isChannelsLast ? [0] + axes.dropFirst(2) + [1] : axes
        let name = Self.name(of: weight)
        if let copy {
            sharedConstants.append(
                SharedConstant(name: name, shape: order.map { tensor.shape[$0] }, copy: copy))
        } else {
            constants.append((name, .reals(tensor.transposed(order))))
        }
    }
}
