import Files
import Foundation
import Media

/// Matches finished videos with the samples of a test set, for plans, `import` and tables of scores.
///
/// The test set decides where names are ambiguous: `run0/cat` and `run1/cat` are two samples if it has both, and seeds if it has
/// `cat`.
///
/// For each model, `add` tries these in order: the sample that a manifest states; the file names, compared with the samples' ids,
/// prompts and source videos; and the names again, with guessed seeds. So `fox_seed3.mp4` becomes seed 3 of the sample `fox`. The
/// result is `table`, with a row for every video. A video without a sample is a *stray*.
package struct VideoMatch: Sendable {
    package enum Rule: String, Sendable, CaseIterable, Codable {
        /// Uses the folder's manifest if there is one, otherwise ids, and then prompts.
        case automatic = "auto"
        /// Uses a manifest with columns for sample and video.
        case manifest
        /// Uses file names that equal the sample's id.
        case id
        /// Uses VBench's file names, `<prompt>-<index>.mp4`.
        case prompt = "vbench"
        /// Uses names, and matches equal numbers even if the lists count from different numbers.
        case name
        /// The first video belongs to the first sample, whatever they are called.
        case order
    }

    package struct Stray: Error, Hashable, Codable {
        package var file: String
        package var reason: String

        private enum CodingKeys: String, CodingKey { case file, reason }

        package init(file: String, reason: String) { (self.file, self.reason) = (file, reason) }
    }

    /// All videos, also those without a sample.
    package var table = VideoTable([])
    /// The counts of the files, with notes on what was guessed.
    package private(set) var files = FileCounts(noun: "video")
    package private(set) var seedNote: String?
    /// Why the names of a model's videos cannot be used. Their first frames may still fit the samples.
    package private(set) var failure: TestSetError?
    /// The videos that the patterns leave out.
    package private(set) var excluded: [Sample] = []
    private let samples: [Sample]
    private var followsManifest = false
    /// The line on which a manifest lists each video.
    private var lines: [String: Int] = [:]

    /// - Parameter words: folders, manifests and patterns, as `score` takes them.
    package init(
        _ words: [String], of samples: [Sample], by choice: SampleMatching.Choice?,
        patterns: InputOptions = InputOptions()
    ) throws {
        do {
            self = try VideoMatch(reading: words, of: samples, by: choice, patterns: patterns)
        } catch TestSetError.question(let question) where !question.isTried {
            let tried = question.tried(counting: "video") { changes in
                var changed = patterns.applying(changes)
                // `--column` applies to the test set, and not to the videos.
                changed.columns = patterns.columns
                return try VideoMatch(reading: words, of: samples, by: choice, patterns: changed)
                    .matched.map(\.sample)
            }
            throw TestSetError.question(tried)
        }
    }

    private init(
        reading words: [String], of samples: [Sample], by choice: SampleMatching.Choice?,
        patterns: InputOptions
    ) throws {
        self.samples = samples
        let rule = choice.flatMap { Rule(rawValue: $0.rawValue) } ?? .automatic
        let given = InputSamples(by: choice, options: patterns)
        for model in try ModelVideoFolder.named(words, given: given, isAlwaysModel: true) ?? [] {
            excluded += model.given.excluded
            // How prompts were found beside the videos does not matter, because the test set has its own.
            let counts = model.given.counts
            let unused = Set(counts.explanations + model.videos.compactMap(\.promptIssue))
            for note in counts.typedNotes where !unused.contains(note.text) { files.note(note) }
            add(model, by: rule)

            let strays = table.rows.filter { $0.model == model.name && !$0.hasSample }
            guard let example = strays.first?.video else { continue }
            let count = CountText.text(strays.count, "video has", "videos have")
            files.note(.routine("\(model.name): \(count) no sample in this test set, such as \(example)"))
        }
        for case let note? in [seedNote, table.numberSeeds()] { files.note(.routine(note)) }
        table.settleArrayRanges()
    }

    /// Matches video names from a table. The files need not exist.
    init(names: [String], in file: String, of samples: [Sample]) {
        self.samples = samples
        var model = ModelVideoFolder(name: file, given: VideoSet())
        model.given.samples = names.map { Sample(id: $0, category: Manifest.defaultCategory, video: $0) }
        add(model, by: .automatic)
    }

    /// - Parameter path: a folder, a manifest, or a video.
    /// - Parameter name: also chooses among the models of a manifest.
    package init(
        importing path: String, as name: String, of samples: [Sample], by rule: Rule,
        patterns: InputOptions = InputOptions()
    ) throws {
        self.samples = samples
        var model = ModelVideoFolder(name: name, given: VideoSet(), path: path)
        model.given.samples = try videos(at: path, of: name, by: rule)
        for note in patterns.unusedPatterns(among: model.videos) { files.note(.routine(note)) }
        let excluded = model.videos.filter { !patterns.selects($0.video ?? $0.id, below: path) }
        guard excluded.count < model.videos.count else {
            throw patterns.nothingSelected(in: path, of: excluded)
        }
        for video in excluded { files.leaveOut(video.id, .excluded) }
        model.given.samples.removeAll { !patterns.selects($0.video ?? $0.id, below: path) }
        add(model, by: rule)
        if !followsManifest, table.rows.allSatisfy({ $0.namedSeed == nil }) { _ = table.numberSeeds() }
        for row in table.rows {
            if row.hasSample { files.samples += 1 } else { files.leaveOut(shownName(of: row), .unmatched) }
        }
        table.settleArrayRanges()
        guard let twins = matched.twins(by: { "\($0.sample.id)\n\($0.seed)" }).first else { return }
        failure = .definition(
            file: path,
            reason: "\(twins.map(\.video).joined(separator: " and ")) are the same video of "
                + "“\(twins[0].sample.id)”; keep one, or add an index (`-0`, `-1`, …)")
    }

    private mutating func videos(at path: String, of model: String, by rule: Rule) throws -> [Sample] {
        guard let kind = PathKind(at: path) else {
            throw TestSetError.unreadable(file: path, reason: "no such file or folder")
        }
        let manifest: String? =
            switch kind {
            case .folder: Manifest.file(in: path)
            default: ManifestText.isTable(path) ? path : nil
            }
        if kind == .file || rule == .automatic || rule == .manifest, let manifest {
            return try videos(listedIn: manifest, of: model)
        }
        guard rule != .manifest else {
            throw TestSetError.unreadable(file: path, reason: "expected a manifest, or a folder with one")
        }
        guard kind == .folder else {
            files.seen = 1
            return [Sample(id: path.fileName, category: Manifest.defaultCategory, video: path)]
        }
        let tree = try FileTree(root: path)
        let videos = FolderContents(tree.folders, of: tree, findsFrames: true, leavesOutReal: true).videos
        guard !videos.isEmpty else { throw TestSetError.empty(file: path, expected: "at least one video") }
        files.see(tree, using: Set(videos.flatMap(\.files)))
        var samples = videos.map {
            Sample(id: $0.path, category: Manifest.defaultCategory, video: tree.absolute($0.path))
        }
        FolderLocation.assignCategories(to: &samples, at: videos.map { FolderLocation(path: $0.path) })
        return samples
    }

    private mutating func videos(listedIn file: String, of name: String) throws -> [Sample] {
        let manifest: Manifest
        do {
            manifest = try Manifest(file: file, listsResults: true)
        } catch let error as TestSetError {
            // `--column` applies to the test set, and not to imported videos.
            throw error.replacingAnswers(with: "rename or delete the columns that are not meant")
        }
        try manifest.requireVideos()
        if let first = try ManifestDocument(file: file).records().first,
            first.field(ManifestColumns.id + ManifestColumns.prompt + ManifestColumns.image) == nil
        {
            throw first.lacks(ManifestColumns.sample)
        }
        var all = VideoSet()
        all.samples = manifest.samples
        let models = ModelVideoFolder.listed(all, [file])
        guard let chosen = models.first(where: { models.count == 1 || $0.name == name }) else {
            throw TestSetError.definition(
                file: file,
                reason: "lists \(TestSetError.list(models.map(\.name))); import each under that name")
        }
        lines = manifest.lines
        files.seen = chosen.videos.count
        for note in manifest.notes { files.note(note) }
        return chosen.videos
    }
}

