import Analysis
import Benchmarks
import Files
import Planning
import Reports
import StoredWork

// Applies the parts of a request that change how names are printed: new names, LaTeX forms, citations, and hidden factors and
// levels.
//
// A factor is a setting that a sweep varies, such as `steps`, and a level is one of its values, such as `25`. In `--rename
// NAME=TEXT`, the name may be that of a variant, model, factor, level, metric, test set or category. `things(named:)` finds out
// which. A `Choice` collects what the request selects and how it is printed; the functions here fill it.
extension NameCatalog {
    /// Something that has a name in a table.
    private enum Named {
        case variant(Variant)
        case model(String)
        case factor(String)
        case level(String, factor: String)
        case metric(MetricInfo)
        case testSet(String)
        case category(String)
    }

    /// A `NAME=VALUE` entry after it has been split.
    private struct Assignment {
        var name: String
        var value: String
    }

    func rename(_ renaming: ExcerptRequest.Renaming, in choice: inout Choice) throws {
        let assignment = try read(renaming, option: "rename", example: "my_model=Ours")
        for thing in things(named: assignment.name) {
            choice[keyPath: newName(of: thing)] = assignment.value
            guard case .level(_, let factor) = thing else { continue }
            let printed = levels(of: factor).map { choice.selection.names.levels[factor]?[$0] ?? $0 }
            guard Set(printed).count < printed.count else { continue }
            throw RunnerError.option(
                "rename", expected: "a different name for each level of \(factor)", found: assignment.value,
                advice: "Choose another name.")
        }
    }

    /// Adds the request's LaTeX forms and citations to a choice. They can refer to the usual names, to new names, and to quoted
    /// rows.
    func addLaTeX(of request: ExcerptRequest, to choice: inout Choice) throws {
        let newNames = try request.renamings.map { try read($0, option: "rename", example: "").value }
        let extraNames = newNames + request.quoted.map(\.name) + request.namesQuotedElsewhere
        for entry in request.latexNames {
            let form = try read(entry, option: "latex", example: "'guidance=$w$'", also: extraNames)
            try ExcerptRequest.check(latex: form.value, of: "latex")
            for name in printedNames(of: form.name, in: &choice) { choice.latex.names[name] = form.value }
        }
        for entry in request.citations {
            let citation = try read(entry, option: "cite", example: "SEINE=chen2023seine", also: extraNames)
            guard !citation.value.contains(where: { $0.isWhitespace || "{}\\%#~$".contains($0) }) else {
                throw RunnerError.option(
                    "cite", expected: "a BibTeX key, or several with commas", found: citation.value,
                    advice: "For another command than \\cite, give the name's LaTeX form.")
            }
            for name in printedNames(of: citation.name, in: &choice) {
                choice.latex.citationKeys[name] = citation.value
            }
        }
    }

    /// Hides the column of a factor, or the rows that have a level.
    func hide(_ name: String, in choice: inout Choice) throws {
        if let factor = factor(named: name)
            ?? choice.selection.names.factors.first(where: { $0.value == name })?.key
        {
            choice.selection.hiddenFactors.insert(factor)
            return
        }
        let found = levels(named: name, of: factors)
        guard !found.isEmpty else {
            let known = factors.flatMap { factor in
                [factor.name] + factor.levels.map { "\(factor.name)=\($0.name)" }
            }
            throw RunnerError.unknownName(kind: "factor or level to hide", name, known)
        }
        var shown = choice.selection.variants ?? variants.map(\.id)
        for case .level(let level, let factor) in found {
            shown.removeAll { design.variant($0)?.levels[factor] == level }
        }
        guard !shown.isEmpty else {
            throw RunnerError.option(
                "hide", expected: "a level that leaves some row", found: name,
                advice: "To hide a column, name only its factor.")
        }
        choice.selection.variants = shown
    }

    /// Returns the variants that a text such as `cfg=7.5,steps=25` describes, read as `--baseline` reads it.
    ///
    /// A model that only holds those values fixed is returned only if no swept variant matches.
    func variants(describedBy text: String) -> [Variant] {
        let assignments = text.split(separator: ",").map { part -> String in
            let words = part.drop { $0 == " " }.split(separator: "=", maxSplits: 1).map(String.init)
            guard words.count == 2, let factor = factor(named: words[0]) else { return String(part) }
            return "\(factor)=\(words[1])"
        }
        let found = PlannedDesign.variants(
            called: assignments.joined(separator: ","), among: variants.filter(\.competes))
        let swept = found.filter { design.variant($0.id)?.levels.isEmpty == false }
        return swept.isEmpty ? found : swept
    }

    // MARK: - What a name stands for

    private var factors: [Factor] { design.factors.filter { $0.kind != .model } }

    /// Returns the factor that a name stands for. For example, a plan's `steps` may be a pipeline's `num_inference_steps`.
    private func factor(named name: String) -> String? {
        // All of ConsistI2V's components have a column, even one that is always on.
        let components = LevelColumn.all(variants, design).filter(\.isComponent).map(\.title)
        let names = (factors.map(\.name) + components).uniqued()
        return names.spelt(like: name)
            ?? names.first { ForeignNames.translation(of: $0, among: [name]) != nil }
    }

    private func levels(of factor: String) -> [String] {
        factors.filter { $0.name == factor }.flatMap(\.levels).map(\.name)
    }

