import Checkpoints
import Files
import Foundation
import I2VBenchKit
import Tensor

/// Builds the two bash scripts that run a sweep on a Slurm cluster.
///
/// The first is a job array, in which each task computes one shard (a part of the sweep). A task works on its node's local disk
/// and backs up to the shared results folder. Shortly before its time limit it saves and requeues itself, and it can then resume
/// from the backup on any node. The second script runs afterwards, merges the shards and writes the reports.
struct SlurmScripts {
    let submit: SlurmCommand.Submit
    let name: String
    /// Full path of `i2vbench`, the same on all nodes.
    let program: String
    /// Full path of the plan, or the name of a bundled one.
    let plan: String
    /// The plan as it is now. The jobs read a copy, because the file may be edited while they wait.
    let planText: String
    let directory = FileManager.default.currentDirectoryPath
    /// Results folder, on a disk shared by all nodes.
    let folder: SweepFolder
    /// Full paths of the test sets' files, which a container has to see.
    let datasets: [String]
    /// The container image in which the jobs run the program; nil for the program as it lies on the nodes.
    let image: String?
    /// Whether the container gets the node's GPUs.
    let usesGPU: Bool

    init(_ submit: SlurmCommand.Submit, _ evaluation: SweepEvaluation, previews: [DryRunSummary]) throws {
        let sweep = evaluation.plan
        let source = submit.options.source
        self.submit = submit
        name = sweep.name
        program = try ProgramFile.path()
        plan = source.kind != .file ? source.name : URL(fileURLWithPath: source.name).standardizedFileURL.path
        planText = try PlanCopy(plan: source.originalText(), previews: previews).text
        folder = evaluation.folder
        datasets = sweep.testSets.filter(\.isSelected).compactMap(\.data)
        image = submit.container.map { URL(fileURLWithPath: $0).standardizedFileURL.path }
        usesGPU = sweep.run.compute.device != .cpu || submit.gres?.contains("gpu") == true
        if let image, !FileManager.default.fileExists(atPath: image) {
            throw RunnerError.option(
                "--container", expected: "a container image", found: "no file \(image)",
                advice: "Build one with: apptainer build i2vbench.sif oci-archive:ARCHIVE.")
        }
        // These words are written into the scripts, where a line break could end a `#SBATCH` line and start a command.
        let words =
            [name, program, plan, directory, folder.path, submit.nodeFolder, image].compactMap(\.self)
            + arrayOptions + reportOptions + submit.options.testSetOptions.folders
            + submit.options.overriding.words
        for word in words where word.contains(where: \.isNewline) {
            throw RunnerError.option(
                "slurm submit", expected: "a name without line breaks", found: word,
                advice: "Remove the line break.")
        }
    }

    var array: SlurmCluster.Script { .init(text: arrayText, options: arrayOptions.flatMap(SbatchLine.words)) }

    var report: SlurmCluster.Script {
        .init(
            text: reportText, options: reportOptions.flatMap(SbatchLine.words),
            ignoredVariables: submit.reportPartition == nil ? [] : SbatchLine.gpuVariables)
    }