// MARK: - The match

extension VideoMatch {
    private mutating func add(_ model: ModelVideoFolder, by rule: Rule) {
        var rows = model.rows
        let source = model.path ?? model.name
        if let ids = statedSamples(of: model.videos) {
            followsManifest = true
            let ignoresSeeds = model.hasIncidentalSeeds
            for (index, video) in model.videos.enumerated() where ids[index] != nil {
                rows[index].sample.link(.sample, to: ids[index], .stated)
                rows[index].namedSeed = ignoresSeeds ? nil : video.row.seed
                rows[index].seed = video.row.seed ?? 0
            }
        } else if rule != .order, rule != .prompt, let named = samplesNamedLikeSeeds(of: model.videos) {
            for (index, (id, seed)) in named.enumerated() {
                rows[index].sample.link(.sample, to: id, .name)
                rows[index].namedSeed = seed
                rows[index].seed = seed
            }
        } else if let problem = match(&rows, by: rule, source: source) {
            let reading = SeedReading(model)
            let guesses = [
                model.mayGuessSeeds ? NumberedFolders(model.names).spelledNames : nil,
                reading.guess == nil ? nil : reading.spelledNames,
            ]
            let fitting = guesses.compactMap(\.self).first {
                match(&rows, spelled: $0, by: rule, source: source) == nil
            }
            if let example = fitting?.firstIndex(where: { $0 != nil }) {
                seedNote = seedNote ?? SeedReading.note(on: model.videos[example], areSeeds: true)
            } else {
                failure = failure ?? .unmatched(problem)
            }
        }
        if !rows.contains(where: \.hasSample) {
            let names = samples.prefix(3).map { rule == .prompt ? "\($0.prompt ?? $0.id)-0" : $0.id }
            failure = failure ?? .nothingMatches(file: source, what: "video", names: names)
        }
        noteUnusedInputs(of: rows)
        table.rows += rows
    }

