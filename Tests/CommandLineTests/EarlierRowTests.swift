import Foundation
import GRDB
import Hashing
import I2VBenchKit
import Statistics
import Store
import TestSupport
import Testing

@Suite("Rows that earlier runs computed for the same videos", .slow)
struct EarlierRowTests {
    private let workspace: Workspace

    init() throws {
        workspace = try Workspace()
        for (place, folder) in ["mine", "theirs", "real"].enumerated() {
            try FileManager.default.createDirectory(
                atPath: workspace.path(folder), withIntermediateDirectories: true)
            for (number, name) in ["a", "b", "c"].enumerated() {
                _ = try workspace.clip("\(folder)/\(name).mp4", start: 40 * place + 7 * number)
            }
        }
    }

    /// The values of the table, by metric and system.
    private func score(_ videos: [String], _ metrics: String, weights: String = "demo") throws -> [String:
        [String: Double]]
    {
        let result = try Tool.run(
            ["score"] + videos + ["--metrics", metrics, "--weights", weights, "--out", workspace.path("out")])
        try #require(result.status == 0, "\(result.output)\(result.errors)")
        return try status().report.aggregates.all.filter { $0.category == nil }.reduce(into: [:]) {
            $0[$1.metric, default: [:]][$1.system] = $1.summary.mean
        }
    }

