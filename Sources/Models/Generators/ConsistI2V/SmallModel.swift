import Checkpoints
import Foundation
import Tensor

// The included model that moves the camera over any picture: `--weights small`. Training/small describes it.
extension ConsistI2VModel {
    private static let smallFolder = "small"

    /// Like `open`, but `small` is this model instead of the demo's.
    static func openIncludingSmall(_ setup: GeneratorSetup) throws -> ConsistI2VModel {
        let others = OtherWeights(named: [], common: .official, trainings: ResumedTrainings([]))
        let weights = try completing(setup.weights, with: others, locator: setup.locator).sources
        let sources = try setup.locator.sources(of: Component.allCases.map(network), in: weights)
        guard weights.prefersSmall, sources.allSatisfy({ $0 == .demo }) else {
            return try open(
                weights, size: setup.size ?? .full, schedule: setup.schedule, locator: setup.locator)
        }
        return try ConsistI2VModel(smallConfiguration.get()) { component in
            let folder = resource("\(smallFolder)/\(component.rawValue)").path
            return CheckpointWeights(try Checkpoint.open(folder), provenance: .demo)
        }
    }

    /// Also true for a folder that the training of this model has written.
    var isSmall: Bool { configuration == (try? Self.smallConfiguration.get()) }

    private static let smallConfiguration = Result {
        let folder = try ModelFolder(resource(smallFolder).path)
        return Configuration(
            unet: try folder.decode("unet/config.json"), autoencoder: try folder.decode("vae/config.json"),
            textEncoder: try folder.decode("text_encoder/config.json"),
            scheduler: try folder.decode("scheduler/scheduler_config.json"))
    }
}

extension ConsistI2VSettings {
    private static let smallSide = 128
    /// The sizes at which the small model has learnt to zoom.
    private static let smallSides = [smallSide, smallSide / 2]

    /// The small model's own size and sampler go before those of a test set, and the user's options before both.
    ///
    /// - Parameter trainedSize: that of a user's training of this model.
    static func forSmallModel(_ setup: GeneratorSetup, trainedSize: GeneratorOptionValues)
        -> ConsistI2VSettings
    {
        var settings = ConsistI2VSettings()
        settings.width = smallSide
        settings.height = smallSide
        // The first step chooses a motion, and the second settles a close choice.
        settings.steps = 2
        settings.textGuidance = 1

        var setup = setup
        setup.prescribed = setup.prescribed.filter { $0.key == "frame-stride" }.merging(trainedSize) { $1 }
        return setup.settings(over: settings, isDemoSize: true)
    }

    var warningsForSmallModel: [String] {
        var warnings: [String] = []
        if width != height || !Self.smallSides.contains(width) {
            warnings.append(
                "the small model was trained at 128×128; at \(width)×\(height) its zooms are distorted")
        }
        if guidance.mode != .none {
            warnings.append(
                "the small model was trained without guidance, which mixes two pictures; leave it at 1")
        }
        if layout != .still {
            warnings.append(
                "the small model ignores --camera and layout videos; write “the camera pans left” or the like in the prompt"
            )
        }
        return warnings
    }
}

extension GeneratorAbilities {
    /// The small model's layers subtract large constants, which half precision would round.
    ///
    /// - Throws: `GeneratorError.setting` if its videos would be noise.
    package func check(_ precision: Precision) throws {
        guard isSmallModel, precision != .float32 else { return }
        throw GeneratorError.setting(
            "--precision", expected: "fp32 for the small model", found: precision.rawValue,
            advice: "Add --precision fp32.")
    }
}
