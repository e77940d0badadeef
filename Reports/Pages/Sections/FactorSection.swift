import Analysis
import Statistics

/// The heading, table name and caption of the section about the factors. Ablations, grids and checkpoints keep the names that
/// papers and scripts know them by.
struct FactorNames {
    var heading = "Variants"
    var table = "variants"
    var caption = "The variants and their settings."
    var explanation = ""
    /// The word for one row of the table.
    var noun = "variant"
    /// The column titles of the factors whose titles differ from their names.
    var symbols: [String: String] = [:]

    init(_ variants: [Variant], _ design: Design) {
        if variants.count(where: \.isGridPoint) > 1 {
            heading = "FrameInit grid"
            table = "frameinit-grid"
            caption = "Motion against consistency."
            explanation =
                "τ: noise step of the static first-frame video; D₀: stop frequency of the low-pass filter in space and time. "
            noun = "setting"
            symbols = [VariantSetting.noiseStep: "τ", VariantSetting.stopFrequency: "D₀"]
        } else if variants.variesPaperRows {
            heading = "Ablation"
            table = "ablation"
            caption = "Ablation of ConsistI2V's components."
            explanation = "T.Cond and S.Cond: first-frame conditioning in the temporal and spatial layers. "
        } else if !variants.variedComponents.isEmpty {
            heading = "Ablation"
            table = "ablation"
            caption = "Ablation of the model's components."
        } else if design.variedSettings.map(\.kind) == [.checkpoint] {
            heading = "Checkpoints"
            table = "checkpoints"
            caption = "Checkpoints in the order of training."
            noun = "checkpoint"
        }
        symbols[VariantSetting.weights] = "checkpoint"
        symbols.merge(design.titles) { _, chosen in chosen }
    }

    func title(of factor: Factor) -> String { symbols[factor.name] ?? factor.name }
}

/// A column that shows the level of each variant in one factor.
package struct LevelColumn {
    package var title: String
    package var isComponent: Bool
    /// The level of each variant, by variant id. It is missing where the factor does not apply.
    package var texts: [String: String]

    /// The varied settings and components. The names of checkpoints say their steps.
    package static func all(_ variants: [Variant], _ design: Design) -> [LevelColumn] {
        let names = FactorNames(variants, design)
        let settings = design.variedSettings.filter {
            $0.kind == .setting && !design.hiddenFactors.contains($0.name)
        }.map { factor in
            LevelColumn(
                title: names.title(of: factor), isComponent: false,
                texts: design.variants.reduce(into: [:]) {
                    $0[$1.id] = design.printedLevel(of: $1.id, in: factor)
                })
        }
        return settings
            + variants.variedComponents.filter { !design.hiddenFactors.contains($0) }.map {
                column(ofComponent: $0, title: design.titles[$0], variants)
            }
    }

    private static func column(ofComponent name: String, title: String?, _ variants: [Variant]) -> LevelColumn
    {
        var texts: [String: String] = [:]
        for variant in variants {
            guard let component = variant.components.first(where: { $0.name == name }) else { continue }
            texts[variant.id] = ComponentLevel.isOff(component.value) ? "✗" : "✓"
        }
        return LevelColumn(title: title ?? name, isComponent: true, texts: texts)
    }

    /// The column with check marks if its levels mean on and off, as those of a script's flag do.
    var withCheckMarks: LevelColumn {
        let states = texts.compactMapValues(ComponentLevel.isOn)
        guard !isComponent, states.count == texts.count else { return self }
        return LevelColumn(title: title, isComponent: true, texts: states.mapValues { $0 ? "✓" : "✗" })
    }

    var column: Table.Column { Table.Column(title, isComponent ? .centre : .trailing) }

    func cell(_ variant: Variant) -> Table.Cell { Table.Cell(texts[variant.id] ?? NumberFormat.missing) }
}

/// The variants with their levels and values, the verdicts of the planned comparisons, and the charts.
struct FactorSection: ReportSection {
    let context: ReportContext

    private var names: FactorNames {
        let whole = context.withAllVariants
        return FactorNames(whole.content.variants, whole.design)
    }

