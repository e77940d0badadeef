import Checkpoints
import Generators
import Harness

// Names the variants that a plan gives settings but no name.
extension PlanFileReader {
    /// Names built-in generators after their settings, such as `ConsistI2V (steps 25)`. Scripts give their own names when the
    /// plan is resolved.
    func nameByDifferences(_ generators: inout [NamedGenerator]) {
        let weights = generators.compactMap { Self.fixedValue(VariantSetting.weights, of: $0) }.uniqued()
        for index in generators.indices where generators[index].choice.name == nil {
            let generator = generators[index]
            let parts = Self.differences(of: generator, amongWeights: weights)
            if !parts.isEmpty {
                generators[index].choice.name = "\(generator.title) (\(parts.joined(separator: ", ")))"
            }
        }
    }

    private static func fixedValue(_ name: String, of generator: NamedGenerator) -> String? {
        generator.choice.settings.last { $0.name == name && !$0.isFactor }?.values[0].text
    }

    /// Returns the generator's own fixed settings as parts of a name, such as `steps 25`.
    private static func differences(of generator: NamedGenerator, amongWeights weights: [String]) -> [String]
    {
        let options = generator.choice.bundled?.settings ?? []
        return options.compactMap { option -> String? in
            guard let text = fixedValue(option.name, of: generator) else { return nil }
            if option.name == VariantSetting.weights {
                return "weights \(label(ofWeights: text, among: weights))"
            }
            if option.name == VariantSetting.negativePrompt { return "avoiding “\(text)”" }
            return switch option.value(of: text) {
            case .flag(true): option.name
            case .flag(false): "\(option.name) off"
            case let value: "\(option.name) \(value?.text ?? text)"
            }
        }
    }

    /// Returns a short label for a list of weights: the end of each path, with as many parent folders as tell it from the other
    /// lists.
    ///
    /// Among `a/final_checkpoint` and `b/final_checkpoint`, the labels are `a` and `b`, because an ending that all share is
    /// dropped.
    private static func label(ofWeights text: String, among all: [String]) -> String {
        func label(_ text: String, folders: Int) -> String {
            WeightChoice(text).entries.enumerated().map { index, source in
                let parts = source.description.split(separator: "/")
                // Every checkpoint has `unet` or `unet_ema`, and files of the same names in them.
                let unetPosition = parts.suffix(2).firstIndex { $0.hasPrefix("unet") }
                let genericCount = unetPosition.map { parts.count - $0 } ?? 0
                let parentCount = index == 0 ? folders : 0
                return parts.suffix(1 + genericCount + parentCount).joined(separator: "/")
            }.joined(separator: ",")
        }
        let depth = text.count { $0 == "/" }
        let folders = (0...depth).first { folders in
            all.allSatisfy { $0 == text || label($0, folders: folders) != label(text, folders: folders) }
        }
        guard let folders else { return text }

        // Every run of the authors' training ends in `final_checkpoint`.
        let ending = label(text, folders: 0)
        let isEndingShared = folders > 0 && all.allSatisfy { label($0, folders: 0) == ending }
        let title = label(text, folders: folders)
        return isEndingShared && !ending.contains(",") ? String(title.dropLast(ending.count + 1)) : title
    }
}
