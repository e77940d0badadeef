import Foundation
import TestSupport
import Testing

/// What `slurm` submits and refuses. Tests/Slurm runs sweeps on a real cluster.
@Suite("Slurm", .serialized, .slow)
struct SlurmTests {
    @Test("--dry-run prints the scripts of the array and of the report, and hands in nothing")
    func dryRun() throws {
        let fixture = try SweepFixture()
        let out = fixture.path("out")
        let result = try Tool.run(
            [
                "slurm", "submit", fixture.plan, "--partition", "gpu long", "--array", "3", "--gres", "gpu:1",
                "--time", "1:00:00", "--sbatch=--qos=low", "--out", out, "--dry-run",
            ], environment: ["PATH": "/usr/bin"])
        #expect(result.status == 0, "\(result.errors)")
        let scripts = result.output.components(separatedBy: "# report.sh\n")
        #expect(
            scripts.count == 2
                && scripts[0].hasPrefix("# array.sh\n#!/bin/bash\n#SBATCH --job-name=i2vbench-small\n"))
        for line in [
            "--partition=\"gpu long\"", "--array=1-3", "--gres=gpu:1", "--time=1:00:00", "--qos=low",
            "--requeue",
            "--signal=B:USR1@120", "--output=\"\(out)/slurm/shard-%a.log\"",
        ] { #expect(scripts[0].contains("\n#SBATCH \(line)\n"), "\(line)") }
        #expect(scripts[1].contains("\n#SBATCH --job-name=i2vbench-small-report\n"))
        #expect(scripts[1].contains("\n#SBATCH --qos=low\n") && !scripts[1].contains("gpu:1"))
        for shard in 1...3 { #expect(scripts[1].contains("'\(out)/shards/\(shard)-of-3'")) }
        #expect(!FileManager.default.fileExists(atPath: out))
        for script in scripts {
            let file = fixture.path("script.sh")
            try script.replacing("# array.sh\n", with: "").write(
                toFile: file, atomically: true, encoding: .utf8)
            #expect(try ChildProcess.run(["/bin/bash", "-n", file]).status == 0)
        }
    }

    @Test func quotesAndBackslashesInOptionsStayText() throws {
        let fixture = try SweepFixture()
        let result = try Tool.run([
            "slurm", "submit", fixture.plan, "--array", "2", "--partition", #"a" --uid=0 "\b"#, "--out",
            fixture.path("out"), "--dry-run",
        ])
        #expect(result.output.contains(#"#SBATCH --partition="a\" --uid=0 \"\\b""# + "\n"))
    }

    @Test("With --container the jobs run the image, with their folders bound")
    func container() throws {
        let fixture = try SweepFixture()
        let image = fixture.path("i2vbench.sif")
        try "an image".write(toFile: image, atomically: true, encoding: .utf8)
        let out = fixture.path("out")
        let command = [
            "slurm", "submit", fixture.plan, "--array", "2", "--gres", "gpu:1", "--out", out, "--dry-run",
            "--container",
        ]
        let scripts = try Tool.run(command + [image]).output.components(separatedBy: "# report.sh\n")
        #expect(scripts.count == 2)
        for script in scripts {
            #expect(script.contains("\napptainer run --nv --bind ") && script.contains("--bind '\(out)'"))
            #expect(script.contains("'\(image)' sweep ") || script.contains("'\(image)' merge "))
        }
        #expect(scripts[0].contains("--bind \"${work%/*}\""))
        let absent = try Tool.run(command + [image + "x"])
        #expect(absent.status == 64 && absent.errors.contains("apptainer build"))
    }

    @Test("More tasks than the cluster's arrays may have are refused with a number that works")
    func arraySize() throws {
        let fixture = try SweepFixture()
        // Stands for the cluster's command; nothing else of the cluster is asked for.
        let program = fixture.path("scontrol")
        try "#!/bin/sh\necho 'MaxArraySize            = 1001'\n".write(
            toFile: program, atomically: true, encoding: .utf8)
        try makeExecutable(program)
        let folder = (program as NSString).deletingLastPathComponent
        let result = try Tool.run(
            ["slurm", "submit", fixture.plan, "--array", "2000", "--out", fixture.path("out")],
            environment: ["PATH": "\(folder):/usr/bin:/bin"])
        #expect(result.status == 64)
        #expect(result.errors.contains("at most 1000 tasks") && result.errors.contains("Use --array 1000"))
        #expect(!FileManager.default.fileExists(atPath: fixture.path("out")))
    }

    @Test("How earlier jobs ended says nothing of those that are handed in after them")
    func submittedAgain() throws {
        let fixture = try SweepFixture()
        // They stand for a cluster that has forgotten the jobs.
        for (name, script) in [
            ("scontrol", "exit 1"), ("sbatch", "echo 7"),
            ("squeue", "echo Invalid job id specified >&2; exit 1"),
        ] {
            try "#!/bin/sh\n\(script)\n".write(
                toFile: fixture.path(name), atomically: true, encoding: .utf8)
            try makeExecutable(fixture.path(name))
        }
        let folder = (fixture.plan as NSString).deletingLastPathComponent
        func slurm(_ arguments: [String]) throws -> ChildProcess {
            try Tool.run(
                ["slurm"] + arguments + [fixture.plan, "--out", fixture.path("out")],
                environment: ["PATH": "\(folder):/usr/bin:/bin"])
        }
        for _ in 1...2 {
            #expect(try slurm(["submit", "--array", "1"]).status == 0)
            let status = try slurm(["status"])
            #expect(status.status == 2 && status.output.contains("UNKNOWN"), "\(status.output)")
            try "0\n".write(
                toFile: fixture.path("out/slurm/report.exit"), atomically: true, encoding: .utf8)
            #expect(try slurm(["status"]).status == 0)
        }

        let script = fixture.path("out/slurm/array.sh")
        try "mine".write(toFile: script, atomically: true, encoding: .utf8)
        #expect(try slurm(["submit", "--array", "1"]).status == 64)
        #expect(try String(contentsOfFile: script, encoding: .utf8) == "mine")
    }

    @Test("Bad values and plans are refused before anything is handed in")
    func refusals() throws {
        let fixture = try SweepFixture()
        func errors(_ arguments: [String]) throws -> (Int32, String) {
            let result = try Tool.run(["slurm"] + arguments + ["--out", fixture.path("out")])
            return (result.status, result.errors)
        }
        let zero = try errors(["submit", fixture.plan, "--array", "0"])
        #expect(zero.0 == 64 && zero.1.contains("--array must be at least 1, found 0."))
        let bad = try SweepFixture("test_sets: dmo\nmodels: consisti2v\n")
        let plan = try errors(["submit", bad.plan, "--array", "2"])
        #expect(plan.0 == 65 && plan.1.contains(":1: unknown test set “dmo”"))
        let absent = try errors(["status", fixture.plan])
        #expect(absent.0 == 1 && absent.1.contains("no submitted jobs"))
        #expect(!FileManager.default.fileExists(atPath: fixture.path("out")))
        let result = try Tool.run(
            ["slurm", "submit", fixture.plan, "--array", "2", "--out", fixture.path("out")],
            environment: ["PATH": "/nowhere:/usr/lib/jvm"])
        #expect(result.status == 1 && result.errors.contains("command not found"))
    }

    @Test func jobsReadACopyOfThePlanAndRequeueOnlyTheirTask() throws {
        let fixture = try SweepFixture()
        let scripts = try Tool.run([
            "slurm", "submit", fixture.plan, "--array", "2", "--offline", "--dry-run",
        ]).output
        #expect(scripts.ranges(of: " --plan-copy ").count == 2)
        #expect(scripts.contains(#"scontrol requeue "${SLURM_ARRAY_JOB_ID}_$shard""#))
        #expect(scripts.contains(" --offline "))
    }
}
