import Checkpoints
import Foundation
import Media
import Tensor

/// Configuration of LPIPS: the classifier whose features are compared.
package struct LPIPSConfig: Codable, Sendable, Hashable {
    package enum Backbone: String, Codable, Sendable {
        case alex, vgg
    }

    package var backbone: Backbone

    package init(_ backbone: Backbone) { self.backbone = backbone }

    private enum CodingKeys: String, CodingKey { case backbone = "net" }
}

/// LPIPS, the perceptual distance of two images.
///
/// `d = Σ_l mean over positions of Σ_c w_{l,c} (f_c / |f| - g_c / |g|)²`, with f and g the five feature maps of the two images.
/// Shapes: two images `[H, W, 3]` of one size, bytes 0…255, at least 31 pixels a side with AlexNet and 16 with VGG-16.
/// Source: Zhang et al. 2018 (arXiv 1801.03924), version 0.1 of the published heads, without the spatial form.
package struct LPIPS: Sendable {
    /// Convolutions after an optional max pool; the map behind the last one is compared.
    private struct Stage: Sendable {
        var pool: (kernel: Int, stride: Int)?
        var convolutions: [Convolution2D]
        /// Weight of every channel.
        var head: [Double]
    }

    private let stages: [Stage]
    private let smallestSide: Int
    private let name: String
    private let graph = DeviceGraph()

    /// Values of all stages of one pair.
    package struct Distances: Sendable {
        /// The weighted squared difference at every position, `[H', W']`, stage by stage.
        package var maps: [Tensor]
        package var layers: [Double]
        package var distance: Double { layers.reduce(0, +) }
    }

    init(_ config: LPIPSConfig, name: String, weights: WeightScope) throws {
        self.name = name
        func convolution(
            _ place: Int, _ input: Int, _ output: Int, kernel: Int = 3, stride: Int = 1, padding: Int? = nil
        ) throws -> Convolution2D {
            // AlexNet's maps are so small that transforming its weights for every pair would show.
            try Convolution2D(
                weights("features")(place), input: input, output: output, kernel: kernel, stride: stride,
                padding: padding.map { .all($0) }, keepsTransform: config.backbone == .alex)
        }
        func head(_ stage: Int, _ channels: Int) throws -> [Double] {
            try weights("lin\(stage)")("model")(1).tensor("weight", [1, channels, 1, 1]).values.map(
                Double.init)
        }
        switch config.backbone {
        case .alex:
            smallestSide = 31
            let layers = [
                try convolution(0, 3, 64, kernel: 11, stride: 4, padding: 2),
                try convolution(3, 64, 192, kernel: 5), try convolution(6, 192, 384),
                try convolution(8, 384, 256), try convolution(10, 256, 256),
            ]
            stages = try layers.enumerated().map { place, layer in
                Stage(
                    pool: [1, 2].contains(place) ? (3, 2) : nil, convolutions: [layer],
                    head: try head(place, layer.outputChannels))
            }
        case .vgg:
            smallestSide = 16
            let places = [[0, 2], [5, 7], [10, 12, 14], [17, 19, 21], [24, 26, 28]]
            let widths = [3, 64, 128, 256, 512, 512]
            stages = try places.enumerated().map { stage, places in
                let width = widths[stage + 1]
                return Stage(
                    pool: stage == 0 ? nil : (2, 2),
                    convolutions: try places.map {
                        try convolution($0, $0 == places[0] ? widths[stage] : width, width)
                    }, head: try head(stage, width))
            }
        }
        // The classifier behind the features is not needed; timm calls its layers otherwise than torchvision.
        let classifier =
            [0, 1, 3, 4, 6].map { weights("classifier")($0) }
            + [weights("pre_logits")("fc1"), weights("pre_logits")("fc2"), weights("head")("fc")]
        for layer in classifier {
            for name in ["weight", "bias"] { layer.ignore(name) }
        }
    }

    package func callAsFunction(_ one: Tensor, _ other: Tensor, trace: Trace? = nil) throws -> Distances {
        guard one.shape == other.shape, one.rank == 3, one.shape[2] == 3,
            one.shape.dropLast().allSatisfy({ $0 >= smallestSide })
        else {
            throw NetworkError.input(
                network: name, expected: "two images of one size, at least \(smallestSide) pixels a side",
                found: "\(one.shape[1])×\(one.shape[0]) and \(other.shape[1])×\(other.shape[0])")
        }
        let images = Normalization.imageNet(.stacked([one, other].map { $0.reshaped([1] + $0.shape) }))
        trace?.recordImages("input", images)
        let features = try graph([images], batch: 2) { self.features(of: $0[0]) }
        for (place, map) in features.enumerated() { trace?.recordImages("relu\(place + 1)", map) }
        let maps = zip(features, stages).map { $0.unitDifference(weights: $1.head) }
        for (place, map) in maps.enumerated() { trace?.record("map\(place + 1)", map) }
        return Distances(maps: maps, layers: maps.map(\.mean))
    }

    private func features(of images: Tensor) -> [Tensor] {
        var x = images
        return stages.map { stage in
            if let pool = stage.pool { x = x.pooled(.maximum, kernel: pool.kernel, stride: pool.stride) }
            for convolution in stage.convolutions { x = convolution(x, activation: .relu) }
            return x
        }
    }
}

