import Foundation
import GRDB
import TestSupport
import Testing

@Suite("Environment variables that a custom model reads", .slow)
struct VariableTests {
    private let script: ScriptProject

    init() throws {
        script = try ScriptProject(samples: 2)
        try script.project.write(
            "import os\ndef read(): return os.environ.get('OF_PACKAGE')", to: "site-packages/package.py")
        try script.writeModel(
            """
            sys.path.append('site-packages')
            importlib.import_module('package').read()
            dict(os.environ), os.environ.copy(), os.path.expanduser('~')
            [os.getenv(name) for name in ('SLURM_JOB_ID', 'RANK', 'CUDA_VISIBLE_DEVICES', 'MY_API_KEY', 'LOG_FOLDER')]
            net.VALUE = os.environ.get('NOISE')
            """, fields: "ignored_variables=['LOG_*'], variables=['DECLARED']")
    }

    /// The number of videos that a command generates.
    private func calls(_ variables: String, _ command: String = "sweep plan.yaml --out out") throws -> Int {
        let words = "\(variables) \(Tool.path) \(command) --no-report".split(separator: " ").map(String.init)
        let result = try ChildProcess.run(["/usr/bin/env", "-C", script.project.path("")] + words)
        try #require(result.status == 0, "\(result.errors)")
        return script.project.takeCalls()
    }

    @Test func aChangedValueIsAnotherModel() throws {
        #expect(try calls("NOISE=level-two") == 2)
        let first = try script.videos()
        #expect(try calls("") == 2)
        #expect(try script.videos() != first)
        #expect(try calls("NOISE=level-two") == 0)
        #expect(try script.videos() == first)
        #expect(try calls("NOISE=level-two DECLARED=1") == 2)

        let database = try Data(contentsOf: URL(fileURLWithPath: script.project.path("out/store.sqlite")))
        #expect(database.range(of: Data("level-two".utf8)) == nil)
    }

    @Test func aDeclaredVariableCountsWhateverItsName() throws {
        try script.writeModel("net.VALUE = os.environ['STYLE_TOKEN']", fields: "variables=['STYLE_TOKEN']")
        #expect(try calls("STYLE_TOKEN=20") == 2)
        #expect(try calls("STYLE_TOKEN=20") == 0)
        #expect(try calls("STYLE_TOKEN=60") == 2)

        // Version 0.8.0 did not record such a variable, so its videos may have had any value.
        try DatabaseQueue(path: script.project.path("out/store.sqlite")).write {
            try $0.execute(sql: "DELETE FROM program_file WHERE name LIKE '%STYLE_TOKEN'")
        }
        #expect(try calls("STYLE_TOKEN=40") == 2)
    }

    @Test func shardsOfOtherJobsMergeAndResume() throws {
        func job(_ number: Int) -> String {
            let names = [
                "SLURM_JOB_ID", "RANK", "CUDA_VISIBLE_DEVICES", "MY_API_KEY", "LOG_FOLDER", "OF_PACKAGE",
                "UNREAD",
            ]
            return "NOISE=2 " + names.map { "\($0)=\(number)" }.joined(separator: " ")
        }
        for shard in 1...2 { #expect(try calls(job(shard), "sweep plan.yaml --shard \(shard)/2") == 1) }
        #expect(try calls(job(3), "sweep plan.yaml --shard 1/2") == 0)
        #expect(try calls(job(4), "merge plan.yaml") == 0)
        #expect(try calls(job(5), "sweep plan.yaml") == 0)
    }

    @Test func videosOfEarlierVersionsAdoptTheNextValues() throws {
        #expect(try calls("NOISE=1") == 2)
        try DatabaseQueue(path: script.project.path("out/store.sqlite")).write {
            try $0.execute(sql: "DELETE FROM program_file WHERE name LIKE '%variable%'")
        }
        #expect(try calls("NOISE=2") == 0)
        #expect(try calls("NOISE=3") == 2)
    }
}
