import Files
import Foundation
import Planning
import Store

extension StoredRun {
    /// - Throws: `RunnerError.option` if the pictures of a report in this folder would become samples of the run's test set.
    package func checkDestination(_ destination: URL) throws {
        let images = Set(units.compactMap { $0.inputs?.imagePath?.parentFolder }).map {
            store.absolute($0) + "/image"
        }
        guard !images.isEmpty else { return }
        let testSet = Self.commonFolder(images).realFolder
        let holdsProject = [".", store.path].contains { $0.realFolder.hasPrefix(testSet) }
        if !holdsProject, destination.path.realFolder.hasPrefix(testSet) {
            throw RunnerError.writing(to: destination, into: testSet)
        }
    }
}

extension RunnerError {
    package static func writing(to folder: URL, into input: String) -> RunnerError {
        .option(
            "--out", expected: "a folder apart from the inputs", found: folder.relativePath,
            advice: "Results would be written into \(input); choose another folder.")
    }
}

extension String {
    /// The full path without links, ending in a slash. Its last parts need not exist.
    package var realFolder: String {
        let url = URL(fileURLWithPath: self).standardizedFileURL
        guard url.path != "/" else { return "/" }
        if PathKind(at: url.path) != nil { return url.resolvingSymlinksInPath().path + "/" }
        return url.path.parentFolder.realFolder + url.lastPathComponent + "/"
    }
}
