import Foundation
import GRDB
import Hashing
import Media
import Store
import TestSupport
import Testing

@Suite("Results stay where and as they were", .slow, .withReports)
struct KeepingTests {
    let workspace: Workspace

    init() throws { workspace = try Workspace() }

    /// Runs in a folder of the workspace.
    private func tool(_ arguments: [String], in folder: String = "", environment: [String: String] = [:])
        throws
        -> ChildProcess
    {
        try ChildProcess.run(
            ["/usr/bin/env", "-C", workspace.path(folder), Tool.path] + arguments, environment: environment)
    }

    @Test("Every input has a folder of its own, however it is named")
    func folders() throws {
        for folder in ["one/demo", "two/demo"] {
            try FileManager.default.createDirectory(
                atPath: workspace.path(folder), withIntermediateDirectories: true)
            _ = try workspace.clip(folder + "/a.mp4", frames: folder.hasPrefix("one") ? 4 : 6)
        }
        func report(_ arguments: [String], in folder: String = "") throws -> String {
            let result = try tool(
                ["score"] + arguments + ["--metrics", "temporal_flickering", "--quiet"], in: folder)
            #expect(result.status == 0, "\(result.errors)")
            return String(result.output.split(separator: "\n").last ?? "")
        }
        #expect(try report(["one/demo"]) == "report: runs/demo/report.md")
        #expect(try report(["two/demo/"]) == "report: runs/demo-2/report.md")
        #expect(try report([workspace.path("two/../one/demo")]) == "report: runs/demo/report.md")
        #expect(try report(["one/demo/a.mp4"]) == "report: runs/a/report.md")
        let testSet = try tool(["sweep", "demo", "--dry-run"])
        #expect(testSet.status == 0)
        let store = try Store(path: workspace.path("runs/demo/store.sqlite"), access: .readOnly)
        #expect(try store.runs().count == 1)
    }

    @Test("A report's folder leads to the store that its run was given")
    func elsewhere() throws {
        _ = try workspace.clip("a.mp4")
        let score = try tool(
            ["score", "a.mp4", "--metrics", "temporal_flickering", "--out", "out", "--store", "kept.sqlite"])
        #expect(score.status == 0, "\(score.errors)")
        let report = try tool(["report", "out", "--out", "again"])
        #expect(report.status == 0, "\(report.errors)")
        let explained = try tool(["explain", "out:1:summary:videos/temporal_flickering"])
        #expect(explained.status == 0, "\(explained.errors)")
    }

    @Test("Too few open files are said to be the reason")
    func openFiles() throws {
        let result = try ChildProcess.run([
            "/usr/bin/env", "sh", "-c", "ulimit -n 6; exec \"$1\" list test-sets", "sh", Tool.path,
        ])
        #expect(result.status == 64)
        #expect(result.errors.hasPrefix("error: ulimit -n: expected at least 32 open files, found “6”."))
    }

    @Test("A store on a full disk becomes small where it lies", .needs(.privateMounts))
    func pruning() throws {
        let store = try Store(path: workspace.path("store.sqlite"))
        let extractor = ExtractorRecord(
            hash: "e", name: "e", version: 1, weightsName: "w", weightsHash: "w", provenance: "synthetic",
            arithmetic: "fp32")
        try store.keep(
            (0..<300).map {
                FeatureRecord(
                    address: .init(extractor: "e", preprocessing: "p", kind: .frames, content: "\($0)"),
                    elements: [Float](repeating: 1, count: 16 * 768), rows: 16, columns: 768)
            }, extractors: [extractor])
        try store.close()
        let script = """
            mount -t tmpfs -o size=$(($(stat -c %s store.sqlite) / 1024 + 100))k none disk || exit 99
            cp store.sqlite disk
            "$1" cache prune --store disk/store.sqlite --max-size 1M; echo "status $?"
            stat -c "%s bytes" disk/store.sqlite
            """
        try FileManager.default.createDirectory(
            atPath: workspace.path("disk"), withIntermediateDirectories: true)
        let result = try ChildProcess.run([
            "/usr/bin/env", "-C", workspace.folder, "unshare", "-rm", "sh", "-c", script, "sh", Tool.path,
        ])
        #expect(result.output.contains("status 0"), "\(result.errors)")
        let size = result.output.split(separator: "\n").last?.prefix { $0.isNumber }
        #expect(try #require(size.flatMap { Int($0) }) < 1_500_000)
    }

