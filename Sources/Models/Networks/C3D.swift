import Checkpoints
import Foundation
import Media
import Tensor

/// Configuration of C3D. Defaults are those of the network trained on Sports-1M and UCF-101.
package struct C3DConfig: Codable, Hashable, Sendable, NetworkConfig {
    package var network: String { C3D.name }

    @ConfigKey("num_classes") package var classes = 101
    /// Frames of a clip.
    @ConfigKey("num_frames") package var frames = 16
    /// Height and width of the frames.
    @ConfigKey("image_size") package var imageSize = 112
    /// Channels of the five stages of convolutions.
    @ConfigKey("stage_widths") package var stageWidths = [64, 128, 256, 512, 512]
    /// Width of the two hidden layers of the classifier.
    @ConfigKey("hidden_width") package var hiddenWidth = 4096

    package init() {}

    /// Extents of the last pool: four halvings in time, five in space, of which the last rounds up.
    var lastGrid: (frames: Int, side: Int) { (frames / 16, (imageSize / 16 + 1) / 2) }

    var flatWidth: Int { stageWidths[4] * lastGrid.frames * lastGrid.side * lastGrid.side }

    func validate() throws {
        try requirePositive($classes)
        try require($frames, "a multiple of 16") { $0 > 0 && $0 % 16 == 0 }
        try require($imageSize, "at least 16") { $0 >= 16 }
        try require($stageWidths, "five widths of at least 1") { $0.count == 5 && $0.allSatisfy { $0 > 0 } }
        try requirePositive($hiddenWidth)
    }
}

/// The mean clip that is subtracted from C3D's inputs, cut to the network's input size.
///
/// Shapes: `[T, H, W, 3]`, blue first, 0…255.
package struct C3DMean: Sendable {
    /// Id of the published file that contains the mean.
    package static let fileID = "c3d_mean"
    /// Name of the array in the file.
    package static let tensorName = "mean"
    /// Shape of the published array: channels, frames, height, width.
    package static let publishedShape = [3, 16, 128, 171]
    /// First row and column of the window that TGANv2 cuts out. It is not centred horizontally.
    package static let offset = 8

    /// The mean, `[T, H, W, 3]`.
    package let volume: Tensor

    /// - Parameter array: `[3, T, H, W]`. Larger arrays are cut to TGANv2's window.
    /// - Throws: `NetworkError.input` when it is smaller than the network's input.
    package init(_ array: Tensor, config: C3DConfig = C3DConfig()) throws {
        let (frames, side) = (config.frames, config.imageSize)
        let shape = array.shape
        guard shape.count == 4, shape[0] == 3, shape[1] == frames,
            Array(shape[2...]) == [side, side]
                || shape[2] >= side + Self.offset && shape[3] >= side + Self.offset
        else {
            throw NetworkError.input(
                network: C3D.name,
                expected: "a mean volume 3×\(frames)×\(side)×\(side), or one with rows and columns up to "
                    + "\(side + Self.offset)",
                found: shape.map(String.init).joined(separator: "×"))
        }
        let start = shape[2] == side && shape[3] == side ? 0 : Self.offset
        let rest = Padding2D(
            top: start, left: start, bottom: shape[2] - side - start, right: shape[3] - side - start)
        volume = array.transposed([1, 2, 3, 0]).cropped(rest)
    }

    /// Reads the array `mean` of the published file, or the mean volume inside a TorchScript archive of the network.
    ///
    /// - Throws: `CheckpointError.mismatch` if there is no mean of the published shape.
    package init(from source: any WeightSource, config: C3DConfig = C3DConfig()) throws {
        let weights =
            source.shape(of: Self.tensorName) == nil ? try C3D.renamed(source, config: config) : source
        let (cut, found) = (Self.cutShape(config), weights.shape(of: Self.tensorName))
        let candidates = [cut, [1] + cut, [1] + Self.publishedShape]
        let shape = candidates.first { $0 == found } ?? Self.publishedShape
        let array = try loadWeights("the mean of \(C3D.name)", from: weights, optional: { _ in true }) {
            try $0.tensor(Self.tensorName, shape)
        }
        try self.init(array.reshaped(Array(shape.suffix(4))), config: config)
    }

    /// Shape of a mean that is already cut: channels, frames, height, width.
    static func cutShape(_ config: C3DConfig) -> [Int] {
        [3, config.frames, config.imageSize, config.imageSize]
    }

    package func subtracted(from clips: Tensor) -> Tensor {
        precondition(
            Array(clips.shape.dropFirst()) == volume.shape, "clips \(clips.shape), mean \(volume.shape)")
        return clips - volume.reshaped([1] + volume.shape).tiled(clips.shape[0])
    }
}

