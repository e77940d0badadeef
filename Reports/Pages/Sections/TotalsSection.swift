import Analysis
import Statistics

/// The total scores of the VBench, VBench-Long and VBench-I2V leaderboards.
struct TotalsSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        VBenchDimension.Mode.allCases.flatMap { leaderboardScores($0) + leaderboardCoverage($0) } + i2vTotals
    }

    private func percent(_ value: Double) -> String { NumberFormat.fixed(value, decimals: 2, scale: 100) }

    private func cell(_ value: VBenchTotals.Value?, weights: [Provenance?]) -> Table.Cell {
        guard let value else { return Table.Cell(NumberFormat.missing) }
        let ends = value.interval.map { " [\(percent($0.lower)), \(percent($0.upper))]" } ?? ""
        return Table.Cell(percent(value.value) + ends, weights: weights)
    }

    /// The Quality, Semantic and Total scores of VBench's text-to-video leaderboard.
    private func leaderboardScores(_ mode: VBenchDimension.Mode) -> [Block] {
        let found = report.vbenchScores.filter { $0.mode == mode }
        guard !found.isEmpty else { return [] }
        let name = mode.title
        let table = Table(
            "\(name.lowercased())-scores",
            "Quality, Semantic and Total scores of \(name) (×100).",
            (["With VBench's limits and weights; Total = 0.8 Quality + 0.2 Semantic."]
                + ["Brackets: \(report.confidence) intervals."]
                + (report.vbenchCoverage(mode).allSatisfy(\.isComplete) ? [] : [VBenchCoverage.warning])
                + content.vbenchCaveats(mode, report.aggregates))
                .joined(separator: " "),
            [context.variantColumn] + Table.numbers(VBenchScores.Part.allCases.map { "\($0.title) ↑" }),
            found.map { scores in
                [Table.Cell(content.title(of: scores.variantID))]
                    + VBenchScores.Part.allCases.map {
                        cell(scores[$0], weights: report.weights(of: $0, in: scores))
                    }
            },
            note: found.filter { !$0.missing.isEmpty }.grouped(by: \.missing).map { sameMissing in
                let models = sameMissing.map { "“\(content.title(of: $0.variantID))”" }.joined(
                    separator: ", ")
                return .text("No values of \(sameMissing[0].missing.joined(separator: ", ")) for \(models). ")
            })
        return [.heading(2, "\(name) scores"), .table(table.explained(nil))]
    }

    /// Found and expected videos of each dimension, on VBench's own prompts.
    private func leaderboardCoverage(_ mode: VBenchDimension.Mode) -> [Block] {
        let found = report.vbenchCoverage(mode)
        guard let dimensions = found.first?.dimensions else { return [] }
        let name = "\(mode.title.lowercased())-videos"
        let table = Table(
            name, "Videos behind each dimension of \(mode.title).",
            "VBench expects five videos for each of its prompts.",
            [Table.Column("Dimension")]
                + Table.numbers(["Expected"] + found.map { "Found: \(content.title(of: $0.variantID))" }),
            dimensions.indices.map { index in
                let counts =
                    [dimensions[index].count.expected] + found.map { $0.dimensions[index].count.found }
                return [Table.Cell(dimensions[index].name)] + counts.map { Table.Cell("\($0)") }
            })
        return [.heading(2, "\(mode.title) videos"), .table(table.explained(nil))]
    }

    /// VBench-I2V's totals, where most of its dimensions were measured.
    private var i2vTotals: [Block] {
        let found = report.shownTotals
        guard !found.isEmpty else { return [] }
        let dimensions = Set(VBenchTotals.dimensions.map(\.metric))
        let weights = content.metrics.filter { dimensions.contains($0.id) }.map(\.weights)
        let isOfVBenchSamples = content.testSet.id == PublishedResults.TableID.vbenchTestSet
        let table = Table(
            "vbench-i2v-totals",
            "Weighted means of the nine dimensions (×100).",
            "With VBench's limits and weights; the total is the mean of both scores. Brackets: 95 % intervals."
                + (isOfVBenchSamples
                    ? ""
                    : " The samples are not VBench-I2V's: do not compare the totals with its leaderboard."),
            [context.variantColumn] + Table.numbers(VBenchTotals.Part.allCases.map { "\($0.title) ↑" }),
            found.map { totals in
                [Table.Cell(content.title(of: totals.variantID))]
                    + VBenchTotals.Part.allCases.map { part in
                        cell(
                            totals[part],
                            weights: weights)
                    }
            },
            note: found.filter { !$0.missing.isEmpty }.map { totals in
                .text(
                    "“\(content.title(of: totals.variantID))” lacks values of \(totals.missing.joined(separator: ", ")). "
                        + "Its total lies between \(percent(totals.lowest)) and \(percent(totals.highest)). ")
            })
        return [.heading(2, "VBench-I2V totals"), .table(table.explained(nil))]
    }
}
