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

    /// The folders in which an entry looks for checkpoints: `a` for `a` itself and for `a/checkpoints/*`.
    private static func folders(searchedBy path: String) -> [String] {
        let steps = (path + "/").ranges(of: "/\(stepsFolder)/").last
        return VideoArgument.expanding(steps.map { String(path[..<$0.lowerBound]) } ?? path)
    }

    fileprivate static func trainingFolders(searchedBy paths: [String]) -> [String] {
        trainingFolders(at: paths.flatMap { folders(searchedBy: $0) }.uniqued())
    }

    /// Returns a checkpoint of the training that has deleted what an entry names, if other entries still find one.
    static func survivor(of path: String, among entries: [String]) -> TrainingCheckpoint? {
        let searched = folders(searchedBy: path)
        let hasOtherContents = searched != [path] && !VideoArgument.expanding(path).isEmpty
        guard !searched.isEmpty, !hasOtherContents, PathKind(at: path) != .file,
            trainingFolders(at: searched).contains(where: searched.contains)
        else { return nil }
        let present = entries.flatMap { all(named: $0) }
        let resumed = ResumedTrainings(present, otherFolders: trainingFolders(searchedBy: entries))
        return present.first { checkpoint in
            checkpoint.isAverage == TrainingCheckpoint(formerlyAt: path).isAverage
                && resumed.folders(of: checkpoint).contains(where: searched.contains)
        }
    }
}

// Reads the entries under `models` that name checkpoints of a ConsistI2V training. The checkpoints of one training (a “series”)
// become one generator, whose weights are a factor with one level for each checkpoint. `--vary generator-weights` gives the same
// result.
extension PlanFileReader {
    /// The checkpoints of one entry under `models`.
    struct CheckpointEntry {
        var checkpoints: [TrainingCheckpoint]
        /// The folder or wildcard that has found them; nil if the entry names one checkpoint.
        var search: String?
        /// ConsistI2V with the name and the options of the entry.
        var generator: NamedGenerator
        /// The index in the plan's list of generators at which this one belongs.
        var insertionIndex: Int
    }

    /// An entry whose checkpoints the training has deleted.
    struct EmptiedEntry {
        var path: String
        /// A checkpoint of the same training.
        var survivor: TrainingCheckpoint
    }

    private struct EntryCheckpoint {
        var checkpoint: TrainingCheckpoint
        var entry: CheckpointEntry
        /// Why it is skipped, if it is.
        var obstacle: String?

        init(_ checkpoint: TrainingCheckpoint, of entry: CheckpointEntry) {
            self.checkpoint = checkpoint
            self.entry = entry
            if !checkpoint.isComplete {
                obstacle = "it is incomplete; if it is still being written, repeat the command later"
            } else if entry.search != nil {
                obstacle = ConsistI2VModel.obstacle(toRunning: checkpoint)?.withoutFullStop
            }
        }
    }

    /// Adds a generator for each training. Entries of one training share it if they have the same name and options.
    func addTrainings(
        of entries: [CheckpointEntry], emptied: [EmptiedEntry], to generators: inout [NamedGenerator]
    ) {
        let listed = entries.flatMap { entry in entry.checkpoints.map { EntryCheckpoint($0, of: entry) } }
        let usable = listed.filter { $0.obstacle == nil }
        let searches = entries.compactMap(\.search) + emptied.map(\.path)
        let resumed = ResumedTrainings(
            usable.map(\.checkpoint), otherFolders: TrainingCheckpoint.trainingFolders(searchedBy: searches))
        let usableSeries = Set(usable.map(\.checkpoint.series))
        var skipped: [String] = []
        for member in listed {
            guard let obstacle = member.obstacle else { continue }
            let isMissed = member.entry.search == nil && !usableSeries.contains(member.checkpoint.series)
            if usable.isEmpty || isMissed {
                problems.add(
                    "models: \(member.checkpoint.path) cannot be run: \(obstacle)",
                    at: member.entry.generator.line)
            }
            skipped.append("\(member.checkpoint.path) is skipped: \(obstacle)")
        }

        let trainings = usable.grouped { member in
            let choice = member.entry.generator.choice
            return [resumed.series(of: member.checkpoint), choice.name ?? ""] + choice.settings.map(\.words)
        }
        let allSeries = usable.map { resumed.series(of: $0.checkpoint) }.uniqued()
        // The last is inserted first, so that the indices of the earlier ones stay valid.
        for (index, training) in trainings.enumerated().reversed() {
            let checkpoints = resumed.curve(of: training.map(\.checkpoint).uniqued())
            var generator = training[0].entry.generator
            let series = resumed.series(of: checkpoints[0])
            let title = Self.title(of: series, among: allSeries)
            generator.choice.name = generator.choice.name ?? title
            generator.choice.settings.insert(Self.weightsSetting(of: checkpoints), at: 0)
            generator.choice.checkpointSearches =
                training.compactMap(\.entry.search).uniqued()
                + emptied.filter { resumed.series(of: $0.survivor) == series }.map(\.path)
            generator.choice.trainingFolders = resumed.folders(of: checkpoints[0])
            if index == 0 { generator.choice.skippedCheckpoints = skipped.uniqued() }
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
