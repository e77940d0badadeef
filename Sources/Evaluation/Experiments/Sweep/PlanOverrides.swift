import Benchmarks
import Checkpoints
import Files
import Foundation
import Generators
import Harness
import Yams

/// Values from the command line that take the place of a plan's. They are written into the plan before it is read, so they are
/// checked like the file's own, and a printed plan has them.
///
/// Paths are relative to the working directory.
public struct PlanOverrides: Sendable {
    /// Numbers of the paper's tables to fill; empty for all suites of the plan.
    public var tables: [Int] = []
    /// A folder that holds the datasets under the names of their suites, or `SUITE=PATH` for one of them.
    public var data: [String] = []
    /// The annotation file of the only dataset, or `SUITE=FILE`.
    public var annotations: [String] = []
    /// For the suites that are the user's own folders or manifests.
    public var input = InputOptions()
    /// Maximum number of samples of each suite.
    public var limit: Int? {
        get { values["limit"].flatMap { Int($0.text) } }
        set { values["limit"] = newValue.map { .integer($0) } }
    }
    public var categories: [String] = []
    /// Reference videos or statistics for every suite.
    public var reference: [String] = []
    /// As in a plan: `0..2`.
    public var seeds: String? {
        get { values["seeds"]?.text }
        set { values["seeds"] = newValue.map { .text($0) } }
    }
    public var weights: String? {
        get { values["weights"]?.text }
        set { values["weights"] = newValue.map { .text($0) } }
    }
    public var generatorWeights: String? {
        get { values["generator-weights"]?.text }
        set { values["generator-weights"] = newValue.map { .text($0) } }
    }
    /// Over the plan's common generator options. Those of a single suite or system still take precedence.
    public var options = GeneratorOptionValues()
    /// Factors, each as `--vary` takes it: `text-guidance=1,4,7.5`. They replace the plan's values of the same settings.
    public var vary: [String] = []
    public var device: String?
    public var match: SampleMatching.Choice?
    public var matchesSize = false
    public var matchesLength = false
    /// Each option replaces the plan's key of the same name.
    public var frames = FrameOptions()
    /// Seconds that a custom generator or metric may take for one video.
    public var timeLimit: Double? {
        get { values["time-limit"].flatMap { Double($0.text) } }
        set { values["time-limit"] = newValue.map { .number($0) } }
    }
    /// The equivalence margin, as in a plan: `2%` or `1%,psnr=0.5`.
    public var margin: String?
    /// Metrics; each model stops once its comparisons in them are decided.
    public var untilDecided: [String] = []
    /// The variant that the others are compared with.
    package var baseline: String?
    /// By the names of `PlanOption`s.
    package var values: [String: OptionValue] = [:]
    /// Options of custom models, each as `name=value`.
    package var modelOptions: [String] = []
    /// Models in place of the plan's `systems`.
    package var generators: [String] = []
    package var precision: String?
    package var isExact = false

    public init() {}

    /// Without the options that only say where the data is, where to compute, and which part of the work to do.
    var affectingResults: PlanOverrides {
        var overrides = self
        overrides.tables = []
        overrides.data = []
        overrides.device = nil
        for name in ["time-limit", "workers", "free-gpu"] { overrides.values[name] = nil }
        return overrides
    }

