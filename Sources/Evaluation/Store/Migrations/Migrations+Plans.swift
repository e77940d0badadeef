internal import Foundation
internal import GRDB
internal import Yams

// Rewrites the stored plans in today's form, so that no reader has to know which version wrote one. Their hashes stay.
//
// A plan is the JSON text in which a run records what it computes. `EarlierPlan` reads the old fields, and lists the changes that
// bring them up to date. A sweep's own plan is the user's YAML file.
extension Migrations {
    /// The format that `completePlans(in:)` leads to.
    static let plansVersion = 21

    static func completePlans(in database: Database) throws {
        // Each recorded command in today's options, by its old text.
        var commands: [String: String] = [:]
        // Plans are stored in two tables. `id` is the column with the run's id, and `column` the one with the plan.
        for (table, id, column) in [("run", "id", "plan"), ("recorded_suite", "run", "run_plan")] {
            let rows = try Row.fetchAll(
                database, sql: "SELECT DISTINCT \(id), \(column) FROM \(table) WHERE \(column) IS NOT NULL")
            for row in rows {
                let text: String = row[1]
                // A damaged plan is reported when its run is read.
                guard let plan = try? CanonicalJSON.value(EarlierPlan.self, text) else { continue }
                let invocation = plan.invocation(
                    hasUnlikeVideos: try hasUnlikeVideos(run: row[0], in: database))
                commands[plan.command] = invocation.command

                var changes = try plan.changes()
                try changes.set("$.command", to: invocation.command)
                try changes.set("$.words", to: invocation.words)
                try database.run(
                    "UPDATE \(table) SET \(column) = ? WHERE \(id) = ? AND \(column) = ?",
                    [try changes.applied(to: text, in: database), row[0] as Int64, text])
            }
        }
        for (earlier, present) in commands where earlier != present {
            try database.run(
                "UPDATE recorded_experiment SET command = ? WHERE command = ?", [present, earlier])
        }
    }

    /// Records which test set fills which table of the paper. Earlier versions had that only in the YAML text of a sweep's plan.
    static func recordPaperTables(in database: Database) throws {
        for row in try Row.fetchAll(
            database, sql: "SELECT id, plan FROM recorded_experiment WHERE plan IS NOT NULL")
        {
            guard let root = try? compose(yaml: row["plan"]), let listed = root["test_sets"] ?? root["suites"]
            else { continue }
            for (position, entry) in (listed.sequence.map(Array.init) ?? [listed]).enumerated() {
                try database.run(
                    "UPDATE recorded_suite SET paper_table = ? WHERE experiment = ? AND position = ?",
                    [entry["table"]?.string.flatMap { Int($0) }, row["id"] as Int64, position])
            }
        }
    }

    /// Whether the models of a run have made videos of several sizes or lengths.
    private static func hasUnlikeVideos(run: Int64, in database: Database) throws -> Bool {
        let distinctSizes = try database.number(
            """
            SELECT count(*) FROM (
                SELECT DISTINCT width, height, frames FROM run_video JOIN video ON video.id = run_video.video
                WHERE run = ? AND status = 'finished')
            """, [run])
        return (distinctSizes ?? 0) > 1
    }

}

/// New values at some paths of a JSON text. SQLite sets them, and leaves all other digits as they are.
private struct JSONChanges {
    private var values: [(path: String, json: String)] = []
    var removed: [String] = []

    mutating func set(_ path: String, to value: some Encodable) throws {
        values.append((path, try CanonicalJSON.text(value)))
    }

    func applied(to text: String, in database: Database) throws -> String {
        let kept = try removed.reduce(text) { text, path in
            try String.fetchOne(database, sql: "SELECT json_remove(?, ?)", arguments: [text, path]) ?? text
        }
        return try values.reduce(kept) { text, change in
            try String.fetchOne(
                database, sql: "SELECT json_set(?, ?, json(?))", arguments: [text, change.path, change.json])
                ?? text
        }
    }
}

/// The fields of a stored plan that some version has left out or named otherwise.
private struct EarlierPlan: Decodable {
    struct EarlierVariant: Decodable {
        var id: String?
        var generator: GeneratorIdentity?
        var settings: [VariantSetting]?
        /// Up to version 0.2.0, these three stood for `id`, `seeds` and `isReal`.
        var label: String?
        var indices: [UInt64]?
        var kind: String?

