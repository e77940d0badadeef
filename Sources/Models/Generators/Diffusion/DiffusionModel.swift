import Checkpoints
import Files
import Foundation
import Hashing
import Networks
import Records
import Synchronization
import Tensor

/// The denoiser of a latent diffusion model, with the properties that differ between models.
package protocol DiffusionUNet: Network where Config: ExtendedUNetConfig {
    /// Name of the model in error messages, such as `ConsistI2V`.
    static var modelTitle: String { get }
    static var fullConfiguration: DiffusionConfiguration<Config> { get }
    /// Resource folder of a component of the demo-size model.
    static func demoFolder(of component: DiffusionComponent) -> String
    /// Resource folder with the noise schedule of the demo-size model.
    static var demoFolder: String { get }
}

extension DiffusionUNet {
    package static func demoFolder(of component: DiffusionComponent) -> String {
        "\(demoFolder)/\(component.rawValue)"
    }
}

/// Sizes of the networks of a latent diffusion model and its noise schedule.
package struct DiffusionConfiguration<UNet: Codable & Sendable & Hashable>: Codable, Sendable, Hashable {
    package var unet: UNet
    package var autoencoder: AutoencoderConfig
    package var textEncoder: TextEncoderConfig
    package var scheduler: DDIMSchedulerConfig

    package init(
        unet: UNet, autoencoder: AutoencoderConfig = AutoencoderConfig(),
        textEncoder: TextEncoderConfig = TextEncoderConfig(),
        scheduler: DDIMSchedulerConfig = DDIMSchedulerConfig()
    ) {
        (self.unet, self.autoencoder, self.textEncoder) = (unet, autoencoder, textEncoder)
        self.scheduler = scheduler
    }
}

/// The parts of a latent diffusion model, named as in a diffusers folder.
package enum DiffusionComponent: String, Sendable, CaseIterable {
    case unet
    case autoencoder = "vae"
    case textEncoder = "text_encoder"
}

/// Configurations with the names and shapes of tensors that fit them. The checkpoints of one training run need one check.
private let checkedLayouts = Mutex<Set<[String]>>([])

