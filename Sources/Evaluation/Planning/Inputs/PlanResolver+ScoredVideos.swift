import Analysis
import Benchmarks
import Checkpoints
import Files
import Media
import Metrics

// Reads finished videos without a test set, so that their names and first frames define the samples.
extension PlanResolver {
    /// Reads the videos of `i2vbench score` and matches them with prompts, images and reference videos.
    ///
    /// The matches are first guessed from file names, and then checked against the first frames. If `cat_1.mp4` and `cat_2.mp4`
    /// were taken for two seeds of one sample but start differently, everything is read again without guessing seeds.
    func sources(
        scoring videos: [String], prompts: String?, images: String?, _ registry: TestSetRegistry,
        _ configuration: RunConfiguration
    ) throws -> RunSources {
        if videos.count == 1, let advice = advice(toAddMetricsTo: videos[0], configuration) {
            throw TestSetError.definition(file: videos[0], reason: advice)
        }
        let testSet = try registry.importedModels(
            videos, prompts: locator.path(ofPrompts: prompts), images: images,
            categories: configuration.categories, by: configuration.match)
        guard let found = testSet.finished else {
            preconditionFailure("a test set of scored videos has them")
        }
        try Limits.checkTexts(of: testSet)
        let selection = try selection(configuration, in: testSet)
        let scored = found.videos(of: selection.samples)
        let references = try GivenReferences(configuration.reference, scored: Set(scored.map(\.sha256)))
        let matching: ClipMatching
        do {
            matching = try ClipMatching(references.videos, with: found.table, configuration)
        } catch TestSetError.question(let question) {
            // A question is an error about ambiguous inputs that suggests options. Each suggestion is tried before it is shown.
            let tried = question.tried(counting: "video") { changes in
                var changed = registry
                changed.inputOptions = registry.inputOptions.applying(changes)
                let trial = try changed.importedModels(
                    videos, prompts: locator.path(ofPrompts: prompts), images: images,
                    categories: configuration.categories, by: configuration.match)
                let table = trial.finished?.table ?? VideoTable([])
                _ = try ClipMatching(references.videos, with: table, configuration)
                return table.rows.map(\.sample)
            }
            throw TestSetError.question(tried)
        }

        let checked = try check(
            found, selection, clips: selection.reads(.realClip) ? matching : nil, configuration)
        if checked.refutesSeeds, registry.inputOptions.guessesSeeds {
            var corrected = registry
            corrected.inputOptions.guessesSeeds = false
            return try self.sources(
                scoring: videos, prompts: prompts, images: images, corrected, configuration)
        }

        var sources = RunSources(
            testSet: testSet, selection: selection,
            weights: configuration.metricWeights(on: testSet.definition), finished: checked.videos,
            references: references, matching: matching, files: testSet.files,
            matchSummary: checked.videos.summary,
            groups: RunSources.groups(of: checked.videos.selected.rows.map(\.sample)))
        sources.files?.select(scored.count)
        sources.warnings += matching.warnings.texts
        return sources
    }

    /// Returns advice on adding metrics if `folder` is a results folder, and otherwise nil.
    private func advice(toAddMetricsTo folder: String, _ configuration: RunConfiguration) -> String? {
        guard let plan = host.lastPlan(inResults: folder), var command = plan.invocation.request
        else { return nil }
        let leftOut = plan.findings.defaultMetrics?.leftOut ?? []
        let computed = plan.metrics.filter { $0.program == nil && !leftOut.contains($0.id) }.map(\.id)
        command.set(
            "--metrics", to: (computed + (configuration.metrics ?? [])).uniqued().joined(separator: ","))
        let isElsewhere = plan.directory.map { $0.standardizedPath != ".".standardizedPath } ?? false
        command.set("--out", to: isElsewhere ? folder.standardizedPath : folder)
        let scope = isElsewhere ? " in \(plan.directory ?? "")" : ""
        return
            "this is a results folder. To add metrics, repeat its command\(scope), which reuses the videos: \(command.text)"
    }

    private struct CheckedVideos {
        var videos: FinishedVideos
        /// Whether the first frames show that numbers in the names, which were taken for seeds, belong to different samples.
        var refutesSeeds: Bool
    }

