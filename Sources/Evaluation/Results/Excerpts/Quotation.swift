import Analysis
import Planning
import StoredWork

/// A row from another paper, as a plan or `--quote` gives it.
package struct Quotation: Sendable {
    package var name: String
    /// The quoted numbers, by `METRIC` or `SUITE/METRIC`. It is nil if they are taken from the built-in published results.
    package var values: [String: String]?

    /// The word that stands for the values of the built-in published results.
    package static let published = "published"

    package init(_ name: String, values: [String: String]?) {
        self.name = name
        self.values = values
    }

    /// Parses an argument of `--quote`, which is `NAME:METRIC=VALUE,…` or `NAME:published`.
    package init(argument: String) throws {
        let malformed = RunnerError.option(
            "--quote", expected: "NAME:METRIC=VALUE,… with each metric once, or NAME:published",
            found: argument,
            advice: "For example: --quote SEINE:fvd=306.5,clipsim=27.7.")
        guard let colon = argument.lastIndex(of: ":"), colon > argument.startIndex else { throw malformed }
        name = String(argument[..<colon])
        let list = argument[colon...].dropFirst().filter { $0 != " " }
        guard list != Self.published else { return }

        var values: [String: String] = [:]
        for entry in list.split(separator: ",", omittingEmptySubsequences: false) {
            let words = entry.split(separator: "=").map(String.init)
            guard words.count == 2, values.updateValue(words[1], forKey: words[0]) == nil else {
                throw malformed
            }
        }
        self.values = values
    }

    fileprivate func error(expected: String, found: String, _ advice: String) -> RunnerError {
        .option("quoted row “\(name)”", expected: expected, found: found, advice: advice)
    }
}

extension NameCatalog {
    /// Gives each test set the row, with the values that belong to it.
    func add(_ quotation: Quotation, to choice: inout Choice) throws {
        var rows: [String: QuotedRow] = [:]
        if let values = quotation.values {
            for (key, text) in values.sorted(by: { $0.key < $1.key }) {
                let column = try column(named: key, of: quotation)
                try column.check(text, of: quotation)
                let earlier = rows[column.testSet, default: QuotedRow(quotation.name)].values.updateValue(
                    text, forKey: column.id)
                guard earlier == nil else {
                    throw quotation.error(
                        expected: "one value of \(column.id)", found: "two", "Remove one of them.")
                }
            }
        } else {
            rows = try publishedRows(of: quotation)
        }

        guard !choice.quoted.values.joined().contains(where: { $0.name == quotation.name }) else {
            throw quotation.error(
                expected: "one row of this name", found: "two", "List all its values together.")
        }
        for testSet in testSets.map(\.name).uniqued() {
            choice.quoted[testSet, default: []].append(rows[testSet] ?? QuotedRow(quotation.name))
        }
    }

    /// Returns the rows of the built-in published results that have the quotation's name, by the name of the test set.
    private func publishedRows(of quotation: Quotation) throws -> [String: QuotedRow] {
        var rows: [String: QuotedRow] = [:]
        var known: [String] = []
        for testSet in testSets {
            let all = PublishedResults.bundled.quotedRows(onTestSet: testSet.id, metrics: testSet.metrics)
            rows[testSet.name] = all.first { $0.name == quotation.name }
            known += all.map(\.name)
        }
        guard rows.isEmpty else { return rows }
        guard known.isEmpty else {
            throw RunnerError.unknownName(kind: "published model", quotation.name, known.uniqued())
        }
        throw quotation.error(
            expected: "its values", found: Quotation.published,
            "No bundled paper has results for these test sets and metrics.")
    }

    private func column(named key: String, of quotation: Quotation) throws -> QuotedColumn {
        var candidates = testSets
        var name = key
        if let slash = key.lastIndex(of: "/") {
            let given = String(key[..<slash])
            candidates = testSets.filter { $0.name == testSet(named: given) }
            name = String(key[slash...].dropFirst())
            guard !candidates.isEmpty else {
                throw RunnerError.unknownName(kind: "test set", given, testSets.map(\.name))
            }
        }
        let ids = metrics(named: name)
        let found = candidates.flatMap { testSet -> [QuotedColumn] in
            if name == QuotedRow.seconds { return [QuotedColumn(testSet: testSet.name)] }
            return testSet.metrics.filter { ids.contains($0.id) }.map {
                QuotedColumn(testSet: testSet.name, metric: $0)
            }
        }
        guard !found.isEmpty else {
            let known = candidates.flatMap(\.metrics).map(\.id).uniqued() + [QuotedRow.seconds]
            throw RunnerError.unknownName(kind: "metric of these results", name, known)
        }
        guard found.count == 1 else {
            let keys = found.map { "\($0.testSet)/\($0.id)" }.joined(separator: " or ")
            throw quotation.error(expected: "the name of one column", found: key, "Write \(keys).")
        }
        return found[0]
    }
}

/// The column of a table that a quoted value belongs in.
private struct QuotedColumn {
    var testSet: String
    /// The column's metric. It is nil for the column of seconds per video.
    var metric: MetricInfo?

    var id: String { metric?.id ?? QuotedRow.seconds }

    func check(_ text: String, of quotation: Quotation) throws {
        guard text.wholeMatch(of: #/-?[0-9]*\.?[0-9]+/#) != nil, let value = Double(text) else {
            throw quotation.error(
                expected: "a number for \(id)", found: text, "Omit the values that the paper lacks.")
        }
        guard let metric, let range = metric.range else { return }
        let possible = (range.lower ?? -.infinity)...(range.upper ?? .infinity)
        guard possible.contains(value / metric.scale) else {
            throw quotation.error(
                expected: "a value in the range of \(id)", found: text,
                "Write it as our tables print it, multiplied by \(NumberFormat.short(metric.scale)).")
        }
    }
}
