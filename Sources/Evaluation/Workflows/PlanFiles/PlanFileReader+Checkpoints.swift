import Checkpoints
import Files
import Generators
import Harness
import Samples

extension TrainingCheckpoint {
    /// The checkpoints that an entry of `models` names: one, those of a training, or those that match a wildcard.
    static func all(named path: String) -> [TrainingCheckpoint] {
        all(at: PathKind(at: path) == .file ? [path] : VideoArgument.expanding(path))
    }
}

// Reads the entries under `models` that name checkpoints of a ConsistI2V training. The checkpoints of one training (a “series”)
// become one generator, whose weights are a factor with one level for each checkpoint. `--vary generator-weights` gives the same
// result.
extension PlanFileReader {
    /// The checkpoints of one entry under `models`.
    struct CheckpointEntry {
        var checkpoints: [TrainingCheckpoint]
        /// ConsistI2V with the name and the options of the entry.
        var generator: NamedGenerator
        /// The index in the plan's list of generators at which this one belongs.
        var insertionIndex: Int
    }

    /// Adds a generator for each training. Entries of one training share it if they have the same name and options.
    func addTrainings(of entries: [CheckpointEntry], to generators: inout [NamedGenerator]) {
        let members = entries.flatMap { entry in entry.checkpoints.map { (checkpoint: $0, entry: entry) } }
        let trainings = members.grouped { member in
            let choice = member.entry.generator.choice
            return [member.checkpoint.series, choice.name ?? ""] + choice.settings.map(\.words)
        }
        let allSeries = members.map(\.checkpoint.series).uniqued()
        // The last is inserted first, so that the indices of the earlier ones stay valid.
        for training in trainings.reversed() {
            let checkpoints = training.map(\.checkpoint).uniqued()
            var generator = training[0].entry.generator
            let title = Self.title(of: checkpoints[0].series, among: allSeries)
            let complete = checkpoints.filter(\.isComplete)
            guard !complete.isEmpty else {
                problems.add(
                    "models: “\(title)” has no complete checkpoint; wait until the training has written one",
                    at: generator.line)
                continue
            }
            generator.choice.name = generator.choice.name ?? title
            generator.choice.settings.insert(Self.weightsSetting(of: complete), at: 0)
            generator.choice.skippedCheckpoints = checkpoints.filter { !complete.contains($0) }.map {
                "\($0.name) of \(title)"
            }
            generators.insert(generator, at: min(training[0].entry.insertionIndex, generators.count))
        }
    }

    /// Returns the setting for these weights. Even a single checkpoint of a training is a level of a factor, so that its
    /// variant keeps its name when more arrive.
    private static func weightsSetting(of checkpoints: [TrainingCheckpoint]) -> GivenSetting {
        let values = checkpoints.map { GivenSetting.Value(.text($0.path)) }
        // `position` is the training step that the name of a checkpoint states, if any.
        let hasTrainingStep = checkpoints[0].position != nil
        guard hasTrainingStep || values.count > 1 else {
            return GivenSetting(VariantSetting.weights, values[0], origin: .model)
        }
        return GivenSetting(VariantSetting.weights, levels: values, origin: .model)
    }

    /// The name of a training's folder, with as many parent folders as tell it from the other trainings.
    private static func title(of series: String, among all: [String]) -> String {
        func ending(_ path: String, _ count: Int) -> String {
            path.split(separator: "/").suffix(count).joined(separator: "/")
        }
        let count = (1...series.count).first { count in
            all.allSatisfy { $0 == series || ending($0, count) != ending(series, count) }
        }
        return ending(series, count ?? 1)
    }
}
