import Foundation
import Media
import Testing

@Suite struct GIFWriterTests {
    @Test func anAnimationWithManyColoursIsReadBackClosely() throws {
        let path = FileManager.default.temporaryDirectory.appendingPathComponent("\(UUID()).gif").path
        defer { try? FileManager.default.removeItem(atPath: path) }
        let frames = (0..<5).map { frame in
            let pixels = (0..<61 * 40).flatMap {
                [UInt8($0 % 61 * 4), UInt8($0 / 61 * 6), UInt8(100 + 2 * frame)]
            }
            return RGBImage(width: 61, height: 40, pixels: pixels)
        }
        try GIFWriter.write(frames, to: path, framesPerSecond: 10)
        let read = try MediaDecoder().frames(at: path)
        #expect(read.count == frames.count)
        for (found, expected) in zip(read, frames) {
            let error = zip(found.pixels, expected.pixels).reduce(0) { $0 + abs(Int($1.0) - Int($1.1)) }
            #expect(error < 5 * expected.pixels.count)
        }
    }
}
