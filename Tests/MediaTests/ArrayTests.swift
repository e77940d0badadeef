import Foundation
import Media
import Testing

/// Arrays as other tools save them: every order of axes, every type of number.
@Suite struct ArrayTests {
    let folder: TemporaryFolder
    /// Three videos of five frames, 6 wide and 4 high.
    let videos = (0..<3).map { video in
        (0..<5).map { gradient(width: 6, height: 4, seed: 5 * video + $0) }
    }

    init() throws { folder = try TemporaryFolder() }

    /// Writes an array of `shape` whose element at an index is `value`.
    func write(
        _ name: String, type: String = "|u1", shape: [Int], isFortranOrder: Bool = false,
        _ bytes: [UInt8]
    ) throws -> String {
        let list = shape.map { "\($0)" }.joined(separator: ", ")
        let header =
            "{'descr': '\(type)', 'fortran_order': \(isFortranOrder ? "True" : "False"), 'shape': (\(list)), }\n"
        let magic = [0x93] + Array("NUMPY".utf8) + [1, 0, UInt8(header.utf8.count), 0]
        return try folder.write(magic + Array(header.utf8) + bytes, to: name)
    }

    /// The bytes of the videos with the axes in another order.
    func bytes(_ axes: String, videos: [[RGBImage]]? = nil) -> (shape: [Int], bytes: [UInt8]) {
        let videos = videos ?? self.videos
        let extents: [Character: Int] = ["B": videos.count, "T": 5, "H": 4, "W": 6, "C": 3]
        let shape = axes.map { extents[$0]! }
        var bytes: [UInt8] = []
        for number in 0..<shape.reduce(1, *) {
            var (rest, index) = (number, [Character: Int]())
            for (axis, extent) in zip(axes, shape).reversed() {
                (rest, index[axis]) = (rest / extent, rest % extent)
            }
            let frame = videos[index["B"] ?? 0][index["T"] ?? 0]
            bytes.append(frame.pixels[(index["H"]! * 6 + index["W"]!) * 3 + index["C"]!])
        }
        return (shape, bytes)
    }

    @Test(arguments: ["BTHWC", "BTCHW", "BCTHW"]) func batches(_ axes: String) throws {
        let (shape, bytes) = bytes(axes)
        let path = try write("batch.npy", shape: shape, bytes)
        #expect(try MediaContents(of: path) == .videos(count: 3))
        for (index, video) in videos.enumerated() {
            let one = MediaPath.of(video: index, in: path)
            #expect(MediaPath(one).exists)
            #expect(try MediaContents(of: one) == .video)
            #expect(try MediaDecoder().frames(at: one) == video, "\(axes) \(index)")
        }
        let error = #expect(throws: MediaError.self) { _ = try MediaDecoder().frames(at: path) }
        #expect(error?.description.contains("batch.npy#0 to #2") == true)
        #expect(throws: MediaError.self) { _ = try MediaDecoder().frames(at: path + "#3") }
        // A real file of that name wins.
        try FileManager.default.copyItem(atPath: fixture("frames.npy"), toPath: path + "#1")
        #expect(try MediaDecoder().frames(at: path + "#1").count == 3)
    }

    @Test(arguments: ["THWC", "TCHW", "CTHW"]) func singleVideos(_ axes: String) throws {
        let (shape, bytes) = bytes(axes)
        let path = try write("one.npy", shape: shape, bytes)
        #expect(try MediaContents(of: path) == .video)
        let reader = try VideoReader(path: path)
        #expect(reader.properties.notes.isEmpty == (axes == "THWC"))
        for frame in videos[0] { #expect(try reader.next() == frame) }
        #expect(try reader.next() == nil)
    }

    @Test func fortranOrder() throws {
        // The reversed axes in C order are the same bytes.
        let path = try write(
            "f.npy", shape: [3, 5, 4, 6, 3], isFortranOrder: true, bytes("CWHTB").bytes)
        #expect(try MediaDecoder().frames(at: path + "#2") == videos[2])
    }

    /// The second video holds the extremes: the range belongs to the whole array.
    @Test(arguments: ["<f2", "<f4", ">f4", "<f8"], [false, true])
    func floats(_ type: String, isSigned: Bool) throws {
        var dark = videos
        dark[0] = videos[0].map { frame in
            RGBImage(width: 6, height: 4, pixels: frame.pixels.map { 130 + $0 % 20 })
        }
        dark[1][0].pixels[0] = 0
        dark[1][0].pixels[1] = 255
        let (shape, bytes) = bytes("BTCHW", videos: dark)
        let encoded = bytes.flatMap { byte -> [UInt8] in
            let value = isSigned ? Double(byte) / 127.5 - 1 : Double(byte) / 255
            func little(_ bits: some FixedWidthInteger) -> [UInt8] {
                withUnsafeBytes(of: bits.littleEndian, Array.init)
            }
            switch type {
            case "<f2": return little(Float16(value).bitPattern)
            case "<f8": return little(value.bitPattern)
            case ">f4": return little(Float(value).bitPattern).reversed()
            default: return little(Float(value).bitPattern)
            }
        }
        let path = try write("floats.npy", type: type, shape: shape, encoded)
        let reader = try VideoReader(path: path + "#0")
        #expect(
            reader.properties.notes == [
                "array read as B×T×C×H×W", "values read as \(isSigned ? "−1…1" : "0…1")",
            ]
        )
        #expect(try reader.next() == dark[0][0])
        #expect(try MediaDecoder().frames(at: path + "#1") == dark[1])
    }