    /// The last run as `view` shows it.
    private func status() throws -> RunStatus {
        let store = try Store(path: workspace.path("out/store.sqlite"), access: .readOnly)
        return try RunStatus(store: store, run: try #require(try store.runsByRequest().first))
    }

    private var mine: [String] { [workspace.path("mine")] }

    /// Synthetic weights have a network's published size. That of motion smoothness is cheap, but needs sides of 128 pixels.
    private func enlargeClipsForSmoothness() throws {
        for (number, name) in ["a", "b", "c"].enumerated() {
            _ = try workspace.clip("mine/\(name).mp4", frames: 3, start: 7 * number, width: 128, height: 128)
        }
    }

    private func prompts(_ lines: String) throws -> [String] {
        try workspace.write("video,prompt\n\(lines)\n", to: "given.csv")
        return ["--prompts", workspace.path("given.csv")]
    }

    private func named(_ mine: String, _ theirs: String) -> [String] {
        [
            "\(mine)=\(workspace.path("mine"))", "\(theirs)=\(workspace.path("theirs"))", "--reference",
            workspace.path("real"),
        ]
    }

    @Test(arguments: [("X", "Y"), ("B", "A")])
    func valuesFollowTheVideosOfRenamedSystems(_ mine: String, _ theirs: String) throws {
        let first = try score(named("A", "B"), "subject_consistency,fid@inception-2015")
        let second = try score(named(mine, theirs), "temporal_flickering")
        for metric in ["subject_consistency", "fid@inception-2015"] {
            let (one, other) = (try #require(first[metric]?["A"]), try #require(first[metric]?["B"]))
            #expect(one != other && second[metric] == [mine: one, theirs: other])
        }
        let explained = try Tool.run([
            "explain", "\(workspace.path("out")):2:summary:\(theirs)/fid@inception-2015", "--json",
        ])
        let record = try JSONSerialization.jsonObject(with: Data(explained.output.utf8)) as? [String: Any]
        #expect(record?["agreement"] as? String == "identical")
    }

    @Test func aNumberIsReproducedByTheRunThatComputedIt() throws {
        _ = try score(named("A", "B"), "subject_consistency,background_consistency")
        // A later run has only some of the videos.
        _ = try score(named("A", "B") + ["--limit", "2"], "subject_consistency")
        _ = try score(named("X", "Y"), "temporal_flickering", weights: "synthetic")
        for (metrics, count) in [
            ("subject_consistency", 3), ("vbench", 9), ("background_consistency", 3),
            ("subject_consistency", 3),
        ] {
            let again = try Tool.run([
                "reproduce", "\(workspace.path("out")):3:summary:Y/\(metrics)", "--execute",
            ])
            #expect(
                again.status == 0 && again.output.contains("\(count) of \(count) numbers"),
                "\(again.output)\(again.errors)")
        }
    }

    @Test func aRunIsReproducedWithItsEarlierRows() throws {
        // Only an option that is not repeated ends the list of real videos.
        _ = try score(["--reference", workspace.path("real"), "--json"] + mine, "psnr")
        _ = try score(mine, "subject_consistency")
        try FileManager.default.moveItem(
            atPath: workspace.path("mine/c.mp4"), toPath: workspace.path("mine/d.mp4"))
        try FileManager.default.moveItem(
            atPath: workspace.path("real/c.mp4"), toPath: workspace.path("real/d.mp4"))
        _ = try score(mine, "temporal_flickering")
        #expect(try status().report.content.provenance.earlierCommands?.count == 2)
        let again = try Tool.run(
            [
                "reproduce", workspace.path("out"), "--execute", "--json", "--out",
                workspace.path("at 12:30 h"),
            ])
        let check = try JSONSerialization.jsonObject(with: Data(again.output.utf8)) as? [String: Any]
        #expect(again.status == 0 && check?["values"] as? Int == 9, "\(again)")
        #expect(try Tool.run(["explain", workspace.path("at 12:30 h") + ":summary:videos/psnr"]).status == 0)
    }

    @Test func aRowOfFewerVideosTakesNoneFromAnother() throws {
        let real = ["--reference", workspace.path("real")]
        let whole = try #require(try score(mine + real, "psnr")["psnr"])
        _ = try score(mine + real + ["--limit", "2"], "ssim")
        #expect(try score(mine, "temporal_flickering")["psnr"] == whole)
    }

    private func causes(of metric: String) throws -> [Reason?] {
        try status().report.content.scores.filter { $0.metric == metric }.map(\.cause)
    }

    @Test func aMissingRealClipIsToldButNotStored() throws {
        try FileManager.default.removeItem(atPath: workspace.path("real/b.mp4"))
        _ = try score(mine + ["--reference", workspace.path("real")], "psnr")
        #expect(try causes(of: "psnr") == [nil, .lacks(.realClip), nil])
        _ = try score(mine, "temporal_flickering")
        #expect(try causes(of: "psnr") == [nil, .lacks(.realClip), nil])
        let store = try Store(path: workspace.path("out/store.sqlite"), access: .readOnly)
        #expect(try store.rows("SELECT count(*) FROM score WHERE status <> 'finished'") == ["0"])
    }

    @Test func oneVideoOfASampleMayLackItsRealClip() throws {
        for folder in ["mine", "theirs"] {
            try FileManager.default.removeItem(atPath: workspace.path("\(folder)/c.mp4"))
        }
        // Their prompts tell that `lake` is the sample `b`; its name fits no real clip.
        try FileManager.default.moveItem(
            atPath: workspace.path("theirs/b.mp4"), toPath: workspace.path("theirs/lake.mp4"))
        try workspace.write("video,prompt\na.mp4,a red ball\nb.mp4,a calm sea\n", to: "mine/metadata.csv")
        try workspace.write(
            "video,prompt\na.mp4,a red ball\nlake.mp4,a calm sea\n", to: "theirs/metadata.csv")
        _ = try score(named("A", "B"), "psnr")
        #expect(try causes(of: "psnr") == [nil, nil, nil, .lacks(.realClip)])
    }

    @Test func aMovementInAPathIsFoundInPlansThatDoNotNameIt() throws {
        _ = try workspace.clip("camera zooms in.mp4")
        try workspace.write("id,prompt,video\none,a lake,camera zooms in.mp4\n", to: "list.csv")
        _ = try score([workspace.path("list.csv")], "camera_motion")
        try DatabaseQueue(path: workspace.path("out/store.sqlite")).write {
            try $0.execute(
                sql:
                    "UPDATE run SET plan = json_remove(plan, '$.movementsInPaths') WHERE instr(plan, 'movementsInPaths')"
            )
            #expect($0.changesCount == 1)
        }
        _ = try score([workspace.path("list.csv")], "temporal_flickering")
        #expect(try status().record.id == 2 && causes(of: "camera_motion") == [nil])
    }

    @Test func rowsStayWhenTheVideosMoreThanDouble() throws {
        let first = try #require(try score(mine, "subject_consistency")["subject_consistency"]?["videos"])
        let all = ["mine", "theirs", "real"].map(workspace.path)
        #expect(try score(all, "temporal_flickering")["subject_consistency"] == ["mine": first])
    }

    @Test func aSmallTrialDoesNotDisplaceAWholeRow() throws {
        try enlargeClipsForSmoothness()
        let whole = try #require(try score(mine, "motion_smoothness")["motion_smoothness"])
        _ = try score(mine + ["--limit", "1"], "motion_smoothness", weights: "synthetic")
        #expect(
            try score(mine, "temporal_flickering", weights: "synthetic")["motion_smoothness"] == whole)
    }

