import Analysis
import Files
import Foundation
import Planning
import Samples
import Store
import StoredWork

/// Prepares the shortening of paths for exports, from what the runs have recorded about their projects and inputs.
extension ShortPaths {
    /// Collects the paths that some runs mention, so that an export can replace each full path with one short name.
    ///
    /// All runs are read together, so that a file has the same short name in all of them, and different files have different
    /// names.
    package init(of runs: [ExperimentResults.Run]) throws {
        var projects: [String] = []
        var commands: [String] = []
        var values: [String] = []
        var usersTexts: [String] = []
        var filesOutsideProject: [(name: String, path: String)] = []
        for run in runs {
            let plan = run.plan
            projects += plan.projectFolders(in: run.store)
            commands += [plan.command, try run.store.experiment(with: run.id)?.command ?? ""]

            let settings = plan.variants.flatMap { $0.settings ?? [] }
            usersTexts += plan.variants.map(\.title) + settings.filter(\.isPrompt).map(\.value)
            values += settings.filter { !$0.isPrompt }.map(\.value)
            values += (plan.invocation.planValues ?? [])
            values.append(URL(fileURLWithPath: run.store.path).standardizedFileURL.path.parentFolder)

            guard let project = ProjectFolder(of: plan, in: run.store) else { continue }
            for name in project.namedFiles(of: plan) where name.hasPrefix("../") {
                filesOutsideProject += plan.projectFolders(in: run.store).map {
                    (name, "\($0)/\(name)".standardizedPath)
                }
            }
        }
        self.init(projects: projects, commands: commands, values: values, usersTexts: usersTexts)
        for file in filesOutsideProject { keep(relativeName: file.name, of: file.path) }
        tellApart(try runs.flatMap { try $0.store.inputPaths(run: $0.id) })
    }
}

extension RunPlan {
    /// Returns the folder in which the run's command was given, and where that folder may be now if the project has moved.
    func projectFolders(in store: Store) -> [String] {
        guard let directory else { return [] }
        return [directory] + store.pathsAfterMove(of: directory)
    }
}
