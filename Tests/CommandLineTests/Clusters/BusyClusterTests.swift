import Foundation
import TestSupport
import Testing

/// Scripts stand for the commands of a cluster that is busy or has rules of its own.
@Suite("Slurm on a busy cluster", .serialized, .slow)
struct BusyClusterTests {
    private let fixture: SweepFixture
    private static let timeOut = "echo 'error: Socket timed out on send/recv operation' >&2; exit 1"

    init() throws {
        fixture = try SweepFixture()
        try install("scontrol", "exit 1")
        try install("scancel", "")
        try install("sbatch", "echo '2 nodes are down'; echo '7;other'")
        try install(
            "squeue", #"echo 'CLUSTER: other'; [ -n "$SQUEUE_PARTITION" ] || echo '7|1|RUNNING|None'"#)
    }

    private func install(_ name: String, _ body: String) throws {
        try fixture.workspace.write(
            "#!/bin/sh\n(printf '[%s]' \"$@\"; echo) >>\"$0.calls\"\n\(body)\n", to: name)
        try makeExecutable(fixture.path(name))
    }

    private func calls(_ name: String) throws -> [Substring] {
        try String(contentsOfFile: fixture.path(name + ".calls"), encoding: .utf8).split(separator: "\n")
    }

    private func slurm(_ arguments: [String]) throws -> ChildProcess {
        try Tool.run(
            ["slurm"] + arguments + [fixture.plan, "--out", fixture.path("out")],
            environment: ["PATH": "\(fixture.workspace.folder):/usr/bin:/bin", "SQUEUE_PARTITION": "none"])
    }

    private func submit(_ options: String...) throws -> ChildProcess {
        try slurm(["submit", "--array", "1"] + options)
    }

    @Test(arguments: [timeOut, "exit 1", "echo 'down for maintenance'"])
    func aFailedQueryIsNoEmptyQueue(squeue: String) throws {
        #expect(try submit().status == 0)
        try install("squeue", squeue)
        for result in [try slurm(["status"]), try submit()] {
            #expect(result.status == 1)
            #expect(result.errors.contains("the state of job 7 is not known"), "\(result.errors)")
        }
        #expect(try calls("sbatch").count == 2)
    }

    @Test func anUnreadableRecordIsNoEmptyQueue() throws {
        #expect(try submit().status == 0)
        try Data([0xFF]).write(to: URL(fileURLWithPath: fixture.path("out/slurm/jobs.json")))
        #expect(try submit().errors.contains("unreadable job record"))
        #expect(try calls("sbatch").count == 2)
    }

    @Test func jobsAreFoundOnTheirClusterDespiteFilters() throws {
        #expect(try submit().status == 0)
        #expect(try slurm(["status"]).output.contains("RUNNING"))
        #expect(try calls("squeue").allSatisfy { $0.contains("[--clusters=other]") })
    }

    @Test func optionsAreOnTheCommandLineOfBothJobs() throws {
        let result = try submit(
            "--partition", "gpu", "--report-partition", "short", "--mem", "64G", "--cpus-per-task", "8",
            "--gres", "gpu:1", "--sbatch=--gpus-per-node=1", "--sbatch=--comment 'a b'",
            "--report-sbatch=--qos=low")
        try #require(result.status == 0, "\(result.errors)")
        let jobs = try calls("sbatch")
        for option in ["[--mem=64G]", "[--cpus-per-task=8]", "[--comment][a b]"] {
            #expect(jobs.allSatisfy { $0.contains(option) }, "\(option)")
        }
        #expect(jobs[0].contains("[--partition=gpu][--gres=gpu:1]"))
        #expect(jobs[1].contains("[--partition=short][--qos=low]"))
        #expect(!jobs[1].contains("gpu"))
    }

    @Test(arguments: [true, false])
    func aRejectedReportJobIsNamed(canCancel: Bool) throws {
        try install("sbatch", #"case "$*" in *report.sh) echo QOSMinGRES >&2; exit 1;; esac; echo '7;other'"#)
        if !canCancel { try install("scancel", Self.timeOut) }
        let errors = try submit().errors
        #expect(errors.contains("the report job was rejected (QOSMinGRES)"), "\(errors)")
        #expect(errors.contains("--report-partition"))
        #expect(try calls("scancel") == ["[--clusters=other][7]"])
        _ = try submit()
        #expect(try calls("sbatch")[2].contains("afterany:7") == !canCancel)
    }
}
