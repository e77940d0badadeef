import Benchmarks
import Files
import Foundation
import Harness
import Studies
import Yams

/// Reads the questions and other texts of a user study from YAML.
extension StudyWords {
    /// Returns the built-in texts as YAML, for the user to edit.
    package static func template(_ form: BlindStudy.Form) -> String {
        Bundle.module.text("Questions/\(form.rawValue).yaml")
    }

    /// Reads the texts.
    ///
    /// - Parameter file: a file with custom texts, or nil. Texts that it lacks are the built-in ones.
    package init(_ form: BlindStudy.Form, file: String? = nil) throws {
        let name = "\(form.rawValue).yaml"
        let standard = try Self.read(Self.template(form), file: name)
        let customWords =
            try file.map { try Self.read(ManifestText.read($0), file: $0, known: standard) } ?? [:]
        let entries = standard.merging(customWords) { $1 }
        let questions = (entries["questions"]?.fields ?? []).map { question in
            let explanation = entries["explanations"]?.fields?.first { $0.name == question.name }
            return Question(id: question.name, text: question.text, explanation: explanation?.text)
        }
        self.init(questions: questions, texts: entries.compactMapValues(\.text))
    }

    /// One text, or several by name.
    private struct Entry {
        var text: String?
        var fields: [(name: String, text: String)]?
    }

    private static func read(_ text: String, file: String, known: [String: Entry]? = nil) throws
        -> [String: Entry]
    {
        func fieldError(_ line: Int, _ field: String, _ expected: String, _ found: String) -> TestSetError {
            .badField(file: file, line: line, column: field, expected: expected, found: found)
        }
        func mapping(_ node: Node, _ name: String) throws -> [(name: String, line: Int, node: Node)] {
            guard case .mapping(let fields) = node else {
                throw fieldError(node.mark?.line ?? 1, name, "fields such as “title: TEXT”", "something else")
            }
            return fields.map { ($0.string ?? "", $0.mark?.line ?? 1, $1) }
        }
        var entries: [String: Entry] = [:]
        for field in try mapping(YAMLReader.compose(text, file: file), "questions") {
            let builtInEntry = known?[field.name]
            if let known, builtInEntry == nil {
                throw fieldError(
                    field.line, field.name, "one of \(known.keys.sorted().joined(separator: ", "))",
                    "“\(field.name)”")
            }
            if case .scalar(let scalar) = field.node, builtInEntry?.fields == nil {
                entries[field.name] = Entry(text: scalar.string)
                continue
            }
            let fields = try mapping(field.node, field.name).map { inner in
                guard case .scalar(let scalar) = inner.node, !scalar.string.isEmpty else {
                    throw fieldError(inner.line, inner.name, "a text", "nothing")
                }
                return (name: inner.name, text: scalar.string)
            }
            guard !fields.isEmpty, builtInEntry?.text == nil else {
                throw fieldError(
                    field.line, field.name, builtInEntry?.text == nil ? "fields" : "a text", "none")
            }
            entries[field.name] = Entry(fields: fields)
        }
        return entries
    }
}
