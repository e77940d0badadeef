import Analysis
import Files
import Generators

/// Joins checkpoints that were trained without some components into the ablation of one model.
///
/// For example, a plan lists a full checkpoint and one that was trained without T.Cond, with otherwise equal settings. They
/// become the rows "full" and "w/o T.Cond" of one model. The report then attributes their difference to the component, and not
/// to the weights.
struct RetrainedAblation {
    private(set) var variants: [PlannedVariant]
    private(set) var warnings: [String] = []

    init(_ planned: [PlannedVariant]) {
        variants = planned
        let candidates = planned.indices.filter {
            planned[$0].weightsSetting != nil && planned[$0].variant.toggles != nil
        }
        for ofCode in candidates.grouped(by: { planned[$0].codeTitle }) {
            let checkpoints = Set(ofCode.map { planned[$0].trainedWithout })
            guard checkpoints.count > 1 else { continue }

            let groups = ofCode.grouped { planned[$0].fixedSettings }
            let ablations = groups.filter(isAblation)
            for indices in ablations {
                let first = planned[indices[0]]
                join(
                    indices,
                    as: groups.count == 1 ? first.codeTitle : first.variant.model ?? first.variant.title)
            }
            if ablations.isEmpty, groups.count > 1 { warnOfDifferences(among: groups.map { planned[$0[0]] }) }
        }
    }

    /// Whether the components tell the checkpoints apart, and also the variants.
    private func isAblation(_ indices: [Int]) -> Bool {
        let ablated = indices.map { variants[$0] }
        let checkpoints = ablated.uniqued(by: \.weightsSetting)
        let distinct = ablated.uniqued { [$0.variant.toggles?.removed ?? [], $0.levels] }
        return checkpoints.count > 1 && Set(checkpoints.map(\.trainedWithout)).count == checkpoints.count
            && distinct.count == ablated.count
    }

    private mutating func join(_ indices: [Int], as model: String) {
        let rows = indices.compactMap { variants[$0].variant.toggles }
        let varied = (variants[indices[0]].abilities?.components ?? []).filter { component in
            Set(rows.map { $0.has(component) }).count > 1
        }
        for index in indices {
            variants[index].variant.model = model
            variants[index].variant.settings = variants[index].variant.settings?.map { setting in
                var changed = setting
                if setting.name == VariantSetting.weights { changed.level = nil }
                if varied.contains(where: { $0.name == setting.name }) { changed.level = setting.value }
                return changed
            }
        }
    }

    private mutating func warnOfDifferences(among variants: [PlannedVariant]) {
        let all = variants.map(\.fixedSettings)
        let names = Set(all.flatMap(\.keys)).filter { name in Set(all.map { $0[name] }).count > 1 }
        warnings.append(
            "the checkpoints have different components, but form no ablation, because their variants also differ in "
                + names.sorted().joined(separator: ", "))
    }
}

extension PlannedVariant {
    fileprivate var weightsSetting: String? {
        variant.weightsSetting?.value
    }

    fileprivate var trainedWithout: [ModelComponent] { abilities?.trainedWithout ?? [] }

    /// The name of the bundled model, or that of the adapter for the authors' code.
    fileprivate var codeTitle: String { custom?.title ?? ConsistI2VGenerator.descriptor.title }

    /// The settings other than the weights, the components and their flags, and those that exist only with a component.
    private var otherSettings: [VariantSetting] {
        let components = (abilities?.components ?? []).flatMap { [$0.name, $0.option] }
        let ignored = ModelVariants.frameInitSettings.union(components + [VariantSetting.weights])
        return (variant.settings ?? []).filter {
            let isVariedFrameInitSetting =
                $0.level != nil && ModelVariants.frameInitSettings.contains($0.name)
            return isVariedFrameInitSetting || !ignored.contains($0.name)
        }
    }

    fileprivate var fixedSettings: [String: String] {
        Dictionary(otherSettings.filter { $0.level == nil }.map { ($0.name, $0.value) }) { first, _ in first }
    }

    fileprivate var levels: [String] {
        otherSettings.compactMap { setting in setting.level.map { "\(setting.name)=\($0)" } }
    }
}
