/// A flaw that more than a tenth of a variant's videos have throughout. Readers are told of it whether or not it costs a verdict.
package struct ModelDefect: Sendable, Hashable {
    package enum Kind: Sendable { case blank, frozen, copy, bars, panels, repeats }

    package var kind: Kind
    package var variant: String
    /// Numbers of videos.
    package var affected: Int
    package var inspected: Int
    /// How many of the affected videos only look as if they had the defect: a frozen one zooms, and a copy has blank frames that its
    /// reference has too. The metrics reward them in the same way, so that changes only the words.
    var lookalikes = 0

    /// Whether it makes all scores of the variant doubtful.
    package var isSevere: Bool { 2 * affected >= inspected }

    /// Whether further videos may be affected. Not every zoom into a still image is detected, and no pan is.
    package var isLowerBound: Bool { kind == .frozen && lookalikes > 0 && affected < inspected }

    /// What the affected videos are called.
    package var subject: String {
        let areAllLookalikes = lookalikes == affected
        switch kind {
        case .bars: return "Videos with letterbox bars"
        case .panels: return "Videos with several panels, which are scored together"
        case .repeats: return "Videos with repeated frames"
        case .blank: return "Blank videos"
        case .frozen where lookalikes == 0: return "Frozen videos"
        case .frozen:
            return areAllLookalikes ? "Videos that only zoom" : "Videos that are frozen or only zoom"
        case .copy where lookalikes == 0: return "Copies of the reference videos"
        case .copy:
            return areAllLookalikes
                ? "Blank frames that the reference videos have too"
                : "Copies of the reference videos, or blank frames in both"
        }
    }

    /// The fact that it states with numbers.
    package var fact: ScoreFact.Kind? {
        switch kind {
        case .blank: .blankFrames
        case .bars: .bars
        case .panels: .panels
        case .repeats: .repeatedFrames
        case .frozen, .copy: nil
        }
    }

    /// Whether a doubt is about the same videos.
    package func explains(_ caveat: Caveat) -> Bool {
        let flaw: ConditionDifference.Kind =
            switch kind {
            case .blank: .blank
            case .frozen: .frozen
            case .copy: .copies
            case .bars: .bars
            case .panels: .panels
            case .repeats: .repeats
            }
        return caveat.doubt?.outcome == .withheld && caveat.doubt?.difference.kind == flaw
            && caveat.variants == [variant]
    }

    func affects(_ metric: MetricInfo) -> Bool {
        switch kind {
        case .blank, .bars, .panels: true
        case .frozen, .repeats: !metric.readsOnlyFirstFrame
        case .copy: metric.traits.rewards.contains(.copies)
        }
    }

    static func all(in content: ReportContent, _ flaws: VideoFlaws) -> [ModelDefect] {
        let timelines = Dictionary(grouping: content.timelines, by: \.video.variantID)
        let copies = Dictionary(grouping: flaws.copies, by: \.variantID)
        var found: [ModelDefect] = []
        for variant in content.variants.filter(\.competes).map(\.id) {
            let inspected = timelines[variant, default: []].filter { $0.events != nil }
            if let copied = copies[variant] {
                let blank = inspected.count {
                    flaws.copies.contains($0.video) && $0.percent(with: .blank) > 0
                }
                found.append(
                    ModelDefect(
                        kind: .copy, variant: variant, affected: copied.count,
                        inspected: content.videos(of: variant).count, lookalikes: blank))
            }
            for kind in [Kind.blank, .frozen] {
                let affected = inspected.filter { defect(of: $0) == kind }
                let zooming = affected.count { $0.events?.contains(where: \.isZoom) == true }
                found.append(
                    ModelDefect(
                        kind: kind, variant: variant, affected: affected.count, inspected: inspected.count,
                        lookalikes: zooming))
            }
        }
        found += content.variants.filter(\.competes).flatMap { ofFiles(of: $0.id, in: content) }
        return found.filter { !Shortage.tolerates($0.affected, of: $0.inspected) }
    }

    private static func ofFiles(of variant: String, in content: ReportContent) -> [ModelDefect] {
        let videos = content.storedVideos[variant] ?? []
        // Bars that come from the input images have no fact.
        let hasOwnBars = content.facts.contains { $0.kind == .bars && $0.variants.contains(variant) }
        let barred = videos.count {
            hasOwnBars && Int($0.format.values[.bars] ?? "") ?? 0 >= FrameCrop.notableBars
        }
        let counts: KeyValuePairs<Kind, Int> = [
            .bars: barred, .panels: videos.count { $0.flaws.contains(.panels) },
            .repeats: videos.count { $0.flaws.contains(.repeats) },
        ]
        return counts.map { ModelDefect(kind: $0, variant: variant, affected: $1, inspected: videos.count) }
    }

    private static func defect(of video: ReportContent.Timeline) -> Kind? {
        if video.percent(with: .blank) > 50 { return .blank }
        return video.percent(with: .freeze) > 50 ? .frozen : nil
    }
}
