import Synchronization
import Tensor

/// Matches tensors with unknown names to a network by their shapes and order.
///
/// A TorchScript file lists attributes in the order of their definition. Weights with two or more axes must have the
/// shapes of the network's layers in forward order. The last layer may also come first, because some classes define
/// their classifier first. The vectors of a layer are those of the largest submodule around its weight that contains no
/// other weight. Tensors that do not fit are reported by name.
///
/// Here a *weight* is a tensor with two or more axes, and a *vector* one with fewer, such as a bias or the mean of a batch
/// normalisation. For example, if `block.conv.weight` is the only weight under `block`, then `block.bn.bias` belongs to its
/// layer.
package struct StructuralBinding: Sendable {
    let network: String
    let layers: [LayerOutline]
    /// Possible shapes of further tensors by name, which may be absent; a leading axis of one does not count.
    let extras: [String: [[Int]]]
    private let source: CheckpointWeights

    package init(
        network: String, layers: [LayerOutline], extras: [String: [[Int]]] = [:], source: CheckpointWeights
    ) {
        (self.network, self.layers, self.extras, self.source) = (network, layers, extras, source)
    }

    private struct FileTensor: CustomStringConvertible {
        let name: String
        let path: [Substring]
        let shape: [Int]

        var description: String { "\(name) \(shape)" }
        /// The role of a vector, if its name tells one.
        var role: LayerOutline.Role? { path.last.flatMap { LayerOutline.Role(lastPart: $0) } }
    }

    /// The file's tensors under the network's names. The identity notes that they were matched by structure.
    ///
    /// - Throws: `CheckpointError.mismatch` naming every tensor that does not fit.
    package func renamed() throws -> RenamedWeights {
        var places: [String: RenamedWeights.Place] = [:]
        var tensors = source.outline.map { FileTensor(name: $0, path: $0.split(separator: "."), shape: $1) }
        // The extras are recognised by their shapes alone, and take no part in the matching by order.
        for tensor in tensors {
            guard let extra = extra(tensor.shape) else { continue }
            guard places.updateValue(.tensor(tensor.name), forKey: extra) == nil else {
                throw mismatch(unknown: ["\(tensor), a second \(extra)"])
            }
        }
        tensors.removeAll { extra($0.shape) != nil }
        let weights = tensors.filter { $0.shape.count > 1 }
        let vectors = tensors.filter { $0.shape.count <= 1 }
        var unused: Set<String> = []
        for (layer, weight) in try matched(weights) {
            places[layer.name] = .tensor(weight.name)
            // The largest submodule without another weight.
            let depth = (0..<weight.path.count).first { depth in
                !weights.contains {
                    $0.name != weight.name && $0.path.starts(with: weight.path.prefix(depth))
                }
            }
            let scope = weight.path.prefix(depth ?? weight.path.count - 1)
            let near = vectors.filter { $0.path.starts(with: scope) }
            let unusedVectors = try unusedNormalisation(among: near, of: layer, weight)
            unused.formUnion(unusedVectors)
            try attach(near.filter { !unusedVectors.contains($0.name) }, to: layer, weight, &places)
        }
        // Any other vector is an error, unless it has at most three elements: a file may hold constants for an image's channels.
        let bound = Set(places.values).union(unused.map(RenamedWeights.Place.tensor))
        let unexplained = vectors.filter { !bound.contains(.tensor($0.name)) && $0.shape.reduce(1, *) > 3 }
        guard unexplained.isEmpty else { throw mismatch(unknown: unexplained.map(\.description)) }
        return RenamedWeights(
            source, places: places, note: "\(layers.count) layers bound by structure, names unverified")
    }

    private func extra(_ shape: [Int]) -> String? {
        extras.first { $0.value.contains { $0 == shape || [1] + $0 == shape } }?.key
    }

    /// Layers and their weights, by order.
    private func matched(_ weights: [FileTensor]) throws -> [(LayerOutline, FileTensor)] {
        /// The number of leading layers whose shapes fit.
        func agreement(_ order: [LayerOutline]) -> Int {
            zip(order, weights).prefix { $0.shape == $1.shape }.count
        }
        let classifierFirst = Array(layers.suffix(1) + layers.dropLast())
        let order = agreement(classifierFirst) > agreement(layers) ? classifierFirst : layers
        let pairs = Array(zip(order, weights))
        let wrong = pairs.filter { $0.shape != $1.shape }
        guard wrong.isEmpty, order.count == weights.count else {
            throw mismatch(
                missing: order.dropFirst(weights.count).map { "\($0.name) \($0.shape)" },
                misshapen: wrong.map { "\($0.name): expected \($0.shape), found \($1.shape) in \($1.name)" },
                unknown: weights.dropFirst(order.count).map(\.description))
        }
        return pairs
    }

    /// TorchScript needs every attribute that a class mentions, so a layer without batch normalisation may have one that it never
    /// calls. That has its initial values, with which it would change nothing.
    ///
    /// - Returns: the names of its vectors.
    private func unusedNormalisation(among near: [FileTensor], of layer: LayerOutline, _ weight: FileTensor)
        throws
        -> [String]
    {
        let others = near.filter { $0.path.dropLast() != weight.path.dropLast() }
        guard layer.vectors[.mean] == nil, others.contains(where: { $0.role == .mean }) else { return [] }
        let isUntrained = try others.allSatisfy { vector in
            let initial: Float = vector.role == .weight || vector.role == .variance ? 1 : 0
            return try source.tensor(vector.name, shape: vector.shape).values.allSatisfy { $0 == initial }
        }
        // An official file is known to be the right one, so its values need not prove that the normalisation is unused.
        return isUntrained || source.identity.provenance == .official ? others.map(\.name) : []
    }

    /// Finds the vectors of a layer among those near its weight.
    private func attach(
        _ near: [FileTensor], to layer: LayerOutline, _ weight: FileTensor,
        _ places: inout [String: RenamedWeights.Place]
    ) throws {
        for (role, name) in layer.vectors.sorted(by: { $0.value < $1.value }) {
            let found = near.filter { $0.role == role }
            let length = [layer.shape[0]]
            switch found.first {
            case _ where found.count > 1:
                throw mismatch(unknown: found.dropFirst().map { "\($0), a second \(name)" })
            case let vector? where vector.shape != length:
                throw mismatch(
                    misshapen: ["\(name): expected \(length), found \(vector.shape) in \(vector.name)"])
            case let vector?: places[name] = .tensor(vector.name)
            // TensorFlow's batch normalisation often has no factor.
            case nil where role == .weight: places[name] = .ones(length)
            case nil: throw mismatch(missing: ["\(name) \(length), beside \(weight.name) in its submodule"])
            }
        }
    }

    private func mismatch(
        missing: [String] = [], misshapen: [String] = [], unknown: [String] = []
    ) -> CheckpointError {
        .mismatch(
            network: network, source: source.identity.name, missing: missing, misshapen: misshapen,
            unknown: unknown)
    }
}

