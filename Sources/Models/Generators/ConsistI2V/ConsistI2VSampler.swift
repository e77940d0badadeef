import Networks
import Tensor

/// The denoiser as the sampler uses it.
package protocol NoisePredictor: Sendable {
    /// Prompts in the form in which the denoiser keeps them through a run.
    associatedtype Text: Sendable

    /// Projects prompts `[P, T, D]` once for all steps.
    func prepare(text: Tensor) -> Text

    /// Predicts the noise of frames 2…F.
    ///
    /// Shapes: sample `[B, F-1, h, w, C]`, first frame `[B, 1, h, w, C]`, result `[P, F-1, h, w, C]` for P
    /// prompts; video b is predicted with prompts b, b + B, b + 2B, …
    func predictNoise(
        sample: Tensor, firstFrame: Tensor, text: Text, timestep: Int, frameStride: Int,
        conditioning: FirstFrameConditioning
    ) throws -> Tensor
}

extension ConsistI2VUNet: NoisePredictor {
    /// Conditioning that the model's configuration switches off stays off.
    package func predictNoise(
        sample: Tensor, firstFrame: Tensor, text: TextContext, timestep: Int, frameStride: Int,
        conditioning: FirstFrameConditioning
    ) throws -> Tensor {
        let configured = configuredConditioning
        return try self(
            sample: sample, firstFrame: firstFrame, text: text, timestep: timestep,
            frameStride: frameStride,
            conditioning: FirstFrameConditioning(
                spatial: conditioning.spatial && configured.spatial,
                temporal: conditioning.temporal && configured.temporal))
    }
}

