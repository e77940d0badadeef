import Foundation
import TestSupport
import Testing

@Suite("Plans and checks as processes", .slow)
struct PlanProcessTests {
    @Test("--dry-run prints the plan and makes nothing")
    func dryRun() throws {
        let workspace = try Workspace()
        let result = try Tool.run(
            [
                "sweep", "demo", "--rows", "paper", "--seeds", "0..2", "--metrics", "temporal_flickering",
                "--dry-run", "--verbose",
                "--out", workspace.path("out"),
            ])
        #expect(result.status == 0)
        // On a busy machine, planning shows its progress.
        #expect(result.errors.split(separator: "\n").allSatisfy { $0.contains(#/ [0-9]+/[0-9]+/#) })
        let stable = result.output.split(separator: "\n").filter {
            !["time", "memory", "disk", "fixed", "categories", "advice"].contains($0.prefix { $0 != " " })
                && !$0.contains(", prompt “")
        }
        #expect(result.output.contains("first      balls-0000: image rendered, prompt “a pink ball rolls"))
        #expect(
            stable.map(String.init) == [
                "test set   demo 1.1: Toy worlds",
                "samples    32",
                "models     ConsistI2V (demo weights)",
                "           ConsistI2V w/o FrameInit (demo weights)",
                "           ConsistI2V w/o FrameInit & T.Cond. (demo weights)",
                "           ConsistI2V w/o FrameInit, T.Cond. & S.Cond. (demo weights)",
                "           real clips",
                "factors    FrameInit (on, off)",
                "           T.Cond (on, off)",
                "           S.Cond (on, off)",
                "tests      FrameInit, T.Cond, S.Cond: 3 comparisons",
                "seeds      3 seeds (0..2)",
                "encoding   h264-crf10",
                "metrics    temporal_flickering",
                "videos     416, 416 still to do",
                "scores     416, 416 still to do",
            ])
        #expect(result.output.contains("time       about ") && result.output.contains("memory     about "))
        #expect(!FileManager.default.fileExists(atPath: workspace.path("out")))
    }

    @Test("Two generators are two rows; an option goes to those that have it")
    func twoGenerators() throws {
        let workspace = try Workspace()
        func plan(_ arguments: [String]) throws -> ChildProcess {
            try Tool.run(
                ["sweep", "demo", "--metrics", "isim", "--dry-run", "--out", workspace.path("out")]
                    + arguments)
        }
        let both = try plan(["--generator", "consisti2v,lookback", "--tau", "700", "--steps", "2"])
        #expect(both.status == 0, "\(both.errors)")
        #expect(both.output.contains("ConsistI2V (") && both.output.contains("Look-back ("))
        let stranger = try plan(["--generator", "lookback", "--tau", "700"])
        #expect(stranger.status == 64 && stranger.errors.contains("is not an option of the model"))
        let unknown = try plan(["--generator", "consisti2v,lookbak"])
        #expect(unknown.status == 65 && unknown.errors.contains("did you mean “lookback”"))
        let ablation = try plan(["--generator", "lookback", "--rows", "paper"])
        #expect(ablation.status == 65)
    }

    @Test("The doctor reports a store whose video is gone")
    func doctorStore() throws {
        let workspace = try Workspace()
        let clip = try workspace.clip("clip.mp4")
        let store = workspace.path("out/store.sqlite")
        let scored = try Tool.run(
            ["score", clip, "--metrics", "temporal_flickering", "--out", workspace.path("out")])
        #expect(scored.status == 0)
        #expect(try Tool.run(["doctor", "--store", store]).status == 0)
        try FileManager.default.removeItem(atPath: clip)
        let result = try Tool.run(["doctor", "--store", store])
        #expect(result.status == 1 && result.output.contains("is recorded as finished and is not there"))
        let absent = try Tool.run(["doctor", "--store", workspace.path("no.sqlite")])
        #expect(absent.status == 65 && absent.errors.contains("no such database"))
    }

    @Test("Completions are offered for common shells", arguments: ["bash", "zsh", "fish"])
    func completions(shell: String) throws {
        let result = try Tool.run(["--generate-completion-script", shell])
        #expect(result.status == 0 && result.output.contains("score") && result.output.contains("per-video"))
        #expect(result.output.contains("frameinit-filter") && result.output.contains("initialization"))
    }
}
