import Files
import Hashing
import Synchronization

/// Reads the frames of one video from a NumPy array, and converts them to 8-bit RGB.
///
/// `ArrayFile` opens the array, and `ArrayLayout` infers from its shape what the axes are: B videos, T frames, C channels, H rows
/// and W columns. The file is read as a stream, in blocks that are as small as the order of the axes allows.
final class ArraySource: FrameSource {
    let properties: MediaProperties
    private let file: ArrayFile
    private let range: PixelRange
    private let video: Int
    private let frames: Int
    private var index = 0
    /// The elements that were read last, as 8-bit pixel values: one frame, one video or the whole array (see
    /// `ArrayLayout.Block`).
    private var block: [UInt8] = []

    /// - Parameters:
    ///   - path: an array of one video, or one video of several.
    ///   - known: the range of the pixel values, such as 0…1; nil to infer it from the values.
    /// - Throws: `MediaError`, for an array of several videos with the way to name one.
    init(path: MediaPath, range known: PixelRange? = nil) throws {
        file = try ArrayFile(path: path.file)
        let layout = file.layout
        let videos = layout.extent("B")
        guard videos <= Limits.videosInArray else {
            throw MediaError.unsupported(
                path: path.file, found: "an array of \(videos) videos",
                advice: "Split it into files of at most \(Limits.videosInArray).")
        }
        guard videos == 1 || path.video != nil else {
            throw MediaError.unsupported(
                path: path.file, found: "a file of \(videos) videos where one is wanted",
                advice: "Name one of them, from \(MediaPath.of(video: 0, in: path.file)) to #\(videos - 1).")
        }
        video = path.video ?? 0
        guard video < videos else {
            throw MediaError.noFrames(
                path: MediaPath.of(video: video, in: path.file),
                found: "\(videos) in the file, counted from 0")
        }
        var values = try known == nil ? file.values() : .bytes
        if let stated = path.range, file.element.isFloat { values.state(PixelRange(stated)) }
        let name = videos == 1 ? path.file : MediaPath.of(video: video, in: path.file)
        range = try known ?? values.range(ofVideo: video, path: name)
        frames = layout.extent("T")
        properties = MediaProperties(
            width: layout.extent("W"), height: layout.extent("H"), declaredFrames: frames, codec: file.codec,
            traits: Self.traits(file, range) + values.doubts)
    }

    /// The assumptions about axes and value range that the user is told of. Bytes in the usual order T×H×W×C need none.
    private static func traits(_ file: ArrayFile, _ range: PixelRange) -> [FileTrait] {
        let layout = file.layout
        let isPlain = file.element.isByte && ["BTHWC", "THWC", "HWC"].contains(layout.axes)
        var traits: [FileTrait] = isPlain ? [] : [.arrayLayout(layout.description), range.trait]
        if case .images = layout.contents { traits.append(.setOfImages) }
        return traits
    }

    func nextFrame() throws -> VideoFrame? {
        guard index < frames else { return nil }
        let layout = file.layout
        if layout.block == .frame || index == 0 { try readBlock() }
        let start =
            switch layout.block {
            case .frame: 0
            case .video: index * layout.stride("T")
            case .file: index * layout.stride("T") + video * layout.stride("B")
            }
        index += 1
        let isLastFrameOfFile = index == frames && video == layout.extent("B") - 1
        if isLastFrameOfFile, !(try file.stream.read(1)).isEmpty {
            throw MediaError.notMedia(
                path: file.path,
                found: "more bytes than the array of shape \(layout.shape) its header declares")
        }
        return VideoFrame(image: image(from: start), seconds: nil)
    }

