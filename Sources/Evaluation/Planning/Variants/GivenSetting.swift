import Checkpoints
import Files
import Generators

/// A value of a setting, or a list of values, as a plan or the command line gives it.
package struct GivenSetting: Sendable, Hashable {
    package struct Value: Sendable, Hashable {
        /// The type that the text suggests. Only the generator knows the real type of its option.
        package var parsed: OptionValue
        /// The text as it was written, such as `0500`, although that parses as the number 500.
        package var text: String
        /// Whether it asks for the generator's default, as `null` does in a plan.
        package private(set) var isDefault = false

        package static var standard: Value { standard(called: "default") }

        static func standard(called name: String) -> Value {
            var value = Value(.text(name))
            value.isDefault = true
            return value
        }

        package init(_ parsed: OptionValue, written: String? = nil) {
            self.parsed = parsed
            // A path may have been completed since it was written.
            if case .text(let text) = parsed {
                self.text = text
            } else {
                text = written ?? parsed.text
            }
        }

        package init(parsing text: String) { self.init(OptionValue(parsing: text), written: text) }

        /// Reads a value from the command line, where `null` asks for the default as it does in a plan.
        package init(argument text: String) {
            self = ["null", "Null", "NULL", "~"].contains(text) ? .standard : Value(parsing: text)
        }
    }

    package var name: String
    /// There is at least one value, and only a factor has several.
    package var values: [Value]
    /// Whether each value is a level that gives a variant. A list of one value is a factor too, so that names stay when it grows.
    package var isFactor = false
    package var origin: VariantSetting.Origin
    /// The position in the plan file, if the setting comes from one.
    package var place: ChosenGenerator.Place?
    /// Whether the setting applies only to custom models, as `--generator-option` does.
    package var isForCustomModels = false

    package init(_ name: String, _ value: Value, origin: VariantSetting.Origin) {
        self.name = name
        values = [value]
        self.origin = origin
    }

    package init(_ name: String, levels: [Value], origin: VariantSetting.Origin) {
        precondition(!levels.isEmpty, "a factor has a level")
        self.name = name
        values = levels
        isFactor = true
        self.origin = origin
    }

    /// The name in a form that is equal for `text-guidance` and `text_guidance`.
    var key: Spelling { Spelling(name) }

    /// The setting as messages quote it: `--steps 4`, `--vary steps=2,4` or `“steps: 4” of the plan`.
    package var words: String {
        let texts = values.map { VariantSetting.text(ofNumber: $0.text) }
        guard origin == .commandLine else {
            let value = isFactor ? "[\(texts.joined(separator: ", "))]" : texts[0]
            return "“\(name): \(value)” of the \(origin.rawValue)"
        }
        if isFactor { return "--vary \(name)=\(texts.joined(separator: ","))" }
        if isForCustomModels { return "--generator-option \(name)=\(texts[0])" }
        return values[0].parsed == .flag(true) ? "--\(name)" : "--\(name) \(texts[0])"
    }

    /// An error about this setting, with its line if a plan has it.
    func error(expected: String, found: String, advice: String) -> RunnerError {
        let subject = origin == .commandLine && isFactor ? "--vary \(name)" : name
        let error = RunnerError.option(subject, expected: expected, found: found, advice: advice)
        return place.map { .plan(file: $0.file, problems: [PlanFileProblem(line: $0.line, "\(error)")]) }
            ?? error
    }
}

extension GivenSetting {
    /// - Parameter text: `name=value`, as `--generator-option` takes it.
    package init(customOption text: String) {
        let name = text.prefix { $0 != "=" }
        self.init(String(name), .init(argument: String(text.dropFirst(name.count + 1))), origin: .commandLine)
        isForCustomModels = true
    }

    /// Reads `text-guidance=1,4,7.5`. A comma is part of a value between brackets, as in `[7,8,9]`, and after a backslash.
    ///
    /// - Throws: `RunnerError.option`.
    package init(varying text: String) throws {
        let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        let name = parts[0].drop { $0 == "-" }
        let levels = try Self.levels(in: parts.count == 2 ? parts[1] : "", of: text)
        let component = ConsistI2VGenerator.descriptor.components.map(\.name).spelt(like: String(name))
        let mayBeEmpty = Spelling(String(name)) == Spelling(VariantSetting.negativePrompt)
        guard !name.isEmpty, parts.count == 2, mayBeEmpty || !levels.contains("") else {
            throw RunnerError.option(
                "--vary", expected: "a setting and its values", found: text,
                advice: component.map {
                    "To test that component alone: `i2vbench ablate TESTSET --rows full,\($0)`"
                }
                    ?? "For example: --vary text-guidance=1,4,7.5")
        }
        self.init(String(name), levels: levels.map(Value.init(argument:)), origin: .commandLine)
    }

