import Foundation
import Media
import Testing

@Suite struct GIFWriterTests {
    @Test func anAnimationWithManyColoursIsReadBackClosely() throws {
        let path = FileManager.default.temporaryDirectory.appendingPathComponent("\(UUID()).gif").path
        defer { try? FileManager.default.removeItem(atPath: path) }
        let frames = (0..<5).map { (frame: Int) -> RGBImage in
            var pixels: [UInt8] = []
            for row in UInt8(0)..<40 {
                for column in UInt8(0)..<61 { pixels += [column * 4, row * 6, UInt8(100 + 2 * frame)] }
            }
            return RGBImage(width: 61, height: 40, pixels: pixels)
        }
        try GIFWriter.write(frames, to: path, framesPerSecond: 10)
        let read = try MediaDecoder().frames(at: path)
        #expect(read.count == frames.count)
        for (found, expected) in zip(read, frames) {
            var error = 0
            for (one, other) in zip(found.pixels, expected.pixels) { error += abs(Int(one) - Int(other)) }
            #expect(error < 5 * expected.pixels.count)
        }
    }
}
