/// The value that one setting has in a variant, and where that value comes from.
///
/// A setting whose value differs between the variants of an experiment is a factor, and its values are its levels.
package struct VariantSetting: Sendable, Hashable, Codable {
    /// The source of a value.
    package enum Origin: String, Sendable, Hashable, Codable {
        /// The generator's own value.
        case standard = "default"
        case plan
        /// The test set's protocol, its entry in a plan, or a column of its manifest.
        case testSet = "suite"
        case model = "system"
        case commandLine = "command line"
        /// A field of a path pattern.
        case path
        /// Guessed from the name of a model or its folder.
        case name
        /// The overrides that Hydra wrote beside the videos.
        case hydra
        /// The checkpoint's training: a setting that it was trained with, or a component that it was trained without.
        case checkpoint

        /// Whether the value describes finished videos, instead of having been given to a generator.
        package var isDescriptive: Bool { [.path, .name, .hydra].contains(self) }
    }

    /// How reports treat a factor.
    package enum Kind: String, Sendable, Hashable, Codable { case setting, component, checkpoint }

    /// Identifies a checkpoint of the user's without its path.
    package struct Checkpoint: Sendable, Hashable, Codable {
        /// The name of its training's folder, and its own name. They are equal for a model that stands alone.
        package var training: String
        package var name: String
        /// The SHA-256 of its U-Net.
        package var sha256: String
        /// Where its VAE and its text encoder come from; empty if it has its own.
        package var otherParts: [String]
        /// The step of a final model, if its training's configuration states it. Other checkpoints have theirs in their names.
        package var finalStep: Int?
        /// The SHA-256 of the command's own file for each part that differs from that file only in its precision.
        package var equivalentParts: [String: String]?

        package init(training: String, name: String, sha256: String, otherParts: [String]) {
            self.training = training
            self.name = name
            self.sha256 = sha256
            self.otherParts = otherParts
        }
    }

    /// The name as on the command line, without dashes, such as `text-guidance`.
    package var name: String
    package var value: String
    /// The source of the value, or nil if it is unknown.
    package var origin: Origin?
    /// The value's name in titles and tables if the setting is a factor, such as `checkpoint-500` for a long path.
    package var level: String?
    /// The kind of factor. It is nil for the settings of generators, and for values that are not factors.
    package var kind: Kind?
    /// The checkpoint, if the value is one of the user's.
    package var checkpoint: Checkpoint?
    /// For a lone U-Net, the parts of which neither its training nor the user says anything, by their folders in a diffusers model.
    package var guessedParts: [String]?

    package init(_ name: String, _ value: String, origin: Origin? = nil, level: String? = nil) {
        self.name = name
        self.value = value
        self.origin = origin
        self.level = level
    }
}

extension VariantSetting {
    /// Settings that are not options of a generator, but can be given and varied like them.
    package static let weights = "generator-weights"
    package static let negativePrompt = "negative-prompt"
    /// FrameInit's stop frequency in both space and time.
    package static let stopFrequency = "d0"
    package static let noiseStep = "tau"

    package var isPrompt: Bool { name.hasSuffix("prompt") }

    /// `4` for `4.0`.
    package static func text(ofNumber text: String) -> String {
        text.hasSuffix(".0") && Double(text) != nil ? String(text.dropLast(2)) : text
    }

    /// The position of a level on an axis: its number, or the step of a checkpoint.
    package static func position(of level: String) -> Double? {
        if let number = Double(level), number.isFinite { return number }
        return CheckpointName(level).map { Double($0.step) }
    }

    /// The name of the model that ConsistI2V's training script writes at its end.
    package static let finalCheckpoint = "final_checkpoint"

    /// The step of a checkpoint. The final one comes after all others.
    package static func position(ofCheckpoint name: String) -> Double? {
        name == finalCheckpoint ? .infinity : position(of: name)
    }
}

/// A name with a training step: `step_1000`, `run1-checkpoint-500-ema`, `iter20k`, `epoch=3`, `20k_steps` or `1000`.
package struct CheckpointName {
    package var step: Int
    /// The name with `#` in place of its number.
    package var pattern: String
    package var isEpoch: Bool

    package init?(_ name: String) {
        // Regular expressions are slow, and most names have no digit.
        guard name.contains(where: \.isNumber) else { return nil }
        let numberLast =
            #/(?i)(?:^|[^a-z])(?:steps?|iter|iteration|ckpt|checkpoint|epoch)[ _=.-]?([0-9]{1,12})(k(?![a-z]))?/#
        let numberAlone = #/(?i)^([0-9]{1,12})(k)?(?:[_-]?(?:steps|iters|epochs))?$/#
        guard let match = name.matches(of: numberLast).last ?? name.firstMatch(of: numberAlone),
            let number = Int(match.1)
        else { return nil }
        step = match.2 == nil ? number : 1000 * number
        pattern = name[..<match.1.startIndex] + "#" + name[(match.2 ?? match.1).endIndex...]
        isEpoch = match.0.lowercased().contains("epoch")
    }
}

extension GeneratorIdentity {
    /// The names of options whose keys in `settings` are not just spelt with underscores. The keys are hashed, so they stay.
    private static let optionNames = [
        "frames_per_second": "fps", "noise_alpha": "alpha", "frameinit_tau": VariantSetting.noiseStep,
        "frameinit_d_s": "ds", "frameinit_d_t": "dt", "frameinit_n": "filter-order",
        "camera_points": "points",
        "frameinit": Ablation.Component.frameInit.rawValue,
        "temporal_conditioning": Ablation.Component.temporalConditioning.rawValue,
        "spatial_conditioning": Ablation.Component.spatialConditioning.rawValue,
    ]
    /// Keys of `settings` that describe a bundled generator, not a choice of the user.
    private static let internalKeys = [
        "model", "random", "first_frame_model", "first_frame_random", "first_frame_version",
    ]
    /// Keys of `settings` that describe a custom generator, not a choice of the user.
    package static let internalCustomKeys = ["program", "name", "version", "weights"]
    package static let negativePromptKey = "negative_prompt"

    /// The settings that the videos are generated with, by the names of their options, sorted.
    package var optionValues: [VariantSetting] {
        let isCustom = id == Self.customID
        let hidden = isCustom ? Self.internalCustomKeys : Self.internalKeys
        return settings.filter { !hidden.contains($0.key) }.map { key, value in
            let keepsKeyAsName = isCustom && key != Self.negativePromptKey
            let name = keepsKeyAsName ? key : Self.optionNames[key] ?? key.replacing("_", with: "-")
            return VariantSetting(name, VariantSetting.text(ofNumber: value))
        }.sorted { $0.name < $1.name }
    }
}
