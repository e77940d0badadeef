import Benchmarks

/// How each sample's own real video is cut to its reference clip, as far as that is known before the first video. Other code
/// calls these rules the plan's cuts.
///
/// Each variant has a rule. With stride 3 and offset 1, its clip has the real frames 1, 4, 7 and so on, counted from the input
/// image. The rule's fit says how they are cropped or stretched to the size of the video.
///
/// `ClipTable` adds what only a model's videos can tell. Published protocols and separate sets of references have no cuts.
package struct CutRules: Sendable, Hashable, Codable {
    /// The source of a rule's stride.
    enum StrideOrigin: String, Sendable, Codable {
        case option, model
        /// Nobody has stated it, so each video's length and rate decide; see `ClipPace`.
        case videos
        /// The stride of a control, which follows a model or is 1. Stored runs also have this for a model that stated none.
        case assumed
        /// The model has a larger stride, but the real videos are only as long as its own.
        case alreadyCut
    }

    /// The stride, offset and window of one variant's clips.
    package struct Rule: Sendable, Hashable, Codable {
        /// Real frames per frame of a video; nil if it depends on the video, as with `--align time`.
        var stride: Double?
        var strideOrigin: StrideOrigin
        /// True if a real video that is only as long as the generated one counts as cut already, and is read at stride 1.
        var acceptsCutVideos: Bool?
        /// The real frame that a video starts with, counted from the input image.
        var offset = 0
        /// The way the model fits its input image, or nil if the first frames decide.
        package var fit: ReferenceWindow.Fit?
        /// False if the window is that of a bundled model, which needs no evidence.
        package var checksWindow = true
        /// These are nil unless the model states them.
        var modelStride: Double?
        var frames: Int?
        var format: VideoHeader?

        fileprivate var id: String {
            let pace = stride?.description ?? (strideOrigin == .videos ? "of the videos" : "by time")
            return "stride \(pace) offset \(offset) fit \(fit?.rawValue ?? "found")"
                + (acceptsCutVideos == true ? " or cut" : "")
        }
    }

    /// A sample's real video.
    package struct Source: Sendable, Hashable, Codable {
        /// The beginning of its SHA-256; empty if it cannot be read.
        package var content: String
        /// The number of the frame that is the input image.
        package var inputFrame: Int
        /// The format after the user's crop, or nil if the video cannot be read.
        package var header: VideoHeader?
        /// True if the common protocol pairs the videos by time, unless their stride is stated.
        var isPairedByTime: Bool?
    }

    /// The rule of each variant, by its index.
    package var rules: [Rule]
    /// The real video of each sample, by its id.
    package var sources: [String: Source]
    package var crop: FrameCrop?
    /// Whether neither an option nor a manifest names the real videos as references.
    var isImplied: Bool
    /// True if the user has cut the real videos already. The rules then only select the videos of the reference set, and paired
    /// metrics do not use them.
    package var areCutAlready: Bool?
    /// The hash of the time ranges that a manifest selects within the videos of `--reference`. No other hash of the plan covers
    /// them.
    var moments: String?

    /// Identifies the rules. Adding a model that shares the others' rule does not change it.
    package var id: String {
        let ids = rules.map(\.id)
        let ofRules = Set(ids).count == 1 ? ids[0] : ids.joined(separator: ", ")
        return moments.map { "\(ofRules) of \($0)" } ?? ofRules
    }

    /// - Parameter video: nil while its format is unknown.
    func pace(of sample: String, variantIndex: Int, video: VideoHeader?) -> ClipPace {
        let rule = rules[variantIndex]
        if isCutAlready(sample, variantIndex: variantIndex, videoLength: video?.frames ?? rule.frames) {
            return .stride(1)
        }
        if let stride = rule.stride { return .stride(stride) }
        guard let video, let source = sources[sample], let real = source.header else { return .stride(1) }
        guard rule.strideOrigin == .videos else { return ClipPace(followingRatesOf: video, in: real) }
        let inferred = ClipPace(of: video, in: real, inputFrame: source.inputFrame, offset: rule.offset)
        return source.isPairedByTime == true ? inferred.following(real.rate(over: video)) : inferred
    }

    /// Returns the clip without a format, or nil for a sample without a real video.
    func clip(of sample: String, variantIndex: Int, step: Double) -> ClipSpec? {
        guard let source = sources[sample] else { return nil }
        let rule = rules[variantIndex]
        var selection = FrameSelection()
        selection.offset = rule.offset
        selection.referenceCrop = crop
        return ClipSpec(
            inputFrame: source.inputFrame, pairing: FramePairing(selection, step: step),
            resampler: .window(rule.fit))
    }

    func isCutAlready(_ sample: String, variantIndex: Int, videoLength: Int?) -> Bool {
        guard rules[variantIndex].acceptsCutVideos == true, let videoLength else {
            return rules[variantIndex].strideOrigin == .alreadyCut
        }
        return sources[sample]?.header?.frames == videoLength
    }

    /// The number of the real frame that a variant's video of a sample starts with.
    package func firstFrame(of sample: String, variantIndex: Int) -> Int {
        (sources[sample]?.inputFrame ?? 0) + rules[variantIndex].offset
    }
}

extension MetricInfo {
    /// Whether it compares videos with real ones, one by one or as sets.
    package var readsReferences: Bool {
        neededInputs.contains(.referenceSet) || neededInputs.contains(.realClip)
    }
}

extension RunPlan.Hashed {
    /// The cuts, if a metric reads the clips. Other plans keep their cuts only to choose the earlier scores that they show.
    package var usedCuts: CutRules? {
        let readers: Set<MetricInput> =
            cuts?.areCutAlready == true ? [.referenceSet] : [.referenceSet, .realClip]
        return metrics.contains { !readers.isDisjoint(with: $0.neededInputs) } ? cuts : nil
    }
}

extension RunPlan {
    /// Whether the clips of the old plan's variants have changed. Adding a model with its own rule does not change them.
    package func hasOtherCuts(than old: RunPlan) -> Bool {
        guard let cuts = hashed.usedCuts, cuts.id != old.hashed.cuts?.id else { return false }
        guard let oldRules = old.hashed.cuts?.rules else { return true }
        let rules = Dictionary(zip(variants.map(\.id), cuts.rules)) { first, _ in first }
        return zip(old.variants, oldRules).contains { variant, rule in rules[variant.id]?.id != rule.id }
    }
}
