import Analysis
import Benchmarks
import Foundation
import Media
import Metrics
import Planning
import Store
import StoredWork

/// The content of a report, read from databases alone. It covers one run, or several runs over the same samples, even if they
/// name the samples differently.
///
/// Joining takes three steps. Samples that the runs share get one name. Variants whose names would clash are renamed. Then the
/// contents are merged, and distribution metrics such as FVD are computed on the videos that all ranked models have.
package struct JoinedReport {
    /// The runs, with samples and variants named as in this report. Each has the folder that it wrote its own report to.
    let runs: [(report: StoredRun, home: URL)]
    /// The content of the report. A caller can add a study that is stored elsewhere.
    package var content: ReportContent
    /// Reads the test set again; nil unless the command has a plan.
    package var resolvePlan: (() throws -> ResolvedPlan)?

    /// The report of a single run.
    package init(_ run: StoredRun, home: URL, withPublished: Bool = false, withPeople: Bool = true) throws {
        runs = [(run, home)]
        content = try run.content(withPublished: withPublished, withPeople: withPeople)
    }

    /// Joins several runs into one report.
    ///
    /// - Parameters:
    ///   - runs: the runs, each with the folder that it wrote its own report to.
    ///   - withPublished: whether every published table with a metric of the runs stands beside their numbers.
    ///   - withPeople: whether the answers of a study of these runs are evaluated.
    /// - Returns: nil for runs over different samples.
    /// - Throws: `ReportError` for a metric that was computed in different ways.
    package init?(
        _ runs: [(report: StoredRun, home: URL)], withPublished: Bool = false, withPeople: Bool = true
    ) throws {
        if runs.count == 1 {
            self = try JoinedReport(
                runs[0].report, home: runs[0].home, withPublished: withPublished, withPeople: withPeople)
            return
        }
        var reports = runs.map(\.report)
        let matching = Self.nameSamples(of: &reports)
        let variants = reports.indices.flatMap { run in
            reports[run].plan.variants.indices.map { (run: run, index: $0) }
        }
        let rowsOfRuns = reports.map(\.rows)
        let rows = variants.map { run, index in
            ReportContent.RunVariant(
                rowsOfRuns[run][index], store: reports[run].location, run: reports[run].record.id,
                experiment: reports[run].testSetCount > 1 ? reports[run].experiment?.id : nil)
        }
        let names = ReportContent.names(of: rows) { one, other in
            reports[variants[one].run].hasSameConditions(
                variants[one].index, as: variants[other].index, of: reports[variants[other].run])
        }
        for ((run, index), name) in zip(variants, names)
        where reports[run].plan.variants[index].id != name {
            let variant = reports[run].plan.variants[index]
            // The variants of one model stay together, under the model's name with the same addition.
            reports[run].plan.variants[index].model = variant.model.map {
                name.hasPrefix(variant.id) ? $0 + name.dropFirst(variant.id.count) : name
            }
            reports[run].plan.variants[index].rename(name)
        }
        let contents = try reports.map { try $0.ownContent(withPublished: withPublished) }
        guard var content = try ReportContent.joined(contents)?.sharingSets(of: reports) else { return nil }
        if let matching { content.add([.routine("Samples of the experiments were matched \(matching)")]) }
        // Record the original names, too. Commands such as `explain` read one run, and know only those.
        for (source, (run, index)) in variants.enumerated() {
            content.sources?[source].title = runs[run].report.plan.variants[index].title
            content.sources?[source].samples = reports[run].ownNames.isEmpty ? nil : reports[run].ownNames
        }
        if withPeople { content.people = try StoredRun.people(reports, in: content) }
        self.init(runs: zip(reports, runs).map { ($0, $1.home) }, content: content)
    }

    private init(runs: [(report: StoredRun, home: URL)], content: ReportContent) {
        self.runs = runs
        self.content = content
    }

    /// The reports of several runs, with one name for each sample that they share. Their variants are not ranked.
    ///
    /// - Returns: also how samples with different names were recognised; nil where there are none.
    /// - Throws: `ReportError`.
    package static func united(_ runs: [StoredRun], shortening paths: ShortPaths? = nil) throws
        -> (reports: [Report], matching: String?)
    {
        var runs = runs
        let matching = nameSamples(of: &runs)
        var contents = try runs.map { try $0.ownContent() }
        try contents.shareSets(of: runs.map { [$0] })
        if let paths { contents = contents.map { $0.shortening(paths) } }
        return (try contents.map { try Report($0, isRanked: false) }, matching)
    }

    package var testSetName: String { runs[0].report.testSetName }

    /// A finished video under the names of its report.
    package struct Video {
        package var video: ReportContent.VideoKey
        package var path: String
        package var file: VideoFile
    }

    /// All finished videos under the names of the report.
    package var videos: [Video] {
        runs.flatMap { report, _ in
            report.runVideos.compactMap { video in
                guard video.status == .finished, let file = video.file else { return nil }
                return Video(video: report.key(video), path: report.store.absolute(file.path), file: file)
            }
        }
    }
}

extension JoinedReport {
    /// Lists the samples of all runs in each of them, under the names of the first run that has them.
    ///
    /// - Returns: how samples with different names were recognised; nil where there are none.
    private static func nameSamples(of runs: inout [StoredRun]) -> String? {
        // The user's own files are one test set, whether their videos were generated, scored or rated.
        if runs.allSatisfy(\.plan.testSet.areUserFiles) {
            for index in runs.indices { runs[index].plan.testSet.id = runs[0].plan.testSet.id }
        }
        var rule = SampleMatching.Rule.name
        if Set(runs.map(\.plan.testSet.id)).count == 1, Set(runs.map(\.samplesHash)).count > 1,
            let found = keys(of: runs)
        {
            var allSamples: [SampleRecord] = []
            var namesByKey: [String: String] = [:]
            var usedNames: Set<String> = []
            for (run, keys) in zip(runs, found.keys) {
                for (var sample, key) in zip(run.samples, keys) where namesByKey[key] == nil {
                    let isNameFree = usedNames.insert(sample.id).inserted
                    if !isNameFree { sample.sample.id += " of \(run.experimentName)" }
                    namesByKey[key] = sample.id
                    allSamples.append(sample)
                }
            }
            let names = found.keys.map { $0.compactMap { namesByKey[$0] } }
            rule = found.rule
            for index in runs.indices { runs[index].take(allSamples, names: names[index]) }
        }
        return rule == .name ? nil : rule.text
    }

    /// Returns a key for each sample of each run, equal for equal samples, or nil if the runs have no sample in common.
    private static func keys(of runs: [StoredRun]) -> (rule: SampleMatching.Rule, keys: [[String]])? {
        // Samples are matched by more than their names only if all videos are the user's files, whose names mean little.
        guard runs.allSatisfy({ $0.plan.variants.allSatisfy { $0.kind == .imported } }) else {
            let names = runs.map { $0.samples.map(\.id) }
            let common = names.dropFirst().reduce(Set(names[0])) { $0.intersection($1) }
            return common.isEmpty ? nil : (.name, names)
        }
        let lists = runs.map { run in
            let videos = Dictionary(
                run.runVideos.compactMap { video in video.file.map { (video.sample, $0.sha256) } },
                uniquingKeysWith: { first, _ in first })
            return run.samples.map {
                SampleMatching.Name($0.id, prompt: $0.prompt, content: videos[$0.id])
            }
        }
        guard let matching = try? SampleMatching(lists, for: .joined), let rule = matching.rule else {
            return nil
        }
        return (rule, matching.matches.map { $0.map { "\($0.sample)" } })
    }
}
