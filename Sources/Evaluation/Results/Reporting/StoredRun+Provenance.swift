import Analysis
import Benchmarks
import Checkpoints
import Foundation
import Hashing
import Metrics
import Planning
import Store
import StoredWork

/// Describes for a report where a run's numbers come from: its files, test set, variants, weights and machine.
extension StoredRun {
    /// Counts the input files and reference videos that were used or left out. `furtherNotes` are added to the entry for scored
    /// videos.
    func files(furtherNotes: [String]) -> [ReportContent.Files]? {
        let entries = [
            plan.files.map { inputFiles($0, furtherNotes: furtherNotes) },
            plan.reference?.counts.map(referenceFiles),
        ].compactMap(\.self)
        return entries.isEmpty ? nil : entries
    }

    /// Adds the failures of the run to the plan's counts of input files. These are samples if the run generates videos, and
    /// otherwise the videos that it scores.
    private func inputFiles(_ plannedCounts: FileCounts, furtherNotes: [String]) -> ReportContent.Files {
        var counts = plannedCounts
        let areAllImported = plan.variants.allSatisfy { $0.kind == .imported }
        guard areAllImported else {
            let samplesWithVideo = Set(runVideos.filter { $0.status != .failed }.map(\.sample))
            counts.fail(samples.map(\.id).filter { !samplesWithVideo.contains($0) }, as: .unmade)
            return ReportContent.Files(counts, subject: "samples")
        }
        if plan.hashed.stopping != nil, runVideos.count < plan.videoCount {
            let neededCount = runVideos.count { !$0.isAbsent }
            counts.note(.routine("the experiment stopped early and needed only \(neededCount) of them"))
        }
        counts.fail(runVideos.filter { $0.status == .failed && !$0.isAbsent }.map(\.sample))
        var files = ReportContent.Files(counts, subject: "scored videos")
        files.notes += furtherNotes
        return files
    }

    /// Adds the reference videos that no distribution metric could use to the plan's counts of reference videos.
    private func referenceFiles(_ plannedCounts: FileCounts) -> ReportContent.Files {
        // A video is unread only if every distribution metric has skipped it. It is unsuitable if it can be decoded but not
        // used, as when it is too short.
        let unreadOfEachSet: [[String]] = sets.compactMap(\.details.unreadReferences)
        let unread = unreadOfEachSet.reduce(into: Set<String>(unreadOfEachSet.first ?? [])) {
            $0.formIntersection($1)
        }
        let unsuitable = unread.intersection(sets.flatMap { $0.details.unsuitableReferences ?? [] })
        func fileNames(_ paths: Set<String>) -> [String] {
            paths.sorted().map { ($0 as NSString).lastPathComponent }
        }

        var counts = plannedCounts
        counts.fail(fileNames(unread.subtracting(unsuitable)), as: .undecodable)
        counts.fail(fileNames(unsuitable), as: .unsuitable)
        return ReportContent.Files(counts, subject: "reference videos", isReference: true)
    }

    var testSet: ReportContent.TestSet {
        let clips =
            plan.testSet.referenceClips.map {
                [ReportContent.Setting(ReportContent.Setting.referenceClips, $0)]
            } ?? []
        let formatOfVideos = isGenerating ? storedForm + [.init("video files", plan.encoding)] : []
        var testSet = ReportContent.TestSet(
            id: plan.testSet.id, version: plan.testSet.version,
            title: plan.testSet.dataName ?? plan.testSet.title,
            categories: samples.map(\.category).grouped(by: \.self).map {
                ReportContent.Category(name: $0[0], samples: $0.count)
            },
            protocolSettings: formatOfVideos + [.init("arithmetic", plan.arithmeticText)] + clips,
            reading: plan.testSet.reading, ablationNote: plan.testSet.ablationNote,
            samplesHash: samplesHash)
        testSet.name = plan.testSetName
        testSet.nameInPlan = plan.invocation.reportFolder
        return testSet
    }

