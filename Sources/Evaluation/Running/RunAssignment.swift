import Analysis
import Store

/// The decisions of a command about one of its plans: the run's role in the experiment, which variants to work on, and where
/// else to look for finished work. They change no number, and are not known while a single plan is resolved.
package struct RunAssignment: Sendable {
    package var role: ExperimentRole
    /// Positions of the variants that the command works on and answers for. Without a selection, it works on all.
    package var selectedVariants: Set<Int>?
    /// Paths of the stores of other results folders that have some of the same variants.
    package var relatedStores: [String] = []
    /// The device checks of the other stores that the run takes scores or features from.
    package var borrowedChecks: [DeviceComparison] = []
    /// The name of each generator's folder of videos, by the generator's hash. Other generators use the id of their variant.
    package var folderNames: [String: String] = [:]

    package init(role: ExperimentRole) { self.role = role }

    package func selects(variantIndex: Int) -> Bool { selectedVariants?.contains(variantIndex) ?? true }
}
