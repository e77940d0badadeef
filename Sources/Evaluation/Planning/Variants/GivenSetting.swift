import Checkpoints
import Files
import Generators

/// A value of a setting, or a list of values, as a plan or the command line gives it.
///
/// `--steps 4` gives one value. `--vary steps=2,4` gives a factor, whose values are called levels; each level becomes a
/// variant.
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
        var unclosedBrackets: [Int] = []
        for index in letters.indices {
            if closing[letters[index]] != nil {
                unclosedBrackets.append(index)
            } else if let start = unclosedBrackets.last, closing[letters[start]] == letters[index] {
                unclosedBrackets.removeLast()
                for inner in start..<index where letters[inner] == "," { letters[inner] = escapedComma }
            }
        }
        // A bracket within a text needs no partner, but a list that is cut at its commas would give wrong levels.
        let isListOpen = unclosedBrackets.contains { start in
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
