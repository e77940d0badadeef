import Analysis
import Files
import Foundation

// Manages the files that outlast a report: copies of images and videos, and the databases of a bundle. An update removes them
// only if it explicitly asks for that.
//
// A bundle is an exported report that can be passed on with its data. The record (`header` and `entries`) lists the files that
// i2vbench has written to the folder.
extension ReportFolder {
    /// Whether an experiment keeps its own report here.
    package var isOfResults: Bool { header.isResults == true }

    /// The names of the subfolders in which the last bundle has the reports of its test sets.
    package var bundledSubfolders: [String] {
        // The record is untrusted, because the folder may come from somebody else and name any path.
        get {
            (header.subfolders ?? []).filter { !$0.contains("/") && isInside($0 + "/report.md") && $0 != "." }
        }
        set { header.subfolders = newValue.isEmpty ? nil : newValue }
    }

    /// Has `body` create or replace a file that stays when the report is replaced.
    package func makeLasting(_ path: String, _ body: (URL) throws -> Void) throws {
        try requireFree([path])
        try make(path, in: .excerpts, body)
        entries[path]?.isKept = true
    }

    /// Whether a recorded file has other contents than it was written with.
    package func hasChanged(_ path: String) -> Bool {
        guard let written = entries[path]?.sha256, exists(path) else { return false }
        return hash(of: path) != written
    }

    /// Removes the recorded files with this name, except for edited ones and those at the paths in `kept`.
    package func removeLasting(named name: String, except kept: [String]) throws {
        for path in entries.keys.sorted()
        where path.fileName == name && !kept.contains(path) && !hasChanged(path) {
            try remove(path)
        }
    }

    /// Removes the recorded copies that are no longer needed.
    ///
    /// - Parameter isNeeded: gets the name of a copy, or of the folder of frames that it is in.
    package func removeCopies(unless isNeeded: (Substring) -> Bool) throws {
        let copies = entries.values.filter { $0.group == .copies && $0.isKept != true }
        for path in copies.map(\.path).sorted() {
            guard let name = path.split(separator: "/").dropFirst(2).first, !isNeeded(name) else { continue }
            try remove(path)
        }
    }

    /// Records the announced copies of images and videos. A results folder records none, because it keeps the images of its
    /// earlier experiments permanently.
    func recordCopies(announced paths: [String]) {
        guard !isOfResults else {
            entries = entries.filter { $0.value.group != .copies }
            return
        }
        for path in paths { record(path, in: .copies) }
        entries = entries.filter { path, entry in entry.group != .copies || exists(path) }
    }
}
