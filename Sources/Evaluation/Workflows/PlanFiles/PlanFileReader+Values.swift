import Benchmarks
import Checkpoints
import Files
import Foundation
import Generators
import Harness

// Reads the keys that are also options of the command line, such as `seeds`, `limit` and `weights`. `PlanOption.all` declares
// them. An invalid value is recorded in `problems`, and counts as absent.
extension PlanFileReader {
    /// Returns the values that apply to all test sets. The settings of models are read with their `options` instead.
    func commonValues(_ fields: PlanFileFields) -> PlanValues {
        let replaced = givenValues.replacedNames
        let entryValues = fields.values { $0.isCommon && !replaced.contains($0.name) }
        let values = checked(entryValues.replaced(by: givenValues.of(\.isCommon)))

        if let quality = values["crf"], values["lossless"] != nil {
            problems.add("crf cannot be combined with “lossless: true”; remove one", at: quality.line)
        }
        if let seeds = values["seeds"] { checkRepeats(in: seeds) }
        return values
    }

    /// The values without a problem, with full paths.
    func checked(_ values: PlanValues) -> PlanValues {
        var valid = PlanValues()
        for option in PlanOption.all {
            guard let value = values[option.name] else { continue }
            // Each entry is checked alone first, so that a problem has its line.
            let entries = value.entries.filter { isValid(PlanValue($0.value, line: $0.line), for: option) }
            guard let whole = PlanValue(entries.compactMap { withFullPath($0, of: option) }) else { continue }
            if whole.entries.count == 1 || isValid(whole, for: option) { valid[option.name] = whole }
        }
        return valid
    }

    private func isValid(_ value: PlanValue, for option: PlanOption) -> Bool {
        // An empty argument usually comes from a shell variable that is not set.
        if value.origin == .commandLine, value.text.isEmpty {
            let expected = option.kind == .text ? "text" : "text or a list of texts"
            problems.add("\(option.key): expected \(expected), found nothing", at: value.line)
            return false
        }
        let outOfRange = NumericOption.problem(with: value.text, of: option.flag, in: "sweep")
        guard let problem = outOfRange ?? option.problem(with: value).map({ "\(option.key): \($0)" }) else {
            return true
        }
        problems.add(problem, at: value.line)
        return false
    }

    private func withFullPath(_ entry: PlanValue.Entry, of option: PlanOption) -> PlanValue.Entry? {
        let text = entry.value.text
        guard let paths = option.paths else { return entry }
        let full = path(text)
        switch paths {
        case .weights:
            return weights(Placed(value: text, line: entry.line), option.key).map {
                .init(.text($0), line: entry.line)
            }
        // The option takes a path or one of some keywords, and this is neither an existing path nor a pattern.
        case .besides(let words) where PathKind(at: full) == nil && !full.contains(where: "{*?[".contains):
            if words.contains(text) { return entry }
            let rule = entry.line == PlanFileProblem.commandLine ? "" : " (paths are relative to the plan)"
            problems.add("\(option.key): \(full) does not exist\(rule)", at: entry.line)
            return nil
        case .all, .besides: return PlanValue.Entry(.text(full), line: entry.line)
        }
    }

    private func checkRepeats(in seeds: PlanValue) {
        var lines: [UInt64: Int] = [:]
        for entry in seeds.entries {
            for range in entry.value.text.split(separator: ",") {
                let found = (try? SeedList.parse(String(range))) ?? []
                if let twice = found.first(where: { lines[$0] != nil }), let first = lines[twice] {
                    problems.addRepeated("seeds: \(twice)", at: entry.line, first: first)
                }
                for seed in found where lines[seed] == nil { lines[seed] = entry.line }
            }
        }
    }

    /// Returns a choice of weights, such as `demo` or a path, with full paths. Returns nil and records a problem if a path is
    /// missing.
    func weights(_ text: Placed<String>, _ name: String) -> String? {
        let choice = WeightChoice(text.value, resolvingPaths: path)
        let missing = choice.sources.compactMap { source -> String? in
            guard case .path(let path) = source, PathKind(at: path) == nil else { return nil }
            return path
        }
        guard !allowsMissingWeights, let path = missing.first else { return choice.description }
        if text.value.contains("/"), text.line != PlanFileProblem.commandLine {
            problems.add("\(name): \(path) does not exist (paths are relative to the plan)", at: text.line)
        } else if text.line == PlanFileProblem.commandLine {
            problems.add(
                "\(name): expected official, small, demo, synthetic or a path, but \(path) does not exist",
                at: text.line)
        } else {
            problems.addUnknown(
                "weights", (path as NSString).lastPathComponent, ["official", "small", "demo", "synthetic"],
                at: text.line)
        }
        return nil
    }
}
