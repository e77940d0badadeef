import Analysis
import Planning
import Reports
import StoredWork

/// A table or a figure as a user asks for it, with options of `report` or in a plan.
package struct ExcerptRequest: Sendable {
    package enum Kind: String, Sendable { case table, figure }

    /// A text that the user assigns to the name of a variant, a model, a factor, a level, a metric, a test set or a category.
    package enum Renaming: Sendable {
        case pair(old: String, new: String)
        /// The unsplit text `OLD=NEW`. Either name may contain `=`, too.
        case text(String)
    }

    package var kind: Kind
    /// The name of the table or the figure in a report.
    package var subject: String
    package var options: ExcerptOptions
    /// The formats to write. An empty list means the default format.
    package var formats: [OutputFormat] = []
    package var style = TableStyle.full
    package var bold = Report.Bold.best

    /// The variants to show. This list and the next three are empty to select all, or the default.
    package var variants: [String] = []
    package var metrics: [String] = []
    package var testSets: [String] = []
    package var categories: [String] = []
    /// The factors and levels to hide.
    package var hidden: [String] = []
    package var samples: [String] = []
    package var frames: [String] = []
    /// The new names. Later entries take precedence.
    package var renamings: [Renaming] = []
    package var latexNames: [Renaming] = []
    package var citations: [Renaming] = []

    package var quoted: [Quotation] = []
    /// The names of the rows that other tables of the same plan quote. The plan's common citations may refer to them.
    package var namesQuotedElsewhere: [String] = []
    package var showsSeedDeviation = false
    package var showsSeconds = false

    /// Creates a request with the default options.
    ///
    /// - Parameters:
    ///   - kind: whether a table or a figure is wanted.
    ///   - subject: its name in a report.
    ///   - name: the name of its files, or nil to name them after the subject.
    package init(_ kind: Kind, _ subject: String, name: String? = nil) {
        self.kind = kind
        self.subject = FileSlug.text(
            String(subject.replacing(#/\.(md|svg|tex)$/#, with: "")), fallback: subject)
        options = ExcerptOptions(name: name ?? self.subject)
    }

    /// The name of the request in messages, such as `table ablation`.
    package var title: String { "\(kind.rawValue) \(options.name)" }

    package var showsFrames: Bool { kind == .figure && subject == FrameFigure.name }

    package var hasVerdicts: Bool { !subject.hasPrefix("categories") }

    package var isPlainTableOfMeans: Bool { style.isPlain && ExcerptRegistry.tablesOfMeans.contains(subject) }

    package var canShowSeedDeviation: Bool {
        isPlainTableOfMeans || style.isPlain && subject.hasPrefix("categories")
    }

    package var possibleFormats: [OutputFormat] {
        if kind == .table { return OutputFormat.ofTables }
        return showsFrames ? OutputFormat.ofFrames : OutputFormat.ofCharts
    }

    /// Sets the formats from their names.
    ///
    /// - Throws: `RunnerError.unknown` for a format that this kind does not have.
    package mutating func setFormats(_ names: [String]) throws {
        formats = try names.map { name in
            // `tables` is what whole reports call their CSV tables.
            let format = OutputFormat(rawValue: name == "tables" ? "csv" : name)
            guard let format, possibleFormats.contains(format) else {
                throw RunnerError.unknownName(
                    kind: "format of this \(kind.rawValue)", name, possibleFormats.map(\.rawValue))
            }
            return format
        }.uniqued()
    }

    /// Finds the mistakes that need no results.
    package func check() throws {
        guard options.name.wholeMatch(of: #/[A-Za-z0-9][A-Za-z0-9_-]{0,99}/#) != nil else {
            throw RunnerError.option(
                "name", expected: "letters, digits, - and _", found: options.name,
                advice: "It names the files and the LaTeX label.")
        }
        if !showsFrames, !frames.isEmpty {
            throw RunnerError.option(
                "frames", expected: "the figure “frames”", found: "the \(kind.rawValue) “\(subject)”",
                advice: "Only that figure shows frames.")
        }
        if !showsFrames, subject != "videos", !samples.isEmpty {
            throw RunnerError.option(
                "samples", expected: "the figure “frames” or the table “videos”",
                found: "the \(kind.rawValue) “\(subject)”",
                advice: "For the means of a subset, select categories.")
        }
        if style.isPlain, !hasVerdicts, style.hasMarks || bold == .ties {
            throw RunnerError.option(
                style.hasMarks ? "marks" : "bold", expected: "a table of means",
                found: "the table “\(subject)”",
                advice: "Categories have no verdicts.")
        }
        _ = try frames.map(FramePosition.init)
        try checkAdditions()
    }

    /// Checks that quoted rows, seconds and seed deviations are requested only for tables that can show them, and checks the
    /// LaTeX caption.
    private func checkAdditions() throws {
        let isMisplaced: KeyValuePairs = [
            "quoted rows": !quoted.isEmpty && !isPlainTableOfMeans,
            "seconds": showsSeconds && !isPlainTableOfMeans,
            "seed_std": showsSeedDeviation && !canShowSeedDeviation,
        ]
        if let option = isMisplaced.first(where: \.value)?.key {
            throw RunnerError.option(
                option, expected: "a plain table of means", found: "\(kind.rawValue) \(subject)",
                advice: "Use the table main with the style plain.")
        }
        if showsSeedDeviation, style.hasIntervals {
            throw RunnerError.option(
                "seed_std", expected: "a table without intervals", found: "intervals",
                advice: "Both are printed with ±, so choose one.")
        }
        if let caption = options.latex.caption { try Self.check(latex: caption, of: "latex_caption") }
    }

    static func check(latex: String, of option: String) throws {
        guard let flaw = LaTeXForms.flaw(in: latex) else { return }
        throw RunnerError.option(option, expected: "LaTeX", found: latex, advice: flaw)
    }
}

/// The position of a frame: its number from 0, or a fraction of the video's length, such as `50%` or `last`.
struct FramePosition {
    private enum Kind {
        case number(Int)
        case fraction(Double)
    }

    private let kind: Kind
    /// The title of a column whose rows have different numbers.
    let title: String

    static let standard = ["first", "33%", "67%", "last"]

    init(_ text: String) throws {
        let words: [String: Double] = ["first": 0, "middle": 0.5, "last": 1]
        let percent = text.hasSuffix("%") ? Double(text.dropLast()) : nil
        if let number = Int(text), number >= 0 {
            kind = .number(number)
            title = "Frame \(number)"
        } else if let fraction = words[text.lowercased()] {
            kind = .fraction(fraction)
            title = text.prefix(1).uppercased() + text.dropFirst()
        } else if let percent, (0...100).contains(percent) {
            kind = .fraction(percent / 100)
            title = text
        } else {
            throw RunnerError.option(
                "frames", expected: "numbers from 0, percentages such as 50%, first, middle or last",
                found: text,
                advice: "For example: 0,middle,last.")
        }
    }

    /// Returns the frame's number in a video of the given length. An explicit number may lie beyond the end.
    func number(inVideoOf frames: Int) -> Int {
        switch kind {
        case .number(let number): number
        case .fraction(let fraction): Int((fraction * Double(frames - 1)).rounded())
        }
    }
}
