import Statistics

extension ReportSections {
    var totals: [Block] { VBenchDimension.Mode.allCases.flatMap(leaderboardScores) + i2vTotals }

    private func percent(_ value: Double) -> String { NumberFormat.fixed(value, decimals: 2, scale: 100) }

    /// - Parameter weights: those of the metrics behind the value.
    private func cell(_ value: VBenchTotals.Value?, of system: String, weights: [Provenance?]) -> Table.Cell {
        guard let value else { return Table.Cell(NumberFormat.missing) }
        let ends = value.interval.map { " [\(percent($0.lower)), \(percent($0.upper))]" } ?? ""
        let ofVideos = content.systems.first { $0.id == system }?.weights
        return Table.Cell(percent(value.value) + ends, weights: weights + [ofVideos])
    }

    /// The Quality, Semantic and Total scores of VBench's text-to-video leaderboard.
    private func leaderboardScores(_ mode: VBenchDimension.Mode) -> [Block] {
        let found = report.vbenchScores.filter { $0.mode == mode }
        guard !found.isEmpty else { return [] }
        func weights(_ part: VBenchScores.Part) -> [Provenance?] {
            let ids = VBenchScores.dimensions(of: part).map { content.metric(for: $0, mode) }
            return content.metrics.filter { ids.contains($0.id) }.map(\.weights)
        }
        let name = mode == .long ? "VBench-Long" : "VBench"
        let table = Table(
            .init(latex: "\(name.lowercased())-scores", csv: "\(name.lowercased())-scores"),
            "Quality, Semantic and Total scores of \(name) (×100).",
            (["With VBench's limits and weights; Total = 0.8 Quality + 0.2 Semantic."]
                + ["Brackets: \(report.confidence) intervals."] + content.vbenchCaveats(mode))
                .joined(separator: " "),
            [systemColumn] + Table.numbers(VBenchScores.Part.allCases.map { "\($0.title) ↑" }),
            found.map { scores in
                [Table.Cell(content.title(of: scores.system))]
                    + VBenchScores.Part.allCases.map {
                        cell(scores[$0], of: scores.system, weights: weights($0))
                    }
            },
            note: found.filter { !$0.missing.isEmpty }.grouped(by: \.missing).map { alike in
                let models = alike.map { "“\(content.title(of: $0.system))”" }.joined(separator: ", ")
                return .text("No values of \(alike[0].missing.joined(separator: ", ")) for \(models). ")
            })
        return [.heading(2, "\(name) scores"), .table(table.explained(nil))]
    }

    /// VBench-I2V's totals, where most of its dimensions were measured.
    private var i2vTotals: [Block] {
        let found = report.totals
        let own = VBenchTotals.dimensions.filter { $0.part == .i2v }.map(\.metric)
        // The six dimensions that both leaderboards share do not ask for these totals.
        let isAsked = report.vbenchScores.isEmpty || content.metrics.contains { own.contains($0.id) }
        guard !found.isEmpty, isAsked else { return [] }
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
                    + VBenchTotals.Part.allCases.map { cell(totals[$0], of: totals.system, weights: weights) }
            },
            note: found.filter { !$0.missing.isEmpty }.map { totals in
                .text(
                    "“\(content.title(of: totals.system))” lacks values of \(totals.missing.joined(separator: ", ")). "
                        + "Its total lies between \(percent(totals.lowest)) and \(percent(totals.highest)). ")
            })
        return [.heading(2, "VBench-I2V totals"), .table(table.explained(nil))]
    }
}
