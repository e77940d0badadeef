import Files
import Foundation
import Hashing

/// A U-Net that ConsistI2V's training script has saved.
///
/// A training's folder has `config.yaml`, `checkpoints/checkpoint-N` with `unet` and perhaps `unet_ema`, and at the end
/// `final_checkpoint` with all parts of the model.
package struct TrainingCheckpoint: Sendable, Hashable {
    /// The path that names it as weights.
    package let path: String
    /// The folder that has its `unet` or `unet_ema`.
    package let folder: String
    /// Whether it is the moving average in `unet_ema`.
    package let isAverage: Bool

    private static let unet = "unet"
    private static let average = "unet_ema"
    package static let stepsFolder = "checkpoints"

    /// Returns nil unless the path is a folder `unet` or `unet_ema`, a file in one, or a folder that has a `unet`.
    ///
    /// A link from outside into a training stands for its target, which has the training's settings.
    package init?(_ given: String) {
        let url = URL(fileURLWithPath: given).standardizedFileURL
        let named = TrainingCheckpoint(at: url.path)
        // The file itself may be a further link, as in the cache of the Hugging Face Hub.
        let inRealFolder = url.deletingLastPathComponent().resolvingSymlinksInPath()
            .appendingPathComponent(url.lastPathComponent)
        let paths = [url, inRealFolder, url.resolvingSymlinksInPath()].map(\.path).uniqued()
        let inTraining = paths.compactMap { TrainingCheckpoint(at: $0) }.first(where: \.isInTraining)
        guard let checkpoint = inTraining ?? named else { return nil }
        self = checkpoint
    }

    private init?(at path: String) {
        let component = PathKind(at: path) == .file ? path.parentFolder : path
        if [Self.unet, Self.average].contains(component.fileName), PathKind(at: component) == .folder {
            self.init(
                path: path, folder: component.parentFolder, isAverage: component.fileName == Self.average)
        } else if PathKind(at: "\(path)/\(Self.unet)") == .folder {
            self.init(path: path, folder: path, isAverage: false)
        } else {
            return nil
        }
    }

    /// A checkpoint that has had this `path`, and need not exist any more.
    package init(formerlyAt path: String) {
        let component = [path, path.parentFolder].first { [Self.unet, Self.average].contains($0.fileName) }
        self.init(
            path: path, folder: component?.parentFolder ?? path,
            isAverage: component?.fileName == Self.average)
    }

    private init(path: String, folder: String, isAverage: Bool) {
        self.path = path
        self.folder = folder
        self.isAverage = isAverage
    }

    /// The folder's name, such as `checkpoint-2000` or `final_checkpoint`.
    package var name: String { folder.fileName }

    /// Its place in the order of the training; nil if its name has no step.
    package var position: Double? { VariantSetting.position(ofCheckpoint: name) }

    /// The folder of its training run. For a model whose name has no step, this is the model's own folder.
    package var training: String {
        guard position != nil else { return folder }
        let parent = folder.parentFolder
        return parent.fileName == Self.stepsFolder ? parent.parentFolder : parent
    }

    /// The path of its training's configuration, which may not exist.
    package var configurationFile: String { "\(training)/\(TrainingConfiguration.fileName)" }

    /// The path or name of the model that its training has started from, if its configuration says so.
    package var startingModel: String? {
        TrainingConfiguration(file: configurationFile)?.text("pretrained_model_path")
    }

    /// The step at which its training has ended, if it is the final model. The script writes -1 for a number of epochs.
    package var finalStep: Int? {
        guard name == VariantSetting.finalCheckpoint else { return nil }
        let step = TrainingConfiguration(file: configurationFile)?.text("max_train_steps").flatMap { Int($0) }
        return step.flatMap { $0 > 0 ? $0 : nil }
    }

    private var isInTraining: Bool {
        folder.parentFolder.fileName == Self.stepsFolder || PathKind(at: configurationFile) == .file
    }

    /// A key that is equal for the checkpoints of one training run. Its moving averages are a separate series.
    package var series: String { training + (isAverage ? " EMA" : "") }

    /// The finished model of its training, which may not exist yet.
    package var finalModel: String { "\(training)/\(VariantSetting.finalCheckpoint)" }

    /// Whether the training has finished writing it. A file that is cut short does not open.
    package var isComplete: Bool {
        var parts = [path == folder ? "\(folder)/\(Self.unet)" : path]
        // A finished model is written part by part, beginning with its VAE.
        if name == VariantSetting.finalCheckpoint, PathKind(at: folder + "/vae") == .folder {
            parts += [folder + "/vae", folder + "/text_encoder"]
        }
        return parts.allSatisfy { part in
            FileDigests.current.see(part)
            return (try? Checkpoint.open(part)) != nil
        }
    }

    /// Finds the checkpoints at some paths, each of which may be a checkpoint, a training run or a folder of runs. The
    /// checkpoints of each run are in the order of their steps.
    ///
    /// A folder that is named like a checkpoint but has no U-Net yet is included if it lies beside one that has.
    package static func all(at paths: [String]) -> [TrainingCheckpoint] {
        let candidatePaths = paths.flatMap { path -> [String] in
            guard TrainingCheckpoint(path) == nil else { return [path] }
            let ownCheckpoints = contents(ofTraining: path)
            return [path] + (ownCheckpoints.isEmpty ? trainings(in: path).flatMap(contents) : ownCheckpoints)
        }
        let trainingsWithUNet = Set(candidatePaths.compactMap { TrainingCheckpoint($0)?.training })
        let found = candidatePaths.compactMap { place -> TrainingCheckpoint? in
            if let checkpoint = TrainingCheckpoint(place) { return checkpoint }
            let incomplete = TrainingCheckpoint(path: place, folder: place, isAverage: false)
            return isNamedByScript(place) && trainingsWithUNet.contains(incomplete.training)
                ? incomplete : nil
        }
        return found.uniqued().grouped(by: \.series).flatMap { series in
            series.sorted { $0.position ?? 0 < $1.position ?? 0 }
        }
    }

    /// The paths that are folders of trainings, with or without checkpoints, and their subfolders that are.
    package static func trainingFolders(at paths: [String]) -> [String] {
        (paths + paths.flatMap(entries)).filter(isTrainingFolder)
    }

    private static func isTrainingFolder(_ path: String) -> Bool {
        PathKind(at: "\(path)/\(stepsFolder)") == .folder
            || PathKind(at: "\(path)/\(TrainingConfiguration.fileName)") == .file
    }

    /// The folders in a training that may be checkpoints.
    private static func contents(ofTraining path: String) -> [String] {
        [path, "\(path)/\(stepsFolder)"].flatMap(entries).filter(isNamedByScript)
    }

    /// The subfolders that the training script has written, as it does in its `output_dir`.
    private static func trainings(in folder: String) -> [String] {
        entries(of: folder).filter { path in
            [stepsFolder, VariantSetting.finalCheckpoint].contains {
                PathKind(at: "\(path)/\($0)") == .folder
            }
        }
    }

    private static func entries(of folder: String) -> [String] {
        FileDigests.current.see(folder)
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        return names.sorted().map { "\(folder)/\($0)" }
    }

    private static func isNamedByScript(_ path: String) -> Bool {
        let name = path.fileName
        let hasName =
            name == VariantSetting.finalCheckpoint || name.wholeMatch(of: #/checkpoint-[0-9]+/#) != nil
        return hasName && PathKind(at: path) == .folder
    }
}
