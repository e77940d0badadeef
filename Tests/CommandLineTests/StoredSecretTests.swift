import Foundation
import GRDB
import TestSupport
import Testing

@Suite("Secrets in options", .slow, .withReports)
struct StoredSecretTests {
    private static let secret = "FAKE4f9c2e"
    private let script: ScriptProject

    init() throws {
        script = try ScriptProject(samples: 1)
        try script.writeModel(options: "'api_key': {}, 'api_kez': {}")
    }

    private func filesWithSecret(in folder: String) throws -> [String] {
        let root = script.project.path(folder)
        return try FileManager.default.subpathsOfDirectory(atPath: root).filter { name in
            FileManager.default.contents(atPath: "\(root)/\(name)")?.range(of: Data(Self.secret.utf8)) != nil
        }
    }

    @Test(arguments: [
        "--generator-option api_key=\(secret)", "--vary level=x,https://me:\(secret)@example.invalid",
    ])
    func nothingIsWritten(_ option: String) throws {
        #expect(try !script.sweep(option, status: 64).messages.contains(Self.secret))
        #expect(!FileManager.default.fileExists(atPath: script.project.path("out")))
    }

    @Test func aDefaultAndACommentAreRejectedToo() throws {
        try script.append("# api_key: \(Self.secret)", to: "plan.yaml")
        try script.sweep(status: 64)
        try script.plan()
        try script.writeModel(options: "'api_key': {'default': '\(Self.secret)'}")
        try script.sweep(status: 64)
        #expect(try filesWithSecret(in: "") == ["model.py"])
    }

    @Test func noExportShowsOneOfEarlierResults() throws {
        try script.sweep("--generator-option api_kez=\(Self.secret)")
        // Gives the option the name that earlier versions accepted.
        try DatabaseQueue(path: script.project.path("out/store.sqlite")).write { database in
            let columns = [
                "program": "settings", "run": "plan",
                "recorded_experiment": "command",
            ]
            for (table, column) in columns {
                try database.execute(
                    sql: "UPDATE \(table) SET \(column) = replace(\(column), 'api_kez', 'api_key')")
            }
        }
        for target in ["results.md", "page.html", "report.json", "bundle --bundle"] {
            try script.run("report out --out sent/\(target)")
        }
        #expect(try filesWithSecret(in: "sent").isEmpty)
        #expect(try script.column("SELECT count(*) FROM current_scores", in: "sent/bundle") == [1])
    }
}
