import Foundation
import Harness

/// The copy of a plan that Slurm's jobs read: the plan's text, and after it the checkpoints that its trainings had when it was
/// submitted. The list is a comment, because the command line may replace the plan's models.
package struct PlanCopy {
    let plan: String
    /// As `Variant.checkpointKey`.
    let checkpoints: [String]

    private static let heading =
        "\n# `slurm submit` has fixed the list of checkpoints, with the SHA-256 of each U-Net:"
    private static let bullet = "\n# - "

    package init(plan: String, previews: [DryRunSummary]) {
        self.plan = plan
        checkpoints = previews.flatMap(\.plan.variants).compactMap(\.checkpointKey).uniqued()
    }

    init(text: String) {
        guard let heading = text.ranges(of: Self.heading).last else {
            plan = text
            checkpoints = []
            return
        }
        plan = String(text[..<heading.lowerBound])
        checkpoints = text[heading.upperBound...].dropLast().components(separatedBy: Self.bullet).dropFirst()
            .map(\.self)
    }

    package var text: String {
        checkpoints.isEmpty
            ? plan : plan + Self.heading + checkpoints.map { Self.bullet + $0 }.joined() + "\n"
    }
}
