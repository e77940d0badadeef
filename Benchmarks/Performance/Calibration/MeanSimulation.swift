import ArgumentParser
import Foundation
import Statistics

/// Simulates the coverage of the intervals of means, rates and paired differences, and the false positives of the paired test.
///
/// A *population* is a distribution of scores whose mean is known. Many test sets are drawn from it. The *coverage* is the
/// percentage of them whose 95 % interval contains that mean. A *false positive* is p < 0.05 for two models that are equal.
struct MeanSimulation {
    let simulation: Simulation
    let real: [RealScores]

    /// A population of samples.
    private struct Population {
        var name: String
        var mean: Double
        var isRate = false
        /// The scores of one sample, one for each seed.
        var sample: (inout Draws) -> [Double]
    }

    /// Reports draw more resamples, which only makes the ends of their intervals steadier.
    private let bootstrap = ClusterBootstrap(resamples: 500)
    private let test = PairedPermutationTest(draws: 499)

    private var populations: [Population] {
        [
            Population(name: "normal", mean: 0) { [$0.normal()] },
            Population(name: "exponential", mean: 1) { [$0.exponential()] },
            Population(name: "log-normal", mean: exp(0.5)) { [exp($0.normal())] },
            Population(name: "exponential, 4 seeds", mean: 1) { draws in
                let shared = draws.exponential()
                return (0..<4).map { _ in shared + 0.5 * draws.normal() }
            },
            Population(name: "rate of 50 %", mean: 0.5, isRate: true) { [$0.success(0.5)] },
            Population(name: "rate of 10 %", mean: 0.1, isRate: true) { [$0.success(0.1)] },
            Population(name: "rate of 25 %, 4 seeds", mean: 0.25, isRate: true) { draws in
                let probability = pow(draws.uniform(), 3)
                return (0..<4).map { _ in draws.success(probability) }
            },
        ]
    }

    func run() {
        let sizes = Simulation.sizes.map { "N = \($0)" }
        simulation.printHeader(["Coverage of a mean, %"] + sizes)
        for population in populations { printRow(population.name) { coverage(of: population, size: $0) } }
        printRealRows { scores, size in
            coverage(of: population(scores, scores.first), size: size, isReal: true)
        }

        simulation.printHeader(["Coverage of a paired difference, %"] + sizes)
        for population in populations {
            printRow(population.name) {
                coverage(ofDifferences: differences(population, factor: 0.5), size: $0)
            }
        }
        printRealRows { scores, size in
            coverage(ofDifferences: population(scores, scores.differences), size: size, isReal: true)
        }

        simulation.printHeader(["False positives of the paired test, %"] + sizes)
        for population in populations {
            printRow(population.name) { falsePositives(differences(population, factor: 1), size: $0) }
        }
        guard !real.isEmpty else { return }
        // Make two equal models from the real scores, by giving each real difference a random sign.
        let realDifferences = real.flatMap(\.differences)
        let equalModels = Population(name: "real scores", mean: 0) { draws in
            [realDifferences[draws.random.index(below: realDifferences.count)] * (2 * draws.success(0.5) - 1)]
        }
        printRow(equalModels.name) { falsePositives(equalModels, size: $0) }
    }

    private func printRow(_ name: String, _ cell: (Int) -> Frequency) {
        guard simulation.includes(name) else { return }
        simulation.printRow([name] + Simulation.sizes.map { cell($0).text })
    }

    private func printRealRows(_ cell: (RealScores, Int) -> Frequency) {
        guard !real.isEmpty, simulation.includes("real scores") else { return }
        let columns = Simulation.sizes.map { size in real.map { cell($0, size).percent }.sorted() }
        func printSummary(_ name: String, _ summary: ([Double]) -> Double) {
            simulation.printRow(
                ["real scores, " + name] + columns.map { String(format: "%.1f", summary($0)) })
        }
        printSummary("mean of \(real.count) columns") { $0.reduce(0, +) / Double($0.count) }
        printSummary("first decile") { $0[$0.count / 10] }
        printSummary("worst column") { $0[0] }
    }

    private func population(_ scores: RealScores, _ values: [Double]) -> Population {
        Population(name: scores.name, mean: values.reduce(0, +) / Double(values.count)) { draws in
            [values[draws.random.index(below: values.count)]]
        }
    }

