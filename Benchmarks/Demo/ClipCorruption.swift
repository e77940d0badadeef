import Media

/// A corruption of adjustable strength, to which some metric should respond.
package enum ClipCorruption: String, Sendable, CaseIterable, Codable {
    /// Independent noise in every frame, standard deviation up to 60 levels.
    case noise
    /// Every frame smoothed, standard deviation up to 2.8 pixels.
    case blur
    /// Every frame but the first shifted by up to 8 pixels, at random.
    case jitter
    /// Some or all frames are reordered.
    case shuffle
    /// The last frames, up to all but the first, repeat the one before them.
    case freeze
    /// The last frames, up to all but the first, are those of another clip.
    case subjectSwap = "subject swap"
    /// Some or all clips get the caption of another clip.
    case captionSwap = "caption swap"

    /// Returns the corrupted frames of a clip.
    ///
    /// A pure function of its arguments, alike on every machine. `captionSwap` leaves frames alone.
    ///
    /// - Parameter degree: 0 (nothing) to 1.
    /// - Parameter other: the clip that `subjectSwap` takes frames from; as long and large as `frames`.
    /// - Parameter seed: the seed of the random choices.
    package func applied(
        to frames: [RGBImage], degree: Double, other: [RGBImage], seed: UInt64
    ) -> [RGBImage] {
        precondition((0...1).contains(degree), "degree \(degree)")
        guard degree > 0, !frames.isEmpty else { return frames }
        var random = DemoRandom(rawValue, seed: seed)
        let replacedFrames = Int((degree * Double(frames.count - 1)).rounded())
        switch self {
        case .noise: return frames.map { $0.noisy(deviation: 60 * degree, random: &random) }
        case .blur: return frames.map { $0.smoothed(passes: Int((16 * degree).rounded())) }
        case .jitter:
            let largestShift = Int((8 * degree).rounded())
            return frames.enumerated().map { index, frame in
                let right = random.below(2 * largestShift + 1) - largestShift
                let down = random.below(2 * largestShift + 1) - largestShift
                return index == 0 ? frame : frame.shifted(right: right, down: down)
            }
        case .shuffle: return Self.reordered(frames, degree: degree, random: &random)
        case .freeze:
            let kept = frames.count - replacedFrames
            return (0..<frames.count).map { frames[min($0, kept - 1)] }
        case .subjectSwap:
            let kept = frames.count - replacedFrames
            return (0..<frames.count).map { $0 < kept ? frames[$0] : other[$0] }
        case .captionSwap: return frames
        }
    }

    /// Whether `captionSwap` gives clip `number` of `count` the words of another; the share of such clips is the degree.
    package static func swapsCaption(ofClip number: Int, of count: Int, degree: Double) -> Bool {
        Double(number) < degree * Double(count)
    }

    /// Returns the frames with a random subset of them permuted cyclically.
    private static func reordered(
        _ frames: [RGBImage], degree: Double, random: inout DemoRandom
    ) -> [RGBImage] {
        var positions = Array(frames.indices)
        for index in positions.indices.reversed() { positions.swapAt(index, random.below(index + 1)) }
        let moved = Array(positions.prefix(max(2, Int((degree * Double(frames.count)).rounded()))))
        var result = frames
        for (index, position) in moved.enumerated() {
            result[position] = frames[moved[(index + 1) % moved.count]]
        }
        return result
    }
}

extension RGBImage {
    /// A picture of independent, evenly spread bytes; a pure function of its arguments.
    package static func uniformNoise(width: Int, height: Int, seed: UInt64) -> RGBImage {
        var random = DemoRandom("uniform noise", seed: seed)
        return RGBImage(
            width: width, height: height,
            pixels: (0..<width * height * 3).map { _ in UInt8(random.below(256)) })
    }

    /// Adds noise. The sum of twelve uniform draws is nearly normal, and the same on every machine.
    fileprivate func noisy(deviation: Double, random: inout DemoRandom) -> RGBImage {
        var result = pixels
        for index in result.indices {
            var sum = -6.0
            for _ in 0..<12 { sum += random.unit() }
            let level = (Double(pixels[index]) + deviation * sum + 0.5).rounded(.down)
            result[index] = UInt8(min(255, max(0, level)))
        }
        return RGBImage(width: width, height: height, pixels: result)
    }

    /// Passes of the weights ¼, ½, ¼ down and across; each adds half a squared pixel of variance. Edges are repeated.
    fileprivate func smoothed(passes: Int) -> RGBImage {
        var levels = pixels.map(Double.init)
        for _ in 0..<passes {
            for (step, length) in [(3, width), (3 * width, height)] {
                let before = levels
                for index in levels.indices {
                    let position = index / step % length
                    let previous = before[position == 0 ? index : index - step]
                    let next = before[position == length - 1 ? index : index + step]
                    levels[index] = 0.25 * previous + 0.5 * before[index] + 0.25 * next
                }
            }
        }
        return RGBImage(width: width, height: height, pixels: levels.map { UInt8(($0 + 0.5).rounded(.down)) })
    }

    /// Shifts the image, and fills the gap by repeating its edges.
    fileprivate func shifted(right: Int, down: Int) -> RGBImage {
        var result = pixels
        for row in 0..<height {
            for column in 0..<width {
                let source =
                    min(max(row - down, 0), height - 1) * width + min(max(column - right, 0), width - 1)
                for channel in 0..<3 {
                    result[(row * width + column) * 3 + channel] = pixels[source * 3 + channel]
                }
            }
        }
        return RGBImage(width: width, height: height, pixels: result)
    }
}
