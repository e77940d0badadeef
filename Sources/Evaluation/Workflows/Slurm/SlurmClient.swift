import Files
import Foundation
import Harness

/// Calls Slurm's commands. An answer that cannot be understood is an error, because jobs may be running all the same.
struct SlurmClient {
    /// The name of the cluster, or nil for the default one.
    var cluster: String?

    struct Job {
        let number: String
        let cluster: String?
    }

    private struct Answer {
        let status: Int32
        let output: String
        let errors: String

        var lines: [String] {
            output.split(whereSeparator: \.isNewline).map { $0.trimmingCharacters(in: .whitespaces) }
                .filter { !$0.isEmpty }
        }

        var message: String {
            let text = (errors.isEmpty ? output : errors).trimmingCharacters(in: .whitespacesAndNewlines)
            return text.isEmpty ? "exit code \(status) without a message" : text
        }
    }

    /// The error when `sbatch` has not returned a job number.
    struct SubmitFailure: Error {
        let message: String
        /// Whether the controller may have taken the job nevertheless.
        let isUncertain: Bool
    }

    private var clusterOptions: [String] { cluster.map { ["--clusters=\($0)"] } ?? [] }

    /// Submits a script to start after `jobs` have ended.
    ///
    /// - Throws: `SubmitFailure`, or `RunnerError.slurm` on a machine without Slurm.
    func submit(_ script: SlurmCluster.Script, at path: String, after jobs: [String]) throws -> Job {
        let wait = jobs.isEmpty ? [] : ["--dependency=afterany:" + jobs.joined(separator: ":")]
        let answer = try run(
            ["sbatch", "--parsable"] + script.options + clusterOptions + wait + [path],
            withoutVariables: script.ignoredVariables)
        // `123` or `123;cluster`. Some sites print notices around it.
        let numbers = answer.lines.compactMap { $0.wholeMatch(of: #/([0-9]+)(?:;(\S+))?/#) }
        guard answer.status == 0, numbers.count == 1 else {
            throw SubmitFailure(
                message: answer.message,
                isUncertain: answer.status == 0 || answer.errors.contains("timed out"))
        }
        return Job(number: String(numbers[0].1), cluster: numbers[0].2.map(String.init))
    }

    /// The states of a job by task number, or under 0 if it is no array. Slurm forgets a job some minutes after its end.
    func queue(of job: String) throws -> [Int: SlurmCluster.JobState] {
        let options = ["--noheader", "--array", "--states=all", "--jobs=\(job)", "--format=%F|%K|%T|%r"]
        // Filters in the user's profile, such as SQUEUE_PARTITION, would hide the job.
        let answer = try run(
            ["squeue"] + options + clusterOptions, withoutVariables: ["SQUEUE_", "SLURM_CLUSTERS"])
        if answer.errors.contains("Invalid job id") { return [:] }
        let lines = answer.lines.filter { !$0.hasPrefix("CLUSTER:") }
        let rows = lines.map { line in
            line.split(separator: "|", maxSplits: 3, omittingEmptySubsequences: false)
                .map { $0.trimmingCharacters(in: .whitespaces) }
        }.filter { $0.count == 4 }
        let isEmptyQueue = lines.isEmpty && !answer.errors.contains("error")
        guard answer.status == 0, !rows.isEmpty || isEmptyQueue else {
            throw RunnerError.slurm(
                command: "squeue", found: "the state of job \(job) is not known (\(answer.message))",
                advice: "It may still be running, so nothing was changed. Try again when `squeue` answers.")
        }
        var states: [Int: SlurmCluster.JobState] = [:]
        for fields in rows where fields[0] == job {
            states[Int(fields[1]) ?? 0] = .init(state: fields[2], note: fields[3] == "None" ? "" : fields[3])
        }
        return states
    }

    func cancelCommand(_ jobs: [String]) -> [String] { ["scancel"] + clusterOptions + jobs }

    /// Cancels a job, and returns whether Slurm has confirmed that.
    func cancel(_ job: String) -> Bool {
        guard let answer = try? run(cancelCommand([job]), withoutVariables: ["SCANCEL_"]) else {
            return false
        }
        return answer.status == 0 && !answer.errors.contains("error")
    }

    /// The most tasks that an array from 1 may have: indices stay below MaxArraySize. Nil where the cluster does not say.
    var largestArray: Int? {
        guard let answer = try? run(["scontrol", "show", "config"]), answer.status == 0 else { return nil }
        let line = answer.lines.first { $0.hasPrefix("MaxArraySize") }
        return line?.split(separator: "=").last.flatMap { Int($0.filter { $0 != " " }) }.map { $0 - 1 }
    }

    /// Runs a command that the PATH has, to its end.
    ///
    /// - Parameter prefixes: how the names of environment variables begin that the command must not see.
    private func run(_ command: [String], withoutVariables prefixes: [String] = []) throws -> Answer {
        let process = Process()
        process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        process.arguments = command
        process.environment = ProcessInfo.processInfo.environment.filter { variable in
            !prefixes.contains { variable.key.hasPrefix($0) }
        }
        let output = Pipe()
        let errors = Pipe()
        process.standardOutput = output
        process.standardError = errors
        do {
            try process.run()
        } catch {
            throw RunnerError.slurm(
                command: command[0], found: "could not be started (\(error.systemReason))",
                advice: "Run this on a machine with the Slurm commands.")
        }
        // The errors of these commands are shorter than what a pipe holds.
        let texts = [output, errors].map {
            String(decoding: $0.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        }
        process.waitUntilExit()
        if process.terminationStatus == 127 {
            throw RunnerError.slurm(
                command: command[0], found: "command not found",
                advice: "Run this on a machine with the Slurm commands, or use `--dry-run`.")
        }
        return Answer(status: process.terminationStatus, output: texts[0], errors: texts[1])
    }
}