    /// The script of the job array.
    ///
    /// The status of i2vbench is 2 if some samples have failed, and 130 if it has stopped on request. Until it is known, 143, the
    /// status of SIGTERM, stands in. A trapped signal ends `wait` early, so the script waits in a loop. The last `wait` gives 127
    /// if the status has been collected already. `again` says whether the warning of the time limit has arrived.
    private var arrayText: String {
        """
        #!/bin/bash
        \(header(arrayOptions))

        # Runs one shard on this node's local disk and backs it up to the results folder. A requeued task resumes from
        # the local files, or on another node from the backup.
        set -uo pipefail\(testSets)
        shard=$SLURM_ARRAY_TASK_ID
        work=\(submit.nodeFolder.map(ShellText.quoted) ?? "${SLURM_TMPDIR:-${TMPDIR:-/tmp}}")/i2vbench-$SLURM_ARRAY_JOB_ID-$shard
        record=\(ShellText.quoted(folder.jobs))/shard-$shard.exit
        backup=\(ShellText.quoted(folder.path + "/shards"))/$shard-of-\(submit.array)
        rm -f "$record"
        saved_results() { \(command()) slurm status "$backup" --saved-results; }
        # The warning of the time limit must not end this script before the program has started.
        again=no
        trap 'again=yes' USR1
        before=$(saved_results)

        \(command(binding: "\"${work%/*}\"")) sweep \(ShellText.quoted(plan)) --shard "$shard/\(submit.array)" --out "$work" \\
            --save-to "$backup" --save-every \(submit.saveEvery)\(submit.offline ? " --offline" : "") \\
            --threads "${SLURM_CPUS_PER_TASK:-$(nproc)}"\(overrides) &
        program=$!

        # i2vbench saves its work and stops after the videos in progress. Shortly before the time limit, the task requeues \
        itself.
        trap 'kill -TERM "$program" 2>/dev/null' TERM
        trap 'again=yes; kill -TERM "$program" 2>/dev/null' USR1
        status=143
        while kill -0 "$program" 2>/dev/null; do
            wait "$program"
            status=$?
        done
        wait "$program" 2>/dev/null
        ended=$?
        [ "$ended" -eq 127 ] || status=$ended

        # What custom models and metrics have printed.
        [ ! -d "$work/logs" ] || cp -r "$work/logs" "$backup/"

        if [ "$again" = yes ] && [ "$status" -eq 130 ]; then
            if [ "$(saved_results)" -gt "$before" ]; then
                # SLURM_JOB_ID of the last task is the number of the whole array.
                exec scontrol requeue "${SLURM_ARRAY_JOB_ID}_$shard"
            fi
            # The next turn would end at the same place.
            echo "error: shard $shard finished nothing within its time limit and is not requeued. Use a longer --time." >&2
            status=1
        fi
        echo "$status" >"$record"
        # Failed samples are listed in the report; the task still succeeds.
        if [ "$status" -eq 0 ] || [ "$status" -eq 2 ]; then
            rm -rf "$work"
            exit 0
        fi
        exit "$status"

        """
    }

    private var reportText: String {
        let record = ShellText.quoted("\(folder.jobs)/report.exit")
        let shards = (1...submit.array).map {
            ShellText.quoted(folder.shard($0, of: submit.array).path)
        }
        return """
            #!/bin/bash
            \(header(reportOptions))

            # Merges the shards and writes the reports. Missing or unfinished shards are named in the log.
            set -uo pipefail\(testSets)
            rm -f \(record)
            \(command()) merge \(ShellText.quoted(plan)) --out \(ShellText.quoted(folder.path))\(submit.published.withPublished ? " --with-published" : "") \\
                \(shards.joined(separator: " \\\n    ")) \\
                --threads "${SLURM_CPUS_PER_TASK:-$(nproc)}"\(overrides)
            status=$?
            echo "$status" >\(record)
            [ "$status" -eq 2 ] && exit 0
            exit "$status"

            """
    }

    /// Returns the shell words that start i2vbench, in its container if there is one.
    ///
    /// - Parameter path: one more folder for the container, in the shell's words.
    private func command(binding path: String? = nil) -> String {
        guard let image else { return ShellText.quoted(program) }
        // The weights lie in folders of their own.
        let weights = [WeightLocator.standard.cache, WeightLocator.standard.hub.folder].map(\.path)
            .filter(FileManager.default.fileExists)
        let folders = Set(
            [URL(fileURLWithPath: plan).deletingLastPathComponent().path, directory, folder.path] + datasets
                + submit.options.testSetOptions.folders + weights)
        let bound = folders.sorted().map(ShellText.quoted) + [path].compactMap(\.self)
        return
            (["apptainer run"] + (usesGPU ? ["--nv"] : []) + bound.map { "--bind \($0)" }
            + [ShellText.quoted(image)]).joined(separator: " ")
    }

