import Analysis
import Benchmarks
import Foundation

/// The variants of a run: generators, finished videos, and the real clips that a test set draws.
struct PlannedVariants {
    var variants: [PlannedVariant]
    /// All variants, including those that the command has not selected.
    let all: [PlannedVariant]
    /// The format of generated videos; without any, the test set's.
    private(set) var settings: TestSetProtocol
    /// The notes on guessed factors and on the baseline.
    var notes: [Note]

    /// - Parameter generated: the variants of the sources' generators.
    init(_ sources: RunSources, generated: PlannedCurves, _ configuration: RunConfiguration) throws {
        let testSet = sources.testSet
        var listed = generated.variants
        guard !(listed + sources.finished.models).isEmpty else {
            throw RunnerError.noModels(testSet: testSet.id)
        }
        if testSet.definition.source == .procedural {
            listed.append(PlannedVariant(.reference, .reference { try testSet.referenceFrames(of: $0) }))
        }
        listed += sources.finished.models
        let ids = listed.map(\.variant.id) + (sources.scoresRealClips ? [Variant.reference.id] : [])
        if let twice = ids.twins(by: \.self).first { throw RunnerError.sameLabel(twice[0]) }

        let design = try PlannedDesign(listed, configuration)
        all = design.variants
        variants = try Self.narrowed(all, to: configuration.onlyVariants)
        let skipped = configuration.generators.flatMap(\.skippedCheckpoints)
        notes = (design.notes + skipped).map(Note.routine) + generated.notes
        settings = testSet.protocolSettings
        if testSet.definition.source != .user {
            notes += Self.otherTrainedSizes(of: variants, than: settings)
        }
        // Take the size before rows are dropped, so that choosing rows changes no comparison.
        if let size = all.lazy.compactMap(\.size).first {
            (settings.frames, settings.width, settings.height) = size
        }
    }

    /// Warns of checkpoints that run at the size of their training, although the test set's protocol has another.
    private static func otherTrainedSizes(of variants: [PlannedVariant], than rules: TestSetProtocol)
        -> [Note]
    {
        variants.compactMap { planned -> String? in
            let isOfTraining = planned.variant.settings?.contains {
                $0.name == "width" && $0.origin == .checkpoint
            }
            guard isOfTraining == true, let size = planned.size,
                (size.width, size.height) != (rules.width, rules.height)
            else { return nil }
            return
                "checkpoints run at the size of their training, \(size.width)×\(size.height), but the test set's protocol has "
                + "\(rules.width)×\(rules.height); to follow it, add --width \(rules.width) --height \(rules.height)"
        }.uniqued().map(Note.warning)
    }

    /// The variants of these names, and the test set's real clips, which the others' sets are compared with.
    ///
    /// - Throws: `RunnerError.unknown` with the nearest names for a variant that there is not.
    private static func narrowed(_ variants: [PlannedVariant], to names: [String]) throws -> [PlannedVariant]
    {
        guard !names.isEmpty else { return variants }
        let known = variants.map(\.variant.id)
        // Tables print the variants of an ablation without the name of their method.
        let short = variants.map(\.variant).withShortTitles.map(\.title)
        let wanted = try names.map { name in
            if let id = known.spelt(like: name) { return id }
            guard let title = short.spelt(like: name), let index = short.firstIndex(of: title) else {
                throw RunnerError.unknownName(kind: "variant", name, known)
            }
            return known[index]
        }
        let ids = Set(wanted)
        return variants.filter { ids.contains($0.variant.id) || $0.variant.kind == .reference }
    }
}
