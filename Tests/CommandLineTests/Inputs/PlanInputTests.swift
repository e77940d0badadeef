import Foundation
import TestSupport
import Testing

@Suite("Protocols and tables of scores are parts of a plan", .slow)
struct PlanInputTests {
    private let sweep: TwoTestSets

    init() throws {
        sweep = try TwoTestSets()
        for (model, start) in ["one": 10, "two": 20] {
            for sample in 0..<2 {
                try sweep.project.put("\(model)/\(sample).npy", start + sample, frames: 18)
            }
        }
    }

    private func scores(of metric: String, in folder: String) throws -> [String] {
        try sweep.column(
            "SELECT variant || ' ' || sample || ' ' || value FROM current_scores WHERE metric = '\(metric)' AND value NOTNULL ORDER BY 1",
            in: folder)
    }

    @Test func aFolderIsConvertedAsImportDoes() throws {
        try sweep.run("import one one --suite A --protocol consisti2v-256 --out imports")
        try sweep.run("sweep A --model imports/systems/one.json --metrics flicker --out imported")
        let expected = try scores(of: "temporal_flickering", in: "imported")
        #expect(expected.count == 2)

        try sweep.project.write(
            "{ test_sets: [A], models: [{ model: one, protocol: consisti2v-256 }], metrics: [flicker] }",
            to: "plan.yaml")
        try sweep.run("sweep plan.yaml --dry-run")
        #expect(!sweep.exists("runs"))
        try sweep.run("sweep plan.yaml")
        #expect(try scores(of: "temporal_flickering", in: "runs/plan") == expected)

        try sweep.run("score one two --metrics flicker --out scored")
        #expect(try scores(of: "temporal_flickering", in: "scored").prefix(2) != expected[...])
        try sweep.run("score one two --metrics flicker --protocol consisti2v-256 --out scored")
        #expect(try scores(of: "temporal_flickering", in: "scored").prefix(2) == expected[...])
    }

    @Test func aVideoThatIsTooShortCostsOnlyItself() throws {
        try sweep.project.put("one/0.npy", 10, frames: 4)
        try sweep.run("score one two --metrics flicker --protocol consisti2v-256 --out scored", status: 2)
        #expect(try scores(of: "temporal_flickering", in: "scored").count == 3)
    }

    @Test func foldersShareTheirProtocol() throws {
        try sweep.project.write("models: [{ model: one, protocol: consisti2v-256 }, two]", to: "plan.yaml")
        try sweep.run("sweep plan.yaml", status: 65)
    }

    @Test(arguments: [
        "video,caption,Physics\none/0.npy,a ball falls,1\none/1.npy,a cup tips,2\ntwo/0.npy,a ball falls,3",
        "Ratings\n\nModel;Sample;Metric;Value;Rater\nOne;0;Physics;0,5;Ann\nOne;0;Physics;1,5;Bo\none;1;Physics;2;Ann\ntwo;0;Physics;3;Ann",
    ])
    func aTableIsAMetric(table: String) throws {
        try sweep.project.write(table, to: "ratings.csv")
        try sweep.run("score one two --metrics flicker,ratings.csv --lower physics --out scored")
        #expect(try scores(of: "physics@external", in: "scored") == ["one 0 1.0", "one 1 2.0", "two 0 3.0"])
        #expect(
            try sweep.column("SELECT direction FROM metrics WHERE metric = 'physics@external'", in: "scored")
                == ["lower"])
    }

    @Test func aTableRatesGeneratedVideos() throws {
        try sweep.project.write(
            "{ test_sets: [A], models: [{model: model.py, options: {ckpt: last.ckpt}}], metrics: [flicker, ratings.csv] }",
            to: "plan.yaml")
        for value in [4.0, 5.0] {
            try sweep.project.write("sample,quality\n0,\(value)\n1,1", to: "ratings.csv")
            try sweep.run("sweep plan.yaml")
            let query = "SELECT value FROM current_scores WHERE metric = 'quality@external' ORDER BY sample"
            #expect(try sweep.numbers(query, in: "runs/plan") == [value, 1])
        }
        #expect(sweep.project.takeCalls() == 2)

        try sweep.project.write("sample,model,quality\n0,other,1", to: "ratings.csv")
        try sweep.run("sweep plan.yaml", status: 65)
    }

    @Test func importedScoresJoinTheVideosThatTheyRate() throws {
        try sweep.project.write(
            ",caption,videopath,score\n0,a ball falls,0.npy,3\n1,a cup tips,1.npy,4", to: "judged.csv")
        try sweep.run("import-scores judged.csv --suite one")
        #expect(try scores(of: "score@external", in: "runs/judged") == ["one 0 3.0", "one 1 4.0"])
    }
}
