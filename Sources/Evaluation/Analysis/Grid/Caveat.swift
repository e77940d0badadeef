import Statistics

/// A fact that changes the meaning of some results. Every table and figure that shows one of them has to state it.
package struct Caveat: Sendable, Hashable {
    package enum Kind: Sendable, Hashable {
        case status(TestSetStatus)
        /// The metric has failed for all videos of the variants.
        case failed
        case found(ScoreFact.Kind)
        case doubt(Doubt)
        /// A distribution metric was computed on sets of these two sizes.
        case unequalSets([Int])
        /// A distribution metric uses only so many of the videos.
        case partialSet(videos: Int)
        case cropped(videos: Int)
        case notRanked(reason: String, lacksSamples: Bool)
        /// Some variants have no sample in common with others.
        case separateSamples
        /// The means leave out samples that other variants lack.
        case sharedSamples
        case stoppedEarly
        case noise
        /// Components were switched off in weights that were trained with them.
        case inferenceOnly
        /// A distribution metric has no value for a subset of the categories.
        case notInSubset
    }

    package var kind: Kind
    /// Ids of the variants; empty for all.
    package var variants: [String] = []
    /// The variants on the other side of a difference.
    package var others: [String] = []
    /// The id of the affected metric, or nil for all metrics.
    package var metric: String?

    package init(kind: Kind, variants: [String] = [], others: [String] = [], metric: String? = nil) {
        self.kind = kind
        self.variants = variants
        self.others = others
        self.metric = metric
    }

    package var doubt: Doubt? { if case .doubt(let doubt) = kind { doubt } else { nil } }

    /// Whether a reader has to know it before any result.
    package var invalidates: Bool {
        switch kind {
        case .status, .failed, .unequalSets: true
        case .found(let fact): fact.makesScoresDoubtful
        case .doubt(let doubt): doubt.outcome != .minor
        default: false
        }
    }

    /// Whether it only says how numbers were made, and changes the meaning of none.
    package var isProtocol: Bool {
        switch kind {
        case .cropped: true
        case .found(.assumedCut), .found(.assumedStride), .found(.assumedRate), .found(.pairedByTime),
            .found(.pairedByIndex),
            .found(.croppedReferences), .found(.separateReferences), .found(.unusedReferences),
            .found(.unseenFrames), .found(.frameOptions):
            !invalidates
        default: false
        }
    }

    /// Whether it says that a model or a network is not the published one.
    package var isAboutStandIn: Bool {
        switch kind {
        case .found(.toyNetworks), .found(.standIn), .found(.emptyAblation): true
        default: false
        }
    }

    /// Whether the caveat concerns the ranking, and so says nothing about a variant that is shown alone.
    var isAboutRanks: Bool {
        switch kind {
        case .notRanked, .separateSamples: true
        default: false
        }
    }
}

extension ScoreFact.Kind {
    /// Whether the videos may have been scored against the wrong input images or the wrong part of their references.
    package var makesScoresDoubtful: Bool {
        switch self {
        case .wrongStart, .otherWindow, .otherStride: true
        default: false
        }
    }
}
