import Statistics

extension ReportSections {
    /// VBench-I2V's totals, where most of its dimensions were measured.
    var totals: [Block] {
        let found = report.totals
        guard !found.isEmpty else { return [] }
        func percent(_ value: Double) -> String { NumberFormat.fixed(value, decimals: 2, scale: 100) }
        let dimensions = Set(VBenchTotals.dimensions.map(\.metric))
        let weights = content.metrics.filter { dimensions.contains($0.id) }.map(\.weights)
        let isOwn = content.suite.id == PublishedResults.TableID.vbenchSuite
        let table = Table(
            .init(latex: "vbench-i2v-totals", csv: "weighted-means-of-the-nine-dimensions-100"),
            "Weighted means of the nine dimensions (×100).",
            "With VBench's limits and weights; the total is the mean of both scores. Brackets: 95 % intervals."
                + (isOwn
                    ? ""
                    : " The samples are not VBench-I2V's: do not compare the totals with its leaderboard."),
            [systemColumn] + Table.numbers(VBenchTotals.Part.allCases.map { "\($0.title) ↑" }),
            found.map { totals in
                [Table.Cell(content.title(of: totals.system))]
                    + VBenchTotals.Part.allCases.map { part in
                        guard let value = totals[part] else { return Table.Cell(NumberFormat.missing) }
                        let ends =
                            value.interval.map { " [\(percent($0.lower)), \(percent($0.upper))]" } ?? ""
                        let system = content.systems.first { $0.id == totals.system }
                        return Table.Cell(
                            percent(value.value) + ends, weights: weights + [system?.weights])
                    }
            },
            note: found.filter { !$0.missing.isEmpty }.map { totals in
                .text(
                    "“\(content.title(of: totals.system))” lacks values of \(totals.missing.joined(separator: ", ")). "
                        + "Its total lies between \(percent(totals.lowest)) and \(percent(totals.highest)). ")
            })
        return [.heading(2, "VBench-I2V totals"), .table(table.explained(nil))]
    }
}
