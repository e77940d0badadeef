import Foundation
import Media
import Planning
import Store

/// The generated videos of a plan whose files hold other videos.
package struct OverwrittenVideos {
    package let videos: [RunVideo]
    private let plan: RunPlan

    package init(among videos: [RunVideo], of plan: RunPlan, in store: Store?) throws {
        self.plan = plan
        self.videos = try videos.filter { video in
            guard plan.variants[video.variantIndex].kind != .imported, let file = video.file else {
                return false
            }
            return try store?.isOverwritten(file) == true
        }
    }

    package init(of resolved: ResolvedPlan, in store: Store?) throws {
        let videos =
            try resolved.makesVideos ? store?.videos(of: resolved.request(RunEnvironment())) ?? [] : []
        try self.init(among: videos, of: resolved.plan, in: store)
    }

    /// Returns a warning that lists the videos, or nil if there are none.
    package func warning(consequence: String) -> String? {
        guard !videos.isEmpty else { return nil }
        let names = videos.map { video in
            "\(video.sample) (\(plan.variants[video.variantIndex].id), seed \(video.planSeed), \(video.file?.path ?? ""))"
        }
        let count = CountText.text(videos.count, "video was", "videos were")
        return "\(count) overwritten with another video and \(consequence): \(names.joined(separator: ", "))"
    }

    package var regenerationWarning: String? { warning(consequence: "will be generated again") }
}
