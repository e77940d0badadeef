import Foundation
import Statistics
import TestSupport
import Testing

/// After any history, each test set equals a fresh run or is labelled, and SQL, `runs`, `show` and the report's files agree.
@Suite("Random histories of experiments", .slow, .withReports)
struct ExperimentHistoryTests {
    @Test func oneHistory() throws { try History(seed: 1).play() }

    @Test func anotherHistory() throws { try History(seed: 2).play() }
}

private final class History {
    enum Edit: CaseIterable {
        case retrain, editScript, changePrompt, addSeed, addTestSet, removeTestSet
        case moveProject, renameResults, oldReport, prune
    }

    enum Command: CaseIterable { case whole, oneTestSet, oneRow, interrupted, killed }

    private let sweep: TwoTestSets
    private var random: SplitMix64
    private var testSets = ["A", "B"]
    private var seeds = [0]
    private var results = "out"
    private var steps: [String] = []
    /// The scores of today's plan in an empty folder, by test set; empty after an edit of the inputs.
    private var fresh: [String: [Double]] = [:]

    private var context: Comment { Comment(rawValue: steps.joined(separator: ", ")) }

    init(seed: UInt64) throws {
        sweep = try TwoTestSets()
        random = SplitMix64(seed: seed)
        try sweep.project.put("C/0.png", 99)
    }

    func play() throws {
        try run(.whole)
        let commands = (Command.allCases + Command.allCases).shuffled(using: &random)
        for (edit, command) in zip(Edit.allCases.shuffled(using: &random), commands) {
            steps.append("\(edit)")
            try apply(edit)
            if !fresh.isEmpty { try check() }
            try run(command)
        }
        try run(.whole)
        try loseTheCheckpoint()
    }

    /// `prune` keeps the last videos of a model that has failed since, and those of a checkpoint that is gone.
    private func loseTheCheckpoint() throws {
        let videos = try sweep.column("SELECT '\(results)/' || path FROM current_scores", in: results)
        let hasFailed = Bool.random(using: &random)
        if !hasFailed {
            try sweep.project.write("third", to: "next.ckpt")
            try sweep.remove("last.ckpt")
        }
        let plan = try sweep.project.text("plan.yaml").replacing("last.ckpt", with: "next.ckpt")
        try sweep.project.write(plan, to: "plan.yaml")
        try sweep.run("sweep plan.yaml --no-report --out \(results)", status: hasFailed ? 2 : 0)
        try sweep.run("prune \(results) --delete")
        #expect(videos.allSatisfy(sweep.exists), context)
    }

    private func apply(_ edit: Edit) throws {
        switch edit {
        case .retrain: try sweep.retrain()
        case .editScript:
            try sweep.project.write(
                TwoTestSets.model.replacing("Random(f\"", with: "Random(f\"2"), to: "model.py")
        case .changePrompt: try sweep.project.write("another prompt", to: "B/0.txt")
        case .addSeed: seeds.append(1)
        case .addTestSet: testSets.append("C")
        case .removeTestSet: testSets.removeFirst()
        case .moveProject: return try sweep.project.relocate()
        case .renameResults:
            try sweep.project.move(results, to: "renamed")
            results = "renamed"
            return
        case .oldReport:
            for reference in [":1", "@1"] { try sweep.run("report \(results)\(reference)") }
            return
        case .prune:
            try sweep.run("prune \(results) --delete")
            return
        }
        fresh = [:]
    }

