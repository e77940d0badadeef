import Networks
import Records

/// All settings that decide a ConsistI2V video, apart from weights and request. Defaults are those of the released
/// inference configuration.
package struct ConsistI2VSettings: GeneratorSettings, FittingSettings, ConfigPart {
    @ConfigKey("width") package var width = 256
    @ConfigKey("height") package var height = 256
    /// Number of frames. The first is the input image, encoded and decoded by the VAE.
    @ConfigKey("frames") package var frames = 16
    @ConfigKey("steps") package var steps = 50
    /// nil for DDIM, so that its videos keep their identity.
    @ConfigKey("sampler") package var sampler: SamplingMethod? = nil
    /// Amount of DDIM noise, from 0 (deterministic) to 1 (as in ancestral sampling).
    @ConfigKey("eta") package var eta = 0.0
    /// Text guidance scale; 1 disables it.
    @ConfigKey("text_guidance") package var textGuidance = 7.5
    /// Image guidance scale; 1 disables it. Above 1, a third copy sees noise instead of the first frame.
    @ConfigKey("image_guidance") package var imageGuidance = 1.0
    /// Guidance rescale φ, from 0 (off) to 1.
    @ConfigKey("guidance_rescale") package var guidanceRescale = 0.0
    /// Amount of motion between frames, as the frame stride of training clips: 1 (slow) to 5 (fast).
    @ConfigKey("frame_stride") package var frameStride = 3
    /// Correlation of the initial noise between frames.
    @ConfigKey("noise") package var noise = InitialNoise.mixed
    /// α of mixed and progressive noise. At 0 frames have independent noise; large values give them common noise.
    @ConfigKey("noise_alpha") package var noiseAlpha = 1.0
    /// FrameInit settings; nil starts from plain noise.
    package var frameInit: FrameInit? = FrameInit()
    package var conditioning = FirstFrameConditioning()
    @ConfigKey("frames_per_second") package var framesPerSecond = 8.0
    @ConfigKey("image_fit") package var imageFit: ImageFit? = nil
    package var layout = LayoutSource.still
    /// Number of chunks. Above 1, the video is longer, and each chunk continues from the last latent of the one before.
    package var chunks = 1
    /// Whether FrameInit is also used for chunks after the first, each with its own first frame.
    package var continuesWithFrameInit = true

    package init() {}

    package enum Preset: String, Sendable, Codable, CaseIterable {
        /// The settings of the released scripts: α = 1.
        case released
        /// The settings of the paper: α = 1.5.
        case paper
        /// Small and fast, for the demo-size model: 64×64, few steps.
        case demo
    }

    package init(preset: Preset) {
        // Swift 6.2 crashes on assignments to wrapped properties after `self.init()`.
        var settings = ConsistI2VSettings()
        switch preset {
        case .released: break
        case .paper: settings.noiseAlpha = 1.5
        case .demo:
            // Its training clips are too short for larger strides, and guidance exaggerates its blur.
            settings.width = 64
            settings.height = 64
            settings.steps = 10
            settings.frameStride = 1
            settings.textGuidance = 2
        }
        self = settings
    }

    var canCrop: Bool { layout == .still }

    package var guidance: Guidance {
        Guidance(text: textGuidance, image: imageGuidance, rescale: guidanceRescale)
    }

    /// A new solver for one video; nil for DDIM, which has no state.
    func solver(for schedule: DDIMSchedule) throws -> DPMSolver? {
        sampler == .dpmSolver ? try DPMSolver(schedule, steps: steps) : nil
    }

    /// Number of frames of the whole video, `K·F - K + 1` for K chunks. Neighbouring chunks share one frame.
    package var totalFrames: Int { chunks * (frames - 1) + 1 }

    /// FrameInit that is off is `null`; what differs from a single chunk with a still layout is there only if it does.
    package func encode(to encoder: any Encoder) throws {
        var values = encoder.container(keyedBy: ConfigName.self)
        try write(to: &values)
        try values.encode(frameInit, forKey: "frameinit")
        try values.encode(conditioning, forKey: "conditioning")
        for component in furtherRemovals {
            try values.encode(true, forKey: ConfigName(stringValue: component.option))
        }
        if layout != .still { try values.encode(layout, forKey: "layout") }
        guard chunks > 1 else { return }
        try values.encode(chunks, forKey: "chunks")
        try values.encode(continuesWithFrameInit, forKey: "frameinit_in_later_chunks")
    }

    /// Checks every setting.
    /// - Parameter reduction: pixels per latent cell along each side (8 for Stable Diffusion's VAE).
    /// - Throws: `GeneratorError.setting` naming the first setting that is out of range.
    package func validate(reduction: Int = 8, schedule: DDIMSchedule) throws {
        try format.validate(
            reduction: reduction,
            advice: ("The model was trained on 16 frames.", "The released scripts write 8."))
        _ = try solver(for: schedule)?.timesteps ?? schedule.timesteps(steps)
        try require(
            eta == 0 || sampler != .dpmSolver, "eta", "0 with --sampler \(SamplingMethod.dpmSolver.rawValue)",
            eta,
            "This sampler adds no noise. Remove --eta, or use DDIM.")
        try require(eta, in: 0...1, "eta", "0 is deterministic DDIM.")
        try require(textGuidance, in: 0...100, "text guidance", "The released model uses 7.5; 1 disables it.")
        try require(imageGuidance, in: 0...100, "image guidance", "1 disables it.")
        try require(guidanceRescale, in: 0...1, "guidance rescale", "0 disables it.")
        try require(
            guidanceRescale == 0 || guidance.mode != .both, "guidance rescale",
            "0 together with image guidance", guidanceRescale,
            "Rescaling is defined for text guidance alone.")
        try require(frameStride, in: 1...1000, "frame stride", "The model was trained with 1 to 5.")
        try require(noiseAlpha, in: 0...1000, "noise alpha", "The released model uses 1, the paper 1.5.")
        try require(
            imageFit == nil || layout == .still, "--\(ImageFit.option)",
            "\(ImageFit.shortSide.rawValue) together with a camera motion or a layout video", "crop",
            "Crop the image to the video's shape first.")
        try frameInit.map { try validate($0, schedule: schedule) }
        try require(
            chunks, in: 1...1000, "chunks",
            "One chunk has \(frames) frames, and each further chunk adds \(frames - 1).")
        try require(
            chunks == 1 || layout == .still, "chunks", "1 together with a camera motion or a layout video",
            chunks, "A layout can guide only one chunk. Remove it, or set --chunks 1.")
    }

    /// Checks that a camera pan has room in the first frame; nil if every image is accepted.
    package var firstFrameCheck: FirstFrameCheck? {
        guard case .camera(let motion) = layout, motion == .panLeft || motion == .panRight else { return nil }
        return { [width, height] in
            try motion.validate(image: ($0, $1), width: width, height: height)
        }
    }

    package var warnings: [String] {
        (frameStride > 5 ? ["frame stride \(frameStride): the model was trained with 1 to 5."] : [])
            + (frames != 16 ? ["frames \(frames): the model was trained on 16 frames."] : [])
    }

    private func validate(_ frameInit: FrameInit, schedule: DDIMSchedule) throws {
        let (steps, filter) = (schedule.trainingSteps, frameInit.filter)
        try require(frameInit.timestep, in: 0...steps - 1, "FrameInit tau", "The released model uses 850.")
        try require(filter.spatialStop, in: 0...1, "FrameInit d_s", "The released model uses 0.25.")
        try require(filter.temporalStop, in: 0...1, "FrameInit d_t", "The released model uses 0.25.")
        try require(filter.order, in: 1...64, "FrameInit filter order", "The released model uses 4.")
    }

    /// All settings as text, for the identity of the generator.
    package var summary: [String: String] {
        var summary = texts
        summary["frameinit"] = frameInit == nil ? "off" : "on"
        summary["temporal_conditioning"] = conditioning.temporal ? "on" : "off"
        summary["spatial_conditioning"] = conditioning.spatial ? "on" : "off"
        for component in furtherRemovals { summary[component.option] = "true" }
        if noise == .vanilla { summary["noise_alpha"] = nil }
        if let frameInit {
            summary["frameinit_tau"] = "\(frameInit.timestep)"
            summary["frameinit_filter"] = frameInit.filter.kind.rawValue
            summary["frameinit_d_s"] = "\(frameInit.filter.spatialStop)"
            summary["frameinit_d_t"] = "\(frameInit.filter.temporalStop)"
            if frameInit.filter.kind == .butterworth {
                summary["frameinit_n"] = "\(frameInit.filter.order)"
            }
        }
        // Only what differs from a single chunk with a still layout, so that such videos keep their identity.
        switch layout {
        case .still: break
        case .camera(let motion):
            summary["camera"] = motion.name.rawValue
            if case .perspective(let move) = motion { summary["camera_points"] = move.text }
        case .video(let video):
            summary["layout_video"] = video.content.map { "sha256:\($0.sha256)" } ?? video.path
            summary["layout_first_frame"] = video.replacesFirstFrame ? "layout" : "image"
        }
        if chunks > 1 {
            summary["chunks"] = "\(chunks)"
            if frameInit != nil {
                summary["frameinit_in_later_chunks"] = continuesWithFrameInit ? "on" : "off"
            }
        }
        return summary
    }
}
