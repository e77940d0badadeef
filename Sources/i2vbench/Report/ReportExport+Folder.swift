import ArgumentParser
import Files
import Foundation
import I2VBenchKit
import Store

// Writes whole reports and bundles into a folder.
extension ReportExport {
    func writeFolder(formats: Set<ReportFormat>) throws {
        var bundle: BundleWriter?
        if options.bundle, let out {
            bundle = BundleWriter(results, to: URL(fileURLWithPath: out), hasSubfolders: try isByTestSet())
        }
        try bundle?.checkFolder()
        // The statistics of `.npz` are computed from cached features, which a bundle does not have. That format is then skipped,
        // unless the user has named it.
        let hasFeatures = results.allSatisfy { ResultsBundle(of: $0.store) == nil }
        let skipsStatistics = !hasFeatures && options.formats == "all"
        try writeReports(formats: skipsStatistics ? formats.subtracting([.npz]) : formats)
        if let shortPaths { try bundle?.write(shortening: shortPaths, note: printToStandardError) }
    }

    private func writeReports(formats: Set<ReportFormat>) throws {
        if !options.paper, try isByTestSet() { return try writeTestSets(formats: formats) }

        let runs = try allRuns.map(read)
        let folder = try folder(otherwise: runs.count == 1 && !options.paper ? allRuns[0].destination : nil)
        if !options.paper, let joined = try JoinedReport(runs, withPublished: options.withPublished) {
            try writer(formats).write(joined, to: folder)
            try removeLeftovers()
            return printLocation(folder, formats)
        }
        // Either `--paper` was given, or the runs have different samples and could not be joined into one report.
        try Report.write(
            try paperDocument(testSetsOfPaper(runs)), to: folder,
            formats: formats.intersection(ReportFormat.text))
        print("tables: \(folder.relativePath)")
    }

    /// Removes reports of earlier layouts from the results folder, if the report of its last experiment was written there.
    private func removeLeftovers() throws {
        let results = results[0]
        guard out == nil, results.isLastExperiment else { return }
        try ResultFiles(of: results.store, in: results.folder).removeLeftovers(beside: results)
    }

    private func folder(otherwise defaultFolder: URL?) throws -> URL {
        guard let folder = out.map({ URL(fileURLWithPath: $0, isDirectory: true) }) ?? defaultFolder else {
            throw RunnerError.option(
                "--out", expected: "an output folder for these tables", found: "nothing",
                advice: "Add --out FOLDER.")
        }
        return folder
    }

    private func writer(_ formats: Set<ReportFormat>) -> ReportWriter {
        var writer = ReportWriter(formats: formats, bundles: isBundle)
        writer.bold = options.bold
        writer.shortPaths = shortPaths
        writer.note = printToStandardError
        if isBundle { writer.summary = Self.summary }
        return writer
    }

    /// Returns the JSON that `show --summary` adds to `report.json`. The Python package loads a bundle from these two.
    private static func summary(of report: Report, runs: [StoredRun]) throws -> String {
        var summary = report.summary(folder: nil)
        summary["state"] = (runs.map(\.record.state).first { $0 != .finished } ?? .finished).rawValue
        summary["suite_name"] = runs[0].testSetName
        return try jsonText(summary)
    }

    private func printLocation(_ folder: URL, _ formats: Set<ReportFormat>) {
        print(
            "report: \((formats.contains(.markdown) ? folder.appendingPathComponent("report.md") : folder).relativePath)"
        )
    }

    /// Writes the report of each test set into a subfolder, and a page for all of them into the folder itself.
    private func writeTestSets(formats: Set<ReportFormat>) throws {
        let folder = try folder(otherwise: onlyExperiment?.destination)
        try ReportFolder(folder).requireFree(
            ReportFolder.mainFiles(of: formats.intersection([.markdown, .html])))
        let byName = results.flatMap(\.testSets).grouped(by: \.name)
        let testSets = try byName.map { entries in
            let name = entries[0].name
            let subfolder = ExperimentResults.subfolder(ofTestSet: name, in: folder)
            let runs = entries.compactMap(\.run)
            guard !runs.isEmpty else { return SweepDocument.TestSet(name, nil) }
            let joined = try joined(runs)
            return SweepDocument.TestSet(name, try writer(formats).write(joined, to: subfolder))
        }

        try removeLeftovers()
        var document = try document(of: testSets)
        document.isBesidePaperTables =
            folder.standardizedFileURL.path == onlyExperiment?.folder.standardizedFileURL.path
        var groups = ReportFolder.Group.all(of: formats).intersection(SweepDocument.groups)
        if formats.contains(.markdown) { groups.insert(.charts) }
        try ReportFolder.update(folder, replacing: groups, note: printToStandardError) { files in
            try document.write(to: files, formats: formats)
            if isBundle, let plan = onlyExperiment?.experiment?.plan {
                try files.write(shortPaths?.message(plan) ?? plan, as: "plan.yaml", in: .plan)
            }
            if isBundle, let commands = try shortPaths?.commands(results.commands()) {
                try files.write(commands + "\n", as: "command.txt", in: .plan)
            }
            guard isBundle, formats.contains(.json) else { return }
            let statuses = byName.map { entries -> JSONObject in
                let testSet = entries.first { $0.run != nil } ?? entries[0]
                return [
                    "suite": testSet.name, "status": testSet.status,
                    "folder": SweepDocument.folder(ofTestSet: testSet.name),
                ]
            }
            try files.write(jsonText(["suite_statuses": statuses]), as: ReportWriter.summaryName, in: .json)
        }

        let names = testSets.map { testSet in
            let status =
                testSet.pages.map { $0.report.content.provenance.testSetStatus ?? .current } ?? .notRun
            return status == .current ? testSet.name : "\(testSet.name) (\(status.label))"
        }
        print("test sets: \(names.joined(separator: ", "))".withoutControlCharacters)
        printLocation(folder, formats)
    }
}
