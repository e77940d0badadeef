import Accelerator
import Benchmarks
import Checkpoints
import Downloads
import Foundation
import Generators
import I2VBenchKit
import Statistics

/// Describes the plan and estimate of one test set: as the table of `--dry-run`, and as the headline and notes before a real
/// run.
struct DryRunText {
    let plan: RunPlan
    let estimate: PlanEstimate
    /// Whether the estimate counts networks that are yet to be downloaded.
    var awaitsDownload = false
    /// The further findings of a dry run. It is nil before a real run.
    private var preview: DryRunSummary?
    /// Whether it is one of several test sets.
    private var isNamed = false
    /// Whether it lists every setting, model and metric. The usual text fits one screen.
    private var isVerbose = false

    init(plan: RunPlan, estimate: PlanEstimate) {
        self.plan = plan
        self.estimate = estimate
    }

    init(_ preview: DryRunSummary, isNamed: Bool = false, isVerbose: Bool = false) {
        self.init(plan: preview.plan, estimate: preview.estimate)
        self.preview = preview
        self.isNamed = isNamed
        self.isVerbose = isVerbose
    }

    private var planNotes: [String] { preview?.notes ?? plan.noteTexts(at: .note) }

    /// One entry of the table. Each text gets a line, and an entry without texts is not printed.
    struct Fact {
        let name: String
        let texts: [String]

        init(_ name: String, _ texts: [String?]) {
            self.name = name
            self.texts = texts.compactMap(\.self)
        }
    }

    static func table(_ facts: [Fact]) -> String {
        facts.flatMap { fact in
            fact.texts.enumerated().map { line, text in
                (line == 0 ? fact.name : "").padding(toLength: 11, withPad: " ", startingAt: 0) + text
            }
        }.joined(separator: "\n")
    }

    var text: String {
        let isGenerating = plan.variants.contains { $0.kind == .generated }
        let asked = isGenerating ? plan.prescribed : nil
        let sizes = asked.map {
            "\(Self.form(plan.testSet.settings)); the test set's default is \(Self.form($0))"
        }
        let shared = preview.flatMap {
            $0.sharedVideos > 0 ? " (\($0.sharedVideos) shared with an earlier test set)" : nil
        }
        let settings = SettingsSummary(plan.variants, Design(plan.variants))
        let facts: [Fact] = [
            Fact("name", [isNamed ? plan.invocation.reportFolder : nil]),
            Fact(
                "test set",
                [
                    plan.testSet.dataName.map { "\($0) (custom test set)" }
                        ?? "\(plan.testSet.id) \(plan.testSet.version): \(plan.testSet.title)"
                ]),
            Fact("samples", ["\(estimate.samples)\(groups)"]),
            Fact("categories", [categories]),
            Fact(
                "found", [plan.files?.summary] + (plan.files?.notes ?? []).filter { !problems.contains($0) }),
            Fact("first", isVerbose ? preview?.firstRequests.map(Self.text) ?? [] : []),
            Fact("models", entries(plan.variants.map { Entry(name: $0.id, label: label($0)) })),
            Fact(
                "factors",
                isVerbose || settings.varied.isEmpty
                    ? settings.varied : [settings.varied.joined(separator: "; ")]),
            Fact("weights", settings.trainings(isComplete: isVerbose)),
            Fact("note", planNotes),
            Fact("differing", settings.differing),
            Fact(
                "fixed", [settings.fixed.isEmpty || !isVerbose ? nil : settings.fixed.joined(separator: ", ")]
            ),
            Fact("tests", comparisons),
            Fact("seeds", [isGenerating ? plannedSeeds : foundSeeds]),
            Fact("reference", [reference]),
            Fact("encoding", [isGenerating && isVerbose ? plan.encoding : nil]),
            Fact("precision", [precision(isGenerating: isGenerating)]),
            Fact("size", [sizes]),
            Fact("metrics", entries(plan.metrics.map { Entry(name: $0.id, label: label($0)) })),
            Fact(
                "download",
                [preview.flatMap { $0.downloads.isEmpty ? nil : $0.downloads.summary + licenceHint }]),
            Fact("licences", isNamed || !isVerbose ? [] : preview?.downloads.licences ?? []),
            Fact(
                "videos", ["\(estimate.videos)\(Self.stillToDoSuffix(estimate.missingVideos))\(shared ?? "")"]
            ),
            Fact("stops", [stopping]),
            Fact("scores", ["\(estimate.scores)\(Self.stillToDoSuffix(estimate.missingScores))"]),
            Fact("time", [time]),
            Fact("memory", ["about \(ByteText.text(estimate.memory))"]),
            Fact("disk", [disk]),
            Fact("slowest", [isVerbose ? slowest : nil]),
        ]
        return Secrets.maskingLinks(in: Self.table(facts + problems.map { Fact("warning", [$0]) }))
    }