    /// The charts and a few tables. Means and contrasts are omitted, because the summary and the table of differences have
    /// them.
    var blocks: [Block] {
        guard context.comparesVariants else { return [] }
        let tables = [bestTable(names), effectTable].compactMap(\.self).map(Block.table)
        let blocks = charts.factors.flatMap(figure) + tables + comparisonWithPaper
        return blocks.isEmpty ? [] : [.heading(2, names.heading)] + blocks
    }

    var namedTables: [Block] {
        guard context.comparesVariants else { return [] }
        let steps = design.steps.filter { comparisons.hasTested($0.variant, $0.baseline) }
        let tables = [
            variantTable(names), bestTable(names), contrastTable(steps.filter { $0.component == nil }),
            contrastTable(steps.filter { $0.component != nil }), effectTable,
        ]
        return tables.compactMap(\.self).map(Block.table)
    }

    /// Returns the table of the best variant in each metric, or nil unless a setting or the training step varies.
    private func bestTable(_ names: FactorNames) -> Table? {
        let rows = scoredMetrics.filter(\.measuresQuality).compactMap { metric -> [Table.Cell]? in
            let order = context.bestFirst(in: metric).filter { design.variant($0)?.levels.isEmpty == false }
            guard order.count > 1, !design.variedSettings.isEmpty else { return nil }
            let tests = order.dropFirst().map { report.test(VariantContrast($0, against: order[0]), metric) }
            let isTested = tests.allSatisfy { $0?.isTested == true }
            let close = Set(zip(order.dropFirst(), tests).filter { $1?.verdict != .worse }.map(\.0))
            let others = content.variants.filter { close.contains($0.id) }.map(\.title)
            let tied = others.isEmpty ? "none" : SettingsSummary.list(others)
            let isDisputed = context.aggregates.isDisputed(order[0], in: metric)
            let best = isDisputed ? NumberFormat.missing : content.title(of: order[0])
            return [metric.titleWithArrow, best, isTested ? tied : "not tested"].map {
                Table.Cell($0)
            }
        }
        guard !rows.isEmpty else { return nil }
        return Table(
            "best-\(names.noun)s", "The best \(names.noun) in each metric.",
            "Tied: not significantly worse than it.", Table.texts("Metric", "Best value", "Tied"), rows)
    }

    private func variantTable(_ names: FactorNames) -> Table {
        let variants = content.variants.filter {
            $0.hasComponents || $0.isControl == true || design.variant($0.id)?.levels.isEmpty == false
        }
        let levels = LevelColumn.all(content.variants, design)
        let tradeOffs = TradeOff.all(in: report)
        let motion =
            tradeOffs.isEmpty
            ? [] : Array(TradeOff.motionMetrics(among: scoredMetrics).reversed())
        let metrics = (motion + scoredMetrics).uniqued(by: \.id)
        let fronts = tradeOffs.map(\.variantsOnFront)
        let rows = variants.map { variant in
            [Table.Cell(variant.title)] + levels.map { $0.cell(variant) }
                + metrics.map { context.cell($0, variant) }
                + fronts.map { Table.Cell($0.contains(variant.id) ? "✓" : "") }
        }
        let front = "Front: no other \(names.noun) has both more motion and more consistency. "
        var table = Table(
            names.table, names.caption,
            "\(names.explanation)\(fronts.isEmpty ? "" : front)\(context.countPhraseInFull).",
            Table.texts(names.noun.withCapital) + levels.map(\.column) + metrics.map(\.tableColumn)
                + tradeOffs.map { .init("Front: \($0.consistency.title)", .centre) }, rows)
        table.add(notes: untestedNotes)
        table.scope.variants = variants.map(\.id)
        table.keyColumns = 1 + levels.count
        table.turnsToFit = true
        return withMarks(table.explained(nil), variants, metrics)
    }

