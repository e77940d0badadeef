import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Store

// Prints or writes the one table or figure that `--table` or `--figure` names.
extension ReportExport {
    /// Makes the table or figure in each requested format. See `ReportExport` for the arrangements that are tried, and for
    /// joining.
    private func files() throws -> [ExcerptFiles] {
        for name in results.flatMap(\.missingTestSets) {
            printToStandardError(.routine("\(name) has not been run yet"))
        }
        if try !options.paper && isByTestSet() {
            let testSets = try allRuns.grouped(by: \.name).map {
                try testSet(joined($0), named: $0[0].name)
            }
            return try ExcerptMaker(testSets).files(for: request)
        }
        let runs = try allRuns.map(read)
        if !options.paper, let joined = try JoinedReport(runs, withPublished: options.withPublished) {
            return try ExcerptMaker([testSet(joined)]).files(for: request)
        }
        // The papers' tables have names such as `paper-table-2`.
        let namesTableOfPaper = request.subject.contains("-table-")
        guard options.paper || namesTableOfPaper else {
            return try ExcerptMaker(testSets(runs)).files(for: request)
        }

        let testSetEntries = try testSetsOfPaper(runs)
        let tables = try paperDocument(testSetEntries).tablesByName
        guard let table = tables.first(where: { $0.name == request.subject }) else {
            throw RunnerError.unknownName(kind: "table", request.subject, tables.map(\.name))
        }
        return try ExcerptMaker(testSetEntries).files(of: TableExcerpt(table), for: request)
    }

    /// Groups runs by test set. Runs that share its name but cannot be joined, such as two folders of videos, are named after
    /// their results folders.
    private func testSets(_ runs: [(report: StoredRun, home: URL)]) throws -> [ExcerptMaker.TestSet] {
        try runs.grouped(by: \.report.testSetName).flatMap { runsOfName -> [ExcerptMaker.TestSet] in
            if let joined = try JoinedReport(runsOfName, withPublished: options.withPublished) {
                return [try testSet(joined)]
            }
            return try runsOfName.map { run in
                try testSet(
                    JoinedReport(run.report, home: run.home, withPublished: options.withPublished),
                    named: run.home.lastPathComponent)
            }
        }
    }

    /// Prints the table or figure, or writes it to the file or folder of `--out`.
    func deliverExcerpt() throws {
        let files = try files()
        for warning in files.flatMap(\.warnings).uniqued() {
            printToStandardError(.warning("\(request.title): \(warning)"))
        }
        guard let out else {
            try require(
                files.count == 1 && files[0].images.isEmpty,
                "These formats need several files. Add --out FOLDER.")
            guard request.options.listsRows else { return print(files[0].text, terminator: "") }
            return print(files[0].text.withoutControlCharacters.withWrappedLines.withWrappedPaths)
        }
        let command = "i2vbench report --\(request.kind.rawValue) \(request.subject)"
        if let file = options.outputFile {
            let target = ReportFile(file, givenAs: out, by: command)
            return try guarding([ExportTarget(file)]) {
                try target.write(Array(files[0].text.utf8), pictures: files[0].images)
            }
        }

        let folder = URL(fileURLWithPath: out, isDirectory: true)
        // The folder records an origin for each export, and a new export replaces the files of the same origin. With the file
        // names in it, other tables, figures and formats stay.
        let origin = ReportFolder.Origin("`\(command)` for \(files.map(\.path).joined(separator: ", "))")
        try guarding([ExportTarget(files.map(\.path), in: folder)]) {
            let written = try ReportFolder.write(
                files, to: folder, origin: origin, note: printToStandardError)
            guard written.blocked.isEmpty else { throw ExitCode.failure }
        }
        for file in files {
            print("\(request.kind.rawValue): \(folder.appendingPathComponent(file.path).relativePath)")
        }
    }
}
