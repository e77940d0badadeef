import Files
import Hashing
import Media
import Planning
import Store
import StoredWork
import Tensor

/// Finds and copies the videos of one plan, or of one shard of it, that other databases of the same results have finished.
package struct EarlierWork {
    let resolved: ResolvedPlan
    private let part: RunPart
    let wanted: [RunVideo]

    package init(_ resolved: ResolvedPlan, _ testSet: ShardDivision.TestSet, part: RunPart) {
        self.resolved = resolved
        self.part = testSet.applied(to: part)
        wanted = self.part.videos(testSet.videos)
    }

    /// Copies videos with their scores and features from the store at `path`.
    ///
    /// - Parameter videos: gets their files.
    /// - Returns: how many of the videos `store` did not have.
    package func take(
        from path: String, into store: Store, videos: VideoDirectory
    ) throws -> Int {
        let other = try Store(path: path, access: .readOnly)
        defer { try? other.close() }
        let localVideos = try finished(in: store)
        // Two GPUs may have generated the same video with different bytes. If this database has its own version, the other one
        // and its scores are ignored.
        let found = try finished(in: other).filter { address, video in
            localVideos[address].map { $0.row.file.sha256 == video.row.file.sha256 } ?? true
        }
        let newVideos = found.filter { localVideos[$0.key] == nil }.values
        if !found.isEmpty {
            // The files are copied first, because a database must not name videos that are not there.
            let source = VideoDirectory(inResults: path.parentFolder)
            let files = source.files(of: newVideos.map(\.row.file.path).sorted())
            // A file whose name is taken by another video gets a new name, which the copied row has to be told.
            let renamed = try source.placeFiles(files, in: videos, linking: true)
            try store.copy(.videos(found.values.map(\.row)), from: path)
            try store.record(renamed)
        }
        let contents = contents(of: Array(found.values))
        if !contents.isEmpty {
            try store.copy(.features(of: contents, kernels: Compute.current.kernels), from: path)
        }
        return newVideos.count
    }

    struct Video {
        var video: RunVideo
        var row: Store.GeneratedFile
    }

    /// The wanted videos that a store has, with their files intact.
    private func finished(in store: Store) throws -> [VideoAddress: Video] {
        var found: [VideoAddress: Video] = [:]
        let addresses = Set(wanted.map(VideoAddress.init))
        for video in try store.videos(of: resolved.request(RunEnvironment()))
        where addresses.contains(VideoAddress(video)) {
            guard let file = video.file, (try? FileHash.of(store.absolute(file.path))) == file.sha256 else {
                continue
            }
            found[VideoAddress(video)] = Video(video: video, row: .init(video: video.id, file: file))
        }
        // The lookup above needs the very same sample. If only something that generators do not read has changed, such as its
        // category, the other store has the video under another sample's row. It is found by the generator's inputs instead.
        let inputs = PlannedInputs(resolved)
        for videos in wanted.filter({ found[VideoAddress($0)] == nil }).grouped(by: \.variantIndex)
        where resolved.plan.variants[videos[0].variantIndex].kind != .imported {
            let stored = try StoredVideos(store, resolved, variantIndex: videos[0].variantIndex)
            for video in videos {
                guard let row = stored.video(of: inputs.sampleRecord(video.sample), seed: video.seed) else {
                    continue
                }
                found[VideoAddress(video)] = Video(video: video, row: row)
            }
        }
        return found
    }

    /// Returns the keys under which features and findings are cached for the videos, and for this part's reference videos.
    ///
    /// A key is the hash of what a network has read: a video file, that file with the user's frame options, an input image or
    /// a prompt. A feature whose key is missing here is not copied, and is computed again when a metric needs it.
    func contents(of videos: [Video]) -> Set<String> {
        let inputs = PlannedInputs(resolved)
        var contents = videos.flatMap { video -> [String] in
            let hash = video.row.file.sha256
            let sample = inputs.sampleRecord(video.video.sample)
            let prompt = sample.prompt.map { SHA256.hex(of: $0.utf8) }
            return [hash, resolved.plan.view(of: video.video).content(hash), sample.imageHash, prompt]
                .compactMap(\.self)
        }
        if case .videos(let references) = resolved.reference {
            contents += part.references(references).compactMap { video in
                (try? FileHash.of(video.path)).map { FeatureReader.content($0, under: video.clip) }
            }
        }
        return Set(contents + contents.map { PictureFindings.key(of: $0) })
    }
}