/// The sampling loop of ConsistI2V: from first latent frames and prompts to the latents of videos.
///
/// Random numbers are drawn in this order for each video: the initial noise (see `InitialNoise`), then one
/// `[1, C, F-1, h, w]` per step if eta is above 0. The VAE's posterior noise is drawn before, by the caller.
/// Videos have the same latents whether they are sampled together or one by one.
/// Source: arXiv 2402.04324 section 4; released pipeline.
package struct ConsistI2VSampler: Sendable {
    /// The inputs for sampling one video.
    package struct Start: Sendable {
        /// Scaled latent of the first frame, `[1, 1, h, w, C]`.
        package var firstLatent: Tensor
        /// Latents of the layout video for FrameInit, `[1, F, h, w, C]`; nil repeats the first latent.
        package var layout: Tensor?
        package var prompt: Tensor
        /// Embedding of the negative prompt, `[1, T, D]`. Only used with guidance.
        package var negativePrompt: Tensor
        /// Whether to use FrameInit if the settings have it.
        package var hasFrameInit: Bool

        package init(
            firstLatent: Tensor, layout: Tensor? = nil, prompt: Tensor, negativePrompt: Tensor,
            hasFrameInit: Bool = true
        ) {
            (self.firstLatent, self.layout, self.hasFrameInit) = (firstLatent, layout, hasFrameInit)
            (self.prompt, self.negativePrompt) = (prompt, negativePrompt)
        }
    }

    package let settings: ConsistI2VSettings
    package let schedule: DDIMSchedule
    /// How guidance copies share forward passes.
    package let forwards: ForwardSharing

    package init(
        _ settings: ConsistI2VSettings, schedule: DDIMSchedule, forwards: ForwardSharing = ForwardSharing()
    ) {
        (self.settings, self.schedule, self.forwards) = (settings, schedule, forwards)
    }

    /// Samples one video. The result holds the latents of all frames, `[1, F, h, w, C]`, beginning with `firstLatent`.
    ///
    /// To continue a video, pass its last latent as `firstLatent` of the next call.
    /// - Parameter progress: called after every step with the number of finished steps and their total. It may throw to
    ///   stop.
    package func callAsFunction<Predictor: NoisePredictor, Source: NormalSource & Sendable>(
        _ start: Start, predictor: Predictor, random: inout Source,
        progress: (Int, Int) throws -> Void = { _, _ in }
    ) throws -> Tensor {
        var sources = [random]
        defer { random = sources[0] }
        return try self([start], predictor: predictor, random: &sources, progress: progress)[0]
    }

    /// Samples several videos, each with its own random source.
    package func callAsFunction<Predictor: NoisePredictor, Source: NormalSource & Sendable>(
        _ starts: [Start], predictor: Predictor, random: inout [Source],
        progress: (Int, Int) throws -> Void = { _, _ in }
    ) throws -> [Tensor] {
        // A GPU is idle between forwards, so the videos take their steps in parallel.
        var videos = try Parallel.map(starts.count) { [random] index in
            try firstState(of: starts[index], random: random[index])
        }
        defer { random = videos.map(\.random) }
        let copies = GuidanceCopies(
            settings, predictor: predictor, starts: starts, firstNoise: videos.map(\.firstNoise),
            forwards: forwards)
        let timesteps = try settings.solver(for: schedule)?.timesteps ?? schedule.timesteps(settings.steps)
        for (index, timestep) in timesteps.enumerated() {
            let predictions = try copies.predict(videos.map(\.sample), timestep: timestep)
            videos = try Parallel.map(videos.count) { [videos] video in
                try state(after: videos[video], predictions: predictions[video], step: index, of: timesteps)
            }
            try progress(index + 1, timesteps.count)
        }
        return zip(starts, videos).map { Self.joinFrames($0.firstLatent, $1.sample) }
    }

    /// One video between two denoising steps.
    private struct State<Source: NormalSource & Sendable>: Sendable {
        /// The initial noise of the first frame, `[1, 1, h, w, C]`.
        let firstNoise: Tensor
        /// The latents of the other frames, `[1, F-1, h, w, C]`.
        var sample: Tensor
        /// It is nil for DDIM.
        var solver: DPMSolver?
        var random: Source
    }

    private func firstState<Source: NormalSource & Sendable>(of start: Start, random: Source) throws -> State<
        Source
    > {
        var random = random
        let latents = try initialLatents(start, random: &random)
        return State(
            firstNoise: latents.frames(0..<1), sample: latents.frames(1..<settings.frames),
            solver: try settings.solver(for: schedule), random: random)
    }

    /// - Parameter predictions: those of the video's guidance copies.
    private func state<Source>(
        after previous: State<Source>, predictions: Tensor, step: Int, of timesteps: [Int]
    )
        throws -> State<Source>
    {
        var state = previous
        let noise = settings.eta > 0 ? try state.random.videoNormals(previous.sample.shape) : nil
        let prediction = settings.guidance.combine(predictions)
        let next =
            state.solver?.step(previous.sample, prediction: prediction, index: step)
            ?? schedule.step(
                previous.sample, prediction: prediction, timestep: timesteps[step], steps: settings.steps,
                eta: settings.eta, noise: noise)
        state.sample = try next.checked(after: "denoising step \(step + 1) of \(timesteps.count)")
        return state
    }

    /// Draws and discards the random numbers of one video that already exists, so that the following videos get their usual ones.
    func skip(latentShape shape: [Int], random: inout some NormalSource) throws {
        _ = try settings.noise.draw(shape: shape, alpha: settings.noiseAlpha, from: &random)
        guard settings.eta > 0 else { return }
        for _ in 0..<settings.steps {
            _ = try random.videoNormals([1, shape[1] - 1] + shape[2...])
        }
    }

    /// Where sampling starts, for all frames: `[1, F, h, w, C]`.
    package func initialLatents(_ start: Start, random: inout some NormalSource) throws -> Tensor {
        let shape = [1, settings.frames] + start.firstLatent.shape[2...]
        let noise = try settings.noise.draw(shape: shape, alpha: settings.noiseAlpha, from: &random)
        guard let frameInit = settings.frameInit, start.hasFrameInit else { return noise }
        return frameInit(layout: start.layout ?? start.firstLatent, noise: noise, schedule: schedule)
    }

    private static func joinFrames(_ first: Tensor, _ rest: Tensor) -> Tensor {
        let joined = Tensor.stacked([first, rest].map { $0.reshaped(Array($0.shape[1...])) })
        return joined.reshaped([1] + joined.shape)
    }
}

/// Runs the denoiser on the *copies* of each video that classifier-free guidance compares.
///
/// There are up to three: with the negative prompt and noise as the first frame (only for image guidance), with the negative
/// prompt, and with the real prompt. The copies are batched into *forwards*, single passes of the denoiser. Within a forward, the
/// first copies of all its videos come first, then the second ones.
struct GuidanceCopies<Predictor: NoisePredictor>: Sendable {
    private struct Forward: Sendable {
        var group: ForwardSharing.Group
        var text: Predictor.Text
        /// One entry for each video if all its copies see the same first frame; otherwise one for each copy.
        var firstFrames: Tensor
        /// Entries of `firstFrames` for each video.
        var entriesPerVideo: Int
    }

