import CImageIO
import CWebP
import Foundation

/// A JPEG image, decoded by libjpeg-turbo with its accurate integer DCT and smooth chroma upsampling, which is
/// what Pillow shows. EXIF orientation is not applied: the reference metric code reads images without it.
final class JPEGSource: FrameSource {
    private(set) var properties: MediaProperties
    private var image: RGBImage?

    init(path: String) throws {
        let decoded = try FileBytes.all(of: path).withUnsafeBytes { try Self.decode($0, path: path) }
        properties = MediaProperties(
            width: decoded.width, height: decoded.height, declaredFrames: 1, codec: "mjpeg")
        properties.compression = Compression(.compressed, codec: properties.codec)
        image = decoded
    }

    func nextFrame() throws -> VideoFrame? {
        defer { image = nil }
        return image.map { VideoFrame(image: $0, seconds: nil) }
    }

    private static func decode(_ bytes: UnsafeRawBufferPointer, path: String) throws -> RGBImage {
        let base = bytes.bindMemory(to: UInt8.self).baseAddress
        var message = [CChar](repeating: 0, count: Int(CIMAGE_MESSAGE))
        func reason() -> String {
            String(decoding: message.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
        }
        var (width, height): (Int32, Int32) = (0, 0)
        guard cimage_jpeg_size(base, bytes.count, &width, &height, &message) == 0 else {
            throw MediaError.notMedia(path: path, found: "a damaged JPEG image (\(reason()))")
        }
        try MediaError.checkPixels(width: Int(width), height: Int(height), path: path)
        let count = Int(width) * Int(height)
        var status: Int32 = 0
        let pixels = [UInt8](unsafeUninitializedCapacity: count * 3) { target, initialized in
            status = cimage_jpeg_decode(base, bytes.count, target.baseAddress, width, height, &message)
            initialized = status == 0 ? count * 3 : 0
        }
        guard status == 0 else { throw MediaError.truncated(path: path, framesRead: 0, reason: reason()) }
        return RGBImage(width: Int(width), height: Int(height), pixels: pixels)
    }
}

/// An animated WebP file, decoded by libwebp's demultiplexer: libav 5 knows only still ones.
final class WebPSource: FrameSource {
    private(set) var properties: MediaProperties
    private let path: String
    /// The decoder reads from it until the end.
    private let bytes: NSData
    private let decoder: OpaquePointer
    private let frames: Int
    let times: Cadence.Times
    private var index = 0
    /// A frame's time is that at which it ends.
    private var milliseconds: Int32 = 0
    private var traits = HiddenTraits()

    init(path: String) throws {
        self.path = path
        bytes = NSData(data: Data(try FileBytes.all(of: path)))
        if let reason = try ContainerExtent.shortfall(of: path) {
            throw MediaError.truncated(path: path, framesRead: 0, reason: reason)
        }
        var data = WebPData(bytes: bytes.bytes.assumingMemoryBound(to: UInt8.self), size: bytes.length)
        let blocks = try Self.blocks(&data, path: path)
        var starts: [Double] = []
        var duration = 0
        for block in blocks {
            starts.append(Double(duration) / 1000)
            duration += block.milliseconds
        }
        times = Cadence.Times(starts: starts, end: Double(duration) / 1000, tick: 0.001)
        var options = WebPAnimDecoderOptions()
        var info = WebPAnimInfo()
        guard WebPAnimDecoderOptionsInit(&options) != 0, let decoder = WebPAnimDecoderNew(&data, &options)
        else {
            throw MediaError.notMedia(path: path, found: "a damaged WebP animation")
        }
        self.decoder = decoder
        WebPAnimDecoderGetInfo(decoder, &info)
        frames = Int(info.frame_count)
        properties = MediaProperties(
            width: Int(info.canvas_width), height: Int(info.canvas_height),
            frameRate: duration > frames / 100 ? FrameRate(Double(frames) * 1000 / Double(duration)) : nil,
            declaredFrames: frames, duration: Double(duration) / 1000, codec: "webp", pixelFormat: "rgba")
        properties.compression = Compression(
            blocks.allSatisfy(\.isLossless) ? .lossless : .compressed, codec: "webp")
        properties.compression.bitsPerPixel =
            Double(8 * bytes.length) / Double(max(1, frames * properties.width * properties.height))
    }

    deinit { WebPAnimDecoderDelete(decoder) }

    /// The stored frames.
    private static func blocks(_ data: inout WebPData, path: String) throws -> [(
        milliseconds: Int, isLossless: Bool
    )] {
        guard let file = WebPDemux(&data) else {
            throw MediaError.notMedia(path: path, found: "a damaged WebP animation")
        }
        defer { WebPDemuxDelete(file) }
        let (width, height) = (
            Int(WebPDemuxGetI(file, WEBP_FF_CANVAS_WIDTH)), Int(WebPDemuxGetI(file, WEBP_FF_CANVAS_HEIGHT))
        )
        try MediaError.checkSize(width: width, height: height, path: path)
        var frame = WebPIterator()
        defer { WebPDemuxReleaseIterator(&frame) }
        guard WebPDemuxGetFrame(file, 1, &frame) != 0 else {
            throw MediaError.noFrames(path: path, found: "a WebP animation without frames")
        }
        var blocks: [(milliseconds: Int, isLossless: Bool)] = []
        repeat {
            let chunk = UnsafeBufferPointer(start: frame.fragment.bytes, count: frame.fragment.size)
            blocks.append((Int(frame.duration), chunk.starts(with: "VP8L".utf8)))
        } while WebPDemuxNextFrame(&frame) != 0
        return blocks
    }

    func nextFrame() throws -> VideoFrame? {
        guard index < frames else {
            traits.end(at: Double(milliseconds) / 1000)
            properties.traits = traits.all(frames: index, declared: frames, tick: 0.001)
            return nil
        }
        var canvas: UnsafeMutablePointer<UInt8>?
        let start = milliseconds
        guard WebPAnimDecoderGetNext(decoder, &canvas, &milliseconds) != 0, let canvas else {
            throw MediaError.truncated(path: path, framesRead: index, reason: "the next frame is damaged")
        }
        index += 1
        let count = properties.width * properties.height
        traits.add(
            seconds: Double(start) / 1000,
            isTransparent: (0..<count).contains { canvas[$0 * 4 + 3] < 255 })
        let pixels = [UInt8](unsafeUninitializedCapacity: count * 3) { target, initialized in
            for pixel in 0..<count {
                for channel in 0..<3 { target[pixel * 3 + channel] = canvas[pixel * 4 + channel] }
            }
            initialized = count * 3
        }
        return VideoFrame(
            image: RGBImage(width: properties.width, height: properties.height, pixels: pixels),
            seconds: Double(start) / 1000)
    }
}
