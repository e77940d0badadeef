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

/// Where the time went: stages of making videos, then of scoring them.
struct RuntimeSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        let costs = content.costs.filter { !$0.stages.isEmpty }
        let tables =
            (costs.isEmpty ? [] : [generationTime(costs)])
            + (content.scoringStages.isEmpty ? [] : [scoringTime])
        return tables.isEmpty ? [] : [.heading(2, "Runtime")] + tables.map { .table($0) }
    }

    /// Stages of making a video, in the order in which they follow each other.
    private static let stageTitles: KeyValuePairs = [
        "first_frame": "First frame", "encode": "Encode", "text": "Text", "load": "Load",
        "denoise": "Denoise", "decode": "Decode", "write": "Save", "wait": "Wait",
    ]

    private func generationTime(_ costs: [ReportContent.Cost]) -> Table {
        let found = Set(costs.flatMap { $0.stages.map(\.stage) })
        let stages =
            Self.stageTitles.filter { found.contains($0.key) }
            + found.subtracting(Self.stageTitles.map(\.key)).sorted().map { (key: $0, value: $0) }
        return Table(
            "runtime", "Generation time.",
            "Wall-clock seconds per video and stage. Total is the model's median time after warm-up: it excludes the mean Load, Wait (idle between "
                + "requests) and Save (while the model goes on). TFLOP: operations of all stages (two per multiply-add, without text "
                + "encoding); GFLOP/s: operations divided by the measured time.",
            [Table.Column("Model")] + Table.numbers("Videos")
                + Table.numbers(
                    stages.flatMap { ["\($0.value), s"] + ($0.key == "denoise" ? ["Step, s"] : []) })
                + Table.numbers(
                    "Total, s", "TFLOP", "Denoiser GFLOP/s", "Decoder GFLOP/s"),
            costs.map { cost in
                func stage(_ name: String) -> Timing? { cost.stages.first { $0.stage == name } }
                let times = stages.flatMap { name, _ -> [Double?] in
                    let found = stage(name)
                    let step = found.flatMap { stage in
                        stage.repetitions.flatMap { $0 > 0 ? stage.seconds / Double($0) : nil }
                    }
                    return [found?.seconds] + (name == "denoise" ? [step] : [])
                }
                let operations = cost.stages.compactMap(\.operations)
                let rest = [
                    operations.isEmpty ? nil : operations.reduce(0, +) / 1e12,
                    stage("denoise")?.rate.map { $0 / 1e9 }, stage("decode")?.rate.map { $0 / 1e9 },
                ]
                let texts = (times + [cost.secondsPerVideo] + rest).map(NumberFormat.significant)
                return [Table.Cell(content.title(of: cost.variantID)), "\(cost.videos)"]
                    + texts.map { Table.Cell($0) }
            })
    }

    private var scoringTime: Table {
        Table(
            "runtime", "Scoring time.",
            "Mean wall-clock seconds per video: decoding, network features and metrics. Memory is host memory (RAM).",
            Table.texts("Stage") + Table.numbers("Videos", "Seconds per video", "Peak memory, GiB"),
            content.scoringStages.map { stage in
                [
                    Table.Cell([.code(stage.stage)]), "\(stage.videos)",
                    Table.Cell(NumberFormat.significant(stage.seconds)),
                    Table.Cell(NumberFormat.gibibytes(stage.peakMemory)),
                ]
            })
    }
}
