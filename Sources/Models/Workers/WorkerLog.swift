import CProcess
import Foundation
import Glibc
import Records
import Synchronization

/// Appends what a worker prints to its log, with a mask in place of each secret.
final class WorkerLog: Sendable {
    /// The end of the pipe that becomes the worker's standard error. The caller that starts the worker closes it.
    let input: Int32
    private let output: Int32
    private let file: Int32
    private let isFinishing = Atomic(false)
    private let finished = DispatchSemaphore(value: 0)

    /// - Throws: `POSIXError`.
    init(path: String, masking secrets: [String]) throws {
        let file = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o666)
        guard file >= 0 else { throw POSIXError(POSIXErrorCode(rawValue: errno) ?? .EIO) }
        // Unlike a socket, a pipe can be opened again as /dev/stderr.
        var ends: [Int32] = [-1, -1]
        guard cprocess_pipe(&ends) == 0 else {
            defer { close(file) }
            throw POSIXError(POSIXErrorCode(rawValue: errno) ?? .EMFILE)
        }
        self.file = file
        output = ends[0]
        input = ends[1]
        Thread.detachNewThread { [self] in copy(through: StreamMask(secrets)) }
    }

    /// Returns when all that was printed is in the file. Call it once, after the worker has ended.
    func finish() {
        isFinishing.store(true, ordering: .relaxed)
        finished.wait()
    }

    private func copy(through mask: StreamMask) {
        var mask = mask
        var buffer = [UInt8](repeating: 0, count: Self.largestPipe)
        var isLastRead = false
        // A daemon that the worker has started may keep the pipe open.
        while !isLastRead {
            isLastRead = isFinishing.load(ordering: .relaxed)
            var waiting = pollfd(fd: output, events: Int16(POLLIN), revents: 0)
            guard poll(&waiting, 1, isLastRead ? 0 : 100) > 0 else { continue }
            let count = read(output, &buffer, buffer.count)
            if count == 0 { break }
            if count > 0 { append(mask.pass(buffer[..<count])) }
        }
        append(mask.rest)
        close(output)
        close(file)
        finished.signal()
    }

    /// One read of this size empties any pipe.
    private static let largestPipe = 1 << 20

    /// A full disk must not stop the worker, so the log then lacks these bytes.
    private func append(_ bytes: Data) { try? FileHandle(fileDescriptor: file).write(contentsOf: bytes) }
}

/// Masks secrets in bytes that arrive in pieces.
package struct StreamMask {
    private let secrets: [Data]
    /// The last bytes, which are held back because a secret begins with them.
    package private(set) var rest = Data()

    /// - Parameter secrets: one that contains another comes before it.
    package init(_ secrets: [String]) { self.secrets = secrets.map { Data($0.utf8) } }

    /// Returns the bytes that can be written now.
    package mutating func pass(_ piece: some Sequence<UInt8>) -> Data {
        var bytes = rest + piece
        for secret in secrets {
            var start = bytes.startIndex
            while let found = bytes.range(of: secret, in: start..<bytes.endIndex) {
                bytes.replaceSubrange(found, with: Secrets.mask.utf8)
                start = found.lowerBound + Secrets.mask.utf8.count
            }
        }
        let longest = min(bytes.count, secrets.map(\.count).max() ?? 0)
        let heldBack = (0...longest).last { length in
            secrets.contains { $0.starts(with: bytes.suffix(length)) }
        }
        rest = Data(bytes.suffix(heldBack ?? 0))
        return bytes.dropLast(rest.count)
    }
}
