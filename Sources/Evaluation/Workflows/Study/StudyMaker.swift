import Benchmarks
import DemoClips
import Files
import Foundation
import Harness
import Media
import Statistics
import Store
import Studies

/// Creates a user study from the videos of some runs: it draws the samples, writes anonymous clips and assigns them to raters.
///
/// An “item” is the clips that a rater sees on one page. An attention check is a page with a good clip and corrupted copies of
/// it, which shows whether the rater is really looking.
package struct StudyMaker {
    package var form = BlindStudy.Form.best
    package var words: StudyWords
    /// Names of the models to compare; empty for all that are not real videos.
    package var variantNames: [String] = []
    package var samples = 60
    package var raters = 10
    /// The number of raters who see each item.
    package var ratings = 3
    /// The number of attention checks for each rater.
    package var checks = 4
    package var seed: UInt64 = 0
    /// The folder of real clips for attention checks. If it is nil, the runs' real clips are used, or else videos of the study.
    package var real: String?

    /// Bounds of the number of different attention checks. Between them, there are as many as raters.
    private static let fewestChecks = 3
    private static let mostChecks = 12

    package init(words: StudyWords) { self.words = words }

    package enum File {
        package static let study = BlindStudy.fileName
        package static let media = "media"
    }

    /// Writes the study's folder.
    ///
    /// - Returns: the study, and notes on what raters could tell models apart by.
    package func make(_ runs: [(report: StoredRun, home: URL)], in folder: URL) throws -> (
        study: BlindStudy, notes: [String]
    ) {
        let store = folder.appendingPathComponent(File.study)
        guard !FileManager.default.fileExists(atPath: store.path) else {
            throw RunnerError.option(
                "--out", expected: "a folder without a study", found: folder.relativePath,
                advice: "Its answers would be lost. Name another folder, or delete this one.")
        }
        guard let joined = try JoinedReport(runs, withPeople: false) else {
            throw RunnerError.option(
                "runs", expected: "experiments over the same samples", found: "others",
                advice: "Score the folders together: `i2vbench score A B` matches their videos.")
        }
        let chosen = try chosenVariants(joined.content)
        let drawn = try drawnSamples(joined, chosen)
        var clips = ClipWriter(folder: folder.appendingPathComponent(File.media))
        try RunnerError.makeFolder(clips.folder.path)
        let items = try drawn.flatMap { sample in
            let numbers = try clips.write(sample)
            guard form == .pairs else { return [numbers] }
            // Every two models get a page of their own.
            return numbers.indices.flatMap { second in
                (0..<second).map { first in [numbers[first], numbers[second]] }
            }
        }
        let goodPaths = try goodClips(joined, drawn)
        let checkCount = checks == 0 ? 0 : max(Self.fewestChecks, min(Self.mostChecks, raters))
        // A check shows as many clips as an ordinary page, but at least two.
        let corruptedCopies = form == .pairs ? 1 : max(1, chosen.count - 1)
        let checked = try goodPaths.prefix(checkCount).enumerated().map { number, path in
            try clips.writeCheck(path, others: corruptedCopies, number: number)
        }
        try clips.padToEqualSizes()
        let design = StudyDesign(
            items: items, checks: checked, raters: raters, perItem: ratings, checksPerRater: checks,
            seed: seed)
        // With few samples, some raters get no pages. They are left out.
        let study = BlindStudy(
            form: form, words: words, sources: runs.map { $0.report.source(home: $0.home, from: folder) },
            variantIDs: chosen, clips: clips.clips, raters: design.tasks().filter { !$0.isEmpty })
        let tokens = study.raters.map { _ in Self.secret() }
        _ = try StudyStore(creating: store.path, plan: CanonicalJSON.text(study), tokens: tokens)
        runs.first?.report.linkStudy(to: folder)
        return (study, clips.notes)
    }

    /// Returns 128 random bits as text that can be part of a URL.
    package static func secret() -> String {
        var random = SystemRandomNumberGenerator()
        // Each half is written in base 36, in which 64 bits need at most 13 digits.
        let digitsPerHalf = 13
        return [random.next(), random.next()].map { (word: UInt64) in
            let digits = String(word, radix: 36)
            return String(repeating: "0", count: digitsPerHalf - digits.count) + digits
        }.joined()
    }

    private func chosenVariants(_ content: ReportContent) throws -> [String] {
        let candidates = content.variants.filter { $0.isReal != true }
        let chosen = try variantNames.map { name in
            guard let variant = content.variant(called: name) else {
                throw RunnerError.unknownName(kind: "model", name, content.variants.map(\.title))
            }
            return variant.id
        }
        let ids = chosen.isEmpty ? candidates.map(\.id) : chosen.uniqued()
        guard Set(ids).count > 1 || form == .scale else {
            throw RunnerError.option(
                "--systems", expected: "at least two models to compare", found: ids.joined(separator: ", "),
                advice: "Name several experiments, or score several folders together.")
        }
        return ids
    }

    /// Draws samples that all models have a video of, spread evenly over the categories.
    ///
    /// - Returns: for each sample, one video of each model, in the order of `variantIDs`.
    private func drawnSamples(_ joined: JoinedReport, _ variantIDs: [String]) throws -> [[JoinedReport.Video]]
    {
        var random = SplitMix64(seed: seed)
        let videos = Dictionary(grouping: joined.videos.filter { variantIDs.contains($0.video.variantID) }) {
            $0.video.sample
        }
        var byCategory: [String: [[JoinedReport.Video]]] = [:]
        for (_, ownVideos) in videos.sorted(by: { $0.key < $1.key }) {
            let seeds = variantIDs.map { variantID in
                Set(ownVideos.lazy.filter { $0.video.variantID == variantID }.map(\.video.seed))
            }
            // The models' videos should have the same seed. If no seed is common to all models, any video may be shown.
            let shared = seeds.dropFirst().reduce(seeds[0]) { $0.intersection($1) }
            let choices = variantIDs.map { variantID in
                ownVideos.filter {
                    $0.video.variantID == variantID && (shared.isEmpty || shared.contains($0.video.seed))
                }
            }
            let fewest = choices.map(\.count).min() ?? 0
            guard fewest > 0 else { continue }
            let drawnIndex = random.index(below: fewest)
            byCategory[ownVideos[0].video.category, default: []].append(choices.map { $0[drawnIndex] })
        }
        guard !byCategory.isEmpty else {
            throw RunnerError.option(
                "--systems", expected: "samples that all models have a video of", found: "none",
                advice: "`i2vbench runs` shows how many videos each run finished.")
        }
        // The samples of each category, in random order.
        let queues = byCategory.sorted { $0.key < $1.key }.map { samples in
            random.permutation(samples.value.count).reversed().map { samples.value[$0] }
        }
        // One of every category, then a second of every category, and so on.
        let rounds = 0..<(queues.map(\.count).max() ?? 0)
        let drawn = rounds.flatMap { round in queues.filter { round < $0.count }.map { $0[round] } }
        return Array(drawn.prefix(samples))
    }

    /// Returns the files that attention checks show as the good clip: real clips if there are any, or else videos of the first
    /// model.
    private func goodClips(_ joined: JoinedReport, _ drawn: [[JoinedReport.Video]]) throws -> [String] {
        if let real {
            let found = (try? VideoSet(references: [real]).samples.compactMap(\.video)) ?? []
            let files = Array(
                found.lazy.filter { (try? MediaDecoder().head(of: $0)) != nil }.prefix(Self.mostChecks))
            guard !files.isEmpty else {
                throw RunnerError.option(
                    "--real", expected: "a folder of videos", found: real,
                    advice: "Name one, or leave it out.")
            }
            return files
        }
        let isReal = Set(joined.content.variants.filter { $0.isReal == true }.map(\.id))
        let clips = joined.videos.filter { isReal.contains($0.video.variantID) }.map(\.path)
        return clips.isEmpty ? drawn.map { videosOfSample in videosOfSample[0].path } : clips
    }
}

extension StoredRun {
    /// Lets the run's report find a study that lies elsewhere.
    fileprivate func linkStudy(to folder: URL) {
        let files = FileManager.default
        let link = Self.studyFolder(store: store, run: record.id)
        guard !files.fileExists(atPath: link.path) else { return }
        // A link to a study that was deleted.
        if (try? files.destinationOfSymbolicLink(atPath: link.path)) != nil {
            try? files.removeItem(at: link)
        }
        // A results folder that cannot be written to keeps its report.
        try? files.createSymbolicLink(at: link, withDestinationURL: folder.standardizedFileURL)
    }

    /// The run as a study in `folder` names it.
    fileprivate func source(home: URL, from folder: URL) -> BlindStudy.Source {
        func relativePath(_ url: URL) -> String {
            RelativePath.text(to: url.standardizedFileURL.path, from: folder.standardizedFileURL.path)
        }
        return BlindStudy.Source(
            store: relativePath(URL(fileURLWithPath: store.path)), run: record.id, home: relativePath(home))
    }
}
