import Foundation
import Store
import TestSupport
import Testing

@Suite("Backups of sweeps", .slow)
struct BackupTests {
    private let workspace: Workspace

    init() throws {
        workspace = try Workspace()
        for (name, limit) in [("small", 1), ("large", 3)] {
            try workspace.write(
                "{ test_sets: [\(TinyInputs.testSet(limit: limit))], models: still, metrics: flicker, weights: demo }",
                to: "\(name).yaml")
        }
    }

    private func write(_ name: String, limit: Int, metrics: String = "flicker") throws {
        try workspace.write(
            "{ test_sets: [{ test_set: demo, limit: \(limit) }], models: still, metrics: [\(metrics)] }",
            to: name)
    }

    @discardableResult
    private func sweep(_ arguments: String..., status: Int32 = 0) throws -> ChildProcess {
        let result = try Tool.run(
            ["sweep"] + arguments + ["--threads", "1", "--verbose"], in: workspace.folder)
        #expect(result.status == status, "\(arguments): \(result.errors)")
        return result
    }

    private func contents(_ folder: String) throws -> [String] {
        try DemoRun.contents(workspace.path(folder))
    }

    private func rows(_ folder: String, _ query: String) throws -> [String] {
        try Store(path: workspace.path(folder + "/store.sqlite"), access: .readOnly).rows(query)
    }

    @Test(
        "Another plan's backup is rejected, whichever is larger",
        arguments: [("small", "large"), ("large", "small")])
    func otherPlan(local: String, saved: String) throws {
        try sweep("\(local).yaml")
        try sweep("\(saved).yaml", "--save-to", "backup")
        let results = try contents("runs/\(local)")
        let backup = try contents("backup")
        let result = try sweep("\(local).yaml", "--save-to", "backup", status: 65)
        #expect(result.errors.contains("holds the results of another plan"))
        #expect(try contents("runs/\(local)") == results)
        #expect(try contents("backup") == backup)
    }

    @Test("Another shard's backup is rejected, and the shard's folder stays usable")
    func otherShard() throws {
        try sweep("large.yaml", "--shard", "1/2", "--save-to", "backup")
        let backup = try contents("backup")
        let result = try sweep("large.yaml", "--shard", "2/2", "--save-to", "backup", status: 65)
        #expect(result.errors.contains("is the backup of shard 1/2, not of shard 2/2"))
        #expect(try contents("backup") == backup)
        try sweep("large.yaml", "--shard", "2/2")
    }

    @Test("Runs that only one side has end up on both")
    func merging() throws {
        try write("plan.yaml", limit: 1, metrics: "clipsim")
        try sweep("plan.yaml", "--out", "here")
        try write("plan.yaml", limit: 3, metrics: "flicker, fvd@i3d-tats")
        try sweep("plan.yaml", "--out", "there", "--save-to", "backup")
        let distances = try rows("there", "SELECT metric, value FROM set_score")
        #expect(distances.count == 1)
        try write("plan.yaml", limit: 2)
        let result = try sweep("plan.yaml", "--out", "here", "--save-to", "backup")
        #expect(result.errors.contains("0 videos generated"), "\(result.errors)")
        for folder in ["here", "backup"] {
            #expect(try rows(folder, "SELECT count(*) FROM run WHERE state = 'finished'") == ["3"])
            #expect(try rows(folder, "SELECT count(*) FROM score WHERE metric = 'clipsim'") == ["2"])
            #expect(try rows(folder, "SELECT metric, value FROM set_score") == distances)
            #expect(
                try Tool.run(["doctor", "--store", workspace.path(folder + "/store.sqlite")]).status == 0)
        }
    }

    @Test("Where both sides made a video differently, the one with more work goes on and the other is kept")
    func conflict() throws {
        // Like a GPU, it never makes the same bytes twice.
        try workspace.write(
            """
            import os
            from i2vbench_worker import serve

            def generate(request):
                folder = os.path.join(os.getcwd(), "frames-" + os.urandom(4).hex())
                os.mkdir(folder)
                path = os.path.join(folder, "clip.y4m")
                with open(path, "wb") as file:
                    file.write(b"YUV4MPEG2 W16 H16 F8:1 C420\\n")
                    for _ in range(4):
                        file.write(b"FRAME\\n" + os.urandom(384))
                return path

            serve(generate, name="Random")
            """, to: "model.py")
        func plan(limit: Int) throws {
            try workspace.write(
                "{ test_sets: [\(TinyInputs.testSet(limit: limit))], models: model.py, metrics: flicker }",
                to: "plan.yaml")
        }
        try plan(limit: 1)
        try sweep("plan.yaml", "--out", "here")
        let local = try contents("here")
        try plan(limit: 2)
        try sweep("plan.yaml", "--out", "there", "--save-to", "backup")
        let result = try sweep("plan.yaml", "--out", "here", "--save-to", "backup")
        #expect(result.errors.contains("different versions of the same videos"), "\(result.errors)")
        #expect(try contents("here") == contents("there"))
        #expect(try contents("here/replaced/1") == local)
        #expect(
            try DemoRun.files(workspace.path("here/replaced/1")).count { $0.hasSuffix(".y4m") } == 1)
    }

    @Test("The results folder cannot be its own backup")
    func sameFolder() throws {
        try sweep("small.yaml", "--out", "here", "--save-to", "./here/", status: 64)
    }
}
