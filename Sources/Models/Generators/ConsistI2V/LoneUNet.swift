import Checkpoints
import Files
import Foundation
import Networks

// An intermediate checkpoint has only a U-Net, so its VAE and text encoder come from another model.
extension ConsistI2VModel {
    private static let otherParts: [Component] = [.autoencoder, .textEncoder]

    /// The weights with the sources of the parts that a lone U-Net lacks. Other weights are returned as they are.
    ///
    /// The command's weights go before the training's final model, so that the end of a training changes no earlier video.
    ///
    /// - Parameter others: the command's other weights, in order of preference.
    /// - Throws: `GeneratorError.modelFile` if nothing fits the U-Net.
    package static func completing(_ weights: WeightChoice, with others: WeightChoice, locator: WeightLocator)
        throws -> WeightChoice
    {
        guard case .path(let path) = weights else { return weights }
        let unetPath = try locator.resolve(path, for: ConsistI2VUNet.name)
        guard !ModelFolder.hasOtherParts(beside: URL(fileURLWithPath: unetPath)) else { return weights }

        let unet: ConsistI2VConfig? = try UNetFile(unetPath, givenAs: path).configuration()
        let finalModel = TrainingCheckpoint(unetPath)?.finalModel
        var sources = others.entries.map(withResourceFolder)
        if let finalModel, PathKind(at: finalModel) == .folder { sources.append(.path(finalModel)) }
        for start in sources.indices {
            guard let suppliers = try suppliers(among: sources[start...], locator) else { continue }
            var configuration = ConsistI2VUNet.fullConfiguration
            // A U-Net without a configuration takes that of the model which supplies the rest.
            guard let unet else { return .list([weights] + suppliers.uniqued()) }
            configuration.unet = unet
            try read(.autoencoder, of: suppliers[0], into: &configuration.autoencoder, locator)
            try read(.textEncoder, of: suppliers[1], into: &configuration.textEncoder, locator)
            if fits(configuration) { return .list([weights] + suppliers.uniqued()) }
        }
        throw GeneratorError.modelFile(
            path: path, expected: "a VAE and a text encoder that fit its U-Net",
            found: "none in the weights \(others) or in a final_checkpoint of its training",
            advice:
                "Name the model that the training started from: --weights MODEL,official, or \(path),MODEL.")
    }

    /// In a list, a built-in model supplies all parts or none. Its folder supplies single ones.
    private static func withResourceFolder(_ source: WeightChoice) -> WeightChoice {
        [.demo, .small].contains(source) ? .path(resource(source.description).path) : source
    }

    /// The first source of each of the other parts; nil if one has none.
    private static func suppliers(among sources: ArraySlice<WeightChoice>, _ locator: WeightLocator) throws
        -> [WeightChoice]?
    {
        let found = try otherParts.compactMap { part in
            try sources.first { source in
                guard case .path = source else { return true }
                return try locator.file(of: network(part), in: source) != nil
            }
        }
        return found.count == otherParts.count ? found : nil
    }

    /// Official and synthetic weights leave the full-size configuration as it is.
    private static func read<Value: Decodable>(
        _ part: Component, of source: WeightChoice, into value: inout Value, _ locator: WeightLocator
    ) throws {
        guard let file = try locator.file(of: network(part), in: source),
            Checkpoint.componentFileNames.contains(file.fileName)
        else { return }
        try read(file.parentFolder + "/config.json", into: &value)
    }

    /// What reports say of a user's checkpoint; nil for other weights.
    ///
    /// - Parameter weights: with the sources of all parts.
    package static func record(of weights: WeightChoice, sha256: String, locator: WeightLocator) throws
        -> VariantSetting.Checkpoint?
    {
        let sources = try locator.sources(of: Component.allCases.map(network), in: weights)
        guard let unet = try locator.file(of: ConsistI2VUNet.name, in: sources[0]),
            let checkpoint = TrainingCheckpoint(unet)
        else { return nil }
        let names = sources.dropFirst().map(\.description.fileName)
        let training = checkpoint.series.fileName
        return VariantSetting.Checkpoint(
            training: training, name: checkpoint.position == nil ? training : checkpoint.name, sha256: sha256,
            otherParts: Set(sources).count == 1 ? [] : names)
    }
}
