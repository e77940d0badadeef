/// Why an interval or an estimate is not given.
package enum MissingEstimate: String, Sendable, Codable, CaseIterable {
    case singleSample = "single_sample"
    case fewSamples = "few_samples"
    case notEstimated = "not_estimated"
    case earlierVersion = "earlier_version"
    case fewSamplesPerDimension = "few_samples_per_dimension"
    case negativeDistance = "negative_distance"
    case unknownBias = "unknown_bias"

    /// A sentence for a note below a table.
    package var explanation: String {
        switch self {
        case .singleSample: "A confidence interval needs at least two samples."
        case .fewSamples:
            "A distribution metric needs at least \(SampleBlocks.minimumSamples) samples in each set for a "
                + "confidence interval, precision and recall also 4 frames without two of them."
        case .notEstimated: "This metric does not estimate its standard error."
        case .earlierVersion:
            "An earlier version computed these distribution metrics, with error estimates that do not hold. "
                + "Repeat the command to get confidence intervals."
        case .fewSamplesPerDimension:
            "Bias-corrected and extrapolated values need at least twice as many samples as feature dimensions."
        case .negativeDistance:
            "Corrected distances below zero are not shown: at this size, the sets cannot be told apart."
        case .unknownBias: "No correction for the size of the set holds for this metric."
        }
    }
}

extension SetValue {
    private var jackknife: JackknifeError? {
        guard let blocks, !blocks.isEmpty, blocks.allSatisfy({ $0.without.count > 1 }) else { return nil }
        return JackknifeError(sumOf: blocks.map(\.error))
    }

    /// About how much of the value is due to the set being small. Unlike ``biasCorrected`` it is there at any size, but
    /// too low for very small sets: use it for warnings, and do not print it.
    package var approximateBias: Double? { biasCorrected.map { value - $0 } ?? jackknife?.bias }

    /// Sets the standard error from a jackknife, or notes that the set is too small for one.
    package mutating func estimateError(from values: BlockValues?, over blocks: SampleBlocks?) {
        samples = blocks?.samples
        self.blocks = values.map { [$0] }
        standardError = values?.error.variance.squareRoot()
        missingError = values == nil ? .fewSamples : nil
    }

    /// Sets the bias-corrected value of a distance whose bias is proportional to 1/N.
    package mutating func correctDistance() {
        guard let corrected = jackknife.map({ value - $0.bias }) else { return }
        if corrected >= 0 { biasCorrected = corrected } else { missingCorrection = .negativeDistance }
    }

    /// Confidence interval of the value that test sets of this size have on average; nil without a standard error.
    ///
    /// The standard error of a distance grows with the distance, so a value that is too small by chance also claims too
    /// small an error. The upper end is therefore moved as on a logarithmic scale, to second order: its
    /// distance h from the value θ becomes h·(1 + min(1, h/|θ|)/2).
    package func interval(_ bootstrap: ClusterBootstrap = ClusterBootstrap()) -> Interval? {
        guard let standardError, standardError.isFinite else { return nil }
        let level = bootstrap.level
        let tail = (1 - level) / 2
        guard let values = blocks?.first, values.fraction != nil, let jackknife,
            let influences = ClusteredMean(values.without.map { [value - $0] })
        else {
            // A custom metric states its own standard error.
            let half = -StandardNormal.quantile(tail) * standardError
            return Interval(lower: value - half, upper: value + half, level: level)
        }
        if isShare == true {
            guard value > 0, value < 1, jackknife.variance > 0 else {
                // Without any variation, all that is known is that every sample agrees.
                return Wilson.interval(proportion: value, trials: Double(samples ?? videos), level: level)
            }
            return Wilson.interval(
                proportion: value, variance: jackknife.variance, degreesOfFreedom: jackknife.degreesOfFreedom,
                trials: Double(max(vectors, referenceVectors ?? 0)), level: level)
        }
        let reach = bootstrap.reach(of: influences, degreesOfFreedom: jackknife.degreesOfFreedom)
        func stretched(_ half: Double) -> Double { half * (1 + min(1, half / abs(value)) / 2) }
        let below = reach.below * standardError
        let above = reach.above * standardError
        // An unbiased distance is negative only by noise, which is then at least as large as the value.
        guard value >= 0 else {
            return Interval(lower: value - below, upper: max(value + above, -value), level: level)
        }
        return Interval(
            lower: value - below, upper: value + (value > 0 ? stretched(above) : above), level: level)
    }

    /// The value without the estimates of versions before calibration; a newer value is returned as it is.
    ///
    /// - Parameter seeds: number of videos per sample. The old paired test takes them for independent, and is kept for a
    ///   single seed, where it errs on the safe side.
    package func withoutOutdatedEstimates(seeds: Int) -> SetValue {
        guard calibration == nil else { return self }
        var kept = self
        kept.standardError = nil
        kept.biasCorrected = nil
        kept.limit = nil
        kept.limitError = nil
        kept.slope = nil
        kept.missingError = .earlierVersion
        if seeds > 1 { kept.blocks = nil }
        return kept
    }
}
