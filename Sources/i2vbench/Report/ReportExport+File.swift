import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Store

// A whole report as one file.
extension ReportExport {
    func write(to file: OutputFile) throws {
        var names = results.flatMap(\.suites).map(\.name).uniqued()
        var reports: [String: JoinedReport] = [:]
        if !options.paper, try isBySuite() {
            for runs in found.grouped(by: \.name) { reports[runs[0].name] = try joined(runs) }
        } else if !options.paper {
            names = [found[0].name]
            reports[names[0]] = try JoinedReport(found.map(read), withPublished: options.withPublished)
        }
        guard !reports.isEmpty else {
            let tables = try file.contents(of: paperDocument(suitesOfPaper(found.map(read))))
            guard let tables else { throw file.wrongEnding(for: "the papers' tables") }
            return try write(Array(tables.utf8), to: file)
        }

        let suites = try names.map { name in
            var report = try reports[name].map { try Report(shown($0.content)) }
            report?.bold = options.bold
            return SweepDocument.Suite(name, report.map(ReportPages.init))
        }
        let document = try document(of: suites)
        guard [.markdown, .html].contains(file.format),
            let page = try document.standalonePage(
                named: file.nameWithoutEnding, animate: { try reports[$0]?.animation(of: $1) })
        else {
            let bytes = try contents(of: suites.compactMap(\.pages), document, as: file)
            return try write(bytes, to: file, trial: document.trialPhrase)
        }

        let isMarkdown = file.format == .markdown
        let text = try isMarkdown ? page.markdown : page.html()
        try write(
            Array(text.utf8), to: file, pictures: isMarkdown ? page.pictures : [], trial: document.trialPhrase
        )
    }

    private func contents(of suites: [ReportPages], _ document: SweepDocument, as file: OutputFile) throws
        -> [UInt8]
    {
        if file.format == .csv { return Array(CSVRenderer().render(all: suites.map(\.report.content)).utf8) }
        if suites.count == 1, let bytes = try suites[0].contents(in: file.format) { return bytes }
        if let means = try file.contents(of: document.details { $0 }.withoutLocalLinks) {
            return Array(means.utf8)
        }

        guard file.format != .svg else {
            throw RunnerError.option(
                "--out", expected: "a figure for an SVG file", found: "a whole report",
                advice: "Add --figure main, or the name of another chart.")
        }
        throw RunnerError.option(
            "--out", expected: "one test set for a \(file.format.ending) file", found: "\(suites.count)",
            advice: "Name one as FOLDER/TESTSET, or write all scores to a .csv file.")
    }

    func write(
        _ bytes: [UInt8], to file: OutputFile, pictures: [ExcerptFiles.File] = [],
        by command: String = "i2vbench report", trial: String? = nil
    ) throws {
        let written = try ReportFolder.write(
            bytes, to: file, pictures: pictures, by: command, note: printToStandardError)
        guard written.blocked.isEmpty else { throw ExitCode.failure }

        var message = "Wrote \(out ?? "")" + (trial.map { " (\($0))" } ?? "")
        if let first = pictures.first {
            let place = file.url.relativePath.resolving(first.path)
            let count = CountText.text(pictures.count, "picture")
            message += first.path.contains("/") ? " and \(count) in \(place.parentFolder)/" : " and \(place)"
        }
        print(message.withoutControlCharacters)
    }
}

extension OutputFile {
    /// For a document that has only text and tables.
    func wrongEnding(for subject: String) -> RunnerError {
        .option(
            "--out", expected: "a format that can hold \(subject)", found: format.ending,
            advice: "Use .md, .tex, .csv or .html, or name a folder.")
    }
}
