import Foundation
import SharedCases
import TestSupport
import Testing

@Suite("A bundle in the hands of its recipient", .slow, .withReports)
struct BundleTests {
    private let sender: ClipsProject
    private let recipient: ClipsProject

    private static let sweep = "sweep clips --model model.py --weights demo --metrics flicker,fid"

    init() throws {
        // With so many samples, FID is tested, and that test reads the features.
        sender = try ClipsProject(samples: 50)
        recipient = try ClipsProject(samples: 0)
        try FileManager.default.removeItem(atPath: recipient.project.path("split.csv"))
        try sender.project.write(Project.generator, to: "model.py")
        for name in ["a", "b"] { try sender.project.write(name, to: "\(name).pt") }
    }

    private func send(_ results: String) throws {
        try sender.run("report \(results) --bundle --formats markdown,html --out sent")
        try FileManager.default.moveItem(
            atPath: sender.project.path("sent"), toPath: recipient.project.path("got"))
    }

    private func table(of results: String, in project: ClipsProject) throws -> String {
        try project.run("report \(results) --table summary --formats csv").output
    }

    @Test func itIsReadLikeItsResultsAndReproducedWithItsInputs() throws {
        try sender.run(Self.sweep + " --vary ckpt=a.pt,b.pt --limit 2 --seeds 7 --no-report")
        try sender.run(Self.sweep + " --vary ckpt=a.pt,b.pt --no-report")
        try send("runs/clips")

        #expect(try recipient.column("SELECT count(*) FROM feature", in: "got") == ["0"])
        #expect(try recipient.column("SELECT count(*) FROM experiments", in: "got") == ["1"])
        #expect(try table(of: "got", in: recipient) == table(of: "runs/clips", in: sender))
        #expect(try recipient.run("show got").output == sender.run("show runs/clips").output)
        let comparison = "--system 1 --baseline 2 --markdown"
        #expect(
            try recipient.run("compare got \(comparison)").output.split(separator: "\n").filter {
                $0.hasPrefix("|")
            }
                == sender.run("compare runs/clips \(comparison)").output.split(separator: "\n").filter {
                    $0.hasPrefix("|")
                })
        for path in try recipient.column("SELECT DISTINCT path FROM current_scores", in: "got") {
            #expect(FileManager.default.fileExists(atPath: recipient.project.path("got/" + path)))
        }

        let worstCases = try recipient.project.text("got/tables/worst-cases.md")
        let file = try #require(worstCases.firstMatch(of: #/[\w/]*videos/[\w/.-]+\.mp4/#))
        #expect(FileManager.default.fileExists(atPath: recipient.project.path("got/\(file.0)")))

        let inputs = ["clips", "model.py", "a.pt", "b.pt"]
        let refusal = try recipient.run("reproduce got --execute", status: 65).errors
        for input in inputs {
            #expect(refusal.contains(input))
            try FileManager.default.moveItem(
                atPath: sender.project.path(input), toPath: recipient.project.path(input))
        }
        #expect(try !recipient.run("reproduce got --execute --no-report").errors.contains("stored video"))
    }

    @Test func oneTestSetOfAPlanInASubfolderKeepsItsVerdictsAndIsReproduced() throws {
        let project = sender.project
        let plan = """
            test_sets: [{test_set: '\(project.path("clips"))', limit: 6}, {test_set: '\(project.path("split.csv"))', limit: 6}]
            models: [{model: '\(project.path("model.py"))', options: {ckpt: '\(project.path("a.pt"))'}}, still]
            metrics: [flicker]
            """
        try project.write(plan, to: "plans/plan.yaml")
        try sender.run("sweep plans/plan.yaml --no-report")
        try project.write("# edited", to: "plans/plan.yaml")
        try send("runs/plan/clips")

        let json = "--out report.json"
        try sender.run("report runs/plan/clips \(json)")
        try recipient.run("report got \(json)")
        for side in [sender, recipient] {
            #expect(try side.project.text("report.json").contains("\"suite_count\" : 2"))
        }

        for input in ["clips", "split.csv", "model.py", "a.pt"] {
            try FileManager.default.moveItem(
                atPath: project.path(input), toPath: recipient.project.path(input))
        }
        try recipient.run("reproduce got --execute --no-report")
    }

    @Test func namesAndPromptsThatLookLikePathsAreReproduced() throws {
        let plan = """
            test_sets: [{test_set: demo, limit: 1}]
            models: [{model: consisti2v, name: /ours/v1, negative_prompt: text /usr/logo}]
            options: {steps: 1, frames: 4}
            metrics: [flicker]
            """
        try sender.project.write(plan, to: "plan.yaml")
        try sender.run("sweep plan.yaml --no-report")
        try send("runs/plan")

        #expect(try recipient.project.text("got/plan.yaml") == plan)
        #expect(try table(of: "got", in: recipient) == table(of: "runs/plan", in: sender))
        try recipient.run("reproduce got --execute --no-report")
    }

    @Test func aBundleOfSeveralExperimentsHasAllOfThem() throws {
        for name in ["a", "b"] {
            try sender.run(Self.sweep + " --vary ckpt=\(name).pt --limit 2 --out \(name) --no-report")
        }
        try send("a b")
        #expect(try table(of: "got", in: recipient) == table(of: "a b", in: sender))
    }

    @Test func twoExperimentsOnSeveralTestSetsHaveARowEach() throws {
        for weights in ["a.pt", "b.pt"] {
            let plan = """
                test_sets: [{test_set: clips, limit: 2}, {test_set: split.csv, limit: 2}]
                models: [{model: model.py, name: ours, options: {ckpt: \(weights)}}]
                metrics: [flicker]
                """
            try sender.project.write(plan, to: "plan.yaml")
            try sender.run("sweep plan.yaml --no-report")
        }
        let page = try sender.run("report runs/plan@1 runs/plan@2 --table main").output
        let names = page.matches(of: #/ours \((.+?)\)/#).map { String($0.1) }
        #expect(Set(names) == ["plan@1", "plan@2"])
    }

    @Test func aBundleInTheRecipientsOwnFolderOfExperimentsNamesItsInputs() throws {
        try sender.run(Self.sweep + " --vary ckpt=a.pt --limit 2 --no-report")
        try send("runs/clips")
        let files = FileManager.default
        try files.createDirectory(
            atPath: recipient.project.path("experiments"), withIntermediateDirectories: false)
        try files.moveItem(
            atPath: recipient.project.path("got"), toPath: recipient.project.path("experiments/got"))

        let notes = try recipient.run("reproduce experiments/got").errors
        for input in ["clips", "model.py", "a.pt"] { #expect(notes.contains(input)) }
    }

    @Test func theDatabaseOfOtherResultsIsNeverReplaced() throws {
        for name in ["a", "b"] {
            try sender.run(Self.sweep + " --vary ckpt=\(name).pt --limit 2 --out \(name) --no-report")
        }
        let scores = try sender.scores(in: "b")
        #expect(
            try Tool.run(["report", "a", "--bundle", "--out", "b"], in: sender.project.path("")).status != 0)
        #expect(try sender.scores(in: "b") == scores)
    }
}
