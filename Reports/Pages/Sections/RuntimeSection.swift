import Analysis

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
        let measuredStages = Set(costs.flatMap { $0.stages.map(\.stage) })
        let stages =
            Self.stageTitles.filter { measuredStages.contains($0.key) }
            + measuredStages.subtracting(Self.stageTitles.map(\.key)).sorted().map { (key: $0, value: $0) }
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
                    let timing = stage(name)
                    let step = timing.flatMap { stage in
                        stage.repetitions.flatMap { $0 > 0 ? stage.seconds / Double($0) : nil }
                    }
                    return [timing?.seconds] + (name == "denoise" ? [step] : [])
                }
                let operations = cost.stages.compactMap(\.operations)
                let operationsAndRates = [
                    operations.isEmpty ? nil : operations.reduce(0, +) / 1e12,
                    stage("denoise")?.rate.map { $0 / 1e9 }, stage("decode")?.rate.map { $0 / 1e9 },
                ]
                let texts = (times + [cost.secondsPerVideo] + operationsAndRates).map(
                    NumberFormat.significant)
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
