import Files
import Foundation

/// Keeps two processes from downloading the same file: the second one waits, and then finds the file complete.
///
/// It uses `flock` on a lock file that is never removed, as Python's `filelock` does. The lock ends with its process, even
/// after a crash. On disks without locks, or with locks that hold on one machine only, several processes proceed. Each writes
/// its own incomplete file, and the last to finish wins.
final class DownloadLock {
    private let descriptor: Int32
    private var isHeld = true

    /// An id of this machine. It comes from the boot id, so it is the same in all of the machine's containers.
    private static let machineID =
        (try? String(contentsOfFile: "/proc/sys/kernel/random/boot_id", encoding: .utf8)).map {
            String($0.prefix(8))
        }
        ?? randomID

    private static var randomID: String { String(UUID().uuidString.prefix(8)).lowercased() }

    /// The seconds without growth after which another machine's incomplete file counts as abandoned.
    private static let abandonedAfterSeconds = 600.0

    /// Opens the file into which this process downloads `path`: `PATH.MACHINE.incomplete`, with a random id if there is no
    /// lock.
    ///
    /// If that file does not exist yet, a download that someone else has abandoned is renamed to it and resumed. That may be
    /// `PATH.incomplete` from Python's hub client, or another machine's file that has stopped growing.
    func partial(of path: String) throws -> PartialFile {
        let ownFile = "\(path).\(isHeld ? Self.machineID : Self.randomID).incomplete"
        let abandonedFile = FileSystem.incomplete(of: path).first { other in
            let changed = try? FileManager.default.attributesOfItem(atPath: other)[.modificationDate] as? Date
            return other == path + ".incomplete"
                || (changed ?? .now).timeIntervalSinceNow < -Self.abandonedAfterSeconds
        }
        if isHeld, PathKind(at: ownFile) == nil, let abandonedFile {
            rename(abandonedFile, ownFile)
            rename(ResumableDownload.note(beside: abandonedFile), ResumableDownload.note(beside: ownFile))
        }
        try FileSystem.createFolder(of: path)
        return try FileSystem.writing { try PartialFile(for: path, resuming: ownFile) }
    }

    /// Waits until the lock is free.
    ///
    /// - Parameter onWait: called once when another process holds it.
    init(_ path: String, isCancelled: () -> Bool, onWait: () -> Void) throws {
        try FileSystem.createFolder(of: path)
        let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o666)
        self.descriptor = descriptor
        guard descriptor >= 0 else { throw FileSystem.failure(path) }
        var isAnnounced = false
        while flock(descriptor, LOCK_EX | LOCK_NB) != 0 {
            if errno == EINTR { continue }
            guard errno == EWOULDBLOCK else {
                isHeld = false
                return
            }
            if isCancelled() { throw CancellationError() }
            if !isAnnounced { onWait() }
            isAnnounced = true
            usleep(100_000)
        }
    }

    deinit { if descriptor >= 0 { close(descriptor) } }
}
