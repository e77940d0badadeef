/// A table or a figure that is used outside its report.
package protocol Excerpt {
    /// Renders the excerpt. The format must be in the list for its kind, such as `OutputFormat.ofTables`.
    func files(in format: OutputFormat, _ options: ExcerptOptions) throws -> ExcerptFiles
}

extension OutputFormat {
    package static let ofTables: [OutputFormat] = [.markdown, .latex, .html, .csv, .json]
    package static let ofCharts: [OutputFormat] = [.latex, .svg, .markdown, .html]
    package static let ofFrames: [OutputFormat] = [.latex, .markdown, .html]
}

/// The user's choices for exporting one table or figure.
package struct ExcerptOptions: Sendable {
    /// The name of its files, and of its label in LaTeX.
    package var name: String
    /// The label of the file that is replaced.
    package var earlierLabel: String?
    /// Replaces the first sentence of the caption.
    package var caption: String?
    package var latex = LaTeXForms()
    /// The width in a paper, or nil for the least that the excerpt needs.
    package var width: PageWidth?
    /// Whether a wide table is transposed in Markdown.
    package var turnsTables = true
    /// Whether Markdown is replaced by plain text with a few short lines for each row.
    package var listsRows = false

    package init(name: String) { self.name = name }

    var label: String { earlierLabel ?? name }

    /// The user's caption as a sentence, or else the given one.
    func title(otherwise title: String) -> String {
        guard let caption, let last = caption.last else { return title }
        return ".!?。".contains(last) ? caption : caption + "."
    }

    /// - Parameter details: what follows the first sentence.
    func latexCaption(title: String, details: String) -> String {
        latex.title(otherwise: self.title(otherwise: title)) + " " + LaTeXText.caption(details)
    }
}

/// An excerpt in one format.
package struct ExcerptFiles {
    package struct File {
        package var path: String
        package var bytes: [UInt8]

        package init(path: String, bytes: [UInt8]) {
            self.path = path
            self.bytes = bytes
        }
    }

    package var text: String
    package var path: String
    /// The images that the text refers to.
    package var images: [File] = []
    /// Messages about what does not fit or cannot be printed.
    package var warnings: [String] = []

    package init(_ page: StandalonePage, name: String) {
        text = page.markdown
        path = name + OutputFormat.markdown.ending
        images = page.pictures
    }

    init(_ text: String, _ format: OutputFormat, _ options: ExcerptOptions) {
        self.text = text
        path = options.name + format.ending
    }

    init(_ floats: [LaTeXRenderer.Float], needs package: String, _ options: ExcerptOptions) {
        self.init(LaTeXRenderer.file(floats.map(\.text), needs: package), .latex, options)
        warnings = floats.compactMap(\.warning).uniqued()
        let foreign = LaTeXText.foreignCharacters(in: text)
        guard !foreign.isEmpty else { return }
        warnings.append(
            "pdfLaTeX prints characters such as “\(String(String.UnicodeScalarView(foreign.prefix(5))))” as numbers, unless the "
                + "paper loads their script; XeLaTeX and LuaLaTeX print them in a font that has them")
    }
}
