import Foundation
import TestSupport
import Testing

/// Results are stored under the code that a worker has really loaded.
@Suite("Source files of custom models and metrics", .slow) struct SourceFileTests {
    private let script: ScriptProject
    private var project: Project { script.project }

    init() throws { script = try ScriptProject() }

    /// The edits keep the size of the file, so Python's bytecode cache may miss them.
    @Test(arguments: ScriptProject.modules) func anEditedModuleIsAnotherModel(module: String) throws {
        try script.sweep()
        let before = try script.videos()

        try project.write("VALUE = 2\n", to: module)
        let edited = try script.sweep()
        #expect(edited.calls == 3)
        #expect(edited.messages.contains(module))
        #expect(try script.videos() == script.freshVideos())
        #expect(try Set(script.videos()).isDisjoint(with: before))
        #expect(try script.run("reproduce out@1 --execute", status: 65).messages.contains(module))

        try project.write("VALUE = 1\n", to: module)
        #expect(try script.sweep().calls == 0)
        #expect(try script.videos() == before)
    }

    @Test func codeThatIsNotLoadedAndMovesChangeNothing() throws {
        try project.write("VALUE = 1\n", to: "training.py")
        try script.writeModel("if False: import training")
        try script.sweep()
        let files: [String] = try script.column("SELECT path FROM source_files ORDER BY 1")
        #expect(
            files == ["../library/plugin.py", "a.ckpt", "decoder.py", "helpers.py", "model.py", "net.py"])

