import Analysis
import Benchmarks
import Files
import Generators
import Hashing
import Media
import Metrics

/// The part of its input images that a variant saw. ISIM and the I2V metrics compare its videos with that part.
///
/// For example, a model that makes square videos from a 16:9 image has seen only its centre. Comparing its videos with the
/// whole image would lower its scores unfairly.
package struct ImageWindow: Sendable, Hashable, Codable {
    /// The way the model fits the image, or nil if each video's first frame decides.
    var fit: ReferenceWindow.Fit?
    /// The user's crop of the real videos. It applies to an image if the video's first frame shows that part.
    var crop: FrameCrop?

    /// Part of the keys of scores.
    var id: String { "window \(fit?.rawValue ?? "found") of \(crop?.description ?? "all")" }

    /// Returns the part of the image that has the shape of the video, or nil for the whole image.
    ///
    /// It keeps the image's resolution, as the whole image does for a model of that shape. Otherwise cropping would raise a score.
    package func part(of image: RGBImage, for size: ReferenceWindow.Size, firstFrame: () throws -> RGBImage)
        throws
        -> RGBImage?
    {
        var croppedImage: RGBImage?
        if let crop, let cropped = try? image.cropped(to: crop, of: "") {
            let frame = try firstFrame()
            if WindowMatch(frame, real: cropped).distance < WindowMatch(frame, real: image).distance {
                croppedImage = cropped
            }
        }
        let source = croppedImage ?? image
        guard changes(.init(of: source), for: size) else { return croppedImage }

        func fitOfFirstFrame() throws -> ReferenceWindow.Fit? {
            let match = WindowMatch(try firstFrame(), real: source)
            return match.likeness == .unrelated ? nil : match.bestFits.first
        }
        guard let fit = try fit ?? fitOfFirstFrame() else { return croppedImage }
        let shape: ReferenceWindow.Fit = fit == .stretch ? .crop : fit
        return fit.frame(source, size: shape.windowSize(in: .init(of: source), for: size))
    }

    /// Whether a video of this size shows anything but the whole, undistorted image.
    fileprivate func changes(_ image: ReferenceWindow.Size, for video: ReferenceWindow.Size) -> Bool {
        image.hasOtherShape(than: video) || (fit == .shortSide && image.width < image.height)
    }
}

extension FramePlanner {
    /// Returns each variant's window, or nil for a variant that saw all its images whole.
    func imageWindows(
        of variants: [PlannedVariant], _ sampleRecords: [SampleRecord], in testSet: any TestSet
    ) throws -> [ImageWindow?] {
        // VBench-I2V prescribes its images, and has them in each shape.
        guard testSet.id != PublishedResults.TableID.vbenchTestSet else { return variants.map { _ in nil } }
        let decoder = try makeDecoder()
        let samples = Dictionary(
            uniqueKeysWithValues: sampleRecords.filter { $0.imageHash != nil }.map { ($0.id, $0.sample) })
        let samplesOfVideos = testSet.finishedVideos(of: sampleRecords.map(\.sample))
        var images: [String: InputImage] = [:]
        func imageSize(of video: Video) -> ReferenceWindow.Size? {
            let listed = samplesOfVideos[video.key].flatMap { $0.image == nil ? nil : $0 }
            guard let sample = listed ?? samples[video.address.sample] else { return nil }
            let name = sample.image ?? sample.id
            images[name] =
                images[name]
                ?? InputImage(of: sample, in: testSet) {
                    try decoder?.firstFrame(of: $0, in: testSet) ?? testSet.firstFrame(of: $0)
                }
            return images[name]?.pixels.map { .init(width: $0.width, height: $0.height) }
        }

        var reader = VideoHeader.Reader { decoder }
        return try variants.enumerated().map { position, variant in
            let selection = frames.variants[position]
            let window = ImageWindow(
                fit: variant.imageFit ?? selection.statedFit,
                crop: selection.referenceCrop)
            let isDrawn = variant.variant.kind == .reference && testSet.definition.source == .procedural
            let isNeeded = try videos.contains { video in
                guard video.address.variantIndex == position, let image = imageSize(of: video) else {
                    return false
                }
                let isSizeKnown = video.path != nil || variant.size != nil || isDrawn
                guard isSizeKnown, window.crop == nil, selection.crop != .auto else { return true }
                var format = try video.expected ?? video.path.flatMap { try reader.header(of: $0) }
                format?.apply(rate: nil, crop: frames.selection(of: video.address).crop)
                return format.map { window.changes(image, for: $0.size) } ?? false
            }
            return isNeeded ? window : nil
        }
    }
}

extension PlannedVariant {
    /// How the model says that it fits its input image.
    var imageFit: ReferenceWindow.Fit? {
        (abilities?.firstFrame?.fit.rawValue ?? custom?.declaredFit).flatMap(ReferenceWindow.Fit.init)
    }
}

extension FrameSelection {
    var statedFit: ReferenceWindow.Fit? {
        referenceFit.flatMap { ReferenceWindow.Fit(rawValue: $0.rawValue) }
    }
}

extension MetricInfo {
    /// Whether the metric reads only the `ImageWindow` of the input image. A custom metric gets the whole image.
    package var readsImageWindow: Bool { program == nil && neededInputs.contains(.firstFrame) }
}

extension RunPlan {
    package func imageWindow(of video: RunVideo) -> ImageWindow? { hashed.imageWindows?[video.variantIndex] }
}
