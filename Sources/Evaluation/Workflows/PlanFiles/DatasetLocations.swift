import Benchmarks
import Files
import Foundation
import Harness

/// Resolves `--data` and `--annotations` to the files of each test set of a plan.
///
/// `--data ucf-101=/data/ucf` names the folder of one test set. A plain `--data /data` is a common folder, in which each dataset
/// is searched by its id: first as the list `/data/ucf-101.json`, then as the folder `/data/ucf-101`.
struct DatasetLocations {
    /// The values of one option: those of the form `SUITE=PATH`, and at most one other.
    private struct Paths {
        var byTestSet: [String: String] = [:]
        var common: String?
    }

    private let data: Paths
    private let annotations: Paths
    /// Ids of the plan's test sets that read the user's files or a dataset.
    private let testSetsWithFiles: [String]

    /// Reads the values of both options.
    ///
    /// - Throws: `RunnerError.option` for a value that fits no test set of the plan, or several.
    init(
        data: [String], annotations: [String], for planned: [TestSetDefinition],
        testSetRegistry: TestSetRegistry
    ) throws {
        testSetsWithFiles = planned.filter { [.dataset, .user].contains($0.source) }.map(\.id).uniqued()
        self.data = try Self.paths(data, "--data", testSetsWithFiles: testSetsWithFiles, testSetRegistry)
        self.annotations = try Self.paths(
            annotations, "--annotations", testSetsWithFiles: testSetsWithFiles, testSetRegistry)
        if let file = self.annotations.common, testSetsWithFiles.count > 1 {
            throw RunnerError.option(
                "--annotations", expected: "NAME=FILE, because the plan has several datasets", found: file,
                advice: "For example: --annotations \(testSetsWithFiles[testSetsWithFiles.count - 1])=\(file)"
            )
        }
    }

    private static func paths(
        _ values: [String], _ option: String, testSetsWithFiles: [String], _ testSetRegistry: TestSetRegistry
    )
        throws -> Paths
    {
        var paths = Paths()
        for value in values {
            let parts = value.split(separator: "=", maxSplits: 1).map(String.init)
            // A test set that --table has left out may be named, so that one command line serves all tables.
            if parts.count == 2, PathKind(at: value) == nil,
                let testSet = testSetRegistry.ids.spelt(like: parts[0])
            {
                paths.byTestSet[testSet] = parts[1]
            } else if testSetsWithFiles.isEmpty {
                throw RunnerError.option(
                    option, expected: "a plan with a dataset", found: value,
                    advice: "The test sets of this plan have their own samples; remove the option.")
            } else if paths.common != nil {
                throw RunnerError.option(
                    option, expected: "one path, or NAME=PATH for each test set", found: value,
                    advice: "The plan's test sets are \(testSetsWithFiles.joined(separator: ", ")).")
            } else {
                paths.common = value
            }
        }
        return paths
    }

    func annotations(of definition: TestSetDefinition) -> String? {
        testSetsWithFiles.contains(definition.id)
            ? annotations.byTestSet[definition.id] ?? annotations.common : nil
    }

    /// Returns the path of a test set's data, or nil to keep the plan's own path.
    func data(of definition: TestSetDefinition) -> String? {
        guard testSetsWithFiles.contains(definition.id) else { return nil }
        if let path = data.byTestSet[definition.id] { return path }
        guard let root = data.common else { return nil }
        guard let dataset = definition.dataset else { return root }
        let names = ((try? FileManager.default.contentsOfDirectory(atPath: root)) ?? []).sorted()
        // A list from `suite prepare` fixes the samples, so it counts before the folder that it was made of.
        if let list = names.first(where: { Spelling($0) == Spelling("\(definition.id).json") }) {
            return "\(root)/\(list)"
        }
        let folders = names.filter { Spelling($0) == Spelling(definition.id) }.map { "\(root)/\($0)" }
        // UCF-101's own folder has a subfolder of that name, with the videos but without the annotations.
        let annotated = (folders + [root]).first { folder in
            dataset.annotations.contains { PathKind(at: "\(folder)/\($0)") != nil }
        }
        if let found = annotated ?? folders.first { return found }
        let isOnlyDataset = testSetsWithFiles.count == 1 && PathKind(at: root) != nil
        return isOnlyDataset ? root : "\(root)/\(definition.id)"
    }
}
