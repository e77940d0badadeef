import Statistics

extension ReportSections {
    /// The variants with their values, the verdict of every contrast, the effects of a factorial design, and the costs.
    var ablation: [Block] {
        let systems = content.systems.filter { $0.toggles != nil }
        let costs = costTable(systems).map { [Block.table($0)] } ?? []
        guard isAblation(systems) else {
            // Models that have the same components differ in something else; their cost is still worth a table.
            return costs.isEmpty ? [] : [.heading(2, "Cost")] + costs
        }
        let tables = [ablationTable(systems), contrastTable, effectTable].compactMap(\.self)
        return [.heading(2, "Ablation")] + tables.map(Block.table) + comparisonWithPaper + costs
    }

    /// Whether systems differ in the components of their generator.
    func isAblation(_ systems: [System]) -> Bool {
        systems.allSatisfy { $0.toggles != nil } && Set(systems.map(\.toggles)).count > 1
    }

    private func ablationTable(_ systems: [System]) -> Table {
        let components = Ablation.Component.allCases
        let rows = systems.map { system in
            [Table.Cell(system.title)]
                + components.map { Table.Cell(system.toggles?[$0] == true ? "✓" : "✗") }
                + scoredMetrics.map { cell($0, system) }
        }
        let lacksConditioning = systems.compactMap(\.toggles).contains {
            !$0.temporalConditioning || !$0.spatialConditioning
        }
        let notes =
            [lacksConditioning ? Self.inferenceNote : nil] + unrankedNotes
            + rankingNote(systems).map(\.plain)
        let note = notes.compactMap(\.self).joined(separator: " ")
        var table = Table(
            Table.Names("ablation", latex: "ablation", csv: "parts-of-the-generator-disabled-one-by-one"),
            "Ablation of ConsistI2V's components.",
            "T.Cond and S.Cond: first-frame conditioning in the temporal and spatial layers. \(countPhraseInFull).",
            Table.texts("Variant") + components.map { Table.Column($0.rawValue, .centre) }
                + scoredMetrics.map(Self.heading), rows, note: note.isEmpty ? [] : [.text(note)])
        table.keyColumns = 1 + components.count
        return table.explained(report.bold)
    }

    /// The definitions of some suites have the same sentence.
    private static let inferenceNote =
        "T.Cond. and S.Cond. are switched off at inference, in weights that were trained with both."

    /// Why columns have no marks.
    private var unrankedNotes: [String?] {
        func reason(_ metric: MetricInfo) -> String { leaders[metric.id]?.undecided?.text ?? "" }
        return scoredMetrics.filter { !reason($0).isEmpty }.grouped(by: reason).map {
            "Not ranked: \(Headline.names($0)) (\(reason($0[0])))."
        }
    }
}

// MARK: - Contrasts and effects

extension ReportSections {
    private var contrastTable: Table? {
        let metrics = scoredMetrics.filter { metric in
            comparisons.contrasts.contains { $0.metric == metric.id }
        }
        guard !metrics.isEmpty else { return nil }
        let shown = comparisons.contrasts.filter { contrast in metrics.contains { $0.id == contrast.metric } }
        let rows = comparisons.designs.flatMap(\.steps).map { step in
            [Table.Cell(step.component.rawValue), Table.Cell(content.title(of: step.with))]
                + metrics.map { metric in
                    let contrast = shown.first { $0.step == step && $0.metric == metric.id }
                    guard let found = contrast?.assessment else { return Table.Cell("not tested") }
                    return Table.Cell(
                        [.text(NumberFormat.signed(found.difference, of: metric) + " "), found.span],
                        weights: weights(of: [step.with], metric))
                }
        }
        let legend = VerdictLegend(shown.map(\.assessment), margins: content.margins, metrics: metrics)
        let isComplete = shown.count == rows.count * metrics.count
        let gaps =
            isComplete ? [] : ["Not tested, without a number: the two variants do not have the same videos."]
        return Table(
            Table.Names("contrasts"), "Effect of removing one component.",
            "Each row compares two variants that differ in this component only, on the same samples and seeds: the "
                + "value without it, minus the value with it.",
            Table.texts("Removed", "From") + metrics.map(Self.heading), rows,
            note: [.text((legend.sentences + gaps).joined(separator: " "))]
        ).explained(nil)
    }

