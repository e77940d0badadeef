// Reads a variant's settings and components (the parts of a model that an ablation switches on and off).
//
// ConsistI2V's variants store them in two special fields: `toggles` for its three components, and `gridPoint` for the two
// parameters of FrameInit. In this module, only this file reads the two fields. It converts them to settings without storing
// those in the variant, because `report.json` would then list them.
extension Variant {
    /// The settings that may be factors. Those without a level are factors only if they vary within a model.
    package var factorSettings: [VariantSetting] {
        var grid: [VariantSetting] = []
        if let steps = gridPoint?.steps, let stop = gridPoint?.stopFrequency.map(NumberFormat.short) {
            grid.append(VariantSetting(VariantSetting.noiseStep, "\(steps)", level: "\(steps)"))
            grid.append(VariantSetting(VariantSetting.stopFrequency, stop, level: stop))
        }
        // The generator's options repeat the toggles.
        let recorded = (settings ?? []).filter { setting in
            if setting.kind == .component { return true }
            let repeatsToggle = setting.kind == nil && Ablation.Component(rawValue: setting.name) != nil
            return setting.level != nil && !repeatsToggle
        }
        let switches = toggles ?? gridPoint.map { Ablation(frameInit: $0.steps != nil) }
        return grid + recorded + (switches?.settings ?? [])
    }

    /// The components that an ablation can switch on and off. A grid is not shown as an ablation, so its points have none.
    package var components: [VariantSetting] {
        (toggles?.settings ?? []) + (settings ?? []).filter { $0.kind == .component }
    }

    /// The row of the ConsistI2V paper's ablation, for published results; nil for other models.
    package var paperRow: Ablation? { toggles }

    package var isGridPoint: Bool { gridPoint != nil }

    /// The name of the variant's model, which all variants of that model share.
    var modelName: String {
        if let model { return model }
        guard !isGridPoint else { return "FrameInit grid" }
        // An option may have switched a component off, as a row of an ablation does.
        guard let label = ablation?.label, title.hasSuffix(" " + label) else { return title }
        return String(title.dropLast(label.count + 1))
    }

    package var weightsSetting: VariantSetting? { settings?.first { $0.name == VariantSetting.weights } }

    var isCheckpoint: Bool { settings?.contains { $0.kind == .checkpoint } == true }

    package var hasComponents: Bool { !components.isEmpty }

    package var removedComponents: [String] {
        components.filter { ComponentLevel.isOff($0.value) }.map(\.name)
    }

    var isFullModel: Bool { hasComponents && removedComponents.isEmpty }

    /// The components that its checkpoint was trained without.
    package var trainedWithout: [String] {
        let componentNames = components.map(\.name)
        return (settings ?? []).filter { $0.origin == .checkpoint }.map(\.name).filter(
            componentNames.contains)
    }

    /// The kinds of conditioning that ConsistI2V ran without, in weights that were trained with them.
    package var removedAtInference: [String] {
        // Nothing says how a script's weights were trained.
        let hasKnownWeights = settings?.contains { $0.name == VariantSetting.weights } ?? true
        guard let paperRow, hasKnownWeights else { return [] }
        let conditioning = [Ablation.Component.temporalConditioning, .spatialConditioning]
        return conditioning.filter { !paperRow[$0] }.map(\.rawValue).filter { !trainedWithout.contains($0) }
    }

    /// The components that the variant lacks, if its model has declared its components. It is nil for finished videos.
    package var ablation: Ablation? {
        if let toggles { return toggles }
        let isDeclared = hasComponents && components.allSatisfy { $0.origin?.isDescriptive == false }
        return isDeclared ? Ablation(without: removedComponents) : nil
    }
}

extension [Variant] {
    /// The baseline that the user has named, or else the default of a sweep of settings.
    var namedBaseline: Variant? {
        let defaults = filter { $0.isDefault == true }
        return first { $0.isBaseline == true } ?? (defaults.count == 1 ? defaults[0] : nil)
    }

    package var variesPaperRows: Bool { Set(compactMap(\.paperRow)).count > 1 }

    /// The components that tables show. As in the paper, ConsistI2V's three are shown if any of them varies.
    package var variedComponents: [String] {
        let ofPaper = variesPaperRows ? Ablation.Component.allCases.map(\.rawValue) : []
        let varied = flatMap(\.components).grouped(by: \.name).filter { sameName in
            let isOfPaper = sameName[0].level == nil && Ablation.Component(rawValue: sameName[0].name) != nil
            return sameName.contains { $0.level != nil } || !isOfPaper && Set(sameName.map(\.value)).count > 1
        }
        return (ofPaper + varied.map(\.[0].name)).uniqued()
    }

    package var isAblation: Bool { allSatisfy(\.hasComponents) && !variedComponents.isEmpty }
}

extension Ablation {
    fileprivate var settings: [VariantSetting] {
        Component.allCases.map { component in
            var setting = VariantSetting(component.rawValue, Self.level(isOn: self[component]))
            setting.kind = .component
            return setting
        }
    }
}

extension [Variant] {
    /// The variants without the levels in their titles that all variants of their model share: `Ours` for
    /// `Ours (weights final_checkpoint)`. A model that nobody has named keeps them, because they say what it is.
    var withoutConstantLevels: [Variant] {
        let byModel = Dictionary(grouping: self, by: \.model)
        return map { variant in
            guard let model = variant.model, variant.hasGivenName else { return variant }
            let components = variant.components.map(\.name)
            let levels = (variant.settings ?? []).filter { $0.level != nil && !components.contains($0.name) }
            let varied = levels.filter { setting in
                byModel[model, default: []].contains { other in
                    other.settings?.contains { $0.name == setting.name && $0.level != setting.level } == true
                }
            }
            func title(with settings: [VariantSetting]) -> String {
                let parts = settings.map { "\($0.name) \($0.level ?? "")" }
                return parts.isEmpty ? model : "\(model) (\(parts.joined(separator: ", ")))"
            }
            guard variant.title.hasPrefix(title(with: levels)) else { return variant }
            var short = variant
            short.title = title(with: varied) + variant.title.dropFirst(title(with: levels).count)
            return short
        }
    }
}

extension Variant {
    /// Whether its model has another name than that of its training's folder or of a bundled generator.
    fileprivate var hasGivenName: Bool {
        guard let model, !Self.bundledTitles.contains(model) else { return false }
        return weightsSetting?.checkpoint.map { !model.hasSuffix($0.training) } ?? true
    }
}
