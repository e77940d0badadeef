import Networks
import Tensor

/// Denoising diffusion implicit models (DDIM): sampling in few steps.
///
/// `x̂₀ = (x - √(1-ᾱ)·e) / √ᾱ`, `σ = η √((1-ᾱ')/(1-ᾱ) · (1-ᾱ/ᾱ'))`,
/// `x' = √ᾱ'·x̂₀ + √(1-ᾱ'-σ²)·e + σ·noise`; ᾱ' belongs to the next lower timestep.
/// For a model that predicts the velocity v, `x̂₀ = √ᾱ·x - √(1-ᾱ)·v` and `e = √ᾱ·v + √(1-ᾱ)·x`.
/// With `clip_sample`, a step limits x̂₀ to `clip_sample_range`, and leaves e as it is.
/// Arithmetic is Float32 in the reference's order; ᾱ is accumulated in Double, as PyTorch's `cumprod` does.
/// Source: arXiv 2010.02502 equations 12 and 16; arXiv 2305.08891 for zero terminal SNR; DDIMScheduler (diffusers 0.21).
package struct DDIMSchedule: Sendable {
    /// ᾱ of every training timestep.
    package let alphasCumprod: [Float]
    /// ᾱ after the last step.
    package let finalAlpha: Float
    private let stepsOffset: Int
    private let spacing: String
    private let prediction: Prediction
    /// The largest magnitude of x̂₀; nil without clipping.
    private let clipRange: Float?

    /// What a model returns, by the values of `prediction_type`.
    enum Prediction: String, CaseIterable {
        case noise = "epsilon"
        case velocity = "v_prediction"
        case clean = "sample"
    }

    /// - Throws: `GeneratorError.schedulerConfig` for an unsupported schedule.
    package init(_ config: DDIMSchedulerConfig = DDIMSchedulerConfig()) throws {
        try config.validate()
        let betas = Self.betas(config)
        alphasCumprod = Self.alphaProducts(
            config.rescaleBetasZeroSNR ? Self.withZeroTerminalSNR(betas) : betas)
        spacing = config.timestepSpacing
        prediction = config.prediction
        clipRange = config.clipSample ? Float(config.clipRange ?? 1) : nil
        finalAlpha = config.setAlphaToOne ? 1 : alphasCumprod[0]
        stepsOffset = config.stepsOffset
    }

    /// Number of training timesteps.
    package var trainingSteps: Int { alphasCumprod.count }

    /// Timesteps for sampling in `steps` steps, highest first. `leading` spacing gives multiples of `⌊T / steps⌋`
    /// plus the offset; `trailing` and `linspace` begin at the last training timestep.
    /// - Throws: `GeneratorError.setting` if the schedule does not allow this number of steps.
    package func timesteps(_ steps: Int) throws -> [Int] {
        let stride = trainingSteps / max(steps, 1)
        try require(
            steps >= 1 && stride >= 1 && (steps - 1) * stride + stepsOffset < trainingSteps, "steps",
            "1 to \(trainingSteps - stepsOffset)", "\(steps)", "The released model uses 50.")
        func rounded(_ value: Double) -> Int { Int(value.rounded(.toNearestOrEven)) }
        let total = Double(trainingSteps)
        switch spacing {
        case "trailing":
            // NumPy's `arange` takes its step from the first two values.
            let step = (total - total / Double(steps)) - total
            return (0..<steps).map { rounded(total + Double($0) * step) - 1 }
        case "linspace":
            return (0..<steps).reversed().map {
                rounded(Double($0) * ((total - 1) / Double(max(steps - 1, 1))))
            }
        default: return (0..<steps).reversed().map { $0 * stride + stepsOffset }
        }
    }

    /// Adds noise to a clean sample of the same shape: `√ᾱ_t · z₀ + √(1-ᾱ_t) · noise`.
    package func diffuse(_ clean: Tensor, noise: Tensor, timestep: Int) -> Tensor {
        Self.diffuse(clean, noise: noise, alpha: alphasCumprod[timestep])
    }

    /// The same for a given ᾱ.
    static func diffuse(_ clean: Tensor, noise: Tensor, alpha: Float) -> Tensor {
        let (signal, deviation) = (alpha.squareRoot(), (1 - alpha).squareRoot())
        return clean.combined(noise) { signal * $0 + deviation * $1 }
    }

    /// One denoising step when sampling in `steps` steps. `noise` is required, and only used, if `eta` is above 0.
    package func step(
        _ sample: Tensor, prediction: Tensor, timestep: Int, steps: Int, eta: Double = 0,
        noise: Tensor? = nil
    ) -> Tensor {
        let move = DDIMStep(self, timestep: timestep, steps: steps, eta: Float(eta))
        let result = sample.combined(prediction) { x, output in
            let parts = split(x, output, signal: move.signal, deviation: move.deviation)
            return move.nextSignal * clipped(parts.clean) + move.direction * parts.noise
        }
        guard let noise, eta > 0 else { return result }
        return result.combined(noise) { $0 + move.sigma * $1 }
    }

    /// What is not finite stays so, and fails the video.
    private func clipped(_ clean: Float) -> Float {
        guard let clipRange, clean.isFinite else { return clean }
        return min(max(clean, -clipRange), clipRange)
    }

    /// The inverse of `step` without noise: from the next lower timestep to `timestep`.
    package func reverseStep(_ sample: Tensor, prediction: Tensor, timestep: Int, steps: Int) -> Tensor {
        let move = DDIMStep(self, timestep: timestep, steps: steps, eta: 0)
        let lowerDeviation = (1 - move.nextAlpha).squareRoot()
        return sample.combined(prediction) { x, output in
            let parts = split(x, output, signal: move.nextSignal, deviation: lowerDeviation)
            return move.signal * parts.clean + move.deviation * parts.noise
        }
    }

    /// What a noisy value consists of, according to the model.
    struct Parts {
        var clean: Float
        var noise: Float
    }

    /// - Parameter output: the model's prediction for `x`, at the timestep with √ᾱ = `signal` and √(1-ᾱ) = `deviation`.
    func split(_ x: Float, _ output: Float, signal: Float, deviation: Float) -> Parts {
        switch prediction {
        case .noise: Parts(clean: (x - deviation * output) / signal, noise: output)
        case .velocity: Parts(clean: signal * x - deviation * output, noise: signal * output + deviation * x)
        // Inversion starts from a sample without noise.
        case .clean: Parts(clean: output, noise: deviation > 0 ? (x - signal * output) / deviation : 0)
        }
    }

    private static func alphaProducts(_ betas: [Float]) -> [Float] {
        var product = 1.0
        return betas.map { beta in
            product *= Double(1 - beta)
            return Float(product)
        }
    }

    /// Shifts and scales √ᾱ so that it ends at 0 and keeps its first value.
    private static func withZeroTerminalSNR(_ betas: [Float]) -> [Float] {
        let roots = alphaProducts(betas).map { $0.squareRoot() }
        let last = roots[roots.count - 1]
        let products = roots.map { ($0 - last) * (roots[0] / (roots[0] - last)) }.map { $0 * $0 }
        return products.indices.map { 1 - products[$0] / ($0 == 0 ? 1 : products[$0 - 1]) }
    }

    private static func betas(_ config: DDIMSchedulerConfig) -> [Float] {
        let isScaled = config.betaSchedule == "scaled_linear"
        let (start, end) =
            isScaled
            ? (Float(config.betaStart.squareRoot()), Float(config.betaEnd.squareRoot()))
            : (Float(config.betaStart), Float(config.betaEnd))
        let count = config.trainingSteps
        let increment = (end - start) / Float(count - 1)
        // As in PyTorch's `linspace`, the first half is counted from the start and the second from the end, which affects
        // rounding.
        return (0..<count).map { index in
            let value =
                index < count / 2
                ? start.addingProduct(increment, Float(index))
                : end.addingProduct(-increment, Float(count - 1 - index))
            return isScaled ? value * value : value
        }
    }
}

