import Analysis
import Benchmarks
import Foundation

extension ClipTable {
    /// The reference clips of one model. A clip is the part of a sample's real video that the model's video should show.
    ///
    /// For example, a model makes 16 frames of 256×256 at stride 3. Its clips are the real frames 0, 3, …, 45, brought to
    /// 256×256. The fit says how the model has done that with its input image (cropped, stretched or padded), and the window is
    /// the resulting area.
    ///
    /// `rule` has what options and settings state. Whatever it leaves unknown, such as the length or the fit, is taken from the
    /// majority of the model's videos.
    package struct VariantClips {
        /// The known facts about one of the model's videos.
        struct Video {
            var sample: String
            var format: VideoHeader
            /// The fits that its first frame matches; nil if it was not checked.
            var fits: [ReferenceWindow.Fit]?
        }

        let rule: CutRules.Rule
        /// The reduction that `--protocol common` applies to the model's video and its clip, by sample id.
        let reductions: [String: FrameReduction]
        private let cuts: CutRules
        private let variantIndex: Int
        /// The format of the model's video, by sample id. A sample is absent while that format is unknown.
        private var formats: [String: VideoHeader] = [:]
        /// The number of frames that most videos have. It is nil if that is unknown, or differs from sample to sample.
        private var length: Int?
        /// The way the model fits its input image. It is nil until it is stated or first frames have been checked.
        package private(set) var fit: ReferenceWindow.Fit?
        /// The fits that each checked first frame matches.
        private let matches: [[ReferenceWindow.Fit]]

        init(
            _ cuts: CutRules, variantIndex: Int, videos all: [Video],
            reductions: [String: FrameReduction] = [:]
        ) {
            self.reductions = reductions.filter { cuts.sources[$0.key] != nil }
            self.cuts = cuts
            self.variantIndex = variantIndex
            rule = cuts.rules[variantIndex]
            let videos = all.filter { cuts.sources[$0.sample] != nil }
            matches = videos.compactMap(\.fits)
            for sample in cuts.sources.keys { formats[sample] = rule.format }
            for video in videos.uniqued(by: \.sample) { formats[video.sample] = video.format }

            // One broken video must not give its model other references than the rest have.
            let lengths = videos.compactMap(\.format.frames)
            let majorityLength = lengths.grouped(by: \.self).first { 2 * $0.count > lengths.count }?.first
            length = majorityLength ?? rule.frames
            fit = (rule.fit ?? bestFit).map(simplestFit)
        }

        /// The fit that most first frames match; nil if none was checked.
        private var bestFit: ReferenceWindow.Fit? {
            matches.isEmpty ? nil : ReferenceWindow.Fit.allCases.max { votes(for: $0) < votes(for: $1) }
        }

        private func votes(for fit: ReferenceWindow.Fit) -> Int { matches.count { $0.contains(fit) } }

        /// Returns the first fit that gives the same windows as `fit`, so that models can share clips. For square videos,
        /// `short-side` and `crop` do.
        private func simplestFit(like fit: ReferenceWindow.Fit) -> ReferenceWindow.Fit {
            guard !formats.isEmpty else { return fit }
            let simplest = ReferenceWindow.Fit.allCases.first { other in
                formats.allSatisfy { sample, video in
                    guard let real = cuts.sources[sample]?.header?.size else { return true }
                    return other.windowSize(in: real, for: video.size)
                        == fit.windowSize(in: real, for: video.size)
                }
            }
            return simplest ?? fit
        }

        /// The rule with everything that the videos have told; nil unless they have one size, length and window.
        var completeRule: CutRules.Rule? {
            guard let fit, let length, let first = formats.keys.min(),
                Set(formats.values.map(\.size)).count == 1
            else { return nil }
            var complete = rule
            complete.fit = fit
            complete.checksWindow = false
            complete.modelStride = nil
            complete.frames = length
            complete.format = formats[first]
            complete.format?.frames = length
            return complete
        }

        private func length(of sample: String) -> Int? { length ?? formats[sample]?.frames }

        private func clipPace(of sample: String) -> ClipPace {
            var video = formats[sample]
            video?.frames = length(of: sample)
            return cuts.pace(of: sample, variantIndex: variantIndex, video: video)
        }

        /// Whether the user has yet to state the stride of a sample's clip.
        func isOpen(_ sample: String) -> Bool { clipPace(of: sample) == .open }

        private func clipWithoutFormat(of sample: String) -> ClipSpec? {
            guard
                var clip = cuts.clip(of: sample, variantIndex: variantIndex, step: clipPace(of: sample).step)
            else {
                return nil
            }
            clip.resampler = .window(fit ?? .crop)
            return clip
        }

        /// Real frames per frame of the reduced video; nil without a reduction. It is rounded to two decimals, because
        /// each variant arrives at it from other factors.
        func reducedStride(of sample: String) -> Double? {
            reductions[sample].map {
                (100 * ($0.reference?.step ?? clipPace(of: sample).step * $0.step)).rounded() / 100
            }
        }

        /// The real frame that the reduced video starts with.
        func reducedOffset(of sample: String) -> Int {
            guard let reduction = reductions[sample] else { return rule.offset }
            let skipped = Double(reduction.sourceFrame(of: 0)) * clipPace(of: sample).step
            return reduction.reference?.first ?? rule.offset + Int(skipped.rounded())
        }

        /// Returns the real frames that paired metrics score a video against, counted from the input image. It is nil if they do
        /// not use these clips.
        package func scoredFrames(of sample: String, _ selection: FrameSelection, length: Int) -> [Int]? {
            guard cuts.areCutAlready != true, let source = cuts.sources[sample], var video = formats[sample]
            else { return nil }
            video.frames = length
            var selection = selection
            if rule.offset != 0 { selection.offset = rule.offset }
            let step = cuts.pace(of: sample, variantIndex: variantIndex, video: video).step
            let available = (source.header?.frames ?? .max) - source.inputFrame
            return FramePairing(selection, step: step)
                .scoredReferenceFrames(inVideoOf: length, reducedBy: selection.reduction).filter {
                    $0 < available
                }
        }

        /// The number of the video's frames that the clip has to cover.
        private func neededLength(of sample: String) -> Int? {
            reductions[sample]?.spannedFrames ?? length(of: sample)
        }

        /// The clip before any reduction; nil while the format of the sample's video is unknown.
        func clip(of sample: String, framesPerSecond: Double) -> ClipSpec? {
            guard let frames = neededLength(of: sample), var size = formats[sample]?.size else { return nil }
            if let source = reductions[sample]?.source {
                size = .init(width: source.width, height: source.height)
            }
            var clip = clipWithoutFormat(of: sample)
            clip?.format = TestSetProtocol(
                frames: frames, width: size.width, height: size.height, framesPerSecond: framesPerSecond)
            return clip
        }

        /// Whether a sample's clip is all of its real video, which is then read as it is.
        func isWhole(_ sample: String) -> Bool {
            guard cuts.crop == nil, reductions[sample] == nil, let real = cuts.sources[sample]?.header,
                let frames = real.frames,
                formats[sample]?.size == real.size,
                (fit ?? .crop).windowSize(in: real.size, for: real.size) == real.size
            else { return false }
            return length(of: sample) == frames && clipWithoutFormat(of: sample)?.pairing.step == 1
                && cuts.firstFrame(of: sample, variantIndex: variantIndex) == 0
        }

        /// Whether any real video is read at stride 1 only because of its length.
        var hasCutVideos: Bool {
            cuts.sources.keys.contains {
                cuts.isCutAlready($0, variantIndex: variantIndex, videoLength: length(of: $0))
            }
        }

        /// Whether the real videos are compared as they are.
        package var isUncut: Bool {
            let usable = Set(formats.keys.filter { cuts.sources[$0]?.header != nil }).subtracting(
                shortSamples)
            return !usable.isEmpty && usable.allSatisfy(isWhole)
        }

        /// The samples whose real videos end before their clips do.
        var shortSamples: [String] {
            cuts.sources.keys.sorted().filter { sample in
                guard let available = cuts.sources[sample]?.header?.frames,
                    let clip = clipWithoutFormat(of: sample), let frames = neededLength(of: sample)
                else {
                    return false
                }
                return available < clip.neededFrames(for: frames)
            }
        }

        /// The number of `shortSamples` that would be long enough if their frames were chosen by time, as `--align time` does.
        var samplesRecoveredByTime: Int {
            shortSamples.count { sample in
                guard let real = cuts.sources[sample]?.header, let available = real.frames,
                    let realRate = real.rate,
                    let rate = formats[sample]?.rate, let frames = length(of: sample),
                    var clip = clipWithoutFormat(of: sample)
                else { return false }
                clip.pairing = FramePairing(clip.pairing.selection, step: realRate / rate)
                return available >= clip.neededFrames(for: frames)
            }
        }
    }

}

