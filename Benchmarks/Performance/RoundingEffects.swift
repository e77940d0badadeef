import ArgumentParser
import Foundation
import I2VBenchKit
import Reports
import Statistics
import Tensor

/// The subcommand that measures how much scores change when their networks compute in int16.
struct Int16Effects: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "int16", abstract: "Score videos in fp32 and in int16.")

    @OptionGroup var effects: RoundingEffects

    func run() throws { try effects.printTable { $0.metricPrecision = .int16 } }
}

/// How much scores change when their networks compute in less than fp32.
struct RoundingEffects: ParsableArguments {
    @Argument(help: "A folder or manifest of videos.")
    var videos: String

    @Option(help: "Metrics, separated by commas.")
    var metrics: String

    @Option(help: "Reference videos, as for `i2vbench score`.")
    var reference: [String] = []

    @Option(help: "Trained weights, as for `i2vbench score`.")
    var weights: String?

    func printTable(rounding: (inout Compute) -> Void) throws {
        let exact = try results { $0.metricPrecision = .float32 }
        let rounded = try results(rounding)
        for check in rounded.provenance.deviceChecks ?? [] where check.difference != nil {
            print("\(check.network) differs from the CPU by \(check.differenceText)")
        }
        print("| metric | values | largest change | % of the margin |\n|---|--:|--:|--:|")
        for metric in exact.metrics {
            let before = Self.values(of: metric, in: exact)
            let after = Self.values(of: metric, in: rounded)
            guard !before.isEmpty, before.count == after.count else {
                throw ValidationError(
                    "\(metric.id) has \(before.count) values in fp32 and \(after.count) after rounding")
            }
            let changes = zip(before, after).map { abs($1 - $0) }
            let shares = zip(changes, before).map { change, value in
                change / metric.automaticMargin.width(baseline: value)
            }
            let figures = String(format: "%.2g | %.2f", changes.reduce(0, max), 100 * shares.reduce(0, max))
            print("| `\(metric.id)` | \(before.count) | \(figures) |")
        }
    }

    /// Returns a metric's values for every video or set, in the units of the report's tables.
    private static func values(of metric: MetricInfo, in content: ReportContent) -> [Double] {
        let ofVideos = content.scores.filter { $0.metric == metric.id }.compactMap(\.value)
        let ofSets = content.setValues.filter { $0.metric == metric.id }.compactMap(\.value)
        return (ofVideos + ofSets).map { $0 * metric.scale }
    }

    private func results(_ configure: (inout Compute) -> Void) throws -> ReportContent {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(
            "rounding-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        var evaluation = try Evaluation(
            videos: videos, reference: reference, weights: weights,
            folder: folder.appendingPathComponent("results").path)
        evaluation.configuration.metrics = metrics.split(separator: ",").map(String.init)
        configure(&evaluation.configuration.compute)
        evaluation.isOffline = true
        return try evaluation.run().report.content
    }
}