    /// Gives the cells of the variants' table the marks of the first page.
    private func withMarks(_ plain: Table, _ variants: [Variant], _ metrics: [MetricInfo]) -> Table {
        // An ablation compares its own rows, even if the baseline of the experiment is a rival.
        let main = MainTable(whole: context) { variant in
            plain.name != "ablation" || variants.contains { $0.id == variant.id }
                || context.withAllVariants.design.isInAblation(variant.id)
        }
        // The table's note names the others.
        let tested = main.measures.filter { !main.isUntested($0) }
        var table = plain
        for (column, metric) in zip((plain.keyColumns ?? 1)..., metrics) {
            guard let measure = tested.first(where: { $0.metric.id == metric.id }) else { continue }
            for (row, variant) in variants.enumerated() {
                table.rows[row][column].emphasis = main.cell(measure, variant).emphasis
                table.rows[row][column].remarks.other = main.mark(measure, variant)?.suffix ?? ""
                table.rows[row][column].remarks.isUntested = false
            }
        }
        let legend =
            main.markLegend(of: tested, unit: "variant", previous: "the variant before")
            + main.boldLegend(of: table) + main.motionNotes
        table.explanation += legend.map { .text(" " + $0) }
        return table
    }

    /// Why columns have no marks.
    private var untestedNotes: [String] {
        func reason(_ metric: MetricInfo) -> String { context.leaders[metric.id]?.undecided?.text ?? "" }
        return scoredMetrics.filter { !reason($0).isEmpty && !report.isNoise($0) }.grouped(by: reason).map {
            "Not ranked: \(Phrase.names($0)) (\(reason($0[0])))."
        }
    }
}

// MARK: - Contrasts and effects

extension FactorSection {
    /// - Parameter steps: either all remove a component, or none does.
    private func contrastTable(_ steps: [Design.Step]) -> Table? {
        let wanted = Set(steps)
        let shown = comparisons.contrasts.filter { contrast in
            wanted.contains(contrast.step) && scoredMetrics.contains { $0.id == contrast.metric }
        }
        let metrics = scoredMetrics.filter { metric in shown.contains { $0.metric == metric.id } }
        guard !metrics.isEmpty else { return nil }
        let removesComponents = steps[0].component != nil
        var tests: [Assessment] = []
        let byStep = Dictionary(grouping: shown, by: \.step)
        let rows = steps.map { step in
            let baseline = context.variantsByID[step.baseline]
            let factor = design.titles[step.factor] ?? step.factor
            let models = [step.baseline, step.variant].compactMap { design.variant($0)?.model }
            let ends = [step.from, step.to].map { report.selection.names.title(ofLevel: $0, of: step.factor) }
            let levels = step.factor == Factor.modelName && models.count == 2 ? models : ends
            let change = removesComponents ? factor : "\(factor) \(levels[0]) → \(levels[1])"
            return [Table.Cell(change), Table.Cell(baseline?.title ?? step.baseline)]
                + metrics.map { metric in
                    guard let found = byStep[step]?.first(where: { $0.metric == metric.id })?.assessment
                    else {
                        return Table.Cell("not tested")
                    }
                    tests.append(found)
                    return Table.Cell(
                        [.text(NumberFormat.signed(found.difference, of: metric) + " "), found.span],
                        weights: [metric.weights])
                }
        }
        let legend = VerdictLegend(tests, margins: content.margins, metrics: metrics)
        let isComplete = shown.count == rows.count * metrics.count
        let gaps =
            isComplete ? [] : ["Not tested, without a number: the two variants do not have the same videos."]
        return Table(
            removesComponents ? "contrasts" : "changes",
            removesComponents ? "Effect of removing one component." : "Effect of changing one factor.",
            "Each row compares two variants that differ in this \(removesComponents ? "component" : "factor") only, on "
                + "the same samples and seeds: the value "
                + (removesComponents
                    ? "without it, minus the value with it."
                    : "after the change, minus the value before it."),
            Table.texts(removesComponents ? "Removed" : "Changed", "From") + metrics.map(\.tableColumn), rows,
            note: [.text((legend.sentences + gaps).joined(separator: " "))]
        ).explained(nil)
    }

