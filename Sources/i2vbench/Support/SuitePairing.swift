import I2VBenchKit
import Store

/// Which runs of two results belong together.
struct SuitePairing {
    struct Pair {
        /// nil for two single runs.
        var suite: String?
        var run: RunReference.Found
        var baseline: RunReference.Found
    }

    private(set) var pairs: [Pair] = []
    private(set) var gaps: [SuiteComparisons.Gap] = []

    /// Suites are paired by name, or else by their samples. If one side is a single suite of a sweep, only that is compared.
    ///
    /// - Throws: `ReportError.incomparable` if no suite is in both.
    init(_ new: RunReference.Results, baseline: RunReference.Results) throws {
        guard new.hasSeveralSuites || baseline.hasSeveralSuites else {
            pairs = [Pair(run: new.runs[0], baseline: baseline.runs[0])]
            return
        }
        var unnamed = new.runs.filter { run in !baseline.runs.contains { $0.name == run.name } }
        for old in baseline.runs {
            let hash = try old.store.run(old.run).suite.hash
            if let run = new.runs.first(where: { $0.name == old.name }) {
                pairs.append(Pair(suite: old.name, run: run, baseline: old))
            } else if let index = try unnamed.firstIndex(where: {
                try $0.store.run($0.run).suite.hash == hash
            }) {
                pairs.append(Pair(suite: old.name, run: unnamed.remove(at: index), baseline: old))
            } else if !new.isOneSuiteOfSweep {
                gaps.append(
                    .init(suite: old.name, reason: "the first run has no results in it", isRequired: true))
            }
        }
        guard !pairs.isEmpty else {
            throw ReportError.incomparable(
                what: "the two runs", expected: "a suite that both have",
                found: [new, baseline].map { $0.runs.map(\.name).joined(separator: ", ") }.joined(
                    separator: " and "),
                advice: "Name the folders of two suites, such as FOLDER/\(baseline.runs[0].name).")
        }
        guard !baseline.isOneSuiteOfSweep else { return }
        gaps += (unnamed.map(\.name) + baseline.missingSuites).uniqued().map {
            .init(suite: $0, reason: "the baseline has no results in it", isRequired: false)
        }
    }
}
