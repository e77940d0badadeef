import Foundation
import GRDB
import TestSupport
import Testing

/// A folder `clips` of real videos in two categories, each with its prompt.
struct ClipsProject {
    let project: Project

    static let quick = "--weights demo --steps 1 --frames 4"

    init(samples: Int = 2, frames: Int = 4) throws {
        project = try Project()
        var table = "video,prompt,category,id\n"
        for number in 0..<samples {
            let category = number.isMultiple(of: 2) ? "boats" : "cars"
            try project.put("clips/\(category)/\(number).npy", number, frames: frames)
            try project.write("scene \(number)", to: "clips/\(category)/\(number).txt")
            table += "clips/\(category)/\(number).npy,scene \(number),\(category),\(category)/\(number)\n"
        }
        try project.write(table, to: "split.csv")
    }

    @discardableResult
    func run(_ line: String, status: Int32 = 0) throws -> ChildProcess {
        try project.run(line.split(separator: " ").map(String.init), status: status)
    }

    func column(_ sql: String, in folder: String) throws -> [String] {
        try DatabaseQueue(path: project.path("\(folder)/store.sqlite")).read {
            try String.fetchAll($0, sql: sql)
        }
    }

    func scores(in folder: String) throws -> [String] {
        try column(
            "SELECT variant || ' ' || category || ' ' || sample || ' ' || value FROM current_scores ORDER BY 1",
            in: folder)
    }
}

@Suite("The three short commands", .slow)
struct ShortCommandTests {
    private let options = ClipsProject.quick + " --metrics flicker"

    @Test func scoringATestSetLeavesItsSweepAlone() throws {
        let clips = try ClipsProject()
        try clips.run("sweep clips \(options)")
        let swept = try clips.scores(in: "runs/clips")
        for _ in 0..<2 { try clips.run("score clips --metrics flicker") }
        try clips.run("prune runs/clips --delete")

        #expect(try clips.scores(in: "runs/clips") == swept)
        #expect(try clips.scores(in: "runs/clips-2").count == 2)
        #expect(try clips.run("sweep clips \(options)").errors.contains("Generated 0 videos"))
        #expect(try FileManager.default.contentsOfDirectory(atPath: clips.project.path("runs")).count == 2)
    }

    @Test func aFolderATableAndAPlanGiveTheSameScores() throws {
        let clips = try ClipsProject()
        try clips.project.write("{test_sets: [clips], models: [{model: consisti2v}]}", to: "plan.yaml")
        try clips.run("sweep clips \(options) --out old")
        let expected = try clips.scores(in: "old")
        #expect(expected.count == 2)

        for (input, folder) in ["clips": "runs/clips", "split.csv": "runs/split", "plan.yaml": "runs/plan"] {
            try clips.run("sweep \(input) \(options)")
            #expect(try clips.scores(in: folder) == expected, "\(input)")
        }
    }

    @Test func ablateTakesAFolderOrAPlan() throws {
        let clips = try ClipsProject(samples: 1)
        try clips.project.write("{test_sets: [clips], models: [consisti2v]}", to: "plan.yaml")
        try clips.run("ablate clips \(options) --out ablation")
        try clips.run("ablate plan.yaml \(options)")

        let expected = try clips.scores(in: "ablation")
        #expect(expected.count == 4)
        #expect(try clips.scores(in: "runs/plan-ablation") == expected)
    }

    @Test func repeatedModelsAndMetricsAreJoined() throws {
        let clips = try ClipsProject(samples: 1)
        let sweep = "sweep clips \(ClipsProject.quick)"
        try clips.run("\(sweep) --model consisti2v,still --metrics flicker,clipsim --out listed")
        try clips.run(
            "\(sweep) --model consisti2v --metrics flicker --model still --metrics clipsim --out repeated")
        #expect(try clips.scores(in: "listed").count == 4)
        #expect(try clips.scores(in: "repeated") == clips.scores(in: "listed"))
    }