    /// Bytes read of each file while they are scored, for each byte that it has.
    private func readings(of files: [String]) throws -> [Double] {
        let trace = workspace.path("trace")
        let result = try ChildProcess.run(
            [
                "/usr/bin/env", "strace", "-f", "-y", "-e", "trace=read,pread64,readv", "-o", trace,
                Tool.path,
                "score", "--metrics", "temporal_flickering", "--out", workspace.path("out"),
            ] + files)
        #expect(result.status == 0, "\(result.errors)")
        let lines = try String(contentsOfFile: trace, encoding: .utf8).split(separator: "\n")
        return try files.map { file in
            let counts = lines.filter { $0.contains("\(file)>") }
                .compactMap { $0.split(separator: " ").last.flatMap { Int($0) } }
            return Double(counts.reduce(0, +))
                / Double(try Data(contentsOf: URL(fileURLWithPath: file)).count)
        }
    }

    @Test(
        "A video is read once, and not again while it stays the same", .needs(.strace),
        arguments: [0, 1 << 22])
    func reading(padding: Int) throws {
        let clips = try (0..<5).map { try workspace.clip("clip\($0).mp4", start: 7 * $0) }
        for clip in clips where padding > 0 {
            // Space at the end of the file, which no decoder looks at.
            var bytes = try Data(contentsOf: URL(fileURLWithPath: clip))
            bytes += [0, 0x40, 0, 0] + Array("free".utf8) + [UInt8](repeating: 0, count: padding - 8)
            try bytes.write(to: URL(fileURLWithPath: clip))
        }
        let first = try readings(of: clips).sorted()
        #expect(first.prefix(2).allSatisfy { $0 >= 1 && $0 < 1.05 })
        // The three videos of the report's animated picture are checked and decoded for it.
        #expect(first.allSatisfy { $0 < 3.15 })
        #expect(try readings(of: clips).allSatisfy { $0 == 0 })
    }

    @Test("The report of a finished run is not written again until a file that it read or wrote changes")
    func repeatedRuns() throws {
        try FileManager.default.createDirectory(
            atPath: workspace.path("clips/deep"), withIntermediateDirectories: true)
        _ = try workspace.clip("clips/deep/a.mp4")
        /// What the command prints, and whether it had to write the report for that.
        func score() throws -> (output: String, isNew: Bool) {
            let result = try tool(["score", "clips", "--metrics", "temporal_flickering", "--out", "out"])
            #expect(result.status == 0, "\(result.errors)")
            return (result.output, result.errors.contains("writing report"))
        }
        let first = try score()
        #expect(first.isNew)
        #expect(try score() == (first.output, false))
        let changes: [(name: String, change: () throws -> Void)] = [
            (
                "a report deleted",
                { try FileManager.default.removeItem(atPath: workspace.path("out/report.html")) }
            ),
            ("a video added", { _ = try workspace.clip("clips/deep/b.mp4", start: 9) }),
            ("a video changed", { _ = try workspace.clip("clips/deep/a.mp4", start: 40) }),
            ("prompts added", { try workspace.write("a: a cat\nb: a dog\n", to: "clips/prompts.txt") }),
            ("prompts changed", { try workspace.write("a: a cat\nb: a fox\n", to: "clips/prompts.txt") }),
        ]
        for (name, change) in changes {
            try change()
            #expect(try score().isNew, "\(name)")
            // What is told about a change is not told twice.
            _ = try score()
            #expect(try !score().isNew, "\(name)")
        }
        #expect(FileManager.default.fileExists(atPath: workspace.path("out/report.html")))
    }

    /// A clip that takes a while to score.
    private func longClip(_ name: String) throws -> String {
        let image = RGBImage(width: 640, height: 480, pixels: [UInt8](repeating: 90, count: 640 * 480 * 3))
        let writer = try VideoWriter(
            path: workspace.path(name), width: 640, height: 480, frameRate: FrameRate(8))
        for _ in 0..<1500 { try writer.append(image) }
        try writer.finish()
        return workspace.path(name)
    }

    @Test("A clip that a process crashed on is left out next time; one that it was killed with is not")
    func crashes() throws {
        let clips = [
            try workspace.clip("a.mp4"), try longClip("b.mp4"),
            try workspace.clip("c.mp4", start: 5),
        ]
        let long = try SHA256.hex(ofFile: clips[1])
        let claims = workspace.path("out/store.sqlite-claims")
        func score(_ options: [String] = []) -> [String] {
            ["score"] + clips + ["--metrics", "temporal_flickering", "--out", workspace.path("out")] + options
        }
        /// What the process says about itself; the bytes behind it are of earlier ones.
        func claim() -> Substring? {
            (try? String(contentsOfFile: claims, encoding: .utf8))?.prefix { $0 != "\n" }
        }
        func stop(_ signal: Int32) throws {
            let before = claim()
            let status = try Tool.stop(
                score(), with: signal,
                once: { claim().map { $0 != before && $0.contains(long) } == true },
                reset: { try FileManager.default.removeItem(atPath: workspace.path("out")) })
            #expect(status != 0)
        }
        try stop(SIGKILL)
        try stop(SIGSEGV)
        let next = try Tool.run(score())
        #expect(next.status == 2 && next.output.contains("it crashed the program before"))
        let store = try Store(path: workspace.path("out/store.sqlite"), access: .readOnly)
        #expect(try store.rows("SELECT count(*) FROM score WHERE status = 'finished'") == ["2"])
        #expect(try Tool.run(score()).status == 2)
        #expect(try Tool.run(score(["--retry-crashed"])).status == 0)
    }