    /// A model or a metric, with what there is to say about it, such as ` (demo weights)`.
    private struct Entry {
        var name: String
        var label: String
    }

    /// A line for each entry, or usually one for all that have the same label.
    private func entries(_ all: [Entry]) -> [String] {
        guard !isVerbose else { return all.map { $0.name + $0.label } }
        // Names of variants may have commas.
        let separator = all.contains { $0.name.contains(",") } ? "; " : ", "
        return all.grouped(by: \.label).map { sameLabel in
            let names = sameLabel.map(\.name)
            let shown =
                names.count > Self.shownEntries
                ? names.prefix(3) + ["…", names[names.count - 1]] : names[...]
            return shown.joined(separator: separator) + sameLabel[0].label
        }
    }

    private static let shownEntries = 20

    private var licenceHint: String { isVerbose ? "" : " (--verbose lists their licences)" }

    private var disk: String {
        let results = "about \(ByteText.text(estimate.disk))"
        // Several test sets share their weights, so only their total has them.
        guard let downloads = preview?.downloads, !downloads.isEmpty, !isNamed else { return results }
        return "\(results), and \(ByteText.text(downloads.bytes)) for the weights"
    }

    private var groups: String {
        guard let count = preview?.inputs.independentGroups, count < estimate.samples else { return "" }
        return ", in \(CountText.text(count, "independent group"))"
    }

    private static let shownCategories = 6

    private var categories: String? {
        guard let all = preview?.inputs.categories, !all.isEmpty else { return nil }
        let shown = all.prefix(Self.shownCategories).map {
            "\($0.name.withoutControlCharacters) (\($0.samples))"
        }
        return shown.joined(separator: ", ")
            + (all.count > shown.count ? " and \(all.count - shown.count) more" : "")
    }

    /// A text such as `1 seed (3)`. The count comes first, because `seeds: 3` is easily taken for three seeds.
    private var plannedSeeds: String {
        "\(CountText.text(plan.seeds.count, "seed")) (\(SeedList.describe(plan.seeds)))"
    }

    private var foundSeeds: String? {
        let ranges = preview?.inputs.models.map(\.seedsPerSample) ?? []
        guard let fewest = ranges.map(\.lowerBound).min(), let most = ranges.map(\.upperBound).max() else {
            return nil
        }
        return (fewest == most ? "\(most)" : "\(fewest) to \(most)") + " for each sample"
    }

    /// Returns the precision of videos and metrics, or nil if everything is computed in fp32.
    private func precision(isGenerating: Bool) -> String? {
        let generating = isGenerating ? plan.arithmetic : "fp32"
        guard generating != "fp32" || plan.scoringArithmeticText != "fp32" else { return nil }
        return (isGenerating ? "videos in \(generating), " : "") + "metrics in \(plan.scoringArithmeticText)"
    }

    private var reference: String? {
        guard let title = plan.hashed.requestedReference?.title, plan.reference?.kind != .realClips else {
            return nil
        }
        let sizes = preview?.inputs.referenceSizes ?? []
        guard let usual = sizes.first else { return title }
        return
            "\(title) (\(usual)\(sizes.count > 1 ? " and \(CountText.text(sizes.count - 1, "other size"))" : ""))"
    }

    /// The assumptions about a test set's files. They are shown before generating, which takes too long to learn them at the
    /// end.
    private var fileNotes: [String] {
        plan.variants.contains { $0.kind == .generated } ? plan.files?.notes ?? [] : []
    }

    private static func text(of request: RequestPreview) -> String {
        func quoted(_ text: String) -> String {
            let line = text.split(whereSeparator: \.isNewline).joined(separator: " ")
            return "“\(line.prefix(200))\(line.count > 200 ? "…" : "")”".withoutControlCharacters
        }
        return
            "\(request.sample.withoutControlCharacters): image \(request.image.withoutControlCharacters), prompt \(quoted(request.prompt)), "
            + "negative prompt \(quoted(request.negativePrompt)), seed \(request.seed)"
    }

    private var comparisons: [String] {
        ComparisonFamily.all(of: plan).filter { isVerbose || $0.samplesNeeded > estimate.samples }.map {
            family in
            let subject = family.factors.isEmpty ? "models" : family.factors.joined(separator: ", ")
            let lack =
                family.samplesNeeded > estimate.samples ? "; \(family.samplesNeeded) samples are needed" : ""
            return "\(subject): \(CountText.text(family.comparisons, "comparison"))\(lack)"
        }
    }

