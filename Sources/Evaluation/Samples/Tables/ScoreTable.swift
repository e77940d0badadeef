import Files
import Foundation

/// The ratings of a table, matched with the samples of a test set as in `VideoMatch`.
package struct ScoreTable: Sendable {
    package struct Entry: Sendable, Hashable {
        /// What the table says, else the model of the video, its folder, or the table's name.
        package var variantID: String
        package var sample: String
        /// Number of the video among those of its sample, starting at 0.
        package var index: Int
        package var metric: String
        /// Who or what gave the value; nil if the table does not say.
        package var judge: String?
        package var value: Double
        /// The video, if it is on this machine.
        package var file: String?
    }

    /// A video whose model and sample are known.
    package struct Video: Sendable {
        var model: String
        var sample: String
        var index: Int
        var file: String

        package init(model: String, sample: String, index: Int, file: String) {
            self.model = model
            self.sample = sample
            self.index = index
            self.file = file
        }
    }

    package private(set) var entries: [Entry] = []
    /// Rows whose video belongs to no sample, each once, and those without a value.
    package private(set) var strays: [VideoMatch.Stray] = []

    /// - Parameter onlyModel: the model of the rows that name none; nil unless there is just one.
    package init(_ table: Ratings, samples: [Sample], videos: [Video] = [], onlyModel: String? = nil) throws {
        let file = table.file
        let ratings = Self.withEqualSpellings(table, among: samples)
        let byPath = Dictionary(videos.map { ($0.file.standardizedPath, $0) }) { first, _ in first }
        let bySample = Dictionary(grouping: videos, by: \.sample)
        func known(_ video: String) -> Video? { byPath[file.resolving(video).standardizedPath] }

        // The videos of one folder are one model's.
        let matches = Set(ratings.map(\.video)).filter { known($0) == nil }.sorted().grouped(
            by: \.parentFolder
        ).map {
            VideoMatch(names: $0, in: file, of: samples)
        }
        let rows = Dictionary(uniqueKeysWithValues: matches.flatMap(\.matched).map { ($0.video, $0) })
        var unmatched = Dictionary(grouping: matches.flatMap(\.strays), by: \.file)
        func video(of rating: Ratings.Rating) -> Video? {
            if let found = known(rating.video) { return found }
            guard let row = rows[rating.video] else { return nil }
            let model =
                Self.folder(of: rating.video, above: row.sample) ?? onlyModel ?? file.fileName.withoutEnding
            return Video(
                model: model, sample: row.sample.id, index: rating.index ?? row.seed,
                file: file.resolving(rating.video))
        }

        var lines: [Entry: Int] = [:]
        for rating in ratings {
            guard let value = rating.value else {
                strays.append(.init(file: rating.video, reason: "no value for “\(rating.metric)”"))
                continue
            }
            guard let video = video(of: rating) else {
                strays += unmatched.removeValue(forKey: rating.video) ?? []
                continue
            }
            var entry = Entry(
                variantID: rating.model ?? video.model, sample: video.sample, index: video.index,
                metric: rating.metric,
                judge: rating.judge, value: 0)
            if let other = lines.updateValue(rating.line, forKey: entry) {
                throw table.wrong(
                    rating, expected: "one value for each video, metric and judge",
                    found: "another one on line \(other); name the judges in a column “judge”")
            }
            entry.value = value
            let ownVideo = bySample[entry.sample]?.first {
                $0.model == entry.variantID && $0.index == entry.index
            }
            entry.file = PathKind(at: video.file) == nil ? ownVideo?.file : video.file
            entries.append(entry)
        }
        guard !entries.isEmpty else {
            throw TestSetError.nothingMatches(file: file, what: "video", names: samples.prefix(3).map(\.id))
        }
    }

    /// People who type names differ in capitals.
    private static func withEqualSpellings(_ table: Ratings, among samples: [Sample]) -> [Ratings.Rating] {
        var ratings = table.all
        guard Set(samples.map { $0.id.lowercased() }).count == samples.count else { return ratings }
        let spellings = Dictionary(ratings.map { ($0.video.lowercased(), $0.video) }) { first, _ in first }
        for index in ratings.indices where PathKind(at: table.file.resolving(ratings[index].video)) == nil {
            ratings[index].video = spellings[ratings[index].video.lowercased()] ?? ratings[index].video
        }
        return ratings
    }

    /// The name of the folder that a video is in, apart from the folders of its sample: `SEINE` for `SEINE/boats/1.mp4`.
    private static func folder(of video: String, above sample: Sample) -> String? {
        var folders = video.parentFolder.split(separator: "/").filter { $0 != "." }
        let sampleFolders = sample.id.parentFolder.split(separator: "/")
        if folders.suffix(sampleFolders.count).elementsEqual(sampleFolders) {
            folders.removeLast(sampleFolders.count)
        }
        return folders.last.map(String.init)
    }
}
