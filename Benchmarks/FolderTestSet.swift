import Files
import Foundation
import Hashing
import Media

/// The user's own images or videos, from a manifest or a folder.
///
/// It has two forms. For a sweep, it holds the inputs from which videos will be generated. For `score`, it wraps *finished*
/// videos, which were generated elsewhere; it then has the id `videos`, and `importedModels` lists the videos of each model.
package struct FolderTestSet: TestSet {
    package let definition: TestSetDefinition
    package let samples: [Sample]
    package let files: FileCounts?
    package let importedModels: [ImportedModel]
    fileprivate let videos: VideoSet?
    package let decoder: MediaDecoder
    /// Warnings to show before videos are generated, such as about empty prompts.
    package private(set) var promptWarnings: [String] = []
    fileprivate var videoPatterns = InputOptions()

    /// - Parameter path: a manifest, a folder with one, or a plain folder.
    ///
    /// Throws: `TestSetError` saying which file and line is wrong and how.
    package init(definition: TestSetDefinition, path: String, decoder: MediaDecoder = MediaDecoder()) throws {
        try self.init(definition: definition, path: path, decoder: decoder, options: InputOptions())
    }

    init(definition: TestSetDefinition, path: String, decoder: MediaDecoder, options: InputOptions) throws {
        self.decoder = decoder
        let found = try TestSetFiles(at: path, options: options)
        samples = found.samples
        promptWarnings = found.warnings
        videoPatterns = found.videoPatterns
        var counts = found.counts
        for note in Self.notes(on: "categories", samples.map(\.category)) { counts.note(.routine(note)) }
        files = counts
        self.definition = definition
        importedModels = []
        videos = nil
    }

    /// - Parameter folder: the definition of `folder`, whose protocol finished videos have.
    fileprivate init(_ videos: VideoSet, _ folder: TestSetDefinition, _ decoder: MediaDecoder) {
        self.decoder = decoder
        var definition = folder
        definition.id = "videos"
        definition.title = "Scored videos"
        if !videos.vbenchDimensions.isEmpty { definition.restrict(toVBench: videos.vbenchDimensions) }
        self.definition = definition
        var counts = videos.counts
        for note in Self.notes(on: "categories", videos.samples.map(\.category)) {
            counts.note(.routine(note))
        }
        for note in Self.notes(on: "models", videos.importedModels.map(\.name)) {
            counts.note(.routine(note))
        }
        samples = videos.samples
        files = counts
        self.videos = videos
        importedModels = videos.isPlain ? [] : videos.importedModels
    }

    /// Returns notes on categories or models whose names differ only in case or spacing, and were probably meant to be one.
    private static func notes(on kind: String, _ names: [String]) -> [String] {
        let similarNames = names.uniqued().twins {
            $0.lowercased().filter { !$0.isWhitespace && !"_-".contains($0) }
        }
        return similarNames.prefix(3).map { names in
            "the \(kind) \(TestSetError.list(names)) differ only in letter case or spacing, but are counted "
                + "separately; spell them alike to make them one"
        }
    }

    package func inputRule(of sample: Sample) -> String? { definition.conditioningRule }

    package func referenceFrames(of sample: Sample) throws -> [RGBImage]? {
        try sample.reference.map { try decoder.frames(at: $0) }
    }

    /// Hash of the definition, the samples and the content of their files.
    package var hash: String {
        get throws {
            let inputs = samples.map { sample in
                [sample.image, sample.video, sample.reference].map { path in
                    // A file that cannot be read fails by itself, when it is scored.
                    path.flatMap { try? FileHash.of($0) } ?? "-"
                }.joined(separator: " ")
            }
            return try TestSetHash.digest(definition: definition, samples: samples, inputs: inputs)
        }
    }
}

extension TestSetDefinition {
    /// Computes each of VBench's dimensions on its own prompts only. Other metrics are computed on all.
    ///
    /// - Parameter dimensions: the dimensions of each category.
    fileprivate mutating func restrict(toVBench dimensions: [String: [String]]) {
        let isImageToVideo = dimensions.values.joined().contains(
            where: VBenchDimension.ofInputImages.contains)
        if !isImageToVideo { title = VBenchDimension.testSetTitle }
        reading = "Each of VBench's dimensions is computed on its own prompts, which the categories name."
        categories = dimensions.sorted { $0.key < $1.key }.map { category, names in
            let others = VBenchDimension.all.filter { !names.contains($0.name) }
            let ofImages = VBenchDimension.ofInputImages.filter { isImageToVideo && !names.contains($0) }
            return Category(id: category, clips: nil, except: others.flatMap(\.allMetrics) + ofImages)
        }
    }
}

extension TestSet {
    /// The finished videos that it was made of; nil for a test set of inputs.
    package var finished: VideoSet? { (self as? FolderTestSet)?.videos }

    /// Returns the `--include` and `--exclude` patterns that select among finished videos, not among the test set's samples.
    package func patternsForVideos(of options: InputOptions) -> InputOptions {
        (self as? FolderTestSet)?.videoPatterns ?? options
    }
}

extension TestSetRegistry {

    /// Opens finished videos as a test set: several folders as its variants, others as the videos of one.
    ///
    /// - Parameters:
    ///   - paths: as for `VideoSet`; folders also as `NAME=FOLDER`.
    ///   - categories: those that the user asks for.
    ///   - choice: the value of `--match`.
    /// - Throws: `TestSetError`.
    package func importedModels(
        _ paths: [String], prompts: String? = nil, images: String? = nil, categories: [String] = [],
        by choice: SampleMatching.Choice? = nil
    ) throws -> FolderTestSet {
        let videos = try VideoSet(
            models: paths, prompts: prompts, images: images, categories: categories, by: choice,
            options: inputOptions)
        return FolderTestSet(videos, try definition("folder"), decoder)
    }
}
