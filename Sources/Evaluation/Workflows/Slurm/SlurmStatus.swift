import Foundation
import Harness
import Store

/// The progress of a plan's last submission, from Slurm's queue and the tasks' backups, with advice on what to do next.
///
/// A submission is a job array with one task for each shard of the sweep, and a report job that merges the shards. Each task
/// backs up its results regularly, and writes its exit code to a file, because Slurm soon forgets a job that has ended.
package struct SlurmStatus: Sendable, Hashable, Codable {
    package struct Task: Sendable, Hashable, Codable {
        /// Shard number, starting at 1.
        package var shard: Int
        /// Slurm's state of the job while known, then `COMPLETED`, `CANCELLED`, `FAILED` or `UNKNOWN`.
        package var state: String
        /// Why the task is waiting, or its exit code.
        package var note: String
        package var plannedVideos: Int
        /// Finished videos in the last backup; before the first, those that the results folder had at the submission.
        package var videos: Int
        package var failedVideos = 0
        package var scores = 0
        /// Age of the last backup; nil before the first.
        package var secondsSinceBackup: Int?
        /// Why its first video failed, or the task itself.
        package var reason: String?
        package var log: String
    }

    package var array: String
    package var tasks: [Task]
    package var report: String
    package var reportState: String
    package var reportNote: String
    package var plannedVideos: Int
    package var finishedVideos: Int
    package var failedVideos: Int
    /// The error of the first task that has one, or else why the merge failed.
    package var reason: String?
    /// The log of the first task that has an error or has not completed, or else that of the report job.
    package var log: String
    /// The advice on what to do next.
    package var next = ""
    /// Whether the reports are written and nothing is missing from them.
    package var isComplete: Bool

    private typealias JobState = SlurmCluster.JobState

    package init(of folder: SweepFolder) throws {
        let jobs = try SlurmCluster.submission(in: folder)
        let queue = try jobs.queue(of: jobs.array)
        let submitted = SlurmCluster.submissionDate(in: folder) ?? .distantPast
        array = jobs.array
        report = jobs.report
        tasks = try jobs.folders(in: folder).enumerated().map { index, backup in
            let name = "\(folder.jobs)/shard-\(index + 1)"
            let exitCode = Self.exitCode(in: name + ".exit")
            let state = Self.state(queue[index + 1], exitCode: exitCode)
            var task = Task(
                shard: index + 1, state: state.state, note: state.note,
                plannedVideos: jobs.plannedVideos?[index] ?? 0, videos: jobs.finishedVideos?[index] ?? 0,
                log: name + ".log")
            if let saved = backup.lastSaved, saved >= submitted {
                try task.count(backup, saved: saved, of: jobs)
            }
            if task.state == "FAILED" || task.state == "TIMEOUT" && exitCode == 1 {
                task.reason = Self.lastError(in: task.log) ?? task.reason
            }
            return task
        }
        let exitCode = Self.exitCode(in: folder.jobs + "/report.exit")
        let merge = Self.state(try jobs.queue(of: jobs.report)[0], exitCode: exitCode)
        reportState = merge.state
        reportNote = merge.note
        plannedVideos = tasks.map(\.plannedVideos).reduce(0, +)
        finishedVideos = tasks.map(\.videos).reduce(0, +)
        failedVideos = tasks.map(\.failedVideos).reduce(0, +)
        isComplete = merge.state == "COMPLETED" && exitCode != 2 && failedVideos == 0
        let troubledTask = tasks.first { $0.reason != nil } ?? tasks.first { $0.state != "COMPLETED" }
        log = troubledTask?.log ?? folder.jobs + "/report.log"
        reason = troubledTask?.reason
        if troubledTask == nil, merge.state == "FAILED" { reason = Self.lastError(in: log) }
        next = nextStep(
            jobs, in: folder, isActive: merge.isActive || queue.values.contains(where: \.isActive))
    }

    private func nextStep(_ jobs: SlurmCluster.Submission, in folder: SweepFolder, isActive: Bool) -> String {
        let results = ShellText.quoted(folder.path)
        if isComplete { return "Read \(folder.path)/report.html, or run `i2vbench show \(results)`." }
        let stopped = tasks.filter {
            $0.state != "COMPLETED" && !JobState(state: $0.state, note: "").isActive
        }
        let cause = reason == nil ? "" : "Fix the cause. "
        if !stopped.isEmpty {
            let text = Self.unfinished(stopped.map(\.shard))
            return "\(text.prefix(1).uppercased())\(text.dropFirst()). \(cause)\(jobs.advice)"
        }
        if isActive { return "Wait for the jobs; `i2vbench show \(results)` has the results so far." }
        if reportState == "COMPLETED", reason == nil {
            return
                "Some scores are missing; \(folder.path)/report.html says why. Fix the cause. \(jobs.advice)"
        }
        return cause + jobs.advice
    }

    /// Returns a text such as `shards 2, 4 are unfinished`.
    static func unfinished(_ shards: [Int]) -> String {
        let numbers =
            shards.prefix(10).map(String.init).joined(separator: ", ") + (shards.count > 10 ? ", …" : "")
        return shards.count == 1 ? "shard \(numbers) is unfinished" : "shards \(numbers) are unfinished"
    }

    private static func exitCode(in file: String) -> Int? {
        let text = try? String(contentsOfFile: file, encoding: .utf8)
        return text.flatMap { Int($0.trimmingCharacters(in: .whitespacesAndNewlines)) }
    }

    private static func state(_ queued: JobState?, exitCode: Int?) -> JobState {
        if let queued, queued.isActive { return queued }
        guard let exitCode else { return queued ?? JobState(state: "UNKNOWN", note: "") }
        let note = "exit \(exitCode)"
        // Slurm knows better why it stopped a job, such as for its time limit.
        if let queued, !["COMPLETED", "FAILED"].contains(queued.state) {
            return JobState(state: queued.state, note: note)
        }
        // 2 means that some videos or scores are missing. 130 and 143 mean that a signal has ended the task.
        switch exitCode {
        case 0, 2: return JobState(state: "COMPLETED", note: note)
        case 130, 143: return JobState(state: "CANCELLED", note: note)
        default: return JobState(state: "FAILED", note: note)
        }
    }

    /// Returns the last error in a log, or else its last line. Logs are appended to, so that belongs to the last submission.
    private static func lastError(in log: String) -> String? {
        guard let bytes = FileManager.default.contents(atPath: log) else { return nil }
        let lines = String(decoding: bytes.suffix(1 << 16), as: UTF8.self).split(separator: "\n")
        return (lines.last { $0.lowercased().hasPrefix("error: ") }?.dropFirst(7) ?? lines.last).map(
            String.init)
    }
}

