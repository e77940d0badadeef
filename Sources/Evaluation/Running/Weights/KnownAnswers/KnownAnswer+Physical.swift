import Checkpoints
import Foundation
import Generators
import Media
import Metrics
import Networks
import Tensor

// Checks that a network works with its trained weights, where no published value exists to compare with. The network has to find
// what is known to be in its input: a shift, an object, added noise. Each closure gets a `Bench`, which loads the networks and
// inputs, and returns one measured number for each entry of `expected`.
extension KnownAnswer {
    static let physical: [KnownAnswer] = [
        flow, interpolation, tracks, detection, captions, action(.umtLogits, class: 377, rank: 1),
        action(.c3dLogits, class: 83, rank: 5), dreamSim, reconstruction, paraphrase, imageNoise, videoNoise,
    ]

    /// Returns crops of a photograph whose content moves by `right` and `down` pixels from one crop to the next.
    private static func moving(_ count: Int, right: Int, down: Int, on bench: Bench) throws -> [RGBImage] {
        let photograph = try bench.image(CheckInputs.elephant)
        return (0..<count).map {
            photograph.window(x: 200 - $0 * right, y: 100 - $0 * down, width: side, height: side)
        }
    }

    private static let side = 256

    /// The check of RAFT. It has passed only with the Sintel checkpoint, which is not the official one, so a difference must
    /// not stop a run.
    private static let flow = KnownAnswer(
        name: "shift", subject: .metric(.raftFlow8), source: "physical: a photograph moved by (5, −3) pixels",
        inputs: [CheckInputs.elephant],
        expected: [
            .init("mean flow in pixels", .near(5.831, within: 0.3)),
            .init("mean of its largest 5 %", .near(5.831, within: 1)),
        ]
    ) { bench in
        // 5.831 is the length of the shift, √(5² + 3²). The feature has its two values in the opposite order.
        try bench.feature(.raftFlow8, of: moving(2, right: 5, down: -3, on: bench)).doubles.reversed()
    }

    private static let interpolation = KnownAnswer(
        name: "shift", subject: .metric(.amtMidpoints),
        source: "physical: the middle of two crops 8 pixels apart",
        inputs: [CheckInputs.elephant],
        expected: [
            .init("mean error, 0 to 255", .below(6)), .init("error relative to blending", .below(0.5)),
        ]
    ) { bench in
        let frames = try moving(3, right: 4, down: 0, on: bench)
        let error = try bench.feature(.amtMidpoints, of: frames).doubles[0]
        let blend = RGBImage(rounding: (frames[0].tensor + frames[2].tensor) * 0.5)
        return [error, error / blend.meanAbsoluteDifference(to: frames[1])]
    }

    private static let tracks = KnownAnswer(
        name: "shift", subject: .metric(.cameraTracks),
        source: "physical: a photograph moving by (2, 1) pixels a frame",
        inputs: [CheckInputs.elephant], expected: [.init("median error in pixels", .below(1))]
    ) { bench in
        let points = try bench.feature(.cameraTracks, of: moving(16, right: 2, down: 1, on: bench)).doubles
        // The first half has the x and y of each point in the first frame, and the second half those in the last. After 15
        // steps, each should have moved by (30, 15).
        let last = points.count / 2
        // Points near the right and lower borders leave the frame.
        let inner = 32.0...Double(side - 48)
        let errors = stride(from: 0, to: last, by: 2).filter {
            inner ~= points[$0] && inner ~= points[$0 + 1]
        }.map {
            hypot(points[last + $0] - points[$0] - 30, points[last + $0 + 1] - points[$0 + 1] - 15)
        }
        return [errors.isEmpty || errors.contains(where: \.isNaN) ? .nan : errors.sorted()[errors.count / 2]]
    }

    private static let detection = KnownAnswer(
        name: "elephant", subject: .metric(.gritCaptions),
        source: "physical: the example photograph of JialianW/GRiT",
        inputs: [CheckInputs.elephant],
        expected: [
            .init("elephants", .above(0)), .init("persons", .above(1)),
            .init("captions with “elephant”", .above(0)),
        ]
    ) { bench in
        let frames = Array(repeating: try bench.image(CheckInputs.elephant), count: FeatureText.frames)
        let objects = FrameDetection.decode(try bench.feature(.gritCaptions, of: frames)).first ?? []
        return [
            objects.count { $0.name == "elephant" }, objects.count { $0.name == "person" },
            objects.count { $0.caption.contains("elephant") && $0.caption != $0.name },
        ].map(Double.init)
    }

