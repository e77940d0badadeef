import Files
import Harness
import Reports
import Yams

// The key `paper`: the tables and figures that a finished sweep writes.
extension SweepPlanReader {
    /// These can also stand beside `folder`, for all entries.
    private static let selectionKeys = ["variants", "metrics", "suites", "rename", "width", "formats"]
    private static let tableKeys = ["style", "intervals", "marks", "bold"]

    func paper(_ plan: PlanFields) -> PlannedPaper? {
        let known = ["folder", "tables", "figures"] + Self.selectionKeys + Self.tableKeys
        guard let node = plan.node("paper"),
            let common = PlanFields(node.value, "paper", known: known, problems: problems)
        else {
            return nil
        }
        let tables = (common.entries("tables", of: "table") ?? []).compactMap {
            item(.table, $0, common: common)
        }
        let figures = (common.entries("figures", of: "figure") ?? []).compactMap {
            item(.figure, $0, common: common)
        }
        if common.node("tables") == nil, common.node("figures") == nil {
            problems.add("paper: expected “tables” or “figures”, found neither", at: node.line)
        }
        for alike in (tables + figures).grouped(by: { $0.value.options.name.lowercased() })
        where alike.count > 1 {
            problems.add(
                "paper: “\(alike[1].value.options.name)” is also on line \(alike[0].line); give one of them another “name”",
                at: alike[1].line)
        }

        guard let folder = common.text("folder") else {
            if common.node("folder") == nil {
                problems.add("paper: “folder: PATH” is missing", at: node.line)
            }
            return nil
        }
        if PathKind(at: path(folder.value)) == .file {
            problems.add("folder: expected a folder, found the file \(path(folder.value))", at: folder.line)
        }
        return PlannedPaper(planFile: file, folder: path(folder.value), items: tables + figures)
    }

    private func item(_ kind: ExcerptRequest.Kind, _ entry: Placed<Node>, common: PlanFields) -> Placed<
        ExcerptRequest
    >? {
        let known =
            [kind.rawValue, "name", "caption", "samples"] + Self.selectionKeys
            + (kind == .table ? Self.tableKeys : ["frames"])
        guard let (subject, own) = named(entry, in: "\(kind.rawValue)s", "NAME", known: known) else {
            return nil
        }
        func fields(with key: String) -> PlanFields {
            own.flatMap { $0.node(key) == nil ? nil : $0 } ?? common
        }
        func texts(_ key: String) -> [String] { fields(with: key).texts(key)?.map(\.value) ?? [] }

        var request = ExcerptRequest(kind, subject.value, name: own?.text("name")?.value)
        request.options.caption = own?.text("caption")?.value
        request.options.width = width(in: fields(with: "width"))
        request.variants = texts("variants")
        request.metrics = texts("metrics")
        request.suites = texts("suites")
        request.samples = texts("samples")
        request.frames = texts("frames")
        request.renamings = renamings(in: common) + (own.map(renamings) ?? [])
        if kind == .table {
            // Common `marks` and `bold` go to the tables that have verdicts.
            let hasVerdicts = request.hasVerdicts
            func verdictFields(with key: String) -> PlanFields? { hasVerdicts ? fields(with: key) : own }
            let bold = verdictFields(with: "bold")?.word("bold", of: Report.Bold.allCases.map(\.rawValue))
            request.bold = bold.flatMap(Report.Bold.init) ?? .best
            let plain = TableStyle.plain(
                hasIntervals: fields(with: "intervals").flag("intervals") ?? false,
                hasMarks: verdictFields(with: "marks")?.flag("marks") ?? false)
            request.style =
                fields(with: "style").word("style", of: ["plain", "full"]) == "full" ? .full : plain
        }

        // Common formats go to the entries that have them.
        let unsuited = ExcerptFormat.allCases.filter { !request.possibleFormats.contains($0) }.map(\.rawValue)
        let formats = texts("formats").filter { own?.node("formats") != nil || !unsuited.contains($0) }
        do {
            try request.setFormats(formats.isEmpty ? ["latex"] : formats)
            try request.check()
        } catch {
            problems.add("\(error)", at: entry.line)
        }
        return Placed(value: request, line: entry.line)
    }

    private func width(in fields: PlanFields) -> PageWidth? {
        guard let text = fields.text("width") else { return nil }
        let width = PageWidth.named(text.value)
        if width == nil {
            problems.add("width: expected \(PageWidth.expected), found “\(text.value)”", at: text.line)
        }
        return width
    }

    private func renamings(in fields: PlanFields) -> [ExcerptRequest.Renaming] {
        guard let node = fields.node("rename") else { return [] }
        let pairs = node.value.mapping?.compactMap { old, new -> ExcerptRequest.Renaming? in
            guard let old = old.scalar, let new = new.scalar else { return nil }
            return .pair(old: old.string, new: new.string)
        }
        if pairs == nil || pairs?.count != node.value.mapping?.count {
            problems.add("rename: expected names such as “{ my_model: Ours }”", at: node.line)
        }
        return pairs ?? []
    }
}
