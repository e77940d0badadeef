import Benchmarks
import Files
import Foundation
import Generators
import Hashing
import Media

// Reads a test set, with its generators, folders and imported models.
extension PlanResolver {
    /// Loads a test set, selects its samples, plans the generators, and matches finished and reference videos with the samples.
    func sources(
        ofTestSet id: String, files: String?, _ registry: TestSetRegistry, _ configuration: RunConfiguration
    ) throws -> RunSources {
        guard registry.ids.contains(id) else {
            throw RunnerError.unknownName(
                kind: "test set", id, registry.ids + [NearestNames.nearestPath(to: id)].compactMap(\.self))
        }
        var registry = registry
        registry.inputOptions.needsPrompts = configuration.generators.contains {
            $0.bundled?.descriptor.isControl != true
        }
        registry.inputOptions.sharesPatterns = !(configuration.folders + configuration.importedModels).isEmpty
        var testSet: any TestSet =
            try outline ?? registry.testSet(id, files: files, annotations: configuration.annotations)
        // Earlier versions derived other ids from some files. A results folder with such ids keeps them.
        if let naming = try storedNaming(of: testSet.samples) {
            registry.inputOptions.naming = naming
            testSet = try registry.testSet(id, files: files, annotations: configuration.annotations)
        }
        try Limits.checkTexts(of: testSet)
        let selection = try selection(configuration, in: testSet)
        let samples = selection.samples
        let weights = configuration.weights ?? testSet.definition.weights.rawValue
        let generators = try VariantPlanner(configuration, testSet: testSet, weights: weights, self)

        Self.hashFiles(of: testSet)

        let patterns = testSet.patternsForVideos(of: configuration.input)
        var finished = try imports(configuration, of: samples, in: testSet, patterns)
        finished.append(try folders(configuration, of: selection, in: testSet, patterns))

        let references = try GivenReferences(configuration.reference)
        let realVideos = Self.realVideos(of: testSet, in: files, namedBy: references)
        // The files of `--reference` have to be matched with the samples, unless they are the test set's own videos.
        let clips = realVideos.isEmpty ? references.videos : []
        let matching: ClipMatching
        do {
            matching = try ClipMatching(clips, with: testSet.samples, configuration)
        } catch TestSetError.question(let question) {
            // A question is an error about ambiguous inputs that suggests options. Each suggestion is tried before it is shown.
            let tried = question.tried { changes in
                var changed = registry
                changed.inputOptions = registry.inputOptions.applying(changes)
                let trial = try changed.testSet(id, files: files, annotations: configuration.annotations)
                _ = try ClipMatching(clips, with: trial.samples, configuration)
                return trial.samples
            }
            throw TestSetError.question(tried)
        }
        var sources = RunSources(
            testSet: testSet, selection: selection,
            weights: configuration.metricWeights(on: testSet.definition),
            finished: finished, references: references, matching: matching,
            files: testSet.files, notes: [Note](texts: finished.summary, facts: finished.facts),
            groups: RunSources.groups(of: samples))
        sources.files?.select(samples.count)
        sources.notes += ((testSet as? DatasetTestSet)?.notes ?? []).map(Note.routine)
        sources.notes += patterns.unusedPatterns(among: finished.listed).map(Note.routine)
        if testSet.definition.source == .user, let files {
            try relateRepeatedClips(in: &sources, at: files, registry, configuration)
        }
        sources.warnings += sources.matching.warnings.texts
        sources.generators = generators
        sources.readInput = try firstFrames(of: samples, in: testSet)
        sources.testSetVideos = realVideos
        sources.scoresRealClips = configuration.scoresRealClips && testSet.definition.source != .procedural
        return sources
    }

