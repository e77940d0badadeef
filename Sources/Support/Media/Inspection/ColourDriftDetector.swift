/// Finds a lasting change of tint or saturation within one shot, and a picture that grows ever brighter.
///
/// The colours of a frame also change when other things come into view, and the small changes of matched blocks add up to errors
/// in a long video. So a drift counts only as far as both agree on it. It must also be visible, and cover nearly all
/// of the picture, unlike smoke that clears or a lamp that is lit. Fades do not count.
struct ColourDriftDetector {
    /// The colours of one frame. The first three lanes of each vector are chroma, and the fourth is saturation.
    struct Sample {
        /// −1 for the input image.
        var frame: Int
        /// Of the whole frame.
        var colour: SIMD4<Float>
        /// The change of the same content since the previous frame.
        var shift: SIMD4<Float>
        var contrast: Float
        var brightness: Float
        /// The change in brightness of the same content since the previous frame.
        var brightening: Float
        let regions: RegionColours

        init(_ thumbnail: Thumbnail, frame: Int, match: BlockMatch?) {
            self.frame = frame
            colour = thumbnail.meanColour.chroma
            colour.w = thumbnail.saturation
            shift = match?.tint ?? .zero
            shift.w = match?.saturation ?? 0
            contrast = thumbnail.contrast
            brightness = thumbnail.meanColour.brightness
            brightening = match?.brightening ?? 0
            regions = RegionColours(thumbnail)
        }
    }

    let framesPerSecond: Double

    /// The length of a change of chroma, in 8-bit pixel values. Adding 15 to one channel reaches it.
    private static let threshold: Float = 12
    /// The change that the typical region needs as well, in ΔE of CIELAB.
    private static let visibleChange: Float = 8
    /// The rise of brightness that counts, in 8-bit pixel values and as a fraction of the brightness at the start.
    private static let leastRise: Float = 32
    private static let leastGain: Float = 0.36
    /// Smoke or fog leaves less than this fraction of the contrast behind it. A tint leaves all of it.
    private static let veiledContrast: Float = 0.67
    /// A shot that begins darker than this, and grows several times as bright, is fading in.
    private static let darkestStart: Float = 40

    /// - Parameter shot: frames without a cut between them.
    func drift(in shot: [Sample]) -> VideoEvent? {
        // The number of frames in a third of a second. Shorter changes do not count.
        let lasting = max(3, Int(framesPerSecond / 3))
        guard shot.count >= 2 * lasting else { return nil }
        let colours = distances(in: shot)
        let tint = drift(in: shot, colours, threshold: Self.threshold, lasting: lasting) { sample in
            let contrast = sample.regions.contrastRatio(to: shot[0].regions)
            guard min(contrast, 1 / contrast) > Self.veiledContrast else { return false }
            return sample.regions.colourChanges(from: shot[0].regions).contains {
                $0.typical >= Self.visibleChange && $0.widespread >= 0.4 * $0.typical
            }
        }
        guard tint == nil, !isFade(shot), !flickers(shot) else { return tint }
        return drift(in: shot, rises(in: shot), threshold: Self.leastRise, lasting: lasting) { sample in
            let gain = sample.regions.brightening(from: shot[0].regions)
            // Overexposure removes contrast, too, but only near white.
            let isVeiled =
                sample.brightness < 215
                && sample.regions.contrastRatio(to: shot[0].regions) < Self.veiledContrast
            return !isVeiled && gain.typical >= Self.leastGain && gain.widespread >= 0.4 * gain.typical
        }
    }

    /// - Parameters:
    ///   - distances: of each sample from the first.
    ///   - lasting: the fewest frames that a drift has.
    ///   - isEvident: whether a sample that is far enough shows the change in nearly all of the picture.
    private func drift(
        in shot: [Sample], _ distances: [Float], threshold: Float, lasting: Int, isEvident: (Sample) -> Bool
    ) -> VideoEvent? {
        // A flash passes quickly. A drift that reaches the threshold only at the end has been building up.
        let stretches = distances.indices.runs { distances[$0] >= threshold / 2 }.filter { stretch in
            let above = stretch.filter { distances[$0] >= threshold && isEvident(shot[$0]) }
            let staysLong = above.count >= 3 * lasting
            let buildsUpToEnd = above.last == shot.count - 1 && stretch.count >= lasting
            return staysLong || buildsUpToEnd
        }
        guard let first = stretches.first, let last = stretches.last,
            let largest = distances[first.lowerBound...].max()
        else { return nil }
        // The rise from half the threshold to the threshold is extended backwards to zero.
        let full = first.first { distances[$0] >= threshold } ?? first.upperBound
        // The first frame has not drifted unless it differs from the input image.
        let earliest = shot[0].frame < 0 ? min(2, first.lowerBound) : 1
        let start = max(earliest, 2 * first.lowerBound - full)
        return VideoEvent(
            .colourDrift, frames: shot[start].frame...shot[last.upperBound].frame, strength: Double(largest))
    }

    /// Whether the shot comes out of the dark, or ends almost white.
    private func isFade(_ shot: [Sample]) -> Bool {
        let start = shot[0]
        let end = shot[shot.count - 1]
        return start.brightness < min(Self.darkestStart, 0.4 * end.brightness)
            || end.contrast < 0.25 * start.contrast
    }

    /// Whether the brightness often falls back, as with lightning or a fire.
    private func flickers(_ shot: [Sample]) -> Bool {
        // Smaller steps are noise, which adds up in a long video.
        let rise = shot.reduce(0) { $0 + max(0, $1.brightening) }
        let fall = shot.reduce(0) { $0 + max(0, -$1.brightening - 1) }
        return fall > 0.3 * rise
    }

    /// How much brighter each frame is than the first frame.
    private func rises(in shot: [Sample]) -> [Float] {
        var matched: Float = 0
        return shot.map { sample in
            if sample.frame != shot[0].frame { matched += sample.brightening }
            return min(matched, sample.brightness - shot[0].brightness)
        }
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
