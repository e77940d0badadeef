import Foundation
import SharedCases
import TestSupport
import Testing

@Suite("Ablations of two test sets whose files have the same names", .slow, .withReports)
struct AblationFolderTests {
    private let script: ScriptProject
    private let options = "--model model.py --metrics flicker"

    private var project: Project { script.project }

    init() throws {
        script = try ScriptProject(samples: 0)
        try script.writeModel(
            fields: "restart=['ckpt'], components={'Memory': 'no-memory'}",
            options: #""no-memory": {"type": "flag"}"#)
        for (offset, name) in ["indoor", "outdoor", "other/indoor"].enumerated() {
            for number in 0..<2 {
                try project.put("\(name)/\(number).png", 10 * offset + number)
                try project.write("scene \(number)", to: "\(name)/\(number).txt")
            }
        }
    }

    private func output(_ line: String) throws -> String {
        try project.run(line.components(separatedBy: " ")).output
    }

    /// The values of the last column.
    private func testSets(in table: String) throws -> Set<String> {
        let rows = try project.text(table).split(whereSeparator: \.isNewline)
        try #require(rows.first?.hasSuffix(",test_set") == true)
        return Set(rows.dropFirst().compactMap { $0.components(separatedBy: ",").last })
    }

    @Test func eachTestSetHasOneFolder() throws {
        struct Summary: Decodable { var report: String }
        try script.run("ablate indoor \(options)")
        let printed = try JSONDecoder().decode(
            Summary.self, from: Data(output("ablate outdoor \(options) --json").utf8))
        #expect(project.takeCalls() == 4)
        #expect(printed.report.hasSuffix("runs/outdoor-ablation/report.json"))
        #expect(try script.run("sweep outdoor --rows paper \(options)").calls == 0)

        #expect(try testSets(in: "runs/indoor-ablation/scores.csv") == ["indoor"])
        for file in ["scores.csv", "aggregates.csv"] {
            #expect(try testSets(in: "runs/outdoor-ablation/\(file)") == ["outdoor"])
        }

        #expect(try FileManager.default.contentsOfDirectory(atPath: project.path("runs")).count == 2)

        // Version 0.7.0 made such links.
        try FileManager.default.createSymbolicLink(
            atPath: project.path("runs/folder-ablation"), withDestinationPath: "indoor-ablation")
        struct Run: Decodable { var reference: String }
        let listed = try JSONDecoder().decode([Run].self, from: Data(output("runs --json").utf8))
        #expect(listed.map(\.reference) == ["runs/indoor-ablation:1", "runs/outdoor-ablation:1"])
    }

    @Test func shardsAndThePrintedPlanGiveTheSameAblation() throws {
        for shard in ["1/2", "2/2"] { try script.run("ablate indoor \(options) --shard \(shard)") }
        #expect(try script.run("sweep indoor \(options)").calls == 0)
        try script.run("merge indoor --rows paper \(options)")
        try project.write(output("ablate indoor \(options) --print-plan"), to: "printed.yaml")
        #expect(try script.run("sweep printed.yaml").calls == 0)
        #expect(
            try project.text("runs/printed/scores.csv")
                == project.text("runs/indoor-ablation/scores.csv"))
    }

    @Test(arguments: ["outdoor", "other/indoor"])
    func aReportKeepsThemApart(second: String) throws {
        try script.run("ablate indoor \(options) --out a")
        try script.run("ablate \(second) \(options) --out b")
        try script.run("report a b --out both")

        let names = second == "outdoor" ? ["indoor", "outdoor"] : ["indoor (a)", "indoor (b)"]
        for name in names {
            #expect(try testSets(in: "both/\(name)/scores.csv") == [name])
            #expect(
                try project.text("both/\(name)/scores.csv").split(whereSeparator: \.isNewline).count == 1 + 4)
        }
        let commands = try project.text("both/report.md").split(separator: "\n").filter {
            $0.hasPrefix("i2vbench ")
        }
        try #require(commands.count == 2)
        #expect(commands[1].contains(" \(second) "))
    }

    @Test func aPageSaysIfTheModelWasEditedBetweenThem() throws {
        try script.run("ablate indoor \(options)")
        try script.append("VALUE = 2", to: "net.py")
        try script.run("ablate outdoor \(options)")
        let both = "report runs/indoor-ablation runs/outdoor-ablation"
        #expect(try output("\(both) --table main").contains("net.py"))

        try script.run("ablate indoor \(options)")
        #expect(try !output("\(both) --table main").contains("net.py"))
    }

    @Test func experimentsAreNamedAsCommandsTakeThem() throws {
        try project.write(
            "{test_sets: [indoor, outdoor], models: [model.py], metrics: [flicker]}", to: "two.yaml")
        try script.run("sweep two.yaml")
        try script.run("sweep two.yaml --generator-option level=y")

        let comparison = try output("compare runs/two runs/two/outdoor@1")
        #expect(comparison.contains("runs/two/outdoor@2"))
        #expect(comparison.contains("runs/two/outdoor@1"))
        #expect(!comparison.contains("indoor"))
        #expect(try output("show runs/two/outdoor@1 --summary") == output("show runs/two:2 --summary"))

        for screen in try [comparison, output("runs"), output("report runs/two --table worst-cases")] {
            #expect(screen.split(separator: "\n").allSatisfy { $0.count <= 100 })
            #expect(!screen.contains("two:"))
        }
    }

    @Test func d0SetsBothStopFrequenciesOfTheDefaultModel() throws {
        try project.write("{test_sets: [{test_set: demo, limit: 1}], metrics: [flicker]}", to: "demo.yaml")
        let sweep = "sweep demo.yaml --steps 1 --frames 4 --no-report"
        try script.run("\(sweep) --vary d0=0.25,0.5")
        let videos: [String] = try script.column("SELECT sha256 FROM video", in: "runs/demo")
        try script.run("\(sweep) --d0 0.5")
        try script.run("\(sweep) --ds 0.5 --dt 0.5")
        #expect(try script.column("SELECT sha256 FROM video", in: "runs/demo") == videos)
    }
}
