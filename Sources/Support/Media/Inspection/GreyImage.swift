/// An image reduced to 128×128 grey levels, to recognise it after a model has resized, cropped, blurred or tinted it.
package struct GreyImage: Sendable {
    /// A part of an image, in fractions of its width and height. What lies outside the image is black.
    struct Window {
        var width = 1.0
        var height = 1.0
        /// From 0 (at the left or upper border) to 1 (at the opposite one).
        var horizontalPosition = 0.5
        var verticalPosition = 0.5

        /// Windows of this shape from its full size down to half of it, at 5×5 positions each.
        var crops: [Window] {
            let positions = stride(from: 0.0, through: 1, by: 0.25)
            return stride(from: 1.0, through: 0.5, by: -1.0 / 8).flatMap { zoom in
                positions.flatMap { horizontal in
                    positions.map { vertical in
                        Window(
                            width: zoom * width, height: zoom * height, horizontalPosition: horizontal,
                            verticalPosition: vertical)
                    }
                }
            }
        }

        /// The windows inside the image that are a little larger, smaller or further to one side.
        func neighbours(step: Double) -> [Window] {
            [-step, step].flatMap { change -> [Window] in
                var zoomed = self
                zoomed.width = min(1, width * (1 + change))
                zoomed.height = min(1, height * (1 + change))
                var across = self
                across.horizontalPosition = max(0, min(1, horizontalPosition + 2 * change))
                var down = self
                down.verticalPosition = max(0, min(1, verticalPosition + 2 * change))
                return [zoomed, across, down]
            }
        }
    }

    private static let side = 128

    /// Width over height of the original.
    package let aspectRatio: Double
    /// Row by row.
    private let levels: [UInt8]

    package init(_ image: RGBImage) {
        aspectRatio = Double(image.width) / Double(image.height)
        let columns = Self.ranges(along: image.width)
        let rows = Self.ranges(along: image.height)
        var levels = [UInt8](repeating: 0, count: Self.side * Self.side)
        // Adding whole lines first lets the compiler vectorise most of the work.
        var sums = [UInt32](repeating: 0, count: 3 * image.width)
        image.pixels.withUnsafeBufferPointer { pixels in
            sums.withUnsafeMutableBufferPointer { sums in
                for (row, lines) in rows.enumerated() {
                    sums.update(repeating: 0)
                    for line in lines {
                        let start = line * sums.count
                        for index in sums.indices { sums[index] &+= UInt32(pixels[start &+ index]) }
                    }
                    for (column, range) in columns.enumerated() {
                        var sum: UInt32 = 0
                        for pixel in range {
                            sum &+= sums[3 &* pixel] &+ sums[3 &* pixel &+ 1] &+ sums[3 &* pixel &+ 2]
                        }
                        let count = UInt32(3 * lines.count * range.count)
                        levels[row * Self.side + column] = UInt8((sum + count / 2) / count)
                    }
                }
            }
        }
        self.levels = levels
    }

    /// The pixels that each level is the mean of; at least one.
    private static func ranges(along length: Int) -> [Range<Int>] {
        (0..<side).map { index in
            guard length > side else {
                let nearest = (2 * index + 1) * length / (2 * side)
                return nearest..<nearest + 1
            }
            return (index * length + side / 2) / side..<((index + 1) * length + side / 2) / side
        }
    }

    /// The pattern of the whole image.
    package var pattern: ImagePattern { pattern(in: Window()) }

    /// The pattern of a part, given in fractions of the width and height.
    ///
    /// - Parameter position: from 0 (in the upper left corner) to 1 (in the lower right one).
    package func pattern(width: Double, height: Double, at position: Double) -> ImagePattern {
        pattern(
            in: Window(width: width, height: height, horizontalPosition: position, verticalPosition: position)
        )
    }

    /// The patterns of the usual ways to fit the image into a video: stretched, cropped to its centre, and between black bars.
    package func patterns(fittedTo aspectRatio: Double) -> [ImagePattern] {
        let crop = largestWindow(of: aspectRatio)
        guard min(crop.width, crop.height) < 0.99 else { return [pattern] }
        let padded = Window(width: 1 / crop.height, height: 1 / crop.width)
        return [pattern, pattern(in: crop), pattern(in: padded)]
    }

    /// How close a frame comes to the less usual views of this image: zoomed in, cropped off centre, or between bars of any
    /// colour. Cost: about 350 patterns, and 600 if `refines`.
    ///
    /// - Parameter refines: whether to adjust the best crops further. Then a crop also fits other frames of a camera pan.
    package func distanceOfAnyView(from frame: GreyImage, refines: Bool) -> Float {
        let fractions = stride(from: 1.0, through: 0.5, by: -1.0 / 16)
        var windows = fractions.flatMap { width in fractions.map { Window(width: width, height: $0) } }
        // A crop has the shape of the video, or it keeps that of the image and is stretched.
        windows += largestWindow(of: frame.aspectRatio).crops + Window().crops
        let inside = frame.largestWindow(of: aspectRatio)
        let betweenBars = fractions.map { Window(width: $0 * inside.width, height: $0 * inside.height) }
        return min(
            distance(from: frame.pattern, inBestOf: windows, refines: refines),
            frame.distance(from: pattern, inBestOf: betweenBars, refines: refines))
    }

    /// Whether no view of this image resembles a frame. A plain image says nothing about that.
    package func isUnlike(_ frame: GreyImage) -> Bool {
        guard !pattern.isPlain,
            frame.pattern.distance(toNearestOf: patterns(fittedTo: frame.aspectRatio))
                > ImagePattern.unrelatedDistance
        else { return false }
        return distanceOfAnyView(from: frame, refines: true) > Self.unrelatedView
    }

    /// Among hundreds of views, one fits an unrelated image somewhat by chance. It stays beyond this, a correlation of 0.75.
    package static let unrelatedView: Float = 0.7

    private struct Fit {
        var window: Window
        var distance: Float
    }

    private func distance(from target: ImagePattern, inBestOf windows: [Window], refines: Bool) -> Float {
        func fit(_ window: Window) -> Fit {
            Fit(window: window, distance: target.distance(to: pattern(in: window)))
        }
        let best = windows.map(fit).sorted { $0.distance < $1.distance }.prefix(3)
        let refined = best.map { start in
            var current = start
            for step in refines ? [0.04, 0.04, 0.04, 0.02, 0.02, 0.02, 0.01] : [] {
                for neighbour in current.window.neighbours(step: step).map(fit)
                where neighbour.distance < current.distance {
                    current = neighbour
                }
            }
            return current.distance
        }
        return refined.min() ?? .infinity
    }

    private func largestWindow(of aspectRatio: Double) -> Window {
        Window(width: min(1, aspectRatio / self.aspectRatio), height: min(1, self.aspectRatio / aspectRatio))
    }

    private func pattern(in window: Window) -> ImagePattern {
        let rows = Self.resampled(
            levels.map(Float.init), length: window.height, position: window.verticalPosition)
        let cells = Self.resampled(rows, length: window.width, position: window.horizontalPosition)
        return ImagePattern(cells: cells)
    }

    /// Averages the rows of a window into `ImagePattern.side` rows, and transposes the result: `[side, N]` → `[N, cells]`.
    private static func resampled(_ values: [Float], length: Double, position: Double) -> [Float] {
        let cells = ImagePattern.side
        let width = values.count / side
        let step = length * Double(side) / Double(cells)
        let start = position * (1 - length) * Double(side)
        var result = [Float](repeating: 0, count: width * cells)
        values.withUnsafeBufferPointer { values in
            result.withUnsafeMutableBufferPointer { result in
                for cell in 0..<cells {
                    let top = start + Double(cell) * step
                    let touched = Int(top.rounded(.down))..<Int((top + step).rounded(.up))
                    for row in touched.clamped(to: 0..<side) {
                        let weight = Float((min(top + step, Double(row + 1)) - max(top, Double(row))) / step)
                        for column in 0..<width {
                            result[column * cells + cell] += weight * values[row * width + column]
                        }
                    }
                }
            }
        }
        return result
    }
}

