import Files
import Foundation
import Hashing
import Media
@_exported import Records
@_exported import Samples

/// How the videos of a test set are generated and compared.
package struct TestSetProtocol: Sendable, Hashable, Codable {
    package var frames: Int
    package var width: Int
    package var height: Int
    package var framesPerSecond: Double

    package init(frames: Int, width: Int, height: Int, framesPerSecond: Double) {
        self.frames = frames
        self.width = width
        self.height = height
        self.framesPerSecond = framesPerSecond
    }
}

/// Samples in categories, with the protocol for generating and scoring their videos.
package protocol TestSet: Sendable {
    /// The id on the command line and in the database.
    var id: String { get }
    /// The version, which is raised when the samples or the protocol change.
    var version: String { get }
    var title: String { get }
    var protocolSettings: TestSetProtocol { get }
    /// The content of `suite.yaml`: protocol, metrics, sampler defaults, weights.
    var definition: TestSetDefinition { get }
    /// All samples, in a fixed order.
    var samples: [Sample] { get }
    /// Numbers of files found, used and left out; nil for test sets with their own files.
    var files: FileCounts? { get }
    /// SHA-256 over the definition, the samples and their inputs.
    var hash: String { get throws }
    /// Finished videos of several variants for the same samples; otherwise empty.
    var importedModels: [ImportedModel] { get }
    /// Opens the files of input images and real clips.
    var decoder: MediaDecoder { get }
    /// Reads the input image of a sample. Throws with the file's name if it cannot be read.
    func firstFrame(of sample: Sample) throws -> RGBImage
    /// The frame of a sample's real clip that its input image is, counted from 0.
    func start(inClipOf sample: Sample) throws -> Int
    /// Returns a cache key for the rule that picks a sample's input image from its video. With a key, the image's hash is
    /// cached. With nil, the default, every run extracts the image again.
    func inputRule(of sample: Sample) -> String?
    /// The real clip of a sample, if any. It is scored as the variant "real clips".
    func referenceFrames(of sample: Sample) throws -> [RGBImage]?
}

extension TestSet {
    package var id: String { definition.id }
    package var version: String { definition.version }
    package var title: String { definition.title }
    package var protocolSettings: TestSetProtocol { definition.protocolSettings }

    /// Number of samples per category, in the test set's order.
    package var categoryCounts: [(name: String, samples: Int)] {
        samples.map(\.category).grouped(by: \.self).map { ($0[0], $0.count) }
    }

    package var files: FileCounts? { nil }
    package var importedModels: [ImportedModel] { [] }
    package var decoder: MediaDecoder { MediaDecoder() }
    package func inputRule(of sample: Sample) -> String? { nil }
    package func referenceFrames(of sample: Sample) throws -> [RGBImage]? { nil }

    /// The sample's image, or the frame of its video that the protocol selects.
    package func firstFrame(of sample: Sample) throws -> RGBImage {
        if let image = sample.image { return try decoder.image(at: image) }
        guard let video = sample.video ?? sample.reference else {
            throw TestSetError.definition(
                file: id,
                reason: "sample “\(sample.id)” has neither an image nor a video; a first frame is needed")
        }
        let number = try inputFrame(of: sample)
        return try number == 0 ? decoder.image(at: video) : decoder.video(at: video).frame(number)
    }

    /// The number of the frame of a sample's video that is its input image; 0 if it has an image of its own.
    package func inputFrame(of sample: Sample) throws -> Int {
        guard sample.image == nil, let video = sample.video else { return try start(inClipOf: sample) }
        return try input(of: sample, in: video)
    }

    /// Returns 0 for a sample with its own image or video, and otherwise the frame of its reference that the protocol selects.
    package func start(inClipOf sample: Sample) throws -> Int {
        guard sample.image == nil, sample.video == nil, let clip = sample.reference else { return 0 }
        return try input(of: sample, in: clip)
    }

    /// Returns the cache key of an input image: its video's hash, the frame rule and the program's version. It is nil without a
    /// video or a rule.
    package func stamp(ofInput sample: Sample, by version: String) -> FileStamp? {
        guard let rule = inputRule(of: sample), let file = sample.video ?? sample.reference,
            let content = try? FileHash.of(file)
        else { return nil }
        return FileStamp(
            path: "\(file)?pixels of \(sample.id)", text: "frame \(rule) of \(content) by \(version)")
    }

    /// Returns the number of the input frame. Unless that is the first, the video is decoded once just to count its frames, so
    /// that a long video is never in memory as a whole.
    func input(of sample: Sample, in video: String) throws -> Int {
        guard definition.conditioningFrame != .first else { return 0 }
        return definition.conditioningFrame(of: sample.id, frames: try decoder.video(at: video).countFrames())
    }
}

/// The identity of a test set: equal hashes mean equal samples, inputs and protocol.
enum TestSetHash {
    private struct Content: Encodable {
        let definition: TestSetDefinition
        let samples: [Sample]
        /// SHA-256 of what each sample is made from, in the order of the samples.
        let inputs: [String]
    }

    /// The metrics that are hashed for a test set of the user's own files, in place of its actual default metrics. Stored
    /// experiments are found by the hash, so this list must stay as it is when the defaults change.
    private static let metricsOfUserFiles = [
        "temporal_flickering", "motion_smoothness", "dynamic_degree", "background_consistency",
        "subject_consistency",
        "object_consistency", "scene_consistency@vbench", "overall_consistency", "isim", "clipsim",
    ]

    /// SHA-256 of the JSON with sorted keys. File paths do not count, only what the files hold.
    static func digest(definition: TestSetDefinition, samples: [Sample], inputs: [String]) throws -> String {
        let portable = samples.map { sample in
            var copy = sample
            copy.image = sample.image?.fileName
            copy.video = sample.video?.fileName
            copy.reference = sample.reference?.fileName
            copy.promptIssue = nil
            copy.model = nil
            return copy
        }
        // Explanatory texts and the extra image metrics change no score, so they are not hashed.
        var essential = definition
        essential.reading = nil
        essential.ablationNote = nil
        essential.imageMetrics = nil
        if TestSetDefinition.idsOfUserFiles.contains(definition.id) { essential.metrics = metricsOfUserFiles }
        let content = Content(definition: essential, samples: portable, inputs: inputs)
        return SHA256.hex(of: try CanonicalJSON.text(content).utf8)
    }
}

extension TestSetDefinition {
    /// The ids of the test sets that consist of a user's own inputs, or of finished videos.
    package static let idsOfUserFiles = ["folder", "videos"]
}

extension RGBImage {
    /// SHA-256 over `rgb8 <width>x<height>\n` and the pixels.
    package var contentHash: String {
        let hash = SHA256()
        Array("rgb8 \(width)x\(height)\n".utf8).withUnsafeBytes { hash.update($0) }
        pixels.withUnsafeBytes { hash.update($0) }
        return hash.hexDigest()
    }
}

extension VideoReader {
    /// Decodes the video to its end and returns its number of frames. Containers often declare another number.
    func countFrames() throws -> Int {
        while try next() != nil {}
        return frameCount
    }

    /// Skips to a frame that has not been read yet, counted from 0. Throws: `MediaError.noFrames` for a video that ends before.
    package func frame(_ number: Int) throws -> RGBImage {
        while frameCount < number, try next() != nil {}
        guard let image = try next() else {
            throw MediaError.noFrames(
                path: path, found: "\(frameCount), of which number \(number) is needed")
        }
        return image
    }
}
