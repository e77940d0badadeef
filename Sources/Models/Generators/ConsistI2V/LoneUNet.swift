import Checkpoints
import Files
import Foundation
import Hashing
import Networks

/// Where a command's U-Nets may get the other parts of their model.
package struct OtherWeights: Sendable {
    /// The generator's weights that the user has named in addition to its checkpoints, in order of preference.
    var named: [WeightChoice]
    /// The weights of the whole command.
    var common: WeightChoice
    var trainings: ResumedTrainings

    package init(named: [WeightChoice], common: WeightChoice, trainings: ResumedTrainings) {
        self.named = named.flatMap(\.entries)
        self.common = common
        self.trainings = trainings
    }

    var all: WeightChoice { .list(named + [common]) }
}

/// A generator's weights, with what a lone U-Net gets from other models.
package struct CompletedWeights: Sendable {
    /// The sources of all networks.
    package var sources: WeightChoice
    package var schedule: BorrowedSchedule?
    /// The parts of which neither the training nor the user says anything. They are those of the command's weights.
    package var guessedParts: [String] = []

    init(_ sources: WeightChoice) { self.sources = sources }
}

// An intermediate checkpoint has only a U-Net, so its VAE and text encoder come from another model.
extension ConsistI2VModel {
    private static let otherParts: [Component] = [.autoencoder, .textEncoder]

    /// The starting models whose VAE and text encoder are the official ones, in lower case.
    private static let officialStartingModels = ["stable-diffusion-2-1-base", "consisti2v"]

    /// The weights with the sources of the parts that a lone U-Net lacks. Other weights are returned as they are.
    ///
    /// All checkpoints of a training get the same parts: those that the user has named, or else those of its final model. The
    /// command's weights stand in for equal parts, so that the end of a training changes no earlier video.
    ///
    /// - Throws: `GeneratorError.modelFile` if nothing fits the U-Net, or if the parts of its training are unknown.
    package static func completing(_ weights: WeightChoice, with others: OtherWeights, locator: WeightLocator)
        throws -> CompletedWeights
    {
        guard case .path(let path) = weights else { return CompletedWeights(weights) }
        let unetPath = try locator.resolve(path, for: ConsistI2VUNet.name)
        let checkpoint = TrainingCheckpoint(unetPath)
        let named = others.named.map(withResourceFolder)
        if ModelFolder.hasOtherParts(beside: URL(fileURLWithPath: unetPath)) {
            // A final model is a point of its training's curve, so named parts replace its own.
            guard checkpoint?.name == VariantSetting.finalCheckpoint, !named.isEmpty,
                let suppliers = try suppliers(among: (named + [weights])[...], locator),
                try !haveSameParts(suppliers, as: weights, locator, ifUnknown: false)
            else { return CompletedWeights(weights) }
            return CompletedWeights(.list([.path(unetPath)] + suppliers.uniqued()))
        }

        let finalModel = checkpoint.flatMap { TrainingCheckpoint(others.trainings.finalModel(of: $0)) }
            .flatMap {
                $0.isComplete && PathKind(at: $0.folder + "/vae") == .folder
                    ? WeightChoice.path($0.folder) : nil
            }
        let sources = others.all.entries.map(withResourceFolder) + [finalModel].compactMap(\.self)
        let file = UNetFile(unetPath, givenAs: path)
        guard var suppliers = try fittingSuppliers(among: sources, of: file, locator) else {
            throw GeneratorError.modelFile(
                path: path, expected: "a VAE and a text encoder that fit its U-Net",
                found: "none in the weights \(others.all) or in a final_checkpoint of its training",
                advice:
                    "Name the model that the training started from: --weights MODEL,official, or \(path),MODEL."
            )
        }

        var guessedParts: [String] = []
        if let finalModel {
            if !suppliers.allSatisfy(named.contains),
                try !haveSameParts(suppliers, as: finalModel, locator, ifUnknown: true)
            {
                suppliers = suppliers.map { named.contains($0) ? $0 : finalModel }
            }
        } else if let checkpoint, let start = checkpoint.startingModel {
            if named.isEmpty, suppliers.allSatisfy({ $0 == .official }) {
                try requireOfficial(start, of: checkpoint, locator)
            }
        } else {
            guessedParts = zip(otherParts, suppliers).filter { !named.contains($1) }.map(\.0.rawValue)
        }

        var completed = CompletedWeights(.list([weights] + suppliers.uniqued()))
        if try file.schedule() == nil {
            let owners = [finalModel].compactMap(\.self) + named
            completed.schedule = try firstSchedule(among: owners, locator)
            if completed.schedule == nil, named.allSatisfy(isPath) {
                guessedParts.append(DDIMSchedulerConfig.folder)
            }
        }
        completed.guessedParts = guessedParts
        return completed
    }