/// The brightness of 32×32 cells of an image, without its mean and contrast.
package struct ImagePattern: Sendable {
    /// Beyond this distance, a correlation of 0.6, images have nothing to do with each other.
    package static let unrelatedDistance: Float = 0.9

    fileprivate static let side = 32
    /// A nearly plain image is not scaled up further than one of this contrast, which would only amplify its noise.
    private static let lowestContrast: Float = 4

    private let cells: [SIMD16<Float>]
    /// The means of 4×4 blocks of cells. Two outlines are never further apart than their patterns.
    fileprivate let outline: SIMD16<Float>
    /// The mean that was removed, in 8-bit pixel values.
    package let brightness: Float
    /// Whether the image shows too little to be recognised, like a black frame.
    package let isPlain: Bool

    fileprivate init(cells: [Float]) {
        let mean = cells.reduce(0, +) / Float(cells.count)
        let variance = cells.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / Float(cells.count)
        let contrast = max(variance.squareRoot(), Self.lowestContrast)
        self.cells = stride(from: 0, to: cells.count, by: 16).map { start in
            (SIMD16(cells[start..<start + 16]) - mean) / contrast
        }
        brightness = mean
        isPlain = contrast == Self.lowestContrast

        let block = Self.side / 4
        var sums = SIMD16<Float>.zero
        for (index, cell) in cells.enumerated() {
            sums[index / Self.side / block * 4 + index % Self.side / block] += cell
        }
        outline = (sums / Float(block * block) - mean) / contrast
    }

    /// √(2 − 2r) for a correlation r of the cells: 0 for equal images, about 1.4 for unrelated ones.
    func distance(to other: ImagePattern) -> Float {
        var squares = SIMD16<Float>.zero
        for index in cells.indices {
            let difference = cells[index] - other.cells[index]
            squares += difference * difference
        }
        return (squares.sum() / Float(Self.side * Self.side)).squareRoot()
    }

    /// Infinite if there are none.
    package func distance(toNearestOf others: [ImagePattern]) -> Float {
        others.map(distance).min() ?? .infinity
    }
}

/// Finds similar images among thousands. Their outlines rule out most of them at 1/64 of the cost of a comparison.
package struct PatternIndex: Sendable {
    private var patterns: [ImagePattern] = []
    private var outlines: [SIMD16<Float>] = []
    private var images: [Int] = []

    package init() {}

    package mutating func add(_ views: [ImagePattern], ofImage image: Int) {
        patterns += views
        outlines += views.map(\.outline)
        images += views.map { _ in image }
    }

    /// The distance of each image that has a view within the limit.
    package func images(within limit: Float, of pattern: ImagePattern) -> [Int: Float] {
        var found: [Int: Float] = [:]
        for index in outlines.indices {
            let difference = outlines[index] - pattern.outline
            // The root mean square over the 16 blocks is compared with the limit, without taking the root.
            guard (difference * difference).sum() <= 16 * limit * limit else { continue }
            let distance = pattern.distance(to: patterns[index])
            if distance <= found[images[index]] ?? limit { found[images[index]] = distance }
        }
        return found
    }
}
