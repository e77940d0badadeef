import Foundation
import Media
import Reports
import TestSupport
import Testing

@Suite("The tables and figures that a plan lists")
struct PaperFolderTests {
    private let project: Project

    init() throws {
        project = try Project()
        for testSet in ["one", "two"] {
            for sample in 0..<3 {
                try put("old/\(testSet)/s\(sample).npy", flicker: 51 + 10 * sample)
                try put("new/\(testSet)/s\(sample).npy", flicker: 10 * sample)
            }
        }
    }

    /// A grey video whose brightness alternates, so that its flickering score is 1 − flicker / 255.
    private func put(_ file: String, flicker: Int) throws {
        let pixels = (0..<4).flatMap { [UInt8](repeating: UInt8(100 + $0 % 2 * flicker), count: 16 * 24 * 3) }
        try project.write(Project.arrayHeader(shape: "4, 16, 24, 3") + pixels, to: file)
    }

    private func writePlan(_ entries: String) throws {
        let plan = """
            test_sets: [{ name: one }, { name: two }]
            models: ['old/{suite}', 'new/{suite}']
            metrics: [flicker]
            paper: { folder: paper, formats: [csv, latex], rename: { new: Ours }, \(entries) }
            """
        try project.write(plan, to: "plan.yaml")
    }

    @discardableResult
    private func sweep(_ options: String..., status: Int32 = 0) throws -> ChildProcess {
        try project.run(["sweep", "plan.yaml"] + options, status: status)
    }

    /// The name and both means of each row. A further column notes that plain grey videos are blank.
    private func values() throws -> [[String]] {
        try project.text("paper/main.csv").split(whereSeparator: \.isNewline).dropFirst().map {
            Array($0.components(separatedBy: ",").prefix(3))
        }
    }

    private func exists(_ file: String) -> Bool { FileManager.default.fileExists(atPath: project.path(file)) }

    @Test(.withReports) func onlyAFinishedSweepReplacesThem() throws {
        try writePlan(
            "tables: [main], figures: [{ figure: frames, test_sets: [two], samples: [worst], frames: [1] }]")
        try sweep("--suite", "one")
        #expect(!exists("paper"))

        try sweep()
        let first = try values()
        #expect(try project.text("paper/main.csv").contains("blank frames"))
        #expect(first == [["old", "76.08", "76.08"], ["Ours", "96.08", "96.08"]])
        let printed = try project.run(
            [
                "report", "runs/plan", "--table", "main", "--style", "plain", "--formats", "latex",
                "--rename", "new=Ours",
            ])
        #expect(printed.output == (try project.text("paper/main.tex")))
        let frame = try MediaDecoder().image(at: project.path("paper/frames/sample1-row2-frame-1.png"))
        #expect(frame.width == 24)
        #expect(frame.height == 16)
        #expect(Set(frame.pixels) == [120])

        // A trial replaces nothing, also from a copy of the plan.
        try project.write(project.text("plan.yaml"), to: "copy.yaml")
        try project.run(["sweep", "copy.yaml", "--limit", "1"])
        #expect(try values() == first)

        // The user has edited one file and added another, and the plan has lost its figure.
        try project.write("mine", to: "paper/main.tex")
        try project.write("mine", to: "paper/notes.tex")
        try put("new/two/s0.npy", flicker: 30)
        try writePlan("tables: [main]")
        try sweep()
        #expect(try values() == [["old", "76.08", "76.08"], ["Ours", "96.08", "92.16"]])
        #expect(try project.text("paper/main.tex.edited") == "mine")
        #expect(try project.text("paper/notes.tex") == "mine")
        #expect(!exists("paper/frames.tex"))
        #expect(!exists("paper/frames"))

        // A table that cannot be made keeps its files. Names are not checked beforehand for a part of the plan.
        let table = try project.text("paper/main.tex")
        try writePlan("tables: [{ table: contrasts, name: main }]")
        try sweep("--suite", "one", status: 2)
        #expect(try project.text("paper/main.tex") == table)
    }