/// The coefficients of one DDIM step; see `DDIMSchedule` for the formulas.
package struct DDIMStep: Sendable {
    /// ᾱ of this timestep and of the next lower one.
    package let alpha: Float
    package let nextAlpha: Float
    /// √ᾱ, √(1-ᾱ) and √ᾱ'.
    let signal: Float
    let deviation: Float
    let nextSignal: Float
    /// √(1-ᾱ'-σ²), the factor of the predicted noise.
    let direction: Float
    /// σ, the factor of fresh noise.
    let sigma: Float

    package init(_ schedule: DDIMSchedule, timestep: Int, steps: Int, eta: Float) {
        let next = timestep - schedule.trainingSteps / steps
        alpha = schedule.alphasCumprod[timestep]
        nextAlpha = next >= 0 ? schedule.alphasCumprod[next] : schedule.finalAlpha
        signal = alpha.squareRoot()
        deviation = (1 - alpha).squareRoot()
        nextSignal = nextAlpha.squareRoot()
        let variance = (1 - nextAlpha) / (1 - alpha) * (1 - alpha / nextAlpha)
        sigma = eta * variance.squareRoot()
        direction = (1 - nextAlpha - sigma * sigma).squareRoot()
    }
}

/// Pseudo linear multistep sampling (PLMS): DDIM's transfer with predictions extrapolated from earlier steps.
///
/// `x' = √(ᾱ'/ᾱ)·x - (ᾱ' - ᾱ)·e' / (ᾱ·√(1-ᾱ') + √(ᾱ(1-ᾱ)ᾱ'))`; e' mixes the newest predictions: after one step
/// `(e₀ + e₁)/2` on the first sample once more, then `(3e₀ - e₁)/2`, `(23e₀ - 16e₁ + 5e₂)/12` and
/// `(55e₀ - 59e₁ + 37e₂ - 9e₃)/24`, e₀ being the newest.
/// Source: arXiv 2202.09778 equation 12; PNDMScheduler (diffusers 0.21), `skip_prk_steps`, `leading` spacing.
struct PseudoLinearMultistep {
    private let schedule: DDIMSchedule
    private let stride: Int
    /// The second one comes twice: its sample is made again from a better prediction.
    let timesteps: [Int]
    private var predictions: [Tensor] = []
    private var firstSample: Tensor?

