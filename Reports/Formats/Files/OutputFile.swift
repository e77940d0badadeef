import Analysis
import Files
import Foundation

/// The single file that `--out` names. Its ending chooses the format.
package struct OutputFile {
    package enum Format: String, CaseIterable {
        case markdown = "md"
        case latex = "tex"
        case csv, json, html, svg, xlsx

        /// What `--formats` calls it.
        package var name: String { self == .markdown ? "markdown" : self == .latex ? "latex" : rawValue }
    }

    /// A symbolic link is followed, so that it stays a link.
    package let url: URL
    package let format: Format

    package var folder: URL {
        let path = url.relativePath.parentFolder
        return URL(fileURLWithPath: path.isEmpty ? "." : path, isDirectory: true)
    }

    package var nameWithoutEnding: String { url.lastPathComponent.withoutEnding }

    /// Links that lead in a circle end here.
    private static let mostLinks = 40

    /// nil for a folder: one that exists, or a path without one of our endings.
    package init?(_ path: String) {
        let format = Format.allCases.first { path.lowercased().hasSuffix("." + $0.rawValue) }
        guard let format, PathKind(at: path) != .folder else { return nil }
        self.format = format

        var target = path
        for _ in 0..<Self.mostLinks {
            guard let next = try? FileManager.default.destinationOfSymbolicLink(atPath: target) else { break }
            target = target.resolving(next)
        }
        url = URL(fileURLWithPath: target)
    }

    /// A warning if a new folder has the ending of a file that we cannot write, such as `table.pdf`.
    package static func warning(aboutFolder path: String) -> String? {
        let others = ["pdf", "png", "jpg", "gif", "mp4", "txt", "tsv", "docx", "xls", "zip", "npz", "yaml"]
        guard let ending = others.first(where: { path.lowercased().hasSuffix("." + $0) }),
            PathKind(at: path) == nil
        else { return nil }
        let endings = Format.allCases.map { "." + $0.rawValue }.joined(separator: ", ")
        return
            "warning: \(path) becomes a folder, because --out writes no .\(ending) file; it writes \(endings)"
    }

    /// A document without scores and pictures; nil for a format that cannot hold it.
    package func contents(of document: Document) throws -> String? {
        switch format {
        case .markdown: MarkdownRenderer().render(Document(document.unfolded))
        case .latex: LaTeXRenderer().render(document)
        case .html: try HTMLRenderer(title: document.title).render(document)
        case .csv: TablesCSV().render(all: document.tables)
        case .json, .svg, .xlsx: nil
        }
    }
}
