import Statistics

/// A difference between two variants that may explain their difference in a metric, with the samples that it touches.
///
/// For example, a model with a higher frame rate changes less between frames, and so seems to flicker less. The variant with
/// the questionable property is called the suspect.
///
/// `Assessment.screened(by:in:allowed:retest:)`, at the end of this file, is the one rule that withholds verdicts. Pages,
/// tables, bold values, result files, early stopping and the regression gate all get their verdicts through it.
package struct Confound: Sendable, Hashable {
    package enum Side: Sendable { case model, baseline }

    package var difference: ConditionDifference
    /// The variant with the defect, the smaller frames, the higher rate, the shorter videos or the stronger compression; nil if the
    /// difference has no such direction.
    package var suspect: Side?
    /// The samples that the confound touches. An empty set means all samples.
    var samples: Set<String> = []
    /// The number of samples that both variants have.
    var sharedSamples = 0
    /// The largest amount by which a defect's extent in one video exceeds that in the rival's video.
    private(set) var largestExcess = 0.0

    package var kind: ConditionDifference.Kind { difference.kind }

    /// Whether it touches at most half of the samples. If it was found in more, it may well have been missed in the others.
    var touchesFewSamples: Bool { !samples.isEmpty && 2 * samples.count <= sharedSamples }

    /// Whether result files list it even if it has cost no verdict.
    fileprivate var isAlwaysListed: Bool { !touchesFewSamples && kind != .resampling }

    func touches(_ sample: String) -> Bool { samples.isEmpty || samples.contains(sample) }

    var reversed: Confound {
        var other = self
        other.difference = difference.reversed
        other.suspect = suspect.map { $0 == .model ? .baseline : .model }
        return other
    }

    /// Creates a confound that touches all samples.
    init(_ difference: ConditionDifference) {
        self.difference = difference
        suspect = difference.suspect
    }
}

extension Confound {
    /// A difference between the two videos of a sample and seed.
    struct Case {
        var sample: String
        var difference: ConditionDifference
    }

    /// Returns one confound for each kind of difference, except for defects that both variants have about equally often.
    static func all(in cases: [Case], sharedSamples: Int) -> [Confound] {
        let byKind = Dictionary(grouping: cases, by: \.difference.kind)
        return byKind.keys.sorted().compactMap { kind in
            byKind[kind].flatMap { Confound($0, sharedSamples: sharedSamples) }
        }
    }

    private init?(_ cases: [Case], sharedSamples: Int) {
        let kind = cases[0].difference.kind
        let bySuspect = Dictionary(grouping: cases, by: \.difference.suspect)
        var example = cases[0]
        // Two equally good models both have some defective videos, but on different samples. A defect therefore counts only if
        // one side has it more often than the other, by more than chance (about the square root of the smaller count).
        if let defect = kind.defect {
            let sides = [bySuspect[.model] ?? [], bySuspect[.baseline] ?? []].sorted { $0.count > $1.count }
            let smallerCount = Double(sides[1].count)
            // A defect that sound videos can seem to have needs clearer evidence.
            let tolerance: Double = defect.mention == .ifCommon ? 2 : 1
            guard Double(sides[0].count) > smallerCount + tolerance * smallerCount.squareRoot() else {
                return nil
            }
            example = sides[0][0]
        }
        self.init(example.difference)
        if kind.defect == nil {
            if bySuspect.count > 1 { suspect = nil }
            difference.videos = cases.count
        } else {
            let ofSuspect = bySuspect[suspect, default: []].map(\.difference)
            difference.videos = ofSuspect.count
            largestExcess = ofSuspect.map { abs($0.numbers[0] - $0.reversed.numbers[0]) }.max() ?? 0
        }
        samples = Set(cases.map(\.sample))
        self.sharedSamples = sharedSamples
    }

    /// Returns the confound restricted to some samples, such as a category, or nil if it touches none of them.
    func limited(to chosen: Set<String>) -> Confound? {
        guard !samples.isEmpty else { return self }
        var part = self
        part.samples.formIntersection(chosen)
        part.sharedSamples = chosen.count
        return part.samples.isEmpty ? nil : part
    }
}

