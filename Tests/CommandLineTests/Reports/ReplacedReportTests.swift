import TestSupport
import Testing

@Suite("A sweep says where the results are that have left its report", .slow, .withReports)
struct ReplacedReportTests {
    private let sweep = "sweep demo --generator still --out out"

    @Test func afterASmallerTrial() throws {
        let project = try Project()
        try project.run(line: "\(sweep) --limit 2 --metrics flicker")
        #expect(try !project.run(line: "\(sweep) --limit 3 --metrics flicker").errors.contains("out@"))

        let trial = try project.run(line: "\(sweep) --limit 1 --metrics flicker")
        let advice = try #require(trial.errors.firstMatch(of: #/`i2vbench report '?(.*?)'? --out FOLDER`/#))
        try project.run(["report", String(advice.1), "--out", "FOLDER"])
        #expect(try project.text("FOLDER/report.md").contains("N = 3"))
        #expect(try project.run(line: "show out@yesterday", status: 65).errors.contains("number"))
    }
}