    @Test func nothingIsReplacedOrRemovedSilently() throws {
        func sweep(_ folder: String, table: String, model: String) throws -> String {
            let paper = "{ folder: ../paper, tables: [{ table: main, name: \(table) }] }"
            try project.write(
                "{ models: [../\(model)/one], metrics: [flicker], paper: \(paper) }",
                to: "\(folder)/plan.yaml")
            return try project.run(["sweep", "\(folder)/plan.yaml"]).errors
        }
        _ = try sweep("cfg", table: "cfg", model: "old")
        _ = try sweep("steps", table: "steps", model: "new")
        #expect(exists("paper/cfg.tex"))

        let errors = try sweep("steps", table: "cfg", model: "new")
        #expect(errors.contains("removed steps.tex"))
        #expect(errors.contains("replaced cfg.tex, which came from cfg/plan.yaml"))

        try project.run(line: "report runs/plan --table main --formats latex --out paper")
        let figure = try project.run(line: "report runs/plan --figure main --out paper")
        #expect(figure.errors.contains("replaced main.tex, which came from `i2vbench report --table main`"))
    }

    @Test func versionsOfAPlanFromPythonAreOnePlan() throws {
        for (file, table) in [("plan-0123abcd.yaml", "first"), ("plan-4567cdef.yaml", "second")] {
            let paper = "{ folder: paper, tables: [{ table: main, name: \(table) }] }"
            try project.write(
                "{ name: plan, models: [old/one], metrics: [flicker], paper: \(paper) }", to: file)
            try project.run(["sweep", file])
        }
        #expect(!exists("paper/first.tex"))
        #expect(exists("paper/second.tex"))
    }

    @Test func aTrialReplacesOnlyASmallerOne() throws {
        try writePlan("tables: [main]")
        let tables = try ["1", "2", "1"].map { limit in
            try sweep("--limit", limit)
            return try project.text("paper/main.tex")
        }
        #expect(tables[1] != tables[0])
        #expect(tables[2] == tables[1])
    }

    @Test(.withReports) func aPlanAndOptionsQuoteAndCiteAlike() throws {
        try writePlan(
            "tables: [main, ablation], quoted: { Prior: { two/flicker: 90.50 } }, cite: { Prior: key }, latex: { Ours: '$x$' }"
        )
        try sweep()
        let table = try project.text("paper/main.tex")
        #expect(table.contains("Prior~\\cite{key}* & -- & 90.50"))
        #expect(try !project.text("paper/ablation.tex").contains("Prior"))
        let options = "--rename new=Ours --quote Prior:two/flicker=90.50 --cite Prior=key --latex Ours=$x$"
        #expect(
            try project.run(line: "report runs/plan --table main --style plain --formats latex " + options)
                .output == table)
    }

    @Test func unknownNamesStopThePlanBeforeAnyWork() throws {
        try writePlan(
            "tables: [sumary, ablations, contrasts, { table: main, variants: [olt] }], figures: [{ figure: frames, test_sets: [one], samples: [s9] }]"
        )
        let errors = try sweep(status: 65).errors
        for nearest in ["summary", "ablation", "old", "s0"] {
            #expect(errors.contains("Did you mean \(nearest)"))
        }
        #expect(errors.contains("differ in a component"))
        #expect(!exists("runs/plan/store.sqlite"))
    }

    @Test func everyNameIsRejectedBeforehandOrWritten() throws {
        let flicker = MetricInfo(
            id: "temporal_flickering", version: 1, title: "", direction: .higher, scale: 100, source: "")
        let registry = ExcerptRegistry(ResultOutline(variants: [], metrics: [flicker], categories: nil))
        var tables = registry.tables.flatMap(\.names)
        var figures = registry.figures.flatMap(\.names)
        func writeNames() throws {
            let entries = figures.map { "{ figure: \($0), name: figure-\($0), test_sets: [one] }" }
            try writePlan("tables: \(tables), figures: [\(entries.joined(separator: ", "))]")
        }

        try writeNames()
        let errors = try sweep("--dry-run", status: 65).errors
        let rejected = Set((tables + figures).filter { errors.contains("found “\($0)”") })
        #expect(
            rejected.isSuperset(of: [
                "distribution-metrics", "stopping", "correlations", "vbench-scores",
            ]))

        tables.removeAll(where: rejected.contains)
        figures.removeAll(where: rejected.contains)
        try writeNames()
        try sweep()
        for name in tables + figures.map({ "figure-" + $0 }) { #expect(exists("paper/\(name).tex")) }
        #expect(try project.text("paper/failures.csv").split(whereSeparator: \.isNewline).count == 1)
    }
}
