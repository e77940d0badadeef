import Files
import Foundation
import Harness
import Reports
import Store

/// The tables and figures that a plan lists for a paper, and the folder that gets them.
package struct PlannedPaper: Sendable {
    let planFile: String
    let folder: String
    let items: [Placed<ExcerptRequest>]

    private var url: URL { URL(fileURLWithPath: folder, isDirectory: true) }
    private var shownFolder: String {
        RelativePath.text(to: folder, from: FileManager.default.currentDirectoryPath)
    }

    /// - Throws: `RunnerError.plan` with every name that the plans do not have.
    func check(_ catalog: NameCatalog) throws {
        let problems = items.compactMap { item -> PlanProblem? in
            do {
                try catalog.check(item.value)
                return nil
            } catch {
                return PlanProblem(line: item.line, "\(error)")
            }
        }
        guard problems.isEmpty else {
            throw RunnerError.plan(file: planFile, problems: problems.uniqued(by: \.text))
        }
    }

    func reasonToKeep(_ reason: String) -> String { "warning: \(shownFolder) was not refreshed: \(reason)" }

    /// Writes the files if all test sets are finished and current.
    ///
    /// - Parameters:
    ///   - origin: the plan's name, and the options that changed its results.
    ///   - reports: by the names of the test sets.
    /// - Returns: false if an entry could not be made. Its earlier files stay.
    func refresh(
        from experiment: ExperimentResults, _ reports: [String: Report], origin: ReportFolder.Origin,
        note: @escaping (String) -> Void
    ) throws -> Bool {
        let pending = experiment.suites.filter { $0.status != .current }.map {
            "\($0.name) is \($0.status.label)"
        }
        guard pending.isEmpty else {
            note(reasonToKeep(pending.joined(separator: ", ")))
            return true
        }
        // A quick trial with --limit must not replace the paper's numbers.
        let names = items.map(\.value.options.name)
        let origins = ReportFolder(url, origin: origin).origins(ofExcerpts: names)
        if !origin.options.isEmpty,
            let earlier = origins.map(\.options).first(where: { $0 != origin.options })
        {
            let reason =
                "its files were made \(earlier.isEmpty ? "without options" : "with " + ShellWords(earlier).text), and "
                + "this sweep has \(ShellWords(origin.options).text). To replace them, put these options into the plan"
            note(reasonToKeep(reason))
            return true
        }

        // The sweep has closed its database.
        let store = try Store(path: experiment.store.path)
        defer { try? store.close() }
        let suites = try ExperimentResults(in: store, folder: experiment.folder).runs.compactMap { run in
            reports[run.name].map {
                ExcerptMaker.Suite(run.name, $0) {
                    try JoinedReport(run.report(), home: run.home, withPeople: false)
                }
            }
        }
        let maker = ExcerptMaker(suites)
        var files: [ExcerptFiles] = []
        var failed: [String] = []
        for item in items {
            do {
                let made = try maker.files(for: item.value)
                for warning in made.flatMap(\.warnings) { note("warning: \(item.value.title): \(warning)") }
                files += made
            } catch {
                note("warning: \(planFile):\(item.line): \(item.value.title) was not refreshed: \(error)")
                failed.append(item.value.options.name)
            }
        }

        let written = try ReportFolder.write(files, to: url, origin: origin, sparing: failed, note: note)
        // The images of a figure count as one.
        let changed = written.changed.map { path in
            path.firstIndex(of: "/").map { String(path[...$0]) } ?? path
        }.uniqued()
        note(
            "paper: \(shownFolder) (\(changed.isEmpty ? "nothing has changed" : "changed: " + changed.joined(separator: ", ")))"
        )
        if reports.values.contains(where: { !$0.content.allFailures.isEmpty }) {
            note("warning: some videos or scores have failed, and the paper's numbers lack them")
        }
        return failed.isEmpty && written.blocked.isEmpty
    }
}
