/// The options that select frames, as given on the command line or in a plan file.
///
///     var options = FrameOptions()
///     try options.add(.conditioningFrames, "5")
///     try options.add(.fps, "wan=16,hunyuan=24")
public struct FrameOptions: Sendable, Hashable {
    /// The raw value is the key in plan files.
    public enum Option: String, Sendable, CaseIterable {
        case fps, crop, align
        case referenceOffset = "reference_offset"
        case conditioningFrames = "conditioning_frames"
        case lastConditioningFrames = "last_conditioning_frames"
        case referenceFPS = "reference_fps"
        case referenceCrop = "reference_crop"
        case referenceStride = "reference_stride"
        case referenceFit = "reference_fit"

        package var flag: String { "--" + rawValue.replacing("_", with: "-") }

        /// Whether it describes the reference videos, which all models share.
        fileprivate var isShared: Bool { [.referenceFPS, .referenceCrop].contains(self) }

        fileprivate var expected: String {
            switch self {
            case .fps, .referenceFPS: "a frame rate such as 16, 29.97 or 30000/1001"
            case .crop: "auto, left, right, top, bottom or WIDTHxHEIGHT+X+Y, such as 640x480+96+0"
            case .referenceCrop: "left, right, top, bottom or WIDTHxHEIGHT+X+Y, such as 640x480+96+0"
            case .align: "time or index"
            case .referenceOffset: "a whole number of frames"
            case .conditioningFrames, .lastConditioningFrames: "a number of frames, 0 or more"
            case .referenceStride: "a number of at least 1, such as 2 or 30/16"
            case .referenceFit: "crop or stretch"
            }
        }
    }

    /// A value that an option cannot have.
    public struct InvalidValue: Error, Hashable, CustomStringConvertible {
        package let option: Option
        package let problem: String

        public var description: String { "\(option.flag): \(problem)." }
    }

    private struct Entry: Hashable {
        let option: Option
        /// The model that the value applies to, or nil for all models.
        let model: String?
        let value: String
    }

    private var entries: [Entry] = []

    public init() {}

    /// - Parameter text: a value for all models, `NAME=VALUE` for one, or several of these separated by commas.
    public mutating func add(_ option: Option, _ text: String) throws(InvalidValue) {
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let word = part.drop(while: \.isWhitespace)
            let equalsIndex = word.lastIndex(of: "=")
            let entry = Entry(
                option: option, model: equalsIndex.map { String(word[..<$0]) },
                value: String(equalsIndex.map { word[word.index(after: $0)...] } ?? word))
            var scratchSelection = FrameSelection()
            guard Self.apply(entry, to: &scratchSelection) else {
                throw InvalidValue(option: option, problem: "expected \(option.expected), found “\(word)”")
            }
            if entry.model != nil, option.isShared {
                throw InvalidValue(
                    option: option, problem: "expected one value for all models, found “\(word)”")
            }
            if let earlier = entries.first(where: { $0.option == option && $0.model == entry.model }) {
                throw InvalidValue(
                    option: option,
                    problem: "expected one value per model, found “\(earlier.value)” and “\(entry.value)”")
            }
            entries.append(entry)
        }
    }

    /// Returns the values of an option in the form that `add` reads, or nil if none was given.
    package func text(of option: Option) -> String? {
        let values = entries.filter { $0.option == option }.map {
            ($0.model.map { $0 + "=" } ?? "") + $0.value
        }
        return values.isEmpty ? nil : values.joined(separator: ",")
    }

    /// The models that have values of their own.
    package var models: [String] { entries.compactMap(\.model).uniqued() }

    /// - Parameter names: the names of one model, the most specific first; empty for the values that all models share.
    package func selection(for names: [String] = []) -> FrameSelection {
        var selection = FrameSelection()
        let modelEntries = names.reversed().flatMap { name in entries.filter { $0.model == name } }
        for entry in entries.filter({ $0.model == nil }) + modelEntries {
            _ = Self.apply(entry, to: &selection)
        }
        return selection
    }

    /// Returns whether the value is valid.
    private static func apply(_ entry: Entry, to selection: inout FrameSelection) -> Bool {
        func set<Value>(_ field: WritableKeyPath<FrameSelection, Value?>, _ value: Value?) -> Bool {
            selection[keyPath: field] = value
            return value != nil
        }
        let text = entry.value
        let number = Int(text).flatMap { (-Limits.frames...Limits.frames).contains($0) ? $0 : nil }
        let count = number.flatMap { $0 >= 0 ? $0 : nil }
        let rate = FrameSelection.rate(from: text)
        return switch entry.option {
        case .fps: set(\.rate, rate)
        case .crop: set(\.crop, FrameCrop(text))
        case .align: set(\.alignment, FrameSelection.Alignment(rawValue: text))
        case .referenceOffset: set(\.offset, number)
        case .conditioningFrames: set(\.conditioningFrames, count)
        case .lastConditioningFrames: set(\.lastConditioningFrames, count)
        case .referenceFPS: set(\.referenceRate, rate)
        case .referenceCrop: set(\.referenceCrop, FrameCrop(text).flatMap { $0 == .auto ? nil : $0 })
        case .referenceStride: set(\.referenceStride, rate.flatMap { $0 >= 1 ? $0 : nil })
        case .referenceFit: set(\.referenceFit, FrameSelection.Fit(rawValue: text))
        }
    }
}
