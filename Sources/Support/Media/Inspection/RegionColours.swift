import Foundation

/// The mean colours of 4×4 regions of a frame. They tell a change of the whole picture's colours from one in a part of it, and
/// a visible change from one that only the pixel values show.
struct RegionColours {
    /// Red, green, blue, and the standard deviation of brightness. Bytes, because every frame of a video keeps them.
    private let colours: [SIMD4<UInt8>]

    private static let side = 4

    init(_ thumbnail: Thumbnail) {
        let size = Thumbnail.side / Self.side
        var sums = [Thumbnail.Colour](repeating: .zero, count: Self.side * Self.side)
        for (index, cell) in thumbnail.cells.enumerated() {
            let region = index / Thumbnail.side / size * Self.side + index % Thumbnail.side / size
            sums[region] += cell + SIMD4(0, 0, 0, cell.brightness * cell.brightness)
        }
        colours = sums.map { sum in
            var mean = sum / Float(size * size)
            mean.w = max(0, mean.w - mean.brightness * mean.brightness).squareRoot()
            return SIMD4<UInt8>(mean, rounding: .toNearestOrEven)
        }
    }

    /// What the regions of two frames have in common.
    struct Change {
        /// The median over the regions.
        var typical: Float = 0
        /// What four fifths of the regions reach.
        var widespread: Float = 0

        fileprivate init(_ values: [Float]) {
            guard !values.isEmpty else { return }
            typical = values.quantile(0.5)
            widespread = values.quantile(0.2)
        }
    }

    /// The changes of tint, and of saturation, each in the direction of its mean. The unit is ΔE of CIELAB, without lightness.
    func colourChanges(from start: RegionColours) -> [Change] {
        let pairs = pairs(from: start).map { Pair(before: Self.lab($0.before), after: Self.lab($0.after)) }
        let direction = pairs.reduce(SIMD4<Float>.zero) { $0 + $1.after - $1.before }
        let tints = pairs.map { (($0.after - $0.before) * direction).sum() / max(direction.length, 1) }
        let saturations = pairs.map { $0.after.length - $0.before.length }
        let sign: Float = saturations.reduce(0, +) < 0 ? -1 : 1
        return [Change(tints), Change(saturations.map { sign * $0 })]
    }

    /// The rise of brightness as a fraction of the brightness at the start. Regions that were almost white cannot rise.
    func brightening(from start: RegionColours) -> Change {
        let pairs = pairs(from: start).filter { $0.before.brightness < 200 }
        return Change(pairs.map { ($0.after.brightness + 8) / ($0.before.brightness + 8) - 1 })
    }

    /// The contrast within the typical region, over that at the start.
    func contrastRatio(to start: RegionColours) -> Float {
        zip(start.colours, colours).map { (Float($1.w) + 2) / (Float($0.w) + 2) }.quantile(0.5)
    }

    private struct Pair {
        var before: SIMD4<Float>
        var after: SIMD4<Float>
    }

    /// Without the regions that stay black or white, such as bars: they have no colour that could change.
    private func pairs(from start: RegionColours) -> [Pair] {
        let rgb = SIMD4<Float>(1, 1, 1, 0)
        return zip(start.colours, colours).map { Pair(before: SIMD4($0) * rgb, after: SIMD4($1) * rgb) }
            .filter {
                $0.before.higher($0.after).max() > Float(FrameSummary.black)
                    && min($0.before.brightness, $0.after.brightness) < 245
            }
    }

    /// a* and b* of an sRGB colour under D65, in the first two lanes.
    private static func lab(_ colour: Thumbnail.Colour) -> SIMD4<Float> {
        func linear(_ value: Float) -> Float {
            value <= 10.31 ? value / 255 / 12.92 : pow((value / 255 + 0.055) / 1.055, 2.4)
        }
        let light = SIMD3(linear(colour.x), linear(colour.y), linear(colour.z))
        func response(_ weights: SIMD3<Float>) -> Float {
            let value = (weights * light).sum() / weights.sum()
            return value > 0.008856 ? cbrt(value) : 7.787 * value + 16 / 116
        }
        let x = response(SIMD3(0.4124, 0.3576, 0.1805))
        let y = response(SIMD3(0.2126, 0.7152, 0.0722))
        let z = response(SIMD3(0.0193, 0.1192, 0.9505))
        return SIMD4(500 * (x - y), 200 * (y - z), 0, 0)
    }
}
