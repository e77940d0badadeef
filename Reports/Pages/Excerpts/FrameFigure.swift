import Analysis

/// The qualitative figure of a paper: for each sample its prompt, and a row for each variant with the input image and frames.
///
/// The images are files of their own, and the texts are set by the document.
///
/// In LaTeX, a *tile* is one image, and a *band* is a strip across the figure with one or two samples side by side. The *label*
/// is the column on the left with the names of the variants.
package struct FrameFigure: Excerpt {
    package struct Image {
        /// Encodes it with at most so many pixels across.
        let png: (_ width: Int) -> [UInt8]
        /// Height divided by width.
        package var shape: Double

        package init(width: Int, height: Int, png: @escaping (_ width: Int) -> [UInt8]) {
            self.png = png
            shape = Double(height) / Double(width)
        }
    }

    package struct Sample {
        package var choice: SampleChoice.Sample
        package var prompt: String?
        package var columns: [String]
        /// The images by variant and column, or nil where one is missing.
        package var images: [[Image?]]

        package init(_ choice: SampleChoice.Sample, prompt: String?, columns: [String], images: [[Image?]]) {
            self.choice = choice
            self.prompt = prompt
            self.columns = columns
            self.images = images
        }

        /// `Typical: “a fox runs”`
        var title: String {
            let text = prompt.map { "“\($0)”" } ?? choice.name
            let namesSeed =
                prompt != nil && choice.videos.contains { $0?.seed != nil && $0?.name == choice.name }
            return (choice.role.map { $0.rawValue.withCapital + ": " } ?? "") + text
                + (namesSeed ? ", \(choice.name)" : "")
        }
    }

    package static let name = "frames"

    private let variants: [String]
    private let samples: [Sample]
    private let title: String
    private let explanation: String
    /// Whether LaTeX is among its formats, which share the images. Otherwise these keep their full resolution.
    private let isPrinted: Bool

    /// - Parameter explanation: the caption after its first sentence.
    package init(_ results: SelectedResults, samples: [Sample], explanation: String, isPrinted: Bool) {
        let allVariants = results.parts[0].context.content.variants
        variants = allVariants.map { allVariants.count == 1 && $0.title == Variant.unnamed ? "" : $0.title }
        title =
            "Qualitative results on \(results.parts[0].name)\(results.parts[0].context.content.subsetPhrase)."
        self.samples = samples
        self.explanation = explanation
        self.isPrinted = isPrinted
    }

    package func files(in format: OutputFormat, _ options: ExcerptOptions) throws -> ExcerptFiles {
        let caption = options.title(otherwise: title) + " " + explanation
        let width = options.width ?? (samples.count > 1 ? .full : .column)
        let grid = Grid(self, width: width)
        let images = imageFiles(width: isPrinted ? printedPixels(across: grid.tile) : .max, options)
        var files: ExcerptFiles
        if format == .latex {
            var float = LaTeXRenderer.figure(
                latex(grid, images, options),
                caption: options.latexCaption(title: title, details: explanation),
                label: options.label, width: width)
            if grid.height > PageWidth.tallest {
                float.warning = "it is taller than a page; show fewer samples or variants"
            } else if grid.tile < Grid.smallestTile - 1 {
                float.warning =
                    "its frames are only \(Int(grid.tile)) pt wide; show fewer samples, frames or variants"
            }
            files = ExcerptFiles([float], needs: "graphicx", options)
        } else {
            let body =
                samples.indices.map { html(ofSample: $0, options) }.joined()
                + "<p>\(HTMLText.escaped(caption))</p>\n"
            files = ExcerptFiles(
                format == .html ? HTMLRenderer.page(title: options.name, body: body) : body, format, options)
        }
        files.images = images
        return files
    }

    /// The width of an image at 300 ppi. A large figure goes down to 200 ppi, to stay near a million pixels, or 2 MB.
    private func printedPixels(across points: Double) -> Int {
        let inches = points / 72.27
        let shapes = samples.flatMap(\.images).joined().compactMap { $0?.shape }
        let squareInches = inches * inches * shapes.reduce(0, +)
        let resolution = min(300, max(200, (1e6 / squareInches).squareRoot()))
        return Int((inches * resolution).rounded(.up))
    }

    private func imageFiles(width: Int, _ options: ExcerptOptions) -> [ExcerptFiles.File] {
        var files: [ExcerptFiles.File] = []
        for (index, sample) in samples.enumerated() {
            for (row, images) in sample.images.enumerated() {
                for case (let column, let image?) in images.enumerated() {
                    files.append(.init(path: path(index, row, column, options), bytes: image.png(width)))
                }
            }
        }
        return files
    }

    /// Returns the path of an image. It is built from positions, because LaTeX cannot read every file name.
    private func path(_ sample: Int, _ row: Int, _ column: Int, _ options: ExcerptOptions) -> String {
        "\(options.name)/sample\(sample + 1)-row\(row + 1)-\(FileSlug.text(samples[sample].columns[column])).png"
    }

    /// Renders a sample as an HTML table. Markdown uses this too, because it has no cell that spans columns.
    private func html(ofSample index: Int, _ options: ExcerptOptions) -> String {
        let sample = samples[index]
        let header =
            "<tr><th></th>" + sample.columns.map { "<th>\(HTMLText.escaped($0))</th>" }.joined() + "</tr>\n"
        let rows = sample.images.enumerated().map { row, images in
            let cells = images.enumerated().map { column, image in
                let tag =
                    "<img src=\"\(path(index, row, column, options))\" width=\"\(700 / images.count)\" alt=\"\">"
                return "<td>\(image == nil ? NumberFormat.missing : tag)</td>"
            }
            return "<tr><th>\(HTMLText.escaped(variants[row]))</th>\(cells.joined())</tr>\n"
        }
        let title = HTMLText.escaped(sample.title.split(whereSeparator: \.isNewline).joined(separator: " "))
        return "<table>\n<caption>\(title)</caption>\n\(header)\(rows.joined())</table>\n"
    }
}

