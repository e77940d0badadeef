import Harness

extension SweepPlanReader {
    /// The rate of generated videos is a generator option, so `fps` is not among them.
    private static let frameOptions = FrameOptions.Option.allCases.filter { $0 != .fps }
    static let frameKeys = frameOptions.map(\.rawValue)

    func frameOptions(_ fields: PlanFields) -> FrameOptions {
        var options = FrameOptions()
        for option in Self.frameOptions {
            for entry in fields.texts(option.rawValue) ?? [] {
                do {
                    try options.add(option, entry.value)
                } catch {
                    problems.add("\(option.rawValue): \(error.problem)", at: entry.line)
                }
            }
        }
        return options
    }
}
