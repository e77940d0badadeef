import Benchmarks
import Generators
import Planning
import Reports

/// Resolves the test sets of a plan, and checks that their models can be compared.
extension Plan {
    /// Resolves one of its configurations, with the checks that only a whole plan allows.
    package func resolve(_ configuration: RunConfiguration, with resolver: PlanResolver) throws
        -> ResolvedPlan
    {
        guard let testSet = testSets.first(where: { $0.name == configuration.reportFolder }) else {
            return try resolver.resolve(configuration)
        }
        let resolved: ResolvedPlan
        do {
            resolved = try resolver.resolve(configuration)
        } catch let error as RunnerError {
            guard case .unknown(RunnerError.category, _, _, _) = error else { throw error }
            throw problem("categories: \(error)", at: testSet.line)
        }
        if !configuration.usesCommonProtocol { try checkProtocol(of: resolved, testSet) }
        return resolved
    }

    /// Checks that all models generate videos of the same size and length, and that these and the frame rate fit the protocol
    /// if the plan names one. The variants of a single model may differ, because size and length can be factors of a sweep.
    private func checkProtocol(of resolved: ResolvedPlan, _ testSet: PlannedTestSet) throws {
        func refuse(_ text: String) -> RunnerError {
            problem("contradictory protocols: " + text, at: comparisonLine)
        }
        struct Form {
            var model: String
            var label: String
            var form: String
        }
        let generatedForms = resolved.sources.compactMap { source in
            source.cost.map {
                Form(
                    model: source.variant.model ?? source.variant.id, label: source.variant.id,
                    form: "\($0.width)×\($0.height), \($0.frames) frames")
            }
        }
        guard let first = generatedForms.first else { return }
        let formsOfFirstModel = Set(generatedForms.filter { $0.model == first.model }.map(\.form))
        let models = generatedForms.grouped(by: \.model)
        let allowed = resolved.plan.hashed.reportSettings?.allowed ?? Allowances()
        let isAllowed = [ConditionDifference.Kind.size, .length].contains(where: allowed.contains)
        if !isAllowed,
            let other = models.first(where: { formsOfFirstModel.isDisjoint(with: $0.map(\.form)) })?.first
        {
            throw refuse(
                "in the test set “\(testSet.id)”, “\(first.label)” generates videos of \(first.form), "
                    + "“\(other.label)” of \(other.form); add --protocol common, or set the same size and length under “options”"
            )
        }
        let imported = try testSet.importedModels.first.flatMap { try ImportedModel(file: $0).comparison }
        guard let named = run.comparison ?? imported, named != Variant.nativeProtocol else { return }
        let rule = try ComparisonProtocol.named(named)
        let rate = resolved.plan.testSet.settings.framesPerSecond
        let form = "\(rule.width)×\(rule.height), \(rule.frames) frames"
        // With a wrong frame rate, all models violate the protocol, and the first is named.
        let violator = rate == rule.framesPerSecond ? generatedForms.first(where: { $0.form != form }) : first
        if let first = violator {
            throw refuse(
                "\(rule.id) is \(form), \(rule.framesPerSecond) fps; in the test set “\(testSet.id)”, "
                    + "“\(first.label)” generates videos of \(first.form), \(rate) fps; set that size and "
                    + "length under “options”, or use the protocol native"
            )
        }
    }
}
