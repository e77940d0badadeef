import Analysis
import Benchmarks
import Checkpoints
import Foundation
import Media
import Metrics
import Planning
import Store
import StoredWork
import Tensor

/// Helps to compare a run with published numbers: lists how it departs from the usual protocol, and chooses the tables of papers
/// that its report shows.
extension StoredRun {
    /// The differences that a reader has to know when comparing with published numbers.
    var deviations: [String] {
        var deviations: [String] = []
        if isGenerating, !plan.encodesLosslessly {
            deviations.append(
                "Scores are computed from the stored files (\(plan.encoding)), not from the sampler's "
                    + "pixels.")
        }
        let scoring = plan.scoringArithmeticText
        if isGenerating, plan.arithmetic != scoring {
            let others = plan.variants.compactMap { variant in
                variant.arithmetic.map { "\(variant.title) in \($0)" }
            }
            let exceptions = others.isEmpty ? "" : " (\(others.joined(separator: ", ")))"
            deviations.append(
                "Videos were generated in \(plan.arithmetic)\(exceptions), metrics computed in \(scoring).")
        } else if scoring != "fp32" {
            deviations.append("Networks ran in \(scoring) instead of fp32.")
        }
        if let asked = plan.prescribed {
            deviations.append(
                "The test set asks for videos of \(asked.text); the generated ones are "
                    + "\(plan.testSet.settings.text), so their numbers are not comparable with published ones."
            )
        }
        if let mixture = engines.mixture { deviations.append(mixture) }
        if let source = plan.promptSource {
            deviations.append("The manifest has no prompts; its “\(source)” column is used instead.")
        }
        return deviations
    }
}

/// Describes the size, length and frame rate of a video file.
extension TestSetProtocol {
    init(_ file: VideoFile) {
        self.init(
            frames: file.frames, width: file.width, height: file.height, framesPerSecond: file.framesPerSecond
        )
    }

    fileprivate var text: String {
        "\(width)×\(height), \(frames) frames, \(String(format: "%g", framesPerSecond)) fps"
    }
}

extension [EngineRecord] {
    /// Lists the program versions of these records. Returns `version` if there are no records.
    package func codes(orElse version: String) -> String {
        isEmpty ? version : Set(map(\.code)).sorted().joined(separator: ", ")
    }

    /// A warning that the values were computed with different program versions or CPU kernels. It is nil if they were not.
    package var mixture: String? {
        // Version 0.1.0 did not record its kernels.
        let kernels = Set(flatMap { $0.kernels.split(separator: "+").map(String.init) }).sorted()
        let codes = Set(map(\.code)).sorted()
        var parts: [String] = []
        if codes.count > 1 { parts.append("versions of i2vbench (\(codes.joined(separator: "; ")))") }
        if kernels.count > 1 { parts.append("CPU kernels (\(kernels.joined(separator: ", ")))") }
        guard !parts.isEmpty else { return nil }
        return
            "Values were computed with different \(parts.joined(separator: " and ")), which can change "
            + "the last digits."
            + (kernels.count > 1 ? " \(KernelTier.variable) chooses the kernels." : "")
    }
}

extension StoredRun {
    /// Tables of papers that belong beside this run.
    ///
    /// - Parameter all: every table with a metric of the run, instead of only the ablation and the leaderboard of the run's own
    ///   test set.
    func published(all: Bool) -> PublishedResults? {
        guard plan.hashed.stopping == nil, !plan.variants.contains(where: \.hasFastSampler) else {
            return nil
        }
        guard all || plan.hashed.reportSettings?.omitsPublished != true else { return nil }
        var tables: [String] = []
        let ablation = PublishedResults.TableID.ablation
        // The tables are read only if they may be needed.
        var isOnPapersTestSet: Bool {
            PublishedResults.bundled.table(ablation)?.testSets.contains(plan.testSet.id) == true
        }
        if plan.variants.count(where: { $0.paperRow != nil }) > 1, all || isOnPapersTestSet {
            tables.append(ablation)
        }
        if plan.testSet.id == PublishedResults.TableID.vbenchTestSet {
            tables.append(PublishedResults.TableID.vbenchI2V)
        }
        if all {
            let measured = Set(plan.metrics.filter { $0.unavailable == nil }.map(\.id))
            tables += PublishedResults.bundled.relevant(toTestSet: plan.testSet.id, metrics: measured)
        }
        // That table is of image-to-video generation, on the same dataset and with the same metrics.
        if plan.variants.allSatisfy(\.isTextToVideo) {
            tables.removeAll { $0 == PublishedResults.TableID.study }
        }
        return tables.isEmpty ? nil : PublishedResults.bundled.selecting(tables)
    }
}
