import Analysis
import Files
import Foundation
import Reports
import Store

/// A folder from `report --bundle`, as its recipient reads it.
package struct ResultsBundle: Sendable {
    /// The file `contents.json` of a bundle.
    struct Contents: Codable, Sendable {
        /// The folders that have a database: `.`, or `experiments/NAME` for each of several experiments.
        var databases: [String]
        /// The test sets, scripts and other files that the commands read, which the bundle does not have.
        var inputs: [String]

        static let fileName = "contents.json"
    }

    package let folder: URL
    let contents: Contents

    init(folder: URL, contents: Contents) {
        self.folder = folder
        self.contents = contents
    }

    /// Reads the bundle in a folder. Returns nil if the folder is not a bundle.
    package init?(at folder: URL) {
        let file = folder.appendingPathComponent(Contents.fileName)
        guard let text = try? String(contentsOf: file, encoding: .utf8),
            let contents = try? CanonicalJSON.value(Contents.self, text),
            // The folder may have become the results folder of a later command.
            !ExportRecord(in: folder.path).isOfResults
        else { return nil }
        self.init(folder: folder, contents: contents)
    }

    /// Finds the bundle that a database is part of. Returns nil if there is none.
    package init?(of store: Store) {
        let path = store.path.parentFolder
        let folder = URL(fileURLWithPath: path.isEmpty ? "." : path, isDirectory: true)
        if let bundle = ResultsBundle(at: folder) {
            self = bundle
            return
        }

        let parent = folder.standardizedFileURL.deletingLastPathComponent()
        guard parent.lastPathComponent == BundleWriter.experimentsFolder else { return nil }
        self.init(at: parent.deletingLastPathComponent())
    }

    /// The results folders of a bundle of several experiments. It is empty for a bundle of one experiment.
    package var experiments: [String] {
        contents.databases.filter { $0 != "." }.map { "\(folder.relativePath)/\($0)" }
    }

    /// The inputs that are not in the working directory either.
    package var missingInputs: [String] { contents.inputs.filter { PathKind(at: $0) == nil } }

}

extension ExperimentResults {
    /// Returns the same results, with the folders that their reports have in a bundle.
    package func placed(in bundle: ResultsBundle) -> ExperimentResults {
        var results = self
        // Test sets without a run were not sent.
        results.testSets.removeAll { $0.run == nil }
        for index in results.testSets.indices {
            let home = Self.home(ofTestSet: results.testSets[index].name, in: bundle.folder)
            results.testSets[index].run?.home = home
            results.testSets[index].run?.destination = home
        }
        return results
    }
}
