import Analysis
import Benchmarks
import Planning
import Statistics
import Store

/// Decides which absent videos count as missing. Models that were given different samples or seeds do not lack each other's.
///
/// A run has a row for every model, sample and seed, and a row without a file in the user's folders is absent. If one model
/// lacks one of 100 videos, that is a gap. If two models were run on different prompts, it is not.
extension [RunVideo] {
    /// The videos that the variants are expected to have. If no two variants share a sample, absent videos are not expected.
    package var expected: [RunVideo] {
        let finished = filter { $0.status == .finished }
        let samples = Dictionary(grouping: finished, by: \.sample).mapValues {
            Set($0.map(\.variantIndex)).count
        }
        let shareNoSample =
            Set(finished.map(\.variantIndex)).count > 1 && samples.values.allSatisfy { $0 == 1 }
        if shareNoSample { return filter { !$0.isAbsent } }
        let limitedSeeds = samplesWithFewerSeeds
        return withinBlocks.filter { limitedSeeds[$0.sample]?.contains($0.seed) ?? true }
    }

    /// The videos without the absent ones whose samples belong to another block. A block is a group of variants that share
    /// samples, such as those of one base model.
    private var withinBlocks: [RunVideo] {
        guard contains(where: \.isAbsent) else { return self }
        let present = filter { !$0.isAbsent }
        let labellings = present.grouped(by: \.sample).map { videos in
            Dictionary(videos.map { ("\($0.variantIndex)", $0.sample) }) { first, _ in first }
        }
        let blockOfVariant = RelatedSamples.groups(labellings)
        // A variant without partners is a block of its own.
        func block(of video: RunVideo) -> String {
            blockOfVariant["\(video.variantIndex)"] ?? "only \(video.variantIndex)"
        }
        guard Set(present.map(block)).count > 1 else { return self }

        let blockOfSample = Dictionary(present.map { ($0.sample, block(of: $0)) }) { first, _ in first }
        return filter { !$0.isAbsent || blockOfSample[$0.sample] == block(of: $0) }
    }

    /// The seeds of the samples that have at most half of all seeds, in all variants together. VBench asks for 25 videos of some
    /// prompts and 5 of the others, and those are not missing 20.
    package var samplesWithFewerSeeds: [String: Set<Int>] {
        guard contains(where: \.isAbsent) else { return [:] }
        let seedCount = Set(map(\.seed)).count
        return Dictionary(grouping: filter { !$0.isAbsent }, by: \.sample).mapValues { Set($0.map(\.seed)) }
            .filter { seedCount > 2 && 2 * $0.value.count <= seedCount }
    }
}

extension RunPlan {
    /// Returns the key by which reports identify a video.
    package func key(of video: RunVideo, category: String) -> ReportContent.VideoKey {
        let variant = variants[video.variantIndex]
        return ReportContent.VideoKey(
            sample: video.sample, category: category, variantID: variant.id,
            seed: variant.seeds.isEmpty ? nil : video.planSeed)
    }
}
