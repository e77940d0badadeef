import Analysis
import Statistics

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
