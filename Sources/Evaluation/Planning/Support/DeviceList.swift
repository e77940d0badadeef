import Accelerator
import Foundation
import Tensor

/// The devices of one command: `cpu`, `cuda:1`, `cuda:0,1` or `cuda:all`. With several, each gets a process and a shard of the plan.
package struct DeviceList: Sendable, Hashable {
    /// The list as the user wrote it.
    package let name: String
    /// The named devices. `cuda:all` lists only the first GPU, because the others are known only on the machine that does the
    /// work.
    private let listed: [Device]

    package static let cpu = DeviceList(name: Device.cpu.name, listed: [.cpu])
    private static let allGPUs = "cuda:all"

    private init(name: String, listed: [Device]) {
        self.name = name
        self.listed = listed
    }

    /// `cpu,cpu` asks for two processes on the CPU.
    ///
    /// - Throws: `AcceleratorError.unknownDevice`, and `RunnerError.option` for devices that cannot share a run.
    package init(_ name: String) throws {
        guard name != Self.allGPUs else {
            self.init(name: name, listed: [try Device(named: "cuda:0")])
            return
        }
        let parts = name.split(separator: ",", omittingEmptySubsequences: false).enumerated().map {
            index, part in
            let part = part.filter { !$0.isWhitespace }
            // `cuda:0,1` is short for `cuda:0,cuda:1`.
            let isGPUNumber = index > 0 && name.hasPrefix("cuda:") && Int(part) != nil
            return isGPUNumber ? "cuda:\(part)" : String(part)
        }
        let devices = try parts.map(Device.init(named:))
        let gpus = devices.filter { $0.name.hasPrefix("cuda") }
        // The kind of device is part of a result's identity.
        let areAllGPUs = gpus.count == devices.count
        let canShareRun = areAllGPUs ? Set(gpus).count == gpus.count : Set(devices).count == 1
        guard canShareRun else {
            throw RunnerError.option(
                "--device", expected: "different GPUs, or devices of one kind", found: name,
                advice: "For example: --device cuda:0,1 or --device cuda:all.")
        }
        self.init(name: devices.count == 1 ? devices[0].name : name, listed: devices)
    }

    /// The device of plans and estimates, and of the process that coordinates the others.
    package var first: Device { listed[0] }

    /// The entries of `CUDA_VISIBLE_DEVICES`; empty where it is not set.
    private static var visible: [String] {
        let text = ProcessInfo.processInfo.environment["CUDA_VISIBLE_DEVICES"] ?? ""
        return text.split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) }
    }

    /// Whether MIG instances (partitions of a GPU) are visible. The driver shows a process only the first, so it cannot count
    /// them.
    package static var hasMIGInstances: Bool { visible.contains { $0.hasPrefix("MIG-") } }

    /// The value of `CUDA_VISIBLE_DEVICES` that shows a process this GPU alone, as `cuda:0`; nil for other devices.
    package static func visibleEntry(of device: Device) -> String? {
        guard device.name.hasPrefix("cuda:"), let index = Int(device.name.dropFirst("cuda:".count)) else {
            return nil
        }
        return visible.indices.contains(index) ? visible[index] : "\(index)"
    }

    /// The devices on this machine.
    ///
    /// - Throws: `AcceleratorError` without a driver or a GPU, `RunnerError.option` for a number that no GPU has.
    package func devices() throws -> [Device] {
        let namesSeveralGPUs = listed.count > 1 && first.name.hasPrefix("cuda")
        guard name == Self.allGPUs || namesSeveralGPUs else { return listed }
        let count = try Self.hasMIGInstances ? Self.visible.count : CUDADriver.deviceCount()
        let present = try (0..<count).map { try Device(named: "cuda:\($0)") }
        guard name != Self.allGPUs else { return present }
        if let absent = listed.first(where: { !present.contains($0) }) {
            throw RunnerError.option(
                "--device", expected: "some of \(present.map(\.name).joined(separator: ", "))",
                found: absent.name,
                advice: "--device cuda:all uses every visible GPU.")
        }
        return listed
    }
}
