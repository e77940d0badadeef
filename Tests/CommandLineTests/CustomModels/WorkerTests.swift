import Foundation
import Store
import TestSupport
import Testing

/// Programs of the user's as generators and judges. These are shell scripts, which need nothing else.
@Suite("Workers", .slow) struct WorkerTests {
    private let workspace: Workspace

    /// A worker that copies a clip, or does something else for samples with a ball.
    init() throws {
        workspace = try Workspace()
        _ = try workspace.clip("clip.mp4", frames: 16)
        try write(
            """
            echo '{"protocol":1,"name":"Copier","frames":16,"options":{"how":{"default":"good"}}}'
            while read -r line; do
              field() { printf '%s' "$line" | sed "s/.*\\"$1\\":\\"*\\([^\\",}]*\\).*/\\1/"; }
              id=$(field id); out=$(field output); how=$(field how)
              echo "$id" >> '\(workspace.path("asked"))'
              case "$line" in *ball*) ;; *) how=good;; esac
              case $how in
                crash) echo 'no memory' >&2; exit 3;;
                hang) sleep 60;;
                half) head -c 1000 '\(workspace.path("clip.mp4"))' > "$out.mp4"; echo "{\\"id\\":$id}";;
                rubbish) echo hello;;
                refuse) echo "{\\"id\\":$id,\\"error\\":\\"the prompt is empty\\"}";;
                none) echo "{\\"id\\":$id}";;
                *) cp '\(workspace.path("clip.mp4"))' "$out.mp4"; echo '{"progress":0.5}'; echo "{\\"id\\":$id}";;
              esac
            done
            """, to: "copier")
    }

    private func write(_ script: String, to name: String) throws {
        try workspace.write("#!/bin/sh\n" + script + "\n", to: name)
        try makeExecutable(workspace.path(name))
    }

    private func arguments(_ out: String, _ more: [String] = []) throws -> [String] {
        [
            "sweep", try TinyInputs.samples, "--limit", "4", "--generator", workspace.path("copier"),
            "--metrics",
            "temporal_flickering", "--out", workspace.path(out),
        ] + more
    }

    private func run(_ out: String, _ more: [String] = []) throws -> ChildProcess {
        try Tool.run(arguments(out, more))
    }