    @Test func aLaterWholeRowReplacesThatOfATrial() throws {
        try enlargeClipsForSmoothness()
        _ = try score(mine + ["--limit", "1"], "motion_smoothness", weights: "synthetic")
        _ = try score(mine, "temporal_flickering")
        _ = try score(mine, "motion_smoothness")
        func values() throws -> Int {
            let store = try Store(path: workspace.path("out/store.sqlite"), access: .readOnly)
            return try RunStatus(store: store, run: 2).report.content.scores.count {
                $0.metric == "motion_smoothness" && $0.value != nil
            }
        }
        // A run shows what it has stored, until its command is given again.
        #expect(try values() == 1)
        _ = try score(mine, "temporal_flickering")
        #expect(try values() == 3)
    }

    @Test func aRowOfOneSystemLeavesTheSetsOfAllRanked() throws {
        _ = try score(mine, "subject_consistency")
        #expect(try score(named("A", "B"), "fid@inception-2015")["subject_consistency"]?.count == 1)
        #expect(try status().report.content.rankedSystems.ranked == ["A", "B"])
    }

    @Test func aPromptInThePathIsStillAnotherPrompt() throws {
        _ = try score(mine + prompts("a.mp4,a ball\nb.mp4,a ball\nc.mp4,a ball"), "clipsim")
        let other = try prompts("a.mp4,mine\nb.mp4,mine\nc.mp4,mine")
        #expect(try score(mine + other, "temporal_flickering")["clipsim"] == nil)
    }

