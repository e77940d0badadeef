/// An input that a metric may need besides the video.
public enum MetricInput: String, Sendable, Codable, CaseIterable {
    case prompt, firstFrame = "first_frame", referenceSet = "reference_set"
    case objectLabel = "object_label", sceneLabel = "scene_label", realClip = "real_clip"
    case cameraMovement = "camera_movement"
    case objectPair = "object_pair", colorLabel = "color_label", relationshipLabel = "relationship_label"
    case styleLabel = "style_label", actionLabel = "action_label"

    /// The words that say that this input is missing.
    package var lack: String {
        switch self {
        case .prompt: "no prompt"
        case .firstFrame: "no input image"
        case .referenceSet: "no reference videos"
        case .realClip: "no real clip of this name"
        case .cameraMovement:
            "neither prompt nor name describes a camera movement, such as “camera pans left”"
        case .objectLabel: "no object label"
        case .sceneLabel: "no scene label"
        case .objectPair: "no pair of object labels"
        case .colorLabel: "no colour label with an object"
        case .relationshipLabel: "no relationship label"
        case .styleLabel: "no style label"
        case .actionLabel: "no action label, and no name or prompt like “A person is marching”"
        }
    }

    /// The advice on how to provide this input.
    package var remedy: String? {
        switch self {
        case .prompt: "add prompts with --prompts FILE or in the manifest"
        case .firstFrame: "add images with --images FOLDER or in the manifest"
        case .referenceSet: "add them with --reference FOLDER"
        case .realClip: "add clips with --reference FOLDER"
        case .cameraMovement: nil
        case .objectLabel: "add it in the manifest's column “objects”"
        case .sceneLabel: "add it in the manifest's column “scene”"
        case .objectPair: "add exactly two in the manifest's column “objects”, such as “bird and cat”"
        case .colorLabel: "add them in the manifest's columns “color” and “objects”"
        case .relationshipLabel: "add it in the manifest's column “relationship”, such as “on the left of”"
        case .styleLabel: "add it in the manifest's column “style”"
        case .actionLabel: "add a class of Kinetics-400 in the manifest's column “action”"
        }
    }
}

/// The reason why a video or a score is missing. It becomes text only when it is printed, and that text is never parsed.
public enum Reason: Error, Sendable, Hashable {
    /// The sample lacks what the metric needs.
    case lacks(MetricInput)
    /// The variant never had this video of the sample. A sample's videos are numbered from 0.
    case noVideo(variantID: String, number: Int)
    /// The video has not been scored with this metric, although others in the report have.
    case unscored(metric: String)
    /// The metric has no value for the video, for the given reason.
    indirect case leftOut(metric: String, Reason)
    /// The video has fewer frames than a metric or network reads. The name of that is nil if it is printed beside the reason.
    case tooShort(for: String?, needed: Int, found: Int)
    /// The test set, by its title, computes the metric on other categories.
    case otherSamples(testSet: String)
    /// Several real clips fit the video's name. These are two of them.
    case severalClips(String, String)
    /// Only the user can say which real frames the video is compared with. The text has the evidence and the options.
    case openQuestion(String)
    /// Reading the file crashed an earlier process, with the signal of this name.
    case crashed(signal: String)
    /// The file has another SHA-256 than when it was recorded.
    case changed(expected: String, found: String)
    case plain(Plain)
    /// The reason concerns the file or sample with this name.
    indirect case about(String, Reason)
    /// A custom model or metric has failed. Its `message` may hold a key, and `summary` has only words of i2vbench.
    case script(summary: String, message: String)
    /// Any other reason, in the words of an error or of an earlier version.
    case other(String)

    /// The reasons without associated values. The database holds their names.
    public enum Plain: String, Sendable {
        case pending, unfinished, notStatic, onlyStatistics, fileOfImages, setOfImages, referenceOfImages

        fileprivate var text: String {
            switch self {
            case .pending: "not computed yet"
            case .unfinished: "the run ended before this value was computed"
            case .notStatic: "the video is not static"
            case .onlyStatistics:
                "it needs the reference videos; the reference has only means and covariances"
            case .fileOfImages: "the file is a set of images, not a video"
            case .setOfImages: "the input is images, not videos"
            case .referenceOfImages: "the reference is images, not videos"
            }
        }
    }

    /// The advice on what to do, if there is any.
    package var remedy: String? {
        switch self {
        case .lacks(let input): input.remedy
        case .unscored(let metric): "add --metrics \(metric)"
        case .leftOut(_, let reason): reason.remedy.map { $0 + "." }
        case .about(_, let reason): reason.remedy
        default: nil
        }
    }

    /// The description of the problem, without the advice.
    package var matter: String {
        switch self {
        case .lacks(let input): input.lack
        case .noVideo(let variantID, let number):
            "\(variantID) has no video\(number > 0 ? " \(number)" : "") for this sample"
        case .unscored: "not scored yet"
        case .leftOut(let metric, let reason):
            "\(metric) has no value: \(reason.matter)\(reason.remedy == nil ? "." : "")"
        case .tooShort(let reader, let needed, let found):
            Self.tooShortText(for: reader, needed: needed, found: found...found)
        case .otherSamples(let testSet): "\(testSet) has other samples for it"
        case .severalClips(let one, let other): "several real clips fit, such as \(one) and \(other)"
        case .crashed(let signal):
            "skipped, because it crashed the program before (\(signal)). Replace the file, or retry it with --retry-crashed."
        case .changed(let expected, let found):
            """
            the file changed after it was recorded (expected SHA-256 \(expected.prefix(12))…, found \(found.prefix(12))…). \
            It is neither scored nor overwritten. Restore the original, or run again to make the video anew beside it.
            """
        case .plain(let plain): plain.text
        case .about(let name, let reason): "\(name): \(reason.matter)"
        case .openQuestion(let text), .script(_, let text), .other(let text): text
        }
    }

