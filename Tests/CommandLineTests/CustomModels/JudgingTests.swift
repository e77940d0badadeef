import Foundation
import Statistics
import TestSupport
import Testing

/// What was measured is apart from how it is judged: no later command changes the report of an earlier experiment.
@Suite("Earlier experiments keep their numbers and verdicts", .slow, .withReports)
struct JudgingTests {
    private let lab: Lab
    private var script: ScriptProject { lab.script }

    init() throws { lab = try Lab() }

    @Test func otherSettingsStartAnExperimentWithTheSameWork() throws {
        try script.run("sweep A \(Lab.models) --baseline level=x --margin 50% --out out")
        let first = try lab.judgement(of: "out")
        let plans: [String] = try script.column("SELECT plan FROM run")

        let second = try script.run("sweep A \(Lab.models) --baseline level=z --margin 0.001% --out out")
        #expect(second.calls == 0)
        #expect(try script.column("SELECT plan FROM run WHERE id = 1") == plans)
        #expect(try script.column("SELECT run FROM experiment_suites ORDER BY experiment") == [1, 2])
        #expect(
            try script.column("SELECT margins FROM experiment_suites ORDER BY experiment") == [
                "50%", "0.001%",
            ])
        #expect(
            try script.column("SELECT variant FROM variants WHERE is_baseline ORDER BY run") == [
                "Model (level x)", "Model (level z)",
            ])
        #expect(try lab.judgement(of: "out@1") == first)
        #expect(try lab.judgement(of: "out") != first)
        #expect(try lab.written(in: "out") == lab.judgement(of: "out"))
        #expect(try script.project.run(["reproduce", "out@1"]).output.contains("50%"))
        try script.run("reproduce out@1 --execute")
    }

    /// Groups say how scores are judged, so they are no input of the run.
    @Test func aRunCanBeReproducedAfterGroupsWereAdded() throws {
        let rows = (0..<Lab.samples).map { "\($0),A/\($0).png,scene \($0)" }
        let command = "sweep samples.csv --generator model.py --metrics flicker --out out"
        try script.project.write((["id,image,prompt"] + rows).joined(separator: "\n"), to: "samples.csv")
        try script.run(command)

        let grouped = rows.enumerated().map { "\($1),g\($0 / 2)" }
        try script.project.write(
            (["id,image,prompt,group"] + grouped).joined(separator: "\n"), to: "samples.csv")
        #expect(try script.run("reproduce out --execute").calls == Lab.samples)
        #expect(try script.run(command).calls == 0)
        #expect(try script.column("SELECT run FROM experiment_suites ORDER BY experiment") == [1, 2])
        #expect(try script.project.run(["runs", "out"]).output.contains("groups"))
    }

    @Test func repeatingACommandWritesNothing() throws {
        try script.run("sweep A \(Lab.models) --out out")
        func date() throws -> Date? {
            try FileManager.default.attributesOfItem(atPath: script.project.path("out/report.md"))[
                .modificationDate] as? Date
        }
        // A copy or a checkout changes dates, but no contents.
        try FileManager.default.setAttributes(
            [.modificationDate: Date(timeIntervalSince1970: 1000)],
            ofItemAtPath: script.project.path("out/report.md"))
        try script.run("sweep A \(Lab.models) --out out")
        #expect(try date() == Date(timeIntervalSince1970: 1000))

        try script.run("report out --formats markdown --bold ties")
        let rewritten = try date()
        try script.run("sweep A \(Lab.models) --out out")
        #expect(try date() != rewritten)
        #expect(try script.column("SELECT count(*) FROM experiments") == [1])
    }

    @Test(arguments: [true, false])
    func aPrunedVideoWithOtherBytesStartsARun(isExact: Bool) throws {
        try script.run("sweep A \(Lab.models) --out out")
        let first = try lab.judgement(of: "out")
        try script.run("sweep A --generator model.py --vary level=u,v --metrics flicker --out out")
        try script.run("prune out --delete")

        if !isExact { try lab.changeGPU() }
        #expect(try script.run("sweep A \(Lab.models) --out out").calls == 3 * Lab.samples)
        #expect(
            try script.column("SELECT run FROM experiment_suites ORDER BY experiment") == [
                1, 2, isExact ? 3 : 4,
            ])
        #expect(try lab.judgement(of: "out@1") == first)
        #expect(try (lab.judgement(of: "out") == first) == isExact)
        #expect(try script.run("sweep A \(Lab.models) --out out").calls == 0)
        #expect(try script.column("SELECT count(*) FROM experiments") == [3])
    }

    @Test func aDeletedVideoOfTheLastExperimentStartsAnother() throws {
        try script.run("sweep A \(Lab.models) --out out")
        let first = try lab.judgement(of: "out")
        let paths: [String] = try script.column("SELECT path FROM current_scores")
        try FileManager.default.removeItem(atPath: script.project.path("out/\(paths[0])"))
        try lab.changeGPU()

        #expect(try script.run("sweep A \(Lab.models) --out out").calls == 1)
        #expect(try script.column("SELECT run FROM experiment_suites ORDER BY experiment") == [1, 2])
        #expect(try lab.judgement(of: "out@1") == first)
    }

    @Test func foldersThatShareADatabaseKeepTheirExperiments() throws {
        try script.run("sweep A \(Lab.models) --out a")
        let first = try lab.judgement(of: "a")
        try script.run("score a/videos/* --metrics flicker --out b --store a/store.sqlite")

        #expect(try lab.judgement(of: "a") == first)
        #expect(try lab.judgement(of: "b") == lab.written(in: "b"))
        #expect(try lab.judgement(of: "a/store.sqlite") == lab.written(in: "b"))
        #expect(try script.column("SELECT folder FROM experiments", in: "a") == [".", "../b"])
        for folder in ["a", "b"] { try script.run("prune \(folder) --delete") }
        #expect(try script.run("sweep A \(Lab.models) --out a").calls == 0)
    }

    @Test func lookingBackShowsBothTablesAndTheChangedVerdicts() throws {
        try script.run("sweep A \(Lab.models) --baseline level=x --margin 50% --out out")
        try script.run("sweep A \(Lab.models) --baseline level=x --margin 0.001% --out out")
        let text = try script.project.run(["compare", "out", "out@1"]).output
        #expect(text.contains("\(3 * Lab.samples) shared videos"))
        #expect(text.components(separatedBy: "| Temporal flickering").count == 3)
        #expect(text.components(separatedBy: "equivalent → undecided").count == 3)

        try lab.changeGPU()
        try script.append("# other videos", to: "model.py")
        try script.run("sweep A \(Lab.models) --out out")
        #expect(try !script.project.run(["compare", "out", "out@1"]).output.contains("shared videos"))
    }

    @Test func aFolderWhoseNameEndsInANumberOpens() throws {
        try script.run("sweep A --generator model.py --metrics flicker --out 12:30:05")
        #expect(try lab.judgement(of: "12:30:05") == lab.judgement(of: "12:30:05:1"))
    }

    @Test(arguments: 1...2)
    func afterAnyHistory(seed: UInt64) throws { try JudgingHistory(lab, seed: seed).play() }
}

