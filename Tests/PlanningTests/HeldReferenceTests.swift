import Foundation
import Media
import Planning
import Records
import Testing

struct HeldReferenceTests {
    private struct NoJournal: DecodingJournal {
        let crashes: [String: DecoderCrash] = [:]

        func noting<Result>(content: String, code: String, _ body: () throws -> Result) throws -> Result {
            try body()
        }
    }

    /// Features that were stored for a file's distinct frames must not stand for the frames that it shows.
    @Test(arguments: [("variable.mp4", false), ("clip05.mp4", true)])
    func onlyAReferenceThatHoldsFramesGetsANewKey(file: String, keepsKey: Bool) throws {
        let tests = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        let path = tests.appending(path: "MediaTests/Fixtures/\(file)").path
        let view = try FrameView(ofVideo: FrameSelection())
            .withHolds(ofReference: path, GuardedDecoder(log: NoJournal()))
        #expect((view.content("hash") == "hash") == keepsKey)
    }
}
