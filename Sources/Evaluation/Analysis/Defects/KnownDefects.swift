import Foundation
import Statistics

// The defects that every video is checked for. Each states its extent in a video (a percentage of the frames or of the area),
// its effect on a metric, and a remedy. A defect flatters a metric if it improves the score, handicaps it if it worsens the
// score, and distorts it if it may do either.
//
// The effects follow measurements on real clips; see "Defects" in `Benchmarks/Performance/Calibration/README.md`.

extension ConditionDifference.Kind {
    package static let bars = Self.defect(LetterboxBars())
    package static let panels = Self.defect(Panels())
    package static let repeats = Self.defect(RepeatedFrames())
    package static let blank = Self.defect(BlankFrames())
    package static let frozen = Self.defect(FrozenFrames())
    package static let copies = Self.defect(ReferenceCopies())
    package static let names = Self.defect(MisnamedVideos())
    package static let framing = Self.defect(SqueezedPicture())
    package static let thinning = Self.defect(HiddenFlicker())

    package static let knownDefects: [Self] = [
        bars, panels, repeats, blank, frozen, copies, names, framing, thinning,
    ]
}

/// The frames have letterbox bars. Bars that the input image has too are not the model's fault, and do not count.
private struct LetterboxBars: Defect {
    let id = "bars"
    let title = "letterbox bars"

    func extent(in video: InspectedVideo) -> Int { video.file?.percentOfOwnBars ?? 0 }

    func effect(on metric: MetricInfo) -> ConditionDifference.Effect {
        switch metric.reading {
        case .pixelChange: .flatters
        case .consistency: .slight
        case .motion: .none
        case .inputImage, .referencePixels: .handicaps
        case .content, .clipDistribution, .frameDistribution, .unknown: .distorts
        }
    }

    func remedy(for videos: [InspectedVideo], of variant: Variant, among total: Int) -> String? {
        videos.contains { $0.file?.isCropped == true } ? nil : "remove the bars with --crop auto"
    }
}

/// The frames show the input image or the ground truth beside the video.
private struct Panels: Defect {
    let id = "panels"
    let title = "several panels"

    func extent(in video: InspectedVideo) -> Int { video.file?.panel == nil ? 0 : 100 }

    func effect(on metric: MetricInfo) -> ConditionDifference.Effect {
        [.pixelChange, .consistency].contains(metric.reading) ? .flatters : .distorts
    }

    func remedy(for videos: [InspectedVideo], of variant: Variant, among total: Int) -> String? {
        // The crop holds for all videos of the model, so it has to suit most of them.
        let areas = videos.compactMap(\.file?.panel).grouped(by: \.self)
        guard let commonest = areas.max(by: { $0.count < $1.count }), 2 * commonest.count >= total else {
            return nil
        }
        return
            "score only the video's panel with \(ShellWords(["--crop", "\(variant.id)=\(commonest[0])"]).text)"
    }
}

/// Frames are repeated throughout, as after a conversion to a higher frame rate.
private struct RepeatedFrames: Defect {
    let id = "repeats"
    let title = "repeated frames"

    func extent(in video: InspectedVideo) -> Int {
        let hasPauses = video.percent(with: .blank) > 0 || video.percent(with: .freeze) > 0
        if video.file?.repeatsFrames == true { return 100 }
        return !hasPauses && Self.hasExactRepeats(video) ? 100 : 0
    }

    /// Whether an eighth of the frames equal the one before while the others move, as after a conversion from 24 to 30 fps. The
    /// inspection of the pixels finds only more frequent repeats, but also compressed ones.
    private static func hasExactRepeats(_ video: InspectedVideo) -> Bool {
        guard let changes = video.timeline?.motion?.values else { return false }
        let repeats = changes.count { $0 < 0.1 }
        guard repeats > 1, 8 * repeats >= changes.count, repeats < changes.count else { return false }
        // A video that slows down and comes to rest has changes of every size.
        return !changes.contains { (0.1..<0.5).contains($0) }
    }

    func effect(on metric: MetricInfo) -> ConditionDifference.Effect { metric.effectOfStillFrames }

    func remedy(for videos: [InspectedVideo], of variant: Variant, among total: Int) -> String? {
        "score the files as the model made them"
    }
}

/// The video has blank frames.
private struct BlankFrames: Defect {
    let id = "blank"
    let title = "blank frames"
    let extentThatFailsGate: Int? = 0

    func extent(in video: InspectedVideo) -> Int {
        video.file?.isMostlyBlank == true ? 100 : video.percent(with: .blank)
    }

    func effect(on metric: MetricInfo) -> ConditionDifference.Effect { metric.effectOfStillFrames }

    func remedy(for videos: [InspectedVideo], of variant: Variant, among total: Int) -> String? {
        variant.isGenerated || videos.count == total ? nil : "skip those samples with --exclude PATTERN"
    }
}

