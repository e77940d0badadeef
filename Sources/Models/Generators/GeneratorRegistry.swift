import Checkpoints
import Records

/// Lists the built-in video generators, and builds them by their ids.
///
/// A generator normally animates a given image. With the options of `GeneratedFirstFrame`, Stable Diffusion first makes that
/// image from the prompt, so the generator then needs a second model.
package enum GeneratorRegistry {
    /// All generators, one per line.
    package static let all: [any BundledGenerator.Type] = [
        ConsistI2VGenerator.self,
        LookBackGenerator.self,
        StillGenerator.self,
    ]

    /// Ids of all generators, sorted.
    package static var ids: [String] { all.map { $0.id }.sorted() }

    /// The type of the generator `id`.
    ///
    /// - Throws: `GeneratorError.unknownGenerator`.
    package static func generator(_ id: String) throws -> any BundledGenerator.Type {
        guard let found = all.first(where: { $0.id == id }) else {
            throw GeneratorError.unknownGenerator(id: id, known: ids)
        }
        return found
    }

    /// Builds the generator `id`. Weights are opened now, but read only for the first video.
    /// - Throws: `GeneratorError` for an unknown id, unknown options or settings out of range, `CheckpointError` for
    ///   missing weights.
    package static func make(_ id: String, _ setup: GeneratorSetup) throws -> any BundledGenerator {
        let generator = try generator(id)
        try generator.check(setup.options)
        return try GeneratedFirstFrame.isRequested(by: setup.options)
            ? generator.fromText(setup) : generator.init(setup)
    }

    /// The models that the generator `id` runs with these options: its own, and Stable Diffusion if first frames are
    /// generated. No file is read.
    ///
    /// - Throws: `GeneratorError.unknownGenerator`.
    package static func models(of id: String, weights: WeightChoice, options: GeneratorOptionValues) throws
        -> [NeededModel]
    {
        let video = NeededModel(networks: try generator(id).descriptor.networks, weights: weights)
        // A generator without networks needs no model at all.
        guard !video.networks.isEmpty, let firstFrame = GeneratedFirstFrame(options, videoWeights: weights)
        else { return [video] }
        return [video, NeededModel(networks: GeneratedFirstFrame.networks, weights: firstFrame.weights)]
    }

    /// Adds sources for the missing parts to weights that consist only of a U-Net, such as a checkpoint of a training run.
    ///
    /// ConsistI2V also needs an autoencoder and a text encoder. The weights of other generators are returned unchanged.
    package static func completing(
        _ weights: WeightChoice, of id: String, with others: OtherWeights, locator: WeightLocator
    ) throws -> CompletedWeights {
        id == ConsistI2VGenerator.id
            ? try ConsistI2VModel.completing(weights, with: others, locator: locator)
            : CompletedWeights(weights)
    }

    /// Checks that each file or folder in `setup.weights` has weights for at least one network of the generator.
    ///
    /// - Parameter ofMetrics: the weights of the metrics. A source that is also among these may have nothing for the generator.
    /// - Returns: warnings about unused sources that may be meant as a fallback. Other unused sources are an error.
    package static func checkWeights(of id: String, _ setup: GeneratorSetup, ofMetrics: WeightChoice? = nil)
        throws
        -> [String]
    {
        // The model for first frames counts only if it takes its weights from the same list.
        let networks = try models(of: id, weights: setup.weights, options: setup.options)
            .filter { $0.weights == setup.weights }.flatMap(\.networks).uniqued()
        return try setup.locator.checkUse(of: setup.weights, for: networks, ofMetrics: ofMetrics)
    }

    /// Checks options for a generator: unknown names, values of the wrong type and contradictions.
    /// - Throws: `GeneratorError`.
    package static func check(_ options: GeneratorOptionValues, for id: String) throws {
        try generator(id).check(options)
    }

    /// All options of all generators, each with the ids of the generators that have it. Choices are merged.
    package static var options: [(option: GeneratorOption, generators: [String])] {
        var merged: [(option: GeneratorOption, generators: [String])] = []
        for generator in all {
            for option in generator.options {
                if let index = merged.firstIndex(where: { $0.option.name == option.name }) {
                    merged[index].option = merged[index].option.joined(with: option)
                    merged[index].generators.append(generator.id)
                } else {
                    merged.append((option, [generator.id]))
                }
            }
        }
        return merged
    }
}

/// Networks that a generator opens together, and where their weights come from.
package struct NeededModel: Sendable, Hashable {
    /// Ids as in `NetworkRegistry`.
    package let networks: [String]
    package let weights: WeightChoice
}

/// The description of a generator for listings and tables.
package struct GeneratorDescriptor: Sendable, Hashable {
    /// Id on the command line and in the store, such as `consisti2v`.
    package let id: String
    /// Display name in tables.
    package let title: String
    /// One line for listings.
    package let summary: String
    /// The publication that describes the generator.
    package let source: String
    /// Ids of its networks in `NetworkRegistry`.
    package let networks: [String]
    /// Whether a text prompt is required.
    package private(set) var needsPrompt = true
    /// The parts that an ablation can switch off.
    package private(set) var components: [ModelComponent] = []
    /// Whether it is no model, but shows what a metric gives for doing nothing.
    package private(set) var isControl = false
}

