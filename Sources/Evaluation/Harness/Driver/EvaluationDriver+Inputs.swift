import Planning
import Reports
import Results
import Running
import Store
import StoredWork
import Tensor

/// The error for a run that cannot be reproduced because its inputs have changed.
struct ChangedInputs: UserFacingError {
    var testSet: String
    var run: Int64
    var changes: [RunChange]

    var exitCode: Int32 { 65 }

    var description: String {
        "the experiment on \(testSet) cannot be reproduced, because its inputs have changed:\n"
            + changes.map { "  \($0.text)\n" }.joined()
            + "Restore them. To evaluate today's inputs instead, use the command that is printed without --execute."
    }
}

extension EvaluationDriver {
    /// Compares the first request with a recorded run. No video is generated or scored.
    ///
    /// - Throws: `ChangedInputs`, and the errors of resolving a plan.
    package func checkInputs(against run: Int64, in store: Store, observer: any RunObserver) throws {
        let configuration = requests[0]
        var driver = self
        driver.context.originalStore = store.path
        driver.context.originalRun = run
        let resolved = try context.withSettings(compute, isScoring: false) {
            try driver.plans(observer, Interruption())[0]
        }
        let today = RunInputs(resolved)
        let recorded = try RunInputs(run: run, in: store).restricted(
            to: today, selectsVariants: !configuration.onlyVariants.isEmpty)
        let changes = today.changes(since: recorded)

        // Added samples do not change the recorded scores, and a user may want to test another version on purpose.
        guard changes.allSatisfy({ $0.isAddition || $0.kind == .version }) else {
            throw ChangedInputs(testSet: resolved.plan.testSetName, run: run, changes: changes)
        }
        if !changes.isEmpty { observer.report(.routine("since the experiment: \(changes.summary)")) }
    }
}