    /// Reads the elements that the next frame is part of.
    private func readBlock() throws {
        let layout = file.layout
        let perVideo = layout.shape.reduce(1, *) / layout.extent("B")
        let count =
            switch layout.block {
            case .frame: perVideo / frames
            case .video: perVideo
            case .file: perVideo * layout.extent("B")
            }
        let bytes = count * file.element.size
        if index == 0, layout.block != .file { try file.stream.skip(video * perVideo * file.element.size) }
        // `read` allocates all requested bytes first, so a header that declares more than the file holds must not reach it.
        let read = bytes <= file.stream.size ? try file.stream.read(bytes) : []
        guard read.count == bytes else {
            throw MediaError.truncated(
                path: file.path, framesRead: index, reason: "the array should hold \(frames) frames")
        }
        block = file.element.isByte ? read : file.element.values(of: read).map(range.byte)
    }

    private func image(from start: Int) -> RGBImage {
        let (layout, width, height) = (file.layout, properties.width, properties.height)
        if layout.block == .frame, layout.axes.hasSuffix("HWC"), layout.extent("C") == 3 {
            return RGBImage(width: width, height: height, pixels: block)
        }
        let (row, column) = (layout.stride("H"), layout.stride("W"))
        // Grey is replicated, transparency dropped.
        let channel = layout.extent("C") == 1 ? 0 : layout.stride("C")
        var pixels: [UInt8] = []
        pixels.reserveCapacity(width * height * 3)
        for y in 0..<height {
            for x in 0..<width {
                let pixel = start + y * row + x * column
                for colour in 0..<3 { pixels.append(block[pixel + colour * channel]) }
            }
        }
        return RGBImage(width: width, height: height, pixels: pixels)
    }
}

/// The array of a `.npy` file, or the fitting one of an `.npz` archive, opened at its first element.
struct ArrayFile {
    let path: String
    let codec: String
    let element: ArrayElement
    let layout: ArrayLayout
    let stream: any ByteStream

    init(path: String) throws {
        let opened = try Self.open(path)
        let header = try Self.header(of: opened.stream, path: path)
        (self.path, codec, stream) = (path, opened.codec, opened.stream)
        // Sample batches of image generators are archives of one array without a name.
        layout = try ArrayLayout(header, areImages: opened.member == "arr_0.npy", path: path)
        guard let element = ArrayElement(header.type) else {
            throw MediaError.unsupported(
                path: path, found: "a NumPy array of type \(header.type)",
                advice: "Save the frames as uint8, or as floats in 0…1 or −1…1.")
        }
        self.element = element
        guard header.shape.allSatisfy({ $0 > 0 }) else {
            throw MediaError.noFrames(path: path, found: "an array of shape \(header.shape)")
        }
        try MediaError.checkSize(width: layout.extent("W"), height: layout.extent("H"), path: path)
        // The size in bytes must fit an Int, even for the largest type of element.
        let largestElementSize = 8
        guard Checked.product(header.shape + [largestElementSize]) != nil else {
            throw MediaError.tooLarge(path: path, found: "an array of shape \(header.shape)")
        }
    }

    /// Opens a `.npy` file, or chooses an array of an `.npz` archive: its only one, else the one called `frames`, `video` or
    /// `arr_0`, else the only one with the shape of a video.
    ///
    /// `np.savez(path, a, b)` calls its arrays `arr_0` and `arr_1`. If `arr_0` is chosen and another of these is a video too, the
    /// archive is rejected, because that video would be skipped silently.
    private static func open(_ path: String) throws -> (stream: any ByteStream, codec: String, member: String)
    {
        if case .numpy = try FileSignature(path: path) { return (try FileBytes(path: path), "npy", "") }
        let archive = try ArchiveReader.zip(ofMedia: path)
        let arrays = archive.entries.filter { $0.name.hasSuffix(".npy") }
        let preferred = ["frames.npy", "video.npy", "arr_0.npy"].compactMap { name in
            arrays.first { $0.name == name }
        }
        // Beside prompts or seeds, only one of several arrays may be a video.
        let fitting =
            preferred.isEmpty && arrays.count > 1 ? arrays.filter { isVideo($0, of: archive, path) } : []
        let onlyArray = arrays.count == 1 ? arrays.first : nil
        let onlyVideo = fitting.count == 1 ? fitting.first : nil
        guard let entry = onlyArray ?? preferred.first ?? onlyVideo else {
            let names = archive.entries.map(\.name).prefix(10).joined(separator: ", ")
            throw MediaError.notMedia(
                path: path,
                found: "a zip archive with \(arrays.count) NumPy arrays, none called frames (\(names))")
        }
        let others = arrays.filter { $0.name.hasPrefix("arr_") && $0.name != entry.name }
        if entry.name == "arr_0.npy", !others.isEmpty,
            others.contains(where: { isVideo($0, of: archive, path) })
        {
            throw MediaError.unsupported(
                path: path, found: "an archive with \(arrays.count) arrays of frames",
                advice: "Save all videos in one array (B×T×H×W×C), or each in a file of its own.")
        }
        return (try MemberBytes(entry, of: archive, path: path), "npz", entry.name)
    }

