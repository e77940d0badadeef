import Foundation
import Tensor

/// How a video is denoised.
package enum SamplingMethod: String, Sendable, Codable, CaseIterable {
    case ddim
    case dpmSolver = "dpm++2m"
}

/// DPM-Solver++(2M) on quadratic timesteps, for one video.
///
/// With a = √ᾱ, s = √(1-ᾱ), λ = ln(a/s) and h = λ' - λ, a step is `x' = (s'/s)·x + a'·(1 - exp(-h))·D`. D extrapolates the
/// estimates d of the clean sample: `D = d + (d - d_before)·h/(2·h_before)`. The first step uses d itself, and the last returns it.
/// Source: arXiv 2211.01095, algorithm 2; DPMSolverMultistepScheduler (diffusers) with a final sigma of zero.
/// Differs: evenly spaced timesteps were less accurate than DDIM, because their last steps are too large.
package struct DPMSolver: Sendable {
    package static let defaultSteps = 20

    /// Highest first.
    package let timesteps: [Int]
    private let schedule: DDIMSchedule
    private var previousClean: Tensor?

    /// The signal and the noise at one timestep.
    private struct Level {
        var signal: Double
        var deviation: Double

        var logRatio: Double { log(signal / deviation) }
    }

    /// - Throws: `GeneratorError.setting` if a timestep would occur twice.
    package init(_ schedule: DDIMSchedule, steps: Int) throws {
        // Every number of steps starts where 50 steps of DDIM do, so that all approach the same video.
        let first = try schedule.timesteps(min(50, schedule.trainingSteps / 2))[0]
        func areDistinct(_ count: Int) -> Bool { Set(Self.timesteps(count, from: first)).count == count }
        let most = (1...).first { !areDistinct($0 + 1) } ?? 1
        try require(
            steps, in: 1...most, "steps with --sampler \(SamplingMethod.dpmSolver.rawValue)",
            "The default is \(Self.defaultSteps).")
        self.schedule = schedule
        timesteps = Self.timesteps(steps, from: first)
    }

    private static func timesteps(_ count: Int, from first: Int) -> [Int] {
        let square = count * count
        return (1...count).reversed().map { min(first, 1 + ((first - 1) * $0 * $0 + square / 2) / square) }
    }

    /// The sample after one timestep.
    ///
    /// - Parameter index: position in `timesteps`. Each is taken once, in order.
    package mutating func step(_ sample: Tensor, prediction: Tensor, index: Int) -> Tensor {
        let current = level(index)
        let clean = sample.combined(prediction) { [schedule] x, output in
            schedule.split(x, output, signal: Float(current.signal), deviation: Float(current.deviation))
                .clean
        }
        guard index + 1 < timesteps.count else { return clean }
        let next = level(index + 1)
        let stride = next.logRatio - current.logRatio
        var estimate = clean
        if let previousClean {
            let slope = Float(stride / (2 * (current.logRatio - level(index - 1).logRatio)))
            estimate = clean.combined(previousClean) { $0 + slope * ($0 - $1) }
        }
        previousClean = clean
        let kept = Float(next.deviation / current.deviation)
        let added = Float(-next.signal * expm1(-stride))
        return sample.combined(estimate) { kept * $0 + added * $1 }
    }

    private func level(_ index: Int) -> Level {
        let alpha = Double(schedule.alphasCumprod[timesteps[index]])
        return Level(signal: alpha.squareRoot(), deviation: (1 - alpha).squareRoot())
    }
}
