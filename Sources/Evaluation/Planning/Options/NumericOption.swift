/// The values that numeric options take, on the command line and in plans.
///
/// Upper ends lie far above real use, and keep arithmetic from overflowing. Generators declare the ranges of their own options,
/// `PlanOption` those that plans have too, and `FrameOptions` those that select frames.
package enum NumericOption {
    /// The range of each option, by its name. A key with a command, such as `render --frames`, applies only to that command.
    private static let ranges: [String: PlanOption.Kind] = [
        "--array": .integer(1...100_000),
        "--checks": .integer(0...1_000),
        "--clips": .integer(1...64),
        "--count": .integer(1...Limits.videos),
        "--cpus-per-task": .integer(1...65_536),
        "--jobs": .integer(1...4_096),
        "--raters": .integer(1...10_000),
        "--ratings": .integer(1...10_000),
        "--samples": .integer(1...Limits.videos),
        "--save-every": .number(0...1e7),
        "--stop-after": .number(0...1e9),
        "--threads": .integer(1...4_096),
        "render --frames": .integer(2...256),
        "validate --frames": .integer(2...1_000),
        "validate --frame-stride": .integer(1...1_000),
    ]

    /// Returns the error message for a value that is out of range. Returns nil otherwise, also if the value is not a number.
    package static func problem(with text: String, of option: String, in command: String) -> String? {
        let expected: String
        let shared = PlanOption.all.first { "--\($0.name)" == option }
        switch ranges["\(command) \(option)"] ?? ranges[option] ?? shared?.kind {
        case .integer(let range):
            guard let value = Int(text), !range.contains(value) else { return nil }
            expected =
                value < range.lowerBound ? "at least \(range.lowerBound)" : "at most \(range.upperBound)"
        case .number(let range):
            guard let value = Double(text), !range.contains(value) else { return nil }
            let ends = [range.lowerBound, range.upperBound].map { VariantSetting.text(ofNumber: "\($0)") }
            expected = "from \(ends[0]) to \(ends[1])"
        case .flag, .text, .choice, .list, nil: return nil
        }
        return "\(option) must be \(expected), found \(text)."
    }
}
