import Analysis
import Files
import Foundation

/// A single HTML file with style, script and pictures included. It works offline.
///
/// The gallery's videos and input images are separate files, which the page loads when they come into view.
package struct HTMLRenderer: DocumentRenderer {
    package let fileName = "report.html"
    private let title: String
    private let anchors: String
    private let gallery: String?
    private let items: [Gallery.Item]
    private let omittedPreviews: Int
    private let picture: @Sendable (String) -> Data?

    /// - Parameters:
    ///   - anchors: the page that links to sections lead to, if it is another one.
    ///   - gallery: the videos to show, with the report that their scores are in.
    ///   - picture: the bytes of a picture by its path in the document; nil leaves a link.
    package init(
        title: String, anchors: String = "", gallery: Gallery? = nil, report: Report? = nil,
        picture: @escaping @Sendable (String) -> Data? = { _ in nil }
    ) throws {
        self.title = title
        self.anchors = anchors
        self.picture = picture
        items = gallery?.items ?? []
        omittedPreviews = gallery?.omittedPreviews ?? 0
        self.gallery = try gallery.flatMap { gallery in
            try report.map { try gallery.json($0) }
        }
    }

    package func render(_ document: Document) -> String { render(document, after: "") }

    /// The first page, with videos in place of its animated picture, and the details below it.
    func render(_ page: FirstPage, chart: Chart?, details: Document) -> String {
        let animation =
            items.isEmpty ? nil : page.sideBySide.map { FirstPage.Animation(path: "", videos: $0) }
        let links = FirstPage.Links(
            details: FirstPage.Links.detailsAnchor, section: { $1 },
            files: gallery == nil ? [] : [.reference("Play all videos", to: "#gallery")])
        let first = firstPage(
            page.document(chart: chart, animation: animation, links: links), videos: animation?.videos)
        return render(Document([.heading(1, "Details")] + details.blocks.dropFirst()), after: first)
    }

    /// - Parameter videos: take the place of the figure without a path.
    func firstPage(_ document: Document, videos: SideBySide? = nil) -> String {
        let parts = document.blocks.map { block -> String in
            switch (block, videos) {
            // These headings get no ids, because links should lead to the sections of the same names in the details.
            case (.heading(let level, let text), _): "<h\(level)>\(HTMLText.escaped(text))</h\(level)>"
            case (.figure("", _, _), let videos?): grid(videos)
            default: self.block(block)
            }
        }
        return "<section class=\"first-page\">\n\(parts.joined(separator: "\n"))\n</section>\n"
    }

    private func grid(_ videos: SideBySide) -> String {
        func tile(_ video: ReportContent.VideoKey?, title: String) -> String {
            let clips = items.first { $0.sample == video?.sample }?.clips ?? []
            let path = clips.first { $0.variantID == video?.variantID && $0.seed == video?.seed }?.path
            let media = path.map { path in
                let isImage = ["gif", "webp", "apng", "png"].contains(
                    (path as NSString).pathExtension.lowercased())
                let source = HTMLText.address(path)
                return isImage
                    ? "<img src=\"\(source)\" alt=\"\">"
                    : "<video src=\"\(source)\" autoplay loop muted playsinline></video>"
            }
            return "<div><span>\(HTMLText.escaped(title))</span>\(media ?? "")</div>"
        }
        let rows = videos.rows.map { row in
            (row.title.isEmpty ? "" : "<p>\(HTMLText.escaped(row.title))</p>")
                + videos.html(of: row, tiles: zip(row.videos, videos.columns).map(tile), items)
        }
        return
            "<figure class=\"videos\">\(rows.joined())<figcaption>\(HTMLText.escaped(videos.caption))</figcaption></figure>"
    }

    /// - Parameter firstPage: HTML that goes before the document.
    private func render(_ document: Document, after firstPage: String) -> String {
        let content = gallery == nil ? document.blocks : Self.foldingPictures(document.blocks)
        let galleryPosition = Self.galleryIndex(in: content)
        let videos = """
            <h2 id="gallery">\(Self.galleryTitle)</h2>\(previewRemark)
            <div id="gallery-controls" hidden></div>
            <p id="gallery-count"></p>
            <div id="gallery-list"></div>
            <noscript><p>The videos need JavaScript.</p></noscript>
            """
        let firstSection = content.firstIndex { Self.sectionTitle($0) != nil } ?? 0
        let opening = min(firstSection, galleryPosition)
        let body = [
            part(Array(content[..<opening])), contents(of: content, galleryIndex: galleryPosition),
            part(Array(content[opening..<galleryPosition])), gallery == nil ? "" : videos,
            part(Array(content[galleryPosition...])),
        ]
        // The script that shows the `explain` command of a number is needed only if some cell has an address.
        let hasAddresses = document.tables.contains { $0.rows.joined().contains { $0.address != nil } }
        let scripts = [
            hasAddresses ? "<script>\n\(Bundle.module.text("explain.js"))</script>\n" : "",
            gallery.map {
                "<script type=\"application/json\" id=\"gallery-data\">\($0)</script>\n<script>\n"
                    + "\(Bundle.module.text("timeline.js"))\(Bundle.module.text("gallery.js"))</script>\n"
            } ?? "",
        ]
        return Self.page(
            title: title, body: firstPage + body.filter { !$0.isEmpty }.joined(separator: "\n"),
            scripts: scripts.joined()
        )
    }

    private var previewRemark: String {
        guard omittedPreviews > 0 else { return "" }
        let subject = CountText.text(omittedPreviews, "video is", "videos are")
        return """
            <p id="omitted-previews">\(subject) beyond the report's budget for previews, and may not play here. \
            <code>i2vbench report --bundle</code> makes previews of all videos.</p>
            """
    }

    private static let galleryTitle = "Videos side by side"

    /// Returns the index at which the gallery is inserted: after the summary table and its chart, or after the first table in
    /// other documents. The gallery can fill thousands of screens, so the worst cases and the drift of long videos come before
    /// it.
    private static func galleryIndex(in blocks: [Block]) -> Int {
        let leading = [WorstCaseSection.title, DriftSection.title].map { Block.heading(2, $0) }
        if let last = blocks.lastIndex(where: leading.contains) {
            return blocks[(last + 1)...].firstIndex { sectionTitle($0) != nil } ?? blocks.count
        }
        let start = blocks.firstIndex(of: .heading(2, SummarySection.title)) ?? 0
        guard var end = blocks[start...].firstIndex(where: { if case .table = $0 { true } else { false } })
        else { return blocks.count }
        end += 1
        if end < blocks.count, case .table(let table) = blocks[end], table.name == EventSection.tableName {
            end += 1
        }
        if end < blocks.count, case .figure = blocks[end] { end += 1 }
        return end
    }

    private static func sectionTitle(_ block: Block) -> String? {
        switch block {
        case .heading(2, let title), .details(let title, _): title
        default: nil
        }
    }

    /// The table of contents; nothing for a page with one or two sections.
    private func contents(of blocks: [Block], galleryIndex: Int) -> String {
        func link(_ title: String, _ id: String) -> String {
            "<li><a href=\"#\(id)\">\(HTMLText.escaped(title))</a></li>"
        }
        func links(_ blocks: ArraySlice<Block>) -> [String] {
            blocks.compactMap(Self.sectionTitle).map { link($0, Self.id($0)) }
        }
        let items =
            links(blocks[..<galleryIndex]) + (gallery == nil ? [] : [link(Self.galleryTitle, "gallery")])
            + links(blocks[galleryIndex...])
        return items.count > 2 ? "<nav aria-label=\"Contents\"><ul>\(items.joined())</ul></nav>" : ""
    }

    private static func id(_ title: String) -> String {
        HTMLText.escaped(String(Block.anchor(title).dropFirst()))
    }

    /// Pictures of samples open on demand where the videos themselves are shown.
    private static func foldingPictures(_ blocks: [Block]) -> [Block] {
        guard let start = blocks.firstIndex(of: .heading(2, SampleSection.title)) else {
            return blocks
        }
        let end = blocks[(start + 1)...].firstIndex {
            switch $0 {
            case .heading, .details: true
            default: false
            }
        }
        let section = start + 1..<(end ?? blocks.count)
        return blocks[..<start] + [.details("Contact sheets", Array(blocks[section]))]
            + blocks[section.upperBound...]
    }

    package func part(_ blocks: [Block]) -> String { blocks.map(block).joined(separator: "\n") }

    package static func page(title: String, body: String, scripts: String = "") -> String {
        """
        <!DOCTYPE html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <title>\(HTMLText.escaped(title))</title>
        <style>
        \(Bundle.module.text("page.css"))</style>
        </head>
        <body>
        <main>
        \(body)
        </main>
        \(scripts)</body>
        </html>

        """
    }

    private func block(_ block: Block) -> String {
        switch block {
        case .heading(let level, let text):
            "<h\(level) id=\"\(Self.id(text))\">\(HTMLText.escaped(text))</h\(level)>"
        case .paragraph(let spans): "<p>\(inline(spans))</p>"
        case .notice(let spans): "<p class=\"notice\">\(inline(spans))</p>"
        case .list(let items): "<ul>\(items.map { "<li>\(inline($0))</li>" }.joined())</ul>"
        case .table(let table): self.table(table)
        case .figure(let path, let alternative, let caption): figure(path, alternative, caption)
        case .literal(let text): "<pre>\(HTMLText.escaped(text))</pre>"
        case .details(let title, let blocks):
            "<details><summary>\(HTMLText.escaped(title))</summary>\n"
                // Browsers unfold a section when a link leads to its content.
                + "<div class=\"folded\" id=\"\(Self.id(title))\">\(part(blocks))</div>\n</details>"
        }
    }

    private func figure(_ path: String, _ alternative: String, _ caption: [Span]) -> String {
        let type =
            if path.hasSuffix(".svg") {
                "image/svg+xml"
            } else if path.hasSuffix(".gif") {
                "image/gif"
            } else {
                "image/png"
            }
        let source =
            picture(path).map { "data:\(type);base64,\($0.base64EncodedString())" } ?? HTMLText.address(path)
        let style = path.hasPrefix("assets/worst-") ? " class=\"strip\"" : ""
        return
            "<figure\(style)><img loading=\"lazy\" src=\"\(source)\" alt=\"\(HTMLText.escaped(alternative))\">"
            + (caption.isEmpty ? "" : "<figcaption>\(inline(caption))</figcaption>") + "</figure>"
    }

    private func table(_ table: Table) -> String {
        let alignmentClasses = table.columns.map { column in
            switch column.alignment {
            case .leading: ""
            case .centre: " class=\"c\""
            case .trailing: " class=\"r\""
            }
        }
        let header = zip(table.columns, alignmentClasses).map { column, alignmentClass in
            "<th\(alignmentClass)>\(HTMLText.escaped(column.titleWithGroup))</th>"
        }
        let rows = table.rows.enumerated().map { index, row in
            let start = table.groupStarts.contains(index) && index > 0 ? " class=\"group\"" : ""
            let cells =
                table.isTitle(index)
                ? ["<td colspan=\"\(row.count)\">\(cell(row[0]))</td>"]
                : zip(row, alignmentClasses).map { cell, alignmentClass in
                    "<td\(alignmentClass)\(address(cell))>\(self.cell(cell))</td>"
                }
            return "<tr\(start)>\(cells.joined())</tr>"
        }
        return "<div class=\"table\"><table><caption><div>\(inline(table.caption))</div></caption><thead><tr>"
            + "\(header.joined())</tr></thead><tbody>\n\(rows.joined(separator: "\n"))\n</tbody></table>"
            + (table.note.isEmpty ? "" : "<p class=\"note\">\(inline(table.note))</p>") + "</div>"
    }

    /// Returns the attribute from which the page's script shows the command that explains a number.
    private func address(_ cell: Table.Cell) -> String {
        cell.address.map {
            " data-explain=\"\(HTMLText.escaped("i2vbench explain " + ShellText.quoted($0)))\""
        } ?? ""
    }

    private func cell(_ cell: Table.Cell) -> String {
        let text = inline(cell.spans)
        let suffix = cell.suffix.isEmpty ? "" : "<small>\(HTMLText.escaped(cell.suffix))</small>"
        switch cell.emphasis {
        case .none: return text + suffix
        case .best: return "<strong>\(text)</strong>" + suffix
        case .second: return "<em>\(text)</em>" + suffix
        case .runnerUp: return "<u>\(text)</u>" + suffix
        }
    }

    private func target(_ address: String) -> String {
        HTMLText.escaped(address.hasPrefix("#") ? anchors + address : address)
    }

    private func inline(_ spans: [Span]) -> String {
        func link(_ text: String, _ address: String) -> String {
            "<a href=\"\(target(MarkdownText.destination(address)))\">\(text)</a>"
        }
        return spans.map { span in
            switch span {
            case .text(let text): HTMLText.escaped(text)
            case .code(let text): "<code>\(HTMLText.escaped(text))</code>"
            case .strong(let text): "<strong>\(HTMLText.escaped(text))</strong>"
            case .link(let text, let address): link("<strong>\(HTMLText.escaped(text))</strong>", address)
            case .reference(let text, let address): link(HTMLText.escaped(text), address)
            }
        }.joined()
    }
}
