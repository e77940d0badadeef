import Analysis
import Foundation

/// The first page and the details of a report. Each is built once, for all formats.
package final class ReportPages {
    package let report: Report
    /// The animated picture of the first page, as a path below the report's folder.
    package var animationPath: String?

    /// Whether the folder has `table-N.md`.
    package var isBesidePaperTables = false

    let context: ReportContext
    package private(set) lazy var firstPage = FirstPage(context)
    private lazy var details = DetailsPage(context: context).document
    private lazy var chart = firstPage.chart

    package init(_ report: Report) {
        self.report = report
        context = ReportContext(report)
    }

    private var charts: [Chart] { context.charts.inDetails + [chart].compactMap(\.self) }

    var animation: FirstPage.Animation? {
        guard let animationPath, let videos = firstPage.sideBySide else { return nil }
        return FirstPage.Animation(path: animationPath, videos: videos)
    }

    /// `report.html`, with its charts inside.
    ///
    /// - Parameter folder: where its other pictures are; nil for a server.
    package func html(gallery: Gallery?, folder: URL? = nil) throws -> String {
        let drawn = Dictionary(charts.map { ($0.path, Data($0.svg.utf8)) }) { first, _ in first }
        let renderer = try HTMLRenderer(title: details.title, gallery: gallery, report: report) { path in
            drawn[path] ?? folder.flatMap { try? Data(contentsOf: $0.appendingPathComponent(path)) }
        }
        return renderer.render(firstPage, chart: chart, details: details)
    }

    /// `report.json`, `report.tex` or `scores.xlsx`; nil for other formats.
    package func contents(in format: OutputFormat) throws -> [UInt8]? {
        switch format {
        case .json: Array(try JSONRenderer().render(report, page: firstPage).utf8)
        case .latex: Array(LaTeXRenderer().render(details).utf8)
        case .xlsx: try Workbook(report).bytes()
        case .markdown, .csv, .html, .svg: nil
        }
    }

    /// Writes the charts, and the formats that need no database.
    package func write(to folder: ReportFolder, formats: Set<ReportFormat>, gallery: Gallery?) throws {
        if formats.contains(.csv) {
            try folder.write(CSVRenderer().render(report.content), as: CSVRenderer().fileName, in: .csv)
            try folder.write(TablesCSV().aggregates(report), as: "aggregates.csv", in: .csv)
            if let events = report.events?.csv(testSet: report.content.testSet.exportedName) {
                try folder.write(events, as: EventSummary.fileName, in: .csv)
            }
            let workbook = Workbook(report)
            try folder.write(workbook.bytes(), as: workbook.fileName, in: .csv)
        }
        if formats.contains(.json) {
            try folder.write(
                JSONRenderer().render(report, page: firstPage), as: JSONRenderer().fileName, in: .json)
        }

        if !formats.isDisjoint(with: [.markdown, .tables, .latex]) {
            try folder.writeTables(of: DetailsPage(context: context).namedTables, formats: formats)
            try folder.writeTables(of: firstPage.tableDocument, formats: formats)
        }
        try folder.writeText(
            of: details, formats: formats.subtracting([.html]), as: MarkdownRenderer.detailsFileName)
        if formats.contains(.markdown) {
            var links = FirstPage.Links.markdown(formats)
            links.hasPaperTables = isBesidePaperTables
            let text = firstPage.markdown(chart: chart, animation: animation, links: links)
            try folder.write(text, as: MarkdownRenderer().fileName, in: .markdown)
        }
        if formats.contains(.html) {
            try folder.write(html(gallery: gallery, folder: folder.url), as: "report.html", in: .html)
        }
        // An edited page has taken copies of its charts by now.
        for chart in charts { try folder.write(chart.svg, as: chart.path, in: .charts) }
    }
}

extension ReportFolder {
    /// Writes a document and its tables in the formats that hold text.
    package func write(_ document: Document, formats: Set<ReportFormat>) throws {
        try writeTables(of: document, formats: formats)
        try writeText(of: document, formats: formats, as: MarkdownRenderer().fileName)
    }

    /// Writes each table of a document into `tables/`.
    func writeTables(of document: Document, formats: Set<ReportFormat>) throws {
        func write(_ files: [TablesCSV.File], in group: Group) throws {
            for file in files { try writeIfChanged(file.text, as: file.path, in: group) }
        }
        if formats.contains(.tables) { try write(TablesCSV().files(document), in: .tables) }
        if !formats.isDisjoint(with: [.markdown, .tables]) {
            try write(MarkdownRenderer().tableFiles(document), in: .markdownTables)
        }
        if formats.contains(.latex) { try write(LaTeXRenderer().tableFiles(document), in: .latex) }
    }

    fileprivate func writeText(of document: Document, formats: Set<ReportFormat>, as markdownName: String)
        throws
    {
        if formats.contains(.latex) {
            try write(LaTeXRenderer().render(document), as: LaTeXRenderer().fileName, in: .latex)
        }
        if formats.contains(.html) {
            let renderer = try HTMLRenderer(title: document.title)
            try write(renderer.render(document), as: renderer.fileName, in: .html)
        }
        if formats.contains(.markdown) {
            let renderer = MarkdownRenderer()
            let isDetails = markdownName == MarkdownRenderer.detailsFileName
            let text =
                isDetails ? renderer.renderDetails(document) : renderer.render(Document(document.unfolded))
            try write(text, as: markdownName, in: .markdown)
        }
    }
}