extension ClipTable.VariantClips {
    /// The length, stride, window and size that all clips of the model have in common.
    package var cut: ClipCut {
        guard reductions.isEmpty else { return reducedCut }
        var cut = ClipCut.uncut
        cut.frames = length
        cut.pace = pace
        cut.offset = rule.offset
        cut.window = fit.flatMap { ClipCut.Window(rawValue: $0.rawValue) }
        cut.width = commonSize?.width
        cut.height = commonSize?.height
        return cut
    }

    private var reducedCut: ClipCut {
        func commonValue<Value: Hashable>(_ values: [Value]) -> Value? {
            Set(values).count == 1 ? values[0] : nil
        }
        let results = reductions.values.map(\.result)
        // The stride of a script that declares no format is known only with its videos.
        let known = reductions.keys.filter { !isOpen($0) && (formats[$0] != nil || rule.stride != nil) }
        let strides = known.compactMap { reducedStride(of: $0) }

        var cut = ClipCut.uncut
        cut.frames = commonValue(results.map(\.frames))
        cut.width = commonValue(results.map(\.width))
        cut.height = commonValue(results.map(\.height))
        cut.offset = reductions.keys.map(reducedOffset).min() ?? rule.offset
        cut.window = .crop
        if let stride = commonValue(strides) {
            cut.pace = .stride(stride)
        } else {
            cut.pace = .rates(strides.isEmpty ? [] : Set(reductions.values.map(\.rate)).sorted())
        }
        return cut
    }

