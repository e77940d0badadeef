import Media
import Networks
import Tensor

/// Between images and the latents that the sampler works on.
extension StableDiffusionAutoencoder {
    /// Encodes images, such as a first frame or a layout video, to scaled latents drawn from their posteriors.
    ///
    /// `z = (mean + std · n) · scale`, with one draw `[F, C, h, w]`. As in the reference, latents are samples and not
    /// means, so the first frame of a video varies with the seed.
    /// Shapes: images `[F, H, W, 3]` in [-1, 1], result `[1, F, h, w, C]`.
    package func latents(of images: Tensor, random: inout some NormalSource) throws -> Tensor {
        try latents(moments: encodeMoments(images), random: &random)
    }

    func latents(moments: Tensor, random: inout some NormalSource) throws -> Tensor {
        let noise = try random.imageNormals(moments.shape.dropLast() + [moments.width / 2])
        let latent = try (sample(moments: moments, noise: noise) * Float(config.scalingFactor))
            .checked(after: "encoding the first frame")
        return latent.reshaped([1] + latent.shape)
    }

    /// Decodes scaled latents to frames.
    ///
    /// Bytes are `⌊255 · clamp(x / 2 + 0.5)⌋`: truncated, not rounded.
    /// Shapes: latents `[1, F, h, w, C]`.
    /// - Throws: `GeneratorError.notFinite`.
    package func frames(of latents: Tensor) throws -> [RGBImage] {
        let images = try decode(latents.reshaped(Array(latents.shape[1...])))
        return try Parallel.map(images.shape[0]) { index in
            let image = try images.entry(index).checked(after: "decoding frame \(index)")
            return RGBImage(truncatingFractions: Self.unitRange(image))
        }
    }

    /// [-1, 1] to [0, 1], clamped.
    package static func unitRange(_ images: Tensor) -> Tensor {
        images.divided(by: 2, plus: 0.5).clampedToUnitRange()
    }
}

extension Tensor {
    /// Frames `range` of the one video of `[1, F, h, w, C]`, sharing storage.
    func frames(_ range: Range<Int>) -> Tensor {
        let frames = reshaped(Array(shape[1...]))[range]
        return frames.reshaped([1] + frames.shape)
    }

    /// The tensor itself. What is no number would become a black pixel, and be scored as one.
    ///
    /// - Throws: `GeneratorError.notFinite` naming the step.
    func checked(after step: @autoclosure () -> String) throws -> Tensor {
        guard isFinite else { throw GeneratorError.notFinite(step: step()) }
        return self
    }
}

extension NormalSource {
    /// One draw `[B, C, F, h, w]`, as the reference makes it, turned to `shape` `[B, F, h, w, C]`.
    mutating func videoNormals(_ shape: [Int]) throws -> Tensor {
        try normals(shape: [shape[0], shape[4], shape[1], shape[2], shape[3]]).transposed([0, 2, 3, 4, 1])
    }

    /// One draw `[N, C, h, w]` turned to `shape` `[N, h, w, C]`.
    mutating func imageNormals(_ shape: [Int]) throws -> Tensor {
        try normals(shape: [shape[0], shape[3], shape[1], shape[2]]).transposed([0, 2, 3, 1])
    }
}

/// Classifier-free guidance on text and image.
///
/// | mode | copies (text, first frame) | prediction |
/// | --- | --- | --- |
/// | none | (prompt, image) | e |
/// | text | (negative, image), (prompt, image) | `e_u + s_t (e_t - e_u)` |
/// | both | (negative, noise), (negative, image), (prompt, image) | `e_u + s_i (e_i - e_u) + s_t (e_b - e_i)` |
///
/// Source: arXiv 2402.04324 section 5; released pipeline.
package struct Guidance: Sendable, Hashable {
    /// Which conditions guide; the rows of the table above.
    package enum Mode: Sendable { case none, text, both }

    /// Scale s_t of text guidance.
    package var text: Double
    /// Scale s_i of image guidance.
    package var image: Double
    /// φ of `e ← φ·e·std(e_t)/std(e) + (1-φ)·e` (arXiv 2305.08891 section 3.4). Only used in text mode.
    package var rescale: Double

    package init(text: Double, image: Double = 1, rescale: Double = 0) {
        (self.text, self.image, self.rescale) = (text, image, rescale)
    }

    /// The mode that follows from the scales. Image guidance above 1 needs all three copies, whatever the text scale.
    package var mode: Mode {
        if image > 1 { return .both }
        return text > 1 ? .text : .none
    }

    /// Combines the predictions `[copies, …]`, in the order of the table, to a guided one `[1, …]`.
    package func combine(_ predictions: Tensor) -> Tensor {
        func copy(_ index: Int) -> Tensor { predictions[index..<index + 1] }
        let (textScale, imageScale) = (Float(text), Float(image))
        switch mode {
        case .none:
            return predictions
        case .text:
            let guided = copy(0).combined(copy(1)) { $0 + textScale * ($1 - $0) }
            return rescale > 0 ? rescaled(guided, toward: copy(1)) : guided
        case .both:
            let towardImage = copy(0).combined(copy(1)) { $0 + imageScale * ($1 - $0) }
            return towardImage + copy(1).combined(copy(2)) { textScale * ($1 - $0) }
        }
    }

    private func rescaled(_ guided: Tensor, toward reference: Tensor) -> Tensor {
        let ratio = Float(Self.standardDeviation(reference) / Self.standardDeviation(guided))
        let (weight, rest) = (Float(rescale), Float(1 - rescale))
        return guided.mapped { weight * ($0 * ratio) + rest * $0 }
    }

    /// With the n-1 divisor, over all elements, summed in order in Double.
    private static func standardDeviation(_ tensor: Tensor) -> Double {
        tensor.withElements { elements in
            let mean = elements.reduce(0.0) { $0 + Double($1) } / Double(elements.count)
            let squares = elements.reduce(0.0) { $0 + (Double($1) - mean) * (Double($1) - mean) }
            return (squares / Double(elements.count - 1)).squareRoot()
        }
    }
}
