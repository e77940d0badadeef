import Hashing
import Media
import TestSupport
import Testing

/// Bytes that this machine's FFmpeg and libjpeg decode, against those of PyAV and Pillow.
@Suite struct DecodingTests {
    private func sha256(_ image: RGBImage) -> String { SHA256.hex(of: image.pixels) }

    @Test func clipOfTheFixtures() throws {
        let frames = try MediaDecoder().frames(at: Fixture.path("clip05.mp4", of: "MediaTests"))
        #expect(frames.count == 16)
        #expect(sha256(frames[0]) == "c4af3f7545a0a58ef04629890eff41b703609f006a601e7fb6a19da9e4fdbc4c")
        #expect(sha256(frames[15]) == "a8746bac71cc866f0875143b1b0915e7e240af03e9dfd7be0fa5010624ab9653")
        #expect(
            sha256(try MediaDecoder().image(at: Fixture.path("clip05.jpg", of: "MediaTests")))
                == "37a0501a0eeae8a561608979fcb96350d32055e6f846a6fb5c55cff284f22c6f")
    }
}