    private var stopping: String? {
        plan.hashed.stopping.map {
            "when \(CountText.text($0.pairs.count, "comparison is", "comparisons are")) decided in "
                + "\($0.metrics.joined(separator: ", ")); videos, scores, time and disk are upper limits"
        }
    }

    /// The warnings about what would be skipped or fail.
    var problems: [String] {
        [emptyAblation.map { _ in ScoreFact.Kind.emptyAblation.text() }].compactMap(\.self)
            + (preview?.warnings ?? []) + plan.noteTexts(at: .warning)
            + [plan.stoppingNote].compactMap(\.self)
    }

    private static func stillToDoSuffix(_ count: Int) -> String { count == 0 ? "" : ", \(count) still to do" }

    var time: String {
        guard let generating = estimate.generationSeconds, let scoring = estimate.scoringSeconds else {
            return "unknown: the device cannot be used on this machine (`i2vbench doctor` says why)"
        }
        let parts = [(generating, "to generate"), (scoring, "to score")]
            .filter { seconds, _ in seconds > 0 }
            .map { seconds, purpose in "\(ProgressReporter.duration(seconds)) \(purpose)" }
        let names = estimate.untimed.joined(separator: ", ")
        if !names.isEmpty, parts.isEmpty { return "unknown until \(names) has generated a video" }
        let untimedSuffix = names.isEmpty ? "" : ", plus an unknown time to generate with \(names)"
        guard parts.isEmpty else {
            return "about " + parts.joined(separator: ", ") + rangeSuffix + untimedSuffix
        }
        if plan.metrics.contains(where: { $0.unavailable != nil }) {
            return "none until the missing weights are downloaded"
        }
        return estimate.missingVideos + estimate.missingScores == 0 ? "nothing left to do" : "under a second"
    }

    /// A text such as ` (2 min to 5 min, depending on …)`, for networks whose time depends on the videos' content. It is empty
    /// for short work, and unless a bound differs from the usual time by a factor of more than 1.25.
    private var rangeSuffix: String {
        let usual = estimate.scoringSeconds ?? 0
        let least = estimate.networks.compactMap(\.fewerSeconds).reduce(usual, -)
        let most = estimate.networks.compactMap(\.furtherSeconds).reduce(usual, +)
        guard usual > Self.noticeableWork, usual > 1.25 * least || most > 1.25 * usual else { return "" }
        return " (\(ProgressReporter.duration(least)) to \(ProgressReporter.duration(most)), depending on "
            + "the content of the videos)"
    }

    /// The user is told beforehand of work that takes more seconds than this.
    static let longWork = 60.0
    private static let workForGPU = 3600.0
    /// The slowest network is named if scoring takes more seconds than this.
    private static let noticeableWork = 5.0

    /// The time of the work that a GPU would take over. Custom models choose their device themselves.
    var secondsOfNetworksOnCPU: Double {
        guard !plan.arithmetic.hasSuffix("-cuda") else { return 0 }
        let hasBundledModel = plan.variants.contains { variant in
            variant.kind == .generated && variant.isControl != true
                && variant.generator?.id != GeneratorIdentity.customID
        }
        let hasNetworks = plan.metrics.contains { $0.components?.isEmpty == false || $0.unavailable != nil }
        let generating = hasBundledModel ? estimate.generationSeconds : nil
        let scoring = hasNetworks ? estimate.scoringSeconds : nil
        return (generating ?? 0) + (scoring ?? 0)
    }

    /// The option that replaces a full-size ConsistI2V by the small one; nil if the plan has none, or is an ablation.
    var optionForSmallModel: String? {
        let hasLargeModel = plan.variants.contains {
            $0.generator?.id == ConsistI2VGenerator.id && $0.weights != .demo
        }
        return hasLargeModel && !isAblation ? "--model small" : nil
    }

    /// Returns the advice to use a GPU, or nil for work of an hour or less.
    static func gpuAdvice(secondsOnCPU seconds: Double, smallModel option: String?) -> String? {
        guard seconds > workForGPU else { return nil }
        let gpus = CUDADriver.deviceNames.uniqued().joined(separator: " or ")
        let advice = "this estimate is for the CPU; add --device cuda "
        guard gpus.isEmpty else { return advice + "to use this machine's \(gpus)" }
        return advice + "on a machine with an NVIDIA GPU" + (option.map { ", or try \($0)" } ?? "")
    }

    /// The warnings and notes that are printed before the work begins.
    var notes: [Note] {
        plan.noteTexts(at: .warning).map(Note.warning) + (fileNotes + planNotes + advice).map(Note.routine)
    }

