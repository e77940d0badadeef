import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Store

/// `i2vbench report`: writes reports, tables or figures from stored results. `ReportExport` does the work.
struct ReportCommand: ShortHelpCommand {
    static let configuration = CommandConfiguration(
        commandName: "report", abstract: "Save a report as one page, print a table, or combine experiments.",
        discussion: """
            --out FILE.md writes the first page and its pictures, ready to commit. The extensions .tex, .csv, .json, .html and \
            .xlsx choose other formats. --out FOLDER writes all formats.

            The folder of a sweep gets the report of each test set and one for all. Several experiments over the same samples are combined into one report. Those on different test sets, such \
            as ucf-101 and msr-vtt, fill the columns of the papers' tables.

            --table and --figure print one table or figure, or write it to --out. Their formats are markdown, latex and html, \
            for tables also csv and json, and for charts svg. Hiding rows or columns changes no number and no verdict.

            --with-published adds the results of published papers. They are marked, keep the paper's \
            rounding, and are never ranked with yours.
            """)

    static let commonOptions = [
        "--table", "--figure", "--style", "--metrics", "--quote", "--formats", "--out", "--with-published",
        "--bundle",
    ]

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench score my-videos --weights demo --metrics clipsim
        i2vbench report runs/my-videos --out results.md
        i2vbench report runs/my-videos --table worst-cases
        i2vbench report runs/my-videos --table main --style plain --out table.tex
        i2vbench report runs/my-videos --figure frames --sample worst --out paper
        i2vbench report runs/my-videos --bundle --out to-send
        """

    @Argument(help: .value("run", RunReference.help))
    var runs: [RunReference]

    @Option(help: .value("file", "SQLite database to use when runs are given by number."))
    var store: String?

    @Option(
        help: .value(
            "path",
            "A file, whose extension chooses the format, or a folder (default: the results folder; for an earlier experiment, one in its history/)."
        ))
    var out: String?

    @Flag(help: "Add published results from papers.")
    var withPublished = false

    @Flag(help: "Write only tables in the layout of published papers, with your results.")
    var paper = false

    @Option(
        help: .value(
            "best|ties",
            "Which values are bold. best: only the best one; those that are not significantly worse are in italics. "
                + "ties: these, too."
        ))
    var bold = Report.Bold.best

    @Flag(help: "Copy videos, images, plan and database into the report's folder, so that it can be sent.")
    var bundle = false

    @Option(
        help: .value(
            "a,b",
            "Formats, separated by commas: \(ReportFormat.allCases.map(\.rawValue).joined(separator: ", ")),"
                + " or all."))
    var formats = "all"

    @OptionGroup var margin: PlanArguments<Groups.Margin>
    @OptionGroup(title: "One table or figure") var excerpt: ExcerptArguments

    var outputFile: OutputFile? { out.flatMap(OutputFile.init) }

    func validate() throws {
        if bundle, paper { throw ValidationError("--bundle copies videos, which --paper does not show.") }
        if bundle, excerpt.isSingle {
            throw ValidationError("--bundle copies a whole report, so it takes no --table or --figure.")
        }
        try excerpt.validate(isPaper: paper)

        guard let out, let format = outputFile?.format else { return }
        try require(
            !bundle, "--bundle writes a folder, but \(out) is the name of a file. Leave out its extension.")
        let asked = ScoreOptions.list(formats).map { $0 == "tables" ? "csv" : $0 }
        try require(
            asked == ["all"] || asked == [format.rawValue],
            "--formats \(formats) does not fit \(out), whose extension chooses the format. Remove --formats, or name a folder."
        )
    }

    func run() throws {
        let request = try excerptRequest()
        try require(
            out != nil || !request.showsFrames, "The figure frames has image files. Add --out FOLDER.")
        let formats = excerpt.isSingle || outputFile != nil ? [] : try chosenFormats()
        let results = try runs.flatMap(\.experiments).map { try $0.openAll(store: store) }
            .withNamesakesApart()
        for run in results.flatMap(\.runs) { run.noteStatus() }
        if let out, outputFile == nil { OutputFile.warning(aboutFolder: out).map(printToStandardError) }

        let export = try ReportExport(results, request: request, by: self)
        if excerpt.isSingle { return try export.deliverExcerpt() }
        if let outputFile {
            return try export.guarding([ExportTarget(outputFile)]) { try export.write(to: outputFile) }
        }
        try export.guarding(export.reportFolders) { try export.writeFolder(formats: formats) }
    }

    private func excerptRequest() throws -> ExcerptRequest {
        guard excerpt.isSingle else { return try excerpt.request(formats: [], bold: bold) }
        let names =
            outputFile.map { [$0.format.rawValue] } ?? (formats == "all" ? [] : ScoreOptions.list(formats))
        var request = try excerpt.request(formats: names, bold: bold)
        // The table of worst cases has paths of videos, which are too wide for a terminal. It is printed as a list there.
        request.options.listsRows = request.subject == "worst-cases" && names.isEmpty && out == nil

        // Images and labels are named after the file, so that two exports can share a folder and a paper.
        if let outputFile, excerpt.name == nil, request.kind == .figure || outputFile.format == .latex {
            request.options.name = FileSlug.text(outputFile.nameWithoutEnding, fallback: request.subject)
            request.options.earlierLabel = outputFile.latexLabel
        }
        return request
    }

    private func chosenFormats() throws -> Set<ReportFormat> {
        let names = ScoreOptions.list(formats)
        if names == ["all"] { return Set(ReportFormat.allCases) }
        return Set(
            try names.map { name in
                guard let format = ReportFormat(rawValue: name) else {
                    throw RunnerError.unknownName(
                        kind: "format", name, ReportFormat.allCases.map(\.rawValue) + ["all"])
                }
                return format
            })
    }
}

extension Report.Bold: ExpressibleByArgument {}
