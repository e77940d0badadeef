import AnalysisTestSupport
import Foundation
import Reports
import Statistics

/// Scores around 80 points with normal noise, and a truth that a test chooses.
enum PlantedScores {
    static let pair = [Variant(id: "old"), Variant(id: "new")]

    /// - Parameters:
    ///   - noise: the standard deviation of a difference, in points.
    ///   - shift: of a variant, a metric's id and a sample, in points; nil for a missing video.
    static func content(
        _ variants: [Variant] = pair, metrics: [String] = ["subject_consistency"], samples: Int = 48,
        categories: Int = 1, noise: Double = 0.1, seed: Int = 0,
        shift: (Variant, String, Int) -> Double? = { _, _, _ in 0 }
    ) -> ReportContent {
        var random = SplitMix64(seed: UInt64(seed))
        func uniform() -> Double { (Double(random.next() >> 12) + 0.5) * 0x1p-52 }
        return VerdictContent.make(
            variants, metrics: metrics.map { VerdictContent.metric($0) }, samples: samples,
            categories: categories
        ) { variant, metric, sample in
            let error: Double = noise * (-log(uniform())).squareRoot() * cos(2 * .pi * uniform())
            return shift(variant, metric.id, sample).map { (80 + $0 + error) / 100 }
        }
    }

    static func report(_ content: ReportContent) throws -> Report {
        try Report(content, bootstrap: ClusterBootstrap(resamples: 100))
    }

    static func page(_ content: ReportContent) throws -> FirstPage { FirstPage(try report(content)) }
}

extension FirstPage {
    /// Of each variant, in one row of the main table.
    func marks(inRow row: Int = 0) -> [MainTable.Mark?] {
        table.variants.map { table.mark(table.measures[row], $0) }
    }

    /// The kinds of the claims that the findings make.
    var statedKinds: [Claim.Kind] { findings.flatMap(\.claims).map(\.kind) }
}
