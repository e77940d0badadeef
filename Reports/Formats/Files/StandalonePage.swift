import Analysis
import Files
import Foundation
import Hashing

/// A page outside its results folder. As Markdown, it has its pictures in `NAME-assets/`.
package struct StandalonePage {
    private var document: Document
    package private(set) var pictures: [ExcerptFiles.File] = []

    private static let markStart = "<!-- i2vbench report "
    /// The number of hash digits in the names of pictures, and in the last line of a page.
    private static let hashLength = 12

    /// - Parameters:
    ///   - name: of the page's file, without its ending.
    ///   - contents: returns the picture that has a path in the document.
    package init(_ document: Document, name: String, contents: (String) throws -> [UInt8]) rethrows {
        self.document = document.withoutLocalLinks
        for (index, block) in self.document.blocks.enumerated() {
            guard case .figure(let path, let alternative, let caption) = block else { continue }
            let bytes = try contents(path)
            let hash = SHA256.hex(of: bytes).prefix(Self.hashLength)
            let stem = "\(pictures.count + 1)-\(path.fileName.withoutEnding)"
            let copy = "\(name)-assets/\(stem)-\(hash).\((path as NSString).pathExtension)"
            pictures.append(ExcerptFiles.File(path: copy, bytes: bytes))
            self.document.blocks[index] = .figure(path: copy, alternative: alternative, caption: caption)
        }
    }

    package var markdown: String { MarkdownRenderer().render(document) }

    /// Returns the page as HTML, with the pictures embedded.
    package func html() throws -> String {
        let contents = Dictionary(uniqueKeysWithValues: pictures.map { ($0.path, Data($0.bytes)) })
        let renderer = try HTMLRenderer(title: document.title) { contents[$0] }
        return HTMLRenderer.page(title: document.title, body: renderer.firstPage(document))
    }

    /// Whether a picture still has the contents that it was named after.
    static func isName(_ path: String, ofContents sha256: String) -> Bool {
        path.withoutEnding.hasSuffix("-" + sha256.prefix(hashLength))
    }

    /// Markdown with a last line that has a hash of the rest.
    static func marked(_ text: [UInt8]) -> [UInt8] {
        text + "\n\(markStart)\(SHA256.hex(of: text).prefix(hashLength)) -->\n".utf8
    }

    /// A page that was exported earlier.
    struct Written {
        let isEdited: Bool
        /// The files in `NAME-assets/` that it shows and that are named like ours.
        let pictures: [String]

        /// Returns nil unless the file has the mark of an exported page.
        init?(at file: URL) {
            guard let bytes = FileManager.default.contents(atPath: file.path) else { return nil }
            // Git may have changed the line endings.
            let text = String(decoding: bytes, as: UTF8.self).replacing("\r\n", with: "\n")
            guard let mark = text.range(of: "\n" + markStart, options: .backwards) else { return nil }
            isEdited = marked(Array(text[..<mark.lowerBound].utf8)) != Array(text.utf8)

            let folder = file.path.withoutEnding + "-assets"
            let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
            let paths = names.filter { $0.starts(with: #/[0-9]+-/#) }.map { "\(folder.fileName)/\($0)" }
            pictures = paths.sorted().filter { text.contains("](\(MarkdownText.destination($0)))") }
        }
    }
}

extension Document {
    /// The document with links to other files of the report replaced by their text.
    package var withoutLocalLinks: Document {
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