    @Test func theVideosOfAProgramAreKeptAsTheyAre() throws {
        let result = try run("out")
        #expect(result.status == 0 && result.output.contains("Copier"), "\(result.errors)")
        let files = FileManager.default.enumerator(atPath: workspace.path("out/videos"))?.compactMap {
            $0 as? String
        }
        let copies = (files ?? []).filter { $0.hasPrefix("Copier") && $0.hasSuffix(".mp4") }
        #expect(copies.count == 4)
        for copy in copies {
            #expect(
                FileManager.default.contentsEqual(
                    atPath: workspace.path("out/videos/\(copy)"), andPath: workspace.path("clip.mp4")))
        }
        // Nothing is asked twice, and other options are another variant.
        func asked() throws -> Int {
            try String(contentsOfFile: workspace.path("asked"), encoding: .utf8).split(separator: "\n").count
        }
        #expect(try run("out").status == 0 && asked() == 4)
        #expect(try run("out", ["--generator-option", "how=else"]).status == 0 && asked() == 8)
    }

    /// Several workers share the samples, each with a card of its own.
    @Test func everyWorkerHasACard() throws {
        try write(
            """
            echo '{"protocol":1,"name":"Cards","frames":16}'
            while read -r line; do
              echo "$CUDA_VISIBLE_DEVICES" >> '\(workspace.path("cards"))'
              out=$(printf '%s' "$line" | sed 's/.*"output":"\\([^"]*\\)".*/\\1/')
              # Wait up to a minute for the other worker, so that one does not take all samples.
              for _ in $(seq 600); do
                [ "$(sort -u '\(workspace.path("cards"))' | wc -l)" -lt 2 ] || break
                sleep 0.1
              done
              cp '\(workspace.path("clip.mp4"))' "$out.mp4"
              echo "{\\"id\\":$(printf '%s' "$line" | sed 's/.*"id":\\([0-9]*\\).*/\\1/')}"
            done
            """, to: "cards-worker")
        let result = try Tool.run([
            "sweep", TinyInputs.samples, "--limit", "6", "--generator", workspace.path("cards-worker"),
            "--workers", "2",
            "--metrics", "temporal_flickering", "--out", workspace.path("cards-out"),
        ])
        #expect(result.status == 0, "\(result.errors)")
        let cards = try String(contentsOfFile: workspace.path("cards"), encoding: .utf8).split(
            separator: "\n")
        #expect(cards.count == 6 && Set(cards) == ["0", "1"], "\(cards)")
    }

    /// Rows of one program with different options are its ablation; machines share the samples.
    @Test(.withReports) func shardsOfAPlanWithTwoFormsOfAProgram() throws {
        let fixture = try SweepFixture(
            """
            test_sets: [\(TinyInputs.testSet(limit: 4))]
            models:
              - { model: \(workspace.path("copier")), name: with }
              - { model: \(workspace.path("copier")), name: without, options: { how: else } }
            metrics: [temporal_flickering]
            """)
        for shard in 1...2 {
            let result = try fixture.shard(shard, of: 2, "shard \(shard)")
            #expect(result.status == 0, "\(result.errors)")
        }
        let merged = try fixture.merge(["shard 1", "shard 2"], "out")
        #expect(merged.status == 0, "\(merged.errors)")
        let asked = try String(contentsOfFile: workspace.path("asked"), encoding: .utf8)
        #expect(asked.split(separator: "\n").count == 8)
        let report = try String(contentsOfFile: fixture.path("out/details.md"), encoding: .utf8)
        let summary = try String(contentsOfFile: fixture.path("out/tables/summary.md"), encoding: .utf8)
        for name in ["with", "without"] {
            #expect(summary.withoutPadding.contains("| \(name) |"), "\(summary)")
        }
        #expect(report.contains("N = 4 videos per model"), "\(report.prefix(2000))")
    }

    /// Two of the four samples show balls.
    @Test(arguments: [
        ("crash", "crashed (exit code 3)"), ("hang", "gave no answer for 10 s"), ("half", "a complete video"),
        ("rubbish", "found “hello”"), ("refuse", "the prompt is empty"),
        ("none", "expected a video, found none"),
    ])
    func aFailureCostsOneSample(how: String, reason: String) throws {
        // The limit also holds for the healthy samples, which take milliseconds on an idle machine.
        let options = ["--generator-option", "how=\(how)"] + (how == "hang" ? ["--time-limit", "10"] : [])
        let result = try run(how, options)
        #expect(result.status == 2 && result.errors.contains("Copier"), "\(result.errors)")
        #expect(result.errors.contains(reason), "\(result.errors)")
        let scored = try Store(path: workspace.path("\(how)/store.sqlite"), access: .readOnly)
            .rows("SELECT sample FROM scores_long WHERE value NOTNULL ORDER BY sample")
        #expect(scored == [#""v15""#, #""v29""#])
        let log = workspace.path("\(how)/logs/Copier.log")
        if how == "crash" { #expect(try String(contentsOfFile: log, encoding: .utf8).contains("no memory")) }
        // The next run tries again.
        #expect(try run(how, options).status == 2)
    }

    @Test(.withReports) func whoeverNeverWorksIsGivenUp() throws {
        try write("echo '{\"protocol\":1,\"name\":\"Never\"}'\nread -r line\nexit 1", to: "never")
        let result = try Tool.run([
            "sweep", TinyInputs.samples, "--limit", "6", "--generator", workspace.path("never"), "--metrics",
            "temporal_flickering", "--out", workspace.path("out"),
        ])
        #expect(
            result.status == 2 && result.errors.contains("5 videos of Never failed in a row"),
            "\(result.errors)")
    }

    @Test(arguments: [SIGINT, SIGKILL]) func noProcessIsLeftBehind(signal: Int32) throws {
        try write(
            "echo '{\"protocol\":1,\"name\":\"Slow\"}'\nread -r line\necho $$ > '\(workspace.path("pid"))'\nsleep 61 & wait",
            to: "slow")
        let child = try Tool.start([
            "sweep", TinyInputs.samples, "--limit", "1", "--generator", workspace.path("slow"), "--out",
            workspace.path("out"),
            "--metrics", "temporal_flickering",
        ])
        var worker: pid_t = 0
        while worker == 0, try child.isRunning() {
            let text = (try? String(contentsOfFile: workspace.path("pid"), encoding: .utf8)) ?? ""
            worker = pid_t(text.trimmingCharacters(in: .whitespacesAndNewlines)) ?? 0
            usleep(20_000)
        }
        try child.send(signal)
        #expect(try child.wait() == (signal == SIGINT ? 130 : -SIGKILL))
        // The group has the worker's number.
        for _ in 0..<1500 where kill(-worker, 0) == 0 { usleep(20_000) }
        #expect(worker > 0 && kill(-worker, 0) != 0)
    }

    @Test func programsThatAreNoneAreRefusedAtOnce() throws {
        func errors(_ arguments: [String]) throws -> String {
            let result = try Tool.run(["sweep", "demo", "--dry-run"] + arguments)
            #expect([64, 65].contains(result.status), "\(result.errors)")
            return result.errors
        }
        try workspace.write("text", to: "text")
        #expect(try errors(["--generator", workspace.path("text")]).contains("chmod +x"))
        try write("echo hello", to: "hello")
        #expect(try errors(["--generator", workspace.path("hello")]).contains("found “hello”"))
        #expect(try errors(["--generator", "consisti2w"]).contains("consisti2v"))
        let copier = ["--generator", workspace.path("copier"), "--generator-option"]
        #expect(try errors(copier + ["hov=1"]).contains("one of how"))
        #expect(try errors(["--generator-option", "how=1"]).contains("--steps"))
    }

    @Test func judgesAreMetrics() throws {
        try write(
            """
            echo '{"protocol":1,"name":"Frame count","range":[0,100],"pictures":3,"family":"motion"}'
            while read -r line; do
              id=$(printf '%s' "$line" | sed 's/.*"id":\\([0-9]*\\).*/\\1/')
              case "$line" in *b.mp4*) echo "{\\"id\\":$id,\\"value\\":101}";; *) echo "{\\"id\\":$id,\\"value\\":7}";; esac
            done
            """, to: "count")
        try FileManager.default.createDirectory(
            atPath: workspace.path("videos"), withIntermediateDirectories: true)
        for name in ["a", "b", "c"] { _ = try workspace.clip("videos/\(name).mp4") }
        let score = [
            "score", workspace.path("videos"), "--verbose", "--out", workspace.path("out"), "--metrics",
        ]
        let first = try Tool.run(score + [workspace.path("count")])
        #expect(
            first.status == 2
                && first.output.contains("frame_count@external  ↑       7.00 [7.00, 7.00]       2"),
            "\(first.output)")
        #expect(first.output.contains("expected 0.0 to 100.0, found 101.0"))
        // Another program of the same name gives other values.
        let script = try String(contentsOfFile: workspace.path("count"), encoding: .utf8)
        try write(script.replacing("\\\"value\\\":7}", with: "\\\"value\\\":8}"), to: "count")
        let edited = try Tool.run(score + [workspace.path("count")])
        #expect(
            edited.output.contains("frame_count@external  ↑       8.00 [8.00, 8.00]       2"),
            "\(edited.output)")
        let second = try Tool.run(score + ["temporal_flickering,\(workspace.path("count"))"])
        #expect(
            second.output.contains("frame_count@external") && second.output.contains("temporal_flickering"))
        let again = try Tool.run(["reproduce", workspace.path("out"), "--execute"])
        #expect(again.status == 0 && again.output.contains("5 of 5 numbers"), "\(again)")
    }

    @Test func aJudgeIsAskedOnceAboutTheSameContents() throws {
        try write(
            """
            echo '{"protocol":1,"name":"Costly"}'
            while read -r line; do
              id=$(printf '%s' "$line" | sed 's/.*"id":\\([0-9]*\\).*/\\1/')
              echo asked >> '\(workspace.path("questions"))'
              echo "{\\"id\\":$id,\\"value\\":$(wc -l < '\(workspace.path("questions"))')}"
            done
            """, to: "costly")
        try FileManager.default.createDirectory(
            atPath: workspace.path("videos"), withIntermediateDirectories: true)
        /// Every value is the number of the question that it answered.
        func values(of variantID: String) throws -> [Double?] {
            let result = try Tool.run([
                "score", variantID + workspace.path("videos"), "--out", workspace.path("out"), "--metrics",
                workspace.path("costly"),
            ])
            try #require(result.status == 0, "\(result)")
            let store = try Store(path: workspace.path("out/store.sqlite"), access: .readOnly)
            let run = try #require(try store.runs().last).id
            return try store.videos(run: run).map { try store.scores(run: run)[$0.id]?.first?.value }
        }
        for (start, name) in ["a", "b"].enumerated() {
            _ = try workspace.clip("videos/\(name).mp4", start: start)
        }
        #expect(try values(of: "") == [1, 2])
        #expect(try values(of: "A=") == [1, 2])
        _ = try workspace.clip("videos/c.mp4", start: 20)
        _ = try workspace.clip("videos/b.mp4", start: 30)
        #expect(try values(of: "A=") == [1, 3, 4])
        try workspace.write("a red ball", to: "videos/a.txt")
        #expect(try values(of: "B=") == [5, 3, 4])
    }

    @Test func judgesOfOneNameAreRefused() throws {
        _ = try workspace.clip("a.mp4")
        for (file, name) in [("one", "Motion quality"), ("two", "motion-quality")] {
            try write(
                "echo '{\"protocol\":1,\"name\":\"\(name)\"}'; while read -r line; do :; done", to: file)
        }
        let judges = "\(workspace.path("one")),\(workspace.path("two"))"
        let result = try Tool.run(["score", workspace.path("a.mp4"), "--metrics", judges])
        #expect(
            result.status == 64 && result.errors.contains("a name that no other judge has"),
            "\(result.errors)")
    }

    @Test func importedMetricsOfOneIDAreRefused() throws {
        let rows = ["C+", "C-"].map { "balls-0000.mp4,\($0),3" }
        try workspace.write((["video,metric,value"] + rows).joined(separator: "\n"), to: "scores.csv")
        let result = try Tool.run([
            "import-scores", workspace.path("scores.csv"), "--suite", "demo", "--out", workspace.path("out"),
        ])
        #expect(result.status == 65 && result.errors.contains("“C+” and “C-”"), "\(result.errors)")
    }

    /// One report has both, and a video that cannot be read keeps its score.
    @Test(.withReports) func scoresOfOnesOwnVideosJoinThoseOfMetrics() throws {
        try FileManager.default.createDirectory(
            atPath: workspace.path("videos"), withIntermediateDirectories: true)
        for name in ["a", "b", "c"] { _ = try workspace.clip("videos/\(name).mp4") }
        try workspace.write("broken", to: "videos/b.mp4")
        try workspace.write(
            "video,metric,value\nvideos/a.mp4,Beauty,1\nvideos/b.mp4,Beauty,2\nvideos/c.mp4,Beauty,6",
            to: "scores.csv")
        let videos = workspace.path("videos")
        let people = try Tool.run([
            "import-scores", workspace.path("scores.csv"), "--suite", "folder", "--data", videos, "--out",
            workspace.path("people"), "--verbose",
        ])
        #expect(people.status == 0 && people.output.contains("3.00 [-3.57, 9.57]       3"), "\(people)")
        #expect(
            people.errors.contains("scores imported, but their video cannot be read: \(videos)/b.mp4"),
            "\(people.errors)")
        _ = try Tool.run([
            "score", videos, "--metrics", "temporal_flickering", "--out", workspace.path("scored"),
        ])
        let joined = try Tool.run([
            "report", workspace.path("scored"), workspace.path("people"), "--out", workspace.path("both"),
        ])
        #expect(joined.status == 0, "\(joined.errors)")
        let report = try String(contentsOfFile: workspace.path("both/details.md"), encoding: .utf8)
        #expect(report.contains("Beauty (external)") && report.contains("Temporal flickering"))
    }

    @Test(.withReports) func scoresFromElsewhereHaveIntervals() throws {
        let samples = ["balls", "boats", "fish", "houses", "sky", "vehicles", "windmills", "landscapes"]
        let rows = samples.flatMap { sample in
            ["Ann", "Bob"].flatMap { judge in
                ["A", "B"].map {
                    "\($0)/\(sample)-0000.mp4,Beauty,\($0 == "A" ? 2 : judge == "Ann" ? 4 : 5),\(judge)"
                }
            }
        }
        try workspace.write(
            (["video,metric,value,judge"] + rows + ["A/odd.mp4,Beauty,1,Ann"]).joined(separator: "\n"),
            to: "scores.csv")
        let result = try Tool.run([
            "import-scores", workspace.path("scores.csv"), "--suite", "demo", "--out", workspace.path("out"),
            "--verbose",
        ])
        #expect(result.status == 2 && result.errors.contains("A/odd.mp4: no sample has this name"))
        #expect(result.output.contains("2.00 [2.00, 2.00]  4.50* ▲ [4.50, 4.50]       8"), "\(result.output)")
        let report = try String(contentsOfFile: workspace.path("out/details.md"), encoding: .utf8)
        #expect(report.contains("Beauty (2 judges)"))
    }
}
