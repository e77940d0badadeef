import Foundation

/// What a folder's hidden records say about the files that i2vbench has written there. `ReportFolder` writes them.
package struct ExportRecord {
    /// The record of a whole report.
    package static let reportName = ".i2vbench-files"
    /// The record of single pages, tables and figures.
    package static let excerptsName = ".i2vbench-paper"

    /// A report's copies of images and videos. They are named after their contents and never replaced, so the record
    /// stands for these folders as a whole.
    package static let inputsFolder = "assets/inputs"
    package static let previewsFolder = "assets/previews"
    package static let videosFolder = "assets/videos"

    /// The fields of a header or of an entry that matter here.
    private struct Line: Decodable {
        var path: String?
        var subject: String?
        var isResults: Bool?
    }

    /// Files and folders, as seen from the record's folder.
    package private(set) var paths: Set<String> = []
    package private(set) var hasReport = false
    /// Whether an experiment keeps its own report here.
    package private(set) var isOfResults = false

    /// Whether a file is the animation of a Markdown page. People commit it without the record, and earlier versions kept none.
    package static func isAnimationOfPage(_ name: String, in folder: String) -> Bool {
        folder.hasSuffix("-assets/")
            && name.wholeMatch(of: #/[0-9]+-videos(-[0-9a-f]{12})?(\.edited(-[0-9]+)?)?\.gif/#) != nil
    }

    /// Empty for a folder without records.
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
            paths.formUnion([Self.inputsFolder, Self.previewsFolder, Self.videosFolder])
        }
    }
}
