import Analysis
import Benchmarks
import Metrics

// Checks the metrics against the format that `--protocol common` leaves, before any video is scored.
extension MetricInfo {
    /// Says why videos of the common format are too short or too small for the metric; nil if they are not.
    func shortcoming(of reduction: FrameReduction) -> String? {
        // A custom metric reads the files as they are.
        guard program == nil, let metric = try? MetricRegistry.metric(id) else { return nil }
        let demands = metric.demands(framesPerSecond: reduction.rate)
        let format = reduction.result
        if format.frames < demands.frames {
            return "\(FrameReduction.option) leaves fewer than \(demands.frames) frames"
        }
        guard weights != .demo, min(format.width, format.height) < demands.side else { return nil }
        return "\(FrameReduction.option) leaves less than \(demands.side)×\(demands.side) pixels"
    }
}

extension RunPlan {
    /// The reduction of one video of each sample, by sample id. All videos of a sample have the same result and rate.
    private var reductionsOfSamples: [String: FrameReduction] {
        var reductions: [String: FrameReduction] = [:]
        for (key, video) in hashed.frames?.common ?? [:] {
            reductions[PlannedFrames.Address(key: key).sample] = video.reduction
        }
        return reductions
    }

    /// Returns the samples whose common format does not suffice for a metric, with the reason; nil if there are none.
    func commonShortcoming(for metric: MetricInfo) -> (reason: String, samples: [String], areAll: Bool)? {
        let reductions = reductionsOfSamples
        let reasons = reductions.compactMapValues(metric.shortcoming)
        guard let reason = reasons.values.min() else { return nil }
        return (reason, reasons.keys.sorted(), reasons.count == reductions.count)
    }
}

extension FramePlanner {
    /// Returns the metrics that every model can have now, but none would have with `--protocol common`. The first video of each
    /// model stands for all.
    func metricsLostToCommonProtocol(_ metrics: [MetricInfo]) throws -> [MetricInfo] {
        let firstVideos = videos.filter(\.variant.competes).uniqued(by: \.address.variantIndex)
        guard frames.common == nil, firstVideos.count > 1 else { return [] }
        var reader = VideoHeader.Reader(makeDecoder)
        let known = try firstVideos.compactMap { video -> (header: VideoHeader, rate: Double)? in
            let stored = try video.path.flatMap { try reader.headerWithLength(of: $0) }
            guard var header = stored ?? video.expected, header.frames ?? 0 > 1 else { return nil }
            let selection = frames.selection(of: video.address)
            header.apply(rate: selection.rate, crop: selection.crop)
            return header.rate.map { (header, $0) }
        }
        guard let scene = known.first?.header.size else { return [] }
        let formats = known.map { header, rate in
            CommonFormat.Video(
                format: .init(width: header.width, height: header.height, frames: header.frames ?? 0),
                rate: rate, framing: SceneView(.crop, of: scene, for: header.size))
        }
        let own = formats.flatMap { CommonFormat.reductions(of: [$0]) }
        let common = CommonFormat.reductions(of: formats)[0]
        return metrics.filter { metric in
            metric.shortcoming(of: common) != nil && own.allSatisfy { metric.shortcoming(of: $0) == nil }
        }
    }
}
