/// How an AVIF image is to be shown. libav decodes its pixels, but older versions ignore these boxes.
///
/// Source: ISO/IEC 23008-12, the item properties `irot`, `imir` and `clap`, and the derived image `grid`.
struct AVIFProperties {
    /// Why the decoded pixels are not the picture; nil if they are, once turned.
    private(set) var unsupported: String?
    /// Quarter turns, anticlockwise.
    private var turns = 0
    /// After turning: 0 exchanges top and bottom, 1 left and right.
    private var mirrorAxis: Int?

    init(_ file: ImageBytes) {
        read(file, 0..<file.size, depth: 0)
    }

    var orientation: Orientation {
        let exif =
            switch mirrorAxis {
            case nil: [1, 8, 3, 6]
            case 0?: [4, 5, 2, 7]
            default: [2, 7, 4, 5]
            }
        return Orientation(exif: exif[turns]) ?? .upright
    }

    /// Boxes have a 32-bit size, a type and their contents. Some begin with a version and flags.
    private mutating func read(_ file: ImageBytes, _ range: Range<Int>, depth: Int) {
        var position = range.lowerBound
        while depth < 4, let size = file.bigEndian(position, 4), size >= 8,
            position + size <= range.upperBound
        {
            let contents = position + 8
            let end = position + size
            func isType(_ name: String) -> Bool { file.has(name, at: position + 4) }
            func readChildren(skipping bytes: Int) {
                read(file, min(contents + bytes, end)..<end, depth: depth + 1)
            }
            let version = file.bigEndian(contents, 1) ?? 0
            if isType("meta") { readChildren(skipping: 4) }
            if isType("iprp") || isType("ipco") { readChildren(skipping: 0) }
            if isType("iinf") { readChildren(skipping: version == 0 ? 6 : 8) }
            if isType("irot") { turns = version & 3 }
            if isType("imir") { mirrorAxis = version & 1 }
            if isType("clap") { unsupported = "an AVIF image with a crop" }
            if isType("infe"), file.has("grid", at: contents + (version == 2 ? 8 : 10)) {
                unsupported = "an AVIF image made of tiles"
            }
            position = end
        }
    }
}
