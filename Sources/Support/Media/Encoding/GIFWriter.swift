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

    private struct Box {
        let cells: [Cell]
        let mean: SIMD3<Double>
        /// The sum of squared distances from the mean, in each channel.
        let error: SIMD3<Double>

        init(_ cells: [Cell]) {
            self.cells = cells
            let mean = cells.reduce(SIMD3<Double>.zero) { $0 + $1.sum } / cells.reduce(0) { $0 + $1.count }
            self.mean = mean
            error = cells.reduce(.zero) { $0 + ($1.mean - mean) * ($1.mean - mean) * $1.count }
        }
    }

    /// As `0xAARRGGBB`.
    private(set) var colours: [UInt32] = []
    /// The colour of each cell.
    private var entries = [UInt8](repeating: 0, count: 1 << 18)

    init(_ images: [RGBImage]) {
        var cells = entries.indices.map { Cell(index: $0) }
        for image in images {
            let pixels = image.pixels
            for start in stride(from: 0, to: pixels.count, by: 3) {
                let index = Self.cell(pixels[start], pixels[start + 1], pixels[start + 2])
                cells[index].count += 1
                cells[index].sum += SIMD3(
                    Double(pixels[start]), Double(pixels[start + 1]), Double(pixels[start + 2]))
            }
        }
        var boxes = [Box(cells.filter { $0.count > 0 })]
        while boxes.count < 256,
            let worst = boxes.indices.max(by: { boxes[$0].error.sum() < boxes[$1].error.sum() })
        {
            let box = boxes[worst]
            let channel = (0..<3).max { box.error[$0] < box.error[$1] } ?? 0
            let low = box.cells.filter { $0.mean[channel] <= box.mean[channel] }
            guard !low.isEmpty, low.count < box.cells.count else { break }
            boxes[worst] = Box(low)
            boxes.append(Box(box.cells.filter { $0.mean[channel] > box.mean[channel] }))
        }
        for (entry, box) in boxes.enumerated() {
            let colour = SIMD3<UInt32>(box.mean.rounded(.toNearestOrEven))
            colours.append(0xFF00_0000 | colour.x << 16 | colour.y << 8 | colour.z)
            for cell in box.cells { entries[cell.index] = UInt8(entry) }
        }
    }

    private static func cell(_ red: UInt8, _ green: UInt8, _ blue: UInt8) -> Int {
        Int(red >> 2) << 12 | Int(green >> 2) << 6 | Int(blue >> 2)
    }

    /// The position in `colours` of a colour that the images have.
    func entry(_ red: UInt8, _ green: UInt8, _ blue: UInt8) -> UInt8 { entries[Self.cell(red, green, blue)] }
}
