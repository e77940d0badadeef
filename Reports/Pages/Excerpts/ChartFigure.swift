import Analysis

/// A chart for a paper. Its title is in the caption.
package struct ChartFigure: Excerpt {
    private let drawing: any Drawing
    private let facts: [String]
    /// Sentences that only say how the numbers were made. LaTeX has them as comments.
    private let protocolNotes: [String]

    /// - Parameter facts: sentences about its data.
    init(_ drawing: any Drawing, facts: [String], protocolNotes: [String] = []) {
        self.drawing = drawing
        self.facts = facts
        self.protocolNotes = protocolNotes
    }

    /// Returns a placeholder for a chart for which the results have no values.
    package static func empty(named name: String) -> ChartFigure {
        ChartFigure(EmptyChart(title: name.replacing("-", with: " ").withCapital), facts: [])
    }

    package func files(in format: OutputFormat, _ options: ExcerptOptions) throws -> ExcerptFiles {
        let width = options.width ?? .column
        let explanation = (drawing.subtitle.sentences + facts).joined(separator: " ")
        let caption =
            options.title(otherwise: drawing.title + ".") + " "
            + ([explanation] + protocolNotes).joined(separator: " ")
        let svg = SVGRenderer.render(drawing, width: TikZRenderer.pixels(for: width), hasTitle: false)
        let image = ExcerptFiles(svg, .svg, options)

        switch format {
        case .latex:
            let picture = TikZRenderer.render(drawing, width: width, forms: options.latex)
            var float = LaTeXRenderer.figure(
                picture, caption: options.latexCaption(title: drawing.title + ".", details: explanation),
                label: options.label, width: width)
            float.text = (LaTeXText.comments(protocolNotes) + [float.text]).joined(separator: "\n")
            if TikZRenderer.height(of: drawing, width: width) > PageWidth.tallest {
                float.warning = "it is taller than a page; show fewer variants or metrics"
            }
            return ExcerptFiles([float], needs: "tikz", options)
        case .markdown, .html:
            let document = Document([
                .figure(path: image.path, alternative: drawing.description, caption: [.text(caption)])
            ])
            let text =
                format == .html
                ? try HTMLRenderer(title: options.name).render(document) : MarkdownRenderer().render(document)
            var files = ExcerptFiles(text, format, options)
            files.images = [ExcerptFiles.File(path: image.path, bytes: Array(svg.utf8))]
            return files
        case .svg, .csv, .json, .xlsx: return image
        }
    }
}

private struct EmptyChart: Drawing {
    let title: String
    let subtitle = ChartSubtitle("these results have no values for this chart", labels: [])
    let description = "No values"

    func draw(width: Double) -> Canvas {
        var canvas = Canvas(width: width, height: Canvas.titleHeight + 60)
        canvas.text(description, x: width / 2, y: Canvas.titleHeight + 30, anchor: .middle, style: .muted)
        return canvas
    }
}
