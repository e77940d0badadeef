import Analysis
import Files
import Foundation
import Planning
import Samples
import Store
import StoredWork

// Tells the test sets of several experiments apart, so that a report never pairs unrelated clips.
extension [ExperimentResults] {
    /// A test set, with the experiments that have a run of it.
    private struct RunsOfTestSet {
        var name: String
        var samples: SampleIdentities
        /// The positions of its experiments in the list. If the test set needs a new name, the folder of the first one is used.
        var experiments: [Int]
    }

    /// Returns the same results, in which test sets that share only their name are called after their results folders.
    ///
    /// For example, the unrelated folders `x/test` and `y/test` are both called `test`, and both may have a clip `001.mp4`. With
    /// results in `runs/a` and `runs/b`, they become `test (a)` and `test (b)`.
    package func withNamesakesApart() throws -> [ExperimentResults] {
        guard count > 1 else { return self }
        var testSets: [RunsOfTestSet] = []
        for (position, results) in enumerated() {
            for run in try results.runs.filter({ try $0.hasCustomTestSet }) {
                let samples = try SampleIdentities(of: run)
                if let known = testSets.firstIndex(where: {
                    $0.name == run.name && $0.samples.overlap(samples)
                }) {
                    testSets[known].experiments.append(position)
                } else {
                    testSets.append(RunsOfTestSet(name: run.name, samples: samples, experiments: [position]))
                }
            }
        }

        var renamed = self
        for namesakes in testSets.twins(by: \.name) {
            let folders = namesakes.map {
                self[$0.experiments[0]].folder.standardizedFileURL.lastPathComponent
            }
            let areDistinct = Set(folders).count == folders.count
            for (index, testSet) in namesakes.enumerated() {
                let newName =
                    areDistinct ? "\(testSet.name) (\(folders[index]))" : "\(testSet.name) (\(index + 1))"
                for position in testSet.experiments { renamed[position].rename(testSet.name, to: newName) }
            }
        }
        return renamed
    }

    /// Warns if a run's model or networks were changed since the first experiment, which has another test set.
    ///
    /// The rows of both have the same names, so the change would look like an effect of the test set.
    package func noteOnOtherWeights(of run: ExperimentResults.Run) throws -> Note? {
        let firstRuns = self[0].runs
        guard !firstRuns.contains(where: { $0.name == run.name }) else { return nil }
        let changes = try run.changes(since: firstRuns[0]).filter { $0.kind == .weights }
        guard !changes.isEmpty else { return nil }
        return .changingAll(
            "made with other code or weights than on \(firstRuns[0].name): \(changes.summary)")
    }

    /// Returns the commands of the experiments, one on each line.
    package func commands() throws -> String {
        let commands = map { $0.experiment?.command ?? $0.runs[0].plan.command }
        return commands.uniqued().joined(separator: "\n")
    }
}

extension ExperimentResults {
    fileprivate mutating func rename(_ testSet: String, to newName: String) {
        for index in testSets.indices where testSets[index].name == testSet {
            testSets[index].name = newName
            testSets[index].run?.name = newName
        }
    }
}

extension ExperimentResults.Run {
    /// Whether its samples are a test set of the user's own. The folders that `score` reads are models instead.
    package var hasCustomTestSet: Bool {
        get throws {
            guard record.testSet.name == "folder" else { return false }
            return isOfSweep || plan.variants.contains { $0.kind == .generated }
        }
    }
}

/// The keys by which the samples of a run are recognised in another run of the same test set.
private struct SampleIdentities {
    private struct Key: Hashable {
        var id: String
        /// The hash of a file, its path, or the prompt of a sample without files.
        var fingerprint: String?
    }

    private var keys: Set<Key> = []

    init(of run: ExperimentResults.Run) throws {
        for sample in try run.store.samples(run: run.id) {
            // Contents survive a move of the test set, and paths survive an edit of its files.
            let path = sample.image ?? sample.reference ?? sample.video
            let fingerprints = [sample.imageHash, sample.videoHash, path].compactMap(\.self)
            for fingerprint in fingerprints { keys.insert(Key(id: sample.id, fingerprint: fingerprint)) }
            if fingerprints.isEmpty { keys.insert(Key(id: sample.id, fingerprint: sample.prompt)) }
        }
    }

    func overlap(_ other: SampleIdentities) -> Bool { !keys.isDisjoint(with: other.keys) }
}