    /// Checks the matching by names against the first frames of the videos.
    ///
    /// - Parameter clips: nil unless a metric compares each video with its reference video.
    /// - Throws: `TestSetError.unmatched` if a score would depend on a contradicted guess.
    private func check(
        _ found: VideoSet, _ selection: SampleSelection, clips: ClipMatching?,
        _ configuration: RunConfiguration
    ) throws -> CheckedVideos {
        let samples = selection.samples
        let inputsRead = selection.sampleInputsRead
        let reader = try reader(of: found.table.rows, configuration)
        func compare(_ samples: [Sample]) throws -> TableCheck {
            let table = Self.table(
                of: found, samples, clips: clips, hasSettledPictures: inputsRead.contains(.firstFrame))
            var check = TableCheck(table, reader: reader)
            try check.compare(
                inputs: found.given.samples,
                references: clips.map { $0.given + table.rows.compactMap(\.sample.reference) } ?? [])
            return check
        }
        var check = try compare(samples)
        // With `--limit`, a doubtful video may really belong to a sample that is not selected. The check is then repeated with
        // all samples.
        let areInDoubt = check.table.rows.contains { $0.origin(.sample) == .guessed } || !check.faults.isEmpty
        let selected = Set(samples.map(\.id))
        if samples.count < found.samples.count, areInDoubt {
            check = try compare(samples + found.samples.filter { !selected.contains($0.id) })
        }

        let advice = try check.advice(saving: host.save) {
            Self.advice(toUse: $0, in: configuration, hasReferences: clips != nil)
        }
        // A wrong guess stops the command only if a metric reads the matched inputs. Otherwise it becomes a line of the
        // summary.
        let wouldScoreWithGuesses = !inputsRead.isEmpty && !check.areSamplesSettled
        if let advice, check.hasWrongGuesses, wouldScoreWithGuesses || found.unmatchedImages != nil {
            throw TestSetError.unmatched(advice)
        }
        if let error = found.unmatchedImages { throw error }

        let affectsPairs = found.importedModels.count > 1 && !check.onlyAddsInputs
        let doGuessesMatter = affectsPairs || !inputsRead.isEmpty || check.hasWrongGroups
        let modelWithUnknownGap = check.modelWithUnknownGap
        let hasGrouped = try check.groupEqualFrames(areSeedsGuessed: found.seedNote != nil)
        let summary = TableSummary(
            check, matches: found.counts.explanations + (clips?.notes ?? []), seedNote: found.seedNote,
            hasGrouped: hasGrouped)
        let doubts = Self.doubtsAboutPrompts(check, summary, modelWithUnknownGap: modelWithUnknownGap)
        if wouldScoreWithGuesses, let doubt = doubts.first { throw TestSetError.unmatched(doubt) }

        let models = zip(found.importedModels, found.table.models).map { importedModel, rows in
            var model = PlannedVariant(
                importedModel, isPlain: found.isPlain, label: found.table.rows[rows[0]].label)
            model.wrongStarts = check.wrongStarts(of: importedModel.name, includesGuesses: doGuessesMatter)
            return model
        }
        let videos = FinishedVideos(
            models: models, all: found.table.rows,
            selected: VideoTable(check.uncontradicted.rows.filter { selected.contains($0.sample.id) }),
            summary: summary.lines + doubts + [advice].compactMap(\.self))
        return CheckedVideos(videos: videos, refutesSeeds: check.refutesSeeds)
    }

    /// Describes the ways in which prompts that were matched by their position in a list may belong to other videos.
    ///
    /// - Parameter modelWithUnknownGap: a model whose videos do not fit the list, at a place that first frames do not reveal.
    private static func doubtsAboutPrompts(
        _ check: TableCheck, _ summary: TableSummary, modelWithUnknownGap: String?
    ) -> [String] {
        var doubts: [String] = []
        if let model = modelWithUnknownGap {
            doubts.append(
                "the list of prompts does not fit the videos of \(model), and their first frames do not show whether a "
                    + "failed or repeated job has moved their numbers; list the videos in a manifest with the columns "
                    + "video, model and prompt, or add --match name if equal numbers are the same sample")
        }
        if check.fitsPromptsBothWays {
            doubts.append(
                "the prompts were matched by position with samples that the first frames contradict; "
                    + (summary.names ?? "state the samples with a pattern or a manifest"))
        }
        return doubts
    }

    /// Returns advice on repeating the command with a corrected table, which replaces the videos and the files matched with
    /// them.
    private static func advice(toUse table: String, in configuration: RunConfiguration, hasReferences: Bool)
        -> String
    {
        let replaced = PlanOption.all.filter {
            [.prompts, .images, .files].contains($0.group) || $0.name == "match"
        }
        let inputs = hasReferences ? "prompts, images and references" : "prompts and images"
        if configuration.planText != nil {
            return
                "List it under “models” in place of the folders, and remove the plan's \(inputs): \(table)"
        }

        guard var command = configuration.request, command.name == "score" else {
            return "Score it in place of the videos and their \(inputs): \(table)"
        }
        command.operands = [table]
        for option in replaced { command.remove(option.flag) }
        if hasReferences { command.remove("--reference") }
        return "Then run: " + command.text
    }

    /// Returns the table to check: the videos with their samples' inputs and reference videos.
    ///
    /// - Parameter hasSettledPictures: whether it is known that the pictures beside the videos are no previews. If not, a picture
    ///   that only has a video's name is not taken as its input image.
    private static func table(
        of found: VideoSet, _ samples: [Sample], clips: ClipMatching?, hasSettledPictures: Bool
    ) -> VideoTable {
        var table = found.table.completed(by: samples)
        for (index, row) in table.rows.enumerated() {
            if row.sample.imageGuess == .sameName, !hasSettledPictures {
                table.rows[index].sample.image = nil
            }
            let key = PlannedVideoKey(row)
            if let file = try? clips?.files[key]?.get() {
                table.rows[index].sample.link(.reference, to: file, clips?.origins[key])
            }
        }
        return table
    }

}
