import Files
import Foundation
import Planning
import Reports
import Results
import Running
import Samples
import Store
import StoredWork

/// These checks keep the results of a command apart from its inputs.
extension EvaluationDriver {
    /// Rejects a results folder whose reports would replace the user's files or land among the inputs.
    ///
    /// - Throws: `RunnerError.option`, `ReportError.unwritable`.
    func checkFolders() throws {
        let testSetFolders = requests.map {
            ExperimentResults.folder(ofTestSet: $0.reportFolder, among: plan.testSets.count, in: home)
        }
        let reports = ([home] + testSetFolders).map(\.path.realFolder)
        for configuration in allRequests {
            try checkInputs(of: configuration, against: reports)
        }

        guard !part.isShard else { return }
        try ReportFolder(home).requireFree(ReportFolder.mainFiles(of: [.markdown, .html]))
        for folder in testSetFolders { try ReportFolder(folder).requireFree(ReportFolder.mainFiles) }
    }

    private func checkInputs(of configuration: RunConfiguration, against reports: [String]) throws {
        var outputs = reports
        var inputs = configuration.reference + configuration.folders
        var testSet: String?
        switch configuration.task {
        case .score(let videos, _, let images): inputs += videos + [images].compactMap(\.self)
        case .generate(_, let files):
            testSet = files.map(FieldPattern.root)
            outputs.append((home.path + "/videos").realFolder)
        }

        // An output folder must never be an input folder. It may lie inside one, because scans skip results folders. The
        // exception is a new results folder inside the test set, which is allowed only if the working directory is in there
        // too.
        let isNew = PathKind(at: context.storePath) == nil
        for input in inputs + [testSet].compactMap(\.self) where PathKind(at: input) == .folder {
            let folder = input.realFolder
            let forbidsOutputsInside = input == testSet && isNew && !".".realFolder.hasPrefix(folder)
            let collides = outputs.contains { output in
                output == folder || (forbidsOutputsInside && output.hasPrefix(folder))
            }
            guard collides else { continue }
            throw RunnerError.writing(to: home, into: input)
        }
    }

    /// Rejects samples whose files are inside the report folder of their test set. A manifest can name such files.
    func checkFiles(of resolvedPlans: [ResolvedPlan]) throws {
        for resolved in resolvedPlans where self.plan.testSets.count > 1 {
            let report = reportFolder(of: resolved.plan).path.realFolder
            let folders = Set(resolved.samples.compactMap { ($0.image ?? $0.video)?.parentFolder })
            if let input = folders.sorted().first(where: { $0.realFolder.hasPrefix(report) }) {
                throw RunnerError.writing(to: home, into: input)
            }
        }
    }
}

extension RunnerError {
    fileprivate static func writing(to folder: URL, into input: String) -> RunnerError {
        .option(
            "--out", expected: "a folder apart from the inputs", found: folder.relativePath,
            advice: "Results would be written into \(input); choose another folder.")
    }
}

extension String {
    /// The full path without links, ending in a slash. Its last parts need not exist.
    var realFolder: String {
        let url = URL(fileURLWithPath: self).standardizedFileURL
        guard url.path != "/" else { return "/" }
        if PathKind(at: url.path) != nil { return url.resolvingSymlinksInPath().path + "/" }
        return url.path.parentFolder.realFolder + url.lastPathComponent + "/"
    }
}
