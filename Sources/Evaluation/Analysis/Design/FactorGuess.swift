import Foundation

/// Reads factors and the baseline from the names of models, where a name allows only one reading.
///
/// A factor is something that the variants differ in, and its levels are its values. Three forms of names are read:
/// - `cfg=5` and `cfg=7.5` are two levels of the setting `cfg`.
/// - `checkpoint-500`, `checkpoint-1000` and `checkpoint-1500` are training steps of one model.
/// - `wo_frameinit` beside `full` is an ablation of the component `frameinit`.
///
/// *Finished* videos are those that were made elsewhere, so that only their names or a table can say how they differ.
///
/// A run does this once, before its first video, and records the result. ``Design`` reads only recorded values.
package struct FactorGuess {
    /// The variants in the given order, with the guessed models and factors.
    package private(set) var variants: [Variant]
    /// Notes that tell the user what was guessed.
    package private(set) var notes: [String] = []

    private static let fewestCheckpoints = 3
    /// Samplers take at most this many steps, so a larger number of steps is one of training.
    private static let mostSamplerSteps = 1000
    private static let checkpointFactors = ["checkpoint", "ckpt", "epoch", "iter", "iteration"]

    package init(_ variants: [Variant]) {
        self.variants = variants
        readModelsOfPaperRows()
        readAssignments()
        readCheckpoints()
        readRemovals()
        classifyValues()
        readBaseline()
    }

    /// The variants that share a name of their model.
    private struct Model {
        var name: String
        /// Indices into `variants`.
        var indices: [Int]
    }

    private func models(where isIncluded: (Variant) -> Bool) -> [Model] {
        let positions = variants.indices.filter { variants[$0].competes && isIncluded(variants[$0]) }
        return positions.grouped { variants[$0].modelName }.map {
            Model(name: variants[$0[0]].modelName, indices: $0)
        }
    }

    private mutating func assign(_ settings: [VariantSetting], to model: Model, renaming name: String) {
        for index in model.indices {
            let all = settings + (variants[index].settings ?? [])
            variants[index].model = name
            variants[index].settings = all.isEmpty ? nil : all
        }
    }

    private mutating func note(_ reading: String, from models: [Model]) {
        let names = Phrase.list(models.map { "“\(Phrase.abridged($0.name))”" }, atMost: 2, of: "name")
        notes.append("guessed from \(names): \(reading)")
    }

    /// Gives a model to variants such as “Ours w/o FrameInit” that a plan lists one by one. They match a row of the paper's
    /// ablation (`paperRow`), but name no model. It is the title without the “w/o …”, or else the model of the full variant.
    private mutating func readModelsOfPaperRows() {
        let full = variants.first { $0.paperRow == Ablation() }?.modelName ?? ""
        for index in variants.indices where variants[index].model == nil && variants[index].paperRow != nil {
            let title = variants[index].title
            guard title.contains("w/o") else { continue }
            let name = title.replacing(
                #/ ?w/o (?:(?:FrameInit|T\.Cond\.?|S\.Cond\.?)(?:, | & )?)+/#, with: "")
            variants[index].model = name.isEmpty ? full : name
        }
    }
}

// MARK: - key=value

extension FactorGuess {
    /// Reads settings from names such as `cfg=7.5,steps=25`.
    private mutating func readAssignments() {
        let candidates = models { $0.isFinished }.filter { $0.name.contains("=") }
        guard candidates.count > 1, let names = AssignedNames(candidates.map(\.name)) else { return }
        let varied = names.variedKeys
        // Names such as `epoch=3` are left to `readCheckpoints`, if there are enough for a series. `steps=25` is a sampler's
        // setting.
        let isCheckpoint = varied.count == 1 && CheckpointName("\(varied[0])=1") != nil && varied != ["steps"]
        guard !varied.isEmpty, !isCheckpoint || candidates.count < Self.fewestCheckpoints else { return }

        for (model, reading) in zip(candidates, names.readings) {
            let settings = zip(names.keys, reading.values).map { VariantSetting($0, $1, origin: .name) }
            let name = reading.prefix.isEmpty ? Variant.unnamed : reading.prefix
            assign(settings, to: model, renaming: name)
        }
        note("the variants differ in \(Phrase.list(varied))", from: candidates)
    }
}

// MARK: - Checkpoints

extension FactorGuess {
    private struct Checkpoint {
        var model: Model
        var name: CheckpointName
    }

    /// Models whose names differ only in a training step are one model with that factor.
    private mutating func readCheckpoints() {
        let knownSeries = Set(variants.filter(\.isCheckpoint).map(\.modelName))
        let all = models { !$0.isCheckpoint }.compactMap { model in
            CheckpointName(model.name).map { Checkpoint(model: model, name: $0) }
        }
        // A pattern is a name with `#` in place of its step. If two patterns are equal without their digits, as `cfg5-step#` and
        // `cfg7-step#` are, the names vary in another number as well.
        let patterns = all.map(\.name.pattern).uniqued()
        let haveOtherNumbers =
            Set(patterns.map { $0.filter { !$0.isNumber && $0 != "." } }).count < patterns.count

        for series in all.grouped(by: \.name.pattern) {
            let first = series[0].name
            let steps = series.map(\.name.step)
            let hasEnoughSteps = series.count >= Self.fewestCheckpoints && Set(steps).count == steps.count
            let isTraining = Self.isTraining(steps, pattern: first.pattern, amongSettings: haveOtherNumbers)
            guard hasEnoughSteps && isTraining || knownSeries.contains(first.pattern) else { continue }

            for checkpoint in series {
                let step = "\(checkpoint.name.step)"
                var setting = VariantSetting(
                    first.isEpoch ? "epoch" : "step", step, origin: .name, level: step)
                setting.kind = .checkpoint
                assign([setting], to: checkpoint.model, renaming: first.pattern)
            }
            note("these are checkpoints of one training run", from: series.map(\.model))
        }
    }

    /// Returns whether the numbers in some names are training steps, rather than job numbers or sampler steps.
    ///
    /// - Parameter amongSettings: whether other numbers vary in the names, too.
    private static func isTraining(_ steps: [Int], pattern: String, amongSettings: Bool) -> Bool {
        let largest = steps.max() ?? 0
        // Names that are only small or consecutive numbers belong to jobs or samples.
        if pattern == "#" {
            let hasGaps = largest - (steps.min() ?? 0) >= steps.count
            return hasGaps && largest > 2 * steps.count
        }
        guard largest <= mostSamplerSteps else { return true }

        // Small numbers may count the steps of a sampler. `steps25` and `25steps` are taken as such, and so is `step25` in a
        // grid.
        let letters = pattern.lowercased().filter { $0.isLetter || $0 == "#" }
        if letters.contains("steps#") || letters.contains("#steps") { return false }
        return !(letters.contains("step#") && amongSettings)
    }
}

// MARK: - Ablations

extension FactorGuess {
    private struct Removal {
        var model: Model
        var name: RemovalName
    }

    /// `wo_X` beside `full` is the same model without the component X.
    private mutating func readRemovals() {
        let finished = models { $0.isFinished && !$0.hasComponents }
        let names = finished.map(\.name)
        let shortened = names.withoutCommonEnding
        // An ending that all names share, such as `_seed0`, is dropped. But in `with_saf` and `wo_saf` it is the component, so
        // the short names are used only if a removal can still be read from them.
        let hasRemovals = shortened.contains { RemovalName($0) != nil }
        let candidates = zip(finished, hasRemovals ? shortened : names).map {
            Model(name: $1, indices: $0.indices)
        }
        let removals = candidates.compactMap { model in
            RemovalName(model.name).map { Removal(model: model, name: $0) }
        }
        let removalNames = Set(removals.map(\.model.name))
        let others = candidates.filter { !removalNames.contains($0.name) }

        for family in removals.grouped(by: { Spelling($0.name.prefix) }) {
            // The components that each name lacks. Two names that lack the same ones would be ambiguous.
            let removed = RemovalName.components(of: family.map(\.name))
            let components = removed.flatMap(\.self).uniqued().inOrderOfComponents
            guard Set(removed.map(Set.init)).count == removed.count,
                let full = fullModel(among: others, prefix: family[0].name.prefix, components)
            else { continue }

            for (model, absent) in zip([full] + family.map(\.model), [[]] + removed) {
                let settings = components.map {
                    VariantSetting($0, Ablation.level(isOn: !absent.contains($0)), origin: .name)
                }
                assign(settings, to: model, renaming: full.name)
            }
            note(
                "an ablation of \(Phrase.list(components)), with “\(full.name)” as the full model",
                from: family.map(\.model))
        }
    }

    /// Finds the model of an ablation that has all components, by a name such as `full` or `ours`.
    private func fullModel(among models: [Model], prefix: String, _ components: [String]) -> Model? {
        let everything = components.joined()
        var names = [
            prefix + "full", prefix + "full model", prefix + "with" + everything, prefix + "w" + everything,
        ]
        names += prefix.isEmpty ? ["ours full", "ours"] : [prefix, "full"]
        let ungrouped = models.filter { !variants[$0.indices[0]].hasComponents }
        for name in names {
            let found = ungrouped.filter { Spelling($0.name) == Spelling(name) }
            if found.count == 1 { return found[0] }
        }
        // A baseline among several models may be a competitor.
        guard ungrouped.count == 1, ungrouped[0].indices.contains(where: { variants[$0].isBaseline == true })
        else { return nil }
        return ungrouped[0]
    }
}

// MARK: - Baseline

extension FactorGuess {
    /// Takes the first variant with “baseline” in its title, or titled “base”, as the baseline. A variant that lacks a
    /// component is never taken, because in `wo_baseline_loss` the word names the component.
    private mutating func readBaseline() {
        let candidates = variants.indices.filter { variants[$0].competes }
        let isKnown = variants.contains { $0.isBaseline == true || $0.isGuessedBaseline == true }
        guard candidates.count > 1, !isKnown else { return }

        for index in candidates {
            let variant = variants[index]
            let title = variant.title.lowercased()
            guard title.contains("baseline") || title == "base", variant.removedComponents.isEmpty else {
                continue
            }
            variants[index].isGuessedBaseline = true
            note(
                "the others are compared with this model; choose another with --baseline",
                from: [Model(name: variant.title, indices: [index])])
            return
        }
    }
}

// MARK: - Kinds of factors

extension FactorGuess {
    /// A value that describes finished videos is a factor if it varies.
    private mutating func classifyValues() {
        let described = variants.flatMap { $0.settings ?? [] }.filter(\.isUnclassified)
        var kinds = Dictionary(grouping: described, by: \.name).compactMapValues { sameName in
            Self.kind(ofFactor: sameName[0].name, levels: sameName.map(\.value).uniqued())
        }
        joinKeysThatVaryTogether(&kinds)
        for index in variants.indices {
            variants[index].settings = variants[index].settings?.map { setting in
                guard setting.isUnclassified, let kind = kinds[setting.name] else { return setting }
                var factor = setting
                factor.level = setting.value
                factor.kind = kind
                return factor
            }
        }
    }

    /// In `epoch=0-step=500`, `epoch=1-step=1000` and so on, no two variants differ in one key alone. So only one key is a
    /// factor, and the others describe its levels.
    private func joinKeysThatVaryTogether(_ kinds: inout [String: VariantSetting.Kind]) {
        let rows = variants.map { ($0.settings ?? []).filter { $0.origin?.isDescriptive == true } }.filter {
            !$0.isEmpty
        }
        // Between two variants, all keys vary together.
        guard rows.count >= Self.fewestCheckpoints else { return }
        /// The number of different combinations of values that the variants have in these keys.
        func combinationCount(_ keys: String...) -> Int {
            Set(rows.map { row in keys.map { key in row.first { $0.name == key }?.value } }).count
        }
        func isTraining(_ key: String) -> Bool {
            (Self.checkpointFactors + ["step", "global_step"]).contains(key.lowercased())
                && rows.joined().allSatisfy { $0.name != key || VariantSetting.position(of: $0.value) != nil }
        }
        let varied = rows.joined().map(\.name).uniqued().filter { combinationCount($0) > 1 }
        let trainingKeys = varied.filter(isTraining)
        // A step is finer than an epoch, so it goes first.
        let isEpoch = { (key: String) in key.lowercased() == "epoch" }
        var remaining = (trainingKeys.filter { !isEpoch($0) } + trainingKeys + varied).uniqued()[...]
        while let mainKey = remaining.popFirst() {
            let isSeries = isTraining(mainKey) && combinationCount(mainKey) >= Self.fewestCheckpoints
            // A key depends on the main key if it adds no combination. In a series of checkpoints that is enough, since several
            // may have the same epoch or loss. Otherwise the two keys must correspond one to one.
            let dependentKeys = remaining.filter { key in
                combinationCount(mainKey, key) == combinationCount(mainKey)
                    && (isSeries || combinationCount(key) == combinationCount(mainKey))
            }
            remaining.removeAll(where: dependentKeys.contains)
            for key in dependentKeys { kinds[key] = nil }
            if dependentKeys.contains(where: isTraining), kinds[mainKey] != nil {
                kinds[mainKey] = .checkpoint
            }
        }
    }

    /// Returns the kind of a factor, or nil if its value does not vary.
    private static func kind(ofFactor name: String, levels: [String]) -> VariantSetting.Kind? {
        guard levels.count > 1 else { return nil }
        if levels.count == 2, Set(levels.compactMap(ComponentLevel.isOn)).count == 2 { return .component }

        let positions = levels.compactMap(VariantSetting.position(of:))
        guard positions.count == levels.count else { return .setting }
        let isTrainingStep =
            name.lowercased() == "step" && positions.contains { $0 > Double(mostSamplerSteps) }
        return isTrainingStep || checkpointFactors.contains(name.lowercased()) ? .checkpoint : .setting
    }
}

extension VariantSetting {
    fileprivate var isUnclassified: Bool { kind == nil && origin?.isDescriptive == true }
}

extension Variant {
    /// Whether its videos came finished. In a report, only the settings tell, because no variant has a generator there.
    var isFinished: Bool {
        guard let settings else { return kind == .imported && !hasComponents && !isGridPoint }
        return !settings.isEmpty && settings.allSatisfy { $0.origin?.isDescriptive == true }
    }
}

extension ReportContent {
    /// A copy whose variants have their factors, guessed if none were recorded, and are in the order of the tables.
    var withFactors: ReportContent {
        var content = self
        if !hasRecordedFactors {
            let guess = FactorGuess(variants)
            content.variants = guess.variants
            content.add(guess.notes.map(Note.routine))
        }
        content.variants = content.variants.inOrderOfTables
        return content
    }
}
