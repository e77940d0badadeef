import Analysis
import Files
import Foundation

/// The format of a single file. The raw value is its name in `--formats`.
package enum OutputFormat: String, Sendable, CaseIterable {
    case markdown, latex, csv, json, html, svg, xlsx

    /// The file extension, including its dot.
    package var ending: String {
        switch self {
        case .markdown: ".md"
        case .latex: ".tex"
        default: "." + rawValue
        }
    }
}

/// The single file that `--out` names. Its ending chooses the format.
package struct OutputFile {
    /// A symbolic link is followed, so that it stays a link.
    package let url: URL
    package let format: OutputFormat

    package var folder: URL {
        let path = url.relativePath.parentFolder
        return URL(fileURLWithPath: path.isEmpty ? "." : path, isDirectory: true)
    }

    package var nameWithoutEnding: String { url.lastPathComponent.withoutEnding }

    /// The first label in the LaTeX file that is there now, without `tab:` or `fig:`. A paper may refer to it.
    package var latexLabel: String? {
        guard format == .latex, let text = try? String(contentsOf: url, encoding: .utf8) else { return nil }
        return text.firstMatch(of: #/\\label\{(?:tab|fig):([A-Za-z0-9_:.-]+)\}/#).map { String($0.1) }
    }

    /// The most symbolic links that are followed, so that a cycle of links cannot hang the program.
    private static let mostLinks = 40

    /// Returns nil if the path means a folder: an existing folder, or a path without the extension of an `OutputFormat`.
    package init?(_ path: String) {
        let format = OutputFormat.allCases.first { path.lowercased().hasSuffix($0.ending) }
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
    package static func warning(aboutFolder path: String) -> Note? {
        let others = ["pdf", "png", "jpg", "gif", "mp4", "txt", "tsv", "docx", "xls", "zip", "npz", "yaml"]
        guard let ending = others.first(where: { path.lowercased().hasSuffix("." + $0) }),
            PathKind(at: path) == nil
        else { return nil }
        let endings = OutputFormat.allCases.map(\.ending).joined(separator: ", ")
        return
            .warning(
                "\(path) becomes a folder, because --out writes no .\(ending) file; it writes \(endings)")
    }

    /// Renders a document that has no scores or pictures. Returns nil for a format that cannot hold it.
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
