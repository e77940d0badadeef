import Files
import Foundation
import Harness
import Hashing
import Store

/// Submits a sweep to Slurm as two jobs: an array with a task for each shard, and a report job that merges the shards
/// afterwards.
package enum SlurmCluster {
    /// The record of the submitted jobs, which is saved as `slurm/jobs.json` in the results folder.
    package struct Submission: Sendable, Hashable, Codable {
        /// The number of the job array.
        package var array: String
        /// The number of the report job. It is empty if Slurm took the array, but not the report job.
        package var report: String
        package var shards: Int
        var plan: String
        /// The command that submits the plan again. Records of earlier versions lack this and the following properties.
        var command: String?
        var planHashes: [String]?
        /// The number of videos of each shard, and how many of them the results folder had already.
        package var plannedVideos: [Int]?
        package var finishedVideos: [Int]?
        /// Jobs of earlier submissions that the array waits for.
        package var waitsFor: [String]?
        /// The cluster that `sbatch` named; nil for the default one.
        var cluster: String?

        var client: SlurmClient { SlurmClient(cluster: cluster) }

        package func cancelCommand(_ jobs: [String]) -> String {
            client.cancelCommand(jobs).joined(separator: " ")
        }

        func queue(of job: String) throws -> [Int: JobState] { job.isEmpty ? [:] : try client.queue(of: job) }

        func folders(in folder: SweepFolder) -> [SweepFolder] {
            (1...max(1, shards)).map { folder.shard($0, of: shards) }
        }

        var advice: String {
            "Submit the plan again\(command.map { " with `\($0)`" } ?? ""); only missing videos are generated."
        }
    }

    package struct Script {
        package var text: String
        /// The options of its `#SBATCH` lines. They are repeated on the command line, because variables such as
        /// SBATCH_PARTITION override those lines.
        var options: [String]
        /// Prefixes of the environment variables that do not apply to this job.
        var ignoredVariables: [String]

        package init(text: String, options: [String], ignoredVariables: [String] = []) {
            self.text = text
            self.options = options
            self.ignoredVariables = ignoredVariables
        }
    }

    /// The scripts and the plan to submit.
    package struct Request {
        package var arrayScript: Script
        package var reportScript: Script
        package var tasks: Int
        package var plan: String
        package var planText: String
        /// The dry run of each test set.
        package var previews: [DryRunSummary]
        /// The command line that submits it again.
        package var command: String?

        package init(
            arrayScript: Script, reportScript: Script, tasks: Int, plan: String, planText: String,
            previews: [DryRunSummary], command: String?
        ) {
            self.arrayScript = arrayScript
            self.reportScript = reportScript
            self.tasks = tasks
            self.plan = plan
            self.planText = planText
            self.previews = previews
            self.command = command
        }
    }

    /// Returns the path of the copy of the plan that the jobs read. It is named by its hash, so a later submission does not
    /// replace it.
    package static func copy(ofPlan text: String, in folder: SweepFolder) -> String {
        "\(folder.jobs)/plan-\(SHA256.hex(of: text.utf8).prefix(12)).yaml"
    }

    /// Throws `RunnerError.option` if an array of the cluster may not have this many tasks.
    package static func check(tasks: Int) throws {
        if let largest = SlurmClient().largestArray, tasks > largest {
            throw RunnerError.option(
                "--array", expected: "at most \(largest) tasks (this cluster's MaxArraySize)",
                found: "\(tasks)", advice: "Use --array \(largest); each task then works on more videos.")
        }
    }

    /// Writes the scripts of a plan's jobs and submits them; the second waits for the first.
    ///
    /// Jobs of an earlier submission may still be running or saving their work. The new ones wait for them, so that they find
    /// that work and do not repeat it.
    package static func submit(_ request: Request, for folder: SweepFolder) throws -> Submission {
        try RunnerError.makeFolder(folder.jobs)
        let previous = try recordedSubmission(in: folder)
        let activeEarlierJobs = try previous.map(activeJobs) ?? []
        let arrayScript = "\(folder.jobs)/array.sh"
        let reportScript = "\(folder.jobs)/report.sh"
        for script in [arrayScript, reportScript] { try requireOwn(script) }
        try write(request.planText, copy(ofPlan: request.planText, in: folder))
        try write(request.arrayScript.text, arrayScript)
        try write(request.reportScript.text, reportScript)
        try removeExitFiles(in: folder)

        var submission = Submission(array: "", report: "", shards: request.tasks, plan: request.plan)
        submission.command = request.command
        submission.planHashes = try request.previews.map { try $0.plan.hash }
        submission.waitsFor = activeEarlierJobs
        try countVideos(of: request.previews, in: &submission)
        do {
            let array = try SlurmClient().submit(
                request.arrayScript, at: arrayScript, after: activeEarlierJobs)
            submission.array = array.number
            submission.cluster = array.cluster
        } catch let failure as SlurmClient.SubmitFailure {
            throw error(
                failure, job: "job array",
                ifRejected: "Nothing was submitted. `--dry-run` prints the scripts.")
        }
        // Only the answer of `sbatch` tells which cluster has taken the array, so this cannot be checked beforehand.
        if let previous, !activeEarlierJobs.isEmpty, previous.cluster != submission.cluster {
            let isCancelled = submission.client.cancel(submission.array)
            throw RunnerError.slurm(
                command: "sbatch", found: "the tasks cannot wait for this folder's jobs on another cluster",
                advice: fate(ofArray: submission, isCancelled: isCancelled)
                    + " Submit to the same cluster, or end those jobs with `\(previous.cancelCommand(activeEarlierJobs))`."
            )
        }
        do {
            submission.report = try submission.client
                .submit(request.reportScript, at: reportScript, after: [submission.array]).number
        } catch let failure as SlurmClient.SubmitFailure {
            // Without a report job, nothing would merge the shards, so cancel the array. If that fails, record it, so that the
            // next submission waits for it.
            let isCancelled = submission.client.cancel(submission.array)
            if !isCancelled { try save(submission, in: folder) }
            throw error(
                failure, job: "report job", consequence: fate(ofArray: submission, isCancelled: isCancelled),
                ifRejected:
                    "The report job needs no GPU: name a partition for it with --report-partition, or give it "
                    + "what the partition demands, such as --report-sbatch=--gres=gpu:1.")
        }
        try save(submission, in: folder)
        return submission
    }

    /// Removes the files, such as `shard-3.exit`, that say how earlier jobs have ended. They would be taken for the new jobs'.
    private static func removeExitFiles(in folder: SweepFolder) throws {
        for name in try FileManager.default.contentsOfDirectory(atPath: folder.jobs)
        where name.wholeMatch(of: #/(report|shard-\d+)\.exit/#) != nil {
            try FileManager.default.removeItem(atPath: "\(folder.jobs)/\(name)")
        }
    }

    private static func fate(ofArray submission: Submission, isCancelled: Bool) -> String {
        isCancelled
            ? "Array \(submission.array) was cancelled."
            : "Array \(submission.array) could not be cancelled; `\(submission.cancelCommand([submission.array]))` ends it."
    }

    private static func error(
        _ failure: SlurmClient.SubmitFailure, job: String, consequence: String? = nil,
        ifRejected advice: String
    ) -> RunnerError {
        let ifUncertain =
            "The \(job) may be queued all the same: check `squeue --me`, and cancel it before you submit again."
        return .slurm(
            command: "sbatch",
            found:
                "the \(job) \(failure.isUncertain ? "got no job number" : "was rejected") (\(failure.message))",
            advice: [consequence, failure.isUncertain ? ifUncertain : advice].compactMap(\.self).joined(
                separator: " "))
    }

    private static func save(_ submission: Submission, in folder: SweepFolder) throws {
        try write(try CanonicalJSON.text(submission) + "\n", record(of: folder))
    }

    private static func countVideos(of previews: [DryRunSummary], in submission: inout Submission) throws {
        var division = ShardDivision()
        var planned = Array(repeating: 0, count: submission.shards)
        var finished = planned
        for preview in previews {
            let testSet = division.add(preview.plan, samples: preview.samples)
            for index in planned.indices {
                let part = testSet.applied(to: .shard(try Shard(position: index + 1, of: submission.shards)))
                planned[index] += part.videos(testSet.videos).count
                finished[index] += part.videos(preview.finishedVideos).count
            }
        }
        submission.plannedVideos = planned
        submission.finishedVideos = finished
    }

    private static func activeJobs(of submission: Submission) throws -> [String] {
        try ((submission.waitsFor ?? []) + [submission.array, submission.report]).filter { job in
            try submission.queue(of: job).values.contains(where: \.isActive)
        }
    }

    /// Slurm's state of a job or task, and the reason for it.
    struct JobState {
        var state: String
        var note: String

        var isActive: Bool {
            ![
                "COMPLETED", "FAILED", "CANCELLED", "TIMEOUT", "NODE_FAIL", "OUT_OF_MEMORY", "PREEMPTED",
                "BOOT_FAIL",
                "DEADLINE", "UNKNOWN",
            ].contains(state)
        }
    }

    /// The videos, scores and features in a task's backup. The number grows as long as requeueing the task is of use.
    package static func savedResults(in backup: SweepFolder) throws -> Int {
        guard backup.lastSaved != nil else { return 0 }
        let store = try Store(path: backup.store, access: .readOnly)
        defer { try? store.close() }
        let progress = try store.progress()
        return try progress.videos + progress.scores + store.featureTotals().count
    }

    /// The jobs submitted for a results folder.
    static func submission(in folder: SweepFolder) throws -> Submission {
        guard let submission = try recordedSubmission(in: folder) else {
            throw RunnerError.slurm(
                command: record(of: folder), found: "no submitted jobs",
                advice: "Submit the plan with `i2vbench slurm submit`, or name its folder with --out.")
        }
        return submission
    }

    /// Returns nil only if there is no record. An unreadable record is an error, because its jobs may be running.
    private static func recordedSubmission(in folder: SweepFolder) throws -> Submission? {
        let path = record(of: folder)
        var status = stat()
        if lstat(path, &status) != 0, errno == ENOENT { return nil }
        do {
            return try CanonicalJSON.value(Submission.self, String(contentsOfFile: path, encoding: .utf8))
        } catch {
            throw RunnerError.slurm(
                command: path, found: "an unreadable job record (\(error.readableDescription))",
                advice:
                    "Its jobs may still be running. When `squeue --me` shows none of them, delete this file "
                    + "and submit the plan again.")
        }
    }

    static func submissionDate(in folder: SweepFolder) -> Date? {
        SweepFolder.modificationDate(of: record(of: folder))
    }

    private static func record(of folder: SweepFolder) -> String { folder.jobs + "/jobs.json" }

    /// Throws if a script exists that i2vbench has not written. Ours are recognised by the name of their job.
    private static func requireOwn(_ script: String) throws {
        guard let text = FileManager.default.contents(atPath: script) else { return }
        guard !String(decoding: text, as: UTF8.self).contains(#/(?m)^#SBATCH --job-name=["']?i2vbench-/#)
        else { return }
        throw RunnerError.option(
            "--out", expected: "a folder without scripts of your own in slurm/", found: script,
            advice: "Move it, or choose another folder.")
    }

    private static func write(_ text: String, _ path: String) throws {
        do {
            try PartialFile.write(Data(text.utf8), to: path)
        } catch let failure as PartialFile.Failure {
            throw RunnerError.unwritable(path: path, found: failure.reason)
        }
    }
}