/// The networks of a latent diffusion model with their weights.
///
/// The model has three components. The text encoder turns a prompt into embeddings. The autoencoder (VAE) turns an image into a
/// *posterior*, the distribution from which its latents are drawn. The U-Net removes noise from latents.
///
/// Networks are loaded when first needed and shared by all generators that use them. Embeddings of prompts and
/// posteriors of first frames are cached. On the CPU, a large model releases its text encoder after each use, because
/// loading it takes no time compared with a video. On a GPU it would take longer than the video, so the text
/// encoder stays loaded.
package final class DiffusionModel<UNet: DiffusionUNet>: Sendable {
    package typealias Configuration = DiffusionConfiguration<UNet.Config>
    package typealias Component = DiffusionComponent
    /// Token ids of a prompt, padded to the text encoder's length.
    package typealias Tokenizer = @Sendable (String) throws -> [Int32]

    package let configuration: Configuration
    package let weights: [WeightIdentity]
    package let schedule: DDIMSchedule
    /// What was assumed about the user's checkpoint.
    package let warnings: [String]
    /// nil unless the U-Net is a checkpoint of the user's.
    let training: TrainingSettings?
    /// The checkpoints that are not official ones.
    private let customFiles: [Component: Checkpoint]
    /// Where each component comes from, for another program that runs the model.
    let origins: [String: ReferenceSetup.Origin]
    private let autoencoderPart: LazyPart<StableDiffusionAutoencoder>
    private let textEncoderPart: LazyPart<StableDiffusionTextEncoder>
    private let unetPart: LazyPart<UNet>
    private let tokenizer: Tokenizer
    package let embeddings = EncodingCache()
    package let posteriors = EncodingCache()
    private let freeDeviceMemory = Mutex<[Device: Int]>([:])

    /// - Parameters:
    ///   - source: the weights of each component.
    ///   - tokenizer: CLIP's published one unless told otherwise.
    /// - Throws: `GeneratorError.schedulerConfig` and `NetworkError.configuration` for what is not supported.
    package init(
        _ configuration: Configuration, source: (Component) throws -> any WeightSource,
        tokenizer: Tokenizer? = nil, warnings: [String] = [], training: TrainingSettings? = nil
    ) throws {
        try (configuration.unet as? any CheckedConfig)?.validateSizes()
        try configuration.autoencoder.validate()
        self.configuration = configuration
        self.warnings = warnings
        self.tokenizer = tokenizer ?? Self.embeddedTokenizer()
        schedule = try DDIMSchedule(configuration.scheduler)
        let (unet, autoencoder, textEncoder) = (
            try source(.unet), try source(.autoencoder), try source(.textEncoder)
        )
        weights = [unet.identity, autoencoder.identity, textEncoder.identity]
        self.training = [.official, .unverified].contains(unet.identity.provenance) ? nil : training
        let sources: [Component: any WeightSource] = [
            .unet: unet, .autoencoder: autoencoder, .textEncoder: textEncoder,
        ]
        origins = Dictionary(uniqueKeysWithValues: sources.map { ($0.key.rawValue, .init($0.value)) })
        customFiles = sources.filter { $0.value.identity.provenance != .official }
            .compactMapValues { ($0 as? CheckpointWeights)?.checkpoint }
        unetPart = LazyPart {
            try loadWeights("the \(UNet.modelTitle) U-Net", from: unet) {
                try UNet(configuration.unet, weights: $0)
            }
        }
        autoencoderPart = LazyPart {
            try loadWeights("the Stable Diffusion VAE", from: autoencoder) {
                try StableDiffusionAutoencoder(configuration.autoencoder, weights: $0)
            }
        }
        textEncoderPart = LazyPart {
            try loadWeights("the Stable Diffusion text encoder", from: textEncoder) {
                try StableDiffusionTextEncoder(configuration.textEncoder, weights: $0)
            }
        }
    }

    /// Whether it is a full-size model, for which time and the memory of idle networks matter.
    ///
    /// The sum of the U-Net's and the text encoder's widths serves as a rough measure of size.
    var isLarge: Bool {
        configuration.unet.blockOutChannels.reduce(0, +) + configuration.textEncoder.hiddenSize > 1024
    }

    package func autoencoder() throws -> StableDiffusionAutoencoder { try autoencoderPart.get() }

    package func unet() throws -> UNet {
        // In int16, the autoencoder's convolutions hold more than twice their Float32 size, and it is idle while the U-Net works.
        if isLarge, Compute.current.precision == .int16 { autoencoderPart.release() }
        return try unetPart.get()
    }

    /// Loads the user's own networks, one at a time, to find tensors that do not fit their configuration.
    ///
    /// - Returns: a warning for each network that does not fit into memory.
    /// - Throws: what generating would throw.
    func checkNetworks() throws -> [String] {
        try Component.allCases.compactMap { component in
            guard let file = customFiles[component] else { return nil }
            let layout = [summary["model"] ?? ""] + file.weights.map { "\($0.name) \($0.shape)" }
            guard !checkedLayouts.withLock({ $0.contains(layout) }) else { return nil }
            // Loading takes about three times the file's size: 16-bit weights become 32-bit ones, and the layers keep packed
            // copies.
            guard 3 * file.fileByteCount < ProcessMemory.available else {
                return
                    "the \(component.rawValue) weights were not checked: this machine has too little memory"
            }
            defer { release() }
            switch component {
            case .unet: _ = try unetPart.get()
            case .autoencoder: _ = try autoencoderPart.get()
            case .textEncoder: _ = try textEncoderPart.get()
            }
            checkedLayouts.withLock { _ = $0.insert(layout) }
            return nil
        }
    }

    /// Frees the networks, on the GPU as well. They are loaded again when needed. A small model keeps them unless it is a
    /// checkpoint of the user's, of which a sweep may have many.
    package func release() {
        guard isLarge || training != nil else { return }
        unetPart.release()
        autoencoderPart.release()
        textEncoderPart.release()
    }

    /// Bytes that were free on a GPU when this model first asked; nil if the device computes in main memory.
    ///
    /// A later reading would count the model's own working memory as taken, and so change the batch size with every
    /// batch.
    func initialFreeMemory(on device: Device) -> Int? {
        freeDeviceMemory.withLock { known in
            if known[device] == nil { known[device] = device.runner?.freeMemory }
            return known[device]
        }
    }

    /// Embeddings of prompts, `[1, T, D]` each.
    package func embed(_ prompts: [String]) throws -> [Tensor] {
        defer {
            if isLarge, Compute.current.device.runner == nil {
                textEncoderPart.release()
                MemoryPool.shared.trim()
            }
        }
        return try prompts.map { prompt in
            try embeddings.value(for: prompt) { try textEncoderPart.get()([tokenizer(prompt)]) }
        }
    }

    /// Latents of images `[F, H, W, 3]`, as the VAE draws them. Only the draw depends on the seed.
    package func latents(of images: Tensor, random: inout some NormalSource) throws -> Tensor {
        let autoencoder = try autoencoder()
        let digest = images.withElements { SHA256.hex(of: UnsafeRawBufferPointer($0)) }
        let moments = try posteriors.value(for: "\(images.shape) \(digest)") {
            try autoencoder.encodeMoments(images)
        }
        return try autoencoder.latents(moments: moments, random: &random)
    }

    /// The configuration and the source of random numbers, for the identity of a generator.
    var summary: [String: String] {
        guard let text = try? CanonicalJSON.text(configuration) else {
            preconditionFailure("a model configuration always has a JSON form")
        }
        return ["model": text, "random": "torch-cpu-mt19937"]
    }
}

