import Files
import Hashing
import Media
import Planning
import Store
import StoredWork
import Tensor
import Workers

/// The videos and scores of a plan that its own database lacks, and that a neighbouring results folder may have.
///
/// A neighbour is another results folder in `runs/`. For each one, the caller asks for its `offers`, copies them, and then
/// calls `settle`, so that the next neighbour is asked only for the rest.
///
/// Videos are recognised by their `GenerationKey`: the generator with its settings, the inputs, the seed and the encoding.
package struct MissingWork {
    /// A video whose file or scores are missing.
    private struct Need {
        var video: RunVideo
        /// The file that this database has recorded under the video's key.
        var stored: VideoFile?
        var lacksFile: Bool
        /// The `MetricInfo.column` of each missing score.
        var missingScores: Set<String>
    }

    /// A neighbour's video that is missing here, or that has scores which are missing here.
    package struct Offer {
        package var key: GenerationKey
        /// The video as this plan wants it.
        fileprivate var wanted: RunVideo
        /// The video as the neighbour's database has it.
        fileprivate var row: Store.GeneratedFile
        fileprivate var scores: Set<String>
        package var isNewVideo: Bool
    }

    private let work: EarlierWork
    private var needs: [GenerationKey: Need] = [:]
    /// Hashes of the generators that the missing videos and scores belong to.
    private var generators: [String] = []
    /// Hashes of the input images that the missing videos and scores belong to.
    package private(set) var images: Set<String?> = []

    private var resolved: ResolvedPlan { work.resolved }

    /// - Parameter store: nil in a dry run without results.
    package init(_ work: EarlierWork, in store: Store?) throws {
        self.work = work
        guard try !isFinished(in: store) else { return }

        let plan = resolved.plan
        let inputs = PlannedInputs(resolved)
        let metrics = resolved.metrics.map(resolved.planned).filter { $0.describesSets != true }
        let columns = Set(metrics.map(\.column))
        for videos in work.wanted.grouped(by: \.variantIndex)
        where plan.variants[videos[0].variantIndex].kind == .generated {
            let generator = try plan.variants[videos[0].variantIndex].generatorHash(
                arithmetic: plan.arithmetic)
            // The database may record a video whose file has been deleted. Its scores still count, but its file is missing.
            let recorded = try store?.videos(generatedBy: generator) ?? [:]
            let intact = try store.map {
                try StoredVideos($0, resolved, variantIndex: videos[0].variantIndex)
            }
            let storedMetrics =
                try store?.settledMetrics(videos: recorded.values.joined().map(\.video)) ?? [:]
            for video in videos {
                let sample = inputs.sampleRecord(video.sample)
                let key = GenerationKey(
                    generator: generator, sample: sample, seed: video.seed, encoding: plan.encoding)
                let present = intact?.video(of: sample, seed: video.seed)
                let stored = present ?? recorded[key]?.first
                let missingScores = columns.subtracting(stored.flatMap { storedMetrics[$0.video] } ?? [])
                guard present == nil || !missingScores.isEmpty else { continue }
                needs[key] = Need(
                    video: video, stored: stored?.file, lacksFile: present == nil,
                    missingScores: missingScores)
            }
        }
        generators = needs.keys.map(\.generator).uniqued()
        images = Set(needs.keys.map(\.image))
    }

    /// Whether the run is finished and has lost no video. A run that has stopped early lacks videos, but needs none of them.
    private func isFinished(in store: Store?) throws -> Bool {
        let request = try resolved.request(RunEnvironment())
        guard let store, try store.hasFinished(request), let run = try store.run(of: request) else {
            return false
        }
        return try !store.videos(run: run).contains { try resolved.hasLost($0, in: store, spareFolders: []) }
    }

    package var isEmpty: Bool { needs.isEmpty }
    package var lacksVideos: Bool { needs.values.contains(where: \.lacksFile) }

    /// Returns the videos and scores that a neighbour can contribute. They count as present once they are passed to `settle`.
    package func offers(of neighbour: Store) throws -> [Offer] {
        guard !needs.isEmpty else { return [] }
        var candidates = try neighbour.currentVideos(
            generatedBy: generators, fromImages: images.compactMap(\.self)
        ).filter {
            key, video in
            guard let need = needs[key] else { return false }
            // Two GPUs may have generated the same video with different bytes. Scores of the other version are of no use here.
            let isSameVersion = need.stored.map { $0.sha256 == video.file.sha256 } ?? true
            return isSameVersion && video.file.path.hasPrefix(VideoDirectory.prefix)
        }
        guard !candidates.isEmpty else { return [] }

        let mismatchedPrograms = try programsWithOtherFiles(in: neighbour)
        candidates = candidates.filter { key, _ in
            needs[key].map { !mismatchedPrograms.contains(resolved.plan.variants[$0.video.variantIndex].id) }
                ?? false
        }
        let mismatchedScores = resolved.plan.metrics.filter { mismatchedPrograms.contains($0.id) }.map(
            \.column)
        let storedMetrics = try neighbour.settledMetrics(videos: candidates.values.map(\.video))

        let offers = candidates.compactMap { key, video -> Offer? in
            guard let need = needs[key] else { return nil }
            let scores = need.missingScores.intersection(storedMetrics[video.video] ?? []).subtracting(
                mismatchedScores)
            guard need.lacksFile || !scores.isEmpty,
                (try? FileHash.of(neighbour.absolute(video.file.path))) == video.file.sha256
            else { return nil }
            return Offer(
                key: key, wanted: need.video, row: video, scores: scores,
                isNewVideo: need.lacksFile)
        }
        // In the order of their ids in the neighbour.
        return offers.sorted { $0.row.video < $1.row.video }
    }

    /// Returns the ids of the custom models and metrics whose results in the neighbour were made with other files than they
    /// read now.
    ///
    /// Equal keys show only that the script is the same. Its helper files and checkpoints are listed in each database's record
    /// of it.
    private func programsWithOtherFiles(in neighbour: Store) throws -> Set<String> {
        guard !resolved.programs.isEmpty else { return [] }
        let records = try neighbour.programs()
        // `adopt` returns whether the neighbour's files agree. If they do, it also adds them to the program's own list.
        let mismatched = resolved.programs.filter { !$0.code.adopt(records) }
        return Set(mismatched.map(\.user))
    }

    /// Copies the videos with their times, scores and features. Files are never linked, so that each folder stands alone.
    package func copy(_ offers: [Offer], from neighbour: Store, into store: Store, videos: VideoDirectory)
        throws
    {
        try store.saveCode(of: resolved)

        // The files are copied first, because a database must not name videos that are not there.
        let source = VideoDirectory(inResults: neighbour.path.parentFolder)
        // The copied rows still have the neighbour's paths. These moves point them at the copies.
        var moves: [Store.RenamedFile] = []
        for offer in offers {
            let file = offer.row.file
            let renamed = try source.placeFiles(source.files(of: [file.path]), in: videos, linking: false)
            let name = renamed.first { $0.path == file.path }?.newPath ?? file.path
            let recorded = store.recorded("\(videos.path.parentFolder)/\(name)")
            // A row whose file was deleted gets the copy too, whatever it was called.
            let lost = offer.isNewVideo ? needs[offer.key]?.stored?.path : nil
            for path in [file.path, lost].compactMap(\.self) where path != recorded {
                moves.append(Store.RenamedFile(sha256: file.sha256, path: path, newPath: recorded))
            }
        }

        let kernels = Compute.current.kernels
        let scores = offers.reduce(into: Set<String>()) { $0.formUnion($1.scores) }
        try store.copy(
            .neighboursVideos(offers.map(\.row), scores: scores, kernels: kernels), from: neighbour.path
        )
        try store.record(moves)
        let copied = offers.map { EarlierWork.Video(video: $0.wanted, row: $0.row) }
        try store.copy(
            .features(of: work.contents(of: copied), kernels: kernels), from: neighbour.path)
    }

    /// Marks the offered videos and scores as no longer missing.
    package mutating func settle(_ offers: [Offer]) {
        for offer in offers {
            guard var need = needs[offer.key] else { continue }
            need.stored = offer.row.file
            need.lacksFile = false
            need.missingScores.subtract(offer.scores)
            needs[offer.key] = need.missingScores.isEmpty ? nil : need
        }
    }
}

extension PlannedVideos.Shared {
    /// Adds the offered videos, so that an estimate counts no generation time for them.
    package mutating func add(_ offers: [MissingWork.Offer]) {
        let known = Set(videos.map(VideoAddress.init))
        for offer in offers where offer.isNewVideo && !known.contains(VideoAddress(offer.wanted)) {
            let video = offer.wanted
            // The video has no id in this database yet. It gets -1, -2 and so on, which no stored video has.
            let placeholderID = Int64(-1 - videos.count)
            videos.append(
                RunVideo(
                    expected: video.sample, variantIndex: video.variantIndex, seed: video.seed,
                    id: placeholderID))
            scores[placeholderID] = offer.scores
        }
    }
}
