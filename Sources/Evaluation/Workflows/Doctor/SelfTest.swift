import CArchive
import CKernels
import CLibAV
import COpenSSL
import CPNG
import CZlib
import Downloads
import Foundation
import Generators
import Harness
import Hashing
import KernelCases
import Media
import Networks
import Statistics
import Store
import Tensor

/// Computes a few results with known values on this machine. Run it first when numbers differ between machines.
public struct SelfTest: Sendable {
    /// One comparison.
    public struct Finding: Sendable, Hashable, Codable {
        public var name: String
        /// The unexpected result; nil if the comparison passed.
        public var problem: String?
    }

    public init() {}

    /// Runs every comparison. None of them throws.
    public func run() -> [Finding] {
        [
            finding("SHA-256", Self.hash), finding("random numbers", Self.random),
            finding("matrix product", Self.product), finding("image resize", Self.resize),
            finding("tokenizer", Self.tokens), finding("lossless video", Self.video),
        ]
    }

    private func finding(_ name: String, _ check: () throws -> String?) -> Finding {
        do {
            return Finding(name: name, problem: try check())
        } catch {
            return Finding(name: name, problem: error.readableDescription)
        }
    }

    private static func difference<Value: Equatable>(_ expected: Value, _ found: Value) -> String? {
        expected == found ? nil : "expected \(expected), found \(found)"
    }

    /// Checks the example in FIPS 180-2, appendix B.1.
    private static func hash() -> String? {
        difference(
            "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad", SHA256.hex(of: "abc".utf8))
    }

    /// Compares with `torch.manual_seed(7); torch.randn(3)` and the first numbers of `torch.randn(16)`.
    private static func random() throws -> String? {
        var few = TorchNormalSource(seed: 7)
        var many = TorchNormalSource(seed: 7)
        let found = few.normals(3) + many.normals(16).prefix(4)
        let expected: [Float] = [
            -0.146795094, 0.786141276, 0.94682163, -0.82013452, 0.395631164, 0.898908496, -1.38840389,
        ]
        let worst = zip(expected, found).map { abs($0 - $1) }.max() ?? 0
        return worst < 5e-6 ? nil : "expected \(expected), found \(found)"
    }

    /// Compares the matrix product of each tier of CPU kernels (portable C, AVX2, AVX-512) that this machine can run with a plain
    /// computation in double precision.
    private static func product() -> String? {
        guard let item = KernelTable.all.first(where: { $0.name == "linear" }) else {
            return "no such kernel"
        }
        let work = item.prepare()
        for tier in KernelTier.allCases where tier <= .best {
            var compute = Compute.current
            compute.tier = tier
            compute.precision = .float32
            let error = Compute.$current.withValue(compute) {
                work.error(of: work.run(0..<work.batch), samples: .max)
            }
            if error > item.tolerance {
                return "\(tier): expected an error below \(item.tolerance), found \(error)"
            }
        }
        return nil
    }

    /// Compares with Pillow's `Image.resize((3, 2), BICUBIC)` of a 5×4 pattern.
    private static func resize() -> String? {
        let image = RGBImage(
            width: 5, height: 4, pixels: (0..<60).map { UInt8(truncatingIfNeeded: $0 * $0 * 7 + $0 * 13) })
        let expected: [UInt8] = [
            121, 154, 167, 108, 131, 153, 148, 121, 118, 121, 115, 177, 124, 108, 125, 140, 198, 68,
        ]
        return difference(expected, Resize.pilBicubic(image, width: 3, height: 2).pixels)
    }

    /// Compares with the token ids of OpenAI's CLIP package.
    private static func tokens() throws -> String? {
        let expected: [Int32] = [49406, 320, 1125, 539, 320, 2368, 49407, 0]
        return difference(expected, Array(try CLIPTokenizer().tokens("a photo of a cat").prefix(8)))
    }

    /// Checks that frames come back from an FFV1 file unchanged.
    private static func video() throws -> String? {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(
            "i2vbench-" + UUID().uuidString)
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        let frames = (0..<3).map { frame in
            RGBImage(
                width: 32, height: 24,
                pixels: (0..<2304).map { UInt8(truncatingIfNeeded: $0 * 5 + frame * 77) })
        }
        let path = folder.appendingPathComponent("check.mkv").path
        try VideoWriter.write(frames, to: path, frameRate: FrameRate(8), encoding: .ffv1)
        return try MediaDecoder().frames(at: path) == frames ? nil : "the frames differ from those written"
    }
}

/// The name and version of a system library that i2vbench uses.
package struct SystemLibrary: Encodable {
    package var name: String
    package var version: String

    package static var all: [SystemLibrary] {
        [
            ("libavcodec", packed(libav.avcodec_version())),
            ("libavformat", packed(libav.avformat_version())), ("libavutil", packed(libav.avutil_version())),
            ("libcurl", DownloadSettings.libraryVersion), ("OpenBLAS", LinearAlgebraLibrary.version),
            ("OpenSSL", text(OpenSSL_version(0))),
            ("SQLite", SQLiteLibrary.version), ("zlib", text(zlibVersion())),
            ("FFmpeg", FFmpegLibrary.version), ("x264", FFmpegLibrary.x264Version ?? "none"),
            ("FFTW", FourierLibrary.version),
            ("libarchive", text(archive_version_string()).replacing("libarchive ", with: "")),
            ("libpng", text(png_get_libpng_ver(nil))),
        ].map { SystemLibrary(name: $0, version: $1) }
    }

    private static func text(_ pointer: UnsafePointer<CChar>?) -> String {
        pointer.map { String(cString: $0) } ?? "unknown"
    }

    private static func packed(_ version: UInt32) -> String {
        "\(version >> 16).\(version >> 8 & 255).\(version & 255)"
    }
}