extension DiffusionModel {
    /// Opens the model with the chosen weights.
    ///
    /// - Parameters:
    ///   - size: the configuration for synthetic weights. Other weights have their own.
    ///   - schedule: for a U-Net in a list that has none.
    ///   - locator: finds the folder of published weights.
    /// - Throws: `CheckpointError` or `GeneratorError` for weights that are missing or do not fit.
    package static func open(
        _ weights: WeightChoice, size: GeneratorSize, schedule: BorrowedSchedule? = nil,
        locator: WeightLocator
    ) throws -> DiffusionModel {
        switch weights {
        case .list:
            // Several sources, such as `my-unet,official`, each of which may supply some of the components.
            return try open(list: weights, size: size, schedule: schedule, locator: locator)
        case .synthetic(let salt):
            return try synthetic(size, salt: salt)
        case .demo, .small:
            return try demo()
        case .official:
            guard let file = try? OfficialFile.file(for: UNet.name) else {
                throw CheckpointError.unpublished(network: UNet.name)
            }
            guard let unet = locator.officialFile(for: file) else {
                // The file is missing, so this call throws. Its error says where the file belongs and where to get it.
                _ = try locator.weights(for: UNet.name, .official)
                preconditionFailure("\(file.location) is absent and was opened")
            }
            return try model(of: ModelFolder(holding: unet)) {
                try locator.weights(for: network($0), .official)
            }
        case .path(let path):
            // The locator finds a U-Net by the registry of official files. For a model that is not in the registry, the path must
            // be a folder with a subfolder for each component. Otherwise it may also name a U-Net's file inside such a folder.
            let isInRegistry = (try? OfficialFile.file(for: UNet.name)) != nil
            guard isInRegistry else {
                return try model(of: ModelFolder(path)) {
                    try locator.weights(for: UNet.name, .path("\(path)/\($0.rawValue)"))
                }
            }
            let unet = try locator.resolve(path, for: UNet.name)
            let folder = try ModelFolder(holding: URL(fileURLWithPath: unet), givenAs: path)
            return try model(of: folder, unet: UNetFile(unet, givenAs: path)) {
                try locator.weights(for: network($0), .path($0 == .unet ? unet : folder.path))
            }
        }
    }

