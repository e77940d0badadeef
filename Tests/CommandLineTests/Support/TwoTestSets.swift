import Foundation
import GRDB
import TestSupport
import Testing

/// A project with the test sets `A` and `B`, a custom model with a checkpoint, and `plan.yaml`.
struct TwoTestSets {
    let project: Project

    /// Its videos depend on the prompt. While the file `signal` exists, it sends that signal to the i2vbench that started it.
    static let model = Project.generator.replacing(
        "{request['seed']}", with: "{request['seed']} {request['prompt']}"
    ).replacing(
        "    draw =",
        with: """
                import os, time, i2vbench_reads
                if os.path.exists("signal"):
                    with i2vbench_reads.unwatched(): os.kill(int(open("pid").read()), int(open("signal").read()))
                    time.sleep(0.5)
                draw =
            """)

    init(samples: Int = 2) throws {
        project = try Project()
        for (index, testSet) in ["A", "B"].enumerated() {
            for number in 0..<samples {
                try project.put("\(testSet)/\(number).png", 100 * index + number)
                try project.write("scene \(number) of \(testSet)", to: "\(testSet)/\(number).txt")
            }
        }
        try project.write(Self.model, to: "model.py")
        try project.write("first", to: "last.ckpt")
        try plan()
    }

    func plan(testSets: [String] = ["A", "B"], more: String = "", withControl: Bool = false) throws {
        let control =
            withControl ? ", {model: still, name: still, options: {frames: 4, width: 16, height: 16}}" : ""
        try project.write(
            """
            test_sets: [\(testSets.joined(separator: ", "))]
            models: [{model: model.py, options: {ckpt: last.ckpt}}\(control)]
            metrics: [flicker]
            \(more)
            """, to: "plan.yaml")
    }

    func retrain() throws { try project.write("second", to: "last.ckpt") }

    @discardableResult
    func run(_ command: String, status: Int32 = 0) throws -> ChildProcess {
        try project.run(command.components(separatedBy: " "), status: status)
    }

    /// Runs a command until the model's first video, if it needs one.
    func stop(_ command: String, with signal: Int32) throws {
        try project.write("\(signal)", to: "signal")
        let script = #"cd "$1" && shift && echo $$ >pid && exec "$@" --offline"#
        _ = try ChildProcess.run(
            ["/bin/sh", "-c", script, "sh", project.path(""), Tool.path]
                + command.components(separatedBy: " "))
        try remove("signal")
    }

    func object(_ command: String, status: Int32 = 0) throws -> [String: Any] {
        try #require(
            JSONSerialization.jsonObject(with: Data(run(command, status: status).output.utf8))
                as? [String: Any])
    }

    func list(_ command: String) throws -> [[String: Any]] {
        try #require(JSONSerialization.jsonObject(with: Data(run(command).output.utf8)) as? [[String: Any]])
    }

    func column(_ sql: String, in folder: String = "runs/plan") throws -> [String] {
        try DatabaseQueue(path: project.path("\(folder)/store.sqlite")).read {
            try String.fetchAll($0, sql: sql)
        }
    }

    func numbers(_ sql: String, in folder: String) throws -> [Double] {
        try DatabaseQueue(path: project.path("\(folder)/store.sqlite")).read {
            try Double.fetchAll($0, sql: sql)
        }
    }

    /// By test set, from the SQL views.
    func statuses(in folder: String = "runs/plan") throws -> [String: String] {
        let rows =
            "FROM experiment_suites JOIN experiments USING (experiment) WHERE is_current ORDER BY position"
        return try Dictionary(
            uniqueKeysWithValues: zip(
                column("SELECT suite \(rows)", in: folder), column("SELECT suite_status \(rows)", in: folder))
        )
    }

    func exists(_ path: String) -> Bool { FileManager.default.fileExists(atPath: project.path(path)) }
    func remove(_ path: String) throws { try FileManager.default.removeItem(atPath: project.path(path)) }
}
