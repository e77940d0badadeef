/// Lists for a report's set-up which settings were varied and which were held fixed, over the competing variants.
package struct SettingsSummary {
    /// One setting, with the variants that have each of its values.
    package struct Row {
        package struct Value {
            package var text: String
            package var origins: [VariantSetting.Origin]
            var models: [String]
        }

        package var name: String
        package var values: [Value]
        var isFactor: Bool
    }

    package let rows: [Row]
    private let factors: [Factor]
    private let checkpoints: [VariantSetting.Checkpoint]

    /// More levels are shortened to the first and the last ones.
    private static let longestList = 8

    package init(_ variants: [Variant], _ design: Design) {
        factors = design.factors.filter { $0.levels.count > 1 }
        checkpoints = variants.compactMap(\.weightsSetting?.checkpoint).uniqued()
        var factorNames = Set(factors.map(\.name))
        if factorNames.contains(VariantSetting.stopFrequency) { factorNames.formUnion(["ds", "dt"]) }
        // A checkpoint is listed with its training, so its path is no setting to show.
        let entries = variants.filter(\.competes).flatMap { variant in
            (variant.settings ?? []).filter { $0.checkpoint == nil }.map {
                (setting: $0, model: design.variant(variant.id)?.model ?? variant.title)
            }
        }
        rows = entries.grouped(by: \.setting.name).map { group in
            let values = group.grouped(by: \.setting.value).map { sameValue in
                Row.Value(
                    text: sameValue[0].setting.value,
                    origins: sameValue.compactMap(\.setting.origin).uniqued(),
                    models: sameValue.map(\.model).uniqued())
            }
            let name = group[0].setting.name
            return Row(name: name, values: values, isFactor: factorNames.contains(name))
        }
    }

    /// Returns a line for each training run, such as `run: checkpoint-500 (1a2b3c4d), final_checkpoint (5e6f7a8b)`. It also
    /// says where a lone U-Net takes its VAE and text encoder from.
    ///
    /// - Parameter isComplete: whether long lists of checkpoints are given in full.
    package func trainings(isComplete: Bool) -> [String] {
        checkpoints.grouped(by: \.training).map { group in
            let first = group[0]
            let names = group.map { "\($0.name) (\($0.sha256.prefix(8)))" }
            let list = isComplete ? names.joined(separator: ", ") : Self.list(names)
            let sources = group.map(\.otherParts).filter { !$0.isEmpty }.uniqued().map { parts in
                parts[0] == parts[1]
                    ? "VAE and text encoder from \(parts[0])"
                    : "VAE from \(parts[0]) and text encoder from \(parts[1])"
            }
            let sourcesSuffix =
                sources.isEmpty ? "" : "; lone U-Nets take the \(sources.joined(separator: ", or "))"
            return (first.name == first.training ? "" : "\(first.training): ") + list + sourcesSuffix
        }
    }

    /// `text-guidance (1, 4, 7.5)` for each factor.
    package var varied: [String] { factors.map { "\($0.name) (\(Self.list($0.levels.map(\.name))))" } }

    /// `steps 10 (quick), 50 (slow)` for each setting that differs although it is no factor.
    package var differing: [String] {
        rows.filter { !$0.isFactor && $0.values.count > 1 }.map { row in
            let models = row.values.flatMap(\.models)
            let hasOneValuePerModel = Set(models).count == models.count
            let values = row.values.map {
                $0.text + (hasOneValuePerModel ? " (\(Self.list($0.models)))" : "")
            }
            return "\(row.name) \(Self.list(values))"
        }
    }

    /// `steps 50` for each setting with one value, or `steps 50 (Wan)` if other models lack it.
    package var fixed: [String] { fixed { _ in true } }

    package func fixed(where isIncluded: (Row) -> Bool) -> [String] {
        let models = Set(rows.flatMap(\.values).flatMap(\.models))
        return rows.filter { !$0.isFactor && $0.values.count == 1 && isIncluded($0) }.map { row in
            let value = row.values[0]
            let owners = value.models.count < models.count ? " (\(Self.list(value.models)))" : ""
            return "\(row.name) \(value.text)\(owners)"
        }
    }

    package static func list(_ texts: [String]) -> String {
        guard texts.count > longestList else { return texts.joined(separator: ", ") }
        return (texts.prefix(3) + ["…"] + texts.suffix(2)).joined(separator: ", ") + "; \(texts.count) values"
    }
}