    private var commonSize: ReferenceWindow.Size? {
        let sizes = Set(formats.values.map(\.size))
        return sizes.count == 1 ? sizes.first : nil
    }

    private var pace: ClipCut.Pace {
        if let stride = rule.stride { return .stride(stride) }
        let rates = Set(formats.values.compactMap(\.rate)).sorted()
        if rule.strideOrigin == .videos {
            let readable = formats.keys.filter { cuts.sources[$0]?.header != nil }
            let steps = Set(readable.filter { !isOpen($0) }.map { clipPace(of: $0).step })
            guard let step = steps.first else { return .rates([]) }
            return steps.count == 1 ? .stride(step) : .rates(rates)
        }
        let realRates = cuts.sources.values.compactMap(\.header?.rate).uniqued()
        if realRates.isEmpty { return .stride(1) }
        return rates.count == 1 && realRates.count == 1 ? .stride(realRates[0] / rates[0]) : .rates(rates)
    }

    /// Part of the references' hash, and of the identity of the column of real clips. This text must not change.
    package var storedID: String {
        guard reductions.isEmpty else { return "\(FrameReduction.protocolName): \(reducedCut.formatText)" }
        let windows: [ReferenceWindow.Fit?: String] = [
            .crop: "centre crop", .stretch: "stretched", .pad: "padded",
            .shortSide: "fitted by the short side",
        ]
        let frames = length.map { $0 == 1 ? "1 frame" : "\($0) frames" } ?? "each video's length"
        var stride = rule.stride.map { String(format: "stride %.4g", $0) } ?? "the same times"
        if rule.strideOrigin == .videos, case .stride(let found) = pace {
            stride = String(format: "stride %.4g", found)
        }
        let size = commonSize.map { "\($0.width)×\($0.height)" } ?? "each video's size"
        return "\(frames) at \(stride), \(windows[fit] ?? "fitted like the first frames") to \(size)"
    }
}

// Words the advice and caveats about one model's clips.
extension ClipTable.VariantClips {
    var strideText: String { cut.paceText }

    private var videosOfSameLength: Int {
        cuts.sources.values.count { length != nil && $0.header?.frames == length }
    }
    /// Whether most real videos are exactly as long as the model's.
    private var seemsCutAlready: Bool { 2 * videosOfSameLength > cuts.sources.count }

    /// The advice for real videos that seem to be cut already and are too short for the stride. Otherwise it is nil.
    var strideAdvice: String? {
        guard seemsCutAlready, !hasCutVideos, let stride = rule.stride, stride > 1 else { return nil }
        return
            "\(CountText.text(videosOfSameLength, "real video is", "real videos are")) only as long as the generated ones, "
            + "and too short for \(strideText); if they are cut already, use --reference-stride 1"
    }

    /// Returns a caveat if the options cut the clips at another stride than the model generates at.
    func otherStride(than model: Variant) -> ScoreFact? {
        guard !seemsCutAlready, rule.strideOrigin == .option, let modelStride = rule.modelStride,
            pace != .stride(modelStride)
        else { return nil }
        let note =
            "\(model.withShownTitle.title) generates at stride \(FrameNoteText.number(modelStride)), but the options cut its "
            + "reference clips at \(strideText), so they show other moments"
        return ScoreFact(.otherStride(modelStride), variants: [model.id], note: note)
    }

    /// Returns a caveat unless most first frames match the window of the clips.
    func otherWindow(than model: Variant) -> ScoreFact? {
        guard let fit, let bestFit, 2 * votes(for: fit) < matches.count else { return nil }
        let remedy: String
        let hasBestFitMajority = 2 * votes(for: bestFit) > matches.count
        if !hasBestFitMajority {
            remedy =
                "if the model saw another part or frame, state it with --reference-fit, --reference-crop or --reference-offset"
        } else if FrameSelection.Fit(rawValue: bestFit.rawValue) != nil {
            remedy = "they match with --reference-fit \(bestFit.rawValue)"
        } else {
            remedy = "they match without --match-size, --reference-fit and the script's image_fit"
        }
        let wrong = matches.count - votes(for: fit)
        let kind = ScoreFact.Kind.otherWindow(videos: wrong, checked: matches.count)
        return ScoreFact(
            kind, variants: [model.id], note: "\(model.withShownTitle.title): \(kind.text()); \(remedy)")
    }
}
