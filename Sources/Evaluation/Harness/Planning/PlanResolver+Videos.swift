import Benchmarks
import Files
import Media
import Reports

// The table of finished videos, checked against their first frames.
extension PlanResolver {
    struct CheckedVideos {
        var table = VideoTable([])
        var summary: [String] = []
        /// By model: that its videos do not start as their rows say.
        var warnings: [String: String] = [:]
        var refutesSeeds = false
    }

    /// The folders and manifests of a plan with a test set.
    ///
    /// - Throws: `SuiteError.unmatched` with a corrected table, if the first frames know better than the names.
    func folders(_ configuration: RunConfiguration, of samples: [Sample], in suite: any Suite) throws
        -> ([PlannedSystem], CheckedVideos)
    {
        guard !configuration.folders.isEmpty else { return ([], CheckedVideos()) }
        let found = try VideoMatch(configuration.folders, of: suite.samples, by: configuration.match)
        let reader = Self.reader(configuration, decoder: try guardedDecoder())
        let all = found.table.rows
        let selected = Set(samples.map(\.id))
        let isByOrder = configuration.match == .order

        // A correction needs the videos of all samples.
        let mayFillGap = all.grouped(by: \.model).contains { own in
            let served = own.map(\.sample.id).filter(selected.contains)
            let seeds = served.grouped(by: \.self).map(\.count).max() ?? 1
            return !own.allSatisfy(\.hasSample) && served.count < seeds * selected.count
        }
        let needsAll = isByOrder || mayFillGap
        var starts = try InputImageCheck(
            all.filter { needsAll || selected.contains($0.sample.id) }, of: suite, reader: reader,
            isByOrder: isByOrder)
        if starts.check.table.rows.count < all.count, !starts.check.correctable.isEmpty {
            starts = try InputImageCheck(all, of: suite, reader: reader)
        }
        let limit = configuration.suiteCount > 1 ? ", in a plan with only this test set" : ""
        let advice = try starts.require(found, writingTo: correctionFolder()) {
            "List it under “systems” in place of the folders\(limit): \($0)"
        }

        let rows = starts.check.table.rows
        let table = isByOrder ? starts.check.table : found.table
        let systems = zip(table.systems, table.models).map { system, own in
            var system = system
            system.warning = starts.warning(about: system.name)
            return PlannedSystem(system, label: table.rows[own[0]].label)
        }
        let summary = TableSummary(starts.check, matches: found.files.notes, seedNote: found.seedNote).lines
        return (
            systems,
            CheckedVideos(
                table: VideoTable(rows.filter { selected.contains($0.sample.id) }),
                summary: summary + [advice].compactMap(\.self))
        )
    }

    /// The videos of `score`.
    ///
    /// - Parameter clips: nil unless a metric compares each video with its reference video.
    /// - Throws: `SuiteError.unmatched` if a score or a verdict would depend on a contradicted guess.
    func check(
        _ found: VideoSet, of samples: [Sample], metrics: [MetricInfo], clips: ClipMatching?,
        _ configuration: RunConfiguration
    ) throws -> CheckedVideos {
        let read = Set(metrics.flatMap(\.readInputs)).subtracting([.referenceSet])
        let reader = Self.reader(configuration, decoder: try guardedDecoder())
        func compare(_ samples: [Sample]) throws -> TableCheck {
            let table = Self.table(
                of: found, samples, clips: clips, hasSettledPictures: read.contains(.firstFrame))
            var check = TableCheck(table, reader: reader)
            try check.compare(
                inputs: found.given.samples,
                references: clips.map { $0.given + table.rows.compactMap(\.sample.reference) } ?? [])
            return check
        }
        var check = try compare(samples)
        // The true partner of a video may be among the samples that --limit leaves out.
        let areInDoubt = check.table.rows.contains { $0.origin(.sample) == .guessed } || !check.faults.isEmpty
        let selected = Set(samples.map(\.id))
        if samples.count < found.samples.count, areInDoubt {
            check = try compare(samples + found.samples.filter { !selected.contains($0.id) })
        }

        let advice = try check.advice(writingTo: correctionFolder()) {
            Self.advice(toUse: $0, in: configuration, hasReferences: clips != nil)
        }
        if let advice, check.hasWrongGuesses {
            let affectsPairs = found.systems.count > 1 && !check.onlyAddsInputs
            let isNeeded =
                affectsPairs || !read.isEmpty || found.unmatchedImages != nil
                || check.hasWrongGroups
            if isNeeded { throw SuiteError.unmatched(advice) }
        }
        if let error = found.unmatchedImages { throw error }
        if let model = check.modelWithUnknownGap {
            throw SuiteError.unmatched(
                "the list of prompts does not fit the videos of \(model), and their first frames do not show whether a "
                    + "failed or repeated job has moved their numbers; list the videos in a manifest with the columns "
                    + "video, model and prompt, or add --match name if equal numbers are the same sample")
        }

        let hasGrouped = try check.groupEqualFrames(areSeedsGuessed: found.seedNote != nil)
        let summary = TableSummary(
            check, matches: found.counts.explanations + (clips?.notes ?? []), seedNote: found.seedNote,
            hasGrouped: hasGrouped)
        guard !check.fitsPromptsBothWays else {
            throw SuiteError.unmatched(
                "the prompts were matched by position with samples that the first frames contradict; "
                    + (summary.names ?? "state the samples with a pattern or a manifest"))
        }
        var checked = CheckedVideos(
            table: VideoTable(check.uncontradicted.rows.filter { selected.contains($0.sample.id) }),
            summary: summary.lines + [advice].compactMap(\.self), refutesSeeds: check.refutesSeeds)
        for system in found.systems { checked.warnings[system.name] = check.warning(about: system.name) }
        return checked
    }

