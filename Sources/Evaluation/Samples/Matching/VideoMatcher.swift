import Files
import Foundation
import Media

/// Which videos belong to which samples, and what is unmatched.
package struct VideoMatch: Sendable, Hashable {
    package enum Rule: String, Sendable, CaseIterable, Codable {
        /// By the folder's manifest if there is one; otherwise by id, then by prompt.
        case automatic = "auto"
        /// By a manifest with columns for sample and video.
        case manifest
        /// By file names that equal the sample's id.
        case id
        /// By VBench's file names, `<prompt>-<index>.mp4`.
        case prompt = "vbench"
        /// By names of which the numbers mean what they say, whatever number the others begin with.
        case name
        /// The first video belongs to the first sample, whatever they are called.
        case order
    }

    package struct Pair: Sendable, Hashable {
        package var sample: String
        package var index: Int
        package var file: String
        package var origin = VideoRow.Origin.name

        package init(sample: String, index: Int, file: String) {
            self.sample = sample
            self.index = index
            self.file = file
        }
    }

    package struct Stray: Error, Hashable, Codable {
        package var file: String
        package var reason: String

        package init(file: String, reason: String) { (self.file, self.reason) = (file, reason) }
    }

    /// Sorted by sample, in the suite's order, then by index.
    package var pairs: [Pair]
    package var samplesWithout: [String]
    package var strays: [Stray]
    package var files: FileCounts
}

