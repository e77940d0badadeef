import Analysis
import Files
import Foundation
import Planning
import Store

extension ShortPaths {
    /// Tells the inputs of all these runs apart, so that an export calls each of them by one name.
    package init(of runs: [ExperimentResults.Run]) throws {
        var projects: [String] = []
        var commands: [String] = []
        var values: [String] = []
        var usersTexts: [String] = []
        for run in runs {
            let plan = try run.record.decodedPlan()
            projects += plan.projectFolders(in: run.store)
            commands += [plan.command, try run.store.experiment(with: run.id)?.command ?? ""]

            let settings = plan.systems.flatMap { $0.settings ?? [] }
            usersTexts += plan.systems.map(\.title) + settings.filter(\.isPrompt).map(\.value)
            values += settings.filter { !$0.isPrompt }.map(\.value)
            values += ProjectFolder.valuesInPlanFile(plan)
            values.append(URL(fileURLWithPath: run.store.path).standardizedFileURL.path.parentFolder)
        }
        self.init(projects: projects, commands: commands, values: values, usersTexts: usersTexts)
    }
}

extension RunPlan {
    /// Where its command was given, and where that folder is if the project has moved.
    func projectFolders(in store: Store) -> [String] {
        guard let directory else { return [] }
        return [directory] + store.placesAfterMove(of: directory)
    }
}
