import Statistics

/// A reason why the regression gate (`compare --fail-if-worse`) does not pass a model, even if its scores are good.
///
/// Objections come from the pixels, whichever metrics a run has. The model either has a defect that its baseline lacks, such as
/// blank frames, or it moves much less than the baseline.
package struct GateObjection: Sendable, Encodable {
    /// The name in `--allow` of the one objection that is no defect.
    static let lessMotion = "motion"

    /// The id of a defect, or `lessMotion`.
    package var kind: String
    /// The problem in a few words, such as `blank frames`.
    var title: String
    /// Titles of the models.
    package var variant: String
    package var baseline: String
    package var text: String
    package var isAllowed = false

    private enum CodingKeys: String, CodingKey { case kind, variant, baseline, text, isAllowed }

    /// A loss of motion counts below `lowMotion` of the baseline's motion if it is significant, and always below
    /// `veryLowMotion`.
    private static let lowMotion = 0.75
    private static let veryLowMotion = 0.5
    /// The least motion that the baseline must have, in 8-bit pixel values. Less is the noise of a video codec.
    private static let leastMotion = 0.25

    /// The mean change of 8-bit pixel values from frame to frame, in the model and in the baseline.
    private struct MotionLoss {
        var modelMotion: Double
        var baselineMotion: Double

        var text: String {
            let values = [modelMotion, baselineMotion].map { NumberFormat.fixed($0, decimals: 2) }
            return
                "changes \(NumberFormat.fixed(modelMotion / baselineMotion, decimals: 0, scale: 100)) % as much between frames as the baseline "
                + "(\(values[0]) instead of \(values[1]) of 255), so it has less motion or fewer artefacts"
        }
    }

    private static func timelines(of id: String?, in content: ReportContent) -> [ReportContent.Timeline] {
        content.timelines.filter { $0.video.variantID == id && $0.events != nil }.sorted {
            $0.video < $1.video
        }
    }

    private static func matches(_ timelines: [ReportContent.Timeline], _ others: [ReportContent.Timeline])
        -> [Match<ReportContent.Timeline>]
    {
        let othersBySample = Dictionary(grouping: others, by: \.video.sample)
        return timelines.flatMap {
            Match.all(of: $0, among: othersBySample[$0.video.sample] ?? [], seed: \.video.seed)
        }
    }

    /// Returns the objections to the model of a pair, or nil if none of its videos was inspected.
    static func all(of pair: RunComparison.Pair, in comparison: RunComparison) -> [GateObjection]? {
        let reports = [comparison.run, comparison.baselineRun]
        let ids = zip(reports, [pair.variantID, pair.baseline]).map {
            $0.content.variant(called: $1)?.id ?? ""
        }
        let modelTimelines = timelines(of: ids[0], in: reports[0].content)
        guard !modelTimelines.isEmpty else { return nil }

        func objection(_ kind: String, title: String, _ text: String) -> GateObjection {
            GateObjection(
                kind: kind, title: title, variant: pair.variantID, baseline: pair.baseline,
                text: "“\(pair.variantID)” \(text).", isAllowed: comparison.allowed.contains(name: kind))
        }
        let survey = reports[0].aggregates.defects
        let confounds = survey.confounds(between: ids[0], ids[1], of: reports[1].aggregates.defects)
        var objections = confounds.compactMap { confound -> GateObjection? in
            guard confound.suspect == .model, let extentLimit = confound.kind.defect?.extentThatFailsGate
            else { return nil }
            let isSerious = !confound.touchesFewSamples || confound.largestExcess > Double(extentLimit)
            guard isSerious, let found = survey.found(confound.kind, in: ids[0]) else { return nil }
            let samples = confound.samples.filter(found.samples.contains).sorted()
            let examples = samples.prefix(3).joined(separator: ", ") + (samples.count > 3 ? ", …" : "")
            let count = "\(confound.difference.videos ?? 0) of \(CountText.text(found.inspected, "video"))"
            return objection(
                confound.kind.rawValue, title: found.title,
                "has \(found.title) in \(count), unlike the baseline (\(examples))")
        }
        if let loss = lossOfMotion(in: matches(modelTimelines, timelines(of: ids[1], in: reports[1].content)))
        {
            objections.append(objection(lessMotion, title: "much less change between frames", loss.text))
        }
        return objections
    }

    private static func lossOfMotion(in matches: [Match<ReportContent.Timeline>]) -> MotionLoss? {
        func motion(_ timeline: ReportContent.Timeline?) -> Double? {
            timeline?.motion.flatMap { Summary($0.values)?.mean }
        }
        let measured = matches.filter { motion($0.model) != nil && motion($0.baseline) != nil }
        guard let modelMotion = Summary(measured.compactMap { motion($0.model) })?.mean,
            let baselineMotion = Summary(measured.compactMap { motion($0.baseline) })?.mean,
            baselineMotion >= leastMotion,
            modelMotion < lowMotion * baselineMotion
        else { return nil }
        let differences = measured.grouped(by: \.model.video.sample).map { sample in
            sample.map { (motion($0.model) ?? 0) - (motion($0.baseline) ?? 0) }
        }
        let pValue = PairedPermutationTest().outcome(ofDifferences: differences)?.pValue ?? 1
        guard pValue < Comparison.level || modelMotion < veryLowMotion * baselineMotion else { return nil }
        return MotionLoss(modelMotion: modelMotion, baselineMotion: baselineMotion)
    }
}
