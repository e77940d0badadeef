import Foundation
import TestSupport

/// The built `i2vbench`, run as a process.
package enum Tool {
    /// Beside the test bundle, where the package manager puts it.
    package static let path: String = {
        let bundle = URL(fileURLWithPath: CommandLine.arguments[0]).resolvingSymlinksInPath()
        return bundle.deletingLastPathComponent().appendingPathComponent("i2vbench").path
    }()

    /// The folder of a module's resources. Each build system has its own ending for it.
    package static func resources(of module: String) throws -> String {
        let stem = "\(path)_\(module)"
        let folders = [stem + ".resources", stem + ".bundle"]
        guard let folder = folders.first(where: { FileManager.default.fileExists(atPath: $0) }) else {
            throw CocoaError(.fileNoSuchFile, userInfo: [NSFilePathErrorKey: folders[0]])
        }
        return folder
    }

    /// Adds `--no-report` to a command that evaluates, unless the test has the trait `.withReports`.
    private static func sparingReports(_ arguments: [String]) -> [String] {
        guard !ReportsTrait.isActive, let command = arguments.first else { return arguments }
        let evaluates = ["score", "ablate", "sweep", "merge", "import-scores"].contains(
            command)
        let reproduces = command == "reproduce" && arguments.contains("--execute")
        let writesNoReport = arguments.contains(
            where: ["--no-report", "--dry-run", "-h", "--help", "--help-hidden", "--version"].contains)
        guard evaluates || reproduces, !writesNoReport else { return arguments }
        return [command, "--no-report"] + arguments.dropFirst()
    }

    /// Runs to the end, without a network unless the test brings a server.
    package static func run(_ arguments: [String], environment: [String: String] = [:]) throws -> ChildProcess
    {
        let hasServer = environment["HF_ENDPOINT"] != nil || environment["I2VBENCH_MIRROR"] != nil
        let offline = hasServer || arguments.first == "weights" ? [:] : ["HF_HUB_OFFLINE": "1"]
        return try ChildProcess.run(
            [path] + sparingReports(arguments),
            environment: offline.merging(environment) { _, given in given })
    }

    /// Runs to the end in a working directory, without internet access.
    package static func run(_ arguments: [String], in folder: String) throws -> ChildProcess {
        try ChildProcess.run(
            ["/usr/bin/env", "-C", folder, path] + sparingReports(arguments),
            environment: ["HF_HUB_OFFLINE": "1"])
    }

    /// Starts and leaves running.
    package static func start(_ arguments: [String]) throws -> RunningChild {
        try RunningChild([path] + arguments)
    }

    /// Starts, waits for a moment, sends a signal, and gives the status at the end. On a busy machine the program may
    /// be done before the moment was seen; then all begins again after `reset`.
    package static func stop(
        _ arguments: [String], with signal: Int32, once hasCome: () throws -> Bool, reset: () throws -> Void
    ) throws -> Int32 {
        for _ in 0..<10 {
            let child = try start(arguments)
            while try child.isRunning(), try !hasCome() { Thread.sleep(forTimeInterval: 0.005) }
            try child.send(signal)
            let status = try child.wait()
            if status != 0 { return status }
            try reset()
        }
        return 0
    }
}
