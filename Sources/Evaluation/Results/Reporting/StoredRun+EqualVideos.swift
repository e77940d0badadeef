import Analysis
import Benchmarks
import Checkpoints
import Foundation
import Media
import Metrics
import Planning
import Store
import StoredWork
import Tensor

/// Finds the videos of a run that have identical frames, so that its report can warn about them.
extension StoredRun {
    /// Notes that name finished videos with the same frames, as when two seeds or models give one result, or a file was copied.
    /// Each of them still counts as a video.
    var equalVideos: [Note] {
        get throws {
            let groups = try groupsOfEqualVideos()
            let lines = groups.map { $0.map(named) }.sorted { $0[0] < $1[0] }.map {
                names in
                let shown = names.prefix(5).joined(separator: ", ") + (names.count > 5 ? ", …" : "")
                return "\(names.count) videos have the same frames but are all counted: \(shown)"
            }
            let unlistedCount = lines.count - Self.maxListedGroups
            let texts =
                lines.prefix(Self.maxListedGroups)
                + (unlistedCount > 0 ? ["…, and \(CountText.text(unlistedCount, "more such group"))"] : [])
            let variants = variants(of: groups.flatMap(\.self))
            return texts.map {
                .changing(
                    nil, of: variants, $0, brief: "some videos have the same frames but are all counted")
            }
        }
    }

    /// Returns the groups of videos that have the same frames.
    ///
    /// Decoding all videos would be slow, so the search narrows in three steps. It groups the videos by their scores, which are
    /// equal to the last bit for equal frames. It splits these groups by the per-frame values (“parts”) behind the scores. Only
    /// the videos that still agree are opened and compared.
    private func groupsOfEqualVideos() throws -> [[RunVideo]] {
        let metrics = plan.metrics.filter {
            (try? MetricRegistry.metric($0.id).descriptor.inputs.isEmpty) == true
        }
        let ids = Set(metrics.map(\.id))
        func values(_ video: RunVideo) -> [Double] {
            (scores[video.id] ?? []).filter { $0.status == .finished && ids.contains($0.metric) }
                .sorted { $0.metric < $1.metric }.compactMap(\.value)
        }
        let candidates = runVideos.filter { $0.file != nil }.grouped { video -> AnyHashable in
            // Different videos often share whole-number scores, such as the 0 or 1 of a static clip. Those are grouped by file
            // hash.
            let values = values(video)
            return values.contains { $0 != $0.rounded() }
                ? AnyHashable(values) : AnyHashable(video.file?.sha256)
        }
        var groups: [[RunVideo]] = []
        for sameScores in candidates where sameScores.count > 1 {
            // One copy of a file stands for all, because other runs may have scored the rest.
            var parts: [String?: String] = [:]
            for video in sameScores.uniqued(by: \.file?.sha256) {
                parts[video.file?.sha256] = try store.parts(of: metrics, video: video.id, run: record.id)
            }
            for sameParts in sameScores.grouped(by: { parts[$0.file?.sha256] }) {
                groups.append(
                    [sameParts[0]] + sameParts.dropFirst().filter { haveSameFrames(sameParts[0], $0) })
            }
        }
        return groups.filter { $0.count > 1 }
    }

    private static let maxListedGroups = 3

    /// Returns a video's name for messages: its sample, or `VARIANT/SAMPLE` if there are several variants.
    private func named(_ video: RunVideo) -> String {
        plan.variants.count > 1 ? "\(plan.variants[video.variantIndex].id)/\(video.sample)" : video.sample
    }

    private func haveSameFrames(_ one: RunVideo, _ other: RunVideo) -> Bool {
        guard let one = one.file, let other = other.file else { return false }
        // Files that are gone by now are told apart by their bytes alone.
        return one.sha256 == other.sha256
            || (try? VideoReader.haveSameFrames(store.absolute(one.path), store.absolute(other.path))) == true
    }
}
