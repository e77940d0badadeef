import Analysis
import Checkpoints
import Generators
import Hashing

extension Variant {
    private struct ModelConfiguration: Decodable {
        var scheduler: DDIMSchedulerConfig
    }

    /// The parts of a planned variant of the built-in ConsistI2V; nil for other models.
    package var modelParts: ModelParts? {
        guard let generator, generator.id == ConsistI2VGenerator.id, let model = generator.settings["model"],
            let schedule = try? CanonicalJSON.text(
                CanonicalJSON.value(ModelConfiguration.self, model).scheduler)
        else { return nil }
        let checkpoint = weightsSetting?.checkpoint
        var identities = [DDIMSchedulerConfig.folder: schedule]
        for (part, weights) in zip(DiffusionComponent.allCases, generator.weights) where part != .unet {
            identities[part.rawValue] = checkpoint?.equivalentParts?[part.rawValue] ?? weights.current.sha256
        }
        return ModelParts(identities, guessed: weightsSetting?.guessedParts ?? [])
    }
}