    /// The demo-size model. Components without included weights get synthetic ones.
    package static func demo() throws -> DiffusionModel {
        try DiffusionModel(demoConfiguration()) { component in
            let folder = resource(UNet.demoFolder(of: component)).path
            guard ModelFolder.hasWeights(in: folder) else { return SyntheticWeights() }
            return CheckpointWeights(try Checkpoint.open(folder), provenance: .demo)
        }
    }

    package static func synthetic(_ size: GeneratorSize, salt: String = "") throws -> DiffusionModel {
        try DiffusionModel(size == .full ? UNet.fullConfiguration : demoConfiguration()) { _ in
            SyntheticWeights(salt: salt)
        }
    }

    package var isDemoSize: Bool { configuration == (try? Self.demoConfiguration()) }

    package static func demoConfiguration() throws -> Configuration {
        func config<Value: Decodable>(_ component: Component) throws -> Value {
            try ModelFolder.decode(resource(UNet.demoFolder(of: component) + "/config.json").path)
        }
        return Configuration(
            unet: try config(.unet), autoencoder: try config(.autoencoder),
            textEncoder: try config(.textEncoder),
            scheduler: try ModelFolder.decode(
                resource(UNet.demoFolder + "/scheduler/scheduler_config.json").path))
    }

    static func resource(_ path: String) -> URL {
        Bundle.module.bundleURL.appendingPathComponent("Resources/" + path)
    }

    /// The id under which the registry of official files lists a component's weights.
    static func network(_ component: Component) -> String {
        switch component {
        case .unet: UNet.name
        case .autoencoder: "sd_vae_encoder"
        case .textEncoder: "sd_text_encoder"
        }
    }

    /// The model of a folder; keys that its configuration files leave out keep the full-size model's values.
    ///
    /// - Parameter unet: the file that the user named; nil for the one in `unet/`.
    private static func model(
        of folder: ModelFolder, unet: UNetFile? = nil, _ weights: (Component) throws -> any WeightSource
    ) throws -> DiffusionModel {
        let configuration = Configuration(
            unet: try unet?.configuration() ?? folder.decode("unet/config.json"),
            autoencoder: try folder.decode("vae/config.json"),
            textEncoder: try folder.decode("text_encoder/config.json"),
            scheduler: try unet?.schedule() ?? folder.decode("scheduler/scheduler_config.json"))
        try checkFit(of: configuration, place: folder.path)
        return try DiffusionModel(
            configuration, source: weights, tokenizer: folder.tokenizer(), warnings: unet?.warnings ?? [],
            training: unet?.training)
    }

    /// Whether the VAE and the text encoder have the sizes that the U-Net expects.
    static func fits(_ configuration: Configuration) -> Bool {
        let unet = configuration.unet.unet
        return unet.outChannels == configuration.autoencoder.latentChannels
            && unet.crossAttentionDim == configuration.textEncoder.hiddenSize
    }

    /// - Parameter origins: where the components come from, if not all from `place`.
    static func checkFit(of configuration: Configuration, place: String, origins: String = "") throws {
        let unet = configuration.unet.unet
        let latentChannels = configuration.autoencoder.latentChannels
        let textWidth = configuration.textEncoder.hiddenSize
        if fits(configuration) { return }
        throw GeneratorError.modelFile(
            path: place,
            expected: "\(unet.outChannels) latent channels and text features of width "
                + "\(unet.crossAttentionDim), as the U-Net has",
            found: "\(latentChannels) and \(textWidth)" + (origins.isEmpty ? "" : " (\(origins))"),
            advice: "Use components of the same model size, or give one folder that has all three.")
    }

    /// CLIP's published vocabulary, read when the first prompt comes.
    private static func embeddedTokenizer() -> Tokenizer {
        let part = LazyPart { try StableDiffusionTokenizer() }
        return { try part.get().tokens($0) }
    }
}

/// A model in the folder layout of diffusers: `unet/`, `vae/`, `text_encoder/`, `tokenizer/`, `scheduler/`.
struct ModelFolder {
    let path: String

