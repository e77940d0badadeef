/// Finds a lasting change of tint or saturation within one shot.
///
/// The colours of a frame also change when other things come into view, and the small changes of matched blocks add up to errors
/// in a long video. So a drift counts only as far as both agree on it. Changes of brightness, such as fades, do not count.
struct ColourDriftDetector {
    /// The colours of one frame. The first three lanes of each vector are chroma, and the fourth is saturation.
    struct Sample {
        var frame: Int
        /// Of the whole frame.
        var colour: SIMD4<Float>
        /// The change of the same content since the previous frame.
        var shift: SIMD4<Float>
        var contrast: Float
        var brightness: Float

        init(_ thumbnail: Thumbnail, frame: Int, match: BlockMatch?) {
            self.frame = frame
            colour = thumbnail.meanColour.chroma
            colour.w = thumbnail.saturation
            shift = match?.tint ?? .zero
            shift.w = match?.saturation ?? 0
            contrast = thumbnail.contrast
            brightness = thumbnail.meanColour.brightness
        }
    }

    let framesPerSecond: Double

    /// The length of a change of chroma, in 8-bit pixel values. Adding 15 to one channel reaches it.
    private static let threshold: Float = 12

    /// - Parameter shot: frames without a cut between them.
    func drift(in shot: [Sample]) -> VideoEvent? {
        let lasting = max(3, Int(framesPerSecond / 3))
        guard shot.count >= 2 * lasting else { return nil }
        let distances = distances(in: shot)
        let threshold = Self.threshold
        // A flash passes quickly. A drift that reaches the threshold only at the end has been building up.
        let stretches = distances.indices.runs { distances[$0] >= threshold / 2 }.filter { stretch in
            let above = distances[stretch].count { $0 >= threshold }
            return stretch.upperBound == shot.count - 1
                ? above > 0 && stretch.count >= lasting : above >= 3 * lasting
        }
        guard let first = stretches.first, let last = stretches.last,
            let largest = distances[first.lowerBound...].max()
        else { return nil }
        let start = onset(before: first, in: distances)
        return VideoEvent(
            .colourDrift, frames: shot[start].frame...shot[last.upperBound].frame, strength: Double(largest))
    }

    /// Extends the rise from half the threshold to the threshold backwards to zero.
    private func onset(before stretch: ClosedRange<Int>, in distances: [Float]) -> Int {
        let full = stretch.first { distances[$0] >= Self.threshold } ?? stretch.upperBound
        return max(1, 2 * stretch.lowerBound - full)
    }

    /// How far each frame's colours are from those of the first frame.
    private func distances(in shot: [Sample]) -> [Float] {
        let start = shot[0]
        var matched = SIMD4<Float>.zero
        return shot.map { sample in
            if sample.frame != start.frame { matched += sample.shift }
            let whole = sample.colour - start.colour
            // A fade scales all colours as it scales the contrast, and a fade to black as it scales the brightness.
            let ratios = [
                1, (sample.contrast + 0.5) / (start.contrast + 0.5),
                (sample.brightness + 0.5) / (start.brightness + 0.5),
            ]
            return ratios.reduce(.infinity) { least, ratio in
                let fade = ratio < 1 ? (ratio - 1) * start.colour : (1 - 1 / ratio) * sample.colour
                return min(least, Self.agreement(whole - fade, matched - fade))
            }
        }
    }

    /// The size of the change that two estimates share, in tint or else in saturation.
    private static func agreement(_ one: SIMD4<Float>, _ other: SIMD4<Float>) -> Float {
        let chroma = SIMD4<Float>(1, 1, 1, 0)
        let longer = max((one * chroma).length, (other * chroma).length, 1)
        let tint = (one * other * chroma).sum() / longer
        let saturation = one.w * other.w / max(abs(one.w), abs(other.w), 1)
        return max(0, tint, saturation)
    }
}