    /// Three videos of one frame of 32×32 with the value 0.2, whose first values are changed.
    private func greyBatch(beginningWith first: [Float]) throws -> String {
        let values = first + [Float](repeating: 0.2, count: 3 * 3072 - first.count)
        return try write(
            "grey.npy", type: "<f4", shape: [3, 1, 32, 32, 3], values.withUnsafeBytes(Array.init))
    }

    @Test(arguments: [-0.2, -0.02, 1.02, 7] as [Float])
    func oneValueDoesNotChangeTheRange(_ stray: Float) throws {
        let reader = try VideoReader(path: greyBatch(beginningWith: [stray]) + "#1")
        #expect(try Set(reader.next()?.pixels ?? []) == [51])
        #expect(reader.properties.notes.contains { $0.contains("is a guess") } == (abs(stray - 0.5) > 0.6))
    }

    @Test(
        arguments: [[.nan], [Float](repeating: 900, count: 3072), [Float](repeating: 200, count: 3072)]
            as [[Float]])
    func aBadVideoFailsAlone(_ values: [Float]) throws {
        let path = try greyBatch(beginningWith: values)
        #expect(throws: MediaError.self) { try VideoReader(path: path + "#0") }
        #expect(try Set(MediaDecoder().image(at: path + "#2").pixels) == [51])
    }

    /// Sixteen bits are told from ten or twelve by their largest value.
    @Test func integersOfUnknownDepthAreRefused() throws {
        func frames(highest: UInt16) throws -> [RGBImage] {
            let values = (0..<5 * 4 * 6 * 3).map { $0 == 7 ? highest : highest / 2 }
            let bytes = values.flatMap { [UInt8(truncatingIfNeeded: $0), UInt8($0 >> 8)] }
            return try MediaDecoder().frames(
                at: write("depth.npy", type: "<u2", shape: [5, 4, 6, 3], bytes))
        }
        #expect(try frames(highest: 65280)[0].pixels[7] == 255)
        #expect(try frames(highest: 200)[0].pixels[7] == 200)
        for highest in [256, 1023, 4095] as [UInt16] {
            #expect(throws: MediaError.self) { try frames(highest: highest) }
        }
    }

    @Test func whatIsAmbiguousIsRefused() throws {
        func refusal(_ shape: [Int], type: String = "|u1", _ bytes: [UInt8]? = nil) throws -> String {
            let path = try write(
                "a.npy", type: type, shape: shape, bytes ?? [UInt8](repeating: 7, count: shape.reduce(1, *)))
            let error = #expect(throws: MediaError.self) { _ = try MediaDecoder().frames(at: path) }
            return error?.description ?? ""
        }
        #expect(try refusal([2, 3, 3, 8, 9]).contains("(B, T, C, H, W) or (B, C, T, H, W)"))
        #expect(try refusal([3, 3, 8, 9]).contains("(T, C, H, W) or (C, T, H, W)"))
        #expect(try refusal([5, 8, 9, 7]).contains("[5, 8, 9, 7]"))
        let latents = [-3.5, 2, 0, 1].flatMap { withUnsafeBytes(of: Float($0).bitPattern, Array.init) }
        #expect(try refusal([1, 2, 2, 1], type: "<f4", latents).contains("values from -3.5 to 2.0"))
        let infinite = [Float.infinity, 0, 0, 1].flatMap { withUnsafeBytes(of: $0.bitPattern, Array.init) }
        #expect(try refusal([1, 2, 2, 1], type: "<f4", infinite).contains("infinite or not a number"))
    }
}
