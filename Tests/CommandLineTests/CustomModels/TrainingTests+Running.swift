import Foundation
import TestSupport
import Testing

// Trainings that save and delete checkpoints between the commands.
extension TrainingTests {
    private func delete(step: Int, of training: String = "ft") throws {
        try FileManager.default.removeItem(atPath: project.path("\(training)/checkpoints/checkpoint-\(step)"))
    }

    func addSamples(_ numbers: Range<Int>) throws {
        for number in numbers {
            try project.put("clips/boats/\(number).npy", number, frames: 4)
            try project.write("scene \(number)", to: "clips/boats/\(number).txt")
        }
    }

    @Test func aDeletedCheckpointStaysOnItsCurve() throws {
        let sweep = "sweep clips --model ft --weights demo \(quick) --no-report --out out"
        for step in [500, 1000] { try save(step: step, of: "ft") }
        try clips.run(sweep)
        let before = try curve()
        let videos: [String] = try clips.column("SELECT path FROM current_scores", in: "out")

        try FileManager.default.removeItem(atPath: project.path("ft/checkpoints/checkpoint-500"))
        try save(step: 1500, of: "ft")
        try clips.run(sweep)
        #expect(try levels() == ["checkpoint-500", "checkpoint-1000", "checkpoint-1500"])
        #expect(try Array(curve().prefix(2)) == before)

        #expect(try clips.run(sweep + " --seeds 1").errors.contains("checkpoint-500"))
        #expect(try levels() == ["checkpoint-1000", "checkpoint-1500"])
        try clips.run("report out --out page.md")
        #expect(try project.text("page.md").contains("checkpoint-500"))
        try clips.run("prune out --delete")
        #expect(videos.count { FileManager.default.fileExists(atPath: project.path("out/\($0)")) } == 1)
    }

    /// A model that lacks a tenth of the samples would otherwise be ranked, and the means would cover only the shared ones.
    @Test func aDeletedCheckpointLimitsNoOtherMean() throws {
        let sweep = "sweep clips --model ft \(small) --out out"
        try addSamples(1..<9)
        for step in [500, 1000] { try save(step: step, of: "ft") }
        try clips.run(sweep + " --no-report")
        try delete(step: 500)
        try addSamples(9..<10)
        let table = try clips.run(sweep + " --metrics clipsim --json").output
        let counts = try clips.column(
            "SELECT count(value) FROM current_scores GROUP BY variant, metric ORDER BY 1", in: "out")
        #expect(counts == ["9", "9", "10", "10"])
        let shown = table.matches(of: #/"n" ?: ?(?<count>[0-9]+)/#).map(\.count)
        #expect(shown == ["9", "9", "10", "10"])
        #expect(try clips.column("SELECT count FROM current_summary ORDER BY 1", in: "out") == counts)

        try save(step: 500, of: "ft")
        #expect(try clips.run(sweep + " --no-report").errors.contains("Generated 1 video"))
    }

    @Test(arguments: ["outputs", "outputs/a,outputs/b,outputs/c", "outputs/*/checkpoints/*"])
    func foldersWithoutCheckpointsStayInTheirTraining(models: String) throws {
        for (step, folder) in [(100, "a"), (200, "b"), (300, "c")] {
            try save(step: step, of: "outputs/\(folder)")
        }
        try project.write("resume_from_checkpoint: a/checkpoints/checkpoint-100", to: "outputs/b/config.yaml")
        try project.write("resume_from_checkpoint: b/checkpoints/checkpoint-200", to: "outputs/c/config.yaml")
        let sweep = "sweep clips --model \(models) \(small) --no-report --out out"
        try clips.run(sweep)
        let before = try clips.scores(in: "out")
        try delete(step: 100, of: "outputs/a")
        try delete(step: 200, of: "outputs/b")
        try clips.run(sweep)
        #expect(try clips.scores(in: "out") == before)
    }

    @Test func aNamedCheckpointMayBeDeletedButNotMisspelt() throws {
        for step in [500, 1000] { try save(step: step, of: "ft") }
        let sweep =
            "sweep clips \(small) --no-report --out out --model ft/checkpoints/checkpoint-1000,ft/checkpoints/"
        try clips.run(sweep + "checkpoint-500")
        try delete(step: 500)
        try clips.run(sweep + "checkpoint-500")
        #expect(try levels() == ["checkpoint-500", "checkpoint-1000"])
        try clips.run(sweep + "checkpoint-50", status: 65)
    }

    @Test func aMergeJoinsWhatTheShardsHave() throws {
        try addSamples(1..<2)
        let plan = "clips --model ft \(small) --no-report"
        let merge = "merge " + plan.replacing(" --offline", with: "")
        for step in [100, 200] { try save(step: step, of: "ft") }
        try clips.run("sweep \(plan) --out whole")
        try clips.run("sweep \(plan) --shard 1/2")
        try save(step: 300, of: "ft")
        try clips.run("sweep \(plan) --shard 2/2")
        try delete(step: 100)
        try save(step: 400, of: "ft")
        #expect(try clips.run(merge).errors.contains("checkpoint-300, checkpoint-400"))
        #expect(try clips.scores(in: "runs/clips") == clips.scores(in: "whole"))
        try clips.run(merge.replacing("--steps 1", with: "--steps 2"), status: 65)

        // The shards score the deleted checkpoint's videos too.
        for shard in 1...2 { try clips.run("sweep \(plan) --metrics clipsim --shard \(shard)/2") }
        try clips.run(merge + " --metrics clipsim")
        #expect(try clips.scores(in: "runs/clips").count == 4 * 2 * 2)
    }

    @Test func theJobsOfASubmissionHaveItsCheckpoints() throws {
        try addSamples(1..<2)
        for step in [100, 200] { try save(step: step, of: "ft") }
        try project.write("#!/bin/sh\necho 7\n", to: "bin/sbatch")
        try FileManager.default.setAttributes(
            [.posixPermissions: 0o755], ofItemAtPath: project.path("bin/sbatch"))
        let submit = "slurm submit clips --model ft \(small) --array 2 --out out"
        let inProject = [
            "/usr/bin/env", "-C", project.path(""), "HF_HUB_OFFLINE=1",
            "PATH=\(project.path("bin")):/usr/bin:/bin",
        ]
        let submitted = try ChildProcess.run(inProject + [Tool.path] + submit.components(separatedBy: " "))
        try #require(submitted.status == 0, "\(submitted.errors)")
        func run(_ script: String, task: Int = 0) throws {
            let variables = [
                "SLURM_ARRAY_JOB_ID=7", "SLURM_ARRAY_TASK_ID=\(task)", "SLURM_TMPDIR=" + project.path("node"),
            ]
            let job = try ChildProcess.run(
                inProject + variables + ["bash", "out/slurm/\(script)"])
            #expect(job.status == 0, "\(job.errors)")
        }

        try save(step: 300, of: "ft")
        try run("array.sh", task: 1)
        try delete(step: 100)
        try run("array.sh", task: 2)
        try run("report.sh")
        let counts = try clips.column(
            "SELECT count(value) FROM current_scores GROUP BY variant ORDER BY variant", in: "out")
        #expect(counts == ["1", "2"])
        #expect(try clips.column("SELECT count(*) FROM video WHERE status = 'finished'", in: "out") == ["3"])
    }
}