    @Test("An input image that a process crashed on is left out next time")
    func imageCrash() throws {
        let clip = try workspace.clip("a.mp4")
        let image = workspace.path("frames/a.png")
        try FileManager.default.createDirectory(
            atPath: workspace.path("frames"), withIntermediateDirectories: true)
        try PNGWriter.write(
            RGBImage(width: 64, height: 64, pixels: [UInt8](repeating: 90, count: 64 * 64 * 3)), to: image)
        func score(_ metric: String) throws -> ChildProcess {
            try Tool.run([
                "score", clip, "--images", workspace.path("frames"), "--metrics", metric, "--weights", "demo",
                "--out", workspace.path("out"),
            ])
        }
        #expect(try score("temporal_flickering").status == 0)
        try DatabaseQueue(path: workspace.path("out/store.sqlite")).write {
            try $0.execute(
                sql: "INSERT INTO crash SELECT ?, 11, code FROM engine",
                arguments: [SHA256.hex(ofFile: image)])
        }
        let next = try score("isim_first")
        #expect(next.status == 2 && next.output.contains("it crashed the program before"))
    }

    @Test("A video that a process crashed on is left out where its first frame would be animated")
    func crashOfFirstFrame() throws {
        try FileManager.default.createDirectory(
            atPath: workspace.path("clips"), withIntermediateDirectories: true)
        let clips = [try workspace.clip("clips/a.mp4"), try workspace.clip("clips/b.mp4", start: 5)]
        func run(_ options: [String] = []) throws -> ChildProcess {
            try Tool.run(
                [
                    "sweep", workspace.path("clips"), "--generator", TinyInputs.model,
                    "--metrics",
                    "temporal_flickering", "--out", workspace.path("out"),
                ] + options)
        }
        #expect(try run(["--limit", "1"]).status == 0)
        try DatabaseQueue(path: workspace.path("out/store.sqlite")).write {
            try $0.execute(
                sql: "INSERT INTO crash SELECT ?, 11, code FROM engine",
                arguments: [SHA256.hex(ofFile: clips[1])])
        }
        let next = try run()
        #expect(next.status == 2 && next.errors.contains("it crashed the program before"))
        #expect(try run(["--retry-crashed"]).status == 0)
    }

    @Test(
        "Another machine is sent to shards while a process works with a store", .needs(.privateHostNames))
    func machines() throws {
        let clip = try longClip("a.mp4")
        let out = workspace.path("out")
        let script = """
            score() { "$1" score "$2" --metrics temporal_flickering --out "$3" --quiet; }
            unshare -u sh -c 'hostname elsewhere; exec "$0" score "$1" --metrics temporal_flickering --out "$2"' "$@" &
            while ! grep -q reading "$3/store.sqlite-claims" 2>/dev/null; do sleep 0.01; done
            score "$@"; echo "status $?"; wait $!; echo "first $?"
            """
        let result = try ChildProcess.run(
            ["/usr/bin/env", "unshare", "-r", "sh", "-c", script, "sh", Tool.path, clip, out])
        #expect(result.output.contains("status 1") && result.output.contains("first 0"))
        #expect(result.errors.contains("on the machine “elsewhere”") && result.errors.contains("--shard 1/2"))
    }

    @Test("Kernels can be chosen and are told")
    func kernels() throws {
        let clip = try workspace.clip("a.mp4")
        func score(_ kernels: String, _ metric: String) throws -> ChildProcess {
            try Tool.run(
                ["score", clip, "--metrics", metric, "--out", workspace.path("out"), "--weights", "demo"],
                environment: ["I2VBENCH_KERNELS": kernels])
        }
        #expect(try score("portable", "temporal_flickering").status == 0)
        let store = try Store(path: workspace.path("out/store.sqlite"), access: .readOnly)
        #expect(try store.engines(run: 1).map(\.kernels) == ["portable"])
        let wrong = try score("sse", "temporal_flickering")
        #expect(
            wrong.status == 64 && wrong.errors.contains("expected kernels that this processor has (portable"))
    }
}