    @Test func relatedSamplesCannotStopEarly() throws {
        let clips = try ClipsProject(samples: 8)
        let rows = try clips.project.text("split.csv").split(separator: "\n")
        let table = zip(rows, ["group", "a", "a", "b", "b", "c", "c", "d", "d"]).map { "\($0),\($1)\n" }
        try clips.project.write(table.joined(), to: "related.csv")
        let options = "\(ClipsProject.quick) --vary tau=700,800 --until-decided flicker --dry-run"
        try clips.run("sweep split.csv \(options)")
        #expect(try clips.run("sweep related.csv \(options)", status: 64).errors.contains("--until-decided"))
    }

    @Test func aPlanCannotHaveBothNamesOfAKey() throws {
        let clips = try ClipsProject(samples: 1)
        try clips.project.write("{test_sets: [clips], test_sets: [demo], models: [still]}", to: "plan.yaml")
        try clips.run("sweep plan.yaml --dry-run", status: 65)
    }

    @Test func theWorkCountsVideosOfModels() throws {
        let clips = try ClipsProject()
        let command = "sweep clips \(options) --real-clips"
        #expect(try clips.run(command).errors.contains("Generated 2 videos and reused 0"))

        let paths = try clips.column(
            "SELECT path FROM current_scores WHERE variant = 'ConsistI2V'", in: "runs/clips")
        try FileManager.default.removeItem(atPath: clips.project.path("runs/clips/" + paths[0]))
        #expect(try clips.run(command).errors.contains("Generated 1 video and reused 1"))
        #expect(try clips.run(command).errors.contains("Generated 0 videos and reused 2"))
    }

    @Test func theDefaultMetricsBeginWithTheMainOnes() throws {
        struct Run: Decodable { var content: Project.Printed.Content }
        let main = [
            "subject_consistency", "background_consistency", "temporal_flickering", "motion_smoothness",
            "dynamic_degree", "dynamic_degree@flow",
            "clipsim", "fvd@i3d-tats", "fid@inception-2015", "inception_score@c3d-ucf101",
        ]
        let clips = try ClipsProject(samples: 10, frames: 16)
        let output = try clips.run("sweep clips --generator still --weights demo --json").output
        let metrics = try JSONDecoder().decode([Run].self, from: Data(output.utf8))[0].content.metrics.map(
            \.id)
        #expect(Array(metrics.prefix(main.count)) == main)
        #expect(metrics.count { $0.hasPrefix("fvd") } == 1)
        #expect(metrics.contains("isim_first"))
        #expect(!metrics.contains("overall_consistency"))
    }

    @Test(arguments: ["sweep clips --model still", "score videos"])
    func defaultAddsToTheDefaultMetrics(command: String) throws {
        let clips = try ClipsProject()
        // The clips are too small for motion smoothness.
        try clips.run("demo render --count 1 --category balls --out videos")
        func metrics(_ options: String) throws -> Set<String> {
            let words = "\(command) --weights demo \(options)".split(separator: " ").map(String.init)
            return Set(try clips.project.printed(words).metrics)
        }
        #expect(
            try metrics("--metrics default,overall_consistency") == metrics("").union(["overall_consistency"])
        )
        #expect(try metrics("--metrics default,main") == metrics(""))
    }

    @Test(arguments: ["sweep clips --model still", "score clips"])
    func aSignBeforeAMetricIsRefused(command: String) throws {
        let clips = try ClipsProject()
        let refusal = try clips.run("\(command) --weights demo --metrics +flicker", status: 64)
        #expect(refusal.errors.contains("default,flicker"))
        try clips.run("\(command) --weights demo --metrics default,-fvd", status: 64)
    }

    @Test func aDryRunDoesNotCountNetworksThatItCannotGet() throws {
        struct DryRun: Decodable {
            struct Cost: Decodable { var network: String }
            var networks: [Cost]
        }
        let clips = try ClipsProject()
        func networks(_ options: [String], offlineVariable: String) throws -> [String] {
            let words = [
                "score", clips.project.path("clips"), "--out", clips.project.path("out"), "--dry-run",
                "--json",
            ]
            let result = try Tool.run(
                words + ["--metrics", "flicker,subject_consistency"] + options,
                environment: ["HF_HUB_OFFLINE": offlineVariable])
            return try JSONDecoder().decode(DryRun.self, from: Data(result.output.utf8)).networks.map(
                \.network)
        }
        #expect(try networks([], offlineVariable: "").contains("dino_vitb16"))
        #expect(try networks(["--offline"], offlineVariable: "") == ["pixels"])
        #expect(try networks([], offlineVariable: "1") == ["pixels"])
    }

    @Test func defaultsThatImagesCannotSupportFailNoCommand() throws {
        let script = try ScriptProject(samples: 2)
        let result = try script.run("sweep A --generator still --weights demo --out out")
        let notes = result.messages.split(separator: "\n").filter { $0.contains("FVD") }
        #expect(notes.count == 1)

        let metrics: [String] = try script.column("SELECT metric FROM metrics WHERE is_distribution")
        #expect(metrics.isEmpty)
    }
}

