internal import GRDB

// Copies runs for new experiments. Each experiment owns its runs, so that no later command changes what it shows. Runs share
// their videos and scores.
extension Database {
    /// The tables that have the rows of a run.
    private static let tablesOfRuns = [
        "run", "run_sample", "variant", "run_metric", "run_video", "run_reference", "run_score", "run_frames",
        "set_score", "set_failure",
    ]

    /// Returns a run that the last experiment can own: `source`, or a copy of it if an earlier experiment owns that.
    ///
    /// - Parameter plan: the plan with the last experiment's settings and command; nil to keep that of `source`.
    func takeRun(_ source: Int64, plan: String?) throws -> Int64 {
        let earlierOwner = try number(
            """
            SELECT experiment FROM recorded_suite
            WHERE run = ? AND coverage <> 'outdated' AND experiment < \(Schema.lastExperiment)
            """, [source])
        let ownedRun = try earlierOwner == nil ? source : copyRun(source)
        if let plan {
            try run(
                "UPDATE run SET plan = :plan WHERE id = :run AND plan <> :plan",
                ["plan": plan, "run": ownedRun])
        }
        return ownedRun
    }

    /// Copies a run, and returns the id of the copy. The copy of a running run is marked as interrupted, because no process
    /// works on it.
    func copyRun(_ source: Int64) throws -> Int64 {
        let copy = try number("SELECT max(id) + 1 FROM run", []) ?? 1
        for table in Self.tablesOfRuns {
            let key = table == "run" ? "id" : "run"
            let others = try columns(in: table).map(\.name).filter { $0 != key }.joined(separator: ", ")
            // `run_score` is indexed by video, and its rows of all runs would be read otherwise.
            let ofVideos =
                table == "run_score" ? "AND video IN (SELECT video FROM run_video WHERE run = :source)" : ""
            try run(
                "INSERT INTO \(table) (\(key), \(others)) SELECT :copy, \(others) FROM \(table) WHERE \(key) = :source \(ofVideos)",
                ["copy": copy, "source": source])
        }
        try run("UPDATE run SET state = 'interrupted' WHERE id = ? AND state = 'running'", [copy])
        return copy
    }
}
