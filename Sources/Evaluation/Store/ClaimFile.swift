internal import CProcess
internal import Foundation
internal import Synchronization

/// Coordinates the processes that write to one database, through the file `DATABASE-claims` in the same folder.
///
/// A *claim* reserves a video for one process, so that no other generates or scores it at the same time. The file has three
/// uses:
///
/// - Each process locks one 4 KiB *record* of the file, and writes there who it is and which files it is decoding. A record
///   that lists such files but is not locked was left by a process that died, perhaps because of one of them.
/// - A process claims a video by locking the byte at `firstVideo` plus the video's id, far beyond the end of the file.
/// - A *participant* is a process that works on the database's last experiment. It locks a byte after `firstParticipant`.
///
/// The kernel drops all locks when a process ends, even in a crash, so no claim has to be renewed or to expire. The last
/// process removes the file.
final class ClaimFile: Sendable {
    private struct Record: Codable {
        var process = WorkingProcess.current
        var videos: Set<Int64> = []
        /// SHA-256 of the files that are being decoded.
        var reading: Set<String> = []
        var code: String?
    }

    /// This process's open file, with the index and the contents of its record.
    private struct Slot {
        var descriptor: Int32
        var index: Int64
        var record = Record()
        /// The handle by which the crash handler knows this record.
        var crashHandle: Int32 = -1
    }

    private let path: String
    /// Whether the records of processes that died while decoding stay in the file, for a store that is opened later.
    private let keepsCrashRecords: Bool
    private let slot: Mutex<Slot>

    private static let recordSize: Int64 = 4096
    /// A record begins with the number of the signal that its process crashed with, in two digits.
    private static let noSignal = "00"
    private static let firstVideo: Int64 = 1 << 40
    /// From here on, each process that works on the last experiment locks the byte of its record's index.
    private static let firstParticipant: Int64 = 1 << 59
    /// A byte that is locked only briefly, to test whether the disk supports locks.
    private static let lockTestByte: Int64 = 1 << 60

    /// Opens the file and locks a free record for this process.
    ///
    /// - Throws: `StoreError.usedElsewhere` where a living process of another machine has one, `.withoutLocks` for
    ///   disks without file locks, `.notWritable`.
    init(store: String, keepsCrashRecords: Bool = false) throws {
        path = store + "-claims"
        self.keepsCrashRecords = keepsCrashRecords
        while true {
            let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o666)
            guard descriptor >= 0 else {
                throw StoreError.notWritable(path: store, found: String(cString: strerror(errno)))
            }
            do {
                if let index = try Self.takeSlot(
                    descriptor, path: path, store: store, keepsCrashRecords: keepsCrashRecords)
                {
                    slot = Mutex(Slot(descriptor: descriptor, index: index))
                    break
                }
            } catch {
                // Without locks, no other process can hold a record, so the file can be removed.
                unlink(path)
                close(descriptor)
                throw error
            }
            close(descriptor)
        }
    }

    deinit { leave() }

    /// Locks the first free record and returns its index. Returns nil if the file was removed meanwhile.
    private static func takeSlot(_ descriptor: Int32, path: String, store: String, keepsCrashRecords: Bool)
        throws
        -> Int64?
    {
        let lockError = cprocess_check_locks(descriptor, lockTestByte)
        guard lockError == 0 else { throw withoutLocks(store, lockError) }
        var index: Int64 = 0
        while true {
            let status = cprocess_lock(descriptor, index * recordSize, recordSize)
            guard status == 0 || status == EAGAIN else { throw withoutLocks(store, status) }
            if status == 0 {
                // A record with the evidence of a crash must not be overwritten while it is to be kept.
                guard keepsCrashRecords, wasDecoding(descriptor, index) else { break }
                cprocess_unlock(descriptor, index * recordSize, recordSize)
            }
            index += 1
        }
        // The last process to leave removes the file, and may have done so since this one opened it.
        var openedFile = stat()
        var fileAtPath = stat()
        guard fstat(descriptor, &openedFile) == 0, stat(path, &fileAtPath) == 0 else { return nil }
        guard openedFile.st_ino == fileAtPath.st_ino else { return nil }
        return index
    }

    /// Whether a process works with the store. Assumed where the file beside it cannot be opened.
    static func isInUse(store: String) -> Bool {
        let descriptor = open(store + "-claims", O_RDWR | O_CLOEXEC)
        guard descriptor >= 0 else { return errno != ENOENT }
        defer { close(descriptor) }
        return cprocess_lock(descriptor, 0, firstVideo) != 0
    }

    /// Whether a process works on the store's last experiment.
    static func hasRunningExperiment(store: String) -> Bool {
        let descriptor = open(store + "-claims", O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        return hasOtherParticipants(descriptor)
    }

    private static func hasOtherParticipants(_ descriptor: Int32) -> Bool {
        cprocess_is_locked(descriptor, firstParticipant, lockTestByte - firstParticipant) != 0
    }

    private static func withoutLocks(_ store: String, _ number: Int32) -> StoreError {
        .withoutLocks(path: store, found: String(cString: strerror(number)))
    }
}

