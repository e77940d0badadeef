/// A confound that the readers of a report have to be told of, in one metric and for one pair of variants.
package struct Doubt: Sendable, Hashable {
    package enum Outcome: Sendable {
        case withheld
        /// The user has asked for the verdict with `--allow`.
        case allowed
    }

    /// Seen from the suspect, if there is one.
    package var difference: ConditionDifference
    package var outcome: Outcome
    /// What would make the comparison fair; nil if nothing does.
    var remedy: String?
    /// Whether the suspect's frozen videos all zoom. The metrics reward them in the same way, so that changes only the words.
    var isZoom = false

    package var title: String { isZoom ? "steady zooms" : difference.kind.title }

    /// A doubt with the names that a sentence gives it.
    package struct Entry: Sendable {
        var doubt: Doubt
        var metric: MetricInfo
        var variant: String
        var other: String
        /// Whether the reader has just been told of the variant's defect.
        var isExplained = false

        init(_ doubt: Doubt, in metric: MetricInfo, variant: String, other: String) {
            self.doubt = doubt
            self.metric = metric
            self.variant = variant
            self.other = other
        }
    }

    /// - Parameters:
    ///   - suspect: the variant that `difference.value` is of.
    ///   - panel: the area of the video among its panels, as `--crop` takes it.
    init(
        _ difference: ConditionDifference, _ outcome: Outcome, of suspect: Variant, other: Variant,
        panel: String? = nil
    ) {
        self.difference = difference
        self.outcome = outcome

        let isGenerated = suspect.isGenerated
        let canSetFormat = isGenerated && other.isGenerated
        // A custom model's script may fix its format, and an option would then have no effect.
        func generate(_ goal: String, with names: String...) -> String {
            let settings = [suspect, other].flatMap { $0.settings ?? [] }.map(\.name)
            guard names.allSatisfy(settings.contains) else { return "make both models generate \(goal)" }
            return "generate \(goal) with \(Phrase.list(names.map { "--\($0)" }))"
        }
        let conversion =
            "convert both with `i2vbench import NAME FOLDER --suite TESTSET --protocol consisti2v-256`"
        switch difference.kind {
        case .bars: remedy = "remove the bars with --crop auto"
        case .panels:
            remedy = panel.map {
                "score only the video's panel with \(ShellWords(["--crop", "\(suspect.id)=\($0)"]).text)"
            }
        case .repeats: remedy = "score the files as the model made them"
        case .blank: remedy = isGenerated ? nil : "skip those samples with --exclude PATTERN"
        case .names: remedy = "correct the names or the manifest"
        case .size: remedy = canSetFormat ? generate("at one size", with: "width", "height") : conversion
        case .length where canSetFormat: remedy = generate("equally many frames", with: "frames")
        case .length:
            // The protocol takes the first 16 frames.
            let isLongEnough = (difference.numbers + difference.reversed.numbers).allSatisfy { $0 >= 16 }
            remedy = isLongEnough ? conversion : "score videos with equally many frames"
        case .rate:
            remedy =
                canSetFormat
                ? generate("at one rate", with: "fps")
                : "state the true rate with --fps if a file's is arbitrary"
        case .compression:
            // The generated videos can be stored like the others.
            let finished = isGenerated ? difference.reversed : difference
            let option = finished.numbers.first.map { "--crf \(NumberFormat.short($0))" } ?? "--lossless"
            let canStoreAlike =
                isGenerated != other.isGenerated
                && (finished.value == PixelStorage.lossless.rawValue || !finished.numbers.isEmpty)
            remedy =
                canStoreAlike
                ? "store the generated videos alike with \(option)"
                : "save the videos of both in the same way"
        case .cut: remedy = "compare videos of one size, length and stride"
        case .version, .weights, .frames, .crop, .images, .prompts, .labels, .reference:
            remedy = "score both with the same inputs and options"
        case .frozen, .copies: remedy = nil
        }
    }
}

