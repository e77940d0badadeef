/// The comparison of two runs, or of two sweeps test set by test set, with one outcome for all.
///
/// A sweep has one run for each test set. The gate is the `RegressionGate` of `compare --fail-if-worse`.
package struct TestSetComparisons: Sendable {
    /// The comparison of one test set.
    package struct Part: Sendable {
        /// The name of the test set, or nil if two single runs are compared.
        package var testSet: String?
        package var comparison: RunComparison
        /// The gate, or nil if none was requested or if the test set has none of its metrics.
        package var gate: RegressionGate?
        /// Says that one of the two test sets is not current.
        package var caution: String?
        /// How the first run's plan differs from the baseline's.
        package var changes: [RunChange] = []

        /// The lines that are printed before the numbers.
        package var introduction: [String] {
            var lines: [String] = []
            if let caution, gate == nil { lines.append(caution.withCapital + ".") }
            if !changes.isEmpty { lines.append("Changed from the baseline: \(changes.summary).") }
            return lines
        }

        package init(testSet: String?, comparison: RunComparison, gate: RegressionGate?) {
            self.testSet = testSet
            self.comparison = comparison
            self.gate = gate
        }
    }

    /// A test set that was not compared.
    package struct Gap: Sendable, Encodable {
        package var testSet: String
        package var reason: String
        /// Whether the gate cannot pass without it: the baseline has it, or it is not current.
        package var isRequired: Bool

        private enum CodingKeys: String, CodingKey { case testSet = "suite", reason, isRequired }

        package init(testSet: String, reason: String, isRequired: Bool) {
            self.testSet = testSet
            self.reason = reason
            self.isRequired = isRequired
        }

        package var text: String { "\(testSet): \(reason)" }
    }

    /// The compared test sets. There is at least one.
    package let parts: [Part]
    package let gaps: [Gap]

    package init(_ parts: [Part], gaps: [Gap]) {
        precondition(!parts.isEmpty)
        self.parts = parts
        self.gaps = gaps
    }

    private var gates: [RegressionGate] { parts.compactMap(\.gate) }

    /// The worst outcome of all test sets; nil without a gate.
    package var outcome: RegressionGate.Outcome? {
        guard !gates.isEmpty else { return nil }
        let outcomes = gates.map(\.outcome) + gaps.filter(\.isRequired).map { _ in .undecided }
        return RegressionGate.Outcome.allCases.last(where: outcomes.contains)
    }

    /// About how many samples in each test set would decide an undecided gate; nil if more samples would not help.
    private var samplesNeeded: Int? {
        let estimates = gates.filter { $0.outcome == .undecided }.map(\.samplesNeeded)
        guard outcome == .undecided, !estimates.contains(nil), !gaps.contains(where: \.isRequired) else {
            return nil
        }
        return estimates.compactMap(\.self).max()
    }

    /// The gate's outcome over all test sets; nil without a gate, and for two single runs.
    package var conclusion: String? {
        guard let outcome, parts[0].testSet != nil else { return nil }
        let missing = outcome == .undecided ? gaps.filter(\.isRequired).map(\.testSet) : []
        let names = parts.filter { $0.gate?.outcome == outcome }.compactMap(\.testSet) + missing
        let testSets = names.count == 1 ? "the test set" : "the test sets"
        return "\(outcome.rawValue.withCapital) in \(testSets) \(Phrase.quoted(names))."
    }
}

extension TestSetComparisons {
    /// An entry of a list, with the name of its test set as one more key.
    private struct Entry<Value: Encodable>: Encodable {
        var value: Value
        var testSet: String?

        func encode(to encoder: any Encoder) throws {
            try value.encode(to: encoder)
            var fields = encoder.container(keyedBy: FieldName.self)
            try fields.encodeIfPresent(testSet, forKey: FieldName(stringValue: "suite"))
        }
    }

    private func entries<Value>(_ values: (Part) -> [Value]) -> [Entry<Value>] {
        parts.flatMap { part in values(part).map { Entry(value: $0, testSet: part.testSet) } }
    }

    /// Returns the text of `compare.json`. Its lists cover all test sets; `run` and `baseline_run` describe the last test set.
    package func json() throws -> String {
        func facts(_ report: Report) -> JSONObject {
            let content = report.content
            return [
                "run": content.provenance.run, "suite": content.testSet.id,
                "suite_version": content.testSet.version,
                "code_version": content.provenance.codeVersion, "command": content.provenance.command,
                "suite_status": content.provenance.testSetStatus,
            ]
        }
        let last = parts[parts.count - 1].comparison
        let totals = entries(\.comparison.totals)
        let changes = entries(\.changes)
        let apart = entries(\.comparison.apart)
        let testSets = parts.compactMap { part in
            part.testSet.map { name -> JSONObject in
                [
                    "suite": name, "run": facts(part.comparison.run),
                    "baseline_run": facts(part.comparison.baselineRun),
                    "outcome": part.gate?.outcome,
                ]
            }
        }
        let findings = entries(\.comparison.findings)
        let checks = entries { $0.gate?.checks ?? [] }
        let samples = gates.compactMap(\.samples).min()
        let gate = outcome.map { outcome -> JSONObject in
            [
                "outcome": outcome, "samples_needed": samplesNeeded,
                "checks": checks,
                "unchecked": gates.flatMap(\.unchecked).map(\.id).uniqued(),
                "defects": entries { $0.gate?.defects ?? [] }, "tests": gates[0].tests, "samples": samples,
                "unseen_failure_rate": samples.map(RegressionGate.unseenFailureRate),
                "remarks": gates.flatMap(\.remarks).uniqued(),
            ]
        }
        let record: JSONObject = [
            // The version is raised when a field is removed or changes its meaning.
            "format": "i2vbench.comparison", "format_version": 1, "run": facts(last.run),
            "baseline_run": facts(last.baselineRun), "findings": findings,
            "totals": totals.isEmpty ? nil : totals, "gaps": entries(\.comparison.gaps),
            "apart": apart.isEmpty ? nil : apart,
            "notices": parts.flatMap {
                $0.comparison.doubts + $0.comparison.unpairedModels + $0.comparison.notices
            }.uniqued(),
            "margins": last.margins, "gate": gate, "suites": testSets.isEmpty ? nil : testSets,
            "uncompared_suites": testSets.isEmpty ? nil : gaps, "changes": changes.isEmpty ? nil : changes,
        ]
        return try CanonicalJSON.text(record, .readableSnakeCase) + "\n"
    }
}
