import SharedCases
import TestSupport
import Testing

@Suite struct WholeFrameResizeTests {
    @Test(.needsThirdPartyFiles) func allRowsAgree() throws {
        let resizes = try ResizeCase(goldens: SharedParity.path("parity/preprocess/frames.safetensors"))
        resizes.pillowIsExact()
        resizes.torchFloat()
        resizes.preprocessing()
        resizes.roundedBytes()
    }
}