extension Doubt {
    /// One of the two variants.
    struct Side {
        var variant: Variant
        var videos: [ReportContent.StoredVideo]
        var onlyZooms: Bool

        init(_ variant: Variant, in content: ReportContent) {
            self.variant = variant
            videos = content.storedVideos[variant.id] ?? []
            onlyZooms = content.timelines.filter { $0.video.variantID == variant.id }.areFreezesZooms
        }
    }

    /// nil for a confound that explains nothing.
    ///
    /// - Parameters:
    ///   - sides: the model and the baseline.
    ///   - withholding: the kinds that have cost the verdict.
    init?(
        _ confound: Confound, between sides: [Side], withholding: Set<ConditionDifference.Kind>,
        allowed: Allowances
    ) {
        let isWithheld = withholding.contains(confound.kind)
        guard isWithheld || withholding.isEmpty && allowed.contains(confound.kind) else { return nil }
        let isReversed = confound.suspect == .baseline
        let suspect = sides[isReversed ? 1 : 0]
        let panels = suspect.videos.compactMap(\.panel).grouped(by: \.self)
        self.init(
            isReversed ? confound.difference.reversed : confound.difference,
            isWithheld ? .withheld : .allowed,
            of: suspect.variant, other: sides[isReversed ? 0 : 1].variant,
            panel: panels.max { $0.count < $1.count }?.first)
        isZoom = confound.kind == .frozen && suspect.onlyZooms
    }
}

// MARK: - Words

extension Doubt {
    /// Those among some caveats.
    ///
    /// - Parameter stated: defects that their sentences need not name again.
    package static func entries(
        of caveats: [Caveat], in content: ReportContent, after stated: [ModelDefect] = []
    ) -> [Entry] {
        caveats.compactMap { caveat in
            guard let doubt = caveat.doubt,
                let metric = content.metrics.first(where: { $0.id == caveat.metric })
            else { return nil }
            var entry = Entry(
                doubt, in: metric, variant: content.title(of: caveat.variants[0]),
                other: content.title(of: caveat.others[0]))
            entry.isExplained = stated.contains { $0.explains(caveat) }
            return entry
        }
    }
}

extension [Doubt.Entry] {
    /// One for each kind of difference, however many metrics and variants have it. A forecast and its outcome have one topic.
    ///
    /// - Parameter withAdvice: false for a table, whose readers have no command to change.
    /// - Parameter isForecast: true before the scores are known. A result that the difference works against keeps its verdict.
    package func notes(withAdvice: Bool, isForecast: Bool = false) -> [Note] {
        grouped { [$0.doubt.title, $0.doubt.outcome] as [AnyHashable] }.map { alike in
            let doubt = alike[0].doubt
            let metrics = Phrase.names(alike.map(\.metric).uniqued(by: \.id))
            let cause = alike.oriented.cause
            guard doubt.outcome == .withheld else {
                return .warning("Tested on request in \(metrics), although \(cause).")
            }
            let kind = doubt.difference.kind
            let options = [
                doubt.remedy, kind == .cut ? nil : "accept the difference with --allow \(kind.rawValue)",
            ].compactMap(\.self)
            let advice = withAdvice ? " To get a verdict: \(options.joined(separator: ", or "))." : ""
            guard !alike.allSatisfy(\.isExplained) else {
                return .warning(
                    "Not tested in \(metrics): \(Self.list(alike.map(\.variant).uniqued())).\(advice)")
            }
            return Note(
                "\(isForecast ? "May not be" : "Not") tested in \(metrics): \(cause).\(advice)", .warning,
                about: .text(alike.topic))
        }
    }

    /// For entries of one kind. Which variants a difference in format affects is known only from the scores, so its topic has none.
    private var topic: String {
        let kind = self[0].doubt.difference.kind
        if kind == .cut { return ScoreFact.Kind.differentClips.text() }
        guard !kind.isFlaw else { return cause }
        let values = flatMap { [$0.doubt.difference.value, $0.doubt.difference.baselineValue] }
        return ([kind.title] + Set(values).sorted()).joined(separator: " ")
    }