    /// The stream is left at the first element. Throws: `MediaError.notMedia` when the header is malformed.
    private static func header(of stream: any ByteStream, path: String) throws -> NumpyHeader {
        do {
            return try NumpyHeader(stream.read)
        } catch let damage as Damage {
            throw MediaError.notMedia(
                path: path, found: "a NumPy array with \(damage.found) instead of \(damage.expected)")
        }
    }

    /// The headers of all arrays in a file.
    fileprivate static func headers(in path: String) throws -> [NumpyHeader] {
        if case .numpy = try FileSignature(path: path) {
            return [try header(of: FileBytes(path: path), path: path)]
        }
        let archive = try ArchiveReader.zip(ofMedia: path)
        return try archive.entries.filter { $0.name.hasSuffix(".npy") }.map {
            try header(of: MemberBytes($0, of: archive, path: path), path: path)
        }
    }

    private static func isVideo(_ entry: ArchiveReader.Entry, of archive: ArchiveReader, _ path: String)
        -> Bool
    {
        guard let stream = try? MemberBytes(entry, of: archive, path: path),
            let header = try? header(of: stream, path: path), ArrayElement(header.type) != nil
        else { return false }
        return header.shape.count > 3 && (try? ArrayLayout(header, areImages: false, path: entry.name)) != nil
    }

    /// Statistics of all values, from which their range is inferred. One frame is not enough, as it may lack black or white.
    ///
    /// Cost: reads the file once as long as it stays the same; nothing for bytes.
    func values() throws -> ArrayValues {
        if element.isByte { return .bytes }
        let stamp = FileStamp(path: path)
        if let stamp, let known = Self.scanned.withLock({ $0[stamp] }) { return known }
        // A stream cannot be rewound, so the scan opens the file a second time.
        let found = ArrayValues(try ArrayFile(path: path).scan(), isFloat: element.isFloat)
        if let stamp { Self.scanned.withLock { $0[stamp] = found } }
        return found
    }

    private static let scanned = Mutex<[FileStamp: ArrayValues]>([:])

    /// Reads the stream to its end, and returns statistics of the values of each video.
    func scan() throws -> [ArrayValues.Tally] {
        let count = layout.extent("B")
        let perVideo = layout.shape.reduce(1, *) / count
        var videos = [ArrayValues.Tally](repeating: .init(), count: count)
        let elementsPerRead = 1 << 18
        var position = 0
        while position < perVideo * count {
            let values = element.values(of: try stream.read(element.size * elementsPerRead))
            guard !values.isEmpty else { break }
            // In Fortran order, consecutive elements belong to consecutive videos. Otherwise each video is contiguous.
            var start = 0
            while start < values.count, position < perVideo * count {
                let video = layout.isFortranOrder ? position % count : position / perVideo
                let length =
                    layout.isFortranOrder ? 1 : min(values.count - start, perVideo - position % perVideo)
                videos[video].add(values[start..<start + length])
                start += length
                position += length
            }
        }
        return videos
    }
}

/// The range of an array's pixel values: 0…255, 0…65535, 0…1 or −1…1.
enum PixelRange: Hashable {
    case bytes, words, unit, signed

