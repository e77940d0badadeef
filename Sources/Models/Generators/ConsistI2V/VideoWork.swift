import Media
import Networks
import Tensor

/// The state of a batch of videos while ConsistI2V generates them.
///
/// A long video is generated in *chunks*, each of which starts from the last latent frame of the one before. The caller begins
/// with `encode` or `resume`, and then calls `denoise` and `decode` for each chunk.
struct VideoWork {
    private struct Video {
        var random: TorchNormalSource
        /// What the next chunk starts from.
        var start: ConsistI2VSampler.Start
        /// Of the latest chunk, `[1, F, h, w, C]`.
        var latents: Tensor?
    }

    private let generator: ConsistI2VGenerator
    private var videos: [Video] = []
    private var clock = StageClock()

    init(_ generator: ConsistI2VGenerator) { self.generator = generator }

    private var settings: ConsistI2VSettings { generator.settings }
    private var model: ConsistI2VModel { generator.model }

    /// Wall seconds by stage (`encode`, `text`, `load`, `denoise`, `decode`).
    var seconds: [String: Double] { clock.seconds }

    /// Encodes the first frames (or layout videos) and the prompts of new requests.
    mutating func encode(_ requests: [GenerationRequest]) throws {
        _ = try model.autoencoder()
        clock.finish("load")
        let sharing = generator.forwardSharing(videos: requests.count)
        let encoded = try Parallel.map(requests.count, lanes: sharing.lanes) { [self] index in
            var random = TorchNormalSource(seed: requests[index].seed)
            let latents = try firstLatents(requests[index].firstFrame, random: &random)
            return (random: random, firstLatent: latents.first, layout: latents.layout)
        }
        clock.finish("encode")
        videos = zip(encoded, try embed(requests)).map { video, text in
            Video(
                random: video.random,
                start: .init(
                    firstLatent: video.firstLatent, layout: video.layout, prompt: text.prompt,
                    negativePrompt: text.negative)
            )
        }
        clock.finish("text")
    }

    /// Continues a request whose first chunks exist already. Their random numbers are drawn again and discarded, so that the
    /// remaining chunks are the same as in an uninterrupted run.
    /// - Parameter latent: the last latent frame of those chunks.
    mutating func resume(_ request: GenerationRequest, after chunks: Int, latent: Tensor) throws {
        var random = TorchNormalSource(seed: request.seed)
        _ = try random.imageNormals(Array(latent.shape[1...]))
        let sampler = ConsistI2VSampler(settings, schedule: model.schedule)
        for _ in 0..<chunks {
            try sampler.skip(latentShape: [1, settings.frames] + latent.shape[2...], random: &random)
        }
        clock.finish("encode")
        let text = try embed([request])[0]
        let start = ConsistI2VSampler.Start(
            firstLatent: latent, prompt: text.prompt, negativePrompt: text.negative)
        videos = [Video(random: random, start: start)]
        clock.finish("text")
    }

    mutating func denoise(_ index: Int, progress: (Int, Int) throws -> Void) throws {
        let unet = try model.unet()
        clock.finish("load")
        let sampler = ConsistI2VSampler(
            settings, schedule: model.schedule, forwards: generator.forwardSharing(videos: videos.count))
        if index > 0 {
            for video in videos.indices { videos[video].start.hasFrameInit = settings.continuesWithFrameInit }
        }
        var sources = videos.map(\.random)
        let latents = try sampler(videos.map(\.start), predictor: unet, random: &sources, progress: progress)
        for video in videos.indices {
            (videos[video].random, videos[video].latents) = (sources[video], latents[video])
            // Only the first chunk uses the layout video. The next starts from where this one ends.
            videos[video].start.firstLatent = lastLatent(video)
            videos[video].start.layout = nil
        }
        clock.finish("denoise")
    }

    /// The frames that chunk `index` adds to each video. Its first frame is the last one of the chunk before.
    mutating func decode(_ index: Int) throws -> [[RGBImage]] {
        let autoencoder = try model.autoencoder()
        let new = (index == 0 ? 0 : 1)..<settings.frames
        let latents = videos.compactMap { $0.latents.map { $0.frames(new) } }
        let sharing = generator.forwardSharing(videos: videos.count)
        let frames = try Parallel.map(latents.count, lanes: sharing.lanes) {
            try autoencoder.frames(of: latents[$0])
        }
        clock.finish("decode")
        return frames
    }

    /// The last latent frame of a video's latest chunk, `[1, 1, h, w, C]`.
    func lastLatent(_ video: Int) -> Tensor {
        guard let latents = videos[video].latents else { return videos[video].start.firstLatent }
        return latents.frames(settings.frames - 1..<settings.frames).copy()
    }

    /// Embeddings of each request's prompt and of what it should stay away from (the prompt again without guidance).
    private func embed(_ requests: [GenerationRequest]) throws -> [(prompt: Tensor, negative: Tensor)] {
        guard settings.guidance.mode != .none else {
            return try model.embed(requests.map(\.prompt)).map { ($0, $0) }
        }
        let embeddings = try model.embed(requests.map(\.prompt) + requests.map(\.negativePrompt))
        return requests.indices.map { (embeddings[$0], embeddings[requests.count + $0]) }
    }

    /// Latents of the first frame and, where there is one, of the layout. Random numbers are drawn for the first frame,
    /// unless the layout replaces it, and then for the layout.
    private func firstLatents(_ image: RGBImage, random: inout TorchNormalSource) throws
        -> (first: Tensor, layout: Tensor?)
    {
        var first: Tensor?
        if !settings.layout.replacesFirstFrame {
            first = try model.latents(of: settings.firstFrame(image), random: &random)
        }
        guard let frames = settings.layout.frames(for: image, format: settings.format) else {
            guard let first else { preconditionFailure("a still layout has a first frame of its own") }
            return (first, nil)
        }
        let layout = try model.latents(of: frames, random: &random)
        return (first ?? layout.frames(0..<1), layout)
    }
}