    /// The text for one video that is too short, or for several of different lengths.
    package static func tooShortText(for reader: String?, needed: Int, found: ClosedRange<Int>) -> String {
        let lengths = [found.lowerBound, found.upperBound].uniqued().map(String.init).joined(separator: "–")
        return
            "video too short: \(reader.map { $0 + " " } ?? "")needs at least \(needed) frames, found \(lengths)."
    }

    /// The text for commands that read a test set. Only `score` has an option for images.
    package var descriptionForTestSet: String {
        self == .lacks(.firstFrame) ? "\(matter); add images in the manifest" : description
    }

    /// The reason without the name of the file or sample.
    package var unnamed: Reason { if case .about(_, let reason) = self { reason } else { self } }

    /// Returns the reason without the metric's name, for a line that names the metric already.
    package func without(metric: String) -> Reason {
        switch self {
        case .tooShort(metric, let needed, let found): .tooShort(for: nil, needed: needed, found: found)
        case .about(let name, let reason): .about(name, reason.without(metric: metric))
        default: self
        }
    }

    /// The reason as pages and exports have it. Nobody can tell which of a script's words are secret, so none leaves the
    /// results folder.
    package var withoutScriptMessage: Reason {
        switch self {
        case .script(let summary, _):
            .other("\(summary). The whole message is in the results folder, in scores.csv and the database.")
        case .about(let name, let reason): .about(name, reason.withoutScriptMessage)
        case .leftOut(let metric, let reason): .leftOut(metric: metric, reason.withoutScriptMessage)
        default: self
        }
    }

    /// Whether there never was a video, which is no failure of a file.
    package var isAbsence: Bool { if case .noVideo = self { true } else { false } }

    /// Whether the file is no longer the recorded video.
    package var isChange: Bool { if case .changed = unnamed { true } else { false } }

    package init(_ error: any Error) {
        self = error as? Reason ?? (error as? any ReasonedError)?.reason ?? .other(error.readableDescription)
    }
}

/// An error that can cost one video its values, and is stored and grouped as a ``Reason``.
package protocol ReasonedError: Error {
    var reason: Reason { get }
}

extension Reason: CustomStringConvertible {
    public var description: String { matter + (remedy.map { "; \($0)" } ?? "") }
}

extension Reason: ExpressibleByStringInterpolation {
    public init(stringLiteral text: String) { self = .other(text) }
}

/// Result files hold only the description, so decoding always gives `other`.
extension Reason: Codable {
    public init(from decoder: any Decoder) throws { self = .other(try String(from: decoder)) }
    public func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }
}

extension Reason {
    /// The kind and the associated values as strings, which the database keeps beside the description.
    package var parts: [String] {
        switch self {
        case .lacks(let input): ["lacks", input.rawValue]
        case .noVideo(let variantID, let number): ["no video", variantID, "\(number)"]
        case .unscored(let metric): ["unscored", metric]
        case .leftOut(let metric, let reason): ["left out", metric] + reason.parts
        case .tooShort(let reader, let needed, let found):
            ["too short", reader ?? "", "\(needed)", "\(found)"]
        case .otherSamples(let testSet): ["other samples", testSet]
        case .severalClips(let one, let other): ["several clips", one, other]
        case .openQuestion(let text): ["open question", text]
        case .crashed(let signal): ["crashed", signal]
        case .changed(let expected, let found): ["changed", expected, found]
        case .plain(let plain): [plain.rawValue]
        case .about(let name, let reason): ["about", name] + reason.parts
        case .script(let summary, let message): ["script", summary, message]
        case .other(let text): ["other", text]
        }
    }

    /// Restores a reason from its `parts`. Returns nil for a kind that this version does not know.
    package init?(parts: some Collection<String>) {
        let kind = parts.first
        let arguments = Array(parts.dropFirst())
        switch (kind, arguments.count) {
        case ("lacks", 1):
            guard let input = MetricInput(rawValue: arguments[0]) else { return nil }
            self = .lacks(input)
        case ("no video", 2): self = .noVideo(variantID: arguments[0], number: Int(arguments[1]) ?? 0)
        case ("unscored", 1): self = .unscored(metric: arguments[0])
        case ("left out", 2...), ("about", 2...):
            guard let reason = Reason(parts: arguments.dropFirst()) else { return nil }
            self = kind == "about" ? .about(arguments[0], reason) : .leftOut(metric: arguments[0], reason)
        case ("too short", 3):
            guard let needed = Int(arguments[1]), let found = Int(arguments[2]) else { return nil }
            self = .tooShort(for: arguments[0].isEmpty ? nil : arguments[0], needed: needed, found: found)
        case ("script", 2): self = .script(summary: arguments[0], message: arguments[1])
        case ("other", 1): self = .other(arguments[0])
        case ("other samples", 1): self = .otherSamples(testSet: arguments[0])
        case ("several clips", 2): self = .severalClips(arguments[0], arguments[1])
        case ("open question", 1): self = .openQuestion(arguments[0])
        case ("crashed", 1): self = .crashed(signal: arguments[0])
        case ("changed", 2): self = .changed(expected: arguments[0], found: arguments[1])
        default:
            guard let plain = kind.flatMap(Plain.init) else { return nil }
            self = .plain(plain)
        }
    }
}
