import Foundation
import Reports
import Store

/// Names results in the form that commands take and the manual teaches.
package enum ExperimentName {
    /// Returns the name of a run, such as `runs/demo@2`, or `runs/plan/outdoor@2` for one of several test sets.
    ///
    /// - Parameters:
    ///   - run: the run's id.
    ///   - experiment: an experiment that has the run. A run of some variants may be part of none, and is then named by its own
    ///     number.
    ///   - folder: the results folder, or the file of a database that has a name of its own.
    package static func of(run: Int64, in experiment: ExperimentRecord?, at folder: String) -> String {
        guard let experiment else { return "\(folder):\(run)" }
        guard experiment.testSets.count > 1 else { return "\(folder)@\(experiment.id)" }

        let testSet = experiment.testSets.first { $0.run == run }?.name
        guard let testSet, experiment.folder == "." else { return "\(folder):\(run)" }
        return "\(folder)/\(SweepDocument.folder(ofTestSet: testSet))@\(experiment.id)"
    }

    /// Returns the name of a run within its own experiment.
    package static func of(run: Int64, in store: Store) throws -> String {
        let ending = "/store.sqlite"
        let folder = store.path.hasSuffix(ending) ? String(store.path.dropLast(ending.count)) : store.path
        let here = FileManager.default.currentDirectoryPath + "/"
        return of(run: run, in: try store.experiment(with: run), at: String(folder.trimmingPrefix(here)))
    }
}
