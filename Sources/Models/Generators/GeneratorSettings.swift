/// The settings that decide a generator's videos, apart from weights and request.
package protocol GeneratorSettings: Encodable, Sendable, Hashable {
    init()
    var frames: Int { get set }
    var width: Int { get set }
    var height: Int { get set }
    var framesPerSecond: Double { get set }
    /// The options that change settings, in the order in which they are applied. Options that change several settings
    /// come first.
    static var options: [SettingOption<Self>] { get }
    /// Throws an error for options that contradict each other.
    static func validate(_ values: GeneratorOptionValues) throws
    var warnings: [String] { get }
}

extension GeneratorSettings {
    package static func validate(_ values: GeneratorOptionValues) throws {}

    package var warnings: [String] { [] }

    /// Size, length and frame rate of the video.
    package var format: VideoFormat {
        get {
            VideoFormat(frames: frames, width: width, height: height, framesPerSecond: framesPerSecond)
        }
        set {
            (frames, width, height) = (newValue.frames, newValue.width, newValue.height)
            framesPerSecond = newValue.framesPerSecond
        }
    }

    static var formatOptions: [SettingOption<Self>] {
        [
            .integer("frames", \.frames, "Number of frames, including the first."),
            .integer("width", \.width, "Width in pixels, a multiple of 8."),
            .integer("height", \.height, "Height in pixels, a multiple of 8."),
            .number("fps", \.framesPerSecond, "Frame rate of the video file."),
        ]
    }

    /// Applies option values to these settings. Unknown names are ignored.
    package mutating func apply(_ values: GeneratorOptionValues) {
        for option in Self.options {
            if let value = values[option.declaration.name] { option.apply(&self, value) }
        }
    }
}

/// The number of frames, size and frame rate of a video.
public struct VideoFormat: Sendable, Hashable {
    public var frames: Int
    public var width: Int
    public var height: Int
    public var framesPerSecond: Double

    package init(frames: Int, width: Int, height: Int, framesPerSecond: Double) {
        (self.frames, self.width, self.height) = (frames, width, height)
        self.framesPerSecond = framesPerSecond
    }

    /// Largest frame edge and frame count that are accepted, so that a slip of the keyboard is refused before memory is
    /// taken for it.
    private static let edgeLimit = 4096
    private static let frameLimit = 1024

    /// - Parameters:
    ///   - reduction: pixels per latent cell along each side.
    ///   - advice: what to say of a number of frames, and of frames per second, that is refused.
    /// - Throws: `GeneratorError.setting` naming the first number that is out of range.
    func validate(
        reduction: Int,
        advice: (frames: String, pace: String) = ("The first frame is the image itself.", "8 is usual.")
    ) throws {
        for (name, value) in [("width", width), ("height", height)] {
            let nearest = (min(value, Self.edgeLimit) + reduction / 2) / reduction * reduction
            try require(
                value >= reduction && value <= Self.edgeLimit && value % reduction == 0, name,
                "a multiple of \(reduction) from \(reduction) to \(Self.edgeLimit)", value,
                "The nearest one is \(min(max(nearest, reduction), Self.edgeLimit)).")
        }
        try require(frames, in: 2...Self.frameLimit, "frames", advice.frames)
        try require(
            framesPerSecond > 0 && framesPerSecond <= 1000, "frames per second", "above 0, at most 1000",
            framesPerSecond, advice.pace)
    }
}

func require(_ holds: Bool, _ name: String, _ expected: String, _ found: Any, _ advice: String) throws {
    guard holds else {
        throw GeneratorError.setting(name, expected: expected, found: "\(found)", advice: advice)
    }
}

func require(_ value: Int, in range: ClosedRange<Int>, _ name: String, _ advice: String) throws {
    let expected = "\(range.lowerBound) to \(range.upperBound)"
    try require(range.contains(value), name, expected, value, advice)
}

func require(_ value: Double, in range: ClosedRange<Int>, _ name: String, _ advice: String) throws {
    let (least, most) = (range.lowerBound, range.upperBound)
    let isInside = (Double(least)...Double(most)).contains(value)
    try require(isInside, name, "\(least) to \(most)", value, advice)
}

