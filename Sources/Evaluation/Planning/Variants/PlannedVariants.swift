import Analysis
import Benchmarks
import Foundation

/// The variants of a run: generators, finished videos, and the real clips that a test set draws.
struct PlannedVariants {
    var variants: [PlannedVariant]
    /// With those that the command has not selected.
    let all: [PlannedVariant]
    /// The format of generated videos; without any, the test set's.
    private(set) var settings: TestSetProtocol
    /// What was guessed about their design.
    var notes: [Note]

    init(_ sources: RunSources, _ configuration: RunConfiguration) throws {
        let testSet = sources.testSet
        var listed = sources.generators?.variants ?? []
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
        notes = design.notes.map(Note.routine)
        settings = testSet.protocolSettings
        // Take the size before rows are dropped, so that choosing rows changes no comparison.
        if let size = all.lazy.compactMap(\.size).first {
            (settings.frames, settings.width, settings.height) = size
        }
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
