import Files
import Harness
import Reports
import Samples
import Yams

// Reads the key `paper`, which lists the page, tables and figures that a finished sweep writes.
//
// ```yaml
// paper:
//   folder: paper/generated
//   metrics: [fvd]
//   tables: [main, { table: ablation, metrics: [flicker] }]
// ```
//
// Keys next to `folder` are “common”: they apply to every table and figure that does not set them itself.
extension PlanFileReader {
    /// The keys that can be set for one entry, or next to `folder` for all entries.
    private static let selectionKeys = [
        "variants", "metrics", "test_sets", "suites", "categories", "hide", "rename", "latex", "cite",
        "width", "formats",
    ]
    private static let tableKeys = ["style", "intervals", "marks", "bold", "quoted", "seed_std", "seconds"]

    func paper(_ plan: PlanFileFields) -> PaperExport? {
        let known = ["folder", "page", "tables", "figures"] + Self.selectionKeys + Self.tableKeys
        guard let node = plan.node("paper"),
            let common = PlanFileFields(node.value, "paper", known: known, problems: problems)
        else {
            return nil
        }
        let tables = (common.entries("tables", of: "table") ?? []).compactMap {
            item(.table, $0, common: common)
        }
        let figures = (common.entries("figures", of: "figure") ?? []).compactMap {
            item(.figure, $0, common: common)
        }
        if common.node("tables") == nil, common.node("figures") == nil, common.node("page") == nil {
            problems.add("paper: expected “page”, “tables” or “figures”, found none of them", at: node.line)
        }
        for namesakes in (tables + figures).grouped(by: { $0.value.options.name.lowercased() })
        where namesakes.count > 1 {
            problems.add(
                "paper: “\(namesakes[1].value.options.name)” is also on line \(namesakes[0].line); give one of them another “name”",
                at: namesakes[1].line)
        }

        var items = tables + figures
        let quoted = tables.flatMap(\.value.quoted).map(\.name)
        for index in items.indices { items[index].value.namesQuotedElsewhere = quoted }
        checkUse(ofCommon: common, by: tables.map(\.value))

        guard let folder = common.text("folder") else {
            if common.node("folder") == nil {
                problems.add("paper: “folder: PATH” is missing", at: node.line)
            }
            return nil
        }
        if PathKind(at: path(folder.value)) == .file {
            problems.add("folder: expected a folder, found the file \(path(folder.value))", at: folder.line)
        }
        return PaperExport(
            planFile: file, folder: path(folder.value), items: items,
            page: page(common, beside: items.map(\.value.options.name)))
    }

    /// Records a problem for each common key that only some kinds of table can use, if there is no such table.
    private func checkUse(ofCommon common: PlanFileFields, by tables: [ExcerptRequest]) {
        let isUsable: KeyValuePairs = [
            "quoted": tables.contains { $0.isPlainTableOfMeans && $0.subject != "ablation" },
            "seconds": tables.contains(where: \.isPlainTableOfMeans),
            "seed_std": tables.contains(where: \.canShowSeedDeviation),
        ]
        for (key, hasTable) in isUsable where !hasTable && common.node(key) != nil {
            problems.add(
                "\(key): no table takes it from here; add the plain table “main”, or move it to an entry",
                at: common.line(of: key))
        }
    }

    /// Returns the name of the page without `.md`. It must differ from the `names` of the tables and figures.
    private func page(_ fields: PlanFileFields, beside names: [String]) -> String? {
        guard let file = fields.text("page") else { return nil }
        let name = file.value.withoutEnding
        if file.value.fileEnding != "md" || name.contains("/") || name.hasPrefix(".") {
            problems.add(
                "page: expected the name of a file in the folder, such as results.md, found “\(file.value)”",
                at: file.line)
        } else if names.contains(where: { $0.lowercased() == name.lowercased() }) {
            problems.add(
                "page: a table or figure is called “\(name)” too; choose another name", at: file.line)
        }
        return name
    }

