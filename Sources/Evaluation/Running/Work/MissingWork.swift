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
        fileprivate var video: EarlierWork.Video
        fileprivate var scores: Set<String>
        package var isNewVideo: Bool
    }

    private let work: EarlierWork
    private var needs: [GenerationKey: Need] = [:]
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
                key: key, video: .init(video: need.video, row: video), scores: scores,
                isNewVideo: need.lacksFile)
        }
        return offers.sorted { $0.video.row.video < $1.video.row.video }
    }

    /// Returns the ids of the custom models and metrics whose results in the neighbour were made with other files than they
    /// read now.
    ///
    /// Equal keys show only that the script is the same. Its helper files and checkpoints are listed in each database's record
    /// of it.
    private func programsWithOtherFiles(in neighbour: Store) throws -> Set<String> {
        guard !resolved.programs.isEmpty else { return [] }
        let records = try neighbour.programs()
        return Set(resolved.programs.filter { !$0.code.adopt(records) }.map(\.user))
    }

    /// Copies the videos with their times, scores and features. Files are never linked, so that each folder stands alone.
    package func copy(_ offers: [Offer], from neighbour: Store, into store: Store, videos: VideoDirectory)
        throws
    {
        try store.saveCode(of: resolved)

        // The files are copied first, because a database must not name videos that are not there.
        let source = VideoDirectory(inResults: neighbour.path.parentFolder)
        var moves: [Store.RenamedFile] = []
        for offer in offers {
            let file = offer.video.row.file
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
            .neighboursVideos(offers.map(\.video.row), scores: scores, kernels: kernels), from: neighbour.path
        )
        try store.record(moves)
        try store.copy(
            .features(of: work.contents(of: offers.map(\.video)), kernels: kernels), from: neighbour.path)
    }

    package mutating func settle(_ offers: [Offer]) {
        for offer in offers {
            guard var need = needs[offer.key] else { continue }
            need.stored = offer.video.row.file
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
        for offer in offers where offer.isNewVideo && !known.contains(VideoAddress(offer.video.video)) {
            let video = offer.video.video
            let number = Int64(-1 - videos.count)
            videos.append(
                RunVideo(
                    expected: video.sample, variantIndex: video.variantIndex, seed: video.seed, id: number))
            scores[number] = offer.scores
        }
    }
}
