import Tensor

/// The way from an 8-bit frame to a network's input `[H, W, 3]`, one for each published protocol.
///
/// Each has the side of the published network's input; `vbenchFloat(side: 64)` is the same for a smaller one. Aspect
/// ratios are kept where a short side is named.
package struct Preprocessing: Sendable, Hashable {
    /// The same for every side.
    package let id: String
    let side: Int
    private let input: @Sendable (RGBImage, _ side: Int) -> Tensor

    init(_ id: String, side: Int = 224, _ input: @escaping @Sendable (RGBImage, _ side: Int) -> Tensor) {
        (self.id, self.side, self.input) = (id, side, input)
    }

    init(
        _ id: String, _ normalization: Normalization, side: Int = 224,
        _ frame: @escaping @Sendable (RGBImage, _ side: Int) -> Tensor
    ) {
        self.init(id, side: side) { normalization(frame($0, $1)) }
    }

    package static func == (left: Self, right: Self) -> Bool {
        (left.id, left.side) == (right.id, right.side)
    }
    package func hash(into hasher: inout Hasher) { hasher.combine(id) }

    /// The same for inputs of another side.
    package func callAsFunction(side: Int) -> Preprocessing { Preprocessing(id, side: side, input) }

    /// The network input `[H, W, 3]` of one frame.
    package func callAsFunction(_ image: RGBImage) -> Tensor { input(image, side) }

    /// The network inputs `[N, H, W, 3]` of frames of one size.
    package func callAsFunction(_ images: [RGBImage]) -> Tensor {
        let inputs = Parallel.map(images.count) { self(images[$0]) }
        guard let first = inputs.first else { return Tensor([0, 0, 0, 3]) }
        let result = Tensor([inputs.count] + first.shape)
        for (index, input) in inputs.enumerated() {
            precondition(
                input.shape == first.shape, "frames of different size: \(first.shape), \(input.shape)")
            (result.pointer + index * first.count).update(from: input.pointer, count: first.count)
        }
        return withExtendedLifetime(inputs) { result }
    }
}

/// Converts bytes to network inputs: `(x / 255 - mean) / std` per channel.
package struct Normalization: Sendable, Hashable {
    package let mean: [Float]
    package let standardDeviation: [Float]

    /// - Precondition: three values each.
    package init(mean: [Float], standardDeviation: [Float]) {
        precondition(mean.count == 3 && standardDeviation.count == 3, "one value for each channel")
        (self.mean, self.standardDeviation) = (mean, standardDeviation)
    }

    /// OpenAI's CLIP.
    package static let clip = Normalization(
        mean: [0.48145466, 0.4578275, 0.40821073], standardDeviation: [0.26862954, 0.26130258, 0.27577711])
    /// ImageNet classifiers and DINO.
    package static let imageNet = Normalization(
        mean: [0.485, 0.456, 0.406], standardDeviation: [0.229, 0.224, 0.225])
    /// Division by 255 only.
    package static let none = Normalization(mean: [0, 0, 0], standardDeviation: [1, 1, 1])

    /// Shapes: `[…, 3]` with values 0…255, to the same shape.
    /// - Parameter white: the largest value, if it is not 255.
    package func callAsFunction(_ frames: Tensor, white: Float = 255) -> Tensor {
        precondition(frames.shape.last == 3, "frames of shape \(frames.shape)")
        let result = Tensor(frames.shape)
        let (source, target) = (Samples(frames.pointer), Samples(result.pointer))
        // With the constants of many pixels in a row, the loop has no channels and is vectorised.
        let stretch = 3 * 64
        let means = (0..<stretch).map { mean[$0 % 3] }
        let deviations = (0..<stretch).map { standardDeviation[$0 % 3] }
        let count = frames.count
        Parallel.ranges((count + stretch - 1) / stretch, grain: 1 << 10) { stretches in
            for number in stretches {
                let start = number * stretch
                Self.normalize(
                    source.base + start, count: min(stretch, count - start), white: white, means, deviations,
                    into: target.base + start)
            }
        }
        return withExtendedLifetime(frames) { result }
    }

    private static func normalize(
        _ source: UnsafePointer<Float>, count: Int, white: Float, _ means: UnsafePointer<Float>,
        _ deviations: UnsafePointer<Float>, into target: UnsafeMutablePointer<Float>
    ) {
        for index in 0..<count { target[index] = (source[index] / white - means[index]) / deviations[index] }
    }
}

