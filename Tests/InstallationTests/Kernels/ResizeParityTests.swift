import SharedCases
import TestSupport
import Testing

@Suite struct ResizeParityTests {
    let resizes: ResizeCase

    init() throws {
        resizes = try ResizeCase(goldens: Fixture.path("preprocess.safetensors", of: "MediaTests"))
    }

    @Test func pillowIsExact() { resizes.pillowIsExact() }

    @Test func torchFloat() { resizes.torchFloat() }

    @Test func preprocessing() { resizes.preprocessing() }

    @Test func roundedBytes() { resizes.roundedBytes() }
}
