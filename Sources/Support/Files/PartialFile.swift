import Foundation

/// A file or folder that is being written. It has a hidden name next to its destination and is renamed when complete.
/// If it is never committed, it is removed.
///
/// The writer holds a file lock, which ends with its process. Other processes, also in other containers or on other
/// machines, can therefore tell abandoned files from those that are still being written.
package final class PartialFile {
    /// Why a file or folder cannot be written.
    package struct Failure: Error, Sendable, Equatable, CustomStringConvertible {
        package var path: String
        /// The system's error number, `errno`.
        package var number: Int32

        /// The system's message for the error number.
        package var reason: String {
            let folder = URL(fileURLWithPath: path).deletingLastPathComponent().path
            return number == ENOENT
                ? "no such folder: \(folder)" : String(cString: strerror(number))
        }
        package var description: String { "\(path): cannot be written: \(reason)" }
    }

    /// Final path of the file or folder.
    package let destination: String
    /// Temporary path until `commit`.
    package let path: String
    /// Number of bytes written.
    package private(set) var count = 0
    private let descriptor: Int32
    private let isFolder: Bool
    /// Whether the temporary path is left alone on deinitialisation.
    private var isKept = false

    /// Abandoned files are removed by their names, so no other program may use this ending.
    private static let temporaryEnding = ".i2vbench-partial"

    /// Creates the file or folder under its temporary name. Throws: `Failure`.
    package init(for destination: String, isFolder: Bool = false) throws {
        self.destination = destination
        self.isFolder = isFolder
        let url = URL(fileURLWithPath: destination)
        // The longest name of a file has 255 bytes.
        let name = String(decoding: url.lastPathComponent.utf8.prefix(200), as: UTF8.self)
        let base = "\(url.deletingLastPathComponent().path)/.\(name)\(Self.temporaryEnding)"
        // If another writer has locked this name, `-2`, `-3` and so on are tried.
        var path = base
        var number = 1
        while true {
            if isFolder { mkdir(path, 0o777) }
            let access = isFolder ? O_RDONLY | O_DIRECTORY : O_WRONLY | O_CREAT
            let descriptor = open(path, access | O_CLOEXEC, 0o666)
            guard descriptor >= 0 else { throw Failure(path: destination, number: errno) }
            let isBusy = flock(descriptor, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK
            // Another writer may have committed or removed the file between the two calls.
            if !isBusy, Self.isOpenFile(descriptor, path) {
                self.path = path
                self.descriptor = descriptor
                break
            }
            close(descriptor)
            if isBusy { number += 1 }
            path = number == 1 ? base : "\(base)-\(number)"
        }
        removeContents()
    }

    /// Resumes a file that an earlier process began at `path`. It stays there if it is never committed.
    ///
    /// The caller must ensure that no other process writes it. Throws: `Failure`.
    package init(for destination: String, resuming path: String) throws {
        let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o666)
        guard descriptor >= 0 else { throw Failure(path: destination, number: errno) }
        self.destination = destination
        self.path = path
        self.descriptor = descriptor
        isFolder = false
        isKept = true
        count = Int(lseek(descriptor, 0, SEEK_END))
    }

    /// Whether `path` still leads to the file that `descriptor` has open.
    private static func isOpenFile(_ descriptor: Int32, _ path: String) -> Bool {
        var opened = stat()
        var named = stat()
        return fstat(descriptor, &opened) == 0 && stat(path, &named) == 0
            && (opened.st_dev, opened.st_ino) == (named.st_dev, named.st_ino)
    }

    /// Discards whatever a killed process has left at the temporary path.
    private func removeContents() {
        guard isFolder else {
            _ = ftruncate(descriptor, 0)
            return
        }
        for name in (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? [] {
            try? FileManager.default.removeItem(atPath: "\(path)/\(name)")
        }
    }

    deinit {
        if !isKept { try? FileManager.default.removeItem(atPath: path) }
        close(descriptor)
    }

    /// Appends bytes to a file. Throws: `Failure`.
    package func write(_ bytes: UnsafeRawBufferPointer) throws {
        var rest = bytes[...]
        while !rest.isEmpty {
            let piece = UnsafeRawBufferPointer(rebasing: rest.prefix(1 << 26))
            let written = Foundation.write(descriptor, piece.baseAddress, piece.count)
            if written < 0 {
                if errno == EINTR { continue }
                throw failure()
            }
            rest = rest.dropFirst(written)
            count += written
        }
    }

    /// Throws away what was written so far. Throws: `Failure`.
    package func restart() throws {
        guard count > 0 else { return }
        guard ftruncate(descriptor, 0) == 0, lseek(descriptor, 0, SEEK_SET) == 0 else { throw failure() }
        count = 0
    }

    /// Renames the complete file or folder to its destination.
    ///
    /// - Parameters:
    ///   - isDurable: whether to write everything to the disk first, so that it survives a power failure.
    ///   - replacing: whether to replace an existing file. One with the same contents is always accepted.
    /// - Throws: `Failure`, with the number `EEXIST` if a different file exists and must not be replaced.
    package func commit(isDurable: Bool = false, replacing: Bool = true) throws {
        if isDurable { try sync() }
        if !replacing, access(destination, F_OK) == 0 {
            guard FileManager.default.contentsEqual(atPath: path, andPath: destination) else {
                throw Failure(path: destination, number: EEXIST)
            }
            return
        }
        guard rename(path, destination) == 0 else { throw failure() }
        isKept = true
        if isDurable { try Self.sync(URL(fileURLWithPath: destination).deletingLastPathComponent().path) }
    }

    private func sync() throws {
        let names = isFolder ? try FileManager.default.contentsOfDirectory(atPath: path) : []
        for name in names { try Self.sync("\(path)/\(name)") }
        // Some file systems cannot sync, which is no reason to lose the file.
        guard fsync(descriptor) == 0 || errno == EINVAL else { throw failure() }
    }

    private static func sync(_ path: String) throws {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw Failure(path: path, number: errno) }
        defer { close(descriptor) }
        guard fsync(descriptor) == 0 || errno == EINVAL else { throw Failure(path: path, number: errno) }
    }

    private func failure() -> Failure { Failure(path: destination, number: errno) }
}

