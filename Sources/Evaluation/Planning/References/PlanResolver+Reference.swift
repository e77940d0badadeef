import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Metrics

/// Chooses the reference set that distribution metrics compare with.
extension PlanResolver {
    struct Reference {
        var source = ReferenceSource.none
        var planned: PlannedReference?

        /// Makes the samples' own real videos the references.
        mutating func take(_ files: [String: String], of samples: [Sample]) {
            let ordered = samples.sorted { NaturalOrder.precedes($0.id, $1.id) }
            let videos = ordered.compactMap { sample in
                files[sample.id].map { ReferenceVideo(path: $0, sample: sample.id) }
            }
            source = .videos(videos)
            planned?.counts?.select(Set(files.values).count)
            guard planned == nil else { return }
            planned = PlannedReference(
                kind: .videos, title: "\(CountText.text(videos.count, "real video")) of the samples",
                hash: GivenReferences.hash(of: videos.map(\.path)))
        }

        /// Sets the stride at which each reference video is read, by its path, so that distribution metrics see the same frames
        /// as paired metrics. The strides become part of the hash.
        mutating func thin(by strides: [String: Double]) {
            guard case .videos(var videos) = source, let hash = planned?.hash, !strides.isEmpty else {
                return
            }
            for index in videos.indices { videos[index].stride = strides[videos[index].path] }
            source = .videos(videos)
            planned?.hash = SHA256.hex(of: "\(hash) at \(videos.map { $0.stride ?? 1 })".utf8)
        }

        /// Makes the times of the videos' frames part of the hash, if their headers say otherwise.
        mutating func takeTimings(_ frames: FramePlanner, _ testSet: any TestSet) throws {
            guard case .videos(let videos) = source, let hash = planned?.hash else { return }
            let timings = try frames.timings(ofReferences: videos.map(\.path), in: testSet).values
            guard !timings.isEmpty else { return }
            let lines = timings.map { "\($0.rate) fps \($0.id ?? "")" }.sorted()
            planned?.hash = SHA256.hex(of: ([hash] + lines).joined(separator: "\n").utf8)
        }

        /// Replaces each real video with the clips that will be cut from it, as far as they are known. Dry runs and estimates
        /// use these.
        mutating func cut(to clips: ClipTable) {
            guard case .videos(let videos) = source else { return }
            planned?.title = clips.title
            let expected = videos.flatMap { video in
                let known = clips.clips(of: video).uniqued(by: \.clip)
                return known.isEmpty ? [video] : known
            }
            source = .videos(expected)
        }
    }

    /// Returns the reference set that the user has given, or else the real clips of the test set.
    func reference(_ sources: RunSources, _ variants: [PlannedVariant]) -> Reference {
        let given = sources.references
        guard given.planned == nil else { return Reference(source: given.source, planned: given.planned) }
        return referenceByVariant(variants, sources)
            ?? ownReference(variants, sources.testSet, sources.samples)
    }

    /// Each variant's reference videos, where their manifests name different ones for a sample; nil if they do not.
    private func referenceByVariant(_ variants: [PlannedVariant], _ sources: RunSources)
        -> Reference?
    {
        let selected = Set(sources.samples.map(\.id))
        let rows = sources.finished.all.filter { selected.contains($0.sample.id) }
        guard rows.contains(where: \.hasOwnReference) else { return nil }
        let paths = variants.map { planned -> [String] in
            let name = planned.variant.generator?.settings[Variant.nameSetting]
            return rows.filter { $0.model == name }.uniqued(by: \.sample.id).compactMap(\.sample.reference)
        }
        let videos = paths.enumerated().flatMap { variantIndex, paths in
            paths.map { ReferenceVideo(path: $0, variantIndex: variantIndex) }
        }
        return Reference(
            source: .videos(videos),
            planned: PlannedReference(
                kind: .videos, title: "each model's own reference videos, \(videos.count) in all",
                hash: SHA256.hex(of: paths.map(GivenReferences.hash(of:)).joined(separator: " ").utf8)))
    }

