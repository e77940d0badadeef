import Networks

extension ConsistI2VSettings {
    package static var options: [SettingOption<Self>] {
        let groups: [[SettingOption<Self>]] = [
            [presetOption], samplerOptions, ConsistI2VComponent.all.map(\.option), layoutOptions,
            frameInitOptions,
            formatOptions, [imageFitOption], chunkOptions,
        ]
        return Array(groups.joined())
    }

    package static func validate(_ values: GeneratorOptionValues) throws {
        try validateLayout(values)
        guard values["no-frameinit"] != nil else { return }
        for option in layoutOptions + frameInitOptions {
            if let value = values[option.declaration.name] {
                let text = value == .flag(true) ? "" : " \(value.text)"
                throw GeneratorError.contradiction("--\(option.declaration.name)\(text)", "--no-frameinit")
            }
        }
    }

    private static let presetOption = SettingOption<Self>(
        "preset", .choice(Preset.allCases.map(\.rawValue)),
        "Sampler settings: released (the authors' code), paper (the paper's text) or demo (default: "
            + "matches the model)."
    ) { settings, value in
        guard let preset = Preset(rawValue: value.text) else { return }
        let named = ConsistI2VSettings(preset: preset)
        settings.noiseAlpha = named.noiseAlpha
        // The size of the video belongs to the model, not to the protocol that a preset names.
        guard preset == .demo else { return }
        (settings.width, settings.height, settings.steps) = (named.width, named.height, named.steps)
    }

    private static let samplerOptions: [SettingOption<Self>] = [
        // It brings its own number of steps, so it stands before that option.
        SettingOption(
            "sampler", .choice(SamplingMethod.allCases.map(\.rawValue)),
            "ddim (the paper's) or dpm++2m, which needs fewer steps (default --steps \(DPMSolver.defaultSteps)).",
            default: SamplingMethod.ddim.rawValue
        ) { settings, value in
            settings.sampler = SamplingMethod(rawValue: value.text) == .dpmSolver ? .dpmSolver : nil
            if settings.sampler != nil { settings.steps = DPMSolver.defaultSteps }
        },
        .integer("steps", \.steps, "Denoising steps."),
        .number("eta", \.eta, "DDIM noise: 0 (deterministic) to 1."),
        .number("text-guidance", \.textGuidance, "Text guidance scale; 1 disables it."),
        .number("image-guidance", \.imageGuidance, "Image guidance scale; 1 disables it."),
        .number("guidance-rescale", \.guidanceRescale, "Guidance rescale, 0 (off) to 1."),
        .integer("frame-stride", \.frameStride, "Amount of motion between frames, 1 (slow) to 5 (fast)."),
        .choice("noise", \.noise, "Correlation of noise between frames: mixed, progressive or vanilla."),
        .number(
            "alpha", \.noiseAlpha, "Strength of the noise that frames share, for mixed and progressive noise."
        ),
    ]

    private static let frameInitOptions: [SettingOption<Self>] = [
        frameInit(
            "frameinit-filter", .choice(FrequencyFilter.Kind.allCases.map(\.rawValue)),
            "FrameInit: low-pass filter, one of gaussian, butterworth, ideal or box.",
            default: FrameInit().filter.kind.rawValue
        ) { frameInit, value in
            frameInit.filter.kind = .init(rawValue: value.text) ?? frameInit.filter.kind
        },
        frameInit(
            "tau", .integer, "FrameInit: noise step τ of the layout, 0 to 1000.",
            default: "\(FrameInit().timestep)"
        ) { frameInit, value in
            guard let steps = value.integer else { return }
            // The paper's τ = 1000 is the last timestep, 999, since timesteps count from 0.
            frameInit.timestep = steps == 1000 ? 999 : steps
        },
        frameInit(
            "ds", .number, "FrameInit: spatial stop frequency, 0 to 1.",
            default: "\(FrameInit().filter.spatialStop)"
        ) { $0.filter.spatialStop = $1.number ?? $0.filter.spatialStop },
        frameInit(
            "dt", .number, "FrameInit: temporal stop frequency, 0 to 1.",
            default: "\(FrameInit().filter.temporalStop)"
        ) { $0.filter.temporalStop = $1.number ?? $0.filter.temporalStop },
        frameInit(
            "filter-order", .integer, "FrameInit: order of the Butterworth filter.",
            default: "\(FrameInit().filter.order)"
        ) { $0.filter.order = $1.integer ?? $0.filter.order },
    ]

