import Files
import Statistics

/// Joins several runs over the same samples into the content of one report.
///
/// A variant is a model with its settings, and a column is one variant's values in one metric. `names(of:areScoredAlike:)` first
/// gives different variants different names. `joined(_:)` then merges the runs, and takes variants with the same name to be one.
extension ReportContent {
    /// A variant of one of several runs.
    package struct RunVariant {
        var variant: Variant
        /// The location of its results database.
        var store: String
        var run: Int64
        /// The number of its experiment, if that has several test sets. Each of these has another run.
        var experiment: Int64?

        package init(_ variant: Variant, store: String, run: Int64, experiment: Int64?) {
            self.variant = variant
            self.store = store
            self.run = run
            self.experiment = experiment
        }
    }

    /// Returns the names of variants in a report of several runs. Different variants with the same id are named by their
    /// folders, with as much of the paths as tells them apart.
    ///
    /// For example, two different variants `ours` from `a/out` and `b/out` become `ours (a-out)` and `ours (b-out)`. If their
    /// folders are equal, the number of the experiment or run is added.
    ///
    /// - Parameter areScoredAlike: whether two of them that have the same videos also have the same scores.
    package static func names(of rows: [RunVariant], areScoredAlike: (Int, Int) -> Bool) -> [String] {
        // Generated videos are named by their results folder, and finished ones by the folder that holds them.
        let folders = rows.map { row -> [String] in
            let folder = row.variant.weights == nil ? row.variant.folder : nil
            return (folder ?? row.store).split(separator: "/").map(String.init)
        }
        var names = rows.map(\.variant.id)
        func indices(_ name: String) -> [Int] { names.indices.filter { names[$0] == name } }
        /// Whether the variants of this name have different videos, or different scores for the same videos.
        func areDifferent(_ name: String) -> Bool {
            let indices = indices(name)
            return Set(indices.compactMap { rows[$0].variant.contents }).count > 1
                || indices.contains { one in indices.contains { one < $0 && !areScoredAlike(one, $0) } }
        }
        // The default name of a single variant of imported videos says nothing beside others.
        let unnamed = Variant.unnamed
        if Set(names).count > 1 || areDifferent(unnamed) {
            for index in indices(unnamed) { names[index] = folders[index].last ?? unnamed }
        }
        for name in Set(names).sorted() where areDifferent(name) {
            let clashing = indices(name)
            let distinct = distinctNames(
                for: name, clashing.map { rows[$0] }, folders: clashing.map { folders[$0] })
            for (index, distinctName) in zip(clashing, distinct) { names[index] = distinctName }
        }
        return names
    }

    /// Returns a name for each of several different variants that are all called `name`.
    ///
    /// - Parameter folders: the path components of each variant's folder.
    private static func distinctNames(for name: String, _ rows: [RunVariant], folders: [[String]]) -> [String]
    {
        // The fewest trailing path components that tell all folders apart; nil if some folders are equal.
        let longestPath = max(1, folders.map(\.count).max() ?? 1)
        let uniqueSuffixLength = (1...longestPath).first { length in
            Set(folders.map { $0.suffix(length) }).count == folders.count
        }
        let haveOneStore = Set(rows.map(\.store)).count == 1
        let haveEqualRunNumbers = Set(rows.map(\.run)).count < rows.count

        return zip(rows, folders).map { row, folder in
            func named(after parts: [String]) -> String {
                let label = parts.joined(separator: "-")
                return folder.last == name ? label : "\(name) (\(label))"
            }
            if let uniqueSuffixLength { return named(after: Array(folder.suffix(uniqueSuffixLength))) }

            // Two runs over the same folder differ in what it held, or in how it was scored. In a sweep, the number of the
            // experiment tells them apart, so that a model has the same name in the runs of all its test sets.
            if haveOneStore, let experiment = row.experiment {
                return "\(name) (\(row.store.fileName)@\(experiment))"
            }
            // Runs of different databases can have the same number, and then need the database in their names.
            if haveEqualRunNumbers { return "\(folder.last ?? name) (\(row.store):\(row.run))" }
            return named(after: Array(folder.suffix(1)) + ["run \(row.run)"])
        }
    }

