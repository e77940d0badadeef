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
}
