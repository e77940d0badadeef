import Analysis
import Checkpoints
import Files
import Foundation
import Media
import Tensor

/// Keeps the checkpoints on their curve that a training has deleted since they were evaluated.
///
/// Such a checkpoint is planned like one of its training that still exists, but with the U-Net that the results folder has
/// recorded. It generates nothing, so it is compared only if it has all videos of the command.
struct DeletedCheckpoints {
    /// The generators' variants, with those of the deleted checkpoints in the order of their steps.
    private(set) var variants: [PlannedVariant]
    private(set) var notes: [Note] = []

    /// A variant of an earlier run.
    private struct StoredVariant {
        var variant: Variant
        var checkpoint: TrainingCheckpoint
    }

    private let configuration: RunConfiguration
    private let host: any PlanningHost

    /// - Parameter samples: reads the command's samples. It is called only if a checkpoint has been deleted.
    init(
        beside planned: [PlannedVariant], _ configuration: RunConfiguration, _ host: any PlanningHost,
        samples: () throws -> [SampleRecord]
    ) throws {
        variants = planned
        self.configuration = configuration
        self.host = host
        let trainings = configuration.generators.filter { !$0.checkpointSearches.isEmpty }
        guard !trainings.isEmpty else { return }
        let stored = try host.storedCheckpoints()
        var records: [SampleRecord]?
        for training in trainings {
            let curve = planned.filter { $0.variant.model == training.name && $0.checkpoint != nil }
            for deleted in Self.deleted(among: stored, from: curve, training.checkpointSearches) {
                let samples = try records ?? samples()
                records = samples
                try add(deleted, to: curve, samples)
            }
        }
    }

    /// The stored variants of each checkpoint that is gone, and that the command would otherwise have put on a curve.
    private static func deleted(
        among stored: [(variant: Variant, paths: [String])], from curve: [PlannedVariant],
        _ searches: [String]
    ) -> [[StoredVariant]] {
        let present = curve.compactMap(\.checkpoint).uniqued()
        guard let first = present.first else { return [] }
        let presentHashes = Set(curve.compactMap(\.variant.weightsSetting?.checkpoint?.sha256))
        let found = stored.compactMap { variant, paths -> StoredVariant? in
            guard let path = paths.first(where: { path in searches.contains { finds($0, path) } }),
                !presentHashes.contains(variant.weightsSetting?.checkpoint?.sha256 ?? "")
            else { return nil }
            return StoredVariant(variant: variant, checkpoint: TrainingCheckpoint(formerlyAt: path))
        }
        let gone = found.map(\.checkpoint).uniqued().filter { $0.position != nil && !$0.isComplete }
        let trainings = ResumedTrainings(present + gone)
        let series = (present + gone).filter { trainings.series(of: $0) == trainings.series(of: first) }
        let presentSteps = Set(present.map(\.position))
        let missing = trainings.curve(of: series).filter { !presentSteps.contains($0.position) }
        return missing.uniqued(by: \.position).map { checkpoint in
            found.filter { $0.checkpoint == checkpoint }
        }
    }

    /// Whether a folder or wildcard would find a checkpoint at a path.
    private static func finds(_ search: String, _ path: String) -> Bool {
        let names = path.split(separator: "/").prefix(search.split(separator: "/").count)
        let folder = "/" + names.joined(separator: "/")
        return folder == search || fnmatch(search, folder, FNM_PATHNAME) == 0
    }

    private mutating func add(
        _ stored: [StoredVariant], to curve: [PlannedVariant], _ samples: [SampleRecord]
    )
        throws
    {
        let checkpoint = stored[0].checkpoint
        let subject = "\(checkpoint.name) of \(curve[0].variant.model ?? "")"
        // An ablation or another factor gives each checkpoint several variants.
        let patterns = curve.filter { $0.checkpoint == curve[0].checkpoint }
        var kept: [PlannedVariant] = []
        for pattern in patterns {
            let alike = stored.compactMap { pattern.replacingUNet(withThatOf: $0.variant, at: checkpoint) }
            guard let complete = try alike.first(where: { try hasVideos($0, of: samples) }) else {
                let cause =
                    alike.isEmpty
                    ? "ran with other settings or parts" : "lacks videos of these samples and seeds"
                return notes.append(
                    .routine(
                        "\(subject) no longer exists, and is not compared because it \(cause); its videos stay"
                    ))
            }
            kept.append(complete)
        }

        let ofModel = variants.indices.filter { variants[$0].variant.model == curve[0].variant.model }
        let step = checkpoint.position ?? 0
        let next = ofModel.first { (variants[$0].checkpoint?.position ?? 0) > step }
        variants.insert(contentsOf: kept, at: next ?? ofModel[ofModel.count - 1] + 1)
        notes.append(.routine("\(subject) no longer exists; it keeps the videos that it made before"))
    }

    private func hasVideos(_ planned: PlannedVariant, of samples: [SampleRecord]) throws -> Bool {
        let arithmetic = configuration.compute.generating(isFullSize: planned.isFullSize).arithmeticLabel
        let generator = try planned.variant.generatorHash(arithmetic: arithmetic)
        let stored = try host.storedVideos(generatedBy: generator)
        return samples.allSatisfy { sample in
            configuration.seeds.allSatisfy { seed in
                let key = GenerationKey(
                    generator: generator, sample: sample, seed: seed.stored,
                    encoding: configuration.encoding.label)
                return stored[key]?.contains { (try? FileHash.of($0.path)) == $0.sha256 } == true
            }
        }
    }
}

extension PlannedVariant {
    /// The checkpoint that is its level on a curve, whether or not that still exists.
    fileprivate var checkpoint: TrainingCheckpoint? {
        guard let weights = variant.weightsSetting, weights.checkpoint != nil, weights.level != nil else {
            return nil
        }
        return TrainingCheckpoint(formerlyAt: weights.value)
    }

    /// This variant for a deleted checkpoint; nil unless the stored one differs from it only in its U-Net.
    fileprivate func replacingUNet(withThatOf stored: Variant, at checkpoint: TrainingCheckpoint)
        -> PlannedVariant?
    {
        guard let own = variant.generator, let other = stored.generator,
            own.id == other.id, own.version == other.version, own.settings == other.settings,
            own.weights.dropFirst().map(\.sha256) == other.weights.dropFirst().map(\.sha256),
            let ownWeights = variant.weightsSetting, let ownLevel = ownWeights.level
        else { return nil }

        var weights = ownWeights
        weights.value = checkpoint.path
        weights.level = checkpoint.name
        weights.checkpoint = stored.weightsSetting?.checkpoint
        weights.checkpoint?.training = ownWeights.checkpoint?.training ?? ""
        var planned = self
        planned.variant.generator = other
        planned.variant.weights = stored.weights
        planned.variant.settings = variant.settings?.map { $0.name == weights.name ? weights : $0 }
        planned.variant.rename(
            variant.id.replacing("weights \(ownLevel)", with: "weights \(checkpoint.name)"))
        planned.model = nil
        planned.producer = .generator { throw CheckpointError.absent(path: checkpoint.path) }
        return planned
    }
}