    init(_ schedule: DDIMSchedule, steps: Int) throws {
        let plain = try schedule.timesteps(steps)
        self.schedule = schedule
        stride = schedule.trainingSteps / steps
        timesteps = plain.count > 1 ? [plain[0], plain[1]] + plain[1...] : plain
    }

    /// The sample after the next timestep.
    /// - Parameter index: position in `timesteps`; every one is taken once, in order.
    mutating func step(_ sample: Tensor, prediction: Tensor, index: Int) -> Tensor {
        if index == 1 {
            guard let first = firstSample, let before = predictions.last else {
                preconditionFailure("the second step follows the first")
            }
            firstSample = nil
            return transfer(
                first, prediction.combined(before) { ($0 + $1) / 2 }, from: timesteps[0], to: timesteps[1])
        }
        predictions = predictions.suffix(3) + [prediction]
        if index == 0 { firstSample = sample }
        return transfer(sample, extrapolated, from: timesteps[index], to: timesteps[index] - stride)
    }

    private var extrapolated: Tensor {
        let e = Array(predictions.reversed())
        switch e.count {
        case 1: return e[0]
        case 2: return e[0].combined(e[1]) { (3 * $0 - $1) / 2 }
        case 3:
            return e[0].combined(e[1]) { 23 * $0 - 16 * $1 }.combined(e[2]) { ($0 + 5 * $1) / 12 }
        default:
            return e[0].combined(e[1]) { 55 * $0 - 59 * $1 }.combined(e[2]) { $0 + 37 * $1 }
                .combined(e[3]) { Float(1.0 / 24.0) * ($0 - 9 * $1) }
        }
    }

    private func transfer(_ sample: Tensor, _ prediction: Tensor, from: Int, to next: Int) -> Tensor {
        let alpha = schedule.alphasCumprod[from]
        let nextAlpha = next >= 0 ? schedule.alphasCumprod[next] : schedule.finalAlpha
        let keep = (nextAlpha / alpha).squareRoot()
        let divisor = alpha * (1 - nextAlpha).squareRoot() + (alpha * (1 - alpha) * nextAlpha).squareRoot()
        return sample.combined(prediction) { keep * $0 - (nextAlpha - alpha) * $1 / divisor }
    }
}

/// The sampler that a `scheduler_config.json` names, on its way through one image.
package struct ImageSampler {
    /// The denoiser is asked once for each, in this order.
    package let timesteps: [Int]
    private let schedule: DDIMSchedule
    private let steps: Int
    private var multistep: PseudoLinearMultistep?

    package init(_ schedule: DDIMSchedule, _ config: DDIMSchedulerConfig, steps: Int) throws {
        (self.schedule, self.steps) = (schedule, steps)
        multistep = config.isMultistep ? try PseudoLinearMultistep(schedule, steps: steps) : nil
        timesteps = try multistep?.timesteps ?? schedule.timesteps(steps)
    }

    /// The sample after timestep `index`; every one is taken once, in order.
    package mutating func step(_ sample: Tensor, prediction: Tensor, index: Int) -> Tensor {
        multistep?.step(sample, prediction: prediction, index: index)
            ?? schedule.step(sample, prediction: prediction, timestep: timesteps[index], steps: steps)
    }
}

