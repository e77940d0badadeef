import Foundation
import Media
import Records
import Testing

/// Several frames in a format of images are a video; one frame is a picture.
@Suite struct AnimationTests {
    /// Its three frames are shown for 50, 100 and 200 ms, and so are those of the other formats.
    @Test func animatedPNG() throws {
        let reader = try VideoReader(path: fixture("three.png"))
        #expect(reader.properties.frameRate != nil)
        var frames: [VideoFrame] = []
        while let frame = try reader.nextFrame() { frames.append(frame) }
        #expect(
            frames.map(\.image) == [0, 1, 1, 2, 2, 2, 2].map { gradient(width: 16, height: 12, seed: $0) })
    }

    /// The picture that programs without animations show is no frame of this one.
    @Test func theDefaultImageOfAPNGIsNoFrame() throws {
        let frames = try MediaDecoder().frames(at: fixture("default.png"))
        #expect(frames == [1, 2].map { gradient(width: 16, height: 12, seed: $0) })
    }

    /// The file has a palette of 2 bits a pixel, and every frame holds only what changes. FFmpeg 5 would give wrong frames.
    @Test func anAnimatedPNGOfFewColoursIsRejected() throws {
        let path = fixture("packed.png")
        let error = #expect(throws: MediaError.self) { try MediaDecoder().frames(at: path) }
        #expect(error?.exitCode == 65)
        #expect(error?.description.contains(path) == true)
        #expect(error?.description.contains("Save it as RGB") == true)
    }

    @Test func animatedWebP() throws {
        let reader = try VideoReader(path: fixture("three.webp"))
        #expect(reader.properties.declaredFrames == 7)
        #expect(reader.properties.frameRate == FrameRate(20))
        var frames: [VideoFrame] = []
        while let frame = try reader.nextFrame() { frames.append(frame) }
        #expect(frames.map { $0.seconds.map { (20 * $0).rounded() } } == [0, 1, 2, 3, 4, 5, 6])
        #expect(frames.map(\.image) == (try MediaDecoder().frames(at: fixture("three.gif"))))
    }

    /// A transparent part is white in one format and black in the other, which no number shows.
    @Test func transparencyIsMentioned() throws {
        func notes(_ name: String) throws -> [String] {
            let reader = try VideoReader(path: fixture(name))
            while try reader.nextFrame() != nil {}
            return reader.properties.notes.filter { $0.contains("transparen") }
        }
        #expect(try notes("hole.gif") == [FileTrait.whiteTransparency.description])
        for name in ["hole.png", "hole.webp"] {
            #expect(try notes(name) == [FileTrait.droppedTransparency.description], "\(name)")
        }
        for name in ["three.png", "three.gif", "three.webp"] {
            #expect(try notes(name) == [], "\(name)")
        }
    }

    @Test func aFolderOfFramesHoldsNoAnimation() throws {
        let folder = try TemporaryFolder()
        _ = try folder.write(bytes(ofFile: fixture("three.gif")), to: "1.gif")
        let error = #expect(throws: MediaError.self) { _ = try MediaDecoder().frames(at: folder.path) }
        #expect(error?.description.contains("an animation among the frames") == true)
    }

    @Test func aFileSaysWhatItHolds() throws {
        let expected: [(String, MediaContents)] = [
            ("three.gif", .video), ("three.webp", .video), ("three.png", .video), ("upright.mp4", .video),
            ("rgb.png", .image), ("lossless.webp", .image), ("odd.jpg", .image), ("rgb.bmp", .image),
            ("rgb.tiff", .image), ("frames.npy", .video), ("deflated.npz", .video),
            ("stored.npz", .images(count: 3)),
        ]
        for (name, contents) in expected {
            #expect(try MediaContents(of: fixture(name)) == contents, "\(name)")
        }
        let folder = try TemporaryFolder()
        #expect(try MediaContents(of: folder.path) == .video)
        // The first frame alone: 13 bytes of header, a palette, an extension, a frame and the end mark.
        let gif = try bytes(ofFile: fixture("three.gif"))
        let second = try #require(
            gif.indices.filter { gif[$0...].starts(with: [0x21, 0xF9, 4]) }.dropFirst().first)
        let still = try folder.write(gif[..<second] + [0x3B], to: "still.gif")
        #expect(try MediaContents(of: still) == .image)
    }
}