/// The video stops moving, or only zooms into one image. An object that comes to rest cannot be told from a freeze.
private struct FrozenFrames: Defect {
    let id = "frozen"
    let title = "frozen frames"
    let mention = DefectMention.ifCommon
    let extentThatFailsGate: Int? = 50

    func extent(in video: InspectedVideo) -> Int {
        BlankFrames().extent(in: video) > 50 ? 0 : video.percent(with: .freeze)
    }

    func effect(on metric: MetricInfo) -> ConditionDifference.Effect { metric.effectOfStillFrames }

    func title(of videos: [InspectedVideo]) -> String {
        let zooms = videos.count { $0.timeline?.events?.contains(where: \.isZoom) == true }
        if zooms == 0 { return title }
        return zooms == videos.count ? "only a steady zoom" : "\(title) or only a steady zoom"
    }
}

/// The video is a copy of a reference video. This shows as a Fréchet distance of zero, or as nearly equal pixels.
private struct ReferenceCopies: Defect {
    let id = "copies"
    let title = "copies of the reference videos"
    let mention = DefectMention.ifCommon

    func extent(in video: InspectedVideo) -> Int { video.isInIdenticalSet || hasEqualPixels(video) ? 100 : 0 }

    private func hasEqualPixels(_ video: InspectedVideo) -> Bool {
        guard let (metric, value) = video.pairedScore else { return false }
        if metric.traits.quantity == .structuralSimilarity { return value > 0.9999 }
        if metric.traits.quantity == .perceptualDistance { return value == 0 }
        // An encoded copy has about 40 dB. So has any model in a scene at rest, but its error is no smaller than the motion.
        let error = 255 * pow(10, -value / 20)
        let change = video.timeline?.motion.flatMap { Summary($0.values)?.mean } ?? 0
        let isNearlyExact = value >= 50
        let isEncodedCopy = value >= 35 && error < change
        return isNearlyExact || isEncodedCopy
    }

    func effect(on metric: MetricInfo) -> ConditionDifference.Effect {
        metric.traits.rewards.contains(.copies) ? .flatters : .none
    }

    func title(of videos: [InspectedVideo]) -> String {
        videos.allSatisfy { $0.percent(with: .blank) > 0 }
            ? "the same pixels as blank reference videos" : title
    }
}

/// The video starts from the image of another sample.
private struct MisnamedVideos: Defect {
    let id = "names"
    let title = "the image of another sample"
    // The check of the first frames has its own note.
    let mention = DefectMention.never

    func extent(in video: InspectedVideo) -> Int { video.file?.isMisnamed == true ? 100 : 0 }

    func effect(on metric: MetricInfo) -> ConditionDifference.Effect {
        // Without input images, the first frames show only that one of two models is misnamed, but not which.
        let readsOwnSample = metric.inputs?.contains { $0 != .referenceSet } == true
        return readsOwnSample || metric.reading == .unknown ? .distorts : .none
    }

    func remedy(for videos: [InspectedVideo], of variant: Variant, among total: Int) -> String? {
        "correct the names or the manifest"
    }
}

/// The video shows all of an input image of another shape, and so more of the scene than a rival that crops it.
private struct SqueezedPicture: Defect {
    let id = "framing"
    let title = "a squeezed picture"
    // It is no fault of the model.
    let mention = DefectMention.never

    func extent(in video: InspectedVideo) -> Int { video.file?.isSqueezed == true ? 100 : 0 }

    func effect(on metric: MetricInfo) -> ConditionDifference.Effect {
        // Whether the further parts of the scene are calmer than its centre depends on the scene.
        metric.reading == .content ? .none : .distorts
    }

    func remedy(for videos: [InspectedVideo], of variant: Variant, among total: Int) -> String? {
        Doubt.commonProtocolRemedy
    }
}

/// The frames that `--protocol common` keeps flicker less than all frames of the video, by more than the margin.
private struct HiddenFlicker: Defect {
    let id = "thinning"
    let title = "flicker that the common protocol has dropped"
    let mention = DefectMention.ifCommon

    /// Two videos differ in the defect if one hides a margin more than the other.
    func extent(in video: InspectedVideo) -> Int {
        guard let margins = video.file?.hiddenFlicker, margins > 1 else { return 0 }
        return Int(Double(DefectSurvey.notableGap) * margins)
    }

    func effect(on metric: MetricInfo) -> ConditionDifference.Effect {
        ConditionDifference.effectOfRate(on: metric.reading) == .none ? .none : .flatters
    }
}

extension MetricInfo {
    /// The effect of blank, frozen or repeated frames. They flatter most metrics, because even a distance to real videos
    /// improves if an imperfect model stays with its input image.
    fileprivate var effectOfStillFrames: ConditionDifference.Effect {
        [.motion, .content].contains(reading) ? .none : .flatters
    }
}

extension Variant {
    /// Whether i2vbench generates the videos. A plan tells by the variant's generator, and a report by the lack of a folder.
    var isGenerated: Bool { generator == nil ? folder == nil : kind == .generated }
}
