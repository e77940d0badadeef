import Checkpoints
import Foundation
import Generators
import Hashing
import Media
import Planning
import Running
import StoredWork

/// Makes one video from an image and a prompt.
///
///     var generation = try VideoGeneration()
///     generation.image = try MediaDecoder().image(at: "ball.png")
///     generation.prompt = "a rolling ball"
///     try generation.run(to: "ball.mp4")
///
/// The same image, prompt, seed and settings always give the same file. `Compute.current` has the device and threads.
public struct VideoGeneration {
    /// The generator, with its settings, cost and weights.
    package let generator: any BundledGenerator
    /// The first frame. Without one, `painter` or a layout video gives it.
    public var image: RGBImage?
    /// Makes the first frame from the prompt if there is no image.
    package var painter: TextToImageGenerator?
    public var prompt = ""
    public var negativePrompt = ""
    public var seed: UInt64 = 0
    /// Constant rate factor of H.264, 0 (best) to 51.
    public var quality = 10.0
    /// File (PNG) that also gets the painted first frame.
    public var firstFrameFile: String?
    /// File that also gets the layout video, if the generator has one.
    public var layoutFile: String?
    /// File (PNG) that also gets a contact sheet of the frames.
    public var contactSheet: String?
    private let sourceWarnings: [String]
    private let cache: URL

    /// Opens a generator and downloads its published weights if they are missing.
    ///
    /// - Parameters:
    ///   - id: one of `GeneratorRegistry`.
    ///   - setup: weights and options. With the option `first-frame: generate`, `painter` is set.
    ///   - isOffline: whether to fail instead of downloading.
    ///   - observer: is told of downloads.
    ///   - interruption: ends a download, which resumes next time.
    /// - Throws: `GeneratorError` for an unknown generator or option, `CheckpointError` for missing weights,
    ///   `DownloadError`, `CancellationError`.
    public init(
        _ id: String = "consisti2v",
        setup: GeneratorSetup = GeneratorSetup(weights: .official, locator: .standard),
        isOffline: Bool = false, observer: any RunObserver = SilentObserver(),
        interruption: Interruption = Interruption()
    ) throws {
        try GeneratorRegistry.check(setup.options, for: id)
        cache = setup.locator.cache
        sourceWarnings = try GeneratorRegistry.checkWeights(of: id, setup)
        if !isOffline {
            try NeededWeights(
                generator: id, weights: setup.weights.description, options: setup.options,
                locator: setup.locator
            ).download(observer: observer, interruption: interruption)
        }
        // The first frame is generated here, not by the generator, so that it can be saved and shown in a layout.
        var fromImage = setup
        fromImage.options = GeneratedFirstFrame.removed(from: setup.options)
        // Opening official weights needs their digests, which the download has recorded.
        let digests = setup.weights.includesOfficial ? FileDigests(journal: setup.locator.digests) : .current
        generator = try FileDigests.$current.withValue(digests) { try GeneratorRegistry.make(id, fromImage) }
        painter = try FileDigests.$current.withValue(digests) {
            try GeneratedFirstFrame(setup.options, videoWeights: setup.weights)?.imageGenerator(setup)
        }
        try interruption.check()
    }

    /// The weights of the generator and of the painter.
    package var weights: [WeightIdentity] { generator.identity.weights + (painter?.model.weights ?? []) }

    /// A label for the kinds of weights in use, such as `synthetic weights` or `demo weights`.
    public var weightsLabel: String {
        let provenances = Provenance.allCases.filter { provenance in
            weights.contains { $0.provenance == provenance }
        }
        guard !provenances.isEmpty else { return "no weights" }
        return provenances.map { "\($0.rawValue) weights" }.joined(separator: " and ")
    }

    /// The warnings about the settings, weights, prompts and image, to be shown before the video is made.
    package var warnings: [String] {
        get throws {
            let abilities = generator.abilities
            let truncated = try abilities.cutPrompts(among: [prompt, negativePrompt])
            let subjects = [
                truncated.contains(prompt) ? "the prompt" : nil,
                truncated.contains(negativePrompt) ? "the negative prompt" : nil,
            ]
            let framing = image.flatMap {
                abilities.firstFrame?.warning(forWidth: $0.width, height: $0.height)
            }
            let ofInputs =
                subjects.compactMap { $0.map(GeneratorAbilities.warning(ofCut:)) }
                + [framing].compactMap(\.self)
            let ofSettings = abilities.hasOwnCheckpoint ? [] : generator.settings.warnings
            return ofSettings + sourceWarnings + abilities.warnings + ofInputs
        }
    }

    /// Whether an image, the painter or a layout video gives the first frame.
    public var hasFirstFrame: Bool {
        image != nil || painter != nil || generator.abilities.layout?.firstFrame != nil
    }

    /// Checks that the size of the first frame suits the generator, as `run` does before it begins.
    public func checkFirstFrame() throws {
        if let width = image?.width ?? painter?.width, let height = image?.height ?? painter?.height {
            try generator.firstFrameCheck?(width, height)
        }
    }

