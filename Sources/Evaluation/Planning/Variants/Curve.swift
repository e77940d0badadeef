import Analysis
import Checkpoints
import Files

/// The variants of one training, whose checkpoints are the levels of a factor.
struct Curve {
    let training: ChosenGenerator
    var points: [PlannedVariant]

    var name: String { training.name ?? "" }

    /// The variants of one checkpoint. An ablation or another factor gives it several.
    var patterns: [PlannedVariant] { points.filter { $0.checkpoint == points[0].checkpoint } }

    /// The curves among the variants of a configuration's generators.
    static func all(in planned: [PlannedVariant], _ configuration: RunConfiguration) -> [Curve] {
        configuration.generators.filter { !$0.trainingFolders.isEmpty }.compactMap { training in
            let points = planned.filter { $0.variant.isOnCurve(of: training) }
            return points.isEmpty ? nil : Curve(training: training, points: points)
        }.uniqued(by: \.name)
    }

    /// Adds the variants of a checkpoint where they would have been planned, in place of others with the same step.
    mutating func insert(_ added: [PlannedVariant]) {
        let others = points.filter { $0.checkpoint?.position != added[0].checkpoint?.position }
        // Factors that are listed before the weights change more slowly.
        let blocks = (others + added).grouped {
            $0.variant.settings?.prefix { $0.name != VariantSetting.weights }.map(\.level)
        }
        points = blocks.flatMap { block in
            block.sorted { $0.checkpoint?.position ?? 0 < $1.checkpoint?.position ?? 0 }
        }
    }
}

extension [PlannedVariant] {
    /// The variants with other points for some curves.
    func replacing(_ curves: [Curve]) -> [PlannedVariant] {
        curves.reduce(self) { variants, curve in
            let before = variants.prefix { !$0.variant.isOnCurve(of: curve.training) }
            let after = variants.dropFirst(before.count).filter { !$0.variant.isOnCurve(of: curve.training) }
            return Array(before) + curve.points + after
        }
    }
}

extension Variant {
    /// The name and the hash of the checkpoint that is its level on a curve; nil if it has none. It is the same on all machines.
    package var checkpointKey: String? {
        guard let weights = weightsSetting, weights.level != nil else { return nil }
        return weights.checkpoint.map { "\($0.name) \($0.sha256)" }
    }

    func isOnCurve(of training: ChosenGenerator) -> Bool { model == training.name && checkpointKey != nil }
}

extension PlannedVariant {
    /// The checkpoint that is its level on a curve, whether or not that still exists.
    var checkpoint: TrainingCheckpoint? {
        variant.checkpointKey == nil
            ? nil : variant.weightsSetting.map { TrainingCheckpoint(formerlyAt: $0.value) }
    }

    /// Whether a stored variant differs from this one in nothing but its U-Net.
    func isAlike(_ stored: Variant) -> Bool {
        guard let own = variant.generator, let other = stored.generator else { return false }
        return own.id == other.id && own.version == other.version && own.settings == other.settings
            && own.weights.dropFirst().map(\.sha256) == other.weights.dropFirst().map(\.sha256)
    }

    /// This point of a curve with the U-Net of a stored variant. It cannot generate.
    func replacingUNet(withThatOf stored: Variant, at checkpoint: TrainingCheckpoint) -> PlannedVariant {
        guard var weights = variant.weightsSetting, let ownLevel = weights.level else {
            preconditionFailure("the weights of a point are a level")
        }
        weights.value = checkpoint.path
        weights.level = checkpoint.name
        weights.checkpoint?.name = checkpoint.name
        weights.checkpoint?.finalStep = stored.weightsSetting?.checkpoint?.finalStep
        weights.checkpoint?.sha256 = stored.weightsSetting?.checkpoint?.sha256 ?? ""
        var planned = self
        // Equal parts may have had other names, which are in the keys of the stored videos.
        let storedWeights = (stored.generator?.weights ?? []).prefix(isAlike(stored) ? .max : 1)
        planned.variant.generator?.weights.replaceSubrange(..<storedWeights.count, with: storedWeights)
        planned.variant.weights = stored.weights
        planned.variant.settings = variant.settings?.map { [weights] in $0.name == weights.name ? weights : $0
        }
        planned.variant.rename(
            variant.id.replacing("weights \(ownLevel)", with: "weights \(checkpoint.name)"))
        planned.model = nil
        planned.producer = .generator { throw CheckpointError.absent(path: checkpoint.path) }
        return planned
    }
}
