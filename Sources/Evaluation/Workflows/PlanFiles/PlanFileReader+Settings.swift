import Benchmarks
import Files
import Foundation
import Generators
import Harness
import Yams

/// Reads the metrics, ablations and generator settings of a plan and of its test sets.
extension PlanFileReader {
    /// Returns the configuration that applies to all test sets.
    func configuration(
        _ fields: PlanFileFields, _ values: PlanValues, _ generators: [NamedGenerator], folders: [String]
    )
        -> RunConfiguration
    {
        var run = values.of { $0.group != .rate }.configuration
        run.folders = folders
        run.generators = generators.map(\.choice)
        run.settings = commonSettings(fields, for: run.generators)
        run.applyFrameRate(checked: values)
        check(run, generators, line: fields.node("options")?.line ?? PlanFileProblem.commandLine)

        run.ablationsOrigin = .plan
        run.ablations = ablations(fields, generators)
        run.metrics = metrics(fields)
        run.untilDecided = run.untilDecided.map { program($0) ?? $0 }
        run.reportSettings.omitsPublished = fields.flag("with_published") == false
        return run
    }

    /// Reads the metrics, ablations and options in which one test set differs from the rest of the plan.
    ///
    /// - Parameter common: the configuration of all test sets.
    func addSettings(
        _ fields: PlanFileFields, to entry: inout Plan.PlannedTestSet, _ generators: [NamedGenerator],
        common: RunConfiguration
    ) {
        entry.metrics = metrics(fields)
        if fields.node("ablations") != nil { entry.ablations = ablations(fields, generators) }
        guard let field = fields.node("options") else { return }
        entry.settings = options(field, origin: .testSet, for: common.generators)
        var run = common
        run.settings += entry.settings
        check(run, generators, line: field.line)
    }

    /// Reads `ablations`. Each row applies to the models that have its components.
    private func ablations(_ fields: PlanFileFields, _ generators: [NamedGenerator]) -> AblationRows? {
        guard let names = fields.texts("ablations") else { return nil }
        // The components of a custom model are known only once its script runs, so the rows are checked here only without one.
        let bundled = generators.compactMap { $0.choice.bundled?.descriptor.components }
        if bundled.count == generators.count {
            let ablatable = bundled.filter { !$0.isEmpty }.uniqued()
            if ablatable.isEmpty {
                problems.add(
                    "ablations: no model under “models” supports them", at: fields.line(of: "ablations"))
            }
            if ablatable.count == 1 { checkRows(names, of: ablatable[0], at: fields.line(of: "ablations")) }
        }
        return AblationRows(names.map(\.value).joined(separator: ","))
    }

    private func checkRows(_ names: [Placed<String>], of components: [ModelComponent], at line: Int) {
        var firstLines: [[Ablation]: Int] = [:]
        for name in names {
            let variants: [Ablation]
            do {
                variants = try AblationRows(name.value).variants(of: components)
            } catch {
                // An entry can list several variants, as `--rows` does, and may repeat one. The error then says more exactly what
                // is expected.
                var expected = AblationRows.expected(of: components)
                if case RunnerError.option(_, let expectation, _, _) = error { expected = expectation }
                problems.add("ablations: expected \(expected), found “\(name.value)”", at: name.line)
                continue
            }
            if let first = firstLines[variants] {
                problems.addRepeated("ablations: “\(name.value)”", at: name.line, first: first)
            }
            firstLines[variants] = firstLines[variants] ?? name.line
        }
        let rows = names.map(\.value)
        if problems.list.isEmpty,
            (try? AblationRows(rows.joined(separator: ",")).variants(of: components)) == nil
        {
            problems.add(
                "ablations: expected each variant once, found “\(rows.joined(separator: ", "))”", at: line)
        }
    }

    private func metrics(_ fields: PlanFileFields) -> [String]? {
        var seen: Set<String> = []
        return fields.texts("metrics")?.map { name in
            let isBuiltIn =
                MetricRegistry.isGroup(name.value) || !MetricRegistry.ids(named: name.value).isEmpty
            let table = RatedMetric.isTable(path(name.value)) ? path(name.value) : nil
            let program = isBuiltIn ? nil : table ?? program(name.value)
            if program == nil, let advice = MetricRegistry.advice(onSignIn: name.value) {
                problems.add(
                    "metrics: expected names without a sign, found “\(name.value)”. \(advice)", at: name.line)
            } else if !isBuiltIn, program == nil {
                problems.addUnknown("metric", name.value, MetricRegistry.suggestedNames, at: name.line)
            }
            if !seen.insert(name.value).inserted {
                problems.add("metrics: “\(name.value)” is listed twice", at: name.line)
            }
            return program ?? name.value
        }
    }
}