    /// The arguments that make both jobs read the same copy of the plan and change it in the same way.
    private var overrides: String {
        let copy = ["--plan-copy", SlurmCluster.copy(ofPlan: planText, in: folder)]
        let words = copy + (submit.options.testSetOptions.versionOptions + submit.options.overriding).words
        return words.map { " " + ShellText.quoted($0) }.joined()
    }

    /// A line that tells the jobs the folders of custom test sets, after a line break; empty if there are none.
    private var testSets: String {
        let folders = submit.options.testSetOptions.folders
        return folders.isEmpty
            ? "" : "\nexport I2VBENCH_SUITES=" + ShellText.quoted(folders.joined(separator: ":"))
    }

    private func header(_ options: [String]) -> String {
        options.map { "#SBATCH \($0)" }.joined(separator: "\n")
    }

    /// Returns the options of both jobs. Merging reads the features of all shards, so it needs a task's memory too.
    private func commonOptions(suffix: String, log: String) -> [String] {
        let logFile = folder.jobs.replacing("%", with: "%%") + "/\(log).log"
        return SbatchLine.options([
            "job-name": "i2vbench-\(name)\(suffix)", "chdir": directory, "output": logFile,
            "open-mode": "append",
            "account": submit.account, "time": submit.time,
            "cpus-per-task": submit.cpusPerTask.map(String.init),
            "mem": submit.mem,
        ]) + ["--requeue"]
    }

    /// The options of the job array. Its signal warns a task two minutes before its time limit.
    private var arrayOptions: [String] {
        let arrayOptions = SbatchLine.options([
            "array": "1-\(submit.array)", "signal": "B:USR1@120", "partition": submit.partition,
            "gres": submit.gres,
        ])
        return commonOptions(suffix: "", log: "shard-%a") + arrayOptions + submit.sbatch
    }

    /// The options of the job that merges. With a partition of its own, it drops the array's requests for GPUs.
    private var reportOptions: [String] {
        var options = commonOptions(suffix: "-report", log: "report")
        if let partition = submit.reportPartition {
            // A partition without GPUs would reject requests for them.
            options += submit.sbatch.filter { !SbatchLine.asksForGPUs($0) }
            options += SbatchLine.options(["partition": partition])
        } else {
            options += SbatchLine.options(["partition": submit.partition]) + submit.sbatch
        }
        return options + submit.reportSbatch
    }
}

/// The text after `#SBATCH`. sbatch removes a backslash and takes the next character as it is, also between quotes.
private enum SbatchLine {
    static let gpuVariables: [String] = [
        "SBATCH_GRES", "SBATCH_GPU", "SBATCH_CPUS_PER_GPU", "SBATCH_MEM_PER_GPU",
    ]

    /// One line for each option that has a value.
    static func options(_ values: KeyValuePairs<String, String?>) -> [String] {
        values.compactMap { name, value in
            guard let value else { return nil }
            let escaped = value.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"")
            let isPlain = escaped == value && !value.contains { $0.isWhitespace || $0 == "#" || $0 == "'" }
            return "--\(name)=" + (isPlain ? value : "\"\(escaped)\"")
        }
    }

    static func asksForGPUs(_ line: String) -> Bool {
        line.prefixMatch(of: #/-G|--gpu|--gres[= ].*gpu|--[a-z]+-per-gpu/#) != nil
    }

    /// Splits a line into arguments for the `sbatch` command.
    static func words(_ line: String) -> [String] {
        var words = [""]
        var openQuote: Character?
        var rest = line[...]
        while let character = rest.popFirst(), character != "#" || openQuote != nil {
            if character == "\\", let escaped = rest.popFirst() {
                words[words.count - 1].append(escaped)
            } else if character == openQuote {
                openQuote = nil
            } else if openQuote == nil, character == "\"" || character == "'" {
                openQuote = character
            } else if openQuote == nil, character.isWhitespace {
                words.append("")
            } else {
                words[words.count - 1].append(character)
            }
        }
        return words.filter { !$0.isEmpty }
    }
}
