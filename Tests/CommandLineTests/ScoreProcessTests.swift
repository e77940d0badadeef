import Foundation
import TestSupport
import GRDB
import Store
import Testing

@Suite("Scoring as a process", .slow)
struct ScoreProcessTests {
    let workspace: Workspace

    init() throws { workspace = try Workspace() }

    /// Scores with an empty cache of weights.
    func score(_ arguments: [String]) throws -> ChildProcess {
        try Tool.run(
            ["score"] + arguments + ["--out", workspace.path("out")],
            environment: ["I2VBENCH_CACHE": workspace.path("no weights")])
    }

    @Test("Programs get progress and errors as records", .withReports)
    func records() throws {
        struct Record: Decodable {
            var kind: String
            var text: String
            var done: Int?
            var total: Int?
        }
        func run(_ options: [String], status: Int) throws -> [Record] {
            let result = try Tool.run(
                ["score", workspace.path("clip.mp4"), "--out", workspace.path("out")] + options,
                environment: ["I2VBENCH_MESSAGES": "json"])
            #expect(result.status == status)
            return try result.errors.split(separator: "\n").filter { $0.first == "\u{1E}" }.map {
                try JSONDecoder().decode(Record.self, from: Data($0.dropFirst().utf8))
            }
        }
        _ = try workspace.clip("clip.mp4")
        let progress = try run(["--metrics", "temporal_flickering"], status: 0)
        #expect(progress.contains { $0.kind == "progress" && $0.done == 1 && $0.total == 1 })
        // An error of ours, and one of the argument parser.
        for options in [["--metrics", "nonsense"], ["--nonsense"]] {
            let errors = try run(options, status: 64)
            #expect(errors.map(\.kind) == ["error"])
            #expect(errors.allSatisfy { $0.text.contains("nonsense") && !$0.text.contains("Usage:") })
        }
    }

