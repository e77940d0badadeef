import KernelCases
import SharedCases
import Tensor
import TestSupport
import Testing

/// Every kernel against its definition, on every instruction set of this machine.
@Suite struct KernelTests {
    @Test(.slow, arguments: KernelCase.small, KernelTier.runnable)
    func smallCasesMatchTheirDefinition(_ item: KernelCase, _ tier: KernelTier) {
        Compute.$current.withValue(Compute(threads: 2, tier: tier)) { item.expectItsDefinition(samples: 400) }
    }

    @Test(.slow, arguments: KernelTable.smallInt16, KernelTier.runnable)
    func int16IsCloseToTheDefinition(_ item: KernelCase, _ tier: KernelTier) {
        // Winograd's output transform amplifies the rounding of its products.
        let tolerance = item.name.hasPrefix("conv") ? 1.5e-3 : 5e-4
        Compute.$current.withValue(Compute(threads: 2, precision: .int16, tier: tier)) {
            item.expectItsDefinition(samples: 400, tolerance: tolerance)
        }
    }
}