    /// How to repeat a command with a corrected table, which takes the place of the videos and of what was matched with them.
    private static func advice(toUse table: String, in configuration: RunConfiguration, hasReferences: Bool)
        -> String
    {
        let replaced = PlanOption.all.filter {
            [.prompts, .images, .files].contains($0.group) || $0.name == "match"
        }
        let inputs = hasReferences ? "prompts, images and references" : "prompts and images"
        if configuration.planText != nil {
            return
                "List it under “systems” in place of the folders, and remove the plan's \(inputs): \(table)"
        }

        var command = ShellWords(configuration.words ?? [])
        for option in replaced { command.remove(option.flag) }
        var words = command.words
        guard case .score(let videos, _, _) = configuration.task, let place = words.firstRange(of: videos)
        else {
            return "Score it in place of the videos and their \(inputs): \(table)"
        }
        words.removeSubrange(place)
        var options = ShellWords(words.dropFirst(2).filter { $0 != "--" })
        if hasReferences { options.remove(list: "--reference") }
        return "Then run: " + ShellWords(["i2vbench", "score", table] + options.words).text
    }

    /// - Parameter hasSettledPictures: whether it is known that the pictures beside the videos are no previews.
    private static func table(
        of found: VideoSet, _ samples: [Sample], clips: ClipMatching?, hasSettledPictures: Bool
    ) -> VideoTable {
        var table = found.table.completed(by: samples)
        for (index, row) in table.rows.enumerated() {
            if row.sample.imageGuess == .sameName, !hasSettledPictures {
                table.rows[index].sample.image = nil
            }
            let place = VideoPlace(row)
            if let file = try? clips?.files[place]?.get() {
                table.rows[index].sample.link(.reference, to: file, clips?.origins[place])
            }
        }
        return table
    }

    /// nil where nothing may be written.
    private func correctionFolder() throws -> String? {
        try store.map { try folder?.make() ?? $0.standardizedPath.parentFolder }
    }

    private static func reader(_ configuration: RunConfiguration, decoder: GuardedDecoder?)
        -> TableCheck.Reader
    {
        var reader = TableCheck.Reader()
        reader.crop = { configuration.frames.selection(for: [$0]).crop }
        reader.offset = { configuration.frames.selection(for: [$0]).offset ?? 0 }
        guard let decoder else { return reader }
        reader.decode = { path, content, read in
            // Scoring tries such a file last and alone.
            if let content, decoder.hasKilled(content) { throw CancellationError() }
            return try decoder.decode(path, content: content, read)
        }
        return reader
    }
}

extension RunPlan {
    /// Records the summary in place of the separate notes about matches, and the groups of equal first frames.
    mutating func take(_ videos: PlanResolver.CheckedVideos) {
        files?.replaceExplanations(with: videos.summary)
        let groups = videos.table.rows.compactMap { row in row.sample.group.map { (row.sample.id, $0) } }
        declaredGroups = groups.isEmpty ? nil : Dictionary(groups) { first, _ in first }
    }
}
