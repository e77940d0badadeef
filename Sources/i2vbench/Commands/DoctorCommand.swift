import Accelerator
import ArgumentParser
import Checkpoints
import Downloads
import Foundation
import I2VBenchKit
import KernelCases
import Store
import Tensor

/// `i2vbench doctor`: checks the installation, and prints a `Diagnosis`.
struct DoctorCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor",
        abstract: "Check the installation: CPU, GPU, libraries, weights and a self-test.",
        discussion: """
            Missing weights, GPUs and AVIF support are listed but do not count as failures. With --device, the \
            result of every operation on that device is compared with the result on the CPU.

            Exit codes: 0 all checks passed, 1 a check failed.
            """)

    static let examples = """
        i2vbench doctor
        i2vbench doctor --json
        """

    @Option(help: .value("file", "Also check this SQLite database."))
    var store: String?

    @Option(help: "Check a device: cuda, cuda:N, or onnx-cpu to run the GPU's ONNX graphs on the CPU.")
    var device: Device?

    @Flag(help: "Print the result as JSON.")
    var json = false

    func run() throws {
        var diagnosis = try Diagnosis(store: store)
        if let device, device != .cpu { diagnosis.deviceCheck = try DeviceCheck(device).run() }
        print(json ? try jsonText(diagnosis.json) : diagnosis.text)
        if !diagnosis.isHealthy { throw ExitStatus.failure.exit }
    }
}

/// The findings of `doctor` about the machine, libraries, weights and database, as text or JSON.
private struct Diagnosis {
    private let machine = MachineDescription.current()
    private let gpu = Self.gpu()
    private let locator = WeightLocator.standard
    private let downloads: DownloadSettings
    /// The published files, with the paths of those that are on this machine.
    private let files: [(file: OfficialFile, path: String?)]
    /// The total size of the files that are on this machine.
    private let bytes: Int
    private let selfTest = SelfTest().run()
    private let libraryChecks = LibraryCheck.all
    var deviceCheck: [DeviceCheck.Finding]?
    private let store: (path: String, runs: Int, features: Int, bytes: Int, problems: [String])?

    init(store path: String?) throws {
        let locator = locator
        let statuses = OfficialFile.all.map { (file: $0, status: WeightStatus($0, locator: locator)) }
        files = statuses.map { file, status in (file, status.state == .present ? status.path : nil) }
        bytes = statuses.filter { $0.status.state == .present }.reduce(0) { $0 + $1.status.size }
        downloads = try DownloadSettings(
            environment: ProcessInfo.processInfo.environment, hub: locator.hub)
        store = try path.map { path in
            let store = try Store(path: path, access: .readOnly)
            let features = try store.featureTotals()
            return (path, try store.runs().count, features.count, features.bytes, try store.problems())
        }
    }

    /// The first GPU with its driver and libraries, or why none can be used.
    private static func gpu() -> (name: String?, reason: String?) {
        do {
            let device = try Device(named: "cuda")
            try device.runner?.open()
            return ("\(device.name) \(device.runner?.details ?? "")", nil)
        } catch {
            return (nil, "\(error)".trimmingCharacters(in: CharacterSet(charactersIn: ".")))
        }
    }

    var isHealthy: Bool {
        let passesSelfTest = selfTest.allSatisfy { $0.problem == nil }
        let isDatabaseSound = store?.problems.isEmpty ?? true
        let passesDeviceCheck = deviceCheck?.allSatisfy(\.isPassed) ?? true
        return passesSelfTest && isDatabaseSound && passesDeviceCheck
            && !libraryChecks.contains(where: \.isFailure)
    }

    var json: JSONObject {
        let gpu: JSONObject = ["name": gpu.name, "reason": gpu.reason]
        // Whether a token would be sent; the token itself is never shown.
        let caches: JSONObject = [
            "weights": locator.cache.path, "hub": locator.hub.folder.path, "endpoint": downloads.endpoint,
            "has_token": downloads.token != nil, "offline": downloads.offlineVariable, "bytes": bytes,
        ]
        let weights = files.map { file, path -> JSONObject in
            let expectedPath = locator.cache.appendingPathComponent(file.location).path
            return ["id": file.id, "networks": file.networks, "found": path, "place": expectedPath]
        }
        let store = store.map { store -> JSONObject in
            [
                "path": store.path, "runs": store.runs, "features": store.features,
                "feature_bytes": store.bytes, "problems": store.problems,
            ]
        }
        return [
            "version": I2VBenchVersion.text, "machine": machine, "kernels": "\(KernelTier.standard)",
            "int16_instructions": "\(Int16Instructions.fastest(for: .standard))", "gpu": gpu,
            "libraries": SystemLibrary.all,
            "caches": caches, "weights": weights, "self_test": selfTest, "device_check": deviceCheck,
            "store": store, "library_checks": libraryChecks,
        ]
    }

    var text: String {
        var lines = [
            "i2vbench   \(I2VBenchVersion.text)", "machine    \(machine)",
            "kernels    \(KernelTier.standard); for int16: \(Int16Instructions.fastest(for: .standard))",
            "GPU        \(gpu.name ?? "none (\(gpu.reason ?? "unknown reason"))")", "", "libraries",
        ]
        lines += SystemLibrary.all.map {
            "  \($0.name.padding(toLength: 12, withPad: " ", startingAt: 0)) \($0.version)"
        }
        lines += libraryChecks.map { check in
            guard let problem = check.problem else { return "  ok       \(check.name)" }
            return "  \(check.isRequired ? "FAILED " : "missing")  \(check.name): \(problem)"
        }
        let network =
            downloads.offlineVariable.map { "downloads are disabled by \($0)" } ?? "downloads are enabled"
        lines += [
            "", "caches", "  weights  \(locator.cache.path)", "  hub      \(locator.hub.folder.path)",
            "  source   \(downloads.endpoint)\(downloads.token == nil ? "" : ", with a token"), \(network)",
            "  found    \(ByteText.text(bytes)) of official weights", "", "official weights",
        ]
        lines += files.compactMap { file, path in path.map { "  found    \(file.id): \($0)" } }
        let absent = files.filter { $0.path == nil }.map(\.file.id)
        if !absent.isEmpty {
            lines += [
                "  missing  \(absent.joined(separator: ", "))",
                "           download with `i2vbench weights fetch NAME`; `i2vbench weights status` shows "
                    + "where they are stored",
            ]
        }
        lines += ["", "self-test"]
        lines += selfTest.map { finding in
            finding.problem.map { "  FAILED   \(finding.name): \($0)" } ?? "  ok       \(finding.name)"
        }
        if let deviceCheck {
            lines += ["", "device     worst relative error of each operation, compared with the CPU"]
            lines += deviceCheck.map(\.line)
        }
        if let store {
            lines += [
                "", "database   \(store.path)",
                "  \(CountText.text(store.runs, "run")), \(CountText.text(store.features, "feature")) "
                    + "(\(ByteText.text(store.bytes)))",
            ]
            lines += store.problems.isEmpty ? ["  ok"] : store.problems.map { "  PROBLEM  \($0)" }
        }
        return lines.joined(separator: "\n")
    }
}

extension DeviceCheck.Finding {
    fileprivate var line: String {
        let value = error.map { String(format: "%.1e", $0) } ?? "rejected"
        let name = operation.padding(toLength: 40, withPad: " ", startingAt: 0)
        return "  \(isPassed ? "ok    " : "FAILED") \(name) \(value)" + (reason.map { ": \($0)" } ?? "")
    }
}