    /// Converts a value to 8 bits by rounding. A 16-bit value keeps its upper 8 bits, as it does in a 16-bit image.
    func byte(_ value: Double) -> UInt8 {
        let scaled =
            switch self {
            case .bytes: value
            case .words: (value / 256).rounded(.down)
            case .unit: value * 255
            case .signed: (value + 1) * 127.5
            }
        return UInt8(min(max(scaled, 0), 255).rounded(.toNearestOrEven))
    }

    /// The note that tells the user that a file was read with this range.
    fileprivate var trait: FileTrait {
        switch self {
        case .bytes: FloatRange.bytes.trait
        case .words: "values read as 0…65535"
        case .unit: .unitRange
        case .signed: .signedRange
        }
    }
}

/// The type of an array's elements: a number of 1 to 8 bytes in either byte order.
struct ArrayElement: Equatable {
    private let kind: Character
    let size: Int
    private let isBigEndian: Bool

    /// - Parameter type: as NumPy writes it, such as `<f4`.
    init?(_ type: String) {
        let name = type == "uint8" ? "u1" : type.drop { "<>|=".contains($0) }
        guard ["u1", "u2", "u4", "u8", "i1", "i2", "i4", "i8", "f2", "f4", "f8"].contains(name),
            let kind = name.first, let size = name.last?.wholeNumberValue
        else { return nil }
        (self.kind, self.size, isBigEndian) = (kind, size, type.hasPrefix(">"))
    }

    var isByte: Bool { kind == "u" && size == 1 }
    var isFloat: Bool { kind == "f" }

    /// The numbers that bytes hold; an incomplete last one is left out.
    func values(of bytes: [UInt8]) -> [Double] {
        switch (kind, size) {
        case ("u", 1): bytes.map(Double.init)
        case ("u", 2): integers(bytes, as: UInt16.self)
        case ("u", 4): integers(bytes, as: UInt32.self)
        case ("u", _): integers(bytes, as: UInt64.self)
        case ("i", 1): integers(bytes, as: Int8.self)
        case ("i", 2): integers(bytes, as: Int16.self)
        case ("i", 4): integers(bytes, as: Int32.self)
        case ("i", _): integers(bytes, as: Int64.self)
        case (_, 2): numbers(bytes, as: UInt16.self) { Double(Float16(bitPattern: $0)) }
        case (_, 4): numbers(bytes, as: UInt32.self) { Double(Float(bitPattern: $0)) }
        default: numbers(bytes, as: UInt64.self) { Double(bitPattern: $0) }
        }
    }

    private func integers<T: FixedWidthInteger>(_ bytes: [UInt8], as type: T.Type) -> [Double] {
        numbers(bytes, as: type) { Double($0) }
    }

    private func numbers<T: FixedWidthInteger>(
        _ bytes: [UInt8], as type: T.Type, _ value: (T) -> Double
    ) -> [Double] {
        bytes.withUnsafeBytes { source in
            (0..<bytes.count / size).map { index in
                let stored = source.loadUnaligned(fromByteOffset: index * size, as: type)
                return value(isBigEndian ? T(bigEndian: stored) : T(littleEndian: stored))
            }
        }
    }
}

/// How the axes of an array of pixels are read: B videos, T frames, C channels, H rows, W columns.
struct ArrayLayout: Equatable {
    /// One letter an axis, such as `BTHWC`.
    let axes: String
    let shape: [Int]
    let isFortranOrder: Bool
    /// Whether the T pictures are no sequence.
    let areImages: Bool

