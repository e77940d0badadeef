import Foundation
import Hashing
@_exported import Records
import Tensor

/// A source of tensors by state-dict name.
package protocol WeightSource: Sendable {
    /// Origin, name and hash of the weights.
    var identity: WeightIdentity { get }
    /// Names of all floating-point and integer tensors; nil if any name can be requested.
    var names: Set<String>? { get }
    /// Shape of a tensor; nil if no tensor has this name. Sources without a list of names always return nil.
    func shape(of name: String) -> [Int]?
    /// A tensor converted to Float32.
    ///
    /// Only called with a shape that `shape(of:)` returned, or on a source without a list of names.
    func tensor(_ name: String, shape: [Int]) throws -> Tensor
}

extension WeightSource {
    /// Whether tensors that the network does not use are accepted.
    ///
    /// Publishers ship whatever their training code saved. In any other file, a leftover tensor more likely means
    /// another architecture, such as more layers or adapters, and ignoring it would give wrong numbers.
    package var acceptsUnusedTensors: Bool { (self as? CheckpointWeights)?.standsForPublishedFile ?? false }

    /// Hashing can take seconds, and only the checks of a device and of int16 need it.
    package func network(named name: String) -> LoadedNetwork {
        let isChecked = Compute.current.device != .cpu || Compute.current.precision == .int16
        return LoadedNetwork(name: name, weights: isChecked ? identity.sha256 : nil)
    }
}

/// A prefix in a state dict, from which a network takes its tensors.
///
/// A missing or misshapen tensor does not stop the construction. Zeros replace it, and `loadWeights` throws one error
/// that lists all problems.
package struct WeightScope: Sendable {
    let ledger: WeightLedger
    let prefix: String

    /// The scope below `name`: `scope("visual")("conv1")`.
    package func callAsFunction(_ name: String) -> WeightScope {
        WeightScope(ledger: ledger, prefix: prefix + name + ".")
    }

    package func callAsFunction(_ index: Int) -> WeightScope { self(String(index)) }

    /// The tensor `name` below this scope, of exactly `shape`.
    package func tensor(_ name: String, _ shape: [Int]) throws -> Tensor {
        try ledger.take(prefix + name, shape: shape)
    }

    /// Whether a tensor of this name exists; always false for synthetic weights.
    package func has(_ name: String) -> Bool { shape(of: name) != nil }

    /// Shape of a tensor in the checkpoint; nil if no tensor has this name, and always nil for synthetic weights.
    package func shape(of name: String) -> [Int]? { ledger.source.shape(of: prefix + name) }

    /// Marks a tensor of the published file as not needed by the network.
    package func ignore(_ name: String) { ledger.ignore(prefix + name) }
}

/// Builds a network from `source`, and checks that no tensor is missing or left over.
///
/// - Parameter network: name of the network for error messages.
/// - Parameter optional: whether a tensor may be present although the network does not request it.
/// - Throws: `CheckpointError.mismatch` listing every missing, misshapen and unknown tensor.
package func loadWeights<Result>(
    _ network: String, from source: any WeightSource, optional: (String) -> Bool = { _ in false },
    _ build: (WeightScope) throws -> Result
) throws -> Result {
    let ledger = WeightLedger(source: source)
    let result = try source.network(named: network).owningGraphs {
        try build(WeightScope(ledger: ledger, prefix: ""))
    }
    try ledger.finish(network: network) { optional($0) || source.acceptsUnusedTensors }
    return result
}

/// What was asked of a weight source, and what was wrong with the answers.
final class WeightLedger: @unchecked Sendable {
    let source: any WeightSource
    private let lock = NSLock()
    private var taken: Set<String> = []
    private var missing: [String] = []
    private var misshapen: [String] = []

    init(source: any WeightSource) { self.source = source }

    func take(_ name: String, shape: [Int]) throws -> Tensor {
        let found = source.shape(of: name)
        let fits = lock.withLock {
            taken.insert(name)
            guard source.names != nil else { return true }
            guard let found else {
                missing.append("\(name) \(shape)")
                return false
            }
            if found != shape { misshapen.append("\(name): expected \(shape), found \(found)") }
            return found == shape
        }
        return fits ? try source.tensor(name, shape: shape) : Tensor(shape, filledWith: 0)
    }

