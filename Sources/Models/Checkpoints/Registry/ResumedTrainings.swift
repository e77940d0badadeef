import Files

/// Tells which folders of a command belong to one training.
///
/// The training script makes a new folder at every start, and names the checkpoint that it continues in `resume_from_checkpoint`.
/// Folders get moved, so that path is matched by its last names.
package struct ResumedTrainings: Sendable {
    private struct Resumption {
        var folder: String
        var earlierFolder: String
        var step: Double
    }

    /// The folder that continues each folder.
    private var successors: [String: String] = [:]

    /// - Parameter otherFolders: further folders of the command. One counts if a training has resumed it, because it may have
    ///   lost its checkpoints since.
    package init(_ checkpoints: [TrainingCheckpoint], otherFolders: [String] = []) {
        var folders = checkpoints.filter { $0.position != nil }.map(\.training).uniqued()
        let candidates = (folders + otherFolders).uniqued()
        guard candidates.count > 1 else { return }
        var resumptions: [Resumption] = []
        var index = 0
        while index < folders.count {
            if let resumption = Self.resumption(of: folders[index], among: candidates) {
                resumptions.append(resumption)
                if !folders.contains(resumption.earlierFolder) { folders.append(resumption.earlierFolder) }
            }
            index += 1
        }
        for branches in resumptions.grouped(by: \.earlierFolder) {
            // Folders that resume the same checkpoint are different trainings, and none of them is the continuation.
            let lastStep = branches.map(\.step).max()
            let latest = branches.filter { $0.step == lastStep }
            guard latest.count == 1, !self.folders(from: latest[0].folder).contains(latest[0].earlierFolder)
            else { continue }
            successors[latest[0].earlierFolder] = latest[0].folder
        }
    }

    /// The folders of a checkpoint's training, in the order in which they were written.
    package func folders(of checkpoint: TrainingCheckpoint) -> [String] {
        var first = checkpoint.training
        while let earlier = successors.first(where: { $0.value == first })?.key { first = earlier }
        return folders(from: first)
    }

    /// The `TrainingCheckpoint.series` of the training's first folder, which stays the same when it is resumed again.
    package func series(of checkpoint: TrainingCheckpoint) -> String {
        folders(of: checkpoint)[0] + checkpoint.series.dropFirst(checkpoint.training.count)
    }

    /// The finished model of a checkpoint's training, which may not exist yet.
    package func finalModel(of checkpoint: TrainingCheckpoint) -> String {
        let last = folders(from: checkpoint.training).last ?? checkpoint.training
        return "\(last)/\(VariantSetting.finalCheckpoint)"
    }

    /// The checkpoints of one series that make its curve. Of a repeated step the later folder counts, and only the last folder
    /// has the final model.
    package func curve(of series: [TrainingCheckpoint]) -> [TrainingCheckpoint] {
        let reachesLastFolder = series.contains { successors[$0.training] == nil }
        return series.filter { checkpoint in
            let laterFolders = folders(from: checkpoint.training).dropFirst()
            if laterFolders.isEmpty { return true }
            let isRepeated = series.contains {
                $0.position == checkpoint.position && laterFolders.contains($0.training)
            }
            let isEarlierEnd = reachesLastFolder && checkpoint.name == VariantSetting.finalCheckpoint
            return !isRepeated && !isEarlierEnd
        }
    }

    private func folders(from first: String) -> [String] {
        Array(sequence(first: first) { successors[$0] })
    }

    private static func resumption(of folder: String, among folders: [String]) -> Resumption? {
        let configuration = TrainingConfiguration(file: "\(folder)/\(TrainingConfiguration.fileName)")
        var names = (configuration?.text("resume_from_checkpoint") ?? "").split(separator: "/")
        guard let checkpoint = names.popLast(), let step = VariantSetting.position(of: String(checkpoint))
        else { return nil }
        if names.last == TrainingCheckpoint.stepsFolder[...] { names.removeLast() }

        func sharedNames(_ candidate: String) -> Int {
            zip(candidate.split(separator: "/").reversed(), names.reversed()).prefix { $0 == $1 }.count
        }
        let most = folders.map(sharedNames).max() ?? 0
        let matches = folders.filter { sharedNames($0) == most }
        guard most > 0, matches.count == 1, matches[0] != folder else { return nil }
        return Resumption(folder: folder, earlierFolder: matches[0], step: step)
    }
}
