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

    /// Runs a command with the secret in a credential variable.
    private func runWithKey(_ line: String) throws -> ChildProcess {
        let start = ["/usr/bin/env", "-C", script.project.path(""), "MY_API_KEY=\(Self.secret)", Tool.path]
        return try ChildProcess.run(start + line.components(separatedBy: " "))
    }

    @Test(arguments: [
        "raise ValueError('refused ' + os.environ['MY_API_KEY'])",
        "raise ValueError('x' * 1979 + os.environ['MY_API_KEY'] + 'x' * 99)",
        "os.system('echo $MY_API_KEY >/dev/stderr'); os._exit(1)",
        "__import__('i2vbench_worker')._answers.write(os.environ['MY_API_KEY'] + chr(10))",
    ])
    func aKeyOfTheEnvironmentIsStoredNowhere(failure: String) throws {
        try script.writeModel(failure, fields: "warnings=['key ' + os.environ['MY_API_KEY']]")
        let result = try runWithKey("sweep plan.yaml --out out")

        #expect(try script.column("SELECT count(*) FROM failures") == [1])
        #expect(!(result.output + result.errors).contains(Self.secret.prefix(8)))
        #expect(try filesWithSecret(in: "out").isEmpty)
    }

    @Test func aCustomMetricLeaksNoKey() throws {
        try script.writeJudge("raise ValueError(os.environ['MY_API_KEY'])")
        try script.plan(metrics: "flicker, judge.py")
        _ = try runWithKey("sweep plan.yaml --out out")
        #expect(try script.column("SELECT count(*) FROM failures") == [1])
        #expect(try filesWithSecret(in: "out").isEmpty)
    }

    @Test func anOptionWithAKeyOfTheEnvironmentIsRejected() throws {
        let result = try runWithKey("sweep plan.yaml --out out --generator-option level=a\(Self.secret)")
        #expect(result.status == 64)
        #expect(!result.errors.contains(Self.secret))
    }

    @Test func whatAScriptSaysStaysInTheResultsFolder() throws {
        try script.writeModel(
            "raise ValueError('refused \(Self.secret)')", fields: "warnings=['uses \(Self.secret)']")
        #expect(try script.sweep(status: 2).messages.ranges(of: Self.secret).count >= 2)
        #expect(try filesWithSecret(in: "out").sorted() == Self.filesWithMessages + ["store.sqlite"])
        #expect(try script.notes().contains("Model: uses \(Self.secret)"))

        try expectNoSecretInExports()
        let reasons: [String] = try script.column("SELECT reason FROM failures", in: "sent/bundle")
        #expect(reasons.map { $0.contains("ValueError (model.py, line 11)") } == [true])
    }

    private static let filesWithMessages = ["logs/Model.log", "report.json", "scores.csv"]

    private func expectNoSecretInExports() throws {
        for target in ["page.md", "scores.csv", "bundle --bundle"] {
            try script.run("report out --out sent/\(target)")
        }
        #expect(try filesWithSecret(in: "sent").isEmpty)
    }

    @Test func earlierReasonsAndWarningsStayInTheResultsFolder() throws {
        try script.writeModel("raise ValueError('refused \(Self.secret)')")
        try script.sweep(status: 2)
        try DatabaseQueue(path: script.project.path("out/store.sqlite")).write { database in
            try database.execute(
                sql: """
                    UPDATE video SET reason_parts = json_array('other', reason);
                    UPDATE run SET plan = json_set(plan, '$.programs[0].notes', json_array('Model: \(Self.secret)'));
                    \(FormerFormat.runs)
                    """)
        }
        try expectNoSecretInExports()
        let shown = try script.project.run(line: "show out --json").output
        #expect(shown.contains("refused \(Self.secret)"))
        #expect(shown.contains("Model: \(Self.secret)"))
    }

    @Test(arguments: ["--generator-option level=LINK", "--vary level=LINK,LINK2"])
    func aSignedLinkReachesTheModelButIsNotShown(option: String) throws {
        let link = "https://example.invalid/a.pt?sv=1&sig=\(Self.secret)"
        try script.writeModel(
            "assert request['options']['level'].split('sig=')[1].startswith('FAKE'); print(request)")
        let sweep = "sweep plan.yaml --out out " + option.replacing("LINK", with: link)
        for line in [
            sweep + " --dry-run", sweep, "runs out", "show out --json", "reproduce out",
            "report out --bundle --out sent",
            "reproduce out --execute --out again",
        ] {
            let result = try script.project.run(line: line)
            #expect(!(result.output + result.errors).contains(Self.secret), "\(line)")
        }
        #expect(try filesWithSecret(in: "out") == ["store.sqlite"])
        #expect(try filesWithSecret(in: "sent").isEmpty)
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
