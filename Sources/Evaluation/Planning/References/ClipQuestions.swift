import Hashing
import Tensor

/// The unanswered questions about which reference frames each model's videos should be compared with.
///
/// For example, a model writes 16 frames at 8 fps, and the real videos have 300 frames at 30 fps. Only the user knows how many
/// real frames one generated frame spans. Until an option such as `--reference-stride` says so, the question is open, and the
/// metrics that depend on it get no value. `ClipQuestion` lists the kinds of questions.
///
/// A witness is one of the few videos of a model that are decoded and compared with their references. A video's pace is how fast
/// it moves through its reference video; it is `.open` if the stride is unknown.
package struct ClipQuestions: Sendable, Equatable {
    /// A video of the plan.
    struct Video {
        var pair: VideoPairs.Video
        /// The path of the file, or nil for a video that is yet to be generated.
        var path: String?
    }

    /// The open question about one model.
    private struct OpenQuestion: Sendable, Equatable {
        var question: ClipQuestion
        /// The videos that the question concerns, or nil for all videos of the model.
        var videos: Set<PlannedFrames.Address>?
        /// Whether distribution metrics get no value either. Otherwise only paired metrics are affected.
        var affectsSets: Bool
    }

    private var variants: [Variant] = []
    /// The open questions, by the index of the variant.
    private var openQuestions: [Int: OpenQuestion] = [:]

    /// The number of videos of each model that are decoded to see which reference frames they show.
    package static let inspectedVideos = 8

    package init() {}

    init(among variants: [Variant]) { self.variants = variants }

    /// Replaces the questions about the models that these videos belong to.
    mutating func ask(about videos: [Video], in pairs: VideoPairs, _ reader: inout VideoHeader.Reader) throws
    {
        let paired = videos.filter {
            variants[$0.pair.address.variantIndex].competes && pairs.hasClip($0.pair)
        }
        for ownVideos in paired.grouped(by: \.pair.address.variantIndex) {
            openQuestions[ownVideos[0].pair.address.variantIndex] = try Self.question(
                about: ownVideos, in: pairs, &reader)
        }
    }

    /// Returns the question about one model, or nil if there is none.
    ///
    /// If most strides are known, the witnesses may show that the frames are paired wrongly all the same, and that question comes
    /// first. Otherwise the question is for the unknown strides, and the witnesses can only suggest an answer.
    private static func question(
        about videos: [Video], in pairs: VideoPairs, _ reader: inout VideoHeader.Reader
    )
        throws -> OpenQuestion?
    {
        if let sample = pairs.unrelatedSample, !pairs.alignment[videos[0].pair.address].isOffsetStated {
            return OpenQuestion(question: .otherScenes(example: sample), affectsSets: pairs.areReferenceSet)
        }
        let witnesses = try witnesses(among: videos, in: pairs, &reader)
        let matchesLength = pairs.fitting.matchesLength
        let withUnknownStride = videos.map(\.pair).filter {
            pairs.alignment[$0.address].pace(for: $0) == .open
        }
        let areMostStridesUnknown = 2 * withUnknownStride.count >= videos.count

        if !areMostStridesUnknown,
            let question = ClipQuestion(
                askedBy: witnesses.filter { $0.pace != .open }, matchesLength: matchesLength)
        {
            if case .copies = question { return OpenQuestion(question: question, affectsSets: false) }
            return OpenQuestion(question: question, affectsSets: pairs.areReferenceSet)
        }
        guard !withUnknownStride.isEmpty else { return nil }

        let fitting = witnesses.filter {
            $0.evidence.timing != nil && (areMostStridesUnknown || $0.pace == .open)
        }
        let fit = ClipQuestion.Fit(of: fitting, matchesLength: matchesLength)
        let hasRates = withUnknownStride.allSatisfy { pairs.alignment[$0.address].rateRatio(for: $0) != nil }
        // Distribution metrics are affected only if the references really are the samples' own videos. A link or matching
        // frames show that; equal file names alone do not.
        return OpenQuestion(
            question: .longerReference(hasRates: hasRates, fit),
            videos: areMostStridesUnknown ? nil : Set(withUnknownStride.map(\.address)),
            affectsSets: pairs.areReferenceSet && (pairs.areLinked || fit != nil))
    }

    /// Inspects a few videos. They are chosen by a hash, so they come from all categories, and adding videos seldom changes the
    /// choice.
    private static func witnesses(
        among videos: [Video], in pairs: VideoPairs, _ reader: inout VideoHeader.Reader
    )
        throws -> [ClipQuestion.Witness]
    {
        let ranked = videos.filter { $0.path != nil }.map { video in
            (
                video: video,
                rank: "\(video.pair.address.seed ?? 0) \(SHA256.hex(of: video.pair.sample.id.utf8))"
            )
        }
        let chosen = ranked.sorted { $0.rank < $1.rank }.prefix(inspectedVideos).map(\.video)
        let witnesses = try PlanningProgress.map(chosen, "comparing frames with reference") {
            video -> ClipQuestion.Witness? in
            guard let path = video.path,
                let evidence = try reader.evidence(of: video.pair, at: path, in: pairs)
            else {
                return nil
            }
            let plan = pairs.alignment[video.pair.address]
            return ClipQuestion.Witness(
                evidence: evidence, plan: plan, pace: plan.pace(for: video.pair),
                rateRatio: plan.rateRatio(for: video.pair))
        }
        return witnesses.compactMap(\.self)
    }

    /// Whether the test set's videos may be no real videos at all.
    var doubtsRealVideos: Bool {
        openQuestions.values.contains { if case .otherScenes = $0.question { true } else { false } }
    }

    package func isSame(as other: ClipQuestions, forVariant variantIndex: Int) -> Bool {
        openQuestions[variantIndex] == other.openQuestions[variantIndex]
    }

    func isOpen(for video: PlannedFrames.Address) -> Bool {
        guard let openQuestion = openQuestions[video.variantIndex] else { return false }
        return openQuestion.videos?.contains(video) ?? true
    }

    private func affects(_ metric: MetricInfo, ofVariant variantIndex: Int) -> Bool {
        guard let openQuestion = openQuestions[variantIndex] else { return false }
        if metric.neededInputs.contains(.referenceSet) { return openQuestion.affectsSets }
        guard metric.neededInputs.contains(.realClip) else { return false }
        // `copies` asks whether the model was given the frames that it has copied from the reference. A metric whose id ends in
        // `with-first` scores the given frames by definition, so the answer does not matter to it.
        if case .copies = openQuestion.question { return !metric.id.hasSuffix("with-first") }
        return true
    }

    package func withholds(_ metric: MetricInfo, of video: RunVideo) -> Bool {
        isOpen(for: .init(video)) && affects(metric, ofVariant: video.variantIndex)
    }

    /// Why a variant's withheld scores have no value; nil without a question.
    package func reason(ofVariant variantIndex: Int) -> Reason? {
        text(ofVariant: variantIndex).map(Reason.openQuestion)
    }

    /// - Throws: `Unanswered` if no model can have one of these metrics.
    func requireAnswers(for metrics: [MetricInfo]) throws {
        let models = variants.indices.filter { variants[$0].competes }
        let impossible = metrics.filter { metric in
            !models.isEmpty
                && models.allSatisfy { affects(metric, ofVariant: $0) && openQuestions[$0]?.videos == nil }
        }
        guard !impossible.isEmpty else { return }
        throw Unanswered(description: warnings(about: metrics).texts.joined(separator: ".\n") + ".")
    }

    struct Unanswered: UserFacingError {
        var description: String
        var exitCode: Int32 { 64 }
        var endsRun: Bool { true }
    }
}

