import Analysis
import Statistics

/// The variants with their levels and values, the verdicts of the planned comparisons, and the charts.
///
/// A factor is something that the experiment varies, such as `steps` or the component FrameInit, and a level is a variant's
/// value of it. A planned comparison, or step, is between two variants that differ in exactly one factor. A *contrast* is the
/// result of a step in one metric. The *marks*, such as ▲, are the verdicts of the first page's table.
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

    /// All tables of the section, including those that `blocks` omits.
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
            func names(where isMeant: (Assessment?) -> Bool) -> String {
                let others = content.variants.filter { variant in
                    order.dropFirst().contains(variant.id)
                        && isMeant(report.test(VariantContrast(variant.id, against: order[0]), metric))
                }
                return others.isEmpty ? "none" : others.map(\.title).joined(separator: ", ")
            }
            // A rival without levels is not in this table, so its format disputes nothing here.
            let isDisputed =
                report.ranking?.suspects(in: metric) {
                    ($0 == order[0] && order.contains($1)) || ($1 == order[0] && order.contains($0))
                }.isEmpty == false
            let best = isDisputed ? NumberFormat.missing : content.title(of: order[0])
            let equivalent = names { $0?.verdict == .equivalent }
            let open = names { ($0?.verdict ?? .notEnoughData) == .notEnoughData }
            return [metric.titleWithArrow, best, equivalent, open].map { Table.Cell($0) }
        }
        guard !rows.isEmpty else { return nil }
        var table = Table(
            "best-\(names.noun)s", "The \(names.noun) with the best mean in each metric.",
            "Equivalent: shown to be as good, within the margin. Undecided or not tested: they may be as good, or far worse. "
                + "The others are significantly worse.",
            Table.texts("Metric", "Best value", "Equivalent", "Undecided or not tested"), rows)
        let caveat = PageTestSet(whole: context).motionLineOfPlainTable
        table.add(notes: [caveat?.text(isBrief: true).withCapital].compactMap(\.self))
        return table
    }

    /// A row for each variant, with its levels and means. Where motion and consistency trade off, the metrics of motion come
    /// first, and a last column ticks the variants on the Pareto front.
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
        // The closure says which variants the marks may refer to. The table `ablation` compares its own rows, even if the
        // experiment's baseline is another model.
        let main = MainTable(whole: context) { variant in
            plain.name != "ablation" || variants.contains { $0.id == variant.id }
                || context.withAllVariants.design.isInAblation(variant.id)
        }
        // Metrics without any test get no marks. `untestedNotes` says why.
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
                    guard let test = byStep[step]?.first(where: { $0.metric == metric.id })?.assessment
                    else {
                        return Table.Cell("not tested")
                    }
                    tests.append(test)
                    return Table.Cell(
                        [.text(NumberFormat.signed(test.difference, of: metric) + " "), test.span],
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
        // An effect is that of having a component, and a contrast that of removing it. Their signs are opposite, so other words
        // than “better” and “worse” are used here.
        let words =
            switch effect.verdict {
            case .equivalent, .notEnoughData: effect.words
            case .better where !isInteraction: metric.merit?.gain.wordsOfEffect ?? effect.words
            case .worse where !isInteraction: metric.merit?.loss.wordsOfEffect ?? effect.words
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
