import Analysis
import Foundation
import Hashing

// The report of a subfolder, seen from the folder above it.
extension ReportFolder {
    private static let webPage = "report.html"

    /// Links each file of the report in a subfolder under the same name here, unless this folder has its own.
    package static func linkReport(in subfolder: String, from url: URL, note: @escaping (Note) -> Void)
        throws
    {
        let report = ReportFolder(url.appendingPathComponent(subfolder, isDirectory: true))
        // The paths in a table of videos start in the folder that it is read from.
        let files = report.current.filter { $0.group != .videoTable && report.exists($0.path) }
        try update(url, replacing: [.links], subject: ReportFolder(url).subject, note: note) { folder in
            for path in files.map(\.path).sorted() where folder.entries[path]?.group ?? .links == .links {
                try folder.linkOrCopy(path, from: subfolder)
            }
        }
    }

    private func linkOrCopy(_ path: String, from subfolder: String) throws {
        guard !isForeign(path) else { return noteForeignFile(path) }
        if path == Self.webPage {
            // A browser would look for the videos of a linked page in the wrong folder, so a copy names their base.
            let address = "\(subfolder)/\(path)".addingPercentEncoding(
                withAllowedCharacters: .alphanumerics.union(["/", ".", "-"]))
            var page = ""
            try Self.translating(file(path)) {
                page = try String(contentsOf: file("\(subfolder)/\(path)"), encoding: .utf8)
            }
            page.replace("<title>", with: "<base href=\"\(address ?? "")\">\n<title>", maxReplacements: 1)
            return try writeIfChanged(page, as: path, in: .links)
        }

        let parents = String(repeating: "../", count: path.count { $0 == "/" })
        let destination = "\(parents)\(subfolder)/\(path)"
        guard hash(of: path) != SHA256.hex(of: destination.utf8) else { return record(path, in: .links) }

        try make(path, in: .links) { link in
            unlink(link.path)
            guard symlink(destination, link.path) != 0 else { return }
            // Some disks, such as those with exFAT, have no symbolic links.
            try Self.translating(link) {
                try FileManager.default.copyItem(at: file("\(subfolder)/\(path)"), to: link)
            }
        }
    }
}
