import ArgumentParser
import Checkpoints
import Files
import Foundation
import I2VBenchKit
import Store
import Tensor

/// `i2vbench slurm`: submits a sweep as Slurm jobs, or shows their progress.
struct SlurmCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "slurm", abstract: "Submit a plan to Slurm, or show its progress.",
        subcommands: [Submit.self, Status.self])

    static let examples = Submit.examples
}

extension SlurmCommand {
    struct Submit: ShortHelpCommand {
        static let configuration = CommandConfiguration(
            abstract: "Submit a job array (one shard per task) and a merge job.",
            discussion: """
                Each task works on the local disk of its node and backs up to the results folder, which all \
                nodes must share. A requeued task resumes from the backup on any node; with --time, a task \
                requeues itself before the limit, unless it has finished nothing. The merge job writes the same report as `i2vbench sweep` \
                on one machine.

                The plan is checked before anything is submitted. Options such as --limit replace its values, as in \
                `i2vbench sweep`. The jobs run the plan as it is now. Submitting it again, also after a change or \
                with another --array, generates only the videos that the results folder lacks.
                """)

        static let commonOptions = [
            "--array", "--dry-run", "--time", "--partition", "--account", "--gres", "--cpus-per-task",
            "--mem", "--sbatch", "--container", "--out", "--device",
        ]

        static let examples = """
            echo '{ test_sets: [{ test_set: demo, limit: 2 }], metrics: [clipsim] }' > plan.yaml
            i2vbench slurm submit plan.yaml --array 2 --dry-run
            i2vbench slurm submit plan.yaml --array 2 --cpus-per-task 8 --time 4:00:00 --dry-run
            """

        @OptionGroup var options: SweepOptions

        @Option(help: "Number of tasks; the plan is split into as many shards.")
        var array: Int

        @Option(help: "Partition (default: the cluster's default).")
        var partition: String?

        @Option(
            help: .value("name", "Partition of the report job, which needs no GPU (default: --partition)."))
        var reportPartition: String?

        @Option(help: .value("list", "Generic resources per task, as in sbatch --gres."))
        var gres: String?

        @Option(help: "Account.")
        var account: String?

        @Option(help: .value("time", "Time limit per task, such as 4:00:00."))
        var time: String?

        @Option(help: .value("n", "CPU cores of each task and of the report job."))
        var cpusPerTask: Int?

        @Option(help: .value("size", "Memory of each task and of the report job, such as 16G."))
        var mem: String?

        @Option(
            help: .value(
                "option",
                "Additional sbatch option for both jobs, such as --sbatch=--qos=low; can be repeated.")
        )
        var sbatch: [String] = []

        @Option(help: .value("option", "The same for the report job alone."))
        var reportSbatch: [String] = []

        @Option(help: .value("folder", "Local folder on the nodes (default: SLURM_TMPDIR, TMPDIR or /tmp)."))
        var nodeFolder: String?

        @Option(
            help: .value("file", "Container image to run with Apptainer instead of the installed program."))
        var container: String?

        @Option(help: .value("minutes", "Minutes between backups of a task."))
        var saveEvery = 10.0

        @OptionGroup var published: PublishedOption
        @OptionGroup var edits: KeepOption

        @Flag(help: "Download nothing in the jobs; metrics without their weights are skipped.")
        var offline = false

        @Flag(help: "Print both job scripts without submitting them.")
        var dryRun = false

        @OptionGroup(title: "Messages") var messages: OutputOptions

        func validate() throws {
            for (name, given) in [("--sbatch", sbatch), ("--report-sbatch", reportSbatch)] {
                guard let malformed = given.first(where: { !$0.hasPrefix("-") }) else { continue }
                throw ValidationError("\(name) expects an option such as --qos=low, found “\(malformed)”.")
            }
        }