    /// Reads one entry of `tables` or `figures`. `ownFields` is nil for an entry that is a single word, such as `main`.
    private func item(_ kind: ExcerptRequest.Kind, _ entry: Placed<Node>, common: PlanFileFields) -> Placed<
        ExcerptRequest
    >? {
        let known =
            [kind.rawValue, "name", "caption", "latex_caption", "samples"] + Self.selectionKeys
            + (kind == .table ? Self.tableKeys : ["frames"])
        guard let (subject, ownFields) = named(entry, in: "\(kind.rawValue)s", "NAME", known: known) else {
            return nil
        }
        /// Returns the entry's own fields if they have the key, and otherwise the common ones.
        func fields(with key: String) -> PlanFileFields {
            ownFields.flatMap { $0.node(key) == nil ? nil : $0 } ?? common
        }
        func texts(_ key: String) -> [String] { fields(with: key).texts(key)?.map(\.value) ?? [] }

        var request = ExcerptRequest(kind, subject.value, name: ownFields?.text("name")?.value)
        request.options.caption = ownFields?.text("caption")?.value
        request.options.width = width(in: fields(with: "width"))
        request.variants = texts("variants")
        request.metrics = texts("metrics")
        // Released plans use the key `suites`. An entry's own choice wins, whichever key the common one has.
        let keys = ["test_sets", "suites"]
        request.testSets = keys.first { ownFields?.node($0) != nil }.map(texts) ?? keys.flatMap(texts)
        request.samples = texts("samples")
        request.frames = texts("frames")
        request.categories = texts("categories")
        request.hidden = texts("hide")
        request.options.latex.caption = ownFields?.text("latex_caption")?.value
        let commonAndOwnFields = [common, ownFields].compactMap(\.self)
        request.renamings = commonAndOwnFields.flatMap { pairs("rename", in: $0, example: "my_model: Ours") }
        request.latexNames = commonAndOwnFields.flatMap { pairs("latex", in: $0, example: "guidance: '$w$'") }
        request.citations = commonAndOwnFields.flatMap {
            pairs("cite", in: $0, example: "SEINE: chen2023seine")
        }
        if kind == .table {
            // Common `marks` and `bold` go only to the tables with verdicts, which are the results of statistical tests.
            let hasVerdicts = request.hasVerdicts
            func verdictFields(with key: String) -> PlanFileFields? {
                hasVerdicts ? fields(with: key) : ownFields
            }
            let bold = verdictFields(with: "bold")?.word("bold", of: Report.Bold.allCases.map(\.rawValue))
            request.bold = bold.flatMap(Report.Bold.init) ?? .best
            let plain = TableStyle.plain(
                hasIntervals: fields(with: "intervals").flag("intervals") ?? false,
                hasMarks: verdictFields(with: "marks")?.flag("marks") ?? false)
            request.style =
                fields(with: "style").word("style", of: ["plain", "full"]) == "full" ? .full : plain
            readAdditions(to: &request, ownFields: ownFields, common: common)
        }

        // Common formats go to the entries that have them.
        let excerptFormats = OutputFormat.ofTables + OutputFormat.ofCharts
        let unsuited = excerptFormats.filter { !request.possibleFormats.contains($0) }.map(\.rawValue)
        let formats = texts("formats").filter { ownFields?.node("formats") != nil || !unsuited.contains($0) }
        do {
            try request.setFormats(formats.isEmpty ? ["latex"] : formats)
            try request.check()
        } catch {
            problems.add("\(error)", at: entry.line)
        }
        return Placed(value: request, line: entry.line)
    }

    private func width(in fields: PlanFileFields) -> PageWidth? {
        guard let text = fields.text("width") else { return nil }
        let width = PageWidth.named(text.value)
        if width == nil {
            problems.add("width: expected \(PageWidth.expected), found “\(text.value)”", at: text.line)
        }
        return width
    }

    /// Reads `seconds`, `seed_std` and `quoted`. Common values apply only to the tables that can show them, and rows from other
    /// papers not to an ablation.
    private func readAdditions(
        to request: inout ExcerptRequest, ownFields: PlanFileFields?, common: PlanFileFields
    ) {
        func fields(with key: String, takesCommon: Bool) -> PlanFileFields? {
            ownFields?.node(key) == nil && takesCommon ? common : ownFields
        }
        let isOfMeans = request.isPlainTableOfMeans
        request.showsSeconds = fields(with: "seconds", takesCommon: isOfMeans)?.flag("seconds") ?? false
        request.showsSeedDeviation =
            fields(with: "seed_std", takesCommon: request.canShowSeedDeviation)?.flag("seed_std") ?? false
        request.quoted =
            fields(with: "quoted", takesCommon: isOfMeans && request.subject != "ablation").map(quotations)
            ?? []
    }

    private func quotations(in fields: PlanFileFields) -> [Quotation] {
        guard let node = fields.node("quoted") else { return [] }
        let rows = node.value.mapping?.compactMap { name, row -> Quotation? in
            guard let name = name.scalar?.string, !name.isEmpty else { return nil }
            if row.scalar?.string == Quotation.published { return Quotation(name, values: nil) }
            guard let values = row.textsByName, !values.isEmpty else { return nil }
            return Quotation(name, values: Dictionary(values) { first, _ in first })
        }
        if rows == nil || rows?.count != node.value.mapping?.count {
            problems.add(
                "quoted: expected rows such as “{ SEINE: { fvd: 306.5, ucf-101/fid: 26.0 } }” or “{ SEINE: published }”",
                at: node.line)
        }
        return rows ?? []
    }

    private func pairs(_ key: String, in fields: PlanFileFields, example: String) -> [ExcerptRequest.Renaming]
    {
        guard let node = fields.node(key) else { return [] }
        guard let pairs = node.value.textsByName else {
            problems.add("\(key): expected names such as “{ \(example) }”", at: node.line)
            return []
        }
        return pairs.map { name, text in .pair(old: name, new: text) }
    }
}

extension Node {
    /// The entries of a mapping in their order, or nil unless it maps texts to texts.
    fileprivate var textsByName: [(String, String)]? {
        let pairs = mapping?.compactMap { name, text -> (String, String)? in
            guard let name = name.scalar, let text = text.scalar else { return nil }
            return (name.string, text.string)
        }
        return pairs?.count == mapping?.count ? pairs : nil
    }
}
