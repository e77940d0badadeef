import Foundation
import Reports
import Store

/// The reports of all suites that a results folder stands for, whichever of them a command has worked on.
package struct SweepResults: Sendable {
    package let title: String
    package let suites: [SweepDocument.Suite]

    /// - Parameter known: reports that need not be made again, by the names of their suites.
    /// - Returns: nil if the last requested run is no part of a sweep.
    package init?(in store: Store, known: [String: Report] = [:], withPublished: Bool = false) throws {
        let current = try store.currentRuns()
        guard !current.suites.isEmpty else { return nil }
        title = Self.title(of: current, in: store)
        suites = try current.suites.map { suite in
            let report =
                try known[suite.name]
                ?? suite.run.map { try RunReport(store: store, run: $0).report(withPublished: withPublished) }
            return SweepDocument.Suite(suite.name, report)
        }
    }

    /// Stores of earlier versions do not have the plan's name. Their folder usually has it.
    package static func title(of current: CurrentRuns, in store: Store) -> String {
        let folder = URL(fileURLWithPath: store.path).standardizedFileURL.deletingLastPathComponent()
        return "Sweep \(current.sweepName ?? folder.lastPathComponent)"
    }

    package var document: SweepDocument { SweepDocument(title: title, suites) }
}
