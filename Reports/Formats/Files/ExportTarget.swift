import Foundation

/// The files that an export is about to write.
///
/// A trial is a run on only some of the samples, and its export must not silently replace one of full results. The folder's
/// record of written files says which of the two a file holds.
package struct ExportTarget {
    private let url: URL
    private let paths: [String]
    /// Selects the folder's record, as in `ReportFolder`.
    private let origin: ReportFolder.Origin?

    package init(reportIn url: URL) {
        self.url = url
        paths = ReportFolder.mainFiles
        origin = nil
    }

    /// Creates the target for single pages, tables or figures.
    package init(_ paths: [String], in url: URL) {
        self.url = url
        self.paths = paths
        origin = ReportFolder.Origin("a trial")
    }

    package init(_ file: OutputFile) { self.init([file.url.lastPathComponent], in: file.folder) }

    /// The first file that an earlier export has written, unless that was of a trial.
    package var fileWithFullResults: URL? {
        let folder = ReportFolder(url, origin: origin)
        // A results folder's own report always shows its last experiment.
        guard folder.subject == nil else { return nil }

        return paths.filter(folder.exists).first { path in
            // People commit a Markdown page without the record.
            guard let entry = folder.entries[path] else {
                return StandalonePage.Written(at: folder.file(path)) != nil
            }
            return entry.isTrial != true
        }.map(folder.file)
    }

    /// Records that these files come from a trial. The next export of them removes the mark.
    package func markAsTrial() throws {
        let before = ReportFolder(url, origin: origin)
        guard before.subject == nil, before.hasReport else { return }

        try ReportFolder.update(url, replacing: [], origin: origin) { folder in
            for path in paths { folder.entries[path]?.isTrial = true }
        }
    }
}
