import Checkpoints
import Downloads
import Foundation
import I2VBenchKit

/// The output of `--dry-run`: the work of every test set, what would be skipped or fail, and the total for several test sets.
struct DryRun {
    private let previews: [DryRunSummary]
    private let downloads: NeededWeights
    /// The warnings about work that does not fit into memory or on a disk.
    private let shortages: [String]

    init(_ driver: EvaluationDriver) throws {
        previews = try driver.preview()
        downloads = NeededWeights(joining: previews.map(\.downloads))
        let estimates = previews.map(\.estimate)
        let resultBytes = estimates.reduce(0) { $0 + $1.disk }
        // A plan has no times if its device is another machine's, and then this machine's memory does not matter.
        let largest = estimates.filter { $0.scoringSeconds != nil || $0.isSpeedUnknown }.max {
            $0.memory < $1.memory
        }
        shortages = [
            largest?.memoryWarning(), driver.diskWarning(needed: resultBytes),
            driver.diskWarning(for: downloads, resultBytes: resultBytes),
        ].compactMap(\.self)
    }

    /// A plan's estimate, with further keys.
    struct Record: Encodable {
        let estimate: PlanEstimate
        let more: JSONObject

        func encode(to encoder: any Encoder) throws {
            try estimate.encode(to: encoder)
            try more.encode(to: encoder)
        }
    }

    var records: [Record] {
        previews.map { preview in
            let files = preview.downloads.files.map { file -> JSONObject in
                ["id": file.id, "bytes": file.downloadSize, "licence": file.licence]
            }
            let more: JSONObject = [
                "name": preview.plan.invocation.reportFolder, "shared_videos": preview.sharedVideos,
                "downloads": files,
                "first_samples": preview.firstRequests, "factors": Design(preview.plan.variants).records,
                "comparisons": ComparisonFamily.all(of: preview.plan).map(\.record),
                "inputs": preview.inputs.record,
                "warnings": DryRunText(preview).problems + shortages,
            ]
            return Record(estimate: preview.estimate, more: more)
        }
    }

    func text(isVerbose: Bool) -> String {
        let plans = previews.map { DryRunText($0, isNamed: previews.count > 1, isVerbose: isVerbose).text }
        let warnings = shortages.map { "\n" + DryRunText.table([DryRunText.Fact("warning", [$0])]) }.joined()
        let seconds = previews.map { DryRunText($0).secondsOfNetworksOnCPU }.reduce(0, +)
        let smallModel = previews.lazy.compactMap { DryRunText($0).optionForSmallModel }.first
        let advice =
            DryRunText.gpuAdvice(secondsOnCPU: seconds, smallModel: smallModel).map {
                "\n" + DryRunText.table([.init("advice", [$0])])
            }
            ?? ""
        return (plans + (previews.count > 1 ? [total(isVerbose: isVerbose)] : [])).joined(separator: "\n\n")
            + advice + warnings
    }

    private func total(isVerbose: Bool) -> String {
        let estimates = previews.map(\.estimate)
        func sum(_ count: (PlanEstimate) -> Int) -> Int { estimates.map(count).reduce(0, +) }
        let shared = previews.reduce(0) { $0 + $1.sharedVideos }
        let videos = sum(\.videos) - shared
        var totalEstimate = estimates[0]
        totalEstimate.missingVideos = sum(\.missingVideos)
        totalEstimate.missingScores = sum(\.missingScores)
        totalEstimate.generationSeconds = totalEstimate.generationSeconds.map { _ in
            estimates.compactMap(\.generationSeconds).reduce(0, +)
        }
        totalEstimate.scoringSeconds = totalEstimate.scoringSeconds.map { _ in
            estimates.compactMap(\.scoringSeconds).reduce(0, +)
        }
        totalEstimate.isSpeedUnknown = estimates.contains(where: \.isSpeedUnknown)
        totalEstimate.networks = estimates.flatMap(\.networks)
        totalEstimate.untimed = estimates.flatMap(\.untimed).uniqued()
        let weights = downloads.isEmpty ? "" : ", and \(ByteText.text(downloads.bytes)) for the weights"
        return DryRunText.table([
            .init("total", [CountText.text(previews.count, "test set")]),
            .init("videos", ["\(videos), \(totalEstimate.missingVideos) still to do"]),
            .init("download", [downloads.isEmpty ? "nothing" : downloads.summary]),
            .init("licences", isVerbose ? downloads.licences : []),
            .init("time", [DryRunText(plan: previews[0].plan, estimate: totalEstimate).time]),
            .init("memory", ["about \(ByteText.text(estimates.map(\.memory).max() ?? 0))"]),
            .init("disk", ["about \(ByteText.text(sum(\.disk)))\(weights)"]),
        ])
    }
}

extension UnderstoodInputs {
    fileprivate var record: JSONObject {
        let models = models.map { model -> JSONObject in
            [
                "id": model.id, "videos": model.videos, "samples": model.samples,
                "fewest_seeds": model.seedsPerSample.lowerBound,
                "most_seeds": model.seedsPerSample.upperBound,
            ]
        }
        let categories = categories.map { category -> JSONObject in
            ["name": category.name, "samples": category.samples]
        }
        return [
            "models": models, "categories": categories, "independent_groups": independentGroups,
            "reference_sizes": referenceSizes,
        ]
    }
}

extension ComparisonFamily {
    fileprivate var record: JSONObject {
        ["factors": factors, "comparisons": comparisons, "samples_needed": samplesNeeded]
    }
}
