import ArgumentParser
import I2VBenchKit

/// `i2vbench explain`: prints where one number of a report comes from, as `CellExplainer` finds it.
struct ExplainCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "explain", abstract: "Trace a number in a report to its videos, weights and code.",
        discussion: """
            Name the number by run, table and cell, such as runs/demo:summary:MODEL/METRIC. It is \
            recomputed from the stored values (means) or cached features (FVD, FID, …) and compared with the \
            stored one. The score of a single video is shown with its per-frame values and its events.

            Exit codes: 0 success, 2 the recomputed number differs or --check found a missing or changed \
            file, 64 usage, 65 bad data.
            """)

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench score my-videos --weights demo --metrics clipsim
        i2vbench explain runs/my-videos:summary:videos/clipsim
        i2vbench explain runs/my-videos:videos:videos/clipsim/balls-0000 --check
        """

    @Argument(help: .value("cell", CellReference.help))
    var cell: CellReference

    @Option(help: .value("file", "Results database to use when the run is given by number."))
    var store: String?

    @Flag(help: "Also verify the hashes of the video files.")
    var check = false

    @Flag(help: "List all videos.")
    var allVideos = false

    @Flag(help: "Print the result as JSON.")
    var json = false

    func run() throws {
        let found = try cell.run.open(store: store)
        let answers = try CellExplainer(store: found.store, run: found.id)
            .explainAll(cell.address, checksFiles: check)
        let texts = try answers.map(text)
        print(
            json && texts.count > 1 ? "[\(texts.joined(separator: ", "))]" : texts.joined(separator: "\n\n"))
        if !answers.allSatisfy(Self.isSound) { throw ExitStatus.partial.exit }
    }

    private func text(_ answer: CellExplainer.Answer) throws -> String {
        switch answer {
        case .published(let published): try json ? jsonText(published) : Self.text(published)
        case .total(let total): try json ? jsonText(total) : Self.text(total)
        case .measured(let explanation):
            try json ? jsonText(explanation) : explanation.text(allVideos: allVideos)
        }
    }

    private static func isSound(_ answer: CellExplainer.Answer) -> Bool {
        guard case .measured(let explanation) = answer else { return true }
        return explanation.agreement != .differs
            && explanation.videos.allSatisfy {
                $0.sha256 == nil || $0.file == .unchanged || $0.file == .unchecked
            }
    }

    private static func text(_ total: TotalExplanation) -> String {
        var table = ConsoleTable(["dimension"], numbers: ["score", "lower", "upper", "weight", "adds"])
        table.rows = total.terms.map { term in
            [term.metric]
                + [term.score, term.lower, term.upper, term.share, term.adds].map {
                    NumberFormat.fixed($0, decimals: 4)
                }
        }
        return """
            cell   \(total.address)
            value  \(total.value.map { "\($0)" } ?? "none: a dimension is missing")
            rule   sum of weight · (score − lower)/(upper − lower), as VBench-I2V's leaderboard
            \(table.text)
            Explain a score: \(CellAddress.TableName.summary.rawValue):MODEL/DIMENSION
            """
    }

    private static func text(_ cell: PublishedCell) -> String {
        let meant = cell.meant.map { ["misprint:  the other numbers of the table imply \($0)"] } ?? []
        return
            ([
                "published: \(cell.row), \(cell.column): \(cell.printed ?? "not given in the paper")",
                "source:    \(cell.citation)", "setting:   \(cell.setting)",
            ] + meant + cell.notes.map { "note:      \($0)" }).joined(separator: "\n")
    }
}

/// The argument that names one number of a report: `RUN:TABLE:CELL`.
struct CellReference: ExpressibleByArgument {
    static let help =
        "RUN:TABLE:CELL. RUN is FOLDER or FOLDER@N. TABLE:CELL is "
        + "summary:MODEL/METRIC, categories:MODEL/METRIC/CATEGORY, videos:MODEL/METRIC/SAMPLE[/SEED], "
        + "totals:MODEL/total (or i2v, quality; of VBench-I2V), or a published table's id and ROW/COLUMN. MODEL is a model's name or its number in the table, from 1."

    var run: RunReference
    var address: CellAddress

    init?(argument: String) {
        // The run may contain colons itself, as in `runs/demo:3:summary:MODEL/fvd`. So each colon is tried as the start of the
        // table, first those before a known table name, and then the others for published tables.
        let parts = argument.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
        let indices = Array(parts.indices.dropFirst().dropLast())
        for index in indices.filter({ CellAddress.TableName(rawValue: parts[$0]) != nil }) + indices {
            let tableAndCell = parts[index...].joined(separator: ":")
            guard let address = CellAddress(tableAndCell), Int64(address.table) == nil,
                let run = RunReference(argument: parts[..<index].joined(separator: ":"))
            else { continue }
            self.run = run
            self.address = address
            return
        }
        return nil
    }
}

extension CellExplanation {
    fileprivate func text(allVideos: Bool) -> String {
        let agreement =
            switch agreement {
            case .identical: ", identical to the stored value"
            case .printed: ", equal to the stored value after rounding"
            case .differs: ", which DIFFERS from the stored value"
            case nil: ""
            }
        let settings = generator.settings.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
        /// Facts without a text are not printed.
        var facts: [(name: String, text: String?)] = [
            ("cell", address), ("value", "\(printed) (stored: \(value.map { "\($0)" } ?? "none"))"),
            ("rule", rule), ("events", eventsText),
            ("recomputed", recomputation.map { how in recomputed.map { "\($0) \(how)\(agreement)" } ?? how }),
            ("metric", "\(metric.id) version \(metric.version), \(metric.title)"), ("source", metric.source),
            ("card", metric.card.map { "Metrics/\($0)/README.md" }),
        ]
        facts += metric.weights.map { ("network", $0.text) }
        facts += [
            (
                "reference",
                metric.reference.map { $0 + (metric.referenceHash.map { ", SHA-256 \($0)" } ?? "") }
            ),
            ("variant", "\(generator.variantID) (\(generator.kind))"),
            ("model", "\(generator.id) version \(generator.version), identity \(generator.hash)"),
            ("made by", generator.code.map { "i2vbench \($0)" }),
            ("settings", settings.isEmpty ? nil : settings.joined(separator: " ")),
        ]
        facts += generator.weights.map { ("weights", $0.text) }
        facts += (generator.files ?? []).map {
            ("file", "\($0.path.withoutControlCharacters), SHA-256 \($0.sha256)")
        }
        facts += [
            (
                "test set",
                "\(testSet.testSet) version \(testSet.testSetVersion), SHA-256 \(testSet.testSetHash)"
            ),
            ("protocol", testSet.settings.joined(separator: ", ")),
            ("run", "\(code.run), plan \(code.planHash)"),
            ("code", "i2vbench \(code.version)"), ("machine", code.machine),
            ("made", code.started + (code.finished.map { " to \($0)" } ?? ", not finished")),
            ("command", code.command), ("in", code.directory),
        ]
        let shown = facts.filter { $0.text != nil }
        let width = shown.map(\.name.count).max() ?? 0
        let lines = shown.map { name, text in
            name + String(repeating: " ", count: width + 2 - name.count) + (text ?? "")
        }
        return (lines + ["", table(ofAllVideos: allVideos)] + frameTable).joined(separator: "\n")
    }

    /// The events of a single video. It is nil for a number of several videos.
    private var eventsText: String? {
        guard perFrame != nil else { return nil }
        guard let events else { return "not looked for" }
        return events.isEmpty ? "none" : events.map(\.text).joined(separator: ", ")
    }

    /// A row for each frame that has a value, after an empty line.
    private var frameTable: [String] {
        guard let perFrame, let framesPerSecond, !perFrame.isEmpty else { return [] }
        var table = ConsoleTable([], numbers: ["frame", "seconds"] + perFrame.map(\.part))
        table.rows = Set(perFrame.flatMap(\.frames)).sorted().map { frame in
            ["\(frame)", NumberFormat.fixed(Double(frame) / framesPerSecond, decimals: 3)]
                + perFrame.map { NumberFormat.fixed($0[frame..<frame + 1].first, decimals: 4) }
        }
        return ["", table.text]
    }

    /// The largest number of videos that are listed without `--all-videos`.
    private static let printedVideos = 20

    private func table(ofAllVideos all: Bool) -> String {
        let shown = all ? videos[...] : videos.prefix(Self.printedVideos)
        let checked = videos.contains { $0.file != .unchecked }
        var table = ConsoleTable(
            ["sample", "category"], numbers: ["seed", "value"],
            ["sha256"] + (checked ? ["file"] : []) + ["path"])
        table.rows = shown.map { video in
            let seed = video.seed.map { "\($0)" } ?? ""
            let value = video.value.map { "\($0)" } ?? video.reason ?? ""
            let row = [video.sample, video.category, seed, value, String(video.sha256?.prefix(12) ?? "")]
            return row + (checked ? [video.file.rawValue] : []) + [video.path ?? ""]
        }
        let unlistedCount = videos.count - shown.count
        return table.text
            + (unlistedCount > 0 ? "\n… and \(unlistedCount) more; --all-videos lists them" : "")
    }
}

extension CellExplanation.Weights {
    fileprivate var text: String {
        "\(network)\(version.map { " version \($0)" } ?? ""): \(provenance) weights \(name), SHA-256 \(sha256)"
    }
}
