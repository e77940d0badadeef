import ArgumentParser
import Foundation
import Statistics
import Tensor

/// Measures the intervals and tests of reports by simulation, for the figures in this folder's README.md.
///
/// Each table draws many artificial test sets whose true values are known, and analyses them with the code of real reports. The
/// *coverage* is how often a 95 % interval contains the true value. A *false positive* is a significant difference between two
/// models that are in fact equal.
struct Calibration: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Measure the coverage of confidence intervals and the false-positive rate of tests.")

    enum Part: String, CaseIterable, ExpressibleByArgument {
        case means, distributions, studies, stopping, pages
    }

    @Option(help: "Tables to compute.")
    var part = Part.allCases

    @Option(help: "Only rows whose name contains this text.")
    var only: String?

    @Option(
        help: ArgumentHelp(
            "Folder of CSV files with real scores of two models each, in the columns system, sample, metric and value.",
            valueName: "folder"))
    var scores: String?

    @Option(
        help: ArgumentHelp(
            "JSON list of real features, on which `pages` measures the power for distribution metrics. Each entry has "
                + "metric, effect, and the arrays reference, baseline and model: samples × vectors × dimensions.",
            valueName: "file"))
    var features: String?

    @Option(help: "Factor on the number of simulated test sets.")
    var effort = 1.0

    @Option(help: "Seed of all simulated data.")
    var seed: UInt64 = 0

    func validate() throws {
        guard effort > 0, effort <= 1000 else {
            throw ValidationError("--effort \(effort): expected a number above 0, up to 1000")
        }
    }

    func run() throws {
        let simulation = Simulation(seed: seed, effort: effort, only: only)
        let real = try scores.map { try RealScores.read(folder: $0) } ?? []
        // The matrices are too small to gain from threads.
        try Compute.$current.withValue(Compute(threads: 1)) {
            if part.contains(.means) { MeanSimulation(simulation: simulation, real: real).run() }
            if part.contains(.distributions) { try DistributionSimulation(simulation: simulation).run() }
            if part.contains(.stopping) {
                StoppingSimulation(simulation: simulation, real: real).run()
                try KernelStoppingSimulation(simulation: simulation).run()
            }
            if part.contains(.pages) {
                try PageSimulation(simulation: simulation).run()
                let pages = DistributionPageSimulation(simulation: simulation)
                try pages.run()
                if let features {
                    let data = try Data(contentsOf: URL(fileURLWithPath: features))
                    try pages.runPower(
                        on: JSONDecoder().decode([DistributionPageSimulation.RealFeatures].self, from: data))
                }
            }
            if part.contains(.studies) { StudySimulation(simulation: simulation).run() }
        }
    }
}

/// The settings that all tables share.
struct Simulation {
    static let sizes = [16, 128, 2048]

    let seed: UInt64
    let effort: Double
    let only: String?

    func repetitions(_ usual: Int) -> Int { max(2, Int(Double(usual) * effort)) }

    func includes(_ row: String) -> Bool { only.map { row.contains($0) } ?? true }

    /// Returns the random numbers for one cell of a table. Each cell has its own seed, so that `--only` changes no result.
    func draws(_ row: String, _ size: Int) -> Draws {
        let name = row.utf8.reduce(seed) { $0 &* 31 &+ UInt64($1) }
        var mixer = SplitMix64(seed: name &* 31 &+ UInt64(size))
        return Draws(random: SplitMix64(seed: mixer.next()))
    }

    func printHeader(_ titles: [String]) {
        print("")
        printRow(titles)
        print("|---|" + String(repeating: "---:|", count: titles.count - 1))
    }

    func printRow(_ cells: [String]) {
        print("| " + cells.joined(separator: " | ") + " |")
        fflush(nil)
    }
}

/// Random numbers from a few distributions.
struct Draws {
    var random: SplitMix64

    /// Returns a number between 0 and 1, both excluded.
    mutating func uniform() -> Double { (Double(random.next() >> 12) + 0.5) * 0x1p-52 }

    mutating func exponential() -> Double { -log(uniform()) }

    /// Returns a standard normal number, by the Box-Muller transform.
    mutating func normal() -> Double { (2 * exponential()).squareRoot() * cos(2 * .pi * uniform()) }

    mutating func success(_ probability: Double) -> Double { uniform() < probability ? 1 : 0 }
}

/// Counts how often an event happens in a series of trials.
struct Frequency {
    private var hits = 0
    private var trials = 0

    mutating func add(_ happened: Bool) {
        trials += 1
        if happened { hits += 1 }
    }

    /// A missing interval counts as a miss.
    mutating func add(_ interval: Interval?, covering truth: Double) {
        add(interval.map { $0.lower <= truth && truth <= $0.upper } ?? false)
    }

    var percent: Double { 100 * Double(hits) / Double(trials) }

    var text: String { String(format: "%.1f", percent) }
}
