import Records

/// Recognises the stored records of one variant of a custom model by its settings, even if its files were edited, moved or
/// deleted.
///
/// A *record* (`ProgramRecord`) lists the files, with their hashes, that a custom model or metric has used for its stored
/// results. It is a *candidate* for the variant if it has the same settings, or lacks only options that an edit has added and
/// that are at their defaults. Settings that stand for files are ignored where the record lists these files, because
/// `ProgramComparison` compares them afterwards.
struct ProgramVariant: Sendable {
    let settings: ProgramHistory.Settings
    /// The settings with folders identified as earlier versions did; see `OptionFiles.earlierSettings`.
    let earlier: ProgramHistory.Settings
    let description: WorkerDescription
    let tree: SourceTree

    /// The records that its results may be stored under.
    func candidates(among records: [ProgramRecord], _ comparison: ProgramComparison) -> [ProgramRecord] {
        let found = records.filter { isCandidate($0, comparison) }
        guard !found.contains(where: { $0.revision == tree.script.sha256 }),
            let earlier = recordWithoutScript(among: records)
        else { return found }
        return found + [earlier]
    }

    func isCandidate(_ record: ProgramRecord, _ comparison: ProgramComparison) -> Bool {
        let differing = differingSettings(of: record)
        guard differing.allSatisfy({ isAdded($0, since: record) }) else { return false }
        // Only an edit of the code adds an option.
        return differing.isEmpty
            || comparison.entries(of: record).contains {
                $0.present.isShared && $0.versions != [$0.present.sha256]
            }
    }

    /// Whether the record has the same range of floating-point pixel values, such as 0…1. An unknown range matches any.
    func hasRange(of record: ProgramRecord) -> Bool {
        settings.floatRange == nil || record.floatRange == nil || record.floatRange == settings.floatRange
    }

    /// Whether its options name the same folders and revisions. A record of others applies only if they hold the same files.
    func hasSamePlaces(as record: ProgramRecord) -> Bool {
        let choice = weightsChoice(in: settings.values)
        guard weightsChoice(in: record.settings) == choice || record.files.contains(choice) else {
            return false
        }
        return tree.options.folders.keys.allSatisfy {
            record.values(ofOption: $0).allSatisfy(tree.isAtSamePlace)
        }
    }

    /// The options that only select the weights, such as `revision`.
    private var weightsOptions: [String] { description.weightsOptions ?? [] }

    private func weightsChoice(in values: [String: String]) -> SourceFile {
        Remark.weightsChoice.about(weightsOptions.map { values[$0] ?? "" }.joined(separator: " "))
    }

    /// Returns the remarks to add to a reused record whose key names the weights differently.
    func remarks(for record: ProgramRecord) -> [SourceFile] {
        var remarks = tree.remote.areAccepted(by: record) ? [] : [tree.remote.remark]
        let choice = weightsChoice(in: settings.values)
        if weightsChoice(in: record.settings) != choice { remarks.append(choice) }
        return remarks
    }

    /// Returns the fields that the program now describes differently than for the record, or nil if the user's options differ
    /// too.
    func declaredChanges(since record: ProgramRecord) -> [String]? {
        guard hasSamePlaces(as: record) else { return nil }
        let keys = differingSettings(of: record).sorted()
        let areDeclared = keys.allSatisfy {
            ["weights", "version"].contains($0) || isAdded($0, since: record)
        }
        return areDeclared ? keys.map { "“\($0)”" } : nil
    }

    private func isAdded(_ key: String, since record: ProgramRecord) -> Bool {
        record.settings[key] == nil && settings.defaults.contains(key)
    }

    /// Returns the names of the settings that differ from the record's. A setting that must not count, because its files are
    /// compared instead, is first given the record's value.
    private func differingSettings(of record: ProgramRecord) -> Set<String> {
        var values = withWeights(of: record, settings.values)
        for option in weightsOptions { values[option] = record.settings[option] }
        for option in Array(tree.options.paths.keys) + tree.options.otherTexts.keys {
            let key = record.key(ofOption: option)
            let recorded = record.values(ofOption: option)
            if recorded.isEmpty {
                if tree.options.paths[option] != nil, !record.has(.readsSeen) {
                    values[key] = earlier.values[key]
                }
            } else if recorded.contains(where: tree.isAtSamePlace)
                || canCompareFolder(of: option, with: record)
            {
                values[key] = record.settings[key]
            }
        }
        return Set(values.keys).union(record.settings.keys).filter { values[$0] != record.settings[$0] }
    }

    /// Whether the option names a folder, and everything that the record has read in its own can be looked for there.
    /// `Placement` says whether equal files make it the same model.
    private func canCompareFolder(of option: String, with record: ProgramRecord) -> Bool {
        guard tree.options.folders[option] != nil, let folder = record.values(ofOption: option).first else {
            return false
        }
        let contents = record.inputs.filter {
            !$0.isAbsent && SourceTree.is($0.fullPath, within: folder.fullPath)
        }
        return !contents.isEmpty && contents.allSatisfy { $0.option == option && !$0.isValueOfOption }
    }

    /// Returns `values` with the record's name for the weights, if their files are compared instead of that name.
    func withWeights(of record: ProgramRecord, _ values: [String: String]) -> [String: String] {
        guard let stored = record.settings["weights"], tree.remote.decide(on: record) else { return values }
        return values.merging(["weights": stored]) { $1 }
    }
}