    /// The options that say the same on the command line.
    package var words: [String] {
        var words: [String] = []
        func add(_ option: String, _ values: [String?]) {
            words += values.compactMap(\.self).flatMap {
                $0.hasPrefix("-") ? ["\(option)=\($0)"] : [option, $0]
            }
        }
        func list(_ values: [String]) -> String? { values.isEmpty ? nil : values.joined(separator: ",") }
        if !reference.isEmpty { words += ["--reference"] + reference }
        add("--table", [list(tables.map(String.init))])
        add("--data", data)
        add("--annotations", annotations)
        words += input.words
        add("--categories", [list(categories)])
        let shared = PlanOption.all.map { (name: $0.name, value: values[$0.name]) }
        for (name, value) in shared + options.names.map({ (name: $0, value: options[$0]) }) {
            if value == .flag(true) {
                words.append("--\(name)")
            } else {
                add("--\(name)", [value?.text])
            }
        }
        add("--generator", [list(generators)])
        add("--generator-option", modelOptions)
        add("--vary", vary)
        add("--match", [match?.rawValue])
        if matchesSize { words.append("--match-size") }
        if matchesLength { words.append("--match-length") }
        words += frames.words
        add("--margin", [margin])
        add("--baseline", [baseline])
        add("--until-decided", [list(untilDecided)])
        add("--device", [device])
        add("--precision", [precision])
        if isExact { words.append("--exact") }
        return words
    }

    /// The plan with these values. What is malformed stays as it is, for the reader to report.
    ///
    /// - Throws: `RunnerError.option` for a value that no suite of the plan has a use for.
    func applied(to plan: Node, suites: SuiteRegistry) throws -> Node {
        guard var fields = plan.mapping else { return plan }
        // Either takes the place of the plan's encoding.
        if values["crf"] != nil { fields["lossless"] = nil }
        if values["lossless"] != nil { fields["crf"] = nil }
        for option in PlanOption.all where option.scope != .suite {
            let text = values[option.name]?.text
            fields.set(option.key, option.name.hasSuffix("weights") ? text.map(Self.weights) : text)
        }
        fields.set("systems", list: generators.map { PathKind(at: $0) == .file ? Self.fullPath($0) : $0 })
        fields.set("precision", precision)
        fields.set("exact", isExact ? "true" : nil)
        fields.set("margin", margin)
        fields.set("baseline", baseline)
        fields.set("until_decided", list: untilDecided)
        fields.set("device", device)
        fields.set("match", match?.rawValue)
        fields.set("match_size", matchesSize ? "true" : nil)
        fields.set("match_length", matchesLength ? "true" : nil)
        for option in FrameOptions.Option.allCases { fields.set(option.rawValue, frames.text(of: option)) }
        try addSettings(to: &fields)
        if changesSuites {
            // A plan of folders needs no suite.
            let listed = fields["suites"] ?? .mapping([:])
            let entries = listed.sequence.map(Array.init) ?? [listed]
            fields["suites"] = .sequence(Node.Sequence(try applied(to: entries, suites: suites)))
        }
        return .mapping(fields)
    }

    private func addSettings(to fields: inout Node.Mapping) throws {
        let custom = modelOptions.map(GivenSetting.init(customOption:))
        let factors = try GivenSetting.factors(
            vary, besides: options.names + custom.map(\.name) + values.fixedSettings)
        guard !options.isEmpty || !factors.isEmpty || !custom.isEmpty else { return }
        var common = fields["options"]?.mapping ?? [:]
        for name in options.names { common.set(name, options[name].map { text(of: name, $0.text) }) }
        for option in custom { common.set(option.name, text(of: option.name, option.values[0].text)) }
        for factor in factors {
            common.set(factor.name, list: factor.values.map { text(of: factor.name, $0.text) })
        }
        fields["options"] = .mapping(common)
    }

    private var hasCustomGenerator: Bool {
        generators.contains { GeneratorRegistry.ids.spelt(like: $0) == nil }
    }

    /// The paper's table for which first frames are generated, which only bundled models do.
    private static let textToVideoTable = 5

    private var changesSuites: Bool {
        PlanOption.all.contains { $0.scope == .suite && values[$0.name] != nil } || input != InputOptions()
            || !tables.isEmpty || hasCustomGenerator
            || !(data + annotations + categories + reference).isEmpty
    }

