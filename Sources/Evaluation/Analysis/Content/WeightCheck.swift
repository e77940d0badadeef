/// The result of running one network against a known answer, on one device and in one precision.
package struct WeightCheck: Sendable, Codable, Hashable {
    package enum Verdict: String, Sendable, Codable {
        case passed
        /// The check has passed on the developers' machines, so weights, device or libraries are at fault.
        case failed
        /// It differs, but has never passed anywhere, so the check itself may be at fault.
        case warning
        case notChecked = "not checked"
    }

    /// One measured number of a check, with its expected value.
    package struct Value: Sendable, Codable, Hashable {
        package var name: String
        /// Such as `0.9550 ± 0.001` or `below 0.3`.
        package var expected: String
        /// The measured value, or nil if it was not measured or is not a number.
        package var found: Double?
        package var foundText: String
        package var isAsExpected: Bool

        package init(name: String, expected: String, found: Double?, foundText: String, isAsExpected: Bool) {
            self.name = name
            self.expected = expected
            self.found = found
            self.foundText = foundText
            self.isAsExpected = isAsExpected
        }
    }

    /// Such as `dino_vitb16/vbench`.
    package var id: String
    package var network: String
    package var source: String
    /// Whether it has passed with the trained weights on the developers' machines.
    package var hasPassedBefore: Bool
    /// SHA-256 of the weights that took part.
    package var weights: [String]
    package var device: String
    package var precision: String
    package var verdict = Verdict.notChecked
    package var values: [Value] = []
    /// Why there are no values.
    package var reason: String?

    package init(
        id: String, network: String, source: String, hasPassedBefore: Bool, weights: [String], device: String,
        precision: String
    ) {
        self.id = id
        self.network = network
        self.source = source
        self.hasPassedBefore = hasPassedBefore
        self.weights = weights
        self.device = device
        self.precision = precision
    }

    /// The values that are not as expected, or why there are none.
    package var problem: String {
        reason
            ?? values.filter { !$0.isAsExpected }.map {
                "\($0.name): expected \($0.expected), found \($0.foundText)"
            }
            .joined(separator: "; ")
    }
}

extension [WeightCheck] {
    /// One short line; empty without checks. A network counts with its worst result.
    package var summary: String {
        let order: [WeightCheck.Verdict] = [.failed, .warning, .passed, .notChecked]
        let networks = grouped(by: \.network)
        return order.compactMap { verdict -> String? in
            let names = networks.filter { checks in
                order.first(where: checks.map(\.verdict).contains) == verdict
            }
            .map(\.[0].network)
            guard !names.isEmpty else { return nil }
            let count = CountText.text(names.count, "network")
            return switch verdict {
            case .failed: "failed for \(names.joined(separator: ", "))"
            case .warning: "unconfirmed for \(names.joined(separator: ", "))"
            case .passed: "passed for \(count)"
            case .notChecked: "not run for \(count)"
            }
        }.joined(separator: "; ")
    }
}
