import Analysis
import Foundation
import Media
import Metrics
import Planning
import Statistics
import Store
import StoredWork

// Finds the facts that limit a run's distribution metrics, such as videos that differ in format from the reference, or unused
// reference videos.
extension StoredRun {
    var factsOfSets: [ScoreFact] {
        guard plan.hashed.cuts == nil, !sets.isEmpty else { return [] }
        let videoSets = videoSets
        return sets.flatMap { score, details -> [ScoreFact] in
            guard let metric = MetricRegistry.sets.first(where: { $0.descriptor.id == score.metric }),
                metric.isCompared
            else { return [] }
            func fact(_ kind: ScoreFact.Kind, note: String? = nil) -> ScoreFact {
                ScoreFact(
                    kind, variants: [plan.variants[score.variantIndex].id], metrics: [score.metric],
                    note: note)
            }
            let referenceVariantIndex =
                plan.reference?.kind == .realClips ? plan.variants.firstIndex { $0.kind == .reference } : nil
            guard
                let referenceVideos = details.reference
                    ?? referenceVariantIndex.map({ videoSets.set(of: $0, metric).videos })
            else {
                return []
            }

            let differences = SetDifference.all(
                of: videoSets.set(of: score.variantIndex, metric).videos, from: referenceVideos)
            var facts = differences.map { fact($0.kind, note: $0.caution.description) }
            let unused = details.unreadReferences?.count ?? 0
            if unused > 0 { facts.append(fact(.unusedReferences(videos: unused))) }
            if plan.reference?.paths != nil, referenceVideos.count + unused != plan.selection.count,
                referenceVideos.allSatisfy({ $0.metadata.areImages != true })
            {
                facts.append(fact(.separateReferences(videos: referenceVideos.count)))
            }
            return facts
        }
    }
}