    /// Puts an image and the video that starts with it into one group, so that they do not count as independent samples.
    ///
    /// - Throws: `TestSetError.question` unless the user has asked for both, with a pattern, a table or their prompts.
    private func relateRepeatedClips(
        in sources: inout RunSources, at path: String, _ registry: TestSetRegistry,
        _ configuration: RunConfiguration
    ) throws {
        let hasImagesAndVideos = Set(sources.samples.map(\.hasRealVideo)).count > 1
        guard hasImagesAndVideos else { return }
        let clips = try reader(of: [], configuration).repeatedClips(among: sources.samples)
        guard !clips.isEmpty else { return }
        let isStated = PathKind(at: path) != .folder || configuration.annotations != nil
        let lackingPrompts = clips.filter { !$0.image.hasPrompt || !$0.video.hasPrompt }
        if !isStated, let question = lackingPrompts.question(aboutFolder: path) {
            let tried = question.tried { changes in
                var changed = registry
                changed.inputOptions = registry.inputOptions.applying(changes)
                return try changed.testSet(sources.testSet.id, files: changes.testSet ?? path).samples
            }
            throw TestSetError.question(tried)
        }

        for clip in clips {
            let group = sources.groups[clip.video.id] ?? "clip \(clip.video.id)"
            sources.groups[clip.video.id] = group
            sources.groups[clip.image.id] = group
        }
        let count = CountText.text(clips.count, "image is", "images are")
        sources.notes.append(
            .routine("\(count) the first frame of a video in the test set; the two count as related samples"))
    }

    /// Returns the former naming scheme that the stored samples use. Returns nil if they have the current ids, or none are
    /// stored.
    private func storedNaming(of samples: [Sample]) throws -> VideoRow.FormerNaming? {
        guard samples.contains(where: { !$0.row.formerIDs.isEmpty }) else { return nil }
        let stored = Set(try host.storedSamples().map(\.id))
        let current = Set(samples.map(\.id))
        return VideoRow.FormerNaming.allCases.first { naming in
            let former = Set(samples.map { $0.row.formerIDs[naming] ?? $0.id })
            let storesFormerIDs = !stored.isDisjoint(with: former.subtracting(current))
            let storesCurrentIDs = !stored.isDisjoint(with: current.subtracting(former))
            return storesFormerIDs && !storesCurrentIDs
        }
    }

    /// Returns a warning if stored samples now have other ids. Seeds derive from ids, so a renamed file gets other videos and
    /// scores.
    func warningAboutRenamed(_ samples: [SampleRecord], of testSet: any TestSet) throws -> String? {
        guard testSet.definition.source == .user else { return nil }
        let stored = try host.storedSamples()
        let storedIDs = Set(stored.map(\.id))
        let currentIDs = Set(testSet.samples.map(\.id))
        let vanishedSamples = stored.filter { $0.imageHash != nil && !currentIDs.contains($0.id) }
        let formerIDs = Dictionary(vanishedSamples.map { ([$0.imageHash, $0.prompt], $0.id) }) { _, later in
            later
        }
        let renamed = samples.filter { !storedIDs.contains($0.id) }.compactMap { sample in
            formerIDs[[sample.imageHash, sample.prompt]].map { "\($0), now \(sample.id)" }
        }
        guard let example = renamed.first else { return nil }
        return
            "\(CountText.text(renamed.count, "sample has", "samples have")) another path than before, such as \(example). "
            + "Renamed samples get new seeds, and so other videos and scores; to keep them, give the old ids in a manifest"
    }

    /// Hashes all files of the test set, as its own hash needs them. The order is random, so shards that start together hash
    /// different files and find each other's digests in the journal.
    private static func hashFiles(of testSet: any TestSet) {
        let files = Set(testSet.samples.flatMap { [$0.image, $0.video, $0.reference] }.compactMap(\.self))
        _ = PlanningProgress.map(files.shuffled(), "hashing file") { try? FileHash.of($0) }
    }

