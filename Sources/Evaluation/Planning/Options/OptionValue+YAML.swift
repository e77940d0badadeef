import Foundation
import Generators
import Workers
import Yams

/// Converts the YAML nodes of plans and settings files to the values of options.
extension OptionValue {
    /// Converts a node. A list becomes a text such as `[7, 8, 9]`. Returns nil for a mapping with nested values or inside a
    /// list.
    package init?(_ node: Node, in folder: String) {
        switch node {
        case .scalar(let scalar): self.init(scalar, in: folder)
        case .mapping(let mapping):
            var table: [String: OptionValue] = [:]
            for (key, value) in mapping {
                guard case .scalar(let name) = key, case .scalar(let scalar) = value else { return nil }
                table[name.string] = OptionValue(scalar, in: folder)
            }
            self = .table(table)
        case .sequence:
            guard let text = node.flowText else { return nil }
            self = .text(text)
        case .alias: return nil
        }
    }

    /// Converts a scalar. A quoted one is always text. One with a slash that names an existing file, relative to `folder`,
    /// becomes a full path.
    package init(_ scalar: Node.Scalar, in folder: String) {
        let path = PlanPath.full(scalar.string, in: folder)
        if scalar.string.contains("/"), FileManager.default.fileExists(atPath: path) {
            self = .text(path)
        } else {
            self = scalar.isPlain ? .init(parsing: scalar.string) : .text(scalar.string)
        }
    }
}

extension Node.Scalar {
    /// Whether the scalar is written without quotes, so that it may stand for a number or a Boolean.
    package var isPlain: Bool { style == .plain || style == .any }

    package var isNull: Bool { isPlain && ["", "~", "null", "Null", "NULL"].contains(string) }

    /// Whether the scalar is an explicit `null` or `~`. An empty value after a key is more likely a mistake.
    package var isWrittenNull: Bool { isNull && !string.isEmpty }

    package var flag: Bool? { OptionValue.truthValue(of: string) }
}

extension Node {
    /// A scalar, or lists of scalars, on one line; nil for anything else.
    fileprivate var flowText: String? {
        switch self {
        case .scalar(let scalar): return scalar.isPlain ? scalar.string : "\"\(scalar.string)\""
        case .sequence(let items):
            let texts = items.compactMap(\.flowText)
            return texts.count == items.count ? "[\(texts.joined(separator: ", "))]" : nil
        case .mapping, .alias: return nil
        }
    }

    /// A description of the node for error messages, such as `a list`.
    package var kind: String {
        switch self {
        case .scalar(let scalar): scalar.isNull ? "nothing" : "“\(scalar.string)”"
        case .sequence: "a list"
        case .mapping: "a record of fields"
        case .alias: "a YAML alias (*name), which is not supported"
        }
    }
}
