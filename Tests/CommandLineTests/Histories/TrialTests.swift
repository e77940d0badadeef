import Foundation
import TestSupport
import Testing

@Suite("A trial destroys no finished work", .slow, .withReports)
struct TrialTests {
    private let sweep: TwoTestSets

    init() throws {
        sweep = try TwoTestSets(samples: 3)
        try sweep.plan(testSets: ["A"])
        try sweep.run("sweep plan.yaml")
    }

    @Test func pruneKeepsTheVideosUntilThePlanLeavesThemOut() throws {
        let videos = try sweep.column("SELECT 'runs/plan/' || path FROM current_scores")
        #expect(videos.count == 3)
        for selection in ["--limit 2", "--limit=1", "--skip 1", "--exclude 0.png"] {
            try sweep.run("sweep plan.yaml \(selection)")
            try sweep.run("prune runs/plan --delete")
            #expect(videos.allSatisfy(sweep.exists), "\(selection)")
        }

        try sweep.plan(testSets: ["{test_set: A, limit: 1}"])
        try sweep.run("sweep plan.yaml")
        try sweep.run("prune runs/plan --delete")
        #expect(videos.count(where: sweep.exists) == 1)
    }

    @Test func pruneKeepsTheVideosThatOtherResultsHaveScored() throws {
        let videos = try sweep.column("SELECT 'runs/plan/' || path FROM current_scores")
        try sweep.run("score \(videos[0]) --metrics flicker --out runs/scored")
        try sweep.plan(testSets: ["B"])
        try sweep.run("sweep plan.yaml")
        try sweep.run("prune runs/plan --delete")
        #expect(videos.filter(sweep.exists) == [videos[0]])
    }

    @Test(arguments: [
        ("--out OUT.md", "OUT.md"), ("--table main --out OUT.tex", "OUT.tex"),
        ("--table main --formats csv --out OUT", "OUT/main.csv"), ("--out OUT", "OUT/report.json"),
    ])
    func anExportIsReplacedOnlyOnRequest(options: String, file: String) throws {
        func export(_ results: String, as name: String, status: Int32 = 0) throws -> String {
            try sweep.run("report \(results) \(options.replacing("OUT", with: name))", status: status)
            return try sweep.project.text(file.replacing("OUT", with: name))
        }
        let full = try export("runs/plan", as: "full")

        try sweep.run("sweep plan.yaml --limit 2")
        #expect(try export("runs/plan", as: "full", status: 64) == full)
        let firstTrial = try export("runs/plan", as: "trial")
        #expect(firstTrial != full)

        try sweep.run("sweep plan.yaml --limit 1")
        #expect(try export("runs/plan", as: "trial") != firstTrial)
        #expect(try export("runs/plan@3", as: "full") != full)

        // Full results take over the trial's place for good.
        let restored = try export("runs/plan@1", as: "trial")
        #expect(try export("runs/plan", as: "trial", status: 64) == restored)
    }
}
