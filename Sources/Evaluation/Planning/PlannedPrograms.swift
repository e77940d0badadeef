import Generators
import Metrics

/// A variant of a custom model, or a custom metric, as a stored plan has it.
package struct PlannedProgram: Sendable, Hashable, Codable {
    /// The id of the variant or metric.
    package var user: String
    /// The `ProgramRecord.key` of its code.
    package var key: String
    /// The notes for the report.
    package var notes: [String]
    /// The warnings in the script's own words, or nil if it gave none. In a bundle the list is empty.
    package var scriptWarnings: [String]?
}

extension ResolvedPlan {
    /// The script behind one variant or metric of the plan.
    package struct Program {
        /// The id of the variant or metric.
        package var user: String
        package var code: ProgramCode
        /// The word for its results in messages: `videos` or `scores`.
        package var results: String
        var warnings: [String] = []
        var scriptWarnings: [String]

        /// The name that the script gives itself, which all its variants share.
        package var name: String { code.settings["name"] ?? user }

        fileprivate var notes: [String] {
            var notes = warnings
            if case let files = code.keptEdits, !files.isEmpty {
                notes.append(
                    "the \(results) of \(name) were kept after an edit of \(RunWarnings.listed(files)), "
                        + "which was declared harmless with --keep-videos")
            }
            if case let files = code.missingFiles, !files.isEmpty {
                notes.append(
                    "\(RunWarnings.listed(files)) no longer \(files.count == 1 ? "exists" : "exist"); "
                        + "\(name) keeps the \(results) that it made before")
            }
            return notes
        }
    }

    package var programs: [Program] {
        let models = sources.compactMap { source in
            source.custom.map {
                Program(
                    user: source.variant.id, code: $0.code, results: "videos", warnings: $0.warnings,
                    scriptWarnings: $0.scriptWarnings)
            }
        }
        let metrics = customMetrics.map {
            Program(
                user: $0.descriptor.id, code: $0.code, results: "scores", scriptWarnings: $0.scriptWarnings)
        }
        return models + metrics
    }

    /// The same plan after shards were merged, with notes on the edits of custom programs that the merge has accepted.
    package var withAcceptedEdits: ResolvedPlan {
        var merged = self
        merged.plan.inputs.programs = plannedPrograms
        return merged
    }

    var plannedPrograms: [PlannedProgram]? {
        let planned = programs.map { program in
            PlannedProgram(
                user: program.user, key: program.code.key, notes: program.notes,
                scriptWarnings: program.scriptWarnings.isEmpty ? nil : program.scriptWarnings)
        }
        return planned.isEmpty ? nil : planned
    }

    /// The warnings about scripts that are shown before the first video.
    package var programWarnings: [String] {
        programs.flatMap { $0.scriptWarnings + $0.notes }.uniqued()
    }

    /// Names the files that were edited while processes went on with the old ones.
    package var editsSincePlanning: [String] {
        let edits = programs.compactMap { program -> String? in
            let files = program.code.changedFiles
            guard !files.isEmpty else { return nil }
            return "\(RunWarnings.listed(files)) changed while this command ran; the \(program.results) of "
                + "\(program.name) are those of the version before that"
        }
        return edits.uniqued()
    }

}
