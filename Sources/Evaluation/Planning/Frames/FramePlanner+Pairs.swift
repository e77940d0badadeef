import Analysis
import Benchmarks
import Files
import Foundation
import Hashing
import Media

/// How one video is aligned with its reference video. The two together are called a pair.
///
/// The pace is the number of reference frames that one frame of the video spans: at a pace of 3, frames 0, 1 and 2 are compared
/// with the real frames 0, 3 and 6. It usually follows from the lengths and frame rates of the two. A custom model may reveal
/// these only with its finished videos, so its pairs have a pending rule, which is applied then.
struct PlannedPair: Sendable {
    /// The rule that decides the pace after a custom model has generated the video.
    enum PendingRule { case ratesAlone, lengthsAndRates }

    var selection = FrameSelection()
    /// The number of reference frames per video frame. With a pending rule, it is only a guess from the model's description.
    fileprivate(set) var pace = ClipPace.stride(1)
    fileprivate(set) var pendingRule: PendingRule?
    /// Whether an option, the model or a protocol has set the stride and the offset. Stated values raise no `ClipQuestion`.
    fileprivate(set) var isStrideStated = true
    fileprivate(set) var isOffsetStated = false
    /// Whether a custom model generates the video, so that only the run can look at its frames.
    fileprivate var isCheckedLater = false
    /// The formats of the video and of its reference video. They are nil unless the pace depends on them.
    fileprivate var video: VideoHeader?
    fileprivate var real: VideoHeader?
    fileprivate var inputFrame = 0

    func pace(for pair: VideoPairs.Video) -> ClipPace {
        guard let pendingRule, pair.frames != nil, let video = header(of: pair), let real else { return pace }
        switch pendingRule {
        case .ratesAlone: return ClipPace(followingRatesOf: video, in: real)
        case .lengthsAndRates:
            return ClipPace(of: video, in: real, inputFrame: inputFrame, offset: selection.offset ?? 0)
        }
    }

    /// Returns the frame rate of the reference video divided by that of the video, or nil if either is unknown.
    func rateRatio(for pair: VideoPairs.Video) -> Double? {
        header(of: pair).flatMap { real?.rate(over: $0) }
    }

    private func header(of pair: VideoPairs.Video) -> VideoHeader? {
        guard pendingRule != nil, let frames = pair.frames, var header = video else { return video }
        header.frames = frames
        header.rate = selection.rate ?? pair.rate
        return header
    }

    /// Identifies the frames that a video is compared with, also before it exists. It is empty for the default.
    var id: String {
        // A custom model's videos are checked for a `ClipQuestion` during the run. The mark keeps scores that were stored
        // without that check from being reused as if they had passed it.
        let mark = isCheckedLater ? " checked" : ""
        guard let pendingRule else { return FramePairing(selection, step: pace.step).id + mark }
        let rule = pendingRule == .ratesAlone ? "rates" : "lengths and rates"
        return "\(FramePairing(selection).id) by \(rule) \(real?.rate ?? 0)\(mark)"
    }
}

/// How the videos of a plan are aligned with their reference videos.
struct PlannedPairs: Sendable {
    fileprivate var pairs: [PlannedFrames.Address: PlannedPair] = [:]
    /// The positions of the variants whose stride depends on a length that only their videos will tell.
    fileprivate(set) var awaitingLength: Set<Int> = []
    /// The facts about the alignment that readers of the scores should know.
    fileprivate(set) var facts: [ScoreFact] = []

    subscript(video: PlannedFrames.Address) -> PlannedPair {
        var anySeed = video
        anySeed.seed = nil
        return pairs[video] ?? pairs[anySeed] ?? PlannedPair()
    }

    /// A line for each pair whose frames are not the default ones, for the hash that tells runs apart.
    var identities: [String] {
        pairs.filter { !$0.value.id.isEmpty }.map { $0.key.key + $0.value.id }.sorted()
    }
}

extension FramePlanner {
    /// An unusual property of one pair, which the report mentions.
    private struct Remark {
        enum Kind { case byTime, equalLength, shortReference, aspectRatio }

        var kind: Kind
        var variant: String
        var name: String
        var video: VideoHeader
        var reference: VideoHeader
    }

