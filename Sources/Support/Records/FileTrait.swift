/// A property of a video file, or of how it was read, that can change its scores. The traits that the program acts on have
/// their own cases, and any other is `other`.
package enum FileTrait: Sendable, Hashable {
    /// An array of unrelated images.
    case setOfImages
    case variableFrameRate
    case whiteTransparency, droppedTransparency
    /// The floats of an array were taken for 0…1, or for −1…1.
    case unitRange, signedRange
    /// The order in which the axes of an array were read, such as `T×H×W×C`.
    case arrayLayout(String)
    /// The first frame of a generated video does not resemble the input image.
    case missesInput
    /// That frame shows the input image distorted.
    case squeezesInput
    case other(String)
}

extension FileTrait: CustomStringConvertible {
    package var description: String {
        switch self {
        case .setOfImages:
            "the array “arr_0” is read as a set of images; save it as “frames” if it is a video"
        case .variableFrameRate:
            "the frame rate varies; metrics that sample frames at a fixed rate treat it as constant"
        case .whiteTransparency: "transparent pixels were read as white"
        case .droppedTransparency:
            "transparency was ignored; transparent pixels have the colour that is stored for them, often black"
        case .unitRange: "values read as 0…1"
        case .signedRange: "values read as −1…1"
        case .arrayLayout(let axes): Self.layoutPrefix + axes
        case .missesInput: "the first frame does not resemble the input image"
        case .squeezesInput: "the first frame shows the input image squeezed"
        case .other(let text): text
        }
    }
}

extension FileTrait {
    fileprivate static let layoutPrefix = "array read as "

    /// Whether it only says how a file was read, and leaves the meaning of its scores as it is.
    package var isRoutine: Bool {
        switch self {
        case .setOfImages, .unitRange, .signedRange, .arrayLayout, .missesInput, .squeezesInput: true
        case .variableFrameRate, .whiteTransparency, .droppedTransparency, .other: false
        }
    }
}

extension FileTrait: ExpressibleByStringInterpolation {
    package init(stringLiteral text: String) { self = .other(text) }
}

/// The database holds fixed names instead of descriptions, so that the wording can change.
extension FileTrait: Codable {
    private static let names: [FileTrait: String] = [
        .setOfImages: "set_of_images", .variableFrameRate: "variable_frame_rate",
        .whiteTransparency: "white_transparency", .droppedTransparency: "dropped_transparency",
        .unitRange: "unit_range", .signedRange: "signed_range", .missesInput: "misses_input",
        .squeezesInput: "squeezes_input",
    ]

    /// The inverse of `description`.
    package init(words: String) {
        if words.hasPrefix(Self.layoutPrefix) {
            self = .arrayLayout(String(words.dropFirst(Self.layoutPrefix.count)))
        } else {
            self = Self.names.keys.first { $0.description == words } ?? .other(words)
        }
    }

    package init(from decoder: any Decoder) throws {
        let name = try String(from: decoder)
        self = Self.names.first { $0.value == name }?.key ?? FileTrait(words: name)
    }

    package func encode(to encoder: any Encoder) throws {
        try (Self.names[self] ?? description).encode(to: encoder)
    }
}

extension [FileTrait] {
    /// Each trait with the number of files that have it, in the order of their words.
    ///
    /// - Parameter areThinned: whether a metric samples frames at a fixed rate. Only then does a variable frame rate matter.
    package func counted(areThinned: Bool) -> [(trait: FileTrait, count: Int)] {
        filter { areThinned || $0 != .variableFrameRate }.grouped(by: \.self).map { ($0[0], $0.count) }
            .sorted { $0.trait.description < $1.trait.description }
    }
}