        func run() throws {
            var sweep = try options.evaluation()
            sweep.isOffline = offline
            sweep.context.keepsVideos = edits.keepVideos
            let previews = try check(sweep)
            let scripts = try SlurmScripts(self, sweep, previews: previews)
            let device = sweep.plan.run.compute.device
            if device != .cpu, gres == nil, !sbatch.contains(where: { $0.contains("gpu") }) {
                messages.note(.routine("the tasks use \(device.name) but reserve no GPU; add --gres gpu:1"))
            }
            try SlurmCluster.check(tasks: array)
            if dryRun {
                return print(
                    "# array.sh\n\(scripts.array.text)\n# report.sh\n\(scripts.report.text)", terminator: "")
            }
            try sweep.makeFolder()
            if edits.keepVideos { try sweep.driver().recordHarmlessEdits() }
            try sweep.driver().downloadCheckInputs(
                of: previews.map(\.plan), observer: ConsoleObserver(messages))
            // This command is shown later as the way to submit again. It drops `--keep-videos`, which would also accept later
            // edits of a custom model.
            let command = ShellWords(
                ["i2vbench"] + CommandLine.arguments.dropFirst().filter { $0 != "--keep-videos" })
            let request = SlurmCluster.Request(
                arrayScript: scripts.array, reportScript: scripts.report, tasks: array, plan: scripts.plan,
                planText: scripts.planText, previews: previews, command: command.text)
            let submission = try SlurmCluster.submit(request, for: scripts.folder)
            if let earlier = submission.waitsFor, !earlier.isEmpty {
                messages.note(
                    .routine(
                        "the tasks start after the earlier jobs of this folder; `\(submission.cancelCommand(earlier))` ends those, "
                            + "and their finished videos are kept"))
            }
            let missing = previews.map(\.estimate.missingVideos).reduce(0, +)
            try messages.show(
                submission,
                """
                array \(submission.array): \(CountText.text(submission.shards, "task"))
                report \(submission.report): starts after the array
                videos: \(previews.map(\.estimate.videos).reduce(0, +)), \(missing) still to do
                logs: \(scripts.folder.jobs)
                `i2vbench slurm status \(ShellText.quoted(options.plan))\(options.out.map { " --out " + ShellText.quoted($0) } ?? "")` \
                shows the progress
                """)
        }

        /// Reports what would be skipped or fail. Nodes of a cluster seldom have internet access, so missing weights have to be
        /// downloaded before.
        private func check(_ sweep: SweepEvaluation) throws -> [DryRunSummary] {
            try sweep.plan.run.checkSharding()
            let previews = try sweep.driver().preview()
            for warning in previews.flatMap({ DryRunText($0).problems }).uniqued() {
                messages.note(.warning(warning))
            }
            let needed = NeededWeights(joining: previews.map(\.downloads))
            let canRun = needed.isEmpty || offline && !previews.contains(where: \.hasStandInGenerator)
            guard !canRun else { return previews }
            throw RunnerError.slurm(
                command: "slurm submit", found: "some weights that the plan needs are not on this machine",
                advice:
                    "Download them first: \(needed.command). The cache (HF_HOME, I2VBENCH_CACHE) must be on "
                    + "a disk that the nodes share.")
        }
    }

    struct Status: ShortHelpCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show the progress of a submitted plan.",
            discussion: """
                Shows planned, finished and failed videos as of each task's last backup, the first reason of a \
                failure, its log, and what to do next.

                Exit codes: 0 the reports are complete, 2 not yet, or videos or scores have failed.
                """)

        static let commonOptions = ["--out", "--json"]

        static let examples = """
            i2vbench slurm status plan.yaml
            i2vbench slurm status plan.yaml --json
            """

        @OptionGroup var options: SweepOptions
        @OptionGroup(title: "Messages") var messages: OutputOptions

        /// Prints the number of results in a task's backup. The job script uses it, and names the backup in place of the plan.
        @Flag(help: .private)
        var savedResults = false

        func run() throws {
            if savedResults { return print(try SlurmCluster.savedResults(in: SweepFolder(options.plan))) }
            // The plan may have been edited since, and is only read to find its folder.
            let named = options.out ?? (PathKind(at: options.plan + "/slurm") == .folder ? options.plan : nil)
            let folder =
                try named.map(SweepFolder.init) ?? options.evaluation(allowsMissingDatasets: true).folder
            let status = try SlurmStatus(of: folder)
            try messages.show(status, Self.text(of: status))
            if !status.isComplete { throw ExitStatus.partial.exit }
        }

        private static func text(of status: SlurmStatus) -> String {
            var table = ConsoleTable(
                ["job", "state"], numbers: ["planned", "finished", "failed", "scores"], ["saved", "note"])
            table.rows = status.tasks.map { task in
                let counts = [task.plannedVideos, task.videos, task.failedVideos, task.scores].map(
                    String.init)
                let age = task.secondsSinceBackup.map { AgeText.text(seconds: Double($0)) + " ago" }
                return ["\(status.array)_\(task.shard)", task.state] + counts + [age ?? "not yet", task.note]
            }
            table.rows.append([status.report, status.reportState, "", "", "", "", "", status.reportNote])
            let lines = [
                "videos: \(status.plannedVideos) planned, \(status.finishedVideos) finished, \(status.failedVideos) failed",
                status.reason.map { "first reason: \($0)" }, "log: \(status.log)", "next: \(status.next)",
            ]
            return ([table.text, ""] + lines.compactMap { $0?.withoutControlCharacters }).joined(
                separator: "\n")
        }
    }
}
