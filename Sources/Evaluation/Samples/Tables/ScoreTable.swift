import Files
import Foundation

/// Assigns the ratings of an imported table to models and samples.
///
/// A row names a video, such as `SEINE/boats/1.mp4`. If that is one of the known `videos`, it takes their model and sample.
/// Otherwise the name is matched with the samples' ids, here `boats/1`, and the folder `SEINE` gives the model. Rows that fit no
/// sample are *strays*.
package struct ScoreTable: Sendable {
    package struct Entry: Sendable, Hashable {
        /// The variant of the video that the row names. For an unknown video, it comes from the model column, the video's
        /// folder or the table's name.
        package var variantID: String
        package var sample: String
        /// Number of the video among those of its sample, starting at 0.
        package var index: Int
        package var metric: String
        /// The rater or tool that gave the value, if the table says so.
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

        package init(_ row: VideoTable.Row) {
            self.init(model: row.model, sample: row.sample.id, index: row.seed, file: row.video)
        }
    }

    package private(set) var entries: [Entry] = []
    /// Rows whose video belongs to no sample, each once, and those without a value.
    package private(set) var strays: [VideoMatch.Stray] = []

    /// - Parameter onlyModel: the model of the rows that name none; nil unless there is just one.
    package init(_ table: Ratings, samples: [Sample], videos: [Video] = [], onlyModel: String? = nil) throws {
        let file = table.file
        let ratings = Self.withEqualSpellings(table, among: samples)
        let bySample = Dictionary(grouping: videos, by: \.sample)
        let named = NamedVideos(videos, table: file, areOfOneModel: onlyModel != nil)

        // The videos of one folder are one model's.
        let unknown = Set(ratings.filter { named.video(of: $0) == nil }.map(\.video))
        let matches = unknown.sorted().grouped(by: \.parentFolder).map {
            VideoMatch(names: $0, in: file, of: samples)
        }
        let rows = Dictionary(uniqueKeysWithValues: matches.flatMap(\.matched).map { ($0.video, $0) })
        var unmatched = Dictionary(grouping: matches.flatMap(\.strays), by: \.file)
        func video(of rating: Ratings.Rating) -> Video? {
            if let found = named.video(of: rating) { return found }
            guard let row = rows[rating.video] else { return nil }
            let model =
                Self.folder(of: rating.video, above: row.sample) ?? onlyModel ?? file.fileName.withoutEnding
            return Video(
                model: rating.model ?? model, sample: row.sample.id, index: rating.index ?? row.seed,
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
                variantID: video.model, sample: video.sample, index: video.index,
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

    /// Returns the ratings with one spelling for video names that differ only in letter case, as hand-typed names do.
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

extension ScoreTable {
    /// Whether most rows name one of these videos.
    package static func rows(of table: Ratings, name videos: [Video]) -> Bool {
        let named = NamedVideos(videos, table: table.file, areOfOneModel: false)
        return 2 * table.all.count { named.video(of: $0) != nil } > table.all.count
    }

    /// Finds the video that a row names by its path, by the end of its path, or by a folder that holds no other video.
    private struct NamedVideos {
        private let table: String
        private let areOfOneModel: Bool
        private let models: [String]
        private let byPath: [String: Video]
        private var index = FileIndex(endings: FileName.videoEndings.union(["gif", "png", "webp"]))

        /// - Parameter areOfOneModel: if so, rows may name other models' videos of the same samples. Only paths are then certain.
        init(_ videos: [Video], table: String, areOfOneModel: Bool) {
            self.table = table
            self.areOfOneModel = areOfOneModel
            models = videos.map(\.model).uniqued()
            byPath = Dictionary(videos.map { ($0.file.standardizedPath, $0) }) { first, _ in first }
            guard !areOfOneModel else { return }

            var videosByAncestor: [String: [String]] = [:]
            for path in byPath.keys {
                for name in sequence(first: path, next: \.parentFolder).prefix(while: { $0.count > 1 }) {
                    videosByAncestor[name, default: []].append(path)
                }
            }
            for (name, paths) in videosByAncestor where paths.count == 1 {
                index.add(paths[0], absolute: name, root: "/")
            }
        }

        func video(of rating: Ratings.Rating) -> Video? {
            // If the `model` cell names none of the variants, it means something else, such as a checkpoint, and is ignored.
            let isOfVariants = areOfOneModel || rating.model.map { models.spelt(like: $0) != nil } == true
            if var video = byPath[table.resolving(rating.video).standardizedPath] {
                if isOfVariants, let model = rating.model { video.model = model }
                return video
            }
            let matches = index.matches(of: rating.video)
            let rank = matches.map(\.rank).max()
            let paths = Set(matches.filter { $0.rank == rank }.map(\.path))
            guard paths.count == 1, let video = paths.first.flatMap({ byPath[$0] }),
                rating.model == nil || !isOfVariants || rating.model == video.model
            else { return nil }
            return video
        }
    }
}
