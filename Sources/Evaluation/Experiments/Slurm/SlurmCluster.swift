import Files
import Foundation
import Harness
import Hashing
import Store

package enum SlurmCluster {
    package struct Submission: Sendable, Hashable, Codable {
        package var array: String
        package var report: String
        package var shards: Int
        var plan: String
        /// This and the following are missing in the records of earlier versions.
        var command: String?
        var planHashes: [String]?
        /// For each shard, its videos, and how many of them the results folder had already.
        package var plannedVideos: [Int]?
        package var finishedVideos: [Int]?
        /// Jobs of earlier submissions that the array waits for.
        package var waitsFor: [String]?

        func folders(in folder: SweepFolder) -> [SweepFolder] {
            (1...max(1, shards)).map { folder.shard($0, of: shards) }
        }

        var advice: String {
            "Submit the plan again\(command.map { " with `\($0)`" } ?? ""); only missing videos are generated."
        }
    }

    /// What is submitted.
    package struct Request {
        package var arrayScript: String
        package var reportScript: String
        package var tasks: Int
        package var plan: String
        package var planText: String
        /// One for each suite.
        package var previews: [PlanPreview]
        /// The command line that submits it again.
        package var command: String

        package init(
            arrayScript: String, reportScript: String, tasks: Int, plan: String, planText: String,
            previews: [PlanPreview], command: String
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

    /// Where the jobs find the plan. Its text decides the name, so a later submission does not replace the copy.
    package static func copy(ofPlan text: String, in folder: SweepFolder) -> String {
        "\(folder.jobs)/plan-\(SHA256.hex(of: text.utf8).prefix(12)).yaml"
    }

    /// - Throws: `RunnerError.option` for more tasks than an array of the cluster may have.
    package static func check(tasks: Int) throws {
        if let largest = largestArray, tasks > largest {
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
        let earlier = try (try? submission(in: folder)).map(activeJobs) ?? []
        let arrayScript = "\(folder.jobs)/array.sh"
        let reportScript = "\(folder.jobs)/report.sh"
        try write(request.planText, copy(ofPlan: request.planText, in: folder))
        try write(request.arrayScript, arrayScript)
        try write(request.reportScript, reportScript)
        // How the jobs of an earlier submission ended says nothing of these.
        for name in try FileManager.default.contentsOfDirectory(atPath: folder.jobs)
        where name.wholeMatch(of: #/(report|shard-\d+)\.exit/#) != nil {
            try FileManager.default.removeItem(atPath: "\(folder.jobs)/\(name)")
        }
        let wait = earlier.isEmpty ? [] : ["--dependency=afterany:" + earlier.joined(separator: ":")]
        let array = try number(of: ["sbatch", "--parsable"] + wait + [arrayScript])
        let report: String
        do {
            report = try number(of: ["sbatch", "--parsable", "--dependency=afterany:\(array)", reportScript])
        } catch {
            // Tasks whose results nobody would join are not left in the queue.
            _ = try? run(["scancel", array])
            throw error
        }
        var submission = Submission(array: array, report: report, shards: request.tasks, plan: request.plan)
        submission.command = request.command
        submission.planHashes = try request.previews.map { try $0.plan.hash }
        submission.waitsFor = earlier
        try countVideos(of: request.previews, in: &submission)
        try write(try CanonicalJSON.text(submission) + "\n", record(of: folder))
        return submission
    }

    private static func countVideos(of previews: [PlanPreview], in submission: inout Submission) throws {
        var division = ShardDivision()
        var planned = Array(repeating: 0, count: submission.shards)
        var finished = planned
        for preview in previews {
            let suite = division.add(preview.plan, samples: preview.samples)
            for index in planned.indices {
                let part = suite.applied(to: .shard(try Shard(position: index + 1, of: submission.shards)))
                planned[index] += part.units(suite.videos).count
                finished[index] += part.units(preview.finishedVideos).count
            }
        }
        submission.plannedVideos = planned
        submission.finishedVideos = finished
    }

    private static func activeJobs(of submission: Submission) throws -> [String] {
        try ((submission.waitsFor ?? []) + [submission.array, submission.report]).filter { job in
            try queue(of: job).values.contains(where: \.isActive)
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

    /// The states of a job by task number, or under 0 if it is no array. Slurm forgets a job some minutes after its end.
    static func queue(of job: String) throws -> [Int: JobState] {
        let answer = try run([
            "squeue", "--noheader", "--array", "--states=all", "--jobs=\(job)", "--format=%F|%K|%T|%r",
        ])
        guard answer.status == 0 else { return [:] }
        var found: [Int: JobState] = [:]
        for line in answer.output.split(separator: "\n") {
            let fields = line.split(separator: "|", omittingEmptySubsequences: false).map {
                $0.trimmingCharacters(in: .whitespaces)
            }
            guard fields.count == 4, fields[0] == job else { continue }
            found[Int(fields[1]) ?? 0] = JobState(
                state: fields[2], note: fields[3] == "None" ? "" : fields[3])
        }
        return found
    }

    /// The most tasks that an array from 1 may have: indices stay below MaxArraySize. Nil where the cluster does not
    /// say.
    private static var largestArray: Int? {
        guard let (status, output, _) = try? run(["scontrol", "show", "config"]), status == 0 else {
            return nil
        }
        let line = output.split(separator: "\n").first { $0.hasPrefix("MaxArraySize") }
        return line?.split(separator: "=").last.flatMap { Int($0.filter { $0 != " " }) }.map { $0 - 1 }
    }

    /// The jobs submitted for a results folder.
    static func submission(in folder: SweepFolder) throws -> Submission {
        let path = record(of: folder)
        guard let text = try? String(contentsOfFile: path, encoding: .utf8) else {
            throw RunnerError.slurm(
                command: path, found: "no submitted jobs",
                advice: "Submit the plan with `i2vbench slurm submit`, or name its folder with --out.")
        }
        do {
            return try CanonicalJSON.value(Submission.self, text)
        } catch {
            throw RunnerError.slurm(
                command: path, found: "an unreadable job record (\(error.readableDescription))",
                advice: "Submit the plan again.")
        }
    }

    static func submissionDate(in folder: SweepFolder) -> Date? {
        SweepFolder.modificationDate(of: record(of: folder))
    }

    private static func record(of folder: SweepFolder) -> String { folder.jobs + "/jobs.json" }

    private static func write(_ text: String, _ path: String) throws {
        do {
            try PartialFile.write(Data(text.utf8), to: path)
        } catch let failure as PartialFile.Failure {
            throw RunnerError.unwritable(path: path, found: failure.reason)
        }
    }

    /// `123` or `123;cluster`.
    private static func number(of command: [String]) throws -> String {
        let (status, output, errors) = try run(command)
        let number = output.prefix(while: \.isNumber)
        guard status == 0, !number.isEmpty else {
            throw RunnerError.slurm(
                command: command[0],
                found: (errors.isEmpty ? output : errors).trimmingCharacters(in: .whitespacesAndNewlines),
                advice: "Nothing was submitted. `--dry-run` prints the scripts.")
        }
        return String(number)
    }

    /// Runs a command that the PATH has, to its end.
    private static func run(_ command: [String]) throws -> (
        status: Int32, output: String, errors: String
    ) {
        let process = Process()
        process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        process.arguments = command
        let (output, errors) = (Pipe(), Pipe())
        (process.standardOutput, process.standardError) = (output, errors)
        do {
            try process.run()
        } catch {
            throw RunnerError.slurm(
                command: command[0], found: "could not be started (\(error.systemReason))",
                advice: "Run this on a machine with the Slurm commands.")
        }
        // What these commands print is shorter than what a pipe holds.
        let texts = [output, errors].map {
            String(decoding: $0.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        }
        process.waitUntilExit()
        if process.terminationStatus == 127 {
            throw RunnerError.slurm(
                command: command[0], found: "command not found",
                advice: "Run this on a machine with the Slurm commands, or use `--dry-run`.")
        }
        return (process.terminationStatus, texts[0], texts[1])
    }
}