    private func applied(to listed: [Node], suites: SuiteRegistry) throws -> [Node] {
        var entries = listed.map { $0.scalar == nil ? $0 : .mapping(Node.Mapping([(Node("suite"), $0)])) }
        let known = entries.compactMap { $0["table"]?.int }.uniqued()
        if let odd = tables.first(where: { !known.contains($0) }) {
            throw RunnerError.option(
                "--table",
                expected: known.isEmpty
                    ? "a plan whose test sets have a “table”"
                    : "one of \(known.map(String.init).joined(separator: ", "))",
                found: "\(odd)", advice: "`i2vbench sweep paper --table 3` runs the paper's ablation.")
        }
        if !tables.isEmpty { entries.removeAll { !tables.contains($0["table"]?.int ?? 0) } }
        if hasCustomGenerator {
            guard !tables.contains(Self.textToVideoTable) else {
                throw RunnerError.option(
                    "--table", expected: "image-to-video tables for a custom model",
                    found: "\(Self.textToVideoTable)",
                    advice: "Only bundled models generate their first frames.")
            }
            entries.removeAll { $0["table"]?.int == Self.textToVideoTable }
        }
        func definition(of entry: Node) -> SuiteDefinition? {
            (entry["suite"]?.string).flatMap(suites.ids.spelt).flatMap { try? suites.definition($0) }
        }
        let locations = try DatasetLocations(
            data: data, annotations: annotations, for: entries.compactMap(definition), suites: suites)
        func isOwn(_ entry: Node) -> Bool {
            ![.dataset, .procedural].contains(definition(of: entry)?.source)
        }
        // If no suite is the user's own, each gets these options and rejects them.
        let hasOwn = entries.contains(where: isOwn)
        return entries.map { entry in
            guard var fields = entry.mapping else { return entry }
            for option in PlanOption.all where option.scope == .suite {
                fields.set(option.key, values[option.name]?.text)
            }
            fields.set("categories", list: categories)
            fields.set("reference", list: reference.map(Self.fullPath))
            if isOwn(entry) || !hasOwn {
                fields.set("include", list: input.include)
                fields.set("exclude", list: input.exclude)
                fields.set("key_column", input.keyColumn)
                fields.set("prompt_column", input.promptColumn)
                fields.set("prompts", input.prompts.map { PathKind(at: $0) == nil ? $0 : Self.fullPath($0) })
            }
            if let suite = definition(of: entry) {
                fields.set("data", locations.data(of: suite).map(Self.fullPath))
                fields.set("annotations", locations.annotations(of: suite).map(Self.fullPath))
            }
            return .mapping(fields)
        }
    }

    /// Paths become full ones, because those of a plan are relative to its file.
    private func text(of name: String, _ value: String) -> String {
        let option = GeneratorRegistry.options.first { Spelling($0.option.name) == Spelling(name) }?.option
        if Spelling(name) == Spelling(VariantSetting.weights) { return Self.weights(value) }
        // `weights` may be an option of a custom model, which takes more than paths.
        let sources = name == "weights" ? WeightChoice(value).sources : []
        if sources.contains(where: {
            if case .path(let path) = $0 { PathKind(at: path) != nil } else { false }
        }) {
            return Self.weights(value)
        }
        let isPath = option.map { $0.kind == .path } ?? (value.contains("/") && PathKind(at: value) != nil)
        return isPath ? Self.fullPath(value) : value
    }

    private static func weights(_ text: String) -> String {
        WeightChoice(text, resolvingPaths: fullPath).description
    }

    private static func fullPath(_ path: String) -> String {
        URL(fileURLWithPath: path).standardizedFileURL.path
    }
}

extension Node.Mapping {
    /// Sets a field unless there is no value. The key is new, so that errors do not name the line of the old value.
    fileprivate mutating func set(_ name: String, _ text: String?) {
        guard let text else { return }
        self[name] = nil
        self[name] = Node(text)
    }

    fileprivate mutating func set(_ name: String, list: [String]) {
        guard !list.isEmpty else { return }
        self[name] = nil
        self[name] = .sequence(Node.Sequence(list.map { Node($0) }))
    }
}
