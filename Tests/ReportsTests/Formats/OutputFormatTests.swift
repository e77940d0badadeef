import AnalysisTestSupport
import Files
import Foundation
import Reports
import TestSupport
import Testing

@Suite struct OutputFormatTests {
    @Test func latexIsTheGoldenText() throws {
        let report = try Report(SampleContent.small)
        try Golden.expect(LaTeXRenderer().render(report.document), equals: "report.tex")
    }

    @Test func everyMeanIsInTheGoldenTable() throws {
        let report = try Report(SampleContent.small)
        try Golden.expect(TablesCSV().aggregates(report), equals: "aggregates.csv")
    }

    /// Whatever a name holds, braces and environments stay balanced and no sign is left bare.
    @Test func namesCannotBreakTheTypesetting() throws {
        var content = SampleContent.small
        content.title = "50% of $x_1^2 & #3 {a} ~ \\end{document} [b] \\\\"
        content.variants[0].title = "[h] *bold* & 100%\u{2028}next"
        content.provenance.command = "i2vbench run \\end{verbatim} \\input{x}"
        let text = LaTeXRenderer().render(try Report(content).document)
        #expect(text.contains("50\\% of \\$x\\_1\\textasciicircum{}2 \\& \\#3 \\{a\\} \\textasciitilde{}"))
        #expect(text.components(separatedBy: "\\end{document}").count == 2)
        #expect(text.contains("{}[h] *bold* \\& 100\\% next"))
        var inVerbatim = false
        var depth = 0
        var open: [String] = []
        for line in text.components(separatedBy: "\n") {
            if line == "\\begin{verbatim}" { inVerbatim = true }
            if line == "\\end{verbatim}" { inVerbatim = false }
            if inVerbatim { continue }
            let bare = line.replacingOccurrences(of: "\\\\", with: "").replacingOccurrences(
                of: "\\{", with: ""
            )
            .replacingOccurrences(of: "\\}", with: "")
            depth += bare.count { $0 == "{" } - bare.count { $0 == "}" }
            for part in bare.components(separatedBy: "\\begin{").dropFirst() {
                open.append(String(part.prefix { $0 != "}" }))
            }
            for part in bare.components(separatedBy: "\\end{").dropFirst() where !line.contains("{verbatim}")
            {
                #expect(open.popLast() == String(part.prefix { $0 != "}" }))
            }
        }
        #expect(depth == 0 && open.isEmpty)
    }

    /// A spreadsheet computes what begins with a sign of equality, and takes UTF-8 for another encoding.
    @Test func namesStayTextInSpreadsheets() throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        defer { try? FileManager.default.removeItem(at: folder) }
        var content = SampleContent.small
        let formula = "=SUM(A1:A9)"
        for place in content.scores.indices where content.scores[place].video.sample == "food-1" {
            content.scores[place].video.sample = formula
        }
        content.variants[0].title = "Übergröße & <b>"
        try Report(content).write(to: folder, formats: [.csv, .tables])
        let workbook = try ArchiveReader.texts(inZip: folder.appendingPathComponent("scores.xlsx")).values
            .joined()
        #expect(workbook.contains("<t xml:space=\"preserve\">\(formula)</t>"))
        #expect(workbook.contains("<t xml:space=\"preserve\">Übergröße &amp; &lt;b&gt;</t>"))
        let scores = try String(contentsOf: folder.appendingPathComponent("scores.csv"), encoding: .utf8)
        // Programs find the first column under its name.
        #expect(scores.hasPrefix("suite,suite_version,"))
        #expect(scores.contains(",'\(formula),") && !scores.contains(",\(formula),"))
        let table = Table(
            "t", title: ["T"], columns: [.init("A")],
            rows: [["-0.5"], ["+0.5 n.s."], ["-cat"], ["@x"], ["+(1)"]])
        #expect(TablesCSV().render(table) == "A\r\n-0.5\r\n+0.5 n.s.\r\n'-cat\r\n'@x\r\n'+(1)\r\n")
    }

    @Test func aTitleIsNotCutAtAnAbbreviation() {
        let table = Table(
            "t", title: ["Without T.Cond. by category."], explanation: [" Means."],
            columns: [.init("A")],
            rows: [["a"]])
        let text = LaTeXRenderer().tableFiles(Document([.heading(2, "T"), .table(table)]))[0].text
        #expect(text.contains(#"\caption{Without T.Cond. by category.}"#) && text.contains("Means.}"))
    }

    @Test func aRuleSeparatesGroups() {
        let table = Table(
            "t", title: [.strong("T.")], explanation: ["x"],
            columns: [.init("A"), .init("B", .trailing)],
            rows: [["a", Table.Cell("1.0", emphasis: .best, suffix: " [0, 2]")], ["b", "–"]], groupStarts: [1]
        )
        let text = LaTeXRenderer().tableFiles(Document([.heading(2, "T & x"), .table(table)]))[0].text
        #expect(
            text.contains(
                """
                    \\toprule
                    A & B \\\\
                    \\midrule
                    a & \\textbf{1.0} [0, 2] \\\\
                    \\midrule
                    b & -- \\\\
                    \\bottomrule
                """))
        #expect(TablesCSV().render(table) == "A,B\r\na,\"1.0 [0, 2]\"\r\nb,–\r\n")
    }

    @Test func headingsAndCaptionsNameNoFile() {
        let table = Table(
            "../My model", title: ["Caption."], columns: [.init("A")], rows: [["a"]])
        let document = Document([.heading(2, "One"), .table(table), .details("Two", [.table(table)])])
        let files = LaTeXRenderer().tableFiles(document) + TablesCSV().files(document)
        let names = ["my-model.tex", "my-model.csv"]
        #expect(files.map(\.path) == names.map { "tables/\($0)" })
    }

    @Test func tablesOfOneNameShareAHeader() {
        let first = Table("t", title: ["One"], columns: [.init("A"), .init("B")], rows: [["1", "2"]])
        let second = Table("t", title: ["Two"], columns: [.init("C"), .init("A")], rows: [["3", "4"]])
        let files = TablesCSV().files(Document([.table(first), .table(second)]))
        #expect(files.map(\.text) == ["Table,A,B,C\r\nOne,1,2,\r\nTwo,4,,3\r\n"])
    }

    @Test func chosenFormatsAreWrittenAndOldTablesGo() throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        defer { try? FileManager.default.removeItem(at: folder) }
        func exists(_ name: String) -> Bool {
            FileManager.default.fileExists(atPath: folder.appendingPathComponent(name).path)
        }
        let report = try Report(SampleContent.small)
        try Report.write("mine", to: folder.appendingPathComponent("tables/01-mine.csv"))
        try report.write(to: folder, formats: [.tables])
        #expect(exists("tables/summary.csv") && exists("tables/01-mine.csv"))
        #expect(!exists("report.md") && !exists("report.tex") && !exists("scores.csv"))
        let earlier = TablesCSV().files(report.namedTables).map(\.path)
        let shorter = Document(
            Array(
                report.document.blocks.filter {
                    if case .table(let table) = $0 { table.columns[0].title == "Metric" } else { false }
                }.prefix(1)))
        try Report.write(shorter, to: folder, formats: [.tables])
        #expect(earlier.count > 1)
        #expect(earlier.filter(exists) == ["tables/summary.csv"])
        try report.write(to: folder, formats: Set(ReportFormat.allCases))
        #expect(earlier.allSatisfy(exists) && exists("tables/01-mine.csv"))
        for name in ["report.md", "report.tex", "report.json", "scores.csv", "aggregates.csv"] {
            #expect(exists(name))
        }
    }
}
