import Analysis
import Metrics

/// Works out which metrics each frame option of a plan, such as `--crop` or `--fps`, changes, and words that as notes.
///
/// An option seldom affects all metrics. For example, `--conditioning-frames 1` makes PSNR skip the first frame, but FID still
/// reads it. The report therefore names the affected metrics with each option.
package struct FrameOptionEffects {
    /// One option with its value, and the variants and metrics that it affects.
    private struct Use {
        /// Such as `--crop right`.
        var words: String
        /// Ids of the variants; empty for all.
        var variants: [String]
        var metrics: [String]
    }

    private let plan: RunPlan
    private var uses: [Use] = []

    package init(_ plan: RunPlan) {
        self.plan = plan
        guard let frames = plan.hashed.frames else { return }
        let models = plan.variants.indices.filter { plan.variants[$0].kind != .reference }
        let groups = models.grouped { frames.variants[$0] }
        for group in groups {
            let variants = groups.count > 1 ? group.map { plan.variants[$0].id } : []
            for (option, value) in frames.variants[group[0]].options {
                let changed = plan.metrics.filter { changes(option, $0, ofVariant: group[0]) }
                uses.append(
                    Use(words: "\(option.flag) \(value)", variants: variants, metrics: changed.map(\.id)))
            }
        }
    }

    /// The notes for the report. Options that change the same metrics share a note. One that changes none is named too,
    /// because the page shows it in the command.
    package var notes: [Note] {
        uses.grouped { [$0.variants, $0.metrics] }.map { usesOfNote -> Note in
            let use = usesOfNote[0]
            let words = usesOfNote.map(\.words).joined(separator: " ")
            guard !use.metrics.isEmpty else {
                return .routine("frames\(owners(of: use)) were selected with \(words) for no metric here")
            }
            let changesAll = use.metrics.count == plan.metrics.count
            let scope = changesAll ? "all metrics" : use.metrics.joined(separator: ", ")
            return .fact(
                ScoreFact(
                    .frameOptions(words), variants: use.variants, metrics: changesAll ? nil : use.metrics,
                    note: "frames\(owners(of: use)) were selected with \(words) for \(scope)"))
        }
    }

    private func owners(of use: Use) -> String {
        use.variants.isEmpty ? "" : " of \(use.variants.joined(separator: ", "))"
    }

    private func changes(_ option: FrameOptions.Option, _ metric: MetricInfo, ofVariant variantIndex: Int)
        -> Bool
    {
        // A custom metric opens the file itself.
        guard metric.program == nil else { return false }
        let readsPairs = metric.neededInputs.contains(.realClip)
        let readsSet = metric.neededInputs.contains(.referenceSet)
        // A plan with `cuts` takes its reference set from the samples' own videos, aligned as for paired metrics. Any other set
        // is only cropped and thinned out.
        let readsClips = readsPairs || (readsSet && plan.hashed.cuts != nil)
        let isCutByTime = plan.hashed.cuts?.rules[variantIndex].stride == nil

        switch option {
        case .crop:
            return true
        case .fps:
            let isTimed = (try? MetricRegistry.metric(metric.id))?.descriptor.dependsOnFrameRate == true
            return isTimed || readsPairs || (readsClips && isCutByTime)
        case .conditioningFrames, .lastConditioningFrames:
            return readsPairs && !metric.id.hasSuffix("with-first")
        case .align, .referenceOffset:
            return readsClips
        case .referenceFit:
            return readsClips || metric.readsImageWindow
        case .referenceFPS, .referenceCrop, .referenceStride:
            return readsPairs || readsSet
        }
    }
}
