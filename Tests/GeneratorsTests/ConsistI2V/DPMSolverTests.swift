import Foundation
import Generators
import Tensor
import TestSupport
import Testing

@Suite struct DPMSolverTests {
    private struct Goldens: Decodable {
        struct Case: Decodable {
            var steps: Int
            var betaEnd: Double
            var guidance: Double
            var timesteps: [Int]
            var trajectory: [[Float]]
        }

        var start: [Float]
        var cases: [Case]
    }

    /// The noise of a normal distribution, with a small nonlinear term.
    private func prediction(_ x: [Float], timestep: Int, prompt: Double, _ schedule: DDIMSchedule) -> [Double]
    {
        let alpha = Double(schedule.alphasCumprod[timestep])
        let signal = alpha.squareRoot()
        let deviation = (1 - alpha).squareRoot()
        return x.indices.map { index in
            let value = Double(x[index])
            let mean = 0.3 * cos(Double(index)) + 0.1 * prompt
            let variance = alpha * (0.1 + 0.2 * Double(index)) + 1 - alpha
            let wave = 0.05 * signal * deviation * sin(2 * value + Double(timestep) / 200)
            return deviation * (value - signal * mean) / variance + wave
        }
    }

    @Test func trajectoriesAreThoseOfDiffusers() throws {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        let goldens = try decoder.decode(Goldens.self, from: Parity.data("dpm_solver.json"))
        #expect(goldens.cases.count == 8)
        for golden in goldens.cases {
            var config = DDIMSchedulerConfig()
            config.betaEnd = golden.betaEnd
            let schedule = try DDIMSchedule(config)
            var solver = try DPMSolver(schedule, steps: golden.steps)
            #expect(solver.timesteps == golden.timesteps)
            var x = goldens.start
            for (index, timestep) in solver.timesteps.enumerated() {
                let plain = prediction(x, timestep: timestep, prompt: 0, schedule)
                let prompted = prediction(x, timestep: timestep, prompt: 1, schedule)
                let guided = zip(plain, prompted).map { Float($0 + golden.guidance * ($1 - $0)) }
                x = solver.step(Tensor([6], x), prediction: Tensor([6], guided), index: index).values
                for (found, expected) in zip(x, golden.trajectory[index]) {
                    #expect(abs(found - expected) <= 1e-4 * max(1, abs(expected)), "\(golden.steps) steps")
                }
            }
        }
    }

    /// For data with variance v, the exact solution keeps x / √(ᾱv + 1 − ᾱ) constant.
    @Test func fifteenStepsSolveANormalDistributionBetterThanFiftyOfDDIM() throws {
        let schedule = try DDIMSchedule()
        func variance(_ timestep: Int) -> Float { 1 - 0.5 * schedule.alphasCumprod[timestep] }
        func noise(_ x: Tensor, _ timestep: Int) -> Tensor {
            let factor = (1 - schedule.alphasCumprod[timestep]).squareRoot() / variance(timestep)
            return x.mapped { factor * $0 }
        }
        var solver = try DPMSolver(schedule, steps: 15)
        var fast = Tensor([1], [1])
        for (index, timestep) in solver.timesteps.enumerated() {
            fast = solver.step(fast, prediction: noise(fast, timestep), index: index)
        }
        let slow = try schedule.timesteps(50).reduce(Tensor([1], [1])) {
            schedule.step($0, prediction: noise($0, $1), timestep: $1, steps: 50)
        }
        let exact = (0.5 / variance(981)).squareRoot()
        #expect(abs(fast.values[0] - exact) < abs(slow.values[0] - exact))
    }

    @Test func noTimestepIsRepeated() throws {
        let schedule = try DDIMSchedule()
        #expect(
            try DPMSolver(schedule, steps: 15).timesteps == [
                981, 855, 737, 628, 528, 437, 354, 280, 214, 158, 110, 71, 40, 18, 5,
            ])
        #expect(try Set(DPMSolver(schedule, steps: 76).timesteps).count == 76)
        for steps in [0, 77, Int.max] {
            #expect(throws: GeneratorError.self) { try DPMSolver(schedule, steps: steps) }
        }
    }

    @Test func onlyTheNewSamplerChangesTheIdentity() throws {
        func settings(_ values: GeneratorOptionValues) -> ConsistI2VSettings {
            var settings = ConsistI2VSettings()
            settings.apply(values)
            return settings
        }
        #expect(settings(["sampler": .text("ddim")]).summary == ConsistI2VSettings().summary)
        let fast = settings(["sampler": .text("dpm++2m")])
        #expect(fast.summary["sampler"] == "dpm++2m" && fast.steps == 20)
        #expect(settings(["sampler": .text("dpm++2m"), "steps": .integer(15)]).steps == 15)
        #expect(throws: GeneratorError.self) {
            try settings(["sampler": .text("dpm++2m"), "eta": .number(0.5)]).validate(
                schedule: DDIMSchedule())
        }
    }
}
