/// A few kilobytes that describe one frame, for checks that run on every frame of every video.
///
/// Cost: reads up to 20,000 pixels. Only a frame that looks uniform is read in full.
package struct FrameSummary: Sendable {
    /// Pixels on a regular grid. They are not averaged, so noise counts as it does in the whole frame.
    package let grid: PixelGrid
    let thumbnail: Thumbnail
    /// Whether all pixels have the same colour, apart from compression noise.
    package let isUniform: Bool

    /// The largest value of a channel that counts as black in compressed video.
    package static let black: UInt8 = 24

    package init(_ frame: RGBImage) {
        grid = PixelGrid(frame)
        thumbnail = Thumbnail(frame)
        // The thumbnail may miss a small object on a plain background.
        isUniform = thumbnail.range <= 8 && Self.isUniform(frame.pixels, around: thumbnail.meanColour)
    }

    private static func isUniform(_ pixels: [UInt8], around colour: Thumbnail.Colour) -> Bool {
        pixels.withUnsafeBufferPointer { values in
            (0..<3).allSatisfy { channel in
                let mean = Int(colour[channel].rounded())
                return stride(from: channel, to: values.count, by: 3).allSatisfy {
                    abs(Int(values[$0]) - mean) <= 16
                }
            }
        }
    }
}

/// 32×32 pixels of an image, or of a part of it, at regular distances.
package struct PixelGrid: Sendable {
    private static let side = 32
    /// Red, green and blue of each point, row by row.
    package let values: [UInt8]

    /// - Parameter window: lies inside the image; nil for all of it.
    package init(_ image: RGBImage, in window: FrameCrop.Window? = nil) {
        let window = window ?? FrameCrop.Window(x: 0, y: 0, width: image.width, height: image.height)
        let side = Self.side
        values = image.pixels.withUnsafeBufferPointer { pixels in
            [UInt8](unsafeUninitializedCapacity: 3 * side * side) { values, count in
                for row in 0..<side {
                    let y = window.y + (2 * row + 1) * window.height / (2 * side)
                    for column in 0..<side {
                        let x = window.x + (2 * column + 1) * window.width / (2 * side)
                        for channel in 0..<3 {
                            values[count + channel] = pixels[3 * (y * image.width + x) + channel]
                        }
                        count += 3
                    }
                }
            }
        }
    }

    /// The mean absolute deviation of the values from the mean of their channel, 0…255.
    var contrast: Double {
        var total = 0.0
        for channel in 0..<3 {
            let levels = stride(from: channel, to: values.count, by: 3).map { Double(values[$0]) }
            let mean = levels.reduce(0, +) / Double(levels.count)
            total += levels.reduce(0) { $0 + abs($1 - mean) }
        }
        return total / Double(values.count)
    }

    /// The mean absolute difference of the brightness, 0…255. Codecs keep that far better than the colours.
    func lumaDifference(to other: PixelGrid) -> Double {
        var sum = 0
        for red in stride(from: 0, to: values.count, by: 3) {
            func difference(_ channel: Int) -> Int {
                Int(values[red + channel]) - Int(other.values[red + channel])
            }
            sum += abs(299 * difference(0) + 587 * difference(1) + 114 * difference(2))
        }
        return Double(sum) / Double(1000 * values.count / 3)
    }

    /// The mean squared difference of the values. Noise adds the same amount to it, whichever grid is compared.
    func squaredDifference(to other: PixelGrid) -> Double {
        let sum = values.withUnsafeBufferPointer { one in
            other.values.withUnsafeBufferPointer { other in
                var sum: Int32 = 0
                for index in one.indices {
                    let difference = Int32(one[index]) &- Int32(other[index])
                    sum &+= difference &* difference
                }
                return sum
            }
        }
        return Double(sum) / Double(values.count)
    }

    /// The mean absolute difference of the values, 0…255.
    package func difference(to other: PixelGrid) -> Double {
        let sum = values.withUnsafeBufferPointer { one in
            other.values.withUnsafeBufferPointer { other in
                var sum: UInt32 = 0
                for index in one.indices {
                    sum &+= UInt32(max(one[index], other[index]) &- min(one[index], other[index]))
                }
                return sum
            }
        }
        return Double(sum) / Double(values.count)
    }
}