/// A generator of this package: one folder, and one line in `GeneratorRegistry`.
///
/// The options of the command line, its help and completions, `list models`, plans and error messages all follow
/// from the declarations in the generator's settings.
package protocol BundledGenerator: VideoGenerator {
    associatedtype Settings: GeneratorSettings

    static var descriptor: GeneratorDescriptor { get }
    var settings: Settings { get }
    var title: String { get }
    /// The estimated cost of one video with these settings.
    var cost: GenerationCost { get }
    /// Number of steps that `generate` reports as progress.
    var progressSteps: Int { get }

    init(_ setup: GeneratorSetup) throws
}

extension BundledGenerator {
    package static var id: String { descriptor.id }

    /// All options of the generator.
    package static var options: [GeneratorOption] {
        Settings.options.map(\.declaration) + (descriptor.isControl ? [] : GeneratedFirstFrame.options)
    }

    /// This generator with first frames that are generated from the prompt.
    fileprivate static func fromText(_ setup: GeneratorSetup) throws -> any BundledGenerator {
        try TextToVideoGenerator<Self>(setup)
    }

    package var title: String { Self.descriptor.title }

    package var abilities: GeneratorAbilities { ownAbilities }

    /// The abilities that follow from the cost, title and settings. A generator that implements `abilities` can start from these.
    var ownAbilities: GeneratorAbilities {
        var abilities = GeneratorAbilities(cost: cost)
        abilities.title = title
        abilities.firstFrame = (settings as? any FittingSettings)?.firstFrame
        return abilities
    }

    /// Refuses options that this generator does not have, values of another kind, and contradictions.
    static func check(_ values: GeneratorOptionValues) throws {
        for name in values.names {
            guard let option = options.first(where: { $0.name == name }) else {
                throw GeneratorError.unknownOption(name, generator: id, known: options.map(\.name).sorted())
            }
            guard let value = values[name], option.accepts(value) else {
                throw GeneratorError.setting(
                    "--\(name)", expected: "\(option.kind)", found: values[name]?.text ?? "nothing",
                    advice: option.help)
            }
        }
        try Settings.validate(values)
        try GeneratedFirstFrame.validate(values)
    }
}

/// The input for building a generator: weights, size and options.
public struct GeneratorSetup: Sendable {
    package var weights: WeightChoice
    /// For a U-Net that has no noise schedule of its own.
    package var schedule: BorrowedSchedule?
    /// Finds published weights.
    package var locator: WeightLocator
    /// Size of a model with synthetic weights; nil for the full size. Ignored for other weights.
    package var size: GeneratorSize?
    /// Size, length and frame rate that a test set prescribes, if any.
    package var format: VideoFormat?
    /// Options that a test set prescribes for all generators. Unknown ones are ignored.
    package var prescribed: GeneratorOptionValues
    /// Options of the user. They override everything else, and unknown ones are an error.
    package var options: GeneratorOptionValues
    /// Guidance runs the network on several copies of a video, such as with and without the prompt. This is how many of them
    /// share a forward pass. Pixels do not depend on it.
    package var batch: BatchSize
    /// True if the videos will be made by the Python code of the model's authors, and this generator only works out the settings.
    /// That code can run U-Nets that ours cannot.
    package var runsAuthorsCode = false

    public init(
        weights: WeightChoice, locator: WeightLocator, size: GeneratorSize? = nil,
        format: VideoFormat? = nil, prescribed: GeneratorOptionValues = GeneratorOptionValues(),
        options: GeneratorOptionValues = GeneratorOptionValues(), batch: BatchSize = .automatic
    ) {
        (self.weights, self.locator, self.size) = (weights, locator, size)
        (self.format, self.prescribed, self.options) = (format, prescribed, options)
        self.batch = batch
    }

    /// Maximum width of formats for demo-size models.
    package static let demoWidth = 64

    /// Returns the final settings. Later sources override earlier ones: `base`, the test set's format, its options, the user's.
    ///
    /// - Parameters:
    ///   - base: the defaults that fit the model.
    ///   - isDemoSize: whether it is a small demo model. That ignores a test set's format if it is wider than `demoWidth`.
    func settings<Settings: GeneratorSettings>(over base: Settings, isDemoSize: Bool) -> Settings {
        var settings = base
        if let format, !isDemoSize || format.width <= Self.demoWidth { settings.format = format }
        settings.apply(prescribed)
        settings.apply(options)
        // The fit says how an input image is brought to the video's shape. Unless the user has chosen one, the standard fit
        // applies, which crops for videos that are not square. The authors' code offers no such choice.
        guard options[ImageFit.option] == nil, !runsAuthorsCode,
            let fitting = settings as? any FittingSettings
        else { return settings }
        return fitting.withStandardFit as? Settings ?? settings
    }
}

/// Size of a model with synthetic weights.
public enum GeneratorSize: String, Sendable, Codable, CaseIterable {
    case full
    case demo
}
