import Analysis
import Files
import Foundation

/// Adds files to a folder's record before they are written, so that they are still ours if the process is killed.
///
/// Several threads may use it at once.
package struct ReportJournal: Sendable {
    let record: URL

    /// If no later update keeps the picture, it is removed with the outdated ones.
    package func announce(picture path: String) throws {
        // Copies of inputs and videos have subfolders, for which the record stands as a whole.
        guard path.parentFolder == "assets" else { return }
        try append(ReportFolder.Entry(path: path, group: .contactSheets))
    }

    func append(_ entry: ReportFolder.Entry) throws {
        try ReportFolder.translating(record) {
            let descriptor = open(record.path, O_WRONLY | O_APPEND | O_CLOEXEC)
            guard descriptor >= 0 else { throw POSIXError(POSIXErrorCode(rawValue: errno) ?? .EIO) }

            let handle = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
            try handle.write(contentsOf: Data(("\n" + CanonicalJSON.text(entry)).utf8))
            try handle.close()
        }
    }
}
