import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Store

/// Writes a report, a table or a figure to the single file that `--out` names.
struct ReportFile {
    private let file: OutputFile
    private let path: String
    private let command: String
    /// Receives the line that names what was written.
    var announce: (String) -> Void = { print($0) }

    /// - Parameter command: what the folder's record names as the file's origin.
    init(_ file: OutputFile, givenAs path: String, by command: String) {
        self.file = file
        self.path = path
        self.command = command
    }

    /// - Parameter reports: by test set; they supply the videos of a page's animation.
    func write(_ document: SweepDocument, testSets: [ReportPages], reports: [String: JoinedReport]) throws {
        guard [.markdown, .html].contains(file.format),
            let page = try document.standalonePage(
                named: file.nameWithoutEnding, animate: { try reports[$0]?.animation(of: $1) })
        else {
            let bytes = try contents(of: testSets, document)
            return try write(bytes, trial: document.trialPhrase)
        }

        let isMarkdown = file.format == .markdown
        let text = try isMarkdown ? page.markdown : page.html()
        try write(
            Array(text.utf8), pictures: isMarkdown ? page.pictures : [], trial: document.trialPhrase
        )
    }

    private func contents(of testSets: [ReportPages], _ document: SweepDocument) throws
        -> [UInt8]
    {
        if file.format == .csv {
            return Array(CSVRenderer().render(all: testSets.map(\.report.content)).utf8)
        }
        if testSets.count == 1, let bytes = try testSets[0].contents(in: file.format) { return bytes }
        if let means = try file.contents(of: document.details { $0 }.withoutLocalLinks) {
            return Array(means.utf8)
        }

        guard file.format != .svg else {
            throw RunnerError.option(
                "--out", expected: "a figure for an SVG file", found: "a whole report",
                advice: "Add --figure main, or the name of another chart.")
        }
        throw RunnerError.option(
            "--out", expected: "one test set for a \(file.format.ending) file", found: "\(testSets.count)",
            advice: "Name one as FOLDER/TESTSET, or write all scores to a .csv file.")
    }

    func write(_ bytes: [UInt8], pictures: [ExcerptFiles.File] = [], trial: String? = nil) throws {
        let written = try ReportFolder.write(
            bytes, to: file, pictures: pictures, by: command, note: printToStandardError)
        guard written.blocked.isEmpty else { throw ExitCode.failure }

        var message = "Wrote \(path)" + (trial.map { " (\($0))" } ?? "")
        if let first = pictures.first {
            let path = file.url.relativePath.resolving(first.path)
            let count = CountText.text(pictures.count, "picture")
            message += first.path.contains("/") ? " and \(count) in \(path.parentFolder)/" : " and \(path)"
        }
        announce(message.withoutControlCharacters)
    }
}

extension OutputFile {
    /// Returns the error for a file ending that cannot hold a document of text and tables.
    func wrongEnding(for subject: String) -> RunnerError {
        .option(
            "--out", expected: "a format that can hold \(subject)", found: format.ending,
            advice: "Use .md, .tex, .csv or .html, or name a folder.")
    }
}