extension CheckpointWeights {
    /// Names and shapes of the floating-point tensors in file order.
    package var outline: [(name: String, shape: [Int])] {
        checkpoint.weights.filter { !$0.type.isInteger && !$0.type.isComplex }.map { ($0.name, $0.shape) }
    }
}

/// A layer for structural binding: its main weight and the vectors that belong to it.
package struct LayerOutline: Sendable, Hashable {
    package enum Role: String, Sendable, Hashable, CaseIterable {
        case weight, bias, mean, variance

        private static let names: [Role: Set<String>] = [
            .weight: ["weight", "gamma", "scale"], .bias: ["bias", "beta", "b"],
            .mean: ["running_mean", "moving_mean", "mean"],
            .variance: ["running_var", "moving_variance", "variance", "var"],
        ]

        /// The role that the last part of a name tells, if it tells one.
        init?(lastPart: Substring) {
            guard let role = Self.allCases.first(where: { Self.names[$0]!.contains(String(lastPart)) }) else {
                return nil
            }
            self = role
        }
    }

    package let name: String
    package let shape: [Int]
    /// Names of the vectors by role. Each has as many elements as the weight has rows.
    package let vectors: [Role: String]

    /// The layers of a network in the order in which it requests them. This must be the order of its forward pass.
    ///
    /// Cost: the network is built once, with zeros.
    package static func layers(of build: (WeightScope) throws -> Void) throws -> [LayerOutline] {
        let recorder = Recorder()
        try loadWeights("outline", from: recorder) { try build($0) }
        var layers: [(name: String, shape: [Int], vectors: [Role: String])] = []
        for (name, shape) in recorder.requests.withLock({ $0 }) {
            if shape.count > 1 {
                layers.append((name, shape, [:]))
            } else if let last = name.split(separator: ".").last, let role = Role(lastPart: last),
                !layers.isEmpty
            {
                layers[layers.count - 1].vectors[role] = name
            }
        }
        return layers.map { LayerOutline(name: $0.name, shape: $0.shape, vectors: $0.vectors) }
    }

    /// Answers every request with zeros and keeps what was asked for.
    private final class Recorder: WeightSource {
        let identity = WeightIdentity(provenance: .synthetic, name: "outline", sha256: "")
        let names: Set<String>? = nil
        let requests = Mutex<[(name: String, shape: [Int])]>([])

        func shape(of name: String) -> [Int]? { nil }

        func tensor(_ name: String, shape: [Int]) throws -> Tensor {
            requests.withLock { $0.append((name, shape)) }
            return Tensor(shape, filledWith: 0)
        }
    }
}

/// Weights with their tensors renamed for a network.
package struct RenamedWeights: WeightSource {
    package enum Place: Sendable, Hashable {
        case tensor(String)
        /// Ones of this shape, for scale factors that the file omits.
        case ones([Int])
    }

    /// The source of every tensor, by the network's name for it.
    package let places: [String: Place]
    private let source: any WeightSource
    private let note: String?
    package let names: Set<String>?

    /// - Parameter note: text that follows the file's name in the identity.
    package init(_ source: any WeightSource, places: [String: Place], note: String? = nil) {
        (self.source, self.places, self.note) = (source, places, note)
        names = Set(places.keys)
    }

    package var identity: WeightIdentity {
        var identity = source.identity
        if let note { identity.name += " (\(note))" }
        return identity
    }

    package func shape(of name: String) -> [Int]? {
        switch places[name] {
        case .tensor(let place): source.shape(of: place)
        case .ones(let shape): shape
        case nil: nil
        }
    }

    package func tensor(_ name: String, shape: [Int]) throws -> Tensor {
        switch places[name] {
        case .tensor(let place): try source.tensor(place, shape: shape)
        case .ones: Tensor(shape, filledWith: 1)
        case nil: preconditionFailure("no tensor is called \(name)")
        }
    }
}
