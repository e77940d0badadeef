import Statistics

/// A main effect or an interaction of a factorial design, in one metric.
///
/// A component counts +1 where it is on and −1 where it is off. The sign of a variant is the product over the effect's
/// components, and
///
///     effect = mean of the variants with sign +1 − mean of those with sign −1
///
/// So a main effect is the gain from a component, averaged over the settings of the others. The interaction of two
/// components is half of what the gain from one grows by when the other is on. The effect is computed for every sample and
/// seed, and then tested like any paired difference.
///
/// Source: Box, Hunter and Hunter (2005), Statistics for Experimenters, chapter 5.
package struct FactorialEffect: Sendable, Equatable {
    package var metric: String
    /// Name of the full model.
    package var model: String
    /// The components. A main effect has one, and an interaction has several.
    package var components: [String]
    package var assessment: Assessment

    /// The main effects, then the interactions.
    static func all(of design: Factorial, in metric: MetricInfo, test: (VariantContrast) -> Assessment?)
        -> [FactorialEffect]
    {
        design.combinations.compactMap { components in
            guard let found = test(design.contrast(of: components)) else { return nil }
            return FactorialEffect(
                metric: metric.id, model: design.title, components: components,
                assessment: components.count > 1 ? found.withoutDirection : found)
        }
    }
}

/// In files, the fields of the assessment are listed beside the others.
extension FactorialEffect: Codable {
    private enum CodingKeys: String, CodingKey { case metric, model, components }

    package init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: CodingKeys.self)
        metric = try fields.decode(String.self, forKey: .metric)
        model = try fields.decode(String.self, forKey: .model)
        components = try fields.decode([String].self, forKey: .components)
        assessment = try Assessment(from: decoder)
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(metric, forKey: .metric)
        try fields.encode(model, forKey: .model)
        try fields.encode(components, forKey: .components)
        try assessment.encode(to: encoder)
    }
}

extension ScoreColumn {
    /// The average of several variants: video by video where all of them have a score, or block by block.
    init(averaging sources: [ScoreColumn]) {
        let anonymous = sources.flatMap(\.scores).map { score in
            var score = score
            score.video.variantID = ""
            score.conditions = ScoreConditions()
            return score
        }
        let scores = anonymous.grouped(by: \.video).filter { $0.count == sources.count }.map {
            scoresOfVideo in
            var score = scoresOfVideo[0]
            score.value = Self.mean(scoresOfVideo.compactMap(\.value))
            return score
        }
        self.init(
            metric: sources[0].metric, scores: scores, set: Self.average(sources.compactMap(\.set)),
            samples: sources[0].samples, groups: sources[0].groups)
    }

    private static func mean(_ values: [Double]) -> Double { values.reduce(0, +) / Double(values.count) }

    /// Averages values of a distribution metric. Returns nil unless the sets have the same samples, seeds and reference.
    private static func average(_ sets: [ReportContent.SetValue]) -> ReportContent.SetValue? {
        guard var average = sets.first, sets.allSatisfy({ $0.pairing == average.pairing }) else { return nil }
        func mean(of field: (ReportContent.SetValue) -> Double?) -> Double? {
            let values = sets.compactMap(field)
            return values.count == sets.count ? Self.mean(values) : nil
        }
        average.value = Self.mean(sets.map(\.result.value))
        average.biasCorrected = mean { $0.biasCorrected }
        average.standardError = mean { $0.standardError }
        let kernels = sets.compactMap(\.result.unpairedKernel)
        average.unpairedKernel = kernels.count == sets.count ? BlockValues.mean(of: kernels) : nil
        let scores = sets.compactMap(\.sampleScores?.values)
        if scores.count == sets.count {
            average.sampleScores?.values = Dictionary(grouping: scores.joined(), by: \.key).mapValues {
                Self.mean($0.map(\.value))
            }
        } else {
            average.sampleScores = nil
        }
        let blockListCount = average.blocks.count
        let blocks = (0..<blockListCount).compactMap { part in
            sets.allSatisfy { $0.blocks.count == blockListCount }
                ? BlockValues.mean(of: sets.map { $0.blocks[part] }) : nil
        }
        average.blocks = blocks.count == blockListCount ? blocks : []
        return average
    }
}
