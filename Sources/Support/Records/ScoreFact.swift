/// A finding of planning or scoring that changes the meaning of some scores. It becomes a `Caveat` of every table that shows
/// them.
///
/// Reference clips are the parts of real videos that generated videos are compared with. Their stride is the number of real
/// frames per frame of the clip. `ScoreFact+Text.swift` has the sentence for each kind.
package struct ScoreFact: Sendable, Hashable, Codable {
    /// Plans store some of these, so cases and labels keep their names.
    package enum Kind: Sendable, Hashable, Codable {
        // The samples.
        case alteredDataset
        /// `--limit` or `--skip` has chosen only some of the samples.
        case subset(samples: Int, total: Int)
        /// So many samples of the test set are generated from empty text.
        case withoutPrompts(samples: Int, total: Int)
        /// So many files of its folder are no samples, because its tables have no row for them.
        case filesWithoutRow(count: Int, examples: [String])
        /// So many array files of its folder are no samples, because they hold no pictures.
        case otherArrays(count: Int, examples: [String])

        /// Any other condition, in a few words without a capital or a full stop.
        case condition(String)

        // Stand-ins for a published network or model.
        /// The metric's network has demo weights, and the test set is not one of the toy sets that they were trained on.
        case toyNetworks
        case standIn(StandInModel)
        /// The small model is ablated, although it was built not to depend on its components.
        case emptyAblation

        // The videos.
        case wrongStart
        /// No first frame of a model resembles its input image.
        case missedInputs
        case assumedRate(Double)
        /// The metric reads only so many frames of much longer videos.
        case unseenFrames(after: Int)

        // The reference clips.
        /// The stride is assumed. This occurs for a control that has no model to follow, and in stored runs.
        case assumedStride(Double)
        case assumedCut
        /// So many real videos end before their clips do.
        case shortReferences(videos: Int, total: Int)
        /// The model generates at this stride, and its clips have another.
        case otherStride(Double)
        case otherWindow(videos: Int, checked: Int)
        /// So many input images are not the frame at which their clip starts.
        case otherInputFrame(samples: Int)
        case pairedByTime, pairedByIndex, croppedReferences
        /// These options have chosen the frames.
        case frameOptions(String)

        // References that are read as they are.
        case separateReferences(videos: Int)
        case unusedReferences(videos: Int)
        case otherReferenceSize(isOtherShape: Bool)
        case otherReferenceLength, otherReferenceRate

        package static let differentClips = Kind.condition("the variants have different reference clips")
    }

    package var kind: Kind
    /// Ids of the variants; empty for all.
    package var variants: [String]
    /// Ids of the metrics; nil for all.
    package var metrics: [String]?
    /// The text of its `Note`, which adds examples and advice that the readers of a table do not need.
    package var note: String?

    package init(_ kind: Kind, variants: [String] = [], metrics: [String]? = nil, note: String? = nil) {
        self.kind = kind
        self.variants = variants
        self.metrics = metrics
        self.note = note
    }
}

/// How a file keeps its pixels. Converting to YUV changes scores even at the highest bit rate.
package enum PixelStorage: String, Sendable, Codable {
    case lossless, compressed, palette
}
