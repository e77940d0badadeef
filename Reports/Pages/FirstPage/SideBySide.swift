import Analysis
import Statistics

/// The videos that the first page plays side by side.
package struct SideBySide: Sendable, Equatable {
    package struct Row: Sendable, Equatable {
        /// The title of the row. It is empty if the columns name the samples.
        package var title: String
        /// One video for each column, or nil where there is none.
        package var videos: [ReportContent.VideoKey?]
    }

    package var columns: [String]
    package var rows: [Row]
    /// A label such as `demo weights`, because the picture may be seen without the page.
    package var remark: String
    var caption: String

    /// Whether each column shows a different sample. Otherwise each row does.
    package var hasSamplesInColumns: Bool { rows.allSatisfy(\.title.isEmpty) }

    /// The start of the file's name in `assets`. The rest follows from the videos.
    package static let filePrefix = "side-by-side-"
}

extension PageTestSet {
    /// A sample that is shown, with the words above or beside its videos.
    private struct ShownSample {
        var name: String
        var title: String
    }

    private static let mostVideos = 6
    private static let mostVideoRows = 3
    /// More would leave no room for the names of their categories.
    private static let mostSampleColumns = 4

    /// The videos of some variants for a few samples; nil without videos.
    ///
    /// - Parameter leading: the values that order the samples.
    func sideBySide(by leading: CategoryResults.Column?) -> SideBySide? {
        var videos: [String: [String: ReportContent.VideoKey]] = [:]
        for videosOfSample in content.timelines.map(\.video).grouped(by: \.sample) {
            for case let video? in SampleChoice.videos(of: variants, among: videosOfSample) {
                videos[video.variantID, default: [:]][video.sample] = video
            }
        }
        let variantIDs = shownVariants(among: variants.filter { videos[$0.id] != nil }, leading)
        guard let videosOfFirstVariant = variantIDs.first.flatMap({ videos[$0] }) else { return nil }

        // Sort the samples so that the worst score, or the largest change in the overall direction, comes first.
        let sign = leading.map { $0.isGain ? -$0.metric.sign : $0.metric.sign } ?? 1
        let ordered =
            leading?.samples.sorted { sign * $0.value < sign * $1.value }.map(\.name)
            ?? videosOfFirstVariant.keys.sorted()
        let complete = ordered.filter { sample in variantIDs.allSatisfy { videos[$0]?[sample] != nil } }
        let candidates = (complete.isEmpty ? ordered : complete).compactMap { videosOfFirstVariant[$0] }
        guard !candidates.isEmpty else { return nil }

        let choice = shownSamples(among: candidates, leading, isOfOneVariant: variantIDs.count == 1)
        let remark = Provenance.warning(variants.map(\.namedWeights))?.words ?? ""
        guard variantIDs.count > 1 else {
            let row = SideBySide.Row(title: "", videos: choice.samples.map { videosOfFirstVariant[$0.name] })
            return SideBySide(
                columns: choice.samples.map(\.title), rows: [row], remark: remark, caption: choice.caption)
        }
        let rows = choice.samples.map { sample in
            SideBySide.Row(title: sample.title, videos: variantIDs.map { videos[$0]?[sample.name] })
        }
        return SideBySide(
            columns: variantIDs.map { name(of: $0) }, rows: rows, remark: remark, caption: choice.caption)
    }

    /// Returns the ids of the variants that there is room for, in table order. Every model's representative is among them, and
    /// the compared variants and the real clips are preferred.
    private func shownVariants(among all: [Variant], _ leading: CategoryResults.Column?) -> [String] {
        let available = all.filter { !$0.competes || haveSameBlock($0.id, leading?.variantID ?? $0.id) }
        let ids = available.map(\.id)
        var wanted = [content.baseline(), leading?.change?.baseline, leading?.variantID].compactMap(\.self)
        wanted += available.filter { $0.isReal == true }.map(\.id)
        if let last = context.lastCheckpoint { wanted.append(last) }
        let representatives = context.representatives.map(\.id).filter(ids.contains)
        let room = max(Self.mostVideos, representatives.count)
        let chosen = (representatives + wanted + ids).uniqued().filter(ids.contains).prefix(room)
        return ids.filter(chosen.contains)
    }

    /// Typical samples of different categories. An ablation with an effect shows one typical sample, and the one that changes most.
    ///
    /// - Parameter ordered: from the worst score or the largest change to the other end.
    private func shownSamples(
        among ordered: [ReportContent.VideoKey], _ leading: CategoryResults.Column?, isOfOneVariant: Bool
    ) -> (samples: [ShownSample], caption: String) {
        func shown(_ position: Int, as role: String) -> ShownSample {
            let sample = ordered[position].sample
            let title = Phrase.abridged(sample, to: isOfOneVariant ? 24 : 60)
            return ShownSample(name: sample, title: leading == nil ? title : "\(title) (\(role))")
        }
        let median = shown(ordered.count / 2, as: "typical")
        guard ordered.count > 1 else { return ([median], "") }

        let typical = medians(
            of: ordered, atMost: isOfOneVariant ? Self.mostSampleColumns : Self.mostVideoRows)
        if let leading, let change = leading.change, !isEmptyAblation,
            test(change, leading.metric)?.verdict.isDifference == true,
            change.step?.component != nil || typical.count == 1
        {
            let cause =
                change.step?.component.map { "removing \($0) changes" }
                ?? "\(name(of: change.variant)) and \(name(of: change.baseline)) differ in"
            let caption = "A typical sample, and the one where \(cause) \(name(leading.metric)) most."
            return ([median, shown(0, as: "largest change")], caption)
        }

        guard typical.count == 1 else {
            let samples = typical.map { ShownSample(name: $0.sample, title: Phrase.abridged($0.category)) }
            guard let leading else {
                return (samples, "One sample from each of \(samples.count) categories.")
            }
            let value = (leading.change == nil ? "" : "difference in ") + name(leading.metric)
            return (samples, "Each sample shown has the median \(value) of its category.")
        }
        guard let leading, leading.change == nil else {
            let other = ordered[0].sample
            let samples = [median.name, other].map {
                ShownSample(name: $0, title: Phrase.abridged($0, to: 60))
            }
            return (samples, "")
        }
        let ends = leading.metric.measuresQuality ? ["worst", "best"] : ["lowest", "highest"]
        let samples = [median, shown(0, as: ends[0]), shown(ordered.count - 1, as: ends[1])]
        return (samples.uniqued(by: \.name), "The samples are chosen by \(name(leading.metric)).")
    }

    /// The median video of each of some categories, which are spread over the test set.
    private func medians(of ordered: [ReportContent.VideoKey], atMost count: Int) -> [ReportContent.VideoKey]
    {
        let videosByCategory = Dictionary(grouping: ordered, by: \.category)
        let categories = content.testSet.categories.compactMap { videosByCategory[$0.name] }
        let shown = min(count, categories.count)
        return (0..<shown).map { position in
            let videos = categories[position * categories.count / shown]
            return videos[videos.count / 2]
        }
    }

    /// Whether the model does not depend on the components, so that no change may be called an effect.
    private var isEmptyAblation: Bool { content.variants.standInFacts.contains { $0.kind == .emptyAblation } }
}
