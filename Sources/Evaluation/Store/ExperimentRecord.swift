/// What a command was asked to evaluate. A results folder stands for its last experiment.
package struct ExperimentRecord: Sendable {
    package struct Suite: Sendable, Equatable {
        /// Its name in a sweep; nil for the only suite of `score` or `run`.
        package var name: String?
        /// nil if it has not been run.
        package var run: Int64?
        package var status: SuiteStatus
        /// The number of the ConsistI2V paper's table that it fills.
        package var paperTable: Int?
    }

    package var id: Int64
    /// The name of a sweep's plan; nil for other commands, and for sweeps of some earlier versions.
    package var name: String?
    /// Without the options that select work.
    package var command: String
    /// A sweep's plan as YAML, with the changes of the command line.
    package var plan: String?
    /// Its results folder, from that of the store: `.` unless `--store` has named another database. nil for another folder whose
    /// name an earlier version has not recorded.
    package var folder: String?
    /// In ISO 8601 format.
    package var started: String
    /// Seconds since 1970. It orders the experiments of a results folder and of its shards.
    package var requested: Double
    /// The position of the suite that the last command ended with.
    package var lastSuite: Int
    /// In the order of the plan; never empty.
    package var suites: [Suite]

    package var isSweep: Bool { suites[0].name != nil }

    /// nil if none of its suites has the run.
    package func status(of run: Int64) -> SuiteStatus? { suites.first { $0.run == run }?.status }
}

/// An experiment, ready to be recorded.
package struct ExperimentRequest: Sendable, Hashable {
    /// The resolved plan of a suite, with all its variants.
    package struct Version: Sendable, Hashable {
        /// Covers the plan and the weights of its metrics, and stays the same when the project moves.
        package var key: String
        var planHash: String
        /// `MetricInfo.column` of the metrics that can be computed.
        var columns: [String]
        var generators: [String]
        /// As JSON.
        var plan: String

        package init(key: String, planHash: String, columns: [String], generators: [String], plan: String) {
            self.plan = plan
            self.key = key
            self.planHash = planHash
            self.columns = columns
            self.generators = generators
        }
    }

    package struct Suite: Sendable, Hashable {
        var name: String?
        /// The first one that has a run counts. Empty if the suite was not resolved.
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
    /// As in `ExperimentRecord`.
    package var folder = "."
    var command: String
    var suites: [Suite]
    var lastSuite: Int

    package init(command: String, suites: [Suite], lastSuite: Int) {
        self.command = command
        self.suites = suites
        self.lastSuite = lastSuite
    }
}

/// The experiment that a run is recorded with.
package enum ExperimentRole: Sendable, Hashable {
    /// The run is an experiment of one suite.
    case alone
    case suite(of: ExperimentRequest, hasAllVariants: Bool)
    /// The process that has started this one records it.
    case worker
}
