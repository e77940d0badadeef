import Media
import Networks
import Tensor

/// The size and length of a still video.
package struct StillSettings: GeneratorSettings, FittingSettings, ConfigPart {
    @ConfigKey("width") package var width = 256
    @ConfigKey("height") package var height = 256
    @ConfigKey("frames") package var frames = 16
    @ConfigKey("frames_per_second") package var framesPerSecond = 8.0
    @ConfigKey("image_fit") package var imageFit: ImageFit? = nil

    package init() {}

    package static var options: [SettingOption<Self>] { formatOptions + [imageFitOption] }
}

/// A control that repeats the input image. Most consistency metrics rate it best, which shows what their scores are worth.
///
/// The image is resized and cropped as the bundled models do it.
package struct StillGenerator: BundledGenerator {
    package static let descriptor = GeneratorDescriptor(
        id: "still", title: "still", summary: "a control that repeats the input image",
        source: "no model", networks: [], needsPrompt: false, isControl: true)
    /// Increased when outputs change.
    package static let version = 1

    package let settings: StillSettings

    package init(_ setup: GeneratorSetup) throws {
        settings = setup.settings(over: StillSettings(), isDemoSize: false)
        // H.264 needs even sides.
        try settings.format.validate(reduction: 2)
    }

    package var identity: GeneratorIdentity {
        GeneratorIdentity(id: Self.id, version: Self.version, settings: settings.texts, weights: [])
    }

    package var progressSteps: Int { 1 }

    package var cost: GenerationCost {
        GenerationCost(
            flopsPerForward: 0, necessaryFlopsPerForward: 0, forwards: 0, frames: settings.frames,
            width: settings.width, height: settings.height)
    }

    /// Without a cost, so that no time or memory is estimated for networks.
    package var abilities: GeneratorAbilities {
        var abilities = GeneratorAbilities()
        abilities.title = title
        abilities.format = settings.format
        abilities.firstFrame = settings.firstFrame
        return abilities
    }

    package func generate(_ request: GenerationRequest, progress: (Int, Int) throws -> Void) throws
        -> GeneratedVideo
    {
        let prepared = settings.firstFrame(request.firstFrame)
        let pixels = prepared.withElements { $0.map { UInt8(min(max(($0 + 1) * 127.5, 0), 255).rounded()) } }
        let frame = RGBImage(width: settings.width, height: settings.height, pixels: pixels)
        try progress(1, 1)
        return GeneratedVideo(
            frames: Array(repeating: frame, count: settings.frames), framesPerSecond: settings.framesPerSecond
        )
    }
}
