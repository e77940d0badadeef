import ArgumentParser
import I2VBenchKit
import Reports

/// The options of `report` that choose one table or figure, and what it shows. Such a single table or figure, to be pasted into
/// a paper, is an *excerpt*.
struct ExcerptArguments: ParsableArguments {
    enum Style: String, ExpressibleByArgument { case full, plain }

    @Option(
        help: .value(
            "name",
            "Print one table: main (that of the first page), ablation, categories, or another name of a file in the report's "
                + "tables folder."))
    var table: String?

    @Option(
        help: .value(
            "name",
            "Print one figure: frames, main (the first page's chart), or the name of a chart in assets/."))
    var figure: String?

    @Option(
        name: [.customLong("variant"), .customLong("row")],
        help: .value(
            "name", "Show this model or variant, or levels such as cfg=7.5,steps=25; can be repeated."))
    var variants: [String] = []

    @Option(help: .value("a,b", "Show these metrics, separated by commas."))
    var metrics: String?

    @Option(name: .customLong("suite"), help: .value("name", "Show this test set; can be repeated."))
    var suites: [String] = []

    @Option(
        help: .value(
            "old=new",
            "Print another name for a variant, model, factor, level, metric, test set or category; can be repeated."
        ))
    var rename: [String] = []

    @Option(
        help: .value("name", "Hide the column of a factor, or the rows of FACTOR=LEVEL; can be repeated."))
    var hide: [String] = []

    @Option(help: .value("a,b", "Use only these categories, for metrics of single videos."))
    var categories: String?

    @Option(help: .value("name=latex", "The LaTeX form of a name; can be repeated."))
    var latex: [String] = []

    @Option(help: .value("name=key", "The citation key of a row in LaTeX; can be repeated."))
    var cite: [String] = []

    @Option(
        name: .customLong("sample"),
        help: .value(
            "name", "A sample of the figure frames, or typical (default), worst or best; can be repeated."))
    var samples: [String] = []

    @Option(
        help: .value(
            "a,b",
            "Its frames: numbers from 0, percentages, first, middle, last (default: first,33%,67%,last)."))
    var frames: String?

    @Option(
        help: .value(
            "full|plain",
            "plain prints a table as papers do: one tabular, the best value bold and the second underlined."))
    var style = Style.full

    @Flag(help: "Add confidence intervals to a plain table.")
    var intervals = false

    @Flag(help: "Add the marks of the verdicts to a plain table.")
    var marks = false

    @Flag(help: "Add the standard deviation over seeds to a plain table.")
    var seedStd = false

    @Flag(help: "Add the seconds per video to a plain table.")
    var seconds = false

    @Option(
        help: .value(
            "row",
            "Add a row from another paper to a plain table: NAME:fvd=306.5,fid=26.0 or NAME:published; can be repeated."
        ))
    var quote: [String] = []

    @Option(
        help: .value(
            "room",
            "The room in LaTeX: column or full (CVPR), neurips, or points (default: a column if that is enough)."
        ))
    var width: String?

    @Option(help: .value("text", "Replace the first sentence of the caption."))
    var caption: String?

    @Option(help: .value("latex", "The same in LaTeX, which is not escaped."))
    var latexCaption: String?

    @Option(help: .value("name", "The name of the files and of the LaTeX label."))
    var name: String?

    @Flag(help: "Keep a row for each variant in a Markdown table that is wider than a page on GitHub.")
    var wide = false

    /// Whether one table or figure is asked for, instead of the whole report.
    var isSingle: Bool { table != nil || figure != nil }

    /// Rejects options that do not go together.
    ///
    /// - Parameter isPaper: whether all tables of `--paper` are written.
    func validate(isPaper: Bool) throws {
        try require(table == nil || figure == nil, "Choose either --table or --figure.")
        try require(
            style == .plain || !intervals && !marks,
            "--intervals and --marks belong to the plain style. Add --style plain.")
        try require(
            figure == nil || !isPaper && !wide && style == .full,
            "--paper, --style and --wide apply to tables, not to --figure.")

        // Whether each option is given. Those in `selecting` also apply to the tables of `--paper`; the others need an excerpt.
        let selecting: KeyValuePairs = [
            "--variant": !variants.isEmpty, "--metrics": metrics != nil, "--suite": !suites.isEmpty,
            "--rename": !rename.isEmpty,
            "--style": style == .plain,
        ]
        let others: KeyValuePairs = [
            "--sample": !samples.isEmpty, "--frames": frames != nil, "--width": width != nil,
            "--caption": caption != nil,
            "--name": name != nil, "--wide": wide, "--hide": !hide.isEmpty, "--categories": categories != nil,
            "--latex": !latex.isEmpty, "--cite": !cite.isEmpty, "--latex-caption": latexCaption != nil,
            "--quote": !quote.isEmpty, "--seed-std": seedStd, "--seconds": seconds,
        ]
        let needingSingle = Array(others) + (isPaper ? [] : Array(selecting))
        guard !isSingle, let unused = needingSingle.first(where: \.value) else { return }
        throw ValidationError(
            "\(unused.key) applies to one table or figure. Add --table NAME or --figure NAME.")
    }

    /// Returns the request for these options.
    ///
    /// - Parameter formats: empty for the default.
    func request(formats: [String], bold: Report.Bold) throws -> ExcerptRequest {
        var request = ExcerptRequest(figure == nil ? .table : .figure, figure ?? table ?? "main", name: name)
        request.options.caption = caption
        // Without `--wide`, a Markdown table that is too wide is transposed.
        request.options.turnsTables = !wide
        request.options.width = try width.map { text in
            guard let width = PageWidth.named(text) else {
                throw RunnerError.option(
                    "--width", expected: PageWidth.expected, found: text, advice: "CVPR's column has 237.")
            }
            return width
        }
        request.style = style == .plain ? .plain(hasIntervals: intervals, hasMarks: marks) : .full
        request.bold = bold
        request.variants = variants
        if let metrics {
            // An empty list would select all metrics. So a text without a name, such as ",", is passed on to be refused.
            let names = ScoreOptions.list(metrics)
            request.metrics = names.isEmpty ? [metrics] : names
        }
        request.testSets = suites
        request.samples = samples
        request.frames = frames.map(ScoreOptions.list) ?? []
        request.renamings = rename.map(ExcerptRequest.Renaming.text)
        request.hidden = hide.flatMap(ScoreOptions.list)
        // The text is split at its commas later, when the names of the categories are known.
        request.categories = categories.map { [$0] } ?? []
        request.latexNames = latex.map(ExcerptRequest.Renaming.text)
        request.citations = cite.map(ExcerptRequest.Renaming.text)
        request.options.latex.caption = latexCaption
        request.quoted = try quote.map(Quotation.init(argument:))
        request.showsSeedDeviation = seedStd
        request.showsSeconds = seconds
        try request.setFormats(formats)
        try request.check()
        return request
    }
}
