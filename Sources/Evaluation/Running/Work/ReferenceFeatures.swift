import Analysis
import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Metrics
import Planning
import Statistics
import Store
import StoredWork
import Tensor

/// The reference videos of distribution metrics that are not themselves scored, with their features in the database.
///
/// They go through the same `VideoPipeline` as scored videos. The videos of one value are all of one of two kinds:
///
/// - Clips that are cut from the samples' own real videos. Each has its `sample`.
/// - Whole files, such as a separate set. None has a `sample`, although its file may be named after one.
///
/// A video of either kind serves all variants, or only the one at its `variantIndex`.
package struct ReferenceFeatures {
    private struct Video {
        let path: String
        /// SHA-256 of the file.
        var hash: String?
        /// The entry for the reference set, or nil if the video cannot be read.
        var entry: SetVideo?
        /// Why it lacks features.
        var failures: [FeatureKey: Reason] = [:]
        var traits: [FileTrait] = []
        /// See `ReferenceVideo.variantIndex`.
        var variantIndex: Int?
        /// See `ReferenceVideo.sample`.
        var sample: String?

        /// Whether the file can be read. One that ends before its clip is readable, although `entry` is nil.
        var isReadable: Bool {
            if case .tooShort = failures.values.first?.unnamed { return true }
            return entry != nil
        }
    }

    private struct Job: Claimable {
        let index: Int
        let reference: ReferenceVideo
        /// SHA-256 of the file; nil if it cannot be read.
        let hash: String?

        /// The number under which a process reserves this job in the database, so that no other reads the video at the same
        /// time. The first 11 hex digits of the hash make it equal for equal contents, and 2⁴⁸ puts it above the id of any row.
        var claim: Int64 { (1 << 48) + (hash.flatMap { Int64($0.prefix(11), radix: 16) } ?? Int64(index)) }

        /// Does nothing, because the features are looked up when the video is read.
        func refresh(from store: Store) {}
    }

    private var videos: [Video] = []

    /// No videos.
    init() {}

    /// Computes the missing features of the videos. Videos that get none are reported and counted.
    ///
    /// - Parameter metrics: those that need the features.
    init(_ references: [ReferenceVideo], for metrics: [MetricDescriptor], _ pipeline: VideoPipeline) throws {
        let keys = metrics.frameFeatures
        guard !keys.isEmpty else { return }
        let jobs = try references.enumerated().map { index, reference in
            try pipeline.share.interruption.check()
            return Job(index: index, reference: reference, hash: try? FileHash.of(reference.path))
        }
        var videos = jobs.map { Video(path: $0.reference.path) }
        func finish(_ job: Job, _ found: Video) {
            var video = found
            video.hash = job.hash
            video.variantIndex = job.reference.variantIndex
            video.sample = job.reference.sample
            video.entry?.sample = job.reference.sample
            pipeline.reader.cache.store.release(video: job.claim)
            pipeline.share.tell { observer in
                videos[job.index] = video
                for reason in keys.compactMap({ video.failures[$0] }).uniqued() {
                    observer.detail("failed: reference video \(video.path): \(reason)")
                }
            }
        }
        // Every process needs to know every video. One that another process has read takes only a look at the store.
        let steps = VideoPipeline.Steps<Job, [FeatureKey]>(
            contents: { [$0.hash] }, remaining: { _ in keys },
            commit: { job, keys in
                let video = try pipeline.withFile(at: job.reference.path) { hash in
                    try Self.read(job.reference, hash: hash, keys, pipeline)
                }
                finish(job, video)
            },
            fail: { job, keys, reason in
                let failures = Dictionary(uniqueKeysWithValues: keys.map { ($0, reason) })
                finish(job, Video(path: job.reference.path, failures: failures))
            })
        try pipeline.process(jobs, as: .reference, done: 0, total: jobs.count, waits: true, steps)
        self.videos = videos
    }

    /// Reads one reference video, and stores the features that the database lacks.
    private static func read(
        _ reference: ReferenceVideo, hash: String, _ keys: [FeatureKey], _ pipeline: VideoPipeline
    ) throws -> Video {
        let reader = pipeline.reader
        let cache = reader.cache
        let path = reference.path
        let clip = reference.clip
        // Which timed features are missing depends on the rate, which the container's head tells.
        let metadata = try reader.metadata(of: path, hash: hash, under: clip)
        let view = try reference.view.withHolds(ofReference: path, reader.decoder)
        let pass = try reader.read(path, hash: hash, under: clip, view: view, known: metadata, keys)
        // Those that the store has are loaded when a value is computed.
        let features = try reader.features(pass.keys, of: pass, at: path)
        if pass.wasDecoded {
            pipeline.share.count { $0.decoded += 1 }
            let fresh = features.fresh
            try cache.store.keep(
                fresh.map(\.record),
                extractors: cache.extractors(of: fresh.map(\.key)), traits: [hash: pass.traits])
        }
        return Video(
            path: path, entry: SetVideo(content: pass.content, metadata: pass.metadata),
            failures: features.compactMapValues {
                if case .failure(let error) = $0.tensor { Reason(error) } else { nil }
            }, traits: pass.wasDecoded ? pass.traits : try cache.store.traits(content: hash))
    }
}