    /// Joins several runs over the same samples into one report, with all their variants and metrics.
    ///
    /// A variant that is in several runs has the scores of all of them. Different variants have different names.
    /// - Returns: nil for runs over different samples.
    /// - Throws: ``ReportError/incomparable(what:expected:found:advice:)`` for a metric that was computed in different ways.
    package static func joined(_ contents: [ReportContent]) throws -> ReportContent? {
        let contents = withoutConflictingDefaults(contents)
        guard var joined = contents.first,
            contents.allSatisfy({
                ($0.testSet.id, $0.testSet.samplesHash) == (joined.testSet.id, joined.testSet.samplesHash)
            })
        else { return nil }
        if contents.count > 1 { try joined.take(contents) }
        // The number of joined values in each column. A column is removed when the first run with values in it is reached.
        var unattributedCounts = joined.valueCounts
        joined.sources = contents.flatMap { content in
            let valueCounts = content.valueCounts
            return content.variants.map { variant in
                // A run is the source of a metric only if it is the first with any of the variant's values, and has all of
                // them.
                let fullyCoveredMetrics = valueCounts[variant.id]?.filter { metric, count in
                    unattributedCounts[variant.id]?.removeValue(forKey: metric) == count
                }
                return Source(
                    run: content.provenance.reference ?? "", title: variant.title, variantID: variant.id,
                    metrics: fullyCoveredMetrics?.keys.sorted() ?? [],
                    experiment: content.provenance.experiment)
            }
        }
        return joined
    }

    /// Numbers of values by variant and metric.
    private var valueCounts: [String: [String: Int]] {
        var counts: [String: [String: Int]] = [:]
        for score in scores where score.value != nil {
            counts[score.video.variantID, default: [:]][score.metric, default: 0] += 1
        }
        for value in setValues { counts[value.variantID, default: [:]][value.metric, default: 0] += 1 }
        return counts
    }

    /// Merges the runs into this content, which must be the first of them.
    private mutating func take(_ contents: [ReportContent]) throws {
        try Self.requireOneQuantityPerMetric(contents)
        metrics = Self.metrics(of: contents)
        hasRecordedFactors = false
        mainMetrics = contents.flatMap(\.mainMetrics).uniqued()
        videoForms = contents.flatMap(\.videoForms).uniqued()
        networks = Dictionary(contents.flatMap(\.networks).map { ($0.key, $0.value) }) { first, _ in first }
        provenance.testSetStatus = contents.compactMap(\.provenance.testSetStatus).first { $0 != .current }
        sequences = Self.sequences(of: contents)
        projectFolders = contents.flatMap(\.projectFolders).uniqued()
        for content in contents { storedVideos.merge(content.storedVideos) { first, _ in first } }
        let allCrops = contents.flatMap { $0.crops ?? [] }.uniqued(by: \.video)
        crops = allCrops.isEmpty ? nil : allCrops
        sampleGroups = RelatedSamples.groups(contents.map(\.sampleGroups))
        groupingNotes = contents.flatMap(\.groupingNotes).uniqued()
        // Imported ratings know neither the seeds nor the settings of a model; the run with its videos does.
        variants = contents.flatMap(\.variants).grouped(by: \.id).map { sameID in
            sameID.first { $0.contents != nil } ?? sameID[0]
        }
        takeScores(of: contents)
        costs = contents.flatMap(\.costs).uniqued(by: \.variantID)
        curves = contents.flatMap(\.curves).uniqued { ScoreAddress(video: $0.video, metric: $0.id) }
        timelines = Self.joinedTimelines(of: contents)
        reference = contents.lazy.compactMap(\.reference).first
        referenceHash = contents.lazy.compactMap(\.referenceHash).first
        referenceCuts = contents.flatMap(\.referenceCuts).uniqued()
        hasOtherReferences = contents.contains(where: \.hasOtherReferences)
        allowed = contents.allSatisfy { $0.allowed == allowed } ? allowed : nil
        takeNotes(of: contents)
        omissions = contents.flatMap(\.omissions).uniqued()
        if Set(contents.map { ($0.margins ?? Margins()).text }).count > 1 {
            margins = nil
            let conflict = "the experiments have different margins, so the default is used"
            add([.changingAll("\(conflict.withCapital); choose one with --margin", brief: conflict)])
        }
        let haveSameFiles = contents.allSatisfy { $0.files == files }
        files = contents.flatMap { content in
            (content.files ?? []).map { files in
                var files = files
                if !haveSameFiles, let run = content.provenance.shownName { files.subject += " of \(run)" }
                return files
            }
        }.uniqued()
        // The comparisons that a stopping rule waited for apply only to its own run.
        stopping = sequences.isEmpty ? nil : contents.lazy.compactMap(\.stopping).first
        stopping?.pairs = []
        published = PublishedResults.bundled.selecting(
            contents.flatMap { $0.published?.tables.map(\.id) ?? [] })
        // Runs that stop early are never shown beside published numbers.
        if stopping != nil { published = nil }
        takeProvenance(of: contents)
    }

