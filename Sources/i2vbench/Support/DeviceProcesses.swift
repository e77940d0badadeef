import Accelerator
import Foundation
import Generators
import I2VBenchKit
import Tensor

/// Runs one command on several devices, as with `--device cuda:0,1`.
///
/// The process that the user started is the coordinator. It starts i2vbench again for each device, with the same arguments, and
/// gives each of these workers a shard (a part of the videos). All write to the same database, so there is nothing to merge, and
/// a run can be resumed with other devices.
struct DeviceProcesses: ShardProcesses {
    let devices: [Device]

    /// The environment variable that tells a worker its work and device, as `PLAN i/n cuda:1`. It is not an option, so that all
    /// processes record the same command line.
    fileprivate static let variable = "I2VBENCH_DEVICE_SHARD"
    /// Seconds between two readings of the progress.
    private static let pollSeconds = 2.0

    /// A worker, and the pipe that is its standard input. Writing a byte asks the worker to stop after its current video. Closing
    /// the pipe ends it at once, which also happens if the coordinator is killed.
    private struct Child {
        let process = Process()
        let pipe = Pipe()
    }

    func run(plan: Int, interruption: Interruption, poll: () throws -> Void) throws {
        var children: [Child] = []
        defer { for child in children { try? child.pipe.fileHandleForWriting.close() } }
        for (index, device) in devices.enumerated() {
            children.append(try start("\(plan) \(index + 1)/\(devices.count) \(device.name)", on: device))
        }
        var hasAskedToStop = false
        var lastPoll = ContinuousClock.now
        // A process may end before it reads the request to stop.
        signal(SIGPIPE, SIG_IGN)
        while children.contains(where: \.process.isRunning) {
            if interruption.isRequested, !hasAskedToStop {
                hasAskedToStop = true
                for child in children { try? child.pipe.fileHandleForWriting.write(contentsOf: [1]) }
            }
            if ContinuousClock.now - lastPoll >= .seconds(Self.pollSeconds) {
                try poll()
                lastPoll = .now
            }
            Thread.sleep(forTimeInterval: 0.05)
        }
        try poll()
        try interruption.check()
        for (device, child) in zip(devices, children) where child.process.terminationStatus != 0 {
            let status = child.process.terminationStatus
            let wasKilled = child.process.terminationReason == .uncaughtSignal
            if !wasKilled, status == ExitStatus.interrupted.rawValue { throw CancellationError() }
            throw Failure(
                exitCode: wasKilled ? ExitStatus.failure.rawValue : status,
                description: "the process on \(device.name) ended with \(wasKilled ? "signal" : "exit code") "
                    + "\(status). Finished work is kept; run the same command again to resume.")
        }
    }

    private func start(_ work: String, on device: Device) throws -> Child {
        let child = Child()
        child.process.executableURL = URL(fileURLWithPath: try ProgramFile.path())
        child.process.arguments = Array(CommandLine.arguments.dropFirst())
        var environment = ProcessInfo.processInfo.environment
        environment[Self.variable] = work
        // Show the worker only its own GPU, so that it cannot occupy another. This is also how a MIG instance (a partition of a
        // GPU) is chosen. The worker then calls its GPU `cuda:0`.
        if let entry = DeviceList.visibleEntry(of: device) { environment["CUDA_VISIBLE_DEVICES"] = entry }
        child.process.environment = environment
        child.process.standardInput = child.pipe
        // Only this process may hold the pipe open.
        _ = fcntl(child.pipe.fileHandleForWriting.fileDescriptor, F_SETFD, FD_CLOEXEC)
        try child.process.run()
        return child
    }

    private struct Failure: UserFacingError {
        let exitCode: Int32
        let description: String
    }
}

/// The role and device of this process in a command that may use several devices.
struct DeviceRole {
    let role: ProcessRole
    let device: Device
    let threads: Int
    /// The device's name as the user gives it.
    private let name: String

    /// - Parameter generators: those of the command; a custom one chooses its GPU itself.
    init(_ list: DeviceList, threads: Int, generators: [ChosenGenerator]) throws {
        if let work = try Self.assignment() {
            role = .worker(plan: work.plan, work.shard)
            device =
                DeviceList.visibleEntry(of: work.device) == nil ? work.device : try Device(named: "cuda:0")
            name = work.device.name
            self.threads = max(1, threads / work.shard.count)
            return
        }
        let devices = try list.devices()
        if devices.count > 1, let custom = generators.first(where: { !GeneratorRegistry.ids.contains($0.id) })
        {
            throw RunnerError.option(
                "--device", expected: "a single device for the custom model \(custom.id)",
                found: list.name,
                advice:
                    "To run it on several GPUs, use `i2vbench sweep --workers N`, or “workers: N” in a plan.")
        }
        role = devices.count > 1 ? .coordinator(DeviceProcesses(devices: devices)) : .alone
        device =
            devices.count > 1 && DeviceList.hasMIGInstances && devices[0] != .cpu
            ? try Device(named: "cuda:0") : devices[0]
        name = device.name
        self.threads = threads
    }

    private struct Assignment {
        var plan: Int
        var shard: Shard
        var device: Device
    }

    /// Returns the work that the coordinator has given this process, or nil if it is no worker.
    private static func assignment() throws -> Assignment? {
        let parts = ProcessInfo.processInfo.environment[DeviceProcesses.variable]?.split(separator: " ") ?? []
        guard parts.count == 3, let plan = Int(parts[0]) else { return nil }
        // Custom metrics may start this program themselves.
        unsetenv(DeviceProcesses.variable)
        return Assignment(
            plan: plan, shard: try Shard(String(parts[1])), device: try Device(named: String(parts[2])))
    }

    var isWorker: Bool { if case .worker = role { true } else { false } }

    /// Does a worker's share. The coordinator shows the progress and the results.
    func work(_ driver: EvaluationDriver, _ messages: OutputOptions) throws {
        let interruption = Interruption()
        let watch = SignalWatch(interruption) {}
        defer { withExtendedLifetime(watch) {} }
        // Programs that this one starts must not read the coordinator's pipe.
        let pipe = fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 3)
        dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO)
        Thread.detachNewThread {
            var byte: UInt8 = 0
            while true {
                let count = read(pipe, &byte, 1)
                if count > 0, !interruption.isRequested { interruption.request() }
                if count == 0 || count < 0 && errno != EINTR { _exit(ExitStatus.interrupted.rawValue) }
            }
        }
        let observer = WorkerObserver(messages: messages, device: name)
        let results = try driver.run(observer: observer, interruption: interruption)
        if results.interrupted != nil { throw ExitStatus.interrupted.exit }
    }

    private struct WorkerObserver: RunObserver {
        let messages: OutputOptions
        let device: String

        func note(_ text: String) { messages.note("\(device): \(text)") }
        func detail(_ text: String) { if messages.verbose { note(text) } }
        func begin(_ stage: RunStage, total: Int, done: Int) {
            detail("\(stage.rawValue), \(done) of \(total) done")
        }
        func advance(_ stage: RunStage, done: Int) {}
        func step(_ stage: RunStage, unit: String, step: Int, of steps: Int) {}
        func end(_ stage: RunStage) {}
    }
}