    @Test("A metric without weights is named with the remedy, the others are computed, the status is partial")
    func unavailable() throws {
        let clip = try workspace.clip("clip.mp4")
        let result = try score([clip, "--metrics", "temporal_flickering,subject_consistency"])
        #expect(result.status == 2)
        let line = try #require(
            result.output.split(separator: "\n").first { $0.hasPrefix("Temporal flickering") })
        #expect(line.split(separator: " ").compactMap { Double($0) }.first ?? 0 > 90)
        #expect(
            result.errors.contains(
                "not computed, weights missing: subject_consistency. Unset HF_HUB_OFFLINE and download them with "
                    + "`i2vbench weights fetch --metrics subject_consistency`"))
        #expect(!result.output.contains("https://"))
        let more = try score([clip, "--metrics", "subject_consistency", "--verbose"])
        #expect(more.output.contains(workspace.path("no weights")) && more.output.contains("https://"))
    }

    @Test("Without any metric that can be computed the status says so")
    func nothing() throws {
        let clip = try workspace.clip("clip.mp4")
        #expect(try score([clip, "--metrics", "subject_consistency"]).status == 69)
    }

    @Test("Videos that cannot be read are named, the others are scored", .withReports)
    func badVideos() throws {
        _ = try workspace.clip("good.mp4")
        try workspace.write("this is a text", to: "text.mp4")
        try Data().write(to: URL(fileURLWithPath: workspace.path("empty.mp4")))
        let whole = try Data(contentsOf: URL(fileURLWithPath: try workspace.clip("cut.mp4", frames: 40)))
        try whole.prefix(whole.count / 2).write(to: URL(fileURLWithPath: workspace.path("cut.mp4")))
        let names = ["good.mp4", "text.mp4", "empty.mp4", "cut.mp4"].map(workspace.path)
        let result = try score(names + ["--metrics", "temporal_flickering", "--per-video"])
        #expect(result.status == 2)
        for name in ["text", "empty", "cut"] {
            #expect(
                result.output.contains("failed: decode of 1 video (\(name)): \(workspace.path(name)).mp4"))
            #expect(!result.errors.contains("failed: \(name)"))
        }
        #expect(result.output.ranges(of: "failed: ").count == 3)
        let store = try Store(path: workspace.path("out/store.sqlite"), access: .readOnly)
        #expect(try store.rows("SELECT sample FROM scores_long WHERE value IS NOT NULL") == [#""good""#])
    }

    @Test("A file that the system does not let read costs only itself", .withReports)
    func unreadableVideo() throws {
        let clip = try workspace.clip("good.mp4")
        // Reading it fails even for root.
        try FileManager.default.createSymbolicLink(
            atPath: workspace.path("locked.mp4"), withDestinationPath: "/proc/self/mem")
        let result = try score([clip, workspace.path("locked.mp4"), "--metrics", "temporal_flickering"])
        #expect(result.status == 2)
        #expect(result.output.contains("locked.mp4: cannot be read"))
        #expect(result.output.contains("1 video used"))
    }

    @Test("Real clips are found by the ends of their paths, and what is asked of them holds for one run only")
    func realClips() throws {
        for (start, name) in ["made/cat/a", "made/dog/a", "made/x-0", "made/x-1"].enumerated() {
            for path in [name, name.replacing("made", with: "real")] {
                try FileManager.default.createDirectory(
                    atPath: workspace.path((path as NSString).deletingLastPathComponent),
                    withIntermediateDirectories: true)
                _ = try workspace.clip(path + ".mp4", start: 40 * start)
            }
        }
        func score(_ made: String, _ real: String, _ options: String...) throws -> ChildProcess {
            try self.score(
                [workspace.path(made), "--metrics", "psnr", "--reference", workspace.path(real)] + options)
        }
        #expect(try score("made", "real", "--verbose").output.contains(#/psnr +↑ +100\.00 .* 4\n/#))
        #expect(try score("made/cat", "real", "--verbose").output.contains("psnr    ↑       100.00       1"))
        try FileManager.default.createDirectory(
            atPath: workspace.path("large"), withIntermediateDirectories: true)
        _ = try workspace.clip("large/a.mp4", width: 80, height: 60)
        #expect(try score("made/cat", "large", "--match-size").status == 0)
        let strict = try score("made/cat", "large")
        #expect(strict.status == 2 && strict.output.contains("found 80×60; --match-size"))
    }

    @Test("A video behind a broken link is missing, and the status says so", .withReports)
    func brokenLink() throws {
        try FileManager.default.createDirectory(
            atPath: workspace.path("clips"), withIntermediateDirectories: true)
        _ = try workspace.clip("clips/good.mp4")
        try FileManager.default.createSymbolicLink(
            atPath: workspace.path("clips/gone.mp4"), withDestinationPath: "nowhere.mp4")
        let result = try score([workspace.path("clips"), "--metrics", "temporal_flickering"])
        #expect(result.status == 2)
        #expect(result.output.contains("1 skipped: 1 broken link to a video or folder (gone.mp4)"))
    }

    @Test(
        "A single frame has no flicker to measure: the score fails with the reason, no false row appears",
        .withReports)
    func oneFrame() throws {
        let clip = try workspace.clip("one.mp4", frames: 1)
        let result = try score([clip, "--metrics", "temporal_flickering"])
        #expect(result.status == 2 && result.output.contains("needs at least 2 frames"))
    }

    @Test("Images of odd sizes are scored", .needs(.ffmpeg), .withReports, arguments: [(1, 1), (2000, 3)])
    func oddSizes(width: Int, height: Int) throws {
        let path = workspace.path("odd.mkv")
        let script = [
            "/usr/bin/env", "ffmpeg", "-v", "error", "-f", "lavfi", "-i",
            // Without subsampled colours, a single pixel is a frame.
            "color=red:size=\(width)x\(height):rate=8,format=gbrp",
            "-frames:v", "3", "-c:v", "ffv1", path,
        ]
        #expect(try ChildProcess.run(script).status == 0)
        let result = try score([path, "--metrics", "temporal_flickering"])
        #expect(result.status == 0 && result.output.contains("100.00"))
    }

    @Test("A missing file, an unknown metric and an unwritable folder each say what is wrong")
    func badArguments() throws {
        let clip = try workspace.clip("clip.mp4")
        let missing = try score([workspace.path("no.mp4")])
        #expect(missing.status == 65 && missing.errors.contains(workspace.path("no.mp4")))
        let metric = try score([clip, "--metrics", "temporal_flikering"])
        #expect(metric.status == 64)
        #expect(
            metric.errors.hasPrefix(
                "error: unknown metric “temporal_flikering”. Did you mean temporal_flickering or temporal_flickering@long "
                    + "or temporal_flickering@static? `i2vbench list metrics` shows all names."))
        let folder = try Tool.run(["score", clip, "--out", "/proc/nowhere"])
        #expect(folder.status == 1 && folder.errors.contains("/proc/nowhere"))
        let testSet = try Tool.run(["sweep", "demoo", "--out", workspace.path("out")])
        #expect(testSet.status == 65 && testSet.errors.contains("did you mean “demo”"))
        let generator = try Tool.run(
            ["sweep", "demo", "--generator", "consistv", "--out", workspace.path("out")])
        #expect(generator.status == 65 && generator.errors.contains("did you mean “consisti2v”"))
        let seeds = try Tool.run(["sweep", "demo", "--seeds", "2..1", "--out", workspace.path("out")])
        #expect(seeds.status == 65 && seeds.errors.contains("seeds: expected numbers"))
    }

    @Test("A store from a later version, and a file that is no store, are refused and left alone")
    func badStores() throws {
        let clip = try workspace.clip("clip.mp4")
        let path = workspace.path("out/store.sqlite")
        #expect(try score([clip, "--metrics", "temporal_flickering"]).status == 0)
        try DatabaseQueue(path: path).write { try $0.execute(sql: "PRAGMA user_version = 99") }
        let newer = try score([clip])
        #expect(
            newer.status == 65 && newer.errors.contains(#/expected database version \d+ or older, found 99/#))
        try String(repeating: "text ", count: 1000).write(toFile: path, atomically: true, encoding: .utf8)
        let text = try score([clip])
        #expect(text.status == 65 && text.errors.contains("expected an i2vbench database"))
        #expect(try String(contentsOfFile: path, encoding: .utf8).hasPrefix("text text"))
    }

    @Test("A full disk ends with its name", .needs(.privateMounts))
    func fullDisk() throws {
        let clip = try workspace.clip("clip.mp4", frames: 60)
        let disk = workspace.path("disk")
        try FileManager.default.createDirectory(atPath: disk, withIntermediateDirectories: true)
        let script = """
            mount -t tmpfs -o size=128k none "$1" || exit 99
            "$2" score "$3" --metrics temporal_flickering --out "$1"/out --quiet; echo "status $?"
            ls -A "$1"/out
            """
        let result = try ChildProcess.run(
            ["/usr/bin/env", "unshare", "-rm", "sh", "-c", script, "sh", disk, Tool.path, clip])
        #expect(result.output.contains("status 1"))
        #expect(result.errors.contains("full") || result.errors.contains("No space left"))
        #expect(result.errors.contains(disk))
        #expect(!result.output.contains("report.md"))
    }

    @Test("Several folders are several systems in one table, to which later metrics are added")
    func variants() throws {
        for (variantID, start) in [("mine", 0), ("theirs", 40)] {
            try FileManager.default.createDirectory(
                atPath: workspace.path(variantID), withIntermediateDirectories: true)
            for name in ["a", "b"] {
                _ = try workspace.clip(
                    "\(variantID)/\(name).mp4", frames: 3, start: start, width: 128, height: 128)
            }
        }
        let folders = ["mine", "theirs"].map(workspace.path)
        let first = try score(folders + ["--metrics", "temporal_flickering"])
        #expect(first.status == 0 && first.output.contains(#/mine +theirs/#))
        try #require(score(folders + ["--metrics", "motion_smoothness", "--weights", "demo"]).status == 0)

        // The order of the variants does not matter for reuse.
        let both = try score(
            folders.reversed() + [
                "--metrics", "motion_smoothness,background_consistency", "--weights", "demo", "--verbose",
            ])
        #expect(both.output.contains("motion_smoothness") && both.output.contains("background_consistency"))
        #expect(both.output.contains(#/(?s)theirs.*mine/#))
        #expect(!both.errors.contains("amt_s"))
    }

    @Test("Why a metric cannot be computed is told as long as it is so")
    func skipped() throws {
        let clip = try workspace.clip("a.mp4")
        let prompts = workspace.path("list.csv")
        try Data("video,prompt\na.mp4,caf".utf8 + [0xE9, 0x0A]).write(to: URL(fileURLWithPath: prompts))
        let metrics = ["--metrics", "temporal_flickering,clipsim", "--weights", "demo"]
        let first = try score([clip, "--prompts", prompts] + metrics)
        #expect(first.status != 0 && first.errors.contains("list.csv"), "\(first.errors)")
        let next = try score([clip] + metrics)
        #expect(next.status == 64)
        #expect(next.errors.contains("no prompt; add prompts") && !next.errors.contains("list.csv"))
    }

    @Test(
        "Runs over the same samples are one table, whatever the files are called and whichever is missing",
        .withReports)
    func joinedRuns() throws {
        try workspace.write("01: a ball\n02: a boat\n03: a fish\n", to: "given.txt")
        for (variantID, names) in [("mine", ["01", "02", "03"]), ("theirs", ["1", "3"])] {
            try FileManager.default.createDirectory(
                atPath: workspace.path(variantID), withIntermediateDirectories: true)
            for name in names {
                _ = try workspace.clip("\(variantID)/\(name).mp4", start: 10 * (Int(name) ?? 0) + names.count)
            }
            let metrics = variantID == "mine" ? "temporal_flickering,clipsim" : "temporal_flickering"
            let run = try Tool.run(
                [
                    "score", workspace.path(variantID), "--metrics", metrics, "--weights",
                    "demo", "--out", workspace.path("run-" + variantID),
                ] + (variantID == "mine" ? ["--prompts", workspace.path("given.txt")] : []))
            #expect(run.status == 0)
        }
        let runs = ["run-mine", "run-theirs"].map(workspace.path)
        let result = try Tool.run(["report"] + runs + ["--out", workspace.path("both")])
        #expect(result.status == 0)
        let text = try String(contentsOfFile: workspace.path("both/details.md"), encoding: .utf8)
        #expect(text.withoutPadding.contains("| 98.46 ±0.05 (n=2) |"))
        #expect(text.contains("matched by file name, ignoring letter case, punctuation and leading zeros"))
        #expect(text.contains("theirs has no video for this sample"))
        // What one run skipped is no failure because another had prompts.
        #expect(!text.contains("## Failures"))
        // Each number leads to the run that knows it, under the name it has there.
        let page = try String(contentsOfFile: workspace.path("both/report.html"), encoding: .utf8)
        for cell in [
            "mine@1:videos:videos/temporal_flickering/03", "theirs@1:videos:videos/temporal_flickering/3",
        ] {
            #expect(page.contains("run-\(cell)"))
            let cell = workspace.path("run-" + cell)
            #expect(try Tool.run(["explain", cell]).status == 0)
        }
    }
}