// Words the questions for the user.
extension ClipQuestions {
    /// Returns a warning for each question that affects any of these metrics.
    package func warnings(about metrics: [MetricInfo]) -> [Note] {
        openQuestions.keys.sorted().grouped(by: text(ofVariant:)).compactMap { variantIndices in
            let affected = metrics.filter { affects($0, ofVariant: variantIndices[0]) }.map(\.id)
            guard !affected.isEmpty, let text = text(ofVariant: variantIndices[0]) else { return nil }
            var subject = RunWarnings.listed(variantIndices.map { variants[$0].withShownTitle.title })
            if let samples = openQuestions[variantIndices[0]]?.videos?.map(\.sample).sorted().uniqued() {
                subject += " in \(CountText.text(samples.count, "sample")) (\(RunWarnings.listed(samples)))"
            }
            return Note(
                "\(affected.joined(separator: ", ")) cannot be computed for \(subject): \(text)", .warning,
                about: .failure(.openQuestion(text)))
        }
    }

    /// Words a variant's question. The suggested options name the models, unless all models have that question.
    private func text(ofVariant variantIndex: Int) -> String? {
        guard let question = openQuestions[variantIndex]?.question else { return nil }
        let variantIndices = openQuestions.keys.sorted().filter { openQuestions[$0]?.question == question }
        guard variantIndices.count < variants.count(where: \.competes) else { return question.text(for: []) }
        // Commas separate the values of an option.
        let names = variantIndices.compactMap { variants[$0].optionNames.first { !$0.contains(",") } }
        return question.text(for: names.uniqued())
    }
}

extension ResolvedPlan {
    /// The questions that are open with the videos that a run has now. Only its videos show what a custom model does.
    ///
    /// Cost: decodes a few videos of each custom model, once.
    package func clipQuestions(
        with runVideos: [RunVideo], decoder: GuardedDecoder, path: (RunVideo) throws -> String
    ) throws
        -> ClipQuestions
    {
        guard let pairs = checkedPairs else { return ClipQuestions() }
        let generated = runVideos.filter { sources[$0.variantIndex].custom != nil && $0.file != nil }
        guard !generated.isEmpty else { return pairs.questions }

        let inputs = PlannedInputs(self)
        let videos = try generated.map {
            ClipQuestions.Video(pair: inputs.video($0), path: try path($0))
        }
        var questions = pairs.questions
        var reader = VideoHeader.Reader { decoder }
        try questions.ask(about: videos, in: pairs, &reader)
        return questions
    }

    /// The warnings about the questions that are already open before the first video.
    package var questionWarnings: [Note] {
        checkedPairs?.questions.warnings(about: metrics.map(planned)) ?? []
    }
}
