import Checkpoints
import Files
import Foundation
import Hashing
import Networks
import Yams

/// The weights of a U-Net that the user named, with the configuration and noise schedule that belong to them.
///
/// A diffusers pipeline has `unet/` beside `scheduler/`. ConsistI2V's training script writes `checkpoints/checkpoint-N/unet` and
/// `unet_ema`, and keeps the schedule in the run's `config.yaml`.
struct UNetFile {
    private let path: String
    private let given: String

    /// - Parameter given: the path that the user wrote.
    init(_ path: String, givenAs given: String) {
        self.path = URL(fileURLWithPath: path).standardizedFileURL.path
        self.given = given
    }

    /// Whether its folder is a component of a model, and not just any place for files.
    private var isInComponent: Bool {
        Checkpoint.componentFileNames.contains((path as NSString).lastPathComponent)
            || (path.parentFolder as NSString).lastPathComponent.hasPrefix(DiffusionComponent.unet.rawValue)
    }

    private var modelFolder: String { isInComponent ? path.parentFolder.parentFolder : path.parentFolder }

    /// nil if no `config.json` belongs to it.
    func configuration<Value: Decodable>() throws -> Value? {
        let file = path.parentFolder + "/config.json"
        return isInComponent && PathKind(at: file) == .file ? try ModelFolder.decode(file) : nil
    }

    /// Its own schedule; nil if it has none.
    ///
    /// - Parameter base: has the values that a training configuration leaves out.
    func schedule(over base: DDIMSchedulerConfig) throws -> DDIMSchedulerConfig? {
        let file = modelFolder + "/scheduler/scheduler_config.json"
        FileDigests.current.see(file)
        if PathKind(at: file) == .file { return try ModelFolder.decode(file) }
        for file in trainingFiles {
            if let schedule = try Self.trainingSchedule(in: file, over: base) { return schedule }
        }
        return nil
    }

    /// Where the configuration of its training run may be, the nearest first.
    private var trainingFiles: [String] {
        let above = modelFolder.parentFolder
        let run = (above as NSString).lastPathComponent == "checkpoints" ? above.parentFolder : above
        return [modelFolder, run].map { $0 + "/config.yaml" }
    }

    var training: TrainingSettings {
        for file in trainingFiles { FileDigests.current.see(file) }
        let contents = trainingFiles.compactMap(FileManager.default.contents)
        func block(_ key: String) -> String {
            contents.lazy.compactMap { Self.block(key, in: $0) }.first ?? ""
        }
        return TrainingSettings(unet: block("unet_additional_kwargs:"), data: block("train_data:"))
    }

    var warnings: [String] {
        let isChosen = URL(fileURLWithPath: given).standardizedFileURL.path.hasPrefix(path.parentFolder)
        guard !isChosen, PathKind(at: modelFolder + "/unet_ema") == .folder else { return [] }
        return ["the weights in unet/ are used; for their moving average, name the folder unet_ema"]
    }

    private static let scheduleKey = "noise_scheduler_kwargs:"
    private static let longestSchedule = 2_000

    private static func trainingSchedule(in file: String, over base: DDIMSchedulerConfig) throws
        -> DDIMSchedulerConfig?
    {
        FileDigests.current.see(file)
        guard PathKind(at: file) == .file else { return nil }
        func failure(_ found: String) -> GeneratorError {
            .modelFile(
                path: file, expected: "the arguments of DDIMScheduler under \(scheduleKey.dropLast())",
                found: found,
                advice: "Correct the file, or put a scheduler folder beside the U-Net's.")
        }
        guard let bytes = FileManager.default.contents(atPath: file) else {
            throw failure("a file that cannot be read")
        }
        guard let block = Self.block(scheduleKey, in: bytes) else { return nil }
        guard block.utf8.count <= longestSchedule, block.count(where: { "*[{".contains($0) }) < 2 else {
            throw failure("lists, aliases or a long text")
        }
        do {
            return try YAMLDecoder().decode([String: Overlay].self, from: block).values.first?.applied(
                to: base)
        } catch {
            throw failure(ModelFolder.reason(error, format: "YAML"))
        }
    }

    /// One top-level key with its value. The rest of the file is not parsed, because it may hold Python tags and aliases of any kind.
    private static func block(_ key: String, in bytes: Data) -> String? {
        let lines = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline)
            .drop { !$0.hasPrefix(key) }
        guard let first = lines.first else { return nil }
        return ([first] + lines.dropFirst().prefix { $0.first?.isWhitespace == true || $0.first == "#" })
            .map { $0.prefix { $0 != "#" } }.joined(separator: "\n")
    }

    /// Some keys of a schedule.
    private struct Overlay: Decodable {
        private let keys: ConfigReader

        init(from decoder: any Decoder) throws { keys = try decoder.container(keyedBy: ConfigName.self) }

        func applied(to base: DDIMSchedulerConfig) throws -> DDIMSchedulerConfig {
            // Reading changes the boxes of a configuration in place, so it gets a copy.
            let schedule = try JSONDecoder().decode(
                DDIMSchedulerConfig.self, from: JSONEncoder().encode(base))
            try schedule.read(keys)
            return schedule
        }
    }
}

/// What the configuration of a training run says about its initial noise and the size of its videos.
package struct TrainingSettings: Sendable {
    let noise: InitialNoise?
    let alpha: Double?
    /// The options `height` and `width`; empty if the size is unknown.
    let sizeOptions: GeneratorOptionValues

    /// - Parameters:
    ///   - unet: the run's `unet_additional_kwargs`.
    ///   - data: its `train_data`.
    fileprivate init(unet: String, data: String) {
        let method = unet.firstMatch(of: #/\bnoise_sampling_method:[ "']*(?:pyoco_)?(?<name>[a-z]+)/#)
        let strength = unet.firstMatch(of: #/\bnoise_alpha: *(?<number>[0-9.eE+-]+)/#)
        noise = method.flatMap { InitialNoise(rawValue: String($0.name)) }
        alpha = strength.flatMap { Double($0.number) }

        // The size is one number, or a list of height and width in either of YAML's styles.
        let size = data.firstMatch(
            of: #/\bsample_size:(?:\s*!!\S+)?[\s\[-]*(?<height>[0-9]+)(?:\s*[,-]\s*(?<width>[0-9]+))?/#)
        let height = size.flatMap { Int($0.height) }
        let width = size?.width.flatMap { Int($0) } ?? height
        sizeOptions = GeneratorOptionValues([
            "height": height.map { .integer($0) }, "width": width.map { .integer($0) },
        ])
    }
}