    /// Makes the video. After an interruption, the same call resumes a long video behind its last finished chunk.
    ///
    /// There must be a first frame; see `hasFirstFrame`.
    /// - Parameters:
    ///   - output: `.mp4` (H.264), `.mkv` (lossless) or a folder (PNG).
    ///   - observer: is told of the stages `firstFrame` and `generate`, whose units are steps.
    ///   - interruption: ends the work after the step in hand; so does cancelling the task.
    /// - Returns: the seconds of each stage, as in `GeneratedVideo`.
    /// - Throws: `GeneratorError`, `MediaError` for files that cannot be written, `CancellationError`.
    @discardableResult
    public func run(
        to output: String, observer: any RunObserver = SilentObserver(),
        interruption: Interruption = Interruption()
    ) throws -> [String: Double] {
        try DeviceChecker.checking(cache: cache, observer: observer) {
            try write(to: output, observer, interruption)
        }
    }

    private func write(to output: String, _ observer: any RunObserver, _ interruption: Interruption) throws
        -> [String: Double]
    {
        try checkFirstFrame()
        let format = generator.settings.format
        // Opened first, so that an output that cannot be written is known before the work is done.
        let writer = try VideoWriter(
            path: output, width: format.width, height: format.height,
            frameRate: FrameRate(format.framesPerSecond), encoding: encoding(of: output),
            comment: "Made with \(weightsLabel).")
        guard
            let firstFrame = try image ?? paint(observer, interruption)
                ?? generator.abilities.layout?.firstFrame
        else {
            preconditionFailure("the generation has no first frame")
        }
        let layout = generator.abilities.layout?.images(for: firstFrame, format: format)
        if let layoutFile, let layout {
            try VideoWriter.write(
                layout, to: layoutFile, frameRate: FrameRate(format.framesPerSecond),
                encoding: encoding(of: layoutFile))
        }
        let request = GenerationRequest(
            firstFrame: firstFrame, prompt: prompt, negativePrompt: negativePrompt, seed: seed)
        var sheet = FrameSheet(count: generator.cost.frames, layout: layout)
        let video = try make(request, output, observer, interruption) { frame in
            try writer.append(frame)
            sheet.append(frame)
        }
        try writer.finish()
        try generator.abilities.stream?.discardParts(of: output)
        if let contactSheet { try sheet.write(to: contactSheet, label: weightsLabel) }
        return video.seconds
    }

    private func encoding(of path: String) throws -> VideoEncoding {
        guard let encoding = VideoEncoding(path: path, quality: quality) else {
            throw RunnerError.option(
                "output", expected: ".mp4, .mkv or a folder name", found: path,
                advice: "They stand for H.264, lossless video and PNG files.")
        }
        return encoding
    }

    /// Generates the first frame from the prompt. Returns nil if there is no `painter`.
    private func paint(_ observer: any RunObserver, _ interruption: Interruption) throws -> RGBImage? {
        guard let painter else { return nil }
        observer.begin(.firstFrame, total: painter.steps, done: 0)
        defer { observer.end(.firstFrame) }
        let image = try generator.abilities.generating {
            try painter(prompt: prompt, negativePrompt: negativePrompt, seed: seed) { done, _ in
                observer.advance(.firstFrame, done: done)
                try interruption.check()
            }
        }
        if let firstFrameFile { try PNGWriter.write(image, to: firstFrameFile) }
        return image
    }

    /// Makes the video, handing on every frame as soon as it is final.
    private func make(
        _ request: GenerationRequest, _ output: String, _ observer: any RunObserver,
        _ interruption: Interruption, frame: (RGBImage) throws -> Void
    ) throws -> GeneratedVideo {
        let streaming = generator.abilities.stream
        let finished = try streaming?.finishedParts(request, output: output) ?? 0
        if finished > 0 { observer.note("resuming after chunk \(finished)") }
        observer.begin(.generate, total: generator.progressSteps, done: 0)
        defer { observer.end(.generate) }
        func advance(_ done: Int, _ steps: Int) throws {
            observer.advance(.generate, done: done)
            try interruption.check()
        }
        if let streaming {
            return try streaming.generate(request, output: output, progress: advance, frame: frame)
        }
        let video = try generator.generate(request, progress: advance)
        for image in video.frames { try frame(image) }
        return video
    }
}

/// Collects evenly spaced frames of a video, and of the layout that guided it, for a contact sheet.
private struct FrameSheet {
    private static let columns = 8
    private let indices: [Int]
    private let layout: [RGBImage]?
    private var frames: [RGBImage] = []
    private var seen = 0

    /// - Parameters:
    ///   - count: frames of the video.
    ///   - layout: all frames of the layout, if there is one.
    init(count: Int, layout: [RGBImage]?) {
        let columns = min(Self.columns, count)
        indices = (0..<columns).map { $0 * (count - 1) / max(columns - 1, 1) }
        self.layout = layout
    }

    /// Takes the video's next frame.
    mutating func append(_ frame: RGBImage) {
        if indices.contains(seen) { frames.append(frame) }
        seen += 1
    }

    /// Writes the sheet as a PNG file.
    ///
    /// - Parameter label: the kinds of weights that made the video.
    func write(to path: String, label: String) throws {
        var rows: [ContactSheet.Row] = []
        if let layout {
            rows.append(
                .init(label: "layout", images: indices.compactMap { $0 < layout.count ? layout[$0] : nil }))
        }
        rows.append(.init(label: "video (\(label))", images: frames))
        let sheet = ContactSheet(rows: rows, columnTitles: indices.map { "\($0)" })
        try PNGWriter.write(sheet.render(), to: path)
    }
}