/// Inputs of VBench's networks.
extension Preprocessing {
    /// Background consistency: torch's bicubic to the short side, centre crop. Source: the CLIP transform on float
    /// frames; values outside the range are not clamped.
    package static let vbenchFloat = Preprocessing("vbench_float", .clip) { frame, side in
        croppedFloat(frame, .torchBicubic, shortSide: side, side: side)
    }

    /// Overall consistency: the same on uint8 frames, which rounds to bytes.
    package static let vbenchUInt8 = Preprocessing("vbench_uint8", .clip) {
        cropped($0, .torchBicubic, shortSide: $1, side: $1)
    }

    /// OpenAI's CLIP package: Pillow's bicubic to the short side, centre crop.
    package static let openAIPIL = Preprocessing("openai_pil", .clip) {
        cropped($0, .pilBicubic, shortSide: $1, side: $1)
    }

    /// Subject consistency: torch's bilinear to the short side, without a crop.
    package static let dinoFloat = Preprocessing("dino_float", .imageNet) {
        let size = Framing.shortSide($1, width: $0.width, height: $0.height)
        return Resize.torchBilinear.tensor(of: $0, height: size.height, width: size.width)
    }

    /// I2V subject, the input image: Pillow's bicubic to a short side of 8/7 of `side`, centre crop.
    package static let i2vDinoImage = Preprocessing("i2v_dino_image", .imageNet) {
        cropped($0, .pilBicubic, shortSide: $1 * 8 / 7, side: $1)
    }

    /// I2V subject, the frames: the same with torch's antialiased bicubic on floats.
    package static let i2vDinoFrame = Preprocessing("i2v_dino_frame", .imageNet) { frame, side in
        croppedFloat(frame, .torchBicubicAntialias, shortSide: side * 8 / 7, side: side)
    }

    /// I2V background, the input image: Pillow's bicubic to a square.
    package static let dreamSimImage = Preprocessing("dreamsim_image", .none) {
        Resize.pilBicubic($0, width: $1, height: $1).tensor
    }

    /// I2V background, the frames: torch's antialiased bicubic to a square.
    package static let dreamSimFrame = Preprocessing("dreamsim_frame", .none) {
        Resize.torchBicubicAntialias.tensor(of: $0, height: $1, width: $1)
    }

    /// Imaging quality: the whole frame, reduced to at most 512 pixels on its longer side.
    package static let imagingQuality = Preprocessing("imaging_quality", .none, side: 512) { frame, side in
        let size = Framing.longerSide(atMost: side, width: frame.width, height: frame.height)
        return Resize.torchBilinear.tensor(of: frame, height: size.height, width: size.width)
    }

    /// Scene: input of Tag2Text, a square. Videos are scaled from their decoded planes.
    package static let tag2Text = Preprocessing("tag2text", .imageNet, side: 384) {
        $0.scaledByFFmpeg(width: $1, height: $1).tensor
    }

    private static func cropped(_ image: RGBImage, _ resize: Resize, shortSide: Int, side: Int) -> Tensor {
        let size = Framing.shortSide(shortSide, width: image.width, height: image.height)
        return resize(image, .init(centre: side, of: size.height), .init(centre: side, of: size.width)).tensor
    }