    @Test func aRowBringsItsPromptInPlaceOfAFileName() throws {
        let video = [try workspace.clip("mine/a boat on the sea-0.mp4")]
        let given = try #require(
            try score(video + prompts("a boat on the sea-0.mp4,a ball"), "clipsim")["clipsim"])
        #expect(try score(video, "temporal_flickering")["clipsim"] == given)
        #expect(try status().gallery.items.map(\.prompt) == ["a ball"])
        #expect(try score(video, "overall_consistency")["clipsim"] == nil)
    }

    @Test(.withReports) func aRunByItsNumberShowsWhatItShowed() throws {
        try enlargeClipsForSmoothness()
        func table(_ folder: String) throws -> String {
            try String(contentsOfFile: workspace.path("\(folder)/aggregates.csv"), encoding: .utf8)
        }
        _ = try score(mine, "motion_smoothness")
        let shown = try table("out")
        let trial = try Tool.run(
            ["score"] + mine + [
                "--metrics", "motion_smoothness,temporal_flickering", "--weights", "synthetic", "--out",
                workspace.path("out"),
            ])
        #expect(trial.errors.contains("out@1"))
        _ = try Tool.run(["report", workspace.path("out:1"), "--out", workspace.path("then")])
        #expect(try table("then") == shown && table("out") != shown)
        // Repeated now, the first command has the later row, too.
        _ = try score(mine, "motion_smoothness")
        _ = try Tool.run(["report", workspace.path("out:1"), "--out", workspace.path("now")])
        #expect(try table("now") == table("out") && table("now") != shown)
    }

    @Test(.withReports) func aReportIsWrittenAgainOnlyIfItWasChanged() throws {
        let page = workspace.path("out/report.html")
        _ = try score(mine, "temporal_flickering")
        let (text, stamp) = (try String(contentsOfFile: page, encoding: .utf8), FileStamp(path: page))
        _ = try score(mine, "temporal_flickering")
        #expect(FileStamp(path: page) == stamp)
        try workspace.write("junk", to: "out/report.html")
        _ = try score(mine, "temporal_flickering")
        #expect(try String(contentsOfFile: page, encoding: .utf8) == text)
    }

    @Test func aRowOfSeveralRunsIsReproducedByAllThatStillCanBe() throws {
        for names in [["a", "b"], ["b", "c"]] {
            _ = try score(names.map { workspace.path("mine/\($0).mp4") }, "subject_consistency")
        }
        func reproduced(_ folder: String) throws -> ChildProcess {
            _ = try score([workspace.path(folder)], "temporal_flickering")
            return try Tool.run(["reproduce", workspace.path("out"), "--execute"])
        }
        let all = try reproduced("mine")
        #expect(all.status == 0 && all.output.contains("6 of 6 numbers"), "\(all)")
        try FileManager.default.moveItem(atPath: workspace.path("mine"), toPath: workspace.path("moved"))
        let own = try reproduced("moved")
        #expect(own.status == 0 && own.output.contains("3 of 3 numbers"), "\(own)")
    }

    @Test func aRowOfFewPromptsStaysAndBringsThem() throws {
        let first = try #require(try score(mine + prompts("b.mp4,a ball"), "clipsim")["clipsim"])
        #expect(try score(mine, "temporal_flickering")["clipsim"] == first)
        #expect(try status().gallery.items.map(\.prompt) == [nil, "a ball", nil])
    }

    @Test func aReportHasOneReferenceAndOnePromptForEachSample() throws {
        for (real, word, metrics) in [
            ("theirs", "boat", "fid@clean,clipsim"),
            ("real", "ball", "fid@inception-2015,overall_consistency"),
        ] {
            let given = try prompts("a.mp4,\(word)\nb.mp4,\(word)\nc.mp4,\(word)")
            _ = try score(mine + given + ["--reference", workspace.path(real)], metrics)
        }
        #expect(
            try score(mine, "temporal_flickering").keys.sorted()
                == ["fid@inception-2015", "overall_consistency", "temporal_flickering"])
    }

    @Test func rowsOfTheRunsOwnWeightsGoFirst() throws {
        try enlargeClipsForSmoothness()
        let demo = try score(mine, "motion_smoothness")
        #expect(try score(mine, "motion_smoothness", weights: "synthetic") != demo)
        #expect(
            try score(mine, "temporal_flickering")["motion_smoothness"] == demo["motion_smoothness"]
        )
    }

    @Test func aDemoRowDoesNotStandInForMissingWeights() throws {
        _ = try score(mine, "motion_smoothness")
        let result = try Tool.run(
            ["score"] + mine + [
                "--metrics", "motion_smoothness", "--offline", "--out", workspace.path("out"),
            ])
        #expect(result.status == 69 && result.errors.contains("weights fetch"), "\(result)")
        #expect(try status().report.content.scores.allSatisfy { $0.value == nil })
    }

    @Test func aTrialWithOtherWeightsChangesNeitherStatisticsNorJoinedReports() throws {
        let real = ["--reference", workspace.path("real")]
        _ = try score(mine + real, "fid@clean", weights: "synthetic")
        _ = try score(mine + real, "fid@inception-2015", weights: "demo,synthetic")
        let (out, other) = (workspace.path("out"), workspace.path("other"))
        #expect(try Tool.run(["report", out, "--formats", "npz"]).status == 0)
        let dimensions = try ["clean", "inception-2015"].map {
            try ReferenceStatistics.read(path: "\(out)/statistics/1-videos-fid-\($0).npz")[0].dimension
        }
        #expect(dimensions[0] == 2048 && dimensions[1] < 2048)
        _ = try Tool.run(
            ["score", workspace.path("theirs")] + real
                + ["--metrics", "fid@clean,fid@inception-2015", "--weights", "demo", "--out", other])
        let joined = try Tool.run(["report", out, other, "--out", workspace.path("both")])
        #expect(joined.status == 0, "\(joined)")
    }

    @Test func aSetWithACopyInPlaceOfAVideoIsAnotherSet() throws {
        _ = try score(named("A", "B"), "subject_consistency,fid@inception-2015")
        try FileManager.default.removeItem(atPath: workspace.path("mine/c.mp4"))
        try FileManager.default.copyItem(
            atPath: workspace.path("mine/a.mp4"), toPath: workspace.path("mine/c.mp4"))
        let rows = try score(named("A", "B"), "temporal_flickering")
        #expect(rows.keys.sorted() == ["subject_consistency", "temporal_flickering"])
    }

    @Test(arguments: [
        ("object_consistency", "objects", "ball", "boat"),
        ("scene_consistency@vbench", "scene", "sky", "sea"),
        ("camera_motion", "prompt", "camera pans left", "camera zooms in"),
    ])
    func rowsOfOtherLabelsAreLeftOut(_ metric: String, _ column: String, _ old: String, _ new: String) throws
    {
        func row(_ label: String, scoring metrics: String) throws -> [String: Double]? {
            try workspace.write("video,\(column)\nmine/a.mp4,\(label)\n", to: "list.csv")
            return try score([workspace.path("list.csv")], metrics)[metric]
        }
        let first = try #require(try row(old, scoring: metric))
        #expect(try row(old, scoring: "temporal_flickering") == first)
        #expect(try row(new, scoring: "temporal_flickering") == nil)
    }
}