    /// Splits names such as `apple_seed_1_seed0`, where only the test set says where the sample's name ends. Returns nil unless
    /// some samples have such names, and all videos have a sample's name and a seed.
    private func samplesNamedLikeSeeds(of videos: [Sample]) -> [(id: String, seed: Int)]? {
        guard samples.contains(where: { SeededName.isMistakable($0.id.fileName) }) else { return nil }
        let samplesByName = Dictionary(grouping: samples, by: \.id.fileName)
        let named = videos.compactMap { video -> (id: String, seed: Int)? in
            let name = FileName(video.matchingNames[0].text).leaf
            guard samplesByName[name] == nil, let (stem, seed) = SeededName.trailing(name),
                let namesakes = samplesByName[stem], namesakes.count == 1
            else { return nil }
            return (namesakes[0].id, seed)
        }
        return named.count == videos.count ? named : nil
    }

    /// Returns the sample id that a manifest states for each video, or nil if no manifest does.
    private func statedSamples(of videos: [Sample]) -> [String?]? {
        let ids = Set(samples.map(\.id))
        let known = videos.map { $0.statedSample ?? $0.id }.map { ids.contains($0) ? $0 : nil }
        let areStated = videos.allSatisfy { $0.row.origins[.sample] == .stated }

        // A row without a known sample still says which image or prompt it has, whatever its file is called.
        func samplesWithEqualInputs(of links: [VideoRow.Link]) -> [String?] {
            func key(_ sample: Sample) -> [String?] {
                links.map { $0 == .image ? sample.image?.standardizedPath : sample[$0] }
            }
            lazy var unique = Dictionary(grouping: samples, by: key).filter { $0.value.count == 1 }
            return videos.map { video in
                links.allSatisfy { video.row.origins[$0] == .stated } ? unique[key(video)]?[0].id : nil
            }
        }
        if areStated, known.contains(where: { $0 != nil }) {
            let usedIDs = Set(known)
            return zip(known, samplesWithEqualInputs(of: [.image, .prompt])).map { id, idByInputs in
                id ?? (usedIDs.contains(idByInputs) ? nil : idByInputs)
            }
        }
        for links in [[VideoRow.Link.image], [.prompt], [.image, .prompt]] {
            let found = samplesWithEqualInputs(of: links)
            let areToldApart = videos.indices.twins { [found[$0], videos[$0].row.seed?.description] }.isEmpty
            if areToldApart, !found.contains(nil) { return found }
        }
        return areStated && videos.contains { $0.statedSample != nil } ? known : nil
    }