extension ClaimFile {
    /// Writes this process's record, and returns the files that earlier processes were decoding when they died.
    ///
    /// - Throws: `StoreError.usedElsewhere`.
    func join(store: String) throws -> [AbortedDecoding] {
        try slot.withLock { slot in
            var abortedDecodings: [AbortedDecoding] = []
            for index in 0..<Self.recordCount(slot) {
                let isOwn = index == slot.index
                let isFree =
                    isOwn
                    || cprocess_lock(slot.descriptor, index * Self.recordSize, Self.recordSize) == 0
                let (signal, record) = Self.read(slot.descriptor, index)
                guard isFree else {
                    if let process = record?.process, !process.isOnMachine(of: slot.record.process) {
                        throw StoreError.usedElsewhere(path: store, by: process)
                    }
                    continue
                }
                // No living process has this record, so any files in it were being decoded when its process died.
                let contents = record?.reading ?? []
                abortedDecodings += contents.map {
                    AbortedDecoding(
                        content: $0, signal: contents.count == 1 ? signal : nil, code: record?.code ?? "")
                }
                if !keepsCrashRecords || contents.isEmpty {
                    Self.write(Self.noSignal, slot.descriptor, index)
                }
                if !isOwn {
                    cprocess_unlock(slot.descriptor, index * Self.recordSize, Self.recordSize)
                }
            }
            Self.write(slot)
            slot.crashHandle = cprocess_note_crashes(slot.descriptor, slot.index * Self.recordSize)
            return abortedDecodings
        }
    }

    /// Tells other processes that this one works on the last experiment, until it leaves.
    func joinExperiment() {
        slot.withLock { _ = cprocess_lock($0.descriptor, Self.firstParticipant + $0.index, 1) }
    }

    /// Whether another process works on the last experiment.
    var hasOtherParticipants: Bool { slot.withLock { Self.hasOtherParticipants($0.descriptor) } }

    /// Reserves a video for this process. Returns false if another process has claimed it.
    func claim(_ video: Int64) -> Bool {
        slot.withLock { slot in
            guard cprocess_lock(slot.descriptor, Self.firstVideo + video, 1) == 0 else { return false }
            slot.record.videos.insert(video)
            Self.write(slot)
            return true
        }
    }

    func release(_ video: Int64) {
        slot.withLock { slot in
            guard slot.record.videos.remove(video) != nil else { return }
            Self.write(slot)
            cprocess_unlock(slot.descriptor, Self.firstVideo + video, 1)
        }
    }

    /// Notes that a file is being decoded while `body` runs.
    func noting<Result>(_ content: String, code: String, _ body: () throws -> Result) rethrows -> Result {
        note(content, isReading: true, code: code)
        defer { note(content, isReading: false, code: code) }
        return try body()
    }

    private func note(_ content: String, isReading: Bool, code: String) {
        slot.withLock { slot in
            if isReading {
                slot.record.reading.insert(content)
            } else {
                slot.record.reading.remove(content)
            }
            slot.record.code = code
            Self.write(slot)
        }
    }

