import Benchmarks

/// Gives each video of a suite the file of `--reference` that has its name.
struct ClipMatching {
    /// All videos of the suite.
    let places: [VideoPlace]
    private(set) var files: [VideoPlace: Result<String, Reason>] = [:]
    private(set) var origins: [VideoPlace: VideoRow.Origin] = [:]
    /// All files, also those that no video has.
    let given: [String]
    /// How clips were matched, or why they were not.
    private(set) var notes: [String] = []

    init(_ given: [Sample], in suite: any Suite, _ configuration: RunConfiguration) {
        let groups = Self.groups(in: suite)
        self.given = given.compactMap(\.video)
        places = groups.flatMap(\.places)
        files = match(given.filter { $0.video != nil }, to: groups, configuration)
    }

    /// Videos that are matched together, each with the ways to call it.
    private typealias Group = (places: [VideoPlace], names: [[SampleMatching.Name]])

    /// The videos of each system, or the samples where videos are yet to be made. All of them, so that a selection changes no pair.
    private static func groups(in suite: any Suite) -> [Group] {
        guard let found = suite.finished else {
            return [(suite.samples.map { VideoPlace(sample: $0.id) }, suite.samples.map(\.matchingNames))]
        }
        return found.systems.map { system in
            let places = system.videos.map {
                VideoPlace(sample: $0.sample, system: system.name, seed: $0.index)
            }
            return (places, found.names[system.name] ?? [])
        }
    }

    /// The file that has a video's name, or why that cannot be told.
    private mutating func match(_ clips: [Sample], to groups: [Group], _ configuration: RunConfiguration)
        -> [VideoPlace: Result<String, Reason>]
    {
        guard !clips.isEmpty else { return [:] }
        let (files, names) = (clips.compactMap(\.video), clips.map { $0.matchingNames[0] })
        let given = configuration.reference
        let folder = given.count > 3 ? "\(given[0]) …" : given.joined(separator: " ")
        var matched: [VideoPlace: Result<String, Reason>] = [:]
        var reports: [MatchReport] = []
        for group in groups where !group.places.isEmpty {
            let (ids, paths) = (group.names.map { $0[0] }, group.names.map { $0[1] })
            do {
                let matching = try SampleMatching(
                    trying: [ids, paths], with: names, for: .clips, by: configuration.match)
                for (place, partners) in zip(group.places, matching.partners) where !partners.isEmpty {
                    let first = files[partners[0]]
                    matched[place] =
                        partners.count == 1
                        ? .success(first) : .failure(.severalClips(first, files[partners[1]]))
                }
                let found = matching.origins(of: ids.map { $0.path ?? "" }, by: configuration.match)
                origins.merge(zip(group.places, found)) { first, _ in first }
                reports.append(
                    MatchReport(
                        matching, place: folder, use: .clips, videos: ids.map { $0.path ?? "" },
                        files: names.map { $0.path ?? "" }))
            } catch {
                let text = error.text(folder, .clips)
                for place in group.places { matched[place] = .failure(.other(text)) }
                if !notes.contains(text) { notes.append(text) }
            }
        }
        notes += [MatchReport.joined(reports)?.text].compactMap(\.self)
        return matched
    }
}
