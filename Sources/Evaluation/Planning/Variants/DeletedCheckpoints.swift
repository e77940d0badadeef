import Analysis
import Checkpoints
import Files
import Foundation
import Generators
import Tensor

/// Keeps the checkpoints on their curve that a training has deleted since they were evaluated.
///
/// Such a checkpoint is planned like one of its training that still exists, but with the U-Net that the results folder has
/// recorded. It generates nothing, so the plan omits the videos that it lacks.
struct DeletedCheckpoints {
    private(set) var curves: [Curve]
    private(set) var notes: [Note] = []

    /// A variant of an earlier run.
    private struct StoredVariant {
        var variant: Variant
        var checkpoint: TrainingCheckpoint
    }

    private let configuration: RunConfiguration
    private let host: any PlanningHost

    /// - Parameter samples: reads the command's samples. It is called only if a checkpoint has been deleted.
    /// - Throws: `GeneratorError.modelFile` for a named checkpoint that neither exists nor has results.
    init(
        addedTo present: [Curve], _ configuration: RunConfiguration, _ host: any PlanningHost,
        samples: () throws -> [SampleRecord]
    ) throws {
        curves = present
        self.configuration = configuration
        self.host = host
        guard present.contains(where: { !$0.training.checkpointSearches.isEmpty }) else { return }
        let stored = try host.storedCheckpoints()
        var records: [SampleRecord]?
        var allGone: [TrainingCheckpoint] = []
        var onCurves: Set<TrainingCheckpoint> = []
        for (index, curve) in present.enumerated() {
            let gone = Self.gone(among: stored, beside: curve)
            try requireNamed(by: curve.training, among: gone.map(\.checkpoint))
            let existing = curve.points.compactMap(\.checkpoint).uniqued()
            let all = existing + gone.map(\.checkpoint).uniqued()
            let trainings = ResumedTrainings(all, otherFolders: curve.training.trainingFolders)
            let series = all.filter { trainings.series(of: $0) == trainings.series(of: existing[0]) }
            allGone += gone.map(\.checkpoint)
            onCurves.formUnion(series)
            for checkpoint in trainings.curve(of: series).uniqued(by: \.position)
            where !existing.contains(checkpoint) {
                let samples = try records ?? samples()
                records = samples
                let kept = try variants(of: gone.filter { $0.checkpoint == checkpoint }, on: curve, samples)
                if !kept.isEmpty { curves[index].insert(kept) }
            }
        }
        for checkpoint in allGone.uniqued() where !onCurves.contains(checkpoint) {
            skip(Self.subject(checkpoint), because: "its training has no other checkpoint")
        }
    }

    /// Names its own folder, since an earlier folder of a resumed training may have the same step.
    private static func subject(_ checkpoint: TrainingCheckpoint) -> String {
        "\(checkpoint.name) of \(checkpoint.series.fileName)"
    }

    /// The stored variants of the checkpoints that no longer exist, and that the command would otherwise have found.
    private static func gone(among stored: [(variant: Variant, paths: [String])], beside curve: Curve)
        -> [StoredVariant]
    {
        // A checkpoint that was renamed is not gone. The final model may well repeat the last one.
        let intermediate = curve.points.filter { $0.checkpoint?.name != VariantSetting.finalCheckpoint }
        let presentHashes = Set(intermediate.map(\.variant.weightsSetting?.checkpoint?.sha256))
        let found = stored.compactMap { variant, paths -> StoredVariant? in
            let path = paths.first { path in curve.training.checkpointSearches.contains { finds($0, path) } }
            guard let path, !presentHashes.contains(variant.weightsSetting?.checkpoint?.sha256) else {
                return nil
            }
            return StoredVariant(variant: variant, checkpoint: TrainingCheckpoint(formerlyAt: path))
        }
        let gone = Set(found.map(\.checkpoint)).filter { $0.position != nil && !$0.isComplete }
        return found.filter { gone.contains($0.checkpoint) }
    }

    /// Whether a folder or wildcard would find a checkpoint at a path.
    private static func finds(_ search: String, _ path: String) -> Bool {
        let names = path.split(separator: "/").prefix(search.split(separator: "/").count)
        let folder = "/" + names.joined(separator: "/")
        return folder == search || fnmatch(search, folder, FNM_PATHNAME) == 0
    }

    /// A named checkpoint without results may be misspelt, unless it was there when the list was fixed.
    private func requireNamed(by training: ChosenGenerator, among gone: [TrainingCheckpoint]) throws {
        guard configuration.fixedCheckpoints == nil else { return }
        for path in training.checkpointSearches
        where !path.contains(where: "*?[".contains) && PathKind(at: path) == nil {
            guard !gone.contains(where: { Self.finds(path, $0.path) }) else { continue }
            throw GeneratorError.modelFile(
                path: path, expected: "a checkpoint, or the results of a deleted one", found: "neither",
                advice: "Correct the path, or remove it from the models.")
        }
    }

    /// The variants of a deleted checkpoint; none if it cannot be compared.
    private mutating func variants(of stored: [StoredVariant], on curve: Curve, _ samples: [SampleRecord])
        throws
        -> [PlannedVariant]
    {
        let checkpoint = stored[0].checkpoint
        let subject = Self.subject(checkpoint)
        let alike = curve.patterns.map { pattern in
            stored.map(\.variant).filter(pattern.isAlike).map {
                pattern.replacingUNet(withThatOf: $0, at: checkpoint)
            }.uniqued(
                by: \.variant.generator)
        }
        let videosPerVariant = samples.count * configuration.seeds.count
        // Early stopping needs every video that it may ask for.
        let mostOmitted = configuration.untilDecided.isEmpty ? videosPerVariant - 1 : 0
        let kept = try alike.compactMap { versions in
            try versions.map { try omittingVideos(of: $0, samples) }.first {
                $0.omittedVideos.count <= mostOmitted
            }
        }
        guard !kept.isEmpty else {
            let hasOtherSettings = alike.allSatisfy(\.isEmpty)
            skip(
                subject,
                because: hasOtherSettings
                    ? "it ran with other settings or parts" : "it lacks videos of these samples and seeds")
            return []
        }

        let wantedCount = alike.count * videosPerVariant
        let keptCount = kept.reduce(0) { $0 + videosPerVariant - $1.omittedVideos.count }
        let videos = keptCount < wantedCount ? "\(keptCount) of \(wantedCount) videos" : "videos"
        notes.append(.routine("\(subject) no longer exists; it keeps the \(videos) that it made before"))
        return kept
    }

    private mutating func skip(_ subject: String, because cause: String) {
        // The best checkpoint may be the missing one, so reports say it too.
        let text = "\(subject) no longer exists, and is not compared because \(cause); its videos stay"
        notes.append(.changingAll(text, brief: "the deleted \(subject) is not compared"))
    }

    private func omittingVideos(of planned: PlannedVariant, _ samples: [SampleRecord]) throws
        -> PlannedVariant
    {
        let arithmetic = configuration.compute.generating(isFullSize: planned.isFullSize).arithmeticLabel
        let generator = try planned.variant.generatorHash(arithmetic: arithmetic)
        let available = try host.availableVideos(generatedBy: generator)
        let wanted = samples.flatMap { sample in
            configuration.seeds.map { seed in
                GenerationKey(
                    generator: generator, sample: sample, seed: seed.stored,
                    encoding: configuration.encoding.label)
            }
        }
        var result = planned
        result.omittedVideos = wanted.filter { !available.contains($0) }.map { ($0.sample, $0.seed) }
        return result
    }
}
