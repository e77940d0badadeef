import Benchmarks
import Generators
import Harness
import Yams

/// Collects all problems of a plan file, so that they are reported together.
final class PlanFileProblems {
    private(set) var list: [PlanFileProblem] = []

    private static let listings = [
        "field": "sweep --help-hidden", "metric": "list metrics", "test set": "list test-sets",
    ]

    func add(_ text: String, at line: Int) { list.append(PlanFileProblem(line: line, text)) }

    func addUnknown(_ kind: String, _ name: String, _ known: [String], at line: Int) {
        if let variable = PlanPath.unsetVariable(in: name) {
            return add("\(name): the environment variable \(variable) is not set", at: line)
        }
        let near = NearestNames.nearest(to: name, in: known)
        var advice = "expected one of \(known.joined(separator: ", "))"
        if !near.isEmpty {
            advice = "did you mean \(near.map { "“\($0)”" }.joined(separator: " or "))?"
        } else if known.count > NearestNames.longestList, let listing = Self.listings[kind] {
            advice = "see `i2vbench \(listing)`"
        }
        add("unknown \(kind) “\(name)”; \(advice)", at: line)
    }

    func addRepeated(_ what: String, at line: Int, first: Int) {
        add("\(what) is listed twice" + (first == line ? "" : ", here and on line \(first)"), at: line)
    }
}

/// The fields of one mapping in a plan file, read by name and type. An invalid field is recorded in `problems` and counts as
/// absent.
struct PlanFileFields {
    private let fields: [(name: String, line: Int, node: Node)]
    private let problems: PlanFileProblems
    let line: Int

    /// Returns nil, and records a problem, unless the node is a mapping.
    ///
    /// - Parameter known: the fields that the mapping may have; others are reported with the nearest of these.
    /// - Parameter keepsNull: whether `null` is a value. Otherwise such a field counts as absent.
    init?(_ node: Node, _ what: String, known: [String], problems: PlanFileProblems, keepsNull: Bool = false)
    {
        line = node.mark?.line ?? node.mapping?.first?.value.mark?.line ?? 1
        self.problems = problems
        guard case .mapping(let mapping) = node else {
            problems.add("\(what): expected fields such as “\(known[0]): …”, found \(node.kind)", at: line)
            return nil
        }
        fields = mapping.compactMap { key, value in
            let line = key.mark?.line ?? value.mark?.line ?? PlanFileProblem.commandLine
            guard case .scalar(let name) = key else {
                problems.add("\(what): expected a field name, found \(key.kind)", at: line)
                return nil
            }
            let isKnown = known.contains(name.string)
            if isKnown, !keepsNull, value.scalar?.isWrittenNull == true { return nil }
            // Fields such as `x-common` only hold YAML anchors.
            if !isKnown, name.string.hasPrefix("x-") { return nil }
            return (name.string, line, value)
        }
        for field in fields where !known.contains(field.name) {
            if let section = Self.properSection(of: field.name, among: known, isSetting: what == "options") {
                problems.add("“\(field.name)” belongs \(section)", at: field.line)
            } else {
                problems.addUnknown("field", field.name, known, at: field.line)
            }
        }
    }

    /// Returns the part of the plan where a misplaced key belongs, or nil if the key is valid nowhere.
    private static func properSection(of name: String, among known: [String], isSetting: Bool) -> String? {
        guard known.spelt(like: name) == nil, isSetting || known.contains("options") else { return nil }
        if let key = PlanFileReader.keys.spelt(like: name) {
            return "at the top of the plan, as in “\(key): …”"
        }
        if ["data", "annotations"].contains(name) {
            return "to a test set, as in “{ test_set: ucf-101, \(name): … }”"
        }

        let settings = GeneratorRegistry.options.map(\.option.name)
        let setting = settings.spelt(like: name) ?? ForeignNames.translation(of: name, among: settings)
        guard let setting, !isSetting, ForeignNames.translation(of: name, among: known) == nil else {
            return nil
        }
        return "under “options”, as in “options: { \(setting): … }”"
    }

