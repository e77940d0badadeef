import Foundation
import TestSupport
import Testing

/// A custom model consists of the files that it read and did not write.
@Suite("Files that custom models read", .slow) struct ReadFileTests {
    private let script: ScriptProject
    private var project: Project { script.project }

    init() throws { script = try ScriptProject() }

    private func remove(_ file: String) throws {
        try FileManager.default.removeItem(atPath: project.path(file))
    }

    @Test func everyWayOfReadingIsSeen() throws {
        let read = ["early.yaml", "last.pt", "child.json", "passed.txt", "mapped.bin"]
        for file in read + ["unread.json", "compiled/kernel.py"] { try project.write("1", to: file) }
        try project.write(String(repeating: "1", count: 2 << 20), to: "last.pt")
        try script.append("open('early.yaml').read()", to: "net.py")
        try project.write("open('child.json').read(); open('made.json', 'w').write('1')", to: "inference.py")
        try script.writeModel(
            """
            import ctypes, subprocess
            os.environ['TORCHINDUCTOR_CACHE_DIR'] = 'compiled'
            subprocess.run([sys.executable, 'inference.py'], env={'PYTHONPATH': '.'}, check=True)
            os.system('cat passed.txt /proc/uptime > copy.txt')
            libc = ctypes.CDLL(None)
            libc.mmap(None, 1, 1, 2, libc.open(b'mapped.bin', 0), None)
            libc.write(libc.creat(b'native.txt', 0o644), b'%d' % number(request), 1)
            for file in ['last.pt', 'made.json', 'copy.txt', 'native.txt', 'compiled/kernel.py']: open(file).read()
            """)
        try script.sweep()
        let code = ["model.py", "helpers.py", "inference.py", "a.ckpt"] + ScriptProject.modules
        #expect(try script.column("SELECT path FROM source_files ORDER BY 1") == (read + code).sorted())

        let again = try script.sweep()
        #expect(again.loads == 0)
        #expect(
            again.messages.contains("reuses 3 stored videos: checked its options and 12 files that it read"))
        #expect(
            try project.run(["explain", "out:1:summary:Model/temporal_flickering"]).output.contains(
                "child.json"))

        try project.write("2", to: "last.pt")
        let warning = "last.pt has changed, so Model gets 3 new videos"
        #expect(
            try project.run(["sweep", "plan.yaml", "--out", "out", "--dry-run"]).output.contains(warning))
        #expect(try script.sweep().messages.contains(warning))
    }

    @Test func aShardCountsItsOwnNewVideos() throws {
        try script.sweep("--shard 2/2")
        try script.append("VALUE = 2", to: "net.py")
        #expect(try script.sweep("--shard 2/2").messages.contains("Model gets 1 new video;"))
    }

    @Test func ofAFolderOnlyWhatIsReadCounts() throws {
        for folder in ["ddim", "euler"] {
            try project.write(folder, to: "\(folder)/scheduler.json")
            try project.write("1", to: "\(folder)/optimizer.bin")
        }
        try script.writeModel(
            """
            folder = request['options']['folder']
            net.VALUE = open(folder + '/scheduler.json').read()
            if not os.path.exists(folder + '/cache.pt'): open(folder + '/cache.pt', 'w').write(str(time.time()))
            open(folder + '/cache.pt').read()
            """, options: "'folder': {}")
        try script.plan("options: {folder: [ddim, euler]}")
        #expect(try script.sweep("--limit 2").calls == 4)
        try remove("ddim/optimizer.bin")
        #expect(try script.sweep().calls == 2)
        try remove("euler/cache.pt")
        try project.write("edited", to: "ddim/scheduler.json")
        #expect(try script.sweep().calls == 3)

        try project.move("euler", to: "renamed")
        try remove("ddim")
        try script.plan("options: {folder: [ddim, renamed]}")
        #expect(try script.sweep().loads == 0)
    }

    @Test func aShellScriptConsistsOfAllThatItsOptionsName() throws {
        try project.put("video.npy", 1)
        try project.write("1", to: "weights/config.json")
        try project.write(
            """
            #!/bin/sh
            echo '{"protocol": 1, "name": "Shell", "fps": 8, "options": {"folder": {"default": "weights"}}}'
            while read -r _; do echo video >>calls.txt; echo '{"video": "video.npy"}'; done
            """, to: "model.sh")
        chmod(project.path("model.sh"), 0o755)
        let command = "sweep A --limit 1 --generator model.sh --metrics flicker"
        try script.run(command)
        #expect(try script.run(command).messages.contains("cannot see what else it reads"))
        try project.write("2", to: "weights/config.json")
        #expect(try script.run(command).calls == 1)
    }

    @Test func aFileThatWouldNowBeReadInsteadIsNoticed() throws {
        try project.write("9", to: "steps/step_9.pt")
        try project.write("1", to: "local.yaml")
        try script.writeModel(
            """
            open('steps/' + max(os.listdir('steps'), key=len)).read()
            if os.path.exists('local.yaml'): open('local.yaml').read()
            """)
        try script.sweep()
        try project.write("10", to: "steps/step_10.pt")
        #expect(try script.sweep().calls == 3)
        try remove("local.yaml")
        #expect(try script.sweep().calls == 3)
    }

    @Test func aFileWhoseDateDecidesCounts() throws {
        for file in ["best.pt", "last.pt"] { try project.write("1", to: file) }
        try script.writeModel("open(max(['last.pt', 'best.pt'], key=os.path.getmtime)).read()")
        try script.sweep("--limit 1")
        try project.write("2", to: "best.pt")
        #expect(try script.sweep("--limit 1").calls == 1)
    }

    @Test(arguments: [["best.pt", "last.pt"], ["step_1.pt", "step_2.pt"]])
    func aListedFileWhoseDateDecidesCounts(files: [String]) throws {
        try project.write("1", to: "steps/\(files[0])")
        try FileManager.default.setAttributes(
            [.modificationDate: Date(timeIntervalSince1970: 0)],
            ofItemAtPath: project.path("steps/\(files[0])"))
        try project.write("1", to: "steps/\(files[1])")
        try script.writeModel("import glob; open(max(glob.glob('steps/*'), key=os.path.getmtime)).read()")
        try script.sweep("--limit 1")
        try project.write("2", to: "steps/\(files[0])")
        #expect(try script.sweep("--limit 1").calls == 1)
    }

    @Test(arguments: [["x", "[x, other]"], ["[x, other]"]])
    func aVariantThatFindsACacheFilledDependsOnItsSource(sweeps: [String]) throws {
        try project.write("1", to: "last.pt")
        try script.writeModel(
            """
            if not os.path.exists('cache.pt'): open('cache.pt', 'w').write(open('last.pt').read())
            net.VALUE = open('cache.pt').read()
            """, fields: "restart=['ckpt', 'level']")
        for levels in sweeps {
            try script.plan("options: {level: \(levels)}")
            try script.sweep("--limit 1")
        }
        try remove("cache.pt")
        #expect(try script.sweep("--limit 1").calls == 0)
        try project.write("2", to: "last.pt")
        #expect(try script.sweep("--limit 1").calls == 2)
    }

    @Test func aFileThatIsWrittenInOneFolderCountsInAnother() throws {
        for file in ["raw/model.bin", "converted/model.pt"] { try project.write("1", to: file) }
        try script.writeModel(
            """
            path = request['options']['folder'] + '/model.pt'
            if not os.path.exists(path): open(path, 'w').write('1')
            open(path).read()
            """, options: "'folder': {}")
        for folder in ["raw", "converted"] {
            try script.plan("options: {folder: \(folder)}")
            try script.sweep("--limit 1")
        }
        try project.write("2", to: "converted/model.pt")
        #expect(try script.sweep("--limit 1").calls == 1)
    }

    @Test func pinningTheRevisionOfStoredVideosKeepsThem() throws {
        try script.writeModel(
            fields: "weights=given.get('revision', 'v1'), weights_options=['revision']",
            options: "'revision': {}")
        try script.sweep("--limit 1")
        try script.plan("options: {revision: v1}")
        #expect(try script.sweep("--limit 1").calls == 0)
        try script.plan("options: {revision: v2}")
        #expect(try script.sweep("--limit 1").calls == 1)
    }

    /// Makes a commit the newest of a model that is described like one on the Hub. Its videos depend on the first letter of `hash`.
    ///
    /// - Parameter isListed: false for an earlier adapter, or one without internet access.
    private func publish(_ commit: String, hash: String, file: String = "unet.bin", isListed: Bool = true)
        throws
    {
        try project.write(#"{"me/net/\#(file)": "\#(hash)"}"#, to: "hub/\(commit)")
        try project.write("\(commit) \(isListed)", to: "hub/main")
        try project.write(
            """
            import json, os
            from i2vbench_worker import given
            newest, is_listed = open('hub/main').read().split()
            commit = given.get('revision', newest)
            files = lambda commit: json.load(open('hub/' + commit))
            VALUE = min(files(commit).values())[0]
            fields = dict(weights=commit, weights_options=['revision'], ignored_files=['hub'], restart=['ckpt'])
            if is_listed == 'true':
                stored = os.environ.get('I2VBENCH_STORED_WEIGHTS', '').split()[1::2]
                fields.update(remote_files=files(commit), stored_remote_files={old: files(old) for old in stored})
            """, to: "net.py")
        try script.writeModel(fields: "net.fields", options: "'revision': {}")
    }

    @Test func remoteFilesAreTrackedLikeOthers() throws {
        try publish("v1", hash: "a1", isListed: false)
        try script.plan("options: {revision: v1}")
        try script.sweep()
        try script.plan()
        for isListed in [true, false] {
            try publish("card", hash: "a1", isListed: isListed)
            #expect(try script.sweep().loads == 0)
        }
        #expect(try script.column("SELECT path FROM source_files").contains("me/net/unet.bin"))

        try publish("saved", hash: "a2")
        #expect(try script.sweep("--limit 1").messages.contains("me/net/unet.bin has changed"))
        #expect(try script.sweep("--keep-videos").loads == 0)

        try publish("trained", hash: "b1", file: "unet.safetensors")
        #expect(try script.sweep("--limit 1").calls == 1)
        #expect(try script.sweep("--keep-videos", status: 64).messages.contains("clearly differ"))
    }

    @Test func shardsAreComparedByTheirRemoteFiles() throws {
        for shard in 1...2 {
            try publish("v\(shard)", hash: "a\(shard)")
            try script.sweep("--shard \(shard)/2", out: "\(shard)/shard")
        }
        let merge = "merge plan.yaml 1/shard 2/shard --out out"
        let rejected = try script.run(merge, status: 65).messages
        #expect(rejected.contains("1/shard was made with another version of me/net/unet.bin."))
        try script.run("\(merge) --keep-videos")
        #expect(try script.sweep().loads == 0)
    }

    @Test(arguments: [true, false]) func oneVariantsVideosDisproveAnEditForAll(isRemote: Bool) throws {
        try publish("v1", hash: "a")
        try script.plan("options: {level: [x, y]}")
        try script.sweep("--limit 1")
        if isRemote { try publish("v2", hash: "b") } else { try project.write("trained", to: "a.ckpt") }
        try script.plan()
        try script.sweep("--limit 1")
        try script.plan("options: {level: [x, y]}")
        #expect(try script.sweep("--limit 1 --keep-videos", status: 64).messages.contains("clearly differ"))
    }

    @Test(arguments: [false, true]) func aScriptFollowsTheHubsCache(isPinned: Bool) throws {
        let repository = "../cache/models--me--net"
        let commit = isPinned ? "'v1'" : "open('\(repository)/refs/main').read()"
        try project.write("v1", to: "\(repository)/refs/main")
        try script.writeModel(
            """
            folder = '\(repository)/snapshots/' + \(commit)
            if not os.path.isdir(folder):
                os.makedirs(folder)
                open(folder + '/../../blob', 'w').write('1')
                os.symlink('../../blob', folder + '/unet.bin')
            open(folder + '/unet.bin').read()
            """)
        try script.sweep("--limit 1")
        try project.write("v2", to: "\(repository)/refs/main")
        try project.write("2", to: "\(repository)/snapshots/v2/unet.bin")
        #expect(try script.sweep("--limit 1").calls == (isPinned ? 0 : 1))
    }

    @Test(arguments: ["link", "os.path.realpath(link)", "'../training/' + os.readlink(link)"])
    func aLinkAboveTheScriptStaysALink(path: String) throws {
        for name in ["a", "b"] { try project.write(name, to: "../training/\(name).pt") }
        let link = project.path("../training") + "/latest.pt"
        try script.writeModel("link = '../training/latest.pt'; open(\(path)).read()")
        for (target, calls) in [("a.pt", 1), ("a.pt", 0), ("b.pt", 1)] {
            unlink(link)
            try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: target)
            #expect(try script.sweep("--limit 1").calls == calls)
        }
    }

    @Test func aDeletedCheckpointKeepsItsResults() throws {
        try project.write("1", to: "last.pt")
        try script.writeModel("try: open('last.pt').read()\nexcept Exception: net.VALUE = 0")
        try script.plan("options: {ckpt: [./a.ckpt, ./b.ckpt]}")
        try script.sweep("--limit 2")
        let before = try script.videos()
        try remove("a.ckpt")
        try remove("last.pt")
        let again = try project.run(["sweep", "plan.yaml", "--out", "out", "--limit", "2"])
        #expect(again.errors.contains("a.ckpt, last.pt no longer exist"))
        #expect(!again.output.contains("no longer exist"))
        #expect(try script.videos() == before)

        // This model turns out to run without the file, and its videos must not be mixed with the others.
        try script.plan("options: {ckpt: b.ckpt}")
        try script.sweep(status: 2)
        #expect(try script.sweep().calls == 3)
    }

    @Test func deletingAFileThatTheCodeDoesWithoutIsAChange() throws {
        for file in ["ema.pt", "last.pt"] { try project.write("1", to: file) }
        try script.writeModel(
            """
            try: open('ema.pt').read()
            except FileNotFoundError: net.VALUE = 0
            try: open('last.pt').read()
            except FileNotFoundError: raise RuntimeError('train first')
            """)
        try script.sweep()
        try remove("ema.pt")
        #expect(try script.sweep().calls == 3)
        try remove("last.pt")
        #expect(try script.sweep().calls == 0)
    }

    @Test func aModelThatCannotStartWithoutItsCheckpointKeepsItsResults() throws {
        for file in ["train/a.ckpt", "train/b.ckpt"] { try project.write(file, to: file) }
        try script.writeModel(fields: "restart=['ckpt'], version=open(given['ckpt']).read()")
        try script.plan("options: {ckpt: [train/a.ckpt, train/b.ckpt]}")
        try script.sweep()
        try project.write("trained", to: "train/a.ckpt")
        try script.sweep()
        let before = try script.videos()
        try remove("train/a.ckpt")
        let again = try script.sweep()
        #expect(again.calls == 0 && again.messages.contains("a.ckpt no longer exists"))
        #expect(try script.videos() == before)
        #expect(try script.column("SELECT count(DISTINCT variant) FROM run_video") == [2])

        try script.plan("options: {ckpt: misspelt.ckpt}")
        try script.sweep(status: 64)
    }

    @Test func aTrialDecidesWhetherVideosCanBeKept() throws {
        try script.sweep()
        try script.append("# a comment", to: "net.py")
        try script.sweep("--limit 1")
        #expect(try script.sweep("--keep-videos").calls == 0)
        #expect(try script.sweep().calls == 0)

        try project.write("trained", to: "a.ckpt")
        try script.sweep("--limit 1")
        let rejected = try script.sweep("--keep-videos", status: 64)
        #expect(rejected.messages.contains("edit of a.ckpt clearly differ"))
        #expect(try script.sweep().calls == 2)

        try project.write("saved again", to: "a.ckpt")
        #expect(try script.sweep("--keep-videos").calls == 0)
    }

    @Test func keepingVideosDoesNotJoinBranches() throws {
        try script.sweep()
        let main = try script.videos()
        try project.write("VALUE = 2\n", to: "net.py")
        try script.sweep()
        try project.write("VALUE = 1\n", to: "net.py")
        try script.append("# a comment", to: "model.py")
        #expect(try script.sweep("--keep-videos").calls == 0)
        #expect(try script.videos() == main)
    }

    @Test func shardsAreComparedByWhatTheyRead() throws {
        try script.writeModel("if False: import trainer\nopen('config.json').read()")
        for (shard, configuration) in [(1, "{}"), (2, "{ }")] {
            try project.write("VALUE = \(shard)", to: "trainer.py")
            try project.write(configuration, to: "config.json")
            try script.sweep("--shard \(shard)/2", out: "\(shard)/shard")
        }
        try project.write("{}", to: "config.json")
        let merge = "merge plan.yaml 1/shard 2/shard --out out"
        let rejected = try script.run(merge, status: 65).messages
        #expect(rejected.contains("2/shard was made with another version of config.json."))

        try script.append("# a comment", to: "net.py")
        #expect(try script.run("\(merge) --keep-videos").messages.contains("config.json, net.py"))
        #expect(try script.sweep().calls == 0)
        #expect(try script.videos() == script.freshVideos())
    }

    @Test func theGateDoesNotPassOnReplacedVideos() throws {
        for number in 0..<8 { try project.put("videos/\(number).npy", number) }
        for out in ["old", "new"] { try script.run("score videos --metrics flicker --out \(out)") }
        let gate = ["compare", "new", "old", "--fail-if-worse"]
        try remove("videos/0.npy")
        try project.run(gate)
        try project.put("videos/1.npy", 99)
        #expect(
            try project.run(gate, status: 4).output.contains(
                "1 video file was replaced after scoring (1.npy)"))
    }
}