    /// Infers the axes from the shape. A last axis of length 1, 3 or 4 holds the channels. Otherwise another axis of length 3
    /// does, or failing that one of length 1, then 4.
    ///
    /// - Parameter areImages: whether an array of four axes holds pictures that are no sequence.
    /// - Throws: `MediaError.unsupported` when several readings fit, or none.
    init(_ header: NumpyHeader, areImages: Bool, path: String) throws(MediaError) {
        shape = header.shape
        isFortranOrder = header.isFortranOrder
        let found = Self.readings(shape)
        guard found.count == 1 else {
            let several = found.map { "(" + $0.map { "\($0)" }.joined(separator: ", ") + ")" }
            throw MediaError.unsupported(
                path: path,
                found: "a NumPy array of shape \(shape)"
                    + (found.isEmpty ? "" : ", which may be " + several.joined(separator: " or ") + ","),
                advice:
                    "Save a video as (T, H, W, 3) and several as (B, T, H, W, 3): videos, frames, height, "
                    + "width, colours.")
        }
        axes = found[0]
        self.areImages = areImages && axes.count == 4 && axes.contains("C")
    }

    /// All orders of axes that fit a shape, such as `["THWC"]` for (16, 256, 256, 3).
    fileprivate static func readings(_ shape: [Int]) -> [String] {
        let known = [3: ["HWC", "THW"], 4: ["THWC", "TCHW", "CTHW"], 5: ["BTHWC", "BTCHW", "BCTHW"]]
        guard let layouts = known[shape.count], let last = shape.last else { return [] }
        let channelsLast = layouts[0]
        if [3, 1, 4].contains(last) { return [channelsLast] }
        // Grey frames, or one picture with its colours first.
        if shape.count == 3 { return [3, 4].contains(shape[0]) ? ["CHW", "THW"] : ["THW"] }
        for channels in [3, 1, 4] {
            let fitting = layouts.filter { layout in
                // An axis of length 4 before the frames is more likely to hold four videos than RGBA channels.
                zip(layout, shape).contains { axis, length in axis == "C" && length == channels }
                    && (channels < 4 || !layout.contains("CT"))
            }
            if !fitting.isEmpty { return fitting }
        }
        // Grey videos. A short axis is more likely to hold channels of something else, such as optical flow.
        return shape.count == 4 && shape[1] > 4 && min(shape[2], last) >= 16 ? ["BTHW"] : []
    }

    /// Elements along an axis, 1 where the array has none of that name.
    func extent(_ axis: Character) -> Int {
        for (name, length) in zip(axes, shape) where name == axis { return length }
        return 1
    }

    /// Elements between neighbours along an axis, 0 where the array has none of that name.
    func stride(_ axis: Character) -> Int {
        guard let index = Array(axes).firstIndex(of: axis) else { return 0 }
        return (isFortranOrder ? shape[..<index] : shape[(index + 1)...]).reduce(1, *)
    }

    /// What has to be read at once to have a frame: its own elements, those of its video, or all.
    enum Block { case frame, video, file }

    var block: Block {
        if isFortranOrder { return .file }
        // With channels before frames, the red values of all frames come before the first green one.
        return axes.contains("CT") ? .video : .frame
    }

    var contents: MediaContents {
        if extent("B") > 1 { return .videos(count: extent("B")) }
        if areImages && extent("T") > 1 { return .images(count: extent("T")) }
        return axes == "HWC" || areImages ? .image : .video
    }

    /// The axes as papers write them, `B×T×C×H×W`.
    var description: String { axes.map(String.init).joined(separator: "×") }
}

extension MediaContents {
    /// Whether an array file is intact, but holds no pictures. A damaged one may be a video.
    package static func isOtherArray(_ path: String) -> Bool {
        func mayBePictures(_ header: NumpyHeader) -> Bool {
            // An axis this short holds coordinates: those of points, or with three axes also of boxes and poses.
            let mostCoordinates = header.shape.count > 3 ? 2 : 4
            return ArrayElement(header.type) != nil
                && ArrayLayout.readings(header.shape).contains { axes in
                    zip(axes, header.shape).allSatisfy { !"HW".contains($0) || $1 > mostCoordinates }
                }
        }
        guard let headers = try? ArrayFile.headers(in: path), !headers.isEmpty else { return false }
        return !headers.contains(where: mayBePictures)
    }
}
