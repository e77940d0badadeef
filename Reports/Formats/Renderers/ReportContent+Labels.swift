import Analysis

/// The phrases with which pages and captions name the data and the weights behind a report.
extension ReportContent {
    /// The kinds of weights behind the videos and scores.
    var usedWeights: [Records.Provenance?] {
        // The small model's files count as demo weights, but it has a caveat of its own.
        let hasSmallModel = variants.contains { $0.standIn == .small }
        let weightsOfFiles = provenance.weights.map(\.weightClass).filter { $0 != .demo || !hasSmallModel }
        return variants.map(\.namedWeights) + metrics.map(\.weights) + curves.map(\.weights) + weightsOfFiles
    }

    /// Says which numbers come from demo or synthetic weights, and what follows from that; empty if none do.
    var weightsLabel: [Span] {
        let used = usedWeights
        let usedKinds = Records.Provenance.warnings.filter(used.contains)
        guard !usedKinds.isEmpty else { return [] }
        let isMixed = Set(used.compactMap(\.self)).count > 1
        let kinds = usedKinds.map { kind in
            let users = users(of: kind)
            return kind.words + (isMixed && !users.isEmpty ? " (\(users.joined(separator: ", ")))" : "")
        }
        let meanings = usedKinds.map {
            $0 == .synthetic
                ? "The numbers only show that the program works."
                : "The numbers show how the program works; do not compare them with published ones."
        }
        return [
            .strong("Made with \(kinds.joined(separator: " and "))."),
            .text(" " + meanings.joined(separator: " ")),
        ]
    }

    /// The generators and metrics that have this kind of weights.
    private func users(of kind: Records.Provenance) -> [String] {
        let generators = variants.filter { $0.weights != nil }
        let titles = generators.filter { $0.namedWeights == kind }.map(\.title)
        return (titles.count > 1 && titles.count == generators.count ? ["the model"] : titles)
            + metrics.filter { $0.weights == kind }.map(\.title)
    }

    /// The phrase that follows N, such as `, from the categories animals and vehicles only`. It is empty for a whole test set.
    var subsetPhrase: String {
        guard !chosenCategories.isEmpty else { return "" }
        return
            ", from the \(chosenCategories.count == 1 ? "category" : "categories") \(Phrase.list(chosenCategories)) only"
    }

    /// The data behind the numbers: `Toy worlds (suite demo, version 1.2)`, or the name of a custom test set.
    var dataLabel: String {
        switch testSet.id {
        case "folder": return "\(testSet.title) (custom test set)"
        case "videos":
            let folders = variants.compactMap(\.folderName).uniqued()
            return folders.isEmpty ? testSet.title : "videos in \(SettingsSummary.list(folders))"
        default: return "\(testSet.title) (test set \(testSet.id), version \(testSet.version))"
        }
    }
}

extension [ReportContent] {
    /// `4 of 15 samples` for a trial with `--limit` or `--skip`; nil for whole test sets.
    package var trialPhrase: String? {
        guard contains(where: { $0.samplesBeforeLimit != nil }) else { return nil }
        let used = map(\.testSet.samples).reduce(0, +)
        let total = map { $0.samplesBeforeLimit ?? $0.testSet.samples }.reduce(0, +)
        return "\(used) of \(CountText.text(total, "sample"))"
    }
}
