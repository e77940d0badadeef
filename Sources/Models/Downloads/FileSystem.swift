import Files
import Foundation
import Hashing

/// The file operations of downloads. Their errors are worded for users.
enum FileSystem {
    /// Bytes of a file, following links; nil when there is none.
    static func size(_ path: String) -> Int? {
        var status = stat()
        guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
        return Int(status.st_size)
    }

    /// Creates the folder in which a file is to be.
    static func createFolder(of path: String) throws {
        let folder = path.parentFolder
        if !folder.isEmpty { try createFolder(folder) }
    }

    static func createFolder(_ path: String) throws {
        let present = PathKind(at: path)
        guard present != .file else {
            throw DownloadError.unwritable(
                path: path, reason: "expected a folder, found a file. Move it away, " + advice)
        }
        if present == .folder { return }
        let parent = path.parentFolder
        if !parent.isEmpty, parent != path { try createFolder(parent) }
        // Another process may have been faster.
        guard mkdir(path, 0o777) == 0 || errno == EEXIST else { throw failure(path) }
    }

    /// Writes a small file in one step: readers see the old one or the new one.
    static func write(_ text: String, to path: String) throws {
        try createFolder(of: path)
        try writing { try PartialFile.write(Data(text.utf8), to: path) }
    }

    /// Creates a relative symbolic link at `path`, as the hub's cache does. If the file system has no symbolic links, it makes
    /// a hard link or a copy.
    static func link(_ path: URL, to target: URL) throws {
        try createFolder(of: path.path)
        let from = path.deletingLastPathComponent().standardizedFileURL.pathComponents
        let to = target.standardizedFileURL.pathComponents
        let common = zip(from, to).prefix { $0 == $1 }.count
        let steps = Array(repeating: "..", count: from.count - common) + to[common...]
        let partial = "\(path.path).\(getpid()).incomplete"
        unlink(partial)
        defer { unlink(partial) }
        if symlink(steps.joined(separator: "/"), partial) != 0 {
            guard [EPERM, EOPNOTSUPP, ENOSYS].contains(errno) else { throw failure(path.path) }
            if Glibc.link(target.path, partial) != 0 { try copy(target.path, to: partial) }
        }
        guard rename(partial, path.path) == 0 else { throw failure(path.path) }
    }

    /// Copies a file, which appears only when it is complete.
    static func copy(_ path: String, to target: String) throws {
        let copy = try uncommittedCopy(of: path, for: target)
        try writing { try copy.commit(isDurable: true) }
    }

    /// A copy that is removed again unless it is committed.
    static func uncommittedCopy(of path: String, for target: String) throws -> PartialFile {
        try checkSpace(for: size(path) ?? 0, at: target)
        try createFolder(of: target)
        return try writing {
            let copy = try PartialFile(for: target)
            try FileHandle.read(path, copy.write)
            return copy
        }
    }

    /// Renames the file or link at `path` to `PATH.replaced` (or `PATH.replaced-2` and so on) before another takes its place.
    ///
    /// - Returns: the new path; nil if nothing would be lost because there is nothing, or the contents are equal.
    @discardableResult
    static func setAside(_ path: String, unlessEqualTo successor: String) throws -> String? {
        var status = stat()
        guard lstat(path, &status) == 0, status.st_mode & S_IFMT != S_IFDIR else { return nil }
        if haveEqualContents(path, successor) { return nil }
        var target = path + ".replaced"
        var number = 1
        while lstat(target, &status) == 0 {
            number += 1
            target = "\(path).replaced-\(number)"
        }
        guard rename(path, target) == 0 else { throw failure(target) }
        return target
    }

    /// Whether two paths have the same contents, following links.
    private static func haveEqualContents(_ first: String, _ second: String) -> Bool {
        let paths = [first, second].map { URL(fileURLWithPath: $0).resolvingSymlinksInPath().path }
        return paths[0] == paths[1] || FileManager.default.contentsEqual(atPath: paths[0], andPath: paths[1])
    }

    static func isLink(_ path: String) -> Bool {
        (try? FileManager.default.destinationOfSymbolicLink(atPath: path)) != nil
    }

    /// Runs `body`, and converts its write failures into a `DownloadError`.
    ///
    /// - Parameter count: bytes that still have to be written.
    static func writing<Result>(_ count: @autoclosure () -> Int = 1, _ body: () throws -> Result) throws
        -> Result
    {
        try PartialFile.translating({ failure($0.path, $0.number, writing: count()) }, body)
    }

    static func checkSpace(for size: Int, at path: String) throws {
        if let available = availableBytes(path), available < size {
            throw DownloadError.noSpace(path: path, needed: size, available: available)
        }
    }

    /// Returns the free bytes for this user on the disk of `path`, which need not exist yet.
    static func availableBytes(_ path: String) -> Int? {
        var existingPath = path
        while !existingPath.isEmpty, PathKind(at: existingPath) == nil {
            existingPath = existingPath.parentFolder
        }
        var status = statvfs()
        guard statvfs(existingPath.isEmpty ? "." : existingPath, &status) == 0 else { return nil }
        return Int(status.f_bavail) * Int(status.f_frsize)
    }

    /// Converts a system error number, by default `errno`, into a `DownloadError`.
    static func failure(_ path: String, _ number: Int32 = errno, writing count: Int = 1) -> DownloadError {
        if [ENOSPC, EDQUOT].contains(number) {
            return .noSpace(path: path, needed: count, available: availableBytes(path))
        }
        let isForbidden = [EACCES, EPERM, EROFS].contains(number)
        return .unwritable(
            path: path,
            reason: String(cString: strerror(number)) + "."
                + (isForbidden ? " The folder is not writable; " + advice : ""))
    }

    private static let advice =
        "choose another one (for weights, set I2VBENCH_CACHE and HF_HUB_CACHE)."

    /// Returns the incomplete downloads of `path`: one for each machine that began it, and that of Python's hub client.
    static func incomplete(of path: String) -> [String] {
        let name = path.split(separator: "/").last.map(String.init) ?? path
        let present = (try? FileManager.default.contentsOfDirectory(atPath: path.parentFolder)) ?? []
        return present.filter {
            $0.hasPrefix(name)
                && $0.dropFirst(name.count).wholeMatch(of: #/(\.[0-9a-f]{8})?\.incomplete/#) != nil
        }.map { "\(path.parentFolder)/\($0)" }
    }
}
