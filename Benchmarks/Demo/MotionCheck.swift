import Media

/// Checks whether a generated video moves like the real clip with the same first frame.
///
/// The real clip is a rendered demo clip, so its optical flow is known exactly. Take a pixel that the flow moves by (dx, dy). In
/// the generated video, its colour is compared with three positions in the next frame: at +(dx, dy) (`forward`), at the same
/// position (`still`), and at −(dx, dy) (`backward`). If the video moves correctly, the forward error is the smallest. Only
/// pixels that move by half a pixel or more and stay visible are counted.
package struct MotionCheck: Sendable {
    /// The mean squared errors of the three predictions, in squared 8-bit values.
    package let forward, still, backward: Double
    /// Forward error over backward error of copies of the first frame.
    private let frozenRatio: Double

    /// Whether the true flow predicts the video clearly better than the reversed flow does. Copies of the first frame
    /// serve as a control, because interpolation favours one direction on some static images.
    package var goesTheRightWay: Bool {
        forward < 0.9 * backward && forward < 0.9 * frozenRatio * backward
    }

    /// Whether the true flow also predicts better than a static image. Moving objects must keep their appearance for
    /// this.
    package var movesAsItShould: Bool { goesTheRightWay && forward < still }

    package init(_ frames: [RGBImage], clip: DemoClip) {
        let flows = (0..<frames.count - 1).map(clip.flow)
        (forward, still, backward) = Self.errors(frames, flows)
        let frozen = Self.errors(Array(repeating: frames[0], count: frames.count), flows)
        frozenRatio = frozen.forward / frozen.backward
    }

    private static func errors(_ frames: [RGBImage], _ flows: [OpticalFlow]) -> (
        forward: Double, still: Double, backward: Double
    ) {
        var forward = 0.0
        var still = 0.0
        var backward = 0.0
        var count = 0.0
        for (flow, (now, next)) in zip(flows, zip(frames, frames.dropFirst())) {
            flow.forEachMovingPixel { pixel, dx, dy in
                let (x, y) = (Double(pixel % flow.width), Double(pixel / flow.width))
                forward += Self.error(now, pixel, next, x + dx, y + dy)
                still += Self.error(now, pixel, next, x, y)
                backward += Self.error(now, pixel, next, x - dx, y - dy)
                count += 1
            }
        }
        return (forward / count, still / count, backward / count)
    }

    /// Squared difference of a pixel and the picture `next` at (x, y), interpolated, the border repeated.
    private static func error(_ now: RGBImage, _ pixel: Int, _ next: RGBImage, _ x: Double, _ y: Double)
        -> Double
    {
        let (x, y) = (min(max(x, 0), Double(next.width - 1)), min(max(y, 0), Double(next.height - 1)))
        let (left, top) = (Int(x), Int(y))
        let (right, bottom) = (min(left + 1, next.width - 1), min(top + 1, next.height - 1))
        let (a, b) = (x - Double(left), y - Double(top))
        func byte(_ column: Int, _ row: Int, _ channel: Int) -> Double {
            Double(next.pixels[(row * next.width + column) * 3 + channel])
        }
        return (0..<3).reduce(0) { sum, channel in
            let upper = (1 - a) * byte(left, top, channel) + a * byte(right, top, channel)
            let lower = (1 - a) * byte(left, bottom, channel) + a * byte(right, bottom, channel)
            let difference = (1 - b) * upper + b * lower - Double(now.pixels[pixel * 3 + channel])
            return sum + difference * difference
        } / 3
    }
}
