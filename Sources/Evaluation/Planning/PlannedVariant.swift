import Analysis
import Benchmarks
import Foundation
import Generators
import Hashing
import Media
import Metrics
import Tensor
import Workers

/// A variant of a plan, with what makes its videos.
package struct PlannedVariant: Sendable {
    package enum Producer: Sendable {
        /// Loads a generator. Called once, and only if videos are missing.
        case generator(@Sendable () throws -> any VideoGenerator)
        /// Finished videos, matched to the samples.
        case files(VariantVideos)
        /// The test set's own real clips, in frames.
        case reference(@Sendable (Sample) throws -> [RGBImage]?)
    }

    package var variant: Variant
    package var producer: Producer
    package var negativePrompt = ""
    package var cost: GenerationCost?
    /// Equal for the variants of one generator, which share their loaded networks; nil for a variant that shares none.
    package var model: Int?
    /// The custom model that generates its videos, or nil.
    package private(set) var custom: ExternalGenerator?
    /// The abilities of its generator, or nil if its videos are not generated.
    package private(set) var abilities: GeneratorAbilities?
    /// The frame rate of real clips that are cut for a model; nil for the test set's.
    package var realClipRate: Double?
    private var format: VideoFormat?
    private var firstFrameCheck: FirstFrameCheck?
    /// Its finished videos that do not start from their input images.
    var wrongStarts: WrongStarts?

    /// The videos that a deleted checkpoint lacks.
    var omittedVideos: [(sample: String, seed: Int)] = [] {
        didSet { variant.isIncomplete = omittedVideos.isEmpty ? nil : true }
    }

    package var isFullSize: Bool { abilities?.isFullSize == true }

    package init(_ variant: Variant, _ producer: Producer, cost: GenerationCost? = nil) {
        self.variant = variant
        self.producer = producer
        self.cost = cost
    }

    init(_ generator: any VideoGenerator) {
        let abilities = generator.abilities
        self.init(
            Variant(
                id: abilities.title ?? generator.identity.id, generator: generator.identity,
                toggles: abilities.components.includesPaperComponents ? generator.currentAblation : nil),
            .generator { generator }, cost: abilities.cost)
        format = abilities.format
        firstFrameCheck = generator.firstFrameCheck
        if abilities.isSmallModel { variant.isSmallModel = true }
        self.abilities = abilities
        custom = generator as? ExternalGenerator
    }

    /// - Parameter isPlain: whether its samples tell its videos apart, so that the variant need not.
    init(_ found: ImportedModel, isPlain: Bool = false, label: VariantLabel? = nil) {
        self.init(
            isPlain ? .imported(found.name) : .imported(found),
            .files(VariantVideos(found.name, found.videos))
        )
        variant.model = label?.model
        variant.settings = label?.settings.isEmpty == false ? label?.settings : nil
    }

    /// Whether networks in this process generate its videos. A control has none.
    package var isBundledModel: Bool {
        guard case .generator = producer else { return false }
        return custom == nil && variant.isControl != true
    }

    /// Frames, width and height of its videos, where they are known before they are made.
    package var size: (frames: Int, width: Int, height: Int)? {
        cost.map { ($0.frames, $0.width, $0.height) } ?? format.map { ($0.frames, $0.width, $0.height) }
    }

    /// The frame rate of its videos, where it is known before they are made.
    var framesPerSecond: Double? { format?.framesPerSecond }

    /// The format of its videos, for a control to imitate. Bundled generators state their rate only as a setting.
    var videoFormat: VideoFormat? {
        let setting = variant.settings?.first { $0.name == "fps" }.flatMap { Double($0.value) }
        guard let size, let rate = framesPerSecond ?? setting else { return nil }
        return VideoFormat(frames: size.frames, width: size.width, height: size.height, framesPerSecond: rate)
    }

    /// Size, length and frame rate of its videos, where they are known before they are made.
    var videoForm: TestSetProtocol? {
        guard let size, let framesPerSecond else { return nil }
        return TestSetProtocol(
            frames: size.frames, width: size.width, height: size.height, framesPerSecond: framesPerSecond)
    }

    /// Throws if the generator cannot use an input image of this size.
    func check(_ input: InputImage, of sample: Sample) throws {
        guard let firstFrameCheck, let pixels = input.pixels else { return }
        do {
            try firstFrameCheck(pixels.width, pixels.height)
        } catch {
            throw RunnerError.firstFrame(sample: sample.id, reason: error.readableDescription)
        }
    }

    /// Returns the variant with a negative prompt. The prompt becomes part of its identity, because it changes the pixels.
    func avoiding(_ negativePrompt: String) -> Self {
        guard !negativePrompt.isEmpty else { return self }
        var planned = self
        planned.negativePrompt = negativePrompt
        planned.variant.generator?.settings[GeneratorIdentity.negativePromptKey] = negativePrompt
        return planned
    }
}

/// Finished videos of one variant, by sample and number.
package struct VariantVideos: Sendable {
    private let name: String
    private let videos: [String: [ImportedModel.Video]]

    package init(_ name: String, _ videos: [ImportedModel.Video]) {
        self.name = name
        self.videos = Dictionary(grouping: videos, by: \.sample)
    }

    package func readable(of samples: [String]) -> [ImportedModel.Video] {
        samples.flatMap { videos[$0] ?? [] }.filter { !$0.sha256.isEmpty }
    }

    func video(of sample: String, number: Int) -> ImportedModel.Video? {
        videos[sample]?.first { $0.index == number }
    }

    /// Throws: `Reason.noVideo` where the variant has no such video.
    package func path(sample: String, number: Int) throws -> String {
        guard let video = video(of: sample, number: number) else {
            throw Reason.noVideo(variantID: name, number: number)
        }
        return video.file
    }
}

extension Variant {
    /// The key in an imported model's settings for the protocol that its videos were converted to.
    static let protocolSetting = "protocol"
    static let nameSetting = "system"

    /// Returns the protocols under which its videos may be compared. Generated videos meet a protocol if they have its format.
    package func comparisonProtocols(_ form: TestSetProtocol?) -> [String]? {
        switch kind {
        case .reference: return nil
        case .imported:
            let named = generator?.settings[Self.protocolSetting] ?? Self.nativeProtocol
            return named == Self.nativeProtocol ? nil : [named]
        case .generated:
            guard let form else { return nil }
            let met = ComparisonProtocol.all.filter { rule in
                (rule.width, rule.height, rule.frames) == (form.width, form.height, form.frames)
                    && rule.framesPerSecond == form.framesPerSecond
            }.map(\.id)
            return met.isEmpty ? nil : [Self.nativeProtocol] + met
        }
    }

    static func imported(_ importedModel: ImportedModel) -> Variant {
        .imported(
            importedModel.name,
            settings: [
                nameSetting: importedModel.name, "videos": importedModel.contentHash,
                protocolSetting: importedModel.comparison ?? nativeProtocol,
            ], seeds: importedModel.indices == [0] ? [] : importedModel.indices.map(UInt64.init))
    }
}
