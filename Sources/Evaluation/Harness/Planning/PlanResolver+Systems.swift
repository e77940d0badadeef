import Benchmarks
import Checkpoints
import Foundation
import Generators
import Media
import Reports
import Workers

extension PlanResolver {
    func madeAnswers(
        to samples: [Sample], _ configuration: RunConfiguration, _ suite: any Suite, weights: String
    ) throws
        -> Answers
    {
        let variants = try VariantPlanner(configuration, suite: suite, weights: weights, self)
        let (finished, videos) = try folders(configuration, of: samples, in: suite)
        let imported = try importedSystems(configuration.systems, suite: suite)
        let design = try PlannedDesign(
            suiteSystems(
                variants.systems, imported.map { PlannedSystem($0) } + finished, configuration, suite),
            configuration)
        let all = design.systems
        let systems = try Self.narrowed(all, to: configuration.onlySystems)
        let firstFrame = try firstFrames(of: samples, in: suite)
        var settings = suite.protocolSettings
        // Take the size before rows are dropped, so that choosing rows changes no comparison.
        if let size = all.lazy.compactMap(\.size).first {
            (settings.frames, settings.width, settings.height) = size
        }
        return Answers(
            systems: systems, allSystems: all, settings: settings, firstFrame: firstFrame, variants: variants,
            designNotes: videos.summary + design.notes,
            table: VideoTable(imported.flatMap { $0.rows(of: samples) } + videos.table.rows))
    }

    /// Reads first frames while the plan is made.
    private func firstFrames(of samples: [Sample], in suite: any Suite) throws -> (Sample) throws -> RGBImage
    {
        let areInVideos = samples.contains { $0.image == nil && ($0.reference ?? $0.video) != nil }
        guard areInVideos, let decoder = try guardedDecoder() else { return { try suite.firstFrame(of: $0) } }
        return { try decoder.firstFrame(of: $0, in: suite) }
    }

    /// The systems of a suite's samples: generators, other models' videos, and the suite's real clips.
    private func suiteSystems(
        _ generated: [PlannedSystem], _ imported: [PlannedSystem], _ configuration: RunConfiguration,
        _ suite: any Suite
    ) throws
        -> [PlannedSystem]
    {
        var systems = generated
        guard !(systems + imported).isEmpty else { throw RunnerError.noSystems(suite: suite.id) }
        if suite.definition.source == .procedural {
            systems.append(PlannedSystem(.reference, .reference { try suite.referenceFrames(of: $0) }))
        }
        systems += imported
        if configuration.scoresRealClips, suite.definition.source != .procedural {
            // `RealClipColumn` takes this place once the cut is known.
            systems.append(PlannedSystem(.reference, .reference { _ in nil }))
        }
        var labels: Set<String> = []
        if let twice = systems.first(where: { !labels.insert($0.system.id).inserted }) {
            throw RunnerError.sameLabel(twice.system.id)
        }
        return systems
    }

    /// The systems of these names, and the suite's real clips, which the others' sets are compared with.
    ///
    /// - Throws: `RunnerError.unknown` with the nearest names for a system that there is not.
    static func narrowed(_ systems: [PlannedSystem], to names: [String]) throws -> [PlannedSystem] {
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

    /// Throws: `SuiteError` for a system of another suite, `RunnerError.otherSamples`, `.changedSystem` naming every video that
    /// is gone or is not the one that was imported.
    private func importedSystems(_ files: [String], suite: any Suite) throws -> [ImportedSystem] {
        guard !files.isEmpty else { return [] }
        let hash = try suite.hash
        return try files.map { file in
            let system = try ImportedSystem(file: file)
            guard system.suite == suite.id else {
                throw SuiteError.otherSuite(file: file, expected: suite.id, found: system.suite)
            }
            guard system.suiteHash == hash else {
                throw RunnerError.otherSamples(
                    system: system.name, suite: suite.id, expected: hash, found: system.suiteHash)
            }
            let odd = try system.videos.compactMap { video -> DatasetFinding? in
                guard FileManager.default.fileExists(atPath: video.file) else {
                    return DatasetFinding(.missing, video.file)
                }
                return try FileHash.of(video.file) == video.sha256
                    ? nil : DatasetFinding(.changed, video.file)
            }
            guard odd.isEmpty else { throw RunnerError.changedSystem(name: system.name, videos: odd) }
            return system
        }
    }
}
