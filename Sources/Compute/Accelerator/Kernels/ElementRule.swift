import Tensor

/// How a kernel computes elements of a node's result from elements of its inputs, so that the result need not be stored.
///
/// Nodes that work on each element have a rule, and so have most that only move elements. A rule becomes a `VALUE` of
/// `common.cuh`: a function from a row-major index `i` to `N` neighbouring elements.
struct ElementRule {
    let inputs: [String]
    /// The rule holds for runs of elements whose length divides this.
    let run: Int
    /// Makes the expression in CUDA C from the names of the inputs' functions.
    let expression: ([String]) -> String

    /// Each takes the addresses of all its parts.
    private static let mostJoinedParts = 32
    private static let unary: Set = ["Abs", "Relu", "Sigmoid", "Tanh", "Gelu"]
    private static let binary: Set = ["Add", "Sub", "Mul", "Div", "PRelu"]

    /// Returns nil for a node that only ONNX Runtime can compute.
    static func of(_ node: Graph.Node, in graph: RecordedValues) -> ElementRule? {
        let shape = graph.shape(of: node.output)
        guard !shape.isEmpty, !shape.contains(0) else { return nil }
        switch node.operation {
        case _ where unary.contains(node.operation) && node.attributes.isEmpty,
            _ where binary.contains(node.operation):
            let views = node.inputs.map { StridedView(broadcasting: graph.shape(of: $0), to: shape) }
            return reading(node.inputs, through: views) { "\(node.operation)(\($0.joined(separator: ", ")))" }
        case "QuickGelu":
            guard case .real(let alpha) = node["alpha"] else { return nil }
            return reading(node.inputs, through: [StridedView(shape)]) {
                "QuickGelu(\($0[0]), repeated<N>({\(alpha)f}))"
            }
        case "Concat": return joining(node, in: graph)
        case "Gather": return gathering(node, in: graph)
        default:
            return view(of: node, in: graph).map { reading([node.inputs[0]], through: [$0]) { $0[0] } }
        }
    }

    private static func reading(
        _ inputs: [String], through views: [StridedView], formula: @escaping ([String]) -> String
    ) -> ElementRule {
        ElementRule(inputs: inputs, run: views.map(\.run).reduce(0, greatestCommonDivisor)) { functions in
            formula(zip(views, functions).map { $0.elements(of: $1) })
        }
    }

    private static func view(of node: Graph.Node, in graph: RecordedValues) -> StridedView? {
        let shape = graph.shape(of: node.output)
        switch node.operation {
        case "Reshape": return StridedView(shape)
        case "Expand": return StridedView(broadcasting: graph.shape(of: node.inputs[0]), to: shape)
        case "Slice":
            let start = graph.integers(node.inputs[1])[0]
            let axis = graph.integers(node.inputs[3])[0]
            var strides = Tensor.strides(graph.shape(of: node.inputs[0]))
            let offset = start * strides[axis]
            strides[axis] *= graph.integers(node.inputs[4])[0]
            return StridedView(shape, strides: strides, offset: offset)
        case "Transpose":
            // ONNX Runtime removes the others around its channels-last operations, and has tiled kernels for the rest.
            guard case .integers(let order) = node["perm"], order.last == order.count - 1 else { return nil }
            let strides = Tensor.strides(graph.shape(of: node.inputs[0]))
            return StridedView(shape, strides: order.map { strides[$0] })
        default: return nil
        }
    }

    private static func joining(_ node: Graph.Node, in graph: RecordedValues) -> ElementRule? {
        guard case .integer(let axis) = node["axis"], node.inputs.count <= mostJoinedParts else { return nil }
        let lengths = node.inputs.map { graph.shape(of: $0)[axis...].reduce(1, *) }
        guard !lengths.contains(0) else { return nil }
        let row = lengths.reduce(0, +)
        return ElementRule(inputs: node.inputs, run: lengths.reduce(0, greatestCommonDivisor)) { functions in
            var start = 0
            return zip(functions, lengths).map { function, length in
                defer { start += length }
                let part = "\(function)<N>(o, i / \(row) * \(length) + (i % \(row) - \(start)))"
                return start + length == row ? part : "i % \(row) < \(start + length) ? \(part)"
            }.joined(separator: " : ")
        }
    }

    /// Only lists of indices that follow a formula have a rule: those of rotary positions and of the nearest resizing.
    private static func gathering(_ node: Graph.Node, in graph: RecordedValues) -> ElementRule? {
        guard case .integer(let axis) = node["axis"] else { return nil }
        let source = graph.shape(of: node.inputs[0])
        let indices = graph.integers(node.inputs[1])
        let extent = source[axis]
        let inner = source.dropFirst(axis + 1).reduce(1, *)
        if inner == 1, indices == (0..<extent).map({ $0 ^ 1 }) {
            return ElementRule(inputs: [node.inputs[0]], run: extent) {
                "exchanged(\($0[0])<N>(o, N == 1 ? i ^ 1 : i))"
            }
        }
        let count = indices.count
        guard count * extent <= Graph.mostElements, indices == (0..<count).map({ $0 * extent / count }) else {
            return nil
        }
        let entry = "i / \(count * inner) * \(extent) + i / \(inner) % \(count) * \(extent) / \(count)"
        return ElementRule(inputs: [node.inputs[0]], run: inner) {
            "\($0[0])<N>(o, (\(entry)) * \(inner) + i % \(inner))"
        }
    }
}

/// Where the elements of a slice, a transposition or a broadcast lie in their source.
private struct StridedView {
    private struct Axis {
        var extent: Int
        var stride: Int
    }

    /// From the innermost outwards. Neighbours that are contiguous in the source count as one.
    private var axes: [Axis] = []
    private let offset: Int

    init(_ shape: [Int], strides: [Int], offset: Int = 0) {
        self.offset = offset
        for (extent, stride) in zip(shape, strides).reversed() where extent > 1 {
            if let inner = axes.last, stride == inner.extent * inner.stride {
                axes[axes.count - 1].extent *= extent
            } else {
                axes.append(Axis(extent: extent, stride: stride))
            }
        }
    }

    /// The source as it is.
    init(_ shape: [Int]) { self.init(shape, strides: Tensor.strides(shape)) }

    init(broadcasting source: [Int], to shape: [Int]) {
        let extents = Array(repeating: 1, count: shape.count - source.count) + source
        self.init(shape, strides: zip(extents, Tensor.strides(extents)).map { $0 == 1 ? 0 : $1 })
    }

    /// See `ElementRule.run`. Such a run is one element that repeats, or it is aligned and contiguous in the source too.
    var run: Int {
        guard let inner = axes.first, inner.stride <= 1 else { return 1 }
        if inner.stride == 0 { return inner.extent }
        return (axes.dropFirst().map(\.stride) + [offset]).reduce(inner.extent, greatestCommonDivisor)
    }

    func elements(of function: String) -> String {
        var terms = ["\(offset)"]
        var period = 1
        for (position, axis) in axes.enumerated() {
            let remainder = position == axes.count - 1 ? "" : " % \(axis.extent)"
            if axis.stride != 0 { terms.append("i / \(period)\(remainder) * \(axis.stride)") }
            period *= axis.extent
        }
        let index = terms.joined(separator: " + ")
        return axes.first?.stride == 0
            ? "repeated<N>(\(function)<1>(o, \(index)))" : "\(function)<N>(o, \(index))"
    }
}
