import Checkpoints
import Hashing
import Networks
import Records
import Workers

/// What the adapter for the authors' PyTorch code needs to make the videos of a bundled generator.
///
/// Presets, the test set's protocol and lists of weights are resolved by that generator, so both run with the same values.
package struct ReferenceSetup: Sendable {
    package static let adapter = "consisti2v_pytorch"
    /// The adapter's option that holds a hash of the model, so that each model gets a process of its own.
    package static let modelOption = "networks"

    /// The weights of a component: files, or the salt of random ones.
    struct Origin: Sendable, Encodable {
        var files: [String]?
        var salt: String?

        init(_ source: any WeightSource) {
            files = (source as? CheckpointWeights)?.checkpoint.filePaths
            salt = (source as? SyntheticWeights)?.salt
        }
    }

    private struct Model: Encodable {
        var configuration: ConsistI2VModel.Configuration
        var weights: [String: Origin]
        var merges = TextLines.bundled("bpe_simple_vocab_16e6.txt.gz")
    }

    package let original: ConsistI2VGenerator
    /// The generator's settings, as options of the adapter.
    package private(set) var options: [String: OptionValue] = [:]
    /// Paths are no options, because they must not be part of the videos' keys.
    let environment: [String: String]

    package init(_ original: ConsistI2VGenerator) throws {
        self.original = original
        let model = original.model
        environment = [
            "I2VBENCH_NETWORKS": try CanonicalJSON.text(
                Model(configuration: model.configuration, weights: model.origins))
        ]
        for setting in original.identity.optionValues {
            if let component = Ablation.Component(rawValue: setting.name) {
                options[component.declaration.option] = .flag(setting.value == Ablation.level(isOn: false))
            } else {
                options[setting.name] = OptionValue(parsing: setting.value)
            }
        }
        let contents = try CanonicalJSON.text(model.configuration) + model.weights.map(\.sha256).joined()
        options[Self.modelOption] = .text("sha256:" + SHA256.hex(of: contents.utf8))
    }
}