@Suite("Advice works when it is followed", .slow)
struct FollowedAdviceTests {
    struct Mistake: CustomTestStringConvertible {
        var command: String
        var wrong: String
        var right: String
        var status: Int32

        var testDescription: String { wrong }
    }

    @Test(arguments: [
        Mistake(command: "sweep clips --metrics flikcer", wrong: "flikcer", right: "flicker", status: 64),
        Mistake(command: "sweep clip", wrong: "clip", right: "clips", status: 65),
        Mistake(command: "sweep plan.yml", wrong: "plan.yml", right: "plan.yaml", status: 65),
        Mistake(command: "sweep clips --metrics fvd fid", wrong: "fvd fid", right: "fvd,fid", status: 64),
        Mistake(
            command: "ablate clips --only frameinit", wrong: "--only frameinit",
            right: "--rows full,frameinit", status: 64),
        Mistake(
            command: "ablate clips --rows frameinit", wrong: "--rows frameinit",
            right: "--rows full,frameinit", status: 0),
    ])
    func aCommandLine(_ mistake: Mistake) throws {
        let clips = try ClipsProject(frames: 16)
        try clips.project.write("{test_sets: [clips], models: [still]}", to: "plan.yaml")
        let command = mistake.command + " --weights demo --dry-run"

        let advice = try clips.run(command, status: mistake.status).errors
        #expect(advice.contains(mistake.right))
        #expect(advice.count < 250)
        try clips.run(command.replacing(mistake.wrong, with: mistake.right))
    }

    @Test func missingWeightsOfTheModel() throws {
        let clips = try ClipsProject(samples: 1)
        let command = "sweep clips --steps 1 --frames 4 --metrics flicker"
        let advice = try clips.run(command, status: 69).errors
        let option = try #require(advice.firstMatch(of: #/--[a-z-]+ small/#)).0
        try clips.run("\(command) \(option)")
    }

    @Test func aSettingAtTheTopOfAPlan() throws {
        let clips = try ClipsProject(samples: 1)
        let plan = "test_sets: [clips]\nmodels: [consisti2v]\nmetrics: [flicker]\nweights: demo\n"
        try clips.project.write(plan + "steps: 2", to: "plan.yaml")
        let advice = try clips.run("sweep plan.yaml", status: 65).errors
        let example = try #require(advice.firstMatch(of: #/as in “(.*)”/#)).1

        try clips.project.write(plan + example.replacing("…", with: "2"), to: "plan.yaml")
        try clips.run("sweep plan.yaml")
        #expect(
            try clips.column("SELECT value FROM variant_settings WHERE setting = 'steps'", in: "runs/plan")
                == ["2"])
    }
}
