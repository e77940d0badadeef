import Statistics

/// The properties of a metric that decide how reports name, test and rank it. Most are read from its `MetricTraits`.
extension MetricInfo {
    /// The name to use inside a sentence, without its qualifier: `ISIM` for `ISIM, first frame`.
    package var familyName: String { Phrase.name(self).replacing(#/ \(.*/#, with: "") }

    /// 1 if higher values are better or neither is, otherwise −1.
    package var sign: Double { direction == .lower ? -1 : 1 }

    package var traits: MetricTraits { declaredTraits ?? MetricTraits(family: family, inputs: inputs ?? []) }

    /// The margin that `--margin auto` gives this metric, in the units of the tables.
    package var automaticMargin: EquivalenceMargin {
        switch traits.margin {
        case .points(let count): .absolute(scale == 100 ? count : count * scale / 100)
        case .absolute(let width): .absolute(width)
        case .percent(let share): .percent(share)
        }
    }

    /// The title for a narrow column.
    package var shortTitle: String { traits.shortTitle ?? title }

    /// Whether a static video scores well. Such a metric names no winner by itself.
    package var favoursStaticVideos: Bool { direction != .neither && traits.rewards.contains(.staticVideos) }

    /// Whether a video can gain in it just by moving less. That includes PSNR, SSIM and LPIPS, to which any motion that the
    /// reference video lacks is an error.
    package var rewardsStillness: Bool {
        favoursStaticVideos
            || [.peakSignalToNoise, .structuralSimilarity, .perceptualDistance].contains(traits.quantity)
    }

    var readsOnlyFirstFrame: Bool { traits.reads == .firstFrame }

    package var isFrechetDistance: Bool { traits.quantity == .frechetDistance }

    /// Whether this is dynamic degree or flow magnitude. Both come from optical flow, which noise and blur hardly change.
    package var measuresMotion: Bool { traits.quantity == .motion }

    /// Whether a report may call one value better than another. VBench prefers more motion, but a broken model has more, too.
    package var measuresQuality: Bool { direction != .neither && !measuresMotion }

    /// The metric without a preferred direction if it measures motion, so that the pages' verdicts are “higher” and “lower”.
    /// Tables, files and the gate keep the direction.
    var withNeutralMotion: MetricInfo {
        guard measuresMotion else { return self }
        var metric = self
        metric.direction = .neither
        return metric
    }
}