    /// An option of FrameInit, which it switches on.
    private static func frameInit(
        _ name: String, _ kind: GeneratorOption.Kind, _ help: String, default value: String,
        apply: @escaping @Sendable (inout FrameInit, OptionValue) -> Void
    ) -> SettingOption<Self> {
        SettingOption(name, kind, help, default: value) { settings, value in
            var frameInit = settings.frameInit ?? FrameInit()
            apply(&frameInit, value)
            settings.frameInit = frameInit
        }
    }

    // Options that move the camera or lengthen the video.

    /// They bring FrameInit settings of their own, so they stand before FrameInit's options.
    static let layoutOptions: [SettingOption<Self>] = [
        SettingOption(
            "camera", .choice(CameraMotion.Name.allCases.map(\.rawValue)),
            "Camera motion: pan_left, pan_right, zoom_in, zoom_out or perspective. Default --tau 750 "
                + "(perspective: 700), --ds and --dt 0.5."
        ) { settings, value in
            // Perspective comes with its points.
            guard let name = CameraMotion.Name(rawValue: value.text),
                let motion = try? CameraMotion(name, move: nil)
            else { return }
            settings.follow(motion)
        },
        SettingOption(
            "points", .text,
            "For --camera perspective: four points of the first frame, in pixels, and where they move: "
                + "\"x,y>x,y x,y>x,y …\"."
        ) { settings, value in
            if let move = try? PerspectiveMove(value.text) { settings.follow(.perspective(move)) }
        },
        SettingOption(
            "layout-video", .path,
            "Video that guides the layout through FrameInit; it needs as many frames as the output. "
                + "Default --tau 750, --ds and --dt 0.5."
        ) { settings, value in
            settings.layout = .video(LayoutVideo(path: value.text))
            settings.frameInit = LayoutVideo.frameInit
        },
        .flag("layout-first-frame", "Use the first frame of --layout-video instead of the input image.") {
            guard case .video(var video) = $0.layout else { return }
            video.replacesFirstFrame = true
            $0.layout = .video(video)
        },
    ]

    static let chunkOptions: [SettingOption<Self>] = [
        .integer(
            "chunks", \.chunks,
            "Number of chunks for long videos. K chunks of F frames give K·F - K + 1 frames."),
        .flag("no-chunk-frameinit", "Use FrameInit only for the first chunk.") {
            $0.continuesWithFrameInit = false
        },
    ]

    private mutating func follow(_ motion: CameraMotion) {
        layout = .camera(motion)
        frameInit = motion.frameInit
    }

    /// Refuses layouts that are incomplete, contradict each other or would do nothing.
    static func validateLayout(_ values: GeneratorOptionValues) throws {
        if let camera = values["camera"].flatMap({ CameraMotion.Name(rawValue: $0.text) }) {
            _ = try CameraMotion(camera, move: values["points"].map { try PerspectiveMove($0.text) })
            if values["layout-video"] != nil {
                throw GeneratorError.contradiction("--layout-video", "--camera \(camera.rawValue)")
            }
        } else if values["points"] != nil {
            throw GeneratorError.setting(
                "--points", expected: "--camera perspective as well", found: "no camera",
                advice: "Only this camera motion uses key points.")
        }
        try require(
            values["layout-first-frame"] == nil || values["layout-video"] != nil, "--layout-first-frame",
            "--layout-video as well", "none", "The first frame is taken from the layout video.")
        try require(
            values["no-chunk-frameinit"] == nil || values["chunks"]?.integer ?? 1 != 1,
            "--no-chunk-frameinit",
            "--chunks 2 or more as well", "a single chunk", "Use --no-frameinit for a video of one chunk.")
    }
}