/// C3D, the video classifier behind the Inception Score of videos.
///
/// Eight 3×3×3 convolutions with bias and ReLU, five max pools, three fully connected layers.
/// Shapes: `[B, 16, 112, 112, 3]`, blue first, 0…256 minus the mean volume (`C3DMean`), to `fc8` `[B, 101]`.
/// Source: Tran et al. 2015 (arXiv 1412.0767), the UCF-101 network of TGANv2.
package struct C3D: Network {
    package static let name = "c3d_ucf101"

    /// The output for a batch of clips.
    package struct Output: Sendable {
        /// Activations of the hidden layers, `[B, 4096]`; `fc7` is the feature of TGANv2's Fréchet distance.
        package let fc6, fc7: Tensor
        /// Class scores before the softmax, `[B, 101]`.
        package let fc8: Tensor
    }

    package let config: C3DConfig
    private let stages: [[(name: String, convolution: Convolution3D)]]
    private let fc6, fc7, fc8: Linear
    private let graph = DeviceGraph()

    static let stageNames = [
        ["conv1a"], ["conv2a"], ["conv3a", "conv3b"], ["conv4a", "conv4b"], ["conv5a", "conv5b"],
    ]

    package init(_ config: C3DConfig, weights scope: WeightScope) throws {
        try config.validate()
        self.config = config
        var input = 3
        stages = try zip(Self.stageNames, config.stageWidths).map { names, width in
            try names.map { name in
                let layer = Convolution3D(
                    weight: try scope(name).tensor("weight", [width, input, 3, 3, 3]),
                    bias: try scope(name).tensor("bias", [width]), padding: .even(1, 1, 1))
                input = width
                return (name, layer)
            }
        }
        fc6 = try Linear(scope("fc6"), input: config.flatWidth, output: config.hiddenWidth)
        fc7 = try Linear(scope("fc7"), input: config.hiddenWidth, output: config.hiddenWidth)
        fc8 = try Linear(scope("fc8"), input: config.hiddenWidth, output: config.classes)
        scope.ignore(C3DMean.tensorName)
    }

    /// TGANv2's archive holds Chainer's names (`conv1a/W`, `conv1a/b`); scripted archives are bound by structure.
    package static func renamed(_ source: any WeightSource, config: C3DConfig) throws -> any WeightSource {
        let layers = stageNames.joined() + ["fc6", "fc7", "fc8"]
        guard let names = source.names, names.contains("conv1a/W") else {
            return try boundByStructure(
                source, config: config,
                extras: [C3DMean.tensorName: [C3DMean.publishedShape, C3DMean.cutShape(config)]])
        }
        // A file saved by Chainer calls the tensor `conv1a.weight` `conv1a/W`.
        let chainer = layers.flatMap { layer in
            [
                (name: "\(layer).weight", nameInFile: "\(layer)/W"),
                (name: "\(layer).bias", nameInFile: "\(layer)/b"),
            ]
        }
        let known = Set(chainer.map(\.nameInFile))
        var places = Dictionary(uniqueKeysWithValues: names.subtracting(known).map { ($0, $0) })
        for (name, place) in chainer where names.contains(place) { places[name] = place }
        return RenamedWeights(source, places: places.mapValues { .tensor($0) })
    }

    /// - Parameter clips: prepared clips: resized, blue first, without the mean.
    /// - Throws: `NetworkError.input` for clips whose size does not match the configuration.
    package func callAsFunction(_ clips: Tensor, trace: Trace? = nil) throws -> Output {
        let (frames, side) = (config.frames, config.imageSize)
        try Self.check(
            clips, "B, T, H, W, C", clips.shape.dropFirst() == [frames, side, side, 3],
            "clips of \(frames) frames of \(side)×\(side), 3 channels")
        let outputs = try graph([clips]) { classified($0[0], trace: trace) }
        return Output(fc6: outputs[0], fc7: outputs[1], fc8: outputs[2])
    }

    private func classified(_ clips: Tensor, trace: Trace?) -> [Tensor] {
        var h = clips
        for (number, stage) in stages.enumerated() {
            for (name, convolution) in stage {
                h = convolution(h, activation: .relu)
                trace?.recordVideos(name, h)
            }
            h = h.pooled(.maximum, pool(number, side: h.shape[2]))
            trace?.recordVideos("pool\(number + 1)", h)
        }
        // The classifier's inputs run over channels first.
        let flat = h.transposed([0, 4, 1, 2, 3]).reshaped([clips.shape[0], config.flatWidth])
        let first = fc6(flat, activation: .relu)
        let second = fc7(first, activation: .relu)
        return [first, second, fc8(second)]
    }

    /// The pool after stage `number`: the first spares time; the last takes a lone row and column with it.
    private func pool(_ number: Int, side: Int) -> VolumeWindow {
        let kernel = Extent3D(number == 0 ? 1 : 2, 2, 2)
        let rest = number == stages.count - 1 ? side % 2 : 0
        return VolumeWindow(
            kernel: kernel, stride: kernel,
            padding: .explicit(before: .all(0), after: Extent3D(0, rest, rest)))
    }

    /// Prepares videos `[B, T, H, W, 3]`, RGB in -1…1, as TGANv2 does.
    ///
    /// - Throws: `NetworkError.input` if the number of frames differs from the mean's.
    package static func prepared(_ videos: Tensor, mean: C3DMean) throws -> Tensor {
        let (frames, side) = (mean.volume.shape[0], mean.volume.shape[1])
        try check(
            videos, "B, T, H, W, C", videos.rank == 5 && videos.shape[1] == frames && videos.width == 3,
            "videos of \(frames) frames, 3 channels")
        let shape = videos.shape
        let all = Preprocessing.c3dFrames(
            videos.reshaped([shape[0] * frames, shape[2], shape[3], 3]), side: side)
        return mean.subtracted(from: all.reshaped([shape[0], frames, side, side, 3]))
    }

    /// Softmax of class scores `[B, classes]`, in double precision.
    package static func probabilities(_ scores: Tensor) -> Tensor {
        let result = Tensor(scores.shape)
        for row in 0..<scores.rows {
            let start = row * scores.width
            let values = (0..<scores.width).map { Double(scores.pointer[start + $0]) }
            let largest = values.max() ?? 0
            let powers = values.map { exp($0 - largest) }
            let sum = powers.reduce(0, +)
            for (index, power) in powers.enumerated() { result.pointer[start + index] = Float(power / sum) }
        }
        return withExtendedLifetime(scores) { result }
    }
}

