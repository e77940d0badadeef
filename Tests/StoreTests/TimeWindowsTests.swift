import Records
import Testing

@Suite struct TimeWindowsTests {
    @Test func theLastWindowOverlapsItsNeighbour() {
        #expect(TimeWindows.covering(frames: 81, length: 32) == [0..<32, 32..<64, 49..<81])
        #expect(TimeWindows.covering(frames: 49, length: 16) == [0..<16, 16..<32, 32..<48, 33..<49])
    }

    @Test func wholeWindowsDoNotOverlap() {
        #expect(TimeWindows.covering(frames: 64, length: 32) == [0..<32, 32..<64])
    }

    @Test func aShortVideoIsOneWindow() {
        #expect(TimeWindows.covering(frames: 5, length: 32) == [0..<5])
        #expect(TimeWindows.covering(frames: 0, length: 32).isEmpty)
    }
}