extension ConditionDifference {
    fileprivate var suspect: Confound.Side? {
        func side(withMore amount: (ConditionDifference) -> Double) -> Confound.Side? {
            let excess = amount(self) - amount(reversed)
            guard excess != 0 else { return nil }
            return excess > 0 ? .model : .baseline
        }
        switch kind {
        case .rate where concernsUnknownRate: return nil
        case .rate, .defect: return side { $0.numbers.first ?? 0 }
        case .length, .size: return side { -$0.numbers.reduce(1, *) }
        case .compression: return PixelEncoding.moreCompressed(in: self)
        case .version, .weights, .frames, .crop, .images, .prompts, .labels, .reference, .cut, .resampling,
            .parts:
            return nil
        }
    }
}

/// Two variants with their confounds in one metric.
struct ConfoundedPair: Sendable {
    var variant: String
    var baseline: String
    var confounds: [Confound]
    /// The kinds of the confounds that have cost the verdict.
    var withholding: Set<ConditionDifference.Kind>
    /// The lack of samples, if they are too few for a verdict even without the confounds.
    var shortage: Shortfall?

    /// - Parameter test: nil if the two have none, as against different reference clips.
    init(_ pair: VariantContrast, _ confounds: [Confound], test: Assessment?, allowed: Allowances) {
        variant = pair.variants[0]
        baseline = pair.baselines[0]
        self.confounds = confounds
        // Other reference clips prevent the test however few samples have them.
        let decisive = confounds.filter {
            ($0.kind == .cut || !$0.touchesFewSamples) && !allowed.contains($0.kind)
        }
        withholding = Set(test == nil ? decisive.map(\.kind) : test?.notTested?.causes ?? [])
        shortage = test?.notTested?.lackOfSamples
    }

    func suspects(of confound: Confound) -> [String] {
        switch confound.suspect {
        case .model: [variant]
        case .baseline: [baseline]
        case nil: [variant, baseline]
        }
    }
}

// MARK: - The rule

extension Assessment {
    /// Withholds the verdict if a confound can explain it.
    ///
    /// A confound explains nothing if it favours the variant that has lost, if it is too slight for the result, or if it touches
    /// few samples and the result holds without them.
    ///
    /// - Parameters:
    ///   - confounds: those that can change the metric.
    ///   - retest: makes the same test without some samples.
    func screened(
        by confounds: [Confound], in metric: MetricInfo, allowed: Allowances,
        retest: (Set<String>) -> Assessment?
    ) -> Assessment {
        guard !confounds.isEmpty else { return self }
        var explaining = confounds.filter { !allowed.contains($0.kind) && isExplained(by: $0, in: metric) }

        let inFewSamples = explaining.filter(\.touchesFewSamples)
        if !inFewSamples.isEmpty, let other = retest(Set(inFewSamples.flatMap(\.samples))),
            isConfirmed(by: other)
        {
            explaining.removeAll(where: \.touchesFewSamples)
        }

        var result = self
        let listed = confounds.filter { $0.isAlwaysListed || explaining.contains($0) }.map(\.difference)
        result.differences = listed.isEmpty ? nil : listed.uniqued(by: \.kind)
        if !explaining.isEmpty { result.withhold(because: explaining.map(\.kind).uniqued()) }
        return result
    }

    private func isExplained(by confound: Confound, in metric: MetricInfo) -> Bool {
        let winners: [Verdict: Confound.Side] = [.better: .model, .worse: .baseline]
        let effect = confound.difference.effect(on: metric)
        switch effect {
        case .none: return false
        case .distorts: return true
        case .withinMargin: return verdict.isDifference && metric.size(of: self) < 1
        case .slight: return metric.size(of: self) <= ConditionDifference.Effect.slightBound
        case .flatters, .handicaps:
            guard let winner = winners[verdict], let suspect = confound.suspect else { return true }
            return (winner == suspect) == (effect == .flatters)
        }
    }

    /// Whether the result holds on fewer samples. They may be too few for the same verdict, so only the sizes are compared.
    private func isConfirmed(by other: Assessment) -> Bool {
        let onAllSamples = kernel?.difference ?? difference
        let onRemainingSamples = other.kernel?.difference ?? other.difference
        if verdict == .equivalent {
            return kernel == nil ? abs(onRemainingSamples) <= margin : other.verdict == .equivalent
        }
        // Even without a verdict the order of the means has to hold, because tables print the best one in bold.
        guard verdict.isDifference else { return onAllSamples * onRemainingSamples >= 0 }
        let keepsSign = onAllSamples * onRemainingSamples > 0
        let keepsMoreThanHalf = 2 * abs(onRemainingSamples) > abs(onAllSamples)
        return keepsSign && keepsMoreThanHalf
    }
}
