import Foundation
import Media
import Testing

@Suite("Which real frames a video shows")
struct FrameTimingTests {
    private let real = (0..<80).map { Self.frame(at: $0) }
    private let consecutive = FrameTiming(stride: 1, offset: 0)

    /// A texture that pans by a pixel in each frame.
    private static func frame(at time: Int, noise: Double = 0) -> PixelGrid {
        let pixels = (0..<32 * 32 * 3).map { index -> UInt8 in
            let position = Double(index / 3 % 32 + index / 96 + time)
            let error = noise * sin(Double(index * index % 977 + 131 * time))
            return UInt8(
                128 + 50 * sin(position / 4.3 + Double(index % 3)) + 40 * sin(position / 9.7) + error)
        }
        return PixelGrid(RGBImage(width: 32, height: 32, pixels: pixels))
    }

    private func timing(of video: [PixelGrid]) -> FrameTiming? {
        TimingSearch(video, real: real).timing(expecting: consecutive, likelyStrides: [])
    }

    @Test(
        arguments: [(1, 0), (1, 1), (1, -2), (4, 0), (3, 3), (3, -3), (1.5, 0), (1.875, 7)] as [(Double, Int)]
    )
    func aNoisyVideoShowsItsTiming(stride: Double, offset: Int) {
        let wanted = FrameTiming(stride: stride, offset: offset)
        let video = (0..<16).map { Self.frame(at: max(0, wanted.position(ofFrame: $0)), noise: 20) }
        #expect(timing(of: video) == wanted)
    }

    @Test func frozenAndReversedVideosHaveNone() {
        #expect(timing(of: Array(repeating: real[0], count: 16)) == nil)
        #expect(timing(of: Array(repeating: real[9], count: 16)) == nil)
        #expect(timing(of: real.prefix(16).reversed()) == nil)
    }

    @Test func aStaticSceneHasNone() {
        let search = TimingSearch(
            (0..<16).map { _ in Self.frame(at: 0, noise: 20) }, real: Array(repeating: real[0], count: 50))
        #expect(!search.hasMotion)
        #expect(search.timing(expecting: consecutive, likelyStrides: []) == nil)
    }

    private func copies(in video: [PixelGrid], of real: [PixelGrid]) -> CopySearch {
        var search = CopySearch()
        for number in video.indices { search.add(video[number], number: number, real: real[number]) }
        return search
    }

    @Test(arguments: [(1, 0), (4, 0), (1, 1), (2, 3), (16, 0)]) func copiesAreCounted(first: Int, last: Int) {
        let video = (0..<16).map { Self.frame(at: $0, noise: $0 < first || $0 >= 16 - last ? 0 : 20) }
        let found = copies(in: video, of: real)
        #expect(found.leading == ((2..<16).contains(first) ? first : nil))
        #expect(found.trailing == (last > 0 ? last : nil))
    }

    @Test func aFrozenVideoHasNoCopiesOfASceneThatRests() {
        let resting = (0..<16).map { (4..<14).contains($0) ? real[$0] : real[0] }
        let found = copies(in: Array(repeating: real[0], count: 16), of: resting)
        #expect(found.leading == nil)
        #expect(found.trailing == nil)
    }
}
