import Benchmarks

/// Matches each video with the file of `--reference` that is named like the video, its prompt's row or its input image.
///
/// For example, the generated `fish.mp4` gets `real/fish.mp4`. If the names of the videos do not match exactly, those of their
/// rows in the list of prompts or of their input images are tried: `0003.mp4`, made from `fish.png`, gets `real/fish.mp4` too.
///
/// A row of a manifest may also select a moment, which is a time range of a longer video. That range is applied to the matched
/// file.
struct ClipMatching {
    /// All videos of the test set.
    let keys: [PlannedVideoKey]
    private(set) var files: [PlannedVideoKey: Result<String, Reason>] = [:]
    private(set) var origins: [PlannedVideoKey: VideoRow.Origin] = [:]
    /// All files of `--reference`, including unmatched ones.
    let given: [String]
    /// How clips were matched, or why they were not.
    private(set) var notes: [String] = []
    /// The warnings about the moments (time ranges) that the videos' rows select.
    private(set) var warnings: [Note] = []

    /// Matches the files with samples. Pass all samples of the test set, so that selecting some of them changes no match.
    init(_ given: [Sample], with samples: [Sample], _ configuration: RunConfiguration) throws {
        var samples = samples
        // The moments of the test set's own videos say nothing about other files.
        for index in samples.indices where samples[index].video != nil { samples[index].row.moment = nil }
        let group = Group(keys: samples.map { PlannedVideoKey(sample: $0.id) }, videos: samples)
        try self.init(given, [group], configuration)
    }

    /// Matches the files with the finished videos of each model.
    init(_ given: [Sample], with table: VideoTable, _ configuration: RunConfiguration) throws {
        let groups = table.rows.grouped(by: \.model).map { rows in
            Group(keys: rows.map { PlannedVideoKey($0) }, videos: rows.map(\.found))
        }
        try self.init(given, groups, configuration)
    }

    private init(_ given: [Sample], _ groups: [Group], _ configuration: RunConfiguration) throws {
        self.given = given.compactMap(\.video)
        keys = groups.flatMap(\.keys)
        files = match(given.filter { $0.video != nil }, to: groups, configuration)
        for group in groups { try selectMoments(of: group) }
    }

    /// Applies each row's moment to the file that was matched with the row, unless the row names a reference video itself.
    private mutating func selectMoments(of group: Group) throws {
        var rows = zip(group.keys, group.videos).map { key, video in
            var row = video
            row.reference = video.reference == nil ? try? files[key]?.get() : nil
            return row
        }
        let placement = try MomentPlacement(in: &rows, fields: [\.reference])
        warnings = (warnings + placement.warnings).uniqued()
        guard placement.hasMoments else { return }
        for (key, row) in zip(group.keys, rows) {
            if let reference = row.reference { files[key] = .success(reference) }
        }
    }

    /// Videos that are matched together.
    private struct Group {
        var keys: [PlannedVideoKey]
        var videos: [Sample]
    }

    /// Returns the matching file of each video, or the reason why the match is ambiguous or has failed.
    private mutating func match(_ clips: [Sample], to groups: [Group], _ configuration: RunConfiguration)
        -> [PlannedVideoKey: Result<String, Reason>]
    {
        guard !clips.isEmpty else { return [:] }
        let files = clips.compactMap(\.video)
        let names = clips.map { $0.matchingNames[0] }
        let given = configuration.reference
        let folder = given.count > 3 ? "\(given[0]) …" : given.joined(separator: " ")
        var matched: [PlannedVideoKey: Result<String, Reason>] = [:]
        var reports: [MatchReport] = []
        for group in groups where !group.keys.isEmpty {
            let ids = group.videos.map { $0.matchingNames[0] }
            let byName = Result { () throws(SampleMatching.Failure) in
                try SampleMatching(group.videos, with: names, for: .clips, by: configuration.match)
            }
            let named = try? byName.get()
            // Several samples may be moments of one long video. Their own names then differ, so at most one of them matches the
            // name of that file, and their rows or images are tried even after an exact match.
            let hasMoments = group.videos.contains { $0.row.moment != nil }
            let mayImproveOnNames = hasMoments || named?.rule?.isExact != true
            let countMatchedByName = named?.partners.count(where: { !$0.isEmpty }) ?? 0
            if mayImproveOnNames, let partners = Self.partners(ofSamplesIn: group, among: names),
                partners.count(where: { $0 != nil }) >= countMatchedByName
            {
                for case (let key, let partner?) in zip(group.keys, partners) {
                    matched[key] = .success(files[partner.file])
                    origins[key] = partner.origin
                }
                notes =
                    (notes + ["\(folder): reference videos are matched with the videos' rows or input images"])
                    .uniqued()
                continue
            }
            do {
                let matching = try byName.get()
                for (key, partners) in zip(group.keys, matching.partners) where !partners.isEmpty {
                    let first = files[partners[0]]
                    matched[key] =
                        partners.count == 1
                        ? .success(first) : .failure(.severalClips(first, files[partners[1]]))
                }
                let found = matching.origins(of: ids.map { $0.path ?? "" }, by: configuration.match)
                origins.merge(zip(group.keys, found)) { first, _ in first }
                reports.append(
                    MatchReport(
                        matching, source: folder, use: .clips, videos: ids.map { $0.path ?? "" },
                        files: names.map { $0.path ?? "" }))
            } catch {
                let text = error.text(folder, .clips) { choice in
                    try? SampleMatching(group.videos, with: names, for: .clips, by: choice)
                }
                for key in group.keys { matched[key] = .failure(.other(text)) }
                if !notes.contains(text) { notes.append(text) }
            }
        }
        let areKeysOfSamples = keys.first?.model == nil
        let summary = areKeysOfSamples ? reports.first?.text : MatchReport.text(of: reports)
        if let summary { notes.append(summary) }
        return matched
    }

    /// The reference file that was found through a video's row or input image.
    private struct Partner {
        var file: Int
        /// The origin of the link to the row or image. The match is only as certain as that link.
        var origin: VideoRow.Origin
    }

    /// Returns, for each video, the file that has exactly the name of its row or input image. Returns nil unless most videos
    /// have one.
    private static func partners(ofSamplesIn group: Group, among files: [SampleMatching.Name]) -> [Partner?]?
    {
        for link in [VideoRow.Link.prompt, .image]
        where group.videos.contains(where: { $0.row.origins[link] != nil }) {
            let names = group.videos.map { link == .prompt ? $0.row.listedName : $0.image }
            let samples = names.compactMap(\.self).uniqued()
            guard let matching = try? SampleMatching([samples.map { .init($0) }, files], for: .clips),
                matching.rule?.isExact == true
            else { continue }
            let bySample = Dictionary(uniqueKeysWithValues: zip(samples, matching.partners))
            let partners = zip(names, group.videos).map { name, video -> Partner? in
                guard let name, let found = bySample[name], found.count == 1 else { return nil }
                return video.row.origins[link].map { Partner(file: found[0], origin: $0) }
            }
            let areMostMatched = 2 * partners.count(where: { $0 != nil }) > partners.count
            if areMostMatched { return partners }
        }
        return nil
    }
}
