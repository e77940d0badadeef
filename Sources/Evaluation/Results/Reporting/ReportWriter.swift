import Analysis
import Files
import Foundation
import Planning
import Reports
import Store
import StoredWork

/// Writes the report of one test set, with its pictures and exports. Every command uses it.
///
/// It draws the contact sheets, makes browser-friendly previews of the videos, draws the animation of the first page, writes
/// exports such as `frames.csv`, and last the pages. A folder's “subject” is a text that identifies the results that its report
/// shows; `ResultFiles` uses it to notice outdated reports.
package struct ReportWriter {
    /// The data that only the process that evaluated a run has. Later reports reuse the pictures that were drawn from it.
    package struct Inputs {
        var resolved: ResolvedPlan
        var decoded: ShownFrames?

        package init(_ resolved: ResolvedPlan, decoded: ShownFrames? = nil) {
            self.resolved = resolved
            self.decoded = decoded
        }
    }

    package var formats: Set<ReportFormat>
    /// Whether the folder gets copies of the videos, so that it can be sent.
    package var bundles: Bool
    /// The limit on previews. A bundle gets all previews regardless.
    package var previewBudget = PreviewBudget()
    package var bold = Report.Bold.best
    /// Shortens the paths in an export. It is nil in a results folder, whose reports keep the full paths.
    package var shortPaths: ShortPaths?
    /// Identifies the results, if this is a test set's own folder. Files in the other formats are then removed.
    var subject: String?
    /// The hash that is recorded as `ReportFolder.source`.
    var source: String?
    /// Gives a bundle the summary that programs otherwise get from the database.
    package var summary: ((Report, _ runs: [StoredRun]) throws -> String)?
    /// Receives a note about anything that could not be written.
    package var note: (Note) -> Void = { _ in }

    package static let summaryName = "bundle.json"

    package init(formats: Set<ReportFormat> = ReportFormat.standard, bundles: Bool = false) {
        self.formats = formats
        self.bundles = bundles
    }

    /// Writes the report into a folder, and returns its pages. `joined` has one run, or several that the report compares.
    ///
    /// - Throws: `ReportError`, `RunnerError.unwritable`, `MediaError.unwritable`.
    @discardableResult
    package func write(_ joined: JoinedReport, to url: URL, inputs: Inputs? = nil) throws -> ReportPages {
        for part in ["", "assets", PictureSource.inputFolder, PreviewFiles.subfolder, StatisticsFiles.folder]
        {
            PartialFile.removeAbandoned(in: url.appendingPathComponent(part).path)
        }
        var runs = joined.runs
        for index in runs.indices {
            if let warning = try runs[index].report.forgetOverwrittenFiles() { note(.warning(warning)) }
        }
        var pictures = try PictureSource(runs, folder: url, inputs: inputs)

        // Writing some formats of the same results again leaves the folder up to date.
        let subjectOfRun =
            try runs.count == 1 ? ResultFiles.subject(of: runs[0].report) : nil
        let subject = subject ?? (ReportFolder(url).subject == subjectOfRun ? subjectOfRun : nil)

        return try ReportFolder.update(url, replacing: replacedGroups, subject: subject, note: note) {
            folder in
            try folder.requireFree(ReportFolder.mainFiles(of: formats))
            folder.source = source
            pictures.journal = try folder.openJournal()
            let galleries = runs.map { GalleryFiles(report: $0.report, source: pictures, bundles: bundles) }

            var content = joined.content
            if bundles, formats.contains(.html) {
                for files in galleries { try files.nameCopies(in: &content) }
            }
            if runs.count == 1 {
                content.pictures = try contactSheets(galleries[0], home: runs[0].home, inputs)
            }
            for picture in content.pictures { folder.keep(picture.path, in: .contactSheets) }

            var report = try Report(shortPaths.map(content.shortening) ?? content)
            report.bold = bold

            let pages = ReportPages(report)
            pages.isBesidePaperTables = subject != nil
            let animated = formats.contains(.markdown) ? pages.firstPage.sideBySide : nil
            if let animated, let inputs {
                try pictures.copyInputs(of: animated.samples, from: inputs.resolved)
            }
            // The animation reads the gallery's previews.
            let gallery = try gallery(galleries, for: pages)
            if let animated {
                pages.animationPath = try SideBySidePicture(source: pictures).write(animated)
                if let path = pages.animationPath { folder.keep(path, in: .animation) }
            }
            try writeExports(of: report, galleries, to: folder)
            try pages.write(to: folder, formats: formats, gallery: gallery)
            return pages
        }
    }

    /// The kinds of files that the new report replaces. In a test set's own folder these are all but the two kinds of table that
    /// others write; in an export, only those of the chosen formats.
    private var replacedGroups: Set<ReportFolder.Group> {
        if subject != nil {
            return Set(ReportFolder.Group.allCases).subtracting([.paperTables, .videoTable])
        }
        let groups = ReportFolder.Group.all(of: formats).union(bundles ? [.plan] : [])
        // Markdown is the format that refers to all picture files.
        return formats.contains(.markdown)
            ? groups.union(ReportFolder.Group.pictures).union([.charts]) : groups
    }

    /// Draws the contact sheets if this process has evaluated the run, or if `--no-report` has postponed them. Otherwise it
    /// returns those of the earlier report in `home`.
    private func contactSheets(_ files: GalleryFiles, home: URL, _ inputs: Inputs?) throws -> [ReportContent
        .Picture]
    {
        if let inputs {
            try Self.copyInputImages(inputs, to: files.source)
        } else if !PostponedReport.owesContactSheets(of: files.report, in: home) {
            return try files.earlierPictures(home: home)
        }
        return try ContactSheets(source: files.source, isLate: inputs == nil).write()
    }

    /// Copies the input images of the gallery and the contact sheets.
    private static func copyInputImages(_ inputs: Inputs, to source: PictureSource) throws {
        let first = inputs.resolved.samples.prefix(GalleryFiles.sampleLimit).map(\.id)
        try source.copyInputs(of: first + ContactSheets(source: source).shownSamples, from: inputs.resolved)
    }

    /// Copies the input images for a report that is written later. The database has only their hashes, and some are not
    /// files at all, but drawn or cut out of clips.
    static func keep(_ inputs: Inputs, of run: StoredRun, for pages: ReportPages, in url: URL) throws {
        let source = try PictureSource([(run, url)], folder: url)
        try copyInputImages(inputs, to: source)
        // The animation may show samples beyond the gallery's limit. Finding them runs the slow statistical tests of the first
        // page, so it is skipped if all input images were copied above.
        if run.samples.count > GalleryFiles.sampleLimit, let animated = pages.firstPage.sideBySide {
            try source.copyInputs(of: animated.samples, from: inputs.resolved)
        }
    }

    private func gallery(_ galleries: [GalleryFiles], for pages: ReportPages) throws -> Gallery? {
        guard formats.contains(.html) else { return nil }
        var gallery = Gallery(items: [])
        for files in galleries {
            let previews = PreviewFiles(
                of: files.report, from: files.source, budget: bundles ? .unlimited : previewBudget,
                preferred: pages.firstPage.sideBySide?.samples ?? [])
            let failures = try previews.write()
            if let first = failures.first {
                let count = CountText.text(failures.count, "video")
                note(.warning("report.html has no preview of \(count). The first reason: \(Reason(first))"))
            }
            gallery.add(try files.gallery(previews))
            gallery.omittedPreviews += previews.omitted
            if bundles, let missing = files.missingVideos(beside: previews) { note(Note(missing)) }
        }
        return gallery
    }

    /// Writes the commands of the runs, and the plan files as these commands read them.
    private func writePlans(of runs: [StoredRun], to folder: ReportFolder) throws {
        let commands = runs.map(\.plan.command)
        let lines = commands.joined(separator: "\n") + "\n"
        try folder.write(shortPaths?.commands(lines) ?? lines, as: "command.txt", in: .plan)
        for (index, run) in runs.enumerated() {
            guard let text = run.plan.invocation.planText else { continue }
            let name = index == 0 ? "plan.yaml" : "plan-\(index + 1).yaml"
            try folder.write(shortPaths?.message(text) ?? text, as: name, in: .plan)
        }
    }

    private func writeExports(of report: Report, _ galleries: [GalleryFiles], to folder: ReportFolder) throws
    {
        let runs = galleries.map(\.report)
        if formats.contains(.frames) { try StoredRun.writeFrames(of: runs, to: folder) }
        if bundles { try writePlans(of: runs, to: folder) }
        if let summary, formats.contains(.json) {
            try folder.write(summary(report, runs), as: Self.summaryName, in: .json)
        }
        guard runs.count == 1 else { return }

        if formats.contains(.vbench) {
            try runs[0].writeVBenchFiles(
                report, to: folder, shortening: shortPaths, location: galleries[0].location)
        }
        if formats.contains(.npz) {
            for gap in try StatisticsFiles(runs[0]).write(to: folder).gaps { note(Note(gap.description)) }
        }
    }
}

extension SideBySide {
    fileprivate var samples: [String] { rows.flatMap(\.videos).compactMap { $0?.sample } }
}