    private static func isPath(_ source: WeightChoice) -> Bool {
        if case .path = source { true } else { false }
    }

    /// The schedule of the first model or checkpoint that states one. Official and synthetic weights end the search, because
    /// they supply the full-size model's themselves.
    private static func firstSchedule(among sources: [WeightChoice], _ locator: WeightLocator) throws
        -> BorrowedSchedule?
    {
        for source in sources.prefix(while: isPath) {
            let path = source.description
            let unet = try locator.file(of: ConsistI2VUNet.name, in: source).map {
                UNetFile($0, givenAs: path)
            }
            guard let schedule = try unet.map({ try $0.schedule() }) ?? UNetFile.schedule(ofModel: path)
            else { continue }
            return BorrowedSchedule(configuration: schedule, owner: path.fileName, training: unet?.training)
        }
        return nil
    }

    /// The first sources of a VAE and a text encoder that fit a U-Net; nil if there are none.
    private static func fittingSuppliers(
        among sources: [WeightChoice], of file: UNetFile, _ locator: WeightLocator
    ) throws -> [WeightChoice]? {
        let unet: ConsistI2VConfig? = try file.configuration()
        for start in sources.indices {
            guard let suppliers = try suppliers(among: sources[start...], locator) else { continue }
            // A U-Net without a configuration takes that of the model which supplies the rest.
            guard let unet else { return suppliers }
            var configuration = ConsistI2VUNet.fullConfiguration
            configuration.unet = unet
            try read(.autoencoder, of: suppliers[0], into: &configuration.autoencoder, locator)
            try read(.textEncoder, of: suppliers[1], into: &configuration.textEncoder, locator)
            if fits(configuration) { return suppliers }
        }
        return nil
    }

    /// Whether the suppliers' parts equal those of a model, apart from the precision of their files.
    ///
    /// - Parameter ifUnknown: the answer for a part without a file: one with random weights, or one that is not downloaded yet.
    private static func haveSameParts(
        _ suppliers: [WeightChoice], as model: WeightChoice, _ locator: WeightLocator, ifUnknown: Bool
    ) throws -> Bool {
        try zip(otherParts, suppliers).allSatisfy { part, supplier in
            guard let own = try file(of: part, in: model, locator),
                let other = try file(of: part, in: supplier, locator)
            else { return ifUnknown }
            return try haveSameValues(own, other)
        }
    }

    private static func haveSameValues(_ own: String, _ other: String) throws -> Bool {
        guard own != other else { return true }
        // Every checkpoint of a training asks the same question.
        let stamp = FileStamp.current(other)
        return try FileDigests.current.fact("values of \(stamp.path) \(stamp.text)", about: own) {
            try Checkpoint.open(own).hasSameValues(as: Checkpoint.open(other))
        }
    }

    private static func file(of part: Component, in source: WeightChoice, _ locator: WeightLocator) throws
        -> String?
    {
        guard source == .official else { return try locator.file(of: network(part), in: source) }
        return locator.officialFile(for: try OfficialFile.file(for: network(part)))?.path
    }

