import Foundation
import Generators
import Tensor
import TestSupport
import Testing

@Suite struct DDIMScheduleTests {
    let goldens: GoldenFile
    let schedule: DDIMSchedule

    init() throws {
        goldens = try GoldenFile(fixture: "ddim.safetensors")
        schedule = try DDIMSchedule()
    }

    @Test func alphasAreTorchsBitForBit() {
        #expect(schedule.alphasCumprod == goldens.tensor("alphas_cumprod").values)
        #expect(schedule.finalAlpha == 1)
    }

    /// Seven steps of diffusers 0.35.2 with the prediction `sin(x + t / 200) / 2 + 0.4 x`.
    @Test(
        arguments: [
            (
                #""prediction_type": "v_prediction""#, [853, 711, 569, 427, 285, 143, 1],
                [0.34130546, -0.42321986, -0.1242654]
            ),
            (
                #""timestep_spacing": "linspace""#, [999, 832, 666, 500, 333, 166, 0],
                [5.8313146, -0.59723526, 4.7813725]
            ),
            (
                #""prediction_type": "v_prediction", "timestep_spacing": "trailing", "rescale_betas_zero_snr": true"#,
                [999, 856, 713, 570, 428, 285, 142], [0.31053692, -0.4195458, -0.13121283]
            ),
            (
                #""prediction_type": "sample", "timestep_spacing": "trailing""#,
                [999, 856, 713, 570, 428, 285, 142], [0.90539187, 0.25575221, 0.63992316]
            ),
        ] as [(String, [Int], [Float])])
    func otherSchedulesEqualDiffusers(keys: String, timesteps: [Int], expected: [Float]) throws {
        let schedule = try DDIMSchedule(
            JSONDecoder().decode(DDIMSchedulerConfig.self, from: Data("{\(keys)}".utf8)))
        #expect(try schedule.timesteps(7) == timesteps)
        var sample = Tensor([3], [1.25, -0.5, 0.3])
        for timestep in timesteps {
            let phase = Float(timestep) / 200
            let prediction = sample.mapped { (x: Float) -> Float in sin(x + phase) / 2 + 0.4 * x }
            sample = schedule.step(sample, prediction: prediction, timestep: timestep, steps: 7)
        }
        for (found, value) in zip(sample.values, expected) { #expect(abs(found - value) < 1e-4) }
    }

    @Test(arguments: [4, 10, 25, 30, 50])
    func timesteps(steps: Int) throws {
        #expect(try schedule.timesteps(steps) == goldens.integers("timesteps\(steps)"))
    }

    @Test func factorsOfFiftySteps() throws {
        let steps = try schedule.timesteps(50).map {
            DDIMStep(schedule, timestep: $0, steps: 50, eta: 0)
        }
        #expect(steps.map(\.alpha) == goldens.tensor("alpha_t50").values)
        #expect(steps.map(\.nextAlpha) == goldens.tensor("alpha_prev50").values)
        let (one, zero) = (Tensor([1], [1]), Tensor([1], [0]))
        let pairs = try schedule.timesteps(50).map { timestep in
            (
                schedule.step(one, prediction: zero, timestep: timestep, steps: 50).values[0],
                schedule.step(zero, prediction: one, timestep: timestep, steps: 50).values[0]
            )
        }
        for (name, values, tolerance) in [
            ("coef_x50", pairs.map(\.0), Float(2e-6)), ("coef_eps50", pairs.map(\.1), 6e-6),
        ] {
            let closeness = Closeness(
                name, Tensor([50], values), goldens.tensor(name), tolerance: tolerance)
            #expect(closeness.holds, "\(closeness)")
        }
    }

    @Test(arguments: [("eta0", 0.0), ("eta06", 0.6)])
    func trajectories(name: String, eta: Double) throws {
        let shape = [1, 4, 3, 4, 6]
        var sample = draw("ddim/x", shape)
        let tolerances: [Float] = eta == 0 ? [2e-5, 3e-5, 5e-5, 5e-5] : [2e-5, 3e-5, 6e-5, 6e-5]
        for (index, timestep) in try schedule.timesteps(4).enumerated() {
            sample = schedule.step(
                sample, prediction: draw("ddim/eps\(index)", shape), timestep: timestep, steps: 4,
                eta: eta, noise: draw("ddim/noise\(index)", shape))
            let closeness = Closeness(
                "\(name).x\(index)", sample, goldens.tensor("\(name).x\(index)"),
                tolerance: tolerances[index])
            #expect(closeness.holds, "\(closeness)")
        }
    }

    @Test func refusesRunsAndSchedulesItDoesNotKnow() throws {
        #expect(throws: GeneratorError.self) { try schedule.timesteps(0) }
        #expect(throws: GeneratorError.self) { try schedule.timesteps(1000) }
        #expect(try schedule.timesteps(999).first == 999)
        var config = DDIMSchedulerConfig()
        config.predictionType = "flow"
        #expect(
            throws: GeneratorError.schedulerConfig(
                key: "prediction_type", expected: "epsilon or v_prediction or sample", found: "flow")
        ) { try DDIMSchedule(config) }
    }

    private func config(_ keys: String) throws -> DDIMSchedulerConfig {
        try JSONDecoder().decode(DDIMSchedulerConfig.self, from: Data("{\(keys)}".utf8))
    }

    @Test(arguments: [
        (#""clip_sample": true"#, Float(1)), (#""clip_sample": true, "clip_sample_range": 2"#, 2),
    ])
    func clippingLimitsTheCleanSampleButNotTheNoise(keys: String, range: Float) throws {
        let clipping = try DDIMSchedule(config(keys))
        let move = DDIMStep(clipping, timestep: 501, steps: 50, eta: 0)
        let noise = Tensor([3], [0.5, -1, 2])
        let sample = clipping.diffuse(Tensor([3], [-5, 0.25, 5]), noise: noise, timestep: 501)
        let next = clipping.step(sample, prediction: noise, timestep: 501, steps: 50)
        for (index, clean) in [-range, 0.25, range].enumerated() {
            let expected =
                move.nextAlpha.squareRoot() * clean + (1 - move.nextAlpha).squareRoot() * noise.values[index]
            #expect(abs(next.values[index] - expected) < 1e-5)
        }
    }

    /// diffusers writes this key into every file.
    @Test func aClipRangeWithoutEffectChangesNoKey() throws {
        #expect(try config(#""clip_sample": false, "clip_sample_range": 3"#) == DDIMSchedulerConfig())
        #expect(
            try config(#""clip_sample": true, "clip_sample_range": 1.0"#) == config(#""clip_sample": true"#))
    }

    @Test func readsThePublishedKeys() throws {
        let json = #"{"beta_schedule": "scaled_linear", "set_alpha_to_one": false, "clip_sample": false}"#
        let config = try JSONDecoder().decode(DDIMSchedulerConfig.self, from: Data(json.utf8))
        let stableDiffusion = try DDIMSchedule(config)
        #expect(stableDiffusion.finalAlpha == stableDiffusion.alphasCumprod[0])
        #expect(abs(stableDiffusion.alphasCumprod[850] - 0.0233) < 5e-5)
        #expect(abs(schedule.alphasCumprod[850] - 0.008424) < 5e-7)
    }
}
