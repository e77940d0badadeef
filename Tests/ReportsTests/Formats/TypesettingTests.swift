import AnalysisTestSupport
import Foundation
import Reports
import TestSupport
import Testing

/// The article through TeX itself, where there is one.
@Suite struct TypesettingTests {
    static let program = "/usr/bin/pdflatex"
    static let isPresent =
        FileManager.default.isExecutableFile(atPath: program)
        && (try? ChildProcess.run([
            "/usr/bin/kpsewhich", "float.sty", "booktabs.sty", "tikz.sty", "ptmr7t.tfm",
        ]))?.status == 0

    static let missing: Comment =
        "needs pdflatex with TikZ and Times (texlive-pictures and texlive-fonts-recommended), which is not installed"

    @Test(.enabled(if: isPresent, missing))
    func theArticleIsSetWithoutAnythingBeyondTheMargins() throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("tex-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        for (name, content) in [("demo", SampleContent.demo), ("long", long)] {
            let file = folder.appendingPathComponent("\(name).tex")
            try Report.write(LaTeXRenderer().render(try Report(content).document), to: file)
            let result = try ChildProcess.run([
                Self.program, "-interaction=nonstopmode", "-halt-on-error",
                "-output-directory=\(folder.path)", file.path,
            ])
            #expect(result.status == 0, "\(result.output.suffix(2000))")
            #expect(FileManager.default.fileExists(atPath: folder.appendingPathComponent("\(name).pdf").path))
            let wide = result.output.split(separator: "\n").filter { line in
                line.hasPrefix("Overfull \\hbox")
                    && (line.firstMatch(of: #/\(([\d.]+)pt/#).flatMap { Double($0.1) } ?? 0) > 8
            }
            #expect(wide.isEmpty, "\(name): \(wide.joined(separator: "\n"))")
        }
    }

    /// What somebody's paper needs to load for our tables is `booktabs`.
    @Test(.enabled(if: isPresent, missing))
    func tablesAreInputWithBooktabsAlone() throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("tex-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        var content = SampleContent.demo
        // Numbers below zero, and more columns than fit beside each other.
        for place in content.scores.indices where content.scores[place].metric == content.metrics[0].id {
            content.scores[place].value = content.scores[place].value.map { -$0 }
        }
        try Report(content).write(to: folder, formats: [.latex])
        let tables = folder.appendingPathComponent("tables")
        let names = try FileManager.default.contentsOfDirectory(atPath: tables.path).sorted()
        #expect(names.contains("summary.tex") && names.contains("ablation.tex"))
        let inputs = names.map { "\\clearpage\\input{tables/\($0)}" }.joined(separator: "\n")
        let paper = """
            \\documentclass{article}
            \\usepackage{booktabs}
            \\begin{document}
            \(inputs)
            \\end{document}
            """
        try Report.write(paper, to: folder.appendingPathComponent("paper.tex"))
        let result = try ChildProcess.run([
            "/bin/sh", "-c", "cd \"$1\" && \"$2\" -interaction=nonstopmode -halt-on-error paper.tex", "sh",
            folder.path, Self.program,
        ])
        #expect(result.status == 0, "\(result.output.suffix(2000))")
        #expect(!result.output.contains("Overfull") && !result.output.contains("Float too large"))
        let summary = try String(contentsOf: tables.appendingPathComponent("summary.tex"), encoding: .utf8)
        #expect(summary.contains("$-$") && !summary.contains(" -"))
    }

    /// The page is that of CVPR's style. TeX reports every table that is wider than we have estimated.
    @Test(.enabled(if: isPresent, missing))
    func plainTablesAndChartsFitTheirWidths() throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent("tex-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        let report = try Report(SampleContent.small)
        var selection = Selection()
        let names = ["[a]_b 50% & #1", "*x^2 {\\y} ~$", "猫 Кот α ą é «þ» 🙂"]
        selection.names.variants = Dictionary(
            uniqueKeysWithValues: zip(report.content.variants.map(\.id), names))

        var pages: [String] = []
        var tooWide: [String] = []
        func add(_ files: ExcerptFiles, width: PageWidth) {
            guard !files.warnings.contains(where: { $0.contains("does not fit") }) else {
                return tooWide.append("\(files.path) in \(Int(width.points)) pt")
            }
            let text = files.text.replacing(
                "\\centering\n", with: "\\hsize=\(width.points)pt\\linewidth=\\hsize\\centering\n")
            pages.append(text + "\\clearpage")
        }
        for (selection, style) in [
            (Selection(), TableStyle.plain(hasIntervals: true, hasMarks: true)),
            (selection, .plainWithoutMarks),
        ] {
            let results = SelectedResults(report, selection, style: style)
            for width in [PageWidth.column, .neurips, try #require(.named("300"))] {
                for name in ["main", "categories", "categories-subject-consistency"] {
                    add(try results.files(ofTable: name, in: .latex, width: width), width: width)
                }
            }
        }
        let charts = SelectedResults(report, selection).charts
        #expect(!charts.isEmpty)
        for chart in charts {
            add(try chart.figure.files(in: .latex, ExcerptOptions(name: chart.name)), width: .column)
        }
        // These come with a warning instead. The odd names make the main table too wide for a column.
        let inBothStyles = [
            "categories.tex in 237 pt", "categories-subject-consistency.tex in 237 pt",
            "categories.tex in 397 pt", "categories.tex in 300 pt",
        ]
        #expect(tooWide == inBothStyles + ["main.tex in 237 pt"] + inBothStyles)

        let paper = """
            \\documentclass{article}
            \\usepackage{times,booktabs,tikz}
            \\textwidth=6.875in
            \\begin{document}
            \(pages.joined(separator: "\n"))
            \\end{document}
            """
        let file = folder.appendingPathComponent("paper.tex")
        try Report.write(paper, to: file)
        let result = try ChildProcess.run([
            Self.program, "-interaction=nonstopmode", "-halt-on-error", "-output-directory=\(folder.path)",
            file.path,
        ])
        #expect(result.status == 0, "\(result.output.suffix(2000))")
        #expect(result.output.split(separator: "\n").filter { $0.hasPrefix("Overfull") } == [])
    }

    /// More categories than a page has lines, odd names, and a long command.
    private var long: ReportContent {
        var content = SampleContent.small
        content.title = "50% of $x_1^2 & #3 {a} ~ [b]"
        content.testSet.categories += (0..<120).map { .init(name: "Category_\($0) & more", samples: 1) }
        content.scores += (0..<120).map { place in
            .init(
                video: .init(
                    sample: "extra-\(place)", category: "Category_\(place) & more", variantID: "full", seed: 0
                ),
                metric: content.metrics[0].id, value: 0.5)
        }
        content.provenance.command =
            "i2vbench run ucf-101 /data/ucf101 --ablate --seeds 0..4 --metrics fvd,fid,clipsim --weights official "
            + "--out runs/a-folder-with-a-long-name --options steps=25"
        return content
    }
}
