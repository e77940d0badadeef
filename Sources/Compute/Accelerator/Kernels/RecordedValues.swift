import Tensor

/// The nodes of a recorded graph with the shapes of their values, and with each bias as an addition of its own.
///
/// ONNX Runtime makes a further pass over a product's result to add its bias. As a node, the addition joins the next kernel.
struct RecordedValues {
    private(set) var nodes: [Graph.Node] = []
    let compounds: [String: Graph.Compound]
    private var shapes: [String: [Int]]
    private var integerLists: [String: [Int]] = [:]

    init(_ graph: Graph) {
        compounds = graph.compounds
        shapes = graph.shapes
        for case (let name, .integers(let list)) in graph.constants { integerLists[name] = list }

        // A convolution's bias is added after the transposition that follows it, when the channels are last again.
        var biasOfConvolution: [String: String] = [:]
        for var node in graph.nodes {
            var bias: String?
            switch node.operation {
            case "Conv" where node.inputs.count == 3:
                biasOfConvolution[node.output] = node.inputs.removeLast()
            case "Gemm" where node.inputs.count == 3: bias = node.inputs.removeLast()
            case "Transpose": bias = biasOfConvolution[node.inputs[0]]
            default: break
            }
            guard let bias else {
                nodes.append(node)
                continue
            }
            let sum = Graph.Node(
                operation: "Add", inputs: [node.output + ".product", bias], output: node.output)
            node.output = sum.inputs[0]
            shapes[node.output] = shapes[sum.output]
            nodes += [node, sum]
        }
    }

    func shape(of value: String) -> [Int] { shapes[value]! }

    func count(of value: String) -> Int { shape(of: value).reduce(1, *) }

    func integers(_ constant: String) -> [Int] { integerLists[constant]! }
}