    /// A difference without a suspect may be seen from either side. This puts the variants with the same value on one side.
    private var oriented: [Doubt.Entry] {
        let first = self[0].doubt.difference
        return map { entry in
            let difference = entry.doubt.difference
            guard !difference.kind.isFlaw, difference.value == first.baselineValue,
                difference.baselineValue == first.value
            else {
                return entry
            }
            var doubt = entry.doubt
            doubt.difference = difference.reversed
            return Doubt.Entry(doubt, in: entry.metric, variant: entry.other, other: entry.variant)
        }
    }

    private static func list(_ names: [String]) -> String {
        Phrase.list(names.map { "“\($0)”" }, atMost: 4, of: "variant")
    }

    /// `“A” has letterbox bars in 12 videos, unlike “B”`, for entries of one kind.
    private var cause: String {
        let difference = self[0].doubt.difference
        let variants = map(\.variant).uniqued()
        // Among three sizes, the middle one is on both sides.
        let others = filter { !variants.contains($0.other) }.map(\.other).uniqued()
        let rivals = others.isEmpty ? "each other" : Self.list(others)
        let isSingle = variants.count == 1

        guard difference.kind.isFlaw else {
            let values = compactMap(\.doubt.difference.valuesText).uniqued()
            let details = values.first.map { ", with \($0)\(values.count > 1 ? " and others" : "")" } ?? ""
            return
                "\(Self.list(variants)) \(isSingle ? "differs" : "differ") from \(rivals) in \(difference.kind.title)\(details)"
        }
        let count = isSingle ? compactMap(\.doubt.difference.videos).max() : nil
        let extent = count.map { " (\(CountText.text($0, "video")))" } ?? ""
        return
            "\(Self.list(variants)) \(isSingle ? "has" : "have") \(self[0].doubt.title)\(extent), unlike \(rivals)"
    }
}

// MARK: - Before the first video

extension Doubt {
    /// What the known formats of the variants' videos will cost.
    ///
    /// - Parameter formats: by the id of the variant.
    package static func foreseen(
        among variants: [Variant], formats: [String: ScoreConditions], metrics: [MetricInfo],
        allowed: Allowances
    ) -> [Note] {
        let intentions = Intentions(variants, Design(variants))
        let known = variants.filter { $0.competes && formats[$0.id] != nil }
        var entries: [Entry] = []
        for groups in known.grouped(by: { formats[$0.id] }).allPairs {
            let differences = formats[groups[0][0].id, default: ScoreConditions()].notableDifferences(
                from: formats[groups[1][0].id, default: ScoreConditions()])
            for confound in differences.filter({ !allowed.contains($0.kind) }).map(Confound.init) {
                let isReversed = confound.suspect == .baseline
                let difference = isReversed ? confound.difference.reversed : confound.difference
                let sides = isReversed ? groups.reversed() : groups
                let affected = metrics.filter { ![.none, .slight].contains(difference.effect(on: $0)) }
                for suspect in sides[0] {
                    let other = sides[1].first {
                        suspect.sharesProtocol(with: $0)
                            && !intentions.intend(difference, between: suspect, $0, inOneRun: true)
                    }
                    guard let other else { continue }
                    let doubt = Doubt(difference, .withheld, of: suspect, other: other)
                    let titles = [suspect, other].map(\.withShownTitle.title)
                    entries += affected.map { Entry(doubt, in: $0, variant: titles[0], other: titles[1]) }
                }
            }
        }
        return entries.notes(withAdvice: true, isForecast: true)
    }
}

extension Variant {
    /// A plan knows the generator of each variant, and a report the folder of finished videos.
    fileprivate var isGenerated: Bool { generator == nil ? folder == nil : kind == .generated }
}