/// Cameras store what they see and how to turn it.
@Suite struct OrientationTests {
    @Test(arguments: (1...8).map { "orientation-\($0).png" } + ["orientation-6.webp", "orientation-8.tiff"])
    func imagesAreShownUpright(_ name: String) throws {
        #expect(try MediaDecoder().image(at: fixture(name)) == gradient(width: 19, height: 13))
        #expect(try MediaDecoder.turnsImage(at: fixture(name)) == !name.contains("-1"))
    }

    @Test func aSoundAVIFImageIsNeverCalledIncomplete() throws {
        let path = fixture("orientation-1.avif")
        if FFmpegLibrary.readsAVIF {
            #expect(try MediaDecoder.notes(ofImage: path).isEmpty)
            #expect(try MediaDecoder().frames(at: path).count == 1)
        } else {
            let error = #expect(throws: MediaError.self) { try MediaDecoder().image(at: path) }
            #expect(error?.description.contains("AVIF with FFmpeg \(FFmpegLibrary.version)") == true)
        }
    }

    /// The stored image is red and green above blue and white. Pillow shows these colours in the upper corners.
    @Test(
        .enabled(if: FFmpegLibrary.readsAVIF, "needs an FFmpeg that reads AVIF"),
        arguments: zip(1...8, ["rg", "gr", "wb", "bw", "rb", "br", "wg", "gw"]))
    func avifImagesAreTurned(orientation: Int, corners: String) throws {
        let image = try MediaDecoder().image(at: fixture("orientation-\(orientation).avif"))
        let names = [2, image.width - 3].map { column -> String in
            let start = (2 * image.width + column) * 3
            let lit = zip("rgb", image.pixels[start..<start + 3]).filter { $1 > 200 }.map(\.0)
            return lit.count == 3 ? "w" : String(lit)
        }
        #expect(names.joined() == corners)
        #expect(image.width == (orientation < 5 ? 32 : 16))
    }

    /// libav would deliver a black image, and one with too much contrast.
    @Test(arguments: zip(["jpeg.tiff", "ycbcr.tiff"], ["JPEG compression", "YCbCr"]))
    func tiffsThatWouldBeMisreadAreRejected(file: String, cause: String) {
        let error = #expect(throws: MediaError.self) { try MediaDecoder().image(at: fixture(file)) }
        #expect(error?.description.contains(cause) == true)
    }

    @Test func framesAreReadAsStored() throws {
        let frame = try #require(try VideoReader(path: fixture("orientation-6.png")).next())
        #expect((frame.width, frame.height) == (13, 19))
    }

    /// A damaged header once made the turn read outside the picture.
    @Test(arguments: [
        [1, 0, 5, 1], [1, 0, 30000, 1], [1, 5, 0, 1], [2, 1, 1, 1], [0, 1, 1, 1], [1, 1, 1, 0],
    ])
    func onlyQuarterTurnsAreAccepted(_ matrix: [Int]) throws {
        let folder = try TemporaryFolder()
        var clip = try bytes(ofFile: fixture("turned-180.mp4"))
        let track = try #require(clip.indices.first { clip[$0...].starts(with: Array("tkhd".utf8)) })
        // Version, flags and 36 bytes of other fields stand before the nine numbers of the matrix.
        for (place, value) in zip([0, 1, 3, 4], matrix) {
            let number = UInt32(bitPattern: Int32(value) << 16)
            let start = track + 44 + 4 * place
            clip.replaceSubrange(
                start..<start + 4, with: (0..<4).map { UInt8(truncatingIfNeeded: number >> (24 - 8 * $0)) })
        }
        let path = try folder.write(clip, to: "sheared.mp4")
        let error = #expect(throws: MediaError.self) { _ = try MediaDecoder().frames(at: path) }
        #expect(error?.description.contains("no quarter turn") == true, "\(error.debugDescription)")
    }
}
