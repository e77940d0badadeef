import ArgumentParser
import Benchmarks
import Files
import I2VBenchKit
import Metrics
import Tensor

/// Checks a command line for mistakes that the parser misses or explains badly, such as numbers out of range and other tools'
/// names for options.
struct OptionCheck {
    private struct Given {
        var option: String
        var value: String?
        var wordAfterValue: String?
    }

    /// Maps an example of a real option to the wrong names that people try for it. The parser would suggest another one by
    /// spelling.
    private static let guesses: KeyValuePairs<String, [String]> = [
        "--rows full,frameinit": ["--only", "--toggle", "--component", "--components", "--without"],
        "--rows paper": ["--ablate", "--ablation", "--ablations"],
        "--vary tau=700,850": ["--set", "--grid"],
        "--model consisti2v,my_model.py": ["--models", "--systems"],
        "--table worst-cases": ["--worst", "--worst-cases"],
    ]

    private let command: any ParsableCommand.Type
    private let options: [Given]

    init(_ arguments: [String]) {
        command = Examples.command(named: arguments)
        let words = Array(arguments.prefix { $0 != "--" })
        options = words.indices.filter { words[$0].hasPrefix("--") }.map { index in
            let parts = words[index].split(separator: "=", maxSplits: 1).map(String.init)
            // `--metrics fvd` takes two words, and `--metrics=fvd` one.
            let wordCount = 3 - parts.count
            return Given(
                option: parts[0], value: parts.count > 1 ? parts[1] : words.dropFirst(index + 1).first,
                wordAfterValue: words.dropFirst(index + wordCount).first)
        }
    }

    /// Throws `UsageError` for the first number that is out of its range.
    func requireRanges() throws {
        for given in options {
            let problem = given.value.flatMap {
                NumericOption.problem(with: $0, of: given.option, in: command._commandName)
            }
            if let problem { throw UsageError(description: problem) }
        }
    }

    /// The arguments with one `--metrics` and one `--model` that list the values of all. The parser would keep only the last.
    static func joiningRepeatedLists(_ arguments: [String]) -> [String] {
        ["--metrics", "--model"].reduce(arguments) { joining($1, in: $0) }
    }

    private static func joining(_ option: String, in arguments: [String]) -> [String] {
        var others: [String] = []
        var values: [String] = []
        var position: Int?
        var remaining = arguments[...]
        while let word = remaining.first, word != "--" {
            remaining.removeFirst()
            if word.hasPrefix(option + "=") {
                values.append(String(word.dropFirst(option.count + 1)))
            } else if word == option, let value = remaining.first, !value.hasPrefix("--") {
                values.append(value)
                remaining.removeFirst()
            } else {
                others.append(word)
                continue
            }
            position = position ?? others.count
        }
        guard let position, values.count > 1 else { return arguments }
        others.insert(contentsOf: [option, values.uniqued().joined(separator: ",")], at: position)
        return others + remaining
    }

    /// Throws a better error if the parser has rejected a command line because of metrics without commas, as in `--metrics fvd
    /// fid`.
    func requireCommas() throws {
        guard let word = options.last(where: { $0.option == "--metrics" })?.wordAfterValue,
            !word.hasPrefix("-"),
            PathKind(at: word) == nil, !MetricRegistry.ids(named: word).isEmpty
        else { return }
        throw UsageError(description: Self.adviceOnCommas(before: word))
    }

    static func adviceOnCommas(before metric: String) -> String {
        "unexpected argument “\(metric)”; separate metrics with commas, as in --metrics fvd,fid"
    }

    /// Suggests the right option after the parser has rejected a command line.
    ///
    /// - Throws: `UsageError` if it has an option under the name that another program uses.
    func requireOwnNames() throws {
        let known = I2VBench.helpMessage(for: command, includeHidden: true, columns: 10_000)
            .matches(of: #/\n  (?:-., )?(--[a-z0-9-]+(?:, --[a-z0-9-]+)?)/#).flatMap {
                $0.1.split(separator: ", ").map(String.init)
            }
        for given in options where !known.contains(given.option) {
            let guess = Self.guesses.first { $0.value.contains(given.option) }?.key
            let example = guess.flatMap { text in known.contains { text.hasPrefix($0 + " ") } ? text : nil }
            guard let suggestion = example ?? ForeignNames.translation(of: given.option, among: known) else {
                continue
            }
            throw UsageError(description: "unknown option \(given.option); did you mean \(suggestion)?")
        }
    }
}

struct UsageError: UserFacingError {
    let description: String

    var exitCode: Int32 { ExitStatus.usage.rawValue }
}
