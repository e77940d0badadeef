/// The values that numeric options take, on the command line and in plans.
///
/// Upper ends lie far above real use, and keep arithmetic from overflowing. Generators declare the ranges of their own options,
/// and `FrameOptions` those that select frames.
package enum NumericOption {
    package static let crf = 0.0...51
    package static let timeLimit = 0.001...1e9
    package static let workers = 1...Limits.workers

    private enum Range {
        case integers(ClosedRange<Int>)
        case numbers(ClosedRange<Double>)
    }

    /// By the option's name. One that means something else in some command is listed with that command's name too.
    private static let ranges: [String: Range] = [
        "--array": .integers(1...100_000),
        "--checks": .integers(0...1_000),
        "--clips": .integers(1...64),
        "--count": .integers(1...Limits.videos),
        "--cpus-per-task": .integers(1...65_536),
        "--crf": .numbers(crf),
        "--jobs": .integers(1...4_096),
        "--limit": .integers(1...Int.max),
        "--raters": .integers(1...10_000),
        "--ratings": .integers(1...10_000),
        "--samples": .integers(1...Limits.videos),
        "--save-every": .numbers(0...1e7),
        "--skip": .integers(0...Int.max),
        "--stop-after": .numbers(0...1e9),
        "--threads": .integers(1...4_096),
        "--time-limit": .numbers(timeLimit),
        "--workers": .integers(workers),
        "render --frames": .integers(2...256),
        "validate --frames": .integers(2...1_000),
        "validate --frame-stride": .integers(1...1_000),
    ]

    /// What is wrong with a value; nil if it is in range, if the option has none, or if it is no number.
    package static func problem(with text: String, of option: String, in command: String) -> String? {
        let expected: String
        switch ranges["\(command) \(option)"] ?? ranges[option] {
        case .integers(let range):
            guard let value = Int(text), !range.contains(value) else { return nil }
            expected =
                value < range.lowerBound ? "at least \(range.lowerBound)" : "at most \(range.upperBound)"
        case .numbers(let range):
            guard let value = Double(text), !range.contains(value) else { return nil }
            let ends = [range.lowerBound, range.upperBound].map { VariantSetting.text(ofNumber: "\($0)") }
            expected = "from \(ends[0]) to \(ends[1])"
        case nil: return nil
        }
        return "\(option) must be \(expected), found \(text)."
    }
}
