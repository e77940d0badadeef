import Analysis
import Benchmarks
import Foundation

/// The variants of a run: generators, finished videos, and the real clips that a test set draws.
struct PlannedVariants {
    var systems: [PlannedSystem]
    /// With those that the command has not selected.
    let all: [PlannedSystem]
    /// The format of generated videos; without any, the test set's.
    private(set) var settings: SuiteProtocol
    /// What was guessed about their design.
    var notes: [Note]

    init(_ sources: RunSources, _ configuration: RunConfiguration) throws {
        let suite = sources.suite
        var listed = sources.generators?.systems ?? []
        guard !(listed + sources.finished.models).isEmpty else {
            throw RunnerError.noSystems(suite: suite.id)
        }
        if suite.definition.source == .procedural {
            listed.append(PlannedSystem(.reference, .reference { try suite.referenceFrames(of: $0) }))
        }
        listed += sources.finished.models
        let ids = listed.map(\.system.id) + (sources.scoresRealClips ? [System.reference.id] : [])
        if let twice = ids.twins(by: \.self).first { throw RunnerError.sameLabel(twice[0]) }

        let design = try PlannedDesign(listed, configuration)
        all = design.systems
        systems = try Self.narrowed(all, to: configuration.onlySystems)
        notes = design.notes.map(Note.routine)
        settings = suite.protocolSettings
        // Take the size before rows are dropped, so that choosing rows changes no comparison.
        if let size = all.lazy.compactMap(\.size).first {
            (settings.frames, settings.width, settings.height) = size
        }
    }

    /// The systems of these names, and the suite's real clips, which the others' sets are compared with.
    ///
    /// - Throws: `RunnerError.unknown` with the nearest names for a system that there is not.
    private static func narrowed(_ systems: [PlannedSystem], to names: [String]) throws -> [PlannedSystem] {
        guard !names.isEmpty else { return systems }
        let known = systems.map(\.system.id)
        // Tables print the variants of an ablation without the name of their method.
        let short = systems.map(\.system).withShortTitles.map(\.title)
        let wanted = try names.map { name in
            if let id = known.spelt(like: name) { return id }
            guard let title = short.spelt(like: name), let index = short.firstIndex(of: title) else {
                throw RunnerError.unknownName(kind: "variant", name, known)
            }
            return known[index]
        }
        let ids = Set(wanted)
        return systems.filter { ids.contains($0.system.id) || $0.system.kind == .reference }
    }
}
