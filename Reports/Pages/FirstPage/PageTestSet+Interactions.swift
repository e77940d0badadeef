import Analysis
import Statistics

// Where the effect of one factor depends on another. Only a significant interaction counts: an effect that is significant at
// one level and not at the other may be the same at both.
extension PageTestSet {
    /// A line for each set of factors that interact. A factorial design also says so if none do.
    var interactions: [Finding] {
        guard !isBlock else { return [] }
        // That two trainings take different courses says nothing about which to choose.
        let stated = design.interactions.filter { Set($0.factors.map(\.kind)) != [.model, .checkpoint] }
        var findings = stated.compactMap { interaction in
            finding(about: interaction.contrast, of: interaction.factors.map { name(of: $0) })
        }
        for factorial in design.factorials {
            let owner = design.factorials.count > 1 ? " in \(factorial.title)" : ""
            findings += factorial.combinations.filter { $0.count > 2 }.compactMap { components in
                finding(about: factorial.contrast(of: components), of: components, scope: owner)
            }
        }
        let isTested = design.interactions.contains { interaction in
            metrics.contains { test(interaction.contrast, $0)?.isTested == true }
        }
        guard findings.isEmpty, isFactorial, isTested else { return findings }
        return [Finding(kind: .interaction, title: "No interaction is significant.", text: "")]
    }

    private func finding(about contrast: VariantContrast, of factors: [String], scope: String = "")
        -> Finding?
    {
        let leads = Effect(contrast, in: self).leads
        guard !leads.isEmpty else { return nil }
        let others = factors.count == 2 ? "the other" : "the others"
        // The name of a setting keeps its case, even at the start of a sentence.
        let subject = Phrase.list(factors).replacing(#/^the /#, with: "The ")
        return Finding(
            kind: .interaction, title: "\(subject) interact\(scope):",
            text: "the effect of each on \(names(leads.map(\.metric))) depends on \(others).",
            claims: leads.map { Claim(.interaction, $0.contrast, in: $0.metric, tests: [$0.test]) })
    }
}
