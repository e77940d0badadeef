import Analysis
import Files
import Foundation
import Hashing

/// A Markdown page outside its results folder, with the pictures that it shows in `NAME-assets/`.
///
/// Its last line has a hash of the rest. That tells an earlier version from a file of the user's without a further file.
package struct StandalonePage {
    private let file: URL
    private var text: String
    /// By their paths from the page.
    private var pictures: [String: [UInt8]] = [:]

    /// `4 of 15 samples` if the page shows a trial.
    package var trialPhrase: String?

    private static let markStart = "<!-- i2vbench report "

    package var pictureCount: Int { pictures.count }
    package var pictureFolder: URL { URL(fileURLWithPath: file.relativePath.withoutEnding + "-assets") }

    package init(_ markdown: String, at file: URL) {
        self.file = file
        text = markdown
    }

    /// - Parameter contents: returns the picture that has a path in the document.
    package init(_ document: Document, at file: URL, contents: (String) throws -> [UInt8]) rethrows {
        self.init("", at: file)
        var page = document.withoutLocalLinks
        for (index, block) in page.blocks.enumerated() {
            guard case .figure(let path, let alternative, let caption) = block else { continue }
            let name = "\(pictureFolder.lastPathComponent)/\(pictures.count + 1)-\(path.fileName)"
            pictures[name] = try contents(path)
            page.blocks[index] = .figure(path: name, alternative: alternative, caption: caption)
        }
        text = Self.withoutAbsolutePaths(MarkdownRenderer().render(page))
    }

    /// Commands, notes and the reasons of failures name files. Only the last part of such a path means anything to others.
    private static func withoutAbsolutePaths(_ text: String) -> String {
        text.replacing(#/([\s(“"'`=,]|[A-Za-z0-9]:)(?:/[^\s/,;()|”"'`]+)*/([^\s/])/#) { $0.1 + $0.2 }
    }

    /// - Throws: `ReportError.incomparable` for a file of the user's, `ReportError.unwritable`.
    package func write(note: (String) -> Void) throws {
        let earlier = try earlierText(note: note)
        let folder = file.deletingLastPathComponent()
        for (path, bytes) in pictures { try Report.write(bytes, to: folder.appendingPathComponent(path)) }
        try Report.write(Self.marked(text), to: file)

        for name in (try? FileManager.default.contentsOfDirectory(atPath: pictureFolder.path)) ?? [] {
            let path = "\(pictureFolder.lastPathComponent)/\(name)"
            let wasShown = earlier.contains("](\(MarkdownText.destination(path)))")
            if wasShown, pictures[path] == nil { unlink(folder.appendingPathComponent(path).path) }
        }
        rmdir(pictureFolder.path)
    }

    private static func marked(_ text: String) -> String {
        "\(text)\n\(markStart)\(SHA256.hex(of: text.utf8).prefix(12)) -->\n"
    }

    /// The page that this one replaces; empty if there is none. An edited one is set aside, and keeps its pictures.
    private func earlierText(note: (String) -> Void) throws -> String {
        guard PathKind(at: file.path) != nil else { return "" }
        // Git may have changed the line endings.
        let found = String(decoding: try Data(contentsOf: file), as: UTF8.self).replacing("\r\n", with: "\n")
        if found.isEmpty { return "" }
        guard let mark = found.range(of: "\n" + Self.markStart, options: .backwards) else {
            throw ReportError.incomparable(
                what: file.relativePath, expected: "a new file, or a page that i2vbench wrote",
                found: "another file",
                advice: "Delete it, or choose another name with --out.")
        }
        if Self.marked(String(found[..<mark.lowerBound])) == found { return found }

        let copy = try ReportFolder.setAside(file)
        note("note: \(file.relativePath) was edited; that version is kept as \(copy)")
        return ""
    }
}

extension Document {
    /// Links to other files of a report become their text.
    fileprivate var withoutLocalLinks: Document {
        func unlinked(_ span: Span) -> Span {
            switch span {
            case .reference(let text, let address) where !address.contains("://"): .text(text)
            case .link(let text, let address) where !address.contains("://"): .strong(text)
            default: span
            }
        }
        var document = self
        document.blocks = blocks.map { block in
            switch block {
            case .paragraph(let spans): .paragraph(spans.map(unlinked))
            case .notice(let spans): .notice(spans.map(unlinked))
            case .list(let items): .list(items.map { $0.map(unlinked) })
            default: block
            }
        }
        document.changeTables { table in
            table.title = table.title.map(unlinked)
            table.explanation = table.explanation.map(unlinked)
            table.note = table.note.map(unlinked)
            table.changeCells { $0.spans = $0.spans.map(unlinked) }
        }
        return document
    }
}
