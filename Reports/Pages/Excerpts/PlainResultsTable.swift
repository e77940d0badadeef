/// The means as a paper prints them: a row for each variant, its levels, and a group of columns for each test set.
struct PlainResultsTable {
    private let results: SelectedResults
    private let name: String
    private let main: MainTable
    private let measures: [MainTable.Measure]
    private let style: TableStyle

    init(_ results: SelectedResults, name: String) {
        self.results = results
        self.name = name
        let main = MainTable(whole: results.sources, design: results.design)
        self.main = main
        measures = main.measures.filter { measure in main.systems.contains { main.group(measure, $0) != nil }
        }
        style = results.parts[0].context.report.style
    }

    /// nil if no metric has a value.
    var table: Table? {
        guard !measures.isEmpty else { return nil }
        let systems = main.systems
        let levels = LevelColumn.all(results.allSystems, results.wholeDesign).map(\.withCheckMarks).filter {
            column in
            systems.contains { column.texts[$0.id] != nil }
        }
        let names = rowNames(beside: levels)
        let noun = names == systems.map(\.title) && !levels.isEmpty ? "Variant" : "Method"
        let columns = (names == nil ? [] : [Table.Column(noun)]) + levels.map(\.column) + measures.map(column)
        let rows = systems.enumerated().map { index, system in
            var keys = levels.map { $0.cell(system) }
            if let names {
                keys.insert(Table.Cell(names[index]), at: 0)
            } else if !system.competes {
                keys = [Table.Cell(system.title)] + keys.dropFirst().map { _ in "" }
            }
            return keys + measures.map { cell($0, system) }
        }

        let subject = name == "ablation" || systems.isAblation ? "Ablation" : "Results"
        let title = "\(subject) on \(Phrase.list(results.parts.map(\.name)))."
        var table = Table(Table.Names(name), title, "", columns, rows, groupStarts: systems.groupStarts)
        table.keyColumns = columns.count - measures.count
        if style.hasMarks {
            table.add(
                notes: main.markLegend(of: measures, unit: "row", previous: "the row above").map(
                    Self.withoutDegrees))
        }
        return SelectedResults.completed(table, of: results.parts)
    }

    /// In a paper, the report's sign for “not tested” would read as degrees.
    private static func withoutDegrees(_ text: String) -> String {
        let sign = MainTable.Mark.untested.rawValue
        guard text.hasPrefix(sign) else { return text }
        return text == sign ? "\u{A0}n.t." : "(n.t.)" + text.dropFirst()
    }

    /// The models, where the levels say the rest, or else the variants.
    ///
    /// - Returns: nil if the levels say it all. Real videos and controls then have their names in place of the levels.
    private func rowNames(beside levels: [LevelColumn]) -> [String]? {
        let systems = main.systems
        let titles = systems.map(\.title)
        func hasLevels(_ system: System) -> Bool {
            system.hasComponents || results.wholeDesign.variant(system.id)?.levels.isEmpty == false
        }
        let isRenamed = systems.contains { hasLevels($0) && results.selection.names.variants[$0.id] != nil }
        guard !levels.isEmpty, !isRenamed else { return titles }

        let models = systems.map {
            (hasLevels($0) ? results.wholeDesign.variant($0.id)?.model : nil) ?? $0.title
        }
        let keys = zip(systems, models).map { system, model in [model] + levels.map { $0.texts[system.id] } }
        guard Set(keys).count == keys.count else { return titles }
        let competing = Set(zip(systems, models).filter(\.0.competes).map(\.1))
        guard competing.count != 1 || !results.selection.names.models.isEmpty else { return nil }

        // The model of an ablation from folders is called after its full variant, such as `full`, which misnames the others.
        let isCalledAfterVariant = results.allSystems.contains { hasLevels($0) && models.contains($0.title) }
        return isCalledAfterVariant || models.contains(System.unnamed) ? titles : models
    }

    private func column(_ measure: MainTable.Measure) -> Table.Column {
        var column = measure.metric.plainColumn
        column.group = measure.suite
        return column
    }

    private func cell(_ measure: MainTable.Measure, _ system: System) -> Table.Cell {
        let context = main.context(of: measure)
        guard let own = context.systemsByID[system.id] else { return Table.Cell(NumberFormat.missing) }
        var cell = context.cell(measure.metric, own)
        if style.hasMarks {
            cell.remarks.other = Self.withoutDegrees(main.mark(measure, system)?.suffix ?? "")
        }
        return cell
    }
}

extension MetricInfo {
    /// The caption of a plain table says which values are scaled.
    var plainColumn: Table.Column {
        let ending = (unit == "1" ? "" : " (\(unit))") + direction.arrow
        var column = Table.Column(title + ending, .trailing)
        column.shortTitle = shortTitle + ending
        return column
    }
}

extension [System] {
    /// The rows before which a plain table has a rule. It sets real videos and controls apart, which are not ranked.
    var groupStarts: [Int] { indices.dropFirst().filter { self[$0].competes != self[$0 - 1].competes } }
}
