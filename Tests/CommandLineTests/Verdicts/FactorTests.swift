import Foundation
import GRDB
import TestSupport
import Testing

/// Plans that vary settings, on two test sets of two samples each.
@Suite("Factors", .slow)
struct FactorTests {
    private let project: Project

    /// A custom model that repeats its image, and writes what it was given to `calls.txt`.
    private static let echo = """
        from i2vbench_worker import serve
        def make(request):
            print(request["options"], repr(request["negative_prompt"]), file=open("calls.txt", "a"))
            header = "{'descr': '|u1', 'fortran_order': False, 'shape': (4, 16, 16, 3), }".ljust(117) + "\\n"
            with open(request["output"] + ".npy", "wb") as file:
                file.write(b"\\x93NUMPY\\x01\\x00\\x76\\x00" + header.encode() + bytes(4 * 16 * 16 * 3))
            return request["output"] + ".npy"
        serve(make, name="Echo", fps=8,
              options={"steps": {"type": "integer", "default": 25}, "revision": {"type": "text", "default": "main"}})
        """

    init() throws {
        project = try Project()
        for (seed, name) in ["A/1", "A/2", "B/2", "B/3"].enumerated() {
            try project.put("\(name).png", seed)
            try project.write("a boat, number \(seed)", to: "\(name).txt")
        }
        try project.write(Self.echo, to: "echo.py")
    }

    private func plan(_ options: String, variants: String = "consisti2v", more: String = "") throws {
        try project.write(
            """
            test_sets: [A, B]
            models: [\(variants)]
            metrics: [flicker]
            weights: demo
            options: {frames: 2, width: 32, height: 32, \(options)}
            \(more)
            """, to: "plan.yaml")
    }

    @discardableResult
    private func run(_ command: String, status: Int32 = 0) throws -> ChildProcess {
        try project.run(command.components(separatedBy: " "), status: status)
    }

    private func column(_ sql: String, in folder: String = "runs/plan") throws -> [String] {
        try DatabaseQueue(path: project.path("\(folder)/store.sqlite")).read {
            try String.fetchAll($0, sql: sql)
        }
    }

    private func generatedVideos(_ command: String) throws -> Int {
        try run(command + " --verbose").errors.matches(of: #/(\d+) videos generated/#).compactMap {
            Int($0.1)
        }
        .reduce(0, +)
    }

    private func json(_ command: String, status: Int32 = 0) throws -> [String: Any] {
        let output = try run(command, status: status).output
        return try #require(JSONSerialization.jsonObject(with: Data(output.utf8)) as? [String: Any])
    }

