import Media
import Tensor

/// Tags and captions images with Tag2Text.
///
/// Source: VBench, `scene` dimension.
package struct ImageCaptioner: Sendable {
    package let network: Tag2Text
    package let tokenizer: WordPieceTokenizer
    package let tagList: TagList
    /// Converts images to the network's input.
    package let preprocessing: Preprocessing
    private let prompt: [Int32]
    private let encoderStart, padding, end: Int32

    /// - Throws: `NetworkError.configuration` if the network does not match the tag list or the tokenizer.
    package init(network: Tag2Text, tokenizer: WordPieceTokenizer, tagList: TagList) throws {
        let config = network.config
        try config.require(config.$tagCount, "\(tagList.names.count), the length of the tag list") {
            $0 == tagList.names.count
        }
        try config.require(config.$vocabularySize, "at least \(tokenizer.count), the ids of the tokenizer") {
            $0 >= tokenizer.count
        }
        guard let decoderStart = tokenizer.special("[DEC]"), let encoderStart = tokenizer.special("[ENC]"),
            let padding = tokenizer.special("[PAD]"), let end = tokenizer.special("[SEP]")
        else { preconditionFailure("a captioner's tokenizer has [DEC], [ENC], [PAD] and [SEP]") }
        (self.network, self.tokenizer, self.tagList) = (network, tokenizer, tagList)
        (self.encoderStart, self.padding, self.end) = (encoderStart, padding, end)
        prompt = [decoderStart] + tokenizer.encode(config.prompt)
        preprocessing = .tag2Text(side: config.imageSize)
    }

    /// The captioner with the published vocabulary and tags.
    package init(network: Tag2Text) throws {
        try self.init(network: network, tokenizer: WordPieceTokenizer(), tagList: .embedded())
    }

    /// Tags and captions images. Results do not depend on the other images.
    package func callAsFunction(_ images: [RGBImage]) throws -> [ImageCaption] {
        guard !images.isEmpty else { return [] }
        let groups = stride(from: 0, to: images.count, by: Tag2Text.imagesAtOnce).map {
            preprocessing(Array(images[$0..<min($0 + Tag2Text.imagesAtOnce, images.count)]))
        }
        return try captions(groups)
    }

    /// Ids of the list of tags as the tag encoder takes them.
    package func tagTokens(_ tags: [Int]) -> [Int32] {
        let text = tags.map { tagList.names[$0] }.joined(separator: " | ")
        return [encoderStart] + tokenizer.tokens(text, length: network.config.tagTokens).dropFirst()
    }

    package func text(_ ids: [Int32]) -> String {
        String(tokenizer.decode(ids).unicodeScalars.dropFirst(network.config.prompt.unicodeScalars.count))
    }

    /// Ids, prompt included, and score of each caption, from the states of the tag encoder.
    package func write(_ states: Tensor) throws -> [(ids: [Int32], score: Float)] {
        try network.write(states, prompt: prompt, end: end)
    }

    /// Captions for preprocessed images, a group of which is encoded at once.
    package func captions(_ groups: [Tensor]) throws -> [ImageCaption] {
        var (states, tags): ([Tensor], [[Int]]) = ([], [])
        for group in groups {
            let tokens = try network.image(group)
            let logits = try network.tagLogits(tokens)
            try Tag2Text.require(
                logits.isFinite, "weights with which every tag has a finite logit",
                found: "one that is infinite or not a number")
            let on = network.tags(logits)
            states.append(try network.encode(on.map(tagTokens), image: tokens, padding: padding))
            tags += on
        }
        let written = try write(.stacked(states))
        return zip(tags, written).map { on, caption in
            ImageCaption(
                tagIndices: on, tags: on.map { tagList.names[$0] }, text: text(caption.ids),
                score: caption.score)
        }
    }
}

/// The tags and caption of an image.
package struct ImageCaption: Sendable, Hashable, Codable {
    /// Indices of the tags, ascending.
    package let tagIndices: [Int]
    /// Names of the tags.
    package let tags: [String]
    /// The caption without its prompt.
    package let text: String
    /// Mean log-probability of the caption's tokens.
    package let score: Float
}

/// The names of the tags that a tagger knows.
///
/// The index of a tag is its line number, counted from 0. Different tags may have the same name.
package struct TagList: Sendable {
    package let names: [String]

    package init(_ names: [String]) { self.names = names }

    /// Reads a file with one name per line, optionally gzipped.
    ///
    /// - Throws: `TokenizerError.vocabulary` naming the file.
    package init(file: String) throws { names = try TextLines.read(file, each: "tag") }

    /// The 3,429 tags of Tag2Text 14M, included in this package.
    package static func embedded() throws -> TagList { try loadedEmbedded.get() }

    private static let loadedEmbedded = Result {
        try TagList(file: TextLines.bundled("tag2text-3429.txt.gz"))
    }
}

/// Decides from captions whether a video shows a scene.
///
/// Source: VBench, `scene` dimension.
package enum SceneCaptions: String, Sendable, Codable, CaseIterable {
    /// As released: the encoder's states are repeated twice for the beams, so frame i gets the caption of an earlier
    /// frame.
    case vbench
    /// Every frame gets its own caption.
    case corrected

    /// For each of `count` frames, the frame whose caption it gets: `⌊i / beams⌋` as released, i if corrected.
    package func sourceFrames(count: Int, beams: Int = 3) -> [Int] {
        (0..<count).map { self == .vbench ? $0 / beams : $0 }
    }

    /// Whether every word of `scene`, cut at single spaces, is a substring of `caption`.
    ///
    /// The search is case-sensitive and ignores word boundaries: "sky" is found in "skyscraper".
    package static func succeeds(_ caption: String, scene: String) -> Bool {
        let text = Array(caption.utf8)
        return scene.utf8.split(separator: UInt8(ascii: " "), omittingEmptySubsequences: false).allSatisfy {
            word in
            word.isEmpty || text.indices.contains { text[$0...].starts(with: word) }
        }
    }
}
