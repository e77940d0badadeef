/// A recorded network: a list of ONNX operations that a device can run.
///
/// Networks are recorded by running them. An operation that meets a recorded tensor adds nodes instead of computing; what
/// depends on no input is computed at once and becomes a constant. Shapes are fixed.
package final class Graph: @unchecked Sendable {
    /// A constant that belongs to an operation.
    package enum Attribute: Sendable, Hashable {
        case integer(Int)
        case integers([Int])
        case real(Float)
        case text(String)
    }

    /// One operation with its inputs and output.
    package struct Node: Sendable {
        package let operation: String
        /// Empty for ONNX's own operations.
        package let domain: String
        package var inputs: [String]
        /// Also the node's name.
        package var output: String
        package let attributes: [(name: String, value: Attribute)]

        /// `output`, followed by the name of the indices for `TopK`.
        package var outputs: [String] { operation == "TopK" ? [output, output + ".indices"] : [output] }

        package init(
            operation: String, domain: String = "", inputs: [String], output: String,
            attributes: [(name: String, value: Attribute)] = []
        ) {
            (self.operation, self.domain, self.inputs) = (operation, domain, inputs)
            (self.output, self.attributes) = (output, attributes)
        }

        package subscript(attribute: String) -> Attribute? {
            attributes.first { $0.name == attribute }?.value
        }
    }

    /// An operation that was recorded as several nodes, which a device may compute with one kernel instead.
    package enum Compound: Sendable {
        package struct GroupNorm: Sendable {
            package let input, weight, bias: String
            package let groups: Int
            package let epsilon: Float
            package let activation: Activation
        }

        package struct TemporalAttention: Sendable {
            package let queries, keys, values: String
            package let heads: Int
            package let hasNeighbours: Bool
        }

        case groupNorm(GroupNorm)
        case temporalAttention(TemporalAttention)
    }

    /// Numbers that are part of the graph.
    package enum Constant: Sendable {
        case reals(Tensor)
        /// Stays Float32 whatever the device computes in.
        case singles(Tensor)
        case integers([Int])
    }

    /// A named input or output.
    package struct End: Sendable {
        package let name: String
        package let shape: [Int]
        package var holdsBytes = false
        /// Whether the host does not read this output.
        package var staysOnDevice = false
    }

    package var nodes: [Node] = []
    package var constants: [(name: String, value: Constant)] = []
    package private(set) var inputs: [End] = []
    /// Each is the result of the node of the same name.
    package private(set) var outputs: [End] = []
    /// By the name of their result.
    package internal(set) var compounds: [String: Compound] = [:]
    /// Of all values but lists of integers, by their names.
    package private(set) var shapes: [String: [Int]] = [:]
    /// Elements of the largest input or result.
    package private(set) var largestTensor = 0
    /// GPU kernels count elements in 32 bits, and some compute only a part of a larger tensor without any error.
    package static let mostElements = Int(Int32.max)
    /// Whether operations may be used that only ONNX Runtime's GPU providers have.
    let isFused: Bool
    /// Whether a GPU may round the factors of Float32 products to TF32.
    package var allowsTF32 = false
    /// See `Tensor.keptOnDevice`.
    var keptValues: Set<String> = []
    private var reals: [Place: String] = [:]
    private var integers: [[Int]: String] = [:]

    /// Where a constant's numbers lie, so that every use of a weight names the same one.
    private struct Place: Hashable {
        let base: UnsafeMutablePointer<Float>
        let shape: [Int]
        let isSingle: Bool
    }

    /// Whether the current task records a network.
    @TaskLocal static var isRecording = false

    /// Records `body`, which gets a tensor for every shape and returns the results.
    ///
    /// - Throws: also an error for a tensor of 2³¹ elements or more.
    package convenience init(
        inputs shapes: [[Int]], isFused: Bool = false, _ body: ([Tensor]) throws -> [Tensor]
    ) throws {
        try self.init(inputs: shapes, byteInputs: [], isFused: isFused, body)
    }

    /// - Parameter byteInputs: indices of the inputs that arrive as bytes.
    init(inputs shapes: [[Int]], byteInputs: [Int], isFused: Bool, _ body: ([Tensor]) throws -> [Tensor])
        throws
    {
        self.isFused = isFused
        inputs = shapes.indices.map { index in
            End(name: "input\(index)", shape: shapes[index], holdsBytes: byteInputs.contains(index))
        }
        let tensors = inputs.map { input in
            self.shapes[input.name] = input.shape
            if input.holdsBytes { return floats(input.name, shape: input.shape) }
            return Tensor(recorded: input.shape, as: input.name, in: self)
        }
        let results = try Self.$isRecording.withValue(true) { try body(tensors) }
        for (index, result) in results.enumerated() {
            let end = End(
                name: "output\(index)", shape: result.shape,
                staysOnDevice: keptValues.contains(name(of: result)))
            nodes.append(Node(operation: "Identity", inputs: [name(of: result)], output: end.name))
            outputs.append(end)
            self.shapes[end.name] = end.shape
        }
        for shape in shapes { largestTensor = max(largestTensor, shape.reduce(1, *)) }
        guard largestTensor <= Self.mostElements else { throw TooManyElements(count: largestTensor) }
    }

    /// Adds an operation whose result has the given shape.
    func add(
        _ operation: String, _ inputs: [any GraphInput], shape: [Int], domain: String = "",
        _ attributes: [String: Attribute] = [:]
    ) -> Tensor {
        let (names, output) = (inputs.map { $0.name(in: self) }, "\(operation)\(nodes.count)")
        nodes.append(
            Node(
                operation: operation, domain: domain, inputs: names, output: output,
                attributes: attributes.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }))
        shapes[output] = shape
        largestTensor = max(largestTensor, shape.reduce(1, *))
        return Tensor(recorded: shape, as: output, in: self)
    }

    /// The name of a recorded tensor, or of a constant with the numbers of any other.
    /// - Parameter isSingle: for the few inputs that operations want in Float32 always.
    func name(of tensor: Tensor, isSingle: Bool = false) -> String {
        if let value = tensor.storage.value {
            precondition(value.graph === self, "a tensor of another recording")
            return value.name
        }
        let place = Place(base: tensor.pointer, shape: tensor.shape, isSingle: isSingle)
        if let name = reals[place] { return name }
        let name = "constant\(constants.count)"
        // The graph keeps the tensor, so no other can come to lie at its place.
        constants.append((name, isSingle ? .singles(tensor) : .reals(tensor)))
        reals[place] = name
        shapes[name] = tensor.shape
        return name
    }

    /// The name of a list of integers.
    func name(of list: [Int]) -> String {
        if let name = integers[list] { return name }
        let name = "integers\(constants.count)"
        constants.append((name, .integers(list)))
        integers[list] = name
        return name
    }
}