    private static let captions = KnownAnswer(
        name: "elephant", subject: .metric(.tag2textCaptions),
        source: "physical: photographs with and without an elephant",
        inputs: [CheckInputs.elephant, CheckInputs.iceCream],
        expected: [
            .init("“elephant” in the first caption", .above(0)),
            .init("“elephant” in the second", .near(0, within: 0)),
        ]
    ) { bench in
        // The feature would caption 16 frames of each.
        let network = try Tag2Text.load(Tag2TextConfig(), from: bench.weights(of: Tag2Text.name))
        let captioner = try ImageCaptioner(network: network)
        return try [CheckInputs.elephant, CheckInputs.iceCream].map {
            Double(try captioner([bench.image($0)])[0].text.ranges(of: "elephant").count)
        }
    }

    /// Makes the check that an action classifier ranks juggling a soccer ball among its first `rank` classes.
    ///
    /// - Parameter index: the index of that class among the network's classes.
    private static func action(_ key: FeatureKey, class index: Int, rank: Int) -> KnownAnswer {
        KnownAnswer(
            name: "juggling", subject: .metric(key),
            source: "physical: a clip of UCF-101's class SoccerJuggling",
            inputs: [CheckInputs.juggling], expected: [.init("rank of the class", .below(Double(rank + 1)))]
        ) { bench in
            let logits = try bench.feature(
                key, of: MediaDecoder().frames(at: bench.path(CheckInputs.juggling))
            ).doubles
            guard logits.indices.contains(index), logits.allSatisfy(\.isFinite) else { return [.nan] }
            return [Double(logits.count { $0 >= logits[index] })]
        }
    }

    private static let dreamSim = KnownAnswer(
        name: "mirror", subject: .metric(.dreamSimFrame),
        source: "physical, and weak: a photograph is nearer to its mirror image than to another",
        inputs: [CheckInputs.elephant, CheckInputs.iceCream],
        expected: [.init("ratio of the distances", .below(0.5))]
    ) { bench in
        let image = try bench.image(CheckInputs.elephant)
        let pixels = image.pixels
        let mirrored = (0..<image.height).flatMap { row in
            (0..<image.width).reversed().flatMap { pixels[(3 * (row * image.width + $0))...].prefix(3) }
        }
        let others = [
            RGBImage(width: image.width, height: image.height, pixels: mirrored),
            try bench.image(CheckInputs.iceCream),
        ]
        let features = try bench.feature(.dreamSimFrame, of: [image])
        let distances = try others.map {
            1 - Cosine.of(features, 0, try bench.feature(.dreamSimFrame, of: [$0]), 0)
        }
        return [distances[0] / distances[1]]
    }
}

// The checks of the parts of diffusion models.
extension KnownAnswer {
    private static let prompt = "melting ice cream dripping down the cone."
    private static let timestep = 500

    /// The central square of ConsistI2V's example, averaged over 3×3 blocks: `[1, 256, 256, 3]` in −1…1.
    private static func iceCream(on bench: Bench) throws -> Tensor {
        let image = try bench.image(CheckInputs.iceCream)
        let pixels = image.window(x: (image.width - 3 * side) / 2, y: 0, width: 3 * side, height: 3 * side)
            .pixels
        var sums = [Float](repeating: 0, count: side * side * 3)
        for (index, value) in pixels.enumerated() {
            // A row of the square has 3 · side pixels of 3 channels, and a block is 3 pixels, or 9 values, wide.
            let row = index / (9 * side) / 3
            let column = index % (9 * side) / 9
            sums[(row * side + column) * 3 + index % 3] += Float(value)
        }
        return Tensor([1, side, side, 3], sums.map { $0 / 9 / 127.5 - 1 })
    }

    /// The scaled mean of the posterior, `[1, h, w, 4]`.
    private static func latent(of image: Tensor, _ autoencoder: StableDiffusionAutoencoder) throws -> Tensor {
        StableDiffusionAutoencoder.split(try autoencoder.encodeMoments(image)).mean
            * Float(autoencoder.config.scalingFactor)
    }

    private static func meanSquare(_ values: [Double]) -> Double {
        values.reduce(0) { $0 + $1 * $1 } / Double(values.count)
    }

    private static func meanSquaredError(_ first: Tensor, _ second: Tensor) -> Double {
        meanSquare(zip(first.doubles, second.doubles).map(-))
    }