    private var effectTable: Table? {
        let metrics = scoredMetrics.filter { metric in comparisons.effects.contains { $0.metric == metric.id }
        }
        guard !metrics.isEmpty else { return nil }
        let designs = comparisons.designs.filter(\.isFactorial)
        let rows = designs.flatMap { design in
            Ablation.combinations.map { components in
                let name = components.map(\.rawValue).joined(separator: " × ")
                return [Table.Cell(name + (designs.count > 1 ? " (\(design.model))" : ""))]
                    + metrics.map { effectCell(components, design, $0) }
            }
        }
        let shown = comparisons.effects.filter { effect in metrics.contains { $0.id == effect.metric } }
        let legend = VerdictLegend(shown.map(\.assessment), margins: content.margins, metrics: metrics)
        return Table(
            Table.Names("effects"), "Main effects and interactions of the 2×2×2 design.",
            "A main effect is the mean of the four variants with the component, minus the mean of the four without it. "
                + "An interaction is half the change in one component's effect when the other is switched on.",
            Table.texts("Effect") + metrics.map(Self.heading), rows,
            note: [.text(legend.sentences.joined(separator: " "))]
        ).explained(nil)
    }

    private func effectCell(
        _ components: [Ablation.Component], _ design: AblationDesign, _ metric: MetricInfo
    )
        -> Table.Cell
    {
        guard let effect = comparisons.effect(components, of: design, in: metric.id) else {
            return Table.Cell(NumberFormat.missing)
        }
        // The sign is the opposite of that in the table of contrasts, so the words are others, too.
        let words =
            switch effect.verdict {
            case .better: "helps"
            case .worse: "harms"
            case .higher: "positive"
            case .lower: "negative"
            case .equivalent, .notEnoughData: effect.words
            }
        return differenceCell(effect, of: metric, between: design.steps.map(\.with), remark: " " + words)
    }
}

// MARK: - The paper

extension ReportSections {
    /// Which variants do what the paper's do. The paper's own rows are in the section of published results.
    private var comparisonWithPaper: [Block] {
        guard let table = content.published?.table(PublishedResults.TableID.ablation) else { return [] }
        let note = (content.suite.ablationNote ?? "").replacing(Self.inferenceNote, with: "")
            .drop(while: \.isWhitespace)
        return agreement(with: table) + (note.isEmpty ? [] : [.paragraph([.text(String(note))])])
    }

    private func agreement(with table: PublishedTable) -> [Block] {
        let steps = PublishedStep.all(of: table, report).filter { leaders[$0.metric.id]?.isNoise != true }
        guard !steps.isEmpty else { return [] }
        let others = steps.filter { !$0.agrees }
        let metrics = steps.map(\.metric.title).uniqued()
        let finding: Block = .paragraph([
            .strong("Compared with the paper."),
            .text(
                " \(Headline.list(metrics)) \(metrics.count == 1 ? "moves" : "move") in the same direction as in the "
                    + "paper in \(steps.count - others.count) of \(CountText.text(steps.count, "ablation step"))"
                    + (others.isEmpty ? "." : "; the others are listed below.")),
        ])
        return others.isEmpty ? [finding] : [finding, .list(others.map { [.text($0.sentence)] })]
    }
}

// MARK: - Costs

extension ReportSections {
    private func costTable(_ systems: [System]) -> Table? {
        guard systems.contains(where: { system in content.costs.contains { $0.system == system.id } }) else {
            return nil
        }
        let isAblation = isAblation(systems)
        return Table(
            isAblation ? Table.Names("costs") : Table.Names("costs", latex: "cost", csv: "cost"),
            "Cost of generation.",
            "Time and memory were measured in this run. Memory is the peak host memory (RAM) of the process, which "
                + "includes the variants and metrics that ran before. TFLOP are counted for one forward pass of the U-Net: "
                + "all matrix products, or like the paper's profiler, which skips fused attention.",
            Table.texts(isAblation ? "Variant" : "Model")
                + Table.numbers(
                    "Seconds per video ↓", "Peak memory (host), GiB ↓", "U-Net TFLOP ↓",
                    "U-Net TFLOP, paper's count ↓"),
            systems.map { [Table.Cell($0.title)] + cost(of: $0) })
    }

    private func cost(of system: System) -> [Table.Cell] {
        /// Four digits, which tell the paper's variants apart.
        func teraflops(_ operations: Double?) -> String {
            guard let operations, operations >= 1e12 else {
                return NumberFormat.significant(operations.map { $0 / 1e12 })
            }
            return NumberFormat.fixed(operations / 1e12, decimals: 3)
        }
        let cost = content.costs.first { $0.system == system.id }
        return [
            NumberFormat.significant(cost?.secondsPerVideo), NumberFormat.gibibytes(cost?.peakMemory),
            teraflops(cost?.flopsPerForward), teraflops(cost?.profiledFlopsPerForward),
        ].map { Table.Cell($0) }
    }
}
