import Foundation
import Store
import TestSupport
import Testing

@Suite("The paper's tables from one command", .slow)
struct PaperSweepTests {
    private let workspace: Workspace

    init() throws { workspace = try Workspace() }

    private func sweep(_ arguments: [String]) throws -> ChildProcess {
        try Tool.run(["sweep"] + arguments, in: workspace.folder)
    }

    private func estimates(_ arguments: [String]) throws -> [[String: Any]] {
        let result = try sweep(arguments + ["--dry-run", "--json"])
        try #require(result.status == 0, "\(result.errors)")
        return try #require(JSONSerialization.jsonObject(with: Data(result.output.utf8)) as? [[String: Any]])
    }

    /// Two clips in the layout of each dataset, under names that people give the folders.
    private func makeDatasets() throws {
        let clips = [
            "UCF101/UCF-101/Archery/v_Archery_g01_c01.mkv", "UCF101/UCF-101/Biking/v_Biking_g01_c01.mkv",
            "MSRVTT/TestVideo/video7010.mp4", "MSRVTT/TestVideo/video7011.mp4", "i2v-bench/Pet/a.mp4",
            "i2v-bench/Food/b.mp4",
        ]
        for (index, clip) in clips.enumerated() {
            let folder = (workspace.path("data/" + clip) as NSString).deletingLastPathComponent
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
            let file = try workspace.clip("data/" + clip, frames: 50, start: 30 * index)
            if file.hasSuffix(".mkv") {
                try FileManager.default.moveItem(atPath: file, toPath: file.dropLast(3) + "avi")
            }
        }
        let lists = "data/UCF101/ucfTrainTestlist"
        try FileManager.default.createDirectory(
            atPath: workspace.path(lists), withIntermediateDirectories: true)
        try workspace.write("1 Archery\n2 Biking\n", to: lists + "/classInd.txt")
        try workspace.write("Archery/v_Archery_g01_c01.avi 1\n", to: lists + "/trainlist01.txt")
        try workspace.write("Biking/v_Biking_g01_c01.avi\n", to: lists + "/testlist01.txt")
        try workspace.write(
            """
            {"videos": [{"video_id": "video7010", "category": 1, "split": "test"},
                        {"video_id": "video7011", "category": 2, "split": "test"}],
             "sentences": [{"video_id": "video7010", "caption": "a cat", "sen_id": 0},
                           {"video_id": "video7011", "caption": "a car", "sen_id": 1}]}
            """, to: "data/MSRVTT/test_videodatainfo.json")
        try workspace.write(
            "video,category,caption\na.mp4,Pet,a dog\nb.mp4,Food,a cake\n",
            to: "data/i2v-bench/annotation.csv")
    }

