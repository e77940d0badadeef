/// Collects the videos and scores that the plans of one command will produce, so that time estimates count each only once.
///
/// Two test sets of a sweep may share a sample and a model. The video is then generated for the first and reused for the
/// second.
package struct PlannedVideos {
    /// The videos of a plan that earlier plans generate, and the scores that those compute for them.
    package struct Shared {
        package var videos: [RunVideo] = []
        /// Metric columns by `RunVideo.video`.
        package var scores: [Int64: Set<String>] = [:]

        package init() {}
    }

    private struct Video {
        var key: GenerationKey
        var variantIndex: Int
        var sample: String
    }

    private var scores: [GenerationKey: Set<String>] = [:]

    package init() {}

    package mutating func add(_ resolved: ResolvedPlan) throws {
        let columns = Set(resolved.metrics.map { resolved.planned($0).column })
        for video in try Self.videos(of: resolved) { scores[video.key, default: []].formUnion(columns) }
    }

    package func videos(sharedWith resolved: ResolvedPlan) throws -> Shared {
        var shared = Shared()
        guard !scores.isEmpty else { return shared }
        for video in try Self.videos(of: resolved) {
            guard let columns = scores[video.key] else { continue }
            // These videos have no rows in the database yet, so they get the ids -1, -2 and so on.
            let number = Int64(-1 - shared.videos.count)
            shared.videos.append(
                RunVideo(
                    expected: video.sample, variantIndex: video.variantIndex, seed: video.key.seed, id: number
                ))
            shared.scores[number] = columns
        }
        return shared
    }

    private static func videos(of resolved: ResolvedPlan) throws -> [Video] {
        let plan = resolved.plan
        let omitted = plan.omittedVideos
        return try plan.variants.enumerated().filter { $1.kind != .imported }.flatMap { index, variant in
            let generator = try variant.generatorHash(arithmetic: plan.arithmetic)
            return resolved.samples.flatMap { sample in
                (variant.seeds.isEmpty ? [0] : variant.seeds).compactMap { seed -> Video? in
                    let address = VideoAddress(variantIndex: index, sample: sample.id, seed: seed.stored)
                    guard !omitted.contains(address) else { return nil }
                    // The test set's own clips are written for each sample; only generated videos are found by their keys.
                    let key = GenerationKey(
                        generator: variant.kind == .generated ? generator : generator + sample.hash,
                        sample: sample, seed: seed.stored, encoding: plan.encoding)
                    return Video(key: key, variantIndex: index, sample: sample.id)
                }
            }
        }
    }
}