    /// Ids of the metrics that were named, or that the test set has by default. Of `all`, only the test set's own count.
    var mainMetrics: [String] {
        let requested = plan.metrics.map(\.id)
        let all = Set(MetricRegistry.ids(named: "all"))
        guard all.isSubset(of: requested) else { return requested }
        // The user's own files and test sets have no main metrics.
        let definition = plan.testSet.areUserFiles ? nil : try? TestSetRegistry().definition(plan.testSet.id)
        let defaults = definition?.metrics ?? []
        let ofTestSet = defaults.filter { $0 != "all" }.flatMap(MetricRegistry.ids(named:))
        return (ofTestSet.isEmpty ? MetricInfo.usualIDs : ofTestSet) + requested.filter { !all.contains($0) }
    }

    /// Length, size and frame rate of the videos of the first generator that has any.
    private var storedForm: [ReportContent.Setting] {
        let generated = runVideos.filter {
            $0.file != nil && plan.variants[$0.variantIndex].kind == .generated
        }
        guard let variantIndex = generated.first?.variantIndex else { return [] }
        let forms = generated.filter { $0.variantIndex == variantIndex }.compactMap(\.file).map {
            TestSetProtocol($0)
        }
        .uniqued()

        func values(_ text: (TestSetProtocol) -> String) -> String {
            RunWarnings.listed(forms.map(text).uniqued())
        }
        return [
            .init(.frames, values { "\($0.frames)" }), .init(.size, values { "\($0.width)×\($0.height)" }),
            .init(.rate, values { String(format: "%g", $0.framesPerSecond) }),
        ]
    }

    /// The distinct lengths and sizes of the videos, such as `16 frames of 256×256`. It is empty if the run generates none.
    var videoForms: [String] {
        guard isGenerating else { return [] }
        let files = runVideos.filter { plan.variants[$0.variantIndex].kind != .reference }.compactMap(\.file)
        return files.uniqued { [$0.frames, $0.width, $0.height] }.map {
            "\(CountText.text($0.frames, "frame")) of \($0.width)×\($0.height)"
        }
    }

    /// The titles of the networks that each metric uses, by the id of the metric.
    var networkTitles: [String: [String]] {
        var titles: [String: [String]] = [:]
        for metric in plan.metrics {
            let networks = (metric.components ?? []).map(\.extractor).uniqued()
            titles[metric.id] = networks.map { NetworkOutline.outline(of: $0)?.title ?? $0 }
        }
        return titles
    }

    /// A hash of the names and categories of the samples.
    var samplesHash: String {
        SHA256.hex(of: samples.map { "\($0.category)/\($0.id)" }.sorted().joined(separator: "\n").utf8)
    }

    var isGenerating: Bool { plan.variants.contains { $0.kind == .generated } }

    /// The variants as reports list them.
    var rows: [Variant] {
        let byVariant = Dictionary(grouping: runVideos, by: \.variantIndex)
        return plan.variants.enumerated().map { row($1, videos: byVariant[$0] ?? []) }
    }

    /// Returns a variant as a report lists it, with a hash of its videos. Its generator is left out, because the provenance
    /// describes that.
    private func row(_ variant: Variant, videos: [RunVideo]) -> Variant {
        var row = variant
        let videosWithFiles = videos.compactMap { video in video.file.map { (video, $0) } }
        row.generator = nil
        row.protocols = variant.comparisonProtocols(videosWithFiles.first.map { TestSetProtocol($1) })
        let files = videosWithFiles.map { video, file in
            (name: "\(video.sample) \(video.seed) \(file.sha256)", path: store.absolute(file.path))
        }
        guard !files.isEmpty else { return row }
        row.contents = SHA256.hex(of: files.map(\.name).sorted().joined(separator: "\n").utf8)
        // Only the user's videos get a folder. The location of generated videos says nothing about them.
        if variant.kind == .imported {
            row.folder = variant.folder ?? ShortPaths.commonFolder(of: files.map(\.path))
        }
        return row
    }

