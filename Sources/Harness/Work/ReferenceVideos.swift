import Benchmarks
import Foundation
import Hashing
import Media
import Metrics
import Reports
import Store
import Tensor

/// Real videos that sets are compared with and that are no row of the run, with their features in the store.
struct ReferenceVideos {
    private struct Video {
        let path: String
        /// nil for one that cannot be read.
        var member: SetMember?
        /// Why it lacks features.
        var failures: [FeatureKey: any Error] = [:]
        /// What changes numbers of the video without being visible.
        var notes: [String] = []

        var reasons: [String] { Set(failures.values.map { "\($0)" }).sorted() }
    }

    struct Failure {
        var path: String
        var reason: String

        /// Most reasons name the file.
        var description: String { reason.contains(path) ? reason : "\(path): \(reason)" }
    }

    private var videos: [Video] = []
    /// Number of files that had to be read.
    private(set) var decoded = 0

    /// No videos.
    init() {}

    /// Reads one video after another; those that lack features are told and counted.
    ///
    /// - Parameters:
    ///   - comparison: brings videos to this size, length and rate; nil leaves them as they are.
    ///   - metrics: those that need the features.
    init(
        _ paths: [String], _ comparison: ComparisonProtocol? = nil, for metrics: [MetricDescriptor],
        _ reader: FeatureReader, _ interruption: Interruption, _ observer: any RunObserver
    ) throws {
        let keys = metrics.frameFeatures
        guard !keys.isEmpty else { return }
        observer.begin(.reference, total: paths.count, done: 0)
        defer { observer.end(.reference) }
        for path in paths {
            try interruption.check()
            var video = Video(path: path)
            do {
                try read(&video, comparison, keys, reader)
            } catch  where !error.endsRun {
                for key in keys { video.failures[key] = error }
            }
            for reason in video.reasons { observer.detail("failed: reference video \(path): \(reason)") }
            videos.append(video)
            observer.advance(.reference, done: videos.count)
        }
    }

    private mutating func read(
        _ video: inout Video, _ comparison: ComparisonProtocol?, _ keys: [FeatureKey], _ reader: FeatureReader
    ) throws {
        let (path, cache) = (video.path, reader.cache)
        guard MediaPath(path).exists else { throw MediaError.missing(path: path) }
        defer { FileHash.release(path) }
        let hash = try FileHash.of(path)
        // Which timed features are missing depends on the rate, which the container's head tells.
        let metadata = try reader.metadata(of: path, hash: hash, under: comparison)
        let pass = try reader.read(path, hash: hash, under: comparison, known: metadata, keys)
        if pass.wasDecoded {
            decoded += 1
            let features = pass.made.features
            try cache.store.keep(
                features.map { cache.record($1, $0, of: pass.subject) },
                extractors: cache.extractors(of: features.keys), notes: [hash: pass.notes])
        }
        video.failures = pass.made.failures
        video.member = SetMember(content: pass.content, metadata: pass.metadata)
        video.notes = pass.wasDecoded ? pass.notes : try cache.store.notes(content: hash)
    }
}

extension ReferenceVideos {
    /// Those that lack features, each with a reason.
    var failures: [Failure] {
        videos.compactMap { video in video.reasons.first.map { Failure(path: video.path, reason: $0) } }
    }

    /// Paths of those that cannot be read at all.
    var unreadable: [String] { videos.filter { $0.member == nil }.map(\.path) }

    /// Those that lack features of a metric.
    func failures(of metric: MetricDescriptor) -> [Failure] {
        var own = self
        for place in videos.indices {
            own.videos[place].failures = videos[place].failures.filter {
                metric.frameFeatures.contains($0.key)
            }
        }
        return own.failures
    }

    /// Whether they are sets of images.
    var areImages: Bool { videos.contains { $0.member?.metadata.areImages == true } }

    /// Those with the features that a metric reads.
    func members(for metric: MetricDescriptor) -> [SetMember] {
        videos.filter { video in metric.frameFeatures.allSatisfy { video.failures[$0] == nil } }
            .compactMap(\.member).filter { metric.takesImages || $0.metadata.areImages != true }
    }

    /// Why the first of them has no features for a metric.
    func failure(of metric: MetricDescriptor) -> String? {
        videos.lazy.flatMap { video in metric.features.compactMap { video.failures[$0] } }
            .first.map { "\($0)" }
    }

    /// What changes a value without being visible in the videos, and a line for each reason why some were not used.
    func notes(for metric: MetricDescriptor) -> [String] {
        let thins = metric.features.contains(where: \.isTimed)
        let notes = videos.flatMap(\.notes).filter { thins || $0 != MediaProperties.variableFrameRate }
        let unused = failures(of: metric).map { failure in
            ReportContent.Failure(
                video: .init(sample: failure.path, category: "", system: "reference"), stage: "decode",
                reason: failure.reason)
        }
        return Dictionary(grouping: notes, by: \.self).sorted { $0.key < $1.key }.map { note, found in
            "Reference videos, \(found.count) of \(videos.count): \(note)"
        }
            + FailureGroup.all(of: unused).map { group in
                let names = group.videos.count > 1 ? "\(group.names(atMost: 3)): " : ""
                return
                    "Reference videos, \(group.videos.count) of \(videos.count): not used, \(names)\(group.reason)"
            }
    }
}
