import Analysis
import Checkpoints

/// Decides which checkpoints a plan has, while trainings save new ones and delete old ones.
struct PlannedCurves {
    /// The variants of all generators.
    private(set) var variants: [PlannedVariant]
    private(set) var notes: [Note] = []

    /// Adds the deleted checkpoints, and drops those that came after the list was fixed for shards.
    ///
    /// - Parameters:
    ///   - planned: the generators' variants, with the checkpoints that exist.
    ///   - samples: reads the command's samples.
    init(
        _ planned: [PlannedVariant], _ configuration: RunConfiguration, _ host: any PlanningHost,
        samples: () throws -> [SampleRecord]
    ) throws {
        let present = Curve.all(in: planned, configuration)
        let deleted = try DeletedCheckpoints(addedTo: present, configuration, host, samples: samples)
        notes = deleted.notes
        var curves = deleted.curves
        for (index, curve) in present.enumerated() {
            let unfinished = curve.points.filter {
                configuration.fixedCheckpoints?.contains($0.variant.checkpointKey ?? "") == false
            }
            guard !unfinished.isEmpty else { continue }
            let checkpoints = unfinished.compactMap(\.checkpoint).uniqued()
            curves[index].points.removeAll { $0.checkpoint.map(checkpoints.contains) == true }
            let names = RunWarnings.listed(checkpoints.map(\.name))
            let fact = "\(names) of \(curve.name) \(checkpoints.count == 1 ? "is" : "are") unfinished"
            let text =
                "\(fact): the shards began with earlier checkpoints; repeat the sweep to complete the curve"
            notes.append(.changingAll(text, brief: fact).at(.warning))
        }
        variants = planned.replacing(curves)
        guard variants.isEmpty, !planned.isEmpty else { return }
        throw RunnerError.shards(
            "the training has deleted the shards' checkpoints, and they have no videos with the settings of this plan",
            advice: "Give the options that the shards had, or repeat the sweep for the present checkpoints.")
    }

    /// Takes the checkpoints of a shard's plan, so that the rest of the two plans can be compared.
    init(_ planned: [PlannedVariant], like shard: RunPlan, _ configuration: RunConfiguration) {
        let curves = Curve.all(in: planned, configuration).map { curve in
            let stored = shard.variants.indices.filter { shard.variants[$0].isOnCurve(of: curve.training) }
            var result = curve
            result.points = stored.compactMap { Self.variant(at: $0, of: shard, on: curve) }
            // Other factors, and a listed checkpoint that the shard lacks, must remain a difference.
            let lacksListed = curve.points.contains { point in
                configuration.fixedCheckpoints?.contains(point.variant.checkpointKey ?? "") == true
                    && !result.points.contains { $0.variant.id == point.variant.id }
            }
            return lacksListed || result.points.count < stored.count ? curve : result
        }
        let replaced = planned.replacing(curves)
        variants = replaced.isEmpty ? planned : replaced
    }

    /// A shard's variant with today's settings; nil if the curve has no point with its other levels.
    private static func variant(at index: Int, of shard: RunPlan, on curve: Curve) -> PlannedVariant? {
        let stored = shard.variants[index]
        let checkpoint = TrainingCheckpoint(formerlyAt: stored.weightsSetting?.value ?? "")
        let candidates = curve.patterns.map { $0.replacingUNet(withThatOf: stored, at: checkpoint) }
        var planned = candidates.first { $0.variant.id == stored.id }
        planned?.omittedVideos = (shard.hashed.omittedVideos ?? []).filter { $0.variantIndex == index }.map {
            ($0.sample, $0.seed)
        }
        return planned
    }
}