    /// Throws if a training has started from a model that may have other parts than the official ones.
    private static func requireOfficial(
        _ start: String, of checkpoint: TrainingCheckpoint, _ locator: WeightLocator
    )
        throws
    {
        let isOfficial: Bool
        if PathKind(at: start + "/vae") == .folder {
            isOfficial = try haveSameParts(
                [.official, .official], as: .path(start), locator, ifUnknown: true)
        } else {
            // The cache of the Hugging Face Hub has paths such as `models--OWNER--NAME/snapshots/COMMIT`.
            let repository = start.lowercased().components(separatedBy: "/snapshots/")[0]
            let name = repository.replacing("--", with: "/").split(separator: "/").last ?? ""
            isOfficial = officialStartingModels.contains(String(name))
        }
        guard !isOfficial else { return }
        throw GeneratorError.modelFile(
            path: checkpoint.configurationFile,
            expected: "a starting model whose VAE and text encoder are known",
            found: "“\(start)”",
            advice:
                "Name its folder with --generator-weights MODEL, or as in \(checkpoint.path),MODEL. If it has the "
                + "official parts, MODEL is official.")
    }

    /// Says why the built-in generator cannot run a checkpoint; nil if its configuration shows no obstacle.
    package static func obstacle(toRunning checkpoint: TrainingCheckpoint) -> String? {
        do {
            let unet = checkpoint.path == checkpoint.folder ? checkpoint.folder + "/unet" : checkpoint.path
            let file = UNetFile(try Checkpoint.open(unet).path, givenAs: checkpoint.path)
            let configuration: ConsistI2VConfig? = try file.configuration()
            try configuration?.validate()
            try file.schedule()?.validate()
            return nil
        } catch {
            return error.readableDescription
        }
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
            try sources.first { try !isPath($0) || locator.file(of: network(part), in: $0) != nil }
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
    package static func record(
        of weights: WeightChoice, sha256: String, beside others: OtherWeights, locator: WeightLocator
    ) throws -> VariantSetting.Checkpoint? {
        let sources = try locator.sources(of: Component.allCases.map(network), in: weights)
        guard let unet = try locator.file(of: ConsistI2VUNet.name, in: sources[0]),
            let checkpoint = TrainingCheckpoint(unet)
        else { return nil }
        let names = sources.dropFirst().map(\.description.fileName)
        let training = checkpoint.series.fileName
        var record = VariantSetting.Checkpoint(
            training: training, name: checkpoint.position == nil ? training : checkpoint.name, sha256: sha256,
            otherParts: Set(sources).count == 1 ? [] : names)
        record.finalStep = checkpoint.finalStep
        record.equivalentParts = try equivalents(
            of: Array(sources.dropFirst()), for: UNetFile(unet, givenAs: unet), in: others.common, locator)
        return record
    }

    /// The hashes of the parts in the command's weights that have the values of a model's parts in other files. A guessed part
    /// comes from those weights, so this tells whether it differs from the model's.
    private static func equivalents(
        of suppliers: [WeightChoice], for unet: UNetFile, in common: WeightChoice, _ locator: WeightLocator
    ) throws -> [String: String]? {
        let sources = common.entries.map(withResourceFolder)
        guard let guesses = try fittingSuppliers(among: sources, of: unet, locator) else { return nil }
        var hashes: [String: String] = [:]
        for (index, part) in otherParts.enumerated() where suppliers[index] != guesses[index] {
            guard let own = try file(of: part, in: suppliers[index], locator),
                let guessed = try file(of: part, in: guesses[index], locator),
                try haveSameValues(own, guessed)
            else { continue }
            hashes[part.rawValue] = try locator.weights(for: network(part), guesses[index]).identity.sha256
        }
        return hashes.isEmpty ? nil : hashes
    }
}
