import Analysis
import Benchmarks
import Files
import Foundation
import Planning
import Reports
import Results
import Store

/// The page, tables and figures that a plan lists for a paper, and the folder that gets them.
package struct PaperExport: Sendable {
    let planFile: String
    let folder: String
    package let items: [Placed<ExcerptRequest>]
    /// The name of the Markdown page, without its ending; nil for none.
    let page: String?

    package init(planFile: String, folder: String, items: [Placed<ExcerptRequest>], page: String?) {
        self.planFile = planFile
        self.folder = folder
        self.items = items
        self.page = page
    }

    private var url: URL { URL(fileURLWithPath: folder, isDirectory: true) }
    private var shownFolder: String {
        RelativePath.text(to: folder, from: FileManager.default.currentDirectoryPath)
    }

    /// Checks that the plans have every name that the items use.
    ///
    /// - Throws: `RunnerError.plan`, which lists the unknown names.
    func check(_ catalog: NameCatalog, withPublished: Bool) throws {
        let problems = items.compactMap { item -> PlanFileProblem? in
            do {
                try catalog.check(item.value, withPublished: withPublished)
                return nil
            } catch {
                return PlanFileProblem(line: item.line, "\(error)")
            }
        }
        guard problems.isEmpty else {
            throw RunnerError.plan(file: planFile, problems: problems.uniqued(by: \.text))
        }
    }

    package func reasonToKeep(_ reason: String) -> Note {
        .warning("\(shownFolder) was not refreshed: \(reason)")
    }

    /// Writes the files if all test sets are finished and current.
    ///
    /// - Parameters:
    ///   - name: the name of the plan.
    ///   - options: the command-line options that changed its results.
    /// - Returns: false if an entry could not be made. Its earlier files stay.
    package func refresh(
        from experiment: ExperimentResults, of driver: EvaluationDriver, name: String, options: [String],
        note: @escaping (Note) -> Void
    ) throws -> Bool {
        let notCurrent = experiment.testSets.filter { $0.status != .current }.map {
            "\($0.name) is \($0.status.label)"
        }
        guard notCurrent.isEmpty else {
            note(reasonToKeep(notCurrent.joined(separator: ", ")))
            return true
        }

        let testSets = try experiment.runs.map(driver.plannedResults)
        let contents = testSets.map(\.report.content)

        let path = RelativePath.text(to: identifyingPath(name: name), from: folder.standardizedPath)
        var origin = ReportFolder.Origin("the plan “\(name)”", plan: path, options: options)
        if !options.isEmpty {
            origin.videos = contents.flatMap { $0.variants.map($0.testSet.videos) }.reduce(0, +)
        }
        if let reason = reasonToKeepFiles(from: origin) {
            note(reasonToKeep(reason))
            return true
        }

        var maker = ExcerptMaker(testSets)
        maker.allowsEmpty = true
        var files: [ExcerptFiles] = []
        var failed: [String] = []
        for item in items {
            do {
                let made = try maker.files(for: item.value)
                for warning in made.flatMap(\.warnings).uniqued() {
                    note(.warning("\(item.value.title): \(warning)"))
                }
                files += made
            } catch {
                note(.warning("\(planFile):\(item.line): \(item.value.title) was not refreshed: \(error)"))
                failed.append(item.value.options.name)
            }
        }

        if let page { files += try firstPage(named: page, of: testSets, in: experiment) }

        let written = try ReportFolder.write(files, to: url, origin: origin, sparing: failed, note: note)
        let changed = ReportFolder.WrittenExcerpts.list(written.changed)
        note(
            Note("paper: \(shownFolder) (\(changed.isEmpty ? "nothing has changed" : "changed: " + changed))")
        )
        if contents.contains(where: { !$0.allFailures.isEmpty }) {
            note(.warning("some videos or scores have failed, and the paper's numbers lack them"))
        }
        return failed.isEmpty && written.blocked.isEmpty
    }

    /// Returns the summary page, as `report --out NAME.md` writes it.
    private func firstPage(
        named name: String, of testSets: [ExcerptMaker.TestSet], in experiment: ExperimentResults
    ) throws -> [ExcerptFiles] {
        let document = SweepDocument(
            title: experiment.title,
            command: try ShortPaths(of: experiment.runs).commands([experiment].commands()),
            testSets.map { SweepDocument.TestSet($0.name, ReportPages($0.report)) },
            paperTables: experiment.paperTables)
        let page = try document.standalonePage(named: name) { testSet, videos in
            try testSets.first { $0.name == testSet }?.runs().animation(of: videos)
        }
        return page.map { [ExcerptFiles($0, name: name)] } ?? []
    }

    /// The Python package saves each version of a plan as `plan-HASH.yaml`, so those files are told apart by the plan's name.
    private func identifyingPath(name: String) -> String {
        let path = planFile.standardizedPath
        let isFromPython = path.fileName.wholeMatch(of: #/plan-[0-9a-f]{8}\.yaml/#) != nil
        return isFromPython ? "\(path.parentFolder)/\(name)" : path
    }

    /// Returns the reason why the existing files must stay, or nil if they may be replaced. A sweep with options is a trial,
    /// and replaces only the files of the same trial or of one with fewer videos.
    private func reasonToKeepFiles(from origin: ReportFolder.Origin) -> String? {
        guard let videos = origin.videos else { return nil }
        let origins = ReportFolder(url, origin: origin).origins(
            ofExcerpts: items.map(\.value.options.name) + [page].compactMap(\.self))
        let kept = origins.first { earlier in
            // Files of a sweep without options record no number of videos, and outrank every trial.
            let hasAtLeastAsManyVideos = (earlier.videos ?? .max) >= videos
            return earlier.options != origin.options && hasAtLeastAsManyVideos
        }
        guard let kept else { return nil }

        let made = kept.options.isEmpty ? "without options" : "with " + ShellWords(kept.options).text
        return "its files were made \(made), and this sweep has \(ShellWords(origin.options).text). "
            + "To replace them, put these options into the plan"
    }
}
