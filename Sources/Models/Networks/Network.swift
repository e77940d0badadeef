import Checkpoints
@_exported import Tokenizers
import Tensor

/// A neural network with a configuration and weights. The default configuration is that of the published model.
///
/// Conforming types define their own `callAsFunction`, because inputs and outputs differ too much for a common one.
package protocol Network: Sendable {
    /// Configuration in the keys of the checkpoint's own JSON (or of the reference's constructor).
    associatedtype Config: Codable & Sendable

    /// Id on the command line and in the store, snake_case.
    static var name: String { get }

    /// Builds the network from `weights`. `loadWeights` reports tensors that do not fit.
    init(_ config: Config, weights: WeightScope) throws

    /// The configuration with what a file of weights says about itself.
    static func completed(_ config: Config, by source: any WeightSource) throws -> Config

    /// Renames the weights of published files that do not use the network's names.
    static func renamed(_ source: any WeightSource, config: Config) throws -> any WeightSource

    /// Whether a file may hold a tensor that the network does not use.
    static func isOptional(_ tensor: String) -> Bool
}

extension Network {
    /// The network with the weights of `source`.
    /// - Parameter optional: whether a tensor may be present although the network does not use it.
    /// - Throws: `CheckpointError.mismatch` listing every missing, misshapen and unknown tensor.
    package static func load(
        _ config: Config, from source: any WeightSource, optional: (String) -> Bool = Self.isOptional
    ) throws -> Self {
        let config = try completed(config, by: source)
        return try loadWeights(
            name, from: renamed(source, config: config),
            optional: { optional($0) || source.acceptsUnusedTensors },
            { try Self(config, weights: $0) })
    }

    /// Adds nothing, because most files hold tensors only.
    package static func completed(_ config: Config, by source: any WeightSource) throws -> Config { config }

    /// Keeps all names, because most published files use the network's own.
    package static func renamed(_ source: any WeightSource, config: Config) throws -> any WeightSource {
        source
    }

    package static func isOptional(_ tensor: String) -> Bool { false }

    /// - Parameter axes: what the numbers of the input's shape mean.
    /// - Throws: `NetworkError.input` with that shape unless the input fits.
    static func check(_ x: Tensor, _ axes: String, _ fits: Bool, _ expected: String) throws {
        try require(fits, expected, found: "shape \(x.shape) (\(axes))")
    }

    /// - Throws: `NetworkError.input` unless the input fits.
    static func require(_ fits: Bool, _ expected: @autoclosure () -> String, found: @autoclosure () -> String)
        throws
    {
        guard fits else { throw NetworkError.input(network: name, expected: expected(), found: found()) }
    }

    /// A scripted archive's tensors bound by structure; any other source as it is.
    /// - Parameter extras: see `StructuralBinding`.
    static func boundByStructure(
        _ source: any WeightSource, config: Config, extras: [String: [[Int]]] = [:]
    ) throws -> any WeightSource {
        guard let weights = source as? CheckpointWeights, weights.checkpoint.container == .torchScript else {
            return source
        }
        let layers = try LayerOutline.layers { _ = try Self(config, weights: $0) }
        // An archive with the network's own names needs no guess.
        if layers.allSatisfy({ weights.shape(of: $0.name) == $0.shape }) { return source }
        return try StructuralBinding(network: name, layers: layers, extras: extras, source: weights).renamed()
    }
}

/// Why a network cannot be built or run.
package enum NetworkError: Error, Sendable, Equatable {
    /// The network does not support a value of the configuration.
    case configuration(network: String, key: String, expected: String, found: String)
    /// An input has an unsupported shape or invalid values.
    case input(network: String, expected: String, found: String)
    /// No network has this id.
    case unknown(id: String, known: [String])
}

extension NetworkError: UserFacingError {
    package var exitCode: Int32 {
        switch self {
        case .configuration, .input: 65
        case .unknown: 64
        }
    }

    package var description: String {
        switch self {
        case .configuration(let network, let key, let expected, let found):
            "\(network): \(key) is \(found), expected \(expected). Use a configuration of the published model's kind."
        case .input(let network, let expected, let found):
            "\(network): expected \(expected), found \(found)."
        case .unknown(let id, let known):
            "unknown network \(id). Known networks: \(known.joined(separator: ", "))."
        }
    }
}

/// Records intermediate results of a forward pass by name.
package final class Trace: @unchecked Sendable {
    /// All recorded tensors, in the order of computation.
    package private(set) var tensors: [(name: String, tensor: Tensor)] = []
    private let whole: (trace: Trace, prefix: String)?

    package init() { whole = nil }

    private init(_ whole: Trace, prefix: String) { self.whole = (whole, prefix) }

    /// For a part of a network, whose names get a prefix.
    func part(_ prefix: String) -> Trace { Trace(self, prefix: prefix) }

    /// Records channels-last images `[N, H, W, C]` in the reference's layout `[N, C, H, W]`.
    func recordImages(_ name: String, _ images: Tensor) { record(name, images.transposed([0, 3, 1, 2])) }

    /// Records channels-last videos `[N, T, H, W, C]` in the reference's layout `[N, C, T, H, W]`.
    func recordVideos(_ name: String, _ videos: Tensor) { record(name, videos.transposed([0, 4, 1, 2, 3])) }

    package func record(_ name: String, _ tensor: Tensor) {
        guard let whole else { return tensors.append((name, tensor)) }
        whole.trace.record(whole.prefix + name, tensor)
    }
}
