import Analysis

/// The means as a paper prints them: a row for each variant, its levels, and a group of columns for each test set.
///
/// A level is a variant's value of something that the experiment varies, such as ✓ for FrameInit or `10` for `steps`. A measure
/// is one metric of one test set. Quoted rows are copied from other papers, and come before ours. A *part* of the results is one
/// test set. The *selection* is the user's choice of rows, columns and names, and a variant *competes* unless it is real videos
/// or a control.
struct PlainResultsTable {
    /// A column of numbers.
    private struct Values {
        var column: Table.Column
        var quoted: [Table.Cell]
        var measured: [Table.Cell]
    }

    private let results: SelectedResults
    private let name: String
    private let main: MainTable
    private let measures: [MainTable.Measure]
    private let style: TableStyle

    private var variants: [Variant] { main.variants }
    private var selection: Selection { results.selection }
    /// The names of the rows that are quoted from papers. They are the same in every test set.
    private var quotedNames: [String] { results.parts[0].quoted.map(\.name) }

    init(_ results: SelectedResults, name: String) {
        self.results = results
        self.name = name
        let shown = Set(results.parts.flatMap(\.context.content.variants).map(\.id))
        // The closure says which variants the marks may refer to. The table `ablation` compares its own rows, even if the
        // experiment's baseline is another model.
        let main = MainTable(whole: results.sources, design: results.design) { variant in
            name != "ablation" || shown.contains(variant.id) || results.wholeDesign.isInAblation(variant.id)
        }
        self.main = main
        measures = main.measures.filter { measure in
            main.variants.contains { main.result(measure, $0) != nil }
        }
        style = results.parts[0].context.report.style
    }

    /// The finished table, or nil if no metric has a value.
    var excerpt: TableExcerpt? {
        guard !measures.isEmpty else { return nil }
        var table = namesAndLevels
        for values in zip(results.parts, results.sources).flatMap({ values(of: $0, group: $1.name) }) {
            table.columns.append(values.column)
            for (row, cell) in (values.quoted + values.measured).enumerated() { table.rows[row].append(cell) }
        }
        let methods = main.testedDistances(of: measures)
        table.add(notes: legend.filter { !methods.contains($0) })
        if style.hasMarks { table.protocolNotes = methods }

        table = SelectedResults.completed(table, of: results.parts)
        if !quotedNames.isEmpty {
            let measured = table.rowSources?.first ?? ""
            table.rowSources =
                quotedNames.map { _ in "Quoted from another paper." } + variants.map { _ in measured }
        }
        var excerpt = TableExcerpt([.init(Document([.table(table)]))])
        excerpt.warnings = warnings
        return excerpt
    }

    // MARK: - Rows

    /// The table without its numbers. Quoted rows come first.
    private var namesAndLevels: Table {
        let levels = LevelColumn.all(results.allVariants, results.wholeDesign).map(\.withCheckMarks).filter {
            column in
            variants.contains { column.texts[$0.id] != nil }
        }
        let names = rowNames(beside: levels)
        let noun =
            names == variants.map(\.title) && !levels.isEmpty && quotedNames.isEmpty ? "Variant" : "Method"
        let columns = (names == nil ? [] : [Table.Column(noun)]) + levels.map(\.column)
        let noLevels = [Table.Cell](repeating: "", count: columns.count - 1)

        var rows = quotedNames.map { [Table.Cell($0, suffix: "*")] + noLevels }
        for (index, variant) in variants.enumerated() {
            let cells = levels.map { $0.cell(variant) }
            if let names {
                rows.append([Table.Cell(names[index])] + cells)
            } else {
                rows.append(variant.competes ? cells : [Table.Cell(variant.title)] + noLevels)
            }
        }

        let subject =
            name == "ablation" || variants.isAblation && variants.count > 1 && quotedNames.isEmpty
            ? "Ablation" : "Results"
        let title = "\(subject) on \(Phrase.list(results.parts.map(\.name)))."
        var table = Table(name, title, "", columns, rows)
        // One rule follows the quoted rows, if there are any, and others set real videos and controls apart.
        table.groupStarts = ([0] + variants.groupStarts).map { $0 + quotedNames.count }.filter { $0 > 0 }
        table.keyColumns = columns.count
        return table
    }

    /// Returns the names of the rows: the models if the level columns tell the variants apart, and otherwise the variants.
    ///
    /// - Returns: nil if the levels alone identify the rows. Real videos and controls then have their names in place of the
    ///   levels.
    private func rowNames(beside levels: [LevelColumn]) -> [String]? {
        let titles = variants.map(\.title)
        func hasLevels(_ variant: Variant) -> Bool {
            variant.hasComponents || results.wholeDesign.variant(variant.id)?.levels.isEmpty == false
        }
        func newName(_ variant: Variant) -> String? {
            hasLevels(variant) ? selection.names.variants[variant.id] : nil
        }
        let isRenamed = variants.contains { newName($0) != nil }
        // A variant's title spells out its levels. It is kept if there are no level columns or the user has renamed a row, unless
        // the user has hidden a factor, which the titles would reveal.
        let levelsCanReplaceTitles = !levels.isEmpty && !isRenamed
        guard levelsCanReplaceTitles || !selection.hiddenFactors.isEmpty else { return titles }

        let models = variants.map { variant -> String in
            guard hasLevels(variant) else { return variant.title }
            return newName(variant) ?? results.wholeDesign.variant(variant.id)?.model ?? variant.title
        }
        // Models and levels together must tell all rows apart.
        let keys = zip(variants, models).map { variant, model in [model] + levels.map { $0.texts[variant.id] }
        }
        guard Set(keys).count == keys.count else { return titles }
        // If all rows are of one model, whose name the user has not set, a column of names would say nothing.
        let competing = Set(zip(variants, models).filter(\.0.competes).map(\.1))
        let hasOneModel = competing.count == 1 && quotedNames.isEmpty
        if hasOneModel, !isRenamed, selection.names.models.isEmpty, !levels.isEmpty { return nil }

        // The model of an ablation from folders is called after its full variant, such as `full`, which misnames the others.
        let isCalledAfterVariant = results.allVariants.contains { variant in
            hasLevels(variant) && newName(variant) == nil && models.contains(variant.title)
        }
        return isCalledAfterVariant || models.contains(Variant.unnamed) ? titles : models
    }

