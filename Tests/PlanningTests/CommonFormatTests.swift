import Foundation
import Media
import Planning
import Testing

@Suite("The moments and the picture that videos share")
struct CommonFormatTests {
    /// A part of a scene of 96×96 pixels, around its centre.
    private struct Part {
        var width = 96.0
        var height = 96.0
        var shift = 0.0
    }

    private static func image(of part: Part, width: Int, height: Int) -> RGBImage {
        var pixels: [UInt8] = []
        for row in 0..<height {
            for column in 0..<width {
                let x = ((Double(column) + 0.5) / Double(width) - 0.5) * part.width + part.shift
                let y = ((Double(row) + 0.5) / Double(height) - 0.5) * part.height
                let level = 128 + 60 * sin(x / 5 + 1) + 50 * cos(y / 4 + x / 9)
                pixels += [UInt8](repeating: UInt8(level), count: 3)
            }
        }
        return RGBImage(width: width, height: height, pixels: pixels)
    }

    private static func video(rate: Double, seconds: Double = 2) -> CommonFormat.Video {
        let format = FrameReduction.Format(width: 32, height: 32, frames: Int((rate * seconds).rounded()))
        return CommonFormat.Video(format: format, rate: rate, framing: .whole)
    }

    private static func reductions(of images: [RGBImage]) -> [FrameReduction] {
        let videos = images.map { image in
            CommonFormat.Video(
                format: .init(width: image.width, height: image.height, frames: 4), rate: 8,
                framing: SceneView(of: image, in: images[0]))
        }
        return CommonFormat.reductions(of: videos)
    }

    struct Rates: Sendable {
        var given: [Double]
        var common: Double
        var areStepsEven: Bool
    }

    @Test(arguments: [
        Rates(given: [8, 24], common: 8, areStepsEven: true),
        Rates(given: [16, 24], common: 8, areStepsEven: true),
        Rates(given: [24, 30], common: 6, areStepsEven: true),
        Rates(given: [10, 29.97], common: 10, areStepsEven: true),
        Rates(given: [24, 25], common: 24, areStepsEven: false),
        Rates(given: [16, 24, 25, 30], common: 8, areStepsEven: false),
    ])
    func theRateIsTheLowestOrAFractionOfIt(_ rates: Rates) {
        let reductions = CommonFormat.reductions(of: rates.given.map { Self.video(rate: $0) })
        #expect(Set(reductions.map(\.rate)) == [rates.common])
        #expect(reductions.allSatisfy { $0.unevenness == 0 } == rates.areStepsEven)
        for (rate, reduction) in zip(rates.given, reductions) {
            let kept = (0..<reduction.source.frames).filter(reduction.keeps(sourceFrame:))
            #expect(kept.count == reductions[0].result.frames)
            for (number, frame) in kept.enumerated() {
                #expect(abs(Double(frame) / rate - Double(number) / rates.common) < 0.51 / rate)
            }
        }
    }

    @Test(arguments: [-24, -9, 14], [false, true]) func aCropBesideTheCentreIsFound(shift: Int, isFirst: Bool)
    {
        let wide = Self.image(of: Part(height: 48), width: 96, height: 48)
        let square = Self.image(of: Part(width: 48, height: 48, shift: Double(shift)), width: 48, height: 48)
        let window = Self.reductions(of: isFirst ? [square, wide] : [wide, square])[isFirst ? 1 : 0].window
        #expect(abs(window.x - 24 - shift) <= 1 && window.width == 48 && window.height == 48)
    }

    @Test func aRedrawnFrameIsFramedLikeOneOfItsShape() {
        let square = Self.image(of: Part(width: 48, height: 48), width: 48, height: 48)
        let wide = Self.image(of: Part(height: 48), width: 96, height: 48)
        let redrawn = Self.image(of: Part(width: 400, height: 300), width: 96, height: 48)
        let images = [square, wide, redrawn]
        let sizes = images.map { SceneView.Size(width: $0.width, height: $0.height) }
        let views = SceneView.completing(
            images.map { SceneView(of: $0, in: square) }, of: sizes, in: sizes[0])
        #expect(abs(views[2].width - 2) < 0.05 && abs(views[2].height - 1) < 0.05)
    }

    @Test func theShortestVideoGivesTheDuration() {
        let reductions = CommonFormat.reductions(of: [Self.video(rate: 8, seconds: 5), Self.video(rate: 24)])
        #expect(reductions.map(\.result.frames) == [16, 16])
    }

    @Test func equalFormatsStayAsTheyAre() {
        let reductions = CommonFormat.reductions(of: [Self.video(rate: 29.97), Self.video(rate: 30)])
        #expect(reductions.map(\.changesNothing) == [true, true])
    }

    /// The second video lacks the sides, has more of the top and bottom, has both, or is squeezed.
    @Test(arguments: [(54.0, 54.0), (96.0, 96.0), (72.0, 72.0), (96.0, 54.0)])
    func firstFramesTellWhichPartIsShared(width: Double, height: Double) {
        let images = [
            Self.image(of: Part(width: 96, height: 54), width: 128, height: 72),
            Self.image(of: Part(width: width, height: height), width: 64, height: 64),
        ]
        let reductions = Self.reductions(of: images)
        let reduced = zip(images, reductions).map { $0.reduced(by: $1) }
        #expect(reduced[0].meanAbsoluteDifference(to: reduced[1]) < 4)
        for reduction in reductions {
            #expect(reduction.result.width <= reduction.window.width)
            #expect(reduction.result.height <= reduction.window.height)
        }
    }

    @Test(arguments: [false, true]) func aSqueezedAndACroppedVideoOfOneSizeShareTheCrop(isReversed: Bool) {
        let pair = [
            Self.image(of: Part(), width: 96, height: 72),
            Self.image(of: Part(height: 64), width: 96, height: 72),
        ]
        let images = isReversed ? pair.reversed() : pair
        let reduced = zip(images, Self.reductions(of: images)).map { $0.reduced(by: $1) }
        #expect(reduced[0].height == 48)
        #expect(reduced[0].meanAbsoluteDifference(to: reduced[1]) < 4)
    }

    @Test func aCropAtOneSideIsFound() {
        let whole = Self.image(of: Part(), width: 64, height: 64)
        let images = [whole, whole.window(x: 8, y: 0, width: 56, height: 64)]
        let reduced = zip(images, Self.reductions(of: images)).map { $0.reduced(by: $1) }
        #expect(reduced == [images[1], images[1]])
    }

    @Test func softeningRemovesMostOfTheSmoothingOfAnEnlargedCopy() {
        var state: UInt32 = 1
        let pixels = (0..<48 * 48 * 3).map { _ -> UInt8 in
            state = state &* 1_664_525 &+ 1_013_904_223
            return UInt8(100 + state >> 26)
        }
        let original = RGBImage(width: 48, height: 48, pixels: pixels)
        let images = [original, Resize.pilBicubic(original, width: 72, height: 72)]
        let details = zip(images, Self.reductions(of: images)).map { $0.reduced(by: $1).detail }
        let withoutSoftening = Resize.pilBicubic(images[1], width: 48, height: 48).detail
        let bias = 1 - details[1] / details[0]
        #expect(bias < (1 - withoutSoftening / original.detail) / 2)
    }
}