/// Matches files to the samples of a suite.
///
/// - By *id*: a file has the name of a sample, or of the file that the sample was drawn from; a seed in the name is the index.
/// - By *prompt* (VBench): the name is the sample's prompt, `-` and the index.
/// - By *manifest*: rows with a sample's id and a video, and perhaps an index.
///
/// Names that could mean several samples are an error.
package struct VideoMatcher: Sendable {
    private let samples: [Sample]

    package init(_ samples: [Sample]) { self.samples = samples }

    /// - Parameter path: a folder, a manifest, or a video.
    /// - Parameter name: the model to take from a manifest of several.
    ///
    /// Throws: `SuiteError` when nothing is there, nothing matches, or two videos stand for the same.
    package func match(_ path: String, by rule: VideoMatch.Rule = .automatic, model name: String = "") throws
        -> VideoMatch
    {
        let (model, lines) = try Self.model(named: name, at: path, by: rule)
        let placed = try place(model, by: rule, source: path, lines: lines)
        var counts = model.given.counts
        var pairs: [VideoMatch.Pair] = []
        var strays: [VideoMatch.Stray] = []
        for case let note? in [placed.note, note(onUnusedInputsOf: model, placed)] { counts.note(note) }
        for (video, place) in zip(model.videos, placed.places) {
            switch place {
            case .success(let place):
                pairs.append(.init(sample: place.sample, index: place.index ?? 0, file: video.video ?? ""))
                pairs[pairs.count - 1].origin = place.origin
            case .failure(let stray):
                strays.append(stray)
                counts.leaveOut(stray.file, .unmatched)
            }
        }
        return try result(pairs, strays, counts, source: path)
    }

    /// The paths of the videos that `match` tries to match.
    package static func videos(at path: String, by rule: VideoMatch.Rule, model name: String) throws
        -> [String]
    {
        try model(named: name, at: path, by: rule).0.videos.compactMap(\.video)
    }

    private static func model(named name: String, at path: String, by rule: VideoMatch.Rule) throws
        -> (SystemFolder, lines: [String: Int])
    {
        guard let kind = PathKind(at: path) else {
            throw SuiteError.unreadable(file: path, reason: "no such file or folder")
        }
        var model = SystemFolder(name: System.unnamed, given: VideoSet())
        let table = kind == .folder ? Manifest.file(in: path) : ManifestText.isTable(path) ? path : nil
        if kind == .file || rule == .automatic || rule == .manifest, let table {
            let manifest = try Manifest(file: table, listsResults: true)
            try manifest.requireVideos()
            if let first = try ManifestDocument(file: table).records().first,
                first.field(ManifestColumns.id + ManifestColumns.prompt + ManifestColumns.image) == nil
            {
                throw first.lacks(ManifestColumns.sample)
            }
            model.given.samples = manifest.samples
            let variants = model.variants
            guard var chosen = variants.first(where: { variants.count == 1 || $0.name == name }) else {
                throw SuiteError.definition(
                    file: table,
                    reason: "lists \(SuiteError.list(variants.map(\.name))); import each under that name")
            }
            chosen.given.counts.seen = chosen.videos.count
            for note in manifest.notes { chosen.given.counts.note(note) }
            return (chosen, manifest.lines)
        }
        guard rule != .manifest else {
            throw SuiteError.unreadable(file: path, reason: "expected a manifest, or a folder with one")
        }
        if kind == .folder {
            let tree = try FileTree(root: path)
            let videos = FolderContents(tree.folders, of: tree, findsFrames: true, leavesOutReal: true).videos
            guard !videos.isEmpty else { throw SuiteError.empty(file: path, expected: "at least one video") }
            model.given.samples = videos.map {
                Sample(id: $0.path, category: $0.category, video: tree.absolute($0.path))
            }
            model.given.counts.see(tree, using: Set(videos.flatMap(\.files)))
        } else {
            model.given.samples = [Sample(id: path.fileName, category: Manifest.defaultCategory, video: path)]
            model.given.counts.seen = 1
        }
        return (model, [:])
    }

    private func result(
        _ pairs: [VideoMatch.Pair], _ strays: [VideoMatch.Stray], _ counts: FileCounts, source: String
    ) throws -> VideoMatch {
        guard !pairs.isEmpty else {
            throw SuiteError.nothingMatches(
                file: source, what: "video", names: samples.prefix(3).map(\.id))
        }
        let twins = pairs.twins { "\($0.sample)\n\($0.index)" }
        if let twin = twins.min(by: { $0[0].file < $1[0].file }) {
            throw SuiteError.definition(
                file: source,
                reason: "\(twin.map(\.file).joined(separator: " and ")) are the same video of "
                    + "“\(twin[0].sample)”; keep one, or add an index (`-0`, `-1`, …)")
        }
        var counts = counts
        counts.samples += pairs.count
        let bySample = Dictionary(grouping: pairs, by: \.sample)
        return VideoMatch(
            pairs: samples.flatMap { (bySample[$0.id] ?? []).sorted { $0.index < $1.index } },
            samplesWithout: samples.map(\.id).filter { bySample[$0] == nil },
            strays: strays.sorted { NaturalOrder.precedes($0.file, $1.file) }, files: counts)
    }

    struct Placed {
        /// By video.
        var places: [Result<Place, VideoMatch.Stray>]
        /// How they were found, unless by equal names.
        var note: String?
        /// nil if the names fit the test set as they are.
        var guessedSeeds: SeedReading?
    }

    /// The sample of each video of a model, for plans and for `import`.
    ///
    /// - Parameter lines: where its manifest lists each video.
    func place(_ model: SystemFolder, by rule: VideoMatch.Rule, source: String, lines: [String: Int] = [:])
        throws -> Placed
    {
        let videos = model.videos
        let ids = Set(samples.map(\.id))
        let areStated = videos.allSatisfy { $0.row.origins[.sample] == .stated }
        let hasKnownIDs = areStated && videos.contains { ids.contains($0.statedSample ?? $0.id) }
        // A row without a known sample still says which image or prompt it has, whatever its file is called.
        for link in [VideoRow.Link.image, .prompt]
        where !hasKnownIDs && videos.allSatisfy({ $0.row.origins[link] == .stated }) {
            func key(_ sample: Sample) -> String? {
                link == .image ? sample.image?.standardizedPath : sample.prompt
            }
            let holders = Dictionary(grouping: samples, by: key).filter { $0.value.count == 1 }
            let found = videos.compactMap { video in
                holders[key(video)].map { Place(sample: $0[0].id, index: video.row.seed, origin: .stated) }
            }
            if Set(found).count == videos.count { return Placed(places: found.map { .success($0) }) }
        }
        if hasKnownIDs || areStated && videos.contains(where: { $0.statedSample != nil }) {
            var hints = Self.hintedStrays
            return Placed(
                places: videos.map { video in
                    let id = video.statedSample ?? video.id
                    if ids.contains(id) {
                        return .success(Place(sample: id, index: video.row.seed, origin: .stated))
                    }
                    hints -= 1
                    let file = video.video ?? ""
                    let row = lines[file].map { "line \($0)" } ?? "its row"
                    let near = hints >= 0 ? NearestNames.nearest(to: id, in: samples.map(\.id)) : []
                    return .failure(
                        .init(file: file, reason: "\(row) refers to unknown sample “\(id)”" + Self.hint(near))
                    )
                })
        }

        let names = videos.map { $0.matchingNames[0].text }
        do {
            return try places(of: names, by: rule, source: source)
        } catch {
            let reading = SeedReading(model)
            guard reading.guess != nil,
                var asSeeds = try? places(of: names, spelled: reading.spelledNames, by: rule, source: source)
            else { throw error }
            asSeeds.guessedSeeds = reading
            return asSeeds
        }
    }

    /// Names a stated input that differs from the test set's; nil if there is none.
    func note(onUnusedInputsOf model: SystemFolder, _ placed: Placed) -> String? {
        let byID = Dictionary(samples.map { ($0.id, $0) }) { first, _ in first }
        for case (let video, .success(let place)) in zip(model.videos, placed.places) {
            for link in [VideoRow.Link.prompt, .image, .reference] where video.row.origins[link] == .stated {
                let sample = byID[place.sample]
                let used = link == .reference ? sample?.reference ?? sample?.video : sample?[link]
                guard let stated = video[link], stated != used else { continue }
                if link != .prompt, (try? FileHash.of(stated)) == (try? used.map(FileHash.of)) { continue }
                return
                    "the manifest gives \(video.video ?? video.id) another \(link.rawValue) than the test set. All "
                    + "videos are scored with the test set's; to use the manifest's, pass it to `i2vbench score`"
            }
        }
        return nil
    }

    /// The search for what somebody may have meant takes too long for thousands.
    private static let hintedStrays = 100

    private static func hint(_ near: [String]) -> String {
        near.first.map { "; did you mean “\($0)”?" } ?? ""
    }

    struct Place: Hashable {
        var sample: String
        var index: Int?
        var origin: VideoRow.Origin
    }

    /// The samples that the videos' names stand for, with their indices, or why there is none.
    ///
    /// - Parameter spelled: by name, what is compared in its place; empty or nil for the name itself.
    /// - Parameter source: the file or folder that the names come from.
    /// - Throws: `SuiteError` where none has a sample, or a name could mean several.
    func places(
        of names: [String], spelled: [String?] = [], by rule: VideoMatch.Rule = .automatic, source: String
    ) throws -> Placed {
        // VBench's names end in a number.
        let candidates = names.indices.filter { rule != .prompt || PromptName(names[$0]) != nil }
        guard !candidates.isEmpty else {
            throw SuiteError.nothingMatches(
                file: source, what: "video", names: samples.prefix(3).map { "\($0.prompt ?? $0.id)-0" })
        }
        let ids = samples.map { sample in
            SampleMatching.Name(rule == .prompt ? nil : sample.id, prompt: rule == .id ? nil : sample.prompt)
        }
        let files = samples.map { SampleMatching.Name($0.reference ?? $0.file ?? $0.id) }
        let compared = spelled.isEmpty ? names : zip(spelled, names).map { $0 ?? $1 }
        let matching: SampleMatching
        do {
            matching = try SampleMatching(
                trying: rule == .prompt ? [ids] : [ids, files], with: candidates.map { .init(compared[$0]) },
                for: .import, by: SampleMatching.Choice(rawValue: rule.rawValue))
        } catch {
            throw SuiteError.unmatched(error.text(source, .import))
        }
        let origins = matching.origins(
            of: candidates.map { names[$0] }, in: 1, by: rule == .name || rule == .id ? .name : nil)
        let found = Dictionary(
            matching.pairs.map { sample, video in
                (
                    candidates[video],
                    Place(
                        sample: samples[sample].id, index: matching.places[1][video].seed,
                        origin: origins[video])
                )
            }, uniquingKeysWith: { $1 })
        let taken = Set(found.values.map(\.sample.fileName))
        let free = samples.map(\.id.fileName).filter { !taken.contains($0) }
        // Long lists would take long to search for what is shown as a hint only.
        var hints = free.count <= 20_000 ? Self.hintedStrays : 0
        let places = names.enumerated().map { place, name -> Result<Place, VideoMatch.Stray> in
            if let found = found[place] { return .success(found) }
            hints -= 1
            let stem = FileName.withoutSeed(name.fileName.withoutEnding)
            let near = hints >= 0 ? NearestNames.nearest(to: stem, in: free) : []
            return .failure(.init(file: name, reason: "no sample has this name" + Self.hint(near)))
        }
        let report = MatchReport(
            matching, place: source, use: .import, videos: samples.map(\.id),
            files: candidates.map { names[$0] })
        return Placed(places: places, note: matching.rule == .name ? nil : report.text)
    }
}