    /// Returns the other process that has claimed a video, or nil if there is none.
    func holder(of video: Int64) -> WorkingProcess? {
        slot.withLock { slot in
            for index in 0..<Self.recordCount(slot) where index != slot.index {
                let record = Self.read(slot.descriptor, index).record
                if let record, record.videos.contains(video) { return record.process }
            }
            return nil
        }
    }

    /// Gives up this process's record and all its claims. The last process to leave removes the file.
    func leave() {
        slot.withLock { slot in
            guard slot.descriptor >= 0 else { return }
            cprocess_forget_crashes(slot.crashHandle)
            Self.write(Self.noSignal, slot.descriptor, slot.index)
            // Locking the whole file succeeds only if no other process holds a record.
            if cprocess_lock(slot.descriptor, 0, 0) == 0 {
                removeSuperJournals()
                let hasCrashRecords = (0..<Self.recordCount(slot)).contains {
                    Self.wasDecoding(slot.descriptor, $0)
                }
                if !(keepsCrashRecords && hasCrashRecords) { unlink(path) }
            }
            close(slot.descriptor)
            slot.descriptor = -1
        }
    }

    /// Removes SQLite's super-journals (`-mj…`), which a process leaves behind if it is killed while it reads an attached
    /// database.
    private func removeSuperJournals() {
        let store = URL(fileURLWithPath: String(path.dropLast("-claims".count)))
        let folder = store.deletingLastPathComponent().path
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        for name in names where name.hasPrefix(store.lastPathComponent + "-mj") {
            unlink("\(folder)/\(name)")
        }
    }

    private static func recordCount(_ slot: Slot) -> Int64 {
        var status = stat()
        guard fstat(slot.descriptor, &status) == 0 else { return 0 }
        return max(slot.index + 1, (Int64(status.st_size) + recordSize - 1) / recordSize)
    }

    private static func wasDecoding(_ descriptor: Int32, _ index: Int64) -> Bool {
        read(descriptor, index).record?.reading.isEmpty == false
    }

    private static func read(_ descriptor: Int32, _ index: Int64) -> (signal: Int32?, record: Record?) {
        var bytes = [UInt8](repeating: 0, count: Int(recordSize))
        let count = pread(descriptor, &bytes, bytes.count, off_t(index * recordSize))
        let text = String(decoding: bytes.prefix(max(0, count)), as: UTF8.self)
        let signal = Int32(text.prefix(2)).flatMap { $0 == 0 ? nil : $0 }
        let json = text.dropFirst(2).prefix { $0 != "\n" }
        return (signal, try? JSONDecoder().decode(Record.self, from: Data(json.utf8)))
    }

    private static func write(_ slot: Slot) {
        var record = slot.record
        // Only so many entries fit into a record. The locks still hold for all videos.
        if record.videos.count > 100 { record.videos = Set(record.videos.sorted().prefix(100)) }
        if record.reading.count > 32 { record.reading = Set(record.reading.sorted().prefix(32)) }
        let json = (try? JSONEncoder().encode(record)).map { String(decoding: $0, as: UTF8.self) } ?? ""
        write(noSignal + json + "\n", slot.descriptor, slot.index)
    }

    /// Writes a record. Errors are ignored, because the locks do not depend on its text.
    private static func write(_ text: String, _ descriptor: Int32, _ index: Int64) {
        let bytes = Array(text.utf8.prefix(Int(recordSize)))
        let line = text == noSignal ? bytes + [UInt8(ascii: "\n")] : bytes
        _ = pwrite(descriptor, line, line.count, off_t(index * recordSize))
    }
}

/// A file that a process was decoding when it died.
struct AbortedDecoding {
    /// The SHA-256 of the file.
    var content: String
    /// The signal of the crash. It is nil if the process was killed from outside or the power was cut, and if it was decoding
    /// several files, of which any may be the cause.
    var signal: Int32?
    /// The version of i2vbench that was running.
    var code: String
}
