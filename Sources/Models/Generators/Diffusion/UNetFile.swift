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
        self.path = Self.followingLinks(path)
        self.given = Self.followingLinks(given)
    }

    private static func followingLinks(_ path: String) -> String {
        TrainingCheckpoint(path)?.path ?? URL(fileURLWithPath: path).standardizedFileURL.path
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

    /// The schedule that lies beside it, or else that of its training's configuration or final model; nil if there is none.
    func schedule() throws -> DDIMSchedulerConfig? {
        if let own = try Self.schedule(ofModel: modelFolder) {
            // The last point of a curve has the schedule of the others. They report a configuration that cannot be read.
            let isFinal = modelFolder.fileName == VariantSetting.finalCheckpoint
            return isFinal ? (try? statedSchedule()) ?? own : own
        }
        return try statedSchedule()
            ?? TrainingCheckpoint(path).flatMap { try Self.schedule(ofModel: $0.finalModel) }
    }

    private func statedSchedule() throws -> DDIMSchedulerConfig? {
        for file in trainingFiles {
            if let schedule = try Self.trainingSchedule(in: file) { return schedule }
        }
        return nil
    }

    static func schedule(ofModel folder: String) throws -> DDIMSchedulerConfig? {
        let file = "\(folder)/\(DDIMSchedulerConfig.folder)/scheduler_config.json"
        FileDigests.current.see(file)
        guard PathKind(at: file) == .file else { return nil }
        let schedule: DDIMSchedulerConfig = try ModelFolder.decode(file)
        return schedule
    }

    /// Where the configuration of its training run may be, the nearest first.
    private var trainingFiles: [String] {
        let above = modelFolder.parentFolder
        let run = (above as NSString).lastPathComponent == "checkpoints" ? above.parentFolder : above
        return [modelFolder, run].map { "\($0)/\(TrainingConfiguration.fileName)" }
    }

    var training: TrainingSettings {
        let configurations = trainingFiles.compactMap(TrainingConfiguration.init)
        func block(_ key: String) -> String { configurations.compactMap { $0.block(key) }.first ?? "" }
        return TrainingSettings(unet: block("unet_additional_kwargs"), data: block("train_data"))
    }

    var warnings: [String] {
        let isChosen = given.hasPrefix(path.parentFolder)
        guard !isChosen, PathKind(at: modelFolder + "/unet_ema") == .folder else { return [] }
        return ["the weights in unet/ are used; for their moving average, name the folder unet_ema"]
    }

    private static let scheduleKey = "noise_scheduler_kwargs"
    private static let longestSchedule = 2_000

    private static func trainingSchedule(in file: String) throws -> DDIMSchedulerConfig? {
        FileDigests.current.see(file)
        guard PathKind(at: file) == .file else { return nil }
        func failure(_ found: String) -> GeneratorError {
            .modelFile(
                path: file, expected: "the arguments of DDIMScheduler under \(scheduleKey)",
                found: found,
                advice: "Correct the file, or put a scheduler folder beside the U-Net's.")
        }
        guard let configuration = TrainingConfiguration(file: file) else {
            throw failure("a file that cannot be read")
        }
        guard let block = configuration.block(scheduleKey) else { return nil }
        guard block.utf8.count <= longestSchedule, block.count(where: { "*[{".contains($0) }) < 2 else {
            throw failure("lists, aliases or a long text")
        }
        do {
            return try YAMLDecoder().decode([String: SchedulerArguments].self, from: block).values.first?
                .schedule
        } catch {
            throw failure(ModelFolder.reason(error, format: "YAML"))
        }
    }

    /// The training script passes these to diffusers' `DDIMScheduler`, so a key that is left out has the default of that class.
    private struct SchedulerArguments: Decodable {
        var schedule = DDIMSchedulerConfig()

        init(from decoder: any Decoder) throws {
            schedule.betaStart = 0.0001
            schedule.betaEnd = 0.02
            schedule.stepsOffset = 0
            schedule.clipSample = true
            try schedule.read(decoder.container(keyedBy: ConfigName.self))
        }
    }
}

/// What the configuration of a training run says about its initial noise, and the size and frame stride of its videos.
package struct TrainingSettings: Sendable {
    let noise: InitialNoise?
    let alpha: Double?
    /// The options `height` and `width`; empty if the size is unknown.
    let sizeOptions: GeneratorOptionValues
    let frameStrides: ClosedRange<Int>?
    /// Whether the run has no configuration that could state any of these.
    let isEmpty: Bool

    /// - Parameters:
    ///   - unet: the run's `unet_additional_kwargs`.
    ///   - data: its `train_data`.
    fileprivate init(unet: String, data: String) {
        isEmpty = unet.isEmpty && data.isEmpty
        let method = unet.firstMatch(of: #/\bnoise_sampling_method:[ "']*(?:pyoco_)?(?<name>[a-z]+)/#)
        let strength = unet.firstMatch(of: #/\bnoise_alpha: *(?<number>[0-9.eE+-]+)/#)
        noise = method.flatMap { InitialNoise(rawValue: String($0.name)) }
        alpha = strength.flatMap { Double($0.number) }

        let size = Self.pair("sample_size", in: data)
        sizeOptions = GeneratorOptionValues([
            "height": size.map { .integer($0.first) }, "width": size.map { .integer($0.second) },
        ])
        frameStrides = Self.pair("sample_stride", in: data).flatMap { ends in
            1 <= ends.first && ends.first <= ends.second ? ends.first...ends.second : nil
        }
    }

    /// Reads a list of two numbers in either of YAML's styles. A single number stands for both.
    private static func pair(_ key: String, in block: String) -> (first: Int, second: Int)? {
        let entries = block.matches(
            of: #/\b(?<key>\w+):(?:\s*!!\S+)?[\s\[-]*(?<first>[0-9]+)(?:\s*[,-]\s*(?<second>[0-9]+))?/#)
        guard let entry = entries.first(where: { $0.key == key }), let first = Int(entry.first) else {
            return nil
        }
        return (first, entry.second.flatMap { Int($0) } ?? first)
    }
}
