/// How reports judge a metric. Its descriptor declares these.
package struct MetricTraits: Sendable, Hashable {
    /// The largest difference that does not matter.
    ///
    /// For scores of single videos it is about a fifth of the standard deviation between videos, so that every metric needs a
    /// similar number of samples. The scale of a distribution metric depends on N, so its margin is relative.
    package enum Margin: Sendable, Hashable {
        /// Hundredths of the unscaled value.
        case points(Double)
        /// In the units of the tables.
        case absolute(Double)
        case percent(Double)
    }

    /// A fault of a model that improves the score. A lead that it can explain gets no verdict.
    package enum Defect: Sendable, Hashable {
        /// Frozen or blank videos.
        case staticVideos
        /// Copies of the reference videos.
        case copies
    }

    /// The part of a video that a metric reads. It decides whether the frame rate and the length matter.
    package enum Reading: Sendable, Hashable { case video, separateFrames, firstFrame }

    /// Kinds of quantity that reports treat in their own way.
    package enum Quantity: Sendable, Hashable {
        /// More of it is neither better nor worse.
        case motion
        /// Differences between the pixels of neighbouring frames, which the frame size, bars and compression change too.
        case pixelChange
        case frechetDistance
        /// It cannot exceed the size of a split.
        case inceptionScore
        /// Comparisons of pixels, which reveal a copy. The first is the clearest.
        case peakSignalToNoise, structuralSimilarity, perceptualDistance
    }

    package var margin = Margin.percent(1)
    /// The title for narrow columns, or nil to use the full title.
    package var shortTitle: String?
    package var rewards: Set<Defect> = []
    package var reads = Reading.video
    package var quantity: Quantity?

    /// Derives default traits from a metric's family and inputs. A frozen video keeps its input image perfectly, and a copy its
    /// reference.
    package init(family: MetricFamily?, inputs: [MetricInput]) {
        if family == .inputImage { rewards.insert(.staticVideos) }
        if inputs.contains(.referenceSet) || inputs.contains(.realClip) { rewards.insert(.copies) }
    }
}

extension MetricInfo {
    /// The id without its `@` part, such as `fvd` for `fvd@i3d-tats`.
    package var name: String { String(id.prefix { $0 != "@" }) }

    /// Ends the id of a custom metric, whose values come from a script or a table.
    package static let externalSuffix = "@external"

    package var isExternal: Bool { id.hasSuffix(Self.externalSuffix) }

    /// Whether a built-in metric was computed with another file than its official one.
    package var hasCustomWeights: Bool { weights == .custom && !isExternal }

    /// The main metrics, which come first if neither the user nor the test set has chosen some.
    package static let usualIDs = [
        "subject_consistency", "background_consistency", "temporal_flickering", "motion_smoothness",
        "dynamic_degree", "dynamic_degree@flow", "clipsim", "fvd@i3d-tats", "fid@inception-2015",
        "inception_score@c3d-ucf101",
    ]
}