    private static let reconstruction = KnownAnswer(
        name: "reconstruction", subject: .autoencoder, hasPassed: true, source: ownSource,
        inputs: [CheckInputs.iceCream],
        expected: [
            .init("PSNR in dB", .near(25.6, within: 0.1)),
            .init("deviation of the latent", .near(0.866, within: 0.005)),
        ]
    ) { bench in
        let autoencoder = try StableDiffusionAutoencoder.load(
            AutoencoderConfig(), from: bench.weights(of: "sd_vae_encoder"))
        let image = try iceCream(on: bench)
        let latent = try latent(of: image, autoencoder)
        let decoded = try autoencoder.decode(latent).mapped { $0 < -1 ? -1 : $0 > 1 ? 1 : $0 }
        let values = latent.doubles
        let mean = values.reduce(0, +) / Double(values.count)
        // The values span −1…1, so the squared peak of the PSNR is 4.
        return [
            10 * log10(4 / meanSquaredError(decoded, image)),
            meanSquare(values.map { $0 - mean }).squareRoot(),
        ]
    }

    private static let paraphrase = KnownAnswer(
        name: "paraphrase", subject: .textEncoder,
        source: "physical, and weak: a paraphrase is nearer than another sentence",
        expected: [.init("difference of the cosines", .above(0.05))]
    ) { bench in
        let encoder = try StableDiffusionTextEncoder.load(
            TextEncoderConfig(), from: bench.weights(of: "sd_text_encoder"))
        let tokenizer = try StableDiffusionTokenizer()
        let sentences = try ["a photo of a dog", "picture showing one puppy", "a photo of a tractor"].map {
            text in
            let tokens = tokenizer.tokens(text)
            // The end token has the largest id, and has seen the whole sentence.
            let end = tokens.firstIndex { $0 == tokens.max() } ?? 0
            return try encoder([tokens]).reshaped([tokens.count, -1])[end..<end + 1]
        }
        return [Cosine.of(sentences[0], 0, sentences[1], 0) - Cosine.of(sentences[0], 0, sentences[2], 0)]
    }

    /// Predicting no noise at all has an error of 1.
    private static let noiseError = Expectation("squared error of the noise", .below(0.3))

    private static func noise(like shape: [Int]) -> Tensor {
        var random = TorchNormalSource(seed: 0)
        return Tensor(shape, random.normals(shape.reduce(1, *)))
    }

    private static let imageNoise = KnownAnswer(
        name: "noise", subject: .stableDiffusion, source: "physical: noise added to an encoded photograph",
        inputs: [CheckInputs.iceCream], expected: [noiseError]
    ) { bench in
        let model = try bench.model(StableDiffusionUNet.self)
        let clean = try latent(of: iceCream(on: bench), model.autoencoder())
        let noise = noise(like: clean.shape)
        let unet = try model.unet()
        let predicted = try unet(
            sample: model.schedule.diffuse(clean, noise: noise, timestep: timestep),
            text: unet.prepare(text: model.embed([prompt])[0]), timestep: timestep)
        return [meanSquaredError(predicted, noise)]
    }

    /// Forward passes with the right first frame and with a wrong one. In a lower precision, the first is repeated in Float32.
    private static let videoNoise = KnownAnswer(
        name: "noise", subject: .consistI2V,
        source: "physical: noise added to a still video of the authors' example",
        inputs: [CheckInputs.iceCream, CheckInputs.elephant],
        expected: [
            noiseError, .init("error ratio with a wrong first frame", .above(1)),
            .init("relative difference from fp32", .below(0.02)),
        ]
    ) { bench in
        let model = try bench.model(ConsistI2VUNet.self)
        let right = try latent(of: iceCream(on: bench), model.autoencoder())
        let other = try moving(1, right: 0, down: 0, on: bench)[0].tensor(dividedBy: 127.5).mapped { $0 - 1 }
        let wrong = try latent(of: other.reshaped([1, side, side, 3]), model.autoencoder())
        // The U-Net gets the first frame separately, so the sample has the others: `[1, F − 1, h, w, 4]`.
        let frames = model.configuration.unet.frames - 1
        let clean = Tensor.stacked(Array(repeating: right, count: frames)).reshaped(
            [1, frames] + right.shape[1...])
        let noise = noise(like: clean.shape)
        let sample = model.schedule.diffuse(clean, noise: noise, timestep: timestep)
        let text = try model.embed([prompt])[0]
        func predict(_ firstFrame: Tensor) throws -> Tensor {
            let unet = try model.unet()
            return try unet(
                sample: sample, firstFrame: firstFrame.reshaped([1] + firstFrame.shape),
                text: unet.prepare(text: text),
                timestep: timestep, frameStride: 3)
        }
        let predicted = try predict(right)
        let misled = try predict(wrong)
        var single = Compute.current
        single.precision = .float32
        let isExact = Compute.current.precision == .float32
        let exact = try isExact ? predicted : Compute.$current.withValue(single) { try predict(right) }
        let error = meanSquaredError(predicted, noise)
        return [
            error, meanSquaredError(misled, noise) / error,
            (meanSquaredError(predicted, exact) / meanSquare(exact.doubles)).squareRoot(),
        ]
    }
}
