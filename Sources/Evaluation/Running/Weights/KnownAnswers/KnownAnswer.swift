import Analysis
import Checkpoints
import Foundation
import Generators
import Media
import Metrics
import Networks
import Planning
import StoredWork
import Tensor

/// A check of a network with its trained weights: some inputs, and the values that it has to compute for them.
package struct KnownAnswer: Sendable {
    /// The network whose weights are checked.
    package enum Subject: Sendable {
        /// The network behind a feature of metrics.
        case metric(FeatureKey)
        case autoencoder
        case textEncoder
        /// A U-Net, with the VAE and text encoder of its model.
        case consistI2V
        case stableDiffusion
    }

    struct Expectation: Sendable {
        enum Rule: Sendable {
            case near(Double, within: Double)
            case below(Double)
            case above(Double)
        }

        let name: String
        let rule: Rule

        init(_ name: String, _ rule: Rule) {
            self.name = name
            self.rule = rule
        }

        var text: String {
            switch rule {
            case .near(let value, 0): Self.text(value)
            case .near(let value, let tolerance): "\(Self.text(value)) ± \(Self.text(tolerance))"
            case .below(let limit): "below \(Self.text(limit))"
            case .above(let limit): "above \(Self.text(limit))"
            }
        }

        /// Compares a measured value with the rule. A value that is not finite always fails.
        func judge(_ found: Double) -> WeightCheck.Value {
            let isMet =
                switch rule {
                case .near(let value, let tolerance): abs(found - value) <= tolerance
                case .below(let limit): found < limit
                case .above(let limit): found > limit
                }
            return WeightCheck.Value(
                name: name, expected: text, found: found.isFinite ? found : nil, foundText: Self.text(found),
                isAsExpected: isMet && found.isFinite)
        }

        private static func text(_ number: Double) -> String {
            String(format: number != 0 && abs(number) < 0.001 ? "%.5f" : "%.7g", number)
                .replacing(#/(\.[0-9]*[1-9])0+$/#) { $0.1 }
        }
    }

    /// Tells the checks of one network apart.
    let name: String
    package let subject: Subject
    /// Whether it takes seconds on a CPU, or a few passes of a U-Net. Every network has a quick check.
    package var isQuick = true
    /// Whether it has passed with the trained weights on our machines. Only then does a difference stop a run.
    package var hasPassed = false
    package let source: String
    package var inputs: [OfficialFile] = []
    let expected: [Expectation]
    /// Runs the network and returns one number for each expectation.
    let measure: @Sendable (Bench) throws -> [Double]

    package static let all = published + measured + physical

    package var id: String { "\(network)/\(name)" }

    package var network: String {
        if case .metric(let key) = subject { key.extractor } else { networks[0] }
    }

    /// Ids of all networks whose weights it needs.
    package var networks: [String] {
        switch subject {
        case .metric(let key): ExtractorRegistry.networks(of: [key])
        case .autoencoder: [Self.autoencoder]
        case .textEncoder: [Self.textEncoder]
        case .consistI2V: [ConsistI2VUNet.name, Self.autoencoder, Self.textEncoder]
        case .stableDiffusion: [StableDiffusionUNet.name, Self.autoencoder, Self.textEncoder]
        }
    }

    private static let autoencoder = "sd_vae_encoder"
    private static let textEncoder = "sd_text_encoder"
}

extension KnownAnswer {
    /// The networks and inputs of a check. Networks are loaded as a run loads them.
    package struct Bench {
        let choice: WeightChoice
        let locator: WeightLocator
        let extractors: FeatureExtractors

        package init(_ choice: WeightChoice, locator: WeightLocator) {
            self.choice = choice
            self.locator = locator
            extractors = FeatureExtractors(choice, locator: locator)
        }

        /// Returns the identities of the weights that a check needs, without loading them.
        package func identities(of answer: KnownAnswer) throws -> [WeightIdentity] {
            switch answer.subject {
            case .metric(let key): [try extractors.weightIdentity(for: key)].compactMap(\.self)
            case .autoencoder, .textEncoder: [try weights(of: answer.network).identity]
            case .consistI2V: try model(ConsistI2VUNet.self).weights
            case .stableDiffusion: try model(StableDiffusionUNet.self).weights
            }
        }

        func weights(of network: String) throws -> any WeightSource {
            try locator.weights(for: network, choice)
        }

        func model<UNet: DiffusionUNet>(_ unet: UNet.Type) throws -> DiffusionModel<UNet> {
            try DiffusionModel<UNet>.open(
                locator.sources(of: [UNet.name], in: choice)[0], size: .full, locator: locator)
        }

        func path(_ input: OfficialFile) throws -> String { try locator.requiredFile(input).path }

        func image(_ input: OfficialFile) throws -> RGBImage { try MediaDecoder().image(at: path(input)) }

        func features(_ keys: [FeatureKey], of frames: [RGBImage], rate: Double = 8) throws -> ClipFeatures {
            let metadata = VideoMetadata(
                width: frames[0].width, height: frames[0].height, frames: frames.count, framesPerSecond: rate)
            let accumulator = try extractors.begin(keys, of: metadata)
            // Frames for features of pairs come joined already.
            accumulator.append(frames) { $0 }
            return ClipFeatures(sampleID: "check", metadata: metadata, frames: accumulator.finish().found)
        }

        func feature(_ key: FeatureKey, of frames: [RGBImage]) throws -> Tensor {
            try features([key], of: frames).frames(key)
        }
    }
}