// MARK: - LaTeX

extension FrameFigure {
    /// The sizes of the figure, in points.
    private struct Grid {
        static let gap = 1.0
        static let gapBetweenSamples = 6.0
        static let fontSize = 7.0
        static let smallestTile = 24.0

        /// The rows of the figure from the top, each with the indices of the samples that stand side by side.
        let bands: [[Int]]
        /// The width of the variants' names, and of an image.
        let label: Double
        let tile: Double
        let height: Double

        init(_ figure: FrameFigure, width: PageWidth) {
            let samples = figure.samples
            // Other fonts are wider than Times.
            func points(_ text: String) -> Double { 1.12 * Self.fontSize * TimesWidth.ems(text) }
            let words = figure.variants.flatMap { $0.split(separator: " ").map(String.init) }
            let longestName = figure.variants.map(points).max() ?? 0
            // The label has room for the longest word, and for whole names of up to 44 points, but at most 30 % of the width.
            label = min(0.3 * width.points, max(words.map(points).max() ?? 0, min(longestName, 44))).rounded(
                .up)

            let columns = Double(samples.map(\.columns.count).max() ?? 1)
            /// The width of a tile that fills the band. One point is left spare, and 3 points follow the label.
            func tile(samplesInBand count: Double, label: Double) -> Double {
                (width.points - 1 - label - 3 - (count - 1) * Self.gapBetweenSamples) / (count * columns)
                    - Self.gap
            }
            // Two samples stand side by side if their tiles are then still 38 points wide.
            let perBand = samples.count > 1 && tile(samplesInBand: 2, label: label) >= 38 ? 2 : 1
            bands = stride(from: 0, to: samples.count, by: perBand).map {
                Array($0..<min($0 + perBand, samples.count))
            }

            let widest = tile(samplesInBand: Double(perBand), label: label)
            let lineHeight = Self.fontSize + 1
            func height(tile: Double, label: Double, bands: [[Int]]) -> Double {
                bands.reduce(0) { sum, band in
                    let titleLines =
                        band.map { (points(samples[$0].title) / (columns * tile)).rounded(.up) }.max() ?? 1
                    let rows = figure.variants.enumerated().map { row, name -> Double in
                        let shape =
                            band.flatMap { samples[$0].images[row] }.compactMap { $0?.shape }.max() ?? 0
                        let nameLines = (points(name) / max(label, 1)).rounded(.up)
                        return max(tile * shape, nameLines * lineHeight) + Self.gap
                    }
                    return sum + (titleLines + 2) * lineHeight + rows.reduce(0, +)
                }
            }
            // Shrink the tiles until the figure fits on a page, but not below the smallest size.
            var tileWidth = max(Self.smallestTile / 2, widest)
            while tileWidth > Self.smallestTile,
                height(tile: tileWidth, label: label, bands: bands) > PageWidth.tallest
            { tileWidth -= 1 }
            self.tile = tileWidth
            self.height = height(tile: tileWidth, label: label, bands: bands)
        }
    }

