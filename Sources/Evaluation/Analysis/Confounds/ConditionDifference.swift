/// One way in which two variants differ, other than in their quality. Result files list these under `differences`.
package struct ConditionDifference: Sendable, Hashable, Codable {
    package enum Kind: Sendable {
        // How the scores were computed.
        case version, weights, frames, crop, images, prompts, labels, reference, cut

        // The format of the videos.
        case length, size, rate, compression

        /// `--protocol common` has read the videos in different steps, or has scaled them differently.
        case resampling

        /// A checkpoint ran with guessed `ModelParts`, and its rival with others.
        case parts

        /// A defect of the videos. The two values of the difference are its extents.
        indirect case defect(any Defect)

        /// The kinds that are recorded with each score, in the order of result files.
        package static let recorded: [Kind] = [
            .version, .weights, .frames, .crop, .images, .prompts, .labels, .reference, .cut, .length, .size,
            .rate,
            .compression, .resampling, .parts, .bars,
        ]

        /// The name in `--allow` and in JSON.
        package var rawValue: String {
            switch self {
            case .version: "version"
            case .weights: "weights"
            case .frames: "frames"
            case .crop: "crop"
            case .images: "images"
            case .prompts: "prompts"
            case .labels: "labels"
            case .reference: "reference"
            case .cut: "cut"
            case .length: "length"
            case .size: "size"
            case .rate: "rate"
            case .compression: "compression"
            case .resampling: "resampling"
            case .parts: "parts"
            case .defect(let defect): defect.id
            }
        }

        package var defect: (any Defect)? { if case .defect(let defect) = self { defect } else { nil } }

        /// Whether it concerns which real videos were compared with, or how they were cut.
        var isOfReferences: Bool { self == .reference || self == .cut }

        /// Whether `--protocol common` makes it equal.
        package var isFormat: Bool { [.length, .size, .rate, .bars].contains(self) }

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
            case .resampling: "their original rate or size, which can explain a difference within the margin"
            case .parts: "a guessed VAE, text encoder or noise schedule"
            case .crop, .prompts, .labels, .compression: rawValue
            case .defect(let defect): defect.title
            }
        }

        /// Some values in words, such as `8 and 24 fps`; nil if they say nothing to a reader.
        func text(ofValues values: [String], last word: String = "and") -> String? {
            switch self {
            case .images, .reference, .resampling, .parts, .defect: nil
            case .weights: Phrase.list(values.map { $0.count > 12 ? "\($0.prefix(12))…" : $0 }, last: word)
            case .length: Phrase.list(values, last: word) + " frames"
            case .prompts, .labels: Phrase.list(values.map { "“\($0.prefix(40))”" }, last: word)
            case .rate: Phrase.list(values, last: word) + " fps"
            case .version, .frames, .crop, .cut, .size, .compression: Phrase.list(values, last: word)
            }
        }
    }

    package var kind: Kind
    /// The model's value and the baseline's, taken from the first video that differs.
    package var value: String
    package var baselineValue: String
    /// How many pairs of videos differ; nil if the difference is one of the whole columns.
    package var videos: Int?
    /// For compression: the model's bits per pixel over the baseline's, if both are known. Result files do not have it.
    var ratioOfBits: Double?
    /// For the frame rate: whether the videos have equal numbers of frames, so that only their labels may differ.
    var hasEqualLengths = false
    /// For reference clips: whether the videos have one format, so that one way of pairing would give them the same clips.
    var hasOnlyOtherStride = false
    /// For frames: whether the common protocol has found no times at which both videos have a frame.
    var hasUnevenSteps = false
    /// See `ScoreConditions.metricsLostToCommon`.
    var metricsLostToCommon: [String]?

    private enum CodingKeys: String, CodingKey { case kind, value, baselineValue, videos }

    /// Whether the two columns are different quantities. They are then tested only on request, and never share a table.
    var changesQuantity: Bool {
        [.version, .weights, .cut].contains(kind) || kind == .reference && videos == nil
    }

    var reversed: ConditionDifference {
        var other = self
        other.value = baselineValue
        other.baselineValue = value
        other.ratioOfBits = ratioOfBits.map { 1 / $0 }
        return other
    }

    var concernsUnknownRate: Bool {
        kind == .rate && [value, baselineValue].contains(where: ScoreConditions.isUnknownRate)
    }

    /// The numbers in `value`. A frame size has two.
    var numbers: [Double] { Self.numbers(in: value) }

    static func numbers(in text: String) -> [Double] {
        text.split { !$0.isNumber && $0 != "." }.compactMap { Double($0) }
    }

    /// `video length (5 against 16 frames, in 8 videos)`
    package var text: String {
        let values = kind.text(ofValues: [value, baselineValue], last: "against")
        let details = [values, videos.map { "in \(CountText.text($0, "video"))" }].compactMap(\.self)
        return kind.title + (details.isEmpty ? "" : " (\(details.joined(separator: ", ")))")
    }
}

extension ConditionDifference.Kind: Hashable, Comparable, Codable {
    package static func == (one: Self, other: Self) -> Bool { one.rawValue == other.rawValue }

    package func hash(into hasher: inout Hasher) { hasher.combine(rawValue) }

    package static func < (one: Self, other: Self) -> Bool {
        func position(_ kind: Self) -> Int { (recorded + knownDefects).firstIndex(of: kind) ?? .max }
        return (position(one), one.rawValue) < (position(other), other.rawValue)
    }

    package init(from decoder: any Decoder) throws {
        let name = try String(from: decoder)
        guard let kind = (Self.recorded + Self.knownDefects).first(where: { $0.rawValue == name }) else {
            throw DecodingError.dataCorrupted(
                .init(codingPath: decoder.codingPath, debugDescription: "no difference is called \(name)"))
        }
        self = kind
    }

    package func encode(to encoder: any Encoder) throws { try rawValue.encode(to: encoder) }
}