    /// - Parameter argument: the whole argument of `--vary`, for the error.
    private static func levels(in list: Substring, of argument: String) throws -> [String] {
        let closing: [Character: Character] = ["[": "]", "(": ")", "{": "}"]
        let escapedComma: Character = "\0"
        var letters = Array(list.replacing("\\,", with: String(escapedComma)))
        var open: [Int] = []
        for index in letters.indices {
            if closing[letters[index]] != nil {
                open.append(index)
            } else if let start = open.last, closing[letters[start]] == letters[index] {
                open.removeLast()
                for inner in start..<index where letters[inner] == "," { letters[inner] = escapedComma }
            }
        }
        // A bracket within a text needs no partner, but a list that is cut at its commas would give wrong levels.
        let isListOpen = open.contains { start in
            (start == 0 || letters[start - 1] == ",") && letters[start...].contains(",")
        }
        guard !isListOpen else {
            throw RunnerError.option(
                "--vary", expected: "a closing bracket for each level that begins with one", found: argument,
                advice: "For example: --vary 'layers=[7,8,9],[19]'")
        }
        return letters.split(separator: ",", omittingEmptySubsequences: false).map { level in
            String(level.drop(while: \.isWhitespace).map { $0 == escapedComma ? "," : $0 })
        }
    }

    /// Reads the arguments of all `--vary` options.
    ///
    /// - Parameter fixed: the settings that the same command gives one value.
    package static func factors(_ arguments: [String], besides fixed: [String]) throws -> [GivenSetting] {
        var taken = Set(fixed.map(Spelling.init))
        return try arguments.map { text in
            let factor = try GivenSetting(varying: text)
            guard taken.insert(factor.key).inserted else {
                throw RunnerError.option(
                    "--vary", expected: "each setting once on the command line", found: factor.name,
                    advice: "List all its values in one --vary.")
            }
            return factor
        }
    }
}

/// One setting with its levels, as variants are named and ordered by it.
struct SettingLevels {
    struct Level: Hashable {
        var value: GivenSetting.Value
        /// Its name in tables.
        var label: String
    }

    let setting: GivenSetting
    /// The levels, in numeric order if all are numbers or checkpoints, and otherwise as they were given.
    let levels: [Level]

    /// - Throws: `RunnerError` for a level that is given twice.
    init(_ setting: GivenSetting) throws {
        self.setting = setting
        let labels = Self.labels(of: setting)
        var seen: Set<String> = []
        if let twice = labels.first(where: { !seen.insert($0).inserted }) {
            throw setting.error(expected: "each value once", found: twice, advice: "Remove the duplicate.")
        }
        let given = zip(setting.values, labels).map { Level(value: $0, label: $1) }
        let positions = labels.compactMap(VariantSetting.position(ofCheckpoint:))
        levels = positions.count < given.count ? given : zip(positions, given).sorted { $0.0 < $1.0 }.map(\.1)
    }

    /// Whether the values are paths. A slash is not enough: `1/2`, `w/o` and `org/model` are no paths. A deleted checkpoint is
    /// recognised by its folder, so that the variants keep their names.
    private static func arePaths(_ texts: [String], of setting: GivenSetting) -> Bool {
        let withSlash = texts.filter { $0.contains("/") }
        guard setting.name != VariantSetting.negativePrompt, !withSlash.isEmpty else { return false }
        func isPath(_ text: String) -> Bool {
            if ["/", "./", "../", "~/"].contains(where: text.hasPrefix) { return true }
            let folder = String(text.prefix { $0 != "/" })
            return PathKind(at: folder) == .folder
                || withSlash.contains { $0.hasPrefix("/") && $0.contains("/\(folder)/") }
        }
        return setting.name == VariantSetting.weights || withSlash.allSatisfy(isPath)
    }

    /// Masks the secrets in URLs, because labels also name variants and folders. URLs that differ only in their queries get
    /// numbered masks.
    private static func maskingLinks(in texts: [String]) -> [String] {
        let masked = texts.map(Secrets.maskingLinks)
        guard Set(masked).count < Set(texts).count else { return masked }
        let queries = texts.flatMap(Secrets.linkQueries).uniqued()
        return texts.map { Secrets.masking(queries, in: $0) }
    }

    /// Returns a label for each value. Paths are shortened to the parts that differ: `checkpoint-500` for
    /// `/runs/a/checkpoint-500/unet,official`.
    private static func labels(of setting: GivenSetting) -> [String] {
        let texts = setting.values.map { $0.text.isEmpty ? "none" : VariantSetting.text(ofNumber: $0.text) }
        guard arePaths(texts, of: setting) else { return maskingLinks(in: texts) }
        // Of a list of weights, later sources only fill in what the first lacks.
        let firstSources = texts.map { String($0.prefix { $0 != "," }) }
        let isList = setting.name == VariantSetting.weights && Set(firstSources).count == texts.count
        let checkpoints = isList ? firstSources.compactMap(TrainingCheckpoint.init) : []
        if Set(checkpoints.map(\.series)).count == 1, Set(checkpoints.map(\.name)).count == texts.count {
            return checkpoints.map(\.name)
        }
        var paths = (isList ? firstSources : texts).map { $0.split(separator: "/") }
        while paths.count > 1, paths.allSatisfy({ $0.count > 1 && $0.last == paths[0].last }) {
            paths = paths.map { $0.dropLast() }
        }
        let longest = paths.map(\.count).max() ?? 1
        let length = (1...max(1, longest)).first { length in
            Set(paths.map { $0.suffix(length) }).count == paths.count
        }
        return paths.map { $0.suffix(length ?? 1).joined(separator: "/") }
    }
}