        var name: String { id ?? label ?? "" }
        var isImported: Bool { generator?.id == GeneratorIdentity.externalID }
        var isGenerated: Bool { !isImported && generator?.id != Variant.reference.generator?.id }
    }

    struct Metric: Decodable {
        var id: String
        var inputs: [MetricInput]?
        var frameLayout: FrameLayout?
        /// Up to version 0.2.0, the scale had this name, and the range was a list of its two ends.
        var displayScale: Double?
        var ends: [Double] = []

        private enum CodingKeys: String, CodingKey { case id, inputs, frameLayout, displayScale, range }

        init(from decoder: any Decoder) throws {
            let fields = try decoder.container(keyedBy: CodingKeys.self)
            id = try fields.decode(String.self, forKey: .id)
            inputs = try fields.decodeIfPresent([MetricInput].self, forKey: .inputs)
            frameLayout = try fields.decodeIfPresent(FrameLayout.self, forKey: .frameLayout)
            displayScale = try fields.decodeIfPresent(Double.self, forKey: .displayScale)
            if displayScale != nil { ends = try fields.decodeIfPresent([Double].self, forKey: .range) ?? [] }
        }

        /// Whether it compares each video with its own reference clip. In plans without `inputs`, the id tells.
        var comparesWithClips: Bool {
            inputs?.contains(.realClip) ?? ["psnr", "ssim", "lpips@"].contains(where: id.hasPrefix)
        }
    }

    struct TestSet: Decodable {
        var id: String
    }
    struct DefaultMetrics: Decodable {
        var note: String?
    }
    /// A value of which only its presence matters.
    struct Present: Decodable { init(from decoder: any Decoder) {} }

    var testSet: TestSet
    var selection: [String]
    var variants: [EarlierVariant]
    var metrics: [Metric]
    var arithmetic: String
    var metricArithmetic: String?
    var facts: [ScoreFact]?
    var designNotes: [String]?
    var datasetWarnings: [String]?
    var frameNotes: [String]?
    var wrongStarts: [Int]?
    var misnamedSamples: Present?
    var defaultMetrics: DefaultMetrics?
    var omittedMetrics: String?
    var command: String
    var words: [String]?
    var planText: String?

    private enum CodingKeys: String, CodingKey {
        case testSet = "suite", selection, variants, metrics, arithmetic, metricArithmetic, facts,
            designNotes, datasetWarnings, frameNotes, wrongStarts, misnamedSamples, defaultMetrics,
            omittedMetrics, command, words, planText
    }

    /// The recorded command in today's options, as a text and as words. A command that needs no rewriting is returned as it is.
    func invocation(hasUnlikeVideos: Bool) -> (command: String, words: [String]) {
        let recorded = words ?? ShellWords(parsing: command)?.words ?? []
        let earlier = EarlierCommand(
            recorded, testSet: testSet.id, importedModels: variants.filter(\.isImported).map(\.name),
            hasUnlikeModels: hasUnlikeVideos && variants.count(where: \.isGenerated) > 1)
        guard let present = earlier?.present else { return (command, recorded) }
        return (present.text, ["i2vbench"] + present.arguments)
    }

    func changes() throws -> JSONChanges {
        var changes = JSONChanges()
        for (index, variant) in variants.enumerated() {
            try Self.complete(variant, at: "$.variants[\(index)]", &changes)
        }
        for (index, metric) in metrics.enumerated() {
            try Self.complete(metric, at: "$.metrics[\(index)]", &changes)
        }
        // Metrics were computed in fp32 where the generator used half precision.
        if metricArithmetic == nil, ["fp16-cuda", "fp16-exact-cuda"].contains(arithmetic) {
            try changes.set("$.metricArithmetic", to: arithmetic.replacing("fp16", with: "fp32"))
        }
        try changes.set("$.notes", to: notes)
        changes.removed = ["$.facts", "$.datasetWarnings", "$.designNotes", "$.frameNotes"]
        if designNotes != nil { try changes.set("$.hasRecordedFactors", to: true) }
        if let root = planText.flatMap({ try? compose(yaml: $0) }) {
            try changes.set("$.planValues", to: Self.values(in: root).uniqued())
        }
        if omittedMetrics == nil, let note = defaultMetrics?.note {
            try changes.set("$.omittedMetrics", to: note)
        }
        // Earlier plans recorded only which variants had videos with a wrong first frame, and not which videos. All selected
        // samples of these variants are therefore marked.
        if misnamedSamples == nil, let wrongStarts {
            let samples = Dictionary(wrongStarts.map { ($0, selection) }) { first, _ in first }
            try changes.set("$.misnamedSamples", to: samples)
        }
        return changes
    }

