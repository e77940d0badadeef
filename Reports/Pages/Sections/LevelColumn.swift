import Analysis
import Statistics

/// A column that shows the level of each variant in one factor.
///
/// A variant is a model with its settings. A factor is something that the experiment varies, and a level is a variant's value of
/// it. The factor is either a setting, such as `steps` with the levels 10 and 50, or a component: a part of the model that an
/// ablation switches on (✓) and off (✗).
package struct LevelColumn {
    package var title: String
    package var isComponent: Bool
    /// The level of each variant, by variant id. It is missing where the factor does not apply.
    package var texts: [String: String]

    /// Returns a column for each varied setting, then one for each varied component, except those that the user has hidden.
    ///
    /// The training step is a factor too, but gets no column, because the names of those variants already show it.
    package static func all(_ variants: [Variant], _ design: Design) -> [LevelColumn] {
        let names = FactorNames(variants, design)
        let settings = design.variedSettings.filter {
            $0.kind == .setting && !design.hiddenFactors.contains($0.name)
        }
        let settingColumns = settings.map { factor in
            LevelColumn(
                title: names.title(of: factor), isComponent: false,
                texts: design.variants.reduce(into: [:]) { texts, variant in
                    texts[variant.id] = design.printedLevel(of: variant.id, in: factor)
                })
        }
        let components = variants.variedComponents.filter { !design.hiddenFactors.contains($0) }
        return settingColumns + components.map { column(ofComponent: $0, title: design.titles[$0], variants) }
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

    /// The column with ✓ and ✗ in place of its levels, if all of them are words such as `true` and `false`. A flag of a custom
    /// model's script has such levels, although it counts as a setting. Any other column is unchanged.
    var withCheckMarks: LevelColumn {
        let states = texts.compactMapValues(ComponentLevel.isOn)
        guard !isComponent, states.count == texts.count else { return self }
        return LevelColumn(title: title, isComponent: true, texts: states.mapValues { $0 ? "✓" : "✗" })
    }

    var column: Table.Column { Table.Column(title, isComponent ? .centre : .trailing) }

    func cell(_ variant: Variant) -> Table.Cell { Table.Cell(texts[variant.id] ?? NumberFormat.missing) }
}
