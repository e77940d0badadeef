import Benchmarks
import Foundation
import Hashing
import Media
import Metrics
import Planning
import Store
import StoredWork
import Tensor

/// Decodes a video once and computes the features of its frames that the database lacks.
///
/// A feature is what a network or a pixel measure computes from the frames, such as DINO vectors. One decoding of a video is
/// called a pass. It feeds all networks, notes properties such as bars (plain borders) and events, and keeps the few frames
/// that reports show.
package struct FeatureReader {
    let cache: FeatureCache
    let networks: FeatureExtractors
    package let decoder: GuardedDecoder
    /// The frame rate for videos that state none.
    let framesPerSecond: Double
    private let environment: RunEnvironment

    package init(
        _ cache: FeatureCache, _ networks: FeatureExtractors, _ environment: RunEnvironment,
        framesPerSecond: Double
    ) throws {
        self.cache = cache
        self.networks = networks
        self.environment = environment
        self.framesPerSecond = framesPerSecond
        decoder = try GuardedDecoder(cache.store, code: environment.codeVersion)
    }

    /// The results of one pass over a video.
    struct Pass {
        /// The cache key of the frames that metrics see, and that of these frames together with the reference clip.
        let content: String
        let pair: String?
        let view: FrameView
        /// The format of the whole file, with the true number of frames.
        var file: VideoMetadata
        /// The features that this pass has computed, and those that failed.
        fileprivate var made = VideoFeatureAccumulator.Result()
        /// The time of decoding, or nil if the database had all features.
        var decodeSeconds: Double?
        /// The properties of the file that affect scores without being visible.
        var traits: [FileTrait] = []
        /// The frames that a report would show, by their number.
        var shown: [Int: RGBImage] = [:]
        var findings = PictureFindings()
        /// The inspector that has seen the frames. It is nil if nothing was decoded, and for a set of images.
        var inspector: PictureInspector?

        /// The events of the video, found without comparing it with an input image.
        var timeline: VideoTimeline? { inspector?.timeline }

        /// The format of the frames that metrics see.
        var metadata: VideoMetadata { view.metadata(of: file) }
        var wasDecoded: Bool { decodeSeconds != nil }
        /// The features that were made, or failed.
        var keys: [FeatureKey] { Array(made.found.keys) }
        var subject: FeatureCache.Subject { .frames(content, metadata, pair: pair) }

        var timings: [Timing] {
            (decodeSeconds.map { [Timing(stage: "decode", seconds: $0)] } ?? [])
                + made.seconds.sorted { $0.key < $1.key }.map { Timing(stage: "extract.\($0)", seconds: $1) }
        }
    }

    /// The number of frames that go through the networks together, while the next batch is decoded.
    private static let batch = 16

    /// Computes the missing features of a video. It is not decoded if its format is known and no feature is missing.
    ///
    /// - Parameters:
    ///   - hash: SHA-256 of the file.
    ///   - clip: brings the video to this size, length and rate; nil leaves it as it is.
    ///   - view: the frames and the part of them that features are made of.
    ///   - known: what was found out about the file before; nil for nothing.
    ///   - keys: the features that are wanted.
    ///   - real: supplies the reference frames for the features of paired metrics.
    /// - Throws: `MediaError` when the video cannot be read, and what loading a network throws.
    func read(
        _ path: String, hash: String, under clip: ClipSpec? = nil, view: FrameView,
        known: VideoMetadata?,
        _ keys: [FeatureKey], beside real: FramePairer? = nil
    ) throws -> Pass {
        let content = view.content(Self.content(hash, under: clip))
        var view = try StoredFindings(store: cache.store).completed(view, sha256: hash)
        if let known {
            let withoutDecoding = Pass(content: content, pair: real?.pair, view: view, file: known)
            if try cache.missing(keys, of: [withoutDecoding.subject])[0].isEmpty { return withoutDecoding }
        }
        return try decoder.decode(path, content: hash, pair: real?.pair) {
            if view.removesBars, view.foundPicture == nil { view.foundPicture = try picture(of: path) }
            var result = try pass(
                over: path, content, clip, view, frames: known?.frames, keys, beside: real)
            let miscounted = result.made.failures.filter { $0.value is UnexpectedFrameCount }.map(\.key)
            guard !miscounted.isEmpty else { return result }
            // The container stated a wrong length, on which the choice of frames depends. The true length is known now.
            let again = try pass(
                over: path, content, clip, view, frames: result.file.frames, miscounted, beside: nil)
            result.made.found.merge(again.made.found) { $1 }
            result.made.seconds.merge(again.made.seconds, uniquingKeysWith: +)
            result.decodeSeconds? += again.decodeSeconds ?? 0
            return result
        }
    }

    /// The picture between the bars. Only the last frame settles it, so it takes a pass of its own before any network runs.
    private func picture(of path: String) throws -> FrameCrop.Window? {
        let source = try environment.decoder.video(at: path)
        guard !source.properties.traits.contains(.setOfImages) else { return nil }
        return try BarDetector.picture { try source.next() }
    }

    /// Decodes a video again to inspect only a part of its frames.
    func inspect(_ area: FrameCrop.Window, of path: String, hash: String, like pass: Pass) throws
        -> PictureInspector
    {
        try decoder.decode(path, content: hash) {
            let source = try environment.decoder.video(at: path)
            var inspector = PictureInspector(framesPerSecond: pass.metadata.framesPerSecond)
            while let frame = try source.next() {
                guard pass.view.takes(source.frameCount - 1) else { continue }
                inspector.add(try frame.cropped(to: .window(area), of: path))
            }
            return inspector
        }
    }

    /// Features of the video that was read: from the store, or else from the pass.
    func features(_ keys: [FeatureKey], of pass: Pass, at path: String) throws -> KnownFeatures {
        try cache.features(keys, of: pass.subject) { key in
            // Another process may have pruned it from the store meanwhile.
            try (pass.made.found[key] ?? .failure(MetricError.missingFeature(sample: path, key: key))).get()
        }
    }

    /// Identifies what is seen of a file: a clip is other content than the file.
    static func content(_ hash: String, under clip: ClipSpec?) -> String {
        clip.map { SHA256.hex(of: "\(hash) \($0.storedID)".utf8) } ?? hash
    }

    /// Returns the format of a video without reading its frames.
    ///
    /// - Throws: `MediaError`.
    func metadata(of path: String, hash: String, under clip: ClipSpec?) throws
        -> VideoMetadata
    {
        try metadata(under: clip) {
            try decoder.decode(path, content: hash) { try environment.decoder.head(of: path).properties }
        }
    }

    /// The format of the clip, else what the container says.
    private func metadata(under clip: ClipSpec?, container: () throws -> MediaProperties)
        rethrows -> VideoMetadata
    {
        if let format = clip?.format {
            return VideoMetadata(
                width: format.width, height: format.height, frames: format.frames,
                framesPerSecond: format.framesPerSecond)
        }
        let properties = try container()
        return VideoMetadata(
            width: properties.width, height: properties.height, frames: properties.declaredFrames,
            framesPerSecond: properties.frameRate?.value ?? framesPerSecond,
            areImages: properties.traits.contains(.setOfImages))
    }

    /// Decodes a video and computes those of the `wanted` features that the store lacks.
    ///
    /// `clip` and then `view` select the frames that the networks and the inspector get. `known` is the true number of frames,
    /// which replaces the one that the container states.
    private func pass(
        over path: String, _ content: String, _ clip: ClipSpec?, _ view: FrameView,
        frames known: Int?,
        _ wanted: [FeatureKey], beside real: FramePairer?
    ) throws -> Pass {
        let begin = environment.uptime()
        let source = try environment.decoder.video(at: path)
        var metadata = metadata(under: clip) { source.properties }
        if let known { metadata.frames = known }
        var result = Pass(content: content, pair: real?.pair, view: view, file: metadata)
        let keys = try cache.missing(wanted, of: [result.subject])[0]
        let reader = try clip.map { try ClipReader($0, in: source, decoder: environment.decoder) }
        let nextFrame = reader?.next ?? source.next
        // Only opening and decoding count as the time of decoding. The next batch is decoded on another thread.
        var seconds = environment.uptime() - begin
        let batches = FramesAhead { [environment] in
            let begin = environment.uptime()
            defer { seconds += environment.uptime() - begin }
            var images: [RGBImage] = []
            while images.count < Self.batch, let image = try nextFrame() { images.append(image) }
            return images
        }
        defer { batches.stop() }
        let accumulator = try networks.begin(keys, of: result.metadata)
        // The frames for the report are chosen before the length is certain. If it is wrong, the report decodes the video again.
        let expectedFrames = metadata.frames ?? source.properties.expectedFrames
        let shown = Set(expectedFrames.map(ShownFrames.indices) ?? [])
        var frames = 0
        var inspector = PictureInspector(framesPerSecond: result.metadata.framesPerSecond)
        var flicker = view.reduction?.dropsFrames == true ? HiddenFlicker() : nil
        while case let images = try batches.next(), let first = images.first {
            // The first frame gives the true size, and lets the reference clip follow the crop of `--protocol common`.
            if frames == 0 {
                result.file.width = first.width
                result.file.height = first.height
                if let real, let reduction = view.reduction {
                    real.follow(
                        reduction, ofVideoStarting: try view.unreduced.frames([first], from: 0, of: path)[0])
                }
            }
            for (index, image) in zip(frames..., images) where shown.contains(index) {
                result.shown[index] = RGBImage(width: image.width, height: image.height, pixels: image.pixels)
            }
            let scoredFrames = try view.frames(images, from: frames, of: path)
            if flicker != nil {
                var kept = scoredFrames[...]
                for (index, image) in zip(frames..., images) {
                    let scored = view.takes(index) ? kept.popFirst() : nil
                    flicker?.add(try scored ?? view.picture(of: image, in: path), isKept: scored != nil)
                }
            }
            frames += images.count
            guard !scoredFrames.isEmpty else { continue }
            if metadata.areImages != true { for image in scoredFrames { inspector.add(image) } }
            // The closure gives paired features each frame together with its reference frame.
            accumulator.append(scoredFrames) { try real?.joined(to: $0) }
        }
        guard frames > 0 else { throw MediaError.noFrames(path: path, found: "none") }
        result.file.frames = frames
        result.findings = view.findings(of: inspector, in: result.file)
        result.findings.croppedTo = view.foundPicture
        if MediaPath(path).canStateFrameRate { result.findings.compression = source.properties.compression }
        result.findings.hiddenFlicker = flicker?.gain
        if metadata.areImages != true { result.inspector = inspector }
        result.decodeSeconds = seconds
        result.traits = source.properties.traits
        result.made = accumulator.finish { try real?.check(frames: frames) }
        for (key, tensor) in result.made.features where !tensor.isFinite {
            result.made.found[key] = .failure(MetricError.notFinite(sample: path, key: key))
        }
        return result
    }
}

/// Reads frames while those before them are worked on, and while networks are loaded.
private final class FramesAhead: @unchecked Sendable {
    private let queue = DispatchQueue(label: "frames")
    private let read: () throws -> [RGBImage]
    /// Touched on the queue alone.
    private var frames = Result<[RGBImage], any Error>.success([])

    /// - Parameter read: returns the next frames, none after the last.
    init(_ read: @escaping () throws -> [RGBImage]) {
        self.read = read
        begin()
    }

    private func begin() {
        let digests = FileDigests.current
        let compute = Compute.current
        queue.async {
            FileDigests.$current.withValue(digests) {
                Compute.$current.withValue(compute) { self.frames = Result(catching: self.read) }
            }
        }
    }

    func next() throws -> [RGBImage] {
        let next = try queue.sync { frames }.get()
        if !next.isEmpty { begin() }
        return next
    }

    /// Waits for what is being read.
    func stop() { queue.sync {} }
}

extension StoredFindings {
    /// Stores what a pass has noticed in a video's own frames.
    func keep(_ pass: FeatureReader.Pass, for key: InspectionKey) throws {
        if pass.wasDecoded { try keep(pass.findings, of: pass.content) }
        if let timeline = pass.timeline { try store.keep(timeline, for: key) }
    }
}