    /// Merges the scores and the values of distribution metrics. A failure is dropped if another run has the missing value.
    private mutating func takeScores(of contents: [ReportContent]) {
        // A score with a value replaces one without, whichever run has it.
        var indicesByAddress = Dictionary(uniqueKeysWithValues: scores.enumerated().map { ($1.address, $0) })
        for score in contents.dropFirst().lazy.flatMap(\.scores) {
            if let known = indicesByAddress[score.address] {
                if scores[known].value == nil, score.value != nil { scores[known] = score }
            } else {
                indicesByAddress[score.address] = scores.count
                scores.append(score)
            }
        }
        let scored = Set(scores.lazy.filter { $0.value != nil }.map(\.address))
        failures = contents.flatMap(\.failures).uniqued().filter {
            !scored.contains(ScoreAddress(video: $0.video, metric: $0.stage))
        }
        setValues = contents.flatMap { $0.setValues.map($0.withReference) }.uniqued {
            [$0.variantID, $0.metric]
        }
        setGaps = contents.flatMap(\.setGaps).uniqued().filter { set($0.variantID, $0.metric) == nil }
    }

    /// Lists the weights, machines and commands of all runs. The joined report has no run or experiment of its own.
    private mutating func takeProvenance(of contents: [ReportContent]) {
        provenance.weights = contents.flatMap(\.provenance.weights).uniqued()
        let checks = contents.flatMap { $0.provenance.weightChecks ?? [] }.uniqued()
        provenance.weightChecks = checks.isEmpty ? nil : checks
        let comparisons = contents.flatMap { $0.provenance.deviceChecks ?? [] }.condensed
        provenance.deviceChecks = comparisons.isEmpty ? nil : comparisons
        provenance.deviations = contents.flatMap(\.provenance.deviations).uniqued()
        provenance.codeVersion = contents.map(\.provenance.codeVersion).uniqued().joined(separator: "; ")
        provenance.machine = contents.map(\.provenance.machine).uniqued().joined(separator: "; ")
        provenance.seeds = contents.flatMap(\.provenance.seeds).uniqued()
        provenance.command = contents.map(\.provenance.command).joined(separator: "\n")
        provenance.run = nil
        provenance.reference = nil
        provenance.experiment = nil
    }

    /// Returns the sample order of each column that stopped early, from the first run with values in it. A column is omitted if
    /// some run has it without stopping early, because its test then has a fixed size.
    private static func sequences(of contents: [ReportContent]) -> [Column: SampleSequence] {
        var found: [Column: SampleSequence] = [:]
        var fixed: Set<Column> = []
        for content in contents {
            for (variantID, counts) in content.valueCounts {
                for metric in counts.keys {
                    let column = Column(variantID: variantID, metric: metric)
                    if let sequence = content.sequence(of: variantID, metric) {
                        found[column] = found[column] ?? sequence
                    } else {
                        fixed.insert(column)
                    }
                }
            }
        }
        return found.filter { !fixed.contains($0.key) }
    }