    /// Differences from a second model, whose scores are on average `factor` times those of the first.
    private func differences(_ population: Population, factor: Double) -> Population {
        Population(name: population.name, mean: population.mean * (1 - factor), isRate: population.isRate) {
            draws in
            let first = population.sample(&draws)
            let second = population.sample(&draws)
            return zip(first, second).map { $0 - $1 * (population.isRate ? draws.success(factor) : factor) }
        }
    }

    /// Draws test sets of `size` samples, and counts what `observe` adds.
    private func frequency(
        _ population: Population, size: Int, isReal: Bool, _ observe: ([[Double]], inout Frequency) -> Void
    ) -> Frequency {
        var draws = simulation.draws(population.name, size)
        var frequency = Frequency()
        let usual = (size > 128 ? 1000 : 4000) / (isReal ? 8 : 1)
        for _ in 0..<simulation.repetitions(usual) {
            observe((0..<size).map { _ in population.sample(&draws) }, &frequency)
        }
        return frequency
    }

    private func coverage(of population: Population, size: Int, isReal: Bool = false) -> Frequency {
        frequency(population, size: size, isReal: isReal) { samples, frequency in
            let interval =
                population.isRate
                ? Wilson.interval(ofRate: samples.map { (Int($0.reduce(0, +)), $0.count) })
                : bootstrap.interval(ofMean: samples)
            frequency.add(interval, covering: population.mean)
        }
    }

    private func coverage(ofDifferences population: Population, size: Int, isReal: Bool = false) -> Frequency
    {
        frequency(population, size: size, isReal: isReal) { samples, frequency in
            let interval = test.outcome(ofDifferences: samples).flatMap {
                bootstrap.interval(ofDifferences: samples, pValue: $0.pValue, areOfRates: population.isRate)
            }
            frequency.add(interval, covering: population.mean)
        }
    }

    private func falsePositives(_ population: Population, size: Int) -> Frequency {
        frequency(population, size: size, isReal: false) { samples, frequency in
            frequency.add((test.outcome(ofDifferences: samples)?.pValue ?? 1) < 0.05)
        }
    }
}

/// The scores of two models in one metric, sample by sample.
struct RealScores {
    var name: String
    var first: [Double]
    var second: [Double]

    var differences: [Double] { zip(second, first).map { $0 - $1 } }

    /// Reads every metric of every CSV file in a folder. Fields contain no commas or quotes.
    static func read(folder: String) throws -> [RealScores] {
        let files = try FileManager.default.contentsOfDirectory(atPath: folder).filter {
            $0.hasSuffix(".csv")
        }
        guard !files.isEmpty else { throw ValidationError("--scores: no CSV file in \(folder)") }
        return try files.sorted().flatMap { try read(file: $0, in: folder) }
    }

    private static func read(file: String, in folder: String) throws -> [RealScores] {
        let lines = try String(contentsOfFile: folder + "/" + file, encoding: .utf8)
            .split(whereSeparator: \.isNewline).map { $0.components(separatedBy: ",") }
        // The scores, keyed by metric, model and sample.
        var values: [String: [String: [String: Double]]] = [:]
        for (number, line) in lines.enumerated().dropFirst() {
            let row = Dictionary(zip(lines[0], line)) { first, _ in first }
            guard let metric = row["metric"], let model = row["system"], let sample = row["sample"],
                let value = row["value"].flatMap({ Double($0) })
            else {
                throw ValidationError(
                    "\(file), line \(number + 1): expected system, sample, metric and value")
            }
            values[metric, default: [:]][model, default: [:]][sample] = value
        }
        return try values.sorted { $0.key < $1.key }.map { metric, byModel in
            let models = byModel.sorted { $0.key < $1.key }.map(\.value)
            guard models.count == 2, Set(models[0].keys) == Set(models[1].keys) else {
                throw ValidationError("\(file), \(metric): expected two models with the same samples")
            }
            let scores = models.map { $0.sorted { $0.key < $1.key }.map(\.value) }
            return RealScores(name: "\(file) \(metric)", first: scores[0], second: scores[1])
        }
    }
}