    /// Returns a metric as a report lists it, without the details that only scoring needs.
    func info(_ metric: MetricInfo) -> MetricInfo {
        var info = metric.withRegisteredTraits
        info.components = nil
        info.terms = nil
        info.describesSets = nil
        info.frameLayout = nil
        info.frameCurve = metric.declaredCurve
        return info
    }
}

extension ReportContent.Files {
    init(_ counts: FileCounts, subject: String, isReference: Bool = false) {
        self.init(
            subject: subject, isReference: isReference, summary: counts.summary, seen: counts.seen,
            used: counts.used,
            leftOut: counts.leftOut.map {
                .init(reason: $0.reason.rawValue, count: $0.count, places: $0.paths)
            }, notes: counts.notes)
        if counts.deselected > 0 {
            let reason = "\(counts.noun) not chosen by --limit or --categories"
            leftOut.append(.init(reason: reason, count: counts.deselected, places: []))
        }
    }
}

extension StoredRun {
    var provenance: ReportContent.Provenance {
        let libraries = machine.libraries.map { "; \($0.text)" } ?? ""
        var provenance = ReportContent.Provenance(
            weights: weights, deviations: deviations,
            codeVersion: "i2vbench \(engines.codes(orElse: record.codeVersion))",
            machine: machine.description + kernels + libraries, seeds: isGenerating ? plan.seeds : [],
            date: record.finished ?? record.started, command: plan.command, run: String(record.id),
            reference: reference)
        provenance.experiment = experimentName
        provenance.planHash = record.planHash
        provenance.testSetStatus = status
        provenance.testSetCount = testSetCount > 1 ? testSetCount : nil
        provenance.weightChecks = machine.weightChecks
        provenance.deviceChecks = machine.deviceChecks
        return provenance
    }

    /// Whether a report shows this run, or the run of an earlier experiment that this is a copy of.
    func isShown(by earlier: ReportContent.Provenance) -> Bool {
        earlier.run == String(record.id)
            || earlier.planHash == record.planHash && earlier.date == (record.finished ?? record.started)
    }

    /// The run as `FOLDER:NUMBER`, which `i2vbench explain` accepts in the run's working directory.
    var reference: String { "\(location):\(record.id)" }

    /// The name of the run in pages and messages, such as `runs/demo@2`.
    var experimentName: String { ExperimentName.of(run: record.id, in: experiment, at: location) }

    /// The folder of the database, relative to the run's working directory if it is below it. It is the file itself if that is
    /// not called `store.sqlite`.
    var location: String {
        let file = URL(fileURLWithPath: store.path).standardizedFileURL
        let path =
            file.lastPathComponent == "store.sqlite" ? file.deletingLastPathComponent().path : file.path
        let base = plan.directory.map { URL(fileURLWithPath: $0).standardizedFileURL.path + "/" }
        let isBelow = base.map { path.hasPrefix($0) } ?? false
        return isBelow ? String(path.dropFirst(base?.count ?? 0)) : path
    }

    private var kernels: String {
        let kernels = Set(engines.map(\.kernels)).filter { !$0.isEmpty }.sorted().joined(separator: ", ")
        return kernels.isEmpty ? "" : ", kernels: \(kernels)"
    }

    private var weights: [ReportContent.Weights] {
        let generators = plan.variants.compactMap(\.generator).flatMap { generator in
            generator.weights.map { (generator.id, $0) }
        }
        let networks = plan.metrics.flatMap { $0.components ?? [] }.map { ($0.extractor, $0.weights) }
        return (generators + networks).map { component, weights in
            ReportContent.Weights(
                component: component, weightClass: weights.provenance, name: weights.name,
                sha256: weights.sha256)
        }.uniqued()
    }
}