        try project.write("VALUE = 2\n", to: "training.py")
        try project.relocate()
        #expect(try script.sweep().calls == 0)
        try project.write("VALUE = 2\n", to: "decoder.py")
        #expect(try script.sweep().calls == 3)
    }

    /// An editable installation only adds a folder to Python's path.
    @Test func anotherCheckoutOfAModuleIsNoticed() throws {
        try FileManager.default.removeItem(atPath: project.path("decoder.py"))
        try project.write(
            "import sys\nsys.path.append(open('site-packages/checkout.txt').read())\nVALUE = 1\n",
            to: "net.py")
        var calls: [Int] = []
        for (checkout, value) in [("one", 1), ("same", 1), ("other", 2)] {
            try project.write("VALUE = \(value)\n", to: "../\(checkout)/decoder.py")
            try project.write("../\(checkout)", to: "site-packages/checkout.txt")
            calls.append(try script.sweep().calls)
        }
        #expect(calls == [3, 0, 3])
    }

    /// The second folder is added to the search path only while the model works, so nothing shows before it is loaded again.
    @Test(arguments: [false, true]) func twoCheckoutsAreNeverMixed(isAddedLate: Bool) throws {
        let addition = "sys.path.insert(0, open('site-packages/checkout.txt').read())"
        try script.writeModel(isAddedLate ? addition : "pass")
        if !isAddedLate { try script.append("import sys; \(addition)", to: "net.py") }
        try project.write("VALUE = 2\n", to: "../other/plugin.py")
        try project.write("../library", to: "site-packages/checkout.txt")
        try script.sweep("--limit 2")
        try script.sweep("--shard 1/2", out: "one/shard")

        try project.write("../other", to: "site-packages/checkout.txt")
        if isAddedLate { try script.sweep(status: 2) }
        #expect(try script.sweep().calls == 3)
        #expect(try script.videos() == script.freshVideos())
        try script.sweep("--shard 2/2", out: "two/shard")
        try script.run("merge plan.yaml one/shard two/shard --out merged", status: 65)
    }

    @Test func aConfigurationThatTheScriptReadsCounts() throws {
        try script.writeModel(
            "net.VALUE = open('model.yaml').read()\nopen('log.yaml', 'w').write(str(time.time())); open('log.yaml').read()"
        )
        try project.write("depth: 1", to: "model.yaml")
        try script.sweep("--limit 2")
        #expect(try script.sweep().calls == 1)
        try project.write("depth: 2", to: "model.yaml")
        try script.run("reproduce out --execute", status: 65)
        #expect(try script.sweep().calls == 3)
    }

    @Test func aCheckpointThatIsOverwrittenAndRestoredIsLoadedAgain() throws {
        let fresh = try script.freshVideos()
        try script.writeModel(
            """
            if not os.path.exists('done'):
                for file, text in [('done', ''), ('a.ckpt', 'a')]: open(file, 'w').write(text)
                state['weights'] = 'other'
            """)
        try script.sweep()
        #expect(try script.videos() == fresh)
    }

    @Test(.withReports) func versionsOfPackagesAreRecordedOutsideTheKey() throws {
        try script.writeModel("sys.path.append('site-packages')\nimport engine")
        try project.write("__version__ = '1.0'", to: "site-packages/engine.py")
        try script.sweep("--limit 2")
        try project.write("__version__ = '2.0.1'", to: "site-packages/engine.py")
        #expect(try script.sweep().calls == 1)
        let versions: [String] = try script.column(
            "SELECT version FROM package_versions WHERE package = 'engine' AND run = 2 ORDER BY 1")
        #expect(versions == ["1.0", "2.0.1"])
        #expect(try script.notes().contains { $0.contains("engine 1.0 and 2.0.1") })
    }

    @Test(.withReports) func aHarmlessEditKeepsTheVideos() throws {
        try script.sweep()
        let before = try script.videos()
        try script.append("# a comment", to: "decoder.py")
        try script.writeModel(options: "'added': {'default': 'off'}")

        #expect(try script.sweep("--keep-videos").calls == 0)
        #expect(try script.sweep().calls == 0)
        #expect(try script.videos() == before)
        #expect(try script.notes().contains { $0.contains("decoder.py, model.py") })
        try script.run("reproduce out --execute")

        // The declaration covers that edit alone.
        try project.write("VALUE = 2\n", to: "decoder.py")
        #expect(try script.sweep().calls == 3)
        #expect(try !script.notes().contains { $0.contains("decoder.py") })
    }

    @Test func theOptionMayComeAfterAnInterruption() throws {
        try script.writeModel(
            "if number(request) == 1 and os.path.exists('stop'): os.kill(os.getppid(), 15); time.sleep(60)")
        try script.sweep()
        try script.append("# a comment", to: "net.py")
        try project.write("", to: "stop")
        #expect(try script.sweep(status: 130).calls == 1)
        try FileManager.default.removeItem(atPath: project.path("stop"))
        #expect(try script.sweep("--keep-videos").calls == 0)
        #expect(try script.sweep().calls == 0)
    }

    @Test func theOptionDoesNotReachBackBeforeARealEdit() throws {
        try script.sweep("--vary level=x,y")
        try project.write("VALUE = 2\n", to: "net.py")
        try script.sweep("--vary level=x")
        try script.append("# a comment", to: "net.py")
        try script.plan("options: {level: [x, y]}")
        #expect(try script.sweep("--keep-videos").calls == 3)
        #expect(try script.videos() == script.freshVideos())
    }

    @Test func aMetricsModulesCountToo() throws {
        try script.writeJudge()
        try project.put("videos/a.npy", 1)
        func values(_ line: String) throws -> [Double] {
            try script.run("score videos \(line)")
            return try script.column(
                "SELECT value FROM current_scores WHERE metric = 'judge@external'", in: "runs/videos")
        }
        #expect(try values("--metrics judge.py") == [1])

        try project.write("VALUE = 2\n", to: "scale.py")
        #expect(try values("--metrics judge.py") == [2])

        try project.write("VALUE = 3\n", to: "scale.py")
        #expect(try values("--metrics judge.py --keep-videos") == [2])
        let commands: [String] = try script.column("SELECT command FROM runs", in: "runs/videos")
        #expect(!commands.contains { $0.contains("--keep-videos") })
    }

    @Test(arguments: ScriptProject.modules) func shardsOfDifferentCodeAreNotMerged(module: String) throws {
        try script.sweep("--shard 1/2", out: "one/shard")
        try project.write("VALUE = 2\n", to: module)
        try script.sweep("--shard 2/2", out: "two/shard")
        try script.run("merge plan.yaml one/shard two/shard --out out", status: 65)

        try script.sweep("--shard 1/2", out: "three/shard")
        try script.run("merge plan.yaml three/shard two/shard --out out")
        #expect(try script.videos() == script.freshVideos())
    }

    /// The first variant makes the edit, and the second needs a new process.
    @Test(arguments: ["b.ckpt", "model.py", "net.py", "decoder.py"])
    func aFileThatChangesDuringASweepStopsItsVariant(file: String) throws {
        try script.writeModel(
            "if os.path.exists('edit'): os.remove('edit'); print('\\nVALUE = 2', file=open('\(file)', 'a'))")
        try script.plan("options: {ckpt: [a.ckpt, b.ckpt]}")
        let original = try project.text(file)
        let fresh = try script.freshVideos()

        try project.write("", to: "edit")
        #expect(try script.sweep(status: 2).messages.contains("\(file) "))
        #expect(try script.videos() == fresh.filter { $0.contains("a.ckpt") })

        try project.write(original, to: file)
        #expect(try script.sweep().calls == 3)
        #expect(try script.videos() == fresh)
    }

    @Test func aRunningProcessGoesOnWithTheCodeThatItHas() throws {
        let fresh = try script.freshVideos()
        try script.writeModel("open('net.py', 'w').write('VALUE = 2')")
        #expect(try script.sweep().messages.contains("net.py"))
        #expect(try script.videos() == fresh)
        #expect(try script.sweep().calls == 3)
    }

    @Test func aReplacedImageFailsItsSample() throws {
        try project.put("other.png", 99)
        for number in 3..<6 {
            try project.put("A/\(number).png", number)
            try project.write("scene \(number)", to: "A/\(number).txt")
        }
        try script.writeModel("if os.path.exists('other.png'): os.rename('other.png', 'A/5.png')")
        try script.sweep(status: 2)
        #expect(try script.column("SELECT DISTINCT sample FROM failures") == ["5"])

        try project.put("A/5.png", 5)
        #expect(try script.sweep().calls == 1)
        #expect(try script.videos() == script.freshVideos())
    }
}