extension NetworkDescriptor {
    static let c3dUCF101 = NetworkDescriptor(
        C3D.self, title: "C3D, UCF-101", parameters: 78_409_573,
        inputs: [
            NetworkInput("x", "B×3×16×H×W in [-1, 1], RGB, floating-point; prepared as TGANv2 does"),
            NetworkInput("mean", "3×16×128×171 or 3×16×112×112, BGR, floating-point; goes with x"),
            NetworkInput("pre", "B×3×16×112×112, prepared clips, in place of x and mean"),
        ],
        outputs: ["fc6", "fc7", "fc8", "prob"], published: C3DConfig()
    ) { config, weights, inputs, trace in
        var clips = try inputs.real("pre", "B×3×T×H×W")?.transposed([0, 2, 3, 4, 1])
        if clips == nil {
            let videos = try inputs.requiredReal("x", "B×3×T×H×W").transposed([0, 2, 3, 4, 1])
            let mean = try C3DMean(inputs.requiredReal("mean", "C×T×H×W"), config: config)
            clips = try C3D.prepared(videos, mean: mean)
        }
        trace?.recordVideos("pre", clips!)
        let output = try C3D.load(config, from: weights)(clips!, trace: trace)
        return [
            "fc6": output.fc6, "fc7": output.fc7, "fc8": output.fc8, "prob": C3D.probabilities(output.fc8),
        ]
    }
}
