import Media

/// The region of a reference video's frames that a model was shown, after its input image was cropped, stretched or padded.
///
/// For example, a model that makes square videos from a 640×360 image may have seen only its central 360×360 pixels. The
/// reference frames must be cut in the same way before they are compared with its videos. `WindowMatch` finds out which way a
/// model used.
package struct ReferenceWindow: Sendable, Hashable, Codable {
    /// How a model brings its input image to the shape of its videos, the most common way first.
    package enum Fit: String, Sendable, Codable, CaseIterable {
        /// The largest centred part of that shape.
        case crop
        /// The whole image, distorted.
        case stretch
        /// The whole image between black bars.
        case pad
        /// ConsistI2V's rule: the shorter side gets the video's height, and the centre is cropped or padded.
        case shortSide = "short-side"
    }

    package struct Size: Sendable, Hashable, Codable, CustomStringConvertible {
        package var width: Int
        package var height: Int

        package init(width: Int, height: Int) {
            self.width = width
            self.height = height
        }

        package init(of image: RGBImage) { self.init(width: image.width, height: image.height) }

        package var description: String { "\(width)×\(height)" }
    }

    /// The user's crop, which is applied first.
    package let crop: FrameCrop?
    package let fit: Fit

    package init(crop: FrameCrop?, fit: Fit) {
        self.crop = crop
        self.fit = fit
    }
}

extension ReferenceWindow.Fit {
    package typealias Size = ReferenceWindow.Size

    /// The size of the centred window in pixels of the real frame. A side that exceeds the frame is padded.
    package func windowSize(in real: Size, for video: Size) -> Size {
        let across = Double(real.width) / Double(video.width)
        let down = Double(real.height) / Double(video.height)
        let scale: Double
        switch self {
        case .stretch: return real
        case .crop: scale = min(across, down)
        case .pad: scale = max(across, down)
        case .shortSide: scale = Double(min(real.width, real.height)) / Double(video.height)
        }
        func scaled(_ side: Int) -> Int { max(1, Int((Double(side) * scale).rounded())) }
        return Size(width: scaled(video.width), height: scaled(video.height))
    }

    /// A real frame at the size of a video. It is cropped first, because the filter would mix in pixels outside the window.
    package func frame(_ real: RGBImage, size: Size) -> RGBImage {
        let window = window(of: real, for: size)
        guard Size(of: window) != size else { return window }
        return Resize.pilBicubic(window, width: size.width, height: size.height)
    }

    fileprivate func window(of real: RGBImage, for video: Size) -> RGBImage {
        let size = windowSize(in: Size(of: real), for: video)
        return real.window(
            x: (real.width - size.width) / 2, y: (real.height - size.height) / 2, width: size.width,
            height: size.height)
    }
}

/// Measures how well an image matches a reference frame, and under which fits (crop, stretch or pad).
package struct WindowMatch: Sendable, Codable {
    package enum Likeness: Int, Sendable, Codable, Comparable {
        case unrelated, loose, similar
        /// The image was only resized or compressed, and has enough detail to be recognised.
        case same

        package static func < (one: Self, other: Self) -> Bool { one.rawValue < other.rawValue }
    }

    /// The distance between the `ImagePattern`s of the image and of the nearest window.
    package let distance: Float
    /// The nearest windows, in the order of `allCases`.
    package let bestFits: [ReferenceWindow.Fit]
    private let isPlain: Bool

    /// A first frame shows a window up to this distance, a correlation of 0.95.
    private static let largestDistance: Float = 0.32

    package init(_ image: RGBImage, real: RGBImage) {
        let pattern = GreyImage(image).pattern
        let fits = ReferenceWindow.Fit.allCases
        let distances = fits.map { fit in
            let window = fit.window(of: real, for: .init(of: image))
            return pattern.distance(toNearestOf: [GreyImage(window).pattern])
        }
        distance = distances.min() ?? .infinity
        let limit = Self.limit(beside: distance)
        bestFits = fits.indices.filter { distances[$0] <= limit }.map { fits[$0] }
        isPlain = pattern.isPlain
    }

    /// Models redraw their first frame, so a slightly smaller distance proves nothing.
    private static func limit(beside distance: Float) -> Float { 1.5 * distance + 0.02 }

    /// Whether the nearest window explains the image as well as another view at this distance does.
    package func isAsClose(as other: Float) -> Bool { distance <= Self.limit(beside: other) }

    /// The fits that explain the image: several if the frames cannot tell them apart, and none if it shows something else.
    package var fits: [ReferenceWindow.Fit] { likeness >= .similar ? bestFits : [] }

    package var likeness: Likeness {
        if distance <= FirstFrames.sameImage, !isPlain { return .same }
        if distance <= Self.largestDistance { return .similar }
        return distance <= FirstFrames.unrelatedImage ? .loose : .unrelated
    }
}

extension RGBImage {
    /// - Throws: `MediaError.unsupported` if the crop does not fit.
    package func cropped(to crop: FrameCrop?, of path: String) throws -> RGBImage {
        guard let crop else { return self }
        guard let part = crop.window(width: width, height: height) else {
            throw MediaError.unsupported(
                path: path, found: "the crop \(crop) of frames of \(width)×\(height)",
                advice: "Choose a crop that fits, or give each model its own with --crop NAME=VALUE.")
        }
        return window(x: part.x, y: part.y, width: part.width, height: part.height)
    }
}
