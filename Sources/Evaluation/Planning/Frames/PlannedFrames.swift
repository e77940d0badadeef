/// The `FrameSelection` of every video of a plan. A plan omits it if all videos have the default selection.
///
/// A selection says which frames and pixels of a video are scored, from options such as `--crop`, `--fps` and
/// `--reference-stride`. Each variant has one, and `selection(of:)` adds the exceptions for single videos.
package struct PlannedFrames: Sendable, Hashable, Codable {
    /// The selection of each variant, by its index.
    package var variants: [FrameSelection] = []
    /// The selection that applies to the reference set.
    package var shared = FrameSelection()
    /// Frame rates from the column `fps` of a manifest, by `Address.key`.
    var rates: [String: Double] = [:]
    /// Frame rates of reference videos from that column, by SHA-256 of the file.
    var referenceRates: [String: Double] = [:]
    /// The area between the bars of each input image that has bars, by sample. Those bars belong to the scene that the models
    /// were given, so `FrameCrop.auto` leaves the videos of these samples whole. It is nil without such images or without that
    /// crop.
    var inputPictures: [String: FrameCrop.Window]?
    /// The change that `--protocol common` makes to each video, by `Address.key`. It is nil without that protocol.
    package var common: [String: CommonVideo]?
    /// The samples whose videos that protocol pairs with their reference by time, unless a stride is stated; nil without any.
    var samplesPairedByTime: [String]?
    /// The finished videos whose header is wrong about their rate or hides pauses, by `Address.key`; nil without any.
    var timings: [String: FrameSelection.Timing]?

    private enum CodingKeys: String, CodingKey {
        case variants = "systems", shared, rates, referenceRates, inputPictures, common, timings,
            samplesPairedByTime
    }

    /// One video of a plan.
    struct Address: Sendable, Hashable {
        var variantIndex: Int
        var sample: String
        /// The seed, or nil for all seeds of a generated variant.
        var seed: Int?

        var key: String { "\(variantIndex) \(seed ?? 0) \(sample)" }
    }

    var isDefault: Bool {
        shared.isDefault && variants.allSatisfy(\.isDefault) && rates.isEmpty && referenceRates.isEmpty
            && common == nil && timings == nil
    }

    package var removesBars: Bool { variants.contains { $0.crop == .auto } }

    var noteOnInputBars: String? {
        inputPictures.map { pictures in
            "\(CountText.text(pictures.count, "sample has", "samples have")) bars in the input image "
                + "(\(RunWarnings.listed(pictures.keys.sorted()))), so --crop auto leaves those videos whole"
        }
    }

    func selection(of video: Address) -> FrameSelection {
        var selection = variants[video.variantIndex]
        selection.rate = selection.rate ?? rates[video.key]
        selection.timing = timings?[video.key]
        if selection.crop == .auto, inputPictures?[video.sample] != nil { selection.crop = nil }
        if let common = common?[video.key] {
            if let picture = common.picture { selection.crop = .window(picture) }
            if common.changesFrames { selection.reduction = common.reduction }
        }
        return selection
    }

    /// - Parameter content: SHA-256 of the reference video.
    func selection(ofReference content: @autoclosure () -> String?) -> FrameSelection {
        var selection = shared
        if selection.referenceRate == nil, !referenceRates.isEmpty {
            selection.referenceRate = content().flatMap { referenceRates[$0] }
        }
        return selection
    }
}

extension PlannedFrames.Address {
    init(key: String) {
        let parts = key.split(separator: " ", maxSplits: 2, omittingEmptySubsequences: false)
        guard parts.count == 3, let variantIndex = Int(parts[0]) else {
            preconditionFailure("\(key) is no address")
        }
        self.init(variantIndex: variantIndex, sample: String(parts[2]), seed: Int(parts[1]))
    }

    init(_ video: RunVideo) {
        self.init(variantIndex: video.variantIndex, sample: video.sample, seed: video.seed)
    }
}

extension RunPlan {
    package func frameSelection(of video: RunVideo) -> FrameSelection {
        hashed.frames?.selection(of: .init(video)) ?? FrameSelection()
    }

    /// Returns only the parts of a video's selection that the scores of `metric` depend on.
    package func frameSelection(of video: RunVideo, for metric: MetricInfo) -> FrameSelection {
        hashed.frames?.selection(of: .init(video)).restricted(to: metric, reading: metric.readInputs)
            ?? FrameSelection()
    }

    /// Returns nil unless `--protocol common` covers the video.
    package func commonVideo(_ video: RunVideo) -> CommonVideo? {
        hashed.frames?.common?[PlannedFrames.Address(video).key]
    }

    package func view(of video: RunVideo) -> FrameView { FrameView(ofVideo: frameSelection(of: video)) }
}
