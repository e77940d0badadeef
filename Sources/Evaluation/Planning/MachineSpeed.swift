import Foundation
import Media
import Synchronization
import Tensor

/// Measures the current speed of this machine with small trial computations, for time estimates.
package final class MachineSpeed {
    /// The operations per second of each trial round so far, and the total time of the rounds.
    private var trials: [Compute: (rates: [Double], seconds: Double)] = [:]

    package init() {}
    /// The measured rates of devices. A trial has to build sessions, so all test sets of a command share it. Threads and CPU
    /// kernels do not affect it.
    private static let deviceRates = Mutex<[Device: [Precision: Double]]>([:])

    /// Work below this number of operations takes little longer than a trial would, so it is estimated with `typicalRate`.
    private static let fewestOperations = 2e10
    private static let typicalRate = 5e10

    /// Returns the seconds that networks take for this many operations. The CPU is tried for a fiftieth of that time, and half
    /// a second at most.
    ///
    /// - Throws: `AcceleratorError` of a device that does not answer.
    package func seconds(for operations: Double, _ compute: Compute) throws -> Double {
        guard operations > 0 else { return 0 }
        guard compute.device == .cpu else { return try operations / Self.deviceRate(compute) }
        guard operations >= Self.fewestOperations else { return operations / Self.typicalRate }
        var trial = trials[compute] ?? ([], 0)
        var seconds: Double { operations / trial.rates.sorted()[trial.rates.count / 2] }
        Compute.$current.withValue(compute) {
            while trial.rates.count < 3 || trial.seconds < min(0.5, seconds / 50) {
                let round = ContinuousClock().measure { _ = layer(input, activation: .gelu) } / .seconds(1)
                trial.rates.append(2 * Double(input.count * Self.outputs) / max(round, 1e-6))
                trial.seconds += round
            }
        }
        trials[compute] = trial
        return seconds
    }

    /// A layer of ViT-B for two images. Its weights do not fit into a core's cache, so other load slows it as much as networks.
    private lazy var layer = Linear(weight: Tensor([Self.outputs, 768], filledWith: 0.001), bias: nil)
    private lazy var input = Tensor([394, 768], filledWith: 0.5)
    private static let outputs = 3072

    private static func deviceRate(_ compute: Compute) throws -> Double {
        try deviceRates.withLock { rates in
            if let known = rates[compute.device]?[compute.precision] { return known }
            let rate = try Compute.$current.withValue(compute, operation: measureDevice)
            rates[compute.device, default: [:]][compute.precision] = rate
            return rate
        }
    }

    /// Measures a device's operations per second, with matrix products so large that the time of transfers is negligible.
    private static func measureDevice() throws -> Double {
        var width = 512
        while true {
            let layers = 8
            let graph = DeviceGraph(capacity: 1, followsPrecision: true)
            // With this scale, the layers neither overflow nor produce denormals.
            let matrix = Tensor.noise([width, width], key: 1, scale: (3 / Float(width)).squareRoot())
            let linear = Linear(weight: matrix, bias: nil)
            func run() throws { _ = try graph(matrix) { (0..<layers).reduce($0) { x, _ in linear(x) } } }
            try run()
            let seconds = max(try ContinuousClock().measure(run) / .seconds(1), 1e-6)
            // Networks reach about a third of a single product's rate there.
            if seconds > 0.02 || width == 8192 {
                return 0.33 * 2 * Double(layers * width * width * width) / seconds
            }
            width *= 2
        }
    }

    /// Returns the decoding time per pixel for videos of `frames` frames, by decoding the start of a file `lanes` times in
    /// parallel.
    ///
    /// - Throws: `MediaError`.
    package static func secondsPerPixel(decoding path: String, frames: Int, lanes: Int) throws -> Double {
        // The first reader of a process loads the codecs.
        _ = try MediaDecoder().head(of: path)
        let costOfEachLane = try Parallel.map(lanes, lanes: lanes) { _ in
            let start = ContinuousClock.now
            let reader = try VideoReader(path: path)
            // The first frame takes far longer than the others, so it is timed separately.
            _ = try reader.next()
            let afterFirstFrame = ContinuousClock.now
            while reader.frameCount < 16, try reader.next() != nil {}
            let timePerLaterFrame = (ContinuousClock.now - afterFirstFrame) / max(1, reader.frameCount - 1)
            let timePerVideo = afterFirstFrame - start + timePerLaterFrame * (frames - 1)
            let pixels = frames * reader.properties.width * reader.properties.height
            return timePerVideo / .seconds(1) / Double(max(1, pixels))
        }
        // The first division gives the mean, and the second accounts for the lanes working in parallel. A real run takes a
        // fifth longer, because it also batches and compares the frames.
        return 1.2 * costOfEachLane.reduce(0, +) / Double(lanes) / Double(lanes)
    }
}
