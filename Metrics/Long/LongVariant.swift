import Tensor

/// A metric by the protocol of VBench-Long: the mean of its values for clips of a few seconds.
///
/// It wraps the ordinary (*short*) metric. *Parts* are the named lists of detailed values that a score carries, such as one value
/// per frame. Clips in which the metric has no value are left out. The two consistencies also compare across clips; see
/// `AcrossClips`.
/// Source: VBench, vbench2_beta_long. Differs: clips are decoded frames; VBench encodes them with H.264 again.
package struct LongVariant: PerVideoMetric {
    package let descriptor: MetricDescriptor
    private let base: any PerVideoMetric
    private let seconds: Int
    private let across: AcrossClips?

    /// The part with the value of each clip.
    package static let clipsPart = "clips"

    init(
        _ base: any PerVideoMetric, id: String, titleSuffix: String, seconds: Int, across: AcrossClips? = nil
    ) {
        self.base = base
        self.seconds = seconds
        self.across = across
        let short = base.descriptor
        let features = short.features.map { Self.isReused($0) ? $0 : $0.of(.clips(seconds: seconds)) }
        // `axes` says what the values of each part refer to, such as frames. Dynamic degree stops at the pair that decides it, so
        // the number of its values differs from clip to clip, and they cannot be assigned to frames.
        var axes = (short.info.frameLayout?.axes ?? [:]).filter { $0.value != .leadingFlowPairs }
        axes[Self.clipsPart] = .clips
        if across != nil { axes[AcrossClips.withinPart] = .clips }
        let curve =
            short.curve.flatMap { $0.continuesAcrossClips ? $0 : nil }
            ?? FrameCurve(Self.clipsPart, titleSuffix: " by clip")
        descriptor = MetricDescriptor(
            id: id, version: short.version, family: short.family ?? .text, title: short.title + titleSuffix,
            range: short.range, direction: short.direction, inputs: short.inputs,
            features: features + (across?.features ?? []), source: "VBench-Long (vbench2_beta_long)",
            isRate: short.isRate == true,
            // The trials of a rate are those of all clips together.
            terms: short.isRate == true ? short.terms ?? Self.clipsPart : Self.clipsPart
        ).withTraits(
            margin: short.traits.margin, shortTitle: short.traits.shortTitle.map { $0 + titleSuffix },
            rewards: short.traits.rewards, quantity: short.traits.quantity
        ).withFrameValues(axes, curve: curve, clipSeconds: seconds)
    }

    package var extractors: [ExtractorRegistration] { across?.extractors ?? [] }

    package func demands(framesPerSecond: Double) -> MetricDemands {
        base.demands(framesPerSecond: Double(FrameSubset.clipRate(framesPerSecond)))
    }

    /// Parts: `clips` with the value of each clip that has one, their `clip_numbers` from 0 and first frames `clip_starts`, and
    /// the parts of the short metric, clip after clip.
    /// - Throws: what the short metric throws; `MetricError.leftOut` if no clip has a value.
    package func score(_ video: ClipFeatures) throws -> VideoScore {
        try requireFrames(of: video)
        let windows = FrameSubset.windows(of: video.metadata, seconds: seconds)
        var parts: [String: [Double]] = [:]
        var values: [Double] = []
        var omission = Reason.other("the video has no frames")
        for (number, clip) in try clips(of: video, windows).enumerated() {
            do {
                let score = try base.score(clip)
                values.append(score.value)
                parts.merge(score.parts, uniquingKeysWith: +)
                parts["clip_numbers", default: []].append(Double(number))
                parts[FrameLayout.clipStartsPart, default: []].append(Double(windows[number].lowerBound))
            } catch MetricError.leftOut(_, let reason) {
                omission = reason
            }
        }
        guard !values.isEmpty else { throw MetricError.leftOut(metric: descriptor.id, reason: omission) }
        var score = try across?.score(of: video, within: values) ?? .mean(of: values, part: Self.clipsPart)
        score.parts.merge(parts) { own, _ in own }
        return score
    }

    /// Features with a row for each frame, and for each pair of neighbouring frames.
    private static let ofFrames: Set<FeatureKey> = [
        .dinoFloat, .clipVBenchFloat, .clipOpenAIPIL, .aestheticScores, .musiqScores,
    ]
    private static let ofNeighbours: Set<FeatureKey> = [.pairMAE]

    /// Whether the feature of the whole video serves its clips, so that both protocols share it.
    private static func isReused(_ key: FeatureKey) -> Bool {
        key.isText || ofFrames.contains(key) || ofNeighbours.contains(key)
    }

    private func clips(of video: ClipFeatures, _ windows: [Range<Int>]) throws -> [ClipFeatures] {
        var features: [FeatureKey: [Tensor]] = [:]
        for key in base.descriptor.frameFeatures {
            if Self.isReused(key) {
                let rows = try video.frames(key)
                // A clip of n frames has only n − 1 pairs.
                let unused = Self.ofNeighbours.contains(key) ? 1 : 0
                features[key] = windows.map { rows[$0.lowerBound..<$0.upperBound - unused] }
            } else {
                features[key] = PackedFeatures.unpack(try video.frames(key.of(.clips(seconds: seconds))))
            }
        }
        return windows.enumerated().map { number, window in
            video.part(video.metadata.clip(frames: window.count), frames: features.mapValues { $0[number] })
        }
    }
}

