import Foundation
import I2VBenchKit
import Store

/// Pairs the runs of two experiments by test set, for `compare`.
///
/// A test set that only one side has becomes a “gap”. A required gap keeps `--fail-if-worse` from passing.
struct TestSetPairing {
    struct Pair {
        /// The name of the test set, or nil if each side has only one.
        var testSet: String?
        var run: ExperimentResults.Run
        var baseline: ExperimentResults.Run

        var hasOneDatabase: Bool {
            let files = [run, baseline].map {
                URL(fileURLWithPath: $0.store.path).resolvingSymlinksInPath().path
            }
            return files[0] == files[1]
        }

        /// Whether both are the same run of the same database, under whatever names.
        var isOneRun: Bool { hasOneDatabase && run.id == baseline.id }

        /// Says which of the two is not current; nil if both are.
        var caution: String? {
            // An earlier run that is named by its number can be the baseline, but an outdated one never passes.
            let status = run.statusToday == .outdated ? .outdated : run.status
            if status != .current { return "the results to test are \(status.label)" }
            return baseline.status == .current
                ? nil : "the results of the baseline are \(baseline.status.label)"
        }
    }

    private(set) var pairs: [Pair] = []
    private(set) var gaps: [TestSetComparisons.Gap] = []

    /// Test sets are paired by name, or else by their samples. If one side is a single test set of a sweep, only that is compared.
    ///
    /// - Throws: `ReportError.incomparable` if no test set is in both.
    init(_ new: ExperimentResults, baseline: ExperimentResults) throws {
        guard new.testSets.count > 1 || baseline.testSets.count > 1 else {
            pairs = [Pair(run: new.runs[0], baseline: baseline.runs[0])]
            return
        }
        var unpairedNewRuns = new.runs.filter { run in !baseline.runs.contains { $0.name == run.name } }
        for old in baseline.runs {
            let hash = try old.store.run(old.id).testSet.hash
            if let run = new.runs.first(where: { $0.name == old.name }) {
                pairs.append(Pair(testSet: old.name, run: run, baseline: old))
            } else if let index = try unpairedNewRuns.firstIndex(where: {
                try $0.store.run($0.id).testSet.hash == hash
            }) {
                pairs.append(Pair(testSet: old.name, run: unpairedNewRuns.remove(at: index), baseline: old))
            } else if !new.isOneTestSetOfSweep, !new.missingTestSets.contains(old.name) {
                gaps.append(
                    .init(
                        testSet: old.name, reason: "only the baseline has results in it", isRequired: true
                    ))
            }
        }
        guard !pairs.isEmpty else {
            throw ReportError.incomparable(
                what: "the two experiments", expected: "a test set that both have",
                found: [new, baseline].map { $0.runs.map(\.name).joined(separator: ", ") }.joined(
                    separator: " and "),
                advice: "Name the folders of two test sets, such as FOLDER/\(baseline.runs[0].name).")
        }
        guard !baseline.isOneTestSetOfSweep, !new.isOneTestSetOfSweep else { return }

        gaps += new.missingTestSets.map { .init(testSet: $0, reason: "it is not run yet", isRequired: true) }
        gaps += baseline.missingTestSets.map {
            .init(testSet: $0, reason: "it is not run yet in the baseline", isRequired: true)
        }
        for run in unpairedNewRuns {
            let isCurrent = run.status == .current
            let reason = isCurrent ? "the baseline has no results in it" : "it is \(run.status.label)"
            gaps.append(.init(testSet: run.name, reason: reason, isRequired: !isCurrent))
        }
        gaps = gaps.uniqued(by: \.testSet)
    }
}

extension TestSetPairing {
    /// Returns the before-and-after view. It is nil unless both sides are experiments of one database that share videos, and
    /// all of these are identical.
    func lookingBack(from new: ExperimentResults) throws -> LookingBack? {
        guard pairs.allSatisfy(\.hasOneDatabase) else { return nil }
        var testSets: [LookingBack.TestSet] = []
        for pair in pairs {
            let after = try pair.run.report()
            let before = try pair.baseline.report()
            let earlier = before.videoHashes
            let later = after.videoHashes
            let hasChangedVideo = later.contains { key, hash in earlier[key] != nil && earlier[key] != hash }
            guard !hasChangedVideo else { return nil }

            // A variant that was renamed still has the same files.
            let contents = Set(earlier.values)
            let identical = later.values.count(where: contents.contains)
            guard identical > 0 else { return nil }
            testSets.append(
                LookingBack.TestSet(
                    name: pair.testSet, before: try before.report(), after: try after.report(),
                    changes: try pair.run.changes(since: pair.baseline), identicalVideos: identical))
        }

        let added = new.runs.filter { run in gaps.contains { $0.testSet == run.name } }
        testSets += try added.map {
            LookingBack.TestSet(
                name: $0.name, before: nil, after: try $0.report().report(), changes: [], identicalVideos: 0)
        }
        let absent = gaps.filter { gap in !added.contains { $0.name == gap.testSet } }
        let notes =
            absent.map { "Not compared: \($0.text)." }
            + pairs.compactMap(\.caution).uniqued().map { "Note: \($0)." }
        return LookingBack(testSets, notes: notes)
    }
}