    func node(_ name: String) -> Placed<Node>? {
        fields.first { $0.name == name }.map { Placed(value: $0.node, line: $0.line) }
    }

    func line(of name: String) -> Int { node(name)?.line ?? line }

    func text(_ name: String) -> Placed<String>? { read(name, "text") { $0.isNull ? nil : $0.string } }

    /// Returns the value of a field that has to be one of `known`.
    func word(_ name: String, of known: [String]) -> String? {
        guard let text = text(name) else { return nil }
        if known.contains(text.value) { return text.value }
        problems.addUnknown(name, text.value, known, at: text.line)
        return nil
    }

    func integer(_ name: String, in range: ClosedRange<Int>) -> Int? {
        let end = range.upperBound == .max ? "" : " to \(range.upperBound)"
        return read(name, "a whole number from \(range.lowerBound)\(end)") { scalar in
            Int(scalar.string).flatMap { range.contains($0) ? $0 : nil }
        }?.value
    }

    func number(_ name: String, in range: ClosedRange<Double>) -> Double? {
        read(name, "a number from \(range.lowerBound) to \(range.upperBound)") { scalar in
            Double(scalar.string).flatMap { range.contains($0) ? $0 : nil }
        }?.value
    }

    func flag(_ name: String) -> Bool? { read(name, "true or false", \.flag)?.value }

    /// Returns the entries of a list. A single value counts as a list of one.
    func entries(_ name: String, of what: String = "value") -> [Placed<Node>]? {
        guard let field = node(name) else { return nil }
        guard case .sequence(let list) = field.value else {
            return [Placed(value: field.value, line: field.value.mark?.line ?? field.line)]
        }
        if list.isEmpty {
            problems.add("\(name): expected at least one \(what), found none", at: field.line)
        }
        return list.map { Placed(value: $0, line: $0.mark?.line ?? field.line) }
    }

    /// One value, or a list of them.
    func texts(_ name: String) -> [Placed<String>]? {
        entries(name)?.compactMap { entry in
            guard case .scalar(let scalar) = entry.value, !scalar.isNull else {
                problems.add(
                    "\(name): expected text or a list of texts, found \(entry.value.kind)", at: entry.line)
                return nil
            }
            return Placed(value: scalar.string, line: entry.line)
        }
    }

    private func read<Value>(_ name: String, _ expected: String, _ convert: (Node.Scalar) -> Value?)
        -> Placed<Value>?
    {
        guard let field = node(name) else { return nil }
        let line = field.value.mark?.line ?? field.line
        guard case .scalar(let scalar) = field.value, let value = convert(scalar) else {
            problems.add("\(name): expected \(expected), found \(field.value.kind)", at: line)
            return nil
        }
        return Placed(value: value, line: line)
    }
}

extension PlanFileFields {
    /// The values of some `PlanOption`s, as far as they have the right types.
    func values(of isIncluded: (PlanOption) -> Bool) -> PlanValues {
        var values = PlanValues()
        for option in PlanOption.all where isIncluded(option) { values[option.name] = value(of: option) }
        return values
    }

    private func value(of option: PlanOption) -> PlanValue? {
        let key = option.key
        let single: OptionValue?
        switch option.kind {
        case .integer(let range): single = integer(key, in: range).map(OptionValue.integer)
        case .number(let range): single = number(key, in: range).map(OptionValue.number)
        case .flag: single = flag(key) == true ? .flag(true) : nil
        case .choice(let words): single = word(key, of: words).map(OptionValue.text)
        case .text: return text(key).map { PlanValue(.text($0.value), line: $0.line) }
        case .list: return PlanValue((texts(key) ?? []).map { .init(.text($0.value), line: $0.line) })
        }
        return single.map { PlanValue($0, line: line(of: key)) }
    }
}