    /// Aligns every video with its reference video.
    ///
    /// - Throws: `RunnerError.option` if alignment by time is asked for and a rate is unknown.
    func pairs(with clips: VideoPairs, _ samples: [Sample], fitting: PairFitting) throws -> PlannedPairs {
        var result = PlannedPairs()
        var remarks: [Remark] = []
        var reader = VideoHeader.Reader(makeDecoder)
        let samplesByID = Dictionary(uniqueKeysWithValues: samples.map { ($0.id, $0) })
        let pairedByTime = Set(frames.samplesPairedByTime ?? [])
        for video in videos {
            let variantIndex = video.address.variantIndex
            var pair = PlannedPair(selection: frames.selection(of: video.address))
            // Frames are paired as the model has made them. Both are reduced afterwards.
            pair.selection.reduction = nil
            pair.isCheckedLater = video.isCustom
            pair.isOffsetStated = pair.selection.offset != nil
            if let offset = clips.cuts?.rules[variantIndex].offset, offset != 0 {
                pair.selection.offset = offset
            }
            pair.pace = .stride(pair.selection.referenceStride ?? 1)
            defer { result.pairs[video.address] = pair }

            // If the rule for cutting this variant's clips has a stride, no rates need to be read. The exception is a real
            // video that is exactly as long as the generated one: it may count as cut already, and then has stride 1.
            if let cuts = clips.cuts, let stride = cuts.rules[variantIndex].stride {
                var length = cuts.rules[variantIndex].frames
                if cuts.rules[variantIndex].acceptsCutVideos == true {
                    if let path = video.path { length = try reader.headerWithLength(of: path)?.frames }
                    if video.path == nil, length == nil { result.awaitingLength.insert(variantIndex) }
                }
                let isCut = cuts.isCutAlready(
                    video.address.sample, variantIndex: variantIndex, videoLength: length)
                pair.pace = .stride(isCut ? 1 : stride)
                continue
            }
            // A test set's protocol has chosen the frames of its clips already.
            guard let path = clips.file(at: video.key), let sample = samplesByID[video.address.sample],
                !clips.isPreparedByTestSet(sample)
            else { continue }

            let mayCropReference =
                fitting.matchesSize && pair.selection.referenceFit == nil && clips.cuts == nil
            try readHeaders(
                of: video, and: path, into: &pair, clips.cuts, findsBars: mayCropReference, &reader)
            guard let header = pair.video, let real = pair.real else { continue }
            let name =
                (frames.variants.count > 1 ? "\(video.variant.id)/" : "")
                + (video.path?.fileName ?? sample.id)
            try Self.decidePace(of: &pair, video, name: name, hasProtocol: clips.hasProtocol)
            if pairedByTime.contains(sample.id), !pair.isStrideStated {
                pair.pace = pair.pace.following(real.rate(over: header))
                pair.pendingRule = nil
            }

            var kinds: [Remark.Kind] = []
            switch pair.pace {
            case _ where pair.pendingRule != nil || !video.variant.competes: break
            case .byTime: kinds.append(.byTime)
            case .sameLength: kinds.append(.equalLength)
            case .shortReference: kinds.append(.shortReference)
            case .stride, .open: break
            }
            if mayCropReference, header.size.hasOtherShape(than: real.size) { kinds.append(.aspectRatio) }
            remarks += kinds.map {
                Remark(kind: $0, variant: video.variant.id, name: name, video: header, reference: real)
            }
        }
        result.facts = remarks.grouped(by: \.kind).map(Self.fact)
        return result
    }

    /// Stores the size, rate and length of the video and of its reference video in `pair`, after the user's options for rates
    /// and crops. Counting frames is slow, so it is done only if the rates alone do not decide the pace.
    ///
    /// - Parameter findsBars: whether the size has to be that of the picture which `--crop auto` keeps.
    private func readHeaders(
        of video: Video, and path: String, into pair: inout PlannedPair, _ cuts: CutRules?, findsBars: Bool,
        _ reader: inout VideoHeader.Reader
    ) throws {
        let selection = pair.selection
        let expected = cuts?.rules[video.address.variantIndex].format ?? video.expected
        guard var header = try video.path.map({ try reader.header(of: $0) }) ?? expected else { return }
        var crop = selection.crop
        if crop == .auto, findsBars, let file = video.path {
            crop = try reader.picture(of: file).map(FrameCrop.window)
        }
        header.apply(rate: selection.rate, crop: crop)
        if video.isCustom { header.frames = video.declaredFrames }

        let source = cuts?.sources[video.address.sample]
        guard var real = try source?.header ?? reader.header(of: path) else { return }
        if source == nil {
            real.apply(
                rate: frames.selection(ofReference: try? FileHash.of(path)).referenceRate,
                crop: selection.referenceCrop)
        }
        let hasEqualKnownRates = header.rate != nil && header.rate == real.rate
        if !hasEqualKnownRates || video.isCustom {
            header.frames = try header.frames ?? video.path.flatMap { try reader.length(of: $0) }
            if source == nil {
                let limit = header.frames.map {
                    VideoHeader.lengthBeyond(
                        $0, stride: real.rate(over: header) ?? 1, offset: selection.offset ?? 0)
                }
                real.frames = try reader.length(of: path, exactUpTo: video.isCustom ? .max : limit ?? .max)
            }
        }
        pair.video = header
        pair.real = real
        pair.inputFrame = source?.inputFrame ?? 0
    }

