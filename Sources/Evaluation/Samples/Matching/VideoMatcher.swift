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
    ///
    /// Throws: `SuiteError` when nothing is there, nothing matches, or two videos stand for the same.
    package func match(_ path: String, by rule: VideoMatch.Rule = .automatic) throws -> VideoMatch {
        guard let kind = PathKind(at: path) else {
            throw SuiteError.unreadable(file: path, reason: "no such file or folder")
        }
        if rule == .automatic || rule == .manifest {
            let isManifest = kind == .file && ManifestText.extensions.contains(path.fileEnding)
            if let manifest = kind == .folder ? Manifest.file(in: path) : isManifest ? path : nil {
                return try match(manifest: manifest)
            }
            guard rule != .manifest else {
                throw SuiteError.unreadable(file: path, reason: "expected a manifest, or a folder with one")
            }
        }
        var counts = FileCounts(noun: "video")
        var names = [path.fileName]
        if kind == .folder {
            let tree = try FileTree(root: path)
            let contents = FolderContents(tree.folders, of: tree, findsFrames: true, leavesOutReal: true)
            names = contents.videos.map(\.path)
            counts.see(tree, using: Set(contents.videos.flatMap(\.files)))
        } else {
            counts.seen += 1
        }
        guard !names.isEmpty else { throw SuiteError.empty(file: path, expected: "at least one video") }
        let folder = kind == .folder ? path + "/" : String(path.dropLast(names[0].count))
        var pairs: [VideoMatch.Pair] = []
        var strays: [VideoMatch.Stray] = []
        let (places, note) = try places(of: names, by: rule, source: path)
        if let note { counts.note(note) }
        for (name, place) in zip(names, places) {
            switch place {
            case .success(let place):
                pairs.append(.init(sample: place.sample, index: place.index ?? 0, file: folder + name))
            case .failure(let stray):
                strays.append(stray)
                counts.leaveOut(name, .unmatched)
            }
        }
        return try result(pairs, strays, counts, source: path)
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

    private func match(manifest file: String) throws -> VideoMatch {
        let ids = Set(samples.map(\.id))
        var pairs: [VideoMatch.Pair] = []
        var strays: [VideoMatch.Stray] = []
        var missing: [SuiteError.MissingFile] = []
        var counts = FileCounts(noun: "video")
        for record in try ManifestDocument(file: file).records() {
            let sample = try record.require(["sample", "sample_id", "id", "name"])
            let video = try record.require(ManifestColumns.video)
            let index = try record.text(["index", "seed"])
            guard let number = Int(index?.text ?? "0"), number >= 0 else {
                throw SuiteError.badField(
                    file: file, line: record.line, column: index?.name ?? "index",
                    expected: "a whole number from 0", found: index?.text ?? "")
            }
            let path = file.resolving(video.text)
            if PathKind(at: path) == nil {
                missing.append(.init(line: video.line, column: video.name, path: video.text))
            } else if ids.contains(sample.text) {
                pairs.append(.init(sample: sample.text, index: number, file: path))
            } else {
                let isHinted = strays.count < Self.hintedStrays
                let near = isHinted ? NearestNames.nearest(to: sample.text, in: samples.map(\.id)) : []
                counts.leaveOut(video.text, .unmatched)
                strays.append(
                    .init(
                        file: video.text,
                        reason: "line \(sample.line) refers to unknown sample “\(sample.text)”"
                            + Self.hint(near)))
            }
        }
        guard missing.isEmpty else { throw SuiteError.missingFiles(manifest: file, files: missing) }
        counts.seen += pairs.count + strays.count
        return try result(pairs, strays, counts, source: file)
    }

    /// The search for what somebody may have meant takes too long for thousands.
    private static let hintedStrays = 100

    private static func hint(_ near: [String]) -> String {
        near.first.map { "; did you mean “\($0)”?" } ?? ""
    }

    typealias Place = (sample: String, index: Int?)

    /// The samples that the videos' names stand for, with their indices, or why there is none; and how they were found, unless by
    /// equal names.
    ///
    /// - Parameter spelled: by name, what is compared in its place; empty or nil for the name itself.
    /// - Parameter source: the file or folder that the names come from.
    /// - Throws: `SuiteError` where none has a sample, or a name could mean several.
    func places(
        of names: [String], spelled: [String?] = [], by rule: VideoMatch.Rule = .automatic, source: String
    ) throws
        -> ([Result<Place, VideoMatch.Stray>], note: String?)
    {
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
        let found = Dictionary(
            matching.pairs.map { sample, video in
                (candidates[video], (samples[sample].id, matching.places[1][video].seed))
            }, uniquingKeysWith: { $1 })
        let taken = Set(found.values.map(\.0.fileName))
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
        return (places, matching.rule == .name ? nil : report.text)
    }
}