extension Graph {
    /// The kinds of computation in this graph, such as `Conv kernel_shape=[3, 3] strides=[1, 1]`. A device has other code for each
    /// kind, so a fault in one says nothing about a graph that lacks it.
    package var computations: Set<String> { Set(nodes.compactMap(\.computation)) }
}

extension Graph.Node {
    private static let rearrangements: Set = [
        "Concat", "Expand", "Gather", "Identity", "Pad", "Reshape", "Slice", "Transpose",
    ]

    /// The operation with its modes and its window; nil for one that only moves values.
    fileprivate var computation: String? {
        guard !Self.rearrangements.contains(operation) else { return nil }
        let choices = attributes.compactMap { name, value -> String? in
            switch value {
            case .text(let mode): "\(name)=\(mode)"
            case .integers(let extents) where name != "pads": "\(name)=\(extents)"
            case .integers, .integer, .real: nil
            }
        }
        return ([operation] + choices).joined(separator: " ")
    }
}

private struct TooManyElements: UserFacingError {
    let count: Int
    let exitCode: Int32 = 1

    var description: String {
        "a tensor of this network would have \(count) elements, but GPU kernels can index only \(Graph.mostElements). Use smaller "
            + "frames, fewer frames or a smaller batch, or --device cpu."
    }
}

/// What operations take: tensors, lists of integers, and names, an empty one for what is left out.
protocol GraphInput {
    func name(in graph: Graph) -> String
}

extension Tensor: GraphInput { func name(in graph: Graph) -> String { graph.name(of: self) } }
extension [Int]: GraphInput { func name(in graph: Graph) -> String { graph.name(of: self) } }
extension String: GraphInput { func name(in graph: Graph) -> String { self } }

/// The value of a graph that a tensor stands for.
struct RecordedValue {
    let graph: Graph
    let name: String
}

extension Tensor {
    init(recorded shape: [Int], as name: String, in graph: Graph) {
        let value = RecordedValue(graph: graph, name: name)
        self.init(shape: shape, storage: TensorStorage(elsewhere: .recorded(value)), offset: 0)
    }

    /// The graph in which operations on this tensor are recorded; nil when it holds numbers.
    var graph: Graph? { storage.value?.graph }
}

extension [Tensor] {
    var firstGraph: Graph? { lazy.compactMap(\.graph).first }
}