extension ReferenceFeatures {
    /// Returns the videos that lack features, each with a reason.
    ///
    /// - Parameter metric: the only one whose features count; nil for all.
    package func failures(of metric: MetricDescriptor? = nil) -> [(path: String, reason: Reason)] {
        videos.compactMap { video in
            (metric?.frameFeatures ?? video.failures.keys.sorted()).lazy.compactMap { video.failures[$0] }
                .first
                .map { (path: video.path, reason: $0) }
        }.uniqued(by: \.path)
    }

    /// Returns only the videos that a variant is compared with.
    func of(variantIndex: Int) -> ReferenceFeatures {
        var features = self
        features.videos.removeAll { $0.variantIndex != nil && $0.variantIndex != variantIndex }
        return features
    }

    /// Returns the rows that the database lists for a run.
    func records(in store: Store) -> [ReferenceRecord] {
        videos.map { video in
            let reason = video.failures.keys.min().flatMap { video.failures[$0] }
            return ReferenceRecord(
                path: store.recorded(video.path), sha256: video.hash, variantIndex: video.variantIndex,
                status: reason == nil ? .used : (video.isReadable ? .unsuitable : .failed),
                reason: reason?.unnamed.description)
        }
    }

    /// Paths of those that cannot be read at all.
    var unreadable: [String] { videos.filter { !$0.isReadable }.map(\.path) }

    /// Whether they are sets of images.
    var areImages: Bool { videos.contains { $0.entry?.metadata.areImages == true } }

    /// Returns the reference set that a metric compares a variant with.
    ///
    /// - Parameters:
    ///   - variantIndex: the position of the variant; nil selects only the videos that serve all variants.
    ///   - samples: the samples of the variant's videos, in their order.
    func videos(for metric: MetricDescriptor, variantIndex: Int? = nil, samples: [String] = []) -> [SetVideo]
    {
        let usable = videos.filter { video in
            let isForVariant = video.variantIndex == nil || video.variantIndex == variantIndex
            let hasFeatures = metric.frameFeatures.allSatisfy { video.failures[$0] == nil }
            guard isForVariant, hasFeatures, let entry = video.entry else { return false }
            return metric.takesImages || entry.metadata.areImages != true
        }
        // Either all videos have a sample or none has, so those of other variants cannot change this answer.
        let areClipsOfSamples = videos.contains { $0.sample != nil }
        return areClipsOfSamples
            ? Self.clips(of: samples, among: usable) : Self.wholeFiles(usable, pairedWith: samples)
    }

    /// Returns the clip of each sample that has one, in the order of `samples`.
    private static func clips(of samples: [String], among usable: [Video]) -> [SetVideo] {
        let bySample = Dictionary(grouping: usable.compactMap(\.entry), by: \.sample)
        return samples.compactMap { bySample[$0]?.first }
    }

    /// Returns all the files, and gives them their samples if pairing by position would be wrong.
    ///
    /// Error estimates pair the videos of two sets by position, unless the videos have samples. For the samples `cat` and `dog`,
    /// the files `dog.mp4` and `cat.mp4` therefore get the samples that they are named after. A further file `bird.mp4` gets a
    /// placeholder that matches no sample.
    private static func wholeFiles(_ usable: [Video], pairedWith samples: [String]) -> [SetVideo] {
        let entries = usable.compactMap(\.entry)
        guard let samplesOfFiles = VideoSets.owners(of: usable.map(\.path), among: samples),
            samplesOfFiles != samples
        else { return entries }
        return entries.indices.map { index in
            var entry = entries[index]
            entry.sample = samplesOfFiles[index] ?? "reference video \(index)"
            return entry
        }
    }

    /// Returns the caveats for a metric: properties of the files that affect its value invisibly, and why some videos were not
    /// used.
    func cautions(for metric: MetricDescriptor) -> [SetValue.Caution] {
        let traits = videos.flatMap(\.traits).counted(areThinned: metric.features.contains(where: \.isTimed))
        let unused = FailureGroup.all(
            of: failures(of: metric).map {
                .init(
                    video: .init(sample: $0.path, category: "", variantID: "reference"), stage: "decode",
                    cause: $0.reason)
            })
        let lines =
            traits.map { ($0.count, $0.trait.description) }
            + unused.map { group in
                let names = group.videos.count > 1 ? "\(group.names(atMost: 3)): " : ""
                return (group.videos.count, SetValue.Caution.unusedPrefix + names + group.reason)
            }
        return lines.map { count, text in .init("Reference videos, \(count) of \(videos.count)", text) }
    }
}