    private static func croppedFloat(_ image: RGBImage, _ resize: Resize, shortSide: Int, side: Int) -> Tensor
    {
        let size = Framing.shortSide(shortSide, width: image.width, height: image.height)
        return resize.tensor(
            of: image, .init(centre: side, of: size.height), .init(centre: side, of: size.width))
    }
}

/// Inputs of the feature networks of FVD, FID and similar metrics: squares.
extension Preprocessing {
    /// I3D as in TATS, VideoGPT and cd-fvd: torch's bilinear, `2x / 255 - 1`.
    package static let i3dTATS = Preprocessing("i3d_tats") {
        doubled(Resize.torchBilinear.tensor(of: $0, height: $1, width: $1))
    }

    /// I3D as in StyleGAN-V, which uses square videos: the same of the centred square.
    package static let i3dStyleGANV = Preprocessing("i3d_styleganv") { frame, side in
        let short = min(frame.width, frame.height)
        return i3dTATS(side: side)(Framing.centreCrop(frame, width: short, height: short))
    }

    /// CLIP as in CMMD: the centred square, resized by Pillow's bicubic.
    package static let cmmd = Preprocessing("cmmd", .clip, side: 336) { frame, side in
        let short = min(frame.width, frame.height)
        // Half a pixel is always rounded down here.
        let square = frame.window(
            x: (frame.width - short) / 2, y: (frame.height - short) / 2, width: short, height: short)
        return Resize.pilBicubic(square, width: side, height: side).tensor
    }

    /// Inception for FID as in torch-fidelity and the original TensorFlow graph: `(x - 128) / 128`.
    package static let inceptionTorchFidelity = Preprocessing("inception_torch_fidelity", side: 299) {
        centred(Resize.tensorFlowBilinear.tensor(of: $0, height: $1, width: $1))
    }

    /// Inception for FID as in pytorch-fid: torch's bilinear of `x / 255`, then `2x - 1`.
    package static let inceptionPyTorchFID = Preprocessing("inception_pytorch_fid", side: 299) {
        frame, side in
        Resize.torchBilinear(frame.tensor.mapped { $0 / 255 }, height: side, width: side)
            .mapped { 2 * $0 - 1 }
    }

    /// Inception for FID as in clean-fid, mode "clean": Pillow's bicubic on floats, clipped; `(x - 128) / 128`.
    package static let inceptionCleanFID = Preprocessing("inception_clean_fid", side: 299) { frame, side in
        let resized = Resize.pilBicubicFloat.tensor(of: frame, height: side, width: side)
        return centred(resized.mapped { min(max($0, 0), 255) })
    }

    /// C3D as in TGANv2, before the mean volume is subtracted, which depends on the frame's position in the clip.
    package static let c3dTGANv2 = Preprocessing("c3d_tganv2", side: 112) {
        c3dFrames(doubled($0.tensor), side: $1)
    }

    /// TGANv2's conversion of frames in -1…1 to C3D's input, before the mean volume is subtracted.
    ///
    /// Shapes: RGB `[F, H, W, 3]` or `[H, W, 3]`, to the same rank in BGR order with values 0…256.
    package static func c3dFrames(_ frames: Tensor, side: Int = 112) -> Tensor {
        let resized = Resize.torchBilinearAligned(frames, height: side, width: side)
        let result = Tensor(resized.shape)
        let (source, target) = (resized.pointer, result.pointer)
        for pixel in 0..<resized.count / 3 {
            for channel in 0..<3 {
                target[pixel * 3 + channel] = source[pixel * 3 + 2 - channel] * 128 + 128
            }
        }
        return withExtendedLifetime(resized) { result }
    }

    /// `2x / 255 - 1`.
    static func doubled(_ frames: Tensor) -> Tensor { frames.mapped { 2 * $0 / 255 - 1 } }

    /// `(x - 128) / 128`.
    private static func centred(_ frames: Tensor) -> Tensor { frames.mapped { ($0 - 128) / 128 } }
}
