import Files
import Foundation
import Media
import Records
import Workers

/// Any model as a generator: a program of the user's that makes the videos, in one process or several.
///
/// `docs/reference/workers.md` describes what the program reads and writes.
package final class ExternalGenerator: VideoGenerator {
    /// Id of all such generators in the store; settings and names tell them apart.
    package static let id = GeneratorIdentity.customID

    /// How the processes of a custom model are run. None of it changes a video.
    package struct Processes: Sendable, Hashable {
        /// Where there are several, each gets a GPU of its own.
        package var count: Int
        /// Seconds that a process may be silent while it works on a video, or loads the model for it.
        package var timeLimit: Double
        /// Whether they are ended before scoring that may need their GPUs.
        package var freesGPU: Bool

        package init(count: Int, timeLimit: Double, freesGPU: Bool) {
            self.count = max(count, 1)
            self.timeLimit = timeLimit
            self.freesGPU = freesGPU
        }
    }

    /// One for each slot of the pool.
    let workers: [Worker]
    let description: WorkerDescription
    package let processes: Processes
    package let pool: WorkerPool
    package let identity: GeneratorIdentity
    package let code: ProgramCode
    package let floats: ModelFloats
    /// The bundled generator whose weights and settings it runs; nil for a model that has its own.
    package let original: ConsistI2VGenerator?
    package let components: [ModelComponent]

    /// - Parameters:
    ///   - program: the program and its options.
    ///   - others: generators that may have the same description, so that the program need not be asked for it.
    /// - Throws: `WorkerError` for a program that does not start or describe itself, and for options that it does not have.
    package init(
        _ program: WorkerProgram, _ processes: Processes, pool: WorkerPool, history: ProgramHistory,
        others: [ExternalGenerator], reference: ReferenceSetup? = nil
    ) throws {
        var described: Worker?
        for other in others where described == nil && other.processes == processes {
            described = try Worker(program, describedBy: other.workers[0])
        }
        let first = try described ?? Worker(program, timeLimit: processes.timeLimit, history: history)
        self.processes = processes
        self.pool = pool
        original = reference?.original
        first.environment.merge(reference?.environment ?? [:]) { $1 }
        description = first.description
        components = try description.modelComponents(of: first.program.path)
        try Self.checkCut(of: first)
        try Self.checkFormat(of: first)
        let range = try ModelFloats.declaredRange(of: first)
        code = try history.code(of: first) { Self.settings(of: first, options: $0, range: range) }
        floats = ModelFloats(of: description.name, declared: range, code: code)
        first.code = code
        identity = GeneratorIdentity(
            id: Self.id, version: description.protocol,
            settings: code.settings.merging(["program": code.revision]) { $1 },
            weights: original?.model.weights ?? [])

        workers = [first] + (1..<processes.count).map { _ in Worker(like: first) }
        if processes.count > 1 {
            let visible = ProcessInfo.processInfo.environment["CUDA_VISIBLE_DEVICES"] ?? ""
            let devices = visible.split(separator: ",").map(String.init)
            for (place, worker) in workers.enumerated() {
                worker.environment["CUDA_VISIBLE_DEVICES"] =
                    devices.isEmpty ? "\(place)" : devices[place % devices.count]
            }
        }
    }

    private static func checkCut(of worker: Worker) throws {
        let advice = "It says how reference clips are cut; omit it if you do not know."
        if let stride = worker.description.frameStride, !strides.contains(stride) {
            throw WorkerError.unusable(
                path: worker.program.path, expected: "a frame_stride from 1 to 1000", found: "\(stride)",
                advice: advice)
        }
        if let fit = worker.description.imageFit, !["crop", "stretch", "pad"].contains(fit) {
            throw WorkerError.unusable(
                path: worker.program.path, expected: "an image_fit of crop, stretch or pad", found: fit,
                advice: advice)
        }
    }

    private static func checkFormat(of worker: Worker) throws {
        func require(_ name: String, _ value: Int?, atMost limit: Int) throws {
            guard let value, value > limit else { return }
            throw WorkerError.unusable(
                path: worker.program.path, expected: "\(name) of at most \(limit)", found: "\(value)",
                advice: "Declare the format of the videos that it makes.")
        }
        try require("frames", worker.description.frames, atMost: Limits.frames)
        try require("a width", worker.description.width, atMost: Limits.side)
        try require("a height", worker.description.height, atMost: Limits.side)
    }

    private static let strides = 1.0...1000

    /// The value of its option `frame_stride`, or else what it declares.
    private var frameStride: Double? {
        let name = optionNames.spelt(like: "frame-stride") ?? option(withAlias: "frame-stride")
        if let name, let text = options[name]?.text, let stride = Double(text), Self.strides.contains(stride)
        {
            return stride
        }
        return description.frameStride
    }

    package var declaredFrames: Int? { original?.settings.frames ?? description.frames }

    /// False if it declares no rate, or one that it calls a guess.
    package var knowsFrameRate: Bool {
        original != nil || description.fps != nil && (description.guessedFps != true || options["fps"] != nil)
    }

    /// The options with which the diffusers adapter, and scripts like it, replace the rate that they declare.
    private static let rateOptions = ["fps", "frame_rate", "target_fps"]

    /// The rate that its videos must have; nil if it is unknown.
    var expectedRate: Double? {
        guard knowsFrameRate else { return nil }
        let given = Self.rateOptions.compactMap { options[$0].flatMap { Double($0.text) } }
        return given.first ?? description.fps
    }

    package var declaredFit: String? { description.imageFit }

    private static func settings(of worker: Worker, options: [String: String], range: FloatRange?)
        -> ProgramHistory.Settings
    {
        let description = worker.description
        let files = worker.optionFiles
        let defaults = worker.options.filter { name, value in value == description.defaultValue(of: name) }
        var values = options
        // An option such as `weights` has the name of a key below, and must not be lost under it.
        for name in GeneratorIdentity.internalCustomKeys {
            let isDefault = worker.options[name] == description.options?[name]?.default
            if !isDefault || files.paths[name] != nil { values["option \(name)"] = values[name] }
        }
        values["program"] = nil
        values["name"] = description.name
        values["version"] =
            worker.program.droppedZeros(among: worker.options) ? "2" : description.version?.text
        values["weights"] = description.weights

        var settings = ProgramHistory.Settings(values)
        settings.floatRange = range
        settings.defaults = Set(defaults.keys).subtracting(GeneratorIdentity.internalCustomKeys)
        return settings
    }

    /// An hour: a video of a large model takes minutes, and the first one waits for its weights.
    package static let defaultTimeLimit = 3600.0

    package var optionNames: [String] { (description.options ?? [:]).keys.sorted() }

    /// The values of all its options, with the defaults.
    package var options: [String: OptionValue] { workers[0].options }

    package var optionFiles: OptionFiles { workers[0].optionFiles }

    /// The option that a name such as `steps` stands for; nil if it is no alias.
    package func option(withAlias alias: String) -> String? { description.option(withAlias: alias) }

    /// Which components are on; nil for a model without any.
    package var ablation: Ablation? {
        guard !components.isEmpty else { return nil }
        return original?.ablation ?? components.ablation { options[$0.option] == .flag($0.offValue) }
    }

    package var ignoresNegativePrompt: Bool { description.ignores?.contains("negative_prompt") == true }

    package var title: String { description.name }

    /// The warnings in the script's own words.
    package var scriptWarnings: [String] { description.namedWarnings }

    /// What the user and the readers of a report should know of its videos.
    package var warnings: [String] {
        var warnings: [String] = []
        if description.guessedFps == true, options["fps"] == nil, let rate = description.fps {
            warnings.append(
                "the frame rate of \(VariantSetting.text(ofNumber: "\(rate)")) fps is a guess, and motion metrics "
                    + "depend on it; set it with the option fps")
        }
        if description.ignores?.contains("prompt") == true { warnings.append("it does not read prompts") }
        return warnings.map { "\(title): \($0)" }
    }

    package var abilities: GeneratorAbilities {
        var abilities = GeneratorAbilities()
        abilities.title = ablation?.title(of: title) ?? title
        abilities.components = components
        if let original {
            let same = original.abilities
            abilities.format = original.settings.format
            abilities.firstFrame = same.firstFrame
            abilities.cutsPrompts = same.cutsPrompts
            abilities.inactiveSettings = same.inactiveSettings
            abilities.warnings = same.warnings
            abilities.trainedWithout = same.trainedWithout
        }
        abilities.frameStride = frameStride
        if let frames = description.frames, let width = description.width, let height = description.height,
            let pace = expectedRate ?? description.fps
        {
            abilities.format = VideoFormat(
                frames: frames, width: width, height: height, framesPerSecond: pace)
        }
        return abilities
    }

    /// Equal for the variants that can use the same process.
    package var model: Worker.Model { workers[0].model }

    /// Most requests that one process gets together.
    package var batchSize: Int { max(description.batch ?? 1, 1) }

    /// One batch for each process.
    package var videosAtOnce: Int { workers.count * batchSize }

    /// Ends the processes, which gives their memory free. The next video starts them again.
    package func rest() { pool.rest() }

    package func generate(_ request: GenerationRequest, progress: (Int, Int) throws -> Void) throws
        -> GeneratedVideo
    {
        let scratch = try PartialFile(
            for: FileManager.default.temporaryDirectory.path + "/i2vbench", isFolder: true)
        defer { withExtendedLifetime(scratch) {} }
        let order = Order(
            sample: "", image: PNGWriter.encode(request.firstFrame), prompt: request.prompt,
            negativePrompt: request.negativePrompt, seed: request.seed,
            destination: scratch.path + "/delivered")
        let results = try deliver([order], in: 0, folder: scratch.path, log: nil) { try progress(0, 1) }
        return try read(results[0].get(), keepsFile: false)
    }
}
