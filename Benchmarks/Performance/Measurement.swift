import ArgumentParser
import CKernels
import Dispatch
import Foundation
import Tensor

/// Times of one benchmark.
struct Measurement: Codable {
    let name: String
    let shape: String
    let operations: Double
    let bytes: Double
    /// Milliseconds of every run.
    let samples: [Double]
    /// Blocks of tensor memory that all measured runs together had to ask of the system; 0 in a steady state.
    let allocations: Int

    private enum CodingKeys: String, CodingKey { case name, shape, operations, bytes, samples, allocations }

    var median: Double { samples.median }

    /// GFLOP/s of the median run; nil where operations are not what limits.
    var rate: Double? { operations > 0 ? operations / median / 1e6 : nil }

    /// GB/s of the median run.
    var bandwidth: Double? { bytes > 0 ? bytes / median / 1e6 : nil }

    /// Runs a case once unmeasured, then until `seconds` have passed, at least `minimumRuns` times.
    static func of(_ item: BenchmarkCase, seconds: Double, minimumRuns: Int) throws -> Measurement {
        let work = try item.prepare()
        try work()
        var samples: [Double] = []
        let allocations = MemoryPool.shared.counts.allocations
        let begin = DispatchTime.now().uptimeNanoseconds
        while samples.count < minimumRuns
            || Double(DispatchTime.now().uptimeNanoseconds - begin) < seconds * 1e9
        {
            let start = DispatchTime.now().uptimeNanoseconds
            try work()
            samples.append(Double(DispatchTime.now().uptimeNanoseconds - start) / 1e6)
        }
        return Measurement(
            name: item.name, shape: item.shape, operations: item.operations, bytes: item.bytes,
            samples: samples,
            allocations: MemoryPool.shared.counts.allocations - allocations)
    }
}

extension [Double] {
    /// - Precondition: there is a number.
    fileprivate var median: Double {
        let sorted = sorted()
        let middle = count / 2
        return count % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2
    }
}

/// The peak rate of multiply-adds without memory accesses, against which kernels are measured.
struct MachinePeak: Codable {
    /// GFLOP/s of one thread, and of all threads of the benchmark together.
    let oneThread: Double
    let allThreads: Double

    private enum CodingKeys: String, CodingKey { case oneThread, allThreads }

    static func measured() -> MachinePeak {
        let threads = Compute.current.threads
        return MachinePeak(oneThread: rate(threads: 1), allThreads: rate(threads: threads))
    }

    /// The best of several short runs, since other work on the machine can only slow one down.
    private static func rate(threads: Int) -> Double {
        let tier = Compute.current.tier.rawValue
        let rounds = tier == KernelTier.portable.rawValue ? 400_000 : 2_000_000
        var best = 0.0
        for _ in 0..<8 {
            let start = DispatchTime.now().uptimeNanoseconds
            Compute.$current.withValue(Compute(threads: threads)) {
                Parallel.forEach(threads) { _ in
                    var sink: Float = 0
                    _ = ck_peak(tier, rounds, &sink)
                }
            }
            let elapsed = Double(DispatchTime.now().uptimeNanoseconds - start)
            var sink: Float = 0
            best = max(best, ck_peak(tier, 1, &sink) * Double(rounds * threads) / elapsed)
        }
        return best
    }
}

/// The results that `--json` prints, with times in milliseconds and rates in GFLOP/s.
struct BenchmarkReport: Codable {
    let threads: Int
    let precision: String
    let tier: String
    let peak: MachinePeak
    var cases: [Measurement]

    private enum CodingKeys: String, CodingKey { case threads, precision, tier, peak, cases }

    /// How it was measured.
    var setting: String { "\(threads) threads, \(tier) kernels, \(precision)" }

    /// Runs that take longer by less than this factor may be chance.
    private static let tolerance = 1.05

    func requireSameSetting(as baseline: BenchmarkReport) throws {
        guard setting == baseline.setting else {
            throw ValidationError(
                "--compare: the baseline was measured with \(baseline.setting), this run with \(setting)")
        }
    }

    /// Lists the cases whose median is slower by more than the tolerance, and whose every run is slower than the baseline's
    /// median.
    func slower(than baseline: BenchmarkReport) -> String {
        let earlier = Dictionary(baseline.cases.map { ($0.name + $0.shape, $0) }) { first, _ in first }
        let pairs = cases.compactMap { now in earlier[now.name + now.shape].map { (now: now, before: $0) } }
        let slower = pairs.filter { now, before in
            now.median > Self.tolerance * before.median && now.samples.allSatisfy { $0 > before.median }
        }
        let counts =
            "\(pairs.count) of \(cases.count) cases are in the baseline; \(slower.count) became slower"
        return
            ([counts]
            + slower.map { now, before in
                let factor = String(format: "%.2f ms, before %.2f ms", now.median, before.median)
                return "\(now.name), \(now.shape): \(factor)"
            }).joined(separator: "\n")
    }
}

