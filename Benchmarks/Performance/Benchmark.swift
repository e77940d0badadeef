import Accelerator
import ArgumentParser
import Foundation
import KernelCases
import Media
import Records
import Tensor

/// The command `i2vbench-benchmark`, which times kernels, networks and decoding on this machine.
///
/// By default, it measures each case of `BenchmarkRegistry` and prints a table. On a GPU, it begins with a `DeviceReport`. With
/// `--worker`, it instead runs one case whenever another program asks, so that the two can be timed alternately.
@main
struct Benchmark: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "i2vbench-benchmark", abstract: "Time kernels and networks on this machine.",
        discussion: """
            Rates count the operations of the definition (direct convolution, all arithmetic that is asked for), so \
            that Winograd's convolutions can pass the machine's peak. Times are medians.
            """, subcommands: [Calibration.self, TF32Simulation.self, Int16Effects.self])

    @Option(help: "Only cases whose name or shape contains this text.")
    var filter: String?

    @Option(help: "Worker threads.")
    var threads = ProcessInfo.processInfo.activeProcessorCount

    @Option(help: "Device for networks: cpu, cuda or cuda:N. Kernels are timed on the processor only.")
    var device = "cpu"

    @Option(help: "Precision: fp32, int16 on a CPU, or fp16 for generators on a GPU.")
    var precision = Precision.float32

    @Option(help: "Seconds to spend on each case.")
    var seconds = 1.0

    @Flag(help: "Convolve without Winograd's algorithm.")
    var exact = false

    @Flag(help: "Leave out long cases and take fewer runs.")
    var quick = false

    @Flag(help: "Print one JSON object instead of a table.")
    var json = false

    @Option(
        help: ArgumentHelp(
            "Also tell what is slower than in this file, which --json made.", valueName: "baseline"))
    var compare: String?

    @Option(help: "Serve one network on standard input and output, to be timed in turn with other programs.")
    var worker: String?

    mutating func validate() throws {
        guard threads > 0 else {
            throw ValidationError("--threads \(threads): at least one thread is needed")
        }
    }

    mutating func run() throws {
        let compute = try Compute(
            threads: threads, precision: precision, allowsWinograd: !exact, device: Device(named: device)
        ).checked()
        if let worker { return try Compute.$current.withValue(compute) { try Worker(worker).serve() } }
        if compute.device != .cpu, filter == nil, !json {
            let report = DeviceReport(compute: compute, isQuick: quick)
            try report.run()
            if try report.compareWithTorch() { return }
            print("\nNo PyTorch for this device was found; i2vbench alone:\n")
        }
        let cases = (compute.device == .cpu ? BenchmarkRegistry.all : BenchmarkRegistry.networks).filter {
            item in
            (!quick || !item.isSlow) && (filter.map { "\(item.name) \(item.shape)".contains($0) } ?? true)
        }
        guard !cases.isEmpty else { throw ValidationError("no case contains '\(filter ?? "")'") }
        let baseline = try compare.map { try BenchmarkReport(path: $0) }
        let report = try Compute.$current.withValue(compute) { try measure(cases, comparedWith: baseline) }
        let changes = baseline.map { "\n" + report.slower(than: $0) }
        guard json else { return print(changes ?? "") }
        print(try CanonicalJSON.text(report, .readable))
        if let changes { FileHandle.standardError.write(Data((changes + "\n").utf8)) }
    }

    private func measure(_ cases: [BenchmarkCase], comparedWith baseline: BenchmarkReport?) throws
        -> BenchmarkReport
    {
        let peak = MachinePeak.measured()
        var report = BenchmarkReport(
            threads: threads, precision: precision.rawValue, tier: "\(KernelTier.standard)", peak: peak,
            cases: [])
        try baseline.map(report.requireSameSetting)
        let table = BenchmarkTable(peak: peak)
        let seconds = quick ? min(seconds, 0.3) : seconds
        if !json { print("\(report.setting); medians of runs during \(seconds) s\n" + table.header) }
        for item in cases {
            let measurement = try Measurement.of(item, seconds: seconds, minimumRuns: quick ? 1 : 3)
            if !json { print(table.row(measurement)) }
            report.cases.append(measurement)
            // A case's memory is of no use to the next one.
            MemoryPool.shared.trim()
        }
        return report
    }
}

extension Precision: ExpressibleByArgument {}

/// Something that can be timed: a kernel at a shape, a network at a size, a decoder on a file.
///
/// To add one, append it to `BenchmarkRegistry.all`.
struct BenchmarkCase: Sendable {
    /// What `--filter` matches and the table's first column shows, e.g. `conv 3×3` or `network clip_vit_b32`.
    let name: String
    /// Shapes or sizes.
    let shape: String
    /// Operations of one run (a multiply-add counts two); 0 where memory or a library is what limits.
    let operations: Double
    /// Bytes read and written by one run, where memory is what limits; 0 otherwise.
    let bytes: Double
    /// Whether `--quick` leaves it out.
    let isSlow: Bool
    /// Makes the inputs and returns a closure for one run. It is called once, untimed, on the benchmark's threads.
    let prepare: @Sendable () throws -> @Sendable () throws -> Void

    init(
        name: String, shape: String, operations: Double = 0, bytes: Double = 0, isSlow: Bool = false,
        prepare: @escaping @Sendable () throws -> @Sendable () throws -> Void
    ) {
        self.name = name
        self.shape = shape
        self.operations = operations
        self.bytes = bytes
        self.isSlow = isSlow
        self.prepare = prepare
    }
}

/// Every benchmark, in the order of the table.
enum BenchmarkRegistry {
    static let all = kernels + networks + [decoding]

    /// The large shapes of the kernel table; the small ones are there for the tests.
    private static let kernels = KernelTable.measured.map { item in
        BenchmarkCase(
            name: item.name, shape: item.shape, operations: item.operations, bytes: item.bytes,
            isSlow: item.operations > 2e10
        ) {
            let work = item.prepare()
            return { _ = work.run(0..<work.batch) }
        }
    }

    static let networks = ComparedWork.all.map { work in
        BenchmarkCase(
            name: work.title, shape: work.shape, operations: work.operations, isSlow: work.isSlow
        ) {
            let forward = try work.prepare()
            return { _ = try forward() }
        }
    }

    /// Decodes as a metric does: it opens a file and converts every frame to RGB.
    private static let decoding = BenchmarkCase(name: "decode mp4", shape: "16×256×256 H.264") {
        let clip = try TemporaryClip(frames: 16, side: 256)
        return {
            let reader = try VideoReader(path: clip.path)
            while try reader.nextFrame() != nil {}
            precondition(reader.frameCount == 16, "every frame is decoded")
        }
    }
}

/// A temporary video of a moving pattern with fine texture. The file is deleted when the object is released.
private final class TemporaryClip: Sendable {
    let path: String

    init(frames: Int, side: Int) throws {
        path =
            FileManager.default.temporaryDirectory
            .appendingPathComponent("i2vbench-benchmark-\(UUID().uuidString).mp4").path
        let images = (0..<frames).map { frame in
            let pixels = (0..<side * side).flatMap { index -> [UInt8] in
                let (x, y) = (index % side, index / side)
                let texture = (x &* 7 ^ y &* 13) & 31
                let wave = [x + 4 * frame, y + 2 * frame, x + y + 6 * frame]
                return wave.map { UInt8(($0 / 2 + texture) & 255) }
            }
            return RGBImage(width: side, height: side, pixels: pixels)
        }
        try VideoWriter.write(images, to: path, frameRate: FrameRate(8))
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }
}
