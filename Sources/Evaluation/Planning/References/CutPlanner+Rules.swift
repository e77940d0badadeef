import Benchmarks
import Generators
import Media

// Derives the rule by which each variant's reference clips are cut from real videos. A variant is a model with one choice of
// settings.
//
// With stride 3 and offset 1, a clip has the real frames 1, 4, 7 and so on. The stride comes from the user's options, or else
// from the model's settings. If neither states it, it is nil and its origin is `.videos`: each video's length and rate will
// decide. It is also nil with `--align time`, where the frame rates decide.
extension CutPlanner {
    /// Returns the rules by variant id.
    ///
    /// - Parameter realLengths: the numbers of frames that occur among the real videos.
    func rules(of variants: [PlannedVariant], realLengths: Set<Int>) -> [String: CutRules.Rule] {
        let ownRules = variants.map { rule(of: $0, realLengths: realLengths) }
        var rules: [String: CutRules.Rule] = [:]
        for (planned, var rule) in zip(variants, ownRules) {
            // A control, such as a still image repeated as a video, has no pace of its own. It follows the ranked models whose
            // videos have its format.
            if planned.variant.isControl == true {
                let ofSameFormat = zip(variants, ownRules)
                    .filter { other, _ in other.variant.competes && other.videoFormat == planned.videoFormat }
                    .map { _, rule in rule }
                if rule.strideOrigin == .videos { rule.takeStride(from: ofSameFormat, orElse: ownRules) }
                let hasOwnOffset = configuration.frameSelection(of: planned.variant).offset != nil
                if !hasOwnOffset, let model = ofSameFormat.withSmallestStride { rule.offset = model.offset }
            }
            rules[planned.variant.id] = rule
        }
        return rules
    }

    /// Returns the rule of a variant, regardless of the other variants.
    private func rule(of planned: PlannedVariant, realLengths: Set<Int>) -> CutRules.Rule {
        let selection = configuration.frameSelection(of: planned.variant)
        var rule = CutRules.Rule(strideOrigin: .videos, offset: selection.offset ?? 0)
        rule.modelStride = planned.abilities?.frameStride
        rule.frames = planned.size?.frames ?? planned.custom?.declaredFrames
        if let size = planned.size {
            rule.format = VideoHeader(
                width: size.width, height: size.height, frames: size.frames,
                rate: planned.videoFormat?.framesPerSecond)
            rule.format?.apply(rate: selection.rate, crop: selection.crop)
        }

        if selection.referenceStride != nil || selection.alignment == .time {
            rule.stride = selection.referenceStride
            rule.strideOrigin = .option
        } else if let stride = rule.modelStride {
            setModelStride(stride, in: &rule, realLengths: realLengths)
        } else if selection.alignment == .index {
            rule.stride = 1
            rule.strideOrigin = .option
        }

        // The fit says how real frames are cropped or stretched to the size of the video. `checksWindow` says whether the first
        // frames must confirm it, which a bundled model needs only if the user crops.
        if let stated = selection.statedFit {
            rule.fit = stated
        } else if configuration.fitting.matchesSize {
            rule.fit = .crop
        } else if let fit = planned.imageFit {
            rule.fit = fit
            rule.checksWindow =
                planned.custom != nil || selection.crop != nil || selection.referenceCrop != nil
        }
        // A video that does not start from the input image cannot confirm anything.
        if planned.variant.generator?.generatesFirstFrame == true {
            rule.fit = rule.fit ?? .crop
            rule.checksWindow = false
        }
        return rule
    }

    /// Gives a rule the stride that its model states, except where the user seems to have cut the real videos already.
    ///
    /// A real video of 16 frames, for a model that makes 16 frames at stride 3, was probably cut with that stride. It must not
    /// be thinned out again.
    private func setModelStride(_ stride: Double, in rule: inout CutRules.Rule, realLengths: Set<Int>) {
        rule.stride = stride
        rule.strideOrigin = .model
        guard stride > 1 else { return }
        guard let modelLength = rule.frames else {
            // The model states no length, so lengths can be compared only once its videos exist. That is done only for real
            // videos that are given apart from a test set.
            if areGivenApart { rule.acceptsCutVideos = true }
            return
        }
        if realLengths == [modelLength] {
            rule.stride = 1
            rule.strideOrigin = .alreadyCut
        } else if realLengths.contains(modelLength) {
            // Only some real videos have the model's length. Those are read at stride 1, and the others at the model's stride.
            rule.acceptsCutVideos = true
        }
    }
}

extension CutRules.Rule {
    /// Gives a control the smallest stride that is stated for the models of its format. Without such models, it takes the
    /// smallest that is stated for any variant, or else 1.
    fileprivate mutating func takeStride(from ofSameFormat: [Self], orElse all: [Self]) {
        let stated = ofSameFormat.filter { $0.strideOrigin != .videos }
        // If all those models leave the stride to their videos, so does the control.
        guard ofSameFormat.isEmpty || !stated.isEmpty else { return }
        let leader = stated.withSmallestStride ?? all.filter { $0.stride != nil }.withSmallestStride
        strideOrigin = .assumed
        stride = leader == nil ? 1 : leader?.stride
        acceptsCutVideos = leader?.acceptsCutVideos
    }
}

extension [CutRules.Rule] {
    /// A rule whose stride is nil is chosen only if no rule has one.
    fileprivate var withSmallestStride: CutRules.Rule? {
        self.min { ($0.stride ?? .infinity) < ($1.stride ?? .infinity) }
    }
}