    /// The metrics that have values.
    private var computedMetrics: [MetricInfo] {
        let ids = Set(valueCounts.values.flatMap(\.keys))
        return metrics.filter { ids.contains($0.id) }
    }

    private func removing(metrics ids: Set<String>) -> ReportContent {
        var content = self
        content.metrics.removeAll { ids.contains($0.id) }
        content.scores.removeAll { ids.contains($0.metric) }
        content.setValues.removeAll { ids.contains($0.metric) }
        content.setGaps.removeAll { ids.contains($0.metric) }
        content.failures.removeAll { ids.contains($0.stage) }
        content.metricsOutsideSubset.removeAll(where: ids.contains)
        content.sequences = sequences.filter { !ids.contains($0.key.metric) }
        return content
    }

    /// Removes those of `addedDefaults` that the runs computed differently, and notes that. The user has not asked for these
    /// metrics, so they must not make joining fail.
    private static func withoutConflictingDefaults(_ contents: [ReportContent]) -> [ReportContent] {
        guard contents.count > 1 else { return contents }
        let conflicting = conflicts(among: contents)
        return contents.map { content in
            let ids = content.addedDefaults.filter { conflicting[$0] != nil }
            var reduced = content.removing(metrics: Set(ids))
            let omissions = ids.map { "\($0) is left out, because the experiments computed it differently" }
            reduced.add(omissions.map(Note.routine))
            reduced.omissions += omissions
            return reduced
        }
    }

    /// Returns, by metric id, a difference that makes the metric's values in two runs different quantities.
    private static func conflicts(among contents: [ReportContent]) -> [String: ConditionDifference] {
        // Only the conditions are compared, such as weights and references, so the columns need no scores.
        let columns = contents.flatMap { content in
            content.computedMetrics.map { metric in
                let variantID = content.setValues.first { $0.metric == metric.id }?.variantID
                return ScoreColumn(variantID ?? "", metric, in: content, scores: [])
            }
        }
        var found: [String: ConditionDifference] = [:]
        for sameID in columns.grouped(by: \.metric.id) {
            let differences = sameID.dropFirst().flatMap {
                ColumnPair(sameID[0], $0, margins: contents[0].margins ?? Margins()).confounds.map(
                    \.difference)
            }
            found[sameID[0].metric.id] = differences.first(where: \.changesQuantity)
        }
        return found
    }

    /// Throws if the runs computed a metric differently, because a table has one heading and one label of weights for each
    /// metric.
    private static func requireOneQuantityPerMetric(_ contents: [ReportContent]) throws {
        let conflicting = conflicts(among: contents)
        for metric in contents.flatMap(\.metrics) {
            guard let difference = conflicting[metric.id] else { continue }
            let isReference = difference.kind.isOfReferences
            let references = contents.compactMap(\.reference).uniqued()
            throw ReportError.incomparable(
                what: metric.id,
                expected:
                    "one \(isReference ? "set of reference videos" : "version and one set of weights") in all experiments",
                found: isReference
                    ? "\(Phrase.quoted(references)), which differ"
                    : "a difference in \(difference.text)",
                advice:
                    "Score all models with the same \(isReference ? "--reference" : "weights and --precision")."
            )
        }
    }

    /// Returns each metric once, preferring its description in a run that has values of it.
    private static func metrics(of contents: [ReportContent]) -> [MetricInfo] {
        let computed = contents.flatMap(\.computedMetrics)
        return contents.flatMap(\.metrics).grouped(by: \.id).map { sameID in
            (computed.filter { $0.id == sameID[0].id } + sameID).first { $0.unavailable == nil } ?? sameID[0]
        }
    }
}