    /// Returns the test set's own real videos by sample id. The result is empty if the test set prescribes its reference clips,
    /// or if `--reference` names other files than these.
    private static func realVideos(
        of testSet: any TestSet, in folder: String?, namedBy given: GivenReferences
    )
        -> [String: String]
    {
        guard !testSet.definition.prescribesClips, given.planned?.kind != .statistics else { return [:] }
        var files: [String: String] = [:]
        for sample in testSet.samples { files[sample.id] = sample.reference ?? sample.video }
        guard let paths = given.planned?.paths else { return files }

        // `--exclude` leaves files of the same folder out of the test set, but not out of the references.
        if let folder, paths.map(\.standardizedPath) == [folder.standardizedPath] { return files }
        func contents(_ paths: some Sequence<String>) -> Set<String> {
            Set(paths.compactMap { try? FileHash.of(MediaPath($0).wholeVideo) })
        }
        return contents(files.values) == contents(given.videos.compactMap(\.video)) ? files : [:]
    }

    /// Returns a function that reads a sample's input image, with protection against decoder crashes if it comes from a video.
    private func firstFrames(of samples: [Sample], in testSet: any TestSet) throws -> (Sample) throws ->
        RGBImage
    {
        let areInVideos = samples.contains { $0.image == nil && ($0.reference ?? $0.video) != nil }
        guard areInVideos, let decoder = try host.guardedDecoder() else {
            return { try testSet.firstFrame(of: $0) }
        }
        return { try decoder.firstFrame(of: $0, in: testSet) }
    }

    /// Reads the finished videos in the plan's folders and manifests, and matches them with the test set's samples.
    ///
    /// - Throws: `TestSetError.unmatched` with a corrected table, if the first frames contradict the names.
    private func folders(
        _ configuration: RunConfiguration, of selection: SampleSelection, in testSet: any TestSet,
        _ patterns: InputOptions
    ) throws -> FinishedVideos {
        guard !configuration.folders.isEmpty else { return FinishedVideos() }
        let found = try VideoMatch(
            configuration.folders, of: testSet.samples, by: configuration.match, patterns: patterns)
        let reader = try reader(of: found.table.rows, configuration)
        let all = found.table.rows
        let selected = Set(selection.samples.map(\.id))
        let isByOrder = configuration.match == .order

        // Check the matches by comparing the videos' first frames with the input images. Usually the selected samples suffice,
        // but correcting a wrong match needs the videos of all samples.
        let mayFillGap = Self.mayHaveMisnamedVideos(all, ofSamples: selected)
        let needsAll = isByOrder || mayFillGap
        var firstFrameCheck = try InputImageCheck(
            all.filter { needsAll || selected.contains($0.sample.id) }, of: testSet, reader: reader,
            isByOrder: isByOrder)
        let hasCheckedOnlySome = firstFrameCheck.check.table.rows.count < all.count
        if hasCheckedOnlySome, !firstFrameCheck.check.correctable.isEmpty {
            firstFrameCheck = try InputImageCheck(all, of: testSet, reader: reader)
        }
        let limit = configuration.testSetCount > 1 ? ", in a plan with only this test set" : ""
        let advice = try firstFrameCheck.require(
            found, needsPartners: !selection.sampleInputsRead.isEmpty, saving: host.save
        ) {
            "List it under “models” in place of the folders\(limit): \($0)"
        }

        let rows = firstFrameCheck.check.table.rows
        let table = isByOrder ? firstFrameCheck.check.table : found.table
        let variants = zip(table.importedModels, table.models).map { importedModel, modelRows in
            var model = PlannedVariant(importedModel, label: table.rows[modelRows[0]].label)
            model.wrongStarts = firstFrameCheck.wrongStarts(of: importedModel.name)
            return model
        }
        let summary = TableSummary(
            firstFrameCheck.check, matches: found.files.notes, seedNote: found.seedNote
        ).lines
        return FinishedVideos(
            models: variants, listed: all.map(\.found) + found.excluded, all: table.rows.filter(\.hasSample),
            selected: VideoTable(rows.filter { selected.contains($0.sample.id) }),
            summary: summary + [advice].compactMap(\.self)
                + rows.map(\.model).uniqued().compactMap(firstFrameCheck.noteOnRedrawing),
            facts: found.files.typedNotes.facts)
    }

