import Checkpoints
import Foundation
import Media
import Metrics
import SharedCases
import TestSupport
import Tensor
import Testing

/// PSNR, SSIM and LPIPS against the reference's values.
@Suite(.serialized) struct PairedTests {
    private struct Goldens: Decodable {
        struct Side: Decodable {
            var clip: String
            var first, count: Int
            var rows, columns: [Int]
            var noise: String?
        }
        struct Values: Decodable {
            var score, all_frames: Double
            var frames: [Double]
        }
        struct Pair: Decodable {
            var generated, real: Side
            var psnr, ssim: Values
        }
        var pairs: [String: Pair]
    }

    private static var goldens: Goldens {
        get throws {
            try JSONDecoder().decode(
                Goldens.self,
                from: Data(contentsOf: URL(fileURLWithPath: SharedParity.path("parity/paired/paired.json"))))
        }
    }

    @Test(.needsThirdPartyFiles) func videosMatchTheReference() throws {
        for (name, pair) in try Self.goldens.pairs {
            let frames = try zip(Self.frames(pair.generated), Self.frames(pair.real)).map { ($0, $1) }
            let clip = try ClipFeatures.paired(frames, [.pairedPSNR, .pairedSSIM])
            for (measure, values) in [(PairedMetric.Measure.psnr, pair.psnr), (.ssim, pair.ssim)] {
                let score = try PairedMetric(measure).checkedScore(clip)
                let all = try PairedMetric(measure, countsFirst: true).checkedScore(clip)
                #expect(abs(score.value - values.score) < 1e-10, "\(name) \(measure)")
                #expect(abs(all.value - values.all_frames) < 1e-10, "\(name) \(measure)")
                let worst = zip(score.parts["per_frame"] ?? [], values.frames).map { abs($0 - $1) }.max() ?? 1
                #expect(worst < 1e-10, "\(name) \(measure): \(worst)")
            }
        }
    }

    @Test(.needsThirdPartyFiles) func perceptualDistancesMatchTheReference() throws {
        for (measure, key, file) in [
            (PairedMetric.Measure.lpipsAlex, FeatureKey.pairedLPIPSAlex, "alex_odd"),
            (.lpipsVGG, .pairedLPIPSVGG, "vgg_odd"),
        ] {
            let golden = try GoldenFile(shared: "parity/lpips/\(file).safetensors")
            let shape = golden.shape("images")
            let bytes = golden.tensor("images").values.map { UInt8($0) }
            let images = [bytes.prefix(bytes.count / 2), bytes.suffix(bytes.count / 2)].map {
                RGBImage(width: shape[2], height: shape[1], pixels: Array($0))
            }
            let clip = try ClipFeatures.paired([(images[0], images[1])], [key])
            let score = try PairedMetric(measure, countsFirst: true).score(clip)
            #expect(abs(score.value - Double(golden.tensor("distance").values[0])) < 6e-8, "\(file)")
        }
    }

    /// The kernels of every tier, on any number of threads, give the bits of the formula written down plainly.
    @Test func structuralSimilarityHasTheBitsOfItsFormula() {
        for (width, height) in [(11, 11), (12, 45), (37, 90)] {
            let pixels = (0..<2 * width * height * 3).map { UInt8(truncatingIfNeeded: $0 * $0 / 7 + $0 / 90) }
            let pair = FrameDifferences(halvesOf: RGBImage(width: width, height: 2 * height, pixels: pixels))
            let expected = Self.similarity(pixels, width, height)
            for tier in KernelTier.allCases where tier <= .best {
                for threads in [1, 3] {
                    let found = Compute.$current.withValue(Compute(threads: threads, tier: tier)) {
                        pair.structuralSimilarity
                    }
                    #expect(found == expected, "\(width)×\(height), \(tier), \(threads) threads")
                }
            }
        }
    }

    private static func similarity(_ pixels: [UInt8], _ width: Int, _ height: Int) -> Double {
        let weights = (-5...5).map { exp(-Double($0 * $0) / 4.5) }
        let sum = weights.reduce(0, +)
        let window = weights.map { $0 / sum }
        let (columns, rows) = (width - 10, height - 10)
        func filtered(_ plane: [Double]) -> [Double] {
            let along = (0..<height * columns).map { place in
                (0..<11).reduce(0.0) {
                    $0 + window[$1] * plane[place / columns * width + place % columns + $1]
                }
            }
            return (0..<rows * columns).map { place in
                (0..<11).reduce(0.0) { $0 + window[$1] * along[place + $1 * columns] }
            }
        }
        let channels = (0..<3).map { channel in
            let planes = (0..<2).map { half in
                (0..<width * height).map {
                    Double(pixels[half * width * height * 3 + $0 * 3 + channel]) / 255
                }
            }
            let (x, y) = (planes[0], planes[1])
            let (meanX, meanY) = (filtered(x), filtered(y))
            let (squaresX, squaresY) = (filtered(zip(x, x).map(*)), filtered(zip(y, y).map(*)))
            let products = filtered(zip(x, y).map(*))
            let total = meanX.indices.reduce(0.0) { total, place in
                let (a, b) = (meanX[place], meanY[place])
                let spread = (squaresX[place] - a * a) + (squaresY[place] - b * b) + 9e-4
                let shared = 2 * (products[place] - a * b) + 9e-4
                return total + (2 * a * b + 1e-4) * shared / ((a * a + b * b + 1e-4) * spread)
            }
            return total / Double(meanX.count)
        }
        return channels.reduce(0, +) / 3
    }

    @Test func tooSmallFramesAndSingleOnesFail() throws {
        let small = RGBImage(width: 10, height: 10, pixels: [UInt8](repeating: 9, count: 300))
        #expect(throws: MetricError.self) { try ClipFeatures.paired([(small, small)], [.pairedSSIM]) }
        let single = try ClipFeatures.paired([(small, small)], [.pairedPSNR])
        #expect(throws: MetricError.self) { try PairedMetric(.psnr).score(single) }
        #expect(try PairedMetric(.psnr, countsFirst: true).score(single).value == 100)
    }

    private static func frames(_ side: Goldens.Side) throws -> [RGBImage] {
        let frames = try MediaDecoder().frames(
            at: SharedParity.path("data/consisti2v_samples/\(side.clip).mp4"))[
                side.first..<side.first + side.count]
        let (rows, columns) = (side.rows[0]..<side.rows[1], side.columns[0]..<side.columns[1])
        var images = frames.map { frame in
            let pixels = rows.flatMap { row in
                frame.pixels[
                    (row * frame.width + columns.lowerBound) * 3..<(row * frame.width + columns.upperBound)
                        * 3]
            }
            return RGBImage(width: columns.count, height: rows.count, pixels: pixels)
        }
        guard let noise = side.noise else { return images }
        let noisy = SyntheticWeights.unit(
            "input:paired/\(noise)", shape: [side.count, rows.count, columns.count, 3]
        ).values.map { (17 * Int((Double($0) + 1) * 8_388_608)) >> 24 - 8 }
        let each = rows.count * columns.count * 3
        for index in images.indices {
            let pixels = images[index].pixels.enumerated().map { place, byte in
                UInt8(min(255, max(0, Int(byte) + noisy[index * each + place])))
            }
            images[index] = RGBImage(width: columns.count, height: rows.count, pixels: pixels)
        }
        return images
    }
}