/// Noise schedule and method of the sampler, in the keys of `scheduler/scheduler_config.json`.
///
/// Defaults are those of ConsistI2V, which differ from Stable Diffusion's. The class of the scheduler does not choose the sampler of videos.
package struct DDIMSchedulerConfig: Codable, Sendable, Hashable, KeyedConfig {
    /// Its folder in a diffusers model.
    package static let folder = "scheduler"

    @ConfigKey("num_train_timesteps") package var trainingSteps = 1000
    @ConfigKey("beta_start") package var betaStart = 0.00085
    @ConfigKey("beta_end") package var betaEnd = 0.012
    /// `linear`, or `scaled_linear` (linear in √β).
    @ConfigKey("beta_schedule") package var betaSchedule = "linear"
    /// Whether the last step ends at ᾱ = 1 instead of ᾱ₀.
    @ConfigKey("set_alpha_to_one") package var setAlphaToOne = true
    @ConfigKey("steps_offset") package var stepsOffset = 1
    @ConfigKey("clip_sample") package var clipSample = false
    /// It is nil unless it has an effect and differs from 1, because the configuration is a part of a video's key.
    @ConfigKey("clip_sample_range", reading: unusualClipRange) package var clipRange: Double? = nil
    @ConfigKey("thresholding") package var thresholding = false
    @ConfigKey("timestep_spacing") package var timestepSpacing = "leading"
    @ConfigKey("prediction_type") package var predictionType = "epsilon"
    @ConfigKey("rescale_betas_zero_snr") package var rescaleBetasZeroSNR = false
    /// Class of the scheduler, if it is not DDIM.
    @ConfigKey("_class_name", reading: otherThanDDIM) package var samplerClass: String? = nil
    /// For PNDM: whether to skip the Runge-Kutta steps at the start.
    @ConfigKey("skip_prk_steps") package var skipsRungeKutta: Bool? = nil

    package init() {}

    package static var stableDiffusion: DDIMSchedulerConfig {
        var config = DDIMSchedulerConfig()
        (config.betaSchedule, config.setAlphaToOne) = ("scaled_linear", false)
        (config.samplerClass, config.skipsRungeKutta) = (pndm, true)
        return config
    }

    /// Whether images are sampled with PNDM's multistep method.
    var isMultistep: Bool { samplerClass == Self.pndm }

    /// `validate` rejects unknown types.
    var prediction: DDIMSchedule.Prediction { .init(rawValue: predictionType) ?? .noise }

    private static let ddim = "DDIMScheduler"
    private static let pndm = "PNDMScheduler"

    private static func otherThanDDIM(_ file: ConfigReader, _ key: ConfigName) throws -> String?? {
        let name = try file.decodeIfPresent(String.self, forKey: key)
        return name == ddim ? nil : name
    }

    private static func unusualClipRange(_ file: ConfigReader, _ key: ConfigName) throws -> Double?? {
        let range = try file.decodeIfPresent(Double.self, forKey: key)
        let isSwitchedOff = try file.decodeIfPresent(Bool.self, forKey: "clip_sample") == false
        return isSwitchedOff || range == 1 ? nil : range
    }

    func validate() throws {
        func failure(_ key: String, _ expected: String, _ found: Any) -> GeneratorError {
            .schedulerConfig(key: key, expected: expected, found: "\(found)")
        }
        func require<Value>(_ key: ConfigKey<Value>, _ expected: String, _ fits: (Value) -> Bool) throws {
            guard fits(key.wrappedValue) else { throw failure(key.name, expected, key.wrappedValue) }
        }
        try require($trainingSteps, "2 or more") { 2...1_000_000 ~= $0 }
        for beta in [$betaStart, $betaEnd] { try require(beta, "between 0 and 1") { $0 > 0 && $0 < 1 } }
        try require($betaSchedule, "linear or scaled_linear") { ["linear", "scaled_linear"].contains($0) }
        try require($stepsOffset, "0 or more") { $0 >= 0 }
        try require($thresholding, "false") { !$0 }
        if let clipRange, !(clipRange > 0) { throw failure($clipRange.name, "more than 0", clipRange) }
        let spacings = isMultistep ? ["leading"] : ["leading", "trailing", "linspace"]
        try require($timestepSpacing, spacings.joined(separator: " or "), spacings.contains)
        let predictions = (isMultistep ? [.noise] : DDIMSchedule.Prediction.allCases).map(\.rawValue)
        try require($predictionType, predictions.joined(separator: " or "), predictions.contains)
        // Without signal, the noise says nothing about the clean sample.
        try require($rescaleBetasZeroSNR, "false, unless prediction_type is v_prediction") {
            !$0 || prediction == .velocity
        }
        guard samplerClass == nil || isMultistep else {
            throw failure("_class_name", "\(Self.ddim) or \(Self.pndm)", samplerClass!)
        }
        guard !isMultistep || skipsRungeKutta == true else {
            throw failure("skip_prk_steps", "true with \(Self.pndm)", skipsRungeKutta ?? false)
        }
    }
}