/// An option, and how it changes a generator's settings.
package struct SettingOption<Settings: GeneratorSettings>: Sendable {
    package let declaration: GeneratorOption
    let apply: @Sendable (inout Settings, OptionValue) -> Void

    /// - Parameter apply: changes the settings. Only called with values that `declaration` accepts.
    package init(
        _ name: String, _ kind: GeneratorOption.Kind, _ help: String, default value: String? = nil,
        apply: @escaping @Sendable (inout Settings, OptionValue) -> Void
    ) {
        declaration = GeneratorOption(name, kind, help: help, defaultValue: value)
        self.apply = apply
    }

    static func integer(
        _ name: String, _ setting: any WritableKeyPath<Settings, Int> & Sendable, _ help: String
    ) -> Self {
        Self(name, .integer, help, default: "\(Settings()[keyPath: setting])") { settings, value in
            settings[keyPath: setting] = value.integer ?? settings[keyPath: setting]
        }
    }

    static func number(
        _ name: String, _ setting: any WritableKeyPath<Settings, Double> & Sendable, _ help: String
    ) -> Self {
        Self(name, .number, help, default: "\(Settings()[keyPath: setting])") { settings, value in
            settings[keyPath: setting] = value.number ?? settings[keyPath: setting]
        }
    }

    static func choice<Choice: RawRepresentable & CaseIterable & Sendable>(
        _ name: String, _ setting: any WritableKeyPath<Settings, Choice> & Sendable, _ help: String
    ) -> Self where Choice.RawValue == String {
        Self(
            name, .choice(Choice.allCases.map(\.rawValue)), help,
            default: Settings()[keyPath: setting].rawValue
        ) { settings, value in
            settings[keyPath: setting] = Choice(rawValue: value.text) ?? settings[keyPath: setting]
        }
    }

    static func flag(
        _ name: String, _ help: String, apply: @escaping @Sendable (inout Settings) -> Void
    ) -> Self {
        Self(name, .flag, help) { settings, _ in apply(&settings) }
    }
}

/// The declaration of a generator's option, used by the command line, help, listings and error messages.
package struct GeneratorOption: Sendable, Hashable {
    /// Type of an option's value.
    package enum Kind: Sendable, Hashable {
        case integer, number, text
        case path
        case flag
        case choice([String])
    }

    /// Name on the command line, without dashes, such as `text-guidance`.
    package let name: String
    /// A one-sentence description.
    package let help: String
    package let kind: Kind
    /// The value used if the option is not given, as text; nil for flags and for options without a default.
    package let defaultValue: String?

    package init(_ name: String, _ kind: Kind, help: String, defaultValue: String? = nil) {
        (self.name, self.kind, self.help, self.defaultValue) = (name, kind, help, defaultValue)
    }

    /// The value that a text stands for; nil if the option does not take it.
    package func value(of text: String) -> OptionValue? {
        switch kind {
        case .integer: Int(text).map { .integer($0) }
        case .number: Double(text).flatMap { $0.isFinite ? .number($0) : nil }
        case .flag: OptionValue.truthValue(of: text).map { .flag($0) }
        case .choice(let choices): choices.contains(text) ? .text(text) : nil
        case .text, .path: .text(text)
        }
    }

    func accepts(_ value: OptionValue) -> Bool {
        switch (kind, value) {
        case (.integer, .integer), (.number, .integer), (.number, .number), (.flag, .flag),
            (.text, .text), (.path, .text):
            true
        case (.choice(let values), .text(let text)): values.contains(text)
        default: false
        }
    }

    /// One option for two generators that declare it under the same name.
    func joined(with other: GeneratorOption) -> GeneratorOption {
        guard case .choice(let own) = kind, case .choice(let more) = other.kind else {
            precondition(kind == other.kind, "--\(name) takes \(kind) and \(other.kind)")
            return self
        }
        return GeneratorOption(
            name, .choice(own + more.filter { !own.contains($0) }), help: help, defaultValue: defaultValue)
    }
}

extension GeneratorOption.Kind: CustomStringConvertible {
    package var description: String {
        switch self {
        case .integer: "a whole number"
        case .number: "a number"
        case .text: "text"
        case .path: "a file or folder"
        case .flag: "no value"
        case .choice(let values): "one of " + values.joined(separator: ", ")
        }
    }
}

/// Values of generator options by name; an option that is not given is not there.
public typealias GeneratorOptionValues = [String: OptionValue]

extension GeneratorOptionValues {
    /// - Parameter values: nil for options that are not given.
    package init(_ values: KeyValuePairs<String, OptionValue?>) {
        self.init(uniqueKeysWithValues: values.compactMap { name, value in value.map { (name, $0) } })
    }

    /// Names of the options that were given, sorted.
    package var names: [String] { keys.sorted() }
}

extension OptionValue {
    var number: Double? {
        switch self {
        case .integer(let value): Double(value)
        case .number(let value): value
        case .text, .flag, .table: nil
        }
    }

    var integer: Int? { if case .integer(let value) = self { value } else { nil } }
}
