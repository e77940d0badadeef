import Foundation
import I2VBenchKit
import Store

// Keeps a trial, which is an experiment with only some of the samples, from replacing the exported results of a whole sweep.
//
// For example, a user exports `results.md` from a full sweep, tries something with `--limit 4`, and repeats the `report` command.
// That is rejected, unless the trial is named by its number, as in `runs/demo@3`.
extension ReportExport {
    private struct Trial {
        var folder: String
        var number: Int64
        var original: Int64
    }

    /// Where a whole report can have its files: in the folder of `--out`, and in a subfolder for each test set.
    var reportFolders: [ExportTarget] {
        guard let out else { return [] }
        let folder = URL(fileURLWithPath: out, isDirectory: true)
        let subfolders = allRuns.map(\.name).uniqued().map {
            ExperimentResults.subfolder(ofTestSet: $0, in: folder)
        }
        return ([folder] + subfolders).map { ExportTarget(reportIn: $0) }
    }

    /// Lets `write` export to `targets`, unless a trial would replace full results there.
    func guarding(_ targets: [ExportTarget], _ write: () throws -> Void) throws {
        guard options.out != nil, let trial = try unnamedTrial() else { return try write() }

        if let file = targets.compactMap(\.fileWithFullResults).first {
            throw RunnerError.option(
                "--out", expected: "another place for a trial with only some samples",
                found: "\(file.relativePath), which has full results",
                advice: "Choose another name, or report \(trial.folder)@\(trial.original) with all samples. "
                    + "To replace the file with the trial, report \(trial.folder)@\(trial.number).")
        }
        try write()
        for target in targets { try target.markAsTrial() }
    }

    /// Returns the trial among the results, unless the user has asked for it by its number.
    private func unnamedTrial() throws -> Trial? {
        for (reference, results) in zip(options.runs.flatMap(\.experiments), results) {
            guard reference.experiment == nil, reference.number == nil,
                let experiment = try results.experiment ?? results.store.experiment(with: results.runs[0].id),
                let original = try results.store.original(ofTrial: experiment)
            else { continue }
            return Trial(folder: results.folder.relativePath, number: experiment.id, original: original)
        }
        return nil
    }
}
