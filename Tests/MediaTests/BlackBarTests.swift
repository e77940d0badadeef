import Media
import Records
import Testing

@Suite("Black bars")
struct BlackBarTests {
    /// Frames of 128×128 pixels with a moving texture between two bars.
    ///
    /// - Parameter isPainted: whether the model has painted over a pixel of a bar, given its frame, column and row.
    private func findings(bar: Int, isPainted: (Int, Int, Int) -> Bool) -> PictureFindings {
        var inspector = PictureInspector(framesPerSecond: 8)
        for frame in 0..<16 {
            var pixels: [UInt8] = []
            for y in 0..<128 {
                for x in 0..<128 {
                    let texture = UInt8(60 + ((x + frame) / 8 * 37 + y / 8 * y / 8 * 53) % 130)
                    let isPicture = (bar..<128 - bar).contains(y)
                    let grey = isPicture ? texture : isPainted(frame, x, y) ? 150 : 0
                    pixels += [grey, grey, grey]
                }
            }
            inspector.add(RGBImage(width: 128, height: 128, pixels: pixels))
        }
        return inspector.findings()
    }

    @Test(arguments: [[24..<28], [100..<104], [10..<28], [24..<28, 100..<103]])
    func aBarWhoseEdgeWaversIsCroppedToo(paintedRows: [Range<Int>]) {
        let found = findings(bar: 28) { frame, x, y in
            frame % 3 == 0 && (40..<90).contains(x) && paintedRows.contains { $0.contains(y) }
        }
        #expect(found.insideBars == FrameCrop.Window(x: 0, y: 28, width: 128, height: 72))
    }

    /// The picture that is found in frames of 64×64 pixels, given the grey level at each frame, column and row.
    private func picture(_ level: (Int, Int, Int) -> Int) -> FrameCrop.Window? {
        var detector = BarDetector()
        for frame in 0..<16 {
            let greys = (0..<64 * 64).map { UInt8(level(frame, $0 % 64, $0 / 64)) }
            detector.add(RGBImage(width: 64, height: 64, pixels: greys.flatMap { [$0, $0, $0] }))
        }
        return detector.picture
    }

    private static func texture(_ frame: Int, _ x: Int, _ y: Int) -> Int {
        60 + ((x + frame) / 4 * 37 + y / 4 * 53) % 130
    }

    @Test func aDarkSkyInWhichSomethingHappensIsNoBar() {
        let flickering = picture { frame, x, y in y < 24 ? frame % 2 * 12 : Self.texture(frame, x, y) }
        let withPlane = picture { frame, x, y in
            let isPlane = (8..<11).contains(y) && (3 * frame..<3 * frame + 3).contains(x)
            return y >= 24 ? Self.texture(frame, x, y) : isPlane ? 255 : 0
        }
        let grainy = picture { frame, x, y in y < 24 ? (7 * x + 11 * frame) % 23 : Self.texture(frame, x, y) }
        #expect(flickering == nil)
        #expect(grainy == nil)
        #expect(withPlane == nil)
    }

    @Test(arguments: ["64x40+0+12", "40x64+12+0", "32x32+16+16", "64x48+0+0", "64x60+0+2"], [0, 128, 255])
    func paddingOfAnyShapeAndGreyIsFound(area: String, level: Int) throws {
        let window = try #require(FrameCrop(area)?.window(width: 64, height: 64))
        let found = picture { frame, x, y in
            let isInside =
                (0..<window.width).contains(x - window.x) && (0..<window.height).contains(y - window.y)
            return isInside ? Self.texture(frame, x, y) : level
        }
        #expect(found == window)
    }

    @Test(arguments: [0, 12])
    func darknessAndFadesChangeNothing(bar: Int) {
        let expected = bar == 0 ? nil : FrameCrop.Window(x: 0, y: 12, width: 64, height: 40)
        func level(_ frame: Int, _ x: Int, _ y: Int) -> Int {
            (bar..<64 - bar).contains(y) ? Self.texture(frame, x, y) : 0
        }
        #expect(picture { level($0, $1, $2) / 10 } == expected)
        #expect(picture { level($0, $1, $2) * min($0, 8) / 8 } == expected)
    }

    @Test func aSkyThatDarkensGraduallyIsNoBar() {
        #expect(picture { Self.texture($0, $1, $2) * max(0, $2 - 16) / 48 } == nil)
    }

    @Test func aPatternThatVanishesAtTheBordersHasNoBars() {
        let found = picture { frame, x, y in
            let strength = min(y, 63 - y, 5)
            return 128 + ((x + frame) % 2 == 0 ? 20 : -20) * strength
        }
        #expect(found == nil)
    }

    @Test func wideBarsAreNoPanels() {
        let found = findings(bar: 36) { frame, x, y in frame == 9 && y > 110 && x < 50 }
        #expect(found.panel == nil)
        #expect(found.insideBars == FrameCrop.Window(x: 0, y: 36, width: 128, height: 56))
    }

    @Test func theBackgroundOfAMovingObjectIsNoBar() {
        let found = findings(bar: 64) { frame, _, y in (20 + 3 * frame..<60 + 3 * frame).contains(y) }
        #expect(found.insideBars == nil)
    }
}