    /// The real clips that a test set renders, or that its samples name.
    private func ownReference(_ variants: [PlannedVariant], _ testSet: any TestSet, _ samples: [Sample])
        -> Reference
    {
        if testSet.definition.source == .procedural,
            let position = variants.firstIndex(where: { $0.variant.kind == .reference })
        {
            let title = "\(CountText.text(samples.count, "real clip")) of the test set"
            return Reference(
                source: .variant(position),
                planned: PlannedReference(kind: .realClips, title: title, hash: "")
            )
        }
        let videos = samples.compactMap { sample -> ReferenceVideo? in
            guard let path = sample.reference else { return nil }
            guard testSet.definition.source == .dataset else { return ReferenceVideo(path: path) }
            let clip = ClipSpec(
                prescribed: testSet.protocolSettings, frames: testSet.publishedClip(of: sample))
            return ReferenceVideo(path: path, clip: clip)
        }
        guard let first = videos.first else { return Reference() }
        let files = GivenReferences.hash(of: videos.map(\.path))
        // Without clips, all videos are converted alike, and stored runs name that conversion once.
        let conversions = first.clip?.published == nil ? [first] : videos
        let ids = conversions.compactMap(\.clip?.storedID)
        let conversion = ComparisonProtocol(testSet.protocolSettings).summary(of: first.clip?.published)
        return Reference(
            source: .videos(videos),
            planned: PlannedReference(
                kind: .videos,
                title: "\(CountText.text(videos.count, "reference video")) of the samples"
                    + (first.clip == nil ? "" : ", \(conversion)"),
                hash: ids.isEmpty ? files : SHA256.hex(of: ([files] + ids).joined(separator: " ").utf8)))
    }

}

/// Where the real videos are. `ReferenceFeatures` reads their features, metrics get them as a `ReferenceSet`, and
/// `PlannedReference` is what the plan keeps of them.
package enum ReferenceSource: Sendable {
    case none
    /// The test set's own real clips, as a variant of the plan.
    case variant(Int)
    /// Real videos by path. A separate set is used as it is; the samples' own videos are cut to their clips.
    case videos([ReferenceVideo])
    case statistics(paths: [String], [ReferenceStatistics])

    /// Videos that are all converted alike.
    package static func videos(_ paths: [String], _ format: TestSetProtocol? = nil) -> ReferenceSource {
        let clip = format.map { ClipSpec(prescribed: $0) }
        return .videos(paths.map { ReferenceVideo(path: $0, clip: clip) })
    }
}

/// A video of the reference set.
package struct ReferenceVideo: Sendable, Equatable {
    package var path: String
    /// Selects its frames and converts them; nil uses the video as it is.
    package var clip: ClipSpec?
    /// The position of the only variant that is compared with it; nil for all.
    package var variantIndex: Int?
    /// The sample whose own real video it is; nil in a plan without cuts.
    package var sample: String?
    /// The frames and pixels that the user's frame options leave.
    package var view = FrameView()
    /// The stride of its pair, if it has no clip and no option states one.
    var stride: Double?

    package init(
        path: String, clip: ClipSpec? = nil, variantIndex: Int? = nil, sample: String? = nil,
        view: FrameView = FrameView()
    ) {
        self.path = path
        self.clip = clip
        self.variantIndex = variantIndex
        self.sample = sample
        self.view = view
    }
}

extension RunPlan {
    /// Whether models have their own strides although they share a separate set of references, which is read only once.
    var hasStridesForSeparateSet: Bool {
        guard hashed.cuts == nil, let frames = hashed.frames else { return false }
        return frames.variants.contains {
            $0.referenceStride != nil && $0.referenceStride != (frames.shared.referenceStride ?? 1)
        }
    }

    /// - Throws: `RunnerError.option` if a metric would have to read that set at several strides.
    func requireOneStride() throws {
        guard hasStridesForSeparateSet, let metric = metricIDs(reading: .referenceSet).first else { return }
        throw RunnerError.option(
            FrameOptions.Option.referenceStride.flag,
            expected: "one value, because \(metric) compares all models with the same separate set",
            found: "a value for one model", advice: "Score that model separately.")
    }
}
