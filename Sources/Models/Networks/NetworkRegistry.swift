import Checkpoints
import Foundation
import Records
import Tensor

/// All networks, by name.
package enum NetworkRegistry {
    package static let all: [NetworkDescriptor] = [
        .clipViTB32,
        .dinoViTB16,
        .viCLIPL14,
        .raftThings,
        .coTracker2,
        .amtS,
        .gritB,
        .consistI2VUNet,
        .lookBackUNet,
        .stableDiffusionUNet,
        .stableDiffusionEncoder,
        .stableDiffusionDecoder,
        .stableDiffusionTextEncoder,
        .tag2TextSwinB,
        .i3dKinetics400,
        .inceptionV3FID,
        .c3dUCF101,
        .lpipsAlex,
        .lpipsVGG,
        .clipViTL14,
        .clipViTL14At336,
        .musiqSPAQ,
        .dreamSim,
        .dinov2ViTB14,
        .umtL16,
    ]

    /// The network `id`.
    ///
    /// - Throws: `NetworkError.unknown` with the known ids.
    package static func network(_ id: String) throws -> NetworkDescriptor {
        guard let found = all.first(where: { $0.id == id }) else {
            throw NetworkError.unknown(id: id, known: all.map(\.id))
        }
        return found
    }
}

/// The description of a network, and how to run it on named tensors.
package struct NetworkDescriptor: Sendable {
    /// Returns outputs by name and records stages in the trace.
    typealias Run<Config> =
        @Sendable (_ config: Config, _ weights: any WeightSource, _ inputs: NamedTensors, _ trace: Trace?)
        throws -> [String: Tensor]

    package let id: String
    package let title: String
    /// Number of values in the published model's state dict, without integer buffers.
    package let parameters: Int
    /// The published weight file; nil if no weights were published.
    package let file: OfficialFile?
    package let inputs: [NetworkInput]
    /// Names of the final outputs.
    package let outputs: [String]
    /// The published configuration as JSON.
    package let defaultConfiguration: @Sendable () throws -> Data
    private let run: @Sendable (Data?, any WeightSource, NamedTensors, Trace?) throws -> [String: Tensor]
    private let renamed: @Sendable (Data?, any WeightSource) throws -> any WeightSource

    init<Net: Network>(
        _ network: Net.Type, title: String, parameters: Int, inputs: [NetworkInput], outputs: [String],
        published config: Net.Config, run: @escaping Run<Net.Config>
    ) {
        let id = Net.name
        (self.id, self.title, self.parameters) = (id, title, parameters)
        (self.inputs, self.outputs) = (inputs, outputs)
        file = OfficialFile.all.first { $0.networks.contains(id) }
        defaultConfiguration = { try CanonicalJSON.encoder(.readable).encode(config) }
        self.renamed = { json, source in
            try Net.renamed(source, config: Self.decode(json, published: config, network: id))
        }
        self.run = { json, weights, inputs, trace in
            try run(try Self.decode(json, published: config, network: id), weights, inputs, trace)
        }
    }

    /// Runs the network and returns its final outputs by name, in the layouts of the reference (images channels-first).
    ///
    /// - Parameter configJSON: configuration. Missing keys take the published values.
    /// - Parameter trace: whether to add the outputs of intermediate stages.
    /// - Throws: `NetworkError` for a configuration or inputs that do not fit, `CheckpointError` for weights that do
    ///   not fit.
    package func extract(
        configJSON: Data? = nil, weights: any WeightSource, inputs: NamedTensors, trace: Bool = false
    ) throws -> [String: Tensor] {
        var inputs = inputs
        inputs.network = id
        let (found, known) = (inputs.values.keys, self.inputs)
        guard !found.isEmpty, found.allSatisfy({ name in known.contains { $0.name == name } }) else {
            throw inputs.refusal(
                "inputs among " + known.map { "\($0.name) (\($0.layout))" }.joined(separator: ", "),
                found: found.isEmpty ? "none" : found.sorted().joined(separator: ", "))
        }
        let stages = trace ? Trace() : nil
        let outputs = try run(configJSON, weights, inputs, stages)
        return outputs.merging(stages?.tensors ?? []) { final, _ in final }
    }

    /// The source of every tensor in a file that does not use the network's names; nil if the file uses them.
    ///
    /// - Throws: `CheckpointError` if the file does not contain the network.
    package func places(configJSON: Data? = nil, weights: any WeightSource) throws
        -> [String: RenamedWeights.Place]?
    {
        (try renamed(configJSON, weights) as? RenamedWeights)?.places
    }

    private static func decode<Config: Codable>(_ json: Data?, published: Config, network: String) throws
        -> Config
    {
        guard let json else { return published }
        do {
            let all = try JSONSerialization.jsonObject(with: CanonicalJSON.encoder().encode(published))
            guard let all = all as? [String: Any],
                let given = try? JSONSerialization.jsonObject(with: json) as? [String: Any]
            else { return try JSONDecoder().decode(Config.self, from: json) }
            let merged = try JSONSerialization.data(withJSONObject: all.merging(given) { $1 })
            return try JSONDecoder().decode(Config.self, from: merged)
        } catch {
            throw NetworkError.configuration(
                network: network, key: "configuration file",
                expected: "a JSON object with the network's keys",
                found: Self.reason(error))
        }
    }

    private static func reason(_ error: any Error) -> String {
        guard let error = error as? DecodingError else { return "unreadable (\(error))" }
        switch error {
        case .typeMismatch(let type, let context), .valueNotFound(let type, let context):
            return "another kind of value than \(type) at \(path(context))"
        case .keyNotFound(let key, let context): return "without \(key.stringValue) at \(path(context))"
        case .dataCorrupted(let context): return "not valid JSON at \(path(context))"
        @unknown default: return "unreadable (\(error))"
        }
    }

    private static func path(_ context: DecodingError.Context) -> String {
        let keys = context.codingPath.map { $0.intValue.map(String.init) ?? $0.stringValue }
        return keys.isEmpty ? "the top level" : keys.joined(separator: ".")
    }
}

/// A named input of a network.
package struct NetworkInput: Sendable, Hashable, Codable {
    package let name: String
    /// Axes and type of the values, such as `B×3×224×224, floating-point`.
    package let layout: String

    package init(_ name: String, _ layout: String) { (self.name, self.layout) = (name, layout) }
}
