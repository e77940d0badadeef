import Foundation
import Glibc

/// A program that reads requests from standard input and writes answers to standard output, a line each.
///
/// It ends with this process, whatever ends that, and so does everything that it has started.
final class WorkerProcess {
    private let pid: pid_t
    /// The sockets that lead to the program's standard input and from its standard output.
    private let requests: Int32
    private let answers: Int32
    /// The socket that `guardScript` waits on. When it closes, even because this process has crashed, the guard kills the
    /// program.
    private let life: Int32
    /// A file without a name, in which its Python processes note what they read.
    private let journal = Journal()
    private let log: WorkerLog
    private var unread: [UInt8] = []
    private var hasEnded = false

    /// The guard: a shell script that starts the worker and waits until this process closes `life` or dies. Then it kills the
    /// worker with all its descendants.
    ///
    /// The process group is not enough: torchrun gives each rank its own. So descendants are found by a variable that they
    /// inherit, which works after their parent has died, and by their parents, which works if they have dropped the variable.
    private static let guardScript = #"""
        mark=$1; shift
        (
            trap '' INT TERM HUP
            read -r _ <&3
            read -r guard _ </proc/self/stat
            family=" $$ "
            for file in $(grep -lszxF "I2VBENCH_WORKER=$mark" /proc/[0-9]*/environ); do
                file=${file#/proc/}; family="$family${file%/*} "
            done
            while [ "$family" != "${known-}" ]; do
                known=$family
                set -- $(grep -sH ^PPid: /proc/[0-9]*/status)
                while [ $# -gt 1 ]; do
                    process=${1#/proc/}; process=${process%%/*}; parent=$2; shift 2
                    case "$family$guard " in *" $process "*) continue;; esac
                    case $family in *" $parent "*) family="$family$process ";; esac
                done
            done
            kill -KILL $family
            kill -KILL 0
        ) >/dev/null 2>&1 &
        export I2VBENCH_WORKER="$mark"
        exec "$@" 3<&-
        """#

    /// - Parameters:
    ///   - command: the program and its arguments.
    ///   - environment: variables besides those of this process.
    ///   - log: file to which standard error is appended.
    ///   - secrets: the texts to mask in that file.
    /// - Throws: `POSIXError`.
    init(_ command: [String], environment: [String: String], log: String, masking secrets: [String]) throws {
        let log = try WorkerLog(path: log, masking: secrets)
        defer { close(log.input) }
        // Three socket pairs: for requests, for answers and for `life`. This process keeps the even ends, and the odd ones
        // become the child's descriptors 0, 1 and 3. They are not pipes, because writing to a pipe without a reader would end
        // this process.
        var ends = [Int32](repeating: -1, count: 6)
        defer { for index in [1, 3, 5] where ends[index] >= 0 { close(ends[index]) } }
        for index in [0, 2, 4] {
            let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
            guard
                ends.withUnsafeMutableBufferPointer({ socketpair(AF_UNIX, kind, 0, $0.baseAddress! + index) })
                    == 0
            else { throw POSIXError(POSIXErrorCode(rawValue: errno) ?? .EMFILE) }
        }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_adddup2(&actions, log.input, 2)
        for (from, to) in [(1, 0), (3, 1), (5, 3)] {
            posix_spawn_file_actions_adddup2(&actions, ends[from], Int32(to))
        }
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var defaults = sigset_t()
        var mask = sigset_t()
        sigfillset(&defaults)
        sigemptyset(&mask)
        posix_spawnattr_setsigdefault(&attributes, &defaults)
        posix_spawnattr_setsigmask(&attributes, &mask)
        posix_spawnattr_setpgroup(&attributes, 0)
        posix_spawnattr_setflags(
            &attributes, Int16(POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK))
        var variables = ProcessInfo.processInfo.environment.merging(environment) { $1 }
        variables["I2VBENCH_READS"] = journal.path
        var argv: [UnsafeMutablePointer<CChar>?] =
            (["/bin/sh", "-c", Self.guardScript, "worker", UUID().uuidString] + command).map { strdup($0) }
            + [
                nil
            ]
        var envp: [UnsafeMutablePointer<CChar>?] = variables.map { strdup("\($0)=\($1)") } + [nil]
        defer { for pointer in argv + envp { free(pointer) } }
        var pid = pid_t()
        let failure = posix_spawn(&pid, "/bin/sh", &actions, &attributes, &argv, &envp)
        guard failure == 0 else {
            for index in [0, 2, 4] { close(ends[index]) }
            throw POSIXError(POSIXErrorCode(rawValue: failure) ?? .EINVAL)
        }
        self.pid = pid
        requests = ends[0]
        answers = ends[2]
        life = ends[4]
        self.log = log
    }

    deinit { stop(patience: 0) }

    /// Sends a line. If the worker has ended, that is noticed when its answer is awaited.
    func send(_ line: Data) {
        var rest = [UInt8](line + [10])[...]
        while !rest.isEmpty {
            let sent = rest.withUnsafeBytes {
                Glibc.send(requests, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
            }
            if sent < 0, errno == EINTR { continue }
            guard sent > 0 else { return }
            rest = rest.dropFirst(sent)
        }
    }

    /// The reason why no line arrived.
    enum Silence: Error { case ended, timedOut }

    /// Longest line that is read; a worker that writes its videos to standard output is stopped there.
    private static let longestLine = 1 << 20

    /// Waits for the next line.
    ///
    /// - Parameter check: called several times a second; what it throws ends the waiting.
    /// - Throws: `Silence`.
    func line(before deadline: ContinuousClock.Instant, check: () throws -> Void) throws -> String {
        while true {
            if let line = takeLine() { return line }
            if unread.count > Self.longestLine { return String(decoding: unread, as: UTF8.self) }
            try check()
            guard ContinuousClock.now < deadline else { throw Silence.timedOut }
            var waiting = pollfd(fd: answers, events: Int16(POLLIN), revents: 0)
            // Its children may keep the output open after it has crashed. Whatever it wrote has arrived by then.
            let hasExited = self.hasExited
            guard poll(&waiting, 1, 100) > 0 else {
                if hasExited { throw Silence.ended }
                continue
            }
            let count = receive()
            if count < 0, errno == EINTR || errno == EAGAIN { continue }
            guard count > 0 else { throw Silence.ended }
        }
    }

    /// Whether the process has exited. Its status is left for `stop` to collect.
    private var hasExited: Bool {
        var info = siginfo_t()
        return waitid(P_PID, id_t(pid), &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_signo != 0
    }

    /// The next complete line that has been received. After `stop`, these are the program's last lines.
    func takeLine() -> String? {
        guard let end = unread.firstIndex(of: 10) else { return nil }
        defer { unread.removeFirst(end + 1) }
        return String(decoding: unread[..<end], as: UTF8.self)
    }

    /// Reads what has arrived, without waiting. Returns the result of `recv`.
    private func receive() -> Int {
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        let count = recv(answers, &buffer, buffer.count, Int32(MSG_DONTWAIT))
        if count > 0 { unread += buffer[..<count] }
        return count
    }

    /// Stops the worker. It closes the worker's input, which makes an idle one exit, sends SIGINT after a moment, and kills it
    /// after `patience` seconds.
    ///
    /// - Returns: how it ended: `exit code 1`, `signal 9 (Killed)`.
    @discardableResult
    func stop(patience: Double) -> String {
        guard !hasEnded else { return "" }
        hasEnded = true
        shutdown(requests, Int32(SHUT_WR))
        let begin = ContinuousClock.now
        var hasSentInterrupt = false
        while !hasExited {
            let waited = (ContinuousClock.now - begin) / .seconds(1)
            if waited >= patience { break }
            if !hasSentInterrupt, waited >= 0.3 {
                kill(-pid, SIGINT)
                hasSentInterrupt = true
            }
            usleep(2_000)
        }
        endDescendants()
        var status: Int32 = 0
        waitpid(pid, &status, 0)
        log.finish()
        while unread.count <= Self.longestLine, receive() > 0 {}
        for descriptor in [requests, answers, life] { close(descriptor) }
        let signal = status & 0x7f
        return signal == 0
            ? "exit code \(status >> 8 & 0xff)" : "signal \(signal) (\(String(cString: strsignal(signal))))"
    }

    /// Has the guard do its work, and waits until it has ended itself too.
    private func endDescendants() {
        shutdown(life, Int32(SHUT_WR))
        var waiting = pollfd(fd: life, events: Int16(POLLIN), revents: 0)
        while poll(&waiting, 1, 10_000) < 0, errno == EINTR {}
        // Somebody may have killed the guard.
        kill(-pid, SIGKILL)
    }
}

/// An anonymous temporary file in which the worker's Python processes record what they read.
private final class Journal {
    private let file = tmpfile()

    init() { if let file { _ = fcntl(fileno(file), F_SETFD, FD_CLOEXEC) } }

    deinit { if let file { fclose(file) } }

    /// The path for the worker. Without one, the first Python process makes its own journal.
    var path: String? { file.map { "/proc/\(getpid())/fd/\(fileno($0))" } }
}
