import Benchmarks
import Files
import Foundation
import Harness
import Store
import Yams

/// A plan file, or the name of a plan that comes with the program, with the values that replace its own.
package struct PlanSource: Sendable {
    /// As the user gave it. A bundled plan behaves like a file of this name in the working directory.
    package let name: String
    package let overrides: PlanOverrides
    package let isBundled: Bool
    private let file: String

    package static let bundled = ["paper"]

    /// A file of the user's takes precedence over a bundled plan of the same name.
    ///
    /// - Parameter copy: a file to read instead. Names and relative paths are still those of the original.
    package init(_ name: String, overrides: PlanOverrides = PlanOverrides(), copy: String? = nil) {
        self.name = name
        self.overrides = overrides
        let bundled = PathKind(at: name) == .file ? nil : Self.bundled.first { $0 == name.lowercased() }
        isBundled = bundled != nil
        file =
            copy ?? bundled.map { Bundle.module.bundleURL.appendingPathComponent("Plans/\($0).yaml").path }
            ?? name
    }

    /// The plan without the values that replace its own.
    package func originalText() throws -> String { try ManifestText.read(file) }

    /// - Parameter allowsMissingDatasets: whether a public dataset may be absent, as in a dry run.
    /// - Throws: `SuiteError.syntax` for a file that is no YAML, `RunnerError.plan` with every problem.
    package func read(suites: SuiteRegistry, allowsMissingDatasets: Bool = false) throws -> SweepPlan {
        var plan = try reader(suites, allowsMissingDatasets: allowsMissingDatasets).read(root(suites))
        plan.run.planText = try originalText()
        return plan
    }

    /// The same source without `--table`, which only selects work.
    ///
    /// - Parameter selected: the plan with the selected tables.
    func withAllTables(beside selected: SweepPlan) -> PlanSource {
        guard !overrides.tables.isEmpty else { return self }
        var all = overrides
        all.tables = []
        // An annotation file without a suite belongs to the only dataset of the selected tables.
        if let dataset = selected.suites.first(where: { $0.annotations != nil })?.id {
            all.annotations = all.annotations.map { PathKind(at: $0) == nil ? $0 : "\(dataset)=\($0)" }
        }
        return PlanSource(name, overrides: all, copy: file)
    }

    /// The plan's suites, also those whose data is missing.
    func entries(suites: SuiteRegistry) throws -> [SweepPlan.SuiteEntry] {
        try reader(suites, allowsMissingDatasets: true).draft(root(suites))?
            .suites ?? []
    }

    /// The plan as YAML, to be saved and edited.
    ///
    /// - Parameter metrics: in place of those of the plan and its test sets.
    /// - Throws: `RunnerError` for settings that cannot be read, or that no plan can express.
    package func text(suites: SuiteRegistry, metrics: [String]? = nil) throws -> String {
        let original = try originalText()
        guard !overrides.words.isEmpty || metrics != nil else { return original }
        // Only the opening comment survives the way through the parser.
        let comment = original.split(separator: "\n").prefix { $0.hasPrefix("#") }.map { $0 + "\n" }
        var reader = try reader(suites, allowsMissingDatasets: true)
        reader.allowsMissingWeights = true
        let withSettings = try MergedSettings(reader: reader).written(into: root(suites))
        var plan = overrides.writingKeys(into: withSettings, suites: suites)
        if let metrics { plan.mapping?.replaceMetrics(with: metrics) }
        return try comment.joined() + Yams.serialize(node: plan, width: -1, allowUnicode: true)
    }

    private func reader(_ suites: SuiteRegistry, allowsMissingDatasets: Bool) throws -> SweepPlanReader {
        SweepPlanReader(
            file: name, suites: suites, allowsMissingDatasets: allowsMissingDatasets,
            givenValues: overrides.fullValues,
            givenSettings: try overrides.settings())
    }

    private func root(_ suites: SuiteRegistry) throws -> Node {
        try overrides.choosingEntries(
            of: YAMLReader.compose(ManifestText.read(file), file: name), suites: suites)
    }
}
