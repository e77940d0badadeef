/// What a score was computed from, apart from the video's pixels and the metric itself.
package struct ScoreBasis: Sendable, Hashable {
    /// A value that is missing is unknown, or not read by the metric. It counts as equal to any other.
    package var values: [BasisDifference.Kind: String]
    /// nil if the metric reads no real videos, or if their cut is unknown.
    package var cut: ClipCut?
    /// The options that chose other frames or pixels than the usual ones, as the user would type them.
    package var frameOptions: [String] = []
    /// The run that has the score. Options that one command gives its models are meant to differ.
    package var run: String?
    /// Whether the generator's settings ask for this number of frames.
    package var isLengthStated = false
    /// Whether the frame size is that of a picture which was found between bars, and so may be off by a few pixels.
    package var isSizeDetected = false
    /// What the score's own run calls the sample, if a report of several runs calls it something else.
    package var ownSample: String?

    package init(_ values: [BasisDifference.Kind: String] = [:]) { self.values = values }

    /// Whether two scores of one video were computed from the same frames and inputs, as far as both are known.
    package func agrees(with other: ScoreBasis) -> Bool {
        // The bars of one video differ only if two versions of the program have looked for them.
        differences(from: other).allSatisfy { $0.kind == .bars }
    }

    private func differences(from other: ScoreBasis) -> [BasisDifference] {
        guard values != other.values || cut != other.cut else { return [] }
        return BasisDifference.Kind.allCases.compactMap { kind in
            if kind == .cut, let cut, let theirs = other.cut, cut != theirs {
                return BasisDifference(kind: kind, value: cut.text, baselineValue: theirs.text)
            }
            guard let own = values[kind], let theirs = other.values[kind], own != theirs else { return nil }
            return BasisDifference(kind: kind, value: own, baselineValue: theirs)
        }
    }

    /// The ways in which two scores were not computed alike, without those that the user intended.
    func unintendedDifferences(from other: ScoreBasis) -> [BasisDifference] {
        differences(from: other).filter { difference in
            switch difference.kind {
            case .frames, .crop: run == nil || run != other.run
            case .length: !isLengthStated || !other.isLengthStated
            // Another crop explains another size, and is either intended or named itself.
            case .size: values[.crop] == other.values[.crop] && !hasNearlySameSize(as: other)
            case .bars:
                abs((Int(difference.value) ?? 0) - (Int(difference.baselineValue) ?? 0))
                    >= FrameCrop.notableBars
            case .rate: Self.areDifferent(rates: difference.value, difference.baselineValue)
            default: true
            }
        }
    }

    /// Compression moves each edge of a detected picture by up to two pixels. A set of videos has a list of sizes.
    private func hasNearlySameSize(as other: ScoreBasis) -> Bool {
        guard isSizeDetected || other.isSizeDetected else { return false }
        let tolerance = 4
        let lists: [[[Int]]] = [self, other].map { basis in
            (basis.values[.size] ?? "").split(separator: ", ").map { size in
                size.split(separator: "×").compactMap { Int($0) }
            }
        }
        func areNear(_ size: [Int], _ other: [Int]) -> Bool {
            zip(size, other).allSatisfy { abs($0 - $1) <= tolerance }
        }
        return zip(lists, lists.reversed()).allSatisfy { own, theirs in
            own.allSatisfy { size in theirs.contains { areNear(size, $0) } }
        }
    }

    /// A set of videos has a list of rates. 29.97 and 30 count as the same.
    private static func areDifferent(rates: String, _ others: String) -> Bool {
        let lists = [rates, others].map { $0.split(separator: ", ").compactMap { Double($0) } }
        return zip(lists, lists.reversed()).contains { own, theirs in
            own.contains { rate in theirs.allSatisfy { FrameSelection.areDifferent(rate, $0) } }
        }
    }
}

/// One way in which the scores of two models were not computed alike. It may explain their difference.
package struct BasisDifference: Sendable, Hashable, Codable {
    package enum Kind: String, Sendable, Codable, CaseIterable {
        case version, weights, frames, crop, images, prompts, labels, reference, cut, length, size, rate
        /// The values are the percentage of the scored frame that is bars.
        case bars

        /// Whether it concerns which real videos were compared with, or how they were cut.
        var isOfReferences: Bool { self == .reference || self == .cut }

        package var title: String {
            switch self {
            case .version: "the metric's version"
            case .weights: "the metric's weights"
            case .images: "input images"
            case .reference: "reference videos"
            case .cut: "reference clips"
            case .length: "video length"
            case .size: "frame size"
            case .rate: "frame rate"
            case .frames, .crop, .prompts, .labels, .bars: rawValue
            }
        }
    }

    package var kind: Kind
    /// Of the first video that differs.
    package var value: String
    package var baselineValue: String
    /// How many pairs of videos differ; nil if the difference is one of the whole columns.
    package var videos: Int?

    /// Whether the two columns are different quantities. They are then tested only on request, and never share a table.
    var changesQuantity: Bool {
        [.version, .weights, .cut].contains(kind) || kind == .reference && videos == nil
    }

    var reversed: BasisDifference {
        BasisDifference(kind: kind, value: baselineValue, baselineValue: value, videos: videos)
    }

    /// `5 against 16 frames`; nil if the values are hashes of files.
    var valuesText: String? {
        switch kind {
        case .images, .reference: nil
        case .weights: "\(value.prefix(12))… against \(baselineValue.prefix(12))…"
        case .length: "\(value) against \(baselineValue) frames"
        case .prompts, .labels: "“\(value.prefix(40))” against “\(baselineValue.prefix(40))”"
        case .rate: "\(value) against \(baselineValue) fps"
        case .bars: "\(value) % against \(baselineValue) % of the frame"
        case .version, .frames, .crop, .cut, .size: "\(value) against \(baselineValue)"
        }
    }

    /// `6, 8 and 24 fps` for differences of one kind; nil if the values are hashes of files.
    package static func values(of differences: [BasisDifference]) -> String? {
        guard let first = differences.first else { return nil }
        let units: [Kind: String] = [.rate: " fps", .length: " frames", .size: ""]
        guard let unit = units[first.kind] else {
            // Often only a few videos have bars.
            guard first.kind == .bars, let videos = first.videos else { return first.valuesText }
            return first.valuesText.map { "\($0), in \(CountText.text(videos, "video"))" }
        }
        // A set of videos has a list of values.
        let lists = differences.flatMap { [$0.baselineValue, $0.value] }
        let values = lists.flatMap { $0.split(separator: ", ") }.map(String.init).uniqued()
        let mostValues = 4
        guard values.count > mostValues else { return Phrase.list(values) + unit }
        return values.prefix(mostValues).joined(separator: ", ") + unit + " and others"
    }

    /// Whether it can change the value of a metric. Verdicts and warnings name only those; the gate objects to every difference.
    func canAffect(_ metric: MetricInfo) -> Bool {
        switch kind {
        case .rate: metric.traits.reads == .video
        case .length: !metric.readsOnlyFirstFrame
        default: true
        }
    }

    /// `video length (5 against 16 frames, in 8 videos)`
    package var text: String {
        let details = [valuesText, videos.map { "in \(CountText.text($0, "video"))" }].compactMap(\.self)
        return kind.title + (details.isEmpty ? "" : " (\(details.joined(separator: ", ")))")
    }
}