extension PartialFile {
    /// Writes a file, which appears only when it is complete. Throws: `Failure`.
    package static func write(_ bytes: some ContiguousBytes, to path: String) throws {
        let file = try PartialFile(for: path)
        try bytes.withUnsafeBytes(file.write)
        try file.commit()
    }

    /// Runs `body`, whose failures to write become errors of another kind.
    package static func translating<Result>(
        _ translate: (Failure) -> any Error, _ body: () throws -> Result
    ) throws -> Result {
        do { return try body() } catch let failure as Failure { throw translate(failure) }
    }

    /// Whether this type gives such a name: `.NAME.i2vbench-partial` or `.NAME.i2vbench-partial-2`.
    private static func isTemporaryName(_ name: Substring) -> Bool {
        guard name.hasPrefix("."), let found = name.range(of: temporaryEnding, options: .backwards) else {
            return false
        }
        let rest = name[found.upperBound...]
        return found.lowerBound != name.startIndex
            && (rest.isEmpty || rest.hasPrefix("-") && Int(rest) != nil)
    }

    /// Removes incomplete files that ended processes left in a folder.
    ///
    /// - Parameter isDeep: whether to search subfolders, too.
    package static func removeAbandoned(in folder: String, isDeep: Bool = false) {
        guard let names = FileManager.default.enumerator(atPath: folder) else { return }
        while let name = names.nextObject() as? String {
            let isPartial = name.split(separator: "/").last.map(isTemporaryName) ?? false
            if isPartial || !isDeep { names.skipDescendants() }
            guard isPartial else { continue }
            let descriptor = open("\(folder)/\(name)", O_RDONLY | O_CLOEXEC | O_NOFOLLOW)
            guard descriptor >= 0 else { continue }
            if flock(descriptor, LOCK_EX | LOCK_NB) == 0 {
                try? FileManager.default.removeItem(atPath: "\(folder)/\(name)")
            }
            close(descriptor)
        }
    }
}