    func ignore(_ name: String) { lock.withLock { _ = taken.insert(name) } }

    func finish(network: String, optional: (String) -> Bool) throws {
        let unknown = (source.names ?? []).subtracting(taken).filter { !optional($0) }.sorted()
        guard missing.isEmpty, misshapen.isEmpty, unknown.isEmpty else {
            let contents =
                (source as? CheckpointWeights).map { NetworkOutline.found(in: $0.checkpoint) } ?? []
            let titles = contents.filter { !$0.networks.contains(network) }.map(\.title)
            throw CheckpointError.mismatch(
                network: network,
                source: source.identity.name
                    + (titles.isEmpty ? "" : " (\(titles.joined(separator: " and ")))"),
                missing: missing, misshapen: misshapen, unknown: unknown)
        }
    }
}

/// Weights computed from tensor names, for parity tests and experiments.
///
/// `Tensor.noise` with the key `FNV-1a 64 (salt + name)`, scaled according to the tensor's name and rank.
package struct SyntheticWeights: WeightSource {
    /// Different salts give different weights.
    package let salt: String

    package init(salt: String = "") { self.salt = salt }

    package var identity: WeightIdentity {
        WeightIdentity(
            provenance: .synthetic, name: salt.isEmpty ? "synthetic" : "synthetic:\(salt)",
            sha256: SHA256.hex(of: "synthetic fnv1a-splitmix64 salt=\(salt)".utf8))
    }

    package var names: Set<String>? { nil }

    package func shape(of name: String) -> [Int]? { nil }

    package func tensor(_ name: String, shape: [Int]) -> Tensor {
        let (scale, bias) = Self.affine(name, shape: shape)
        return .noise(shape, key: Self.key(name, salt: salt), scale: scale, bias: bias)
    }

    /// Unscaled pseudorandom values `v(i)` in [-1, 1), row-major.
    package static func unit(_ name: String, shape: [Int], salt: String = "") -> Tensor {
        .noise(shape, key: key(name, salt: salt))
    }

    static func key(_ name: String, salt: String) -> UInt64 { (salt + name).stableHash }

    private static func affine(_ name: String, shape: [Int]) -> (scale: Float, bias: Float) {
        if name.hasSuffix("running_var") { return (0.25, 1) }
        if name.hasSuffix("running_mean") { return (0.1, 0) }
        if shape.count <= 1 { return (0.1, name.hasSuffix(".weight") ? 1 : 0) }
        if shape.count == 2 { return (Float((3 / Double(shape[1])).squareRoot()), 0) }
        return (Float((6 / Double(shape.dropFirst().reduce(1, *))).squareRoot()), 0)
    }
}

/// Weights with constants added to a few numbers.
package struct AdjustedWeights: WeightSource {
    /// One number of a tensor, by its row-major index: `tensor[index] + amount`.
    package typealias Adjustment = (tensor: String, index: Int, amount: Float)

    private let base: any WeightSource
    private let adjustments: [Adjustment]

    package init(_ base: any WeightSource, _ adjustments: [Adjustment]) {
        (self.base, self.adjustments) = (base, adjustments)
    }

    /// The identity of the base weights, with a hash that includes the adjustments.
    package var identity: WeightIdentity {
        var identity = base.identity
        let told = adjustments.map { "\($0.tensor)[\($0.index)] + \($0.amount)" }
        identity.sha256 = SHA256.hex(of: ([identity.sha256] + told).joined(separator: "\n").utf8)
        return identity
    }

    package var names: Set<String>? { base.names }

    package func shape(of name: String) -> [Int]? { base.shape(of: name) }

    package func tensor(_ name: String, shape: [Int]) throws -> Tensor {
        let result = try base.tensor(name, shape: shape)
        let own = adjustments.filter { $0.tensor == name && $0.index < result.count }
        guard !own.isEmpty else { return result }
        var values = result.values
        for one in own { values[one.index] += one.amount }
        return Tensor(result.shape, values)
    }
}