    /// Returns the levels of the given factors that match a name of the form `LEVEL` or `FACTOR=LEVEL`.
    private func levels(named name: String, of factors: [Factor]) -> [Named] {
        let words = name.split(separator: "=", maxSplits: 1).map(String.init)
        return factors.compactMap { factor in
            let isQualified = words.count == 2 && self.factor(named: words[0]) == factor.name
            let level = isQualified ? words[1] : name
            let known = levels(of: factor.name) + design.variants.compactMap { $0.fixed[factor.name] }
            return known.contains(level) ? .level(level, factor: factor.name) : nil
        }
    }

    /// Returns everything that a name can stand for. Exact names take precedence, because `1` is also the number of the first
    /// variant.
    private func things(named name: String) -> [Named] {
        let titled = variants.withShortTitles
        func named(_ ids: [String?]) -> [Named] {
            titled.filter { ids.contains($0.id) }.map(Named.variant)
        }
        // A text such as `cfg=7.5,steps=25` that fits exactly one variant means that variant, not a level.
        let described = self.variants(describedBy: name).map(\.id)
        if name.contains("="), described.count == 1 { return named(described) }

        // Components have check marks in place of levels.
        var found = levels(named: name, of: factors.filter { $0.kind != .component })
        if factors.contains(where: { $0.name == name }) { found.append(.factor(name)) }
        if testSets.contains(where: { $0.name == name }) { found.append(.testSet(name)) }
        if testSets.contains(where: { $0.categories.contains(name) }) { found.append(.category(name)) }
        // Once the name means something else, only a variant with exactly that title counts too.
        let variantID = found.isEmpty ? variant(named: name) : titled.first { $0.title == name }?.id
        found += named([variantID])
        if design.variants.contains(where: { $0.model == name && !$0.levels.isEmpty }) {
            found.append(.model(name))
        }
        guard found.isEmpty else { return found }

        // Nothing has this name exactly, so try metrics, other spellings of factors, and descriptions of variants.
        let ids = metrics(named: name)
        if ids.count == 1 { return metrics.filter { $0.id == ids[0] }.map(Named.metric) }
        if let factor = factor(named: name) { return [.factor(factor)] }
        return described.count == 1 ? named(described) : []
    }

    /// Returns the place in a `Choice` that holds the new name of a thing.
    private func newName(of thing: Named) -> WritableKeyPath<Choice, String?> {
        switch thing {
        case .variant(let variant): \.selection.names.variants[variant.id]
        case .model(let name): \.selection.names.models[name]
        case .factor(let name): \.selection.names.factors[name]
        case .level(let level, let factor): \.selection.names[level: level, of: factor]
        case .metric(let metric): \.selection.names.metrics[metric.id]
        case .testSet(let name): \.newTestSetNames[name]
        case .category(let name): \.selection.names.categories[name]
        }
    }

    /// Returns the texts under which tables may print a name.
    ///
    /// It also records them as new names. A table then prints these, instead of a symbol or only the levels.
    private func printedNames(of name: String, in choice: inout Choice) -> [String] {
        var printed = [name]
        for thing in things(named: name) {
            let usual: String =
                switch thing {
                case .variant(let variant): variant.renamed(by: choice.selection.names).title
                case .metric(let metric): metric.title
                case .model(let name), .factor(let name), .level(let name, _), .testSet(let name),
                    .category(let name):
                    name
                }
            let text = choice[keyPath: newName(of: thing)] ?? usual
            choice[keyPath: newName(of: thing)] = text
            printed.append(text)
        }
        return printed
    }

    /// Splits an entry into a known name and its text. Both sides of `NAME=VALUE` may contain `=`, so the longest known name
    /// counts.
    private func read(
        _ entry: ExcerptRequest.Renaming, option: String, example: String, also extraNames: [String] = []
    ) throws -> Assignment {
        // All ways to split the entry, with the longest name first.
        var readings: [Assignment] = []
        switch entry {
        case .pair(let old, let new): readings = [Assignment(name: old, value: new)]
        case .text(let text):
            for sign in text.indices.reversed() where text[sign] == "=" {
                readings.append(
                    Assignment(name: String(text[..<sign]), value: String(text[sign...].dropFirst())))
            }
            guard !readings.isEmpty else {
                throw RunnerError.option(
                    "--\(option)", expected: "a name, = and a text", found: text,
                    advice: "For example: --\(option) \(example).")
            }
        }
        // `steps=99=Ours` is meant to rename the level 99. If there is no such level, that must be an error, instead of renaming
        // the factor `steps` to `99=Ours`.
        if readings.count > 1, let last = readings.last, factor(named: last.name) != nil, option == "rename" {
            readings.removeLast()
        }

        guard
            let found = readings.first(where: {
                extraNames.contains($0.name) || !things(named: $0.name).isEmpty
            })
        else {
            var known = variants.withShortTitles.map(\.title) + design.variants.map(\.model) + extraNames
            known += factors.flatMap { [$0.name] + $0.levels.map(\.name) }
            known += metrics.map(\.id) + testSets.map(\.name) + testSets.flatMap(\.categories)
            throw RunnerError.unknownName(
                kind: option == "cite" ? "name to cite" : "name to replace", readings[0].name, known.uniqued()
            )
        }
        guard !found.value.allSatisfy(\.isWhitespace) else {
            throw RunnerError.option(
                option, expected: "a text for “\(found.name)”", found: "nothing", advice: "Add one.")
        }
        return found
    }
}
