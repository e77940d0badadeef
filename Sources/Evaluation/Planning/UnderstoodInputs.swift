import Benchmarks
import Files
import Foundation
import Media
import Metrics

/// How a plan has understood the user's files. A dry run shows it, so that a wrong guess is seen before any work.
package struct UnderstoodInputs: Sendable {
    /// A model whose videos came finished.
    package struct Model: Sendable {
        package var id: String
        package var videos: Int
        package var samples: Int
        /// The fewest and the most videos of one sample.
        package var seedsPerSample: ClosedRange<Int>
    }

    package struct Category: Sendable {
        package var name: String
        package var samples: Int
    }

    package private(set) var models: [Model] = []
    /// The categories with their sizes. It is empty if the samples have none.
    package private(set) var categories: [Category] = []
    package private(set) var independentGroups: Int
    /// The frame sizes of the reference videos, such as `256×256`, the most frequent first.
    package private(set) var referenceSizes: [String] = []
    /// The problems of the reference videos.
    package private(set) var warnings: [String] = []

    /// The largest number of headers that are read for `referenceSizes`. A dataset can have thousands of videos.
    private static let inspectedReferences = 200

    package init(_ resolved: ResolvedPlan, _ configuration: RunConfiguration) throws {
        let plan = resolved.plan
        for (variant, source) in zip(plan.variants, resolved.sources) {
            guard case .files(let files) = source.producer else { continue }
            let counts = files.readable(of: plan.selection).grouped(by: \.sample).map(\.count)
            models.append(
                Model(
                    id: variant.id, videos: counts.reduce(0, +), samples: counts.count,
                    seedsPerSample: (counts.min() ?? 0)...(counts.max() ?? 0)))
        }
        if resolved.samples.contains(where: { $0.category != Manifest.defaultCategory }) {
            categories = resolved.samples.grouped(by: \.category).map {
                Category(name: $0[0].category, samples: $0.count)
            }
        }
        independentGroups = resolved.independentGroups

        var reader = VideoHeader.Reader { nil }
        if !configuration.reference.isEmpty, plan.hashed.usedCuts == nil,
            case .videos(let videos) = resolved.reference
        {
            let sizes = try videos.prefix(Self.inspectedReferences).compactMap {
                try reader.header(of: $0.path)?.size.description
            }
            referenceSizes = sizes.grouped(by: \.self).sorted { $0.count > $1.count }.map { $0[0] }
        }
        if resolved.hasUnusedReference(configuration) { warnings.append(ResolvedPlan.unusedReferenceNote) }
        if !configuration.fitting.matchesSize {
            warnings += try [Self.sizeWarning(resolved, &reader)].compactMap(\.self)
        }
    }

    /// Returns a warning if paired metrics will fail because reference videos have another size and are neither fitted nor
    /// cropped.
    private static func sizeWarning(_ resolved: ResolvedPlan, _ reader: inout VideoHeader.Reader) throws
        -> String?
    {
        guard let clips = resolved.pairs, clips.cuts == nil else { return nil }
        let plan = resolved.plan
        let samples = Dictionary(uniqueKeysWithValues: resolved.samples.map { ($0.id, $0.sample) })
        let videos = resolved.sources.enumerated().flatMap {
            FramePlanner.videos(of: $1, at: $0, samples: plan.selection, plan.testSet.settings)
        }
        var misfits: [String] = []
        for video in videos {
            let selection = plan.hashed.frames?.selection(of: video.address) ?? FrameSelection()
            guard selection.crop == nil, selection.referenceCrop == nil, selection.referenceFit == nil,
                let path = clips.file(at: video.key), let sample = samples[video.address.sample],
                !clips.isPreparedByTestSet(sample),
                let header = try video.expected ?? video.path.flatMap({ try reader.header(of: $0) }),
                let referenceHeader = try reader.header(of: path), header.size != referenceHeader.size
            else { continue }
            misfits.append("\(path) is \(referenceHeader.size), and its video \(header.size)")
        }
        guard let example = misfits.first else { return nil }
        let metrics = plan.metrics.filter { $0.neededInputs.contains(.realClip) }.map(\.id)
        return
            "\(metrics.joined(separator: ", ")) will fail for \(misfits.count) of \(CountText.text(videos.count, "video")): "
            + "the reference video has another size (\(example)); add --match-size"
    }
}

extension ResolvedPlan {
    package static let unusedReferenceNote =
        "none of these metrics uses the reference videos; add --metrics fvd,fid"

    /// Whether the plan has reference videos that no metric reads. A test set's own do not count if its videos are generated.
    package func hasUnusedReference(_ configuration: RunConfiguration) -> Bool {
        plan.reference != nil
            && !plan.metrics.contains(where: \.readsReferences)
            && (!makesVideos || !configuration.reference.isEmpty)
    }
}