    private var effectTable: Table? {
        let metrics = scoredMetrics.filter { metric in comparisons.effects.contains { $0.metric == metric.id }
        }
        guard !metrics.isEmpty else { return nil }
        let designs = design.factorials
        var tests: [Assessment] = []
        let rows = designs.flatMap { design in
            design.combinations.map { components in
                let name = components.map { self.design.titles[$0] ?? $0 }.joined(separator: " × ")
                return [Table.Cell(name + (designs.count > 1 ? " (\(design.title))" : ""))]
                    + metrics.map { metric in
                        guard let effect = comparisons.effect(components, of: design, in: metric.id) else {
                            return Table.Cell(NumberFormat.missing)
                        }
                        tests.append(effect)
                        return effectCell(effect, isInteraction: components.count > 1, metric)
                    }
            }
        }
        let legend = VerdictLegend(tests, margins: content.margins, metrics: metrics)
        let sizes = designs.map { $0.components.map { _ in "2" }.joined(separator: "×") }.uniqued()
        let size = sizes.count == 1 ? sizes[0] : "factorial"
        return Table(
            "effects", "Main effects and interactions of the \(size) design.",
            "A main effect is the mean of the variants with the component, minus the mean of those without it. "
                + "An interaction is half the change in one component's effect when the other is switched on.",
            Table.texts("Effect") + metrics.map(\.tableColumn), rows,
            note: [.text(legend.sentences.joined(separator: " "))]
        ).explained(nil)
    }

    private func effectCell(
        _ effect: Assessment, isInteraction: Bool, _ metric: MetricInfo
    ) -> Table.Cell {
        // The sign is the opposite of that in the table of contrasts, so the words are others, too.
        let words =
            switch effect.verdict {
            case .equivalent, .notEnoughData: effect.words
            case .better where !isInteraction: "helps"
            case .worse where !isInteraction: "harms"
            default: effect.difference > 0 ? "positive" : "negative"
            }
        return context.differenceCell(
            effect, of: metric, remark: " " + words)
    }

    // MARK: - The paper

    /// Says which ablation steps go in the same direction as in the paper. The paper's own rows are in `PublishedSection`.
    private var comparisonWithPaper: [Block] {
        guard let table = content.published?.table(PublishedResults.TableID.ablation) else { return [] }
        return agreement(with: table)
            + (content.testSet.ablationRemark.map { [.paragraph([.text($0)])] } ?? [])
    }

    private func agreement(with table: PublishedTable) -> [Block] {
        let steps = PublishedStep.all(of: table, report).filter {
            context.leaders[$0.metric.id]?.isNoise != true
        }
        guard !steps.isEmpty else { return [] }
        let others = steps.filter { !$0.agrees }
        let metrics = steps.map(\.metric.title).uniqued()
        let finding: Block = .paragraph([
            .strong("Compared with the paper."),
            .text(
                " \(Phrase.list(metrics)) \(metrics.count == 1 ? "moves" : "move") in the same direction as in the "
                    + "paper in \(steps.count - others.count) of \(CountText.text(steps.count, "ablation step"))"
                    + (others.isEmpty ? "." : "; the others are listed below.")),
        ])
        return others.isEmpty ? [finding] : [finding, .list(others.map { [.text($0.sentence)] })]
    }
}

/// The time and the operations that generating a video takes, for ConsistI2V's variants.
struct CostSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        costTable(content.variants.filter { $0.paperRow != nil }).map { [.table($0)] } ?? []
    }

    private func costTable(_ variants: [Variant]) -> Table? {
        guard variants.contains(where: { variant in content.costs.contains { $0.variantID == variant.id } })
        else {
            return nil
        }
        let isAblation = variants.isAblation
        return Table(
            "costs",
            "Cost of generation.",
            "Time was measured in this experiment. TFLOP are counted for one forward pass of the U-Net: "
                + "all matrix products, or like the paper's profiler, which skips fused attention.",
            Table.texts(isAblation ? "Variant" : "Model")
                + Table.numbers(
                    "Seconds per video ↓", "U-Net TFLOP ↓",
                    "U-Net TFLOP, paper's count ↓"),
            variants.map { [Table.Cell($0.title)] + cost(of: $0) })
    }

    private func cost(of variant: Variant) -> [Table.Cell] {
        /// Four digits, which tell the paper's variants apart.
        func teraflops(_ operations: Double?) -> String {
            guard let operations, operations >= 1e12 else {
                return NumberFormat.significant(operations.map { $0 / 1e12 })
            }
            return NumberFormat.fixed(operations / 1e12, decimals: 3)
        }
        let cost = content.costs.first { $0.variantID == variant.id }
        return [
            NumberFormat.significant(cost?.secondsPerVideo),
            teraflops(cost?.flopsPerForward), teraflops(cost?.profiledFlopsPerForward),
        ].map { Table.Cell($0) }
    }
}