/// A model whose videos also depend on something that i2vbench cannot see, as they do on another GPU.
private struct Lab {
    static let samples = 8
    static let models = "--generator model.py --vary level=x,y,z --metrics flicker"

    let script: ScriptProject

    init() throws {
        script = try ScriptProject(samples: Self.samples)
        try script.writeModel(
            "request['seed'] = request['seed'], open('gpu.txt').read()",
            fields: "restart=['ckpt'], ignored_files=['gpu.txt']")
        try script.writeJudge()
        try script.project.write("", to: "gpu.txt")
    }

    func changeGPU() throws { try script.append("another", to: "gpu.txt") }

    /// The numbers and verdicts of a report.
    func judgement(of results: String) throws -> String {
        try judgement(in: script.project.run(["show", results, "--json"]).output)
    }

    func written(in folder: String) throws -> String {
        try judgement(in: script.project.text("\(folder)/report.json"))
    }

    private func judgement(in json: String) throws -> String {
        let record = try #require(try JSONSerialization.jsonObject(with: Data(json.utf8)) as? [String: Any])
        let parts = record.filter { ["aggregates", "comparisons", "claims", "factors"].contains($0.key) }
        try #require(parts["aggregates"] != nil && parts["claims"] != nil)
        return String(
            decoding: try JSONSerialization.data(withJSONObject: parts, options: .sortedKeys), as: UTF8.self)
    }
}

/// Makes every kind of change once, in an order that its seed decides, and then goes back to the first command.
private final class JudgingHistory {
    enum Change: CaseIterable {
        case baseline, margin, groups, levels, metric, prune, otherGPU, deleteVideo, goBack
    }

    private struct Command {
        var levels = "x,y"
        var metrics = "flicker"
        var options: [String] = []
    }

    private let lab: Lab
    private var random: SplitMix64
    private var command = Command()
    /// By the number of each experiment: its report when it had ended.
    private var original: [Int: String] = [:]

    init(_ lab: Lab, seed: UInt64) throws {
        self.lab = lab
        random = SplitMix64(seed: seed)
        try writeManifest(groups: Lab.samples)
    }

    func play() throws {
        var history: [Change] = []
        try run(after: history)
        for change in Change.allCases.shuffled(using: &random) + [.prune, .otherGPU, .goBack] {
            try apply(change)
            history.append(change)
            if ![.prune, .otherGPU].contains(change) { try run(after: history) }
        }
        for (number, report) in original {
            #expect(try lab.judgement(of: "out@\(number)") == report, "@\(number) after \(history)")
        }
        #expect(original.count >= 7)
    }

    private func writeManifest(groups: Int) throws {
        let rows = (0..<Lab.samples).map { "\($0),A/\($0).png,scene \($0),g\($0 % groups)\n" }
        try lab.script.project.write("id,image,prompt,group\n" + rows.joined(), to: "samples.csv")
    }

    private func apply(_ change: Change) throws {
        switch change {
        case .baseline: command.options += ["--baseline level=y"]
        case .margin: command.options += ["--margin 50%"]
        case .groups: try writeManifest(groups: Lab.samples - 1)
        case .levels: command.levels = "y,z"
        case .metric: command.metrics = "judge.py"
        case .prune: try lab.script.run("prune out --delete")
        case .otherGPU: try lab.changeGPU()
        case .deleteVideo:
            let paths: [String] = try lab.script.column("SELECT path FROM current_scores ORDER BY 1")
            try FileManager.default.removeItem(
                atPath: paths[0].hasPrefix("/") ? paths[0] : lab.script.project.path("out/\(paths[0])"))
        case .goBack: command = Command()
        }
    }

    private func run(after history: [Change]) throws {
        let words =
            [
                "sweep samples.csv --generator model.py --vary level=\(command.levels) --metrics \(command.metrics)"
            ]
            + command.options + ["--out out"]
        try lab.script.run(words.joined(separator: " "))

        let numbers: [Int] = try lab.script.column("SELECT experiment FROM experiments WHERE is_current")
        let report = try lab.written(in: "out")
        #expect(try lab.judgement(of: "out") == report, "\(history)")
        #expect(original[numbers[0]] ?? report == report, "\(history)")
        original[numbers[0]] = report
    }
}
