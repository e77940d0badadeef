import Analysis
import Benchmarks
import Files

/// The variants of a plan with all that reports need to know of their design: models, factors and the baseline.
package struct PlannedDesign {
    /// The variants, in the order of their factors' levels.
    private(set) var variants: [PlannedVariant]
    /// The notes on guessed factors, and on a baseline that has no effect.
    private(set) var notes: [String] = []

    /// - Throws: `RunnerError.option` for a baseline that names no variant or several.
    init(_ planned: [PlannedVariant], _ configuration: RunConfiguration) throws {
        variants = planned
        if let name = configuration.baseline {
            try markBaseline(name, mayBeAbsent: configuration.testSetCount > 1)
        }
        let guess = FactorGuess(variants.map(\.variant))
        for (index, variant) in guess.variants.enumerated() { variants[index].variant = variant }
        variants = variants.inOrderOfLevels(\.variant)
        notes += guess.notes
    }

    /// - Parameter mayBeAbsent: whether the variant may belong to another test set of the sweep.
    private mutating func markBaseline(_ name: String, mayBeAbsent: Bool) throws {
        let designed = variants.map(\.variant).filter(\.competes)
        let matches = Self.variants(called: name, among: designed)
        if matches.count == 1, let index = variants.firstIndex(where: { $0.variant.id == matches[0].id }) {
            variants[index].variant.isBaseline = true
            return
        }

        let known = (matches.isEmpty ? designed : matches).map { "“\($0.id)”" }
        let choices = (known.prefix(8) + (known.count > 8 ? ["…"] : [])).joined(separator: ", ")
        guard matches.isEmpty, mayBeAbsent else {
            throw RunnerError.option(
                "--baseline", expected: "the name or the levels of one variant", found: name,
                advice: (matches.isEmpty ? "The variants are " : "It fits ") + choices + ".")
        }
        notes.append("the baseline “\(name)” is not among this test set's variants, \(choices)")
    }

    /// Finds variants by name, by levels such as `cfg=7.5,steps=25`, by the value of a factor, or by folder. The first rule
    /// that matches is used.
    package static func variants(called name: String, among all: [Variant]) -> [Variant] {
        let titles = all.withShortTitles.map(\.title)
        let assignments = name.split(separator: ",").map {
            $0.split(separator: "=", maxSplits: 1).map(String.init)
        }
        func has(_ variant: Variant, _ assignment: [String]) -> Bool {
            guard assignment.count == 2 else { return false }
            return variant.settings?.contains { setting in
                Spelling(setting.name) == Spelling(assignment[0])
                    && isSame(setting.level ?? setting.value, assignment[1])
            } == true
        }
        func described(_ variant: Variant) -> [VariantSetting] {
            variant.settings?.filter { $0.level != nil || $0.origin?.isDescriptive == true } ?? []
        }

        let folder = name.standardizedPath.fileName
        func hasExactName(_ index: Int) -> Bool { all[index].id == name || titles[index] == name }
        func hasAllLevels(_ index: Int) -> Bool {
            !assignments.isEmpty && assignments.allSatisfy { has(all[index], $0) }
        }
        func hasValue(_ index: Int) -> Bool {
            described(all[index]).contains { isSame($0.level ?? $0.value, name) }
        }
        func hasFolder(_ index: Int) -> Bool {
            all[index].id == folder || described(all[index]).contains { $0.value == folder }
        }
        func isRequestedFullModel(_ index: Int) -> Bool {
            Spelling(name) == Spelling("full") && all[index].ablation == Ablation()
        }
        func hasSimilarName(_ index: Int) -> Bool {
            [all[index].id, titles[index]].map(Spelling.init).contains(Spelling(folder))
        }

        let rules: [(Int) -> Bool] = [
            hasExactName, hasAllLevels, hasValue, hasFolder, isRequestedFullModel, hasSimilarName,
        ]
        return rules.lazy.map { all.indices.filter($0).map { all[$0] } }.first { !$0.isEmpty } ?? []
    }

    private static func isSame(_ level: String, _ other: String) -> Bool {
        level.lowercased() == other.lowercased() || Double(level).map { $0 == Double(other) } == true
    }
}
