import KernelCases
import SharedCases
import Tensor
import TestSupport
import Testing

/// Kernels at large shapes, and their independence of threads and batches.
@Suite struct KernelTableTests {
    /// Large shapes on the best tier, with as many entries of the batch as keep the test short.
    @Test(.slow, arguments: KernelTable.all.filter(\.isLarge))
    func largeCasesMatchTheirDefinition(_ item: KernelCase) {
        Compute.$current.withValue(Compute(threads: 2)) {
            let share = min(1, 4e9 / max(item.operations, 10 * item.bytes))
            item.expectItsDefinition(samples: 40, share: share)
        }
    }

    @Test(arguments: KernelCase.small.filter { $0.name.hasPrefix("conv") })
    func exactConvolutionsAreAsCloseAsPlainSums(_ item: KernelCase) {
        Compute.$current.withValue(Compute(threads: 2, allowsWinograd: false)) {
            item.expectItsDefinition(samples: 400, tolerance: 1e-6)
        }
    }

    @Test(.slow, arguments: KernelCase.small, KernelTier.runnable)
    func threadsDoNotChangeABit(_ item: KernelCase, _ tier: KernelTier) {
        let results = [1, 2, 3].map { threads in
            Compute.$current.withValue(Compute(threads: threads, tier: tier)) {
                let work = item.prepare()
                return work.run(0..<work.batch).values
            }
        }
        #expect(
            results[1].elementsEqual(results[0]) && results[2].elementsEqual(results[0]),
            "\(item.description)")
    }

    @Test(.slow, arguments: KernelCase.small, KernelTier.runnable)
    func theBatchDoesNotChangeABit(_ item: KernelCase, _ tier: KernelTier) {
        Compute.$current.withValue(Compute(threads: 2, tier: tier)) {
            let work = item.prepare()
            let whole = work.run(0..<work.batch).values
            let cut = max(1, work.batch / 3)
            let parts = [0..<1, 1..<max(1, cut), max(1, cut)..<work.batch].filter { !$0.isEmpty }
            #expect(parts.flatMap { work.run($0).values }.elementsEqual(whole), "\(item.description)")
        }
    }
}