    init(_ path: String) throws {
        let kind = PathKind(at: path)
        guard kind == .folder else {
            throw GeneratorError.modelFile(
                path: path, expected: "a folder with unet, vae, text_encoder, tokenizer and scheduler",
                found: kind == .file ? "a file" : "no such file or folder", advice: Self.advice)
        }
        self.path = path
    }

    /// The folder in whose `unet` or `unet_ema` folder a file lies.
    ///
    /// - Parameter given: the path that the user wrote; nil for official weights.
    init(holding unet: URL, givenAs given: String? = nil) throws {
        guard given == nil || Self.hasOtherParts(beside: unet) else {
            throw GeneratorError.modelFile(
                path: given ?? unet.path,
                expected: "a folder with unet, vae, text_encoder, tokenizer and scheduler",
                found: "a U-Net alone",
                advice: "Add the model that supplies the rest, such as \(given ?? unet.path),official.")
        }
        try self.init(unet.path.parentFolder.parentFolder)
    }

    /// Whether a U-Net's file lies in a model folder that has more than a U-Net.
    static func hasOtherParts(beside unet: URL) -> Bool {
        let component = unet.path.parentFolder
        return component.fileName.hasPrefix(DiffusionComponent.unet.rawValue)
            && ["vae", "text_encoder"].contains { PathKind(at: "\(component.parentFolder)/\($0)") == .folder }
    }

    private static let advice =
        "Give the folder of the official checkpoint (`i2vbench weights fetch consisti2v` downloads it), "
        + "or test the program with --weights demo or synthetic."

    static func hasWeights(in folder: String) -> Bool {
        Checkpoint.componentFileNames.contains {
            FileManager.default.fileExists(atPath: "\(folder)/\($0)")
        }
    }

    /// Tokens by the folder's own tokenizer files, where it has them.
    func tokenizer() throws -> (@Sendable (String) throws -> [Int32])? {
        let folder = path + "/tokenizer"
        guard FileManager.default.fileExists(atPath: folder) else { return nil }
        let tokenizer = try StableDiffusionTokenizer(folder: folder)
        return { tokenizer.tokens($0) }
    }

    func decode<Value: Decodable>(_ file: String) throws -> Value { try Self.decode(path + "/" + file) }

    static func decode<Value: Decodable>(_ path: String) throws -> Value {
        guard FileManager.default.fileExists(atPath: path) else {
            throw GeneratorError.modelFile(
                path: path, expected: "a configuration file", found: "no such file", advice: Self.advice)
        }
        do {
            return try JSONDecoder().decode(Value.self, from: Data(contentsOf: URL(fileURLWithPath: path)))
        } catch {
            throw GeneratorError.modelFile(
                path: path, expected: "a JSON object with the published keys", found: Self.reason(error),
                advice: "Copy the file again from the official checkpoint.")
        }
    }

    static func reason(_ error: any Error, format: String = "JSON") -> String {
        switch error {
        case DecodingError.typeMismatch(let type, let context),
            DecodingError.valueNotFound(let type, let context):
            let key = context.codingPath.last?.stringValue ?? "the top level"
            return "a value at \(key) that is not of type \(type)"
        case is DecodingError: return "invalid \(format)"
        default: return "\(error)"
        }
    }
}

/// Something large that is made when it is first needed and can be let go.
final class LazyPart<Value: Sendable>: @unchecked Sendable {
    private let lock = NSLock()
    private let load: @Sendable () throws -> Value
    private var value: Value?
    /// A network that runs in int16 gives up its Float32 weights, so another precision needs a new one.
    private var isForInt16 = false

    init(_ load: @escaping @Sendable () throws -> Value) { self.load = load }

    /// The value; several threads asking at once wait for one load.
    func get() throws -> Value {
        let wantsInt16 = Compute.current.precision == .int16
        return try lock.withLock {
            if isForInt16, !wantsInt16 { value = nil }
            isForInt16 = wantsInt16
            if let value { return value }
            let made = try load()
            value = made
            return made
        }
    }

    /// Forgets the value; whoever holds it keeps it alive.
    func release() { lock.withLock { value = nil } }
}