    private func run(_ command: Command) throws {
        steps.append("\(command)")
        try sweep.plan(testSets: testSets, more: "seeds: \(seeds)", withControl: true)
        let wereCurrent =
            try fresh.isEmpty ? [] : sweep.statuses(in: results).filter { $0.value == "current" }.map(\.key)
        let line = "sweep plan.yaml --out \(results)"

        var finished: [String] = []
        switch command {
        case .whole:
            finished = testSets
            try sweep.run(line)
        case .oneTestSet:
            finished = [testSets[Int.random(in: testSets.indices, using: &random)]]
            try sweep.run("\(line) --suite \(finished[0])")
        case .oneRow: try sweep.run("\(line) --row \(Bool.random(using: &random) ? "still" : "Model")")
        case .interrupted: try sweep.stop(line, with: SIGTERM)
        case .killed: try sweep.stop(line, with: SIGKILL)
        }

        let statuses = try sweep.statuses(in: results)
        for testSet in wereCurrent + finished { #expect(statuses[testSet] == "current", context) }
        try check()
    }

    private func scores(of testSet: String, in folder: String) throws -> [Double] {
        try sweep.numbers(
            "SELECT value FROM current_scores WHERE suite = '\(testSet)' AND value IS NOT NULL ORDER BY 1",
            in: folder)
    }

    /// What `show --json` prints and `report.json` holds.
    private struct Record: Decodable {
        struct Content: Decodable {
            var scores: [Project.Printed.Score]
            var provenance: Provenance
        }

        struct Provenance: Decodable {
            var testSetStatus: String?

            private enum CodingKeys: String, CodingKey { case testSetStatus = "suiteStatus" }
        }

        var content: Content
        var scores: [Double] { content.scores.compactMap(\.value).sorted() }
        var status: String? { content.provenance.testSetStatus }

        init(_ text: String) throws {
            let decoder = JSONDecoder()
            decoder.keyDecodingStrategy = .convertFromSnakeCase
            self = try decoder.decode(Self.self, from: Data(text.utf8))
        }
    }

    private func check() throws {
        if fresh.isEmpty {
            let folder = "fresh/\(steps.count)/out"
            try sweep.run("sweep plan.yaml --no-report --out \(folder)")
            for testSet in testSets { fresh[testSet] = try scores(of: testSet, in: folder) }
        }
        let statuses = try sweep.statuses(in: results)
        #expect(statuses.keys.sorted() == testSets, context)

        let runs = try sweep.list("runs \(results) --json")
        let current = runs.filter { $0["current"] as? Bool == true }.compactMap { $0["run"] as? Int }
        #expect(
            try current.map(Double.init)
                == sweep.numbers("SELECT run FROM runs WHERE is_current ORDER BY 1", in: results), context)

        let page = try sweep.project.text("\(results)/report.md")
        for (testSet, status) in statuses {
            let listed = runs.filter { $0["name"] as? String == testSet }.compactMap {
                $0["suite_status"] as? String
            }
            #expect(listed == (status == "not run" ? [] : [status]), context)
            if status != "current" { #expect(page.lowercased().contains(status), context) }
            if status != "not run" { try check(testSet, status) }
        }
        if !testSets.contains("A") { #expect(!sweep.exists("\(results)/A/report.md"), context) }
    }

    private func check(_ testSet: String, _ expected: String) throws {
        let stored = try scores(of: testSet, in: results)
        let shown = try Record(sweep.run("show \(results)/\(testSet) --json").output)
        #expect(shown.status == expected, context)
        #expect(Set(stored).isSubset(of: fresh[testSet] ?? []), context)
        #expect(stored == (expected == "outdated" ? [] : shown.scores), context)
        if expected == "current" {
            #expect(stored == fresh[testSet], context)
            let paths = try sweep.column(
                "SELECT path FROM current_scores WHERE suite = '\(testSet)'", in: results)
            #expect(paths.allSatisfy { sweep.exists("\(results)/\($0)") }, context)
        }

        guard let text = try? sweep.project.text("\(results)/\(testSet)/report.json") else {
            #expect(expected != "current", context)
            #expect(!sweep.exists("\(results)/\(testSet)/scores.csv"), context)
            return
        }
        let written = try Record(text)
        #expect(written.status == expected, context)
        #expect(written.scores == shown.scores, context)
    }
}
