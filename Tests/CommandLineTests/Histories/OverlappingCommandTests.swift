import Foundation
import TestSupport
import Testing

@Suite("Commands that overlap in one results folder", .slow)
struct OverlappingCommandTests {
    private let script: ScriptProject
    private var project: Project { script.project }

    /// The model's first process stops in the second test set until the file `go` exists.
    init() throws {
        script = try ScriptProject(samples: 2)
        for (number, name) in ["B", "C"].enumerated() {
            try script.project.put("\(name)/0.png", 7 + number)
            try script.project.write("scene \(7 + number)", to: "\(name)/0.txt")
        }
        try script.writeModel(
            """
            if number(request) == 7 and os.system("mkdir stopped") == 0:
                os.system("while [ ! -e go ]; do sleep 0.05; done")
            """)
        try script.project.write(
            "{test_sets: [A, B, C], models: [model.py], metrics: [flicker]}", to: "plan.yaml")
    }

    private func start(_ options: String, as name: String) throws -> RunningChild {
        try RunningChild(
            ["/usr/bin/env", "-C", project.path(""), Tool.path]
                + "sweep plan.yaml --no-report \(options)".split(separator: " ").map(String.init),
            output: project.path(name + ".out"), errors: project.path(name + ".err"))
    }

    private func startAndStop(_ options: String) throws -> RunningChild {
        let child = try start(options, as: "first")
        while try child.isRunning(), !FileManager.default.fileExists(atPath: project.path("stopped")) {
            usleep(20_000)
        }
        return child
    }

    /// The lines with the scores of a command.
    private func scores(in output: String) -> [Substring] {
        output.split(separator: "\n").filter { $0.contains("↑") }
    }

    @Test func anotherExperimentWaits() throws {
        let first = try startAndStop("--out out")
        let second = try start("--out out --generator-option level=y", as: "second")
        while try second.isRunning(), try !project.text("second.err").contains("--out") { usleep(20_000) }
        // The command's advice lets it run at once.
        let alone = try project.run(line: "sweep plan.yaml --generator-option level=y --out elsewhere")
        #expect(try script.column("SELECT count(*) FROM experiments") == [1])

        try project.write("", to: "go")
        #expect(try first.wait() == 0)
        #expect(try second.wait() == 0)
        let fresh = try project.run(line: "sweep plan.yaml --out fresh")
        #expect(scores(in: fresh.output).count == 3)
        #expect(scores(in: fresh.output) != scores(in: alone.output))
        #expect(try scores(in: project.text("first.out")) == scores(in: fresh.output))
        #expect(try scores(in: project.text("second.out")) == scores(in: alone.output))
        #expect(
            try script.column("SELECT suite_status FROM experiment_suites")
                == Array(repeating: "current", count: 6))
    }

    @Test func anotherPartOfTheSameExperimentRunsAtOnce() throws {
        try project.put("D/0.png", 9)
        try project.write("scene 9", to: "D/0.txt")
        try project.write("{test_sets: [B, C, D], models: [model.py], metrics: [flicker]}", to: "plan.yaml")
        let first = try startAndStop("--out out --suite B --suite C")
        try project.run(line: "sweep plan.yaml --out out --suite D")
        try project.write("", to: "go")

        #expect(try first.wait() == 0)
        #expect(
            try script.column("SELECT suite_status FROM experiment_suites")
                == Array(repeating: "current", count: 3))
    }
}
