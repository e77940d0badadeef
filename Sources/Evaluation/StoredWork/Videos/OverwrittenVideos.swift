import Foundation
import Media
import Planning
import Store

/// The generated videos of a plan whose files hold other videos.
package struct OverwrittenVideos {
    package let units: [RunUnit]
    private let plan: RunPlan

    package init(among units: [RunUnit], of plan: RunPlan, in store: Store?) throws {
        self.plan = plan
        self.units = try units.filter { unit in
            guard plan.variants[unit.variantIndex].kind != .imported, let file = unit.file else {
                return false
            }
            return try store?.isOverwritten(file) == true
        }
    }

    package init(of resolved: ResolvedPlan, in store: Store?) throws {
        let units = try resolved.makesVideos ? store?.units(of: resolved.request(RunEnvironment())) ?? [] : []
        try self.init(among: units, of: resolved.plan, in: store)
    }

    /// Names all of them; nil if there are none.
    package func warning(consequence: String) -> String? {
        guard !units.isEmpty else { return nil }
        let names = units.map { unit in
            "\(unit.sample) (\(plan.variants[unit.variantIndex].id), seed \(unit.planSeed), \(unit.file?.path ?? ""))"
        }
        let count = CountText.text(units.count, "video was", "videos were")
        return "\(count) overwritten with another video and \(consequence): \(names.joined(separator: ", "))"
    }

    package var regenerationWarning: String? { warning(consequence: "will be generated again") }
}