    private static func complete(_ variant: EarlierVariant, at path: String, _ changes: inout JSONChanges)
        throws
    {
        if variant.id == nil {
            try changes.set("\(path).id", to: variant.name)
            try changes.set("\(path).title", to: variant.name)
            try changes.set("\(path).seeds", to: variant.indices ?? [])
            if variant.kind == Variant.Kind.reference.rawValue { try changes.set("\(path).isReal", to: true) }
        }
        if variant.settings == nil, variant.isGenerated, let generator = variant.generator {
            try changes.set("\(path).settings", to: generator.optionValues)
        }
    }

    private static func complete(_ metric: Metric, at path: String, _ changes: inout JSONChanges) throws {
        if let scale = metric.displayScale {
            let ends = metric.ends
            let isRange = ends.count == 2 && ends[0] <= ends[1]
            try changes.set("\(path).scale", to: scale)
            try changes.set("\(path).range", to: isRange ? ValueRange(ends[0]...ends[1]) : nil)
        }
        if metric.frameLayout == nil, let layout = EarlierFrameLayouts.layout(of: metric.id) {
            try changes.set("\(path).frameLayout", to: layout)
        }
    }

    /// The plan's notes as one list. Earlier plans had three lists of texts (dataset warnings, design notes and frame notes),
    /// and a separate list of the facts behind these texts.
    private var notes: [Note] {
        let facts = facts ?? factsInSentences
        let warnings = (datasetWarnings ?? []).map { $0.hasSuffix(".") ? String($0.dropLast()) : $0 }
        var notes = [Note](texts: warnings, facts: facts).map { $0.at(.warning) }
        notes += [Note](texts: designNotes ?? [], facts: facts)
        notes += [Note](texts: frameNotes ?? [], facts: facts).map { $0.at(.detail) }
        let factsWithNotes = notes.facts
        return notes + facts.filter { !factsWithNotes.contains($0) }.map { Note.fact($0).at(.detail) }
    }

    /// Returns all non-empty scalar values of a YAML plan, except those under `paper` and under keys that end in `prompt`.
    private static func values(in node: Node) -> [String] {
        if let items = node.sequence { return items.flatMap(values) }
        guard let mapping = node.mapping else { return [node.string ?? ""].filter { !$0.isEmpty } }
        return mapping.flatMap { key, value -> [String] in
            let name = key.string ?? ""
            return name == "paper" || name.hasSuffix("prompt") ? [] : values(in: value)
        }
    }

    /// Up to version 0.5.0, plans kept these facts only as sentences.
    private var factsInSentences: [ScoreFact] {
        let kindsByPhrase: KeyValuePairs<String, ScoreFact.Kind> = [
            "paired metrics compare frames of the same time": .pairedByTime,
            "paired metrics compare frames by number": .pairedByIndex,
            "paired metrics assume equal rates": .pairedByIndex,
            "so the reference was cropped": .croppedReferences,
        ]
        let altered = (datasetWarnings ?? []).filter { $0.contains("not comparable with published ones") }
        var facts = altered.map {
            ScoreFact(.alteredDataset, note: $0.hasSuffix(".") ? String($0.dropLast()) : $0)
        }
        for note in frameNotes ?? [] {
            guard let kind = kindsByPhrase.first(where: { note.contains($0.key) })?.value else { continue }
            facts.append(ScoreFact(kind, metrics: metrics.filter(\.comparesWithClips).map(\.id), note: note))
        }
        return facts
    }
}
