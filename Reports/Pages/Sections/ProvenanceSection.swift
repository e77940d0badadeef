import Analysis

/// Lists what is needed to reproduce the numbers: test set, protocol, code, command, weights and metric versions.
struct ProvenanceSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        let provenance = content.provenance
        let settings = content.testSet.protocolSettings.map { "\($0.name) \($0.value)" }.joined(
            separator: ", ")
        let seeds = provenance.seeds.map { "\($0)" }.joined(separator: ", ")
        var facts: [[Span]] = [
            [
                .strong("Test set: "), .code(content.testSet.id),
                .text(", version \(content.testSet.version)"),
            ],
            [.strong("Protocol: "), .text(settings.isEmpty ? "as found in the files" : settings)],
            [.strong("Seeds: "), .text(seeds.isEmpty ? "none (finished videos)" : seeds)],
            [.strong("Code: "), .text(provenance.codeVersion)],
            [.strong("Machine: "), .text(provenance.machine)], [.strong("Date: "), .text(provenance.date)],
        ]
        if let checks = provenance.deviceChecks {
            facts.append([.strong("Device checks: "), .text(checks.summary)])
        }
        if let run = provenance.run { facts.append([.strong("Run: "), .code(run)]) }
        let tables = [weights, weightChecks, metricSources].filter { !$0.rows.isEmpty }
        return [
            .heading(2, "Provenance"), .list(facts), .paragraph(["Reproduce with:"]),
            .literal(provenance.command),
        ] + tables.map { .table($0) }
            + (provenance.deviations.isEmpty
                ? []
                : [
                    .paragraph([.strong("Differences from the published protocol:")]),
                    .list(provenance.deviations.map { [.text($0)] }),
                ])
    }

    private var weights: Table {
        Table(
            "weights", "Weights.", "",
            Table.texts("Network", "Kind", "Name", "SHA-256"),
            content.provenance.weights.map {
                [
                    Table.Cell([.code($0.component)]), "\($0.weightClass.rawValue)",
                    Table.Cell([.code($0.name)]), Table.Cell([.code($0.sha256)]),
                ]
            })
    }

    private var weightChecks: Table {
        let rows = (content.provenance.weightChecks ?? []).map { check -> [Table.Cell] in
            let values = check.values.map { "\($0.name) \($0.foundText) (expected \($0.expected))" }
            let history =
                check.hasPassedBefore ? "" : " This check has never passed on the developers' machines."
            return [
                Table.Cell([.code(check.id)]), Table.Cell(check.verdict.rawValue),
                Table.Cell(check.reason ?? values.joined(separator: "; ")),
                Table.Cell("\(check.device), \(check.precision)"), Table.Cell("\(check.source).\(history)"),
            ]
        }
        return Table(
            "weight-checks",
            "Checks against known answers.", "",
            Table.texts("Check", "Result", "Found", "Device", "Source"), rows)
    }

    private var metricSources: Table {
        Table(
            "metrics", "Metrics.", "",
            Table.texts("Metric", "Id") + Table.numbers("Version")
                + Table.texts("Better", "Weights", "Source"),
            content.metrics.map {
                [
                    Table.Cell($0.title), Table.Cell([.code($0.id)]), "\($0.version)",
                    Table.Cell($0.direction.rawValue),
                    Table.Cell($0.weights?.rawValue ?? ($0.unavailable == nil ? "none needed" : "missing")),
                    Table.Cell($0.source),
                ]
            })
    }
}