    @Test("A dry run needs neither datasets nor weights, and counts shared videos once")
    func dryRun() throws {
        let testSets = try estimates(["paper"])
        #expect(testSets.map { $0["videos"] as? Int } == [2048, 2990, 2951, 8192, 2990])
        #expect(testSets.map { $0["missing_videos"] as? Int } == [2048, 2990, 2951, 6144, 2990])
        let downloads = testSets.map {
            ($0["downloads"] as? [[String: Any]] ?? []).compactMap { $0["id"] as? String }
        }
        #expect(downloads[0].contains("i3d_k400"))
        #expect(downloads[4].contains("sd21_base_unet"))
        #expect(!downloads[1].contains("sd21_base_unet"))
        for testSet in testSets {
            #expect(testSet["generation_seconds"] as? Double ?? 0 > 1000)
            #expect(testSet["scoring_seconds"] as? Double ?? 0 > 1)
        }
        let text = try sweep(["paper", "--limit", "10", "--dry-run", "--verbose"]).output
        let total = try #require(text.components(separatedBy: "\n\n").last)
        #expect(total.contains("videos     70, 70 still to do"), "\(total)")
        for name in ["download", "time", "disk"] { #expect(total.contains("\n\(name) ")) }
        #expect(total.contains("add --device cuda"))
        let licences = total.split(separator: "\n").map { $0.dropFirst("licences   ".count) }
        #expect(licences.contains("sd21_base: CreativeML Open RAIL++-M"), "\(total)")
        #expect(text.contains("the dataset UCF-101 is not at"))
        #expect(try FileManager.default.contentsOfDirectory(atPath: workspace.folder).isEmpty)
    }

    @Test("A run without the datasets names all of them")
    func missingDatasets() throws {
        let result = try sweep(["paper"])
        #expect(result.status == 65)
        for advice in ["suite fetch ucf-101", "suite fetch msr-vtt", "drive.google.com"] {
            #expect(result.errors.components(separatedBy: advice).count == 2, "\(result.errors)")
        }
        #expect(!result.errors.contains("--table"))

        for testSet in ["ucf-101", "msr-vtt"] {
            try FileManager.default.createDirectory(
                atPath: workspace.path("data/\(testSet)"), withIntermediateDirectories: true)
        }
        #expect(try sweep(["paper"]).errors.contains("--table 1,3,5"))
        #expect(try sweep(["paper", "--table", "4"]).status == 64)
    }

    @Test("The printed plan is the plan that runs")
    func printing() throws {
        try makeDatasets()
        let options = [
            "--table", "3,5", "--data", "data", "--limit", "1", "--weights", "demo", "--steps", "1",
        ]
        try FileManager.default.createDirectory(
            atPath: workspace.path("plans"), withIntermediateDirectories: true)
        try workspace.write(try sweep(["paper", "--print-plan"] + options).output, to: "plans/mine.yaml")
        let printed = try estimates(["plans/mine.yaml"])
        let bundled = try estimates(["paper"] + options)
        #expect(printed.map { $0["name"] as? String } == ["table-3-ablation", "table-5-text-to-video"])
        for key in ["videos", "scores", "disk"] {
            #expect(printed.map { $0[key] as? Int } == bundled.map { $0[key] as? Int })
        }
        #expect(printed.map { $0["warnings"] as? [String] } == bundled.map { $0["warnings"] as? [String] })
    }

    @Test(.withReports) func oneTestSetKeepsThePageOfThePaper() throws {
        try makeDatasets()
        try workspace.write(
            """
            test_sets: [{ test_set: msr-vtt, data: data/MSRVTT, table: 1 }]
            options: { steps: 1 }
            metrics: [clipsim]
            weights: demo
            """, to: "plan.yaml")
        #expect(try sweep(["plan.yaml"]).status == 0)
        #expect(try Tool.run(["report", "runs/plan", "--out", "page.md"], in: workspace.folder).status == 0)
        for file in ["runs/plan/report.md", "page.md"] {
            let page = try String(contentsOfFile: workspace.path(file), encoding: .utf8)
            #expect(page.matches(of: #/## Table (\d)/#).map(\.1) == ["1"], "\(page)")
        }
    }

    @Test("All tables are filled, and a video that two of them share is generated once", .withReports)
    func tables() throws {
        try makeDatasets()
        let options = [
            "--data", "data", "--weights", "demo", "--steps", "1", "--metrics",
            "fvd@i3d-tats,clipsim,flicker",
        ]
        let first = try sweep(["paper", "--table", "3"] + options)
        #expect(first.status == 0, "\(first.errors)")
        let all = try sweep(["paper", "--verbose"] + options)
        #expect(all.status == 0, "\(all.errors)")
        let generated = all.errors.matches(of: #/(\d+) videos generated/#).map(\.1)
        #expect(generated == ["0", "2", "2", "0", "2"])
        #expect(try DemoRun.files(workspace.path("runs/paper")).count { $0.hasSuffix(".mp4") } == 14)
        func ourRows(_ number: Int) throws -> [Substring] {
            let text = try String(
                contentsOfFile: workspace.path("runs/paper/table-\(number).md"), encoding: .utf8)
            #expect(all.output.hasSuffix("/table-*.md\n"))
            let table = try #require(text.components(separatedBy: "\n\n").first { $0.hasPrefix("|") })
            return table.split(separator: "\n").filter {
                $0.contains("ConsistI2V") && !$0.contains("published")
            }
        }
        #expect(try [1, 2, 3, 5].map { try ourRows($0).count } == [1, 1, 4, 1])
        #expect(try ourRows(5)[0].contains("text-to-video"))
        #expect(try !ourRows(1)[0].contains("text-to-video"))

        let page = try String(contentsOfFile: workspace.path("runs/paper/report.md"), encoding: .utf8)
        #expect(page.matches(of: #/## Table (\d)/#).map(\.1) == ["1", "2", "3", "5"])
        for reason in ["altered copy of the dataset", "steps 1 instead of 50"] {
            #expect(page.ranges(of: reason).count == 1, "\(page)")
        }
        #expect(page.contains("tables/paper-table-8.md"))
        for link in page.matches(of: #/\]\(([^)#]+)/#) {
            #expect(
                FileManager.default.fileExists(atPath: workspace.path("runs/paper/\(link.1)")), "\(link.1)")
        }
        #expect(
            !FileManager.default.fileExists(
                atPath: workspace.path("runs/paper/table-5-text-to-video/tables/paper-table-1.md")))

        let again = try Tool.run(["reproduce", "runs/paper:3", "--execute"], in: workspace.folder)
        #expect(again.status == 0, "\(again.errors)")
        #expect(again.output.contains("2 of 2 videos"), "\(again.output)")
    }
}
