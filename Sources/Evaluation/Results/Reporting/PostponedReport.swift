import Analysis
import Foundation
import Reports
import Store

/// A marker file in the folder of a report that `--no-report` has left out. It tells later commands what they would otherwise
/// read in `report.json`.
package struct PostponedReport: Codable {
    /// Leads to the run, also if its database is in another folder.
    package var provenance: ReportContent.Provenance
    /// Whether the report will have contact sheets. The report of an interrupted run has none, for example.
    var hasContactSheets: Bool

    private static let fileName = ".i2vbench-postponed"

    /// Reads the marker in a folder. Returns nil unless the folder's report was left out.
    package static func read(in folder: URL) -> PostponedReport? {
        let file = folder.appendingPathComponent(fileName)
        return try? CanonicalJSON.value(Self.self, String(contentsOf: file, encoding: .utf8))
    }

    /// Whether the contact sheets of this run are still to be drawn.
    static func owesContactSheets(of run: StoredRun, in folder: URL) -> Bool {
        guard let postponed = read(in: folder) else { return false }
        return postponed.hasContactSheets && run.isShown(by: postponed.provenance)
    }

    /// Writes the marker. It is in the same group of files as `report.json`, so writing the report removes it.
    func write(to folder: ReportFolder) throws {
        try folder.writeIfChanged(CanonicalJSON.text(self), as: Self.fileName, in: .json)
    }
}