extension LongVariant {
    /// The long variants of all of VBench's dimensions.
    ///
    /// - Parameter short: the metrics of the short protocol.
    static func all(of short: [any PerVideoMetric]) -> [LongVariant] {
        func metric(_ id: String) -> any PerVideoMetric {
            guard let found = short.first(where: { $0.descriptor.id == id }) else {
                preconditionFailure("every dimension of VBench has a metric, found none for \(id)")
            }
            return found
        }
        return VBenchDimension.all.flatMap { dimension in
            let base = metric(dimension.shortMetric)
            var variants = [
                LongVariant(
                    base, id: dimension.metric(.long), titleSuffix: " (long)", seconds: dimension.clipSeconds,
                    across: AcrossClips.byDimension[dimension.name])
            ]
            if let id = dimension.staticMetric(.long), let shortID = dimension.staticMetric(.short) {
                variants.append(
                    LongVariant(
                        metric(shortID), id: id, titleSuffix: " (long)", seconds: dimension.clipSeconds))
            }
            if let id = dimension.otherLongMetric, let seconds = dimension.otherClipSeconds {
                variants.append(
                    LongVariant(base, id: id, titleSuffix: " (long, \(seconds) s clips)", seconds: seconds))
            }
            return variants
        }
    }

    /// Whether an id is that of a long variant.
    package static func isLong(_ id: String) -> Bool { id.contains("@long") }
}

extension MetricDescriptor {
    /// Whether the frame rate decides which frames the metric compares.
    package var dependsOnFrameRate: Bool {
        features.contains(where: \.isTimed) || LongVariant.isLong(info.id)
    }
}

extension MetricRegistry {
    /// Notes about metrics that do not suit the videos as well as others would.
    package static func advice(on ids: [String], for videos: [VideoMetadata]) -> [String] {
        let dimensions = VBenchDimension.all.filter { $0.metrics(.short).contains(where: ids.contains) }
        let count = videos.count {
            $0.areImages != true
                && Double($0.frames ?? 0) >= VBenchDimension.longVideoSeconds * $0.framesPerSecond
        }
        guard let example = dimensions.first, count > 0, !ids.contains(where: LongVariant.isLong) else {
            return []
        }
        return [
            "\(count) of \(CountText.text(videos.count, "video")) \(count == 1 ? "lasts" : "last") 5 seconds or "
                + "more. VBench's leaderboard scores such videos with its long protocol, which gives other values; "
                + "to compare with it, use metrics such as \(example.metric(.long)), or the group vbench-long"
        ]
    }
}