extension SlurmStatus.Task {
    /// Counts the shard's own videos of the submitted plan. Its backup may hold those of earlier plans, too.
    fileprivate mutating func count(_ backup: SweepFolder, saved: Date, of jobs: SlurmCluster.Submission)
        throws
    {
        let store = try Store(path: backup.store, access: .readOnly)
        defer { try? store.close() }
        let testSets = try store.lastExperiment()?.testSets ?? []
        let runs = try testSets.filter { $0.status != .outdated }.compactMap(\.run).map(store.run)
        // This task has not started, so a backup of other plans comes from the previous submission's task. Ignore it.
        if state == "PENDING", let hashes = jobs.planHashes, hashes != runs.map(\.planHash) { return }
        var division = ShardDivision()
        var runVideos: [RunVideo] = []
        for run in runs {
            let plan = try run.decodedPlan()
            let testSet = division.add(plan, samples: try store.samples(run: run.id))
            let part = testSet.applied(to: .shard(try Shard(position: shard, of: jobs.shards)))
            let ownVideos = part.videos(try store.videos(run: run.id))
            runVideos += ownVideos
            scores += try store.countScores(run: run.id, videos: ownVideos.map(\.id))[.finished] ?? 0
            if reason == nil, let failed = ownVideos.first(where: { $0.status == .failed }) {
                reason =
                    "\(failed.sample) (\(plan.variants[failed.variantIndex].id), seed \(failed.seed)): \(failed.reason ?? "")"
            }
        }
        plannedVideos = max(plannedVideos, runVideos.count)
        videos = runVideos.count { $0.status == .finished }
        failedVideos = runVideos.count { $0.status == .failed }
        secondsSinceBackup = max(0, Int(-saved.timeIntervalSinceNow))
    }
}