package struct LPIPSAlex: Network {
    package static let name = "lpips_alex"
    package let distance: LPIPS

    package init(_ config: LPIPSConfig, weights: WeightScope) throws {
        distance = try LPIPS(config, name: Self.name, weights: weights)
    }

    package static func renamed(_ source: any WeightSource, config: LPIPSConfig) throws -> any WeightSource {
        try PublishedHeads.added(to: source, "lpips-alex.pth")
    }
}

package struct LPIPSVGG: Network {
    package static let name = "lpips_vgg"
    package let distance: LPIPS

    package init(_ config: LPIPSConfig, weights: WeightScope) throws {
        distance = try LPIPS(config, name: Self.name, weights: weights)
    }

    package static func renamed(_ source: any WeightSource, config: LPIPSConfig) throws -> any WeightSource {
        try PublishedHeads.added(to: source, "lpips-vgg.pth")
    }
}

/// The weights of a classifier with the published heads of LPIPS, which this module carries.
private struct PublishedHeads: WeightSource {
    let base: any WeightSource
    let heads: CheckpointWeights

    /// Files that have heads of their own stay as they are.
    static func added(to source: any WeightSource, _ file: String) throws -> any WeightSource {
        if source is SyntheticWeights { return PositiveHeads(base: source) }
        guard source.names != nil, source.shape(of: "lin0.model.1.weight") == nil else { return source }
        // Foundation takes a `Resources` folder for the bundle's own layout, and then answers `resourceURL` differently.
        let path = Bundle.module.bundleURL.appendingPathComponent("Resources/\(file)").path
        return PublishedHeads(base: source, heads: CheckpointWeights(try Checkpoint.open(path)))
    }

    var identity: WeightIdentity { base.identity }
    var names: Set<String>? { base.names?.union(heads.names ?? []) }
    func shape(of name: String) -> [Int]? { heads.shape(of: name) ?? base.shape(of: name) }

    func tensor(_ name: String, shape: [Int]) throws -> Tensor {
        try heads.shape(of: name) == nil
            ? base.tensor(name, shape: shape) : heads.tensor(name, shape: shape)
    }
}

/// Synthetic weights whose heads are never negative, as the published ones.
private struct PositiveHeads: WeightSource {
    let base: any WeightSource

    var identity: WeightIdentity { base.identity }
    var names: Set<String>? { nil }
    func shape(of name: String) -> [Int]? { nil }

    func tensor(_ name: String, shape: [Int]) throws -> Tensor {
        let tensor = try base.tensor(name, shape: shape)
        return name.hasPrefix("lin") ? tensor.mapped { abs($0) } : tensor
    }
}

extension NetworkDescriptor {
    static let lpipsAlex = lpips(LPIPSAlex.self, .alex, "AlexNet", parameters: 2_470_848, \.distance)
    static let lpipsVGG = lpips(LPIPSVGG.self, .vgg, "VGG-16", parameters: 14_716_160, \.distance)

    private static func lpips<Net: Network>(
        _ network: Net.Type, _ backbone: LPIPSConfig.Backbone, _ title: String, parameters: Int,
        _ distance: any KeyPath<Net, LPIPS> & Sendable
    ) -> NetworkDescriptor where Net.Config == LPIPSConfig {
        NetworkDescriptor(
            network, title: "LPIPS with \(title)", parameters: parameters,
            inputs: [NetworkInput("images", "2×H×W×3 bytes, RGB")], outputs: ["layers", "distance"],
            published: LPIPSConfig(backbone)
        ) { config, weights, inputs, trace in
            let images = try inputs.requiredFrames("images")
            guard images.shape[0] == 2 else {
                throw inputs.refusal("two images", found: "\(images.shape[0])")
            }
            let network = try Net.load(config, from: weights)[keyPath: distance]
            let found = try network(images.entry(0), images.entry(1), trace: trace)
            return [
                "layers": Tensor([found.layers.count], found.layers.map { Float($0) }),
                "distance": Tensor([1], [Float(found.distance)]),
            ]
        }
    }
}
