import Foundation
import Reports
import Statistics

/// `report.md` and the files beside it, as a reader gets them.
struct WrittenPage {
    let text: String
    private(set) var files: [String: String] = [:]

    init(_ report: Report, formats: Set<ReportFormat> = [.markdown]) throws {
        try self.init { try report.write(to: $0, formats: formats) }
    }

    init(_ content: ReportContent) throws { try self.init(Report(content, bootstrap: .init(resamples: 200))) }

    init(_ sweep: SweepDocument) throws {
        try self.init { url in
            try ReportFolder.update(url, replacing: []) { try sweep.write(to: $0, formats: [.markdown]) }
        }
    }

    init(write: (URL) throws -> Void) throws {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        defer { try? FileManager.default.removeItem(at: folder) }
        try write(folder)
        for path in try FileManager.default.subpathsOfDirectory(atPath: folder.path) {
            files[path] = try? String(contentsOf: folder.appendingPathComponent(path), encoding: .utf8)
        }
        text = (files["report.md"] ?? "").replacing("\u{A0}", with: " ")
    }

    var lines: [String] { text.components(separatedBy: "\n") }

    private var opening: [String] { Array(lines.prefix { !$0.hasPrefix("|") }) }

    var findings: [String] {
        opening.filter { $0.hasPrefix("- ") }.map { String($0.dropFirst(2)).replacing("**", with: "") }
    }

    /// The rows of each table before the set-up, with the header and without the rule.
    var tables: [[[String]]] { Self.tables(in: text.components(separatedBy: "## Set-up")[0]) }

    static func tables(in text: String) -> [[[String]]] {
        text.components(separatedBy: "\n\n").filter { $0.hasPrefix("|") }.map { table in
            table.split(separator: "\n").enumerated().filter { $0.offset != 1 }.map { _, line in
                line.dropFirst().dropLast().components(separatedBy: "|").map {
                    $0.trimmingCharacters(in: .whitespaces)
                }
            }
        }
    }
}
