import Foundation
import Statistics
import Tensor
import Testing

struct LibraryTests {
    /// On a CPU that it did not know, OpenBLAS 0.3.21 took its kernels for SSE3.
    @Test(.enabled(if: KernelTier.best > .portable, "needs a processor with AVX2"))
    func linearAlgebraUsesTheVectorsOfTheCPU() {
        let expected = KernelTier.best == .avx512 ? "SkylakeX" : "Haswell"
        #expect(LinearAlgebraLibrary.version.contains(expected))
        #expect(getenv("OPENBLAS_CORETYPE") == nil)
    }
}
