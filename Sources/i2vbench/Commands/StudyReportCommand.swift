import ArgumentParser
import Foundation
import I2VBenchKit
import Store
import Studies

extension StudyCommand {
    /// `i2vbench study report`: evaluates the raters' answers and adds them to the report.
    struct Results: ExampleCommand {
        static let configuration = CommandConfiguration(
            commandName: "report", abstract: "Evaluate the answers and add them to the experiment's report.",
            discussion: """
                Shows how often each model was preferred, how well the raters agree, how many more answers \
                are needed to separate the models, and which metrics agree with the raters. You can run it \
                while raters are still answering.
                """)

        static let examples = """
            \(made)
            i2vbench study report runs/two
            i2vbench study report runs/two --json
            """

        @OptionGroup var folder: Folder

        @Option(
            help: .value(
                "path",
                "A folder for the report, or a file such as results.md (default: the results folder, or the study's if it covers several experiments)."
            ))
        var out: String?

        @Flag(help: "Print the result as JSON.")
        var json = false

        func run() throws {
            let folder = try folder.url()
            let results = try StudyResults(
                StudyStore(path: folder.appendingPathComponent(StudyMaker.File.study).path))
            let runs = try results.sources.map { source in
                let store = URL(fileURLWithPath: source.store, relativeTo: folder).standardizedFileURL
                let home = URL(fileURLWithPath: source.home, isDirectory: true, relativeTo: folder)
                return (
                    report: try StoredRun(
                        store: Store(path: store.path, access: .readOnly).withoutSecrets(), run: source.run),
                    home: home.standardizedFileURL
                )
            }
            guard var joined = try JoinedReport(runs, withPeople: false) else { return }
            joined.content.people = results.people(in: joined.content)
            guard let people = joined.content.people else { return }
            // The folder that the study has recorded may show a later run by now. So if it is inside the results folder, ask
            // where this run's report belongs today.
            let source = try ExperimentResults(in: runs[0].report.store, run: runs[0].report.record.id).runs[
                0]
            let isInResults = (runs[0].home.path + "/").hasPrefix(source.store.absolute(""))
            let home = isInResults ? source.destination : runs[0].home
            if !json { print(text(people, results, joined.content)) }
            try write(joined, of: source, defaultFolder: runs.count == 1 ? home : folder)
            if json { print(try jsonText(people)) }
        }

        private func write(_ joined: JoinedReport, of source: ExperimentResults.Run, defaultFolder: URL)
            throws
        {
            if let out, let file = OutputFile(out) {
                let content = joined.content.shortening(try ShortPaths(of: [source]))
                let pages = ReportPages(try Report(content))
                let document = SweepDocument(
                    title: source.name, command: content.provenance.command,
                    [SweepDocument.TestSet(source.name, pages)])
                var target = ReportFile(file, givenAs: out, by: "i2vbench study report")
                if json { target.announce = printToStandardError }
                return try target.write(document, testSets: [pages], reports: [source.name: joined])
            }

            var writer = ReportWriter()
            if let out {
                OutputFile.warning(aboutFolder: out).map(printToStandardError)
                writer.shortPaths = try ShortPaths(of: [source])
            }
            let target = out.map { URL(fileURLWithPath: $0, isDirectory: true) } ?? defaultFolder
            try writer.write(joined, to: target)
            guard !json else { return }

            let page = target.appendingPathComponent("report.md")
            let here = FileManager.default.currentDirectoryPath + "/"
            print(
                "report: \(page.path.hasPrefix(here) ? String(page.path.dropFirst(here.count)) : page.path)")
        }

        private func text(_ people: ReportContent.People, _ results: StudyResults, _ content: ReportContent)
            -> String
        {
            let progress = results.progress
            let begun = progress.count { $0.answered > 0 }
            let done = progress.count { $0.answered == $0.pages }
            var lines = ["\(begun) of \(CountText.text(progress.count, "rater")) started, \(done) finished"]
            let section = PeopleSection(people, in: content)
            if people.answers > 0 {
                let table = section.results
                var printed = ConsoleTable(["model"], numbers: people.questions.map(\.id))
                printed.rows = table.rows.map { row in
                    row.map { cell in
                        cell.spans.map(\.plain).joined() + (cell.emphasis == .best ? "*" : "") + cell.suffix
                    }
                }
                lines += [printed.text, "* best, or not clearly different from the best"]
                lines += people.questions.map(section.finding)
            }
            lines += people.excluded.map { "excluded: \($0.rater), \($0.reason)" }
            return lines.joined(separator: "\n")
        }
    }
}
