import Analysis
import Benchmarks
import Foundation
import Generators
import Hashing
import Media
import Metrics
import Tensor
import Workers

/// A plan with everything needed to run it.
public struct ResolvedPlan: Sendable {
    /// The part that the database keeps. Its metrics include those without weights.
    public var plan: RunPlan {
        get { boxedPlan }
        set { boxedPlan = newValue }
    }
    @Boxed private var boxedPlan: RunPlan
    package var testSet: any TestSet
    package var samples: [SampleRecord]
    package var sources: [PlannedVariant]
    /// The metrics that can be computed.
    package var metrics: [any Metric]
    /// The metrics that tables give, and their values.
    package var ratings = PlannedRatings()
    package var features: FeatureExtractors
    package var encoding: VideoEncoding
    package var reference = ReferenceSource.none
    /// The pairs of videos and reference clips. It is nil unless a paired metric is computed.
    package var pairs: VideoPairs?
    /// The pairs whose alignment is checked: `pairs`, or else those that only check the clips of distribution metrics.
    var checkedPairs: VideoPairs?
    /// The warnings about reference clips and formats that are known before the first video.
    var clipWarnings: [Note] = []
    /// The warnings about how the real videos are cut.
    var cutWarnings: [String] = []
    /// The finished videos of folders and manifests.
    package var videoTable = VideoTable([])
    /// Names the settings that do not take effect.
    package var settingWarnings: [String] = []
    /// The metrics that the user has named. It is empty while a dataset is missing, because its samples are unknown.
    var namedMetrics: [NamedMetric] = []
    /// Set if no real video is long enough for the reference clips of some variant. It says so, with advice if there is any.
    var referenceObstacle: String?
    /// Whether some reference videos are too short for their clips. A warning says so before the first video.
    package var hasShortReferences = false
    /// The models that have to generate videos before `--protocol common` can cover those.
    package var awaitedModels: [String] = []
    package init(
        plan: RunPlan, testSet: any TestSet, samples: [SampleRecord], sources: [PlannedVariant],
        metrics: [any Metric], features: FeatureExtractors, encoding: VideoEncoding,
        reference: ReferenceSource = .none
    ) {
        precondition(sources.count == plan.variants.count, "every variant has one source of videos")
        boxedPlan = plan
        self.testSet = testSet
        self.samples = samples
        self.sources = sources
        self.metrics = metrics
        self.features = features
        self.encoding = encoding
        self.reference = reference
    }
}

extension ResolvedPlan {
    /// A metric as the plan lists it.
    package func planned(_ metric: any Metric) -> MetricInfo {
        guard let found = plan.metrics.first(where: { $0.id == metric.descriptor.id }) else {
            preconditionFailure("the plan lists every metric, found \(metric.descriptor.id)")
        }
        return found
    }

    /// Whether any videos are made, not found.
    package var makesVideos: Bool { plan.variants.contains { $0.kind != .imported } }

    /// SHA-256 of a video's file, as far as it is known without reading it.
    package func content(of video: RunVideo) -> String? {
        guard case .files(let videos) = sources[video.variantIndex].producer else {
            return video.file?.sha256
        }
        return videos.video(of: video.sample, number: video.seed)?.sha256
    }

    /// Returns the number of videos that are scored in parallel.
    ///
    /// - Parameter jobs: the value of `--jobs`, or nil for a number that suits this machine.
    package func lanes(_ jobs: Int?) -> Int {
        // The script of a custom metric handles one video at a time.
        customMetrics.isEmpty ? Lanes.count(jobs: jobs, hasNetworks: hasNetworks) : 1
    }

    /// Whether any metric needs a network.
    package var hasNetworks: Bool { plan.metrics.contains { $0.components?.isEmpty == false } }

    package var customMetrics: [CustomMetric] { metrics.compactMap { $0 as? CustomMetric } }

    package var customModels: [ExternalGenerator] { sources.compactMap(\.custom) }

}

extension VideoGenerator {
    /// Which components it runs with; nil for a model without any.
    var currentAblation: Ablation? { (self as? ExternalGenerator)?.ablation ?? abilities.ablation?.current }
}

extension VideoEncoding {
    /// Names the encoding in plans and in the store: `h264-crf10`, `ffv1`, `png`.
    public var label: String {
        switch self {
        case .h264(let quality): "h264-crf" + String(format: "%g", quality)
        case .ffv1: "ffv1"
        case .pngFolder: "png"
        }
    }

    /// The file extension for this encoding. It is empty for folders.
    package var fileExtension: String {
        switch self {
        case .h264: "mp4"
        case .ffv1: "mkv"
        case .pngFolder: ""
        }
    }
}
