import KernelCases
import Tensor
import Testing

extension KernelTier {
    /// The instruction sets of this machine.
    package static let runnable = allCases.filter { $0 <= best }
}

extension KernelCase {
    package static let small = KernelTable.all.filter { !$0.isLarge }

    /// Expects a small relative RMS error over evenly spread elements.
    package func expectItsDefinition(samples: Int, share: Double = 1, tolerance: Double? = nil) {
        let work = prepare()
        let result = work.run(0..<max(1, Int(Double(work.batch) * share)))
        let relative = work.error(of: result, samples: samples)
        #expect(relative <= tolerance ?? self.tolerance, "\(description): relative error \(relative)")
    }
}
