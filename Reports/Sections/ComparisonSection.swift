import Statistics

extension ReportSections {
    /// Most pairs of systems that get a column each; `report.json` has all.
    private static let printedPairs = 10

    /// Whether systems differ: one column for each pair, one row for each metric.
    var differences: [Block] {
        guard !comparisons.all.isEmpty else { return [] }
        let all = comparisons.pairs
        let pairs =
            all.count > Self.printedPairs ? all.filter { $0.baseline == all[0].baseline } : all
        let omitted =
            pairs.count < all.count ? " \(all.count - pairs.count) more pairs are in report.json." : ""
        let metrics = scoredMetrics.filter { metric in
            comparisons.all.contains { $0.metric == metric.id }
        }
        let made = content.systems.filter { $0.isReal != true }
        /// A, B, C … for the systems that are compared.
        func letter(_ id: String) -> String {
            let place = made.firstIndex { $0.id == id } ?? 0
            return String(UnicodeScalar(UInt8(65 + place % 26))) + (place < 26 ? "" : "\(place / 26)")
        }
        let names = made.map { "\(letter($0.id)): “\($0.title)”" }.joined(separator: "; ")
        let table = Table(
            .init(latex: "differences-between-systems", csv: "paired-differences"), "Paired differences.",
            "\(names). Tests: \(tests). p values are two-sided, with Holm's correction over the pairs of systems; "
                + "n.s.: not significant at \(NumberFormat.exact(Comparison.level)).\(tooFew)\(omitted)",
            Table.texts("Metric")
                + Table.numbers(pairs.map { "\(letter($0.system)) − \(letter($0.baseline))" }),
            metrics.map { metric in
                [Table.Cell(Self.titleWithUnit(metric))]
                    + pairs.map { system, baseline in
                        cell(comparisons.comparison(system, with: baseline, in: metric.id), metric)
                    }
            }, note: rankingNote(made, explainsScope: true)
        ).explained(nil)
        return [.heading(2, "Differences between systems"), .table(table)]
    }

    private var tests: String {
        let methods = Set(comparisons.all.map(\.method))
        let drawn = PairedPermutationTest()
        let patterns =
            methods.contains(.drawnPermutation)
            ? "\(drawn.draws) draws, seed \(drawn.seed)" : "all permutations"
        return [
            methods == [.jackknife]
                ? nil : "sign permutation of scores paired by sample and seed (\(patterns))",
            methods.contains(.jackknife) ? "paired delete-block jackknife for set metrics" : nil,
        ].compactMap(\.self).joined(separator: "; ")
    }

    private var tooFew: String {
        let samples = comparisons.all.filter { !$0.isDecidable }
            .map { aggregates.common[$0.metric]?.names.count ?? $0.count }
        return samples.max().map { count in
            " No p value: \(CountText.text(count, "sample")) cannot show a significant difference; at least "
                + "\(comparisons.fewestSamples) are needed."
        } ?? ""
    }

    private func cell(_ comparison: Comparison?, _ metric: MetricInfo) -> Table.Cell {
        guard let comparison else { return Table.Cell(NumberFormat.missing) }
        let signed = NumberFormat.signed(comparison.difference, of: metric)
        let compared = content.systems.filter { [comparison.system, comparison.baseline].contains($0.id) }
        let chance = " " + NumberFormat.chance(comparison.adjustedPValue)
        return Table.Cell(
            comparison.isSignificant
                ? [.strong(signed), .text(chance)]
                : [.text(comparison.isDecidable ? "\(signed) n.s." : signed)],
            weights: compared.map(\.weights) + [metric.weights])
    }
}