extension BenchmarkReport {
    /// Reads what `--json` printed.
    init(path: String) throws {
        do {
            self = try JSONDecoder().decode(Self.self, from: Data(contentsOf: URL(fileURLWithPath: path)))
        } catch {
            throw ValidationError(
                "--compare \(path): expected the output of --json, found none that can be read")
        }
    }
}

/// Renders measurements as a Markdown table, row by row, so that a long run shows what it has.
struct BenchmarkTable {
    let peak: MachinePeak

    var header: String {
        """
        FMA peak: \(number(peak.oneThread, 1)) GFLOP/s on one thread, \(number(peak.allThreads, 1)) on all

        | \(column("case", 20)) | \(column("shape", 52)) | \(right("ms", 9)) | \(right("GFLOP/s", 8)) | % of peak | \(right("GB/s", 6)) |
        |\(dashes(22))|\(dashes(54))|\(dashes(10)):|\(dashes(9)):|\(dashes(10)):|\(dashes(7)):|
        """
    }

    func row(_ item: Measurement) -> String {
        let rate = item.rate.map { number($0, 1) } ?? ""
        let share = item.rate.map { number(100 * $0 / peak.allThreads, 1) } ?? ""
        let bandwidth = item.bandwidth.map { number($0, 1) } ?? ""
        return
            "| \(column(item.name, 20)) | \(column(item.shape, 52)) | \(right(number(item.median, 2), 9)) | "
            + "\(right(rate, 8)) | \(right(share, 9)) | \(right(bandwidth, 6)) |"
    }

    private func number(_ value: Double, _ digits: Int) -> String { String(format: "%.\(digits)f", value) }
    private func dashes(_ count: Int) -> String { String(repeating: "-", count: count) }
    private func column(_ text: String, _ width: Int) -> String {
        text + String(repeating: " ", count: max(0, width - text.count))
    }
    private func right(_ text: String, _ width: Int) -> String {
        String(repeating: " ", count: max(0, width - text.count)) + text
    }
}

/// Serves one case on standard input and output, so that another program can time it in turn with others.
///
/// It prints `ready`, and then answers each line of its input:
/// - `run`: the wall-clock seconds and the CPU seconds of one call.
/// - `sum`: the number of output values, and the sum of their magnitudes.
/// - `values`: the bytes of the output, in Base64.
/// - `floor`: the seconds that the case's operations would take at the CPU's peak rate.
struct Worker {
    /// A short call is repeated for this many seconds, and `run` reports the median.
    static let sampleSeconds = 0.25

    let work: ComparedWork

    init(_ id: String) throws {
        guard let work = ComparedWork.all.first(where: { $0.id == id }) else {
            let known = ComparedWork.all.map(\.id).joined(separator: ", ")
            throw ValidationError("--worker \(id): no such case; known: \(known)")
        }
        self.work = work
    }

    func serve() throws {
        let forward = try work.prepare()
        let output = try forward()
        print("ready")
        fflush(nil)
        while let line = readLine() {
            switch line {
            case "run": try Self.time(forward)
            case "sum": print(output.count, Self.magnitude(output))
            case "floor": print(work.operations / MachinePeak.measured().allThreads / 1e9)
            case "values": print(output.withElements { Data(buffer: $0) }.base64EncodedString())
            default: throw ValidationError("--worker: expected run, sum, values or floor, found “\(line)”")
            }
            fflush(nil)
        }
    }

    private static func time(_ forward: ComparedWork.Forward) throws {
        var samples: [Double] = []
        let used = clock()
        while samples.isEmpty || samples.reduce(0, +) < sampleSeconds {
            let start = DispatchTime.now().uptimeNanoseconds
            _ = try forward()
            samples.append(Double(DispatchTime.now().uptimeNanoseconds - start) / 1e9)
        }
        print(samples.median, Double(clock() - used) / Double(CLOCKS_PER_SEC) / Double(samples.count))
    }

    private static func magnitude(_ tensor: Tensor) -> Double {
        var sum = 0.0
        for index in 0..<tensor.count { sum += Double(abs(tensor.pointer[index])) }
        return sum
    }
}