    // MARK: - Numbers

    private func measures(of part: SelectedResults.Part) -> [MainTable.Measure] {
        measures.filter { main.context(of: $0) === part.context }
    }

    private func values(of part: SelectedResults.Part, group: String?) -> [Values] {
        var all = measures(of: part).map { measure in
            Values(
                column: measure.metric.plainColumn, quoted: part.quoted.map { $0.cell(measure.metric.id) },
                measured: variants.map { cell(measure, $0) })
        }
        if selection.showsSeconds, !all.isEmpty {
            let times = variants.map {
                Table.Cell(NumberFormat.significant(part.context.grid.seconds[$0.id]))
            }
            all.append(
                Values(
                    column: Table.Column("Time (s) ↓", .trailing),
                    quoted: part.quoted.map { $0.cell(QuotedRow.seconds) }, measured: times))
        }
        for index in all.indices { all[index].column.group = group }
        return all
    }

    private func cell(_ measure: MainTable.Measure, _ variant: Variant) -> Table.Cell {
        let context = main.context(of: measure)
        guard let variantOfTestSet = context.variantsByID[variant.id] else {
            return Table.Cell(NumberFormat.missing)
        }
        var cell = context.cell(measure.metric, variantOfTestSet)
        if style.hasMarks {
            cell.remarks.other = Self.withoutDegrees(main.mark(measure, variant)?.suffix ?? "")
        }
        return cell
    }

    // MARK: - Notes

    private var legend: [String] {
        var sentences: [String] = []
        if !quotedNames.isEmpty {
            let rows = results.parts.flatMap(\.quoted).filter { $0.source != nil }
            let sources = rows.grouped(by: \.source).map {
                "\(Phrase.list($0.map(\.name).uniqued())): \($0[0].source ?? "")"
            }
            let origin = sources.isEmpty ? "" : " (\(sources.joined(separator: "; ")))"
            sentences.append("*\u{A0}Quoted from another paper\(origin); not ranked or tested.")
        }
        if selection.showsSeconds {
            let isSubset = results.parts.contains { $0.context.content.hasTimesOfWholeSet }
            sentences.append("Time: seconds to generate one video\(isSubset ? ", over all categories" : "").")
        }
        if style.hasMarks {
            sentences += main.markLegend(of: measures, unit: "row", previous: "the row above", isBrief: true)
                .map(
                    Self.withoutDegrees)
        }
        return sentences
    }

    /// Replaces the report's sign for “not tested”, °, with `n.t.`, because in a paper it would read as degrees.
    private static func withoutDegrees(_ text: String) -> String {
        let sign = MainTable.Mark.untested.rawValue
        guard text.hasPrefix(sign) else { return text }
        return text == sign ? "\u{A0}n.t." : "(n.t.)" + text.dropFirst()
    }

    private var warnings: [String] {
        var warnings: [String] = []
        let isTimed = results.parts.contains { part in
            variants.contains { part.context.grid.seconds[$0.id] != nil }
        }
        if selection.showsSeconds, !isTimed {
            warnings.append("no variant has a time; only generated videos are timed")
        }

        // Papers print the same metric as 0.29 or as 29. Warn if a quoted value is at most 1, while all of ours print above 10.
        for part in results.parts {
            for metric in measures(of: part).map(\.metric) where metric.scale == 100 {
                let lowest = variants.compactMap { part.context.grid[$0.id, metric]?.mean }.min() ?? 0
                for row in part.quoted {
                    guard let value = row.values[metric.id].flatMap(Double.init), value <= 1, lowest > 0.1
                    else { continue }
                    warnings.append(
                        "\(row.name) is quoted with \(value) in \(Phrase.name(metric)), but the table prints this metric × 100"
                    )
                }
            }
        }
        return warnings
    }
}

extension MetricInfo {
    /// The metric's column in a plain table. Its title omits the scale, which the caption states.
    var plainColumn: Table.Column {
        let ending = (unit == "1" ? "" : " (\(unit))") + direction.arrow
        var column = Table.Column(title + ending, .trailing)
        column.shortTitle = shortTitle + ending
        return column
    }
}

extension [Variant] {
    /// The rows before which a plain table has a rule. It sets real videos and controls apart, which are not ranked.
    var groupStarts: [Int] { indices.dropFirst().filter { self[$0].competes != self[$0 - 1].competes } }
}