    @Test func aVariantIsTheSingleRunWithItsSettings() throws {
        try plan("steps: 1, text-guidance: [10, 4]", more: "ablations: [full, FrameInit]\nseeds: [0, 1]")
        #expect(try generatedVideos("sweep plan.yaml") == 32)
        #expect(
            try column("SELECT variant FROM variants WHERE run = 1 ORDER BY position") == [
                "ConsistI2V (text-guidance 4)", "ConsistI2V (text-guidance 4) w/o FrameInit",
                "ConsistI2V (text-guidance 10)", "ConsistI2V (text-guidance 10) w/o FrameInit",
            ])
        let videos = "SELECT sha256 || value FROM scores_long WHERE run = 1 AND variant LIKE"
        let single =
            "sweep A --weights demo --metrics flicker --frames 2 --width 32 --height 32 --steps 1 --seeds 0..1 "
            + "--text-guidance 10 --no-frameinit"
        try run(single + " --out single")
        #expect(
            try column("\(videos) '%10) w/o%' ORDER BY 1") == column("\(videos) '%' ORDER BY 1", in: "single")
        )
        #expect(try generatedVideos("sweep plan.yaml --vary text-guidance=4,7.5,10") == 16)
        #expect(try generatedVideos(single + " --out runs/plan") == 0)
    }

    @Test(.withReports) func shardsOfAFactorGiveTheSameResult() throws {
        try plan("steps: [1, 2]", variants: "consisti2v, still")
        try run("sweep plan.yaml --out whole")
        for shard in 1...3 { try run("sweep plan.yaml --shard \(shard)/3") }
        try run("merge plan.yaml")
        let scores = "SELECT suite || variant || path || value FROM current_scores ORDER BY 1"
        #expect(try column(scores).count == 12)
        #expect(try column(scores) == column(scores, in: "whole"))
        #expect(try project.text("runs/plan/report.md") == project.text("whole/report.md"))
    }

    @Test(.withReports) func everySettingHasItsOrigin() throws {
        try project.write(
            """
            test_sets: [{test_set: A, options: {eta: 0.5}}]
            models: [{model: consisti2v, options: {text-guidance: 3}}]
            metrics: [flicker]
            weights: demo
            options: {frames: 2, width: 32, height: 32}
            """, to: "plan.yaml")
        for flag in [" --dry-run", ""] {
            let result = try run("sweep plan.yaml --vary steps=1,2 --text-guidance 7" + flag)
            #expect((result.output + result.errors).contains("--text-guidance 7 has no effect"))
        }
        let settings = try column(
            """
            SELECT DISTINCT setting || ' ' || value || ' ' || origin || ' ' || is_factor FROM variant_settings
            WHERE setting IN ('eta', 'frames', 'steps', 'tau', 'text-guidance') ORDER BY 1
            """)
        #expect(
            settings == [
                "eta 0.5 suite 0", "frames 2 plan 0", "steps 1 command line 1", "steps 2 command line 1",
                "tau 850 default 0", "text-guidance 3 system 0",
            ])
        let report = try project.text("runs/plan/report.md")
        #expect(report.contains("**Varied:** steps (1, 2)."))
        #expect(try !project.text("runs/plan/details.md").contains("text-guidance 7"))
    }

    @Test func aCustomModelGetsTheSettingsThatItHas() throws {
        try plan("steps: [1, 2], revision: 0500", variants: "consisti2v, echo.py")
        let result = try run("sweep plan.yaml --suite A")
        #expect(result.errors.contains("“frames: 2” of the plan has no effect on"))
        let calls = Set(try project.text("calls.txt").split(separator: "\n"))
        #expect(calls == ["{'revision': '0500', 'steps': 1} ''", "{'revision': '0500', 'steps': 2} ''"])
        let planned = try json("show runs/plan/A --json")["planned_comparisons"] as? [[String: Any]]
        #expect(planned?.compactMap { $0["factor"] as? String } == ["steps", "steps", "model", "model"])
    }

    @Test func aTestSetsNegativePromptsTakeEffectOrAreNamed() throws {
        let command = "sweep set.csv --generator echo.py --weights demo --metrics flicker --steps 4"
        try project.write(
            "image,prompt,negative_prompt\nA/1.png,one,blurry\nA/2.png,two,blurry\n", to: "set.csv")
        try run(command)
        #expect(
            Set(try project.text("calls.txt").split(separator: "\n")) == [
                "{'revision': 'main', 'steps': 4} 'blurry'"
            ])
        try project.write(
            "image,prompt,negative_prompt,seed\nA/1.png,one,blurry,1\nA/2.png,two,dark,2\n", to: "set.csv")
        let dryRun = try run(command + " --dry-run").output
        #expect(dryRun.contains("column “negative_prompt” is not used"))
        #expect(dryRun.contains("column “seed” is not used"))
    }

    @Test func aSwitchStaysOffInEveryRowOfAnAblation() throws {
        try plan("steps: 1, no-spatial-conditioning: true", more: "ablations: [full, FrameInit]")
        try run("sweep plan.yaml --suite A")
        #expect(
            try column("SELECT frameinit || tcond || scond FROM variants ORDER BY position") == [
                "110", "010",
            ])
    }

    @Test func checkpointsOfACustomModelAreLevels() throws {
        try project.write(Project.generator, to: "model.py")
        for step in [500, 1000, 20_000] { try project.write("\(step)", to: "training/checkpoint-\(step).pt") }
        let levels = [20_000, 500, 1000].map { "training/checkpoint-\($0).pt" }.joined(separator: ",")
        try run("sweep A --generator model.py --metrics flicker --vary ckpt=\(levels) --out out")
        #expect(project.takeCalls() == 6)
        #expect(
            try column("SELECT variant FROM variants ORDER BY position", in: "out")
                == [500, 1000, 20_000].map { "Model (ckpt checkpoint-\($0).pt)" })
    }

    @Test(.withReports) func theControlRepeatsTheImageAndNeverWins() throws {
        try plan(
            "steps: 1", variants: "consisti2v, still", more: "ablations: [full, FrameInit]\nlossless: true")
        try run("sweep plan.yaml")
        #expect(
            try column("SELECT DISTINCT value || '' FROM current_scores WHERE variant = 'still'") == ["1.0"])
        #expect(try column("SELECT DISTINCT variant FROM variants WHERE is_control") == ["still"])
        #expect(
            try column(
                "SELECT DISTINCT setting || value FROM variant_settings WHERE variant = 'still' ORDER BY 1")
                == ["fps8", "frames2", "height32", "width32"])
        let report = try project.text("runs/plan/A/details.md")
        #expect(report.contains("still (control)"))
        #expect(!report.contains("**100.00**"))
    }

    @Test(.withReports) func aResultsFolderIsTheWholeSweep() throws {
        try plan("steps: [1, 2]")
        try run("sweep plan.yaml")
        let overall = try project.text("runs/plan/report.md")
        #expect(overall.contains("(A/report.md)") && overall.contains("(B/report.md)"))
        #expect(try project.text("runs/plan/report.html").contains("B/report.html"))

        try project.run(["sweep", "plan.yaml", "--suite", "B", "--row", "ConsistI2V (steps 2)"])
        #expect(try project.text("runs/plan/report.md") == overall)
        #expect(try column("SELECT suite || variant FROM current_summary").count == 4)
        let testSets = try json("show runs/plan --json")["suites"] as? [[String: Any]]
        #expect(testSets?.map { $0["suite_name"] as? String } == ["A", "B"])

        try run("report runs/plan --bundle --out sent")
        #expect(try project.text("sent/report.md") == overall)
        for testSet in ["A", "B"] {
            #expect(
                try FileManager.default.contentsOfDirectory(
                    atPath: project.path("sent/\(testSet)/assets/videos")
                ).count == 4)
        }
    }

    @Test func theGateCoversEveryTestSetOfTheBaseline() throws {
        for testSet in ["A", "B"] {
            for sample in 4...11 {
                try project.put("\(testSet)/\(sample).png", sample + (testSet == "A" ? 0 : 20))
            }
        }
        try plan("steps: 2")
        try run("sweep plan.yaml --out old")
        try run("sweep plan.yaml --out same")
        try run("compare same old --fail-if-worse")

        try run("sweep plan.yaml --suite B --out partial")
        let partial = try run("compare partial old --fail-if-worse", status: 4)
        #expect(partial.output.contains("not compared: A"))
        try run("compare partial/B old --fail-if-worse")

        // One step flickers far more than two.
        let worse = try project.text("plan.yaml").replacing(
            "[A, B]", with: "[{test_set: A, options: {steps: 1}}, B]")
        try project.write(worse, to: "plan.yaml")
        try run("sweep plan.yaml --out worse")
        let gate = try json("compare worse old --fail-if-worse --json", status: 3)["gate"] as? [String: Any]
        let checks = (gate?["checks"] as? [[String: Any]])?.map {
            "\($0["suite"] ?? "") \($0["outcome"] ?? "")"
        }
        #expect(checks == ["A failed", "B passed"])
    }

    @Test func theDryRunShowsFactorsAndRejectsTooMany() throws {
        try plan("steps: 1, text-guidance: [1, 4, 7.5]")
        let dryRun = try run("sweep plan.yaml --dry-run").output
        #expect(dryRun.contains("text-guidance (1, 4, 7.5)"))
        #expect(dryRun.contains("text-guidance: 2 comparisons; 7 samples are needed"))

        let many = (1...60).map(String.init).joined(separator: ",")
        let rejected = try run(
            "sweep plan.yaml --vary steps=\(many) --vary text-guidance=\(many)", status: 64)
        #expect(rejected.errors.contains("at most 2500 variants"))
        #expect(!FileManager.default.fileExists(atPath: project.path("runs")))
    }
}
