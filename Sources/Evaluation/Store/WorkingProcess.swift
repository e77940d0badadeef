internal import Foundation

/// A process that is using a store.
package struct WorkingProcess: Sendable, Hashable, Codable {
    /// Name of its machine or container.
    package var host: String
    /// The kernel's boot id, which distinguishes machines with the same name.
    package var boot: String
    /// Its process namespace, because containers number processes separately.
    package var space: String
    /// Process id.
    package var number: Int32

    static var current: WorkingProcess {
        let boot = try? String(contentsOfFile: "/proc/sys/kernel/random/boot_id", encoding: .utf8)
        let space = try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/ns/pid")
        var name = [CChar](repeating: 0, count: 256)
        gethostname(&name, name.count - 1)
        return WorkingProcess(
            host: String(decoding: name.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self),
            boot: boot?.trimmingCharacters(in: .whitespacesAndNewlines) ?? "", space: space ?? "",
            number: getpid())
    }

    func isOnMachine(of other: WorkingProcess) -> Bool { (host, boot) == (other.host, other.boot) }
}

extension WorkingProcess: CustomStringConvertible {
    /// A description such as `process 16168 on this machine, which is stopped`.
    package var description: String {
        let thisProcess = WorkingProcess.current
        if !isOnMachine(of: thisProcess) { return "process \(number) on the machine “\(host)”" }
        if space != thisProcess.space { return "process \(number) in another container on this machine" }
        return "process \(number) on this machine" + (isStopped ? ", which is stopped" : "")
    }

    private var isStopped: Bool {
        let status = (try? String(contentsOfFile: "/proc/\(number)/stat", encoding: .utf8)) ?? ""
        // The name before the state may hold anything.
        let state = status.lastIndex(of: ")").map { status[$0...].dropFirst(2).prefix(1) }
        return state == "T" || state == "t"
    }
}