    /// Sets the pace of a pair unless `--align index` or `--reference-stride` has set it.
    ///
    /// `--align time` uses the ratio of the frame rates. Otherwise lengths and rates decide. If they leave the pace `open`
    /// (undecided), the test set's protocol or the model's own stride settles it; without either, the user is asked later.
    private static func decidePace(
        of pair: inout PlannedPair, _ video: Video, name: String, hasProtocol: Bool
    ) throws {
        let selection = pair.selection
        guard let header = pair.video, let real = pair.real, selection.alignment != .index,
            selection.referenceStride == nil
        else { return }

        if selection.alignment == .time {
            guard real.rate(over: header) != nil else {
                throw RunnerError.option(
                    "--align", expected: "known frame rates for “time”",
                    found: "\(header.rate == nil ? "" : "the reference of ")\(name), which states none",
                    advice: "Give the rate with \(header.rate == nil ? "--fps" : "--reference-fps").")
            }
            pair.pace = ClipPace(followingRatesOf: header, in: real)
            if video.isCustom { pair.pendingRule = .ratesAlone }
            return
        }

        pair.pace = ClipPace(of: header, in: real, inputFrame: pair.inputFrame, offset: selection.offset ?? 0)
        if hasProtocol {
            // A dataset that prescribes no stride pairs its longer videos by time.
            if pair.pace == .open { pair.pace = ClipPace(followingRatesOf: header, in: real) }
            return
        }
        if let stride = video.modelStride {
            if pair.pace == .open { pair.pace = .stride(stride) }
            return
        }
        pair.isStrideStated = false
        guard video.isCustom else { return }
        pair.pendingRule = .lengthsAndRates
        if !video.isRateDeclared { pair.pace = .stride(1) }
    }

    private static func fact(_ remarks: [Remark]) -> ScoreFact {
        let kind: ScoreFact.Kind =
            switch remarks[0].kind {
            case .byTime: .pairedByTime
            case .equalLength, .shortReference: .pairedByIndex
            case .aspectRatio: .croppedReferences
            }
        return ScoreFact(kind, variants: remarks.map(\.variant).uniqued(), note: note(remarks))
    }

    private static func note(_ remarks: [Remark]) -> String {
        let first = remarks[0]
        let subject = FrameNoteText.videos(remarks.map(\.name))
        let rates =
            "\(subject): the frame rate differs from the reference's (\(FrameNoteText.rates(remarks.compactMap(\.video.rate))) "
            + "against \(FrameNoteText.rates(remarks.compactMap(\.reference.rate))))"
        switch first.kind {
        case .byTime:
            return
                "\(rates), but both last equally long, so frames of the same time are compared"
        case .equalLength:
            return
                "\(rates), but the clips have the same length, so frames are compared by number; "
                + "if both rates are right, use --align time --match-length"
        case .shortReference:
            return "\(rates), but the reference is shorter, so frames are compared by number; "
                + "if both rates are right, use --align time --match-length"
        case .aspectRatio:
            return
                "\(subject): the aspect ratio differs from the reference's (such as \(first.video.size) against "
                + "\(first.reference.size)), so the reference was cropped; if the model stretched its input, "
                + "use --reference-fit stretch"
        }
    }
}

extension VideoHeader {
    package var size: ReferenceWindow.Size { .init(width: width, height: height) }

    /// Returns the length from which a reference video is clearly longer than a clip of `frames` frames; see `ClipPace`.
    static func lengthBeyond(_ frames: Int, stride: Double, offset: Int) -> Int {
        let spanned = min(Double(frames + 2) * max(1, stride), Double(Limits.frames))
        return max(0, offset) + Int(spanned.rounded(.up))
    }

    mutating func apply(rate given: Double?, crop: FrameCrop?) {
        rate = given ?? rate
        guard let window = crop?.window(width: width, height: height) else { return }
        width = window.width
        height = window.height
    }
}

extension ReferenceWindow.Size {
    /// Whether the aspect ratios differ by more than rounding a side explains.
    package func hasOtherShape(than other: Self) -> Bool {
        // The cross products are equal for equal aspect ratios. A difference of 2 % is tolerated.
        let smaller = min(width * other.height, height * other.width)
        let larger = max(width * other.height, height * other.width)
        return 100 * larger > 102 * smaller
    }
}

/// Phrases that the notes on frames share.
package enum FrameNoteText {
    /// Returns a text such as `5 videos (a.mp4, b.mp4, c.mp4 and 2 more)`.
    package static func videos(_ names: [String]) -> String {
        let more = names.count > 3 ? " and \(names.count - 3) more" : ""
        return "\(CountText.text(names.count, "video")) (\(names.prefix(3).joined(separator: ", "))\(more))"
    }

    /// Returns a text such as `16 fps` or `24 to 30 fps`.
    package static func rates(_ rates: [Double]) -> String {
        [rates.min(), rates.max()].compactMap(\.self).map(number).uniqued().joined(separator: " to ") + " fps"
    }

    package static func number(_ value: Double) -> String { String(format: "%.4g", value) }
}
