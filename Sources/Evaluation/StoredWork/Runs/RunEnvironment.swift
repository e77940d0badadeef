import Analysis
import Checkpoints
import Foundation
import Media
import Planning
import Store

/// The decoder, clock, version and machine that a run uses. Tests can replace them.
package struct RunEnvironment: Sendable {
    /// Opens finished videos.
    package var decoder: MediaDecoder
    package var machine: MachineDescription
    /// Seconds of a monotonic clock.
    package var uptime: @Sendable () -> Double
    package var codeVersion: String
    /// The cache folder, which remembers the networks that a device computes correctly.
    package var cache = WeightLocator.standard.cache

    package init(
        decoder: MediaDecoder = MediaDecoder(),
        machine: MachineDescription = .current(),
        uptime: @escaping @Sendable () -> Double = { ProcessInfo.processInfo.systemUptime },
        codeVersion: String = I2VBenchVersion.text
    ) {
        self.decoder = decoder
        self.machine = machine
        self.uptime = uptime
        self.codeVersion = codeVersion
    }
}

/// The machine that numbers were computed on. Timings depend on it.
package struct MachineDescription: Sendable, Hashable, Codable {
    package var processor: String
    package var cores: Int
    /// Main memory in bytes.
    package var memory: UInt64
    package var system: String
    /// The GPU that networks ran on, with its driver and libraries; nil for the processor.
    package var accelerator: String?

    /// The known-answer checks of the run's networks on this machine, or nil without official weights.
    package var weightChecks: [WeightCheck]?

    /// The comparisons with the CPU, or nil if no network has run on a device.
    package var deviceChecks: [DeviceComparison]?

    /// The versions of libraries. They are nil until a run is recorded, and for imported scores.
    package var libraries: LibraryVersions?

    package init(
        processor: String, cores: Int, memory: UInt64, system: String, accelerator: String? = nil
    ) {
        self.accelerator = accelerator
        self.processor = processor
        self.cores = cores
        self.memory = memory
        self.system = system
    }

    /// This machine.
    package static func current() -> MachineDescription {
        MachineDescription(
            processor: field("model name", separator: ":", in: "/proc/cpuinfo") ?? armProcessor
                ?? "unknown processor",
            cores: ProcessInfo.processInfo.activeProcessorCount,
            memory: ProcessInfo.processInfo.physicalMemory,
            system: field("PRETTY_NAME", separator: "=", in: "/etc/os-release")
                ?? ProcessInfo.processInfo.operatingSystemVersionString)
    }

    /// The description of an Arm CPU, for which Linux has no name but only the numbers of its maker and design.
    private static var armProcessor: String? {
        guard let maker = field("CPU implementer", separator: ":", in: "/proc/cpuinfo"),
            let part = field("CPU part", separator: ":", in: "/proc/cpuinfo")
        else { return nil }
        return "Arm CPU (implementer \(maker), part \(part))"
    }

    private static func field(_ name: String, separator: Character, in path: String) -> String? {
        guard let text = try? String(contentsOfFile: path, encoding: .utf8) else { return nil }
        for line in text.split(separator: "\n") where line.hasPrefix(name) {
            guard let mark = line.firstIndex(of: separator) else { continue }
            return line[line.index(after: mark)...].trimmingCharacters(
                in: CharacterSet(charactersIn: " \t\""))
        }
        return nil
    }
}

extension MachineDescription {
    package mutating func add(_ comparisons: [DeviceComparison]) {
        if !comparisons.isEmpty { deviceChecks = ((deviceChecks ?? []) + comparisons).condensed }
    }
}

extension RunRecord {
    package var deviceChecks: [DeviceComparison] {
        (try? CanonicalJSON.value(MachineDescription.self, machine))?.deviceChecks ?? []
    }
}

extension Store {
    /// Changes the recorded machine of a run, unless the run is finished.
    package func changeMachine(of run: Int64, _ change: (inout MachineDescription) -> Void) throws {
        try updateMachine(run: run) { text in
            var machine = try CanonicalJSON.value(MachineDescription.self, text)
            change(&machine)
            return try CanonicalJSON.text(machine)
        }
    }
}

extension MachineDescription: CustomStringConvertible {
    package var description: String {
        let gibibytes = String(format: "%.1f", Double(memory) / 1_073_741_824)
        return (accelerator.map { "\($0); " } ?? "")
            + "\(processor), \(cores) cores, \(gibibytes) GiB, \(system)"
    }
}
