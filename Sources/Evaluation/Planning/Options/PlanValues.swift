import Foundation
import Generators
import Workers
import Yams

extension OptionValue {
    /// A list becomes a text such as `[7, 8, 9]`. nil for anything below the values of a table, and for a table in a list.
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

    /// What stands in quotes is text. A path with a slash that leads from the settings' folder to a file becomes a full one.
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
    /// Written without quotes, so that it may stand for a number or a truth value.
    package var isPlain: Bool { style == .plain || style == .any }

    package var isNull: Bool { isPlain && ["", "~", "null", "Null", "NULL"].contains(string) }

    /// `null` or `~`. Nothing at all after a key is more likely a slip.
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

    /// What stands there, in words.
    package var kind: String {
        switch self {
        case .scalar(let scalar): scalar.isNull ? "nothing" : "“\(scalar.string)”"
        case .sequence: "a list"
        case .mapping: "a record of fields"
        case .alias: "a YAML alias (*name), which is not supported"
        }
    }
}