    private func latex(_ grid: Grid, _ images: [ExcerptFiles.File], _ options: ExcerptOptions) -> String {
        // LaTeX embeds a file once, so rows with the same input image all use its first file.
        var files: [String: String] = [:]
        for image in images { files[image.path] = images.first { $0.bytes == image.bytes }?.path }
        let total = (options.width ?? (samples.count > 1 ? .full : .column)).points
        // All widths are multiples of `\frameunit`. It is 1 pt, or less if the line is narrower than planned, so that the figure
        // shrinks to fit.
        let opening = [
            "% The images lie beside this file, wherever the paper includes it from.",
            "\\def\\framefolder{}\\ifdefined\\CurrentFilePath\\edef\\framefolder{\\CurrentFilePath/}\\fi",
            "\\IfFileExists{\\framefolder \(images.first?.path ?? options.name)}{}{\\def\\framefolder{}}%",
            "\\edef\\frameunit{\\the\\dimexpr\\ifdim\\linewidth<\(Int(total))pt\\linewidth/\(Int(total))\\else 1pt\\fi\\relax}%",
            "\\def\\framecell#1#2{\\parbox{#1\\dimexpr\\frameunit\\relax}{\\centering #2}}%",
            "\\def\\frameimage#1{\\includegraphics[width=\\linewidth]{\\framefolder #1}}%",
            "\\fontsize{\(Int(Grid.fontSize))}{\(Int(Grid.fontSize) + 1)}\\selectfont",
            "\\setlength{\\parskip}{0pt}\\setlength{\\lineskip}{1.2pt}",
        ]
        let bands = grid.bands.map { latex(band: $0, grid, files, options) }
        return (opening + [bands.joined(separator: "\n\\medskip\n")]).joined(separator: "\n")
    }

    /// Renders one band. Each line is a row of boxes of fixed widths, so that the images stand in columns.
    ///
    /// - Parameter files: the file to include for each image's path.
    private func latex(band: [Int], _ grid: Grid, _ files: [String: String], _ options: ExcerptOptions)
        -> String
    {
        func box(_ width: Double, _ content: String) -> String {
            "\\framecell{\(Canvas.number((width * 10).rounded(.down) / 10))}{\(content)}"
        }
        func space(_ width: Double) -> String {
            "\\hspace{\(Canvas.number(width))\\dimexpr\\frameunit\\relax}"
        }
        func line(_ name: String, _ boxes: (Int) -> [String]) -> String {
            let parts = band.map { boxes($0).joined(separator: space(Grid.gap) + "%\n  ") }
            let label = box(
                grid.label,
                name.isEmpty
                    ? "\\mbox{}"
                    : "\\raggedleft " + (options.latex.form(of: name) ?? LaTeXText.breakable(name)))
            return "\\mbox{\(label)\(space(3))%\n  "
                + parts.joined(separator: space(Grid.gapBetweenSamples) + "%\n  ") + "}\\par"
        }

        let titles = line("") { index in
            let count = Double(samples[index].columns.count)
            return [
                box(
                    count * grid.tile + (count - 1) * Grid.gap,
                    "\\itshape " + LaTeXText.breakable(samples[index].title))
            ]
        }
        let header = line("") {
            samples[$0].columns.map { box(grid.tile, "\\strut " + LaTeXText.escaped($0)) }
        }
        let rows = variants.indices.map { row in
            line(variants[row]) { index in
                samples[index].columns.indices.map { column in
                    let file = files[path(index, row, column, options)]
                    return box(grid.tile, file.map { "\\frameimage{\($0)}" } ?? "--")
                }
            }
        }
        return ([titles, header] + rows).joined(separator: "\n")
    }
}
