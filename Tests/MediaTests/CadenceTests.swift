import Foundation
import Media
import TestSupport
import Testing

@Suite("The rate and the pauses that the times of frames give")
struct CadenceTests {
    private static func times(rate: Double, frames: [Int], grid: Double = 1000) -> Cadence.Times {
        let starts = frames.map { (Double($0) / rate * grid).rounded() / grid }
        return Cadence.Times(starts: starts.map { ($0 * 1000).rounded() / 1000 }, tick: 0.001)
    }

    @Test func everyDelayOfAGIFGivesItsRate() {
        for hundredths in 2...50 {
            let delay = Double(hundredths) / 100
            let times = Cadence.Times(
                starts: (0..<10).map { Double($0) * delay }, end: 10 * delay, tick: 0.01)
            let cadence = Cadence(times, stated: FrameRate(100))
            #expect(abs((cadence?.rate.value ?? 0) - 1 / delay) < 0.001)
            #expect(cadence?.frames == 10)
        }
    }

    @Test(arguments: [8, 12, 16, 18, 20, 24, 25], [30, 60])
    func timesOnTheGridOfAnotherRateGiveTheirOwn(rate: Int, grid: Int) {
        let times = Self.times(rate: Double(rate), frames: Array(0...3 * rate + 1), grid: Double(grid))
        let cadence = Cadence(times, stated: FrameRate(grid))
        #expect(cadence?.rate == FrameRate(rate))
        #expect(cadence?.shortestHold == nil)
    }

    @Test(arguments: [FrameRate(8), FrameRate(24), FrameRate(30000, 1001)])
    func aRightHeaderStays(_ rate: FrameRate) {
        #expect(Cadence(Self.times(rate: rate.value, frames: Array(0..<17)), stated: rate) == nil)
    }

    @Test func aCameraMayDropAFrame() {
        let frames = Array(0..<150) + Array(151..<300)
        #expect(Cadence(Self.times(rate: 30, frames: frames), stated: FrameRate(30)) == nil)
    }

    @Test(arguments: [1, 2, 6], [1000.0, 60]) func aPauseCountsAsItsFrames(repeats: Int, grid: Double) {
        let frames = Array(0..<10) + Array(10 + repeats..<30)
        let cadence = Cadence(Self.times(rate: 8, frames: frames, grid: grid), stated: FrameRate(60))
        #expect(cadence?.rate == FrameRate(8))
        #expect(cadence?.frames == 30)
    }

    @Test func truncatedMillisecondsMeanTheUsualRate() {
        let times = Cadence.Times(starts: (0..<49).map { Double($0) * 0.041 }, end: 49 * 0.041, tick: 0.001)
        #expect(Cadence(times, stated: FrameRate(24.39))?.rate == FrameRate(24))
    }

    @Test(
        .needs(.ffmpeg),
        arguments: ["-c:v libx264rgb -qp 0 -f matroska", "-c:v libx264rgb -qp 0 -f mp4", "-f apng"])
    func aFileWithoutItsEqualFramesIsReadWithThem(options: String) throws {
        let folder = TestHome.path + "/cadence " + UUID().uuidString
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let levels: [UInt8] = [0, 20, 40, 60, 60, 60, 60, 60, 80, 100, 120, 140]
        let frames = levels.map {
            RGBImage(width: 32, height: 32, pixels: .init(repeating: $0, count: 3 * 32 * 32))
        }
        try VideoWriter.write(frames, to: folder + "/all.mkv", frameRate: FrameRate(8), encoding: .ffv1)
        try FFmpeg.convert(folder + "/all.mkv", "-vf mpdecimate -vsync vfr \(options)", to: folder + "/held")

        #expect(try MediaDecoder().frames(at: folder + "/held").map(\.pixels[0]) == levels)
        #expect(try VideoReader.length(of: folder + "/held", upTo: .max) == levels.count)
        #expect(try MediaDecoder().head(of: folder + "/held").properties.frameRate?.value == 8)
    }
}
