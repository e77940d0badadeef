import Checkpoints
import Foundation
import Media
import Tensor

/// The benchmarks of work on frames outside the networks: pixel metrics, resizing and decoding.
extension ComparedWork {
    static let frames: [ComparedWork] = [
        pairs("psnr", "PSNR") { FrameDifferences.psnr(of: $0) },
        pairs("ssim", "SSIM") { $0.map(\.structuralSimilarity) },
        ComparedWork("flickering", "differences of frames", "9×480×832×3", 0) {
            let frames = images("flickering", 9)
            return {
                let means = frames.neighbourDifferences.map { Float($0) }
                return Tensor([means.count], means)
            }
        },
        resize("resize_bilinear", .torchBilinear), resize("resize_bicubic", .torchBicubic),
        resize("resize_antialias", .torchBicubicAntialias), resize("resize_pillow", .pilBicubic),
        ComparedWork("decode", "decoding", "the file that CLIP names", 0) {
            guard let path = ProcessInfo.processInfo.environment["CLIP"] else {
                throw MediaError.missing(path: "CLIP")
            }
            return {
                let reader = try VideoReader(path: path)
                var last: RGBImage?
                while let image = try reader.next() { last = image }
                return last?.tensor ?? Tensor([0])
            }
        },
    ]

    private static func pairs(
        _ id: String, _ title: String, _ values: @escaping @Sendable ([FrameDifferences]) -> [Double]
    ) -> ComparedWork {
        ComparedWork(id, title, "2×4×480×832×3", 0) {
            let pairs = zip(images(id + "_first", 4), images(id + "_second", 4)).map {
                FrameDifferences(
                    halvesOf: RGBImage(width: $0.width, height: 2 * $0.height, pixels: $0.pixels + $1.pixels))
            }
            return { Tensor([pairs.count], values(pairs).map { Float($0) }) }
        }
    }

    private static func resize(_ id: String, _ method: Resize) -> ComparedWork {
        ComparedWork(id, method.rawValue, "8×480×832×3 to 224×388", 0) {
            let frames = images("resize", 8)
            return {
                .stacked(
                    frames.map {
                        method.isPillow
                            ? method($0, width: 388, height: 224).tensor
                            : method.tensor(of: $0, height: 224, width: 388)
                    })
            }
        }
    }

    /// Frames of 832×480 random pixels.
    private static func images(_ name: String, _ count: Int) -> [RGBImage] {
        let values = SyntheticWeights.unit("input:benchmark/" + name, shape: [count, 480, 832, 3])
        return (0..<count).map { frame in
            let bytes: [UInt8] = values.entry(frame).values.map { UInt8(($0 + 1) * 128) }
            return RGBImage(width: 832, height: 480, pixels: bytes)
        }
    }
}
