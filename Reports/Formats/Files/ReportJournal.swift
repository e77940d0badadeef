import Analysis
import Files
import Foundation
import Synchronization

/// Adds files to a folder's record before they are written, so that they are still ours if the process is killed.
///
/// Several threads may use it at once.
package final class ReportJournal: Sendable {
    private let record: URL
    private let announcedCopies = Mutex<[String]>([])

    init(record: URL) { self.record = record }

    /// The paths of the copies of images and videos that were announced.
    var copies: [String] { announcedCopies.withLock { $0 } }

    /// Announces a picture, or a copy of an image or a video. If no later update keeps a picture, it is removed with the outdated ones.
    package func announce(_ path: String) throws {
        let isCopy = path.parentFolder != "assets"
        if isCopy { announcedCopies.withLock { $0.append(path) } }
        try append(ReportFolder.Entry(path: path, group: isCopy ? .copies : .contactSheets))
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
