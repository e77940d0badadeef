import Statistics

extension MetricInfo {
    /// Inside a sentence, without the variant: `ISIM` for `ISIM, first frame`.
    package var familyName: String { Phrase.name(self).replacing(#/ \(.*/#, with: "") }

    /// 1 if higher values are better or neither is, otherwise −1.
    package var sign: Double { direction == .lower ? -1 : 1 }

    package var traits: MetricTraits { declaredTraits ?? MetricTraits(family: family, inputs: inputs ?? []) }

    /// What `--margin auto` means for this metric, in the units of the tables.
    package var automaticMargin: EquivalenceMargin {
        switch traits.margin {
        case .points(let count): .absolute(scale == 100 ? count : count * scale / 100)
        case .absolute(let width): .absolute(width)
        case .percent(let share): .percent(share)
        }
    }

    /// The title for a narrow column.
    package var shortTitle: String { traits.shortTitle ?? title }

    /// Such a metric names no winner by itself.
    package var favoursStaticVideos: Bool { direction != .neither && traits.rewards.contains(.staticVideos) }

    /// Whether a video can gain in it just by moving less. That includes PSNR, SSIM and LPIPS, to which any motion that the
    /// reference video lacks is an error.
    package var rewardsStillness: Bool {
        favoursStaticVideos
            || [.peakSignalToNoise, .structuralSimilarity, .perceptualDistance].contains(traits.quantity)
    }

    var readsOnlyFirstFrame: Bool { traits.reads == .firstFrame }

    package var isFrechetDistance: Bool { traits.quantity == .frechetDistance }

    /// Dynamic degree and flow magnitude. Both come from optical flow, which noise and blur hardly change.
    package var measuresMotion: Bool { traits.quantity == .motion }

    /// Whether a report may call one value better than another. VBench prefers more motion, but a broken model has more, too.
    package var measuresQuality: Bool { direction != .neither && !measuresMotion }

    /// For the tests of the pages, whose verdicts on motion are “higher” and “lower”. Tables, files and the gate keep the direction.
    var withNeutralMotion: MetricInfo {
        guard measuresMotion else { return self }
        var metric = self
        metric.direction = .neither
        return metric
    }
}
