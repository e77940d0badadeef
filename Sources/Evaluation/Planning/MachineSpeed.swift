import Accelerator
import Foundation
import Media
import Synchronization
import Tensor

/// Measures the current speed of this machine with small trial computations, for time estimates.
package final class MachineSpeed {
    /// The operations per second of each trial round so far, and the total time of the rounds.
    private var trials: [Compute: (rates: [Double], seconds: Double)] = [:]

    package init() {}

    /// The trials cannot tell how long some work takes on the device.
    package struct Unknown: Error { package init() {} }

    /// Work below this number of operations takes little longer than a trial would, so it is estimated with `typicalRate`.
    private static let fewestOperations = 2e10
    private static let typicalRate = 5e10

    /// Returns the seconds that networks take for this many operations. The CPU is tried for a fiftieth of that time, and half
    /// a second at most.
    ///
    /// - Parameter launches: the number of kernels that a device starts for them. Small batches wait for these launches.
    /// - Throws: `Unknown`, or `AcceleratorError` of a device that does not answer.
    package func seconds(for operations: Double, launches: Double = 0, _ compute: Compute) throws -> Double {
        guard operations > 0 else { return 0 }
        guard compute.device == .cpu else {
            guard let speed = try DeviceSpeed.of(compute) else { throw Unknown() }
            return max(operations / speed.operationsPerSecond, launches * speed.secondsPerLaunch)
        }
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

/// The speed of a device such as a GPU, in one arithmetic.
private struct DeviceSpeed {
    var operationsPerSecond: Double
    var secondsPerLaunch: Double

    private struct Key: Hashable {
        var device: Device
        var precision: Precision
        var usesTF32: Bool
    }

    /// A trial has to build sessions, so all test sets of a command share it. Threads and CPU kernels do not affect it.
    private static let known = Mutex<[Key: DeviceSpeed?]>([:])
    /// The fraction of the rate of large matrix products that networks reach. A U-Net with our own kernels does best.
    private static var utilization: Double {
        let hasOwnKernels = (Compute.current.device.runner as? Accelerator)?.hasOwnKernels == true
        return hasOwnKernels && Compute.current.precision == .float16 ? 0.6 : 0.33
    }

    /// Returns nil if the time of a trial does not follow from its work, as on a busy GPU, or if the trial does not fit.
    static func of(_ compute: Compute) throws -> DeviceSpeed? {
        let key = Key(device: compute.device, precision: compute.precision, usesTF32: compute.usesTF32)
        return try known.withLock { known in
            if let speed = known[key] { return speed }
            let speed: DeviceSpeed?
            do {
                speed = try Compute.$current.withValue(compute, operation: measure)
            } catch  where error.isOutOfDeviceMemory {
                // The work itself may still fit, in smaller batches.
                speed = nil
            }
            known[key] = .some(speed)
            return speed
        }
    }

    private static func measure() throws -> DeviceSpeed? {
        let tinyLayers = 128
        let secondsPerLaunch = try time(rows: 8, width: 8, layers: tinyLayers) / Double(tinyLayers)
        let width = 2048
        let layers = 8
        let rowCounts = [256, 4096, 32_768]
        for rows in rowCounts {
            let seconds = try time(rows: rows, width: width, layers: layers)
            guard seconds > 0.02 || rows == rowCounts.last else { continue }
            let isBoundByProducts = seconds > 10 * Double(layers) * secondsPerLaunch
            guard isBoundByProducts else { break }
            let operations = 2 * Double(layers * rows * width * width)
            return DeviceSpeed(
                operationsPerSecond: utilization * operations / seconds, secondsPerLaunch: secondsPerLaunch)
        }
        return nil
    }

    /// Returns the shortest time of a chain of linear layers. Its input is narrow and its output is one row, because copying
    /// whole matrices would take a GPU longer than multiplying them.
    private static func time(rows: Int, width: Int, layers: Int) throws -> Double {
        func layer(inputs: Int) -> Linear {
            // With this scale, the layers neither overflow nor produce denormals.
            Linear(
                weight: .noise([width, inputs], key: 1, scale: (3 / Float(inputs)).squareRoot()), bias: nil)
        }
        let input = Tensor.noise([rows, 8], key: 2, scale: 1)
        let widening = layer(inputs: input.width)
        let square = layer(inputs: width)
        let graph = DeviceGraph(capacity: 1, followsPrecision: true)
        func run() throws {
            _ = try graph(input) { input in
                let output = (0..<layers).reduce(widening(input)) { x, _ in square(x) }
                return output[0..<1]
            }
        }
        // The first run prepares the graph.
        try run()
        let times = try (0..<3).map { _ in try ContinuousClock().measure(run) / .seconds(1) }
        return times.reduce(.infinity, min)
    }
}