    private var isAblation: Bool { Set(plan.variants.compactMap(\.toggles)).count > 1 }

    /// The warning that an ablation of the small model is pointless. It is printed before anything else.
    var emptyAblation: Note? {
        guard plan.variants.standInFacts.contains(where: { $0.kind == .emptyAblation }) else { return nil }
        return .warning(ScoreFact.Kind.emptyAblation.text())
    }

    private var advice: [String] {
        var lines: [String] = []
        if !DemoTestSets.ids.contains(plan.testSet.id), !isAblation,
            plan.variants.contains(where: { $0.standIn == .demo })
        {
            lines.append("for photographs, use --model small instead of the demo model")
        }
        if let rule = plan.hashed.stopping, rule.order.count <= SequentialTest.samplesForEstimatedBound {
            lines.append(
                "with \(CountText.text(rule.order.count, "sample")), --until-decided finds only large differences; "
                    + "it is meant for test sets of more than \(SequentialTest.samplesForEstimatedBound)")
        }
        return lines
    }

    /// A line such as `ConsistI2V on clips: 10 samples, 1 seed, about 30 s`. It is nil for scoring that takes less than a
    /// minute.
    var headline: String? {
        let variants = plan.variants.filter { $0.kind != .reference }
        let isGenerating = variants.contains { $0.kind == .generated }
        let seconds = (estimate.generationSeconds ?? 0) + (estimate.scoringSeconds ?? 0)
        guard isGenerating || seconds > Self.longWork else { return nil }

        var facts = [plan.trialPhrase ?? CountText.text(estimate.samples, "sample")]
        if isGenerating {
            facts.append(
                plan.seeds.count == 1 && plan.seeds != [0]
                    ? plannedSeeds : CountText.text(plan.seeds.count, "seed"))
        }
        if !estimate.untimed.isEmpty {
            facts.append("time unknown")
        } else if seconds >= 1 {
            let bound = plan.hashed.stopping == nil ? "about" : "at most"
            let condition = awaitsDownload ? " once the weights are downloaded" : ""
            facts.append("\(bound) \(ProgressReporter.duration(seconds))\(condition)")
        }
        let models = variants.count == 1 ? variants[0].withShownTitle.title : "\(variants.count) variants"
        let subject =
            isGenerating
            ? "\(models) on \(plan.testSetName)" : "Scoring \(CountText.text(estimate.videos, "video"))"
        return "\(subject): \(facts.joined(separator: ", "))"
    }

    /// The slowest network, as in `raft_things, 4 min 2 s (dynamic_degree)`. It is nil for short work.
    private var slowest: String? {
        guard estimate.scoringSeconds ?? 0 > Self.noticeableWork, estimate.networks.count > 1,
            let network = estimate.networks.first
        else { return nil }
        return "\(network.network), \(ProgressReporter.duration(network.seconds)) "
            + "(\(network.metrics.joined(separator: ", ")))"
    }

    private static func form(_ settings: TestSetProtocol) -> String {
        "\(settings.width)×\(settings.height), \(settings.frames) frames"
    }

    private static let toBeDownloadedLabel = " (official weights, to be downloaded)"

    private func label(_ variant: Variant) -> String {
        if let found = preview?.inputs.models.first(where: { $0.id == variant.id }) {
            return " (\(CountText.text(found.videos, "video")) of \(CountText.text(found.samples, "sample")))"
        }
        guard variant.kind == .generated else { return "" }
        if variant.isControl == true { return " (control)" }
        if preview?.hasStandInGenerator == true, variant.weights == .synthetic {
            return Self.toBeDownloadedLabel
        }
        if variant.standIn == .small { return " (the small model, not the published one)" }
        return " (\(variant.weights?.rawValue ?? "external") weights)"
    }

    private func label(_ metric: MetricInfo) -> String {
        if plan.findings.defaultMetrics?.leftOut.contains(metric.id) == true { return " (left out)" }
        if preview?.downloads.metrics.contains(metric.id) == true { return Self.toBeDownloadedLabel }
        if let unavailable = metric.unavailable { return " unavailable: " + unavailable.reason }
        return metric.weights.map { " (\($0.rawValue) weights)" } ?? ""
    }
}

extension RunPlan {
    /// A text such as `4 of 15 samples` for a trial with `--limit` or `--skip`, and otherwise nil.
    fileprivate var trialPhrase: String? {
        for fact in findings.facts {
            if case .subset(let samples, let total) = fact.kind { return "\(samples) of \(total) samples" }
        }
        return nil
    }
}
