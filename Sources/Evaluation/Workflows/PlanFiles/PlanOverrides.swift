import Benchmarks
import Checkpoints
import Files
import Foundation
import Generators
import Harness

/// Values from the command line that take the place of a plan's. They are checked like the file's own.
///
/// Paths are relative to the working directory.
public struct PlanOverrides: Sendable {
    /// Numbers of the paper's tables to fill; empty for all test sets of the plan.
    public var tables: [Int] = []
    /// A folder that holds the datasets under the names of their test sets, or `SUITE=PATH` for one of them.
    public var data: [String] = []
    /// The annotation file of the only dataset, or `SUITE=FILE`.
    public var annotations: [String] = []
    /// Generator options that override the plan's common ones. Those of a single test set or variant still take precedence.
    public var options = GeneratorOptionValues()
    /// Factors, each as `--vary` takes it: `text-guidance=1,4,7.5`. They replace the plan's values of the same settings.
    public var vary: [String] = []
    /// Options of custom models, each as `name=value`.
    package var modelOptions: [String] = []
    /// The models that replace the plan's `models`.
    package var generators: [String] = []
    /// The ablation rows that replace those of the plan and its test sets, as `--rows` takes them.
    package var ablations: String?
    package var values = PlanValues()

    public init() {}

    /// These overrides without the options that only say where the data is, where to compute, and which part of the work to do.
    var affectingResults: PlanOverrides {
        var overrides = self
        overrides.tables = []
        overrides.data = []
        overrides.values = values.of(\.affectsResults)
        return overrides
    }

    /// The options that say the same on the command line.
    package var commandOptions: [RecordedCommand.Option] {
        var given: [RecordedCommand.Option] = []
        func add(_ flag: String, _ texts: [String?]) { given += .init(flag, each: texts) }
        if !tables.isEmpty { add("--table", [tables.map(String.init).joined(separator: ",")]) }
        add("--data", data)
        add("--annotations", annotations)
        given += values.options
        for (name, value) in options.sorted(by: { $0.key < $1.key }) {
            given.append(.init("--\(name)", value == .flag(true) ? [] : [value.text]))
        }
        if !generators.isEmpty { add("--model", [generators.joined(separator: ",")]) }
        add("--generator-option", modelOptions)
        add("--vary", vary)
        add("--rows", [ablations])
        return given
    }

    /// The values with full paths. Relative ones would be taken as relative to the plan file.
    var fullValues: PlanValues {
        var full = values
        for option in PlanOption.all {
            guard let paths = option.paths else { continue }
            full[option.name] = values[option.name]?.mapTexts { text in
                switch paths {
                case .weights: Self.weights(text)
                case .besides(let words) where words.contains(text) && PathKind(at: text) == nil: text
                case .besides where text.isEmpty: text
                case .all, .besides: Self.fullPath(text)
                }
            }
        }
        return full
    }

    /// Returns the settings that replace the plan's `options`, with full paths.
    ///
    /// - Throws: `RunnerError.option` for a malformed factor.
    func settings() throws -> [GivenSetting] {
        var fixed = options.sorted { $0.key < $1.key }.map { name, value in
            GivenSetting(name, .init(argument: value.text), origin: .commandLine)
        }
        fixed += modelOptions.map(GivenSetting.init(customOption:))
        let factors = try GivenSetting.factors(vary, besides: fixed.map(\.name) + values.fixedSettings)

        return (fixed + factors).map { given in
            var setting = given
            setting.values = given.values.map { value in
                value.isDefault ? value : .init(parsing: Self.withFullPath(value.text, of: given.name))
            }
            return setting
        }
    }

    private static func withFullPath(_ value: String, of name: String) -> String {
        let option = GeneratorRegistry.options.first { Spelling($0.option.name) == Spelling(name) }?.option
        if Spelling(name) == Spelling(VariantSetting.weights) { return weights(value) }
        // `weights` may be an option of a custom model, which takes more than paths.
        if name == "weights" {
            for case .path(let path) in WeightChoice(value).sources where PathKind(at: path) != nil {
                return weights(value)
            }
        }
        let isPath = option.map { $0.kind == .path } ?? (value.contains("/") && PathKind(at: value) != nil)
        return isPath ? fullPath(value) : value
    }

    private static func weights(_ text: String) -> String {
        WeightChoice(text, resolvingPaths: fullPath).description
    }

    static func fullPath(_ path: String) -> String { URL(fileURLWithPath: path).standardizedFileURL.path }
}
