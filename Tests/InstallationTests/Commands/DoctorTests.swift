import SharedCases
import TestSupport
import Testing

/// The self-test that users run.
@Suite(.slow) struct DoctorTests {
    @Test("The doctor finds this machine fit")
    func doctor() throws {
        let result = try Tool.run(["doctor"])
        #expect(result.status == 0, "\(result.output)")
        for check in [
            "SHA-256", "random numbers", "matrix product", "image resize", "tokenizer", "lossless video",
        ] {
            #expect(result.output.contains("ok       \(check)"))
        }
        #expect(result.output.contains("libavcodec") && result.output.contains("SQLite"))
    }
}
