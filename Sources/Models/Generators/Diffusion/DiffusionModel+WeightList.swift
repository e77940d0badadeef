import Checkpoints
import Files
import Foundation
import Networks

/// The noise schedule of another model, for a U-Net that has none.
package struct BorrowedSchedule: Sendable {
    var configuration: DDIMSchedulerConfig
    /// The name of that model.
    var owner: String
    /// The settings of its training, which a U-Net without any shares too.
    var training: TrainingSettings?
}

extension DiffusionModel {
    /// Opens a model whose components each come from the first source of a list that has them.
    ///
    /// In a mix, a component has the configuration in its own folder, or else that of the full-size model. The tokenizer comes
    /// with the text encoder. A U-Net without a configuration or noise schedule has that of the next model in the list,
    /// unless `schedule` is given.
    ///
    /// - Throws: `GeneratorError.modelFile` if the components do not fit each other.
    static func open(
        list: WeightChoice, size: GeneratorSize, schedule: BorrowedSchedule?, locator: WeightLocator
    ) throws -> DiffusionModel {
        let sources = try locator.sources(of: Component.allCases.map(network), in: list)
        if Set(sources).count == 1 { return try open(sources[0], size: size, locator: locator) }
        var parts: [Component: any WeightSource] = [:]
        var configuration = UNet.fullConfiguration
        var tokenizer: Tokenizer?
        let warnings = try configureUNet(
            &configuration, from: list.sources.drop { $0 != sources[0] }, borrowing: schedule, locator)
        for (component, source) in zip(Component.allCases, sources) {
            let part = try weights(of: component, from: source, locator: locator)
            parts[component] = part
            guard let folder = componentFolder(of: part) else { continue }
            switch component {
            case .unet: break
            case .autoencoder:
                try read(folder + "/config.json", into: &configuration.autoencoder)
            case .textEncoder:
                try read(folder + "/config.json", into: &configuration.textEncoder)
                tokenizer = try ModelFolder(folder + "/..").tokenizer()
            }
        }
        let origins = zip(Component.allCases, sources).map { "\($0.rawValue) from \($1)" }
        try checkFit(of: configuration, place: "weights \(list)", origins: origins.joined(separator: ", "))
        let unetPath =
            if case .path = sources[0] { try locator.file(of: UNet.name, in: sources[0]) } else {
                String?.none
            }
        let ownTraining = unetPath.map { UNetFile($0, givenAs: sources[0].description).training }
        let training = ownTraining?.isEmpty == true ? schedule?.training ?? ownTraining : ownTraining
        return try DiffusionModel(
            configuration,
            source: { component in
                guard let part = parts[component] else { preconditionFailure("\(component) was not opened") }
                return part
            }, tokenizer: tokenizer, warnings: warnings, training: training)
    }

    /// Sets the U-Net's configuration and the noise schedule.
    ///
    /// - Parameter sources: that of the U-Net, and those after it.
    /// - Returns: what was assumed.
    private static func configureUNet(
        _ configuration: inout Configuration, from sources: ArraySlice<WeightChoice>,
        borrowing borrowed: BorrowedSchedule?, _ locator: WeightLocator
    ) throws -> [String] {
        // Official weights have the configuration of the full-size model.
        let paths = sources.prefix { if case .path = $0 { true } else { false } }
        var scheduleSource: WeightChoice?
        var warnings: [String] = []
        for source in paths.reversed() {
            guard let path = try locator.file(of: UNet.name, in: source) else { continue }
            let file = UNetFile(path, givenAs: source.description)
            configuration.unet = try file.configuration() ?? configuration.unet
            if let schedule = try file.schedule() {
                configuration.scheduler = schedule
                scheduleSource = source
            }
            warnings = file.warnings
        }
        guard let own = paths.first, scheduleSource != own else { return warnings }
        if let borrowed { configuration.scheduler = borrowed.configuration }
        let owner = borrowed?.owner ?? scheduleSource?.description.fileName ?? "the official model"
        return warnings + [
            "the checkpoint has no noise schedule (scheduler/, or config.yaml of its training run), so that of "
                + "\(owner) is used"
        ]
    }

    private static func weights(of component: Component, from source: WeightChoice, locator: WeightLocator)
        throws -> any WeightSource
    {
        let name = network(component)
        guard (try? OfficialFile.file(for: name)) == nil else {
            return try locator.weights(for: name, source)
        }
        switch source {
        case .official: throw CheckpointError.unpublished(network: name)
        case .path(let path): return try locator.weights(for: name, .path("\(path)/\(component.rawValue)"))
        default: return try locator.weights(for: name, source)
        }
    }

    /// The diffusers folder of a component; nil for synthetic weights and for a file that stands alone.
    private static func componentFolder(of weights: any WeightSource) -> String? {
        guard let path = (weights as? CheckpointWeights)?.checkpoint.path else { return nil }
        let file = URL(fileURLWithPath: path)
        guard Checkpoint.componentFileNames.contains(file.lastPathComponent) else { return nil }
        return file.deletingLastPathComponent().path
    }

    static func read<Value: Decodable>(_ path: String, into value: inout Value) throws {
        if PathKind(at: path) == .file { value = try ModelFolder.decode(path) }
    }
}
