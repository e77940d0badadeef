import Foundation

/// The labels of a sample for VBench's semantic dimensions other than objects and scenes.
package struct SemanticLabels: Sendable, Hashable, Codable {
    /// The colour of the object, such as `red`.
    package var color: String?
    /// The object that should have the colour. It is derived, never given.
    package var coloredObject: String?
    /// Where the first of two objects is, such as `on the left of`.
    package var relationship: String?
    /// The visual style, such as `oil painting`.
    package var style: String?
    /// A class of Kinetics-400, such as `riding a bike`.
    package var action: String?

    package init(
        color: String? = nil, relationship: String? = nil, style: String? = nil, action: String? = nil
    ) {
        self.color = color
        self.relationship = relationship
        self.style = style
        self.action = action
    }

    /// These labels, or nil if there are none, so that records without labels keep their JSON and their hashes.
    package var nonEmpty: SemanticLabels? { self == SemanticLabels() ? nil : self }

    /// These labels, and those of `other` where there are none.
    package func completed(by other: SemanticLabels?) -> SemanticLabels {
        SemanticLabels(
            color: color ?? other?.color, relationship: relationship ?? other?.relationship,
            style: style ?? other?.style, action: action ?? other?.action)
    }

    package var fields: [String?] { [color, coloredObject, relationship, style, action] }

    /// The two names in labels such as `["bird", "cat"]` or `["bird and cat"]`; nil for any other number.
    package static func pair(in objects: [String]) -> [String]? {
        let names = objects.count == 1 ? objects[0].components(separatedBy: " and ") : objects
        let trimmed = names.map { $0.trimmingCharacters(in: .whitespaces).lowercased() }
        return trimmed.count == 2 && !trimmed.contains("") ? trimmed : nil
    }

    /// Returns the object of a prompt such as `a red car` by VBench's rule: the prompt without articles and colour.
    package static func object(inPrompt prompt: String, color: String) -> String {
        ["a ", "an ", color.lowercased()].reduce(prompt.lowercased()) {
            $0.replacingOccurrences(of: $1, with: "")
        }
        .trimmingCharacters(in: .whitespaces)
    }

    /// Returns the action of a name such as `A person is marching-0` by VBench's rule, or nil without the words `person is`.
    package static func action(inName name: String) -> String? {
        let parts = String(name.lowercased().prefix { $0 != "-" }).components(separatedBy: "person is ")
        guard parts.count > 1, let action = parts.last?.prefix(while: { $0 != "_" }), !action.isEmpty else {
            return nil
        }
        return String(action)
    }
}

extension Sample {
    /// The given labels, completed by VBench's rules from the sample's name and prompt.
    package var completedLabels: SemanticLabels? {
        var result = labels ?? SemanticLabels()
        if let color = result.color {
            let named = (SemanticLabels.pair(in: objects) ?? objects).first
            let object = named ?? SemanticLabels.object(inPrompt: prompt ?? "", color: color)
            result.coloredObject = object.isEmpty ? nil : object
        }
        // The name comes first, because a model may have been given a rewritten prompt.
        let name = String(id.split(separator: "/").last ?? "")
        result.action =
            result.action ?? SemanticLabels.action(inName: name) ?? prompt.flatMap(SemanticLabels.action)
        return result.nonEmpty
    }
}
