/// Writes animated GIF files, the one kind of moving picture that every Markdown viewer plays.
package enum GIFWriter {
    /// Writes a looping animation with one palette. The same frames give the same bytes.
    ///
    /// - Precondition: there is a frame, and all have one size.
    /// - Throws: `MediaError`.
    package static func write(_ frames: [RGBImage], to path: String, framesPerSecond: Double) throws {
        // GIF counts in hundredths of a second, and browsers slow down frames of less than two.
        let delay = Int(min(500, max(2, (100 / framesPerSecond).rounded())))
        let sink = try LibAVSink(
            path: path, width: frames[0].width, height: frames[0].height,
            frameRate: FrameRate(100 / Double(delay)), format: .gif(Palette(frames)), keepsOther: false)
        for frame in frames { try sink.append(frame) }
        try sink.finish()
    }
}

/// At most 256 colours for some images, chosen by median cut.
///
/// Source: Heckbert (1982), Color image quantization for frame buffer display.
struct Palette {
    /// The pixels whose colours agree in their first six bits.
    private struct Cell {
        var index: Int
        var count = 0.0
        var sum = SIMD3<Double>.zero

        var mean: SIMD3<Double> { sum / count }
    }

    /// Neighbours in the array of all cells.
    private struct Box {
        let range: Range<Int>
        let mean: SIMD3<Double>
        /// The sum of squared distances from the mean, in each channel.
        let error: SIMD3<Double>

        init(_ range: Range<Int>, of cells: [Cell]) {
            self.range = range
            var sum = SIMD3<Double>.zero
            var count = 0.0
            for position in range {
                sum += cells[position].sum
                count += cells[position].count
            }
            mean = sum / count
            var error = SIMD3<Double>.zero
            for position in range {
                let distance = cells[position].mean - mean
                error += distance * distance * cells[position].count
            }
            self.error = error
        }
    }

    private static let cellCount = 1 << 18

    /// As `0xAARRGGBB`.
    private(set) var colours: [UInt32] = []
    /// The colour of each cell.
    private var entries = [UInt8](repeating: 0, count: cellCount)

    init(_ images: [RGBImage]) {
        var cells = Self.occupiedCells(of: images)
        var boxes = [Box(cells.indices, of: cells)]
        var high: [Cell] = []
        high.reserveCapacity(cells.count)
        while boxes.count < 256,
            let worst = boxes.indices.max(by: { boxes[$0].error.sum() < boxes[$1].error.sum() })
        {
            let box = boxes[worst]
            let channel = (0..<3).max { box.error[$0] < box.error[$1] } ?? 0
            // Both halves keep their order, which the rounding of their errors depends on.
            var middle = box.range.lowerBound
            high.removeAll(keepingCapacity: true)
            for position in box.range {
                let cell = cells[position]
                if cell.sum[channel] / cell.count <= box.mean[channel] {
                    cells[middle] = cell
                    middle += 1
                } else {
                    high.append(cell)
                }
            }
            cells.replaceSubrange(middle..<box.range.upperBound, with: high)
            guard !high.isEmpty, high.count < box.range.count else { break }
            boxes[worst] = Box(box.range.lowerBound..<middle, of: cells)
            boxes.append(Box(middle..<box.range.upperBound, of: cells))
        }
        for (entry, box) in boxes.enumerated() {
            let colour = SIMD3<UInt32>(box.mean.rounded(.toNearestOrEven))
            colours.append(0xFF00_0000 | colour.x << 16 | colour.y << 8 | colour.z)
            for position in box.range { entries[cells[position].index] = UInt8(entry) }
        }
    }

    /// The cells that have a pixel, in the order of their indices. Most pictures leave most cells empty.
    private static func occupiedCells(of images: [RGBImage]) -> [Cell] {
        var counts = [Int32](repeating: 0, count: cellCount)
        forEachRun(in: images) { colour, length in counts[cell(colour.x, colour.y, colour.z)] += Int32(length)
        }
        var cells: [Cell] = []
        cells.reserveCapacity(counts.count { $0 > 0 })
        var positions = consume counts
        for index in positions.indices where positions[index] > 0 {
            cells.append(Cell(index: index, count: Double(positions[index])))
            positions[index] = Int32(cells.count - 1)
        }
        forEachRun(in: images) { colour, length in
            let values = SIMD3(Double(colour.x), Double(colour.y), Double(colour.z))
            cells[Int(positions[cell(colour.x, colour.y, colour.z)])].sum += Double(length) * values
        }
        return cells
    }

    /// Visits runs of equal pixels, since backgrounds make up much of a picture.
    @inline(__always)
    private static func forEachRun(in images: [RGBImage], _ visit: (SIMD3<UInt8>, _ length: Int) -> Void) {
        for image in images {
            image.pixels.withUnsafeBufferPointer { pixels in
                var start = 0
                while start < pixels.count {
                    var end = start + 3
                    while end < pixels.count, pixels[end] == pixels[start],
                        pixels[end + 1] == pixels[start + 1],
                        pixels[end + 2] == pixels[start + 2]
                    {
                        end += 3
                    }
                    visit(SIMD3(pixels[start], pixels[start + 1], pixels[start + 2]), (end - start) / 3)
                    start = end
                }
            }
        }
    }

    private static func cell(_ red: UInt8, _ green: UInt8, _ blue: UInt8) -> Int {
        Int(red >> 2) << 12 | Int(green >> 2) << 6 | Int(blue >> 2)
    }

    /// The position in `colours` of a colour that the images have.
    func entry(_ red: UInt8, _ green: UInt8, _ blue: UInt8) -> UInt8 { entries[Self.cell(red, green, blue)] }
}
