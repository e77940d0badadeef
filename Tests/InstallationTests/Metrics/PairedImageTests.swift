import Checkpoints
import Foundation
import Media
import Metrics
import SharedCases
import Tensor
import TestSupport
import Testing

/// PSNR and SSIM against the reference's values.
@Suite struct PairedImageTests {
    private struct ImageGoldens: Decodable {
        struct Single: Decodable {
            var height, width: Int
            var generated, real: String
            var psnr, ssim: Double
        }
        var images: [String: Single]
    }

    @Test func singleImagesMatchTheReference() throws {
        for (name, image) in try Parity.json("metrics/psnr_ssim.json", as: ImageGoldens.self).images {
            let (width, height) = (image.width, image.height)
            let one = try #require(Self.picture(image.generated, width, height), "\(name)")
            let other = try #require(Self.picture(image.real, width, height), "\(name)")
            let clip = try ClipFeatures.paired([(one, other)], [.pairedPSNR, .pairedSSIM])
            let psnr = try PairedMetric(.psnr, countsFirst: true).score(clip).value
            let ssim = try PairedMetric(.ssim, countsFirst: true).score(clip).value
            #expect(
                abs(psnr - image.psnr) < 1e-10 && abs(ssim - image.ssim) < 1e-10, "\(name): \(psnr) \(ssim)")
        }
    }

    /// `pattern x`, `255 - pattern x`, `constant 7` and `constant 7, first two bytes 8`; nil for other descriptions.
    private static func picture(_ text: String, _ width: Int, _ height: Int) -> RGBImage? {
        let words = text.split(separator: " ").map(String.init)
        if let found = text.wholeMatch(of: #/constant (\d+)(?:, first (byte|two bytes) (\d+))?/#),
            let byte = UInt8(found.1)
        {
            var pixels = [UInt8](repeating: byte, count: width * height * 3)
            if let odd = found.3.flatMap({ UInt8($0) }) {
                for place in 0..<(found.2 == "byte" ? 1 : 2) { pixels[place] = odd }
            }
            return RGBImage(width: width, height: height, pixels: pixels)
        }
        guard words.contains("pattern"), let name = words.last, text.hasSuffix("pattern \(name)") else {
            return nil
        }
        let bytes = SyntheticWeights.unit("input:paired/\(name)", shape: [height, width, 3]).values.map {
            UInt8(Int((Double($0) + 1) * 8_388_608) >> 16)
        }
        return RGBImage(
            width: width, height: height, pixels: text.hasPrefix("255 -") ? bytes.map { 255 - $0 } : bytes)
    }
}