    private let predictor: Predictor
    private let settings: ConsistI2VSettings
    private let sharing: ForwardSharing
    private let forwards: [Forward]

    /// - Parameter firstNoise: initial noise of each video's first frame, `[1, 1, h, w, C]`.
    init(
        _ settings: ConsistI2VSettings, predictor: Predictor, starts: [ConsistI2VSampler.Start],
        firstNoise: [Tensor], forwards sharing: ForwardSharing
    ) {
        (self.predictor, self.settings, self.sharing) = (predictor, settings, sharing)
        let mode = settings.guidance.mode
        let groups = sharing.groups(videos: starts.count, copiesPerVideo: mode.copies)
        forwards = groups.map { group in
            let texts = group.copies.flatMap { copy in
                group.videos.map { video in
                    copy == mode.copies - 1 ? starts[video].prompt : starts[video].negativePrompt
                }
            }
            // Image guidance compares a copy that sees noise; every other one sees the first frame.
            let frames = (mode == .both ? group.copies : 0..<1).flatMap { copy in
                group.videos.map { video in
                    mode == .both && copy == 0 ? firstNoise[video] : starts[video].firstLatent
                }
            }
            return Forward(
                group: group, text: predictor.prepare(text: .stacked(texts)), firstFrames: .stacked(frames),
                entriesPerVideo: frames.count / group.videos.count)
        }
    }

    /// Predictions of all copies of every video, `[copies, F-1, h, w, C]` each.
    func predict(_ samples: [Tensor], timestep: Int) throws -> [Tensor] {
        let results = try Parallel.map(forwards.count, lanes: sharing.lanes) { index in
            let forward = forwards[index]
            let noisy = (0..<forward.entriesPerVideo).flatMap { _ in
                forward.group.videos.map { samples[$0] }
            }
            return try predictor.predictNoise(
                sample: .stacked(noisy), firstFrame: forward.firstFrames, text: forward.text,
                timestep: timestep, frameStride: settings.frameStride, conditioning: settings.conditioning)
        }
        var parts = [[Tensor]](repeating: [], count: samples.count)
        for (forward, result) in zip(forwards, results) {
            let videos = forward.group.videos.count
            for copy in 0..<forward.group.copies.count {
                for (position, video) in forward.group.videos.enumerated() {
                    let entry = copy * videos + position
                    parts[video].append(result[entry..<entry + 1])
                }
            }
        }
        return parts.map { $0.count == 1 ? $0[0] : .stacked($0) }
    }
}

extension Guidance.Mode {
    /// Forwards of the denoiser for one step of one video.
    var copies: Int {
        switch self {
        case .none: 1
        case .text: 2
        case .both: 3
        }
    }
}

/// How videos and guidance inputs are batched in forward passes of the denoiser. It never changes the result.
package struct ForwardSharing: Sendable, Hashable {
    /// Maximum number of copies per forward pass. If guidance needs more, the copies of a video run one after another.
    package var copies: Int
    /// Number of forward passes that run at the same time, each on its share of the threads.
    package var lanes: Int

    package init(copies: Int = 3, lanes: Int = 1) {
        precondition(copies > 0 && lanes > 0, "at least one copy and one lane")
        (self.copies, self.lanes) = (copies, lanes)
    }

    /// The copies of `videos` videos cut into forwards: whole videos together where they fit.
    package func groups(videos: Int, copiesPerVideo: Int) -> [Group] {
        guard copies >= copiesPerVideo else {
            return (0..<videos).flatMap { video in
                stride(from: 0, to: copiesPerVideo, by: copies).map {
                    Group(videos: video..<video + 1, copies: $0..<min($0 + copies, copiesPerVideo))
                }
            }
        }
        // A forward takes as many videos as fit, but no more than its lane's share, so that no lane stays idle.
        let fitting = min(copies / copiesPerVideo, max((videos + lanes - 1) / lanes, 1))
        return stride(from: 0, to: videos, by: fitting).map {
            Group(videos: $0..<min($0 + fitting, videos), copies: 0..<copiesPerVideo)
        }
    }

    /// The copies that one forward holds: all of `videos`, or some of a single one.
    package struct Group: Sendable, Hashable {
        package var videos: Range<Int>
        package var copies: Range<Int>
    }
}
