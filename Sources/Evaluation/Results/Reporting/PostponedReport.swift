import Analysis
import Foundation
import Reports
import Store

/// Stands in the folder of a report that was left out, and tells later commands what they would read in its `report.json`.
package struct PostponedReport: Codable {
    /// Leads to the run, also if its database is in another folder.
    package var provenance: ReportContent.Provenance
    /// False for a run whose own report would have none, such as one that was interrupted.
    var hasContactSheets: Bool

    private enum CodingKeys: String, CodingKey { case provenance, hasContactSheets }

    private static let fileName = ".i2vbench-postponed"

    /// - Returns: nil unless the folder's report was left out.
    package static func read(in folder: URL) -> PostponedReport? {
        let file = folder.appendingPathComponent(fileName)
        return try? CanonicalJSON.value(Self.self, String(contentsOf: file, encoding: .utf8))
    }

    /// Whether the contact sheets of this run are still to be drawn.
    static func owesContactSheets(of run: StoredRun, in folder: URL) -> Bool {
        guard let postponed = read(in: folder) else { return false }
        return postponed.hasContactSheets && run.isShown(by: postponed.provenance)
    }

    /// The file is in the group of `report.json`, so writing that removes it.
    func write(to folder: ReportFolder) throws {
        try folder.writeIfChanged(CanonicalJSON.text(self), as: Self.fileName, in: .json)
    }
}