    /// Whether a model lacks videos of the selected samples and also has unmatched files, which may be the missing ones under
    /// wrong names.
    private static func mayHaveMisnamedVideos(_ rows: [VideoTable.Row], ofSamples selected: Set<String>)
        -> Bool
    {
        rows.grouped(by: \.model).contains { rowsOfModel in
            let sampleIDs = rowsOfModel.map(\.sample.id).filter(selected.contains)
            let seeds = sampleIDs.grouped(by: \.self).map(\.count).max() ?? 1
            let hasUnmatchedFiles = !rowsOfModel.allSatisfy(\.hasSample)
            let lacksVideos = sampleIDs.count < seeds * selected.count
            return hasUnmatchedFiles && lacksVideos
        }
    }

    /// The models that `import` has matched.
    private func imports(
        _ configuration: RunConfiguration, of samples: [Sample], in testSet: any TestSet,
        _ patterns: InputOptions
    ) throws -> FinishedVideos {
        var finished = FinishedVideos()
        for var importedModel in try importedModels(configuration.importedModels, testSet: testSet) {
            let listed = importedModel.videos.map {
                Sample(id: $0.sample, category: Manifest.defaultCategory, video: $0.original ?? $0.file)
            }
            importedModel.videos.removeAll { !patterns.selects($0.original ?? $0.file, below: ".") }
            guard !importedModel.videos.isEmpty else {
                throw patterns.nothingSelected(in: importedModel.name, of: listed)
            }

            let rows = importedModel.rows(of: samples)
            var model = PlannedVariant(importedModel)
            // The import knew neither this run's samples nor its crop and offset.
            if importedModel.warning != nil {
                let firstFrameCheck = try InputImageCheck(
                    rows, of: testSet, reader: reader(of: rows, configuration))
                model.wrongStarts = firstFrameCheck.wrongStarts(of: importedModel.name)
            }
            finished.append(
                FinishedVideos(
                    models: [model], listed: listed, all: importedModel.rows(of: testSet.samples),
                    selected: VideoTable(rows)))
        }
        return finished
    }

    /// Reads the files of imported models, and checks that they still fit the test set and their videos.
    ///
    /// - Throws: `TestSetError` for a model of another test set, `RunnerError.otherSamples`, or `RunnerError.changedModel`,
    ///   which lists the missing and changed videos.
    private func importedModels(_ files: [String], testSet: any TestSet) throws -> [ImportedModel] {
        guard !files.isEmpty else { return [] }
        let hash = try testSet.hash
        return try files.map { file in
            let importedModel = try ImportedModel(file: file)
            guard importedModel.testSet == testSet.id else {
                throw TestSetError.otherTestSet(
                    file: file, expected: testSet.id, found: importedModel.testSet)
            }
            guard importedModel.testSetHash == hash else {
                throw RunnerError.otherSamples(
                    variantID: importedModel.name, testSet: testSet.id, expected: hash,
                    found: importedModel.testSetHash)
            }
            let changedVideos = try importedModel.videos.compactMap { video -> DatasetFinding? in
                guard MediaPath(video.file).exists else {
                    return DatasetFinding(.missing, video.file)
                }
                return try FileHash.of(video.file) == video.sha256
                    ? nil : DatasetFinding(.changed, video.file)
            }
            guard changedVideos.isEmpty else {
                throw RunnerError.changedModel(name: importedModel.name, videos: changedVideos)
            }
            return importedModel
        }
    }
}

extension TestSetDefinition {
    /// Whether the test set's protocol says which frames and pixels are the reference, whatever the models make.
    var prescribesClips: Bool {
        source == .procedural
            || source == .dataset && (clipStride != nil || Self.datasetsOfPaper.contains(id))
    }

    /// The datasets of the ConsistI2V paper. Their first versions have no `clipStride`, and prescribe the first frames.
    static let datasetsOfPaper = ["ucf-101", "msr-vtt"]
}
