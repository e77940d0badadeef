import Foundation

/// Reads the hidden records that list the files i2vbench has written into a folder. `ReportFolder` writes them, as lines of
/// JSON.
///
/// A report has *copies* of the images and videos that it shows, below `assets`. The records tell these from the user's own
/// files, so that a later command does not take them for inputs.
package struct ExportRecord {
    /// The record of a whole report.
    package static let reportName = ".i2vbench-files"
    /// The record of single pages, tables and figures.
    package static let excerptsName = ".i2vbench-paper"

    /// The folders with a report's copies of images and videos. The user may have files there too.
    package static let inputsFolder = "assets/inputs"
    package static let previewsFolder = "assets/previews"
    package static let videosFolder = "assets/videos"

    /// The fields of a header or of an entry that matter here.
    private struct Line: Decodable {
        var path: String?
        var subject: String?
        var isResults: Bool?
    }

    /// The recorded files and folders, relative to the record's folder.
    package private(set) var paths: Set<String> = []
    package private(set) var hasReport = false
    /// Whether an experiment keeps its own report here.
    package private(set) var isOfResults = false

    /// Whether a file is an animation that was exported for a Markdown page, such as `README-assets/1-videos.gif`. It is
    /// recognised by its name, because people commit it without the hidden record, and earlier versions wrote no record.
    package static func isAnimationOfPage(_ name: String, in folder: String) -> Bool {
        folder.hasSuffix("-assets/")
            && name.wholeMatch(of: #/[0-9]+-videos(-[0-9a-f]{12})?(\.edited(-[0-9]+)?)?\.gif/#) != nil
    }

    /// Whether a name has the form of a copy's, which begins with a hash of its contents.
    package static func isNameOfCopy(_ name: String) -> Bool {
        name.prefixMatch(of: #/([0-9a-f]{12}|[0-9a-f]{16}|[0-9a-f]{64})[.-]/#) != nil
    }

    /// Returns the files to skip when `folder` is read as an input: the copies that a report has put there, relative to
    /// `folder`.
    ///
    /// A user may keep videos in `site/assets/videos`, and export a report to `site`, which adds its copies to that folder.
    /// If the folder holds only copies, the user must mean those, and the result is empty.
    package static func copies(amongFilesIn folder: String) -> Set<String> {
        let full = URL(fileURLWithPath: folder).resolvingSymlinksInPath().path
        let assetFolders = ["assets", inputsFolder, previewsFolder, videosFolder]
        guard let assetFolder = assetFolders.first(where: { full.hasSuffix("/" + $0) }) else { return [] }

        let recorded = ExportRecord(in: String(full.dropLast(assetFolder.count + 1))).paths.filter {
            $0.hasPrefix(assetFolder + "/")
        }
        let copies = Set(recorded.map { String($0.dropFirst(assetFolder.count + 1)) })
        guard !copies.isEmpty else { return [] }
        let contents = (try? FileManager.default.subpathsOfDirectory(atPath: full)) ?? []
        let hasUserFiles = contents.contains {
            !copies.contains($0) && PathKind(at: "\(full)/\($0)") == .file
        }
        return hasUserFiles ? copies : []
    }

    /// Returns the files in a report's folder that are named like copies. Version 0.8.0 did not record its copies.
    package static func unrecordedCopies(in folder: String) -> [String] {
        [inputsFolder, previewsFolder, videosFolder].flatMap { assetFolder in
            let names =
                (try? FileManager.default.contentsOfDirectory(atPath: "\(folder)/\(assetFolder)")) ?? []
            return names.filter(isNameOfCopy).map { "\(assetFolder)/\($0)" }
        }
    }

    /// Reads a folder's records. The result is empty if it has none.
    package init(in folder: String) {
        for name in [Self.reportName, Self.excerptsName] {
            guard let text = FileManager.default.contents(atPath: "\(folder)/\(name)") else { continue }
            // A killed process may leave half a line.
            let lines = text.split(separator: UInt8(ascii: "\n")).compactMap {
                try? JSONDecoder().decode(Line.self, from: $0)
            }
            paths.formUnion(lines.compactMap(\.path))
            guard name == Self.reportName else { continue }
            hasReport = true
            isOfResults = lines.first?.isResults ?? (lines.first?.subject != nil)
        }
    }
}
