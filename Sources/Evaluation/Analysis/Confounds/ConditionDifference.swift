/// One way in which two variants differ, other than in their quality. Result files list these under `differences`.
package struct ConditionDifference: Sendable, Hashable, Codable {
    /// The raw values are the names that `--allow` takes.
    package enum Kind: String, Sendable, Codable, CaseIterable {
        // How the scores were computed.
        case version, weights, frames, crop, images, prompts, labels, reference, cut

        // The format of the videos. The values of `bars` are percentages of the scored frame.
        case length, size, rate, compression, bars

        // Flaws of the videos. The values are percentages of the frames.
        case panels, repeats, blank, frozen, copies, names

        /// Whether it concerns which real videos were compared with, or how they were cut.
        var isOfReferences: Bool { self == .reference || self == .cut }

        /// Whether a video either has it or lacks it. Equally good models have such videos on different samples.
        package var isFlaw: Bool {
            [.bars, .panels, .repeats, .blank, .frozen, .copies, .names].contains(self)
        }

        package var title: String {
            switch self {
            case .version: "the metric's version"
            case .weights: "the metric's weights or precision"
            case .frames: "frame options"
            case .images: "input images"
            case .reference: "reference videos"
            case .cut: "reference clips"
            case .length: "video length"
            case .size: "frame size"
            case .rate: "frame rate"
            case .bars: "letterbox bars"
            case .repeats: "repeated frames"
            case .blank: "blank frames"
            case .frozen: "frozen frames"
            case .copies: "copies of the reference videos"
            case .names: "misnamed videos"
            case .crop, .prompts, .labels, .compression, .panels: rawValue
            }
        }
    }

    package var kind: Kind
    /// Of the first video that differs.
    package var value: String
    package var baselineValue: String
    /// How many pairs of videos differ; nil if the difference is one of the whole columns.
    package var videos: Int?

    private enum CodingKeys: String, CodingKey { case kind, value, baselineValue, videos }

    /// Whether the two columns are different quantities. They are then tested only on request, and never share a table.
    var changesQuantity: Bool {
        [.version, .weights, .cut].contains(kind) || kind == .reference && videos == nil
    }

    var reversed: ConditionDifference {
        ConditionDifference(kind: kind, value: baselineValue, baselineValue: value, videos: videos)
    }

    /// Those in `value`: a size has two.
    var numbers: [Double] { Self.numbers(in: value) }

    static func numbers(in text: String) -> [Double] {
        text.split { !$0.isNumber && $0 != "." }.compactMap { Double($0) }
    }

    /// `5 against 16 frames`; nil if the values say nothing to a reader.
    var valuesText: String? {
        switch kind {
        case .images, .reference, .bars, .panels, .repeats, .blank, .frozen, .copies, .names: nil
        case .weights: "\(value.prefix(12))… against \(baselineValue.prefix(12))…"
        case .length: "\(value) against \(baselineValue) frames"
        case .prompts, .labels: "“\(value.prefix(40))” against “\(baselineValue.prefix(40))”"
        case .rate: "\(value) against \(baselineValue) fps"
        case .version, .frames, .crop, .cut, .size, .compression: "\(value) against \(baselineValue)"
        }
    }

    /// `video length (5 against 16 frames, in 8 videos)`
    package var text: String {
        let details = [valuesText, videos.map { "in \(CountText.text($0, "video"))" }].compactMap(\.self)
        return kind.title + (details.isEmpty ? "" : " (\(details.joined(separator: ", ")))")
    }
}

/// The values of a difference in compression: those of `PixelStorage`, or `CRF 23` if the rate factor is known.
package enum PixelEncoding {
    /// H.264 files whose constant rate factors are at least so far apart count as differently compressed.
    private static let notableGap = 10.0

    package static func text(ofRateFactor factor: Double) -> String { "CRF \(NumberFormat.short(factor))" }

    static func areDifferent(_ text: String, _ other: String) -> Bool {
        let factors = [text, other].flatMap(ConditionDifference.numbers)
        guard factors.count < 2 else { return abs(factors[0] - factors[1]) >= notableGap }
        return storage(of: text) != storage(of: other)
    }

    /// Higher for a file that keeps less of its pixels.
    static func loss(_ text: String) -> Double {
        switch storage(of: text) {
        case .lossless: -1
        case .compressed: ConditionDifference.numbers(in: text).first ?? 0
        case .palette: .infinity
        }
    }

    private static func storage(of text: String) -> PixelStorage {
        PixelStorage(rawValue: text) ?? .compressed
    }
}
