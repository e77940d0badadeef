import Media
import Tensor

/// How an input image gets the size of the video.
package enum ImageFit: String, Sendable, Codable, CaseIterable {
    /// The rule of the authors' script: the shorter side gets the video's height.
    case shortSide = "short-side"
    /// The rule of their web demo: the largest centred part that has the video's shape.
    case crop

    package static let option = "image-fit"
}

/// Resizes and crops any image to the model's first frame.
///
/// Bytes are scaled to [0, 1]. The image is resized as `fit` says (bilinear, without antialiasing as in the reference, so large
/// photographs show aliasing). The centre is cropped to the target size, with zero padding for smaller images. The result is
/// `(x - 0.5) / 0.5`.
/// Shapes: result `[1, height, width, 3]` in [-1, 1].
/// Source: released inference code (torchvision `Resize` without antialias, `CenterCrop`).
package struct FirstFramePreparation: Sendable, Hashable {
    package var height: Int
    package var width: Int
    package var fit: ImageFit

    package init(height: Int, width: Int, fit: ImageFit = .shortSide) {
        self.height = height
        self.width = width
        self.fit = fit
    }

    package func callAsFunction(_ image: RGBImage) -> Tensor {
        let resized = Self.unitRange(image, size(ofWidth: image.width, height: image.height, by: fit))
        return Framing.centreCrop(resized, width: width, height: height).mapped { ($0 - 0.5) / 0.5 }
            .reshaped([1, height, width, 3])
    }

    /// An image whose shorter side is `shortSide`, not cropped: `[H, W, 3]` in [-1, 1].
    static func resized(_ image: RGBImage, shortSide: Int) -> Tensor {
        let size = Framing.shortSide(shortSide, width: image.width, height: image.height)
        return unitRange(image, Size(width: size.width, height: size.height)).mapped { ($0 - 0.5) / 0.5 }
    }

    /// Says so if most of an image of this size is cut off.
    package func warning(forWidth imageWidth: Int, height imageHeight: Int) -> String? {
        let resized = size(ofWidth: imageWidth, height: imageHeight, by: fit)
        let keptShare = Double(min(resized.width, width) * height) / Double(resized.width * resized.height)
        guard keptShare < 0.5 else { return nil }
        return "only the middle \(Int((100 * keptShare).rounded())) % of the image is used"
    }

    private struct Size {
        var width: Int
        var height: Int
    }

    /// The size of an image before its centre is cropped.
    private func size(ofWidth imageWidth: Int, height imageHeight: Int, by fit: ImageFit) -> Size {
        guard fit == .crop else {
            let size = Framing.shortSide(height, width: imageWidth, height: imageHeight)
            return Size(width: size.width, height: size.height)
        }
        return imageWidth * height >= imageHeight * width
            ? Size(width: height * imageWidth / imageHeight, height: height)
            : Size(width: width, height: width * imageHeight / imageWidth)
    }

    private static func unitRange(_ image: RGBImage, _ size: Size) -> Tensor {
        Resize.torchBilinear(image.tensor(dividedBy: 255), height: size.height, width: size.width)
    }
}

/// The settings of a generator that resizes its input image.
protocol FittingSettings: GeneratorSettings {
    /// nil for the authors' rule, so that videos made with it keep their identity.
    var imageFit: ImageFit? { get set }
    /// Whether `ImageFit.crop` can be combined with the other settings.
    var canCrop: Bool { get }
}

extension FittingSettings {
    var canCrop: Bool { true }

    /// The settings for a user who has not chosen a fit. The authors' rule is made for square videos: it adds black bars to wide
    /// ones, and enlarges the image of tall ones.
    var withStandardFit: Self {
        var settings = self
        if width != height, canCrop { settings.imageFit = .crop }
        return settings
    }

    var firstFrame: FirstFramePreparation {
        FirstFramePreparation(height: height, width: width, fit: imageFit ?? .shortSide)
    }

    static var imageFitOption: SettingOption<Self> {
        SettingOption(
            ImageFit.option, .choice(ImageFit.allCases.map(\.rawValue)),
            "How the image gets the video's size: short-side (the authors' rule, which can add bars) or crop (fills "
                + "the frame). Default: short-side for square videos, otherwise crop."
        ) { settings, value in settings.imageFit = value.text == ImageFit.crop.rawValue ? .crop : nil }
    }
}
