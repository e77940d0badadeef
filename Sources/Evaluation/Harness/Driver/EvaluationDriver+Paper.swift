import Analysis
import Reports
import Results
import Store

/// Supplies the results from which `PaperExport` makes the tables and figures of a paper.
extension EvaluationDriver {
    /// Returns the results of a test set without the ids of its run and experiment. A paper's files are then the same as the
    /// plan would give in a new folder.
    package func plannedResults(of run: ExperimentResults.Run) throws -> ExcerptMaker.TestSet {
        var stored = try StoredRun(store: run.store, run: run.id, status: nil)
        stored.testSetCount = run.testSetCount ?? 1
        var joined = try JoinedReport(stored, home: run.home, withPublished: self.plan.withPublished)
        joined.content.provenance.reference = nil
        joined.content.provenance.experiment = nil
        if let testSet = plan.testSets.first(where: { $0.name == run.name }) {
            let request = plan.configuration(of: testSet, PlanFilter(metrics: filter.metrics))
            joined.resolvePlan = {
                try context.withSettings(compute, isScoring: false) {
                    try self.plan.resolve(request, with: context.resolver(.copies))
                }
            }
        }
        let content = joined.content.shortening(try ShortPaths(of: [run]))
        return ExcerptMaker.TestSet(run.name, try Report(content)) { joined }
    }
}
