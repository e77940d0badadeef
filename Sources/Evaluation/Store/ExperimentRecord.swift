/// A stored experiment: the test sets that a command was asked to evaluate, with their runs. A results folder shows its last
/// one.
package struct ExperimentRecord: Sendable {
    package struct TestSet: Sendable, Equatable {
        /// Its name in a sweep; nil for the only test set of `score` or `run`.
        package var name: String?
        /// The id of its run, or nil if it has not been run.
        package var run: Int64?
        package var status: TestSetStatus
        /// The number of the ConsistI2V paper's table that it fills.
        package var paperTable: Int?
    }

    package var id: Int64
    /// The name of a sweep's plan; nil for other commands, and for sweeps of some earlier versions.
    package var name: String?
    /// The command, without the options that select work.
    package var command: String
    /// A sweep's plan as YAML, with the changes of the command line.
    package var plan: String?
    /// The results folder, relative to the database's folder. It is `.` unless `--store` has named another database, and nil
    /// for another folder whose name an earlier version has not recorded.
    package var folder: String?
    /// The time at which it started, in ISO 8601 format.
    package var started: String
    /// The time of the request, in seconds since 1970. It orders the experiments of a results folder and of its shards.
    package var requested: Double
    /// The position of the test set that the last command ended with.
    package var lastTestSet: Int
    /// The test sets in the order of the plan. There is at least one.
    package var testSets: [TestSet]

    package var isSweep: Bool { testSets[0].name != nil }

    /// Returns the status of the test set with this run, or nil if none has it.
    package func status(of run: Int64) -> TestSetStatus? { testSets.first { $0.run == run }?.status }
}

/// An experiment, ready to be recorded.
package struct ExperimentRequest: Sendable, Hashable {
    /// The resolved plan of a test set, with all its variants.
    package struct Version: Sendable, Hashable {
        /// A hash of the plan and of the weights of its metrics. It stays the same when the project moves.
        package var key: String
        var planHash: String
        /// `MetricInfo.column` of the metrics that can be computed.
        var columns: [String]
        var generators: [String]
        /// The plan as JSON.
        var plan: String

        package init(key: String, planHash: String, columns: [String], generators: [String], plan: String) {
            self.plan = plan
            self.key = key
            self.planHash = planHash
            self.columns = columns
            self.generators = generators
        }
    }

    package struct TestSet: Sendable, Hashable {
        var name: String?
        /// The acceptable versions of its plan, of which the first with a run counts. The list is empty if the test set was not
        /// resolved.
        var versions: [Version]
        var paperTable: Int?

        package init(name: String?, versions: [Version], paperTable: Int? = nil) {
            self.paperTable = paperTable
            self.name = name
            self.versions = versions
        }
    }

    package var name: String?
    package var plan: String?
    /// The results folder; see `ExperimentRecord.folder`.
    package var folder = "."
    var command: String
    var testSets: [TestSet]
    var lastTestSet: Int

    package init(command: String, testSets: [TestSet], lastTestSet: Int) {
        self.command = command
        self.testSets = testSets
        self.lastTestSet = lastTestSet
    }
}

/// The experiment that a run is recorded with.
package enum ExperimentRole: Sendable, Hashable {
    /// The run is an experiment of one test set.
    case alone
    case testSet(of: ExperimentRequest, hasAllVariants: Bool)
    /// The run belongs to a worker, and the process that started the worker records the experiment.
    case worker
}
