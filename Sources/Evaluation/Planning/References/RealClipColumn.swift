import Analysis
import Benchmarks
import Media

/// The variant that `--real-clips` adds. It scores the reference clips like a model's videos, so that tables get a column which
/// shows what real motion achieves.
///
/// The clips are cut from the samples' real videos with the length, stride and size of one model. They are stored before any
/// model has generated, so these have to be known when the plan is made.
package struct RealClipColumn {
    let variant: PlannedVariant
    let rule: CutRules.Rule
    /// The position of the variant whose clips these are.
    let modelIndex: Int
    /// The frame options of the model, as far as they concern its references.
    private(set) var selection: FrameSelection
    let note: String

    /// Takes the clips of the first model whose cut is known.
    ///
    /// - Parameter videosHash: changes with the content of any real video.
    /// - Throws: `RunnerError.option` if there is no such model.
    init(_ cuts: CutPlanner.Result?, variants: [PlannedVariant], videosHash: String, _ planner: FramePlanner)
        throws
    {
        guard let cuts else {
            throw RunnerError.option(
                "--real-clips", expected: "a real video for each sample",
                found: "images alone, a published protocol or unrelated reference videos",
                advice: "Remove the option.")
        }
        let videos = try planner.finishedVideos(checkedAgainst: cuts)
        let hasModel = variants.contains(where: \.variant.competes)
        for (index, planned) in variants.enumerated() {
            let isCandidate = hasModel ? planned.variant.competes : planned.variant.isControl == true
            guard isCandidate else { continue }
            let clips = ClipTable.VariantClips(cuts.cuts, variantIndex: index, videos: videos[index] ?? [])
            guard let rule = clips.completeRule else { continue }
            let hasUnknownStride = planned.variant.competes && cuts.files.keys.contains(where: clips.isOpen)
            if hasUnknownStride {
                throw RunnerError.option(
                    "--real-clips", expected: "a known stride for \(planned.variant.withShownTitle.title)",
                    found: "longer real videos of another or an unknown frame rate",
                    advice: "Add --reference-stride N if one frame spans N real frames.")
            }

            self.rule = rule
            modelIndex = index
            variant = Self.variant(cutBy: rule, cuts, videosHash: videosHash, planner)
            note =
                "the column “real clips” has the reference clips of \(planned.variant.withShownTitle.title) (\(clips.cut.formatText)), "
                + "encoded like generated videos"
            selection = planner.frames.variants[index]
            selection.crop = nil
            selection.rate = nil
            return
        }
        throw RunnerError.option(
            "--real-clips", expected: "a model whose videos have one known size, length and window",
            found: "none", advice: "Let the script declare width, height, frames, fps and image_fit.")
    }

    /// The settings of such a column, without the hash of its sources.
    package static func cut(of variant: Variant) -> [String: String]? {
        variant.generator?.settings.filter { $0.key != "videos" }
    }

    /// Makes the variant whose videos are the reference clips.
    private static func variant(
        cutBy rule: CutRules.Rule, _ ownCuts: CutPlanner.Result, videosHash: String, _ planner: FramePlanner
    )
        -> PlannedVariant
    {
        var cuts = ownCuts.cuts
        cuts.rules = [rule]
        let clips = ClipTable.VariantClips(cuts, variantIndex: 0, videos: [])
        // Motion metrics read frames by time, so the clips play at the rate of the model's videos.
        let rate = rule.format?.rate ?? planner.settings.framesPerSecond

        var variant = Variant.reference
        variant.generator?.settings = [
            "cut": clips.storedID, "offset": "\(rule.offset)", "fps": "\(rate)",
            "options": planner.frames.shared.text, "videos": videosHash,
        ]
        var planned = PlannedVariant(
            variant,
            .reference { sample in
                guard let path = ownCuts.files[sample.id],
                    let clip = clips.clip(of: sample.id, framesPerSecond: rate)
                else { return nil }
                let reader = try ClipReader(clip, in: VideoReader(path: path))
                var frames: [RGBImage] = []
                while let frame = try reader.next() { frames.append(frame) }
                return frames
            })
        planned.realClipRate = rate
        return planned
    }
}
