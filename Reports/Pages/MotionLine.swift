import Analysis
import Statistics

/// The caveat that a lead may come from less motion or less detail. It is stated wherever a metric that rewards stillness has a
/// winner that gains in no other metric.
///
/// For example, a nearly static or a blurred video has an excellent subject consistency. If a model leads in such a metric (a
/// `Win`), and may move less, the line also gives the measured motion of both models, so that the reader can judge the lead.
struct MotionLine {
    /// A lead in a metric that rewards stillness.
    struct Win {
        /// The test of a metric of motion: the winner minus the loser.
        struct Motion {
            var metric: MetricInfo
            var test: Assessment

            /// Dynamic degree counts the videos above a threshold, so it tells nothing if all or none of them are.
            var isSaturated: Bool {
                metric.isRate == true && test.mean == test.baselineMean && [0, 1].contains(test.mean)
            }
        }

        var metric: MetricInfo
        var contrast: VariantContrast
        /// The names of the two sides in the sentence.
        var winner: String
        var loser: String
        /// The tests of motion, the finest metric first.
        var motions: [Motion]
        /// Whether the winner also gains in a metric that stillness cannot win.
        var gainsElsewhere: Bool

        var movesLess: Bool { motions.contains { $0.test.verdict == .lower } }

        fileprivate var movesEnough: Bool {
            guard !movesLess, let test = motions.first(where: { !$0.isSaturated })?.test else { return false }
            return test.verdict == .higher || test.verdict == .equivalent || test.excludesChange(withSign: -1)
        }

        /// The winner's share of the motion of both.
        fileprivate var winnersMotionFraction: Double {
            guard let test = motions.first?.test, test.mean + test.baselineMean > 0 else { return 0.5 }
            return test.mean / (test.mean + test.baselineMean)
        }
    }

    /// The wins that need the caveat, the stillest first.
    let wins: [Win]
    /// The motion of the real clips, by the id of the metric.
    private let real: [String: Double]

    private static let mostPairs = 3

    /// Returns nil if no win needs the caveat.
    init?(_ all: [Win], real: [String: Double] = [:]) {
        wins = all.filter { $0.metric.rewardsStillness && !$0.gainsElsewhere }.sorted {
            $0.winnersMotionFraction < $1.winnersMotionFraction
        }
        self.real = real
        if wins.isEmpty { return nil }
    }

    /// `subject consistency favours less motion and less detail. Flow magnitude (px): ours 0.04, theirs 0.87; real clips 1.80.`
    ///
    /// - Parameter isBrief: true below a table, where it names few metrics and one pair.
    func text(isBrief: Bool = false) -> String {
        let metrics = wins.map(\.metric).uniqued(by: \.id).usualFirst.map(Phrase.name)
        let subject = isBrief ? Phrase.list(metrics, atMost: 2, of: "metric") : Phrase.list(metrics)
        let start = "\(subject) \(metrics.count == 1 ? "favours" : "favour") less motion and less detail"
        // Equal values would seem to dispel the doubt about detail too.
        let wins = wins.filter { !$0.movesEnough }
        guard !wins.isEmpty else { return start + "." }
        guard let measure = wins.lazy.compactMap(\.motions.first).first?.metric else {
            return
                "\(start). Motion was not measured\(isBrief ? "" : "; the metric dynamic_degree@flow measures it")."
        }

        func value(_ mean: Double) -> String { NumberFormat.cell(mean, of: measure) }
        let pairs = wins.uniqued(by: \.winner).compactMap { win in
            win.motions.first { $0.metric == measure }.map {
                "\(win.winner) \(value($0.test.mean)), \(win.loser) \(value($0.test.baselineMean))"
            }
        }
        var values = Array(pairs.prefix(isBrief ? 1 : Self.mostPairs))
        if !isBrief, let mean = real[measure.id] { values.append("real clips \(value(mean))") }
        let unit = measure.unit == "1" ? "" : " (\(measure.unit))"
        return "\(start). \(measure.title)\(unit): \(values.joined(separator: "; "))."
    }
}

extension PageTestSet {
    /// Returns the caveat about motion for the leads behind the table's marks and behind some findings.
    func motionLine(beside findings: [Finding] = []) -> MotionLine? {
        let marked = metrics.flatMap { metric in
            competitorIDs.compactMap { change(to: $0, in: metric) }.compactMap {
                Lead($0.contrast, in: metric, test: test($0, metric))
            }
        }
        let leads = findings.flatMap(\.leads) + marked
        return motionLine(of: leads.map { win(of: $0.contrast, in: $0.metric) })
    }

    /// The caveat about motion for a plain table, which makes the best mean bold even without a significant lead.
    var motionLineOfPlainTable: MotionLine? {
        let boldWins = metrics.flatMap { metric -> [MotionLine.Win] in
            guard let best = context.rankMarks(metric, category: nil).best else { return [] }
            return competitorIDs.filter { $0 != best && mean($0, metric) != nil }.map {
                win(of: VariantContrast(best, against: $0), in: metric)
            }
        }
        let markedWins = context.report.style.hasMarks ? motionLine()?.wins ?? [] : []
        return motionLine(of: boldWins + markedWins)
    }

    private func motionLine(of wins: [MotionLine.Win]) -> MotionLine? {
        var real: [String: Double] = [:]
        if let clips = content.variants.first(where: { $0.isReal == true }) {
            for metric in context.motionMetrics { real[metric.id] = mean(clips.id, metric) }
        }
        return MotionLine(wins, real: real)
    }

    private func win(of contrast: VariantContrast, in metric: MetricInfo) -> MotionLine.Win {
        let winner = contrast.variants[0]
        let loser = contrast.baselines[0]
        var names = [name(of: winner), name(of: loser)]
        if let component = design.step(from: winner, to: loser)?.component {
            names = ["with \(component)", "without it"]
        } else if let component = design.step(from: loser, to: winner)?.component {
            names = ["without \(component)", "with it"]
        }
        let motions = context.motionMetrics.compactMap { measure in
            test(contrast, measure).map { MotionLine.Win.Motion(metric: measure, test: $0) }
        }
        return MotionLine.Win(
            metric: metric, contrast: contrast, winner: names[0], loser: names[1], motions: motions,
            gainsElsewhere: Effect(contrast, in: self).helps)
    }
}
