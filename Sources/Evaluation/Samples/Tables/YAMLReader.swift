import Yams

/// Parses YAML with libyaml, and keeps the line number of every field.
package enum YAMLReader {
    static func parse(_ text: String, file: String) throws -> ManifestValue {
        try value(compose(text, file: file), file: file)
    }

    /// Returns the document's nodes with their positions in the file, and with merge keys resolved.
    package static func compose(_ text: String, file: String) throws -> Node {
        // Word processors put no-break spaces after colons.
        let text = text.replacing(":\u{a0}", with: ": ")
        try YAMLLimits.check(text, file: file)
        do {
            guard let root = try Yams.compose(yaml: text) else {
                throw TestSetError.empty(file: file, expected: "a YAML document")
            }
            return try merged(root, file: file)
        } catch let error as YamlError {
            if case .scanner(_, _, let mark, _) = error,
                case let lines = ManifestText.lines(text), lines.indices.contains(mark.line - 1),
                lines[mark.line - 1].prefix(while: \.isWhitespace).contains("\t")
            {
                throw TestSetError.syntax(
                    file: file, line: mark.line, reason: "begins with a tab; YAML is indented with spaces")
            }
            throw failure(error, file: file)
        }
    }

    /// The node with the fields that its merge keys (`<<: *defaults`) stand for, and without anchors.
    private static func merged(_ node: Node, file: String) throws -> Node {
        switch node {
        case .scalar(var scalar):
            scalar.anchor = nil
            return .scalar(scalar)
        case .sequence(let list):
            return .sequence(
                Node.Sequence(try list.map { try merged($0, file: file) }, .implicit, list.style, list.mark))
        case .mapping(let mapping):
            var pairs: [(Node, Node)] = []
            var inherited: [(Node, Node)] = []
            for (key, entry) in mapping {
                let value = try merged(entry, file: file)
                guard key.scalar?.string == "<<", key.scalar?.style == .plain else {
                    pairs.append((key, value))
                    continue
                }
                for source in value.sequence.map(Array.init) ?? [value] {
                    guard let fields = source.mapping else {
                        throw TestSetError.syntax(
                            file: file, line: key.mark?.line ?? 1,
                            reason: "<<: expected an alias of a mapping")
                    }
                    inherited += fields.map { ($0.key, $0.value) }
                }
            }
            var names = Set(pairs.map { key, _ in key.scalar?.string })
            let fields = inherited.filter { key, _ in names.insert(key.scalar?.string).inserted } + pairs
            return .mapping(Node.Mapping(fields, .implicit, mapping.style, mapping.mark))
        case .alias: return node
        }
    }

    private static func failure(_ error: YamlError, file: String) -> TestSetError {
        switch error {
        case .scanner(_, let problem, let mark, _), .parser(_, let problem, let mark, _),
            .composer(_, let problem, let mark, _):
            return .syntax(file: file, line: mark.line, reason: "\(problem) (column \(mark.column))")
        case .duplicatedKeysInMapping(let duplicates, let context):
            let names = duplicates.map { "“\($0)”" }.joined(separator: ", ")
            return .syntax(
                file: file, line: context.mark.line, reason: "the field \(names) occurs twice in one record")
        default:
            return .syntax(file: file, line: 1, reason: "invalid YAML: \(error)")
        }
    }

    private static func value(_ node: Node, file: String) throws -> ManifestValue {
        switch node {
        case .scalar(let scalar):
            guard scalar.style == .plain else { return .text(scalar.string) }
            if ["", "~", "null", "Null", "NULL"].contains(scalar.string) { return .null }
            return Double(scalar.string) == nil ? .text(scalar.string) : .literal(scalar.string)
        case .sequence(let sequence): return .list(try sequence.map { try value($0, file: file) })
        case .mapping(let mapping):
            let fields = try mapping.map { key, entry in
                let line = key.mark?.line
                guard case .scalar(let name) = key else {
                    throw TestSetError.syntax(
                        file: file, line: line ?? 1, reason: "expected a field name, found a structure")
                }
                return ManifestRecord.Field(
                    name: name.string, line: line ?? entry.mark?.line ?? 1,
                    value: try value(entry, file: file))
            }
            return .record(ManifestRecord(file: file, line: node.mark?.line ?? 1, fields: fields))
        case .alias: preconditionFailure("composing replaces aliases by their nodes")
        }
    }
}