    /// Matches the names with the samples' ids, prompts or source videos. Returns why they do not fit.
    ///
    /// - Parameter spelled: by row, what is compared in place of its name.
    private mutating func match(
        _ rows: inout [VideoTable.Row], spelled: [String?]? = nil, by rule: Rule, source: String
    ) -> String? {
        let names = rows.map { $0.found.matchingNames[0].text }
        // VBench's names end in a number.
        let candidates = names.indices.filter { rule != .prompt || PromptName(names[$0]) != nil }
        let ids = samples.map { sample in
            SampleMatching.Name(rule == .prompt ? nil : sample.id, prompt: rule == .id ? nil : sample.prompt)
        }
        let sources = samples.map { SampleMatching.Name($0.reference ?? $0.file ?? $0.id) }
        let videos = candidates.map { SampleMatching.Name(spelled?[$0] ?? names[$0]) }
        let matching: SampleMatching
        do {
            matching = try SampleMatching(
                trying: rule == .prompt ? [ids] : [ids, sources], with: videos, for: .import,
                by: SampleMatching.Choice(rawValue: rule.rawValue))
        } catch {
            return error.text(source, .import) { choice in
                try? SampleMatching(trying: [ids, sources], with: videos, for: .import, by: choice)
            }
        }
        let compared = candidates.map { names[$0] }
        let origins = matching.origins(of: compared, in: 1, by: rule == .name || rule == .id ? .name : nil)
        for (sample, video) in matching.pairs {
            let index = candidates[video]
            rows[index].sample.link(.sample, to: samples[sample].id, origins[video])
            rows[index].namedSeed = matching.matches[1][video].seed
            rows[index].seed = rows[index].namedSeed ?? 0
        }
        let report = MatchReport(
            matching, source: source, use: .import, videos: samples.map(\.id), files: compared)
        if matching.rule != .name, let text = report.text { files.note(.routine(text)) }
        return nil
    }

    /// Warns about the first input that a manifest states and that differs from the test set's.
    private mutating func noteUnusedInputs(of rows: [VideoTable.Row]) {
        let byID = Dictionary(samples.map { ($0.id, $0) }) { first, _ in first }
        for row in rows {
            guard let sample = byID[row.sample.id] else { continue }
            for link in [VideoRow.Link.prompt, .image, .reference]
            where row.found.row.origins[link] == .stated {
                let used = sample.asStatedInputs[link]
                guard let stated = row.found[link], stated != used else { continue }
                if link != .prompt, (try? FileHash.of(stated)) == (try? used.map(FileHash.of)) { continue }
                return files.note(
                    .changingAll(
                        "the manifest gives \(row.video) another \(link.rawValue) than the test set. All "
                            + "videos are scored with the test set's; to use the manifest's, pass it to `i2vbench score`",
                        brief: "some videos were made from another \(link.rawValue) than they are scored with"
                    ))
            }
        }
    }
}

// MARK: - Results

extension VideoMatch {
    /// The videos that have a sample, sorted by sample in the test set's order, then by seed.
    package var matched: [VideoTable.Row] {
        let bySample = Dictionary(grouping: table.rows.sorted { $0.seed < $1.seed }, by: \.sample.id)
        return samples.flatMap { bySample[$0.id] ?? [] }
    }

    package var samplesWithout: [String] {
        let idsWithVideo = Set(table.rows.map(\.sample.id))
        return samples.map(\.id).filter { !idsWithVideo.contains($0) }
    }

    package var strays: [Stray] {
        let known = followsManifest ? samples.map(\.id) : samplesWithout.map(\.fileName)
        let strays = table.rows.filter { !$0.hasSample }.enumerated().map { number, row in
            let file = shownName(of: row)
            var name = FileName.withoutSeed(file.fileName.withoutEnding)
            var reason = "no sample has this name"
            if followsManifest {
                name = row.found.statedSample ?? row.found.id
                reason = "\(lines[file].map { "line \($0)" } ?? "its row") refers to unknown sample “\(name)”"
            }
            // The search for what somebody may have meant takes too long for thousands.
            if number < 100, known.count <= 20_000, let near = NearestNames.nearest(to: name, in: known).first
            {
                reason += "; did you mean “\(near)”?"
            }
            return Stray(file: file, reason: failure?.description ?? reason)
        }
        return strays.sorted { NaturalOrder.precedes($0.file, $1.file) }
    }

    private func shownName(of row: VideoTable.Row) -> String {
        followsManifest ? row.video : row.found.matchingNames[0].text
    }
}
