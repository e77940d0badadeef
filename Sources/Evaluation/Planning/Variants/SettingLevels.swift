import Checkpoints
import Files
import Generators

/// One setting with its levels, as variants are named and ordered by it.
struct SettingLevels {
    struct Level: Hashable {
        var value: GivenSetting.Value
        /// Its name in tables.
        var label: String
    }

    let setting: GivenSetting
    /// The levels, in numeric order if all are numbers or checkpoints, and otherwise as they were given.
    let levels: [Level]

    /// - Throws: `RunnerError` for a level that is given twice.
    init(_ setting: GivenSetting) throws {
        self.setting = setting
        let labels = Self.labels(of: setting)
        var seen: Set<String> = []
        if let twice = labels.first(where: { !seen.insert($0).inserted }) {
            throw setting.error(expected: "each value once", found: twice, advice: "Remove the duplicate.")
        }
        let given = zip(setting.values, labels).map { Level(value: $0, label: $1) }
        let positions = labels.compactMap(VariantSetting.position(ofCheckpoint:))
        // If all labels name checkpoints of a training, the levels are sorted by training step.
        let inOrderOfTraining = zip(positions, given).map { (position: $0, level: $1) }.sorted {
            $0.position < $1.position
        }
        levels = positions.count < given.count ? given : inOrderOfTraining.map(\.level)
    }

    /// Whether the values are paths. A slash is not enough: `1/2`, `w/o` and `org/model` are no paths. A deleted checkpoint is
    /// recognised by its folder, so that the variants keep their names.
    private static func arePaths(_ texts: [String], of setting: GivenSetting) -> Bool {
        let withSlash = texts.filter { $0.contains("/") }
        guard setting.name != VariantSetting.negativePrompt, !withSlash.isEmpty else { return false }
        func isPath(_ text: String) -> Bool {
            if ["/", "./", "../", "~/"].contains(where: text.hasPrefix) { return true }
            let folder = String(text.prefix { $0 != "/" })
            return PathKind(at: folder) == .folder
                || withSlash.contains { $0.hasPrefix("/") && $0.contains("/\(folder)/") }
        }
        return setting.name == VariantSetting.weights || withSlash.allSatisfy(isPath)
    }

    /// Masks the secrets in URLs, because labels also name variants and folders. URLs that differ only in their queries get
    /// numbered masks.
    private static func maskingLinks(in texts: [String]) -> [String] {
        let masked = texts.map(Secrets.maskingLinks(inValue:))
        guard Set(masked).count < Set(texts).count else { return masked }
        let queries = texts.flatMap(Secrets.linkQueries(inValue:)).uniqued()
        return texts.map { Secrets.masking(queries, in: $0) }
    }

    /// Returns a label for each value. Paths are shortened to the parts that differ: `checkpoint-500` for
    /// `/runs/a/checkpoint-500/unet,official`.
    private static func labels(of setting: GivenSetting) -> [String] {
        let texts = setting.values.map { $0.text.isEmpty ? "none" : VariantSetting.text(ofNumber: $0.text) }
        guard arePaths(texts, of: setting) else { return maskingLinks(in: texts) }
        // Of a list of weights, later sources only fill in what the first lacks.
        let firstSources = texts.map { String($0.prefix { $0 != "," }) }
        let isList = setting.name == VariantSetting.weights && Set(firstSources).count == texts.count
        let checkpoints = isList ? firstSources.compactMap(TrainingCheckpoint.init) : []
        if Set(checkpoints.map(\.series)).count == 1, Set(checkpoints.map(\.name)).count == texts.count {
            return checkpoints.map(\.name)
        }
        var paths = (isList ? firstSources : texts).map { $0.split(separator: "/") }
        // Drop the endings that all paths share, then keep as few of the last parts as tell the paths apart.
        while paths.count > 1, paths.allSatisfy({ $0.count > 1 && $0.last == paths[0].last }) {
            paths = paths.map { $0.dropLast() }
        }
        let longest = paths.map(\.count).max() ?? 1
        let length = (1...max(1, longest)).first { length in
            Set(paths.map { $0.suffix(length) }).count == paths.count
        }
        return paths.map { $0.suffix(length ?? 1).joined(separator: "/") }
    }
}
